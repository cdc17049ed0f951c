//! Obtains the schemas of a run, from the cache or from a provider process.

use std::sync::Arc;

use ashlar_diag::{Diag, Diags};
use ashlar_port::Provider;

use super::{Backend, Plugins, ProviderSlot};
use crate::{
    diagnostics::to_diags,
    process::Environment,
    schema::{Binary, BinaryId, LoadedSchema},
};

impl Plugins {
    /// Returns the provider's schema. If that requires a new process, the process may be left in `spare`.
    pub(super) async fn load_schema(
        &self,
        provider: &ashlar_addr::Provider,
        slot: &ProviderSlot,
        spare: &mut Option<Arc<dyn Provider>>,
    ) -> Result<Arc<LoadedSchema>, Diags> {
        if let Some(loaded) = slot.loaded.get() {
            return Ok(loaded.clone());
        }
        let loaded = match &slot.backend {
            Backend::Local(binary) => self.binary_schema(provider, binary, spare).await?,
            Backend::Sidecar(sidecar, config) => {
                // A sidecar can be replaced between runs, so its schema is not cached.
                let plugin = self.attach(provider, sidecar, config).await?;
                let (loaded, _) = plugin.fetch_schema().await.map_err(to_diags)?;
                plugin.set_schema(loaded.clone());
                *spare = Some(Arc::new(plugin));
                loaded
            }
        };
        Ok(slot.loaded.get_or_init(|| loaded).clone())
    }

    /// Returns the cached schema of a binary, or requests it. Concurrent runs share one request.
    async fn binary_schema(
        &self,
        provider: &ashlar_addr::Provider,
        binary: &Binary,
        spare: &mut Option<Arc<dyn Provider>>,
    ) -> Result<Arc<LoadedSchema>, Diags> {
        let mut id = Self::binary_id(provider, binary)?;
        if let Environment::Inherited(extra) = &self.options.launch.environment {
            let variables = std::env::vars_os().chain(extra.iter().cloned());
            id = id.with_variables(&provider.name, variables);
        }
        if let Some(loaded) = self.schemas.loaded(&id) {
            return Ok(loaded);
        }
        // After the timeout this run makes its own request, so that requests that hang do not add up.
        let lock = self.schemas.lock_request(binary, &id);
        let _request = tokio::time::timeout(self.options.timeouts.schema, lock).await;
        if let Some(loaded) = self.schemas.get(binary, &id).await {
            return Ok(loaded);
        }
        let mut options = self.options_for(provider);
        // A schema that other runs will use must come from a process without tenant data. Otherwise, a Workspace could
        // forge it with a variable such as `LD_PRELOAD`.
        let outlives_run = self.schemas.is_shared() || self.warm.is_some();
        let is_isolated = outlives_run && matches!(options.launch.environment, Environment::Only(_));
        if is_isolated {
            options.launch.environment = Environment::Only(Vec::new());
            options.launch.readable.clear();
            options.launch.writable.clear();
            options.launch.working_folder = options.launch.scratch.clone();
        }
        let plugin = self.launch(provider, binary, &options, None).await?;
        let fetched = plugin.fetch_schema().await;
        let (loaded, packed) = match fetched {
            Ok(fetched) => fetched,
            Err(failed) => {
                self.count_failed_start();
                plugin.close().await;
                return Err(to_diags(failed));
            }
        };
        if is_isolated {
            plugin.close().await;
        } else {
            plugin.set_schema(loaded.clone());
            *spare = Some(Arc::new(plugin));
        }
        self.schemas
            .put(binary, id, loaded.clone(), packed, self.file_digest.clone())
            .await;
        Ok(loaded)
    }

    fn binary_id(provider: &ashlar_addr::Provider, binary: &Binary) -> Result<BinaryId, Diags> {
        BinaryId::of(&binary.path).map_err(|error| {
            let detail = format!(
                "Failed to read the executable of provider {} ({}): {error}.",
                provider.for_display(),
                binary.path.display()
            );
            Diag::error("Failed to instantiate provider", detail).into()
        })
    }
}
