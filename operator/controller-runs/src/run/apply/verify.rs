//! Checks under the state lock that a stored plan can still be applied.

use ashlar_api::Reason;
use ashlar_controller_model::{
    reporting::message::format_errors,
    run::{
        request::{ApplyParams, Configuration, SourceFiles},
        result::RunError,
    },
    settings::destinations::Destinations,
    states::replica::ReplicaReport,
};
use ashlar_store::Recovered;

use super::preflight::describe_changes;
use crate::run::{
    context::session::{RunSession, require_inputs},
    elsewhere::{self, StateEvidence},
    inputs::workdir::Changes,
    lock::LockedState,
    stored::stored_plan::{self, StoredPlan},
    transfer::{
        backend_check::{self, BackendCheck},
        ledger::Ledger,
        replica::Replica,
    },
};

/// Loads the plan and checks that it is the approved one and still fits the state.
pub(super) async fn load_verified(
    session: &RunSession,
    state: &Recovered,
    params: &ApplyParams,
) -> Result<StoredPlan, RunError> {
    let superseded = |message: &str| RunError::Superseded {
        digest: params.digest.clone(),
        message: message.to_owned(),
    };
    let stored = stored_plan::load(session, &params.digest)
        .await
        .map_err(|diags| superseded(&format_errors(&diags)))?
        .ok_or_else(|| superseded("The plan is no longer stored."))?;
    if stored.plan.stale_state_error(&state.state).is_some() {
        return Err(superseded("The state changed after the plan was created."));
    }

    let no_files = Changes::default();
    let written = stored.written.as_ref().unwrap_or(&no_files);
    let coverage = stored.notes.coverage();
    let digest = stored_plan::digest(session, state, &stored.plan, &stored.bundle, written, &coverage);
    if digest != params.digest {
        return Err(superseded(
            "The stored plan does not match its digest, or its approval was already used.",
        ));
    }

    // The input digest of a deleted Workspace does not cover its Secrets, so the reconciler may not have noticed that
    // one of them now selects another host or account.
    if let (Some(reviewed), Ok(inputs)) = (&stored.notes.destinations, params.inputs.get()) {
        let current = Destinations::of(inputs, &session.env.keys);
        if let Some(changes) = describe_changes(&reviewed.changed_secrets(&current.secrets)) {
            return Err(superseded(&changes));
        }
    }

    // The reconciler has compared the inputs too, but has relied on what the plan's Pod reported about them.
    if let (Some(_), Ok(inputs)) = (&params.identity, params.inputs.get()) {
        let current = session.binding(inputs, &stored.plan);
        if !coverage
            .binding
            .is_some_and(|planned| planned.starts_with(&current))
        {
            return Err(superseded(
                "A setting of the apply changed after the plan was created.",
            ));
        }
    }

    if !params.reviewed && !state.uncertain.is_empty() {
        return Err(superseded(
            "An earlier run left changes whose outcome is unknown.",
        ));
    }
    Ok(stored)
}

/// Checks the module's backend and the replica for other writers. Returns a `ReplicaReport` only if the apply must
/// wait, for example because the replica is locked.
///
/// Fails if the Workspace has no state but a backend may have one, or if the backend has changes that the plan did not
/// report.
pub(super) async fn check_backends(
    session: &RunSession,
    locked: &LockedState,
    params: &ApplyParams,
) -> Result<(BackendCheck, Option<ReplicaReport>), RunError> {
    let own = &locked.stored;
    let mut backend = BackendCheck::default();
    let has_backend = backend_check::is_needed(session, own);
    let is_needed =
        session.settings.replica.is_some() || has_backend || StateEvidence::Occupied.counts_in(session, own);
    if !is_needed {
        return Ok((backend, None));
    }

    let (bundle, binding) = match load_verified(session, own, params).await {
        Ok(stored) => (stored.bundle, stored.notes.binding),
        // An outdated plan is a failure only if the reconciler still wants it applied. Otherwise `confirm` abandons the
        // run.
        Err(error) => {
            locked.confirm(session).await?;
            return Err(error);
        }
    };

    let planned = Configuration::Current(SourceFiles::Inline(bundle.clone()));
    elsewhere::check_vacancy(session, own, &planned, &params.inputs).await?;
    if has_backend {
        let ledger = Ledger::parse(locked.store.replica_record().await);
        backend = backend_check::run(session, &own.state, &ledger, &planned, &params.inputs).await;
    }

    if !backend.is_covered_by(session, binding.as_deref()) {
        return Err(RunError::Superseded {
            digest: params.digest.clone(),
            message: "Another tool wrote the state in the backend after the plan was created.".to_owned(),
        });
    }

    let inputs = require_inputs(&params.inputs, Reason::ApplyFailed)?;
    let credentials = session.credentials(inputs, Reason::ApplyFailed).await?;
    // A replica with invalid settings does not block the apply. `apply` opens it again and reports the problem.
    let Some(Ok(replica)) = Replica::open(session, &bundle, inputs, &credentials) else {
        return Ok((backend, None));
    };
    let problem = replica.check(&locked.store, &own.state).await.err();
    Ok((backend, problem.filter(|problem| problem.phase.holds_applies())))
}
