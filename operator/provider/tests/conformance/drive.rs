//! Triggers any RPC of the mock plugin by name, through the `Provider` trait.

use ashlar_diag::Severity;
use ashlar_port::{
    ApplyRequest, CallFailure, ImportKey, ImportRequest, ListRequest, MoveRequest, PlanRequest, Provider,
    ProviderDiag, ReadDataRequest, ReadRequest, UpgradeRequest,
};
use ashlar_value::{Type, Value, schema::ProviderSchema};

use crate::setup::values::{config, text};

pub(crate) const THING: &str = "model_thing";
pub(crate) const STORED: &[u8] =
    br#"{"id":"old","name":"a","secret":null,"key_wo":null,"size":1,"tags":{"k":"v"}}"#;

/// Builds a value of the mock's resource type, for use as a configuration or a state.
pub(crate) fn thing(schema: &ProviderSchema, overrides: &[(&str, Value)]) -> Value {
    config(&schema.resources.get(THING).unwrap().block, overrides)
}

/// Sends `call` with arguments that a healthy plugin accepts, and returns the diagnostics.
pub(crate) async fn drive(call: &str, provider: &dyn Provider) -> Vec<ProviderDiag> {
    let schema = match provider.schema().await {
        Ok(schema) => schema,
        Err(diags) => {
            let diagnostic = |diag: ashlar_diag::Diag| ProviderDiag {
                severity: diag.severity,
                summary: diag.summary.into_owned(),
                detail: diag.detail,
                path: None,
                fault: Some(CallFailure::NotHeard),
            };
            return diags.into_iter().map(diagnostic).collect();
        }
    };
    let named = [("name", text("a"))];
    let settings = config(&schema.provider.block, &[("region", text("north"))]);
    let object = thing(&schema, &[("id", text("made")), ("name", text("a"))]);
    let null = Value::null(schema.resources.get(THING).unwrap().block.ty());
    let data = config(&schema.data_sources.get("model_data").unwrap().block, &named);
    let key = config(
        &schema.ephemeral_resources.get("model_key").unwrap().block,
        &named,
    );
    let fire = config(
        schema.actions.get("model_fire").unwrap(),
        &[("target", text("a"))],
    );
    let identity = Value::object(named.clone());
    match call {
        // These were sent when the schema was loaded.
        "GetProviderSchema" | "GetResourceIdentitySchemas" => Vec::new(),
        "ValidateProviderConfig" => provider.validate_provider(&settings).await,
        "ConfigureProvider" => provider.configure(&settings, false).await,
        "ValidateResourceConfig" => provider.validate_resource(THING, &object).await,
        "ValidateDataResourceConfig" => provider.validate_data("model_data", &data).await,
        "ValidateEphemeralResourceConfig" => provider.validate_ephemeral("model_key", &key).await,
        "OpenEphemeralResource" => provider.open_ephemeral("model_key", &key, false).await.diags,
        "RenewEphemeralResource" => provider.renew_ephemeral("model_key", b"k").await.diags,
        "CloseEphemeralResource" => provider.close_ephemeral("model_key", b"k").await,
        "ValidateActionConfig" => provider.validate_action("model_fire", &fire).await,
        "PlanAction" => provider.plan_action("model_fire", &fire).await.diags,
        "InvokeAction" => provider.invoke_action("model_fire", &fire, &|_| {}).await,
        "ValidateListResourceConfig" => provider.validate_list(THING, &list_block(&schema)).await,
        "ListResource" => {
            let config = list_block(&schema);
            provider.list(list_request(&config, 10)).await.diags
        }
        "UpgradeResourceState" => {
            let request = UpgradeRequest {
                is_flat: false,
                kind: THING,
                version: 0,
                json: STORED,
            };
            provider.upgrade_state(request).await.diags
        }
        "UpgradeResourceIdentity" => {
            let request = UpgradeRequest {
                is_flat: false,
                kind: THING,
                version: 0,
                json: br#"{"name":"a"}"#,
            };
            provider.upgrade_identity(request).await.diags
        }
        "MoveResourceState" => {
            let request = MoveRequest {
                source_provider: "forge.test/model/elsewhere",
                source_kind: "elsewhere_thing",
                version: 0,
                json: STORED,
                private: b"p",
                identity: Some((0, br#"{"name":"a"}"#)),
                kind: THING,
            };
            provider.move_state(request).await.diags
        }
        "ImportResourceState" => {
            let request = ImportRequest {
                kind: THING,
                of: ImportKey::Identity(&identity),
                deferral_allowed: false,
            };
            provider.import(request).await.diags
        }
        "GenerateResourceConfig" => provider.generate_config(THING, &object).await.diags,
        "ReadResource" => provider.read(read_request(&object)).await.diags,
        "PlanResourceChange" => provider.plan(plan_request(&null, &object)).await.diags,
        "ApplyResourceChange" => {
            let request = ApplyRequest {
                kind: THING,
                prior: &null,
                planned: &object,
                config: &object,
                private: b"p",
                identity: Some(&identity),
                meta: None,
            };
            provider.apply(request).await.diags
        }
        "ReadDataSource" => {
            let request = ReadDataRequest {
                kind: "model_data",
                config: &data,
                deferral_allowed: false,
                meta: None,
            };
            provider.read_data(request).await.diags
        }
        "CallFunction" => match provider.call_function("echo", &[text("hello")]).await {
            Ok(result) => {
                assert_eq!(result.ty(), Type::String);
                Vec::new()
            }
            Err(fault) => vec![ProviderDiag {
                severity: Severity::Error,
                summary: String::new(),
                detail: fault.message,
                path: None,
                fault: Some(CallFailure::NotHeard),
            }],
        },
        "StopProvider" => {
            provider.stop().await;
            Vec::new()
        }
        other => panic!("unknown call {other}"),
    }
}

/// The configuration of the mock's list resource.
pub(crate) fn list_block(schema: &ProviderSchema) -> Value {
    config(&schema.lists.get(THING).unwrap().block, &[("prefix", text("a"))])
}

pub(crate) fn list_request(config: &Value, limit: u64) -> ListRequest<'_> {
    ListRequest {
        kind: THING,
        config,
        with_objects: true,
        limit,
    }
}

pub(crate) fn read_request(object: &Value) -> ReadRequest<'_> {
    ReadRequest {
        kind: THING,
        current: object,
        private: b"p",
        identity: None,
        deferral_allowed: false,
        meta: None,
    }
}

pub(crate) fn plan_request<'a>(prior: &'a Value, config: &'a Value) -> PlanRequest<'a> {
    PlanRequest {
        kind: THING,
        prior,
        proposed: config,
        config,
        private: b"p",
        identity: None,
        deferral_allowed: false,
        meta: None,
    }
}
