//! A minimal substitute for the engine, which configures a provider and plans and applies changes.

use ashlar_port::{
    AppliedObject, ApplyRequest, PlanRequest, PlannedObject, Provider, ProviderResponse, ReadRequest,
};
use ashlar_value::Value;

use super::values::{assert_no_diags, config, expect_value};

/// Validates and applies the provider's default configuration.
pub(crate) async fn configure(provider: &dyn Provider) {
    let schema = provider.schema().await.unwrap();
    let settings = config(&schema.provider.block, &[]);
    assert_no_diags(provider.validate_provider(&settings).await);
    assert_no_diags(provider.configure(&settings, false).await);
}

/// Builds a resource configuration, and asserts that the provider accepts it.
pub(crate) async fn validated_config(
    provider: &dyn Provider,
    kind: &str,
    overrides: &[(&str, Value)],
) -> Value {
    let schema = provider.schema().await.unwrap();
    let desired = config(&schema.resources.get(kind).unwrap().block, overrides);
    assert_no_diags(provider.validate_resource(kind, &desired).await);
    desired
}

/// A resource's state, private data and identity.
#[derive(Clone)]
pub(crate) struct Object {
    pub(crate) state: Value,
    pub(crate) private: Vec<u8>,
    pub(crate) identity: Option<Value>,
}

impl Object {
    /// An object that does not exist yet, with the type of `like`.
    pub(crate) fn absent(like: &Value) -> Self {
        Self {
            state: Value::null(like.ty()),
            private: Vec::new(),
            identity: None,
        }
    }

    pub(crate) fn attr(&self, name: &str) -> Value {
        self.state.attr(name).unwrap()
    }
}

/// Plans a change. The proposed state takes null attributes from the prior state.
pub(crate) async fn plan(
    provider: &dyn Provider,
    kind: &str,
    prior: &Object,
    config: &Value,
) -> ProviderResponse<PlannedObject> {
    let proposed = match (prior.state.as_entries(), config.as_entries()) {
        (Some(before), Some(desired)) => Value::object(desired.iter().map(|(name, value)| {
            let merged = if value.is_null() { &before[name] } else { value };
            (name.to_string(), merged.clone())
        })),
        _ => config.clone(),
    };
    let request = PlanRequest {
        kind,
        prior: &prior.state,
        proposed: &proposed,
        config,
        private: &prior.private,
        identity: prior.identity.as_ref(),
        deferral_allowed: false,
        meta: None,
    };
    provider.plan(request).await
}

/// Plans a change, and asserts that there are no diagnostics.
pub(crate) async fn planned(
    provider: &dyn Provider,
    kind: &str,
    prior: &Object,
    config: &Value,
) -> PlannedObject {
    expect_value(plan(provider, kind, prior, config).await)
}

/// Plans and applies a change, and returns the response.
pub(crate) async fn apply(
    provider: &dyn Provider,
    kind: &str,
    prior: &Object,
    config: &Value,
) -> ProviderResponse<AppliedObject> {
    let planned = planned(provider, kind, prior, config).await;
    let request = ApplyRequest {
        kind,
        prior: &prior.state,
        planned: planned.state.as_ref().unwrap(),
        config,
        private: &planned.private,
        identity: planned.identity.as_ref(),
        meta: None,
    };
    provider.apply(request).await
}

/// Plans and applies a change that must succeed, and returns the new object.
pub(crate) async fn change(provider: &dyn Provider, kind: &str, prior: &Object, config: &Value) -> Object {
    let applied = expect_value(apply(provider, kind, prior, config).await);
    Object {
        state: applied.state.unwrap(),
        private: applied.private,
        identity: applied.identity,
    }
}

/// Refreshes an object.
pub(crate) async fn read(provider: &dyn Provider, kind: &str, object: &Object) -> Object {
    let request = ReadRequest {
        kind,
        current: &object.state,
        private: &object.private,
        identity: object.identity.as_ref(),
        deferral_allowed: false,
        meta: None,
    };
    let read = expect_value(provider.read(request).await);
    Object {
        state: read.state.unwrap(),
        private: read.private,
        identity: read.identity,
    }
}
