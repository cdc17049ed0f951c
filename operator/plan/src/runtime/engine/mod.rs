//! The context of one plan or apply walk: the configuration, its evaluated values and the running providers.
//!
//! The submodules add to the [`Engine`]:
//!
//! | Module | Contents |
//! |---|---|
//! | `providers` | Starts, configures and closes providers |
//! | `provider_key` | Selects an instance of a provider block that uses `for_each` |
//! | `unconfigured` | Replaces a provider whose arguments may depend on an unknown variable |
//! | `ephemeral` | Opens, renews and closes ephemeral resources |
//! | `deferral` | Tracks the instances and nodes that are left to a later plan |
//! | `prevent_destroy` | Enforces `lifecycle.prevent_destroy` |
//! | `progress` | Reports the start and the outcome of slow operations |

pub(crate) mod deferral;
mod ephemeral;
mod prevent_destroy;
pub(crate) mod progress;
mod provider_key;
mod providers;
mod unconfigured;

use std::{
    collections::{BTreeMap, HashMap},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use ashlar_addr::{Module as ModuleAddr, Provider as ProviderAddr, ProviderConfig, Resource};
use ashlar_config::{ResourceConfig, Tree};
use ashlar_diag::{Diags, Severity};
use ashlar_eval::block_references;
use ashlar_port::{HostServices, Progress, Provider, Providers};
use ashlar_syntax::Body;
use ashlar_value::{
    Type, Value,
    schema::{Block, Schema},
};
use async_lock::{Semaphore, SemaphoreGuard};
use foldhash::fast::RandomState;
use parking_lot::Mutex;

use self::{deferral::Deferrals, ephemeral::Ephemerals};
use super::{Hooks, NoHooks, Values};
use crate::{
    model::{Mode, Options, Schemas, resource_schema},
    objchange::mark_sensitive,
};

/// How many futures may be started for each *permit*, which allows one provider call at a time. There are more futures
/// than permits, because most of them are waiting for a permit or evaluating expressions.
const STARTED_PER_PERMIT: usize = 4;
/// The lowest value of [`Engine::max_started`].
const MIN_STARTED: usize = 64;

/// The context that all nodes of one walk share.
pub struct Engine<'a> {
    /// The configuration.
    pub tree: &'a Tree,
    /// The values evaluated so far.
    pub values: Values<'a>,
    /// The provider schemas.
    pub schemas: &'a Schemas,
    /// The clock and the source of randomness.
    pub outside: &'a dyn HostServices,
    /// Receives progress events.
    pub progress: &'a dyn Progress,
    /// The planning mode.
    pub mode: Mode,
    /// The open ephemeral resources.
    pub(crate) ephemerals: Arc<Ephemerals<'a>>,
    /// Whether this walk may defer changes.
    pub(crate) may_defer: bool,
    /// The instances and nodes that this walk has deferred so far.
    pub(crate) deferrals: Mutex<Deferrals>,
    /// Whether providers are configured to allow deferral. Unlike `may_defer`, this is the same in all walks of a plan
    /// and its apply.
    allow_deferral: bool,
    pub(crate) hooks: &'a dyn Hooks,
    providers: &'a dyn Providers,
    /// Every started provider, including those whose configuration failed.
    started: Arc<Mutex<Vec<Arc<dyn Provider>>>>,
    /// The successfully configured providers. Only these may receive resource calls.
    configured: Arc<Mutex<BTreeMap<ProviderConfig, Arc<dyn Provider>>>>,
    /// Caches the evaluated `provider_meta` blocks.
    metas: Mutex<HashMap<(ModuleAddr, ProviderAddr), Value>>,
    /// Caches object types by the memory address of their schema.
    object_types: Mutex<HashMap<usize, Type, RandomState>>,
    /// Limits the number of concurrent provider calls to `parallelism`.
    permits: Arc<Semaphore>,
    parallelism: usize,
    /// Whether a provider has rejected a block without references. See [`Engine::record_rejection`].
    rejected: AtomicBool,
}

impl<'a> Engine<'a> {
    /// Creates an engine without starting any provider.
    pub fn new(
        tree: &'a Tree,
        values: Values<'a>,
        schemas: &'a Schemas,
        providers: &'a dyn Providers,
        outside: &'a dyn HostServices,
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
            ephemerals: Arc::default(),
            may_defer: false,
            deferrals: Mutex::default(),
            allow_deferral: options.allow_deferral,
            hooks: &NoHooks,
            providers,
            started: Arc::default(),
            configured: Arc::default(),
            metas: Mutex::default(),
            object_types: Mutex::default(),
            permits: Arc::new(Semaphore::new(options.parallelism.max(1))),
            parallelism: options.parallelism,
            rejected: AtomicBool::new(false),
        }
    }

    /// Creates an engine with other values, which shares this one's providers, ephemeral resources and permits.
    pub fn with_values(&self, values: Values<'a>) -> Self {
        Self {
            values,
            ephemerals: self.ephemerals.clone(),
            deferrals: Mutex::default(),
            started: self.started.clone(),
            configured: self.configured.clone(),
            metas: Mutex::default(),
            object_types: Mutex::default(),
            permits: self.permits.clone(),
            rejected: AtomicBool::new(false),
            ..*self
        }
    }

    /// Passes the arguments of a block to [`Hooks::arguments_evaluated`].
    pub fn report_arguments(&self, schema: &Block, arguments: &Value) {
        self.hooks
            .arguments_evaluated(&mark_sensitive(schema, arguments.clone()));
    }

    /// Replaces the default hooks, which have no effect.
    pub fn with_hooks(self, hooks: &'a dyn Hooks) -> Self {
        Self { hooks, ..self }
    }

    /// The severity of a failed precondition or postcondition in this mode.
    pub fn condition_severity(&self) -> Severity {
        match self.mode {
            Mode::Normal => Severity::Error,
            Mode::Destroy | Mode::RefreshOnly => Severity::Warning,
        }
    }

    /// Records that a provider rejected a block. If the block has no references, it is invalid regardless of other
    /// values, so planning returns no plan instead of a partial one.
    pub fn record_rejection(&self, body: &Body, block: &Block) {
        let (references, _) = block_references(body, block);
        if references.is_empty() {
            self.rejected.store(true, Ordering::Relaxed);
        }
    }

    /// Whether a provider rejected a block that contains no references. If so, planning returns no partial plan.
    pub(crate) fn has_rejection(&self) -> bool {
        self.rejected.load(Ordering::Relaxed)
    }

    /// Waits until one more provider call may run.
    pub async fn permit(&self) -> SemaphoreGuard<'_> {
        self.permits.acquire().await
    }

    /// Runs a provider call while holding a permit.
    pub(crate) async fn with_permit<T>(&self, call: impl Future<Output = T>) -> T {
        let _permit = self.permit().await;
        call.await
    }

    /// How many nodes, instances or steps to run concurrently. This is enough to keep every permit in use, and avoids
    /// creating futures for all the work in advance.
    ///
    /// A planning walk applies the limit at three nested levels: to nodes, to a node's module instances, and to their
    /// resource instances. The total can therefore be much larger.
    pub fn max_started(&self) -> usize {
        self.parallelism
            .saturating_mul(STARTED_PER_PERMIT)
            .max(MIN_STARTED)
    }

    /// The schema of a resource type or data source.
    pub fn resource_schema(&self, provider: &ProviderAddr, resource: &Resource) -> Result<&'a Schema, Diags> {
        let schema = resource_schema(self.schemas, provider, resource)?;
        let mut types = self.object_types.lock();
        types
            .entry(schema_id(schema))
            .or_insert_with(|| schema.block.ty());
        Ok(schema)
    }

    /// Like [`Self::resource_schema`], but an error points at the resource block.
    pub(crate) fn block_schema(&self, name: &Resource, config: &ResourceConfig) -> Result<&'a Schema, Diags> {
        self.resource_schema(&config.provider_config.provider, name)
            .map_err(|diags| diags.map(|diag| diag.or_at(config.header)))
    }

    /// The type of a resource's objects. It is built only once if `schema` is from [`Engine::resource_schema`].
    pub fn object_type(&self, schema: &Schema) -> Type {
        let cached = self.object_types.lock().get(&schema_id(schema)).cloned();
        cached.unwrap_or_else(|| schema.block.ty())
    }
}

/// Identifies a schema by its address in memory.
fn schema_id(schema: &Schema) -> usize {
    std::ptr::from_ref(schema).addr()
}
