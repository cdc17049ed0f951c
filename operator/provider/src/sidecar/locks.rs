//! Gives one run at a time access to a sidecar, because a provider process has only one configuration.

use std::{collections::BTreeMap, sync::Arc};

use parking_lot::Mutex;
use tokio::sync::{Mutex as AsyncMutex, OwnedMutexGuard};

use super::{Sidecar, restart};

/// One lock for each sidecar address, shared by all runs in this process.
#[derive(Default)]
pub struct SidecarLocks {
    locks: Arc<Mutex<BTreeMap<String, Arc<AsyncMutex<()>>>>>,
    /// Whether locking a sidecar also asks its relay for a new provider process.
    restarts: bool,
}

/// Gives a run exclusive use of its sidecars until it is dropped.
pub struct SidecarGuard(
    #[cfg_attr(not(test), expect(dead_code, reason = "the guards are only dropped"))]
    Vec<OwnedMutexGuard<()>>,
);

impl SidecarLocks {
    /// Returns the same locks. If `restarts` is set, locking a sidecar through them also restarts its provider.
    pub fn with_restart(&self, restarts: bool) -> Self {
        Self {
            locks: self.locks.clone(),
            restarts,
        }
    }

    /// Locks the sidecars that need exclusive use. All runs lock in the same order, which prevents deadlock.
    pub async fn lock<'s>(&self, sidecars: impl Iterator<Item = &'s Sidecar>) -> SidecarGuard {
        let sidecars: BTreeMap<String, &Sidecar> = sidecars
            .filter(|sidecar| sidecar.is_exclusive)
            .map(|sidecar| (sidecar.to_string(), sidecar))
            .collect();

        let mut guards = Vec::new();
        for (address, sidecar) in sidecars {
            let lock = self.locks.lock().entry(address).or_default().clone();
            guards.push(lock.lock_owned().await);
            if self.restarts {
                restart::request(&sidecar.address).await;
            }
        }
        SidecarGuard(guards)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::proto::{ListenAddress, handshake::ProtocolVersion};

    #[tokio::test]
    async fn lock_excludes_other_runs() {
        let sidecar = |path: &str| Sidecar {
            address: ListenAddress::Unix(path.into()),
            protocol: ProtocolVersion::V6,
            version: None,
            namespaces: Vec::new(),
            is_exclusive: true,
        };
        let locks = SidecarLocks::default();
        let (a, b) = (sidecar("/a"), sidecar("/b"));
        let first = locks.lock([&a, &b, &a].into_iter()).await;
        assert_eq!(first.0.len(), 2);
        let second = locks.lock([&b, &a].into_iter());
        tokio::pin!(second);
        let timeout = std::time::Duration::from_millis(20);
        assert!(tokio::time::timeout(timeout, &mut second).await.is_err());
        drop(first);
        assert_eq!(second.await.0.len(), 2);
        let free = Sidecar {
            is_exclusive: false,
            ..a.clone()
        };
        assert!(locks.lock(std::iter::once(&free)).await.0.is_empty());
    }
}
