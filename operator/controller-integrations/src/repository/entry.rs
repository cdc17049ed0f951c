//! Updates one Workspace's entry in the status of a PullRequest. Pure.

use std::time::Duration;

use ashlar_api::{
    ApprovalDecision, ChangeSet, DriftStatus, PlanStatus, PreviewPhase, PreviewPlan, PullRequestStatus,
    Reason, RuleEffect, RuleResult, Standing, Workspace, WorkspacePreview, escape_line,
};
use ashlar_controller_model::{
    change_set::{self, DELETE},
    message::truncate_to,
    pull_request::{MAX_ADDRESSES, drift},
    result::is_permanent,
    time::{status_time, status_time_after},
};
use ashlar_controller_reconciler::policy::Problem;
use jiff::Timestamp;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use super::target::Target;

/// How many rule results a comment lists. An entry also records all others that can stop the plan.
pub(super) const MAX_RULES: usize = 5;
/// Follows the hashes in the basis of an entry that records everything that a forecast needs. Earlier releases omitted the
/// kind of drift, and rule results beyond `MAX_RULES`.
const COMPLETE: &str = ".all";
/// Precedes each of the caveats at the end of a basis.
const CAVEAT: char = ';';
const MAX_DECIDED_PLANS: usize = 4;
const MAX_CHANGES_BYTES: usize = 2 << 10;
const SHORT_RETRY: Duration = Duration::from_secs(2);
const LONG_RETRY: Duration = Duration::from_secs(60);
const MAX_RETRY: Duration = Duration::from_secs(3600);

/// What limits the result of a preview. It is stored in the basis, because an older CRD would prune a separate field.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Caveat {
    /// The merge of a file could not be computed, so other files than the merged ones were planned.
    Conflict,
    /// The plan defers changes.
    Deferred,
    /// The pull request removes the root module.
    Removed,
}

impl Caveat {
    fn name(self) -> &'static str {
        match self {
            Self::Conflict => "conflict",
            Self::Deferred => "deferred",
            Self::Removed => "removed",
        }
    }

    pub(super) fn add_to(self, entry: &mut WorkspacePreview) {
        entry.basis += &format!("{CAVEAT}{}", self.name());
    }

    pub(super) fn applies_to(self, entry: &WorkspacePreview) -> bool {
        entry.basis.split(CAVEAT).skip(1).any(|name| name == self.name())
    }
}

/// How a preview ended.
pub(super) enum Evaluation {
    Unaffected,
    /// It starts again when the basis changes. Holds the cause.
    Waiting(String),
    /// The files seem unchanged, but the merge of this path could not be computed.
    Conflict(String),
    /// The pull request removes the root module. The note explains what is at stake.
    Removed {
        note: String,
        has_resources: bool,
    },
    /// The head is a fork's commit that no user has allowed.
    NotAllowed,
    Locked,
    /// It gave way to another run, or the state changed meanwhile.
    Interrupted,
    /// Holds the name of the Run, if there is one.
    Failed(Problem, Option<String>),
    Planned(Box<Planned>),
}

pub(super) struct Planned {
    pub(super) plan: PlanStatus,
    pub(super) changes: ChangeSet,
    pub(super) origin: Origin,
    pub(super) run: Option<String>,
}

/// The files that were planned.
pub(super) struct Origin {
    pub(super) head_commit: String,
    pub(super) base_commit: String,
    pub(super) config_digest: String,
    pub(super) uses_other_files: bool,
    /// A path whose merge could not be computed.
    pub(super) conflict: Option<String>,
    pub(super) notes: Vec<String>,
}

/// Hashes of what a Workspace contributes to its previews.
pub(super) struct WorkspaceBasis {
    /// Determines which files it uses.
    files: String,
    /// Determines their plan.
    plan: String,
    commit: String,
}

pub(super) fn hash(value: &Value) -> String {
    hex::encode(&Sha256::digest(value.to_string())[..8])
}

impl WorkspaceBasis {
    /// `policies` identifies the rules of the PlanPolicies. A drift check that finds nothing changes neither hash.
    pub(super) fn of(target: &Target, policies: &str) -> Self {
        let Workspace { metadata, status, .. } = &*target.workspace;
        let status = status.as_ref();
        let inputs = status.and_then(|status| Some(&status.inputs.as_ref()?.digest));
        let source = status.and_then(|status| {
            let digest = &status.source.as_ref()?.config_digest;
            Some((digest, &status.last_handled_reconcile_at))
        });
        let plan = status.map(|status| {
            let (plan, state) = (status.plan.as_ref(), status.state.as_ref());
            let pending = plan.filter(|plan| plan.standing == Standing::Pending);
            json!([
                pending.map(|plan| &plan.digest),
                status.spent_plans.first(),
                state.map(|state| (&state.lineage, state.resource_count)),
                status.backend,
                status.providers,
            ])
        });
        let mut files = json!([metadata.uid, metadata.generation, inputs, source, target.flux]);
        // A preview merges into the branch's current commit, whose changes a stalled Workspace's status does not show.
        if target.unfetched.is_some() || target.unavailable.is_some() {
            files = json!([files, target.unfetched, target.unavailable]);
        }
        Self {
            files: hash(&files),
            plan: hash(&json!([plan, policies])),
            commit: format!("{:.12}", target.commit().unwrap_or_default()),
        }
    }

    /// The value of `basis` for a pull request with the hash `request`.
    pub(super) fn with(&self, request: &str, is_allowed: bool) -> String {
        let Self { files, plan, commit } = self;
        let allowed = u8::from(is_allowed);
        format!("{request}{files}{allowed}.{plan}.{commit}{COMPLETE}")
    }
}

/// Whether the entry describes `basis`. Only the parts that can change its result are compared.
pub(super) fn is_current(entry: &WorkspacePreview, basis: &str) -> bool {
    let parts = match entry.phase {
        PreviewPhase::Skipped => return false,
        PreviewPhase::Unaffected => 1,
        phase if phase == PreviewPhase::Failed || entry.uses_other_files => 3,
        _ => 2,
    };
    let recorded = entry.basis.split('.').take(parts);
    recorded.eq(basis.split('.').take(parts))
}

/// Whether the entry records everything about its plan that can stop it.
pub(super) fn is_complete(entry: &WorkspacePreview) -> bool {
    entry.basis.contains(COMPLETE)
}

/// Appends the kind of drift to the basis. An older CRD would prune a separate field, and so invalidate the status's MAC.
fn record_drift(entry: &mut WorkspacePreview, drift: &DriftStatus) {
    let [explains, edit, ignored] =
        [drift.explains_plan, drift.accompanies_edit, drift.reverts_ignored].map(u8::from);
    entry.basis += &format!(".{explains}{edit}{ignored}");
}

/// The drift in the entry's plan, as far as the gate depends on it.
pub(super) fn recorded_drift(entry: &WorkspacePreview) -> Option<DriftStatus> {
    let (_, flags) = entry.basis.split_once(COMPLETE)?;
    let &[b'.', explains, edit, ignored] = flags.split(CAVEAT).next()?.as_bytes() else {
        return None;
    };
    Some(DriftStatus {
        count: i64::try_from(entry.plan.as_ref()?.drift.len()).ok()?,
        explains_plan: explains == b'1',
        accompanies_edit: edit == b'1',
        reverts_ignored: ignored == b'1',
        ..DriftStatus::default()
    })
}

/// Discards an outdated result. Its plan remains for comparison, as do earlier plans with one of the `decisions`.
pub(super) fn reset(entry: &mut WorkspacePreview, basis: String, decisions: &[(&str, ApprovalDecision)]) {
    let has = |plan: &PreviewPlan, decision| decisions.contains(&(&*plan.digest, decision));
    let mut decided = Vec::from_iter(entry.plans().skip(1));
    decided.retain(|plan| has(plan, ApprovalDecision::Reject) || has(plan, ApprovalDecision::Approve));
    decided.sort_by_key(|plan| !has(plan, ApprovalDecision::Reject));
    decided.truncate(MAX_DECIDED_PLANS);
    let plans = Vec::from_iter(entry.plans().take(1).chain(decided).cloned());
    *entry = WorkspacePreview {
        name: std::mem::take(&mut entry.name),
        basis,
        earlier_plans: plans,
        allowed_by: entry.allowed_by.take(),
        ..WorkspacePreview::default()
    };
}

pub(super) fn wait(entry: &mut WorkspacePreview, message: String) {
    (entry.phase, entry.message) = (PreviewPhase::Waiting, Some(message));
}

/// Records how a preview ended. `allow` is the command that allows a fork's commit.
pub(super) fn record(entry: &mut WorkspacePreview, evaluation: Evaluation, allow: &str, now: Timestamp) {
    let retry_after = |delay| Some(status_time_after(now, delay));
    let failures = entry.failures.take().unwrap_or(0).saturating_add(1);
    if matches!(evaluation, Evaluation::Interrupted) {
        entry.retry_at = retry_after(backoff(SHORT_RETRY, failures).min(LONG_RETRY));
        entry.failures = Some(failures);
        return;
    }
    (entry.reason, entry.message, entry.retry_at, entry.run) = (None, None, None, None);
    match evaluation {
        Evaluation::Interrupted => {}
        Evaluation::Unaffected => entry.phase = PreviewPhase::Unaffected,
        Evaluation::Waiting(message) => wait(entry, message),
        Evaluation::Conflict(path) => {
            let message = format!(
                "Both branches changed {path:.200}, and its merge may affect the Workspace. Update the pull request."
            );
            wait(entry, escape_line(&message));
            entry.uses_other_files = true;
            Caveat::Conflict.add_to(entry);
        }
        Evaluation::Removed { note, has_resources } => record_removal(entry, &note, has_resources),
        Evaluation::NotAllowed => wait(
            entry,
            format!("This commit is from a fork. Read it, and then run: {allow}"),
        ),
        Evaluation::Locked => {
            wait(entry, "The state is locked, usually by an apply.".to_owned());
            entry.retry_at = retry_after(2 * SHORT_RETRY);
        }
        Evaluation::Failed(Problem { reason, message }, run) => {
            entry.retry_at = retry_after(retry_delay(reason, failures));
            (entry.phase, entry.failures, entry.run) = (PreviewPhase::Failed, Some(failures), run);
            entry.reason = Some(reason.as_str().to_owned());
            entry.message = Some(truncate_to(&message, 1000));
        }
        Evaluation::Planned(planned) => {
            let (conflict, deferred) = (planned.origin.conflict.clone(), planned.plan.summary.deferred);
            record_plan(entry, *planned);
            record_caveats(entry, conflict, deferred);
        }
    }
    // A failure is often temporary, and the same plan follows it.
    if !matches!(entry.phase, PreviewPhase::Waiting | PreviewPhase::Failed) {
        for plan in &mut entry.earlier_plans {
            plan.superseded_at.get_or_insert(status_time(now));
        }
    }
}

/// A failure without a run is cheap to repeat. The host can also report a commit before it serves it.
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

fn record_removal(entry: &mut WorkspacePreview, note: &str, has_resources: bool) {
    (entry.phase, entry.notes) = (PreviewPhase::NoChanges, vec![escape_line(note)]);
    if has_resources {
        (entry.phase, entry.message) = (PreviewPhase::Failed, Some(escape_line(note)));
        entry.reason = Some(Reason::SourceFailed.as_str().to_owned());
    }
    Caveat::Removed.add_to(entry);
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

/// Whether the preview shows that the merge may change outputs.
pub(super) fn changes_outputs(entry: &WorkspacePreview) -> bool {
    Caveat::Deferred.applies_to(entry) || entry.plan.as_ref().is_some_and(|plan| plan.outputs > 0)
}

/// Whether the preview shows that the merge changes no output.
pub(super) fn retains_outputs(entry: &WorkspacePreview) -> bool {
    use PreviewPhase::{Denied, NoChanges, Planned, Unaffected};
    matches!(entry.phase, Unaffected | NoChanges | Planned | Denied)
        && !changes_outputs(entry)
        && !Caveat::Conflict.applies_to(entry)
}

fn record_plan(entry: &mut WorkspacePreview, planned: Planned) {
    let (plan, origin) = (planned.plan, planned.origin);
    entry.uses_other_files = origin.uses_other_files;
    entry.notes = Vec::from_iter(origin.notes.iter().map(|note| escape_line(note)));
    if plan.standing != Standing::Pending {
        entry.phase = PreviewPhase::NoChanges;
        return;
    }
    let rules = select_results(plan.rules.clone().map(|rules| rules.results).unwrap_or_default());
    let is_denied = rules.iter().any(|result| result.effect == RuleEffect::Deny);
    entry.phase = if is_denied {
        PreviewPhase::Denied
    } else {
        PreviewPhase::Planned
    };
    let destroyed = planned.changes.get(DELETE).into_iter().flatten();
    let destroyed = destroyed.take(MAX_ADDRESSES);
    entry.destructions = Vec::from_iter(destroyed.map(|address| format!("{address:.200}")));
    (entry.rules, entry.run) = (rules, planned.run);
    if let Some(drift) = &plan.drift {
        record_drift(entry, drift);
    }
    // Reviews remain valid if the same commit has had no other result in between.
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
        changes: change_set::bounded(&planned.changes, MAX_CHANGES_BYTES),
    });
}

/// Orders the results by urgency, and drops the warnings that a comment would not list.
fn select_results(mut results: Vec<RuleResult>) -> Vec<RuleResult> {
    let is_warning = |result: &RuleResult| result.effect == RuleEffect::Warn && !result.inconclusive;
    results.sort_by_key(|result| (result.effect != RuleEffect::Deny, is_warning(result)));
    let urgent = results.partition_point(|result| !is_warning(result));
    results.truncate(urgent.max(MAX_RULES));
    for result in &mut results {
        result.message = truncate_to(&result.message, 400);
    }
    results
}

/// Corrects the entries of a pull request that has just been merged. `has_moved` is set if its last commit was not previewed.
///
/// A preview that runs after the merge finds no difference, so `Unaffected` proves nothing once there has been a plan.
pub(super) fn restore_after_merge(status: &mut PullRequestStatus, has_moved: bool) {
    use PreviewPhase::{Pending, Planned, Unaffected, Waiting};
    for entry in &mut status.workspaces {
        if has_moved {
            *entry = WorkspacePreview {
                earlier_plans: entry.plans().cloned().collect(),
                name: std::mem::take(&mut entry.name),
                ..WorkspacePreview::default()
            };
        }
        if let (Unaffected | Pending | Waiting, Some(last)) = (entry.phase, entry.earlier_plans.first()) {
            (entry.phase, entry.message) = (Pending, None);
            if last.head_commit == status.head_commit {
                (entry.phase, entry.plan) = (Planned, Some(entry.earlier_plans.remove(0)));
            }
        }
        entry.retry_at = None;
    }
}

/// Gives a merged pull request an entry for each of the `followers` of its final target. The entries of `others`, which
/// follow another branch, retain only their earlier plans.
pub(super) fn align_after_merge(status: &mut PullRequestStatus, followers: &[String], others: &[String]) {
    for entry in status
        .workspaces
        .iter_mut()
        .filter(|entry| others.contains(&entry.name))
    {
        *entry = WorkspacePreview {
            phase: PreviewPhase::Unaffected,
            earlier_plans: entry.plans().cloned().collect(),
            name: std::mem::take(&mut entry.name),
            ..WorkspacePreview::default()
        };
    }
    for name in followers {
        if !status.workspaces.iter().any(|entry| entry.name == *name) {
            status.workspaces.push(WorkspacePreview {
                name: name.clone(),
                ..WorkspacePreview::default()
            });
        }
    }
}

/// Whether the Workspace may still act on the merge.
pub(super) fn is_followed(entry: &WorkspacePreview) -> bool {
    let outcome = entry.outcome.as_ref();
    entry.phase != PreviewPhase::Unaffected && outcome.is_none_or(|outcome| !outcome.phase.is_final())
}

#[cfg(test)]
mod tests {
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
            reset(&mut entry, "basis".to_owned(), approved);
            assert_eq!(
                String::from_iter(entry.plans().map(|plan| &*plan.digest)),
                expected
            );
            assert_eq!((entry.phase, entry.plan), (PreviewPhase::Pending, None));
        }
    }

    #[test]
    fn a_merge_restores_only_a_plan_of_the_merged_commit() {
        for (head, expected) in [("head", PreviewPhase::Planned), ("later", PreviewPhase::Pending)] {
            let mut status = PullRequestStatus {
                head_commit: head.to_owned(),
                workspaces: vec![WorkspacePreview {
                    phase: PreviewPhase::Unaffected,
                    earlier_plans: vec![plan('a')],
                    ..WorkspacePreview::default()
                }],
                ..PullRequestStatus::default()
            };
            restore_after_merge(&mut status, false);
            assert_eq!(status.workspaces[0].phase, expected);
        }
    }

    #[test]
    fn a_merge_into_another_target_is_followed_in_its_workspaces() {
        let mut status = PullRequestStatus {
            workspaces: vec![WorkspacePreview {
                name: "staging".to_owned(),
                phase: PreviewPhase::Planned,
                plan: Some(plan('a')),
                ..WorkspacePreview::default()
            }],
            ..PullRequestStatus::default()
        };
        align_after_merge(&mut status, &["prod".to_owned()], &["staging".to_owned()]);
        let entries = status.workspaces.iter();
        assert_eq!(
            Vec::from_iter(entries.map(|entry| (&*entry.name, is_followed(entry), entry.plans().count()))),
            [("staging", false, 1), ("prod", true, 0)]
        );
    }

    #[test]
    fn a_result_ends_with_the_target_commit_even_if_the_workspace_does_not_fetch() {
        let basis = |commit: &str| {
            let target = Target {
                workspace: Workspace::new("app", ashlar_api::WorkspaceSpec::default()).into(),
                branch: crate::repository::origin::Branch::Default,
                flux: None,
                unavailable: None,
                is_stalled: true,
                unfetched: Some(commit.to_owned()),
            };
            WorkspaceBasis::of(&target, "").with("request", false)
        };
        let mut entry = WorkspacePreview {
            phase: PreviewPhase::Unaffected,
            basis: basis("a"),
            ..WorkspacePreview::default()
        };
        assert!(is_current(&entry, &basis("a")) && !is_current(&entry, &basis("b")));
        entry.phase = PreviewPhase::Skipped;
        assert!(!is_current(&entry, &basis("a")));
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

        let mut entry = WorkspacePreview {
            phase: PreviewPhase::Failed,
            basis: "files.plan.commit".to_owned(),
            rules: select_results(warnings),
            ..WorkspacePreview::default()
        };
        let current = format!("{}{COMPLETE}", entry.basis);
        assert!(is_current(&entry, &current) && !is_complete(&entry));
        entry.basis = current;
        assert!(is_complete(&entry));
    }

    #[test]
    fn the_kind_of_drift_is_recorded_without_outdating_the_entry() {
        let basis = format!("files.plan.commit{COMPLETE}");
        for flags in 0..8 {
            let mut entry = WorkspacePreview {
                phase: PreviewPhase::Planned,
                basis: basis.clone(),
                uses_other_files: true,
                plan: Some(PreviewPlan {
                    drift: vec!["a.b".to_owned()],
                    ..plan('a')
                }),
                ..WorkspacePreview::default()
            };
            assert_eq!(recorded_drift(&entry), None);
            let drift = DriftStatus {
                count: 1,
                explains_plan: flags & 1 != 0,
                accompanies_edit: flags & 2 != 0,
                reverts_ignored: flags & 4 != 0,
                ..DriftStatus::default()
            };
            record_drift(&mut entry, &drift);
            record_caveats(&mut entry, None, 1);
            assert!(Caveat::Deferred.applies_to(&entry) && !Caveat::Conflict.applies_to(&entry));
            assert_eq!(recorded_drift(&entry), Some(drift));
            assert!(is_current(&entry, &basis) && is_complete(&entry));
        }
    }

    #[test]
    fn retries_slow_down_to_an_hour() {
        let delays = [1, 2, 40].map(|failures| retry_delay(Reason::SourceFailed, failures).as_secs());
        assert_eq!(delays, [2, 4, 3600]);
        assert_eq!(retry_delay(Reason::InvalidConfiguration, 40), MAX_RETRY);
    }
}
