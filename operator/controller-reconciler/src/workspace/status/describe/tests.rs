//! The conditions for each decision, and for sequences of decisions.

use ashlar_api::{
    ApprovalDecision, ApprovalPolicy, ApprovalRequirement, ApprovalState, FailureStatus, RuleEffect,
    SourceStatus,
};
use ashlar_controller_model::{run::result::HeldLock, settings::inputs::InputError};
use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;

use super::*;
use crate::workspace::{
    decide::{decide, tests::pending},
    observation::{Failure, LockWait, ObservedSource, task::PlanFrom},
    obstacles::tests::{review, rule},
    status::conditions::{READY, RECONCILING, STALLED},
    tests::plan,
};

fn status(standing: Standing) -> WorkspaceStatus {
    let plan = plan("sha256:aa", standing);
    WorkspaceStatus {
        plan: Some(plan),
        ..WorkspaceStatus::default()
    }
}

fn failed(reason: &str) -> WorkspaceStatus {
    let failure = FailureStatus {
        reason: reason.to_owned(),
        message: "It failed.".to_owned(),
        inputs: "i1".to_owned(),
    };
    WorkspaceStatus {
        last_failure: Some(failure),
        ..WorkspaceStatus::default()
    }
}

/// `Ready=False/AwaitingApproval AwaitingApproval=True/…`, in the order Ready, Reconciling, Stalled, others by name.
fn summary(status: &WorkspaceStatus) -> String {
    let rank = |kind: &str| {
        [READY, RECONCILING, STALLED]
            .iter()
            .position(|known| *known == kind)
            .unwrap_or(3)
    };
    let mut all: Vec<&Condition> = status.conditions.iter().collect();
    all.sort_by_key(|condition| (rank(&condition.type_), condition.type_.clone()));
    let texts: Vec<String> = all
        .iter()
        .map(|condition| format!("{}={}/{}", condition.type_, condition.status, condition.reason))
        .collect();
    texts.join(" ")
}

fn backoff(observed: &mut Observation, reason: Reason, message: &str) {
    observed.failure = Some(Failure {
        reason,
        message: message.to_owned(),
        inputs: Some("i1".to_owned()),
        is_destroy_prevented: false,
        until: Timestamp::MAX,
    });
}

#[track_caller]
fn check(status: WorkspaceStatus, decision: Decision, want: &str) {
    check_observed(status, &pending(), decision, want);
}

/// Checks the decision that follows from an edit of the pending observation.
#[track_caller]
fn check_wait(status: WorkspaceStatus, edit: impl Fn(&mut Observation), want: &str) {
    let mut observed = pending();
    edit(&mut observed);
    check_observed(status, &observed, decide(&observed), want);
}

#[track_caller]
fn check_observed(mut status: WorkspaceStatus, observed: &Observation, decision: Decision, want: &str) {
    describe(&mut status, observed, &decision, 1);
    assert_eq!(summary(&status), want);
    // kstatus forbids these combinations.
    let is = |kind: &str, value: &str| {
        status
            .conditions
            .iter()
            .any(|known| known.type_ == kind && known.status == value)
    };
    assert!(!(is(READY, "True") && is(RECONCILING, "True")));
    assert!(!(is(STALLED, "True") && is(RECONCILING, "True")));
    // The same decision must give the same status, or every write would trigger another.
    let once = status.clone();
    describe(&mut status, observed, &decision, 1);
    assert_eq!(status, once);
}

#[test]
fn every_message_about_a_partial_plan_says_so() {
    let message = |standing: Standing, kind: PlanKind, partial: bool, decision: Decision| {
        let mut status = status(standing);
        let plan = status.plan.as_mut().unwrap();
        (plan.kind, plan.partial) = (kind, partial);
        describe(&mut status, &pending(), &decision, 1);
        let of = |kind: &str| {
            let found = status.conditions.iter().find(|condition| condition.type_ == kind);
            found.unwrap().message.clone()
        };
        [of(READY), of(PLANNED)]
    };
    let waiting = decide(&pending());
    let cases = [
        (Standing::Pending, PlanKind::Apply, waiting.clone()),
        (Standing::Pending, PlanKind::Refresh, waiting),
        (Standing::Pending, PlanKind::Apply, Decision::Idle(Idle::PlanOnly)),
        (Standing::Applied, PlanKind::Apply, Decision::Idle(Idle::InSync)),
        (Standing::Empty, PlanKind::Apply, Decision::Idle(Idle::InSync)),
        (
            Standing::Applied,
            PlanKind::Destroy,
            Decision::Idle(Idle::Destroyed),
        ),
        (Standing::Empty, PlanKind::Refresh, Decision::Idle(Idle::Observed)),
    ];
    for (standing, kind, decision) in cases {
        for text in message(standing, kind, true, decision.clone()) {
            assert!(text.contains("partial plan"), "{decision:?} {text}");
        }
        for text in message(standing, kind, false, decision.clone()) {
            assert!(!text.contains("partial"), "{decision:?} {text}");
        }
    }
}

#[test]
fn each_decision_sets_its_conditions() {
    use Standing::{Applied, Empty, Pending};
    let waiting = |refused: Option<&'static str>| {
        move |observed: &mut Observation| observed.approval.approved_plan = refused.map(str::to_owned)
    };
    check_wait(
        status(Pending),
        waiting(None),
        "Ready=False/AwaitingApproval AwaitingApproval=True/ManualApproval Planned=True/ChangesPending",
    );
    check_wait(
        status(Pending),
        waiting(Some("sha256:bb")),
        "Ready=False/AwaitingApproval AwaitingApproval=True/DigestRefused Planned=True/ChangesPending",
    );
    check(
        status(Empty),
        Decision::Idle(Idle::InSync),
        "Ready=True/NoChanges Planned=True/NoChanges",
    );
    check(
        status(Empty),
        Decision::Idle(Idle::Observed),
        "Ready=True/Observed Planned=True/NoChanges",
    );
    let applied = WorkspaceStatus {
        last_applied_plan: Some("sha256:aa".to_owned()),
        ..status(Applied)
    };
    check(
        applied,
        Decision::Idle(Idle::InSync),
        "Ready=True/Applied Applied=True/Succeeded Planned=True/NoChanges",
    );
    check(
        status(Pending),
        Decision::Apply {
            kind: PlanKind::Apply,
            digest: "sha256:aa".to_owned(),
        },
        "Ready=Unknown/Applying Reconciling=True/Progressing Planned=True/ChangesPending",
    );
    let plan = Decision::Plan {
        kind: PlanKind::Apply,
        cause: Cause::NeverPlanned,
        from: PlanFrom::Spec,
    };
    check(
        WorkspaceStatus::default(),
        plan,
        "Ready=Unknown/Planning Reconciling=True/Progressing",
    );
    let wait = |reason| move |observed: &mut Observation| backoff(observed, reason, "It failed.");
    check_wait(
        failed("PlanFailed"),
        wait(Reason::PlanFailed),
        "Ready=False/PlanFailed Reconciling=True/ProgressingWithRetry Planned=False/PlanFailed",
    );
    check_wait(
        failed("ApplyFailed"),
        wait(Reason::ApplyFailed),
        "Ready=False/ApplyFailed Reconciling=True/ProgressingWithRetry Applied=False/ApplyFailed",
    );
    check_wait(
        failed("InvalidConfiguration"),
        wait(Reason::InvalidConfiguration),
        "Ready=False/InvalidConfiguration Stalled=True/InvalidConfiguration Planned=False/InvalidConfiguration",
    );
    let missing =
        |observed: &mut Observation| observed.inputs = Some(Err(InputError::Missing("Secret x".to_owned())));
    check_wait(
        WorkspaceStatus::default(),
        missing,
        "Ready=False/InputMissing Reconciling=True/ProgressingWithRetry",
    );
    let uncertain = |observed: &mut Observation| {
        observed.approval.policy = ApprovalPolicy::Auto;
        observed.state.uncertain = vec!["a.b".to_owned()];
    };
    check_wait(
        status(Pending),
        uncertain,
        "Ready=False/UncertainChanges Planned=True/ChangesPending",
    );
    let lock = LockWait {
        lock: Box::new(HeldLock {
            by_replica: false,
            ..HeldLock::default()
        }),
        until: Timestamp::MAX,
    };
    let locked = |observed: &mut Observation| (observed.plan, observed.lock) = (None, Some(lock.clone()));
    check_wait(
        WorkspaceStatus::default(),
        locked,
        "Ready=False/LockHeld Reconciling=True/ProgressingWithRetry",
    );
}

#[test]
fn a_periodic_plan_changes_no_condition() {
    let mut status = status(Standing::Empty);
    describe(&mut status, &pending(), &Decision::Idle(Idle::InSync), 1);
    let before = status.clone();
    let mut observed = pending();
    observed.now = Timestamp::from_second(9000).unwrap();
    observed.run = Some(RunKind::Plan(PlanKind::Apply, Cause::Interval));
    let plan = Decision::Plan {
        kind: PlanKind::Apply,
        cause: Cause::Interval,
        from: PlanFrom::Spec,
    };
    for decision in [plan, Decision::Watch(observed.run.unwrap())] {
        describe(&mut status, &observed, &decision, 1);
        assert_eq!(status, before);
    }
}

#[test]
fn only_an_applied_or_empty_plan_ends_the_failure_of_an_apply() {
    let mut status = failed("ApplyFailed");
    describe(
        &mut status,
        &pending(),
        &Decision::Watch(RunKind::Plan(PlanKind::Apply, Cause::StateChanged)),
        1,
    );
    status.last_failure = None;
    let waiting = decide(&pending());
    for (latest, is_failed) in [
        (Some((PlanKind::Apply, Standing::Pending)), true),
        (None, true),
        (Some((PlanKind::Operation, Standing::Applied)), true),
        (Some((PlanKind::Apply, Standing::Empty)), false),
    ] {
        status.plan = latest.map(|(kind, standing)| ashlar_api::PlanStatus {
            kind,
            ..plan("sha256:aa", standing)
        });
        describe(&mut status, &pending(), &waiting, 1);
        assert_eq!(
            summary(&status).contains("Applied=False/ApplyFailed"),
            is_failed,
            "{latest:?}"
        );
    }
}

#[track_caller]
fn check_source(decision: Decision, inputs: Result<&str, InputError>, failing: Option<&str>, want: &str) {
    let mut observed = pending();
    observed.source = Some(ObservedSource {
        error: inputs
            .clone()
            .err()
            .or(failing.map(|message| InputError::SourceFailed(message.to_owned()))),
        ..ObservedSource::default()
    });
    observed.inputs = Some(inputs.map(str::to_owned));
    let mut status = status(Standing::Applied);
    status.source = Some(SourceStatus {
        revision: Some("main@sha1:1".to_owned()),
        ..SourceStatus::default()
    });
    describe(&mut status, &observed, &decision, 1);
    assert_eq!(summary(&status), want);
    let once = status.clone();
    describe(&mut status, &observed, &decision, 1);
    assert_eq!(status, once);
    // A periodic poll changes nothing.
    for quiet in [
        Decision::Watch(RunKind::Fetch(PlanKind::Apply)),
        Decision::Fetch(PlanKind::Apply),
    ] {
        if observed.inputs_digest().is_some() {
            describe(&mut status, &observed, &quiet, 1);
            assert_eq!(status.conditions, once.conditions);
        }
    }
    // A new generation must not appear ready.
    describe(
        &mut status,
        &observed,
        &Decision::Watch(RunKind::Fetch(PlanKind::Apply)),
        2,
    );
    assert!(summary(&status).starts_with("Ready=Unknown/Fetching Reconciling=True/Progressing"));
}

#[test]
fn source_ready_reports_the_last_fetch() {
    let rest = || Decision::Idle(Idle::InSync);
    let done = "Ready=True/Applied Planned=True/NoChanges";
    check_source(
        rest(),
        Ok("i1"),
        None,
        &format!("{done} SourceReady=True/Succeeded"),
    );
    // A failed poll does not affect Ready.
    check_source(
        rest(),
        Ok("i1"),
        Some("It cannot be reached."),
        &format!("{done} SourceReady=False/SourceFailed"),
    );
    let error = InputError::SourceNotReady("There is none.".to_owned());
    let mut observed = pending();
    observed.inputs = Some(Err(error.clone()));
    check_source(
        decide(&observed),
        Err(error),
        None,
        "Ready=False/SourceNotReady Reconciling=True/ProgressingWithRetry Planned=True/NoChanges SourceReady=False/SourceNotReady",
    );
}

#[test]
fn a_blocked_destroy_has_the_retain_advice_whatever_the_error_says() {
    let mut observed = pending();
    observed.deleting = true;
    observed.deletion_policy = DeletionPolicy::Destroy;
    let message = "RetainUntilDate has not passed.";
    let mut status = failed("ApplyFailed");
    status.last_failure.as_mut().unwrap().message = message.to_owned();
    backoff(&mut observed, Reason::ApplyFailed, message);
    describe(&mut status, &observed, &decide(&observed), 1);
    let ready = status
        .conditions
        .iter()
        .find(|condition| condition.type_ == READY);
    assert!(ready.unwrap().message.ends_with(RETAIN_ADVICE));
}

/// The status after the decision for `observed`.
fn described(mut status: WorkspaceStatus, observed: &Observation) -> WorkspaceStatus {
    describe(&mut status, observed, &decide(observed), 1);
    status
}

fn ready_message(observed: &Observation) -> String {
    let conditions = described(status(Standing::Pending), observed).conditions;
    let ready = conditions.into_iter().find(|condition| condition.type_ == READY);
    ready.unwrap().message
}

#[test]
fn a_rule_remains_the_reason_while_only_the_spec_requires_more_approvals() {
    let mut observed = pending();
    observed.approval.require = Some(ApprovalRequirement {
        count: 2,
        ..ApprovalRequirement::default()
    });
    rule(&mut observed, RuleEffect::RequireApproval, false);
    review(&mut observed, "alice", ApprovalDecision::Approve);
    let summary = summary(&described(status(Standing::Pending), &observed));
    assert!(
        summary.contains("AwaitingApproval=True/PolicyRequiresApproval"),
        "{summary}"
    );
}

#[test]
fn an_empty_destroy_plan_needs_no_approval_although_a_change_is_uncertain() {
    let mut observed = pending();
    (observed.deleting, observed.deletion_policy) = (true, DeletionPolicy::Destroy);
    observed.state.uncertain = vec!["a.b".to_owned()];
    let plan = observed.plan.as_mut().unwrap();
    (plan.kind, plan.standing) = (PlanKind::Destroy, Standing::Empty);
    assert!(decide(&observed).waits_for(Reason::UncertainChanges));
    let approval = described(status(Standing::Empty), &observed).approval;
    assert_eq!(approval, Some(ApprovalState::NotRequired.into()));
}

#[test]
fn the_commands_in_conditions_name_the_workspace() {
    let mut observed = pending();
    assert!(ready_message(&observed).contains("`kubectl ashlar approve app -n team`"));
    observed.state.uncertain = vec!["a.b".to_owned()];
    assert!(ready_message(&observed).contains("`kubectl ashlar explain app -n team`"));
}

#[test]
fn unreadable_outputs_are_not_reported_as_a_wrong_reference() {
    let workspace = crate::cluster::watches::index::ObjectKey::new("Workspace", "team", "net");
    let unreadable = InputError::UnreadableOutputs {
        workspace: Box::new(workspace.clone()),
        message: "It failed.".to_owned(),
    };
    let absent = InputError::missing_from(workspace, "It failed.".to_owned());

    for (error, has_advice) in [(unreadable, false), (absent, true)] {
        let mut observed = pending();
        observed.inputs = Some(Err(error));
        let message = ready_message(&observed);
        assert_eq!(message.contains("correct the reference"), has_advice, "{message}");
    }
}
