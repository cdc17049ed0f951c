//! A provider in memory, whose objects a [`Backend`] reads and writes.

use std::sync::Arc;

use ashlar_diag::Diags;
use ashlar_port::{
    AppliedObject, ApplyRequest, Deferred, ImportRequest, ImportedObject, MoveRequest, MovedObject,
    OpenedResource, OutputSink, PlanRequest, PlannedObject, Provider, ProviderDiag, ProviderFunctionError,
    ProviderResponse, Providers, ReadDataRequest, ReadRequest, RefreshedObject, RenewedResource,
    UpgradeRequest,
};
use ashlar_value::{
    Path, Type, Value, json,
    schema::{Attribute, AttributeType, Block, ProviderSchema, Schema},
};
use async_trait::async_trait;
use parking_lot::Mutex;

/// The behavior of the resource type `f_box`.
pub(in crate::tests) trait Backend: Send + 'static {
    /// The names of its optional string arguments. It also has the computed attribute `status`.
    const ARGUMENTS: &[&str];

    fn read(&mut self, request: ReadRequest<'_>) -> ProviderResponse<RefreshedObject>;

    fn apply(&mut self, request: ApplyRequest<'_>) -> ProviderResponse<AppliedObject>;

    fn requires_replace(&self, _request: &PlanRequest<'_>) -> Vec<Path> {
        Vec::new()
    }

    fn schema_version(&self) -> i64 {
        0
    }

    fn provider_started(&mut self) {}

    fn ephemeral_closed(&mut self) {}
}

#[derive(Default)]
pub(in crate::tests) struct FakeProvider<B>(pub(in crate::tests) Arc<Mutex<B>>);

pub(in crate::tests) fn block<B: Backend>() -> Block {
    let attribute = |name: &str| {
        let attribute = Attribute {
            ty: AttributeType::Plain(Type::String),
            required: false,
            optional: name != "status",
            computed: name == "status",
            sensitive: false,
            write_only: false,
            deprecated: None,
        };
        (Arc::<str>::from(name), attribute)
    };
    Block {
        attributes: B::ARGUMENTS
            .iter()
            .copied()
            .chain(["status"])
            .map(attribute)
            .collect(),
        ..Block::default()
    }
}

#[async_trait]
impl<B: Backend> Providers for FakeProvider<B> {
    async fn schema(&self, _: &ashlar_addr::Provider) -> Result<Arc<ProviderSchema>, Diags> {
        Provider::schema(self).await
    }

    async fn start(&self, _: &ashlar_addr::Provider) -> Result<Arc<dyn Provider>, Diags> {
        self.0.lock().provider_started();
        Ok(Arc::new(Self(self.0.clone())))
    }
}

#[async_trait]
impl<B: Backend> Provider for FakeProvider<B> {
    async fn schema(&self) -> Result<Arc<ProviderSchema>, Diags> {
        let version = self.0.lock().schema_version();
        let schema = || Schema {
            version,
            block: block::<B>(),
            ..Schema::default()
        };
        Ok(Arc::new(ProviderSchema {
            provider: schema(),
            resources: [("f_box".into(), schema())].into(),
            data_sources: [("f_box".into(), schema())].into(),
            ephemeral_resources: [("f_box".into(), schema())].into(),
            actions: [("f_box".into(), block::<B>())].into(),
            ..ProviderSchema::default()
        }))
    }

    async fn read(&self, request: ReadRequest<'_>) -> ProviderResponse<RefreshedObject> {
        self.0.lock().read(request)
    }

    async fn plan(&self, request: PlanRequest<'_>) -> ProviderResponse<PlannedObject> {
        ProviderResponse::ok(PlannedObject {
            state: Some(request.proposed.clone()),
            requires_replace: self.0.lock().requires_replace(&request),
            private: request.private.to_vec(),
            identity: None,
            legacy_type_system: true,
            deferred: None,
        })
    }

    async fn apply(&self, request: ApplyRequest<'_>) -> ProviderResponse<AppliedObject> {
        self.0.lock().apply(request)
    }

    async fn upgrade_state(&self, request: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>> {
        ProviderResponse::ok(json::decode(request.json, &block::<B>().ty()).ok())
    }

    async fn import(
        &self,
        request: ImportRequest<'_>,
    ) -> ProviderResponse<(Vec<ImportedObject>, Option<Deferred>)> {
        let object = br#"{"name": "imported", "input": null, "size": null, "status": null}"#;
        let imported = ImportedObject {
            kind: request.kind.to_owned(),
            state: json::decode(object, &block::<B>().ty()).ok(),
            private: Vec::new(),
            identity: None,
        };
        ProviderResponse::ok((vec![imported], None))
    }

    async fn read_data(
        &self,
        request: ReadDataRequest<'_>,
    ) -> ProviderResponse<(Option<Value>, Option<Deferred>)> {
        ProviderResponse::ok((Some(request.config.clone()), None))
    }

    async fn open_ephemeral(&self, _: &str, config: &Value, _: bool) -> ProviderResponse<OpenedResource> {
        ProviderResponse::ok(OpenedResource {
            result: Some(config.clone()),
            private: Vec::new(),
            renew_at: None,
            deferred: None,
        })
    }

    async fn close_ephemeral(&self, _: &str, _: &[u8]) -> Vec<ProviderDiag> {
        self.0.lock().ephemeral_closed();
        Vec::new()
    }

    async fn renew_ephemeral(&self, _: &str, _: &[u8]) -> ProviderResponse<RenewedResource> {
        ProviderResponse::ok(RenewedResource {
            private: Vec::new(),
            renew_at: None,
        })
    }

    async fn validate_provider(&self, _: &Value) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn configure(&self, _: &Value, _: bool) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn validate_resource(&self, _: &str, _: &Value) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn validate_data(&self, _: &str, _: &Value) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn validate_ephemeral(&self, _: &str, _: &Value) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn validate_action(&self, _: &str, _: &Value) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn invoke_action(&self, _: &str, _: &Value, _: OutputSink<'_>) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn plan_action(&self, _: &str, _: &Value) -> ProviderResponse<Option<Deferred>> {
        ProviderResponse::ok(None)
    }

    async fn upgrade_identity(&self, _: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>> {
        ProviderResponse::ok(None)
    }

    async fn move_state(&self, _: MoveRequest<'_>) -> ProviderResponse<MovedObject> {
        ProviderResponse::ok(MovedObject::default())
    }

    async fn call_function(&self, _: &str, _: &[Value]) -> Result<Value, ProviderFunctionError> {
        Ok(Value::dynamic())
    }

    async fn stop(&self) {}

    async fn close(&self) {}
}
