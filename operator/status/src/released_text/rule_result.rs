//! Why a rule was inconclusive. A released `RuleResult` states the cause only at the end of its message.

use ashlar_api::RuleResult;

const MASKED: &str = "masked as sensitive";
const UNKNOWN: &str = "known only after apply";

/// Whether the rule is inconclusive because its expression needs a masked value.
pub fn reports_masked_value(result: &RuleResult) -> bool {
    is_inconclusive_because(result, MASKED)
}

/// Whether the rule is inconclusive only because its expression needs unknown values.
pub fn reports_unknown_value(result: &RuleResult) -> bool {
    is_inconclusive_because(result, UNKNOWN)
}

fn is_inconclusive_because(result: &RuleResult, cause: &str) -> bool {
    result.inconclusive && result.message.trim_end_matches('.').ends_with(cause)
}

#[cfg(test)]
mod tests {
    use ashlar_api::RuleEffect;

    use super::*;

    #[test]
    fn the_end_of_an_inconclusive_message_names_the_cause() {
        let masked = "Rule p/r is inconclusive: for a.b, change.after.port is masked as sensitive.";
        let unknown = "Rule p/r is inconclusive: for a.b, change.after.id is known only after apply.";
        for (message, inconclusive, expected) in [
            (masked, true, (true, false)),
            (unknown, true, (false, true)),
            (
                "Rule p/r matches: IDs are known only after apply.",
                false,
                (false, false),
            ),
            (
                "Rule p/r is inconclusive: division by zero.",
                true,
                (false, false),
            ),
        ] {
            let result = RuleResult {
                policy: Some("p".to_owned()),
                rule: "r".to_owned(),
                effect: RuleEffect::Deny,
                inconclusive,
                message: message.to_owned(),
            };
            let found = (reports_masked_value(&result), reports_unknown_value(&result));
            assert_eq!(found, expected, "{message}");
        }
    }
}
