//! Whether an object is healthy, waits as someone intended, or has a *problem*: anything else that keeps it from working.
//!
//! Alerts rely on this classification. It follows from the [`ReasonClass`], so a new reason needs no entry here.

use ashlar_api::{Reason, RunPhase};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;

use crate::{
    reason::{FailureScope, ReasonClass, Wait, Work},
    view::StatusView,
};

/// What a reason means for a user who is on call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Health {
    /// Nothing is left to do.
    Healthy,
    /// The operator is working. That does not show whether an earlier problem has ended.
    Working,
    /// A user or a policy intends the wait.
    Waiting,
    /// The wait is for other Workspaces. It is a problem unless their own statuses *explain* it, for example by reporting
    /// a failure or a wait for approval.
    AwaitingOthers,
    /// A user must act if this lasts.
    Problem,
}

impl ReasonClass {
    /// The meaning of the class as the reason of `Ready`.
    pub const fn health(self) -> Health {
        match self {
            Self::UpToDate | Self::Destroyed | Self::Observed | Self::Drifted => Health::Healthy,
            Self::Working(_) => Health::Working,
            Self::Suspended | Self::NeedsApproval | Self::Waiting(Wait::Schedule | Wait::PlanOnly) => {
                Health::Waiting
            }
            Self::Waiting(Wait::Dependency | Wait::Dependents) => Health::AwaitingOthers,
            // The next round starts immediately, unless the last one made no progress.
            Self::Waiting(Wait::NextRound)
            | Self::Vetoed(_)
            | Self::Uncertain
            | Self::Failed(_)
            | Self::Informational
            | Self::Unrecognized => Health::Problem,
        }
    }
}

/// The reason of a problem. It has a fixed set of names, whatever text a status contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Problem {
    /// This version knows the reason.
    Known(Reason),
    /// A newer operator wrote the reason.
    Unrecognized,
}

impl Problem {
    /// Parses a `reason` field, or the result of [`Self::as_str`].
    pub fn parse(reason: &str) -> Self {
        Reason::parse(reason).map_or(Self::Unrecognized, Self::Known)
    }

    /// The problem that the `Ready` condition of a Repository or Notifier reports.
    pub fn of_integration(ready: &Condition) -> Option<Self> {
        match Self::parse(&ready.reason) {
            Self::Known(Reason::Valid) if ready.status == "True" => None,
            Self::Known(Reason::Suspended) => None,
            problem => Some(problem),
        }
    }

    /// The name of the reason.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Known(reason) => reason.as_str(),
            Self::Unrecognized => "Unrecognized",
        }
    }
}

impl<'a> StatusView<'a> {
    /// The most important problem that the status shows. `is_wait_explained` concerns [`Health::AwaitingOthers`].
    ///
    /// While the operator is working, the status can lack a problem that still exists; see [`Self::may_hide`].
    pub fn problem(self, is_wait_explained: bool) -> Option<Problem> {
        let ready = self.ready()?;
        let class = ReasonClass::parse(&ready.reason);
        let in_ready = Problem::parse(&ready.reason);

        // A suspension silences the Workspace, unless it leaves a deletion unfinished.
        if class == ReasonClass::Suspended {
            return self.is_deleted.then_some(in_ready);
        }

        let unrepaired = match class.health() {
            Health::Problem => return Some(in_ready),
            Health::AwaitingOthers if !is_wait_explained => return Some(in_ready),
            Health::Healthy if !self.is_ready() => return Some(in_ready),
            // No retry follows in these cases, so the record of a failure can remain after a revert has removed its cause.
            Health::Healthy => None,
            Health::Waiting if class == ReasonClass::Waiting(Wait::PlanOnly) => None,
            Health::Working | Health::Waiting | Health::AwaitingOthers => self.unrepaired_failure(),
        };

        let is_uncertain = self.status.run.iter().any(|run| !run.uncertain.is_empty());
        let reason = is_uncertain
            .then_some(Reason::UncertainChanges.as_str())
            .or_else(|| self.source_problem())
            .or_else(|| self.replica_problem())
            .or(unrepaired);
        reason.map(Problem::parse)
    }

    /// Whether an `earlier` problem may still exist, because the work in progress has not reached the step that would
    /// report it again.
    pub fn may_hide(self, earlier: Problem) -> bool {
        let Some(ReasonClass::Working(work)) = self.class() else {
            return false;
        };
        let Problem::Known(reason) = earlier else {
            return true;
        };
        let has_passed_gate = work == Work::Applying;

        match ReasonClass::of(reason) {
            class if class.awaits_state_lock() => !self.holds_state_lock(),
            ReasonClass::Failed(failure) if failure.scope == FailureScope::Readiness => true,
            ReasonClass::Waiting(Wait::NextRound) => {
                !has_passed_gate || self.status.plan.iter().any(|plan| plan.deferred_again)
            }
            // Only a fetch starts during a wait for other Workspaces.
            ReasonClass::Waiting(_) => self.reason() == Some(Reason::Fetching),
            // A run does not replace the condition that has such a reason.
            ReasonClass::Informational => false,
            _ => !has_passed_gate,
        }
    }

    /// Whether the Workspace is healthy, and has no problem with its source or its replica.
    pub fn is_healthy(self) -> bool {
        self.class().map(ReasonClass::health) == Some(Health::Healthy) && self.problem(false).is_none()
    }

    /// The failure of a run with the current inputs, or else that of the last apply.
    fn unrepaired_failure(self) -> Option<&'a str> {
        let inputs = self.status.inputs.as_ref().map(|inputs| &inputs.digest);
        let of_run = self
            .status
            .last_failure
            .as_ref()
            .filter(|failure| Some(&failure.inputs) == inputs && !self.is_applying());

        match of_run {
            Some(failure) => Some(&failure.reason),
            None => Some(&self.failed_apply()?.reason),
        }
    }

    fn source_problem(self) -> Option<&'a str> {
        let condition = self.failed_source()?;

        // The condition is also false until a new revision has been fetched for the first time.
        let has_fetch_failed = self.status.source.iter().any(|source| source.failure.is_some());
        let is_fetching = self.is_readiness_unknown()
            && condition.reason == Reason::SourceFailed.as_str()
            && !has_fetch_failed;

        // A destroy needs no new revision.
        (!is_fetching && !self.is_deleted).then_some(&condition.reason)
    }

    fn replica_problem(self) -> Option<&'a str> {
        let condition = self.failed_replica()?;

        // The replica lags behind a run that is changing the state.
        let is_catching_up =
            self.is_readiness_unknown() && condition.reason == Reason::ReplicaPending.as_str();
        (!is_catching_up).then_some(&condition.reason)
    }

    fn holds_state_lock(self) -> bool {
        self.status.run.as_ref().is_some_and(|run| match run.phase {
            RunPhase::Planning | RunPhase::Applying | RunPhase::Stopping => true,
            RunPhase::Fetching | RunPhase::Ended => false,
        })
    }
}

#[cfg(test)]
mod tests;
