//! When a source is fetched, and how it affects approvals and deletions.

use super::*;

fn source(freshness: Freshness) -> impl Fn(&mut Observation) {
    move |observed| {
        observed.source = Some(ObservedSource {
            freshness,
            error: (freshness == Freshness::Outdated).then(unfetched),
            ..ObservedSource::default()
        });
        if freshness == Freshness::Outdated {
            observed.inputs = Some(Err(unfetched()));
        }
    }
}

fn unfetched() -> InputError {
    InputError::SourceFailed("no".to_owned())
}

fn retry(second: i64) -> impl Fn(&mut Observation) {
    move |observed| observed.source.as_mut().unwrap().retry_at = Some(at(second))
}

fn requested(observed: &mut Observation) {
    observed.source.as_mut().unwrap().requested = true;
}

fn applied(observed: &mut Observation) {
    observed.last_applied = Some("sha256:old".to_owned());
}

const FETCH: Decision = Decision::Fetch(PlanKind::Apply);

#[test]
fn a_source_is_fetched_before_planning_or_applying() {
    check(&[&source(Freshness::Outdated)], FETCH);
    check(&[&source(Freshness::Outdated), &approve], FETCH);
    check(&[&source(Freshness::Outdated), &auto, &retry(900)], FETCH);
    check(&[&source(Freshness::NothingToFetch), &approve], apply());
    // A due poll comes before an approved apply.
    check(&[&source(Freshness::PollAt(at(1000))), &approve], FETCH);
    check(&[&source(Freshness::PollAt(at(1001))), &approve], apply());
    check(&[&source(Freshness::PollAt(at(1001))), &requested], FETCH);
    check(&[&source(Freshness::NothingToFetch), &requested], waiting(None));
}

#[test]
fn a_due_poll_does_not_cancel_a_queued_apply() {
    let check = |changes: &[&dyn Fn(&mut Observation)], want: Decision| {
        let mut observed = pending();
        for change in changes {
            change(&mut observed);
        }
        assert_eq!(decide_under_lock(&observed), want);
    };
    check(&[&source(Freshness::PollAt(at(900))), &approve], apply());
    check(&[&source(Freshness::PollAt(at(900))), &auto], apply());
    check(&[&source(Freshness::PollAt(at(900)))], decide(&pending()));
    check(
        &[&source(Freshness::PollAt(at(900))), &requested, &approve],
        FETCH,
    );
    check(&[&source(Freshness::Outdated), &approve], FETCH);
}

#[test]
fn an_outdated_source_blocks_an_approved_plan() {
    let waits = Expected::Wait(unfetched().reason());
    check(
        &[&source(Freshness::Outdated), &retry(1500), &approve],
        waits.clone(),
    );
    check(
        &[&source(Freshness::Outdated), &retry(1500), &auto, &applied],
        waits,
    );
    check(&[&source(Freshness::Outdated), &retry(1500), &requested], FETCH);
    // An unreachable server blocks nothing unless a newer revision is known.
    check(
        &[&source(Freshness::PollAt(at(900))), &retry(1500), &approve],
        apply(),
    );
    check(&[&source(Freshness::PollAt(at(900))), &retry(1000)], FETCH);
}

#[test]
fn nothing_is_fetched_while_runs_cannot_start() {
    let due = source(Freshness::Outdated);
    let suspended = |observed: &mut Observation| observed.suspended = true;
    check(
        &[&due, &suspended],
        Decision::Idle(Idle::Suspended { up_to_date: false }),
    );
    check(
        &[&due, &|observed: &mut Observation| observed.draining = true],
        Decision::Idle(Idle::Draining),
    );
    check(
        &[&due, &|observed: &mut Observation| observed.has_finalizer = false],
        Decision::AddFinalizer,
    );
}

#[test]
fn a_deletion_does_not_need_the_source() {
    let recorded = |cause| Decision::Plan {
        kind: PlanKind::Destroy,
        cause,
        from: PlanFrom::LastApplied,
    };
    // The fetched revision is used without polling.
    check(
        &[&source(Freshness::PollAt(at(900))), &destroying, &auto],
        apply_of(PlanKind::Destroy),
    );
    // The last applied plan replaces an outdated source.
    check(
        &[&source(Freshness::Outdated), &destroying, &applied],
        recorded(Cause::InputsChanged),
    );
    check(
        &[&source(Freshness::Outdated), &destroying],
        Decision::Fetch(PlanKind::Destroy),
    );
    // It also replaces a revision that can no longer be downloaded.
    let lost = |observed: &mut Observation| {
        observed.failure = Some(Failure {
            message: "It failed.".to_owned(),
            inputs: Some("i1".to_owned()),
            reason: Reason::SourceFailed,
            is_destroy_prevented: false,
            until: at(1500),
        });
    };
    let gone: [Change<'_>; 4] = [&source(Freshness::PollAt(at(900))), &destroying, &applied, &lost];
    check(&gone, recorded(Cause::InputsChanged));
    let planned = |observed: &mut Observation| {
        observed.plan.as_mut().unwrap().basis.inputs = observed.last_applied_inputs().unwrap();
        observed.failure = None;
    };
    check(&[gone[0], gone[1], gone[2], &planned], waiting(None));
    check(
        &[gone[0], gone[1], gone[2], &planned, &approve],
        apply_of(PlanKind::Destroy),
    );
    // Inline files cannot be lost.
    check(
        &[&destroying, &applied, &lost],
        Expected::Wait(Reason::SourceFailed),
    );
}

#[test]
fn a_deletion_that_waited_for_the_lock_is_checked_once_the_lock_is_free() {
    let mut observed = pending();
    auto(&mut observed);
    observed.plan.as_mut().unwrap().deletes = true;
    source(Freshness::PollAt(at(2000)))(&mut observed);
    busy(&mut observed);
    let waiting = decide(&observed);
    assert_eq!(recheck_after(&observed, &waiting), Some(Recheck::Due));

    observed.source.as_mut().unwrap().recheck = Recheck::Due;
    observed.now = at(1005);
    assert_eq!(
        (decide(&observed), decide_under_lock(&observed)),
        (apply(), FETCH)
    );
    observed.lock = None;
    assert_eq!(decide(&observed), FETCH);
    assert_eq!(recheck_after(&observed, &FETCH), Some(Recheck::Started));
}

#[test]
fn a_wait_counts_before_the_plan_exists_but_not_after_the_revision_is_applied() {
    for (is_applied, expected) in [(false, Recheck::Due), (true, Recheck::NotNeeded)] {
        let mut observed = pending();
        standing(Standing::Applied)(&mut observed);
        observed.plan.take_if(|_| !is_applied);
        observed.blocker = Some(crate::cluster::dependencies::Blocker::NotReady(String::new()));
        assert_eq!(recheck_after(&observed, &decide(&observed)), Some(expected));
    }
}

#[test]
fn a_failed_check_keeps_its_backoff_while_the_plan_is_at_the_gate() {
    for correction in [Correction::Allowed, Correction::Withheld] {
        let mut observed = pending();
        observed.correction = correction;
        source(Freshness::PollAt(at(2000)))(&mut observed);
        observed.source.as_mut().unwrap().recheck = Recheck::Failed;
        assert_eq!(
            recheck_after(&observed, &decide(&observed)),
            None,
            "{correction:?}"
        );
    }
}

fn edited(observed: &mut Observation) {
    observed.source.as_mut().unwrap().needs_check = true;
}

#[test]
fn an_edit_checks_the_source_despite_a_backoff() {
    let polled = source(Freshness::PollAt(at(2000)));
    check(&[&polled, &edited, &retry(1500), &auto], FETCH);
    let operation = |observed: &mut Observation| {
        observed.operation = Some(ObservedOperation {
            inputs: Ok("operation:1:".to_owned()),
            imports: false,
            restores: false,
        });
    };
    check(
        &[&polled, &edited, &operation],
        Decision::Fetch(PlanKind::Operation),
    );
    check(
        &[&source(Freshness::Outdated), &operation],
        plan(PlanKind::Operation, Cause::Operation),
    );
}

#[test]
fn a_deletion_fetches_only_on_request_and_to_remove_prevent_destroy() {
    let [protected, timed_out] = [true, false].map(|is_destroy_prevented| {
        move |observed: &mut Observation| {
            observed.plan = None;
            observed.failure = Some(Failure {
                message: "It failed.".to_owned(),
                inputs: Some("i1".to_owned()),
                reason: Reason::PlanFailed,
                is_destroy_prevented,
                until: at(1500),
            });
        }
    });
    let due = source(Freshness::PollAt(at(900)));
    check(
        &[&due, &destroying, &applied, &protected, &requested],
        Decision::Fetch(PlanKind::Destroy),
    );
    check(
        &[&due, &destroying, &applied, &protected],
        Expected::Wait(Reason::PlanFailed),
    );
    check(
        &[&due, &destroying, &applied, &timed_out, &requested],
        Expected::Wait(Reason::PlanFailed),
    );
}

#[test]
fn a_deletion_with_an_invalid_configuration_can_be_repaired() {
    let invalid = |inputs: &'static str| {
        move |observed: &mut Observation| {
            observed.plan = None;
            observed.failure = Some(Failure {
                message: "Unclosed block.".to_owned(),
                inputs: Some(inputs.to_owned()),
                reason: Reason::InvalidConfiguration,
                is_destroy_prevented: false,
                until: at(1500),
            });
        }
    };
    let inline = |observed: &mut Observation| observed.source.as_mut().unwrap().is_inline = true;
    let (due, outdated) = (source(Freshness::PollAt(at(900))), source(Freshness::Outdated));
    let (current, earlier) = (invalid("i1"), invalid("recorded:sha256:old"));
    let fetch = || Decision::Fetch(PlanKind::Destroy);
    let wait = || Expected::Wait(Reason::InvalidConfiguration);
    check(&[&due, &destroying, &applied, &current], wait());
    check(&[&due, &destroying, &applied, &current, &requested], fetch());
    check(&[&outdated, &destroying, &applied, &earlier], wait());
    check(&[&outdated, &destroying, &applied, &earlier, &inline], fetch());
    check(
        &[&outdated, &destroying, &applied, &earlier, &inline, &retry(1500)],
        wait(),
    );
}

#[test]
fn destroy_mode_does_not_wait_for_the_source() {
    let destroy = |observed: &mut Observation| observed.mode = Mode::Destroy;
    let planned = |observed: &mut Observation| observed.plan.as_mut().unwrap().kind = PlanKind::Destroy;
    let (due, outdated) = (source(Freshness::PollAt(at(900))), source(Freshness::Outdated));
    check(
        &[&due, &edited, &destroy],
        plan(PlanKind::Destroy, Cause::ModeChanged),
    );
    check(
        &[&due, &edited, &destroy, &planned, &approve],
        apply_of(PlanKind::Destroy),
    );
    check(&[&due, &destroy, &planned], Decision::Fetch(PlanKind::Destroy));
    check(
        &[&outdated, &destroy, &applied],
        Decision::Fetch(PlanKind::Destroy),
    );
    check(
        &[&outdated, &retry(1500), &destroy, &applied],
        Decision::Plan {
            kind: PlanKind::Destroy,
            cause: Cause::ModeChanged,
            from: PlanFrom::LastApplied,
        },
    );
    let fetch = RunKind::Fetch(PlanKind::Apply);
    let fetching =
        |observed: &mut Observation| (observed.run, observed.is_run_outdated) = (Some(fetch), true);
    check(&[&fetching], Decision::Watch(fetch));
    check(&[&fetching, &destroy], Decision::Cancel(fetch));
}
