//! Renders action invocations with their configuration.

use std::collections::BTreeMap;

use ashlar_config::OnFailure;

use super::{
    compare,
    layout::{self, View},
    painter::Painter,
    writer::Writer,
};
use crate::{Action, Caller, Change, Invocation, Plan, Schemas, render::show::action_schema_of};

/// Identifies the triggered actions that run at the same point of a change, and so share a title. The keys sort in the
/// order in which the groups run.
///
/// A replacement has two *parts*: the destruction and the creation. Any other change has one.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct GroupKey {
    /// Whether the group belongs to the part of a replacement that runs last.
    is_second_part: bool,
    /// Whether the actions run after their part, rather than before it.
    is_after: bool,
    /// The name of the part of the change, for the title.
    part: &'static str,
}

impl GroupKey {
    fn of(caller: &Caller, change: &Change) -> Self {
        // `on_failure` is set exactly if the actions run as part of each object's change. Otherwise they run before or
        // after the changes of the whole resource, so the title does not name the creation.
        let part = if caller.is_destroyed() {
            "destruction"
        } else if caller.on_failure.is_some() && change.action.is_replace() {
            "creation"
        } else {
            "change"
        };
        let destroys_last = change.action == Action::CreateThenDelete;
        Self {
            is_second_part: caller.is_destroyed() == destroys_last,
            is_after: !caller.is_before(),
            part,
        }
    }
}

/// Writes the actions that a change triggers, in groups before and after each part of the change.
pub(super) fn write_triggered(
    plan: &Plan,
    change: &Change,
    schemas: &Schemas,
    painter: Painter,
    out: &mut Writer<'_>,
) {
    let triggered = plan.invocations.iter().filter(|invocation| {
        invocation
            .trigger
            .as_ref()
            .is_some_and(|trigger| trigger.resource == change.address)
    });
    let mut groups: BTreeMap<GroupKey, Vec<&Invocation>> = BTreeMap::new();
    for invocation in triggered {
        if let Some(caller) = invocation.caller()
            && caller.event.is_some()
            && caller.deposed == change.deposed
        {
            groups
                .entry(GroupKey::of(&caller, change))
                .or_default()
                .push(invocation);
        }
    }

    for (GroupKey { is_after, part, .. }, group) in groups {
        let timing = if is_after { "after" } else { "before" };
        let title = format!("# These actions run one by one {timing} the {part}:");
        out.paragraph(&format!("    {}", painter.bold(&title)));
        for invocation in group {
            write_block(invocation, schemas, painter, out);
        }
    }
}

/// Writes the actions that the user invokes directly.
pub(super) fn write_direct(plan: &Plan, schemas: &Schemas, painter: Painter, out: &mut Writer<'_>) {
    for invocation in &plan.invocations {
        let caller = invocation.caller();
        if caller.as_ref().is_none_or(|caller| caller.event.is_none()) {
            let suffix = caller.map_or_else(String::new, |caller| format!(" for {}", caller.resource));
            let address = painter.bold(&invocation.action.to_string());
            out.paragraph(&format!("  # {address} will be invoked{suffix}"));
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

    let on_failure = invocation.caller().and_then(|caller| caller.on_failure);
    if let Some(setting) = on_failure.filter(|setting| *setting != OnFailure::Halt) {
        out.lines(&format!("        # (on_failure = {})\n", setting.keyword()));
    }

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
