//! Obtains a process for a run: attaches to a sidecar, starts a binary, or takes one from the pool.

use std::{
    sync::{Arc, atomic::Ordering},
    time::{Duration, Instant},
};

use ashlar_diag::{Diag, Diags};
use ashlar_port::{Provider, ProviderDiag};

use super::{Backend, Plugins};
use crate::{
    diagnostics::to_diags,
    pool::{Lease, PooledProcess, RedactionHandle},
    rpc::{Plugin, PluginOptions, SidecarConfigDigest},
    schema::{Binary, LoadedSchema},
    sidecar::Sidecar,
};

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
        let reclaim = || {
            self.warm
                .as_ref()
                .is_some_and(|warm| warm.pool.reclaim(&warm.tenant))
        };
        let admission = self.memory.admit(provider, &binary.path, reclaim).await?;
        let plugin = Plugin::start(provider, &binary.path, options, loaded).await;
        let plugin = plugin.inspect_err(|_| self.count_failed_start())?;
        plugin.set_admission(admission);
        Ok(plugin)
    }

    /// Starts a new process, which joins the pool if there is one. `pooled_as` is its configuration digest until it is configured.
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
        let validations = self.validations(provider).cloned().unwrap_or_default();
        let redaction =
            RedactionHandle::new(self.options.launch.redact.clone(), self.options.secrets.clone());
        let plugin = self
            .launch(provider, binary, &redaction.wrap(options), loaded)
            .await?;
        let loaded = plugin
            .load_schema()
            .await
            .inspect_err(|_| self.count_failed_start());
        loaded.map_err(to_diags)?;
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
        };
        Ok(Arc::new(Lease::new(process, warm.pool.clone())))
    }

    pub(super) fn count_failed_start(&self) {
        if let Some(warm) = &self.warm {
            warm.pool.metrics.record_failed_start();
        }
    }

    /// Takes a matching process from the pool, and attaches it to this run's redactor and log span.
    pub(super) fn take_pooled(
        &self,
        provider: &ashlar_addr::Provider,
        config: Option<[u8; 32]>,
    ) -> Option<(Arc<dyn Provider>, Vec<ProviderDiag>)> {
        let (warm, slot) = self.warm.as_ref().zip(self.slots.get(provider))?;
        let Backend::Local(binary) = &slot.backend else {
            return None;
        };
        let mut process = warm.pool.take(&warm.key(provider, binary, config))?;
        process
            .plugin
            .set_admission(self.memory.admit_running(&binary.path));
        process.validations = slot
            .validations
            .get_or_init(|| process.validations.clone())
            .clone();
        slot.reused_configured
            .fetch_or(config.is_some(), Ordering::Relaxed);
        let (redact, secrets) = (self.options.launch.redact.clone(), self.options.secrets.clone());
        process.redaction.switch(redact, secrets);
        process.plugin.log.use_current_span();
        let diags = process.diags.clone();
        Some((Arc::new(Lease::new(process, warm.pool.clone())), diags))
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
