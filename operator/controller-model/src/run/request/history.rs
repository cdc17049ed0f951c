//! What a run must know about the Workspace's earlier runs.

use ashlar_api::{Reason, StateStatus, WorkspaceStatus};
use serde::{Deserialize, Serialize};

use crate::states::{state_conflict, state_record::StateRecord};

/// What the status records about earlier runs.
#[derive(Serialize, Deserialize)]
pub struct History {
    /// The digests of the plans whose approvals are consumed.
    pub consumed_approvals: Vec<String>,
    /// The last known state. The stored state must be this version or a later one.
    pub expected_state: Option<StateStatus>,
    /// The digest of the last plan that was applied completely. Without one, it is that of the *fallback plan*, which
    /// is stored only so that a destroy has a configuration; see [`last_applied`].
    pub last_applied: Option<String>,
    /// Whether `last_applied` is the fallback plan, and therefore was never applied.
    #[serde(default)]
    pub has_only_fallback: bool,
    /// The digest of an interrupted plan whose approval can cover its remaining changes.
    #[serde(default)]
    pub interrupted: Option<String>,
    /// Whether the status shows no earlier plan, failure or apply. The run then has no earlier plans or diffs to delete.
    pub is_empty: bool,
    /// The record that the run stores with the state. Its `providers` are the provider versions that the run uses.
    #[serde(default)]
    pub record: StateRecord,
    /// Set if the Workspace has no state, but there is evidence that another state already tracks its objects.
    #[serde(default)]
    pub elsewhere: Option<Elsewhere>,
    /// Whether another tool may be managing the state, so that a plan must not even repair or encrypt it.
    #[serde(default)]
    pub is_read_only: bool,
    /// Whether the current source is a Flux artifact.
    #[serde(default)]
    pub is_from_flux: bool,
    /// The last value of the reconcile annotation that a plan handled (`status.lastHandledReconcileAt`). If the
    /// annotation has another value now, a user has requested this run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub handled_request: Option<String>,
    /// Whether the last run ended together with its process. It may have been the cause.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub was_interrupted: bool,
}

/// Evidence that another state tracks the objects of a Workspace.
#[derive(Clone, Serialize, Deserialize)]
pub struct Elsewhere {
    /// The message text: the evidence of another state, followed by the remedy.
    pub text: String,
    /// Whether the evidence stops only a plan that involves real infrastructure. If so, a plan that creates nothing but
    /// objects of the built-in provider, such as `terraform_data`, may proceed.
    pub is_of_provider_objects: bool,
}

/// The digest of the stored plan that a destroy uses if the current inputs are gone.
///
/// That is the last applied plan. If there is none, as after a restore or an adoption, it is the *fallback plan*, which
/// was stored only for this purpose and was never applied.
pub fn last_applied(status: &WorkspaceStatus) -> Option<String> {
    status.last_applied_plan.clone().or(status.fallback_plan.clone())
}

impl History {
    /// The digest of the last plan that was really applied (`status.lastAppliedPlan`). It is never the fallback plan.
    pub fn applied_plan(&self) -> Option<&String> {
        if self.has_only_fallback {
            None
        } else {
            self.last_applied.as_ref()
        }
    }

    /// The history according to a status. The caller sets `elsewhere`, `is_read_only` and `is_from_flux`.
    pub fn of(status: &WorkspaceStatus) -> Self {
        Self {
            consumed_approvals: status.spent_plans.clone(),
            expected_state: state_conflict::expected(status).cloned(),
            last_applied: last_applied(status),
            has_only_fallback: status.last_applied_plan.is_none() && status.fallback_plan.is_some(),
            record: StateRecord::of(status),
            elsewhere: None,
            is_read_only: false,
            is_from_flux: false,
            handled_request: status.last_handled_reconcile_at.clone(),
            was_interrupted: status.last_failure.as_ref().is_some_and(|failure| {
                matches!(
                    Reason::parse(&failure.reason),
                    Some(Reason::RunLost | Reason::Interrupted)
                )
            }),
            interrupted: status
                .continuation
                .as_ref()
                .and_then(|continuation| continuation.plans.first().cloned()),
            is_empty: status.plan.is_none() && status.last_failure.is_none() && status.spent_plans.is_empty(),
        }
    }
}
