//! The one word with which the console summarizes a Workspace, and the reason and message that explain it.
//!
//! That word is the *health*. The lists filter by it, and the inbox groups by it. `Uncertain` means that a run was
//! interrupted, and that the outcome of some of its changes is unknown.

use ashlar_api::{ApprovalState, Obstacle, ObstacleEffect, Reason, Remover, Workspace};
use ashlar_status::{ReasonClass, StatusView, Veto, Wait};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;

/// What a Workspace needs, most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Health {
    Uncertain,
    Failed,
    Blocked,
    Approval,
    Drifted,
    Running,
    Waiting,
    Suspended,
    Ready,
}

/// Why a Workspace has its health.
#[derive(Clone, Copy)]
pub(crate) struct Explanation<'a> {
    pub(crate) reason: &'a str,
    pub(crate) message: &'a str,
}

impl Health {
    pub(crate) const ALL: [Self; 9] = [
        Self::Uncertain,
        Self::Failed,
        Self::Blocked,
        Self::Approval,
        Self::Drifted,
        Self::Running,
        Self::Waiting,
        Self::Suspended,
        Self::Ready,
    ];

    /// The value in a URL.
    pub(crate) fn id(self) -> &'static str {
        match self {
            Self::Uncertain => "uncertain",
            Self::Failed => "failed",
            Self::Blocked => "blocked",
            Self::Approval => "approval",
            Self::Drifted => "drifted",
            Self::Running => "running",
            Self::Waiting => "waiting",
            Self::Suspended => "suspended",
            Self::Ready => "ready",
        }
    }

    pub(crate) fn label(self) -> &'static str {
        match self {
            Self::Uncertain => "Uncertain changes",
            Self::Failed => "Failed",
            Self::Blocked => "Blocked",
            Self::Approval => "Needs approval",
            Self::Drifted => "Drifted",
            Self::Running => "Running",
            Self::Waiting => "Waiting",
            Self::Suspended => "Suspended",
            Self::Ready => "Ready",
        }
    }

    /// The CSS class of its color.
    pub(crate) fn tone(self) -> &'static str {
        match self {
            Self::Uncertain | Self::Failed | Self::Blocked => "danger",
            Self::Approval => "warning",
            Self::Drifted => "accent",
            Self::Running => "info",
            Self::Waiting | Self::Suspended => "neutral",
            Self::Ready => "success",
        }
    }

    pub(crate) fn needs_person(self) -> bool {
        self <= Self::Drifted
    }

    /// Classifies a Workspace. The order of the tests matters, because several can apply.
    pub(super) fn of(workspace: &Workspace) -> Self {
        let view = StatusView::of(workspace);
        if view.has_uncertain_changes() || view.current_obstacles().iter().any(needs_state_admin) {
            return Self::Uncertain;
        }
        if view.is_applying() || view.is_stopping() {
            return Self::Running;
        }
        if view.failed_apply().is_some() {
            return Self::Failed;
        }
        if view.approval_request().is_some() {
            return Self::Approval;
        }
        if workspace.is_suspended() {
            return Self::Suspended;
        }

        // During a retry, `Ready` no longer reports the failure, but `last_failure` still does.
        if view.fields().last_failure.is_some() && !view.is_ready() {
            return Self::Failed;
        }
        // The operator retries an inconclusive check. A user is needed only once the Workspace has stalled.
        if view.class() == Some(ReasonClass::Vetoed(Veto::InconclusiveCheck)) && !view.is_stalled() {
            return Self::Waiting;
        }
        if matches!(
            view.approval_state(),
            Some(ApprovalState::Denied | ApprovalState::Rejected)
        ) {
            return Self::Blocked;
        }
        if view.is_preparing_plan() {
            return Self::Running;
        }
        if view.failed_source().is_some() {
            return Self::Failed;
        }

        match Self::of_stopped(view) {
            Some(health) => health,
            None if view.is_drifted() => Self::Drifted,
            None if view.is_ready() => Self::Ready,
            None => Self::Waiting,
        }
    }

    /// The health of a Workspace whose `Ready` is false. Returns `None` if `Ready` is not false, or if the Workspace is only
    /// waiting as intended.
    fn of_stopped(view: StatusView<'_>) -> Option<Self> {
        let ready = view.not_ready()?;
        // A failure sets the condition `Stalled` or `Reconciling`. An intended wait usually sets neither, but does if
        // the operator polls for the end of the wait. `is_stuck` alone therefore does not prove a failure, and the
        // reason of `Ready` is examined too.
        let is_stuck = view.is_stalled() || view.is_reconciling();

        let mut obstacles = view.current_obstacles().iter();
        if let Some(obstacle) = obstacles.find(|obstacle| obstacle.reason == ready.reason) {
            return is_stuck.then(|| Self::of_obstacle(obstacle, view));
        }

        // An older operator lists no obstacles.
        match ReasonClass::parse(&ready.reason) {
            ReasonClass::Uncertain => Some(Self::Uncertain),
            ReasonClass::Waiting(Wait::Dependents) => Some(Self::Blocked),
            ReasonClass::Waiting(Wait::Dependency | Wait::NextRound) => None,
            class if class.awaits_state_lock() => None,
            _ => is_stuck.then_some(Self::Failed),
        }
    }

    /// The health that follows from the obstacle on which the operator has stalled or is retrying.
    fn of_obstacle(obstacle: &Obstacle, view: StatusView<'_>) -> Self {
        match obstacle.removed_by {
            Remover::Dependency => Self::Waiting,
            Remover::Operator if view.fields().lock.is_some() => Self::Waiting,
            Remover::Operator => Self::Failed,
            _ => Self::Blocked,
        }
    }

    /// The reason and message to show with this health. They usually come from the `Ready` condition. However, `Ready`
    /// can be true despite a failed poll of the source, and is unknown during a retry. Some healths therefore have a
    /// more specific explanation.
    pub(crate) fn explain(self, view: StatusView<'_>) -> Explanation<'_> {
        let specific = match self {
            Self::Approval => view.approval_request().map(Explanation::of_condition),
            Self::Uncertain => Some(Explanation {
                reason: Reason::UncertainChanges.as_str(),
                message: "A run was interrupted, and some of its changes may have taken effect.",
            }),
            Self::Suspended => Some(Explanation {
                reason: Reason::Suspended.as_str(),
                message: "No plan or apply starts until the Workspace is resumed.",
            }),
            Self::Failed => Explanation::of_failure(view),
            _ => None,
        };

        let ready = view.ready().map(Explanation::of_condition);
        specific.or(ready).unwrap_or(Explanation {
            reason: "Pending",
            message: "The operator has not processed this Workspace yet.",
        })
    }
}

impl<'a> Explanation<'a> {
    pub(super) fn of_condition(condition: &'a Condition) -> Self {
        Self {
            reason: &condition.reason,
            message: &condition.message,
        }
    }

    fn of_failure(view: StatusView<'a>) -> Option<Self> {
        if let Some(ready) = view.not_ready() {
            return Some(Self::of_condition(ready));
        }
        if let Some(failure) = &view.fields().last_failure {
            return Some(Self {
                reason: &failure.reason,
                message: &failure.message,
            });
        }
        view.failed_source().map(Self::of_condition)
    }
}

/// Whether the obstacle needs approval from a user who can repair the state. The obstacle for uncertain changes is an
/// example.
fn needs_state_admin(obstacle: &Obstacle) -> bool {
    obstacle.effect == ObstacleEffect::NeedsApproval && obstacle.removed_by == Remover::StateAdmin
}
