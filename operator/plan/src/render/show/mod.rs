//! The plan and the state as data for programs.
//!
//! Two kinds of form, never to be mixed up. [`plan_json`] and [`state_json`] are what `terraform show -json` gives:
//! **they hold every secret in clear** beside trees that tell what is sensitive, so they are only for the person who asks
//! for them, never for a status, an event or a log. [`redacted_changes`] and [`summary`] hold addresses, actions and
//! attribute names alone, and may go anywhere the plan's existence may be known.
//! Source of the formats: Terraform `internal/command/jsonplan`, `jsonstate`, `jsonchecks`.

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

#[doc(hidden)]
pub use crate::model::parse_check_address as declaration;
pub use compare::{Difference, compare_plans, compare_values};
pub use counts::{Counts, summary};
pub(crate) use invocations::action_schema_of;
pub use plan::{plan_json, whole_plan_json};
pub use redacted::{RedactedChange, redacted_changes};
pub use state::state_json;

/// The version that Ashlar presents itself as.
const TERRAFORM_VERSION: &str = "1.15.5";

/// Is it something that people are shown? Not what stays, unless it moved, and not that a data source is forgotten,
/// or read for a check.
pub fn is_of_interest(change: &Change) -> bool {
    match change.action {
        Action::NoOp => change.is_effective(),
        Action::Delete => !is_forgotten_data(change),
        Action::Read => change.reason != Some(Reason::ReadBecauseCheckNested),
        _ => true,
    }
}

/// Data sources leave the state by a deletion, which is nobody's business.
fn is_forgotten_data(change: &Change) -> bool {
    change.action == Action::Delete && change.address.resource.resource.mode != ResourceMode::Managed
}

#[cfg(test)]
mod tests;
