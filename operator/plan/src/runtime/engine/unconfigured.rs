//! Defers all work of a provider whose arguments may depend on an unknown root variable.
//!
//! Many providers treat an unknown argument as unset. They would fail, or send their credentials to a default endpoint
//! and report every object as deleted. The provider is therefore never configured, and receives only calls that need no
//! configuration.

use std::sync::Arc;

use ashlar_diag::{Diags, Severity};
use ashlar_port::{
    AppliedObject, ApplyRequest, CallFailure, Deferred, ImportRequest, ImportedObject, MoveRequest,
    MovedObject, OpenedResource, OutputSink, PlanRequest, PlannedObject, Provider, ProviderDiag,
    ProviderFunctionError, ProviderResponse, ReadDataRequest, ReadRequest, RefreshedObject, RenewedResource,
    UpgradeRequest,
};
use ashlar_value::{Value, json, schema::ProviderSchema};
use async_trait::async_trait;

const DEFERRED: Option<Deferred> = Some(Deferred::ProviderConfigUnknown);

/// Wraps a provider process that has been started but not configured.
pub(super) struct Unconfigured {
    pub(super) provider: Arc<dyn Provider>,
    pub(super) schema: Arc<ProviderSchema>,
}

/// The response to a call that cannot be deferred.
fn rejection() -> Vec<ProviderDiag> {
    vec![ProviderDiag {
        severity: Severity::Error,
        summary: "Provider configuration is unknown".to_owned(),
        detail: "Plan again when all variables are known.".to_owned(),
        path: None,
        fault: Some(CallFailure::NotAsked),
    }]
}

#[async_trait]
impl Provider for Unconfigured {
    async fn schema(&self) -> Result<Arc<ProviderSchema>, Diags> {
        Ok(self.schema.clone())
    }

    async fn validate_provider(&self, config: &Value) -> Vec<ProviderDiag> {
        self.provider.validate_provider(config).await
    }

    async fn configure(&self, _: &Value, _: bool) -> Vec<ProviderDiag> {
        rejection()
    }

    async fn validate_resource(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        self.provider.validate_resource(kind, config).await
    }

    async fn validate_data(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        self.provider.validate_data(kind, config).await
    }

    async fn validate_ephemeral(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        self.provider.validate_ephemeral(kind, config).await
    }

    async fn open_ephemeral(&self, _: &str, _: &Value, _: bool) -> ProviderResponse<OpenedResource> {
        ProviderResponse::ok(OpenedResource {
            deferred: DEFERRED,
            ..OpenedResource::default()
        })
    }

    async fn renew_ephemeral(&self, _: &str, _: &[u8]) -> ProviderResponse<RenewedResource> {
        ProviderResponse {
            value: RenewedResource::default(),
            diags: rejection(),
        }
    }

    async fn close_ephemeral(&self, _: &str, _: &[u8]) -> Vec<ProviderDiag> {
        rejection()
    }

    async fn validate_action(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        self.provider.validate_action(kind, config).await
    }

    /// Accepts the action without calling the provider. An action cannot be deferred separately from the resource that
    /// triggers it, and planning an action produces no value.
    async fn plan_action(&self, _: &str, _: &Value) -> ProviderResponse<Option<Deferred>> {
        ProviderResponse::ok(None)
    }

    async fn invoke_action(&self, _: &str, _: &Value, _: OutputSink<'_>) -> Vec<ProviderDiag> {
        rejection()
    }

    /// Decodes an object that already has the current schema without calling the provider, because some providers
    /// contact their API even for such an object.
    async fn upgrade_state(&self, request: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>> {
        let schema = self.schema.resources.get(request.kind);
        let current = schema.filter(|schema| schema.version == request.version && !request.is_flat);
        let decoded = current.and_then(|schema| json::decode(request.json, &schema.block.ty()).ok());
        if decoded.is_some() {
            return ProviderResponse::ok(decoded);
        }
        self.provider.upgrade_state(request).await
    }

    async fn upgrade_identity(&self, request: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>> {
        self.provider.upgrade_identity(request).await
    }

    async fn read(&self, _: ReadRequest<'_>) -> ProviderResponse<RefreshedObject> {
        ProviderResponse::ok(RefreshedObject {
            deferred: DEFERRED,
            ..RefreshedObject::default()
        })
    }

    async fn move_state(&self, request: MoveRequest<'_>) -> ProviderResponse<MovedObject> {
        self.provider.move_state(request).await
    }

    async fn import(
        &self,
        _: ImportRequest<'_>,
    ) -> ProviderResponse<(Vec<ImportedObject>, Option<Deferred>)> {
        ProviderResponse::ok((Vec::new(), DEFERRED))
    }

    async fn plan(&self, _: PlanRequest<'_>) -> ProviderResponse<PlannedObject> {
        ProviderResponse::ok(PlannedObject {
            deferred: DEFERRED,
            ..PlannedObject::default()
        })
    }

    async fn apply(&self, _: ApplyRequest<'_>) -> ProviderResponse<AppliedObject> {
        ProviderResponse {
            value: AppliedObject::default(),
            diags: rejection(),
        }
    }

    async fn read_data(&self, _: ReadDataRequest<'_>) -> ProviderResponse<(Option<Value>, Option<Deferred>)> {
        ProviderResponse::ok((None, DEFERRED))
    }

    async fn call_function(&self, name: &str, args: &[Value]) -> Result<Value, ProviderFunctionError> {
        self.provider.call_function(name, args).await
    }

    async fn stop(&self) {
        self.provider.stop().await;
    }

    async fn close(&self) {
        self.provider.close().await;
    }
}
