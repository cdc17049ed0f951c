//! Promise 16: no object, log or metric contains a canary, and withholding an output is not a failure.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use super::Verdict;
use super::timeline::Timeline;
use crate::stories::canary::MARKER;
use crate::stories::history::{Call, Publication, SecretCopy};

/// The number of bytes that a report shows before and after the start of a match.
const CONTEXT: usize = 80;

pub(super) fn check(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let steps = &timeline.history.steps;
    let is_failure = |call: &Call| matches!(call, Call::ReadFailed | Call::ChangeFailed);
    for (index, step) in steps.iter().enumerate() {
        verdict.is_exercised |= step.view.copy == SecretCopy::Complete || step.calls.iter().any(is_failure);
        search_canaries(&step.published, index, verdict);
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

pub(in crate::stories) fn search_canaries(published: &[Publication], step: usize, verdict: &mut Verdict) {
    let patterns = patterns();
    for publication in published {
        let text = publication.text.as_str();
        // `contains` is faster than `find`.
        let found = patterns.iter().find(|pattern| text.contains(pattern.as_str()));
        if let Some(position) = found.and_then(|pattern| text.find(pattern.as_str())) {
            let detail = format!("In the {}: {}", publication.place, excerpt(text, position));
            verdict.require(false, step, "a secret was published", detail);
        }
    }
}

/// The marker, and its base64 form for each of the three positions that it can have in an encoded document.
fn patterns() -> Vec<String> {
    let encode = |skipped: usize| {
        let bytes = &MARKER.as_bytes()[skipped..];
        STANDARD.encode(&bytes[..bytes.len() / 3 * 3])
    };
    vec![MARKER.to_owned(), encode(0), encode(1), encode(2)]
}

/// The text around `position`, as one line.
fn excerpt(text: &str, position: usize) -> String {
    let range = position.saturating_sub(CONTEXT)..text.len().min(position + CONTEXT);
    String::from_utf8_lossy(&text.as_bytes()[range]).replace(char::is_control, " ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stories::canary::{error_detail, secret_data};
    use crate::stories::judge::script::{breaks, keeps};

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
