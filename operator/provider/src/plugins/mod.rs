//! The providers of one run, which are started on demand.
//!
//! Without a pool, as in the CLI, the process that returned a schema is kept as a *spare*. The next start of that
//! provider takes the spare, so a provider that is used once starts once. With a pool, processes are taken from the
//! pool and returned to it.
//!
//! A *tenant* is the owner of a run, such as a Workspace. The pool reuses a process only for the same tenant. A *check*
//! is a periodic drift check, and *shared* checks use the same processes concurrently. The *memory gate* delays the
//! start of a process until enough memory is free.
//!
//! - `start`: attaches to a sidecar, starts a binary, or takes a process from the pool
//! - `schemas`: obtains schemas from the cache or from a process
//! - `default_kubeconfig`, `go_runtime` and `private_inputs`: adjust the environment of a process

mod default_kubeconfig;
mod go_runtime;
mod private_inputs;
mod schemas;
mod start;

use std::{
    collections::BTreeMap,
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, Ordering},
    },
};

use ashlar_diag::{Diag, Diags};
use ashlar_port::{HostServices, Provider, ProviderDiag, Providers, RemoteStateReader};
use ashlar_value::{Value, schema::ProviderSchema};
use async_trait::async_trait;

use crate::{
    builtin::{Builtin, UuidGenerator},
    diagnostics::{has_errors, to_diags},
    memory::{Admission, MemoryGate, RunGate, container_memory_limit},
    pool::{
        KeepAlive, PoolKey, Purpose, ValidationCache, WarmPool, config_digest, launch_digest, request_digest,
        validate,
    },
    proto::wire::hash_parts,
    rpc::{PluginOptions, SidecarConfigDigest},
    schema::{Binary, BlockType, FileDigest, LoadedSchema, SchemaCache, read_digest},
    sidecar::{Sidecar, SidecarGuard, SidecarLocks},
};

use self::start::Configuration;
pub use self::{default_kubeconfig::DEFAULT_KUBECONFIG, private_inputs::PrivateInputs};

/// A placeholder for the configuration digest in a [`PoolKey`], which matches no configuration. It is given to a process
/// whose environment was adjusted for one configuration, so that the pool never hands it out as an unconfigured process.
const UNMATCHED_DIGEST: [u8; 32] = [0; 32];

/// The providers of one run.
pub struct Plugins {
    /// The state of each provider, except the built-in one.
    slots: BTreeMap<ashlar_addr::Provider, ProviderSlot>,
    options: PluginOptions,
    /// The variables and files that only one provider receives.
    private: BTreeMap<ashlar_addr::Provider, PrivateInputs>,
    schemas: Arc<SchemaCache>,
    file_digest: FileDigest,
    uuids: UuidGenerator,
    states: Arc<dyn RemoteStateReader>,
    dialect: ashlar_value::Dialect,
    /// Whether `terraform_data` has a `store` block in this run.
    has_data_store: AtomicBool,
    /// The pool, or `None` if processes are not reused between runs.
    warm: Option<PoolAccess>,
    purpose: Purpose,
    memory: RunGate,
    /// The run's entries in the memory gate, one for each shared process that it has joined. They last as long as the run.
    shared_admissions: parking_lot::Mutex<Vec<Admission>>,
    sidecar_locks: Arc<SidecarLocks>,
    /// The locks on all of the run's sidecars, acquired when the first one is needed.
    sidecar_guard: tokio::sync::Mutex<Option<SidecarGuard>>,
}

/// The pool, and the values that identify this run's processes in it.
struct PoolAccess {
    pool: Arc<WarmPool>,
    tenant: Arc<str>,
    /// The [`launch_digest`] of the run's options.
    launch: [u8; 32],
    keep_alive: KeepAlive,
}

/// Where a provider runs.
enum Backend {
    Local(Binary),
    Sidecar(Sidecar, SidecarConfigDigest),
}

/// What the run knows about one provider, and holds for it.
struct ProviderSlot {
    backend: Backend,
    /// An unused, unconfigured process that returned the schema or validated blocks. The lock is held during the schema
    /// request, so that the run sends only one.
    spare: tokio::sync::Mutex<Option<Arc<dyn Provider>>>,
    /// The first schema that this run obtained, which can come from a process with another environment.
    loaded: OnceLock<Arc<LoadedSchema>>,
    /// The schema from a process with this run's environment. It takes precedence over `loaded`.
    in_environment: OnceLock<Arc<LoadedSchema>>,
    /// Validation results, shared with the tenant's processes in the pool.
    validations: OnceLock<Arc<ValidationCache>>,
    /// Whether this run took a configured process from the pool.
    reused_configured: AtomicBool,
    /// Whether a pooled process returned an error during validation. `release_unconfigured` then closes the process
    /// instead of keeping it as the spare.
    validation_failed: AtomicBool,
}

impl ProviderSlot {
    fn new(backend: Backend) -> Self {
        Self {
            backend,
            spare: tokio::sync::Mutex::default(),
            loaded: OnceLock::new(),
            in_environment: OnceLock::new(),
            validations: OnceLock::new(),
            reused_configured: AtomicBool::new(false),
            validation_failed: AtomicBool::new(false),
        }
    }

    fn schema(&self) -> Option<&Arc<LoadedSchema>> {
        self.in_environment.get().or(self.loaded.get())
    }
}

impl Plugins {
    /// Creates the providers of a run from their `binaries`. The built-in provider needs no binary. It uses `host` for
    /// UUIDs and `states` for remote states.
    pub fn new(
        binaries: BTreeMap<ashlar_addr::Provider, Binary>,
        options: PluginOptions,
        schemas: Arc<SchemaCache>,
        host: Arc<dyn HostServices>,
        states: Arc<dyn RemoteStateReader>,
    ) -> Self {
        let slots = binaries
            .into_iter()
            .map(|(provider, binary)| (provider, ProviderSlot::new(Backend::Local(binary))))
            .collect();
        Self {
            slots,
            options,
            private: BTreeMap::new(),
            schemas,
            file_digest: Arc::new(read_digest),
            uuids: Arc::new(move || host.uuid()),
            states,
            dialect: ashlar_value::Dialect::default(),
            has_data_store: AtomicBool::new(false),
            warm: None,
            purpose: Purpose::default(),
            memory: RunGate::new(MemoryGate::shared()),
            shared_admissions: Default::default(),
            sidecar_locks: Arc::default(),
            sidecar_guard: tokio::sync::Mutex::default(),
        }
    }

    /// Uses `file_digest` to verify a binary before its schema is cached, instead of reading the binary again.
    pub fn with_file_digest(mut self, file_digest: FileDigest) -> Self {
        self.file_digest = file_digest;
        self
    }

    /// Selects the dialect of the built-in provider.
    pub fn with_dialect(mut self, dialect: ashlar_value::Dialect) -> Self {
        self.dialect = dialect;
        self
    }

    /// Adds the `store` block to `terraform_data`. Schemas and providers that were obtained earlier lack it.
    pub fn enable_data_store(&self) {
        self.has_data_store.store(true, Ordering::Relaxed);
    }

    fn builtin(&self) -> Builtin {
        Builtin::new(self.uuids.clone(), self.states.clone())
            .with_dialect(self.dialect)
            .with_store(self.has_data_store.load(Ordering::Relaxed))
    }

    /// Admits starts through `gate` instead of the gate for this process's cgroup.
    pub fn with_memory_gate(mut self, gate: Arc<MemoryGate>) -> Self {
        self.memory = RunGate::new(gate);
        self
    }

    /// Sets inputs that only the named provider receives. The pool ignores these inputs when it matches processes.
    /// If they change, the caller must also change the run's environment or tenant.
    pub fn with_private_inputs(mut self, private: BTreeMap<ashlar_addr::Provider, PrivateInputs>) -> Self {
        self.private = private;
        self
    }

    /// Returns the run's options, with the provider's private inputs. A drift check also gets the settings of
    /// [`go_runtime`].
    fn options_for(&self, provider: &ashlar_addr::Provider) -> PluginOptions {
        let mut options = self.options.clone();
        if let Some(private) = self.private.get(provider) {
            private.add_to(&mut options.launch);
        }
        if self.purpose.is_check() {
            go_runtime::tune(&mut options.launch, container_memory_limit());
        }
        options
    }

    /// Uses sidecars for these providers. All runs in this process must share `sidecar_locks`.
    pub fn with_sidecars(
        mut self,
        sidecars: BTreeMap<ashlar_addr::Provider, Sidecar>,
        sidecar_locks: Arc<SidecarLocks>,
    ) -> Self {
        self.sidecar_locks = sidecar_locks;
        for (provider, sidecar) in sidecars {
            let slot = ProviderSlot::new(Backend::Sidecar(sidecar, SidecarConfigDigest::default()));
            self.slots.insert(provider, slot);
        }
        self
    }

    /// Sets the run's purpose. Call this before [`Self::with_pool`]. When memory is scarce, drift checks wait behind
    /// other runs.
    pub fn with_purpose(mut self, purpose: Purpose) -> Self {
        if let Purpose::SharedCheck { directory } = &purpose {
            // A shared process serves several Workspaces, so it must not see the files of any of them. An empty directory
            // replaces the module's directory, both as the working directory and among the readable paths.
            let launch = &mut self.options.launch;
            let module = std::mem::replace(&mut launch.working_folder, directory.to_path_buf());
            launch.readable.retain(|path| !module.starts_with(path));
            launch.readable.push(directory.to_path_buf());
        }
        if purpose.is_check() {
            self.memory.defer_to_other_runs();
        }
        self.purpose = purpose;
        self
    }

    /// Reuses processes through `pool`.
    ///
    /// Except in shared checks, `tenant` must have no other run at the same time. If it has the form `NAMESPACE/NAME`, the
    /// memory gate uses the namespace to divide scarce memory fairly. `keep_alive` is retained until all processes that this
    /// run starts have exited.
    pub fn with_pool(mut self, pool: Arc<WarmPool>, tenant: Arc<str>, keep_alive: KeepAlive) -> Self {
        let launch = launch_digest(&self.options);
        pool.begin_run(&tenant, &launch);
        self.memory.set_tenant(&tenant);
        self.warm = Some(PoolAccess {
            pool,
            tenant,
            launch,
            keep_alive,
        });
        self
    }

    /// Releases the spare processes and the sidecar locks. Providers in use are closed or dropped by their callers.
    pub async fn close(&self) {
        for slot in self.slots.values() {
            if let Some(spare) = slot.spare.lock().await.take() {
                if slot.reused_configured.load(Ordering::Relaxed) {
                    // The configured process carries the validation results to the next run, which therefore needs no
                    // unconfigured process. Stop the spare instead of returning it to the pool.
                    spare.keep_apart();
                }
                spare.close().await;
            }
        }
        drop(self.sidecar_guard.lock().await.take());
    }

    /// Takes back a process that was never configured, so that the next start of this provider can use it.
    pub async fn release_unconfigured(
        &self,
        provider: &ashlar_addr::Provider,
        unconfigured: Arc<dyn Provider>,
    ) {
        let Some(slot) = self.slots.get(provider) else {
            return;
        };
        if slot.validation_failed.load(Ordering::Relaxed) {
            unconfigured.close().await;
            return;
        }

        let previous = slot.spare.lock().await.replace(unconfigured);
        if let Some(previous) = previous {
            previous.close().await;
        }
    }

    /// Validates a block with an unconfigured provider. `unconfigured` is awaited only if no earlier run of the tenant
    /// cached the result.
    pub async fn validate(
        &self,
        provider: &ashlar_addr::Provider,
        block: BlockType<'_>,
        config: &Value,
        unconfigured: impl Future<Output = Result<Arc<dyn Provider>, Diags>>,
    ) -> Result<Vec<ProviderDiag>, Diags> {
        // A shared check validates nothing: see `Purpose::SharedCheck`.
        if self.purpose.is_shared() {
            return Ok(Vec::new());
        }
        let Some((cache, slot)) = self.validations(provider).zip(self.slots.get(provider)) else {
            return Ok(validate(&*unconfigured.await?, block, config).await);
        };

        let loaded = slot.schema();
        let digest = loaded.and_then(|loaded| request_digest(loaded, block, config));
        if let Some(diags) = digest.and_then(|digest| cache.get(&digest)) {
            return Ok(diags);
        }

        let diags = validate(&*unconfigured.await?, block, config).await;
        if has_errors(&diags) {
            slot.validation_failed.store(true, Ordering::Relaxed);
        } else if let Some(digest) = digest {
            cache.insert(digest, &diags);
        }
        Ok(diags)
    }

    /// Returns the cache of the provider's validation results, or `None` if its processes are not pooled.
    fn validations(&self, provider: &ashlar_addr::Provider) -> Option<&Arc<ValidationCache>> {
        let warm = self.warm.as_ref()?;
        let (slot, binary) = self.local(provider)?;
        Some(slot.validations.get_or_init(|| {
            let key = warm.key(provider, binary, None);
            let pooled = || warm.pool.validations(&key).unwrap_or_default();
            match &self.purpose {
                Purpose::Check { inputs } => warm.pool.history.get(&key, inputs, pooled),
                _ => pooled(),
            }
        }))
    }

    fn slot(&self, provider: &ashlar_addr::Provider) -> Result<&ProviderSlot, Diags> {
        self.slots.get(provider).ok_or_else(|| {
            let detail = format!(
                "Internal error: no executable was selected for provider {}. Please report this bug.",
                provider.for_display()
            );
            Diag::error("Missing provider", detail).into()
        })
    }

    /// The slot and executable of a provider, unless it runs as a sidecar.
    fn local(&self, provider: &ashlar_addr::Provider) -> Option<(&ProviderSlot, &Binary)> {
        let slot = self.slots.get(provider)?;
        match &slot.backend {
            Backend::Local(binary) => Some((slot, binary)),
            Backend::Sidecar(..) => None,
        }
    }
}

#[async_trait]
impl Providers for Plugins {
    async fn schema(&self, provider: &ashlar_addr::Provider) -> Result<Arc<ProviderSchema>, Diags> {
        if provider.is_builtin() {
            return self.builtin().schema().await;
        }
        let slot = self.slot(provider)?;
        let mut spare = slot.spare.lock().await;
        let loaded = self.load_schema(provider, slot, &mut spare).await?;
        Ok(loaded.schema.clone())
    }

    async fn start(&self, provider: &ashlar_addr::Provider) -> Result<Arc<dyn Provider>, Diags> {
        if provider.is_builtin() {
            return Ok(Arc::new(self.builtin()));
        }

        let slot = self.slot(provider)?;
        let mut spare = slot.spare.lock().await;
        // Loading the schema can leave a spare process behind.
        let loaded = match &*spare {
            Some(_) => None,
            None => Some(self.load_schema(provider, slot, &mut spare).await?),
        };
        if let Some(spare) = spare.take() {
            return Ok(spare);
        }
        drop(spare);

        let binary = match &slot.backend {
            Backend::Local(binary) => binary,
            Backend::Sidecar(sidecar, config) => {
                let plugin = self.attach(provider, sidecar, config).await?;
                // The sidecar may have restarted since the first schema request.
                plugin.load_schema().await.map_err(to_diags)?;
                return Ok(Arc::new(plugin));
            }
        };
        if let Some((unconfigured, _)) = self.take_pooled(provider, None) {
            return Ok(Arc::new(unconfigured));
        }
        self.start_process(provider, binary, &self.options_for(provider), loaded, None)
            .await
    }

    async fn start_for(
        &self,
        provider: &ashlar_addr::Provider,
        config: &Value,
    ) -> Result<Arc<dyn Provider>, Diags> {
        let mut options = self.options_for(provider);
        // Without the default kubeconfig, the environment differs from that of the spare and pooled processes.
        if let Some((slot, binary)) = self.local(provider)
            && default_kubeconfig::withhold(&mut options.launch.environment, config)
        {
            let mut spare = slot.spare.lock().await;
            let loaded = self.load_schema(provider, slot, &mut spare).await?;
            drop(spare);
            return self
                .start_process(provider, binary, &options, Some(loaded), Some(UNMATCHED_DIGEST))
                .await;
        }
        self.start(provider).await
    }

    /// Returns a process that stays unconfigured, for validation and functions.
    async fn plain(&self, provider: &ashlar_addr::Provider) -> Result<Arc<dyn Provider>, Diags> {
        if let Some(shared) = self.join_shared(provider, None).await {
            return Ok(shared);
        }
        match self.take_pooled(provider, None) {
            Some((lease, _)) => Ok(Arc::new(lease)),
            None => self.start(provider).await,
        }
    }

    /// Returns a process that an earlier or concurrent run has given this configuration, if there is one.
    async fn configured(
        &self,
        provider: &ashlar_addr::Provider,
        config: &Value,
        deferral_allowed: bool,
    ) -> Option<(Arc<dyn Provider>, Vec<ProviderDiag>)> {
        if provider.is_builtin() || self.warm.is_none() {
            return None;
        }

        let schema = self.schema(provider).await.ok()?;
        let digest = config_digest(&schema, config, deferral_allowed)?;
        let configuration = Configuration {
            value: config,
            digest,
            deferral_allowed,
        };

        if let Some(shared) = self.join_shared(provider, Some(configuration)).await {
            return Some((shared, Vec::new()));
        }
        let (lease, diags) = self.take_pooled(provider, Some(digest))?;
        Some((Arc::new(lease), diags))
    }
}

impl PoolAccess {
    /// Returns the pool key for a process of `binary`. `config` is the digest of its configuration, or `None` for an
    /// unconfigured process.
    fn key(&self, provider: &ashlar_addr::Provider, binary: &Binary, config: Option<[u8; 32]>) -> PoolKey {
        let digest = binary.digest.as_deref().unwrap_or_default();
        let address = provider.to_string();
        let path = binary.path.as_os_str().as_encoded_bytes();
        PoolKey {
            tenant: self.tenant.clone(),
            launch: self.launch,
            program: hash_parts([address.as_bytes(), path, digest.as_bytes()]),
            config,
        }
    }
}
