//! Limits the memory of large responses that are read concurrently. Each must wait for a *turn*: a reservation of its size.
//!
//! A turn reserves that size twice:
//!
//! - From the capacity of its own tenant, until the read ends.
//! - From the capacity that all tenants share, but for at most two seconds. A fast server has delivered the response by
//!   then, and a slow one must not block other tenants.

use std::{
    collections::BTreeMap,
    sync::{Arc, LazyLock, Weak},
    time::Duration,
};

use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot};

/// A response of up to this size needs no turn.
pub(super) const SMALL_BYTES: u64 = 8 << 20;
/// The capacity of each tenant, and also the capacity that all tenants share.
const CAPACITY_MIB: u32 = 256;
/// How long one read can delay those of other tenants.
const MAX_SHARED_TURN: Duration = Duration::from_secs(2);

/// The shared capacity. One permit is one MiB.
static ALL: LazyLock<Arc<Semaphore>> = LazyLock::new(capacity);
/// The capacity of each tenant that has a client.
static TENANTS: Mutex<BTreeMap<String, Weak<Semaphore>>> = Mutex::new(BTreeMap::new());

/// The capacity for the reads of one tenant.
#[derive(Clone)]
pub(crate) struct Turns {
    own: Arc<Semaphore>,
    all: Arc<Semaphore>,
}

/// Dropping this ends the turn.
pub(super) struct Turn {
    _own: Option<OwnedSemaphorePermit>,
    /// Dropping this makes the task in [`Turns::take`] release the capacity of all tenants.
    _shared: oneshot::Sender<()>,
}

fn capacity() -> Arc<Semaphore> {
    Arc::new(Semaphore::new(CAPACITY_MIB as usize))
}

impl Turns {
    pub(crate) fn of(tenant: &str) -> Self {
        let mut tenants = TENANTS.lock();
        tenants.retain(|_, own| own.strong_count() > 0);
        let own = tenants
            .get(tenant)
            .and_then(Weak::upgrade)
            .unwrap_or_else(capacity);
        tenants.insert(tenant.to_owned(), Arc::downgrade(&own));
        Self {
            own,
            all: ALL.clone(),
        }
    }

    /// Waits until a response of this size fits in the tenant's capacity, and in that of all tenants.
    pub(super) async fn take(&self, bytes: u64) -> Turn {
        let mebibytes = u32::try_from(bytes.div_ceil(1 << 20)).unwrap_or(u32::MAX);
        let size = mebibytes.min(CAPACITY_MIB);
        // The semaphores are never closed.
        let own = self.own.clone().acquire_many_owned(size).await.ok();

        let (grant, granted) = oneshot::channel();
        let (shared, ended) = oneshot::channel();
        let all = self.all.clone();
        // A separate task holds the shared capacity, so that the capacity is released on time even if the reader's task
        // is busy with other work.
        tokio::spawn(async move {
            let _permit = all.acquire_many(size).await;
            let _ = grant.send(());
            let _ = tokio::time::timeout(MAX_SHARED_TURN, ended).await;
        });
        let _ = granted.await;
        Turn {
            _own: own,
            _shared: shared,
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::{Instant, timeout};

    use super::*;

    const HALF: u64 = 128 << 20;

    #[tokio::test(start_paused = true)]
    async fn a_slow_read_blocks_its_own_tenant_and_only_delays_another() {
        let (all, start) = (capacity(), Instant::now());
        let [a, also_a, b] = ["a", "a", "b"].map(|tenant| Turns {
            all: all.clone(),
            ..Turns::of(tenant)
        });
        drop(b.take(u64::MAX).await);
        let (slow, _other_half) = (a.take(HALF).await, also_a.take(HALF).await);
        assert_eq!(start.elapsed(), Duration::ZERO);

        let (queued, delay) = tokio::join!(timeout(Duration::from_secs(300), a.take(HALF)), async {
            b.take(HALF).await;
            start.elapsed()
        });
        assert!(queued.is_err());
        assert_eq!(delay.as_secs(), MAX_SHARED_TURN.as_secs());
        drop(slow);
        assert!(timeout(MAX_SHARED_TURN / 2, a.take(HALF)).await.is_ok());
    }
}
