//! Renders a plan as text for the CLI and the Plan object: a diff for each object, the counts, and the outputs.
//!
//! Sensitive values never appear,
//! and control characters are escaped. Behavior reference, for the layout: Terraform `internal/command/jsonformat`.

mod action;
mod drift;
mod painter;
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

use self::painter::Painter;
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
    todo!()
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

/// The dotted names of the changed attributes, without values, indexes or keys.
pub(crate) fn changed_attributes(change: &Change, schema: &Schema) -> BTreeSet<String> {
    todo!()
}

#[cfg(test)]
pub(crate) mod sample;

#[cfg(test)]
mod tests;
