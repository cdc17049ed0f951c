//! Decisions that concern other Workspaces: handovers, dependents and outputs that are gone.

use ashlar_store::StateOwner;

use super::*;

fn app() -> Vec<WorkspaceKey> {
    vec![WorkspaceKey::new("app", None, "team")]
}

fn used(observed: &mut Observation) {
    observed.dependents = app();
}

fn empty(observed: &mut Observation) {
    observed.state.entry_count = 0;
}

#[test]
fn a_successor_replaces_the_destroy() {
    let succeeded = |observed: &mut Observation| {
        observed.successor = Some(StateOwner {
            name: "new".to_owned(),
            uid: "uid".to_owned(),
        });
    };
    let protected = |observed: &mut Observation| observed.deletion_protection = true;
    let foreign = |observed: &mut Observation| observed.state.foreign = true;
    let cases: [(Change<'_>, Decision); 4] = [
        (&approve, Decision::Finalize { delete_state: false }),
        (&used, Decision::Finalize { delete_state: false }),
        (&empty, Decision::Finalize { delete_state: true }),
        (&foreign, Decision::RemoveFinalizer),
    ];
    for (change, expected) in cases {
        check(&[&destroying, &auto, &succeeded, change], expected);
    }
    check(
        &[&destroying, &auto, &succeeded, &protected],
        Expected::Wait(Reason::DeletionProtected),
    );
    check(
        &[&destroying, &auto, &used],
        Expected::Wait(Reason::DependentsExist),
    );
}

#[test]
fn only_a_workspace_that_would_destroy_the_state_waits_for_its_deleted_owner() {
    for (policy, mode, is_owner_deleted, waits) in [
        (DeletionPolicy::Destroy, Mode::Manage, true, true),
        (DeletionPolicy::Destroy, Mode::Manage, false, false),
        (DeletionPolicy::Destroy, Mode::PlanOnly, true, false),
        (DeletionPolicy::Retain, Mode::Manage, true, false),
    ] {
        let mut observed = pending();
        (observed.deleting, observed.deletion_policy, observed.mode) = (true, policy, mode);
        (observed.state.foreign, observed.state.is_owner_deleted) = (true, is_owner_deleted);
        observed.unreadable = Some("It belongs to another Workspace.".to_owned());
        let decision = decide(&observed);
        let is_expected = match waits {
            true => decision.waits_for(Reason::Unreadable),
            false => decision == Decision::RemoveFinalizer,
        };
        assert!(
            is_expected,
            "{policy:?} {mode:?} {is_owner_deleted}: {decision:?}"
        );
    }
}

#[test]
fn destroy_mode_needs_no_input_that_is_gone() {
    let missing = InputError::Missing("Workspace team/net has no output.".to_owned());
    let gone = |observed: &mut Observation| {
        observed.mode = Mode::Destroy;
        observed.inputs = Some(Err(missing.clone()));
    };
    let applied = |observed: &mut Observation| observed.last_applied = Some("sha256:00".to_owned());
    let requested = |observed: &mut Observation| observed.requested = true;
    let from_applied = Decision::Plan {
        kind: PlanKind::Destroy,
        cause: Cause::ModeChanged,
        from: PlanFrom::LastApplied,
    };
    check(&[&gone], Expected::Wait(Reason::InputMissing));
    check(&[&gone, &applied], from_applied.clone());
    check(&[&gone, &applied, &used], Expected::Wait(Reason::DependentsExist));
    check(&[&gone, &applied, &empty], Decision::Idle(Idle::Destroyed));
    // Only a plan completes a request.
    check(&[&gone, &applied, &empty, &requested], from_applied);
    check(&[&gone, &empty, &requested], Decision::Idle(Idle::Destroyed));

    let mistake = InputError::Invalid("The variable is invalid.".to_owned());
    let invalid = |observed: &mut Observation| observed.inputs = Some(Err(mistake.clone()));
    check(
        &[&gone, &applied, &invalid],
        Expected::Wait(Reason::InvalidConfiguration),
    );
}

#[test]
fn a_removed_dependency_causes_a_plan_once_none_is_pending() {
    let removed = |observed: &mut Observation| observed.has_unplanned_dependencies = true;
    for done in [Standing::Empty, Standing::Applied] {
        check(
            &[&removed, &standing(done)],
            plan(PlanKind::Apply, Cause::InputsChanged),
        );
    }
    check(&[&removed], waiting(None));
    check(&[&removed, &approve], apply());
}

#[test]
fn a_pruned_workspace_waits_for_a_successor_until_the_deadline() {
    let mut observed = pending();
    destroying(&mut observed);
    auto(&mut observed);
    observed.successor_deadline = Some(observed.now + jiff::SignedDuration::from_secs(1));
    assert!(decide(&observed).waits_for(Reason::Progressing));
    observed.successor_deadline = Some(observed.now);
    assert!(matches!(decide(&observed), Decision::Apply { .. }));
}

#[test]
fn a_suspended_owner_of_a_state_gets_the_finalizer() {
    let mut observed = pending();
    (
        observed.suspended,
        observed.has_finalizer,
        observed.state.entry_count,
    ) = (true, false, 1);
    assert_eq!(decide(&observed), Decision::AddFinalizer);
    observed.state.foreign = true;
    assert!(matches!(decide(&observed), Decision::Idle(_)));
}
