//! The action that a reconcile takes, and which obstacles stop each action.

use ashlar_api::{PlanKind, Reason};
use ashlar_controller_model::run::request::{Cause, RunKind};

use super::{
    observation::task::PlanFrom,
    obstacles::obstacle::{Obstacle, Stops},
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
    Wait(Box<Obstacle>),
    AddFinalizer,
    /// Release the state of a deleted Workspace. `delete_state` is set only for an empty state.
    Finalize {
        delete_state: bool,
    },
    RemoveFinalizer,
    /// Record that a user has checked these changes, whose outcome an interrupted apply left unknown.
    Settle(Vec<String>),
    /// Rewrite the state, its journal and its history with the active key.
    Reencrypt,
    /// Copy the holds to the state. This happens only when no other run is due, and does not affect the
    /// conditions.
    StoreHolds,
    /// Check the *replica*, which is the copy of the state in an external backend, and write it if necessary. Like
    /// `StoreHolds`, this yields to other runs.
    Replicate,
    /// Fetch or poll the source for a plan of this kind.
    Fetch(PlanKind),
    /// Start a plan.
    Plan {
        kind: PlanKind,
        cause: Cause,
        from: PlanFrom,
    },
    /// Apply the pending plan, which has this digest.
    Apply {
        kind: PlanKind,
        digest: String,
    },
}

/// Why there is nothing to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Idle {
    /// The Workspace is being deleted and no longer has Ashlar's finalizer.
    Gone,
    Suspended {
        up_to_date: bool,
    },
    /// This replica is shutting down, or has lost the Workspace to another.
    Draining,
    InSync,
    /// The remaining changes are deferred to the next plan.
    Deferred,
    /// A plan is pending, but `PlanOnly` mode does not apply it.
    PlanOnly,
    /// The pending plan only corrects drift, and is not applied without approval.
    Drifted,
    /// In `Observe` mode, the state matches the infrastructure.
    Observed,
    Destroyed,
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

    /// The obstacle for which this decision waits.
    pub(super) fn obstacle(&self) -> Option<&Obstacle> {
        match self {
            Self::Wait(obstacle) => Some(obstacle),
            _ => None,
        }
    }

    pub(super) fn waits_for(&self, reason: Reason) -> bool {
        self.obstacle().is_some_and(|obstacle| obstacle.reason == reason)
    }

    /// Whether `obstacle` prevents this decision from being carried out.
    pub(super) fn is_stopped_by(&self, obstacle: &Obstacle) -> bool {
        let is_apply = matches!(self, Self::Apply { .. });

        match obstacle.stops {
            Stops::Everything => true,
            Stops::Work => *self != Self::AddFinalizer,
            Stops::Task => !matches!(self, Self::AddFinalizer | Self::Fetch(_)),
            Stops::Locking { and_release } => match self {
                Self::Plan { .. } | Self::Apply { .. } | Self::Settle(_) | Self::Reencrypt => true,
                Self::Finalize { .. } | Self::RemoveFinalizer => and_release,
                _ => false,
            },
            Stops::Change => match self {
                Self::Plan { cause, .. } => *cause != Cause::Interval,
                _ => is_apply,
            },
            Stops::Gate | Stops::Apply => is_apply,
            Stops::Release => matches!(self, Self::Finalize { .. } | Self::Replicate),
            Stops::Readiness => matches!(self, Self::Idle(_)),
            Stops::Nothing => false,
        }
    }
}
