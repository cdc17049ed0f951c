//! Runs that change only the stored state and start no provider.
//!
//! The reconciler starts them to acknowledge interrupted changes ([`settle`]), to change the encryption key
//! ([`reencrypt`]), to store the changes that need approval in any plan ([`store_holds`]), and to release the state of
//! a deleted Workspace ([`finalize`]).

use ashlar_api::{Mode, Reason};
use ashlar_controller_model::{
    run::result::{Outcome, RunError, RunResult},
    states::{
        state::entry_count,
        state_record::{self, StateRecord},
    },
};
use ashlar_diag::Diags;
use ashlar_port::{Intent, Record, RunStore};
use ashlar_state::{State, outcome_from_state};
use ashlar_store::{
    StateOwner,
    kube::{lock_exists, peek},
};

use super::{context::session::RunSession, inputs::kept_files, lock::LockedState};

/// Records that a user has checked the *uncertain* changes at these addresses: those that an interrupted apply started,
/// and whose outcome it did not record.
pub(super) async fn settle(session: &RunSession, addresses: &[String]) -> Result<RunResult, RunError> {
    let _permit = session.admit().await?;
    let mut locked = LockedState::acquire(session, "OperationTypeSettle").await?;

    let mut intents = locked.stored.uncertain.clone();
    intents.retain(|intent| addresses.contains(&intent.subject.to_string()));
    let outcome = resolve_intents(&mut locked, &intents, None)
        .await
        .map(|()| Outcome::Settled)
        .map_err(RunError::with_reason(Reason::SettleFailed));
    Ok(locked.finish(outcome).await)
}

/// Encrypts the state with the active key. Locking the state is enough: that opens the store, which rewrites all data
/// that is not encrypted with the active key.
pub(super) async fn reencrypt(session: &RunSession) -> Result<RunResult, RunError> {
    let _permit = session.admit().await?;
    let locked = LockedState::acquire(session, "OperationTypeEncrypt").await?;
    Ok(locked.finish(Ok(Outcome::Reencrypted)).await)
}

/// Stores the Workspace's holds with the state. A *hold* lists changes that need approval in any later plan.
pub(super) async fn store_holds(session: &RunSession) -> Result<RunResult, RunError> {
    let locked = LockedState::acquire(session, "OperationTypeHold").await?;
    let stored = locked.store_holds(session).await;
    let outcome = stored.map_err(RunError::with_reason(Reason::LockFailed));
    Ok(locked.finish(outcome.map(|()| Outcome::HoldsStored)).await)
}

/// Resolves uncertain changes. The journal has an *intent* for each, but no outcome, so this writes one. The outcome is
/// the object as it is in `state`. If `state` is `None`, the stored state is used.
pub(super) async fn resolve_intents(
    locked: &mut LockedState,
    intents: &[Intent],
    state: Option<&State>,
) -> Result<(), Diags> {
    if intents.is_empty() {
        return Ok(());
    }

    let outcomes = intents.iter().map(|intent| {
        outcome_from_state(state.unwrap_or(&locked.stored.state), &intent.subject).map(Record::Outcome)
    });
    let records = outcomes.collect::<Result<_, Diags>>()?;
    locked.store.journal(records).await?;
    locked.stored.uncertain.retain(|intent| !intents.contains(intent));
    Ok(())
}

/// Releases the state of a deleted Workspace. With `delete_state`, an empty state is deleted.
pub(super) async fn finalize(
    session: &RunSession,
    delete_state: bool,
    state_exists: bool,
    successor: Option<StateOwner>,
) -> Result<Outcome, RunError> {
    let failed = RunError::with_reason(Reason::Unreadable);
    // Nothing can have been stored under an invalid name.
    let Ok(slot) = session.workspace.slot() else {
        return Ok(Outcome::Finalized);
    };
    // Locking would create a Lease, which is forbidden in a terminating namespace.
    if !state_exists && !lock_exists(session.client(), &slot).await.map_err(failed)? {
        return Ok(Outcome::Finalized);
    }

    let wanted = &session.history.record;
    let needs_record = wanted.handed_over || wanted.suspension.is_some();
    let locked = match LockedState::acquire_for(session, "OperationTypeDelete", successor).await {
        // A user has locked the state, so it is neither changed nor deleted. The deletion normally continues without
        // the lock. It waits only if the state is retained and the next Workspace must inherit something that is not
        // stored yet: holds, a handover or a suspension.
        Err(RunError::LockHeld(lock)) if !lock.by_replica => {
            let would_lose_record =
                !delete_state && (needs_record || has_unstored_holds(session).await.map_err(failed)?);
            if would_lose_record {
                return Err(RunError::LockHeld(lock));
            }
            kept_files::release(session).await;
            return Ok(Outcome::Finalized);
        }
        locked => locked?,
    };

    if !delete_state {
        retain_state(session, locked).await.map_err(failed)?;
    } else if entry_count(&locked.stored) == 0 && locked.stored.uncertain.is_empty() {
        locked.delete().await.map_err(failed)?;
    } else {
        locked.unlock().await;
        return Err(RunError::Abandoned);
    }
    Ok(Outcome::Finalized)
}

/// Stores what the next Workspace that uses the state inherits, such as its holds and dependencies, and unlocks it.
async fn retain_state(session: &RunSession, locked: LockedState) -> Result<(), Diags> {
    let wanted = &session.history.record;
    let mut record = locked.record_with_holds(session);
    record.dependencies.clone_from(&wanted.dependencies);
    // The record of an earlier release has no origin.
    record.origin = record.origin.or_else(|| wanted.origin.clone());
    record
        .baseline
        .add_former_owner(&session.workspace.namespace, &session.workspace.name);
    let has_lineage = !locked.stored.state.lineage.is_empty();
    record.released = has_lineage.then(|| state_record::version(&locked.stored));
    record.handed_over = wanted.handed_over;
    record.suspension.clone_from(&wanted.suspension);

    kept_files::release(session).await;
    locked.store.set_record(record.encode());
    // The lock is released even if the record cannot be stored.
    let claimed = locked.store.claim().await;
    locked.retain().await?;
    claimed
}

/// Whether the request has a hold that the state lacks. `PlanOnly` mode stores none.
async fn has_unstored_holds(session: &RunSession) -> Result<bool, Diags> {
    let wanted = &session.history.record.holds;
    if wanted.is_empty() || session.settings.mode == Mode::PlanOnly {
        return Ok(false);
    }

    let stored = peek(session.client(), &session.slot()?).await?;
    let stored_holds = StateRecord::read(&stored).holds;
    Ok(wanted.iter().any(|hold| !stored_holds.contains(hold)))
}
