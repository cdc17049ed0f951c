//! Renders a plan as text for the CLI and the Plan object: a diff for each object, the counts, and the outputs.
//!
//! `compare` turns two values into a tree of `node`s, which `layout` prints. Sensitive values never appear,
//! and control characters are escaped. Behavior reference, for the layout: Terraform `internal/command/jsonformat`.
//!
//! | Module | Contents |
//! |---|---|
//! | `resource`, `action`, `drift` | The text for one change, for action invocations, and for the drift section |
//! | `stored` | The text of a state |
//! | `compare`, `pairing` | Compares two values, and pairs the elements of their collections |
//! | `node`, `layout` | The result of a comparison, and its printed form |
//! | `painter`, `writer` | Colors and signs, and buffered output |

mod action;
mod compare;
mod drift;
mod layout;
mod node;
mod painter;
mod pairing;
mod resource;
mod stored;
mod writer;

use std::{collections::BTreeSet, fmt::Write as _};

pub use self::stored::{stored_object, stored_state};
use ashlar_config::Tree;
pub use ashlar_diag::Style;
use ashlar_eval::format_value;
use ashlar_state::State;
use ashlar_value::{Marks, Value, schema::Schema};

use self::{layout::View, node::Node, painter::Painter, resource::Origin, writer::Writer};
use crate::{
    Action, Change, Mode, OutputChange, Plan, Schemas,
    model::schema_of,
    render::show::{Counts, is_visible},
};

/// The marks that hide a value in the text, although it is not sensitive in the state.
///
/// Unlike a plain sensitive mark, these marks never cause the warning that a value becomes or stops being sensitive.
/// The renderer distinguishes the two by the ephemeral mark, which no planned value has.
pub fn display_mask() -> Marks {
    Marks::SENSITIVE.union(Marks::EPHEMERAL)
}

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

/// Like [`render_with_config`], but passes the text to `sink` in pieces of whole lines, about 64 KiB each.
/// Each change is rendered as it is written, so the whole text is never in memory.
pub fn render_streamed(
    plan: &Plan,
    config: Option<&Tree>,
    schemas: &Schemas,
    style: Style,
    sink: &mut dyn FnMut(&str),
) {
    let painter = Painter(style);
    let out = &mut Writer::new(sink);
    let mut outputs = output_changes(plan, painter).peekable();
    let has_actions = plan.changes.iter().any(is_visible) || !plan.invocations.is_empty();
    let is_empty = !has_actions && outputs.peek().is_none();

    let shows_drift = drift::write(plan, config, schemas, is_empty, painter, out);
    if is_empty && let Some(status) = empty_status(plan, shows_drift, painter) {
        out.paragraph(&status);
    }
    out.section("This plan uses the following symbols:", legend(plan, painter));
    if has_actions {
        write_actions(plan, schemas, painter, out);
    }
    let shows_outputs = out.section("Changes to Outputs:", outputs);
    if shows_outputs && !has_actions && !plan.errored && plan.vanished().is_empty() {
        out.paragraph("Only outputs change. No resource is affected.");
    }

    // A diff would suggest that approving this plan also approves the deferred changes.
    let deferred = plan.deferred.iter().map(|change| format!("  # {change}\n"));
    let title = note("This is a partial plan. Deferred until a later plan:", painter);
    out.section(&format!("{title}\n"), deferred);
    out.flush();
}

fn note(text: &str, painter: Painter) -> String {
    format!("{} {}", painter.bold_cyan("Note:"), painter.bold(text))
}

/// Explains why a plan is empty. `None` if the drift section is the whole result.
fn empty_status(plan: &Plan, shows_drift: bool, painter: Painter) -> Option<String> {
    let no_changes = |headline: &str, detail: &str| {
        let title = painter.bold_green("No changes.");
        let headline = painter.bold(headline);
        format!("{title} {headline}\n\n{detail}")
    };

    Some(match plan.options.mode {
        _ if plan.errored => painter.markup("!Planning failed.! *See the errors for the cause.*"),
        Mode::RefreshOnly if shows_drift => return None,
        _ if !plan.deferred.is_empty() => painter.bold("No changes can be made yet."),
        Mode::Destroy => no_changes(
            "No objects need to be destroyed.",
            "The selected part of the state has no managed objects.",
        ),
        Mode::Normal => no_changes(
            "Your infrastructure matches the configuration.",
            "This plan found nothing to change.",
        ),
        Mode::RefreshOnly => no_changes(
            "Your infrastructure still matches the configuration.",
            "No drift was detected since the last apply.",
        ),
    })
}

fn visible_changes(plan: &Plan) -> impl Iterator<Item = &Change> {
    plan.changes.iter().filter(|change| is_visible(change))
}

/// The lines that explain the symbols of the visible changes.
fn legend(plan: &Plan, painter: Painter) -> impl Iterator<Item = String> {
    let used: BTreeSet<_> = visible_changes(plan).map(|change| change.action).collect();
    LEGEND
        .into_iter()
        .filter(move |(action, _)| used.contains(action))
        .map(move |(action, text)| format!("{} {text}\n", painter.action(action)))
}

/// Writes the resource changes, the action invocations and their counts.
fn write_actions(plan: &Plan, schemas: &Schemas, painter: Painter, out: &mut Writer<'_>) {
    out.paragraph(if plan.errored {
        "Planning stopped at an error. The partial plan has these actions:"
    } else {
        "Ashlar will perform the following actions:"
    });

    for change in visible_changes(plan) {
        let content = content(change, schemas);
        out.lines(&resource::render(change, content.as_ref(), Origin::Plan, painter));
        action::write_triggered(plan, change, schemas, painter, out);
    }
    action::write_direct(plan, schemas, painter, out);
    out.paragraph(&format!("{} {}", painter.bold("Plan:"), Counts::of(plan)));
}

/// Compares the two sides of a change. `None` if there is no schema.
fn content(change: &Change, schemas: &Schemas) -> Option<Node> {
    schema_of(change, schemas).map(|schema| compare::change(change, &schema.block))
}

/// The lines of each changed output.
fn output_changes(plan: &Plan, painter: Painter) -> impl Iterator<Item = String> {
    let width = layout::width(plan.outputs.keys().map(|name| layout::name(name)));
    let line = move |name: &str, change: &OutputChange| {
        let (was_sensitive, is_sensitive) = change.sensitive;
        let old = output_value(&change.before, was_sensitive);
        let new = output_value(&change.after, is_sensitive);
        let node = compare::values(match change.action {
            Action::NoOp => return None,
            Action::Create => [None, Some(&new)],
            Action::Delete => [Some(&old), None],
            _ => [Some(&old), Some(&new)],
        });
        if !node.is_changed() {
            return None;
        }

        let sign = painter.sign(node.sign);
        let value = layout::print(&node, View::Output, painter);
        Some(format!("{sign} {:width$} = {value}\n", layout::name(name)))
    };
    plan.outputs
        .iter()
        .filter_map(move |(name, change)| line(name, change))
}

/// Restores the mark of an output, which plans and states store separately.
fn output_value(value: &Value, sensitive: bool) -> Value {
    let marks = if sensitive { Marks::SENSITIVE } else { Marks::NONE };
    value.clone().with_marks(marks)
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
