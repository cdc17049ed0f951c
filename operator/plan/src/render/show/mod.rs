//! Machine-readable forms of plans and states.
//!
//! [`plan_json`] and [`state_json`] match `terraform show -json`. **They contain sensitive values in plain text**, and
//! must never reach a status, an event or a log. [`redacted_changes`] and [`summary`] contain only addresses, actions,
//! attribute names and counts, and are safe to publish.
//!
//! | Module | Contents |
//! |---|---|
//! | `plan`, `state` | The two whole documents |
//! | `change`, `checks`, `invocations`, `configuration` | Their sections for changes, checks, actions and declared blocks |
//! | `relevant` | The attributes that the changes refer to |
//! | `modules` | The nesting of resources in modules |
//! | `tree` | The known, unknown and sensitive parts of a value |
//! | `redacted`, `counts` | The forms without values |
//! | `compare` | The differences between a JSON plan of Terraform and one of Ashlar |
//!
//! Behavior reference: Terraform `internal/command/jsonplan`, `jsonstate`, `jsonchecks`.

mod change;
mod checks;
mod compare;
mod configuration;
mod counts;
mod invocations;
mod modules;
mod plan;
mod redacted;
pub(crate) mod relevant;
mod state;
mod tree;

use ashlar_addr::Mode as ResourceMode;

use crate::{
    Action, Change, Reason,
    model::{find_schema, schema_of},
};

pub use compare::{Difference, compare_plans, compare_values};
pub use counts::{Counts, summary};
pub(crate) use invocations::action_schema_of;
pub use plan::{plan_json, whole_plan_json};
pub use redacted::{RedactedChange, redacted_changes};
pub use state::state_json;
pub(super) use state::unreadable_object;
#[doc(hidden)]
pub use {self::is_visible as is_of_interest, crate::model::parse_check_address as declaration};

/// The value of `terraform_version` in JSON output.
const TERRAFORM_VERSION: &str = "1.15.5";

/// Whether a change is shown to users. Three kinds are hidden: a no-op that neither moves nor imports an object, the
/// removal of a data source, and a read in a `check` block.
pub fn is_visible(change: &Change) -> bool {
    match change.action {
        Action::NoOp => change.is_effective(),
        Action::Delete => !is_data_source_removal(change),
        Action::Read => change.reason != Some(Reason::ReadBecauseCheckNested),
        _ => true,
    }
}

/// Whether the change only removes a data source from the state.
fn is_data_source_removal(change: &Change) -> bool {
    change.action == Action::Delete && change.address.resource.resource.mode != ResourceMode::Managed
}

#[cfg(test)]
mod tests;
