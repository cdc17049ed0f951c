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
    message::format_errors,
    request::{Cause, RunKind},
    run_state::Run,
    workspace_ref::WorkspaceRef,
};
use ashlar_store::kube::{Holder, lock_holder};
use kube::ResourceExt;

use super::queue::{Step, phase};
use crate::workspace::{
    context::Context,
    error::ReconcileError,
    observe::holds::begin::{self, Stopped},
    status::{self, state::consume_approval},
};

const WAITING: &str = "No plan or apply is in progress, but a plan is waiting to be applied. To stop it, run `kubectl ashlar reject`.";
const STOPPING: &str = "Waiting for the provider operations in progress to finish.";

pub(super) async fn step(
    context: &Context,
    workspace: &mut Workspace,
    run: Option<&Run>,
    operation: &Operation,
) -> Result<Option<Step>, ReconcileError> {
    let mut status = workspace.status.clone().unwrap_or_default();
    if phase(operation) == Some(Running) {
        return conclusion(context, workspace, &status, run).await;
    }
    let reference = OperationRef {
        name: operation.name_any(),
        requester: operation.spec.requester.clone(),
    };
    if status.cancellation.as_ref() == Some(&reference) {
        return Ok(Some((Running, STOPPING.to_owned())));
    }
    let current = match run {
        Some(run) => stopped_by(run.info.kind)
            .filter(|_| run.result().is_none())
            .map(|stopped| (stopped, Some(run.info.object_name()))),
        None => other_holder(context, workspace).await?.map(|holder| {
            let name = status.run.as_ref().and_then(|run| run.name.clone());
            (stopped_elsewhere(&holder, &status), name)
        }),
    };
    let stopped = match (current, &operation.spec.run) {
        // The apply failed before its first change, and awaits a retry.
        (None | Some((Stopped::Other, _)), None)
            if has_passed_gate(&status) && status.last_failure.is_some() =>
        {
            Stopped::Apply
        }
        (Some((stopped, name)), wanted) if wanted.is_none() || name == *wanted => stopped,
        (_, Some(wanted)) => return Ok(Some((Failed, format!("Run {wanted:?} is not in progress.")))),
        (_, None) if has_passed_gate(&status) => return Ok(Some((Succeeded, WAITING.to_owned()))),
        (_, None) => return Ok(Some((Succeeded, "No plan or apply is in progress.".to_owned()))),
    };
    let now = ashlar_clock::now();
    begin::cancellation(&mut status, workspace, stopped, &reference.requester, now);
    // Consume the approval here, because an apply that has not begun has not consumed it.
    if let Some(plan) = status.plan.clone().filter(|_| stopped == Stopped::Apply) {
        consume_approval(&mut status, &plan.digest);
    }
    status.cancellation = Some(reference);
    *workspace = status::write(context, workspace, &status).await?;
    Ok(Some((Running, STOPPING.to_owned())))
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

/// The result of a cancellation. It succeeds once the status records the backoff that prevents an immediate retry.
async fn conclusion(
    context: &Context,
    workspace: &Workspace,
    status: &WorkspaceStatus,
    run: Option<&Run>,
) -> Result<Option<Step>, ReconcileError> {
    let failure = status.last_failure.as_ref();
    let is_recorded =
        failure.is_some_and(|failure| Reason::parse(&failure.reason) == Some(Reason::Cancelled));
    Ok(
        match run.and_then(|run| Some((stopped_by(run.info.kind)?, run.result()))) {
            Some((stopped, Some(result))) if result.outcome.is_ok() => {
                let message = match stopped {
                    Stopped::Plan => {
                        "The plan finished before it could be stopped. The Workspace's status.holds lists its changes."
                    }
                    Stopped::Apply | Stopped::Other => "The run finished before it could be stopped.",
                };
                Some((Failed, message.to_owned()))
            }
            // Conclude even with a finished run: storing holds may change no status, so no reconcile may follow.
            None if run.is_none_or(|run| run.result().is_some())
                && is_recorded
                && status.cancellation.is_none()
                && other_holder(context, workspace).await?.is_none() =>
            {
                Some((Succeeded, "The run was stopped.".to_owned()))
            }
            _ => None,
        },
    )
}

/// Returns `None` for a run that cannot be cancelled.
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
