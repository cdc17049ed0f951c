//! Renders a plan as text for the CLI and the Plan object: a diff for each object, the counts, and the outputs.
//!
//! `block`, `compare` and `scalar` build a `diff` tree, which `draw` and `layout` print. Sensitive values never appear,
//! and control characters are escaped. Behavior reference, for the layout: Terraform `internal/command/jsonformat`.

mod action;
mod align;
mod block;
mod changed;
mod compare;
mod diff;
mod differ;
mod draw;
mod drift;
mod heading;
mod layout;
mod painter;
mod scalar;
mod side;
mod stored;

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Write as _,
    sync::Arc,
};

pub use self::stored::{stored_object, stored_state};
use ashlar_config::Tree;
pub use ashlar_diag::Style;
use ashlar_eval::show;
use ashlar_state::State;
use ashlar_value::{Marks, Value, schema::Schema};

use self::{
    diff::Diff,
    differ::Differ,
    draw::draw,
    heading::{Origin, block_header, heading},
    painter::{Painter, Sign},
};
use crate::{
    Action, Change, Mode, OutputChange, Plan, Schemas,
    model::schema_of,
    objchange::mark_sensitive,
    render::show::{Counts, is_visible},
};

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
    let painter = Painter(style);
    let mut out = String::new();
    let changes: Vec<&Change> = plan.changes.iter().filter(|change| is_visible(change)).collect();
    let outputs = output_changes(&plan.outputs, painter);
    let is_empty = changes.is_empty() && outputs.is_empty() && plan.invocations.is_empty();
    let drift_shown = drift::write(plan, config, schemas, is_empty, painter, &mut out);
    if is_empty {
        write_empty_plan(plan, drift_shown, painter, &mut out);
        write_deferred(plan, painter, &mut out);
        return out;
    }
    let actions: Vec<Action> = changes
        .iter()
        .map(|change| change.action)
        .filter(|action| *action != Action::NoOp)
        .collect();
    if !actions.is_empty() {
        out.push_str("\nThis plan uses the following symbols:\n");
        for (action, words) in LEGEND.iter().filter(|(action, _)| actions.contains(action)) {
            let _ = writeln!(out, "{} {words}", painter.action(*action));
        }
    }
    if !changes.is_empty() || !plan.invocations.is_empty() {
        out.push_str(if plan.errored {
            "\nPlanning stopped at an error. The partial plan has these actions:\n"
        } else {
            "\nAshlar will perform the following actions:\n"
        });
        for change in changes {
            out.push('\n');
            let diff = schema_of(change, schemas).map(|schema| diff_change(change, schema));
            write_object(change, Origin::Planned, diff, painter, &mut out);
            action::write_triggered(plan, change, schemas, painter, &mut out);
        }
        out.push_str(&action::render_direct(plan, schemas, painter));
        let _ = writeln!(out, "\n{} {}", painter.bold("Plan:"), Counts::of(plan));
    }
    if !outputs.is_empty() {
        let _ = write!(out, "\nChanges to Outputs:\n{outputs}");
        if actions.is_empty() && !plan.errored {
            out.push_str(
                "\nApplying this plan saves the new output values in the state and does not modify infrastructure.\n",
            );
        }
    }
    write_deferred(plan, painter, &mut out);
    out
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
            show(&output.value)
        };
        let _ = writeln!(out, "{name} = {value}");
    }
    out
}

/// Writes one object with its heading. `diff` is `None` if the schema is unavailable.
fn write_object(change: &Change, origin: Origin, diff: Option<Diff>, painter: Painter, out: &mut String) {
    out.push_str(&heading(change, origin, painter));
    let _ = write!(
        out,
        "{} {} ",
        painter.action(change.action),
        block_header(&change.address)
    );
    let Some(diff) = diff else {
        out.push_str("{\n    # (the provider's schema is unavailable, so the content is not shown)\n    }\n");
        return;
    };
    // An imported object is shown in full, because the user has not seen it before.
    out.push_str(&draw(&diff, change.importing.is_some(), painter));
    out.push('\n');
}

fn diff_change(change: &Change, schema: &Schema) -> Diff {
    let before = mark_sensitive(&schema.block, change.before.clone());
    // A forgotten object is not modified.
    let is_forgotten = change.action == Action::Forget;
    let after = if is_forgotten {
        &change.before
    } else {
        &change.after
    };
    let after = mark_sensitive(&schema.block, after.clone());
    let replace_paths = change
        .replace_paths
        .iter()
        .map(|path| path.0.as_slice())
        .collect();
    Differ::for_object(&schema.block, replace_paths).diff_block(&schema.block, Some(&before), Some(&after))
}

/// The dotted names of the changed attributes, without values, indexes or keys.
pub(crate) fn changed_attributes(change: &Change, schema: &Schema) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    changed::collect(&diff_change(change, schema), "", &mut names);
    names
}

fn write_empty_plan(plan: &Plan, drift_shown: bool, painter: Painter, out: &mut String) {
    let refresh_only = plan.options.mode == Mode::RefreshOnly;
    if plan.errored {
        let _ = writeln!(
            out,
            "\n{} {}",
            painter.bold_red("Planning failed."),
            painter.bold("See the errors for the cause.")
        );
        return;
    }
    if refresh_only && drift_shown {
        return;
    }
    if !plan.deferred.is_empty() {
        let _ = writeln!(out, "\n{}", painter.bold("No changes can be made yet."));
        return;
    }
    let (headline, detail) = match plan.options.mode {
        Mode::Normal => (
            "Your infrastructure matches the configuration.",
            "Ashlar found no differences between the configuration and the managed resources.",
        ),
        Mode::RefreshOnly => (
            "Your infrastructure still matches the configuration.",
            "No drift was detected since the last apply.",
        ),
        Mode::Destroy => (
            "No objects need to be destroyed.",
            "The selected part of the state has no managed objects.",
        ),
    };
    let _ = writeln!(
        out,
        "\n{} {}\n\n{detail}",
        painter.bold_green("No changes."),
        painter.bold(headline)
    );
}

fn output_changes(outputs: &BTreeMap<Arc<str>, OutputChange>, painter: Painter) -> String {
    let width = layout::key_width(outputs.keys(), true);
    let mut out = String::new();
    for (name, change) in outputs.iter().filter(|(_, change)| change.action != Action::NoOp) {
        let hide = |value: &Value, hidden: bool| {
            let marks = if hidden { Marks::SENSITIVE } else { Marks::NONE };
            value.clone().with_marks(marks)
        };
        let before = hide(&change.before, change.sensitive.0);
        let after = hide(&change.after, change.sensitive.1);
        let before = (change.action != Action::Create).then_some(&before);
        let after = (change.action != Action::Delete).then_some(&after);
        let diff = Differ::without_schema(0).diff_value(before, after);
        if diff.sign == Sign::Same {
            continue;
        }
        let _ = writeln!(
            out,
            "{} {:width$} = {}",
            painter.sign(diff.sign),
            layout::format_key(name, true),
            draw(&diff, false, painter)
        );
    }
    out
}

#[cfg(test)]
pub(crate) mod sample;

#[cfg(test)]
mod tests;
