//! The run that checks the replica between applies, and updates it if it is behind the stored state. In a
//! read-only mode, it only compares the two.
//!
//! The *replica* is the copy of the state in an object store, which `spec.state.replica` selects.

use ashlar_controller_model::{
    run::{
        request::BackendParams,
        result::{Outcome, RunError, RunResult},
    },
    states::replica::ReplicaReport,
};
use ashlar_runner::until_stopped;
use ashlar_state::portable_file;
use ashlar_store::kube::pull;

use super::{
    access::Access,
    replica::{Contents, Replica},
};
use crate::run::{context::session::RunSession, lock::LockedState};

/// `is_current` is whether the stored state was already replicated, so that the replica probably needs no update.
pub(in crate::run) async fn run(
    session: &RunSession,
    params: &BackendParams,
    is_current: bool,
) -> Result<RunResult, RunError> {
    let _permit = session.admit().await.map_err(|_| RunError::Abandoned)?;
    let opening = Box::pin(Access::open(session, &params.configuration, &params.inputs));
    let access = until_stopped(&session.handle.stop, opening)
        .await
        .ok_or(RunError::Abandoned)??;

    let replica = match Replica::open_to_compare(session, &access.bundle, &params.inputs, &access.credentials)
    {
        Some(Ok(replica)) if session.history.is_read_only => Some(
            Box::pin(replica.compare())
                .await
                .unwrap_or_else(|problem| problem),
        ),
        Some(Ok(replica)) => Some(Box::pin(update(session, &replica, is_current)).await?),
        Some(Err(problem)) => Some(problem),
        None => None,
    };
    Ok(RunResult {
        replica,
        ..Ok(Outcome::ReplicaChecked).into()
    })
}

/// Brings the replica up to date. The replica is read before the state is locked, so that no lock is taken if the
/// replica is unreachable or already up to date.
async fn update(
    session: &RunSession,
    replica: &Replica<'_>,
    is_current: bool,
) -> Result<ReplicaReport, RunError> {
    match replica.read().await {
        Err(problem) => return Ok(problem),
        Ok(Contents {
            object: Some(object),
            lock: Ok(None),
        }) if is_current => {
            // If the replica already has exactly the stored state, the run needs no lock.
            if let Ok(slot) = session.slot()
                && let Ok(own) = pull(session.cached_client(), &slot).await
                && let Some(bytes) = &own.bytes
                && portable_file(bytes, &own.recovered.state).is_ok_and(|file| *file == *object.bytes)
            {
                return Ok(replica.current(&own.recovered.state));
            }
        }
        Ok(_) => {}
    }

    let locked = LockedState::acquire(session, "OperationTypeReplicate").await?;
    let report = replica.update(&locked.store).await;
    locked.unlock().await;
    Ok(report)
}
