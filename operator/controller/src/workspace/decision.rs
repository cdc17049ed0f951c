//! The action that a reconcile takes.

use ashlar_api::{PlanKind, Reason, WorkspaceKey};
use jiff::Timestamp;

use super::observation::{LockWait, Observation};
use crate::{
    cluster::dependencies::Blocker,
    model::{
        inputs::InputError,
        request::{Cause, RunKind},
        state_conflict::Conflict,
    },
    policy::Obstacle,
};

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Decision {
    /// Let the active run continue.
    Watch(RunKind),
    /// Cancel the active run.
    Cancel(RunKind),
    /// There is nothing to do.
    Idle(Idle),
    /// There is work to do, but it is blocked.
    Wait(Wait),
    AddFinalizer,
    /// Release the state of a deleted Workspace. Only an empty state is deleted.
    Finalize {
        delete_state: bool,
    },
    RemoveFinalizer,
    /// Record that a user has checked these uncertain changes.
    Settle(Vec<String>),
    /// Rewrite the state, its journal and its history with the active key.
    Reencrypt,
    /// Copy the holds to the state. This happens only when no other run is due, and does not affect the conditions.
    StoreHolds,
    /// Check the state's replica, and write it if necessary. Like `StoreHolds`, this yields to other runs.
    Replicate,
    /// Fetch or poll the source for a plan of this kind.
    Fetch(PlanKind),
    Plan {
        kind: PlanKind,
        cause: Cause,
        from: PlanFrom,
    },
    Apply {
        kind: PlanKind,
        digest: String,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Idle {
    /// The Workspace is being deleted and no longer has Ashlar's finalizer.
    Gone,
    Suspended {
        up_to_date: bool,
    },
    Draining,
    InSync,
    /// The remaining changes are deferred to the next plan.
    Deferred,
    PlanOnly,
    /// The pending plan only corrects drift, and is not applied without approval.
    Drifted,
    Observed,
    Destroyed,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Wait {
    Inputs(InputError),
    Unreadable(String),
    /// The Workspace is being deleted despite `spec.deletionProtection`.
    Protected,
    /// A user must restore the previous state or accept the stored one.
    Conflict(Conflict),
    Backoff {
        reason: Reason,
        until: Timestamp,
    },
    Lock(LockWait),
    /// `refused` is an approval in the spec that names another plan.
    Approval {
        digest: String,
        refused: Option<String>,
    },
    /// A policy, a rejection or a window prevents the apply.
    Obstacle(Obstacle),
    /// The plan has passed the gate, but the state's replica has another writer's state or lock.
    Replica(Obstacle),
    /// A user must check the changes at these addresses.
    Uncertain(Vec<String>),
    Dependency(Blocker),
    /// These Workspaces must be destroyed first.
    Dependents(Vec<WorkspaceKey>),
    /// The Workspace was pruned by a tool that may be about to create its successor.
    Successor,
    /// The outputs could not be written.
    Outputs(String),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PlanFrom {
    Spec,
    LastApplied,
}

impl Decision {
    /// The run that this decision starts.
    pub(super) fn run_kind(&self) -> Option<RunKind> {
        match self {
            Self::Fetch(kind) => Some(RunKind::Fetch(*kind)),
            Self::Plan { kind, cause, .. } => Some(RunKind::Plan(*kind, *cause)),
            Self::Apply { kind, .. } => Some(RunKind::Apply(*kind)),
            Self::Settle(_) => Some(RunKind::Settle),
            Self::Reencrypt => Some(RunKind::Reencrypt),
            Self::StoreHolds => Some(RunKind::StoreHolds),
            Self::Replicate => Some(RunKind::Replicate),
            Self::Finalize { .. } => Some(RunKind::Finalize),
            Self::Watch(_)
            | Self::Cancel(_)
            | Self::Idle(_)
            | Self::Wait(_)
            | Self::AddFinalizer
            | Self::RemoveFinalizer => None,
        }
    }

    /// The run that this decision starts, watches or cancels.
    pub(super) fn subject(&self) -> Option<RunKind> {
        match self {
            Self::Watch(kind) | Self::Cancel(kind) => Some(*kind),
            _ => self.run_kind(),
        }
    }
}

/// The input digest of a plan that is created from the last applied plan. The format is stored in the status.
///
/// Unless the inputs were deleted with the Workspace, an edit or a new revision must still invalidate such a plan.
pub(super) fn last_applied_inputs(observed: &Observation) -> Option<String> {
    let plan = observed.last_applied.as_ref()?;
    Some(match observed.inputs_digest() {
        None if observed.deleting => format!("recorded:{plan}"),
        inputs => format!(
            "recorded:{plan}:{}:{}",
            observed.generation,
            inputs.unwrap_or_default()
        ),
    })
}
