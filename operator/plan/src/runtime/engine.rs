//! The context of one plan or apply walk: the configuration, its evaluated values and the running providers.

use std::{
    collections::{BTreeMap, HashMap},
    sync::{
        Arc, Mutex, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
};

use ashlar_addr::{AbsResource, InstanceKey, Module as ModuleAddr, Provider as ProviderAddr, ProviderConfig};
use ashlar_config::{ProviderBlock, Tree};
use ashlar_diag::{Diag, Diags, Severity};
use ashlar_eval::{block_references, decode_block};
use ashlar_port::{Outside, Progress, Provider, Providers};
use ashlar_syntax::Body;
use ashlar_value::{
    Mark, Type, Value,
    schema::{Block, Schema},
};
use async_lock::{Semaphore, SemaphoreGuard};
use foldhash::fast::RandomState;

use crate::{
    model::{Mode, Options, Schemas, unmarked},
    planner::walk::gather,
    runtime::{
        deferral::Deferrals,
        ephemeral::Ephemerals,
        hooks::{Hooks, NoHooks},
        provider_diags::place_all,
        values::{Repetition, Values},
    },
};

/// The context that all nodes of one walk share.
pub struct Engine<'a> {
    /// The configuration.
    pub tree: &'a Tree,
    /// The values evaluated so far.
    pub values: Values<'a>,
    /// The provider schemas.
    pub schemas: &'a Schemas,
    /// The clock and the source of randomness.
    pub outside: &'a dyn Outside,
    /// Receives progress events.
    pub progress: &'a dyn Progress,
    /// The planning mode.
    pub mode: Mode,
    pub(crate) ephemerals: Ephemerals<'a>,
    /// Whether this walk may defer changes.
    pub(crate) defers: bool,
    pub(crate) deferrals: Mutex<Deferrals>,
    /// The deferral capability that providers are configured with. It is the same in all walks of a plan and its apply.
    allow_deferral: bool,
    pub(crate) hooks: &'a dyn Hooks,
    providers: &'a dyn Providers,
    /// Every started provider, including those whose configuration failed.
    started: Mutex<Vec<Arc<dyn Provider>>>,
    /// The successfully configured providers. Only these may receive resource calls.
    configured: Mutex<BTreeMap<ProviderConfig, Arc<dyn Provider>>>,
    /// Caches the evaluated `provider_meta` blocks.
    metas: Mutex<HashMap<(ModuleAddr, ProviderAddr), Value>>,
    /// Caches object types by the memory address of their schema.
    object_types: Mutex<HashMap<usize, Type, RandomState>>,
    permits: Semaphore,
    parallelism: usize,
    /// See [`Engine::record_rejection`].
    refused: AtomicBool,
}

/// Locks, and goes on if another holder panicked: what is guarded is only ever replaced whole.
pub fn lock<T>(mutex: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl<'a> Engine<'a> {
    /// Creates an engine without starting any provider.
    pub fn new(
        tree: &'a Tree,
        values: Values<'a>,
        schemas: &'a Schemas,
        providers: &'a dyn Providers,
        outside: &'a dyn Outside,
        progress: &'a dyn Progress,
        options: &Options,
    ) -> Self {
        Self {
            tree,
            values,
            schemas,
            outside,
            progress,
            mode: options.mode,
            ephemerals: Ephemerals::default(),
            defers: false,
            deferrals: Mutex::default(),
            allow_deferral: options.allow_deferral,
            hooks: &NoHooks,
            providers,
            started: Mutex::default(),
            configured: Mutex::default(),
            metas: Mutex::default(),
            object_types: Mutex::default(),
            permits: Semaphore::new(options.parallelism.max(1)),
            parallelism: options.parallelism,
            refused: AtomicBool::new(false),
        }
    }

    /// Passes the arguments of a block to [`Hooks::arguments_evaluated`].
    pub fn report_arguments(&self, schema: &ashlar_value::schema::Block, arguments: &Value) {
        self.hooks
            .arguments_evaluated(&crate::objchange::mark_sensitive(schema, arguments.clone()));
    }

    /// Replaces the default hooks, which have no effect.
    pub fn with_hooks(self, hooks: &'a dyn Hooks) -> Self {
        Self { hooks, ..self }
    }

    /// The severity of a failed precondition or postcondition in this mode.
    pub fn failed_condition(&self) -> Severity {
        match self.mode {
            Mode::Normal => Severity::Error,
            Mode::Destroy | Mode::RefreshOnly => Severity::Warning,
        }
    }

    /// Records that a provider rejected a block. If the block has no references, it is invalid regardless of other
    /// values, so planning returns no plan instead of a partial one.
    pub fn refuse(&self, body: &Body, block: &Block) {
        let (references, _) = block_references(body, block);
        if references.is_empty() {
            self.refused.store(true, Ordering::Relaxed);
        }
    }

    /// Whether a provider rejected a block without references.
    pub(crate) fn has_refused(&self) -> bool {
        self.refused.load(Ordering::Relaxed)
    }

    /// Waits until one more provider call may run.
    pub async fn permit(&self) -> SemaphoreGuard<'_> {
        self.permits.acquire().await
    }

    /// How many nodes, instances or steps to run concurrently. This keeps every permit in use without a future for each.
    pub fn max_started(&self) -> usize {
        self.parallelism.saturating_mul(4).max(64)
    }

    /// The schema of a resource type or data source.
    pub fn resource_schema(
        &self,
        provider: &ProviderAddr,
        resource: &ashlar_addr::Resource,
    ) -> Result<&'a Schema, Diags> {
        let schema = resource_schema(self.schemas, provider, resource)?;
        let mut types = lock(&self.object_types);
        types
            .entry(std::ptr::from_ref(schema).addr())
            .or_insert_with(|| schema.block.ty());
        Ok(schema)
    }

    /// The type of a resource's objects. It is built only once if `schema` is from [`Engine::resource_schema`].
    pub fn object_type(&self, schema: &Schema) -> Type {
        let known = lock(&self.object_types)
            .get(&std::ptr::from_ref(schema).addr())
            .cloned();
        known.unwrap_or_else(|| schema.block.ty())
    }

    /// A provider configured before by [`Engine::configure`].
    pub fn provider(&self, config: &ProviderConfig) -> Result<Arc<dyn Provider>, Diags> {
        lock(&self.configured).get(config).cloned().ok_or_else(|| {
            let detail = format!("Cannot call {config} because it has not been configured.");
            Diag::error("Provider configuration not present", detail).into()
        })
    }

    /// Starts and configures every instance of a provider configuration. Unknown arguments are allowed only during
    /// planning.
    pub async fn configure(&self, config: &ProviderConfig, unknown_allowed: bool) -> Result<Diags, Diags> {
        let block = self.tree.provider_block(config);
        let Some(instances) = block.and_then(|block| block.instances.as_ref()) else {
            return self
                .configure_one(config.clone(), block, Repetition::default(), unknown_allowed)
                .await;
        };
        let each = instances.iter().map(|(key, value)| {
            let repetition = Repetition {
                count_index: None,
                each: Some((Value::string(key), value.clone())),
            };
            let config = config.with_key(InstanceKey::String(key.clone()));
            self.configure_one(config, block, repetition, unknown_allowed)
        });
        gather(futures::future::join_all(each).await)
    }

    async fn configure_one(
        &self,
        config: ProviderConfig,
        block: Option<&ProviderBlock>,
        repetition: Repetition,
        unknown_allowed: bool,
    ) -> Result<Diags, Diags> {
        let told = self.hand_over(&config, block, repetition, unknown_allowed).await;
        match told {
            Ok((provider, diags)) => {
                lock(&self.configured).insert(config, provider);
                Ok(diags)
            }
            Err(mut diags) => {
                if block.is_none() {
                    let detail = format!(
                        "Provider {} could not be configured; see its own error. It has no provider block, so check \
                         the credentials and settings in its environment, or add a provider block.",
                        config.provider.for_display()
                    );
                    diags.push(Diag::error("Invalid provider configuration", detail));
                }
                Err(diags)
            }
        }
    }

    /// Evaluates the configuration, then reuses a provider process that already has it or starts a new one.
    async fn hand_over(
        &self,
        config: &ProviderConfig,
        block: Option<&ProviderBlock>,
        repetition: Repetition,
        unknown_allowed: bool,
    ) -> Result<(Arc<dyn Provider>, Diags), Diags> {
        let schema = self.providers.schema(&config.provider).await?;
        let empty = Body::default();
        let body = block.map_or(&empty, |block| &block.body);
        let modules = self.values.instances(&config.module);
        // Validation ensures that a module with provider blocks has exactly one instance.
        let Some(module) = modules.first() else {
            let detail = format!("The module that declares {config} has no instances.");
            return Err(Diag::error("Provider configuration not present", detail).into());
        };
        let (value, mut diags) = decode_block(
            body,
            &schema.provider.block,
            &module.instance_scope(repetition, None).with_changing_files(),
        );
        if diags.has_errors() {
            return Err(diags);
        }
        self.hooks.provider_evaluated(config, &value);
        self.report_arguments(&schema.provider.block, &value);
        let (value, marks) = value.unmark_deep();
        // With deferral, the next plan must see the results of this apply, but a process may cache earlier ones. For
        // example, the Kubernetes provider caches the cluster's resource kinds.
        let ends_round = self.allow_deferral && !unknown_allowed;
        let is_passing = marks.contains(Mark::Ephemeral) || ends_round;
        // An unknown root variable never becomes known: its value is no longer available.
        let lacking = self.values.lacking();
        if !(value.is_wholly_known() || unknown_allowed && lacking.is_empty()) {
            let detail = match &*lacking {
                [] => format!(
                    "Cannot configure {config} because its arguments depend on values that are still unknown."
                ),
                names => format!(
                    "Cannot configure {config} because it depends on variables that are not stored in the \
                     plan and are no longer available: {}. Provide their values again.",
                    names.join(", ")
                ),
            };
            let mut diag = Diag::error("Invalid provider configuration", detail);
            diag.subject = block.map(|block| block.header);
            return Err(diag.into());
        }
        let _permit = self.permit().await;
        if !is_passing
            && let Some((provider, told)) = self
                .providers
                .configured(&config.provider, &value, self.allow_deferral)
                .await
        {
            lock(&self.started).push(provider.clone());
            provider.stands_for(&config.to_string());
            diags.extend(place_all(told, body, config));
            return Ok((provider, diags));
        }
        let provider = self.providers.start_for(&config.provider, &value).await?;
        lock(&self.started).push(provider.clone());
        provider.stands_for(&config.to_string());
        if is_passing {
            provider.keep_apart();
        }
        diags.extend(place_all(provider.validate_provider(&value).await, body, config));
        if diags.has_errors() {
            self.refuse(body, &schema.provider.block);
        }
        if !diags.has_errors() {
            diags.extend(place_all(
                provider.configure(&value, self.allow_deferral).await,
                body,
                config,
            ));
        }
        if diags.has_errors() {
            Err(diags)
        } else {
            Ok((provider, diags))
        }
    }

    /// Evaluates the `provider_meta` block that applies to a resource. Returns `None` if the block or the resource is
    /// not declared.
    pub fn meta(&self, resource: &AbsResource) -> Result<Option<Value>, Diags> {
        let declared = resource.config();
        let member = self.tree.members.get(&declared.module);
        let Some(member) = member.filter(|member| !member.module.provider_metas.is_empty()) else {
            return Ok(None);
        };
        let Some(config) = self.tree.resource(&declared) else {
            return Ok(None);
        };
        let provider = &config.provider_config.provider;
        let Some(meta) = member.module.provider_meta(provider) else {
            return Ok(None);
        };
        let schema = self
            .schemas
            .get(provider)
            .and_then(|schema| schema.provider_meta.as_ref());
        let Some(schema) = schema else {
            let summary = format!("Provider {provider} doesn't support provider_meta");
            let detail =
                format!("The provider of {resource} does not accept provider_meta. Remove the block.");
            return Err(Diag::error(summary, detail).at(meta.provider).into());
        };
        let of = (declared.module.clone(), provider.clone());
        if let Some(known) = lock(&self.metas).get(&of) {
            return Ok(Some(known.clone()));
        }
        // The block has no references, and the module instance may no longer exist.
        let module = self.values.bare(member, resource.module.clone());
        let (value, diags) = decode_block(&meta.body, &schema.block, &module.scope());
        if diags.has_errors() {
            return Err(diags);
        }
        let value = unmarked(&value);
        lock(&self.metas).insert(of, value.clone());
        Ok(Some(value))
    }

    /// Closes all providers at the end of a walk.
    pub async fn close(&self) {
        lock(&self.configured).clear();
        let providers = std::mem::take(&mut *lock(&self.started));
        futures::future::join_all(providers.iter().map(|provider| provider.close())).await;
    }

    /// Asks all providers to cancel their current operations.
    pub async fn stop_providers(&self) {
        let providers = lock(&self.started).clone();
        futures::future::join_all(providers.iter().map(|provider| provider.stop())).await;
    }

    /// Closes all providers immediately, which fails their pending calls.
    pub async fn end_providers(&self) {
        let providers = lock(&self.started).clone();
        futures::future::join_all(providers.iter().map(|provider| provider.close())).await;
    }
}

/// Looks up the schema of a resource type, or reports that the provider has no such type.
pub(crate) fn resource_schema<'a>(
    schemas: &'a Schemas,
    provider: &ProviderAddr,
    resource: &ashlar_addr::Resource,
) -> Result<&'a Schema, Diags> {
    let schemas = schemas.get(provider);
    let found = schemas.and_then(|schemas| match resource.mode {
        ashlar_addr::Mode::Managed => schemas.resources.get(&resource.kind),
        ashlar_addr::Mode::Data => schemas.data_sources.get(&resource.kind),
        ashlar_addr::Mode::Ephemeral => schemas.ephemeral_resources.get(&resource.kind),
        ashlar_addr::Mode::List => schemas.lists.get(&resource.kind),
    });
    found.ok_or_else(|| {
        let (what, summary) = match resource.mode {
            ashlar_addr::Mode::Managed => ("resource type", "Invalid resource type"),
            ashlar_addr::Mode::Data => ("data source", "Invalid data source"),
            ashlar_addr::Mode::Ephemeral => ("ephemeral resource type", "Invalid ephemeral resource"),
            ashlar_addr::Mode::List => ("list resource", "Invalid list resource"),
        };
        let detail = format!(
            "Provider {} has no {what} {:?}. Check the type name and the provider version.",
            provider.for_display(),
            &*resource.kind
        );
        Diag::error(summary, detail).into()
    })
}
