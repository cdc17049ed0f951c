//! Each rule alone: its obstacle appears, stops the Workspace, and disappears with its remedy.

use std::sync::LazyLock;

use ashlar_api::{
    ApplyWindow, ApprovalDecision, ApprovalPolicy, ApprovalRequirement, CheckPhase, CheckResult,
    DeletionPolicy, Hold, MaskedAttributes, PlanApprovalSpec, PlanKind, PlanRef, PolicyRule, RuleEffect,
    RuleResult, Standing, WorkspaceKey,
};
use ashlar_controller_model::{
    changes::change_set::parse,
    reporting::{
        contradiction::{Contradiction, ContradictionKind},
        time::status_time,
    },
    run::result::HeldLock,
    settings::inputs::InputError,
    states::state_conflict::{Conflict, Divergence},
};
use ashlar_policy::{Closure, Review, closure};
use jiff::Timestamp;
use serde_json::json;

use super::*;
use crate::{
    cluster::{
        dependencies::Blocker,
        gitops::intent::{Intent, SuccessorEvidence},
        watches::index::ObjectKey,
    },
    policy::{MatchedRule, Problem, checks::RequiredCheck},
    workspace::{
        decide::{decide, tests::pending},
        decision::{Decision, Idle},
        observation::{
            Correction, Failure, Freshness, LockWait, ObservedSource, OutputsCause, OutputsFailure,
        },
    },
};

const MANUAL_PAGE: &str = include_str!("../../../../../docs/why-a-plan-waits.md");

pub(crate) fn rule(observed: &mut Observation, effect: RuleEffect, inconclusive: bool) {
    observed.findings.rules.push(MatchedRule {
        result: RuleResult {
            policy: Some("p".to_owned()),
            rule: "r".to_owned(),
            effect,
            inconclusive,
            message: "Rule p/r matches.".to_owned(),
        },
        requirement: (effect == RuleEffect::RequireApproval).then(ApprovalRequirement::default),
        is_unconditional: false,
    });
}

/// Sets the plan's only check. If it passed, it did not see one value.
pub(crate) fn check(observed: &mut Observation, effect: RuleEffect, phase: CheckPhase) {
    let result = CheckResult {
        rule: "p/scan".to_owned(),
        masked: Some(MaskedAttributes {
            count: 1,
            attributes: vec!["a.b.acl".to_owned()],
        }),
        ..CheckResult::default()
    };
    let rule = PolicyRule {
        effect,
        ..PolicyRule::default()
    };
    observed.findings.checks = vec![RequiredCheck {
        rule,
        result: result.clone(),
    }];
    observed
        .findings
        .add_check_results(&[CheckResult { phase, ..result }]);
}

pub(crate) fn add_check_output(observed: &mut Observation) {
    observed.findings.checks[0].result.output = Some(PlanRef {
        name: "app-1".to_owned(),
        parts: 1,
        checksum: String::new(),
    });
}

/// Replaces the user's decision on the pending plan.
pub(crate) fn review(observed: &mut Observation, user: &str, decision: ApprovalDecision) {
    let reviews = &mut observed.findings.reviews;
    reviews.retain(|review| review.spec.approver != user);
    reviews.push(Review {
        name: user.to_owned(),
        created: observed.now,
        spec: PlanApprovalSpec {
            workspace: "app".to_owned(),
            digest: String::new(),
            inputs: None,
            pull_request: None,
            decision,
            approver: user.to_owned(),
            groups: Vec::new(),
            comment: None,
        },
        unverified: None,
    });
}

pub(crate) fn hold(observed: &mut Observation) {
    let hold = Hold {
        reason: "StateEdited".to_owned(),
        user: None,
        since: status_time(observed.now),
        changes: parse("create a.b"),
        earlier_requests: Vec::new(),
    };
    if let Some(plan) = &mut observed.plan {
        plan.held.push((hold, parse("create a.b")));
    }
}

pub(crate) fn close_window(observed: &mut Observation) {
    static CLOSURE: LazyLock<Closure> = LazyLock::new(|| {
        let window = json!({"name": "noon", "kind": "Allow", "schedule": "0 12 * * *", "duration": "1h"});
        let window: ApplyWindow = serde_json::from_value(window).unwrap();
        closure(&[window], pending().now).unwrap().unwrap()
    });
    observed
        .findings
        .closures
        .push(("spec.applyWindows".to_owned(), CLOSURE.clone()));
}

fn approve(observed: &mut Observation) {
    review(observed, "alice", ApprovalDecision::Approve);
}

fn destroy(observed: &mut Observation) {
    (observed.deleting, observed.deletion_policy) = (true, DeletionPolicy::Destroy);
    observed.plan.as_mut().unwrap().kind = PlanKind::Destroy;
}

fn problem(reason: Reason) -> Problem {
    Problem {
        reason,
        message: "It failed.".to_owned(),
    }
}

fn auto() -> Observation {
    let mut observed = pending();
    observed.approval.policy = ApprovalPolicy::Auto;
    observed
}

type Edit = fn(&mut Observation);

/// The rule, the reason and effect of its obstacle, how to produce it, and its remedy.
#[rustfmt::skip]
const CASES: &[(&str, Reason, Effect, Edit, Edit)] = &[
    ("namespace_move", Reason::Unreadable, Effect::Delay, |o| { destroy(o); o.state.awaits_move = true }, |o| o.state.awaits_move = false),
    ("protection", Reason::DeletionProtected, Effect::Deny, |o| { destroy(o); o.deletion_protection = true }, |o| o.deletion_protection = false),
    ("former_owner", Reason::Unreadable, Effect::Delay, |o| { destroy(o); o.state.is_owner_deleted = true }, |o| o.state.is_owner_deleted = false),
    ("suspension", Reason::Suspended, Effect::Delay, |o| o.suspended = true, |o| o.suspended = false),
    ("unreadable", Reason::Unreadable, Effect::Delay, |o| o.unreadable = Some("It failed.".to_owned()), |o| o.unreadable = None),
    ("unreadable", Reason::Unreadable, Effect::Delay, |o| o.inputs = None, restore_inputs),
    ("unreadable", Reason::AwaitingHandover, Effect::Delay, |o| (o.unreadable, o.state_owner) = (Some("It is owned.".to_owned()), Some("old".to_owned())), |o| (o.unreadable, o.state_owner) = (None, None)),
    ("conflict", Reason::StateConflict, Effect::Deny, |o| o.conflict = Some(Conflict { divergence: Divergence::OlderSerial, message: "It is older.".to_owned() }), |o| o.conflict = None),
    ("conflict", Reason::Unreadable, Effect::Deny, |o| o.conflict = Some(Conflict { divergence: Divergence::Missing, message: "It is missing.".to_owned() }), |o| o.conflict = None),
    ("cycle", Reason::DependencyCycle, Effect::Deny, |o| o.blocker = Some(Blocker::Cycle(vec![o.key.clone(); 2])), |o| o.blocker = None),
    ("apply_identity", Reason::InvalidConfiguration, Effect::Deny, |o| o.findings.lacks_two_person_rule = true, |o| o.findings.lacks_two_person_rule = false),
    ("apply_identity", Reason::ApplyIdentityMismatch, Effect::Deny, contradict, |o| o.requested = true),
    ("backoff", Reason::PlanFailed, Effect::Delay, |o| fail(o, Reason::PlanFailed), |o| o.requested = true),
    ("backoff", Reason::ApplyFailed, Effect::Delay, |o| fail(o, Reason::ApplyFailed), |o| o.now = later()),
    ("backoff", Reason::StateElsewhere, Effect::Deny, |o| fail(o, Reason::StateElsewhere), |o| o.inputs = Some(Ok("i2".to_owned()))),
    ("backoff", Reason::Cancelled, Effect::Deny, |o| fail(o, Reason::Cancelled), |o| o.requested = true),
    ("plan_only", Reason::PlanOnly, Effect::Deny, |o| o.mode = Mode::PlanOnly, |o| o.mode = Mode::Manage),
    ("policy_error", Reason::Unreadable, Effect::Delay, |o| o.findings.problems.push(problem(Reason::Unreadable)), |o| o.findings.problems.clear()),
    ("policy_error", Reason::PolicyInconclusive, Effect::Deny, |o| o.findings.problems.push(problem(Reason::PolicyInconclusive)), |o| o.findings.problems.clear()),
    ("denial", Reason::PolicyDenied, Effect::Deny, |o| rule(o, RuleEffect::Deny, false), |o| o.findings.rules.clear()),
    ("denial", Reason::PolicyInconclusive, Effect::Deny, |o| rule(o, RuleEffect::Deny, true), |o| o.findings.rules.clear()),
    ("rejection", Reason::ApprovalRejected, Effect::Deny, |o| review(o, "alice", ApprovalDecision::Reject), approve),
    ("checks", Reason::CheckPending, Effect::Delay, |o| { check(o, RuleEffect::Warn, CheckPhase::Pending); approve(o) }, |o| check(o, RuleEffect::Warn, CheckPhase::Inconclusive)),
    ("checks", Reason::CheckInconclusive, Effect::Deny, |o| { check(o, RuleEffect::Deny, CheckPhase::Inconclusive); approve(o) }, |o| check(o, RuleEffect::Deny, CheckPhase::Passed)),
    ("checks", Reason::CheckInconclusive, Effect::NeedsApproval, |o| check(o, RuleEffect::RequireApproval, CheckPhase::Inconclusive), approve),
    ("checks", Reason::CheckMaskedValues, Effect::NeedsApproval, |o| check(o, RuleEffect::Deny, CheckPhase::Passed), approve),
    ("uncertain", Reason::UncertainChanges, Effect::NeedsApproval, |o| o.state.uncertain = vec!["a.b".to_owned()], |o| o.state.uncertain.clear()),
    ("uncertain", Reason::UncertainChanges, Effect::Deny, |o| { destroy(o); o.plan.as_mut().unwrap().standing = Standing::Applied; o.state.uncertain = vec!["a.b".to_owned()] }, |o| o.state.uncertain.clear()),
    ("holds", Reason::ChangesHeld, Effect::NeedsApproval, hold, approve),
    ("holds", Reason::ChangesHeld, Effect::NeedsApproval, |o| { hold(o); o.plan.as_mut().unwrap().held[0].0.reason = "Cancelled".to_owned() }, |o| o.plan.as_mut().unwrap().held.clear()),
    ("unverified_source", Reason::SourceUnverified, Effect::NeedsApproval, |o| { delete(o); o.source = Some(ObservedSource { is_unverified: true, ..ObservedSource::default() }) }, approve),
    ("unconfirmed_merge", Reason::DeletionNotPreviewed, Effect::NeedsApproval, |o| { delete(o); o.findings.unconfirmed_merge = Some("It failed.".to_owned()) }, approve),
    ("switch_to_flux", Reason::SourceChanged, Effect::NeedsApproval, |o| { delete(o); o.is_new_to_flux = true }, approve),
    ("state_in_use", Reason::StateInUse, Effect::NeedsApproval, |o| { destroy(o); o.state_sharers.push("new".to_owned()) }, |o| o.state_sharers.clear()),
    ("state_in_use", Reason::StateInUse, Effect::NeedsApproval, |o| { destroy(o); (o.deleting, o.mode) = (false, Mode::Destroy); o.state_sharers.push("new".to_owned()) }, approve),
    ("state_in_use", Reason::StateInUse, Effect::NeedsApproval, |o| { destroy(o); o.unshared_dependents.push("other".to_owned()) }, |o| o.approval.safeguards = Some(ashlar_api::Safeguards::Disabled)),
    ("state_in_use", Reason::StateInUse, Effect::NeedsApproval, |o| { destroy(o); o.handed_over_dependents.push("team/tfstate-default-web".to_owned()) }, approve),
    ("still_desired", Reason::StillDesired, Effect::NeedsApproval, |o| { destroy(o); o.intent = Intent::Desired(SuccessorEvidence::ClaimedAgain) }, |o| o.intent = Intent::Removed),
    ("still_desired", Reason::Unreadable, Effect::Delay, |o| { destroy(o); o.intent = Intent::Failed("It failed.".to_owned()) }, |o| o.intent = Intent::NoEvidence),
    ("drift", Reason::DriftDetected, Effect::NeedsApproval, |o| o.correction = Correction::NeedsApproval, approve),
    ("drift", Reason::DriftDetected, Effect::NeedsApproval, |o| o.correction = Correction::Withheld, approve),
    ("approval_rules", Reason::PolicyRequiresApproval, Effect::NeedsApproval, |o| rule(o, RuleEffect::RequireApproval, false), approve),
    ("approval_rules", Reason::PolicyRequiresApproval, Effect::NeedsApproval, |o| rule(o, RuleEffect::Warn, true), approve),
    ("approval_rules", Reason::AutoRuleNotMet, Effect::NeedsApproval, |o| { rule(o, RuleEffect::Warn, true); o.findings.rules[0].result.policy = None }, approve),
    ("manual", Reason::ManualApproval, Effect::NeedsApproval, |o| o.approval.policy = ApprovalPolicy::Manual, approve),
    ("freeze", Reason::Frozen, Effect::Delay, |o| o.findings.freezes.push("p".to_owned()), |o| o.findings.freezes.clear()),
    ("window", Reason::AwaitingWindow, Effect::Delay, close_window, |o| o.findings.closures.clear()),
    ("dependencies", Reason::DependencyNotReady, Effect::Delay, |o| o.blocker = Some(Blocker::NotReady("It waits.".to_owned())), |o| o.blocker = None),
    ("dependencies", Reason::DependentsExist, Effect::Delay, |o| { destroy(o); o.dependents.push(WorkspaceKey::new("web", None, "team")) }, |o| o.dependents.clear()),
    ("inputs", Reason::InputMissing, Effect::Delay, |o| o.inputs = Some(Err(InputError::Missing("It is missing.".to_owned()))), restore_inputs),
    ("inputs", Reason::InvalidConfiguration, Effect::Deny, |o| o.inputs = Some(Err(InputError::Invalid("It is invalid.".to_owned()))), restore_inputs),
    ("inputs", Reason::SourceNotReady, Effect::Delay, |o| o.inputs = Some(Err(InputError::SourceNotReady("It waits.".to_owned()))), restore_inputs),
    ("inputs", Reason::SourceFailed, Effect::Delay, |o| o.inputs = Some(Err(InputError::SourceFailed("It failed.".to_owned()))), restore_inputs),
    ("replica", Reason::ReplicaLocked, Effect::Delay, |o| o.replica.other_writer = Some(problem(Reason::ReplicaLocked)), |o| o.replica.other_writer = None),
    ("replica", Reason::ReplicaConflict, Effect::Delay, |o| o.replica.other_writer = Some(problem(Reason::ReplicaConflict)), |o| o.replica.other_writer = None),
    ("replica", Reason::Progressing, Effect::Delay, restore, |o| o.awaits_comparison = false),
    ("replica", Reason::BackendFailed, Effect::Delay, |o| { restore(o); o.replica.error = Some("It failed.".to_owned()) }, |o| o.awaits_comparison = false),
    ("replica", Reason::ReplicaConflict, Effect::Delay, |o| { restore(o); o.replica.other_writer = Some(problem(Reason::ReplicaConflict)) }, |o| (o.awaits_comparison, o.replica.other_writer) = (false, None)),
    ("successor", Reason::Progressing, Effect::Delay, |o| { destroy(o); o.successor_deadline = Some(later()) }, |o| o.now = later()),
    ("successor", Reason::Progressing, Effect::Delay, |o| { destroy(o); o.intent = Intent::Behind { owner: ObjectKey::new("Application", "argocd", "new"), until: later() } }, |o| o.intent = Intent::Removed),
    ("release", Reason::Unreadable, Effect::Delay, |o| { (o.deleting, o.finalization) = (true, Some(Err("It failed.".to_owned()))) }, |o| o.finalization = None),
    ("release", Reason::Unreadable, Effect::Delay, |o| { (o.deleting, o.unread_rejections) = (true, Some("It failed.".to_owned())) }, |o| o.unread_rejections = None),
    ("outputs", Reason::OutputsFailed, Effect::Delay, |o| { o.plan.as_mut().unwrap().standing = Standing::Applied; o.outputs_error = Some(OutputsFailure { message: "It failed.".to_owned(), cause: OutputsCause::Request }) }, |o| o.outputs_error = None),
    ("unconfirmed", Reason::UpdateUnconfirmed, Effect::Deny, |o| { o.plan.as_mut().unwrap().standing = Standing::Applied; o.state.unconfirmed = vec!["a.b".to_owned()] }, |o| o.state.unconfirmed.clear()),
    ("lock", Reason::LockHeld, Effect::Delay, |o| o.lock = Some(LockWait { lock: Box::new(HeldLock { message: "It is locked.".to_owned(), ..HeldLock::default() }), until: later() }), |o| o.lock = None),
];

fn later() -> Timestamp {
    Timestamp::from_second(1500).unwrap()
}

fn fail(observed: &mut Observation, reason: Reason) {
    observed.failure = Some(Failure {
        reason,
        message: "It failed.".to_owned(),
        inputs: Some("i1".to_owned()),
        is_destroy_prevented: false,
        until: later(),
    });
}

fn contradict(observed: &mut Observation) {
    observed.contradiction = Some(Contradiction {
        readings: String::new(),
        kind: ContradictionKind::Objects,
        names: "a.b".to_owned(),
    });
}

fn delete(observed: &mut Observation) {
    observed.plan.as_mut().unwrap().deletes = true;
}

/// A restored Workspace whose plan is empty.
fn restore(observed: &mut Observation) {
    observed.plan.as_mut().unwrap().standing = Standing::Empty;
    observed.awaits_comparison = true;
}

fn restore_inputs(observed: &mut Observation) {
    observed.inputs = pending().inputs;
}

fn published(observed: &Observation) -> Vec<ashlar_api::Obstacle> {
    assess(observed).to_status(observed, decide(observed).obstacle())
}

fn proceeds(observed: &Observation) -> bool {
    let decision = decide(observed);
    decision.run_kind().is_some() || decision == Decision::Idle(Idle::InSync)
}

#[test]
fn each_obstacle_appears_alone_and_ends_with_its_remedy() {
    for (name, reason, effect, cause, remedy) in CASES {
        let mut observed = auto();
        cause(&mut observed);
        let finders = rules::TABLE
            .iter()
            .filter(|(_, find)| !find(&observed).is_empty());
        assert_eq!(
            Vec::from_iter(finders.map(|(name, _)| name)),
            [name],
            "{reason:?}"
        );
        let [obstacle] = &published(&observed)[..] else {
            panic!("{name}: {:?}", published(&observed))
        };
        assert_eq!(
            (&*obstacle.reason, obstacle.effect),
            (reason.as_str(), *effect),
            "{name}"
        );
        assert!(
            !obstacle.message.is_empty() && !obstacle.remedy.is_empty(),
            "{obstacle:?}"
        );
        assert!(
            obstacle
                .commands
                .iter()
                .all(|command| command.ends_with(" -n team") && command.contains(" app ")),
            "{obstacle:?}"
        );
        assert!(!proceeds(&observed), "{name}");
        remedy(&mut observed);
        assert_eq!(published(&observed), [], "{name}");
        assert!(proceeds(&observed), "{name}: {:?}", decide(&observed));
    }
}

#[test]
fn every_rule_has_a_case_and_a_row_in_the_manual() {
    let rows = MANUAL_PAGE
        .lines()
        .filter_map(|line| Some((line.split_once("<a id=\"")?.1.split('"').next()?, line)));
    let rows = Vec::from_iter(rows);
    let names = Vec::from_iter(rules::TABLE.iter().map(|(name, _)| *name));
    assert_eq!(Vec::from_iter(rows.iter().map(|(name, _)| *name)), names);
    for (name, row) in rows {
        let cases = Vec::from_iter(CASES.iter().filter(|case| case.0 == name));
        assert!(!cases.is_empty(), "{name}");
        for (_, reason, effect, ..) in cases {
            assert!(
                row.contains(&format!("`{reason:?}`")) && row.contains(&format!("`{effect:?}`")),
                "{row}: {reason:?} {effect:?}"
            );
        }
    }
}

#[test]
fn each_command_in_a_text_names_its_workspace_and_namespace() {
    for (name, _, _, cause, _) in CASES {
        let mut observed = auto();
        cause(&mut observed);
        let assessment = assess(&observed);
        let texts = assessment.obstacles.iter().map(Obstacle::text);
        for text in texts.chain([assessment.approvals.instruction.clone()]) {
            let quoted = text.split('`').skip(1).step_by(2);
            for command in quoted.filter(|span| span.starts_with("kubectl")) {
                let has_name = command.contains(" app ") || !command.starts_with("kubectl ashlar");
                assert!(has_name && command.ends_with(" -n team"), "{name}: {command}");
            }
        }
    }
}

#[test]
fn only_an_obstacle_that_needs_approval_ends_with_one() {
    for (name, _, effect, cause, _) in CASES {
        let mut observed = auto();
        cause(&mut observed);
        review(&mut observed, "carol", ApprovalDecision::Approve);
        assert_eq!(proceeds(&observed), *effect == Effect::NeedsApproval, "{name}");
    }
}

#[test]
fn no_command_approves_a_denied_plan_or_one_with_uncertain_changes() {
    let causes: [Edit; 2] = [
        |observed| rule(observed, RuleEffect::Deny, false),
        |observed| observed.state.uncertain = vec!["a.b".to_owned()],
    ];
    for cause in causes {
        let mut observed = pending();
        cause(&mut observed);
        let obstacles = published(&observed);
        assert_eq!(obstacles[1].reason, "ManualApproval");
        assert!(
            obstacles
                .iter()
                .flat_map(|obstacle| &obstacle.commands)
                .all(|command| !command.contains("approve"))
        );
    }
}

#[test]
fn an_uncertain_change_has_two_complete_commands() {
    let mut observed = auto();
    observed.state.uncertain = vec![r#"kiln_pot.broker["b"]"#.to_owned()];
    assert_eq!(
        published(&observed)[0].commands,
        [
            r#"kubectl ashlar resolve app 'kiln_pot.broker["b"]' --import '<ID>' -n team"#,
            r#"kubectl ashlar resolve app 'kiln_pot.broker["b"]' --absent -n team"#,
        ]
    );
}

#[test]
fn approvers_learn_that_they_cannot_withdraw_another_users_rejection() {
    let mut observed = pending();
    review(&mut observed, "bob", ApprovalDecision::Reject);
    assert!(
        published(&observed)[1]
            .remedy
            .contains("another user's rejection")
    );
}

#[test]
fn an_invalid_window_is_corrected_by_its_owner() {
    use ashlar_api::Remover::{Administrator, Editor};
    for (is_in_spec, remover) in [(true, Editor), (false, Administrator)] {
        let mut observed = auto();
        let problem = Problem::new(Reason::PolicyInconclusive, "It is invalid.");
        if is_in_spec {
            observed.findings.spec_problem = Some(problem);
        } else {
            observed.findings.problems.push(problem);
        }
        assert_eq!(published(&observed)[0].removed_by, remover);
    }
}

#[test]
fn no_command_ends_the_hold_of_a_cancellation() {
    for (reason, has_hold, has_command) in [
        (Reason::Cancelled, true, false),
        (Reason::PlanFailed, true, false),
        (Reason::PlanFailed, false, true),
    ] {
        let mut observed = auto();
        fail(&mut observed, reason);
        observed.has_cancelled_hold = has_hold;
        let obstacle = published(&observed).remove(0);
        assert_eq!(obstacle.commands.len(), usize::from(has_command), "{obstacle:?}");
        assert_eq!(obstacle.remedy.contains("ends the hold"), has_hold);
    }
}

#[test]
fn a_failed_poll_is_listed_but_stops_nothing() {
    let mut observed = auto();
    observed.source = Some(ObservedSource {
        error: Some(InputError::SourceFailed("The token has expired.".to_owned())),
        retry_at: Some(later()),
        ..ObservedSource::default()
    });
    assert!(proceeds(&observed));
    observed.plan.as_mut().unwrap().standing = Standing::Applied;
    assert_eq!(decide(&observed), Decision::Idle(Idle::InSync));
    assert_eq!(published(&observed)[0].message, "The token has expired.");
}

#[test]
fn a_first_fetch_is_not_a_failure() {
    let mut observed = auto();
    let error = InputError::SourceFailed("It is not fetched.".to_owned());
    observed.inputs = Some(Err(error.clone()));
    observed.source = Some(ObservedSource {
        freshness: Freshness::Outdated,
        error: Some(error),
        ..ObservedSource::default()
    });
    assert!(matches!(decide(&observed), Decision::Fetch(_)));
    let obstacle = published(&observed).remove(0);
    assert_eq!(
        (&*obstacle.reason, obstacle.removed_by),
        ("Fetching", ashlar_api::Remover::Operator)
    );
    assert_eq!(assess(&observed).delays(&observed), [""; 0]);
}

#[test]
fn a_lock_is_listed_only_while_it_stops_the_next_step() {
    let mut observed = pending();
    observed.lock = Some(LockWait {
        lock: Box::default(),
        until: later(),
    });
    assert_eq!(published(&observed), published(&pending()));
    assert_eq!(assess(&observed).delays(&observed), [""; 0]);
    approve(&mut observed);
    assert_eq!(published(&observed)[0].reason, "LockHeld");
}

#[test]
fn each_requirement_reports_its_own_progress_until_it_is_met() {
    let mut observed = pending();
    observed.approval.require = Some(ApprovalRequirement {
        count: 3,
        ..ApprovalRequirement::default()
    });
    rule(&mut observed, RuleEffect::RequireApproval, false);
    let counts = |observed: &Observation| {
        let progress = published(observed)
            .into_iter()
            .filter_map(|obstacle| obstacle.approvals);
        Vec::from_iter(progress.map(|progress| (progress.present, progress.required)))
    };
    assert_eq!(counts(&observed), [(0, 1), (0, 3)]);
    approve(&mut observed);
    assert_eq!(counts(&observed), [(1, 3)]);
}

#[test]
fn a_terminating_namespace_gets_only_a_remedy_that_the_rules_accept() {
    let mut observed = pending();
    destroy(&mut observed);
    observed.is_namespace_terminating = true;
    assert!(
        published(&observed)[0].commands[0]
            .contains(r#"'{"spec":{"approval":{"approvedPlan":"sha256:aa"}}}'"#)
    );
    rule(&mut observed, RuleEffect::RequireApproval, false);
    for obstacle in published(&observed) {
        assert!(
            obstacle.commands.is_empty() && obstacle.remedy.contains("Retain"),
            "{obstacle:?}"
        );
    }
}

#[test]
fn a_denial_by_a_check_refers_to_its_output_if_there_is_any() {
    let mut observed = auto();
    check(&mut observed, RuleEffect::Deny, CheckPhase::Matched);
    let denial = published(&observed).remove(0);
    assert!(
        denial
            .remedy
            .ends_with("PlanPolicy. The denial comes from a check.")
    );
    assert!(denial.commands.is_empty());
    add_check_output(&mut observed);
    assert_eq!(published(&observed)[0].commands, [observed.command("plan", &[])]);
}

#[test]
fn a_check_that_blocks_the_deletion_of_a_namespace_suggests_retaining() {
    for phase in [CheckPhase::Matched, CheckPhase::Inconclusive, CheckPhase::Passed] {
        let mut observed = auto();
        destroy(&mut observed);
        observed.is_namespace_terminating = true;
        check(&mut observed, RuleEffect::Deny, phase);
        let remedy = published(&observed).remove(0).remedy;
        assert!(remedy.contains("deletionPolicy to Retain"), "{remedy}");
    }
}

#[test]
fn a_workspace_that_is_up_to_date_has_no_obstacle_during_a_freeze() {
    let mut observed = auto();
    observed.findings.freezes.push("p".to_owned());
    observed.plan.as_mut().unwrap().standing = Standing::Applied;
    assert_eq!(published(&observed), []);
}

#[test]
fn the_delays_include_the_replica_and_the_successor() {
    let mut observed = pending();
    destroy(&mut observed);
    observed.replica.other_writer = Some(problem(Reason::ReplicaLocked));
    observed.successor_deadline = Some(later());
    assert_eq!(assess(&observed).delays(&observed).len(), 2);
}

#[test]
fn only_deletions_in_the_first_plan_from_a_flux_source_need_approval() {
    use ashlar_api::Safeguards::{Disabled, Enabled};
    for (is_new, safeguards, deletes, waits) in [
        (true, Enabled, true, true),
        (true, Enabled, false, false),
        (true, Disabled, true, false),
        (false, Enabled, true, false),
    ] {
        let mut observed = auto();
        (observed.is_new_to_flux, observed.approval.safeguards) = (is_new, Some(safeguards));
        observed.plan.as_mut().unwrap().deletes = deletes;
        assert_eq!(proceeds(&observed), !waits, "{is_new} {safeguards:?} {deletes}");
    }
}
