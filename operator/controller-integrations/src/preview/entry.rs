//! Records the result of a preview in a Workspace's entry in the status of a change. Pure.
//!
//! A *change* is a proposed change, such as a pull request. It has one *entry* for each Workspace that it could affect.
//! [`reset`] makes an outdated entry pending, and [`record`] fills it in when its preview has ended. The entry's
//! *basis* holds hashes of the preview's inputs, and *caveats* that limit its result; see [`ashlar_report::basis`].

use std::time::Duration;

use ashlar_api::{
    ApprovalDecision, CheckResult, DriftStatus, PROVISIONAL_NOTICE, PROVISIONAL_PREFIX, PlanStatus,
    PreviewPhase, PreviewPlan, Reason, RuleResult, Standing, UnpreviewedEdits, WorkspacePreview, escape_line,
    truncate_to,
};
use ashlar_controller_model::{
    changes::change_set::{self, DELETE},
    previews::{
        planned_outputs::PlannedOutputs,
        pull_request::{MAX_ADDRESSES, drift},
    },
    reporting::time::{status_time, status_time_after},
    run::result::is_permanent,
};
use ashlar_controller_reconciler::policy::Problem;
use ashlar_report::{
    basis::{Caveat, ChangedOutputs, DriftKind, PreviewBasis, RetainedDeletions, ShortHash},
    check_state::record_checks,
    comment::MAX_RULES,
};
use ashlar_status::Ruling;
use jiff::Timestamp;
use serde_json::json;

use super::evaluation::{Evaluation, Planned, SubmissionDetails};

/// How many earlier plans an entry retains because a user has approved or rejected them.
const MAX_DECIDED_PLANS: usize = 4;
const MAX_CHANGES_BYTES: usize = 2 << 10;
const RETAINED_NOTICE: &str = "The plan destroys objects for which the state records destroy = false. Check the \
                               Workspace's dialect, or set destroy = false in their resource or removed blocks.";
const SHORT_RETRY: Duration = Duration::from_secs(2);
const LONG_RETRY: Duration = Duration::from_secs(60);
const MAX_RETRY: Duration = Duration::from_secs(3600);

/// What users have decided on the plans of a change.
#[derive(Clone, Copy)]
pub(crate) enum DecidedPlans<'a> {
    /// Each decision with the digest of its plan.
    Known(&'a [(String, ApprovalDecision)]),
    /// The PlanApprovals were not read. Every earlier plan is retained until a later reset has the decisions.
    Unknown,
}

/// Finds a Workspace's entry. Most entries are sorted by name, so a binary search usually succeeds. The entries of
/// dependents, and those added after the change was merged, are at the end and need the linear search.
pub(crate) fn position(entries: &[WorkspacePreview], name: &str) -> Option<usize> {
    let sorted = entries.binary_search_by(|entry| entry.name.as_str().cmp(name));
    sorted
        .ok()
        .or_else(|| entries.iter().position(|entry| entry.name == name))
}

pub(crate) fn find<'a>(entries: &'a [WorkspacePreview], name: &str) -> Option<&'a WorkspacePreview> {
    entries.get(position(entries, name)?)
}

pub(crate) fn find_mut<'a>(
    entries: &'a mut [WorkspacePreview],
    name: &str,
) -> Option<&'a mut WorkspacePreview> {
    entries.get_mut(position(entries, name)?)
}

/// Whether the preview has yet to run, or is to be retried.
pub(crate) fn is_unfinished(entry: &WorkspacePreview) -> bool {
    entry.phase == PreviewPhase::Pending || entry.retry_at.is_some()
}

/// Whether the entry has a current or an earlier plan.
pub(crate) fn has_any_plan(entry: &WorkspacePreview) -> bool {
    entry.plans().next().is_some()
}

/// Whether the entry suffices to predict what the change would do in its Workspace. A *provisional* plan does not,
/// because it uses unknown outputs of a dependency.
pub(crate) fn has_forecast(entry: &WorkspacePreview) -> bool {
    let phases = [PreviewPhase::Planned, PreviewPhase::Denied, PreviewPhase::Skipped];
    phases.contains(&entry.phase) && !entry.is_provisional()
}

/// Whether the preview shows that the change may alter outputs.
pub(crate) fn changes_outputs(entry: &WorkspacePreview) -> bool {
    Caveat::Deferred.applies_to(entry)
        || entry.plan.as_ref().is_some_and(|plan| plan.outputs > 0)
        || ChangedOutputs::of(entry).is_some()
}

/// Whether the preview shows that the change alters no output.
pub(crate) fn retains_outputs(entry: &WorkspacePreview) -> bool {
    use PreviewPhase::{Denied, NoChanges, Planned, Unaffected};

    matches!(entry.phase, Unaffected | NoChanges | Planned | Denied)
        && PreviewBasis::of(entry).is_some_and(|basis| !basis.caveats.contains(&Caveat::Conflict))
        && !changes_outputs(entry)
}

/// The drift in the entry's plan, as far as the gate depends on it.
pub(crate) fn recorded_drift(entry: &WorkspacePreview) -> Option<DriftStatus> {
    let count = entry.plan.as_ref()?.drift.len().try_into().ok()?;
    Some(PreviewBasis::of(entry)?.drift?.with_count(count))
}

/// Discards an outdated result, and makes the entry pending with the new `basis`.
///
/// The latest plan stays in `earlier_plans` for comparison, as do older plans that a user has approved or rejected.
pub(super) fn reset(entry: &mut WorkspacePreview, basis: &PreviewBasis, decided: DecidedPlans<'_>) {
    let mut older: Vec<&PreviewPlan> = entry.plans().skip(1).collect();
    if let DecidedPlans::Known(decisions) = decided {
        older.retain(|plan| decisions.iter().any(|(digest, _)| *digest == plan.digest));

        // If there are too many, the rejected ones matter most.
        let is_rejected =
            |plan: &PreviewPlan| decisions.contains(&(plan.digest.clone(), ApprovalDecision::Reject));
        older.sort_by_key(|plan| !is_rejected(plan));
        older.truncate(MAX_DECIDED_PLANS);
    }

    let earlier_plans = entry.plans().take(1).chain(older).cloned().collect();
    *entry = WorkspacePreview {
        name: std::mem::take(&mut entry.name),
        basis: basis.to_string(),
        earlier_plans,
        allowed_by: entry.allowed_by.take(),
        unpreviewed_edits: entry.unpreviewed_edits.take(),
        ..WorkspacePreview::default()
    };
}

pub(super) fn wait(entry: &mut WorkspacePreview, message: String) {
    entry.phase = PreviewPhase::Waiting;
    entry.message = Some(message);
}

/// Ends a wait, so that the preview is due.
pub(crate) fn resume(entry: &mut WorkspacePreview) {
    entry.phase = PreviewPhase::Pending;
    entry.message = None;
}

/// Makes a preview due if its settings were rejected before it could run. Call this for an entry that another process
/// has stored, because a corrected chart value takes effect with a restart.
pub(crate) fn retry_rejected(entry: &mut WorkspacePreview, now: Timestamp) {
    let is_invalid = entry.reason.as_deref() == Some(Reason::InvalidConfiguration.as_str());
    if is_invalid && entry.run.is_none() && entry.retry_at.is_some() {
        entry.retry_at = Some(status_time(now));
    }
}

/// Records how a preview ended.
pub(crate) fn record(entry: &mut WorkspacePreview, evaluation: Evaluation, now: Timestamp) {
    let Evaluation::Submitted(result, details) = evaluation else {
        return record_result(entry, evaluation, now);
    };
    record_result(entry, *result, now);
    record_submission(entry, details, now);
}

/// A result that lacks some edits must not look like "no changes". Nor is a failure final if those edits could prevent it,
/// as a new Secret or credential could.
fn record_submission(entry: &mut WorkspacePreview, details: SubmissionDetails, now: Timestamp) {
    if entry.phase == PreviewPhase::Pending || entry.phase == PreviewPhase::Waiting {
        return;
    }

    let has_reason = |reason: Reason| entry.reason.as_deref() == Some(reason.as_str());
    let is_inconclusive = match entry.phase {
        PreviewPhase::NoChanges => true,
        PreviewPhase::Failed => has_reason(Reason::InputMissing) || has_reason(Reason::PlanFailed),
        _ => false,
    };
    if is_inconclusive && !details.not_previewed.is_empty() {
        entry.phase = PreviewPhase::NotPreviewed;
    }

    // An acceptance covers only the edits that were listed before it.
    let hash = ShortHash::of(&json!(details.not_previewed)).to_string();
    let is_listed = entry
        .unpreviewed_edits
        .as_ref()
        .is_some_and(|edits| edits.hash == hash);
    if !is_listed && !details.not_previewed.is_empty() {
        entry.unpreviewed_edits = Some(UnpreviewedEdits {
            hash,
            listed_at: status_time(now),
            accepted_by: None,
        });
    }

    entry.notes.retain(|note| !details.notes.contains(note));
    entry
        .notes
        .extend(details.notes.iter().map(|note| escape_line(note)));
    let edits = details.not_previewed.iter().map(|edit| escape_line(edit));
    let submission = entry.submission.get_or_insert_default();
    submission.not_previewed = edits.collect();
    submission.new |= details.is_new;
}

fn record_result(entry: &mut WorkspacePreview, evaluation: Evaluation, now: Timestamp) {
    let retry_after = |delay| Some(status_time_after(now, delay));
    let failures = entry.failures.take().unwrap_or(0).saturating_add(1);

    // An interruption says nothing about the change, so the previous result remains until the retry.
    if !matches!(evaluation, Evaluation::Interrupted) {
        entry.reason = None;
        entry.message = None;
        entry.retry_at = None;
        entry.run = None;
    }

    match evaluation {
        Evaluation::Interrupted => {
            entry.retry_at = retry_after(backoff(SHORT_RETRY, failures).min(LONG_RETRY));
            entry.failures = Some(failures);
            return;
        }
        Evaluation::Submitted(result, _) => return record_result(entry, *result, now),
        Evaluation::Unaffected => entry.phase = PreviewPhase::Unaffected,
        Evaluation::Waiting(message) => wait(entry, message),
        Evaluation::Queued(message) => {
            wait(entry, message);
            Caveat::Queued.add_to(entry);
        }
        Evaluation::Conflict(path) => {
            let message = format!(
                "Both branches changed {path:.200}, and its merge may affect the Workspace. Update the pull request."
            );
            wait(entry, escape_line(&message));
            entry.uses_other_files = true;
            Caveat::Conflict.add_to(entry);
        }
        Evaluation::Removed { note, has_resources } => {
            entry.phase = PreviewPhase::NoChanges;
            entry.notes = vec![escape_line(&note)];
            if has_resources {
                fail(entry, Reason::SourceFailed, escape_line(&note));
            }
            Caveat::Removed.add_to(entry);
        }
        Evaluation::Locked => {
            wait(entry, "The state is locked, usually by an apply.".to_owned());
            entry.retry_at = retry_after(2 * SHORT_RETRY);
        }
        Evaluation::Failed(Problem { reason, message }, run) => {
            fail(entry, reason, truncate_to(&message, 1000));
            entry.retry_at = retry_after(retry_delay(reason, failures));
            entry.failures = Some(failures);
            entry.run = run;
        }
        Evaluation::Planned(planned) => {
            let conflict = planned.origin.conflict.clone();
            let deferred = planned.plan.summary.deferred;
            record_plan(entry, *planned);
            record_caveats(entry, conflict, deferred);
        }
    }

    // A result supersedes the earlier plans, unless it is a wait or a failure. Those two are often temporary and
    // followed by the same plan, whose reviews should remain valid.
    if !matches!(entry.phase, PreviewPhase::Waiting | PreviewPhase::Failed) {
        for plan in &mut entry.earlier_plans {
            plan.superseded_at.get_or_insert(status_time(now));
        }
    }
}

fn fail(entry: &mut WorkspacePreview, reason: Reason, message: String) {
    entry.phase = PreviewPhase::Failed;
    entry.reason = Some(reason.as_str().to_owned());
    entry.message = Some(message);
}

/// The delay before a failed preview is repeated.
///
/// A failure to read the source or an input is retried soon. It needs no run, so it is cheap to repeat, and it is often
/// brief: a Git host can report a commit before it serves it.
fn retry_delay(reason: Reason, failures: i32) -> Duration {
    let first = match reason {
        _ if is_permanent(reason) => MAX_RETRY,
        Reason::SourceFailed | Reason::SourceNotReady | Reason::InputMissing | Reason::Unreadable => {
            SHORT_RETRY
        }
        _ => LONG_RETRY,
    };
    backoff(first, failures)
}

fn backoff(first: Duration, failures: i32) -> Duration {
    MAX_RETRY.min(first * (1 << (failures.clamp(1, 12) - 1)))
}

fn record_caveats(entry: &mut WorkspacePreview, conflict: Option<String>, deferred: i64) {
    if let Some(path) = conflict {
        entry.notes.push(escape_line(&format!(
            "The target branch also changed {path:.200}, and the pull request's version was planned. Update the pull request."
        )));
        entry.uses_other_files = true;
        Caveat::Conflict.add_to(entry);
    }

    if deferred > 0 {
        entry.notes.push(format!(
            "The preview is incomplete. Deferred changes: {deferred}. They are planned after the merge, and can destroy resources."
        ));
        Caveat::Deferred.add_to(entry);
    }
}

fn record_plan(entry: &mut WorkspacePreview, planned: Planned) {
    let Planned { plan, origin, .. } = planned;
    entry.uses_other_files = origin.uses_other_files;
    entry.notes = origin.notes.iter().map(|note| escape_line(note)).collect();
    if plan.digest.starts_with(PROVISIONAL_PREFIX) {
        entry.notes.insert(0, PROVISIONAL_NOTICE.to_owned());
    }

    let has_changes = plan.standing == Standing::Pending;
    let changes = change_set::bounded(&planned.changes, MAX_CHANGES_BYTES);
    // Either set can have patterns in place of its addresses.
    let is_retained = |address: &str| {
        let deletion = change_set::product(&[DELETE], &[address.to_owned()].into());
        !change_set::intersection(&deletion, &planned.retained_deletions).is_empty()
    };
    let retained = RetainedDeletions::select(&changes, is_retained);
    entry
        .notes
        .extend(retained.is_some().then(|| RETAINED_NOTICE.to_owned()));
    PreviewBasis::edit(entry, |basis| {
        basis.retained = retained;
        basis.outputs = changed_outputs(&planned.outputs, &origin.read_outputs);
        basis.drift = if has_changes {
            plan.drift.as_ref().map(DriftKind::of)
        } else {
            None
        };
    });
    if !has_changes {
        entry.phase = PreviewPhase::NoChanges;
        return;
    }

    let destroyed = planned
        .changes
        .get(DELETE)
        .into_iter()
        .flatten()
        .take(MAX_ADDRESSES);
    entry.destructions = destroyed.map(|address| format!("{address:.200}")).collect();
    entry.rules = select_results(plan.rules.clone().map(|rules| rules.results).unwrap_or_default());
    entry.run = planned.run;
    record_checks(entry, pending_checks(&plan));

    // A review counts only if it is later than `published_at`. A plan therefore inherits that time from an earlier plan
    // with the same digest and commit, so that its reviews remain valid. It does not if another result has superseded
    // the earlier plan.
    let earlier = &mut entry.earlier_plans;
    let published_at = earlier
        .iter()
        .find(|earlier| earlier.digest == plan.digest)
        .filter(|same| same.head_commit == origin.head_commit && same.superseded_at.is_none())
        .and_then(|same| same.published_at.clone());
    earlier.retain(|earlier| earlier.digest != plan.digest);

    entry.plan = Some(PreviewPlan {
        drift: drift(&plan),
        digest: plan.digest,
        destroys: plan.summary.deletes + plan.summary.replaces,
        outputs: plan.summary.outputs,
        summary: plan.summary.text,
        head_commit: origin.head_commit,
        base_commit: origin.base_commit,
        config_digest: origin.config_digest,
        basis: plan.basis,
        diff: plan.diff,
        published_at,
        superseded_at: None,
        changes,
    });
}

/// Which of the outputs in `read` change. Those are the outputs that dependents read. Returns `None` if none changes.
fn changed_outputs(outputs: &PlannedOutputs, read: &[String]) -> Option<ChangedOutputs> {
    let flags: Vec<bool> = read.iter().map(|name| outputs.changed.contains(name)).collect();
    flags.contains(&true).then(|| ChangedOutputs {
        flags,
        values: ShortHash::of(&json!(outputs.fingerprint)),
    })
}

/// A placeholder for each check that the plan requires, which the checker replaces.
fn pending_checks(plan: &PlanStatus) -> Vec<CheckResult> {
    let Some(required) = plan.rules.as_ref().and_then(|rules| rules.checks.as_ref()) else {
        return Vec::new();
    };
    Vec::from_iter(required.rules.iter().map(|rule| CheckResult {
        rule: rule.clone(),
        digest: plan.digest.clone(),
        message: format!("The check of rule {rule} has not started."),
        masked: required.masked.clone(),
        ..CheckResult::default()
    }))
}

/// Orders the results by urgency, and drops the warnings that a comment would not list.
fn select_results(mut results: Vec<RuleResult>) -> Vec<RuleResult> {
    let is_warning = |result: &RuleResult| Ruling::of_rule(result) == Ruling::Allowed;
    results.sort_by_key(|result| (Ruling::of_rule(result) != Ruling::Denied, is_warning(result)));

    let urgent = results.partition_point(|result| !is_warning(result));
    results.truncate(urgent.max(MAX_RULES));

    for result in &mut results {
        result.message = truncate_to(&result.message, 400);
    }
    results
}

#[cfg(test)]
mod tests {
    use ashlar_api::RuleEffect;

    use super::*;

    fn plan(digest: char) -> PreviewPlan {
        PreviewPlan {
            digest: digest.to_string(),
            head_commit: "head".to_owned(),
            ..PreviewPlan::default()
        }
    }

    #[test]
    fn the_previous_plan_and_approved_ones_are_retained() {
        use ApprovalDecision::{Approve, Reject};
        let many = [
            ("b", Approve),
            ("c", Approve),
            ("d", Approve),
            ("e", Approve),
            ("f", Reject),
        ];
        for (plans, approved, expected) in [
            ("abc", &[][..], "a"),
            ("abc", &[("a", Approve), ("c", Approve)], "ac"),
            ("abcdef", &many, "afbcd"),
        ] {
            let mut entry = WorkspacePreview {
                earlier_plans: plans.chars().map(plan).collect(),
                ..WorkspacePreview::default()
            };
            entry.plan = Some(entry.earlier_plans.remove(0));
            let decisions = Vec::from_iter(
                approved
                    .iter()
                    .map(|(digest, decision)| ((*digest).to_owned(), *decision)),
            );
            reset(
                &mut entry,
                &PreviewBasis::default(),
                DecidedPlans::Known(&decisions),
            );
            assert_eq!(
                String::from_iter(entry.plans().map(|plan| &*plan.digest)),
                expected
            );
            assert_eq!((entry.phase, entry.plan), (PreviewPhase::Pending, None));
        }
    }

    #[test]
    fn a_plan_whose_approvals_were_not_read_is_retained() {
        let mut entry = WorkspacePreview {
            earlier_plans: "abc".chars().map(plan).collect(),
            ..WorkspacePreview::default()
        };
        reset(&mut entry, &PreviewBasis::default(), DecidedPlans::Unknown);
        assert_eq!(entry.plans().count(), 3);
    }

    #[test]
    fn every_result_that_can_stop_the_plan_is_recorded() {
        let result = |effect, inconclusive| RuleResult {
            policy: None,
            rule: "r".to_owned(),
            effect,
            inconclusive,
            message: String::new(),
        };
        let mut stopping = vec![result(RuleEffect::RequireApproval, false); 6];
        stopping.push(result(RuleEffect::Warn, true));
        let warnings = vec![result(RuleEffect::Warn, false); 6];
        assert_eq!(select_results([&warnings[..], &stopping].concat()), stopping);
        assert_eq!(select_results(warnings).len(), MAX_RULES);
    }

    fn submitted(result: Evaluation, edits: &[&str]) -> Evaluation {
        let details = SubmissionDetails {
            not_previewed: edits.iter().map(|edit| (*edit).to_owned()).collect(),
            ..SubmissionDetails::default()
        };
        Evaluation::Submitted(Box::new(result), details)
    }

    #[test]
    fn edits_without_a_preview_excuse_only_a_failure_that_they_could_prevent() {
        for (reason, expected) in [
            (Reason::InputMissing, PreviewPhase::NotPreviewed),
            (Reason::PlanFailed, PreviewPhase::NotPreviewed),
            (Reason::InvalidConfiguration, PreviewPhase::Failed),
            (Reason::SourceFailed, PreviewPhase::Failed),
            (Reason::Unreadable, PreviewPhase::Failed),
        ] {
            let mut entry = WorkspacePreview::default();
            let failure = submitted(Problem::new(reason, "").into(), &["Secret/token"]);

            record(&mut entry, failure, Timestamp::UNIX_EPOCH);

            assert_eq!(
                (entry.phase, entry.retry_at.is_some()),
                (expected, true),
                "{reason:?}"
            );
        }
    }

    #[test]
    fn an_acceptance_survives_a_new_plan_but_not_another_list_of_edits() {
        let mut entry = WorkspacePreview {
            allowed_by: Some("bob".to_owned()),
            ..WorkspacePreview::default()
        };
        let plan_again = |entry: &mut WorkspacePreview, edits: &[&str]| {
            reset(entry, &PreviewBasis::default(), DecidedPlans::Unknown);
            record(
                entry,
                submitted(Evaluation::Unaffected, edits),
                Timestamp::UNIX_EPOCH,
            );
            ashlar_report::finding::awaits_acceptance(entry)
        };

        assert!(plan_again(&mut entry, &["spec.env"]));
        entry.unpreviewed_edits.as_mut().unwrap().accepted_by = Some("bob".to_owned());
        assert!(!plan_again(&mut entry, &["spec.env"]));
        assert!(plan_again(&mut entry, &["spec.env", "spec.state"]));
    }

    #[test]
    fn retries_slow_down_to_an_hour() {
        let delays = [1, 2, 40].map(|failures| retry_delay(Reason::SourceFailed, failures).as_secs());
        assert_eq!(delays, [2, 4, 3600]);
        assert_eq!(retry_delay(Reason::InvalidConfiguration, 40), MAX_RETRY);
    }

    #[test]
    fn a_restart_retries_only_a_preview_whose_settings_were_rejected() {
        let now = Timestamp::UNIX_EPOCH;
        for (reason, run, expected) in [
            (Reason::InvalidConfiguration, None, true),
            (Reason::InvalidConfiguration, Some("app-preview"), false),
            (Reason::PlanFailed, None, false),
        ] {
            let mut entry = WorkspacePreview::default();
            let failure = Evaluation::Failed(Problem::new(reason, ""), run.map(str::to_owned));
            record(&mut entry, failure, now);
            retry_rejected(&mut entry, now);
            assert_eq!(
                entry.retry_at == Some(status_time(now)),
                expected,
                "{reason:?} {run:?}"
            );
        }
    }
}
