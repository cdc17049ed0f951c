//! Acquires the state lock, reads the state under it, and releases it.
//!
//! [`LockedState`] also writes the state's *record*, which is the operator's own data that is stored with the state.
//! The record includes the *holds*, which are changes that need approval in any plan, and the *baseline*, with which
//! later plans compare their drift and provider inputs. A [`Slot`] is the location of a state in the cluster.

use ashlar_api::Reason;
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef,
    reporting::message::{Redactor, format_errors},
    run::result::{Outcome, RunError, RunResult},
    states::{
        baseline::Baseline,
        state::{state_identity, state_status, uncertain_changes},
        state_conflict::divergence,
        state_record::{StateRecord, add_requester},
    },
};
use ashlar_diag::{Diags, Sources};
use ashlar_store::{
    LockInfo, Recovered, StateOwner,
    kube::{Attempt, Holder, KubeStore, Lock, LockAttempt, Slot, acquire},
};

use super::context::session::RunSession;

/// A locked state. Call [`Self::unlock`] on every path; a lock that is only dropped remains until it expires.
pub(super) struct LockedState {
    pub(super) slot: Slot,
    pub(super) store: KubeStore,
    pub(super) stored: Recovered,
    lock: Lock,
    lock_id: String,
}

impl LockedState {
    /// Tries once to acquire the lock.
    pub(super) async fn acquire(session: &RunSession, operation: &str) -> Result<Self, RunError> {
        Self::acquire_for(session, operation, None).await
    }

    /// Like [`Self::acquire`], but names the owner that the store records when the run claims the state. That owner is
    /// `successor`, the Workspace that takes the state over, or else the run's own Workspace.
    pub(super) async fn acquire_for(
        session: &RunSession,
        operation: &str,
        successor: Option<StateOwner>,
    ) -> Result<Self, RunError> {
        let failed = RunError::with_reason(Reason::LockFailed);
        let WorkspaceRef { name, uid, .. } = &session.workspace;
        let (slot, lock, lock_id) = take_lock(session, operation).await?;

        let owner = StateOwner {
            name: name.clone(),
            uid: uid.clone(),
        };
        let error = match KubeStore::open(session.client(), &lock, successor.or(Some(owner))).await {
            // The state was replaced while the run waited. The next reconcile reports the conflict.
            Ok((_, stored)) if diverges(session, &stored) => RunError::Abandoned,
            Ok((store, stored)) => {
                for warning in Redactor::default().warnings(&stored.warnings, &Sources::new()) {
                    tracing::warn!(warning, "recovered the state with a warning");
                }
                return Ok(Self {
                    slot,
                    store,
                    stored,
                    lock,
                    lock_id,
                });
            }
            Err(diags) => failed(diags),
        };
        release(lock).await;
        Err(error)
    }

    /// Acquires the lock and waits until the reconciler confirms that the run is still wanted.
    pub(super) async fn acquire_confirmed(session: &RunSession, operation: &str) -> Result<Self, RunError> {
        let locked = Self::acquire(session, operation).await?;
        if let Err(error) = locked.confirm(session).await {
            locked.unlock().await;
            return Err(error);
        }
        Ok(locked)
    }

    /// Waits until the reconciler confirms that the run is still wanted.
    pub(super) async fn confirm(&self, session: &RunSession) -> Result<(), RunError> {
        confirm_under_lock(session, &self.lock, &self.lock_id).await
    }

    /// The record that an apply stores with the state. Without a `baseline`, the stored one remains.
    ///
    /// For a state edit, `requester` is the user who requested it, and is added to the requesters of earlier edits. Any
    /// other apply passes `None`, which clears that list.
    pub(super) fn next_record(
        &self,
        session: &RunSession,
        baseline: Option<Baseline>,
        requester: Option<&str>,
    ) -> StateRecord {
        let mut record = session.history.record.clone();
        let stored = StateRecord::read(&self.stored);
        record.baseline = baseline.unwrap_or(stored.baseline);
        if let Some(requester) = requester {
            record.requesters = stored.requesters;
            add_requester(&mut record.requesters, requester);
        }
        record
    }

    /// Archives the state, and records that the apply of this plan starts. That consumes its approval, whatever happens next.
    ///
    /// The history recognizes the repetitions of an apply by their `attempt`, which is `None` for a state edit.
    pub(super) async fn begin(
        &self,
        session: &RunSession,
        digest: &str,
        attempt: Option<Attempt>,
        record: &StateRecord,
    ) -> Result<(), Diags> {
        // Continue if archiving fails: a full quota must not block an apply that could free it.
        if let Err(diags) = self.archive(session, attempt).await {
            let error = format_errors(&diags);
            tracing::warn!(error, "failed to archive the state");
            session.handle.log(&format!("Warning: {error}"));
        }
        self.store.set_record(record.clone().encode());
        self.store.begin(digest).await
    }

    async fn archive(&self, session: &RunSession, attempt: Option<Attempt>) -> Result<(), Diags> {
        let state = &self.stored.state;
        let limit = session.settings.retained_states;
        let Some(mut attempt) = attempt else {
            return self.store.archive(state, limit).await;
        };
        // If the last apply that began is not the last one that succeeded, it has failed.
        if self.stored.begun.is_some() && self.stored.begun.as_ref() != session.history.applied_plan() {
            attempt = attempt.after_failure();
        }
        self.store.archive_before(&attempt, state, limit).await
    }

    /// Brings the holds and the namespaces that may read the outputs (`shared_with`) up to date in the state's record,
    /// and leaves the rest of the record unchanged.
    pub(super) async fn store_holds(&self, session: &RunSession) -> Result<(), Diags> {
        let record = self.record_with_holds(session);
        let stored = StateRecord::read(&self.stored);
        if record.holds == stored.holds && record.shared_with == stored.shared_with {
            return Ok(());
        }
        self.store.set_record(record.encode());
        self.store.save_record().await
    }

    /// The stored record, updated from the run's request. The request supplies `shared_with` unless its list is empty.
    /// It also supplies the holds, unless the stored holds have a higher version.
    pub(super) fn record_with_holds(&self, session: &RunSession) -> StateRecord {
        let wanted = &session.history.record;
        let mut record = match self.stored.record {
            Some(_) => StateRecord::read(&self.stored),
            None => wanted.clone(),
        };
        if !wanted.shared_with.is_empty() {
            record.shared_with.clone_from(&wanted.shared_with);
        }
        if record.holds_version <= wanted.holds_version {
            record.holds.clone_from(&wanted.holds);
            record.holds_version = wanted.holds_version;
        }
        record
    }

    /// Releases the lock and reports the outcome together with the state.
    pub(super) async fn finish(self, outcome: Result<Outcome, RunError>) -> RunResult {
        let result = result_with_state(outcome, &self.slot, &self.stored);
        self.unlock().await;
        result
    }

    pub(super) async fn unlock(self) {
        if let Err(diags) = self.store.close().await {
            tracing::warn!(
                error = format_errors(&diags),
                "failed to compact the journal; the next run retries"
            );
        }
        release(self.lock).await;
    }

    /// Prepares the state to outlive its Workspace: folds in the journal, annotates uncertain changes, and unlocks.
    pub(super) async fn retain(self) -> Result<(), Diags> {
        let result = self.store.close_retained(&self.stored.uncertain).await;
        release(self.lock).await;
        result
    }

    /// Deletes the state and its Lease.
    pub(super) async fn delete(self) -> Result<(), Diags> {
        if let Err(diags) = self.store.delete().await {
            release(self.lock).await;
            return Err(diags);
        }
        self.lock.delete().await
    }
}

/// Tries once to acquire the lock, without touching the state. Also returns the lock's ID.
pub(super) async fn take_lock(
    session: &RunSession,
    operation: &str,
) -> Result<(Slot, Lock, String), RunError> {
    let failed = RunError::with_reason(Reason::LockFailed);
    let stop = &session.handle.stop;
    let presence = session.presence();
    let WorkspaceRef { namespace, name, .. } = &session.workspace;
    let slot = session.slot().map_err(failed)?;
    let info = LockInfo::new(
        operation,
        &format!("ashlar@{}", presence.id()),
        &format!("Workspace {namespace}/{name}"),
    );
    let lock_id = info.id.clone();

    // The cached client is safe here, because Leases are never cached. The cache may have an outdated state Secret, but
    // opening the store reads that Secret again. Opening fails if the Secret shows the fencing number of a later lock
    // holder.
    let lock = match acquire(session.cached_client(), &slot, presence, info, stop.clone())
        .await
        .map_err(failed)?
    {
        LockAttempt::Held(lock) => lock,
        LockAttempt::Busy(holder) => return Err(RunError::lock_held(holder, &session.workspace)),
    };
    if lock.previous_holder().is_some() {
        session.handle.measure(|measured| measured.took_over_lock = true);
    }
    Ok((slot, lock, lock_id))
}

/// Waits until the reconciler confirms the run that holds `lock`. Fails if a replica of the operator ended while it held
/// this lock.
pub(super) async fn confirm_under_lock(session: &RunSession, lock: &Lock, id: &str) -> Result<(), RunError> {
    session.handle.await_confirmation(Some(id)).await?;
    // The previous holder ended without releasing the lock. If it was a replica of the operator, its run may have
    // crashed it, so fail now and retry with a backoff. If it was a Job, the operator has already reported the loss.
    match lock.previous_holder() {
        Some(holder) if !holder.is_job() => Err(lost_holder(holder)),
        _ => Ok(()),
    }
}

pub(super) fn result_with_state(
    outcome: Result<Outcome, RunError>,
    slot: &Slot,
    stored: &Recovered,
) -> RunResult {
    RunResult {
        state: state_status(slot, stored),
        uncertain: Some(uncertain_changes(stored)),
        ..outcome.into()
    }
}

fn lost_holder(holder: &Holder) -> RunError {
    let run = match &*holder.info.operation {
        "OperationTypeApply" => "apply",
        _ => "run",
    };
    let replica = holder.replica.as_deref().unwrap_or_default();
    lost_run(run, &format!("operator replica {replica} ended"))
}

pub(super) fn lost_run(run: &str, cause: &str) -> RunError {
    let message = format!(
        "The previous {run} was lost, because {cause} during it. If this recurs, check whether the operator's Pod ran out \
         of memory."
    );
    RunError::failed(Reason::RunLost, message)
}

/// Whether `stored` conflicts with the state in the Workspace's status, for example because it is missing or was replaced.
pub(super) fn diverges(session: &RunSession, stored: &Recovered) -> bool {
    let expected = session.history.expected_state.as_ref();
    expected.is_some_and(|expected| divergence(expected, &state_identity(stored)).is_some())
}

pub(super) async fn release(lock: Lock) {
    if let Err(diags) = lock.release().await {
        tracing::warn!(
            error = format_errors(&diags),
            "failed to release the state lock; it will expire"
        );
    }
}
