//! Decisions that protect infrastructure: read-only modes and conflicting states.

use super::*;
use crate::state_conflict::Divergence;

#[test]
fn a_read_only_mode_changes_nothing_on_deletion() {
    for mode in [Mode::PlanOnly, Mode::Observe] {
        let read_only = |seen: &mut Seen| seen.mode = mode;
        let empty = |seen: &mut Seen| seen.state.things = 0;
        let others: [Change<'_>; 3] = [&auto, &approve, &empty];
        for other in others {
            check(
                &[&destroying, &read_only, other],
                Decision::Release { forget: false },
            );
        }
        let running = |seen: &mut Seen| {
            seen.run = Some(Run {
                stage: Stage::Apply,
                kind: PlanKind::Destroy,
            })
        };
        check(&[&destroying, &read_only, &running], Decision::Stop(Stage::Apply));
    }
}

#[test]
fn leaving_a_read_only_mode_plans_again_to_take_ownership() {
    let unowned = |seen: &mut Seen| seen.state.foreign = true;
    let plan_only = |seen: &mut Seen| seen.mode = Mode::PlanOnly;
    check(
        &[&unowned, &standing(Standing::Empty), &plan_only],
        Decision::Rest(Rest::InSync),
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
    let replaced = |seen: &mut Seen| {
        seen.conflict = Some(conflict.clone());
        seen.state.foreign = true;
        seen.state.things = 0;
    };
    let others: [Change<'_>; 3] = [&auto, &approve, &destroying];
    for other in others {
        check(
            &[&replaced, other],
            Decision::Wait(Wait::Conflict(conflict.clone())),
        );
    }
    check(
        &[&replaced, &|seen: &mut Seen| seen.deleting = true],
        Decision::Release { forget: false },
    );
}
