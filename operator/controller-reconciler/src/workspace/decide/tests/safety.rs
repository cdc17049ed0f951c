//! Decisions that protect infrastructure: read-only modes and conflicting states.

use ashlar_controller_model::states::state_conflict::{Conflict, Divergence};

use super::*;

#[test]
fn a_read_only_mode_changes_nothing_on_deletion() {
    for (mode, expected) in [
        (Mode::PlanOnly, Decision::RemoveFinalizer),
        (Mode::Observe, Decision::Finalize { delete_state: false }),
    ] {
        let read_only = |observed: &mut Observation| observed.mode = mode;
        let empty = |observed: &mut Observation| observed.state.entry_count = 0;
        let others: [Change<'_>; 3] = [&auto, &approve, &empty];
        for other in others {
            check(&[&destroying, &read_only, other], expected.clone());
        }
        let running = |observed: &mut Observation| observed.run = Some(RunKind::Apply(PlanKind::Destroy));
        check(
            &[&destroying, &read_only, &running],
            Decision::Cancel(RunKind::Apply(PlanKind::Destroy)),
        );
    }
}

#[test]
fn leaving_a_read_only_mode_plans_again_to_take_ownership() {
    let unowned = |observed: &mut Observation| observed.state.foreign = true;
    let plan_only = |observed: &mut Observation| observed.mode = Mode::PlanOnly;
    check(
        &[&unowned, &standing(Standing::Empty), &plan_only],
        Decision::Idle(Idle::InSync),
    );
    check(
        &[&unowned, &standing(Standing::Empty)],
        plan(PlanKind::Apply, Cause::ModeChanged),
    );
}

#[test]
fn a_conflict_blocks_apply_and_destroy_but_not_retention() {
    let conflict = Conflict {
        divergence: Divergence::OtherLineage,
        message: String::new(),
    };
    let replaced = |observed: &mut Observation| {
        observed.conflict = Some(conflict.clone());
        observed.state.foreign = true;
        observed.state.entry_count = 0;
    };
    let others: [Change<'_>; 3] = [&auto, &approve, &destroying];
    for other in others {
        check(&[&replaced, other], Expected::Wait(Reason::StateConflict));
    }
    check(
        &[&replaced, &|observed: &mut Observation| observed.deleting = true],
        Decision::RemoveFinalizer,
    );
}

#[test]
fn a_state_that_another_tool_may_manage_is_neither_encrypted_nor_repaired() {
    for (mode, foreign, expected) in [
        (Mode::PlanOnly, true, Decision::Idle(Idle::PlanOnly)),
        (Mode::PlanOnly, false, Decision::Idle(Idle::PlanOnly)),
        (Mode::Observe, true, plan(PlanKind::Refresh, Cause::ModeChanged)),
        (Mode::Observe, false, Decision::Reencrypt),
        (Mode::Manage, true, Decision::Reencrypt),
    ] {
        let unencrypted = |observed: &mut Observation| {
            (observed.mode, observed.state.foreign) = (mode, foreign);
            observed.state.needs_reencryption = true;
        };
        check(&[&unencrypted], expected);
    }
    let settled = |observed: &mut Observation| {
        observed.mode = Mode::PlanOnly;
        observed.settled = vec!["a.b".to_owned()];
    };
    check(&[&uncertain, &settled], Decision::Idle(Idle::PlanOnly));
}
