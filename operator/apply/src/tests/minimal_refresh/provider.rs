//! A provider whose first read after a write changes the object, as those of the legacy SDK do.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::Diags;
use ashlar_port::{
    AppliedObject, ApplyRequest, Deferred, ImportRequest, ImportedObject, MoveRequest, MovedObject,
    OpenedResource, OutputSink, PlanRequest, PlannedObject, Provider, ProviderDiag, ProviderFunctionError,
    ProviderResponse, Providers, ReadDataRequest, ReadRequest, RefreshedObject, RenewedResource,
    UpgradeRequest,
};
use ashlar_value::{
    Type, Value, json,
    schema::{Attribute, AttributeType, Block, ProviderSchema, Schema},
};
use async_trait::async_trait;
use parking_lot::Mutex;

#[derive(Default)]
pub(super) struct Remote {
    /// The names of the objects that were read, and `close` for each closed ephemeral resource.
    pub(super) calls: Vec<String>,
    pub(super) starts: usize,
    pub(super) schema_version: i64,
    /// The attribute that has changed remotely, by the name of its object. `None` means that the object is missing.
    pub(super) drift: BTreeMap<String, Option<&'static str>>,
}

#[derive(Clone, Default)]
pub(super) struct FakeProvider(pub(super) Arc<Mutex<Remote>>);

fn block() -> Block {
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
        attributes: ["name", "input", "size", "status"]
            .into_iter()
            .map(attribute)
            .collect(),
        ..Block::default()
    }
}

#[async_trait]
impl Providers for FakeProvider {
    async fn schema(&self, _: &ashlar_addr::Provider) -> Result<Arc<ProviderSchema>, Diags> {
        Provider::schema(self).await
    }

    async fn start(&self, _: &ashlar_addr::Provider) -> Result<Arc<dyn Provider>, Diags> {
        self.0.lock().starts += 1;
        Ok(Arc::new(self.clone()))
    }
}

#[async_trait]
impl Provider for FakeProvider {
    async fn schema(&self) -> Result<Arc<ProviderSchema>, Diags> {
        let version = self.0.lock().schema_version;
        let schema = || Schema {
            version,
            block: block(),
            ..Schema::default()
        };
        Ok(Arc::new(ProviderSchema {
            provider: schema(),
            resources: [("f_box".into(), schema())].into(),
            data_sources: [("f_box".into(), schema())].into(),
            ephemeral_resources: [("f_box".into(), schema())].into(),
            actions: [("f_box".into(), block())].into(),
            ..ProviderSchema::default()
        }))
    }

    async fn read(&self, request: ReadRequest<'_>) -> ProviderResponse<RefreshedObject> {
        let mut attributes = request.current.as_entries().unwrap().clone();
        let name = attributes["name"].as_str().unwrap().to_string();
        attributes.insert("status".into(), Value::string(""));
        let drift = self.0.lock().drift.get(&name).copied();
        if let Some(Some(attribute)) = drift {
            attributes.insert(attribute.into(), Value::string("drifted"));
        }
        self.0.lock().calls.push(name);
        ProviderResponse::ok(RefreshedObject {
            state: Some(match drift {
                Some(None) => Value::null(block().ty()),
                _ => Value::object_of(attributes),
            }),
            private: b"read".to_vec(),
            identity: None,
            deferred: None,
        })
    }

    async fn plan(&self, request: PlanRequest<'_>) -> ProviderResponse<PlannedObject> {
        ProviderResponse::ok(PlannedObject {
            state: Some(request.proposed.clone()),
            requires_replace: Vec::new(),
            private: request.private.to_vec(),
            identity: None,
            legacy_type_system: true,
            deferred: None,
        })
    }

    async fn apply(&self, request: ApplyRequest<'_>) -> ProviderResponse<AppliedObject> {
        ProviderResponse::ok(AppliedObject {
            state: Some(request.planned.clone()),
            private: Vec::new(),
            identity: None,
            legacy_type_system: true,
        })
    }

    async fn upgrade_state(&self, request: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>> {
        ProviderResponse::ok(json::decode(request.json, &block().ty()).ok())
    }

    async fn import(
        &self,
        request: ImportRequest<'_>,
    ) -> ProviderResponse<(Vec<ImportedObject>, Option<Deferred>)> {
        let object = br#"{"name": "imported", "input": null, "size": null, "status": null}"#;
        let imported = ImportedObject {
            kind: request.kind.to_owned(),
            state: json::decode(object, &block().ty()).ok(),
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
        self.0.lock().calls.push("close".to_owned());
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
