//! Prevents the hanging downloads of one tenant from taking every download slot.
//!
//! The installer has a fixed number of download *slots*, which bound the disk space for archives. A download that hangs
//! keeps its slot. Before it takes a slot, a download must therefore hold a *turn*. Each tenant has one turn of its own,
//! and all tenants share one more, so a tenant occupies at most two slots.

use std::{
    collections::BTreeMap,
    sync::{Arc, Weak},
};

use parking_lot::Mutex;
use tokio::sync::{Mutex as AsyncMutex, OwnedMutexGuard};

#[derive(Default)]
pub(super) struct DownloadTurns {
    by_tenant: Mutex<BTreeMap<String, Weak<AsyncMutex<()>>>>,
    shared: Arc<AsyncMutex<()>>,
}

impl DownloadTurns {
    /// Takes the tenant's own turn or the shared one, if either is free.
    pub(super) fn try_take(&self, tenant: Option<&str>) -> Option<OwnedMutexGuard<()>> {
        let own = self.own(tenant).try_lock_owned();
        own.or_else(|_| self.shared.clone().try_lock_owned()).ok()
    }

    /// Waits for the tenant's own turn or the shared one, whichever is free first.
    pub(super) async fn take(&self, tenant: Option<&str>) -> OwnedMutexGuard<()> {
        tokio::select! {
            biased;
            turn = self.own(tenant).lock_owned() => turn,
            turn = self.shared.clone().lock_owned() => turn,
        }
    }

    /// Returns the lock that is the tenant's own turn. Without a tenant, it is a new lock, so the download never waits.
    fn own(&self, tenant: Option<&str>) -> Arc<AsyncMutex<()>> {
        let Some(tenant) = tenant else {
            return Arc::default();
        };

        let mut all = self.by_tenant.lock();
        all.retain(|_, turn| turn.strong_count() > 0);
        let turn = all.get(tenant).and_then(Weak::upgrade).unwrap_or_default();
        all.insert(tenant.to_owned(), Arc::downgrade(&turn));
        turn
    }
}
