//! Decides what to do with a Workspace: a pure, total function from an observation to one decision.
//!
//! The checks are ordered by priority. Only `gate` returns [`Decision::Apply`].

mod deletion;
mod dependencies;
mod gate;
#[cfg(test)]
mod model;
mod operation;
mod plan;
mod source;

use ashlar_api::{DeletionPolicy, Mode, PlanKind};

use super::{
    decision::{Decision, Idle, Wait},
    observation::{Freshness, Observation},
};
use crate::model::request::{Cause, RunKind, plan_kind};

pub(super) fn decide(observed: &Observation) -> Decision {
    let decision = next_step(observed);
    let Some(wait) = observed.lock.as_ref().filter(|wait| wait.until > observed.now) else {
        return decision;
    };
    let blocked = match decision {
        Decision::Plan { .. } | Decision::Apply { .. } | Decision::Settle(_) | Decision::Reencrypt => true,
        // Another replica may still be creating resources. A user's lock does not block a deletion.
        Decision::Finalize { .. } | Decision::RemoveFinalizer => wait.lock.by_replica,
        _ => false,
    };
    if blocked {
        Decision::Wait(Wait::Lock(wait.clone()))
    } else {
        decision
    }
}

/// Decides again for a run that now holds the state lock.
///
/// A source poll or drift check that became due in the meantime is ignored. Otherwise a run that queues for longer than the interval
/// would never start.
pub(super) fn decide_under_lock(observed: &Observation) -> Decision {
    let mut observed = observed.clone();
    observed.due = None;
    if let Some(source) = &mut observed.source
        && matches!(source.freshness, Freshness::PollAt(_))
        && !source.requested
    {
        source.freshness = Freshness::NothingToFetch;
    }
    next_step(&observed)
}

/// Whether `decision` starts a periodic check that no apply is waiting for.
pub(super) fn is_low_priority(observed: &Observation, decision: &Decision) -> bool {
    matches!(
        decision,
        Decision::Plan {
            cause: Cause::Interval,
            ..
        }
    ) && !matches!(decide_under_lock(observed), Decision::Apply { .. })
}

/// Whether a queued drift check has become urgent, or is no longer the next step. `observed` is the Workspace without it.
pub(super) fn preempts_drift_check(observed: &Observation) -> bool {
    !is_low_priority(observed, &next_step(observed))
}

/// The run to start after `decision` is reported. Other runs come first; an apply stores the holds and writes the replica itself.
pub(super) fn background(observed: &Observation, decision: &Decision) -> Option<Decision> {
    let is_resting = match decision {
        Decision::Idle(Idle::Gone | Idle::Draining) | Decision::Wait(Wait::Lock(_)) => false,
        decision => matches!(decision, Decision::Idle(_) | Decision::Wait(_)),
    };
    let runs = [
        (observed.store_holds_at, Decision::StoreHolds),
        (observed.replica.check_at, Decision::Replicate),
    ];
    runs.into_iter()
        .find_map(|(due, run)| (is_resting && due? <= observed.now).then_some(run))
}

/// Whether an active replica check delays another run. `observed` is the Workspace without that check.
///
/// A poll or drift check counts only during an outage. Otherwise a short interval could prevent every write.
pub(super) fn preempts_replica_check(observed: &Observation) -> bool {
    let next = match observed.replica.is_unreachable {
        true => next_step(observed),
        false => decide_under_lock(observed),
    };
    // A deletion waits for one attempt to write the replica.
    next.run_kind()
        .is_some_and(|kind| !matches!(kind, RunKind::Replicate | RunKind::Finalize))
}

fn next_step(observed: &Observation) -> Decision {
    if let Some(run) = observed.run {
        return supervise(observed, run);
    }
    if observed.deleting && !observed.has_finalizer {
        return Decision::Idle(Idle::Gone);
    }
    if observed.finalization == Some(Ok(())) {
        return Decision::RemoveFinalizer;
    }
    if observed.draining {
        return Decision::Idle(Idle::Draining);
    }
    if observed.state.awaits_move {
        let message = "The namespace is being deleted. Waiting until the state is unlocked and moved to the operator's namespace. \
            If a command that has ended left a lock, find its ID with `kubectl get leases` and release it with `ashlar force-unlock`.";
        return Decision::Wait(Wait::Unreadable(message.to_owned()));
    }
    if observed.deleting && observed.deletion_protection {
        return Decision::Wait(Wait::Protected);
    }
    // The owner may be handing the state to this Workspace, which must then destroy it.
    if observed.deleting
        && observed.state.is_owner_deleted
        && observed.deletion_policy == DeletionPolicy::Destroy
        && observed.mode.changes_infrastructure()
    {
        let message =
            "The state belongs to another Workspace that is being deleted. Waiting until that one is gone.";
        return Decision::Wait(Wait::Unreadable(message.to_owned()));
    }
    if observed.deleting && !deletion::needs_destroy(observed) {
        return deletion::finalize(observed);
    }
    let kind = if observed.deleting {
        PlanKind::Destroy
    } else {
        plan_kind(observed.mode)
    };
    // A handover can make a suspended Workspace the owner of a state.
    if !observed.has_finalizer && !observed.state.foreign && observed.state.entry_count > 0 {
        return Decision::AddFinalizer;
    }
    // Suspending lets a user edit the state and the configuration without a plan in between.
    if observed.suspended && observed.operation.is_none() {
        return Decision::Idle(Idle::Suspended {
            up_to_date: plan::is_up_to_date(observed, kind),
        });
    }
    if !observed.has_finalizer {
        return Decision::AddFinalizer;
    }
    if let Some(message) = &observed.unreadable {
        return Decision::Wait(Wait::Unreadable(message.clone()));
    }
    if let Some(operation) = observed
        .operation
        .as_ref()
        .filter(|operation| operation.restores || observed.conflict.is_none())
    {
        return operation::decide(observed, operation);
    }
    if let Some(conflict) = &observed.conflict {
        return Decision::Wait(Wait::Conflict(conflict.clone()));
    }
    if observed.state.needs_reencryption && !observed.is_read_only() {
        return plan::backoff(observed, None).unwrap_or(Decision::Reencrypt);
    }
    if let Some(decision) = settle(observed) {
        return decision;
    }
    let next = dependencies::restrict(observed, kind, plan::decide(observed, kind));
    if source::precedes(observed, kind, &next) {
        return Decision::Fetch(kind);
    }
    if let (Decision::Apply { .. }, Some(hold)) = (&next, &observed.replica.hold) {
        return Decision::Wait(Wait::Replica(hold.clone()));
    }
    match (next, &observed.outputs_error) {
        (Decision::Idle(_), Some(error)) => Decision::Wait(Wait::Outputs(error.clone())),
        (Decision::Apply { .. }, _) if observed.successor_deadline > Some(observed.now) => {
            Decision::Wait(Wait::Successor)
        }
        (decision, _) => decision,
    }
}

/// Watches or cancels the active run. A Workspace that is being deleted must not create anything more.
fn supervise(observed: &Observation, run: RunKind) -> Decision {
    let serves_deletion = match run {
        RunKind::Fetch(kind) | RunKind::Plan(kind, _) | RunKind::Apply(kind) => {
            matches!(kind, PlanKind::Destroy | PlanKind::Operation)
                && observed.mode.changes_infrastructure()
                && !observed.deletion_protection
        }
        RunKind::Settle
        | RunKind::Reencrypt
        | RunKind::StoreHolds
        | RunKind::Replicate
        | RunKind::Finalize => true,
    };
    let is_cancelled = observed.is_cancelled && matches!(run, RunKind::Plan(..) | RunKind::Apply(_));
    // An outdated fetch may be waiting for an unresponsive server, and must not delay a destroy.
    let delays_destroy = matches!(run, RunKind::Fetch(_))
        && observed.is_run_outdated
        && (observed.deleting || observed.mode == Mode::Destroy);
    let delays_edit = run == RunKind::Replicate && observed.is_run_outdated;
    if observed.draining
        || is_cancelled
        || delays_destroy
        || delays_edit
        || (observed.deleting && !serves_deletion)
    {
        Decision::Cancel(run)
    } else {
        Decision::Watch(run)
    }
}

fn settle(observed: &Observation) -> Option<Decision> {
    let mut addresses = observed.state.uncertain.clone();
    addresses.retain(|address| observed.settled.contains(address));
    if addresses.is_empty() || observed.mode == Mode::PlanOnly {
        return None;
    }
    Some(plan::backoff(observed, None).unwrap_or(Decision::Settle(addresses)))
}

#[cfg(test)]
pub(super) mod tests;
