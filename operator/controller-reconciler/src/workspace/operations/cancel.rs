//! Carries out a `Cancel` Operation.
//!
//! The Workspace's status records the cancellation before the Operation is acknowledged or the run is stopped. Deleting the
//! Operation therefore withdraws nothing.

use ashlar_api::{
    ApprovalState, Operation,
    OperationPhase::{Failed, Running, Succeeded},
    OperationRef, PlanKind, Reason, Standing, Workspace, WorkspaceStatus,
};
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef,
    reporting::message::format_errors,
    run::{
        request::{Cause, RunKind},
        run_state::Run,
    },
};
use ashlar_store::kube::{Holder, lock_holder};
use kube::ResourceExt;

use super::queue::{Transition, phase};
use crate::workspace::{
    context::Context,
    error::ReconcileError,
    observe::holds::begin::{self, Stopped},
    status::{self, state::consume_approval},
};

const WAITING: &str = "No plan or apply is in progress, but a plan is waiting to be applied. To stop it, run `kubectl ashlar reject`.";
const STOPPING: &str = "Waiting for the provider operations in progress to finish.";

/// A run that is in progress and can be cancelled.
struct ActiveRun {
    stopped: Stopped,
    /// The name of the Run object. `None` if another replica or a Job executes the run, and the status does not name
    /// it.
    name: Option<String>,
}

/// Records a new cancellation, or concludes one that is running. Returns `None` while the run is still stopping.
pub(super) async fn carry_out(
    context: &Context,
    workspace: &mut Workspace,
    run: Option<&Run>,
    operation: &Operation,
) -> Result<Option<Transition>, ReconcileError> {
    let mut status = workspace.status.clone().unwrap_or_default();
    if phase(operation) == Some(Running) {
        return conclusion(context, workspace, &status, run).await;
    }

    let reference = OperationRef {
        name: operation.name_any(),
        requester: operation.spec.requester.clone(),
    };
    if status.cancellation.as_ref() == Some(&reference) {
        return Ok(Some(Transition::new(Running, STOPPING)));
    }

    let active = active_run(context, workspace, &status, run).await?;
    let wanted = &operation.spec.run;
    let Some(stopped) = target(active, wanted, &status) else {
        return Ok(Some(match wanted {
            Some(wanted) => Transition::new(Failed, format!("Run {wanted:?} is not in progress.")),
            None if has_passed_gate(&status) => Transition::new(Succeeded, WAITING),
            None => Transition::new(Succeeded, "No plan or apply is in progress."),
        }));
    };

    let now = ashlar_clock::now();
    begin::cancellation(&mut status, workspace, stopped, &reference.requester, now);
    // Consume the approval here, because an apply that has not begun has not consumed it.
    if stopped == Stopped::Apply
        && let Some(plan) = status.plan.clone()
    {
        consume_approval(&mut status, &plan.digest);
    }
    status.cancellation = Some(reference);

    *workspace = status::write(context, workspace, &status).await?;
    Ok(Some(Transition::new(Running, STOPPING)))
}

/// The run that a cancellation would stop. That is this replica's `run`, unless it has finished or cannot be cancelled.
/// If this replica has no run, it is the run of the replica or Job that holds the state lock.
async fn active_run(
    context: &Context,
    workspace: &Workspace,
    status: &WorkspaceStatus,
    run: Option<&Run>,
) -> Result<Option<ActiveRun>, ReconcileError> {
    match run {
        Some(run) if run.result().is_some() => Ok(None),
        Some(run) => Ok(stopped_by(run.info.kind).map(|stopped| ActiveRun {
            stopped,
            name: Some(run.info.object_name()),
        })),
        None => {
            let holder = other_holder(context, workspace).await?;
            Ok(holder.map(|holder| ActiveRun {
                stopped: stopped_elsewhere(&holder, status),
                name: status.run.as_ref().and_then(|run| run.name.clone()),
            }))
        }
    }
}

/// What the cancellation stops, if anything. `wanted` is the name of the Run, if the Operation is only for that one.
fn target(active: Option<ActiveRun>, wanted: &Option<String>, status: &WorkspaceStatus) -> Option<Stopped> {
    if wanted.is_some() {
        return active.filter(|run| run.name == *wanted).map(|run| run.stopped);
    }

    // A failure together with an unused approval means that the apply failed before its first change. Its retry can be
    // cancelled like a running apply.
    let awaits_retry = has_passed_gate(status) && status.last_failure.is_some();
    match active.map(|run| run.stopped) {
        None | Some(Stopped::Other) if awaits_retry => Some(Stopped::Apply),
        stopped => stopped,
    }
}

/// Whether the pending plan has all the approvals that it needs, and has not used them.
fn has_passed_gate(status: &WorkspaceStatus) -> bool {
    let plan = status
        .plan
        .as_ref()
        .filter(|plan| plan.kind != PlanKind::Operation);
    let is_unspent = plan
        .is_some_and(|plan| plan.standing == Standing::Pending && !status.spent_plans.contains(&plan.digest));

    let state = status.approval.as_ref().map(|approval| approval.state);
    let has_passed = matches!(state, Some(ApprovalState::Approved | ApprovalState::NotRequired));
    is_unspent && has_passed
}

/// The result of a cancellation that is running, or `None` if there is none yet. The cancellation succeeds once the run
/// has released the lock, and the status records a `Cancelled` failure, which delays the retry.
async fn conclusion(
    context: &Context,
    workspace: &Workspace,
    status: &WorkspaceStatus,
    run: Option<&Run>,
) -> Result<Option<Transition>, ReconcileError> {
    if let Some(run) = run {
        let Some(result) = run.result() else {
            return Ok(None);
        };

        // Ignore a finished run of a kind that cannot be cancelled, such as one that stored the holds, and check the
        // status below. Returning `None` here could leave the Operation running: such a run may not change the status,
        // so no further reconcile would follow.
        if let Some(stopped) = stopped_by(run.info.kind) {
            let is_too_late = result.outcome.is_ok();
            return Ok(is_too_late.then(|| too_late(stopped)));
        }
    }

    let failure = status.last_failure.as_ref();
    let is_recorded =
        failure.is_some_and(|failure| Reason::parse(&failure.reason) == Some(Reason::Cancelled));
    if !is_recorded || status.cancellation.is_some() || other_holder(context, workspace).await?.is_some() {
        return Ok(None);
    }
    Ok(Some(Transition::new(Succeeded, "The run was stopped.")))
}

/// The result of a cancellation whose run has succeeded regardless.
fn too_late(stopped: Stopped) -> Transition {
    let message = match stopped {
        Stopped::Plan => {
            "The plan finished before it could be stopped. The Workspace's status.holds lists its changes."
        }
        Stopped::Apply | Stopped::Other => "The run finished before it could be stopped.",
    };
    Transition::new(Failed, message)
}

/// What cancelling a run of this kind stops. Returns `None` for a run that cannot be cancelled.
fn stopped_by(kind: RunKind) -> Option<Stopped> {
    match kind {
        RunKind::Plan(PlanKind::Operation, _)
        | RunKind::Apply(PlanKind::Operation)
        | RunKind::Plan(_, Cause::Interval) => Some(Stopped::Other),
        RunKind::Plan(..) => Some(Stopped::Plan),
        RunKind::Apply(_) => Some(Stopped::Apply),
        _ => None,
    }
}

/// The kind of run that another replica or a Job holds the lock for.
fn stopped_elsewhere(holder: &Holder, status: &WorkspaceStatus) -> Stopped {
    let is_operation = status
        .plan
        .as_ref()
        .is_some_and(|plan| plan.kind == PlanKind::Operation);
    match &*holder.info.operation {
        "OperationTypeApply" if !is_operation => Stopped::Apply,
        "OperationTypePlan" => Stopped::Plan,
        _ => Stopped::Other,
    }
}

/// The replica or Job that holds the lock, although this replica has no run.
async fn other_holder(context: &Context, workspace: &Workspace) -> Result<Option<Holder>, ReconcileError> {
    let Ok(slot) = WorkspaceRef::of(workspace).slot() else {
        return Ok(None);
    };
    let holder = lock_holder(&context.client, &slot).await;
    let holder = holder.map_err(|diags| ReconcileError::Lock(format_errors(&diags)))?;
    Ok(holder.filter(|holder| holder.replica.is_some()))
}
