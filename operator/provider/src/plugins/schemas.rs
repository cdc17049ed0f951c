//! Obtains the schemas of a run, from the cache or from a provider process.
//!
//! A provider's schema can depend on its environment variables, which a tenant (a Workspace) controls. There are
//! therefore two kinds of schema:
//!
//! - `load_schema` normally returns the schema that all runs share. In the operator, it comes from an *isolated*
//!   process, which has none of the tenant's variables or files.
//! - `load_in_environment` returns the schema from a process that has the tenant's variables and files. Other tenants
//!   never see that schema.
//!
//! A process that was started for a schema can be left in `spare`, so that the run's next start of that provider needs
//! no new process.

use std::sync::Arc;

use ashlar_diag::{Diag, Diags};
use ashlar_port::{Provider, Providers};
use ashlar_value::schema::ProviderSchema;

use super::{Backend, Plugins, ProviderSlot};
use crate::{
    diagnostics::to_diags,
    process::{Environment, LaunchOptions},
    proto::wire::hash_parts,
    schema::{Binary, BinaryId, LoadedSchema},
};

impl Plugins {
    /// Returns the schema that the provider reports in this run's environment, and uses it for the rest of the run.
    ///
    /// The legacy SDK reports a required argument as optional if the environment supplies its default, so a cached schema
    /// can require more arguments than the provider does.
    pub async fn schema_in_environment(
        &self,
        provider: &ashlar_addr::Provider,
    ) -> Result<Arc<ProviderSchema>, Diags> {
        if let Some((slot, binary)) = self.local(provider) {
            let mut spare = slot.spare.lock().await;
            self.load_in_environment(provider, slot, binary, &mut spare)
                .await?;
        }
        self.schema(provider).await
    }

    /// Returns the schema from a process that has this run's environment. A new process may be left in `spare`.
    ///
    /// A tenant can forge that schema through its variables. It is therefore cached only for the runs that could also reuse
    /// the process: those with the same tenant, launch options and binary.
    async fn load_in_environment(
        &self,
        provider: &ashlar_addr::Provider,
        slot: &ProviderSlot,
        binary: &Binary,
        spare: &mut Option<Arc<dyn Provider>>,
    ) -> Result<Arc<LoadedSchema>, Diags> {
        if let Some(loaded) = slot.in_environment.get() {
            return Ok(loaded.clone());
        }

        // `warm` is the pool of processes that runs reuse. Without one, the schema is not cached.
        let process_key = self.warm.as_ref().map(|warm| warm.key(provider, binary, None));
        let cache_key =
            process_key.map(|key| hash_parts([key.tenant.as_bytes(), &key.launch[..], &key.program[..]]));
        let schema = match cache_key.and_then(|key| self.schemas.private(&key)) {
            Some(schema) => schema,
            None => {
                let options = self.options_for(provider);
                let process = self.start_process(provider, binary, &options, None, None).await?;
                let schema = process.schema().await?;

                // Keep the process as the spare, unless there already is one. A shared check is a drift check that uses
                // only processes that it shares with concurrent checks, so it has no use for a spare.
                let is_shared_check = self.purpose.is_shared();
                if is_shared_check || spare.is_some() {
                    process.close().await;
                } else {
                    *spare = Some(process);
                }

                if let Some(key) = cache_key {
                    self.schemas.put_private(key, &schema);
                }
                schema
            }
        };

        let loaded = LoadedSchema::new(schema)
            .map_err(|error| Diag::error("Failed to instantiate provider", error.message))?;
        Ok(slot.in_environment.get_or_init(|| Arc::new(loaded)).clone())
    }

    /// Returns the provider's schema. If that requires a new process, the process may be left in `spare`.
    pub(super) async fn load_schema(
        &self,
        provider: &ashlar_addr::Provider,
        slot: &ProviderSlot,
        spare: &mut Option<Arc<dyn Provider>>,
    ) -> Result<Arc<LoadedSchema>, Diags> {
        if let Some(loaded) = slot.schema() {
            return Ok(loaded.clone());
        }

        let loaded = match &slot.backend {
            Backend::Local(binary) => self.binary_schema(provider, slot, binary, spare).await?,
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
        slot: &ProviderSlot,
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

        // Wait for another run that is requesting the same schema, and then look in the cache. The wait has a timeout, after
        // which this run sends its own request without the lock. Otherwise, each hanging request would delay all later runs.
        let lock = self.schemas.lock_request(binary, &id);
        let request_guard = tokio::time::timeout(self.options.timeouts.schema, lock).await;
        if let Some(loaded) = self.schemas.get(binary, &id).await {
            return Ok(loaded);
        }

        let mut options = self.options_for(provider);
        // A schema that other runs will use must come from a process without tenant data. Otherwise, a Workspace could
        // forge it with a variable such as `LD_PRELOAD`. Only the operator has tenants, and it passes `Environment::Only`.
        let outlives_run = self.schemas.is_shared() || self.warm.is_some();
        let is_isolated = outlives_run && matches!(options.launch.environment, Environment::Only(_));
        if is_isolated {
            remove_tenant_data(&mut options.launch);
        }

        let plugin = self.launch(provider, binary, &options, None).await?;
        let fetched = plugin.fetch_schema().await;
        let (loaded, packed) = match fetched {
            Ok(fetched) => fetched,
            // A provider that is built from two SDKs reports an error if their schemas differ, and the empty
            // environment can cause that. Try again with the run's environment, but only if the provider itself
            // reported the error. A diagnostic with a `fault` means that the call failed instead.
            Err(failed) if is_isolated && failed.iter().all(|diag| diag.fault.is_none()) => {
                plugin.close().await;
                drop((plugin, request_guard));
                return self.load_in_environment(provider, slot, binary, spare).await;
            }
            Err(failed) => {
                self.count_failed_start();
                plugin.close().await;
                return Err(to_diags(failed));
            }
        };

        // An isolated process lacks the run's variables and files, so it cannot serve as the spare.
        if is_isolated {
            plugin.close().await;
        } else {
            slot.in_environment.get_or_init(|| loaded.clone());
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

fn remove_tenant_data(launch: &mut LaunchOptions) {
    launch.environment = Environment::Only(Vec::new());
    launch.readable.clear();
    launch.writable.clear();
    launch.working_folder = launch.scratch.clone();
}
