//! The badge of a plan whose checks have no verdict.

use ashlar_api::{CheckResult, PreviewPhase, PullRequestState, PullRequestStatus, WorkspacePreview};
use ashlar_client::checks::of_preview;
use ashlar_status::Ruling;

/// The label and the CSS class of the badge, if a check is pending or inconclusive. Otherwise the plan's usual badge applies.
pub(crate) fn badge(results: &[&CheckResult]) -> Option<(&'static str, &'static str)> {
    match Ruling::strictest(&[], results.iter().copied()) {
        Ruling::Inconclusive => Some(("Check inconclusive", "danger")),
        Ruling::Pending => Some(("Checking", "info")),
        Ruling::Allowed | Ruling::NeedsApproval | Ruling::Denied => None,
    }
}

/// The badge to show for a preview instead of its phase. The phase is already `Planned` while the checks are running.
pub(crate) fn preview_badge(
    status: &PullRequestStatus,
    entry: &WorkspacePreview,
) -> Option<(&'static str, &'static str)> {
    if status.state != PullRequestState::Open || entry.phase != PreviewPhase::Planned {
        return None;
    }
    badge(&of_preview(entry))
}

#[cfg(test)]
mod tests {
    use ashlar_api::{CheckPhase, RuleEffect};

    use super::*;

    #[test]
    fn a_check_without_an_effect_blocks_as_it_does_at_the_gate() {
        let result = CheckResult {
            phase: CheckPhase::Inconclusive,
            ..CheckResult::default()
        };
        assert_eq!(badge(&[&result]), Some(("Check inconclusive", "danger")));
    }

    #[test]
    fn a_denial_takes_precedence_over_a_pending_check() {
        for (phase, effect, alone, with_pending) in [
            (CheckPhase::Passed, RuleEffect::Deny, "", "Checking"),
            (CheckPhase::Inconclusive, RuleEffect::Warn, "", "Checking"),
            (
                CheckPhase::Inconclusive,
                RuleEffect::Deny,
                "Check inconclusive",
                "Check inconclusive",
            ),
            (CheckPhase::Matched, RuleEffect::Deny, "", ""),
        ] {
            let result = CheckResult {
                phase,
                effect: Some(effect),
                ..CheckResult::default()
            };
            assert_eq!(badge(&[&result]).unwrap_or_default().0, alone);
            assert_eq!(
                badge(&[&CheckResult::default(), &result]).unwrap_or_default().0,
                with_pending
            );
        }
    }
}
