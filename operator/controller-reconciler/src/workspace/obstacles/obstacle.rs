//! One obstacle: what it stops, how it is reported, and how a user removes it.

use ashlar_api::{ApprovalProgress, ApprovalRequirement, ObstacleEffect as Effect, Reason, Remover};
use ashlar_controller_model::reporting::{message::truncate, time::status_time};
use jiff::Timestamp;

/// The warning for a suspended Workspace that is being deleted. A suspension delays a deletion only if that would
/// destroy resources.
pub(crate) const RESUMING_DESTROYS: &str =
    "This Workspace is being deleted, so resuming it starts the destroy.";

/// One thing that keeps a Workspace from planning, applying, being ready or being deleted.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Obstacle {
    /// Whether the obstacle denies, needs approval or delays.
    pub(crate) effect: Effect,
    pub(crate) stops: Stops,
    pub(crate) reason: Reason,
    pub(crate) message: String,
    /// Whether `message` is complete without the remedy, because it needs no advice or includes its own, as an error
    /// message does. The condition then omits the remedy.
    pub(crate) is_complete: bool,
    /// Who can remove the obstacle, such as an editor or an approver.
    pub(crate) removed_by: Remover,
    /// What that user must do.
    pub(crate) remedy: String,
    /// The commands that carry out the remedy.
    pub(crate) commands: Vec<String>,
    /// When the obstacle ends or is tried again, if that is known.
    pub(crate) until: Option<Timestamp>,
    /// The PlanApprovals that this obstacle requires, and where that requirement comes from.
    pub(crate) requirement: Option<(String, ApprovalRequirement)>,
    /// How many of the required approvals the plan has.
    pub(crate) approvals: Option<ApprovalProgress>,
    pub(crate) report: Report,
    pub(crate) event: Event,
    pub(crate) poll: Poll,
}

/// The decisions that an obstacle prevents, from the most to the fewest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stops {
    /// Every step of the Workspace.
    Everything,
    /// Everything but adding the finalizer.
    Work,
    /// Like `Work`, but the source is still fetched.
    Task,
    /// The runs that take the state lock. With `and_release`, also the last steps of a deletion: releasing the state
    /// and removing the finalizer.
    Locking {
        and_release: bool,
    },
    /// Applies and plans, other than periodic checks.
    Change,
    /// The apply of this plan. Another plan may not have the obstacle.
    Gate,
    /// The apply of any plan.
    Apply,
    /// The release of a deleted Workspace's state.
    Release,
    /// Only being ready.
    Readiness,
    Nothing,
}

/// Which condition accompanies `Ready` while the obstacle stops the Workspace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Report {
    Stalled,
    /// `Reconciling`, for a problem that the operator retries.
    Retrying,
    /// Neither `Stalled` nor `Reconciling`, because the wait is intended.
    Waiting,
    /// `Reconciling`, for ordinary work. `Ready` is unknown instead of false.
    Progressing,
}

/// The event that is published when the obstacle begins to stop the Workspace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Event {
    /// No event, usually because a run has already published one.
    None,
    Normal,
    Warning,
    /// A warning with another reason than the obstacle's.
    WarningAs(Reason),
}

/// When to reconcile again. The obstacle may end without an event from any watch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Poll {
    /// After `spec.interval`.
    Interval,
    /// When the next periodic plan is due.
    NextCheck,
    /// After the retry interval.
    Retry,
    /// Like `Retry`, but the first attempts come sooner.
    Transient,
    /// After a few seconds.
    Soon,
    At(Timestamp),
}

impl Obstacle {
    /// An obstacle with the defaults of its effect, and without a remedy. A rule overrides the fields that
    /// differ.
    pub(crate) fn new(effect: Effect, stops: Stops, reason: Reason, message: impl Into<String>) -> Self {
        let (removed_by, report) = match effect {
            Effect::Deny => (Remover::Editor, Report::Stalled),
            Effect::NeedsApproval => (Remover::Approver, Report::Waiting),
            Effect::Delay => (Remover::Operator, Report::Retrying),
        };
        let poll = match stops {
            Stops::Gate | Stops::Apply => Poll::NextCheck,
            _ => Poll::Interval,
        };

        Self {
            effect,
            stops,
            reason,
            message: message.into(),
            is_complete: false,
            removed_by,
            remedy: String::new(),
            commands: Vec::new(),
            until: None,
            requirement: None,
            approvals: None,
            report,
            event: Event::Warning,
            poll,
        }
    }

    pub(super) fn denial(stops: Stops, reason: Reason, message: impl Into<String>) -> Self {
        Self::new(Effect::Deny, stops, reason, message)
    }

    pub(super) fn delay(stops: Stops, reason: Reason, message: impl Into<String>) -> Self {
        Self::new(Effect::Delay, stops, reason, message)
    }

    /// A reason for which the pending plan needs approval. Approving it is the remedy, after following
    /// `advice`.
    pub(super) fn needs_approval(reason: Reason, message: impl Into<String>, advice: &str) -> Self {
        Self::new(Effect::NeedsApproval, Stops::Gate, reason, message).remedy(Remover::Approver, advice)
    }

    /// Something could not be read or written, which may succeed soon.
    pub(super) fn transient(stops: Stops, reason: Reason, error: &str) -> Self {
        Self {
            is_complete: true,
            poll: Poll::Transient,
            ..Self::delay(stops, reason, error).remedy(
                Remover::Operator,
                "The operator retries. If the error persists, fix its cause.",
            )
        }
    }

    /// Sets who can remove the obstacle, and how.
    pub(super) fn remedy(mut self, removed_by: Remover, remedy: impl Into<String>) -> Self {
        self.removed_by = removed_by;
        self.remedy = remedy.into();
        self
    }

    /// Whether approving the pending plan removes this obstacle.
    pub(crate) fn awaits_approval(&self) -> bool {
        self.effect == Effect::NeedsApproval && self.stops == Stops::Gate
    }

    /// The message, with the remedy unless it is complete without.
    pub(crate) fn text(&self) -> String {
        if self.is_complete || self.remedy.is_empty() {
            self.message.clone()
        } else {
            format!("{} {}", self.message, self.remedy)
        }
    }

    pub(super) fn into_status(self) -> ashlar_api::Obstacle {
        ashlar_api::Obstacle {
            effect: self.effect,
            reason: self.reason.as_str().to_owned(),
            message: truncate(&self.message),
            removed_by: self.removed_by,
            remedy: truncate(&self.remedy),
            commands: self.commands,
            until: self.until.map(status_time),
            approvals: self.approvals,
        }
    }
}
