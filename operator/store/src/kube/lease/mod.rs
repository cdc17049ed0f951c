//! The state lock: the Lease of Terraform's `kubernetes` backend, extended to expire.
//!
//! Terraform's lock never expires, so a crash leaves the state locked. Ashlar therefore renews its lock, and records
//! which operator replica holds it. Terraform still sees an ordinary lock. The lock of a CLI command expires only if it
//! is marked with [`LockInfo::expiring`]. Terraform never sets that mark.
//!
//! A lock is taken over only if three conditions hold:
//!
//! 1. The lock has expired.
//! 2. The liveness Lease (the [`Presence`]) of the replica that holds it has expired too.
//! 3. The lock has then remained unchanged for 20 seconds.
//!
//! A Job and an `ashlar` command have no liveness Lease, so the second condition does not apply to their locks.
//!
//! The previous holder may only have been paused. It stops writing as soon as it cannot be certain that it still has the
//! lock. In addition, each acquisition increments the *fencing number* in `spec.leaseTransitions`, with which
//! [`super::secrets::guarded`] rejects that holder's late writes.
//!
//! | Module | Contents |
//! |---|---|
//! | `claim` | Decides whether a client may take the lock |
//! | `renewal` | Renews and releases an acquired lock |
//! | `presence` | The liveness Lease of a replica |
//! | `holder` | Describes a lock's holder in messages |
//! | `force` | Releases a lock at a user's request |
//! | `time` | Durations and intervals |
//! | `model` | A test that model-checks `claim` |

mod claim;
pub(super) mod force;
mod holder;
#[cfg(test)]
mod model;
pub(super) mod presence;
mod renewal;
mod time;

use std::{sync::Arc, time::Duration};

use ::kube::{Api, Client};
use ashlar_clock::Instant;
use ashlar_diag::Diags;
use ashlar_port::StopFlag;
use k8s_openapi::api::coordination::v1::Lease;

pub use self::holder::Holder;
pub(super) use self::renewal::LockState;
use self::{
    claim::{Contender, LeaseStatus, Step, acquired, classify, next_step},
    presence::Presence,
    renewal::{ReleaseMode, renew_periodically},
    time::{LEASE_DURATION, OBSERVATION_PERIOD},
};
use super::{
    api::request::{OrDiags, StoreResult, Verb, get_metadata, get_optional, put, send},
    names::{FENCE, Slot},
};
use crate::LockInfo;

const SUMMARY: &str = "Error acquiring the state lock";
const RELEASE_FAILED: &str = "Error releasing the state lock";
/// How many times an acquisition is repeated after a conflict or a transient error.
const MAX_RETRIES: u32 = 3;
/// How often a client that observes an expired Lease checks whether its run was stopped.
const STOP_CHECK_INTERVAL: Duration = Duration::from_millis(200);

/// The result of trying to acquire a lock.
pub enum LockAttempt {
    /// The lock was acquired.
    Held(Lock),
    /// Another client holds the lock.
    Busy(Holder),
}

/// A lock that is held, and renewed until it is released or dropped.
pub struct Lock {
    shared: Arc<LockState>,
    /// The task that renews the Lease.
    task: tokio::task::AbortHandle,
    /// See [`Self::previous_holder`].
    previous: Option<Box<Holder>>,
}

/// Whether the state's Lease exists, even if no client holds it.
pub async fn lock_exists(client: &Client, slot: &Slot) -> Result<bool, Diags> {
    let api: Api<Lease> = Api::namespaced(client.clone(), slot.namespace());
    let metadata = get_metadata(&api, &slot.lease()).await;
    Ok(metadata.or_diags(SUMMARY)?.is_some())
}

/// The current holder of the lock, unless the lock is free or its Lease has expired.
pub async fn lock_holder(client: &Client, slot: &Slot) -> Result<Option<Holder>, Diags> {
    Ok(match current_status(client, slot).await? {
        LeaseStatus::Held(holder) => Some(holder),
        LeaseStatus::Free | LeaseStatus::HeldBySelf | LeaseStatus::Expired(_) => None,
    })
}

/// Whether the lock has no holder, not even an expired one.
pub async fn is_unlocked(client: &Client, slot: &Slot) -> Result<bool, Diags> {
    Ok(current_status(client, slot).await? == LeaseStatus::Free)
}

async fn current_status(client: &Client, slot: &Slot) -> Result<LeaseStatus, Diags> {
    let api: Api<Lease> = Api::namespaced(client.clone(), slot.namespace());
    let name = slot.lease();
    let current = send(Verb::Read, slot.describe("Lease", &name), api.get_opt(&name))
        .await
        .or_diags(SUMMARY)?;
    // The caller holds no lock, so its own lock ID is empty.
    Ok(classify(current.as_ref(), "", ashlar_clock::now()))
}

/// Tries once to acquire the lock. `stop` is set if the lock is lost later.
pub async fn acquire(
    client: &Client,
    slot: &Slot,
    presence: &Presence,
    info: LockInfo,
    stop: StopFlag,
) -> Result<LockAttempt, Diags> {
    try_acquire(client, slot, Some(presence), info, stop)
        .await
        .or_diags(SUMMARY)
}

/// Tries once to acquire the lock for a CLI command. It takes over the expired lock of another command, but never a replica's.
///
/// The lock is renewed while it is held. If the process stops, it expires only if `info` is [`LockInfo::expiring`].
pub async fn acquire_for_cli(
    client: &Client,
    slot: &Slot,
    info: LockInfo,
    stop: StopFlag,
) -> Result<LockAttempt, Diags> {
    try_acquire(client, slot, None, info, stop)
        .await
        .or_diags(SUMMARY)
}

/// Reads the Lease and follows [`next_step`] until the lock is acquired or left to its holder. `presence` is `None` for a
/// CLI command.
async fn try_acquire(
    client: &Client,
    slot: &Slot,
    presence: Option<&Presence>,
    info: LockInfo,
    stop: StopFlag,
) -> StoreResult<LockAttempt> {
    let api: Api<Lease> = Api::namespaced(client.clone(), slot.namespace());
    let name = slot.lease();
    let highest_fence = recorded_fence(client, slot).await?;
    let replica = presence.map(Presence::id);

    let mut retries = 0;
    // The version of the expired Lease before this client waited for a renewal.
    let mut observed_version = None;
    // The time at which this client first tried to write the Lease.
    let mut first_write = None;
    loop {
        let current = get_optional(&api, &name).await?;
        let status = classify(current.as_ref(), &info.id, ashlar_clock::now());
        let version = current
            .as_ref()
            .and_then(|lease| lease.metadata.resource_version.clone());
        // This replica's own expired lock needs no liveness check, and a CLI command cannot make one.
        let is_holder_gone = if let Some(holder) = status.expired_replica()
            && let Some(presence) = presence
            && holder != presence.id()
        {
            presence.is_gone(holder).await?
        } else {
            false
        };
        let contender = Contender {
            replica,
            is_holder_gone,
            is_unchanged: observed_version.as_ref().map(|observed| *observed == version),
        };

        let previous = match next_step(status, contender) {
            Step::Resume => {
                let lock = Lock::start(api, slot, info.id, current.unwrap_or_default(), stop);
                // An earlier write of this loop acquired the lock, but its response was lost. The Lease's duration
                // counts from that write, not from this read.
                if let Some(started) = first_write {
                    lock.shared.hold_until(started + LEASE_DURATION);
                }
                return Ok(LockAttempt::Held(lock));
            }
            Step::Observe(holder) => {
                wait_for_renewal(&stop).await;
                if stop.is_set() {
                    return Ok(LockAttempt::Busy(holder));
                }
                observed_version = Some(version);
                continue;
            }
            Step::Yield(holder) => return Ok(LockAttempt::Busy(holder)),
            // `Lock::previous_holder` reports only interrupted operator runs, so a CLI holder is omitted.
            Step::Take(Some(holder)) if holder.replica.is_none() => {
                tracing::info!(holder = %holder.info, "taking over the expired state lock of a CLI command");
                None
            }
            Step::Take(previous) => previous.map(Box::new),
        };

        let lease = acquired(current, slot, replica, &info, highest_fence);
        let started = Instant::now();
        first_write.get_or_insert(started);
        match put(&api, Verb::Acquire, &name, &lease).await {
            Ok(lease) => {
                let mut lock = Lock::start(api, slot, info.id, lease, stop);
                lock.previous = previous;
                lock.shared.hold_until(started + LEASE_DURATION);
                return Ok(LockAttempt::Held(lock));
            }
            Err(error) if retries < MAX_RETRIES && (error.is_conflict() || error.is_transient()) => {
                retries += 1
            }
            Err(error) => return Err(error),
        }
    }
}

/// Gives the holder of an expired Lease time to renew it. Returns early if the run is stopped.
async fn wait_for_renewal(stop: &StopFlag) {
    let end = Instant::now() + OBSERVATION_PERIOD;
    while Instant::now() < end && !stop.is_set() {
        tokio::time::sleep(STOP_CHECK_INTERVAL).await;
    }
}

/// The highest fencing number on the state and journal Secrets. A new lock must exceed it, even if the Lease was
/// deleted and has lost its count.
async fn recorded_fence(client: &Client, slot: &Slot) -> StoreResult<u64> {
    let secrets = slot.secrets(client);
    let mut highest = 0;
    for name in [slot.secret(), slot.journal()] {
        let metadata = get_metadata(&secrets, &name).await?;
        let fence = metadata.and_then(|metadata| metadata.annotations?.get(FENCE)?.parse::<u64>().ok());
        highest = highest.max(fence.unwrap_or(0));
    }
    Ok(highest)
}

impl Lock {
    /// Wraps a Lease that this client has acquired, and starts renewing it.
    fn start(api: Api<Lease>, slot: &Slot, id: String, lease: Lease, stop: StopFlag) -> Self {
        let shared = Arc::new(LockState::new(api, slot.clone(), id, lease, stop));
        let task = tokio::spawn(renew_periodically(shared.clone())).abort_handle();
        Self {
            shared,
            task,
            previous: None,
        }
    }

    pub(super) fn shared(&self) -> Arc<LockState> {
        self.shared.clone()
    }

    /// The location of the locked state.
    pub fn slot(&self) -> &Slot {
        &self.shared.slot
    }

    /// The previous holder, if it was a replica that ended without releasing the lock.
    pub fn previous_holder(&self) -> Option<&Holder> {
        self.previous.as_deref()
    }

    /// The lock's ID.
    pub fn id(&self) -> &str {
        &self.shared.id
    }

    /// Releases the lock. The Lease remains, as it does with Terraform.
    pub async fn release(self) -> Result<(), Diags> {
        self.task.abort();
        self.shared
            .release(ReleaseMode::KeepLease)
            .await
            .or_diags(RELEASE_FAILED)
    }

    /// Releases the lock by deleting the Lease.
    pub async fn delete(self) -> Result<(), Diags> {
        self.task.abort();
        self.shared
            .release(ReleaseMode::DeleteLease)
            .await
            .or_diags(RELEASE_FAILED)
    }
}

impl Drop for Lock {
    fn drop(&mut self) {
        self.task.abort();
    }
}
