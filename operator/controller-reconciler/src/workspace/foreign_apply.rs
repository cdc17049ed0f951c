//! Keeps this replica from fetching the source while another replica applies the Workspace.
//!
//! Each Workspace belongs to one replica of the operator, its *owner*. If the owner changes during an apply, as in a
//! rolling update, two replicas reconcile the Workspace. The state lock stops the new owner's plans and applies, but a
//! fetch takes no lock.
//!
//! Reporting a fetch would clear `status.run`, so the other replica's apply would look lost. Delaying the report until
//! the apply ends is no better, because the fetched revision would be outdated by then. The new owner therefore starts
//! no fetch, and discards one that has started.

use ashlar_api::Workspace;
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef,
    reporting::message::format_errors,
    run::{request::RunKind, run_state::Run},
};
use ashlar_store::kube::lock_holder;

use super::{context::Context, error::ReconcileError};

/// Whether the status reports an apply, and another replica holds the state lock.
pub(super) async fn is_in_progress(context: &Context, workspace: &Workspace) -> Result<bool, ReconcileError> {
    // Only an apply has a name in `status.run`.
    let reported_run = workspace.status.as_ref().and_then(|status| status.run.as_ref());
    if reported_run.is_none_or(|run| run.name.is_none()) {
        return Ok(false);
    }
    let Ok(slot) = WorkspaceRef::of(workspace).slot() else {
        return Ok(false);
    };

    let holder = lock_holder(&context.client, &slot).await;
    let holder = holder.map_err(|diags| ReconcileError::Lock(format_errors(&diags)))?;
    let replica = holder.and_then(|holder| holder.replica);
    Ok(replica.is_some_and(|replica| replica != context.options.replica))
}

/// If `run` is a fetch during another replica's apply, stops the run or discards its result, and returns `true`.
pub(super) async fn discard_fetch(
    context: &Context,
    workspace: &Workspace,
    run: &Run,
) -> Result<bool, ReconcileError> {
    if !matches!(run.info.kind, RunKind::Fetch(_)) || !is_in_progress(context, workspace).await? {
        return Ok(false);
    }

    if run.result().is_some() {
        context.executor.remove(&run.info).await?;
    } else {
        context.executor.cancel(&run.info).await?;
    }
    context.memos.discard_fetch(&run.info.workspace.uid);
    Ok(true)
}
