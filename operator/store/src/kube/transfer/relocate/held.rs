//! The Secrets that the chart's `keep-states` admission policy holds in a terminating namespace.
//!
//! The predicates here mirror that policy's variables. A Secret that only the policy selects would block its namespace forever.

use ::kube::api::ObjectMeta;

use crate::kube::{
    api::listing::{annotation, label},
    names::OWNER,
};

/// The label selector that includes every Secret for which [`is_part`] is true.
pub(super) const PARTS: &str = "app.kubernetes.io/managed-by=ashlar";

/// Whether a terminating namespace waits until the operator has moved or deleted this Secret.
pub fn is_held(secret: &ObjectMeta) -> bool {
    is_state(secret) || is_part(secret)
}

/// A state that a Workspace owns or has owned, or a copy of its Secret.
pub(super) fn is_state(secret: &ObjectMeta) -> bool {
    annotation(secret, OWNER).is_some() && label(secret, "tfstate") == Some("true")
}

/// A journal, the operator's copy of a state's keys, or a chunk of a state, a journal or an earlier state.
pub(super) fn is_part(secret: &ObjectMeta) -> bool {
    label(secret, "app.kubernetes.io/managed-by") == Some("ashlar")
        && (name(secret).starts_with("ashlar-journal-") || name(secret).starts_with("ashlar-chunk-"))
}

pub(super) fn name(object: &ObjectMeta) -> &str {
    object.name.as_deref().unwrap_or_default()
}
