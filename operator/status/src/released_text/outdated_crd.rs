//! The failure with which operators up to 0.2.0 reported a CRD that drops status fields.

/// Each release lists other fields after these words.
const START: &str = "The Workspace CRD lacks status.plan.rules";

/// Whether `status.lastFailure.message` reports an outdated CRD.
pub fn matches(message: &str) -> bool {
    message.starts_with(START)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_message_of_each_release_is_recognized() {
        for fields in [
            " or status.lastHandledProviderUpgrade",
            ", status.holds, status.requesters or status.lastHandledProviderUpgrade",
            ", status.checks, status.holds, status.requesters or status.lastHandledProviderUpgrade",
        ] {
            let message = format!(
                "The Workspace CRD lacks status.plan.rules{fields}. Upgrade the CRDs to the operator's version."
            );

            assert!(matches(&message), "{message}");
        }
        assert!(!matches("Planning was cancelled."));
    }
}
