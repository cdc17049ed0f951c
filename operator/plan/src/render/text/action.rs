//! Renders action invocations with their configuration.

use super::{
    compare,
    layout::{self, View},
    painter::Painter,
    writer::Writer,
};
use crate::{Change, Invocation, Plan, Schemas, render::show::action_schema_of};

/// Writes the actions that a change triggers, in one group before the change and one after it.
pub(super) fn write_triggered(
    plan: &Plan,
    change: &Change,
    schemas: &Schemas,
    painter: Painter,
    out: &mut Writer<'_>,
) {
    if change.deposed.is_some() {
        return;
    }
    let triggered = plan.invocations.iter().filter(|invocation| {
        invocation
            .trigger
            .as_ref()
            .is_some_and(|trigger| trigger.resource == change.address)
    });
    let (before, after): (Vec<&Invocation>, Vec<&Invocation>) =
        triggered.partition(|invocation| invocation.is_before());
    for (timing, group) in [("before", before), ("after", after)] {
        if !group.is_empty() {
            let title = format!("# These actions run one by one {timing} the change:");
            out.paragraph(&format!("    {}", painter.bold(&title)));
        }
        for invocation in group {
            write_block(invocation, schemas, painter, out);
        }
    }
}

/// Writes the actions that the user invokes directly.
pub(super) fn write_direct(plan: &Plan, schemas: &Schemas, painter: Painter, out: &mut Writer<'_>) {
    for invocation in &plan.invocations {
        if invocation.trigger.is_none() {
            let address = painter.bold(&invocation.action.to_string());
            out.paragraph(&format!("  # {address} will be invoked"));
            write_block(invocation, schemas, painter, out);
        }
    }
}

fn write_block(invocation: &Invocation, schemas: &Schemas, painter: Painter, out: &mut Writer<'_>) {
    let Invocation { action, config, .. } = invocation;
    out.lines(&format!(
        "    action \"{}\" \"{}\" {{\n",
        action.kind, action.name
    ));
    match action_schema_of(invocation, schemas) {
        None => out.lines("        # (configuration hidden because the provider schema is not available)\n"),
        Some(_) if config.is_null() => {}
        Some(schema) => {
            let node = compare::objects([None, Some(config)], schema, &[]);
            let value = layout::print(&node, View::Plain(2), painter);
            out.lines(&format!("        config {value}\n"));
        }
    }
    out.lines("    }\n");
}
