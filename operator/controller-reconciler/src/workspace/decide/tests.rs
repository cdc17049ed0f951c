//! Each case modifies the observation of a healthy Workspace and checks the decision.

use ashlar_api::{Approval, ApprovalPolicy, Basis, DeletionPolicy, Mode, Reason, Standing, WorkspaceKey};
use ashlar_controller_model::{
    run::{request::Cause, result::HeldLock},
    settings::inputs::InputError,
};
use jiff::Timestamp;

use super::*;
use crate::workspace::observation::{task::PlanFrom, *};

mod fleet;
mod priority;
mod safety;
mod sources;

const DIGEST: &str = "sha256:aa";

fn at(second: i64) -> Timestamp {
    Timestamp::from_second(second).unwrap()
}

/// A Workspace whose plan is waiting for approval.
pub(crate) fn pending() -> Observation {
    Observation {
        key: WorkspaceKey::new("app", None, "team"),
        pull_request: None,
        now: at(1000),
        generation: 1,
        deleting: false,
        has_finalizer: true,
        deletion_policy: DeletionPolicy::Retain,
        is_handed_over: false,
        is_namespace_terminating: false,
        deletion_protection: false,
        suspended: false,
        suspension: None,
        mode: Mode::Manage,
        approval: Approval::default(),
        findings: Default::default(),
        run: None,
        is_run_outdated: false,
        store_holds_at: None,
        finalization: None,
        draining: false,
        inputs: Some(Ok("i1".to_owned())),
        source: None,
        state: ObservedState {
            lineage: "l".to_owned(),
            serial: 3,
            entry_count: 2,
            has_managed_resources: true,
            has_provider_objects: true,
            begun_plan: None,
            uncertain: Vec::new(),
            unconfirmed: Vec::new(),
            foreign: false,
            is_owner_deleted: false,
            awaits_move: false,
            needs_reencryption: false,
        },
        unreadable: None,
        state_owner: None,
        awaited_prune: None,
        conflict: None,
        plan: Some(ObservedPlan {
            digest: DIGEST.to_owned(),
            kind: PlanKind::Apply,
            standing: Standing::Pending,
            basis: Basis {
                inputs: "i1".to_owned(),
                references: None,
                lineage: "l".to_owned(),
                serial: 3,
                begun_plan: None,
            },
            partial: false,
            invokes: false,
            defers: false,
            has_outdated_drift: false,
            has_outdated_references: false,
            deletes: false,
            reverts_ignored_drift: false,
            held: Vec::new(),
            has_unlimited_holds: false,
        }),
        last_applied: None,
        failure: None,
        due: None,
        requested: false,
        lock: None,
        consumed_approvals: vec!["sha256:spent".to_owned()],
        settled: Vec::new(),
        operation: None,
        is_cancelled: false,
        has_cancelled_hold: false,
        unread_rejections: None,
        contradiction: None,
        continues: Vec::new(),
        correction: Correction::Allowed,
        revision: None,
        is_trial: false,
        is_new_to_flux: false,
        detects_drift: false,
        blocker: None,
        dependents: Vec::new(),
        handed_over_dependents: Vec::new(),
        unshared_dependents: Vec::new(),
        state_sharers: Vec::new(),
        has_unplanned_dependencies: false,
        has_unreadable_outputs: false,
        successor: None,
        successor_deadline: None,
        intent: Default::default(),
        sync_wait: Default::default(),
        outputs_error: None,
        awaits_comparison: false,
        has_unfinished_cutover: false,
        misconfiguration: None,
        replica: ObservedReplica::default(),
    }
}

fn standing(standing: Standing) -> impl Fn(&mut Observation) {
    move |observed| {
        observed.due = Some(at(2000));
        observed.plan.as_mut().unwrap().standing = standing;
    }
}

fn destroying(observed: &mut Observation) {
    observed.deleting = true;
    observed.deletion_policy = DeletionPolicy::Destroy;
    observed.plan.as_mut().unwrap().kind = PlanKind::Destroy;
}

fn failed(reason: Reason) -> impl Fn(&mut Observation) {
    move |observed| {
        observed.plan = None;
        observed.failure = Some(Failure {
            message: "It failed.".to_owned(),
            inputs: Some("i1".to_owned()),
            reason,
            is_destroy_prevented: false,
            until: at(1500),
        });
    }
}

fn uncertain(observed: &mut Observation) {
    observed.state.uncertain = vec!["a.b".to_owned(), "c.d".to_owned()];
}

fn busy(observed: &mut Observation) {
    observed.lock = Some(LockWait {
        lock: Box::new(HeldLock {
            by_replica: true,
            ..HeldLock::default()
        }),
        until: at(1005),
    });
}

/// A decision, or the reason of the obstacle that it waits for.
#[derive(Clone, Debug, PartialEq)]
enum Expected {
    Decision(Decision),
    Wait(Reason),
    /// Holds the approval in the spec that names another plan.
    Approval(Option<String>),
}

impl From<Decision> for Expected {
    fn from(decision: Decision) -> Self {
        Self::Decision(decision)
    }
}

#[track_caller]
fn check(changes: &[&dyn Fn(&mut Observation)], want: impl Into<Expected>) {
    let mut observed = pending();
    for change in changes {
        change(&mut observed);
    }
    let assessment = assess(&observed);
    let is_manual = assessment
        .at_gate()
        .is_some_and(|obstacle| obstacle.reason == Reason::ManualApproval);
    let got = match decide(&observed) {
        Decision::Wait(obstacle) if obstacle.awaits_approval() && is_manual => {
            Expected::Approval(assessment.approvals.refused)
        }
        Decision::Wait(obstacle) => Expected::Wait(obstacle.reason),
        decision => decision.into(),
    };
    assert_eq!(got, want.into());
}

fn plan(kind: PlanKind, cause: Cause) -> Decision {
    Decision::Plan {
        kind,
        cause,
        from: PlanFrom::Spec,
    }
}

fn waiting(refused: Option<&str>) -> Expected {
    Expected::Approval(refused.map(str::to_owned))
}

fn apply() -> Decision {
    apply_of(PlanKind::Apply)
}

fn apply_of(kind: PlanKind) -> Decision {
    Decision::Apply {
        kind,
        digest: DIGEST.to_owned(),
    }
}

fn approve(observed: &mut Observation) {
    observed.approval.approved_plan = Some(DIGEST.to_owned());
}

fn auto(observed: &mut Observation) {
    observed.approval.policy = ApprovalPolicy::Auto;
}

type Change<'a> = &'a dyn Fn(&mut Observation);

#[test]
fn only_the_exact_digest_approves_a_plan() {
    check(&[], waiting(None));
    check(&[&approve], apply());
    check(&[&auto], apply());
    for other in ["sha256:ab", "sha256:a", "", "SHA256:AA"] {
        check(
            &[&|observed: &mut Observation| observed.approval.approved_plan = Some(other.to_owned())],
            waiting(Some(other)),
        );
    }
    check(
        &[&approve, &|observed: &mut Observation| {
            observed.mode = Mode::PlanOnly
        }],
        Decision::Idle(Idle::PlanOnly),
    );
}

#[test]
fn a_stale_plan_is_never_applied() {
    let cases: [(Change<'_>, Cause); 6] = [
        (
            &|observed: &mut Observation| observed.plan = None,
            Cause::NeverPlanned,
        ),
        (
            &|observed: &mut Observation| observed.inputs = Some(Ok("i2".to_owned())),
            Cause::InputsChanged,
        ),
        (
            &|observed: &mut Observation| observed.state.serial = 4,
            Cause::StateChanged,
        ),
        (
            &|observed: &mut Observation| observed.state.lineage = "m".to_owned(),
            Cause::StateChanged,
        ),
        // The apply has started, so the approval is consumed.
        (
            &|observed: &mut Observation| observed.state.begun_plan = Some(DIGEST.to_owned()),
            Cause::StateChanged,
        ),
        (
            &|observed: &mut Observation| observed.plan.as_mut().unwrap().kind = PlanKind::Destroy,
            Cause::ModeChanged,
        ),
    ];
    for (change, cause) in cases {
        for open in [&approve as &dyn Fn(&mut Observation), &auto] {
            check(&[open, change], plan(PlanKind::Apply, cause));
        }
    }
    check(
        &[&auto, &|observed: &mut Observation| observed.mode = Mode::Destroy],
        plan(PlanKind::Destroy, Cause::ModeChanged),
    );
}

#[test]
fn observe_mode_records_drift_through_the_gate() {
    let observing = |observed: &mut Observation| observed.mode = Mode::Observe;
    let refreshed = |observed: &mut Observation| {
        observed.mode = Mode::Observe;
        observed.plan.as_mut().unwrap().kind = PlanKind::Refresh;
    };
    // A plan from Manage mode is not applied in Observe mode.
    check(&[&auto, &observing], plan(PlanKind::Refresh, Cause::ModeChanged));
    check(&[&refreshed], waiting(None));
    check(&[&refreshed, &approve], apply_of(PlanKind::Refresh));
    check(&[&refreshed, &auto], apply_of(PlanKind::Refresh));
    for done in [Standing::Empty, Standing::Applied] {
        check(&[&refreshed, &standing(done)], Decision::Idle(Idle::Observed));
        let late = |observed: &mut Observation| observed.due = Some(at(900));
        check(
            &[&refreshed, &standing(done), &late],
            plan(PlanKind::Refresh, Cause::Interval),
        );
    }
    // The reverse is also true.
    check(
        &[&auto, &refreshed, &|observed: &mut Observation| {
            observed.mode = Mode::Manage
        }],
        plan(PlanKind::Apply, Cause::ModeChanged),
    );
    check(
        &[&refreshed, &|observed: &mut Observation| {
            observed.deleting = true;
            observed.run = Some(RunKind::Plan(PlanKind::Refresh, Cause::Interval));
        }],
        Decision::Cancel(RunKind::Plan(PlanKind::Refresh, Cause::Interval)),
    );
}

#[test]
fn a_targeted_destroy_does_not_complete_a_deletion() {
    let partial = |observed: &mut Observation| observed.plan.as_mut().unwrap().partial = true;
    let wanted = |observed: &mut Observation| {
        observed.mode = Mode::Destroy;
        observed.plan.as_mut().unwrap().kind = PlanKind::Destroy;
    };
    let done = standing(Standing::Applied);
    check(&[&wanted, &partial, &done], Decision::Idle(Idle::Destroyed));
    check(
        &[&wanted, &partial, &done, &destroying],
        plan(PlanKind::Destroy, Cause::ModeChanged),
    );
    check(
        &[&auto, &partial, &destroying],
        plan(PlanKind::Destroy, Cause::ModeChanged),
    );
    check(
        &[&wanted, &done, &destroying],
        Decision::Finalize { delete_state: false },
    );
}

#[test]
fn the_interval_replans_even_a_pending_plan() {
    let late = |observed: &mut Observation| {
        observed.due = Some(at(900));
    };
    check(&[&late], plan(PlanKind::Apply, Cause::Interval));
    for done in [Standing::Empty, Standing::Applied] {
        check(&[&standing(done)], Decision::Idle(Idle::InSync));
        check(&[&standing(done), &late], plan(PlanKind::Apply, Cause::Interval));
    }
    check(
        &[&|observed: &mut Observation| observed.requested = true],
        plan(PlanKind::Apply, Cause::Requested),
    );
}

#[test]
fn backoff_ends_when_inputs_change_or_on_request() {
    for reason in [Reason::InvalidConfiguration, Reason::PlanFailed] {
        check(&[&failed(reason)], Expected::Wait(reason));
        check(
            &[&failed(reason), &|observed: &mut Observation| {
                observed.now = at(1500)
            }],
            plan(PlanKind::Apply, Cause::NeverPlanned),
        );
        let other = |observed: &mut Observation| observed.inputs = Some(Ok("i2".to_owned()));
        check(
            &[&failed(reason), &other],
            plan(PlanKind::Apply, Cause::NeverPlanned),
        );
        let requested = |observed: &mut Observation| observed.requested = true;
        check(
            &[&failed(reason), &requested],
            plan(PlanKind::Apply, Cause::NeverPlanned),
        );
    }
    let gone =
        |observed: &mut Observation| observed.inputs = Some(Err(InputError::Missing("Secret x".to_owned())));
    check(&[&gone], Expected::Wait(Reason::InputMissing));
}

#[test]
fn uncertain_changes_block_automatic_applies() {
    check(&[&auto, &uncertain], Expected::Wait(Reason::UncertainChanges));
    // The approver has seen the warning about them.
    check(&[&approve, &uncertain], apply());
    check(&[&uncertain], waiting(None));
    let settled = |observed: &mut Observation| observed.settled = vec!["c.d".to_owned(), "x.y".to_owned()];
    check(
        &[&auto, &uncertain, &settled],
        Decision::Settle(vec!["c.d".to_owned()]),
    );
    // Planning continues, because a refresh may resolve them.
    check(
        &[&auto, &uncertain, &|observed: &mut Observation| {
            observed.plan = None
        }],
        plan(PlanKind::Apply, Cause::NeverPlanned),
    );
    // An empty state with uncertain changes may hide a resource.
    let emptied = |observed: &mut Observation| observed.state.entry_count = 0;
    check(&[&destroying, &emptied, &uncertain], waiting(None));
}

#[test]
fn deletion_retains_or_destroys() {
    let delete = |observed: &mut Observation| observed.deleting = true;
    check(&[&delete], Decision::Finalize { delete_state: false });
    // Invalid inputs and suspension do not block a deletion that retains the resources.
    let broken =
        |observed: &mut Observation| observed.inputs = Some(Err(InputError::Invalid("x".to_owned())));
    let suspended = |observed: &mut Observation| observed.suspended = true;
    check(
        &[&delete, &broken, &suspended],
        Decision::Finalize { delete_state: false },
    );
    check(&[&destroying], waiting(None));
    check(&[&destroying, &approve], apply_of(PlanKind::Destroy));
    check(&[&destroying, &auto], apply_of(PlanKind::Destroy));
    check(
        &[&destroying, &suspended],
        Decision::Idle(Idle::Suspended { up_to_date: false }),
    );
    let replan = |observed: &mut Observation| observed.plan.as_mut().unwrap().kind = PlanKind::Apply;
    check(
        &[&destroying, &auto, &replan],
        plan(PlanKind::Destroy, Cause::ModeChanged),
    );
    let never = |observed: &mut Observation| {
        observed.state = ObservedState::default();
        observed.plan = None;
    };
    check(
        &[&destroying, &never, &broken],
        Decision::Finalize { delete_state: true },
    );
    check(
        &[&delete, &never, &broken],
        Decision::Finalize { delete_state: true },
    );
    check(
        &[&destroying, &standing(Standing::Empty)],
        Decision::Finalize { delete_state: false },
    );
    check(
        &[&delete, &|observed: &mut Observation| {
            observed.has_finalizer = false
        }],
        Decision::Idle(Idle::Gone),
    );
}

#[test]
fn a_destroy_falls_back_to_the_last_applied_plan() {
    let gone =
        |observed: &mut Observation| observed.inputs = Some(Err(InputError::Missing("Secret x".to_owned())));
    let applied = |observed: &mut Observation| observed.last_applied = Some("sha256:00".to_owned());
    let from_applied = Decision::Plan {
        kind: PlanKind::Destroy,
        cause: Cause::InputsChanged,
        from: PlanFrom::LastApplied,
    };
    check(&[&destroying, &gone, &applied], from_applied);
    let planned = |observed: &mut Observation| {
        observed.plan.as_mut().unwrap().basis.inputs = observed.last_applied_inputs().unwrap()
    };
    check(&[&destroying, &gone, &applied, &planned], waiting(None));
    check(&[&destroying, &gone], Expected::Wait(Reason::InputMissing));
    check(&[&gone, &applied], Expected::Wait(Reason::InputMissing));
}

#[test]
fn runs_are_watched_or_cancelled() {
    let runs: [fn(PlanKind) -> RunKind; 2] = [|kind| RunKind::Plan(kind, Cause::Requested), RunKind::Apply];
    for run in runs {
        let running = move |observed: &mut Observation| observed.run = Some(run(PlanKind::Apply));
        check(&[&running], Decision::Watch(run(PlanKind::Apply)));
        check(
            &[&running, &|observed: &mut Observation| observed.suspended = true],
            Decision::Watch(run(PlanKind::Apply)),
        );
        check(&[&running, &destroying], Decision::Cancel(run(PlanKind::Apply)));
        check(
            &[&running, &|observed: &mut Observation| observed.draining = true],
            Decision::Cancel(run(PlanKind::Apply)),
        );
        let destroy = move |observed: &mut Observation| observed.run = Some(run(PlanKind::Destroy));
        check(&[&destroy, &destroying], Decision::Watch(run(PlanKind::Destroy)));
    }
    check(
        &[&auto, &|observed: &mut Observation| observed.draining = true],
        Decision::Idle(Idle::Draining),
    );
    check(
        &[&auto, &|observed: &mut Observation| observed.suspended = true],
        Decision::Idle(Idle::Suspended { up_to_date: false }),
    );
    check(
        &[&auto, &|observed: &mut Observation| {
            observed.has_finalizer = false
        }],
        Decision::AddFinalizer,
    );
}

#[test]
fn a_held_lock_delays_runs() {
    check(&[&auto, &busy], Expected::Wait(Reason::LockHeld));
    check(
        &[&auto, &busy, &|observed: &mut Observation| {
            observed.now = at(1005)
        }],
        apply(),
    );
    check(&[&busy], waiting(None));
}

#[test]
fn an_unreadable_state_is_not_treated_as_empty() {
    let unreadable = |observed: &mut Observation| {
        observed.unreadable = Some("why".to_owned());
        observed.state = ObservedState::default();
    };
    let wait = Expected::Wait(Reason::Unreadable);
    check(&[&unreadable], wait.clone());
    check(&[&unreadable, &auto], wait.clone());
    check(&[&unreadable, &destroying], wait);
    // Retaining the state does not require reading it.
    let delete = |observed: &mut Observation| observed.deleting = true;
    check(&[&unreadable, &delete], Decision::RemoveFinalizer);
}

#[test]
fn a_deletion_stores_its_holds_although_an_input_is_unreadable() {
    let delete = |observed: &mut Observation| {
        (observed.deleting, observed.unreadable) = (true, Some("why".to_owned()));
    };
    let held = |observed: &mut Observation| observed.store_holds_at = Some(at(1000));
    let unread = |observed: &mut Observation| observed.unread_rejections = Some("why".to_owned());
    check(&[&delete], Decision::RemoveFinalizer);
    check(&[&delete, &held], Decision::Finalize { delete_state: false });
    check(&[&delete, &unread], Expected::Wait(Reason::Unreadable));
}

#[test]
fn uncertain_changes_block_a_deletion() {
    let done = |observed: &mut Observation| {
        observed.state.entry_count = 0;
        observed.plan.as_mut().unwrap().standing = Standing::Empty;
    };
    check(
        &[&destroying, &done, &uncertain],
        Expected::Wait(Reason::UncertainChanges),
    );
    check(&[&destroying, &done], Decision::Finalize { delete_state: true });
}

#[test]
fn a_failed_settle_backs_off() {
    let settle = |observed: &mut Observation| observed.settled = vec!["a.b".to_owned()];
    let broken = |observed: &mut Observation| {
        observed.failure = Some(Failure {
            message: "It failed.".to_owned(),
            inputs: None,
            reason: Reason::PlanFailed,
            is_destroy_prevented: false,
            until: at(1500),
        });
    };
    check(&[&uncertain, &settle], Decision::Settle(vec!["a.b".to_owned()]));
    check(
        &[&uncertain, &settle, &broken],
        Expected::Wait(Reason::PlanFailed),
    );
}

#[test]
fn a_suspended_workspace_reports_whether_it_is_up_to_date() {
    let suspended = |observed: &mut Observation| observed.suspended = true;
    let up_to_date = |up_to_date| Decision::Idle(Idle::Suspended { up_to_date });
    check(&[&suspended], up_to_date(false));
    check(&[&suspended, &standing(Standing::Applied)], up_to_date(true));
    let changed = |observed: &mut Observation| observed.inputs = Some(Ok("i2".to_owned()));
    check(
        &[&suspended, &standing(Standing::Applied), &changed],
        up_to_date(false),
    );
}

#[test]
fn a_foreign_state_is_never_destroyed() {
    let foreign = |observed: &mut Observation| observed.state.foreign = true;
    check(&[&destroying, &auto, &foreign], Decision::RemoveFinalizer);
    let vacant = |observed: &mut Observation| observed.state.entry_count = 0;
    check(&[&destroying, &foreign, &vacant], Decision::RemoveFinalizer);
    // A Workspace that is not being deleted adopts the state by planning.
    check(&[&foreign], plan(PlanKind::Apply, Cause::ModeChanged));
}

#[test]
fn other_changes_are_planned_after_invoking_actions() {
    let invoking = |observed: &mut Observation| observed.plan.as_mut().unwrap().invokes = true;
    let rest = Decision::Plan {
        kind: PlanKind::Apply,
        cause: Cause::Invoked,
        from: PlanFrom::Spec,
    };
    check(&[&invoking, &standing(Standing::Applied)], rest.clone());
    check(&[&invoking, &standing(Standing::Empty)], rest);
    check(&[&invoking, &standing(Standing::Pending)], waiting(None));
}

#[test]
fn each_round_of_deferred_changes_passes_the_gate() {
    let defers = |observed: &mut Observation| observed.plan.as_mut().unwrap().defers = true;
    let due = |observed: &mut Observation| observed.due = Some(observed.now);
    let suspended = |observed: &mut Observation| observed.suspended = true;
    for done in [Standing::Empty, Standing::Applied] {
        check(&[&defers, &standing(done)], Decision::Idle(Idle::Deferred));
        check(
            &[&defers, &standing(done), &due],
            plan(PlanKind::Apply, Cause::Deferred),
        );
        check(
            &[&defers, &standing(done), &suspended],
            Decision::Idle(Idle::Suspended { up_to_date: false }),
        );
    }
    check(&[&defers], waiting(None));
    check(&[&defers, &due], plan(PlanKind::Apply, Cause::Interval));
}
