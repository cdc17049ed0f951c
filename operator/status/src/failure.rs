//! Finds the failure that a status reports. `Ready` alone is not enough, because a retry or a later plan replaces its reason.

use ashlar_api::{ApprovalState, Reason};

use crate::{
    reason::{FailureClass, FailureScope, Persistence, ReasonClass},
    view::StatusView,
};

/// The failure of a Workspace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failure {
    /// The reason that the status reports.
    pub reason: Reason,
    /// The properties of the failure.
    pub class: FailureClass,
    /// Whether an apply failed or was cut short. A successful plan does not end such a failure.
    pub is_of_apply: bool,
}

impl StatusView<'_> {
    /// The failure that the Workspace has not recovered from, if there is one.
    pub fn failure(self) -> Option<Failure> {
        let in_ready = self
            .not_ready()
            .and_then(|ready| self.parse_failure(&ready.reason));
        in_ready
            .or_else(|| self.failure_under_retry())
            .or_else(|| self.failure_of_earlier_apply())
            .or_else(|| self.failure_of_poll())
    }

    /// Whether the Workspace is not ready because its last run failed, or because it cannot compute its inputs.
    pub fn is_stopped_by_error(self) -> bool {
        self.not_ready().is_some() && (self.status.last_failure.is_some() || self.has_outdated_inputs())
    }

    /// The failure of the last run, while `Ready` shows its retry instead. Only a *lasting* failure, which probably
    /// needs a user, still counts during the retry. Any other failure ends when its retry starts.
    fn failure_under_retry(self) -> Option<Failure> {
        let failure = self.parse_failure(&self.status.last_failure.as_ref()?.reason)?;
        (failure.class.persistence == Persistence::Lasting).then_some(failure)
    }

    /// The failure of an apply, if the Workspace has planned again since. The new plan clears `lastFailure`, so only
    /// the `Applied` condition still shows the failure.
    fn failure_of_earlier_apply(self) -> Option<Failure> {
        let failure = self.parse_failure(&self.failed_apply()?.reason)?;
        (failure.class.scope == FailureScope::Apply).then_some(failure)
    }

    /// The failure of a poll of the source, which only `SourceReady` shows, because the Workspace stays ready.
    fn failure_of_poll(self) -> Option<Failure> {
        // `SourceReady` is also false during a fetch, which is no failure. For a deleted Workspace, the condition does
        // not matter, because a destroy needs no source.
        if self.is_readiness_unknown() || self.is_deleted {
            return None;
        }
        self.parse_failure(&self.failed_source()?.reason)
    }

    /// Returns `None` if `reason` does not report a failure.
    fn parse_failure(self, reason: &str) -> Option<Failure> {
        let reason = Reason::parse(reason)?;
        let mut class = ReasonClass::of(reason).failure()?;

        // If an apply finds its plan outdated, the operator discards the plan and reports `PlanFailed`. The retry
        // creates a new plan, so that failure needs no user.
        let is_plan_superseded =
            self.status.plan.is_none() && self.approval_state() == Some(ApprovalState::Superseded);
        if reason == Reason::PlanFailed && is_plan_superseded {
            class.persistence = Persistence::Transient;
        }

        let has_apply_started = self
            .pending_plan()
            .is_some_and(|plan| self.has_apply_started(&plan.digest));
        let is_apply_unfinished = has_apply_started && self.status.last_failure.is_some();
        Some(Failure {
            reason,
            class,
            is_of_apply: class.scope == FailureScope::Apply || is_apply_unfinished,
        })
    }
}
