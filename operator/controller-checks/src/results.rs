//! How the result of a check changes with each observation, and when the next attempt is due. Pure.
//!
//! A check runs in *attempts*, each of which is a Job. An attempt that passes, or that finds that the rule *matches*
//! the plan, ends the check. An inconclusive attempt is repeated with a backoff. `checker` calls [`update`] with what
//! `jobs` has observed, and then *seals* the result with a keyed hash.
//!
//! The *export* is the stored copy of the plan that the check reads. It can be missing: for example, a preview's export
//! is deleted once its checks have ended, and a rule can change later. Only a new plan restores the export.

use std::time::Duration;

use ashlar_api::{CheckPhase, CheckResult, escape_prose};
use ashlar_controller_model::{
    gate::check::{CheckRequest, CheckRule},
    reporting::{message::truncate, time::status_time_after},
};
use jiff::Timestamp;

use crate::{
    identity::{CheckState, carry_over},
    verdict::CheckVerdict,
};

const FIRST_RETRY: Duration = Duration::from_secs(10);
const MAX_RETRY: Duration = Duration::from_secs(600);
const EXPORT_MISSING: &str = "the plan that its check reads is no longer stored. A new plan resolves this";

/// What is known about the current attempt.
pub(crate) enum AttemptState {
    Queued,
    /// Holds the Job's namespace and name.
    Running(String),
    /// A read failed temporarily. The attempt may still be running.
    Unknown,
    ExportMissing,
    Ended(CheckVerdict),
}

pub(crate) fn pending(request: &CheckRequest, rule: &CheckRule) -> CheckResult {
    CheckResult {
        rule: rule.name.clone(),
        effect: Some(rule.rule.effect),
        digest: request.digest.clone(),
        message: format!("Rule {} is waiting for its check.", rule.name),
        masked: request.masked.clone(),
        ..CheckResult::default()
    }
}

/// The pending result for a rule whose files or variables are temporarily unreadable. The result that was recorded
/// earlier is embedded in it, so that it can be recovered once they are readable again.
pub(crate) fn delayed(request: &CheckRequest, rule: &CheckRule, cause: &str) -> CheckResult {
    let message = format!("Rule {} is waiting for its check: {cause}.", rule.name);
    let result = CheckResult {
        message: truncate(&escape_prose(&message)),
        ..pending(request, rule)
    };
    carry_over(result, &request.recorded)
}

/// Whether the check needs an attempt now. A check that waits for a missing export is always due, so that it starts without
/// a backoff when the export returns.
pub(crate) fn is_due(state: &CheckState, now: Timestamp) -> bool {
    match state.result.phase {
        CheckPhase::Pending => true,
        CheckPhase::Passed | CheckPhase::Matched => false,
        CheckPhase::Inconclusive => state.awaits_export || !is_backing_off(&state.result, now),
    }
}

fn is_backing_off(result: &CheckResult, now: Timestamp) -> bool {
    result.retry_at.as_ref().is_some_and(|time| now < time.0)
}

/// Updates a result that is due. It needs a new seal afterwards.
pub(crate) fn update(state: &mut CheckState, observation: &AttemptState, rule: &CheckRule, now: Timestamp) {
    match observation {
        AttemptState::Unknown => {}
        AttemptState::Queued => record_progress(state, rule, "is waiting for other checks to end"),
        AttemptState::Running(job) => record_progress(state, rule, &format!("is being checked by Job {job}")),
        AttemptState::ExportMissing if is_backing_off(&state.result, now) => {}
        AttemptState::ExportMissing => {
            let verdict = CheckVerdict::Inconclusive(EXPORT_MISSING.to_owned());
            end(&mut state.result, &verdict, rule, now);
            state.awaits_export = true;
        }
        AttemptState::Ended(verdict) => {
            end(&mut state.result, verdict, rule, now);
            state.awaits_export = false;
        }
    }
}

fn record_progress(state: &mut CheckState, rule: &CheckRule, progress: &str) {
    let result = &mut state.result;
    result.retry_at = None;

    // While an inconclusive check is retried, its phase and message still report the last failure. A missing export is
    // the exception: progress shows that the export exists again, so the check returns to `Pending`.
    if result.phase == CheckPhase::Pending || state.awaits_export {
        result.phase = CheckPhase::Pending;
        result.message = format!("Rule {} {progress}.", rule.name);
        state.awaits_export = false;
    }
}

/// Records the verdict of an attempt, and schedules a retry if it is inconclusive.
fn end(result: &mut CheckResult, verdict: &CheckVerdict, rule: &CheckRule, now: Timestamp) {
    let (phase, text) = match (verdict, &rule.rule.message) {
        (CheckVerdict::Passed, _) => (CheckPhase::Passed, "passed its check".to_owned()),
        (CheckVerdict::Matched, None) => (CheckPhase::Matched, "matches".to_owned()),
        (CheckVerdict::Matched, Some(message)) => {
            (CheckPhase::Matched, format!("matches: {}", message.trim()))
        }
        (CheckVerdict::Inconclusive(cause), _) => {
            (CheckPhase::Inconclusive, format!("is inconclusive: {cause}"))
        }
    };

    result.phase = phase;
    result.message = truncate(&escape_prose(&format!(
        "Rule {} {}.",
        rule.name,
        text.trim_end_matches('.')
    )));
    result.output = None;
    result.retry_at =
        (phase == CheckPhase::Inconclusive).then(|| status_time_after(now, backoff(result.attempts)));
    result.attempts = result.attempts.saturating_add(1);
}

fn backoff(earlier_attempts: i32) -> Duration {
    let factor = 2_u32.saturating_pow(earlier_attempts.unsigned_abs());
    FIRST_RETRY.saturating_mul(factor).min(MAX_RETRY)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(second: i64) -> Timestamp {
        Timestamp::from_second(second).unwrap()
    }

    fn after(observations: &[AttemptState]) -> CheckState {
        let rule = CheckRule {
            name: "p/r".to_owned(),
            rule: Default::default(),
        };
        let mut state = CheckState::default();
        for observation in observations {
            update(&mut state, observation, &rule, at(0));
        }
        state
    }

    #[test]
    fn an_inconclusive_check_backs_off_and_stays_inconclusive_during_its_retry() {
        let crash = || AttemptState::Ended(CheckVerdict::Inconclusive("it crashed".to_owned()));
        let failed = after(&[crash()]);
        assert!(!is_due(&failed, at(9)) && is_due(&failed, at(10)));
        assert_eq!(
            after(&[crash(), AttemptState::Queued]).result,
            CheckResult {
                retry_at: None,
                ..failed.result
            }
        );
        assert_eq!(
            [1, 5, 6, i32::MAX].map(|attempts| backoff(attempts).as_secs()),
            [20, 320, 600, 600]
        );
    }

    #[test]
    fn a_check_starts_as_soon_as_its_export_is_back() {
        let missing = after(&[AttemptState::ExportMissing]);
        assert!(is_due(&missing, at(0)));
        assert_eq!(
            after(&[AttemptState::ExportMissing, AttemptState::ExportMissing]),
            missing
        );
        assert_eq!(
            after(&[AttemptState::ExportMissing, AttemptState::Queued])
                .result
                .phase,
            CheckPhase::Pending
        );
    }
}
