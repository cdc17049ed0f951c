//! Promise 16: no object, log or metric contains a canary, and withholding an output is not a failure.

use super::Verdict;
use super::timeline::Timeline;
use crate::stories::canary;
use crate::stories::single::history::{Call, SecretCopy};

pub(super) fn check(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let steps = &timeline.history.steps;
    let is_failure = |call: &Call| matches!(call, Call::ReadFailed | Call::ChangeFailed);
    for (index, step) in steps.iter().enumerate() {
        verdict.is_exercised |= step.view.copy == SecretCopy::Complete || step.calls.iter().any(is_failure);
        canary::search(&step.published, index, verdict);
    }
    if let Some(last) = steps.last()
        && timeline.history.ending.is_some()
        && last.view.copy == SecretCopy::Complete
        && last.view.pending.is_none()
    {
        let summary = "a Workspace with a withheld output is not ready";
        verdict.require(last.view.is_ready, steps.len() - 1, summary, &last.view.reason);
    }
}

#[cfg(test)]
mod tests {
    use base64::Engine as _;
    use base64::engine::general_purpose::STANDARD;

    use crate::stories::canary::{error_detail, secret_data};
    use crate::stories::single::judge::script::{breaks, keeps};

    const PUBLISHED: &str = "a secret was published";

    fn logged(text: &str) -> String {
        format!("fail create; add d; reconcile: plan, failure, logs {text}")
    }

    #[test]
    fn a_canary_is_found_in_every_form() {
        keeps(16, &logged("The server rejected the password (sensitive value)."));
        breaks(16, PUBLISHED, &logged(&error_detail()));
        for document in secret_data(0).as_object().unwrap().values() {
            let document = document.as_str().unwrap();
            // A comma would end the result.
            breaks(16, PUBLISHED, &logged(&document.replace(',', " ")));
            for prefix in ["", "a", "ab"] {
                let encoded = STANDARD.encode(format!("{prefix}{document}"));
                breaks(16, PUBLISHED, &logged(&encoded));
            }
        }
    }

    #[test]
    fn a_withheld_output_leaves_the_workspace_ready() {
        let applied = "copy-secret; add d; reconcile: plan, create d, copied";
        keeps(16, &format!("{applied}, ready, end"));
        let summary = "a Workspace with a withheld output is not ready";
        breaks(16, summary, &format!("{applied}, end"));
    }
}
