//! Finds the next step of a Workspace, as if nothing were in the way. `decide` then tests that step against the
//! obstacles.
//!
//! The step follows from the *task*, the Workspace's most urgent work; see `observation::task`. The ordinary task is to
//! *converge*: to create a plan, and to apply it. The task of a deleted Workspace with nothing to destroy is the
//! *release* of its state. A finalize run then leaves the state for another Workspace, or deletes it if it is empty.

use ashlar_api::{Mode, PlanKind, Standing};
use ashlar_controller_model::run::request::Cause;

use super::source::{self, FetchFor};
use crate::workspace::{
    decision::{Decision, Idle},
    observation::{
        Observation, ObservedOperation, ObservedPlan,
        task::{PlanFrom, Task},
    },
};

pub(super) fn next(observed: &Observation) -> Decision {
    match observed.task() {
        Task::Release => release(observed),
        _ if !observed.has_finalizer => Decision::AddFinalizer,
        Task::Operation(operation) => operate(observed, operation),
        Task::Reencrypt => Decision::Reencrypt,
        Task::Settle(addresses) => Decision::Settle(addresses),
        Task::Converge(_) if observed.is_destroyed_without_inputs() => Decision::Idle(Idle::Destroyed),
        Task::Converge(kind) => converge(observed, kind),
    }
}

/// The last steps of a deletion. The state is left untouched if it is unreadable, if the Workspace does not own it, or
/// if the mode is `PlanOnly`.
fn release(observed: &Observation) -> Decision {
    let is_read_only = observed.mode == Mode::PlanOnly && !observed.state.lineage.is_empty();

    // The next Workspace that uses the state must inherit the holds, and any handover or suspension. A finalize run
    // therefore stores these records with the state.
    //
    // The run is needed even if the observation is not *reliable*, for example because an input was unreadable. That is
    // safe, because each part of `has_unstored_record` implies that the state itself is readable and owned.
    let has_unstored_release = observed.must_record_release()
        && observed.state.is_own()
        && observed.conflict.is_none()
        && !is_read_only;
    let has_unstored_record =
        observed.store_holds_at.is_some() || observed.unread_rejections.is_some() || has_unstored_release;
    if !observed.is_reliable() && has_unstored_record && observed.state.entry_count > 0 {
        return Decision::Finalize { delete_state: false };
    }

    if !observed.is_reliable() || observed.state.foreign || is_read_only {
        return Decision::RemoveFinalizer;
    }

    // Update the *replica*, the copy of the state in an external backend. Try only once, because neither an outage nor
    // a user's lock may block the deletion.
    if observed.replica.has_untried_write && observed.lock.is_none() {
        return Decision::Replicate;
    }

    let may_delete = observed.mode.changes_infrastructure() || observed.state.lineage.is_empty();
    Decision::Finalize {
        delete_state: may_delete && observed.is_state_empty(),
    }
}

/// The next step of an Operation that edits the state: fetch, plan or apply.
fn operate(observed: &Observation, operation: &ObservedOperation) -> Decision {
    let kind = PlanKind::Operation;

    // Only an import needs the configuration, so only an import waits for every fetch that is due. Other Operations
    // fetch only if the source must be checked for a new revision, for example after an edit of the spec.
    let needs_check = observed.source.as_ref().is_some_and(|source| source.needs_check);
    if (operation.imports || needs_check) && source::is_fetch_due(observed, FetchFor::PollsAndEdits) {
        return Decision::Fetch(kind);
    }

    match observed.current_plan() {
        Some(plan) => Decision::Apply {
            kind,
            digest: plan.digest.clone(),
        },
        None => Decision::Plan {
            kind,
            cause: Cause::Operation,
            from: PlanFrom::Spec,
        },
    }
}

/// The step towards an applied plan of this kind: plan, apply, or stay idle.
fn converge(observed: &Observation, kind: PlanKind) -> Decision {
    // Without inputs, the next step is nominally a plan. An obstacle stops it, and reports the missing input.
    let Some(Ok((inputs, from))) = observed.task_inputs() else {
        return Decision::Plan {
            kind,
            cause: Cause::InputsChanged,
            from: PlanFrom::Spec,
        };
    };

    let replan = |cause| Decision::Plan { kind, cause, from };
    let plan = match observed.valid_plan(kind, &inputs) {
        Err(cause) => return replan(cause),
        Ok(_) if observed.requested => return replan(Cause::Requested),
        Ok(plan) => plan,
    };

    let is_pending = plan.standing == Standing::Pending;
    if !is_pending && observed.deleting {
        return release(observed);
    }
    if let Some(cause) = replan_cause(observed, plan) {
        return replan(cause);
    }

    match kind {
        _ if can_apply(observed, plan) => Decision::Apply {
            kind,
            digest: plan.digest.clone(),
        },
        _ if is_pending => Decision::Idle(Idle::PlanOnly),
        _ if plan.defers => Decision::Idle(Idle::Deferred),
        PlanKind::Apply | PlanKind::Operation => Decision::Idle(Idle::InSync),
        PlanKind::Destroy => Decision::Idle(Idle::Destroyed),
        PlanKind::Refresh => Decision::Idle(Idle::Observed),
    }
}

fn can_apply(observed: &Observation, plan: &ObservedPlan) -> bool {
    plan.standing == Standing::Pending && observed.mode != Mode::PlanOnly
}

/// Why a plan that still matches the inputs and the state must be replaced, if it must.
fn replan_cause(observed: &Observation, plan: &ObservedPlan) -> Option<Cause> {
    let is_done = plan.standing != Standing::Pending;
    if is_done && observed.has_unplanned_dependencies {
        return Some(Cause::InputsChanged);
    }
    if is_done && plan.invokes {
        return Some(Cause::Invoked);
    }

    // A plan from a read-only mode did not take ownership of the state. If the mode now changes infrastructure, a new
    // plan must take it.
    let lacks_ownership = plan.standing != Standing::Applied
        && observed.state.foreign
        && observed.mode.changes_infrastructure();
    if lacks_ownership {
        return Some(Cause::ModeChanged);
    }

    let has_outdated_drift = !is_done && plan.has_outdated_drift;
    let has_outdated_rules = can_apply(observed, plan) && observed.findings.is_outdated;
    // Changed rules matter only for a plan that can be applied. Checks, however, also run in `PlanOnly` mode. Their
    // input is the *export*, a masked copy of the plan. If it is gone, a new plan must create it in every mode.
    if has_outdated_drift || has_outdated_rules || observed.findings.lacks_export() {
        return Some(Cause::PolicyChanged);
    }

    let is_due = observed.due.is_some_and(|due| due <= observed.now);
    if !is_due {
        None
    } else if is_done && plan.defers {
        Some(Cause::Deferred)
    } else {
        Some(Cause::Interval)
    }
}
