//! What a run must know about the Workspace's earlier runs.

use ashlar_api::{StateStatus, WorkspaceStatus};
use serde::{Deserialize, Serialize};

use crate::states::{state_conflict, state_record::StateRecord};

/// What the status records about earlier runs.
#[derive(Serialize, Deserialize)]
pub struct History {
    /// The digests of the plans whose approvals are consumed.
    pub consumed_approvals: Vec<String>,
    /// The last known state. The stored state must be this version or a later one.
    pub expected_state: Option<StateStatus>,
    /// The digest of the last plan that was applied completely.
    pub last_applied: Option<String>,
    /// Whether `last_applied` is `status.fallbackPlan`, which was not applied.
    #[serde(default)]
    pub has_only_fallback: bool,
    /// The digest of an interrupted plan whose approval can cover its remaining changes.
    #[serde(default)]
    pub interrupted: Option<String>,
    /// Whether this is the first run, so that there is nothing to prune.
    pub is_empty: bool,
    /// What the run stores with the state. Its providers are the versions to use.
    #[serde(default)]
    pub record: StateRecord,
    /// Why the objects of a Workspace without a state may exist already.
    #[serde(default)]
    pub elsewhere: Option<Elsewhere>,
    /// Whether another tool may be managing the state, so that a plan must not even repair or encrypt it.
    #[serde(default)]
    pub is_read_only: bool,
    /// Whether the current source is a Flux artifact.
    #[serde(default)]
    pub is_from_flux: bool,
    /// `status.lastHandledReconcileAt`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub handled_request: Option<String>,
}

/// Evidence that another state tracks the objects of a Workspace.
#[derive(Clone, Serialize, Deserialize)]
pub struct Elsewhere {
    /// The message text: the evidence of another state, followed by the remedy.
    pub text: String,
    /// Whether a plan may proceed if it creates no object with a provider.
    pub is_of_provider_objects: bool,
}

/// The stored plan whose configuration the state reflects.
pub fn last_applied(status: &WorkspaceStatus) -> Option<String> {
    status.last_applied_plan.clone().or(status.fallback_plan.clone())
}

impl History {
    /// The value of `status.lastAppliedPlan`.
    pub fn applied_plan(&self) -> Option<&String> {
        if self.has_only_fallback {
            None
        } else {
            self.last_applied.as_ref()
        }
    }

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
            interrupted: status
                .continuation
                .as_ref()
                .and_then(|continuation| continuation.plans.first().cloned()),
            is_empty: status.plan.is_none() && status.last_failure.is_none() && status.spent_plans.is_empty(),
        }
    }
}
