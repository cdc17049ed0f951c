//! Holds the state during a plan.
//!
//! A first plan or a drift check is expected to leave the state unchanged. Such a plan *defers* the lock: it reads the
//! state without the lock, and takes the lock only once it has something to write. It then verifies that the state has
//! not changed since it was read.

use ashlar_api::Reason;
use ashlar_controller_model::run::result::{Outcome, RunError, RunResult};
use ashlar_store::{
    Recovered,
    kube::{Lock, Slot, is_unlocked, peek},
};

use crate::run::{
    context::{marker::RunMarker, session::RunSession},
    lock::{LockedState, confirm_under_lock, diverges, lost_run, release, result_with_state, take_lock},
};

/// The operation that a plan names in the state's lock, as Terraform spells it.
pub(super) const OPERATION: &str = "OperationTypePlan";

/// The state that a plan uses.
pub(super) enum PlanState {
    /// The run holds the lock and has opened the store, so it can write.
    Locked(Box<LockedState>),
    /// The state was only read. The store is not opened, because that writes the state Secret.
    Unopened(Box<UnopenedState>),
}

pub(super) struct UnopenedState {
    slot: Slot,
    stored: Recovered,
    /// The lock, if the run holds it without writing. It keeps other tools from changing the state.
    lock: Option<Lock>,
    /// A file that exists while this plan runs. If the operator dies, the file remains and reveals the interruption.
    _marker: RunMarker,
}

/// What a plan does with the state after planning.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Access {
    Read,
    /// The plan writes the state or prunes stored plans, so it needs the lock.
    Write,
}

/// Whether to wait, under the lock, until the reconciler confirms the plan.
#[derive(PartialEq)]
enum Confirmation {
    Await,
    AlreadyGiven,
}

impl PlanState {
    /// Reads the state and waits until the reconciler confirms that the plan is still wanted.
    pub(super) async fn open(session: &RunSession, defer_lock: bool) -> Result<Self, RunError> {
        let (marker, was_lost) = RunMarker::create(&session.env.shared.markers, &session.workspace.uid);

        let (slot, lock, stored) = if defer_lock && let Some((slot, stored)) = read_if_idle(session).await {
            session.handle.await_confirmation(None).await?;
            // An earlier plan left its marker, and may have killed the operator. Failing this attempt causes a retry
            // with a backoff.
            if was_lost {
                return Err(lost_run("plan", "the operator restarted"));
            }
            (slot, None, stored)
        } else if session.history.is_read_only {
            // Another tool may be managing the state, so the store must not be opened, which would write to it.
            let (slot, lock, stored) = read_under_lock(session, Confirmation::Await).await?;
            (slot, Some(lock), stored)
        } else {
            // The lock itself reveals an interrupted run, so this plan needs no marker.
            drop(marker);
            let locked = LockedState::acquire_confirmed(session, OPERATION).await?;
            return Ok(Self::Locked(Box::new(locked)));
        };

        Ok(Self::Unopened(Box::new(UnopenedState {
            slot,
            stored,
            lock,
            _marker: marker,
        })))
    }

    pub(super) fn slot(&self) -> &Slot {
        match self {
            Self::Locked(state) => &state.slot,
            Self::Unopened(state) => &state.slot,
        }
    }

    pub(super) fn stored(&self) -> &Recovered {
        match self {
            Self::Locked(state) => &state.stored,
            Self::Unopened(state) => &state.stored,
        }
    }

    pub(super) fn holds_lock(&self) -> bool {
        match self {
            Self::Locked(_) => true,
            Self::Unopened(state) => state.lock.is_some(),
        }
    }

    /// Checks that the state is still the one that was planned, and otherwise fails with `RunError::Abandoned`, so that
    /// the reconciler decides again. For [`Access::Write`], first takes the lock.
    pub(super) async fn verify(&mut self, session: &RunSession, access: Access) -> Result<(), RunError> {
        let Self::Unopened(state) = self else {
            return Ok(());
        };

        let is_unchanged = if state.lock.is_some() {
            true
        } else if access == Access::Write && session.history.is_read_only {
            let (_, lock, stored) = read_under_lock(session, Confirmation::AlreadyGiven).await?;
            state.lock = Some(lock);
            is_same(&state.stored, &stored)
        } else if access == Access::Write {
            let locked = LockedState::acquire(session, OPERATION).await?;
            let is_unchanged = is_same(&state.stored, &locked.stored);
            *self = Self::Locked(Box::new(locked));
            is_unchanged
        } else {
            let current = peek(session.cached_client(), &state.slot).await;
            let current = current.map_err(RunError::with_reason(Reason::PlanFailed))?;
            is_same(&state.stored, &current)
        };

        if is_unchanged {
            Ok(())
        } else {
            Err(RunError::Abandoned)
        }
    }

    /// Releases the lock, if it is held, and reports the outcome together with the state.
    pub(super) async fn finish(self, outcome: Result<Outcome, RunError>) -> RunResult {
        let state = match self {
            Self::Locked(state) => return state.finish(outcome).await,
            Self::Unopened(state) => *state,
        };
        if let Some(lock) = state.lock {
            release(lock).await;
        }

        match outcome {
            Ok(_) => result_with_state(outcome, &state.slot, &state.stored),
            Err(_) => outcome.into(),
        }
    }
}

/// Takes the lock and reads the state without opening the store. Releases the lock on an error.
async fn read_under_lock(
    session: &RunSession,
    confirmation: Confirmation,
) -> Result<(Slot, Lock, Recovered), RunError> {
    let (slot, lock, lock_id) = take_lock(session, OPERATION).await?;
    let read = async {
        let stored = peek(session.client(), &slot)
            .await
            .map_err(RunError::with_reason(Reason::LockFailed))?;
        if diverges(session, &stored) {
            return Err(RunError::Abandoned);
        }
        if confirmation == Confirmation::Await {
            confirm_under_lock(session, &lock, &lock_id).await?;
        }
        Ok(stored)
    };

    match read.await {
        Ok(stored) => Ok((slot, lock, stored)),
        Err(error) => {
            release(lock).await;
            Err(error)
        }
    }
}

/// Reads the state without the lock. Returns `None` if the state is locked, needs recovery, cannot be read, or
/// conflicts with the state that the status records. The caller then takes the lock, which handles or reports each of
/// these cases.
async fn read_if_idle(session: &RunSession) -> Option<(Slot, Recovered)> {
    let slot = session.slot().ok()?;
    if !is_unlocked(session.client(), &slot).await.ok()? {
        return None;
    }

    let stored = peek(session.cached_client(), &slot).await.ok()?;
    let is_clean = !stored.changed && stored.uncertain.is_empty() && stored.warnings.is_empty();
    if !is_clean || diverges(session, &stored) {
        return None;
    }
    Some((slot, stored))
}

/// Whether nothing that a plan depends on has changed between two reads of the state.
pub(super) fn is_same(planned: &Recovered, current: &Recovered) -> bool {
    planned.state == current.state
        && planned.begun == current.begun
        && planned.owner == current.owner
        && planned.uncertain == current.uncertain
}
