//! Decides whether a new plan is needed, and what follows from a valid one.

use ashlar_api::{Mode, PlanKind, Standing};

use super::{deletion, gate, source};
use crate::{
    model::{inputs::InputError, request::Cause},
    workspace::{
        decision::{Decision, Idle, PlanFrom, Wait, last_applied_inputs},
        observation::{Observation, ObservedPlan},
    },
};

pub(super) fn decide(observed: &Observation, kind: PlanKind) -> Decision {
    // With nothing left to destroy, no input is needed.
    if kind == PlanKind::Destroy
        && lacks_input(observed)
        && deletion::is_state_empty(observed)
        && !observed.deleting
        && (!observed.requested || observed.last_applied.is_none())
    {
        return Decision::Idle(Idle::Destroyed);
    }
    let (inputs, from) = match select_inputs(observed) {
        Ok(selected) => selected,
        Err(wait) => return Decision::Wait(wait),
    };
    if let Some(wait) = backoff(observed, Some(&inputs))
        && !observed.requested
    {
        return wait;
    }
    let replan = |cause| Decision::Plan { kind, cause, from };
    let plan = match valid_plan(observed, kind, &inputs) {
        Err(cause) => return replan(cause),
        Ok(_) if observed.requested => return replan(Cause::Requested),
        Ok(plan) => plan,
    };
    let done = plan.standing != Standing::Pending;
    if done && observed.deleting {
        // An uncertain change may have created a resource that the destroy plan did not know.
        return match observed.state.uncertain.is_empty() {
            true => deletion::finalize(observed),
            false => Decision::Wait(Wait::Uncertain(observed.state.uncertain.clone())),
        };
    }
    if done && observed.has_unplanned_dependencies {
        return replan(Cause::InputsChanged);
    }
    if done && plan.invokes {
        return replan(Cause::Invoked);
    }
    // A plan from a read-only mode did not take ownership of the state.
    if plan.standing != Standing::Applied && observed.state.foreign && observed.mode.changes_infrastructure()
    {
        return replan(Cause::ModeChanged);
    }
    if !done && plan.has_outdated_drift {
        return replan(Cause::PolicyChanged);
    }
    let is_due = observed.due.is_some_and(|due| due <= observed.now);
    if !done && observed.mode != Mode::PlanOnly {
        if observed.verdict.outdated {
            return replan(Cause::PolicyChanged);
        }
        if !is_due {
            return match gate::decide(observed, plan) {
                Decision::Wait(Wait::Approval { .. }) if observed.withholds_correction => {
                    Decision::Idle(Idle::Drifted)
                }
                Decision::Wait(Wait::Obstacle(_))
                    if observed.withholds_correction && observed.verdict.veto.is_some() =>
                {
                    Decision::Idle(Idle::Drifted)
                }
                decision => decision,
            };
        }
    }
    if is_due {
        return replan(if plan.defers && done {
            Cause::Deferred
        } else {
            Cause::Interval
        });
    }
    Decision::Idle(match kind {
        _ if !done => Idle::PlanOnly,
        _ if plan.defers => Idle::Deferred,
        PlanKind::Apply | PlanKind::Operation => Idle::InSync,
        PlanKind::Destroy => Idle::Destroyed,
        PlanKind::Refresh => Idle::Observed,
    })
}

/// Selects the input digest and configuration to plan. If the source or an input is unavailable, a destroy uses the
/// last applied plan, because inputs are often deleted together with their Workspace.
fn select_inputs(observed: &Observation) -> Result<(String, PlanFrom), Wait> {
    let destroys = observed.deleting || observed.mode == Mode::Destroy;
    let fallback = last_applied_inputs(observed).filter(|_| destroys);
    let is_gone = |inputs: &Result<_, _>| {
        inputs.is_err() && (observed.deleting || lacks_input(observed) || source::is_unavailable(observed))
    };
    match (&observed.inputs, fallback) {
        (None, _) => Err(Wait::Unreadable("The inputs have not been read.".to_owned())),
        (Some(inputs), Some(digest))
            if is_gone(inputs) || source::is_revision_unavailable(observed, &digest) =>
        {
            Ok((digest, PlanFrom::LastApplied))
        }
        (Some(Ok(digest)), _) => Ok((digest.clone(), PlanFrom::Spec)),
        (Some(Err(error)), _) => Err(Wait::Inputs(error.clone())),
    }
}

fn lacks_input(observed: &Observation) -> bool {
    matches!(observed.inputs, Some(Err(InputError::Missing(_))))
}

/// Waits if a run with the same input digest failed recently.
pub(super) fn backoff(observed: &Observation, inputs: Option<&str>) -> Option<Decision> {
    let failure = observed.failure.as_ref()?;
    let applies = failure.inputs.as_deref() == inputs && failure.until > observed.now;
    applies.then_some(Decision::Wait(Wait::Backoff {
        reason: failure.reason,
        until: failure.until,
    }))
}

/// Whether the current spec is completely applied.
pub(super) fn is_up_to_date(observed: &Observation, kind: PlanKind) -> bool {
    let plan = observed
        .inputs_digest()
        .and_then(|inputs| valid_plan(observed, kind, inputs).ok());
    observed.is_reliable()
        && observed.failure.is_none()
        && plan.is_some_and(|plan| plan.standing != Standing::Pending && !plan.defers)
}

/// The latest plan if it is still valid, or else why a new one is needed.
pub(super) fn valid_plan<'a>(
    observed: &'a Observation,
    kind: PlanKind,
    inputs: &str,
) -> Result<&'a ObservedPlan, Cause> {
    let plan = observed.plan.as_ref().ok_or(Cause::NeverPlanned)?;
    let (basis, state) = (&plan.basis, &observed.state);
    // A deletion must destroy every resource, so a targeted plan does not suffice.
    if plan.kind != kind && plan.kind == PlanKind::Operation {
        Err(Cause::StateChanged)
    } else if plan.kind != kind || (observed.deleting && plan.partial) {
        Err(Cause::ModeChanged)
    } else if basis.inputs != inputs || plan.has_outdated_references {
        Err(Cause::InputsChanged)
    } else if (&basis.lineage, basis.serial, &basis.begun_plan)
        != (&state.lineage, state.serial, &state.begun_plan)
        // A cancellation consumes the approval of an apply that has not begun.
        || (plan.standing == Standing::Pending && observed.consumed_approvals.contains(&plan.digest))
    {
        Err(Cause::StateChanged)
    } else {
        Ok(plan)
    }
}
