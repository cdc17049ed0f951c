//! Keeps a Workspace from starting a new state while its backend or replica has one, which would duplicate resources.

use ashlar_api::Reason;
use ashlar_controller_model::{
    request::{Configuration, Inputs},
    result::RunError,
    state::is_absent,
    workspace_ref::WorkspaceRef,
};
use ashlar_store::Recovered;

use super::access::Access;
use crate::run::session::{RunSession, require_inputs};

/// Fails if the Workspace has no state, and its backend or replica has one or cannot be read. `PlanOnly` mode skips
/// this check, but `spec.state.ignoreExternal` does not disable it.
pub(in crate::run) async fn check(
    session: &RunSession,
    own: &Recovered,
    configuration: &Configuration,
    inputs: &Inputs,
) -> Result<(), RunError> {
    if !session.settings.requires_vacancy() || !is_absent(own) {
        return Ok(());
    }
    let inputs = require_inputs(inputs, Reason::PlanFailed)?;
    let access = Access::open(session, configuration, inputs).await?;
    match Box::pin(find(session, &access)).await {
        Ok(None) => Ok(()),
        Ok(Some(found)) => Err(RunError::failed(
            Reason::StateElsewhere,
            format!(
                "Nothing is planned or applied, because existing resources could be created again: this Workspace has no state, but {found}"
            ),
        )),
        Err(RunError::Failed { reason, message }) => Err(RunError::failed(
            reason,
            format!(
                "This Workspace has no state, and waits until it can check whether its backend or replica has one. {message}"
            ),
        )),
        Err(error) => Err(error),
    }
}

/// Describes the state that was found, and the command that copies it.
async fn find(session: &RunSession, access: &Access<'_>) -> Result<Option<String>, RunError> {
    let WorkspaceRef { namespace, name, .. } = &session.workspace;
    let command = |verb: &str| format!("`kubectl ashlar {verb} -n {namespace} {name}`");
    let backend = session.settings.backend.as_ref().map(|_| access.backend());
    // The replica comes first, because a backend at another location is outdated after the cut-over.
    if session.settings.replica.is_some() {
        let replica = access.replica()?;
        if access.is_occupied(&replica).await? {
            let mut text = format!(
                "its replica {} has one. To recover it, run {}.",
                replica.location(),
                command("recover")
            );
            if matches!(&backend, Some(Ok(backend)) if backend.location() == replica.location()) {
                text += &format!(
                    " If Terraform has managed it until now, run {} instead.",
                    command("cutover")
                );
            }
            return Ok(Some(text));
        }
    }
    let Some(backend) = backend.transpose()? else {
        return Ok(None);
    };
    Ok(access.is_occupied(&backend).await?.then(|| {
        format!(
            "its backend {} has one. To take it over, run {}.",
            backend.location(),
            command("cutover")
        )
    }))
}
