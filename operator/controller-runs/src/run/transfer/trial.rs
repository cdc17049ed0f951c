//! Reads the state for a *trial*: the plan of a `PlanOnly` Workspace that has no state of its own, against the state in
//! the module's backend.

use ashlar_api::{BackendStatus, Reason, escape_line};
use ashlar_controller_model::{
    reporting::message::truncate,
    run::{request::PlanParams, result::RunError},
    states::state::{is_absent, state_identity},
};
use ashlar_diag::Diag;
use ashlar_store::Recovered;

use super::access::{Access, decode, missing};
use crate::run::context::session::{RunSession, require_inputs};

/// If this plan is a trial, returns the backend's state, which the plan uses instead of the Workspace's `own` state.
/// The backend's state is never saved.
///
/// `warning` is set if `terraform.workspace` has another value in HCP Terraform than in Ashlar.
pub(in crate::run) async fn read(
    session: &RunSession,
    own: &Recovered,
    params: &PlanParams,
    warning: &mut Option<Diag>,
) -> Result<Option<(Recovered, BackendStatus)>, RunError> {
    if !session.settings.allows_trial() || !is_absent(own) {
        return Ok(None);
    }

    let inputs = require_inputs(&params.inputs, Reason::PlanFailed)?;
    let access = Access::open(session, &params.configuration, inputs).await?;
    let backend = access.backend()?;
    let location = backend.location();
    let name_mismatch = access
        .wait(&backend, backend.check_selection(&access.bundle))
        .await?;
    *warning = name_mismatch.map(|detail| Diag::warning("The Terraform workspace has another name", detail));

    let object = access.read(&backend).await?.ok_or_else(|| missing(location))?;
    let found = Recovered {
        state: decode(location, &object.bytes)?,
        ..Recovered::default()
    };
    // Terraform leaves an empty state at any location that it reads, including a mistyped one.
    if found.state.is_empty() {
        return Err(missing(location));
    }

    let identity = state_identity(&found);
    let status = BackendStatus {
        location: truncate(location),
        lineage: format!("{:.64}", escape_line(&identity.lineage)),
        serial: identity.serial,
        resource_count: identity.resource_count,
    };
    Ok(Some((found, status)))
}
