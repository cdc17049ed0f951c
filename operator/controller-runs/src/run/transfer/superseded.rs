//! Stops a Workspace whose backend has a later version of the state than its Secret, which would duplicate resources.
//!
//! That happens if Terraform applies after a cut-over, or if a stack returns to Terraform and is then adopted again.

use ashlar_api::Reason;
use ashlar_controller_model::{request::PlanParams, result::RunError, state::is_absent};
use ashlar_state::same_content;
use ashlar_store::Recovered;

use super::access::{Access, CHECK_TIMEOUT, bounded};
use crate::run::session::{RunSession, require_inputs};

/// Checks only until the first complete apply. An unreadable backend is ignored, because it may have been retired.
pub(in crate::run) async fn check(
    session: &RunSession,
    own: &Recovered,
    params: &PlanParams,
) -> Result<(), RunError> {
    let history = &session.history;
    let has_applied = history.last_applied.is_some() && !history.has_only_fallback;
    if session.settings.backend.is_none() || has_applied || is_absent(own) || params.scope.deleting {
        return Ok(());
    }
    let inputs = require_inputs(&params.inputs, Reason::PlanFailed)?;
    let access = Access::open(session, &params.configuration, inputs).await?;
    let Ok(backend) = access.backend() else {
        return Ok(());
    };
    let location = backend.location();
    // A replica at this location has its own check, which also finds locks and other lineages.
    let has_replica = session.settings.replica.is_some() && !history.is_read_only;
    if has_replica
        && access
            .replica()
            .is_ok_and(|replica| replica.location() == location)
    {
        return Ok(());
    }
    let object = bounded(&session.handle.stop, CHECK_TIMEOUT, location, backend.read()).await;
    let later = object
        .ok()
        .flatten()
        .and_then(|object| ashlar_state::read(&object.bytes).ok())
        .filter(|found| found.lineage == own.state.lineage && found.serial >= own.state.serial)
        .filter(|found| !same_content(found, &own.state));
    let Some(later) = later else { return Ok(()) };
    let message = format!(
        "Nothing is planned, because {location} has changes (serial {}) that the state Secret (serial {}) lacks. Stop \
         applying with Terraform. Then set spec.state.replica to {{}} and run `kubectl ashlar recover`, or copy the state with \
         `ashlar state push`. To discard those changes instead, remove spec.state.backend.",
        later.serial, own.state.serial
    );
    Err(RunError::failed(Reason::BackendFailed, message))
}
