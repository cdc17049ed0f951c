//! Repeats a call with a new provider process if a reused process reports an error or a missing object.
//!
//! A *reused* process is one that an earlier run has configured. A provider can sign in once and keep that session,
//! which may since have expired. Some providers then fail, and others wrongly report that objects are gone. A call that
//! can change something is never repeated.

use std::{
    collections::HashSet,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use ashlar_diag::{Diags, Severity};
use ashlar_port::{
    AppliedObject, ApplyRequest, Deferred, ImportRequest, ImportedObject, ListRequest, ListedObject,
    MoveRequest, MovedObject, OpenedResource, OutputSink, PlanRequest, PlannedObject, Provider, ProviderDiag,
    ProviderFunctionError, ProviderResponse, Providers, ReadDataRequest, ReadRequest, RefreshedObject,
    RenewedResource, UpgradeRequest,
};
use ashlar_provider::Plugins;
use ashlar_value::{Value, schema::ProviderSchema};
use async_trait::async_trait;
use parking_lot::Mutex;
use tokio::sync::OnceCell;

/// Supplies the providers of a run, and wraps those that an earlier run has configured.
pub(crate) struct ConfirmingProviders {
    pub(crate) plugins: Arc<Plugins>,
    /// Whether the reused processes are already known to be signed in. This is set when a plan is repeated only to
    /// compare the two results, because the first plan has just used the same processes.
    pub(crate) is_tested: bool,
}

#[async_trait]
impl Providers for ConfirmingProviders {
    async fn schema(&self, provider: &ashlar_addr::Provider) -> Result<Arc<ProviderSchema>, Diags> {
        self.plugins.schema(provider).await
    }

    async fn start(&self, provider: &ashlar_addr::Provider) -> Result<Arc<dyn Provider>, Diags> {
        self.plugins.start(provider).await
    }

    async fn start_for(
        &self,
        provider: &ashlar_addr::Provider,
        config: &Value,
    ) -> Result<Arc<dyn Provider>, Diags> {
        self.plugins.start_for(provider, config).await
    }

    async fn plain(&self, provider: &ashlar_addr::Provider) -> Result<Arc<dyn Provider>, Diags> {
        self.plugins.plain(provider).await
    }

    async fn configured(
        &self,
        provider: &ashlar_addr::Provider,
        config: &Value,
        deferral_allowed: bool,
    ) -> Option<(Arc<dyn Provider>, Vec<ProviderDiag>)> {
        let (old, diags) = self
            .plugins
            .configured(provider, config, deferral_allowed)
            .await?;

        let reused = Reused {
            old,
            new: OnceCell::new(),
            plugins: self.plugins.clone(),
            provider: provider.clone(),
            config: config.clone(),
            deferral_allowed,
            address: Mutex::default(),
            opened_by_old: Mutex::default(),
            is_tested: self.is_tested.into(),
            has_planned: false.into(),
        };
        Some((Arc::new(reused), diags))
    }
}

/// A process that an earlier run has configured, and the new process that replaces it after a suspicious result.
struct Reused {
    /// The process that an earlier run configured.
    old: Arc<dyn Provider>,
    /// The replacement, which serves every call once it has started. If it cannot start, this holds the errors, which are
    /// added to the response of each call that should have been repeated.
    new: OnceCell<Result<Arc<dyn Provider>, Vec<ProviderDiag>>>,
    plugins: Arc<Plugins>,
    provider: ashlar_addr::Provider,
    config: Value,
    deferral_allowed: bool,
    /// The address of the provider configuration, to pass on to the new process.
    address: Mutex<String>,
    /// The private data of the ephemeral resources that only the old process can renew and close.
    opened_by_old: Mutex<HashSet<Vec<u8>>>,
    /// Whether this run has made a call that needs a session, such as a read or an apply. Until then, nothing shows that the
    /// old process is still signed in.
    is_tested: AtomicBool,
    /// Whether this run has planned a resource, so that an apply may follow.
    has_planned: AtomicBool,
}

impl Reused {
    fn replacement(&self) -> Option<&Arc<dyn Provider>> {
        self.new.get()?.as_ref().ok()
    }

    fn current(&self) -> &Arc<dyn Provider> {
        self.replacement().unwrap_or(&self.old)
    }

    /// The process that opened the ephemeral resource with this private data.
    fn opener(&self, private: &[u8]) -> &Arc<dyn Provider> {
        if self.opened_by_old.lock().contains(private) {
            &self.old
        } else {
            self.current()
        }
    }

    /// Starts and configures the new process, and prevents any further reuse of the old one.
    async fn start(&self) -> Result<Arc<dyn Provider>, Vec<ProviderDiag>> {
        self.old.keep_apart();
        let started = self.plugins.start_for(&self.provider, &self.config).await;

        let new = match started {
            Ok(new) => new,
            Err(errors) => return Err(errors.into_iter().map(to_provider_diag).collect()),
        };
        new.stands_for(&self.address.lock().clone());

        let mut diags = new.validate_provider(&self.config).await;
        if !has_errors(&diags) {
            diags = new.configure(&self.config, self.deferral_allowed).await;
        }
        if has_errors(&diags) {
            new.close().await;
            return Err(diags);
        }
        Ok(new)
    }

    /// Makes a call that changes nothing. Repeats it with a new process if it fails, or if the result `is_missing`.
    async fn confirmed<'s, T, F>(
        &'s self,
        call: impl Fn(&'s dyn Provider) -> F,
        is_missing: impl Fn(&T) -> bool,
    ) -> ProviderResponse<T>
    where
        F: Future<Output = ProviderResponse<T>>,
    {
        if let Some(new) = self.replacement() {
            return call(&**new).await;
        }

        let mut response = call(&*self.old).await;
        if !response.has_errors() && !is_missing(&response.value) {
            return response;
        }

        match Box::pin(self.new.get_or_init(|| self.start())).await {
            Ok(new) => call(&**new).await,
            Err(errors) => {
                response.diags.extend(errors.iter().cloned());
                response
            }
        }
    }
}

fn has_errors(diags: &[ProviderDiag]) -> bool {
    diags.iter().any(|diag| diag.severity == Severity::Error)
}

fn to_provider_diag(diag: ashlar_diag::Diag) -> ProviderDiag {
    ProviderDiag {
        severity: diag.severity,
        summary: diag.summary.to_string(),
        detail: diag.detail.to_string(),
        path: None,
        fault: None,
    }
}

#[async_trait]
impl Provider for Reused {
    async fn schema(&self) -> Result<Arc<ProviderSchema>, Diags> {
        self.current().schema().await
    }

    fn keep_apart(&self) {
        self.current().keep_apart();
    }

    fn stands_for(&self, configuration: &str) {
        configuration.clone_into(&mut self.address.lock());
        self.old.stands_for(configuration);
    }

    async fn validate_provider(&self, config: &Value) -> Vec<ProviderDiag> {
        self.current().validate_provider(config).await
    }

    async fn configure(&self, config: &Value, deferral_allowed: bool) -> Vec<ProviderDiag> {
        self.current().configure(config, deferral_allowed).await
    }

    async fn validate_resource(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        self.current().validate_resource(kind, config).await
    }

    async fn validate_data(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        self.current().validate_data(kind, config).await
    }

    async fn validate_ephemeral(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        self.current().validate_ephemeral(kind, config).await
    }

    async fn validate_action(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        self.current().validate_action(kind, config).await
    }

    async fn validate_list(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        self.current().validate_list(kind, config).await
    }

    async fn open_ephemeral(
        &self,
        kind: &str,
        config: &Value,
        deferral_allowed: bool,
    ) -> ProviderResponse<OpenedResource> {
        self.is_tested.store(true, Ordering::Relaxed);
        // `confirmed` may call this with the old process, the new one, or both. Record which resources the old one
        // opened, because only that process can renew and close them.
        let open = |provider| async move {
            let response = Provider::open_ephemeral(provider, kind, config, deferral_allowed).await;
            if std::ptr::addr_eq(provider, &*self.old) && !response.has_errors() {
                self.opened_by_old.lock().insert(response.value.private.clone());
            }
            response
        };
        self.confirmed(open, |_| false).await
    }

    async fn renew_ephemeral(&self, kind: &str, private: &[u8]) -> ProviderResponse<RenewedResource> {
        let opener = self.opener(private);
        let response = opener.renew_ephemeral(kind, private).await;
        // A renewal can replace the private data, by which later calls find the old process.
        if Arc::ptr_eq(opener, &self.old) {
            self.opened_by_old.lock().insert(response.value.private.clone());
        }
        response
    }

    async fn close_ephemeral(&self, kind: &str, private: &[u8]) -> Vec<ProviderDiag> {
        self.opener(private).close_ephemeral(kind, private).await
    }

    async fn plan_action(&self, kind: &str, config: &Value) -> ProviderResponse<Option<Deferred>> {
        self.confirmed(|provider| provider.plan_action(kind, config), |_| false)
            .await
    }

    async fn invoke_action(&self, kind: &str, config: &Value, output: OutputSink<'_>) -> Vec<ProviderDiag> {
        self.current().invoke_action(kind, config, output).await
    }

    async fn upgrade_state(&self, request: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>> {
        self.confirmed(|provider| provider.upgrade_state(request.clone()), |_| false)
            .await
    }

    async fn upgrade_identity(&self, request: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>> {
        self.confirmed(|provider| provider.upgrade_identity(request.clone()), |_| false)
            .await
    }

    async fn read(&self, request: ReadRequest<'_>) -> ProviderResponse<RefreshedObject> {
        self.is_tested.store(true, Ordering::Relaxed);
        let is_missing = |object: &RefreshedObject| object.state.as_ref().is_none_or(Value::is_null);
        self.confirmed(|provider| provider.read(request.clone()), is_missing)
            .await
    }

    async fn move_state(&self, request: MoveRequest<'_>) -> ProviderResponse<MovedObject> {
        self.current().move_state(request).await
    }

    async fn import(
        &self,
        request: ImportRequest<'_>,
    ) -> ProviderResponse<(Vec<ImportedObject>, Option<Deferred>)> {
        self.confirmed(
            |provider| provider.import(request.clone()),
            |(objects, _)| objects.is_empty(),
        )
        .await
    }

    async fn generate_config(&self, kind: &str, state: &Value) -> ProviderResponse<Option<Value>> {
        self.current().generate_config(kind, state).await
    }

    async fn list(&self, request: ListRequest<'_>) -> ProviderResponse<Vec<ListedObject>> {
        self.current().list(request).await
    }

    async fn plan(&self, request: PlanRequest<'_>) -> ProviderResponse<PlannedObject> {
        self.has_planned.store(true, Ordering::Relaxed);
        self.confirmed(|provider| provider.plan(request.clone()), |_| false)
            .await
    }

    async fn apply(&self, request: ApplyRequest<'_>) -> ProviderResponse<AppliedObject> {
        self.is_tested.store(true, Ordering::Relaxed);
        self.current().apply(request).await
    }

    async fn read_data(
        &self,
        request: ReadDataRequest<'_>,
    ) -> ProviderResponse<(Option<Value>, Option<Deferred>)> {
        self.is_tested.store(true, Ordering::Relaxed);
        self.confirmed(|provider| provider.read_data(request.clone()), |_| false)
            .await
    }

    async fn call_function(&self, name: &str, args: &[Value]) -> Result<Value, ProviderFunctionError> {
        self.current().call_function(name, args).await
    }

    async fn stop(&self) {
        self.old.stop().await;
        if let Some(new) = self.replacement() {
            new.stop().await;
        }
    }

    async fn close(&self) {
        // If this run planned without a call that needs a session, nothing shows that the old process is still signed
        // in. Do not return it to the pool for the apply that may follow, because a failed write cannot be repeated
        // with a new process.
        if self.has_planned.load(Ordering::Relaxed) && !self.is_tested.load(Ordering::Relaxed) {
            self.old.keep_apart();
        }

        self.old.close().await;
        if let Some(new) = self.replacement() {
            new.close().await;
        }
    }
}
