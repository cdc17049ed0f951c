//! The provider interface, independent of protocol version and transport.
//!
//! Values carry no marks, such as *sensitive*, in either direction. An implementation reports a crash, a timeout or a
//! malformed response as an error that names the provider. The engine validates the content of well-formed responses.

use std::sync::Arc;

use ashlar_diag::{Diags, Severity};
use ashlar_value::{Value, schema::ProviderSchema};
use async_trait::async_trait;

use crate::messages::*;

/// Receives the output of a running action or provisioner. Must not block.
pub type OutputSink<'a> = &'a (dyn Fn(&str) + Send + Sync);

/// A running provider. It is configured at most once.
#[async_trait]
pub trait Provider: Send + Sync {
    /// Returns the provider's schema, which is requested from the plugin at most once.
    async fn schema(&self) -> Result<Arc<ProviderSchema>, Diags>;

    /// Whether the provider's changes can affect anything outside this process. If not, an apply does not announce
    /// those changes in the journal, and does not wait for their outcomes to become durable.
    fn has_effects(&self) -> bool {
        true
    }

    /// Prevents other runs from reusing this process, because its configuration must not outlive the run.
    fn keep_apart(&self) {}

    /// Records the address of the provider configuration that this process serves. Called before configuring or reusing
    /// it.
    fn stands_for(&self, _configuration: &str) {}

    /// Validates a provider configuration, which may contain unknown values.
    async fn validate_provider(&self, config: &Value) -> Vec<ProviderDiag>;

    /// Configures the provider. `config` may contain unknown values only during planning. With `deferral_allowed`, the
    /// provider may defer all later operations.
    async fn configure(&self, config: &Value, deferral_allowed: bool) -> Vec<ProviderDiag>;

    /// Validates a resource configuration, which may contain unknown values.
    async fn validate_resource(&self, kind: &str, config: &Value) -> Vec<ProviderDiag>;

    /// Validates a data source configuration, which may contain unknown values.
    async fn validate_data(&self, kind: &str, config: &Value) -> Vec<ProviderDiag>;

    /// Validates the configuration of an ephemeral resource, which may contain unknown values.
    async fn validate_ephemeral(&self, kind: &str, config: &Value) -> Vec<ProviderDiag>;

    /// Opens an ephemeral resource, whose configuration is wholly known.
    async fn open_ephemeral(
        &self,
        kind: &str,
        config: &Value,
        deferral_allowed: bool,
    ) -> ProviderResponse<OpenedResource>;

    /// Renews an open ephemeral resource.
    async fn renew_ephemeral(&self, kind: &str, private: &[u8]) -> ProviderResponse<RenewedResource>;

    /// Closes an open ephemeral resource.
    async fn close_ephemeral(&self, kind: &str, private: &[u8]) -> Vec<ProviderDiag>;

    /// Validates the configuration of an action, which may contain unknown values.
    async fn validate_action(&self, kind: &str, config: &Value) -> Vec<ProviderDiag>;

    /// Plans an action, whose configuration may contain unknown values. Returns the reason if the provider defers it.
    async fn plan_action(&self, kind: &str, config: &Value) -> ProviderResponse<Option<Deferred>>;

    /// Invokes an action, whose configuration is wholly known. `output` receives progress messages as they arrive.
    async fn invoke_action(&self, kind: &str, config: &Value, output: OutputSink<'_>) -> Vec<ProviderDiag>;

    /// Upgrades a stored object to the current schema. Returns `None` if the provider omitted the result.
    async fn upgrade_state(&self, request: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>>;

    /// Upgrades a stored identity to the current identity schema. Returns `None` if the provider omitted the result.
    async fn upgrade_identity(&self, request: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>>;

    /// Refreshes an object.
    async fn read(&self, request: ReadRequest<'_>) -> ProviderResponse<RefreshedObject>;

    /// Converts an object from another resource type or provider. The provider need not be configured.
    async fn move_state(&self, request: MoveRequest<'_>) -> ProviderResponse<MovedObject>;

    /// Imports an existing object. The provider may also return related objects.
    async fn import(
        &self,
        request: ImportRequest<'_>,
    ) -> ProviderResponse<(Vec<ImportedObject>, Option<Deferred>)>;

    /// Generates a configuration from an object's state. Called only if the provider declares this capability.
    async fn generate_config(&self, _kind: &str, _state: &Value) -> ProviderResponse<Option<Value>> {
        ProviderResponse::ok(None)
    }

    /// Validates the configuration of a `list` block, which may contain unknown values.
    async fn validate_list(&self, kind: &str, _config: &Value) -> Vec<ProviderDiag> {
        vec![unknown_list_type(kind)]
    }

    /// Lists objects in the provider's order. After an error, returns the objects received until then.
    async fn list(&self, request: ListRequest<'_>) -> ProviderResponse<Vec<ListedObject>> {
        ProviderResponse {
            value: Vec::new(),
            diags: vec![unknown_list_type(request.kind)],
        }
    }

    /// Plans one instance.
    async fn plan(&self, request: PlanRequest<'_>) -> ProviderResponse<PlannedObject>;

    /// Applies a planned change.
    async fn apply(&self, request: ApplyRequest<'_>) -> ProviderResponse<AppliedObject>;

    /// Reads a data source. The value is `None` if the provider omitted it.
    async fn read_data(
        &self,
        request: ReadDataRequest<'_>,
    ) -> ProviderResponse<(Option<Value>, Option<Deferred>)>;

    /// Calls a function with arguments that match its signature. The provider need not be configured.
    async fn call_function(&self, name: &str, args: &[Value]) -> Result<Value, ProviderFunctionError>;

    /// Asks the provider to cancel its running operations, without waiting for them to end.
    async fn stop(&self);

    /// Shuts the provider down. Later calls fail.
    async fn close(&self);
}

/// The error of a provider that supports no `list` blocks. The summary matches Terraform's.
fn unknown_list_type(kind: &str) -> ProviderDiag {
    ProviderDiag {
        severity: Severity::Error,
        summary: format!("unknown list resource type {kind:?}"),
        detail: String::new(),
        path: None,
        fault: Some(CallFailure::NotAsked),
    }
}

/// Starts providers, whose versions are already selected.
#[async_trait]
pub trait Providers: Send + Sync {
    /// Returns a provider's schema without configuring it. The implementation caches the result.
    async fn schema(&self, provider: &ashlar_addr::Provider) -> Result<Arc<ProviderSchema>, Diags>;

    /// Returns an unconfigured provider for use by one provider configuration.
    async fn start(&self, provider: &ashlar_addr::Provider) -> Result<Arc<dyn Provider>, Diags>;

    /// Like [`Self::start`], for a provider that will be configured with `config`. The environment of the process can
    /// depend on `config`.
    async fn start_for(
        &self,
        provider: &ashlar_addr::Provider,
        _config: &Value,
    ) -> Result<Arc<dyn Provider>, Diags> {
        self.start(provider).await
    }

    /// Returns a provider for calls that need no configuration: validation and functions.
    async fn plain(&self, provider: &ashlar_addr::Provider) -> Result<Arc<dyn Provider>, Diags> {
        self.start(provider).await
    }

    /// Returns an idle provider that an earlier run configured identically, and the diagnostics that configuring it
    /// produced. Always returns `None` if processes are not reused.
    async fn configured(
        &self,
        _provider: &ashlar_addr::Provider,
        _config: &Value,
        _deferral_allowed: bool,
    ) -> Option<(Arc<dyn Provider>, Vec<ProviderDiag>)> {
        None
    }
}
