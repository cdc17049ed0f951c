//! The in-process provider `terraform.io/builtin/terraform`: `terraform_data`, `terraform_remote_state` and functions.
//!
//! The provider has no side effects. The caller supplies UUIDs and access to remote states.
//!
//! - `data`: the `terraform_data` resource
//! - `import`: imports and moves into `terraform_data`
//! - `remote_state`: the `terraform_remote_state` data source, and the arguments of each backend
//! - `functions`: the provider's functions
//! - `common`: helpers for schemas, values and errors
//!
//! Behavior reference: Terraform 1.15.5 `internal/builtin/providers/terraform`.

mod common;
mod data;
mod functions;
mod import;
mod remote_state;

use std::sync::{Arc, LazyLock};

use ashlar_diag::Diags;
use ashlar_port::{
    AppliedObject, ApplyRequest, Deferred, ImportRequest, ImportedObject, MoveRequest, MovedObject,
    OpenedResource, OutputSink, PlanRequest, PlannedObject, Provider, ProviderDiag, ProviderFunctionError,
    ProviderResponse, ReadDataRequest, ReadRequest, RefreshedObject, RemoteStateReader, RenewedResource,
    UpgradeRequest,
};
use ashlar_value::{
    Dialect, Type, Value, json,
    schema::{LazyMap, ProviderSchema, Schema},
};
use async_trait::async_trait;

use self::{
    common::{attribute, check_resource_type, error, failure, schema},
    data::{DATA_TYPE, DATA_TYPE_WITH_STORE, data_schema, data_schema_with_store, read_only_errors},
};

/// Generates a random UUID, in lowercase with dashes.
pub type UuidGenerator = Arc<dyn Fn() -> String + Send + Sync>;

/// The built-in `terraform` provider.
pub struct Builtin {
    uuids: UuidGenerator,
    states: Arc<dyn RemoteStateReader>,
    dialect: Dialect,
    /// Whether `terraform_data` has the `store` block of Terraform 1.16.
    has_store: bool,
}

impl Builtin {
    /// Creates the provider. `uuids` generates resource IDs, and `states` reads the outputs of remote states.
    pub fn new(uuids: UuidGenerator, states: Arc<dyn RemoteStateReader>) -> Self {
        Self {
            uuids,
            states,
            dialect: Dialect::default(),
            has_store: false,
        }
    }

    /// Accepts the backend arguments of `dialect` in `terraform_remote_state`.
    pub fn with_dialect(self, dialect: Dialect) -> Self {
        Self { dialect, ..self }
    }

    /// Selects the schema in which `terraform_data` has a `store` block.
    pub(crate) fn with_store(self, has_store: bool) -> Self {
        Self { has_store, ..self }
    }

    /// Adds a null `store` attribute to a moved or imported object, if the selected schema has that block.
    fn complete(&self, state: &mut Option<Value>) {
        if self.has_store {
            *state = state.as_ref().map(data::with_null_store);
        }
    }

    /// Like [`Self::provider_schema`], with the `store` block of Terraform 1.16.
    pub fn provider_schema_with_store() -> Arc<ProviderSchema> {
        static SCHEMA: LazyLock<Arc<ProviderSchema>> = LazyLock::new(|| {
            Arc::new(ProviderSchema {
                resources: LazyMap::from([("terraform_data".into(), data_schema_with_store())]),
                ..ProviderSchema::clone(&Builtin::provider_schema())
            })
        });
        SCHEMA.clone()
    }

    /// Returns the provider's schema, as it is in Terraform 1.15 and OpenTofu.
    pub fn provider_schema() -> Arc<ProviderSchema> {
        static SCHEMA: LazyLock<Arc<ProviderSchema>> = LazyLock::new(|| {
            Arc::new(ProviderSchema {
                resources: LazyMap::from([("terraform_data".into(), data_schema())]),
                data_sources: LazyMap::from([("terraform_remote_state".into(), remote_state_schema())]),
                functions: functions::signatures(),
                move_resource_state: true,
                ..ProviderSchema::default()
            })
        });
        SCHEMA.clone()
    }
}

fn remote_state_schema() -> Schema {
    schema([
        ("backend", attribute(Type::String, |it| it.required = true)),
        ("config", attribute(Type::Dynamic, |it| it.optional = true)),
        ("defaults", attribute(Type::Dynamic, |it| it.optional = true)),
        ("outputs", attribute(Type::Dynamic, |it| it.computed = true)),
        ("workspace", attribute(Type::String, |it| it.optional = true)),
    ])
}

/// Returns `value`, with an error if the resource type is unknown.
fn respond<T>(kind: &str, value: T) -> ProviderResponse<T> {
    let diags = check_resource_type(kind).into_iter().collect();
    ProviderResponse { value, diags }
}

fn unknown_action(kind: &str) -> ProviderDiag {
    error(format!("unknown action {kind:?}"), "")
}

#[async_trait]
impl Provider for Builtin {
    async fn schema(&self) -> Result<Arc<ProviderSchema>, Diags> {
        Ok(if self.has_store {
            Self::provider_schema_with_store()
        } else {
            Self::provider_schema()
        })
    }

    fn has_effects(&self) -> bool {
        false
    }

    async fn validate_provider(&self, _config: &Value) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn configure(&self, _config: &Value, _: bool) -> Vec<ProviderDiag> {
        Vec::new()
    }

    async fn validate_resource(&self, kind: &str, config: &Value) -> Vec<ProviderDiag> {
        match check_resource_type(kind) {
            Some(diag) => vec![diag],
            None => read_only_errors(config),
        }
    }

    async fn validate_data(&self, _kind: &str, config: &Value) -> Vec<ProviderDiag> {
        remote_state::validate(config, self.dialect)
    }

    async fn validate_ephemeral(&self, kind: &str, _config: &Value) -> Vec<ProviderDiag> {
        check_resource_type(kind).into_iter().collect()
    }

    async fn open_ephemeral(&self, kind: &str, _config: &Value, _: bool) -> ProviderResponse<OpenedResource> {
        respond(kind, OpenedResource::default())
    }

    async fn renew_ephemeral(&self, kind: &str, _private: &[u8]) -> ProviderResponse<RenewedResource> {
        respond(kind, RenewedResource::default())
    }

    async fn close_ephemeral(&self, kind: &str, _private: &[u8]) -> Vec<ProviderDiag> {
        check_resource_type(kind).into_iter().collect()
    }

    async fn validate_action(&self, kind: &str, _config: &Value) -> Vec<ProviderDiag> {
        vec![unknown_action(kind)]
    }

    async fn plan_action(&self, kind: &str, _config: &Value) -> ProviderResponse<Option<Deferred>> {
        failure(unknown_action(kind))
    }

    async fn invoke_action(
        &self,
        kind: &str,
        _config: &Value,
        _on_progress: OutputSink<'_>,
    ) -> Vec<ProviderDiag> {
        vec![unknown_action(kind)]
    }

    async fn upgrade_state(&self, request: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>> {
        if let Some(diag) = check_resource_type(request.kind) {
            return failure(diag);
        }

        let ty = if self.has_store {
            &DATA_TYPE_WITH_STORE
        } else {
            &DATA_TYPE
        };
        match json::decode(request.json, ty) {
            Ok(value) => ProviderResponse::ok(Some(value)),
            Err(cause) => {
                let detail = format!(
                    "Failed to decode the state of this terraform_data resource: {}.",
                    cause.message
                );
                failure(ProviderDiag {
                    path: Some(cause.path),
                    ..error("Invalid stored object", detail)
                })
            }
        }
    }

    async fn upgrade_identity(&self, _request: UpgradeRequest<'_>) -> ProviderResponse<Option<Value>> {
        let detail =
            "terraform_data has only one identity schema version, so its identity cannot be upgraded.";
        failure(error("Identity cannot be upgraded", detail))
    }

    async fn move_state(&self, request: MoveRequest<'_>) -> ProviderResponse<MovedObject> {
        match import::move_state(&request) {
            Ok(mut moved) => {
                self.complete(&mut moved.state);
                ProviderResponse::ok(moved)
            }
            Err(diag) => failure(diag),
        }
    }

    async fn import(
        &self,
        request: ImportRequest<'_>,
    ) -> ProviderResponse<(Vec<ImportedObject>, Option<Deferred>)> {
        match import::import(&request) {
            Ok(mut object) => {
                self.complete(&mut object.state);
                ProviderResponse::ok((vec![object], None))
            }
            Err(diag) => failure(diag),
        }
    }

    async fn read(&self, request: ReadRequest<'_>) -> ProviderResponse<RefreshedObject> {
        let refreshed = RefreshedObject {
            state: Some(request.current.clone()),
            ..RefreshedObject::default()
        };
        respond(request.kind, refreshed)
    }

    async fn plan(&self, request: PlanRequest<'_>) -> ProviderResponse<PlannedObject> {
        match data::plan(request.prior, request.proposed) {
            Ok(planned) => respond(request.kind, planned),
            Err(diag) => failure(diag),
        }
    }

    async fn apply(&self, request: ApplyRequest<'_>) -> ProviderResponse<AppliedObject> {
        let applied = AppliedObject {
            state: Some(data::apply(request.planned, request.config, &*self.uuids)),
            ..AppliedObject::default()
        };
        respond(request.kind, applied)
    }

    async fn read_data(
        &self,
        request: ReadDataRequest<'_>,
    ) -> ProviderResponse<(Option<Value>, Option<Deferred>)> {
        remote_state::read(request.config, &*self.states, self.dialect).await
    }

    async fn call_function(&self, name: &str, args: &[Value]) -> Result<Value, ProviderFunctionError> {
        functions::call(name, args)
    }

    async fn stop(&self) {}

    async fn close(&self) {}
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn computed_attributes_are_read_only() {
        let config = Value::object([("output", Value::dynamic()), ("id", Value::string("a"))]);
        let errors = read_only_errors(&config);
        let summaries: Vec<&str> = errors.iter().map(|diag| &*diag.summary).collect();
        assert_eq!(
            summaries,
            [
                "\"id\" attribute is read-only",
                "\"output\" attribute is read-only"
            ]
        );
        assert!(errors.iter().all(|diag| diag.detail.is_empty()));
    }

    #[test]
    fn unset_computed_attributes_are_valid() {
        let object = Value::object([("id", Value::null(Type::String)), ("input", Value::string("a"))]);
        for config in [object, Value::dynamic(), Value::null(Type::Dynamic)] {
            assert!(read_only_errors(&config).is_empty());
        }
    }
}
