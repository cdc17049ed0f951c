//! Stores idle provider processes, and evicts them according to the limits.
//!
//! A run takes a process with `WarmPool::take`, uses it through a `Lease`, and returns it with `WarmPool::put`. Each
//! process belongs to one *tenant*: a Workspace, or a group of Workspaces whose drift checks share processes. A *check*
//! in this file is a drift check.

use std::{
    any::Any,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering},
    },
    time::Duration,
};

use ashlar_clock::Instant;
use ashlar_port::ProviderDiag;
use futures::future::join_all;
use parking_lot::Mutex;

use super::{
    PoolKey, PoolMetrics, Purpose, RedactionHandle, StopReason, ValidationCache, WarmLimits,
    eviction::{Candidate, select_evictions},
    shared::SharedLeases,
    validation_history::ValidationHistory,
};
use crate::{
    memory::{is_under_pressure, private_memory},
    rpc::Plugin,
};

const EVICTION_INTERVAL: Duration = Duration::from_secs(5);

/// Owns resources that must outlive a provider process, such as its working directory.
pub type KeepAlive = Arc<dyn Any + Send + Sync>;

/// A provider process with the data that it retains between runs.
#[derive(Clone)]
pub(crate) struct PooledProcess {
    pub(crate) plugin: Arc<Plugin>,
    pub(crate) redaction: RedactionHandle,
    pub(crate) key: PoolKey,
    /// The diagnostics of its configuration, which each run that reuses the process reports again.
    pub(crate) diags: Vec<ProviderDiag>,
    pub(crate) started: Instant,
    pub(crate) keep_alive: KeepAlive,
    /// Cached validation results. Processes whose keys differ only in the configuration share one cache.
    pub(crate) validations: Arc<ValidationCache>,
    /// The address of the provider configuration that the process last served.
    pub(crate) config_address: Option<Arc<str>>,
    /// Whether a periodic check started the process. It may then have a soft memory limit (`GOMEMLIMIT`) that could slow
    /// other runs down, so only checks reuse it.
    pub(crate) is_for_checks: bool,
}

struct IdleEntry {
    id: u64,
    /// When the process became idle.
    since: Instant,
    /// The deadline from [`WarmPool::expire_after`], at which the process stops even if it is within the idle limit.
    expires: Option<Instant>,
    process: PooledProcess,
}

/// Whether the container or the host is low on memory.
#[derive(Clone, Copy, PartialEq, Eq)]
enum MemoryPressure {
    Normal,
    High,
}

/// A pool of idle provider processes for later runs to reuse.
pub struct WarmPool {
    pub(super) limits: WarmLimits,
    entries: Mutex<Vec<IdleEntry>>,
    next_id: AtomicU64,
    closed: AtomicBool,
    /// The number of evicted processes that have not exited yet.
    stopping: Arc<AtomicUsize>,
    pub(crate) metrics: PoolMetrics,
    /// The processes that the checks of a group of Workspaces are sharing at the moment.
    pub(crate) shared: SharedLeases,
    /// The validation results of periodic checks, which outlive their processes.
    pub(crate) history: ValidationHistory,
}

impl WarmPool {
    /// Creates an empty pool. The caller must run [`Self::run_eviction`] in the background.
    pub fn new(limits: WarmLimits) -> Arc<Self> {
        Arc::new(Self {
            limits,
            entries: Mutex::default(),
            next_id: AtomicU64::new(0),
            closed: AtomicBool::new(false),
            stopping: Arc::default(),
            metrics: PoolMetrics::default(),
            shared: SharedLeases::default(),
            history: ValidationHistory::default(),
        })
    }

    /// Returns the pool's counters and gauges.
    pub fn metrics(&self) -> &PoolMetrics {
        &self.metrics
    }

    /// Takes the most recently used matching process, whose memory is the least likely to be paged out.
    pub(crate) fn take(self: &Arc<Self>, key: &PoolKey, purpose: &Purpose) -> Option<PooledProcess> {
        // Record crashes first, so that a replacement counts as a restart.
        self.evict_where(StopReason::Crashed, |entry| entry.plugin.has_exited());

        let is_check = purpose.is_check();
        let matches =
            |entry: &IdleEntry| entry.process.key == *key && (is_check || !entry.process.is_for_checks);
        let mut entries = self.entries.lock();
        let index = entries.iter().rposition(matches)?;
        let taken = entries.remove(index);
        self.metrics.set_idle(entries.len());
        drop(entries);

        self.metrics.record_reuse();
        Some(taken.process)
    }

    /// Returns the cached validation results of an idle process whose key equals `key`, apart from the provider
    /// configuration.
    pub(crate) fn validations(&self, key: &PoolKey) -> Option<Arc<ValidationCache>> {
        let entries = self.entries.lock();
        let mut processes = entries.iter().map(|entry| &entry.process);
        let newest = processes.rfind(|process| {
            process.key.tenant == key.tenant
                && process.key.launch == key.launch
                && process.key.program == key.program
        });
        newest.map(|process| process.validations.clone())
    }

    /// Stops an idle process to free memory for a run of `tenant`, unless one is already stopping. Returns whether
    /// memory is being freed.
    pub fn reclaim(&self, tenant: &str) -> bool {
        if self.stopping.load(Ordering::SeqCst) > 0 {
            return true;
        }

        // Evict the newest process first, as in `select_evictions`. Evict this tenant's processes last, because its run
        // may need them.
        let rank = |entry: &&IdleEntry| (&*entry.process.key.tenant != tenant, entry.process.started);
        let Some(id) = self.entries.lock().iter().max_by_key(rank).map(|entry| entry.id) else {
            return false;
        };
        self.evict(|entry| (entry.id == id).then_some(StopReason::Memory));
        true
    }

    /// Adds a process whose calls all succeeded.
    pub(crate) fn put(self: &Arc<Self>, process: PooledProcess) {
        process.redaction.mute();
        // The *admission* is the process's reservation of memory. While it exists, providers that wait to start know
        // that a run may still free memory. Hold it until the process is in the pool and can be reclaimed. Otherwise, a
        // waiting provider could conclude that no memory can be freed.
        let _admission = process.plugin.take_admission();

        let id = self.next_id.fetch_add(1, Ordering::Relaxed);
        let since = Instant::now();
        {
            let mut entries = self.entries.lock();
            entries.push(IdleEntry {
                id,
                since,
                expires: None,
                process,
            });
            self.metrics.set_idle(entries.len());
        }

        // Check after the insertion, so that a concurrent `close` cannot miss the process.
        if self.closed.load(Ordering::SeqCst) {
            self.evict_where(StopReason::Shutdown, |_| true);
        } else {
            self.enforce_limits(MemoryPressure::Normal);
        }
    }

    /// Evicts the tenant's processes that its new run cannot reuse, because they were started with other files or
    /// environment variables. `launch` is the digest of the run's own.
    pub(crate) fn begin_run(self: &Arc<Self>, tenant: &str, launch: &[u8; 32]) {
        self.evict_where(StopReason::Tenant, |entry| {
            &*entry.key.tenant == tenant && entry.key.launch != *launch
        });
    }

    /// Evicts the tenant's processes that served this provider configuration with other values. Otherwise, a value that
    /// changes in every run, such as a token, would leave a process behind each time.
    pub(crate) fn supersede(self: &Arc<Self>, current: &PoolKey, config_address: &str) {
        self.evict_where(StopReason::Tenant, |entry| {
            entry.config_address.as_deref() == Some(config_address)
                && entry.key.tenant == current.tenant
                && entry.key.program == current.program
                && entry.key.config != current.config
        });
    }

    /// Stops the idle processes of a tenant, for example after its Workspace is deleted.
    pub fn evict_tenant(self: &Arc<Self>, tenant: &str) {
        self.evict_where(StopReason::Tenant, |entry| &*entry.key.tenant == tenant);
        self.history.forget(tenant);
    }

    /// Stops the idle processes of a tenant because they are too old for its next run. The validation results of checks remain.
    pub fn retire(&self, tenant: &str) {
        self.evict_where(StopReason::Age, |entry| &*entry.key.tenant == tenant);
    }

    /// Stops the tenant's idle processes unless a run takes them within `period`. A process that already has such a
    /// deadline keeps it.
    pub fn expire_after(self: &Arc<Self>, tenant: &str, period: Duration) {
        let expires = Instant::now().checked_add(period);
        for entry in self.entries.lock().iter_mut() {
            if &*entry.process.key.tenant == tenant {
                entry.expires = entry.expires.or(expires);
            }
        }
        self.evict_expired();
    }

    fn evict_expired(&self) {
        let now = Instant::now();
        self.evict(|entry| (entry.expires? <= now).then_some(StopReason::Idle));
    }

    /// Periodically stops the processes that exceed the limits. Never returns.
    pub async fn run_eviction(self: Arc<Self>) {
        loop {
            ashlar_clock::sleep(EVICTION_INTERVAL).await;
            let pressure = match tokio::task::spawn_blocking(is_under_pressure).await {
                Ok(true) => MemoryPressure::High,
                Ok(false) | Err(_) => MemoryPressure::Normal,
            };

            self.evict_expired();
            self.enforce_limits(pressure);
            self.history.prune(Instant::now());
        }
    }

    /// Stops all idle processes and waits for them to exit. Processes that are returned later are also stopped.
    pub async fn close(&self) {
        self.closed.store(true, Ordering::SeqCst);
        let entries = std::mem::take(&mut *self.entries.lock());
        self.metrics.set_idle(0);

        let stops = entries.into_iter().map(|entry| {
            self.metrics.record_stop(&entry.process.key, StopReason::Shutdown);
            stop_process(entry.process)
        });
        join_all(stops).await;
    }

    fn enforce_limits(self: &Arc<Self>, pressure: MemoryPressure) {
        let under_pressure = pressure == MemoryPressure::High;
        let now = Instant::now();
        let evictions = {
            let entries = self.entries.lock();
            let candidates: Vec<Candidate<'_>> = entries
                .iter()
                .map(|entry| Candidate {
                    id: entry.id,
                    tenant: &entry.process.key.tenant,
                    has_exited: entry.process.plugin.has_exited(),
                    age: now.saturating_duration_since(entry.process.started),
                    idle: now.saturating_duration_since(entry.since),
                    memory: entry.process.plugin.pid().and_then(private_memory).unwrap_or(0),
                })
                .collect();
            self.metrics
                .set_idle_memory(candidates.iter().map(|entry| entry.memory).sum());
            select_evictions(&candidates, &self.limits, under_pressure)
        };
        self.evict(|entry| evictions.get(&entry.id).copied());
    }

    fn evict_where(&self, reason: StopReason, predicate: impl Fn(&PooledProcess) -> bool) {
        self.evict(|entry| predicate(&entry.process).then_some(reason));
    }

    /// Stops, in the background, each process for which `select` returns a reason.
    fn evict(&self, select: impl Fn(&IdleEntry) -> Option<StopReason>) {
        let mut evicted = Vec::new();
        let mut entries = self.entries.lock();
        for entry in std::mem::take(&mut *entries) {
            match select(&entry) {
                Some(reason) => evicted.push((entry.process, reason)),
                None => entries.push(entry),
            }
        }
        self.stopping.fetch_add(evicted.len(), Ordering::SeqCst);
        self.metrics.set_idle(entries.len());
        drop(entries);

        for (process, reason) in evicted {
            self.metrics.record_stop(&process.key, reason);
            tracing::debug!(provider = %process.plugin.name, why = reason.as_str(), "stopping idle provider");
            // If the runtime shuts down, dropping the task kills the process.
            let stopping = self.stopping.clone();
            tokio::spawn(async move {
                stop_process(process).await;
                stopping.fetch_sub(1, Ordering::SeqCst);
            });
        }
    }
}

/// Stops the process before releasing its directory.
async fn stop_process(process: PooledProcess) {
    ashlar_port::Provider::close(&*process.plugin).await;
    drop(process.plugin);
    drop(process.keep_alive);
}
