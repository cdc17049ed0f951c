//! The life of a preview's checks, with answers that the test chooses.

use ashlar_api::{
    CheckPhase::{Inconclusive, Matched, Passed, Pending},
    PolicyRule, PreviewPhase, RuleEffect,
};
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef, previews::planned_outputs::PlannedOutputs,
};
use ashlar_controller_reconciler::policy::checks::disabled;
use ashlar_report::finding::PreviewFinding;
use jiff::Timestamp;
use serde_json::json;

use super::*;
use crate::preview::{
    entry::DecidedPlans,
    evaluation::{Evaluation, Planned, PlannedFiles},
    examples,
};

/// A change whose preview has just ended, and requires one check.
struct Fixture {
    entry: WorkspacePreview,
    plans: CheckedPlans,
    rules: CheckRules,
    is_export_missing: bool,
    /// What the checker was asked.
    requests: Vec<CheckRequest>,
}

fn scope() -> CheckScope {
    CheckScope {
        workspace: WorkspaceRef::of(&examples::workspaces("app")[0]),
        pull_request: Some("infra-1".to_owned()),
    }
}

impl Fixture {
    fn new(effect: RuleEffect) -> Self {
        let mut plan = examples::pending_plan();
        let required = json!({"rules": ["org/scan"], "masked": {"count": 1, "attributes": ["pot.a.acl"]}});
        plan.rules = serde_json::from_value(json!({"seal": "", "checks": required})).unwrap();
        let planned = Planned {
            plan,
            changes: BTreeMap::new(),
            retained_deletions: BTreeMap::new(),
            outputs: PlannedOutputs::default(),
            origin: PlannedFiles::default(),
            run: None,
        };
        let mut entry = examples::entries(&examples::workspaces("app")).remove(0);
        entry::record(
            &mut entry,
            Evaluation::Planned(Box::new(planned)),
            Timestamp::UNIX_EPOCH,
        );

        let rule = CheckRule {
            name: "org/scan".to_owned(),
            rule: PolicyRule {
                effect,
                ..PolicyRule::default()
            },
        };
        Self {
            entry,
            plans: CheckedPlans::default(),
            rules: CheckRules {
                rules: vec![rule],
                version: "1".to_owned(),
            },
            is_export_missing: false,
            requests: Vec::new(),
        }
    }

    fn restart(&mut self) {
        self.plans = CheckedPlans::default();
        self.plans.adopt(&self.entry, || Some(scope()));
    }

    fn step_with(&mut self, answer: impl Fn(&CheckRequest) -> CheckProgress) -> PreviewFinding {
        self.plans.adopt(&self.entry, || Some(scope()));
        let request = self.plans.due_request(&self.entry, &self.rules);
        self.plans.update(
            &mut self.entry,
            &self.rules,
            request.as_ref().map(answer).as_ref(),
        );
        self.requests.extend(request);
        PreviewFinding::of(&self.entry)
    }

    fn step(&mut self, phase: CheckPhase) -> PreviewFinding {
        let is_export_missing = self.is_export_missing;
        self.step_with(|request| CheckProgress {
            results: Vec::from_iter(request.rules.iter().map(|rule| CheckResult {
                digest: request.digest.clone(),
                masked: request.masked.clone(),
                ..examples::check(rule.rule.effect, phase)
            })),
            is_export_missing,
        })
    }

    /// The digests of the exports to release, if the change has only these entries.
    fn release(&mut self, entries: &[WorkspacePreview]) -> Vec<String> {
        Vec::from_iter(
            self.plans
                .take_outdated(entries)
                .into_iter()
                .map(|export| export.digest),
        )
    }
}

#[test]
fn only_a_deny_check_decides_the_result_but_every_check_delays_it() {
    for effect in [RuleEffect::Deny, RuleEffect::RequireApproval, RuleEffect::Warn] {
        for (phase, under_deny) in [
            (Passed, PreviewFinding::Proven),
            (Matched, PreviewFinding::Failed),
            (Inconclusive, PreviewFinding::Unknown),
        ] {
            let mut fixture = Fixture::new(effect);
            assert_eq!(PreviewFinding::of(&fixture.entry), PreviewFinding::Unknown);
            assert_eq!(fixture.step(Pending), PreviewFinding::Unknown);

            let expected = if effect == RuleEffect::Deny {
                under_deny
            } else {
                PreviewFinding::Proven
            };
            assert_eq!(fixture.step(phase), expected, "{effect:?} {phase:?}");
            assert!(!entry::is_unfinished(&fixture.entry));
        }
    }
}

#[test]
fn an_inconclusive_check_is_retried_and_a_disabled_one_never_succeeds() {
    let mut fixture = Fixture::new(RuleEffect::Deny);
    for _ in 0..3 {
        fixture.step(Inconclusive);
    }
    assert_eq!(fixture.step(Passed), PreviewFinding::Proven);

    fixture.restart();
    assert_eq!(fixture.step_with(disabled), PreviewFinding::Unknown);
    assert!(fixture.entry.checks[0].masked.is_some());
}

#[test]
fn a_result_lasts_until_a_file_is_edited() {
    for phase in [Passed, Matched] {
        let mut fixture = Fixture::new(RuleEffect::Deny);
        let basis = fixture.entry.basis.clone();
        for _ in 0..4 {
            fixture.step(phase);
        }
        assert_eq!(fixture.requests.len(), 2);

        fixture.rules.version = "2".to_owned();
        assert_eq!(fixture.step(Pending), PreviewFinding::Unknown);
        let entry = fixture.entry.clone();
        assert_eq!((entry.phase, &entry.basis), (PreviewPhase::Planned, &basis));
        assert!(fixture.release(&[entry]).is_empty());
    }
}

#[test]
fn neither_a_shortened_status_nor_a_restart_changes_the_request() {
    let mut fixture = Fixture::new(RuleEffect::Deny);
    fixture.step(Passed);
    let recorded = fixture.entry.checks.clone();
    fixture.entry.checks[0].message.clear();
    fixture.step(Passed);
    fixture.restart();
    fixture.step(Passed);

    let requests = &fixture.requests;
    assert!(requests[0].masked.is_some());
    for request in &requests[1..3] {
        assert_eq!(request.recorded, recorded);
        assert_eq!(
            (&request.round, &request.masked),
            (&requests[0].round, &requests[0].masked)
        );
    }
}

#[test]
fn a_new_or_ended_change_releases_the_plan_once_even_after_a_restart() {
    for has_ended in [false, true] {
        let mut fixture = Fixture::new(RuleEffect::Deny);
        fixture.step(Pending);
        fixture.restart();

        let mut entries = vec![fixture.entry.clone()];
        entry::reset(&mut entries[0], &PreviewBasis::default(), DecidedPlans::Unknown);
        entries.retain(|_| !has_ended);
        assert_eq!(fixture.release(&entries), ["a"]);
        assert!(fixture.release(&entries).is_empty());
    }
}

#[test]
fn the_plan_of_a_cancelled_preview_is_released() {
    let mut fixture = Fixture::new(RuleEffect::Deny);
    let export = Export {
        scope: scope(),
        digest: "late".to_owned(),
    };
    fixture.plans.discard("app", export);
    assert_eq!(fixture.release(&[fixture.entry.clone()]), ["late"]);
}

#[test]
fn a_missing_export_or_rule_outdates_the_preview() {
    let [mut without_export, mut without_rule] = [RuleEffect::Warn; 2].map(Fixture::new);
    without_export.is_export_missing = true;
    without_rule.rules.rules.clear();

    for mut fixture in [without_export, without_rule] {
        assert_eq!(fixture.step(Inconclusive), PreviewFinding::Unknown);
        assert_eq!(fixture.entry.basis, "");
    }
}

#[test]
fn the_results_of_an_unregistered_plan_do_not_count() {
    let mut fixture = Fixture::new(RuleEffect::Deny);
    assert_eq!(fixture.step(Passed), PreviewFinding::Proven);

    CheckedPlans::default().update(&mut fixture.entry, &fixture.rules, None);
    assert_eq!(fixture.entry.basis, "");
}
