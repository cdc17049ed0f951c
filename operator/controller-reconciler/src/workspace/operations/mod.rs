//! Carries out Operations.
//!
//! | Module | Purpose |
//! |---|---|
//! | `intake` | Verifies new Operations, and carries out those that need no plan |
//! | `cancel` | Carries out a `Cancel` Operation for `intake` |
//! | `queue` | Orders the Operations that edit the state. Each passes the same plan, gate and apply as any other change |
//! | `progress` | Derives the status of the first Operation in the queue |
//! | `orphans` | Reports the Operations whose Workspace does not exist |
//!
//! An Operation is carried out only if the admission policy has verified its requester. It must also still have the UID
//! with which the operator first saw it, so that a copy restored from a backup is not carried out again.

mod cancel;
pub(super) mod intake;
pub(super) mod orphans;
mod progress;
pub(super) mod queue;

use ashlar_api::{Operation, OperationPhase, OperationStatus, Reason, Workspace, escape_controls};
use ashlar_controller_model::reporting::{message::truncate, time::status_time};
use kube::ResourceExt;

use self::queue::Transition;
use super::{context::Context, decision::Decision, error::ReconcileError, observe::Observed};
use crate::cluster::{decisions::operations::set_status, events::Notice};

/// Writes the status of each Operation in the queue.
///
/// Call this before the Workspace's status is published. An Operation's status depends on the result of its run, and
/// that result is discarded once the Workspace's status is published.
pub(super) async fn report(
    context: &Context,
    observed: &Observed,
    decision: &Decision,
) -> Result<(), ReconcileError> {
    let queue = &observed.operations;
    let workspace = &observed.workspace;
    for (operation, transition) in &queue.concluded {
        advance(context, workspace, operation, transition.clone(), None).await?;
    }

    let Some((current, waiting)) = queue.pending.split_first() else {
        return Ok(());
    };
    if let Some(transition) = progress::of_current(observed, decision) {
        let plan = observed.status.plan.as_ref();
        let plan = plan.filter(|plan| queue::is_for(current, &plan.basis.inputs));
        let digest = plan.map(|plan| plan.digest.clone());
        advance(context, workspace, current, transition, digest).await?;
    }

    for operation in waiting {
        let message = format!("Waiting for Operation {}.", current.name_any());
        let transition = Transition::new(OperationPhase::Pending, message);
        advance(context, workspace, operation, transition, None).await?;
    }
    Ok(())
}

/// Writes the Operation's status if `transition` changes it. Publishes an event if the Operation has succeeded or
/// failed.
async fn advance(
    context: &Context,
    workspace: &Workspace,
    operation: &Operation,
    transition: Transition,
    digest: Option<String>,
) -> Result<Operation, ReconcileError> {
    let status = new_status(operation, transition, digest);
    if operation.status.as_ref() == Some(&status) {
        return Ok(operation.clone());
    }

    let updated = set_status(&context.client, operation, &status).await;
    let updated = updated.map_err(ReconcileError::api("update an Operation"))?;

    let spec = &operation.spec;
    let event = format!(
        "Operation {} ({:?}, requested by {:?}): {}",
        operation.name_any(),
        spec.ty,
        spec.requester,
        status.message
    );
    let notice = match status.phase {
        OperationPhase::Succeeded => Notice::normal(Reason::OperationSucceeded, event),
        OperationPhase::Failed => Notice::warning(Reason::OperationFailed, event),
        _ => return Ok(updated),
    };
    context.events.publish(workspace, notice).await;
    Ok(updated)
}

/// The status of an Operation after `transition`. `digest` identifies the Operation's plan. If it is `None`, the
/// earlier digest remains.
fn new_status(operation: &Operation, transition: Transition, digest: Option<String>) -> OperationStatus {
    let Transition { phase, message } = transition;
    OperationStatus {
        phase,
        message: truncate(&escape_controls(&message)),
        digest: digest.or_else(|| operation.status.as_ref()?.digest.clone()),
        finished_at: phase.is_final().then(|| status_time(ashlar_clock::now())),
    }
}
