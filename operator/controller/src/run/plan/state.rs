//! The state during a plan. A plan that is expected to change nothing takes the lock only once it has something to write.

use ashlar_api::Reason;
use ashlar_store::{
    Recovered,
    kube::{Slot, is_unlocked, peek},
};

use crate::{
    model::result::{Outcome, RunError, RunResult},
    run::{
        lock::{LockedState, diverges, lost_run, result_with_state},
        marker::RunMarker,
        session::RunSession,
    },
};

const OPERATION: &str = "OperationTypePlan";

pub(super) enum PlanState {
    Locked(Box<LockedState>),
    Unlocked(Box<UnlockedState>),
}

pub(super) struct UnlockedState {
    slot: Slot,
    stored: Recovered,
    _marker: RunMarker,
}

impl PlanState {
    /// Reads the state and waits until the reconciler confirms that the plan is still wanted.
    pub(super) async fn open(session: &RunSession, defer_lock: bool) -> Result<Self, RunError> {
        let (marker, was_lost) = RunMarker::create(&session.env.shared.markers, &session.workspace.uid);
        if defer_lock && let Some((slot, stored)) = read_if_idle(session).await {
            session.handle.await_confirmation(None).await?;
            if was_lost {
                return Err(lost_run("plan", "the operator restarted"));
            }
            return Ok(Self::Unlocked(Box::new(UnlockedState {
                slot,
                stored,
                _marker: marker,
            })));
        }
        drop(marker);
        Ok(Self::Locked(Box::new(
            LockedState::acquire_confirmed(session, OPERATION).await?,
        )))
    }

    pub(super) fn slot(&self) -> &Slot {
        match self {
            Self::Locked(state) => &state.slot,
            Self::Unlocked(state) => &state.slot,
        }
    }

    pub(super) fn stored(&self) -> &Recovered {
        match self {
            Self::Locked(state) => &state.stored,
            Self::Unlocked(state) => &state.stored,
        }
    }

    /// Checks that the state is still the one that was planned, under the lock if `needs_lock` is set.
    pub(super) async fn verify(&mut self, session: &RunSession, needs_lock: bool) -> Result<(), RunError> {
        let Self::Unlocked(state) = self else {
            return Ok(());
        };
        let is_unchanged = if needs_lock {
            let locked = LockedState::acquire(session, OPERATION).await?;
            let is_unchanged = is_same(&state.stored, &locked.stored);
            *self = Self::Locked(Box::new(locked));
            is_unchanged
        } else {
            let current = peek(session.cached_client(), &state.slot).await;
            is_same(
                &state.stored,
                &current.map_err(RunError::with_reason(Reason::PlanFailed))?,
            )
        };
        is_unchanged.then_some(()).ok_or(RunError::Abandoned)
    }

    /// Releases the lock, if it is held, and reports the outcome together with the state.
    pub(super) async fn finish(self, outcome: Result<Outcome, RunError>) -> RunResult {
        match self {
            Self::Locked(state) => state.finish(outcome).await,
            Self::Unlocked(_) if outcome.is_err() => outcome.into(),
            Self::Unlocked(state) => result_with_state(outcome, &state.slot, &state.stored),
        }
    }
}

/// Returns `None` if the state is locked, needs recovery or cannot be read. Acquiring the lock then handles or reports that.
async fn read_if_idle(session: &RunSession) -> Option<(Slot, Recovered)> {
    let slot = session.slot().ok()?;
    is_unlocked(session.client(), &slot)
        .await
        .ok()
        .filter(|is_unlocked| *is_unlocked)?;
    let stored = peek(session.cached_client(), &slot).await.ok()?;
    let is_clean = !stored.changed && stored.uncertain.is_empty() && stored.warnings.is_empty();
    (is_clean && !diverges(session, &stored)).then_some((slot, stored))
}

fn is_same(planned: &Recovered, current: &Recovered) -> bool {
    (&planned.state, &planned.begun, &planned.owner, &planned.uncertain)
        == (&current.state, &current.begun, &current.owner, &current.uncertain)
}
