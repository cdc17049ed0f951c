//! The result of a check whose exported plan was missing. The current operator records that fact in the result's seal.

use ashlar_api::{CheckPhase, CheckResult};

const EXPORT_MISSING: &str = "the plan that its check reads is no longer stored. A new plan resolves this";

/// Whether a released operator recorded that the check could not start, because the exported plan was missing.
pub fn reports_missing_export(result: &CheckResult) -> bool {
    result.phase == CheckPhase::Inconclusive && result.message.contains(EXPORT_MISSING)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_released_sentence_reports_a_missing_export() {
        let missing = "Rule p/r is inconclusive: the plan that its check reads is no longer stored. A new plan resolves this.";
        for (phase, message, expected) in [
            (CheckPhase::Inconclusive, missing, true),
            (CheckPhase::Matched, missing, false),
            (
                CheckPhase::Inconclusive,
                "Rule p/r is inconclusive: its Pod was deleted.",
                false,
            ),
        ] {
            let result = CheckResult {
                phase,
                message: message.to_owned(),
                ..CheckResult::default()
            };
            assert_eq!(reports_missing_export(&result), expected, "{result:?}");
        }
    }
}
