//! Renews and releases an acquired lock, and tracks how long it is certain to be held.
//!
//! After a successful renewal, no other client can take the lock for `LEASE_DURATION`. Writers of the state and journal
//! call `LockState::check` around each write. If `LEASE_DURATION` has passed without a renewal, the lock is
//! *unconfirmed*, and writes wait for the next renewal. If the Lease names another holder or none, the lock is *lost*,
//! and the run stops.

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use ::kube::Api;
use ashlar_clock::Instant;
use ashlar_port::StopFlag;
use k8s_openapi::api::coordination::v1::Lease;
use parking_lot::Mutex;

use super::{
    claim::released,
    time::{LEASE_DURATION, RENEW_INTERVAL, RENEW_RETRY_DELAY, now},
};
use crate::kube::{
    api::request::{StoreError, StoreResult, Verb, remove_unchanged, send, write_params},
    names::Slot,
};

/// The pause between the attempts of a write during an outage of the API server. It starts after the request's own
/// quick retries have failed.
const OUTAGE_RETRY_DELAY: Duration = Duration::from_secs(2);

/// How long a write is repeated while no other client has taken the lock.
const MAX_OUTAGE: Duration = Duration::from_secs(1200);

/// How many times a renewal is attempted while its write conflicts.
const MAX_RENEW_ATTEMPTS: u32 = 3;
const MAX_RELEASE_ATTEMPTS: u32 = 5;

/// The state of an acquired lock, shared by its guard, its renewal task and its writers.
pub(crate) struct LockState {
    api: Api<Lease>,
    pub(super) slot: Slot,
    /// The lock's ID, which is the Lease's `holderIdentity`.
    pub(super) id: String,
    /// The *fencing number*, which each acquisition of the lock increments. It is used to reject the late writes of an
    /// earlier holder.
    fence: u64,
    /// Set when the lock is lost, to stop the run.
    stop: StopFlag,
    /// Whether another client has taken or released the lock. This is permanent.
    lost: AtomicBool,
    /// Whether a store has been opened under this lock. The state's Secrets may then already have this fencing number.
    pub(crate) was_opened: AtomicBool,
    /// The lock is certain to be held until this time.
    until: Mutex<Instant>,
    /// The Lease as this client last wrote or read it. The next write is conditional on its resource version.
    lease: tokio::sync::Mutex<Lease>,
}

/// Renews the lock periodically until it is lost.
pub(super) async fn renew_periodically(shared: Arc<LockState>) {
    let mut delay = RENEW_INTERVAL;
    loop {
        ashlar_clock::sleep(delay).await;
        delay = match shared.renew().await {
            Ok(()) => RENEW_INTERVAL,
            Err(StoreError::LockLost { .. }) => {
                shared.lost.store(true, Ordering::SeqCst);
                shared.stop.set();
                tracing::error!(
                    lock = shared.describe(),
                    "another client took the state lock; stopping the run"
                );
                return;
            }
            Err(error) => {
                tracing::warn!(%error, "failed to renew the state lock");
                // The run continues. Its next write waits until a renewal shows that the lock is still held.
                RENEW_RETRY_DELAY
            }
        };
    }
}

impl LockState {
    pub(super) fn new(api: Api<Lease>, slot: Slot, id: String, lease: Lease, stop: StopFlag) -> Self {
        let transitions = lease.spec.as_ref().and_then(|spec| spec.lease_transitions);
        Self {
            api,
            slot,
            id,
            fence: u64::try_from(transitions.unwrap_or(0)).unwrap_or(0),
            stop,
            lost: AtomicBool::new(false),
            was_opened: AtomicBool::new(false),
            until: Mutex::new(Instant::now() + RENEW_INTERVAL),
            lease: tokio::sync::Mutex::new(lease),
        }
    }

    /// Records that the lock is certain to be held until `until`.
    pub(super) fn hold_until(&self, until: Instant) {
        *self.until.lock() = until;
    }

    fn describe(&self) -> String {
        self.slot.describe("Lease", &self.slot.lease())
    }

    /// The fencing number.
    pub(crate) fn fence(&self) -> u64 {
        self.fence
    }

    /// Fails unless the lock is certainly held.
    pub(crate) fn check(&self) -> StoreResult<()> {
        let until = *self.until.lock();
        if self.lost.load(Ordering::SeqCst) {
            Err(StoreError::LockLost {
                object: self.describe(),
            })
        } else if Instant::now() >= until {
            Err(StoreError::LockUnconfirmed {
                object: self.describe(),
            })
        } else {
            Ok(())
        }
    }

    /// Returns the retry state for one write. The caller uses it to repeat the write during an outage of the API
    /// server. An apply pauses during the outage, because each change starts with a journal write.
    pub(crate) fn retries(&self) -> WriteRetries<'_> {
        WriteRetries {
            lock: self,
            until: Instant::now() + MAX_OUTAGE,
            cause: None,
        }
    }

    /// Writes a new renewal time to the Lease, and extends the time for which the lock is certain to be held.
    ///
    /// Fails with [`StoreError::LockLost`] only if the Lease is known to be deleted or to no longer name this holder.
    async fn renew(&self) -> StoreResult<()> {
        let name = self.slot.lease();
        let params = write_params();
        let mut lease = self.lease.lock().await;
        for _ in 0..MAX_RENEW_ATTEMPTS {
            let started = Instant::now();
            let mut desired = lease.clone();
            desired.spec.get_or_insert_default().renew_time = Some(now());

            let request = self.api.replace(&name, &params, &desired);
            match send(Verb::Renew, self.describe(), request).await {
                Ok(written) => {
                    *lease = written;
                    self.hold_until(started + LEASE_DURATION);
                    return Ok(());
                }
                Err(error) if error.is_conflict() || error.is_not_found() => {
                    *lease = self.read_if_held().await?
                }
                Err(error) => return Err(error),
            }
        }
        Err(StoreError::Timeout {
            verb: Verb::Renew,
            object: self.describe(),
        })
    }

    /// Reads the Lease, and fails if it no longer names this holder.
    async fn read_if_held(&self) -> StoreResult<Lease> {
        let name = self.slot.lease();
        let current = send(Verb::Read, self.describe(), self.api.get_opt(&name)).await?;
        let holder = current
            .as_ref()
            .and_then(|lease| lease.spec.as_ref()?.holder_identity.clone());
        match current {
            Some(lease) if holder.as_deref() == Some(&self.id) => Ok(lease),
            _ => Err(StoreError::LockLost {
                object: self.describe(),
            }),
        }
    }

    /// Frees or deletes the Lease, with retries. It also succeeds if this client no longer holds the lock.
    pub(super) async fn release(&self, mode: ReleaseMode) -> StoreResult<()> {
        let name = self.slot.lease();
        let params = write_params();
        let mut lease = self.lease.lock().await;
        let mut attempts = 0;
        loop {
            let result = match mode {
                ReleaseMode::KeepLease => {
                    let free = released(lease.clone());
                    let request = self.api.replace(&name, &params, &free);
                    send(Verb::Release, self.describe(), request).await.map(drop)
                }
                ReleaseMode::DeleteLease => remove_unchanged(&self.api, &name, &lease.metadata).await,
            };
            let Err(error) = result else { return Ok(()) };

            attempts += 1;
            if attempts >= MAX_RELEASE_ATTEMPTS || !error.is_retryable() {
                return Err(error);
            }
            if error.is_transient() {
                tokio::time::sleep(RENEW_RETRY_DELAY).await;
            }

            match self.read_if_held().await {
                Ok(current) => *lease = current,
                // The lock is no longer held: an earlier attempt succeeded, or another client changed or deleted the
                // Lease.
                Err(StoreError::LockLost { .. }) => return Ok(()),
                Err(error) if error.is_transient() => {}
                Err(error) => return Err(error),
            }
        }
    }
}

/// What happens to the Lease when its lock is released.
#[derive(Clone, Copy)]
pub(super) enum ReleaseMode {
    KeepLease,
    DeleteLease,
}

/// The retry state of one write during an outage.
pub(crate) struct WriteRetries<'a> {
    lock: &'a LockState,
    /// The time after which the write is no longer repeated.
    until: Instant,
    /// The last request error. An outage also prevents renewals, so later attempts fail only with `LockUnconfirmed`.
    /// When the retries end, this more informative error is returned instead.
    cause: Option<StoreError>,
}

impl WriteRetries<'_> {
    /// Waits before the next attempt, or returns an error if the write must not be retried.
    pub(crate) async fn wait_or_fail(&mut self, error: StoreError) -> StoreResult<()> {
        let is_unconfirmed = matches!(error, StoreError::LockUnconfirmed { .. });
        if !is_unconfirmed && !error.is_transient() {
            return Err(error);
        }
        if let Err(lost @ StoreError::LockLost { .. }) = self.lock.check() {
            return Err(lost);
        }

        if Instant::now() >= self.until {
            return match self.cause.take() {
                Some(cause) if is_unconfirmed => Err(cause),
                _ => Err(error),
            };
        }

        if !is_unconfirmed {
            tracing::warn!(%error, "state storage request failed; retrying");
            self.cause = Some(error);
        }
        tokio::time::sleep(OUTAGE_RETRY_DELAY).await;
        Ok(())
    }
}
