//! Lets the concurrent drift checks of several Workspaces use the same provider process.
//!
//! The pool treats these Workspaces as one tenant: see `Purpose::SharedCheck`. A `Lease` is the right to use a pooled
//! process, and each check holds a strong reference to it. This module holds only a weak reference, through which later
//! checks find a process that is still in use.

use std::{
    collections::HashMap,
    sync::{Arc, Weak},
    time::Duration,
};

use parking_lot::Mutex;

use super::{Lease, PoolKey};

/// How long a check waits while another check starts the process that they will share.
const MAX_WAIT: Duration = Duration::from_secs(60);

/// The shared process for one key. It is locked while a check obtains the process, so that checks which begin together
/// start only one process.
type Slot = tokio::sync::Mutex<Weak<Lease>>;

/// The shared processes that are in use. Each returns to the pool when its last user drops it.
#[derive(Default)]
pub(crate) struct SharedLeases(Mutex<HashMap<PoolKey, Arc<Slot>>>);

impl SharedLeases {
    /// Returns the lease that other checks use for `key`. If there is none, or its process has failed or is too old,
    /// `obtain` supplies a new lease. Returns `None` if `obtain` does, or if the wait for another check times out.
    pub(crate) async fn join(
        &self,
        key: PoolKey,
        obtain: impl Future<Output = Option<Lease>>,
    ) -> Option<Arc<Lease>> {
        let slot = self.slot(key);
        let mut current = tokio::time::timeout(MAX_WAIT, slot.lock()).await.ok()?;
        if let Some(lease) = current.upgrade().filter(|lease| lease.admit_user()) {
            return Some(lease);
        }

        let lease = Arc::new(obtain.await?);
        *current = Arc::downgrade(&lease);
        Some(lease)
    }

    fn slot(&self, key: PoolKey) -> Arc<Slot> {
        let mut slots = self.0.lock();
        // Remove the slots that no check is waiting for, and whose process no check is using.
        slots.retain(|_, slot| {
            Arc::strong_count(slot) > 1 || slot.try_lock().is_ok_and(|lease| lease.strong_count() > 0)
        });
        slots.entry(key).or_default().clone()
    }
}
