//! Applies the plan of an Operation, which replaces the state and starts no provider.
//!
//! The edit and the record that the Operation has completed are one write, so that a crash cannot repeat the edit.

use ashlar_api::{OperationType, Reason};
use ashlar_controller_model::{
    changes::moves::{Move, follow_drift},
    reporting::message::format_errors,
    run::{
        request::OperationApplyParams,
        result::{Outcome, RunError, RunResult},
    },
    sources::bundle::engine_dialect,
    states::{baseline::Baseline, state::plan_basis, state_record::StateRecord},
};
use ashlar_diag::Diags;
use ashlar_port::HostServices;
use ashlar_runner::SystemHost;
use ashlar_state::State;
use ashlar_store::CompletedOperation;

use super::{
    context::session::RunSession,
    lock::LockedState,
    output_guard::after_restore,
    state_ops::resolve_intents,
    stored::stored_edit::StoredEdit,
    transfer::{copy, ledger::Ledger},
};

pub(super) async fn run(session: &RunSession, params: &OperationApplyParams) -> Result<RunResult, RunError> {
    let _permit = session.admit().await?;
    let mut locked = LockedState::acquire(session, "OperationTypeApply").await?;
    if let Err(error) = confirm(session, &locked, params).await {
        locked.unlock().await;
        return Err(error);
    }

    let outcome = edit_state(session, &mut locked, params).await;
    Ok(locked.finish(outcome).await)
}

/// Verifies and stores the edit of a confirmed run.
async fn edit_state(
    session: &RunSession,
    locked: &mut LockedState,
    params: &OperationApplyParams,
) -> Result<Outcome, RunError> {
    let edit = load_verified(session, locked, params).await?;
    write(session, locked, params, edit)
        .await
        .map_err(RunError::with_reason(Reason::ApplyFailed))?;
    Ok(Outcome::StateEdited {
        digest: params.digest.clone(),
        basis: plan_basis(&params.inputs_digest, &locked.stored),
        is_resolution: params.operation.spec.ty == OperationType::Resolve,
    })
}

/// Waits for the reconciler's confirmation.
///
/// For a copy of an external state, the source is verified first. While the source is locked, each attempt then fails
/// before the confirmation, and leaves no Run object. Other errors are ignored here, because `edit_state` verifies again.
async fn confirm(
    session: &RunSession,
    locked: &LockedState,
    params: &OperationApplyParams,
) -> Result<(), RunError> {
    if params.backend.is_some()
        && let Err(error @ RunError::Failed { .. }) = load_verified(session, locked, params).await
    {
        return Err(error);
    }
    locked.confirm(session).await
}

/// Loads the edit, and checks that it is the approved one and that neither the state nor its source has changed.
async fn load_verified(
    session: &RunSession,
    locked: &LockedState,
    params: &OperationApplyParams,
) -> Result<StoredEdit, RunError> {
    let superseded = |message: String| RunError::Superseded {
        digest: params.digest.clone(),
        message,
    };
    let edit = StoredEdit::load(session, &params.digest).await;
    let edit = edit
        .map_err(|diags| superseded(format_errors(&diags)))?
        .filter(|edit| edit.digest(session, &params.operation, &locked.stored) == params.digest)
        .ok_or_else(|| {
            superseded("The plan is no longer stored, or the state changed after it was created.".to_owned())
        })?;

    Box::pin(copy::verify(session, params, edit.copied.as_ref())).await?;
    Ok(edit)
}

/// Consumes the approval, and saves the edited state with a new serial.
async fn write(
    session: &RunSession,
    locked: &mut LockedState,
    params: &OperationApplyParams,
    edit: StoredEdit,
) -> Result<(), Diags> {
    let mut state = ashlar_state::read(&edit.state)?;
    if state.lineage.is_empty() {
        state.lineage = SystemHost::default().uuid();
    }
    // The new serial must also exceed the last known one, because the state that is replaced may be lost or rolled back.
    let latest = locked.stored.state.serial.max(params.expected_serial);
    state.serial = state.serial.max(latest).saturating_add(1);
    let bytes = ashlar_state::write(&state, engine_dialect(session.settings.dialect).version())?;
    let baseline = next_baseline(locked, params, &edit, &state);

    // `begin` continues if archiving fails, but a recovery must not discard the only copy of a state.
    if params.operation.spec.ty == OperationType::Recover {
        let limit = session.settings.retained_states;
        locked.store.archive(&locked.stored.state, limit).await?;
    }
    let requester = Some(&*params.operation.spec.requester);
    let record = locked.next_record(session, Some(baseline), requester);
    locked.begin(session, &params.digest, None, &record).await?;

    let completed = CompletedOperation {
        name: params.operation.name.clone(),
        uid: params.operation.uid.clone(),
    };
    let mut resolved = locked.stored.uncertain.clone();
    resolved.retain(|intent| edit.resolves.contains(&intent.subject.to_string()));

    // The save marks the Operation as completed, so it comes last.
    resolve_intents(locked, &resolved, Some(&state)).await?;
    let store = &locked.store;
    match edit.copied {
        // Save the copied state and the ledger in one write. The ledger's entry permits overwriting the source of
        // the copy, if that is also the replica.
        Some(version) => {
            let mut ledger = Ledger::parse(store.replica_record().await);
            if params.operation.spec.ty == OperationType::Cutover {
                ledger.accept_backend(&version);
            }
            ledger.add(version);
            store
                .save_copy(&bytes, resolved.len(), completed, ledger.encode())
                .await?;
        }
        None => store.save_operation(&bytes, resolved.len(), completed).await?,
    }

    locked.stored.state = state;
    locked.stored.begun = Some(params.digest.clone());
    Ok(())
}

/// The stored baseline, adjusted to the `edited` state.
fn next_baseline(
    locked: &LockedState,
    params: &OperationApplyParams,
    edit: &StoredEdit,
    edited: &State,
) -> Baseline {
    let mut baseline = StateRecord::read(&locked.stored).baseline;
    let moved = Move::of_operation(&params.operation.spec);
    follow_drift(&mut baseline.drift, moved.as_slice());
    let dropped = baseline.limit_drift();
    baseline.forget_drift(dropped);

    // The outputs of a state from another time or place have not been searched for secrets.
    if params.operation.spec.ty == OperationType::RestoreState || edit.copied.is_some() {
        after_restore(edited, &locked.stored.state, &mut baseline);
    }
    baseline
}
