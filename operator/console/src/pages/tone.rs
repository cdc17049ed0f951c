//! The CSS class that gives a status its color.

use ashlar_api::{
    CheckPhase, CheckResult, MergePhase, ObstacleEffect, PreviewPhase, PullRequestState, RuleEffect,
    RunOutcome,
};
use ashlar_status::Ruling;

pub(super) trait Tone {
    fn tone(&self) -> &'static str;
}

impl Tone for RunOutcome {
    fn tone(&self) -> &'static str {
        match self {
            Self::Running => "info",
            Self::Succeeded => "success",
            Self::Failed => "danger",
            Self::Interrupted => "warning",
        }
    }
}

impl Tone for RuleEffect {
    fn tone(&self) -> &'static str {
        match self {
            Self::Deny => "danger",
            Self::RequireApproval => "warning",
            Self::Warn => "neutral",
        }
    }
}

impl Tone for CheckResult {
    fn tone(&self) -> &'static str {
        match Ruling::of_check(self) {
            Ruling::Pending => "info",
            Ruling::Allowed if self.phase == CheckPhase::Passed => "success",
            Ruling::Allowed | Ruling::NeedsApproval => "warning",
            Ruling::Inconclusive | Ruling::Denied => "danger",
        }
    }
}

impl Tone for ObstacleEffect {
    fn tone(&self) -> &'static str {
        match self {
            Self::Deny => "danger",
            Self::NeedsApproval => "warning",
            Self::Delay => "neutral",
        }
    }
}

impl Tone for PreviewPhase {
    fn tone(&self) -> &'static str {
        match self {
            Self::Pending => "info",
            Self::Planned => "accent",
            Self::NoChanges => "success",
            Self::Denied | Self::Failed => "danger",
            Self::NotPreviewed | Self::Removed => "warning",
            Self::Waiting | Self::Unaffected | Self::Skipped => "neutral",
        }
    }
}

impl Tone for MergePhase {
    fn tone(&self) -> &'static str {
        match self {
            Self::InProgress => "info",
            Self::AwaitingApproval => "warning",
            Self::Blocked | Self::Failed => "danger",
            Self::Applied | Self::UpToDate => "success",
            Self::NotApplied | Self::NotTracked => "neutral",
        }
    }
}

impl Tone for PullRequestState {
    fn tone(&self) -> &'static str {
        match self {
            Self::Open => "success",
            Self::Merged => "accent",
            Self::Closed => "neutral",
        }
    }
}
