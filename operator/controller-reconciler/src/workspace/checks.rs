//! Runs the checks of the pending plan, and adds their results to the observation and the draft status.
//!
//! A *check* is a container that examines a plan for a rule of a PlanPolicy. Its input is the *export*: the
//! masked plan in Terraform's JSON format.
//!
//! `observe` finds which checks the plan needs, and treats each as pending. This module then asks the *checker*, which
//! runs the containers, for the results. Only the checker can authenticate a result, so the gate never reads
//! `status.checks` itself. The checker is not called for a Workspace without checks.
//!
//! The *draft status* is the status that this reconcile will write.

use ashlar_api::{CheckPhase, CheckResult, RequiredChecks, Standing, WorkspaceStatus};
use ashlar_controller_model::{
    gate::check::{CheckRequest, CheckRule, CheckScope},
    reporting::time::status_time_after,
    run::result::Outcome,
};
use ashlar_status::is_check_retried;
use jiff::{SignedDuration, Timestamp};

use super::{context::Context, observe::Observed, schedule::Schedule};
use crate::policy::checks::disabled;

/// The end of a check triggers a reconcile. This interval covers missed events and timeouts.
const POLL: SignedDuration = SignedDuration::from_secs(15);

/// Starts the checks of the pending plan and collects their results. If an earlier plan is no longer pending, stops its
/// checks and deletes its export.
pub(super) async fn advance(context: &Context, observed: &mut Observed) {
    let previous = observed.workspace.status.as_ref().and_then(checked_digest);
    if previous != checked_digest(&observed.status) {
        release_plan(context, observed, previous).await;
    }
    discard_replaced(&mut observed.status);

    let observation = &observed.observation;
    // If a user has requested a new plan, and planning is the Workspace's next task (`is_converging`), the pending plan
    // is about to be replaced. No check is started then, nor while the Workspace is suspended or this replica is
    // draining. The recorded results still count.
    let is_replaced = observation.requested && observation.is_converging();
    if observation.suspended || observation.draining || is_replaced {
        return confirm(context, observed).await;
    }

    let Some(request) = request(observed) else { return };
    let progress = match &context.options.checker {
        Some(checker) => checker.advance(&request).await,
        None => disabled(&request),
    };

    let replan_at = schedule_export(context, observed, progress.is_export_missing);
    record_results(observed, progress.results, replan_at);
    postpone_periodic_plan(observed);
}

/// Adds `results` to the observation and the draft status. `replan_at` is set if the export is missing, and is the time
/// at which to plan again in order to restore it.
fn record_results(observed: &mut Observed, results: Vec<CheckResult>, replan_at: Option<Timestamp>) {
    let now = observed.observation.now;
    let findings = &mut observed.observation.findings;
    findings.add_check_results(&results);
    findings.is_outdated = replan_at.is_some_and(|time| time <= now);

    let polls = results.iter().filter_map(|result| next_poll(result, now));
    let future_replan = replan_at.filter(|time| *time > now);
    findings.recheck_at = polls.chain(future_replan).chain(findings.recheck_at).min();

    observed.status.checks = results;
}

/// Adds to the observation the results in the status that are still authentic and current. The checker reads from the
/// API server instead of the cache, and starts no check.
pub(super) async fn confirm(context: &Context, observed: &mut Observed) {
    let Some(request) = request(observed) else { return };
    let progress = match &context.options.checker {
        Some(checker) => checker.confirm(&request).await,
        None => disabled(&request),
    };

    observed.observation.findings.add_check_results(&progress.results);
}

/// Whether the stored status already has the check results of the draft status.
pub(super) fn are_recorded(observed: &Observed) -> bool {
    let stored = observed.workspace.status.as_ref();
    stored.is_none_or(|status| status.checks == observed.status.checks)
}

/// Stops the checks of a deleted Workspace.
pub(super) async fn release(context: &Context, observed: &Observed) {
    release_plan(context, observed, checked_digest(&observed.status)).await;
}

async fn release_plan(context: &Context, observed: &Observed, digest: Option<&str>) {
    if let (Some(checker), Some(digest)) = (&context.options.checker, digest) {
        checker.release(&scope(observed), digest).await;
    }
}

fn scope(observed: &Observed) -> CheckScope {
    CheckScope {
        workspace: observed.reference.clone(),
        pull_request: None,
    }
}

/// The request for the checks of the pending plan. Returns `None` if that plan needs no check or is out of date. Also
/// returns `None` if the state or the inputs could not be read, or the state is not the expected one.
fn request(observed: &Observed) -> Option<CheckRequest> {
    let Observed {
        observation, status, ..
    } = observed;
    let checks = &observation.findings.checks;
    if checks.is_empty() || !observation.is_reliable() {
        return None;
    }

    // A *round* is one execution of the checks, and results of other rounds do not count. A round is identified by the
    // user's latest request to reconcile, so each request repeats the checks. The status remembers the handled request,
    // so removing the annotation does not start another round.
    let requested_at = observed.annotations.requested_at.as_ref();
    let round = requested_at.or(status.last_handled_reconcile_at.as_ref());
    let rules = checks.iter().map(|check| CheckRule {
        name: check.result.rule.clone(),
        rule: check.rule.clone(),
    });

    Some(CheckRequest {
        scope: scope(observed),
        digest: observation.current_plan()?.digest.clone(),
        round: round.cloned().unwrap_or_default(),
        rules: rules.collect(),
        masked: required(status)?.masked.clone(),
        diff: status.plan.as_ref()?.diff.clone(),
        recorded: status.checks.clone(),
    })
}

fn required(status: &WorkspaceStatus) -> Option<&RequiredChecks> {
    status.plan.as_ref()?.rules.as_ref()?.checks.as_ref()
}

/// The digest of the pending plan, if it needs checks.
fn checked_digest(status: &WorkspaceStatus) -> Option<&str> {
    let plan = status.plan.as_ref()?;
    let is_checked = plan.standing == Standing::Pending && required(status).is_some();
    is_checked.then_some(&*plan.digest)
}

/// Removes the results of earlier plans once another plan with changes is pending. After an apply or an empty plan, the
/// results remain in the status.
fn discard_replaced(status: &mut WorkspaceStatus) {
    let needs_checks = required(status).is_some();
    if let Some(plan) = &status.plan
        && plan.standing == Standing::Pending
    {
        status
            .checks
            .retain(|result| needs_checks && result.digest == plan.digest);
    }
}

/// Delays a due periodic plan while a check is pending. The periodic plan could have another digest, which would
/// restart the checks. A check that takes longer than the interval between plans might then never finish.
fn postpone_periodic_plan(observed: &mut Observed) {
    let Observed {
        observation, status, ..
    } = observed;
    let is_pending = status
        .checks
        .iter()
        .any(|result| result.phase == CheckPhase::Pending);
    let is_due = observation.due.is_some_and(|due| due <= observation.now);

    // After a failure, `due` is the time of the retry, which is not delayed.
    if is_pending && is_due && observation.failure.is_none() {
        let delay = Schedule::of(&observed.workspace).until_check(observation.now);
        let next = status_time_after(observation.now, delay);
        observation.due = Some(next.0);
        status.next_run_at = Some(next);
    }
}

/// Returns when to plan again, or `None` unless the export is missing. A check cannot start without the export, and
/// only a new plan can restore it. The delay doubles with each plan after which the export is still missing.
fn schedule_export(context: &Context, observed: &Observed, is_missing: bool) -> Option<Timestamp> {
    let now = observed.observation.now;
    let outcome = observed.result().map(|result| &result.outcome);
    let has_just_planned = matches!(outcome, Some(Ok(Outcome::Planned { .. })));

    context.memos.with(&observed.reference.uid, |memo| {
        if !is_missing {
            memo.missing_export = None;
            return None;
        }

        let (mut failures, mut retry_at) = memo.missing_export.unwrap_or((0, now));
        if has_just_planned {
            let delay = Schedule::of(&observed.workspace).backoff(failures);
            retry_at = now.checked_add(delay).unwrap_or(now);
            failures = failures.saturating_add(1);
        }
        memo.missing_export = Some((failures, retry_at));
        Some(retry_at)
    })?
}

/// When to ask the checker about this result again. `None` if the result is final.
fn next_poll(result: &CheckResult, now: Timestamp) -> Option<Timestamp> {
    match (result.phase, &result.retry_at) {
        (CheckPhase::Passed | CheckPhase::Matched, _) => None,
        (CheckPhase::Inconclusive, _) if !is_check_retried(result) => None,
        (CheckPhase::Inconclusive, Some(time)) if time.0 > now => Some(time.0),
        (CheckPhase::Pending | CheckPhase::Inconclusive, _) => now.checked_add(POLL).ok(),
    }
}

#[cfg(test)]
mod tests {
    use ashlar_controller_model::reporting::time::status_time;

    use super::*;

    #[test]
    fn an_inconclusive_check_is_polled_from_the_time_of_its_retry() {
        let at = |second| Timestamp::from_second(second).unwrap();
        for (attempts, retry_at, expected) in [
            (1, Some(700), Some(700)),
            (1, Some(100), Some(115)),
            (1, None, Some(115)),
            (0, None, None),
        ] {
            let result = CheckResult {
                phase: CheckPhase::Inconclusive,
                attempts,
                retry_at: retry_at.map(at).map(status_time),
                ..CheckResult::default()
            };
            assert_eq!(next_poll(&result, at(100)), expected.map(at));
        }
    }
}
