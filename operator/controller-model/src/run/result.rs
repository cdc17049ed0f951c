//! What a run reports to the reconciler. A result contains no sensitive values.

use ashlar_api::{
    BackendStatus, Basis, ChangeSet, DriftStatus, LockStatus, OutputStatus, PlanStatus, ProviderVersion,
    Reason, SourceStatus, StateStatus, UncertainChange,
};
use ashlar_diag::Diags;
use ashlar_store::kube::Holder;
use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::{
    changes::moves::Move,
    kubernetes::workspace_ref::WorkspaceRef,
    previews::planned_outputs::PlannedOutputs,
    reporting::{contradiction::Contradiction, message::format_errors},
    run::request::FormatVersion,
    sources::{branch::ComparedBranches, source::FetchRequest},
    states::replica::ReplicaReport,
};

/// The outcome of a run, and what the run has learned even if it failed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RunResult {
    pub version: FormatVersion,
    pub outcome: Result<Outcome, RunError>,
    /// The stored state after the run, if it is known.
    pub state: Option<StateStatus>,
    /// The changes whose outcome is unknown, if the run read the state.
    pub uncertain: Option<Vec<UncertainChange>>,
    /// The changes that an unsuccessful apply completed.
    #[serde(default)]
    pub completed: ChangeSet,
    /// The state in the module's backend, if the run planned against it.
    #[serde(default)]
    pub backend: Option<BackendStatus>,
    /// Set if the run tried to check or write the *replica*, the copy of the state that `spec.state.replica`
    /// configures.
    #[serde(default)]
    pub replica: Option<ReplicaReport>,
    /// Whether the run failed to plan a destroy, and the configuration protects a resource with `prevent_destroy`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_destroy_prevented: bool,
    /// Set if the apply identity has stopped an apply before its first change.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub contradiction: Option<Contradiction>,
}

impl From<Result<Outcome, RunError>> for RunResult {
    fn from(outcome: Result<Outcome, RunError>) -> Self {
        Self {
            version: FormatVersion::default(),
            outcome,
            state: None,
            uncertain: None,
            completed: ChangeSet::new(),
            backend: None,
            replica: None,
            is_destroy_prevented: false,
            contradiction: None,
        }
    }
}

/// What a successful run did.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Outcome {
    /// The source was fetched, or had no newer revision.
    Fetched {
        source: Box<SourceStatus>,
        /// The MAC in `status.source.seal` when the fetch was requested. If the status now has a different MAC, another
        /// fetch was recorded meanwhile, and the reconciler discards this result.
        previous_mac: Option<String>,
        #[serde(default)]
        branches: ComparedBranches,
    },
    /// A new plan was created. `outputs` is set if it has no changes.
    Planned {
        plan: Box<PlanStatus>,
        outputs: Option<Vec<OutputStatus>>,
        #[serde(default)]
        providers: Vec<ProviderVersion>,
        /// The digest of an interrupted plan that includes all of this plan's changes.
        #[serde(default)]
        remainder_of: Option<String>,
        /// Absent if a Job of an earlier release created the plan.
        #[serde(default)]
        contents: Option<PlanContents>,
    },
    /// A drift check found that the latest plan is still valid, and stored no new one. Either the latest plan still
    /// awaits approval, or it is empty and a first attempt with shared provider processes found no change.
    Rechecked {
        drift: Option<DriftStatus>,
        #[serde(default)]
        contents: Option<PlanContents>,
    },
    /// The plan was applied. `basis` identifies the inputs, and the state after the apply.
    Applied {
        digest: String,
        basis: Basis,
        outputs: Vec<OutputStatus>,
        summary: String,
    },
    /// The plan of an Operation was applied.
    StateEdited {
        digest: String,
        basis: Basis,
        /// Whether the Operation only resolved a change whose outcome was unknown.
        is_resolution: bool,
    },
    /// An Operation cannot be carried out. This is not a failure of its Workspace.
    OperationFailed(String),
    Reencrypted,
    /// The Workspace's *holds* were stored with the state. A hold lists changes that need approval in any later plan.
    HoldsStored,
    /// The replica was checked or written. [`RunResult::replica`] reports its condition, which can be a failure.
    ReplicaChecked,
    /// The journal now records that a user has resolved changes whose outcome was unknown.
    Settled,
    /// The cleanup for a deleted Workspace has finished.
    Finalized,
}

/// What the gate needs to know about the changes of a plan.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PlanContents {
    pub changes: ChangeSet,
    /// The changes that recreate *lost* objects or drop them from the state. An object is lost if the refresh did not
    /// find it, but the cause may be that its provider uses the wrong account.
    pub lost_objects: ChangeSet,
    /// The held creations of lost objects that are no longer in the state. A refresh reads only the objects in the
    /// state, so no later plan can show that these objects still exist.
    pub dropped_objects: ChangeSet,
    /// The deletions that may result from a file that the operator lost or could not keep.
    #[serde(default)]
    pub lost_files: ChangeSet,
    /// The deletions of existing objects that are planned only because another object is missing.
    #[serde(default, skip_serializing_if = "ChangeSet::is_empty")]
    pub following_missing: ChangeSet,
    /// The changes of a retry or a drift correction that write a generated value to only some of its users.
    #[serde(default, skip_serializing_if = "ChangeSet::is_empty")]
    pub splitting_values: ChangeSet,
    /// The deletions of objects for which the state records `lifecycle { destroy = false }`.
    #[serde(default, skip_serializing_if = "ChangeSet::is_empty")]
    pub retained_deletions: ChangeSet,
    /// The plan's value of [`Contradiction::readings`], if it has changes and an apply identity.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub readings: Option<String>,
    /// Whether the module's backend holds a state that another tool wrote. `None` if the plan did not determine that.
    #[serde(default)]
    pub is_backend_changed: Option<bool>,
    /// The moves that the apply would save. Holds follow them to the new addresses.
    pub moves: Vec<Move>,
    /// Whether the plan refreshed every object and deferred nothing.
    pub is_exhaustive: bool,
    /// The time of the last full refresh. It is set only if the plan used a minimal refresh, which skips the objects
    /// that cannot affect the plan.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub minimal_since: Option<Timestamp>,
    /// Whether the plan compared the whole configuration with the state, in `Manage` mode.
    pub is_managing: bool,
    /// Whether the plan becomes `status.fallbackPlan`, which a destroy uses if the inputs are gone and no applied plan
    /// is stored.
    #[serde(default)]
    pub is_fallback: bool,
    /// The outputs that a preview would change. The previews of dependent Workspaces use them as inputs. `None` if this
    /// plan is no preview, if a Job of an earlier release created it, or if it changes too many outputs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub planned_outputs: Option<PlannedOutputs>,
    /// Warnings for the reviewers of a preview about what its digest, and so its approval, covers. They contain no
    /// values.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notices: Vec<String>,
}

/// Why a run did not succeed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum RunError {
    /// Retried with backoff, or only hourly if [`is_permanent`] holds for the reason.
    Failed {
        reason: Reason,
        message: String,
    },
    /// Stopped from outside. It is retried immediately and does not count as a failure.
    Cancelled(String),
    FetchFailed(Box<FetchFailure>),
    LockHeld(Box<HeldLock>),
    /// The stored plan can no longer be applied.
    Superseded {
        digest: String,
        message: String,
    },
    /// The request became outdated before the run changed anything. The reconciler decides again.
    Abandoned,
}

impl RunError {
    pub fn failed(reason: Reason, message: impl Into<String>) -> Self {
        Self::Failed {
            reason,
            message: message.into(),
        }
    }

    /// Returns a function for `map_err` that converts diagnostics. They must not contain user values, because their text
    /// is not redacted.
    pub fn with_reason(reason: Reason) -> impl Fn(Diags) -> Self + Copy {
        move |diags| Self::failed(reason, format_errors(&diags))
    }

    pub fn fetch_failed(request: &FetchRequest, revision: Option<String>, message: String) -> Self {
        Self::FetchFailed(Box::new(FetchFailure {
            previous_mac: request.previous_mac.clone(),
            attempt: request.attempt.clone(),
            revision,
            message,
        }))
    }

    pub fn lock_held(holder: Holder, workspace: &WorkspaceRef) -> Self {
        Self::LockHeld(Box::new(HeldLock {
            message: holder.describe_for(&workspace.namespace, &workspace.name),
            by_replica: holder.replica.is_some(),
            status: LockStatus {
                holder: holder.replica.unwrap_or_else(|| holder.info.to_string()),
                id: holder.info.id,
                operation: holder.info.operation,
                acquired_at: holder.info.created,
            },
        }))
    }
}

/// Whether a failure needs a user's intervention rather than a retry.
pub fn is_permanent(reason: Reason) -> bool {
    matches!(reason, Reason::InvalidConfiguration | Reason::StateElsewhere)
}

/// A fetch that has failed. `previous_mac` and `attempt` are those of its [`FetchRequest`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FetchFailure {
    pub previous_mac: Option<String>,
    pub attempt: String,
    /// The latest revision, if the server reported it before the failure.
    pub revision: Option<String>,
    pub message: String,
}

/// A state lock that another process holds.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct HeldLock {
    pub status: LockStatus,
    /// Whether the holder is an operator replica, as opposed to a command line.
    pub by_replica: bool,
    /// Names the holder and explains how the lock is released.
    pub message: String,
}
