//! The previous names of renamed exports.

use std::{collections::BTreeMap, path::PathBuf, sync::Arc};

use ashlar_addr::Provider;

#[doc(hidden)]
pub use crate::{
    BlockType as Validation, KeepAlive as Anchor, ListenAddress as Listen, PoolMetrics as WarmCounts,
    ProcessLimits as Bounds, ProgramOutcome as Ending, REATTACH_VARIABLE as REATTACH, RelayOutcome as Served,
    SandboxMode as Fence, SecretListener as Listener, SidecarGuard as Taken, SidecarLocks as Turns,
    StopReason as Ended, UuidGenerator as Uuids,
};
use crate::{Plugins, SchemaCache, Sidecar, WarmPool};

#[doc(hidden)]
impl Plugins {
    pub fn attached(self, sidecars: BTreeMap<Provider, Sidecar>, locks: Arc<Turns>) -> Self {
        self.with_sidecars(sidecars, locks)
    }

    pub fn kept_warm(self, pool: Arc<WarmPool>, tenant: Arc<str>, keep_alive: Anchor) -> Self {
        self.with_pool(pool, tenant, keep_alive)
    }

    pub async fn give_back(&self, provider: &Provider, unconfigured: Arc<dyn ashlar_port::Provider>) {
        self.release_unconfigured(provider, unconfigured).await
    }
}

#[doc(hidden)]
impl SchemaCache {
    pub fn kept_in(directory: PathBuf) -> Self {
        Self::with_directory(directory)
    }
}

#[doc(hidden)]
impl Sidecar {
    pub fn offered(text: &str) -> Result<BTreeMap<Provider, Self>, String> {
        Self::parse_config(text)
    }

    pub fn of_variable(text: &str) -> Result<BTreeMap<Provider, Self>, String> {
        Self::parse_reattach(text)
    }
}

#[doc(hidden)]
impl Turns {
    pub async fn take<'s>(&self, sidecars: impl Iterator<Item = &'s Sidecar>) -> Taken {
        self.lock(sidecars).await
    }
}

#[doc(hidden)]
impl WarmPool {
    pub fn counts(&self) -> &WarmCounts {
        self.metrics()
    }

    pub fn end_tenant(self: &Arc<Self>, tenant: &str) {
        self.evict_tenant(tenant)
    }

    pub async fn tend(self: Arc<Self>) {
        self.run_eviction().await
    }
}

#[doc(hidden)]
impl WarmCounts {
    pub fn all_started(&self) -> u64 {
        self.started_total()
    }

    pub fn all_reused(&self) -> u64 {
        self.reused_total()
    }

    pub fn all_ended(&self, reason: Ended) -> u64 {
        self.stopped_total(reason)
    }

    pub fn now(&self) -> (usize, usize) {
        self.process_counts()
    }
}
