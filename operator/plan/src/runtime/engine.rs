//! What planning and applying share: the configuration, its values so far, and the providers at hand.
//!
//! It starts and configures providers and hands out permits for their calls; what to do with one is decided elsewhere.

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

/// Shared by all nodes of one walk.
pub struct Engine<'a> {
    /// The configuration.
    pub tree: &'a Tree,
    /// What expressions refer to.
    pub values: Values<'a>,
    /// All schemas needed.
    pub schemas: &'a Schemas,
    /// Clock and chance.
    pub outside: &'a dyn Outside,
    /// Who watches.
    pub progress: &'a dyn Progress,
    /// What the run is for.
    pub mode: Mode,
    /// Which ephemeral resources are open.
    pub(crate) ephemerals: Ephemerals<'a>,
    /// May this walk leave something to a later plan?
    pub(crate) defers: bool,
    /// What it has left so far.
    pub(crate) deferrals: Mutex<Deferrals>,
    /// What providers are told of that when they are configured: the same in all walks of a plan and its apply.
    allow_deferral: bool,
    pub(crate) hooks: &'a dyn Hooks,
    providers: &'a dyn Providers,
    /// All that were started, to be stopped and ended.
    started: Mutex<Vec<Arc<dyn Provider>>>,
    /// Those that took their configuration; nothing may be asked of others.
    configured: Mutex<BTreeMap<ProviderConfig, Arc<dyn Provider>>>,
    /// What modules tell providers about themselves, evaluated once.
    metas: Mutex<HashMap<(ModuleAddr, ProviderAddr), Value>>,
    /// The object types of `schemas` that are in use, by the address of the schema.
    object_types: Mutex<HashMap<usize, Type, RandomState>>,
    permits: Semaphore,
    parallelism: usize,
    /// Did a provider refuse a configuration that no value could mend?
    refused: AtomicBool,
}

/// Locks, and goes on if another holder panicked: what is guarded is only ever replaced whole.
pub fn lock<T>(mutex: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl<'a> Engine<'a> {
    /// With no provider configured yet.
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

    /// What a condition that does not hold comes to.
    pub fn failed_condition(&self) -> Severity {
        match self.mode {
            Mode::Normal => Severity::Error,
            Mode::Destroy | Mode::RefreshOnly => Severity::Warning,
        }
    }

    /// Notes that a provider refused a configuration. One that refers to nothing is at fault whatever is planned, so that there
    /// is no plan at all, not even one that shows how far planning came.
    pub fn refuse(&self, body: &Body, block: &Block) {
        let (references, _) = block_references(body, block);
        if references.is_empty() {
            self.refused.store(true, Ordering::Relaxed);
        }
    }

    /// Was there such a configuration?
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

    /// Starts a provider and gives it its configuration, which may hold unknown values only while planning. Where the
    /// configuration is repeated, all of them are started.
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

    /// Evaluates a provider's configuration and gives it to the provider, unless one has it already.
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
        // A module with provider blocks of its own is called once and without conditions; that was checked.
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
        // The next round is to see what this apply makes, and a process may remember what it saw before: Kubernetes' provider does,
        // of the kinds that a cluster has.
        let ends_round = self.allow_deferral && !unknown_allowed;
        let is_passing = marks.contains(Mark::Ephemeral) || ends_round;
        // A variable without a value is none that will be known later: it was given where nobody can read it any more.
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

    /// What the module that declares a resource tells its provider about itself (`provider_meta`): nothing if there is no such
    /// resource, or no such block.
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
        // It refers to nothing, and the module's instance may be gone.
        let module = self.values.bare(member, resource.module.clone());
        let (value, diags) = decode_block(&meta.body, &schema.block, &module.scope());
        if diags.has_errors() {
            return Err(diags);
        }
        let value = unmarked(&value);
        lock(&self.metas).insert(of, value.clone());
        Ok(Some(value))
    }

    /// Ends all providers.
    pub async fn close(&self) {
        lock(&self.configured).clear();
        let providers = std::mem::take(&mut *lock(&self.started));
        futures::future::join_all(providers.iter().map(|provider| provider.close())).await;
    }

    /// Tells providers to abandon what they are doing.
    pub async fn stop_providers(&self) {
        let providers = lock(&self.started).clone();
        futures::future::join_all(providers.iter().map(|provider| provider.stop())).await;
    }

    /// Ends providers whatever they are doing; their calls answer with errors.
    pub async fn end_providers(&self) {
        let providers = lock(&self.started).clone();
        futures::future::join_all(providers.iter().map(|provider| provider.close())).await;
    }
}

/// The schema of a resource type or data source.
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
