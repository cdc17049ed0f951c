//! One run's use of a pooled process, which returns to the pool only if all of its calls succeeded.
//!
//! The process is discarded after a failed or canceled call or a stop request, and if a call is still running. Even an
//! ordinary provider error counts as a failure, because it cannot be distinguished from expired credentials. A new
//! process is cheap compared with one that fails every run.
//!
//! A *check* is a periodic plan that looks for drift. *Shared checks* are the checks of several Workspaces that use one
//! lease concurrently (see `Purpose::SharedCheck`). None of them can stop or close it, and the last one releases it by
//! dropping it. This lease is unrelated to a Kubernetes Lease.

use std::sync::{
    Arc, OnceLock,
    atomic::{AtomicBool, AtomicI64, AtomicUsize, Ordering},
};

use ashlar_diag::Diags;
use ashlar_port::{
    AppliedObject, ApplyRequest, Deferred, ImportRequest, ImportedObject, ListRequest, ListedObject,
    MoveRequest, MovedObject, OpenedResource, OutputSink, PlanRequest, PlannedObject, Provider, ProviderDiag,
    ProviderFunctionError, ProviderResponse, ReadDataRequest, ReadRequest, RefreshedObject, RenewedResource,
    UpgradeRequest,
};
use ashlar_value::{Value, schema::ProviderSchema};
use async_trait::async_trait;
use parking_lot::Mutex;

use super::{
    PooledProcess, Purpose, StopReason, WarmPool, config_digest, outcome::CallOutcome, request_digest,
    validate,
};
use crate::{diagnostics::has_errors, memory::Admission, rpc::Plugin, schema::BlockType};

/// A pooled process while a run uses it.
pub(crate) struct Lease {
    plugin: Arc<Plugin>,
    pool: Arc<WarmPool>,
    purpose: Purpose,
    /// The entry that returns to the pool. Configuring the provider updates its key and diagnostics.
    process: Mutex<PooledProcess>,
    /// The first reason found for not reusing the process.
    discard_reason: Mutex<Option<StopReason>>,
    active_calls: AtomicUsize,
    /// The number of ephemeral resources that were opened and not closed. The process is reused only if it is zero.
    open_ephemerals: AtomicI64,
    /// Set if the process must not serve another run, although nothing has failed.
    is_single_use: AtomicBool,
    /// Whether `close` has released the process, so that dropping the lease must not release it again.
    is_released: AtomicBool,
    /// The address of the provider configuration that the process serves.
    config_address: OnceLock<Arc<str>>,
}

impl Lease {
    pub(crate) fn new(process: PooledProcess, pool: Arc<WarmPool>, purpose: Purpose) -> Self {
        pool.metrics.record_lease();
        Self {
            plugin: process.plugin.clone(),
            pool,
            purpose,
            process: Mutex::new(process),
            discard_reason: Mutex::new(None),
            active_calls: AtomicUsize::new(0),
            open_ephemerals: AtomicI64::new(0),
            is_single_use: AtomicBool::new(false),
            is_released: AtomicBool::new(false),
            config_address: OnceLock::new(),
        }
    }

    /// Removes and returns the process's *admission*, which is its reservation of memory.
    pub(crate) fn take_admission(&self) -> Option<Admission> {
        self.plugin.take_admission()
    }

    /// Returns whether another check may use this shared process. If so, counts a reuse in the metrics.
    pub(super) fn admit_user(&self) -> bool {
        if self.process.lock().started.elapsed() >= self.pool.limits.age {
            self.discard(StopReason::Age);
        }

        let is_usable = self.discard_reason.lock().is_none() && !self.plugin.has_exited();
        if is_usable {
            self.pool.metrics.record_reuse();
        }
        is_usable
    }

    /// Marks the process as unfit for reuse. It keeps serving this run, and stops when the lease is released.
    fn discard(&self, reason: StopReason) {
        self.discard_reason.lock().get_or_insert(reason);
    }

    /// Awaits a call, and discards the process if it fails. `on_error` is the stop reason for a provider's error.
    async fn track_as<T: CallOutcome>(&self, on_error: StopReason, call: impl Future<Output = T>) -> T {
        self.active_calls.fetch_add(1, Ordering::SeqCst);
        // If this future is dropped during the call, the guard discards the process as failed.
        let mut active = ActiveCall {
            lease: self,
            stop_reason: Some(StopReason::Failed),
        };
        let response = call.await;
        active.stop_reason = response.stop_reason(on_error);
        drop(active);
        response
    }

    async fn track<T: CallOutcome>(&self, call: impl Future<Output = T>) -> T {
        self.track_as(StopReason::Failed, call).await
    }

    /// Validates a block. A shared check skips validation, because an earlier plan, which did not share its processes,
    /// has already validated the same inputs.
    async fn validate_block(&self, block: BlockType<'_>, config: &Value) -> Vec<ProviderDiag> {
        if self.purpose.is_shared() {
            return Vec::new();
        }
        self.track(validate(&*self.plugin, block, config)).await
    }

    /// Validates the provider's configuration. A check uses the cached result of an earlier check, if there is one.
    async fn validate_config(&self, config: &Value) -> Vec<ProviderDiag> {
        let cache = self.process.lock().validations.clone();
        // Without a digest, the cache is neither read nor written.
        let mut digest = None;
        if self.purpose.is_check()
            && !self.is_single_use.load(Ordering::SeqCst)
            && let Ok(loaded) = self.plugin.load_schema().await
        {
            digest = request_digest(loaded, BlockType::Provider, config);
        }
        if let Some(diags) = digest.and_then(|digest| cache.get(&digest)) {
            return diags;
        }

        let call = self.plugin.validate_provider(config);
        let diags = self.track_as(StopReason::Unkept, call).await;
        if let Some(digest) = digest
            && !has_errors(&diags)
        {
            cache.insert(digest, &diags);
        }
        diags
    }

    /// Returns the process to the pool if it can be reused, and returns whether it did. Otherwise, the caller must stop
    /// or drop it.
    fn release(&self) -> bool {
        self.pool.metrics.record_release();
        let reason = self.stop_reason();
        let mut process = self.process.lock().clone();
        if let Some(reason) = reason {
            self.pool.metrics.record_stop(&process.key, reason);
            return false;
        }

        process.config_address = self.config_address.get().cloned();
        self.pool.put(process);
        true
    }

    /// Evicts the idle processes that served this provider configuration with other values.
    fn supersede(&self) {
        if let Some(config_address) = self.config_address.get() {
            self.pool.supersede(&self.process.lock().key, config_address);
        }
    }

    /// Returns the reason why the process must stop, or `None` if it can be reused.
    fn stop_reason(&self) -> Option<StopReason> {
        let is_single_use = self.is_single_use.load(Ordering::SeqCst);
        if let Some(reason) = *self.discard_reason.lock() {
            Some(reason)
        } else if self.plugin.has_exited() {
            Some(StopReason::Crashed)
        } else if self.active_calls.load(Ordering::SeqCst) != 0 {
            Some(StopReason::Stopped)
        } else if is_single_use || self.open_ephemerals.load(Ordering::SeqCst) != 0 {
            Some(StopReason::Unkept)
        } else {
            None
        }
    }
}

impl Drop for Lease {
    fn drop(&mut self) {
        if *self.is_released.get_mut() {
            return;
        }
        // Shared checks release their lease by dropping it. Any other run closes its lease, unless the run was canceled.
        if !self.purpose.is_shared() {
            self.discard(self.stop_reason().unwrap_or(StopReason::Stopped));
        }
        // A process that does not return to the pool is killed when its last reference is dropped.
        self.release();
    }
}

/// A call in progress. Dropping it before it finishes discards the process.
struct ActiveCall<'a> {
    lease: &'a Lease,
    stop_reason: Option<StopReason>,
}

impl Drop for ActiveCall<'_> {
    fn drop(&mut self) {
        if let Some(reason) = self.stop_reason {
            self.lease.discard(reason);
        }
        self.lease.active_calls.fetch_sub(1, Ordering::SeqCst);
    }
}

#[async_trait]
impl Provider for Lease {
    async fn schema(&self) -> Result<Arc<ProviderSchema>, Diags> {
        self.track(self.plugin.schema()).await
    }

    fn keep_apart(&self) {
        self.is_single_use.store(true, Ordering::SeqCst);
    }

    fn stands_for(&self, configuration: &str) {
        // The Workspaces that share a process can use the same address for different configurations, so one of them must
        // not evict the processes of another.
        if self.purpose.is_shared() {
            return;
        }
        let _ = self.config_address.set(configuration.into());
        if self.process.lock().key.config.is_some() {
            self.supersede();
        }
    }

    async fn validate_provider(&self, config: &Value) -> Vec<ProviderDiag> {
        let diags = self.validate_config(config).await;
        self.process.lock().diags.clone_from(&diags);
        diags
    }

    async fn configure(&self, config: &Value, deferral_allowed: bool) -> Vec<ProviderDiag> {
        let call = self.plugin.configure(config, deferral_allowed);
        let diags = self.track_as(StopReason::Unkept, call).await;

        let schema = self.plugin.schema().await;
        let digest = schema
            .ok()
            .and_then(|schema| config_digest(&schema, config, deferral_allowed));
        // A configuration without a digest has unknown or write-only values, so no later run may reuse it.
        if digest.is_none() {
            self.discard(StopReason::Unkept);
        }

        {
            let mut process = self.process.lock();
            process.key.config = digest;
            process.diags.extend(diags.iter().cloned());
        }
        self.supersede();
        diags
    }

    async fn validate_resource(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        self.validate_block(BlockType::Resource(kind), config).await
    }

    async fn validate_data(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        self.validate_block(BlockType::Data(kind), config).await
    }

    async fn validate_ephemeral(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        self.validate_block(BlockType::Ephemeral(kind), config).await
    }

    async fn open_ephemeral(
        &self,
        kind: &str,
        config: &Value,
        deferral_allowed: bool,
    ) -> ProviderResponse<OpenedResource> {
        let call = self.plugin.open_ephemeral(kind, config, deferral_allowed);
        let response = self.track(call).await;
        if !response.has_errors() {
            self.open_ephemerals.fetch_add(1, Ordering::SeqCst);
        }
        response
    }

    async fn renew_ephemeral(&self, kind: &str, private: &[u8]) -> ProviderResponse<RenewedResource> {
        self.track(self.plugin.renew_ephemeral(kind, private)).await
    }

    async fn close_ephemeral(&self, kind: &str, private: &[u8]) -> Vec<ProviderDiag> {
        let diags = self.track(self.plugin.close_ephemeral(kind, private)).await;
        if !has_errors(&diags) {
            self.open_ephemerals.fetch_sub(1, Ordering::SeqCst);
        }
        diags
    }

    async fn validate_action(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        self.validate_block(BlockType::Action(kind), config).await
    }

    async fn plan_action(&self, kind: &str, config: &Value) -> ProviderResponse<Option<Deferred>> {
        self.track(self.plugin.plan_action(kind, config)).await
    }

    async fn invoke_action(
        &self,
        kind: &str,
        config: &Value,
        on_progress: OutputSink<'_>,
    ) -> Vec<ProviderDiag> {
        let call = self.plugin.invoke_action(kind, config, on_progress);
        self.track_as(StopReason::ApplyError, call).await
    }

    async fn upgrade_state(&self, request: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>> {
        // If the object already has the current schema version, SDKv2 and the plugin framework only normalize it. A
        // shared check therefore skips the call. If the normalization matters, the refreshed object differs from the
        // stored one. The check then finds a change, and is repeated with a process of its own.
        if self.purpose.is_shared()
            && let Ok(loaded) = self.plugin.load_schema().await
            && let Some(object) = loaded.decode_current(&request)
        {
            return ProviderResponse::ok(Some(object));
        }
        self.track(self.plugin.upgrade_state(request)).await
    }

    async fn upgrade_identity(&self, request: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>> {
        self.track(self.plugin.upgrade_identity(request)).await
    }

    async fn read(&self, request: ReadRequest<'_>) -> ProviderResponse<RefreshedObject> {
        self.track(self.plugin.read(request)).await
    }

    async fn move_state(&self, request: MoveRequest<'_>) -> ProviderResponse<MovedObject> {
        self.track(self.plugin.move_state(request)).await
    }

    async fn import(
        &self,
        request: ImportRequest<'_>,
    ) -> ProviderResponse<(Vec<ImportedObject>, Option<Deferred>)> {
        self.track(self.plugin.import(request)).await
    }

    async fn generate_config(&self, kind: &str, state: &Value) -> ProviderResponse<Option<Value>> {
        self.track(self.plugin.generate_config(kind, state)).await
    }

    async fn validate_list(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        self.validate_block(BlockType::List(kind), config).await
    }

    async fn list(&self, request: ListRequest<'_>) -> ProviderResponse<Vec<ListedObject>> {
        self.track(self.plugin.list(request)).await
    }

    async fn plan(&self, request: PlanRequest<'_>) -> ProviderResponse<PlannedObject> {
        self.track(self.plugin.plan(request)).await
    }

    async fn apply(&self, request: ApplyRequest<'_>) -> ProviderResponse<AppliedObject> {
        let call = self.plugin.apply(request);
        self.track_as(StopReason::ApplyError, call).await
    }

    async fn read_data(
        &self,
        request: ReadDataRequest<'_>,
    ) -> ProviderResponse<(Option<Value>, Option<Deferred>)> {
        self.track(self.plugin.read_data(request)).await
    }

    async fn call_function(&self, name: &str, args: &[Value]) -> Result<Value, ProviderFunctionError> {
        self.track(self.plugin.call_function(name, args)).await
    }

    async fn stop(&self) {
        // A shared process is not stopped, because the request would also cancel the calls of the other checks.
        if !self.purpose.is_shared() {
            self.discard(StopReason::Stopped);
            self.plugin.stop().await;
        }
    }

    /// Returns the process to the pool, or stops it if it cannot be reused. The caller must make no further calls.
    async fn close(&self) {
        // Other checks may still use a shared process. It is released when the last of them drops the lease.
        if self.purpose.is_shared() {
            return;
        }
        let was_released = self.is_released.swap(true, Ordering::SeqCst);
        if was_released {
            return;
        }

        let is_pooled = self.release();
        if !is_pooled {
            self.plugin.close().await;
        }
    }
}
