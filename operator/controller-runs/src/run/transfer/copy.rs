//! Reads the state that a `Cutover` or `Recover` Operation copies: once for its plan, and again when it is applied.
//!
//! Both copy an external state into the Workspace's Secret. A `Cutover` takes it from the module's backend, to take
//! over from Terraform. A `Recover` takes it from the replica, which is the copy that Ashlar maintains in an object
//! store.

use ashlar_api::{HCP_CUTOVER_ADVICE, OperationType, Reason};
use ashlar_controller_model::{
    run::{
        request::{BackendParams, OperationApplyParams, OperationPlanParams},
        result::RunError,
    },
    states::state::{has_managed_resources, is_absent},
};
use ashlar_state::State;
use ashlar_store::Recovered;

use super::{
    access::{Access, decode, missing},
    ledger::Version,
};
use crate::run::{backend::ExternalState, context::session::RunSession};

/// Explains why an Operation of this type cannot be carried out, whatever the external state contains. `own` is the
/// Workspace's own stored state.
pub(in crate::run) fn obstacle(session: &RunSession, ty: OperationType, own: &Recovered) -> Option<String> {
    let message: &str = match ty {
        OperationType::Cutover if !is_absent(own) => &format!(
            "The Workspace already has a state, which a cut-over never replaces. To replace it with its replica, run `{}`.",
            session.workspace.command("recover", &[])
        ),
        OperationType::Cutover if session.settings.backend.is_none() => {
            "spec.state.backend is not set. Set it to {} to use the backend block of the root module."
        }
        OperationType::Recover if session.settings.replica.is_none() => {
            "spec.state.replica is not set. Set it to the location to recover from."
        }
        OperationType::Recover if session.history.is_read_only && own.owner.is_none() && !is_absent(own) => {
            "Another tool may be managing this state Secret. Stop that tool, and set spec.mode to Manage first."
        }
        _ => return None,
    };
    Some(message.to_owned())
}

fn source(access: &Access<'_>, ty: OperationType) -> Result<ExternalState, RunError> {
    match ty {
        OperationType::Recover => access.replica(),
        _ => access.backend(),
    }
}

/// Returns the state, its version, and warnings for the approver.
pub(in crate::run) async fn read(
    session: &RunSession,
    params: &OperationPlanParams,
    backend: &BackendParams,
    own: &Recovered,
) -> Result<(State, Version, Vec<String>), RunError> {
    let ty = params.operation.spec.ty;
    let access = Access::open(session, &backend.configuration, &backend.inputs).await?;
    let source = source(&access, ty)?;
    let location = source.location();

    if ty == OperationType::Cutover && session.settings.replica.is_some() {
        let replica = access.replica()?;
        if replica.location() != location && access.is_occupied(&replica).await? {
            let message = format!(
                "The replica {} already has a state, so {location} may be outdated. Run `{}`, or move the replica away first.",
                replica.location(),
                session.workspace.command("recover", &[])
            );
            return Err(RunError::failed(Reason::StateElsewhere, message));
        }
    }

    let doubt = access
        .wait(&source, source.check_selection(&access.bundle))
        .await?;
    let mut warnings: Vec<_> = doubt.into_iter().collect();
    if source.is_hcp() {
        warnings.push(HCP_CUTOVER_ADVICE.to_owned());
    }

    let object = access.read(&source).await?.ok_or_else(|| missing(location))?;
    let state = decode(location, &object.bytes)?;
    // `params.lineage` is the lineage that a restored state must have, if one is known. A state with that lineage is
    // exempt from the next two checks.
    let is_expected = params.lineage.as_ref() == Some(&state.lineage);
    // Terraform leaves an empty state at any location that it reads, including a mistyped one.
    if state.is_empty() && !is_expected {
        return Err(missing(location));
    }
    // Protect the Workspace's resources from a state with another lineage. That replacement could not be undone,
    // because the state history offers only versions of the current lineage.
    if has_managed_resources(own) && state.lineage != own.state.lineage && !is_expected {
        let message = format!(
            "{location} has a state with another lineage, which probably belongs to another stack. Correct spec.state.replica. \
             To replace the Workspace's state anyway, save it with `ashlar state pull`, and use `ashlar state push --force`."
        );
        return Err(RunError::failed(Reason::BackendFailed, message));
    }
    Ok((state, Version::of(location, &object.bytes), warnings))
}

/// Fails if the external state is locked, or no longer has the `planned` version.
pub(in crate::run) async fn verify(
    session: &RunSession,
    params: &OperationApplyParams,
    planned: Option<&Version>,
) -> Result<(), RunError> {
    let Some(backend) = &params.backend else {
        return Ok(());
    };
    let access = Access::open(session, &backend.configuration, &backend.inputs).await?;
    let source = source(&access, params.operation.spec.ty)?;
    let location = source.location();

    // Read the lock before the state. In the other order, another tool could save the state and release its lock
    // between the two requests, and neither request would show its apply.
    if let Some(holder) = access.wait(&source, source.lock()).await? {
        let remedy = if source.is_hcp() {
            "Finish or discard the run, or unlock the workspace until the cut-over is complete."
        } else {
            "If that run has ended, use `terraform force-unlock`."
        };
        let message = format!(
            "{location} is locked by {holder}. The state is copied when the lock is released. {remedy}"
        );
        return Err(RunError::failed(Reason::BackendLocked, message));
    }

    match access.read(&source).await? {
        Some(object) if planned == Some(&Version::of(location, &object.bytes)) => Ok(()),
        _ => Err(RunError::Superseded {
            digest: params.digest.clone(),
            message: format!("The state in {location} changed after the plan was created."),
        }),
    }
}
