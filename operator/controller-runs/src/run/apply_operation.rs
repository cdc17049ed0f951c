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
/// A `Cutover` or `Recover` Operation copies an external state, its *source*, and fails while that source is locked. A
/// failure before the confirmation leaves no Run object, so the source is verified first: otherwise, every retry would
/// leave one. An outdated plan is ignored here, because `edit_state` verifies again and reports it.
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

/// Loads the edit, and checks that it is the approved one. Also checks that the state has not changed since the plan,
/// nor has the external state that the edit copies, if any.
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
    // The stored state may have been lost or rolled back. The new serial must therefore also exceed `expected_serial`,
    // the last one that the Workspace's status recorded.
    let latest = locked.stored.state.serial.max(params.expected_serial);
    state.serial = state.serial.max(latest).saturating_add(1);
    let bytes = ashlar_state::write(&state, engine_dialect(session.settings.dialect).version())?;
    let baseline = next_baseline(locked, params, &edit, &state);

    // `begin` archives the old state too, but continues if that fails. A recovery must not discard the only copy of a
    // state, so it archives here, where a failure stops it.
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
    // An *intent* is a change that an apply began, and whose outcome is unknown. Select those that the edit resolves.
    let mut resolved = locked.stored.uncertain.clone();
    resolved.retain(|intent| edit.resolves.contains(&intent.subject.to_string()));

    // The save marks the Operation as completed, so it comes last.
    resolve_intents(locked, &resolved, Some(&state)).await?;
    let store = &locked.store;
    match edit.copied {
        // The *ledger* lists the versions of external states that Ashlar may overwrite. Add the copied version, because
        // the source may also be the *replica*, to which Ashlar writes a copy of each state. The state and the ledger
        // are saved in one write.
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

/// The stored baseline, adjusted to the `edited` state. The *baseline* has the facts that later plans need in addition
/// to the state, such as uncorrected drift and the outputs that are withheld because they may contain secrets.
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

    // The outputs of a restored or copied state have not been searched for secrets yet.
    if params.operation.spec.ty == OperationType::RestoreState || edit.copied.is_some() {
        after_restore(edited, &locked.stored.state, &mut baseline);
    }
    baseline
}
