//! Obtains a process for a run: attaches to a sidecar, starts a binary, or takes one from the pool.
//!
//! `Plugins` calls these methods when a run needs a provider. They use these terms:
//!
//! - An *admission* is the memory gate's permission for a run to use a process. A new process must wait for its
//!   admission, which reserves memory for it.
//! - The *pool* keeps processes between runs. A run uses a pooled process through a `Lease`, which is unrelated to the
//!   Kubernetes kind. `self.warm` is the run's access to the pool, or `None` if processes are not reused.
//! - A *check* is a drift check. In a *shared check*, the checks of several Workspaces use one lease concurrently.

use std::{
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use ashlar_clock::Instant;
use ashlar_diag::{Diag, Diags};
use ashlar_port::{Provider, ProviderDiag};
use ashlar_value::Value;

use super::{Backend, Plugins, PoolAccess, ProviderSlot, UNMATCHED_DIGEST, default_kubeconfig};
use crate::{
    diagnostics::{has_errors, to_diags},
    pool::{Lease, PooledProcess, RedactionHandle},
    rpc::{Plugin, PluginOptions, SidecarConfigDigest},
    schema::{Binary, LoadedSchema},
    sidecar::Sidecar,
};

/// The provider configuration that a shared process must have.
#[derive(Clone, Copy)]
pub(super) struct Configuration<'a> {
    pub(super) value: &'a Value,
    /// The `config_digest` of the other two fields, under which the process is pooled.
    pub(super) digest: [u8; 32],
    pub(super) deferral_allowed: bool,
}

impl Plugins {
    /// Locks all of the run's sidecars, and then connects to this one.
    pub(super) async fn attach(
        &self,
        provider: &ashlar_addr::Provider,
        sidecar: &Sidecar,
        config: &SidecarConfigDigest,
    ) -> Result<Plugin, Diags> {
        let mut sidecar_guard = self.sidecar_guard.lock().await;
        if sidecar_guard.is_none() {
            let sidecars = self.slots.values().filter_map(|slot| match &slot.backend {
                Backend::Sidecar(sidecar, _) => Some(sidecar),
                Backend::Local(_) => None,
            });
            let limit = self.options.timeouts.turn;
            let locked = tokio::time::timeout(limit, self.sidecar_locks.lock(sidecars)).await;
            *sidecar_guard = Some(locked.map_err(|_| sidecar_busy(provider, sidecar, limit))?);
        }
        drop(sidecar_guard);

        Plugin::attach(provider, sidecar, config.clone(), &self.options).await
    }

    /// Starts a process once the container has the memory for it.
    pub(super) async fn launch(
        &self,
        provider: &ashlar_addr::Provider,
        binary: &Binary,
        options: &PluginOptions,
        loaded: Option<Arc<LoadedSchema>>,
    ) -> Result<Plugin, Diags> {
        let warm = self.warm.as_ref();
        let reclaim = || warm.is_some_and(|warm| warm.pool.reclaim(&warm.tenant));
        let admission = self.memory.admit(provider, &binary.path, reclaim).await?;

        let plugin = Plugin::start(provider, &binary.path, options, loaded).await;
        let plugin = plugin.inspect_err(|_| self.count_failed_start())?;
        plugin.set_admission(admission);
        Ok(plugin)
    }

    /// Starts a new process, which joins the pool if there is one. Until the process is configured, `pooled_as` takes the
    /// place of the configuration digest in its pool key.
    pub(super) async fn start_process(
        &self,
        provider: &ashlar_addr::Provider,
        binary: &Binary,
        options: &PluginOptions,
        loaded: Option<Arc<LoadedSchema>>,
        pooled_as: Option<[u8; 32]>,
    ) -> Result<Arc<dyn Provider>, Diags> {
        let Some(warm) = &self.warm else {
            let plugin = self.launch(provider, binary, options, loaded).await?;
            plugin.load_schema().await.map_err(to_diags)?;
            return Ok(Arc::new(plugin));
        };
        let lease = self.start_lease(warm, provider, binary, options, loaded, pooled_as);
        Ok(Arc::new(lease.await?))
    }

    /// Starts a new process that belongs to the pool, and returns this run's lease on it.
    async fn start_lease(
        &self,
        warm: &PoolAccess,
        provider: &ashlar_addr::Provider,
        binary: &Binary,
        options: &PluginOptions,
        loaded: Option<Arc<LoadedSchema>>,
        pooled_as: Option<[u8; 32]>,
    ) -> Result<Lease, Diags> {
        let validations = self.validations(provider).cloned().unwrap_or_default();
        let redaction =
            RedactionHandle::new(self.options.launch.redact.clone(), self.options.secrets.clone());
        // Suppress the output of a shared process. It can contain the secrets of several checks, and the redactor of one
        // check does not know the secrets of the others.
        if self.purpose.is_shared() {
            redaction.mute();
        }

        let plugin = self
            .launch(provider, binary, &redaction.wrap(options), loaded)
            .await?;
        if let Err(failed) = plugin.load_schema().await {
            self.count_failed_start();
            return Err(to_diags(failed));
        }

        let key = warm.key(provider, binary, pooled_as);
        warm.pool.metrics.record_start(&key);
        let process = PooledProcess {
            plugin: Arc::new(plugin),
            redaction,
            key,
            diags: Vec::new(),
            started: Instant::now(),
            keep_alive: warm.keep_alive.clone(),
            validations,
            config_address: None,
            is_for_checks: self.purpose.is_check(),
        };
        Ok(Lease::new(process, warm.pool.clone(), self.purpose.clone()))
    }

    /// Returns the process that concurrent checks share. Returns `None` if this run is not a shared check, or if the
    /// process cannot be started or configured.
    pub(super) async fn join_shared(
        &self,
        provider: &ashlar_addr::Provider,
        config: Option<Configuration<'_>>,
    ) -> Option<Arc<dyn Provider>> {
        if !self.purpose.is_shared() {
            return None;
        }
        let warm = self.warm.as_ref()?;
        let (slot, binary) = self.local(provider)?;
        let digest = config.map(|config| config.digest);
        let key = warm.key(provider, binary, digest);
        // `join` awaits this future only if no other check has a usable process.
        let obtain = self.obtain_for_sharing(warm, provider, slot, binary, config);

        self.memory.yield_to_other_runs().await;
        let lease = warm.pool.shared.join(key, obtain).await?;

        // The memory gate uses admissions to determine which runs are active. A shared process can outlive this run, so
        // its admission would make the run look active for too long. The run therefore holds the admission itself.
        let admission = lease
            .take_admission()
            .unwrap_or_else(|| self.memory.admit_running(&binary.path));
        self.shared_admissions.lock().push(admission);
        Some(lease)
    }

    /// Takes a process with this configuration from the pool, or starts and configures one.
    async fn obtain_for_sharing(
        &self,
        warm: &PoolAccess,
        provider: &ashlar_addr::Provider,
        slot: &ProviderSlot,
        binary: &Binary,
        config: Option<Configuration<'_>>,
    ) -> Option<Lease> {
        if let Some((lease, _)) = self.take_pooled(provider, config.map(|config| config.digest)) {
            return Some(lease);
        }

        let mut options = self.options_for(provider);
        if let Some(config) = config {
            default_kubeconfig::withhold(&mut options.launch.environment, config.value);
        }
        let loaded = slot.schema().cloned();
        // The environment was adjusted for this configuration. `UNMATCHED_DIGEST` keeps the pool from offering the
        // process to another run as an unconfigured one.
        let pooled_as = config.is_some().then_some(UNMATCHED_DIGEST);
        let lease = self.start_lease(warm, provider, binary, &options, loaded, pooled_as);
        let lease = lease.await.ok()?;

        if let Some(config) = config {
            let diags = lease.configure(config.value, config.deferral_allowed).await;
            if has_errors(&diags) {
                return None;
            }
        }
        Some(lease)
    }

    pub(super) fn count_failed_start(&self) {
        if let Some(warm) = &self.warm {
            warm.pool.metrics.record_failed_start();
        }
    }

    /// Takes a matching process from the pool, and attaches it to this run's redactor and log span. Also returns the
    /// warnings from when the process was configured. `config` is a configuration digest, or `None` for an unconfigured
    /// process.
    pub(super) fn take_pooled(
        &self,
        provider: &ashlar_addr::Provider,
        config: Option<[u8; 32]>,
    ) -> Option<(Lease, Vec<ProviderDiag>)> {
        let warm = self.warm.as_ref()?;
        let (slot, binary) = self.local(provider)?;
        let key = warm.key(provider, binary, config);
        let mut process = warm.pool.take(&key, &self.purpose)?;

        let admission = self.memory.admit_running(&binary.path);
        process.plugin.set_admission(admission);
        let validations = slot.validations.get_or_init(|| process.validations.clone());
        process.validations = validations.clone();
        slot.reused_configured
            .fetch_or(config.is_some(), Ordering::Relaxed);

        if !self.purpose.is_shared() {
            let redact = self.options.launch.redact.clone();
            let secrets = self.options.secrets.clone();
            process.redaction.switch(redact, secrets);
        }
        process.plugin.log.use_current_span();

        let diags = process.diags.clone();
        let lease = Lease::new(process, warm.pool.clone(), self.purpose.clone());
        Some((lease, diags))
    }
}

fn sidecar_busy(provider: &ashlar_addr::Provider, sidecar: &Sidecar, limit: Duration) -> Diag {
    let detail = format!(
        "Timed out after {limit:?} waiting for the sidecar of provider {} at {sidecar}, or for another \
         sidecar that this run needs. A sidecar serves one run at a time. Try again, or share it among \
         fewer namespaces.",
        provider.for_display()
    );
    Diag::error("Provider in use by another run", detail)
}
