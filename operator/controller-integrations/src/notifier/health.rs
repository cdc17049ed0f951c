//! Decides from a Workspace's status whether it is failing. Pure.

use std::time::Duration;

use ashlar_api::{ApprovalState, PlanKind, Reason, Standing, WorkspaceStatus};

/// Longer than the default `retryInterval`, so that a problem that one retry fixes is not reported.
const RETRY_GRACE: Duration = Duration::from_secs(90);
/// A user's command can hold a lock for a whole apply.
const LOCK_GRACE: Duration = Duration::from_secs(15 * 60);

/// The reasons that count as failures, and how long each must last. A position is a bit in stored records, so only append.
const FAILURES: [(Reason, Duration); 24] = [
    (Reason::InvalidConfiguration, Duration::ZERO),
    (Reason::PlanFailed, Duration::ZERO),
    (Reason::ApplyFailed, Duration::ZERO),
    (Reason::JobFailed, Duration::ZERO),
    (Reason::BackendFailed, Duration::ZERO),
    (Reason::Cancelled, Duration::ZERO),
    (Reason::StateConflict, Duration::ZERO),
    (Reason::StateElsewhere, Duration::ZERO),
    (Reason::ReplicaConflict, Duration::ZERO),
    (Reason::DependencyCycle, Duration::ZERO),
    (Reason::DeletionProtected, Duration::ZERO),
    (Reason::InputMissing, RETRY_GRACE),
    (Reason::SourceNotReady, RETRY_GRACE),
    (Reason::SourceFailed, RETRY_GRACE),
    (Reason::Unreadable, RETRY_GRACE),
    (Reason::OutputsFailed, RETRY_GRACE),
    (Reason::Interrupted, RETRY_GRACE),
    (Reason::RunLost, RETRY_GRACE),
    (Reason::LockFailed, RETRY_GRACE),
    (Reason::SettleFailed, RETRY_GRACE),
    (Reason::LockHeld, LOCK_GRACE),
    (Reason::BackendLocked, LOCK_GRACE),
    (Reason::ReplicaLocked, LOCK_GRACE),
    (Reason::AwaitingHandover, RETRY_GRACE),
];

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Health {
    Failing(Failure),
    /// Planning succeeded, and the plan is not applied yet.
    Planned(Reason),
    /// The latest plan was applied or has no changes.
    UpToDate(Reason),
    /// The Workspace is running, suspended or blocked, which neither starts nor ends a failure.
    Unknown,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Failure {
    pub(super) reason: Reason,
    /// Represents the reason in a set.
    pub(super) bit: u32,
    pub(super) grace: Duration,
    pub(super) is_of_apply: bool,
}

impl Health {
    pub(super) fn of(status: &WorkspaceStatus, is_deleted: bool) -> Self {
        let [ready, not_ready, working] =
            ["True", "False", "Unknown"].map(|value| reason(status, "Ready", value));
        if ready.or(working) == Some(Reason::Suspended) {
            return Self::Unknown;
        }
        let failure = |reason: Option<Reason>| Failure::of(reason?, status);
        let last_failure = status.last_failure.as_ref();
        let of_last_run = last_failure.and_then(|last| Reason::parse(&last.reason));
        let failures = [
            failure(not_ready),
            // A retry can hide the failure in `Ready`. One with a grace period counts only until its retry starts.
            failure(of_last_run).filter(|failure| failure.grace.is_zero()),
            // The plan that follows a failed apply clears `lastFailure`.
            failure(reason(status, "Applied", "False"))
                .filter(|failure| failure.reason == Reason::ApplyFailed),
            // A failed poll leaves the Workspace ready. The condition is also false during a fetch, and a destroy needs no source.
            failure(reason(status, "SourceReady", "False")).filter(|_| working.is_none() && !is_deleted),
        ];
        if let Some(failure) = failures.into_iter().flatten().next() {
            return Self::Failing(failure);
        }
        let plan = status.plan.as_ref();
        let is_pending = plan.is_some_and(|plan| plan.standing == Standing::Pending);
        let is_destroyed = !is_pending && plan.is_some_and(|plan| plan.kind == PlanKind::Destroy);
        match (ready, not_ready) {
            _ if status.last_failure.is_some() => Self::Unknown,
            // A deleted Workspace never becomes ready.
            _ if is_deleted && is_destroyed => Self::UpToDate(Reason::Destroyed),
            (Some(reason), _) | (_, Some(reason @ Reason::ChangesDeferred)) if !is_pending => {
                Self::UpToDate(reason)
            }
            (Some(reason), _) => Self::Planned(reason),
            (_, Some(reason)) if is_waiting_to_apply(reason) => Self::Planned(reason),
            _ => Self::Unknown,
        }
    }
}

fn is_waiting_to_apply(reason: Reason) -> bool {
    use Reason::{AwaitingApproval, AwaitingWindow, Frozen, PlanOnly};
    matches!(reason, AwaitingApproval | AwaitingWindow | Frozen | PlanOnly)
}

impl Failure {
    fn of(reason: Reason, status: &WorkspaceStatus) -> Option<Self> {
        let position = FAILURES.iter().position(|(known, _)| *known == reason)?;
        let plan = status.plan.as_ref();
        // An outdated plan is discarded as a failure, and the retry replaces it.
        let approval = status.approval.as_ref().map(|approval| approval.state);
        let is_superseded =
            reason == Reason::PlanFailed && plan.is_none() && approval == Some(ApprovalState::Superseded);
        let is_apply_unfinished = plan.is_some_and(|plan| {
            plan.standing == Standing::Pending && status.spent_plans.contains(&plan.digest)
        });
        let (_, grace) = FAILURES[position];
        Some(Self {
            reason,
            bit: 1 << position,
            grace: if is_superseded { RETRY_GRACE } else { grace },
            is_of_apply: reason == Reason::ApplyFailed
                || (status.last_failure.is_some() && is_apply_unfinished),
        })
    }
}

/// The reason of a condition, if the condition has this value.
pub(super) fn reason(status: &WorkspaceStatus, type_: &str, value: &str) -> Option<Reason> {
    let mut conditions = status.conditions.iter();
    let condition = conditions.find(|condition| condition.type_ == type_ && condition.status == value)?;
    Reason::parse(&condition.reason)
}
