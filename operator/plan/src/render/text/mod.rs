//! Renders a plan as text for the CLI and the Plan object: a diff for each object, the counts, and the outputs.
//!
//! `compare` turns two values into a tree of `node`s, which `layout` prints. Sensitive values never appear,
//! and control characters are escaped. Behavior reference, for the layout: Terraform `internal/command/jsonformat`.

mod action;
mod compare;
mod drift;
mod layout;
mod node;
mod painter;
mod pairing;
mod resource;
mod stored;

use std::{collections::BTreeSet, fmt::Write as _};

pub use self::stored::{stored_object, stored_state};
use ashlar_config::Tree;
pub use ashlar_diag::Style;
use ashlar_eval::format_value;
use ashlar_state::State;
use ashlar_value::{Marks, Value, schema::Schema};

use self::{layout::View, painter::Painter, resource::Origin};
use crate::{
    Action, Change, Mode, OutputChange, Plan, Schemas,
    model::schema_of,
    render::show::{Counts, is_visible},
};

/// The size at which [`render_streamed`] passes on its text.
const PIECE_BYTES: usize = 64 << 10;

/// The legend, in Terraform's order.
const LEGEND: [(Action, &str); 8] = [
    (Action::Create, "create"),
    (Action::Update, "update in-place"),
    (Action::Delete, "destroy"),
    (Action::DeleteThenCreate, "destroy and then create replacement"),
    (Action::CreateThenDelete, "create replacement and then destroy"),
    (Action::Read, "read (data resources)"),
    (Action::Forget, "forget"),
    (Action::ForgetThenCreate, "forget and then create replacement"),
];

/// Renders a plan, with a leading and a trailing newline. `schemas` must be those used for planning. An object without
/// a schema shows only its heading, because any attribute could be sensitive.
pub fn render(plan: &Plan, schemas: &Schemas, style: Style) -> String {
    render_with_config(plan, None, schemas, style)
}

/// Like [`render`], but uses the plan's configuration, if given, to omit drift that no planned change refers to.
pub fn render_with_config(plan: &Plan, config: Option<&Tree>, schemas: &Schemas, style: Style) -> String {
    let mut text = String::new();
    render_streamed(plan, config, schemas, style, &mut |piece| text.push_str(piece));
    text
}

/// Like [`render_with_config`], but passes the text to `sink` in pieces that consist of whole lines.
pub fn render_streamed(
    plan: &Plan,
    config: Option<&Tree>,
    schemas: &Schemas,
    style: Style,
    sink: &mut dyn FnMut(&str),
) {
    let painter = Painter(style);
    let changes: Vec<_> = plan.changes.iter().filter(|change| is_visible(change)).collect();
    let legend: String = LEGEND
        .iter()
        .filter(|(action, _)| changes.iter().any(|change| change.action == *action))
        .map(|(action, text)| format!("{} {text}\n", painter.action(*action)))
        .collect();
    let outputs = output_changes(plan, painter);
    let has_work = !changes.is_empty() || !plan.invocations.is_empty();
    let is_empty = !has_work && outputs.is_empty();

    let mut out = String::new();
    let shows_drift = drift::write(plan, config, schemas, is_empty, painter, &mut out);
    if is_empty && let Some(text) = explain_empty(plan, shows_drift, painter) {
        let _ = writeln!(out, "\n{text}");
    }
    if !legend.is_empty() {
        out.extend(["\nThis plan uses the following symbols:\n", &legend]);
    }
    if has_work {
        out.push_str(match plan.errored {
            true => "\nPlanning stopped at an error. The partial plan has these actions:\n",
            false => "\nAshlar will perform the following actions:\n",
        });
        for change in changes {
            let content = schema_of(change, schemas).map(|schema| compare::change(change, &schema.block));
            out.push_str(&resource::render(change, content.as_ref(), Origin::Plan, painter));
            action::write_triggered(plan, change, schemas, painter, &mut out);
            if out.len() >= PIECE_BYTES {
                sink(&out);
                out.clear();
            }
        }
        out.push_str(&action::render_direct(plan, schemas, painter));
        let _ = writeln!(out, "\n{} {}", painter.bold("Plan:"), Counts::of(plan));
    }
    if !outputs.is_empty() {
        out.extend(["\nChanges to Outputs:\n", &outputs]);
        if legend.is_empty() && !plan.errored {
            out.push_str("\nApplying this plan saves the new output values in the state ");
            out.push_str("and does not modify infrastructure.\n");
        }
    }
    write_deferred(plan, painter, &mut out);
    sink(&out);
}

/// Says why a plan has no changes, unless the drift section does.
fn explain_empty(plan: &Plan, shows_drift: bool, painter: Painter) -> Option<String> {
    let (headline, detail) = match plan.options.mode {
        _ if plan.errored => {
            return Some(painter.markup("!Planning failed.! *See the errors for the cause.*"));
        }
        Mode::RefreshOnly if shows_drift => return None,
        _ if !plan.deferred.is_empty() => return Some(painter.bold("No changes can be made yet.")),
        Mode::Destroy => (
            "No objects need to be destroyed.",
            "The selected part of the state has no managed objects.",
        ),
        Mode::Normal => (
            "Your infrastructure matches the configuration.",
            "Ashlar found no differences between the configuration and the managed resources.",
        ),
        Mode::RefreshOnly => (
            "Your infrastructure still matches the configuration.",
            "No drift was detected since the last apply.",
        ),
    };
    let title = painter.bold_green("No changes.");
    Some(format!("{title} {}\n\n{detail}", painter.bold(headline)))
}

/// The lines of the changed outputs.
fn output_changes(plan: &Plan, painter: Painter) -> String {
    let width = layout::width(plan.outputs.keys().map(|name| layout::name(name)));
    let line = |name: &str, change: &OutputChange| {
        let old = output_value(&change.before, change.sensitive.0);
        let new = output_value(&change.after, change.sensitive.1);
        let node = compare::values(match change.action {
            Action::NoOp => return None,
            Action::Create => [None, Some(&new)],
            Action::Delete => [Some(&old), None],
            _ => [Some(&old), Some(&new)],
        });
        node.is_changed().then(|| {
            let (sign, value) = (
                painter.sign(node.sign),
                layout::print(&node, View::Output, painter),
            );
            format!("{sign} {:width$} = {value}\n", layout::name(name))
        })
    };
    plan.outputs
        .iter()
        .filter_map(|(name, change)| line(name, change))
        .collect()
}

/// Restores the mark of an output, which plans and states store separately.
fn output_value(value: &Value, sensitive: bool) -> Value {
    let marks = if sensitive { Marks::SENSITIVE } else { Marks::NONE };
    value.clone().with_marks(marks)
}

/// Lists deferred changes, one per line. A diff would suggest that approving this plan approves them too.
fn write_deferred(plan: &Plan, painter: Painter, out: &mut String) {
    if plan.deferred.is_empty() {
        return;
    }
    let _ = writeln!(
        out,
        "\n{} {}\n",
        painter.bold_cyan("Note:"),
        painter.bold("This is a partial plan. The following changes are deferred:")
    );
    for deferred in &plan.deferred {
        let _ = writeln!(out, "  # {deferred}");
    }
}

/// Renders the root outputs as `name = value`, and hides sensitive values. Empty if there are none.
pub fn outputs(state: &State, style: Style) -> String {
    if state.outputs.is_empty() {
        return String::new();
    }
    let mut out = format!("{}\n\n", Painter(style).bold("Outputs:"));
    for (name, output) in &state.outputs {
        let value = if output.sensitive {
            "<sensitive>".to_owned()
        } else {
            format_value(&output.value)
        };
        let _ = writeln!(out, "{name} = {value}");
    }
    out
}

/// The dotted names of the changed attributes, without values, indexes or keys.
pub(crate) fn changed_attributes(change: &Change, schema: &Schema) -> BTreeSet<String> {
    compare::change(change, &schema.block).changed_names()
}

#[cfg(test)]
pub(crate) mod sample;

#[cfg(test)]
mod tests;
