//! Waits for what an apply needs before it locks the state: its sidecars and a slot in the queue.

use ashlar_controller_model::run::{request::ApplyParams, result::RunError};
use ashlar_provider::{SidecarGuard, container_memory_limit};
use ashlar_runner::{LargePlanPermit, admit_large_apply, until_stopped};

use crate::run::{
    context::session::{Admission, RunSession, cancelled_in_queue},
    stored::stored_plan,
};

/// Waits for a slot in the queue. A large apply gives that slot back, waits for its turn among the large runs, and
/// then waits for a slot again.
pub(super) async fn admit(
    session: &RunSession,
    params: &ApplyParams,
) -> Result<(Admission, Option<LargePlanPermit>), RunError> {
    let admission = session.admit().await?;
    if !Box::pin(is_large(session, params)).await {
        return Ok((admission, None));
    }

    drop(admission);
    let stop = &session.handle.stop;
    let turn = until_stopped(stop, admit_large_apply())
        .await
        .ok_or_else(cancelled_in_queue)?;
    Ok((session.admit().await?, Some(turn)))
}

/// Whether the stored plan is large compared with the container's memory limit. Without a limit, no plan is large. A
/// plan that cannot be loaded is not large either; its error is reported later, under the lock.
async fn is_large(session: &RunSession, params: &ApplyParams) -> bool {
    if container_memory_limit().is_none() {
        return false;
    }

    let size = stored_plan::size(session, &params.digest).await;
    size.is_some_and(|size| session.env.shared.runner.evaluation.is_large_plan(size))
}

/// Waits for exclusive use of the plan's sidecars. Errors are reported later, under the lock.
pub(super) async fn reserve_sidecars(session: &RunSession, params: &ApplyParams) -> Option<SidecarGuard> {
    let inputs = params.inputs.get().ok()?;
    if inputs.sidecars.is_empty() {
        return None;
    }

    let stored = stored_plan::load(session, &params.digest).await.ok()??;
    Some(session.sidecar_settings(inputs).take_sidecars(&stored.plan).await)
}
