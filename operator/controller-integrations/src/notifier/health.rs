//! Decides whether a Workspace's status starts or ends a failure. It also determines the *grace period*, for which a
//! failure must last before it is reported. This module does no I/O.

use std::time::Duration;

use ashlar_api::{PlanKind, Reason};
use ashlar_status::{Failure, Persistence, ReasonClass, StatusView, Wait};

/// The grace period of a transient failure. It exceeds the default `retryInterval`, so that a problem that one retry fixes
/// is not reported.
const RETRY_GRACE: Duration = Duration::from_secs(90);
/// The grace period of a locked state. It is long, because a user's command can hold the lock for a whole apply.
const LOCK_GRACE: Duration = Duration::from_secs(15 * 60);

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

impl Health {
    pub(super) fn of(view: StatusView<'_>) -> Self {
        if view.class() == Some(ReasonClass::Suspended) {
            return Self::Unknown;
        }
        if let Some(failure) = view.failure() {
            return Self::Failing(failure);
        }
        // While a failed run is retried, `view.failure()` can be empty although `lastFailure` is still set. That is not a
        // recovery yet.
        if view.fields().last_failure.is_some() {
            return Self::Unknown;
        }

        // A Workspace that is being deleted never becomes ready, so a finished destroy plan counts as its success.
        let is_pending = view.pending_plan().is_some();
        let plan_kind = view.fields().plan.as_ref().map(|plan| plan.kind);
        if view.is_deleted() && !is_pending && plan_kind == Some(PlanKind::Destroy) {
            return Self::UpToDate(Reason::Destroyed);
        }

        let Some(reason) = view.reason() else {
            return Self::Unknown;
        };
        match ReasonClass::of(reason) {
            _ if view.is_ready() && is_pending => Self::Planned(reason),
            _ if view.is_ready() => Self::UpToDate(reason),
            // The last plan deferred some changes to the next plan, and has nothing left to apply itself.
            ReasonClass::Waiting(Wait::NextRound) if !is_pending => Self::UpToDate(reason),
            ReasonClass::NeedsApproval | ReasonClass::Waiting(Wait::Schedule | Wait::PlanOnly) => {
                Self::Planned(reason)
            }
            _ => Self::Unknown,
        }
    }
}

/// How long a failure must last before it is reported.
pub(super) fn grace_period(failure: Failure) -> Duration {
    match failure.class.persistence {
        Persistence::Lasting => Duration::ZERO,
        Persistence::Transient => RETRY_GRACE,
        Persistence::UntilUnlocked => LOCK_GRACE,
    }
}
