//! Prevents the hanging downloads of one tenant from taking every download slot.
//!
//! The slots bound the disk space, so they cannot be exceeded. A *turn* is the right to use one slot. Each tenant has one
//! turn, and all tenants share one more.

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
    pub(super) fn try_take(&self, tenant: Option<&str>) -> Option<OwnedMutexGuard<()>> {
        let own = self.own(tenant).try_lock_owned();
        own.or_else(|_| self.shared.clone().try_lock_owned()).ok()
    }

    pub(super) async fn take(&self, tenant: Option<&str>) -> OwnedMutexGuard<()> {
        tokio::select! {
            biased;
            turn = self.own(tenant).lock_owned() => turn,
            turn = self.shared.clone().lock_owned() => turn,
        }
    }

    /// Without a tenant, every download has its own turn.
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
