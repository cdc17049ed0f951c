//! Decides what to do with a Workspace: a pure, total function from an observation to one decision.
//!
//! `step` finds the next step as if nothing were in the way, and `source` decides whether a fetch comes
//! first. The first obstacle that stops the step then replaces it.
//!
//! The other functions call `decide` with a modified observation. For example, the confirmation of an apply decides
//! again under the state lock. The test module `model` checks the gate against every interleaving of edits, runs and
//! crashes.
//!
//! A *check of the source* asks whether its branch or tag has a newer revision. A *recheck* is a second such check
//! before an apply that has waited, because the commit may have been reverted meanwhile. The *replica* is the copy of
//! the state in object storage.

#[cfg(test)]
mod model;
mod source;
mod step;

use ashlar_api::{Mode, PlanKind, Reason};
use ashlar_controller_model::run::request::{Cause, RunKind};
use jiff::Timestamp;

use super::{
    decision::{Decision, Idle},
    observation::{Correction, Freshness, Observation, Recheck},
    obstacles::{
        assess,
        obstacle::{Obstacle, Stops},
    },
};

/// The one action that this reconcile takes.
pub(super) fn decide(observed: &Observation) -> Decision {
    if let Some(run) = observed.run {
        return supervise(observed, run);
    }

    let is_finalized = observed.finalization == Some(Ok(()));
    if observed.deleting && !observed.has_finalizer {
        return Decision::Idle(Idle::Gone);
    }
    if observed.draining && !is_finalized {
        return Decision::Idle(Idle::Draining);
    }

    let mut obstacles = assess(observed).obstacles;
    // Once the finalize run has succeeded, only a held lock can still delay the removal of the finalizer.
    let next = if is_finalized {
        obstacles.retain(is_lock);
        Decision::RemoveFinalizer
    } else {
        next_step(observed, &obstacles)
    };

    let first_obstacle = obstacles
        .into_iter()
        .find(|obstacle| next.is_stopped_by(obstacle));
    match first_obstacle {
        None => next,
        Some(obstacle) if obstacle.reason == Reason::Suspended => Decision::Idle(Idle::Suspended {
            up_to_date: observed.is_up_to_date(),
        }),
        Some(obstacle) => Decision::Wait(Box::new(obstacle)),
    }
}

/// The next step of the Workspace's task. If the task is ordinary planning and applying (`is_converging`), a fetch can
/// come first, and a plan that only corrects drift can leave the Workspace idle.
fn next_step(observed: &Observation, obstacles: &[Obstacle]) -> Decision {
    let next = step::next(observed);
    if !observed.is_converging() || next == Decision::AddFinalizer {
        return next;
    }

    let obstacle = obstacles
        .iter()
        .find(|obstacle| next.is_stopped_by(obstacle) && !is_lock(obstacle));
    let kind = observed.plan_kind();
    if source::precedes(observed, kind, &next, obstacle) {
        return Decision::Fetch(kind);
    }

    // `Withheld` means that the plan only reverts drift which is not to be reverted automatically. Such a plan does not
    // ask for approval, so the Workspace stays ready.
    let is_at_gate = obstacle.is_some_and(|obstacle| obstacle.stops == Stops::Gate);
    if observed.correction == Correction::Withheld && is_at_gate {
        return Decision::Idle(Idle::Drifted);
    }

    next
}

fn is_lock(obstacle: &Obstacle) -> bool {
    matches!(obstacle.stops, Stops::Locking { .. })
}

/// Decides as if the state lock were free.
fn decide_unlocked(mut observed: Observation) -> Decision {
    if let Some(wait) = &mut observed.lock {
        wait.until = observed.now;
    }
    decide(&observed)
}

/// Decides again for a run that now holds the state lock.
///
/// A source poll or drift check that became due in the meantime is ignored. Otherwise a run that queues for
/// longer than the interval would never start.
pub(super) fn decide_under_lock(observed: &Observation) -> Decision {
    let mut observed = observed.clone();
    observed.due = None;
    observed.lock = None;
    if let Some(source) = &mut observed.source
        && matches!(source.freshness, Freshness::PollAt(_))
        && !source.requested
    {
        source.freshness = Freshness::NothingToFetch;
    }

    decide(&observed)
}

/// The observation as it would be after a check of the source that finds no newer revision.
pub(super) fn with_checked_source(observed: &Observation) -> Observation {
    let mut observed = without_recheck(observed);
    if let Some(source) = &mut observed.source
        && source.needs_check
    {
        source.needs_check = false;
        source.is_unverified = false;
    }
    observed
}

/// The observation as it would be if no recheck of the source were needed.
fn without_recheck(observed: &Observation) -> Observation {
    let mut observed = observed.clone();
    if let Some(source) = &mut observed.source {
        source.recheck = Recheck::NotNeeded;
    }
    observed
}

/// The state of the source's [`Recheck`] after `decision`, or `None` if it stays the same.
///
/// Any wait makes the recheck due, even before a plan exists. For example, a revision can be reverted while its plan
/// still waits for a dependency.
pub(super) fn recheck_after(observed: &Observation, decision: &Decision) -> Option<Recheck> {
    if observed.is_up_to_date() {
        return Some(Recheck::NotNeeded);
    }

    // A failed recheck can itself stop the plan at the gate. If that wait made the recheck due again, the fetch would
    // be repeated without its backoff.
    let has_failed = observed
        .source
        .as_ref()
        .is_some_and(|source| source.recheck == Recheck::Failed);
    let is_at_gate = match decision {
        Decision::Idle(Idle::Drifted) => true,
        Decision::Wait(obstacle) => obstacle.stops == Stops::Gate,
        _ => false,
    };
    if has_failed && is_at_gate {
        return None;
    }

    match decision {
        Decision::Wait(_) | Decision::Idle(_) => Some(Recheck::Due),
        Decision::Fetch(_) => {
            let precedes_apply = matches!(decide(&without_recheck(observed)), Decision::Apply { .. });
            precedes_apply.then_some(Recheck::Started)
        }
        _ => None,
    }
}

/// Whether `decision` starts a drift check that no apply is waiting for.
pub(super) fn is_low_priority(observed: &Observation, decision: &Decision) -> bool {
    let is_periodic = matches!(decision, Decision::Plan { cause, .. } if *cause == Cause::Interval);
    if !is_periodic {
        return false;
    }

    // `decide_under_lock` ignores the due drift check, so it shows whether an apply would start otherwise.
    let without_check = decide_under_lock(&without_recheck(observed));
    !matches!(without_check, Decision::Apply { .. })
}

/// Whether a queued drift check has become urgent, or is no longer the next step. `observed` describes the Workspace as
/// if it had no run.
pub(super) fn preempts_drift_check(observed: &Observation) -> bool {
    !is_low_priority(observed, &decide_unlocked(observed.clone()))
}

/// The background run to start after `decision` is reported. Such a run either stores the holds with the state, or
/// checks the replica. It starts only if the Workspace is idle or waiting, because an apply does both itself.
pub(super) fn background(observed: &Observation, decision: &Decision) -> Option<Decision> {
    let is_resting = match decision {
        Decision::Idle(Idle::Gone | Idle::Draining) => false,
        Decision::Idle(_) => true,
        Decision::Wait(obstacle) => !is_lock(obstacle),
        _ => false,
    };
    if !is_resting {
        return None;
    }

    let is_due = |time: Option<Timestamp>| time.is_some_and(|time| time <= observed.now);
    if is_due(observed.store_holds_at) {
        Some(Decision::StoreHolds)
    } else if is_due(observed.replica.check_at) {
        Some(Decision::Replicate)
    } else {
        None
    }
}

/// Whether an active replica check must give way to another run. `observed` is the Workspace without that check.
///
/// A due source poll or drift check preempts the replica check only while the replica is unreachable. If they always
/// preempted it, a short interval could prevent every write of the replica.
pub(super) fn preempts_replica_check(observed: &Observation) -> bool {
    let next = if observed.replica.is_unreachable {
        decide_unlocked(observed.clone())
    } else {
        decide_under_lock(observed)
    };

    // A deletion waits for one attempt to write the replica.
    next.run_kind()
        .is_some_and(|kind| !matches!(kind, RunKind::Replicate | RunKind::Finalize))
}

/// Watches or cancels the active run.
fn supervise(observed: &Observation, run: RunKind) -> Decision {
    let is_cancelled = observed.is_cancelled && matches!(run, RunKind::Plan(..) | RunKind::Apply(_));
    // An outdated fetch may be waiting for an unresponsive server, and must not delay a destroy.
    let delays_destroy = matches!(run, RunKind::Fetch(_))
        && observed.is_run_outdated
        && (observed.deleting || observed.mode == Mode::Destroy);
    let delays_edit = run == RunKind::Replicate && observed.is_run_outdated;
    // A Workspace that is being deleted must not create anything more.
    let opposes_deletion = observed.deleting && !serves_deletion(observed, run);

    if observed.draining || is_cancelled || delays_destroy || delays_edit || opposes_deletion {
        Decision::Cancel(run)
    } else {
        Decision::Watch(run)
    }
}

/// Whether the run may continue after its Workspace is deleted.
fn serves_deletion(observed: &Observation, run: RunKind) -> bool {
    match run {
        RunKind::Fetch(kind) | RunKind::Plan(kind, _) | RunKind::Apply(kind) => {
            let is_wanted = match kind {
                PlanKind::Operation => true,
                PlanKind::Destroy => !observed.is_handed_over,
                PlanKind::Apply | PlanKind::Refresh => false,
            };
            is_wanted && observed.mode.changes_infrastructure() && !observed.deletion_protection
        }
        RunKind::Settle
        | RunKind::Reencrypt
        | RunKind::StoreHolds
        | RunKind::Replicate
        | RunKind::Finalize => true,
    }
}

#[cfg(test)]
pub(super) mod tests;
