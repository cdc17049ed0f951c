//! Changes without their values, for statuses, events and logs.
//!
//! The fields of [`RedactedChange`] are an allowlist. Map keys can be sensitive, so paths contain only attribute names.

use std::collections::BTreeSet;

use super::{is_visible, schema_of};
use crate::{Action, Change, Mode, Plan, Reason, Schemas, render::text::changed_attributes};

/// A change without values, which is safe to publish.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RedactedChange {
    /// The instance's address, with the key of a deposed object.
    pub address: String,
    /// The planned action.
    pub action: Action,
    /// The reason for the action.
    pub reason: Option<Reason>,
    /// The previous address of a moved instance.
    pub moved_from: Option<String>,
    /// Whether the object is imported.
    pub imports: bool,
    /// The changed attributes of an update or replacement, as sorted, dotted names without indexes or keys. Empty for
    /// other actions, or if the schema is missing.
    pub paths: Vec<String>,
}

/// Redacts the changes that are shown to users, in the plan's order. For a refresh-only plan, these are its drift.
pub fn redacted_changes(plan: &Plan, schemas: &Schemas) -> Vec<RedactedChange> {
    let changes = match plan.options.mode {
        Mode::RefreshOnly => &plan.drift,
        Mode::Normal | Mode::Destroy => &plan.changes,
    };
    let changes = changes.iter().filter(|change| is_visible(change));
    changes.map(|change| redact(change, schemas)).collect()
}

fn redact(change: &Change, schemas: &Schemas) -> RedactedChange {
    let differs = change.action == Action::Update || change.action.is_replace();
    let paths = if differs && let Some(schema) = schema_of(change, schemas) {
        changed_attributes(change, schema)
    } else {
        BTreeSet::new()
    };

    RedactedChange {
        address: change.subject(),
        action: change.action,
        reason: change.reason,
        moved_from: change.previous_address.as_ref().map(ToString::to_string),
        imports: change.importing.is_some(),
        paths: paths.into_iter().collect(),
    }
}
