//! Protocol 5, against a provider built with the legacy SDK.

use ashlar_port::{ImportKey, ImportRequest, MoveRequest, Provider, ReadDataRequest, UpgradeRequest};
use ashlar_value::{Value, json};

use crate::{
    fixture::Fixture,
    harness::cases,
    kiln, rpcs,
    setup::{
        change::{Object, change, configure, planned, read, validated_config},
        values::{assert_no_diags, config, expect_value, text},
    },
};

cases![every_call];

const SOURCE: &str = "forge.test/studio/kilnv5";

/// Sends every call to one process, and then compares its operation log with the RPC table.
async fn every_call() {
    let fixture = Fixture::real(SOURCE);
    let provider = fixture.started().await;
    let provider = &*provider;
    configure(provider).await;
    lifecycle(provider).await;
    identities(provider).await;
    upgrades_and_moves(provider).await;
    config_generation(provider).await;
    write_only(provider).await;
    data(provider).await;
    kiln::check_action(provider, "kilnv5_fire").await;
    let schema = provider.schema().await.unwrap();
    assert!(
        schema.ephemeral_resources.is_empty() && schema.functions.is_empty() && schema.lists.is_empty(),
        "the RPC table is outdated"
    );
    provider.stop().await;
    rpcs::check_operations(&fixture, |rpc| rpc.kilnv5);
    provider.close().await;
}

async fn lifecycle(provider: &dyn Provider) {
    let kind = "kilnv5_pot";
    let overrides = [
        ("name", text("a")),
        ("secret", text("hush")),
        ("size", Value::number(10_i64)),
    ];
    let first = validated_config(provider, kind, &overrides).await;
    let created = change(provider, kind, &Object::absent(&first), &first).await;
    assert_eq!(created.attr("id"), text("pot-a-1"));
    let same = read(provider, kind, &created).await;
    assert_eq!(same.attr("secret"), text("hush"));
    let again = planned(provider, kind, &same, &first).await;
    assert!(again.legacy_type_system && again.requires_replace.is_empty());
    let small = validated_config(
        provider,
        kind,
        &[("name", text("a")), ("size", Value::number(3_i64))],
    )
    .await;
    let other = planned(provider, kind, &created, &small).await;
    let replacing: Vec<String> = other.requires_replace.iter().map(ToString::to_string).collect();
    assert_eq!(replacing, [".size", ".id"]);
    let glazed = validated_config(
        provider,
        kind,
        &[
            ("name", text("a")),
            ("glaze", text("blue")),
            ("size", Value::number(10_i64)),
        ],
    )
    .await;
    let created = change(provider, kind, &created, &glazed).await;
    assert_eq!(created.attr("glaze"), text("blue"));
    let bad = config(
        &provider
            .schema()
            .await
            .unwrap()
            .resources
            .get(kind)
            .unwrap()
            .block,
        &[("name", text("a")), ("grade", Value::number(11_i64))],
    );
    let rejected = provider.validate_resource(kind, &bad).await;
    assert_eq!(rejected[0].path.as_ref().unwrap().to_string(), ".grade");
    let deleted = change(provider, kind, &created, &Value::null(first.ty())).await;
    assert!(deleted.state.is_null());
}

async fn identities(provider: &dyn Provider) {
    let kind = "kilnv5_brick";
    let schema = provider.schema().await.unwrap();
    let identity = schema.resources.get(kind).unwrap().identity.clone().unwrap();
    let first = validated_config(provider, kind, &[("name", text("b")), ("site", text("main"))]).await;
    let created = change(provider, kind, &Object::absent(&first), &first).await;
    let identity_value = created.identity.clone().unwrap();
    assert_eq!(
        (identity_value.attr("name"), identity_value.attr("site")),
        (Some(text("b")), Some(text("main")))
    );
    let id = created.attr("id").as_str().unwrap().to_string();
    for of in [ImportKey::Id(&id), ImportKey::Identity(&identity_value)] {
        let request = ImportRequest {
            kind,
            of,
            deferral_allowed: false,
        };
        let (objects, _) = expect_value(provider.import(request).await);
        assert_eq!(objects[0].state.as_ref().unwrap().attr("id"), Some(text(&id)));
    }
    let json = json::encode(&identity_value, &identity.ty()).unwrap();
    let request = UpgradeRequest {
        is_flat: false,
        kind,
        version: identity.version,
        json: &json,
    };
    assert!(expect_value(provider.upgrade_identity(request).await) == Some(identity_value));
}

async fn upgrades_and_moves(provider: &dyn Provider) {
    let request = UpgradeRequest {
        is_flat: false,
        kind: "kilnv5_tile",
        version: 0,
        json: br#"{"id":"tile-t-1","name":"t","dims":"3x4"}"#,
    };
    let upgraded = expect_value(provider.upgrade_state(request).await).unwrap();
    assert_eq!(upgraded.attr("width"), Some(Value::number(3_i64)));
    // The legacy SDK does not support moves between types, and returns an error.
    let request = MoveRequest {
        source_provider: "forge.test/studio/kiln",
        source_kind: "kiln_jar",
        version: 0,
        json: br#"{"id":"jar-j-1","name":"j","volume":5}"#,
        private: &[],
        identity: None,
        kind: "kilnv5_jar",
    };
    let rejected = provider.move_state(request).await;
    assert!(
        rejected.has_errors() && rejected.diags[0].fault.is_none(),
        "{:?}",
        rejected.diags
    );
}

async fn config_generation(provider: &dyn Provider) {
    let kind = "kilnv5_pot";
    assert!(provider.schema().await.unwrap().generate_resource_config);
    let overrides = [
        ("name", text("g")),
        ("glaze", text("blue")),
        ("size", Value::number(10_i64)),
    ];
    let first = validated_config(provider, kind, &overrides).await;
    let created = change(provider, kind, &Object::absent(&first), &first).await;
    let config = expect_value(provider.generate_config(kind, &created.state).await).unwrap();
    assert_eq!(config.attr("glaze"), Some(text("blue")));
    // Computed attributes are omitted.
    assert!(config.attr("revision").unwrap().is_null());
}

async fn write_only(provider: &dyn Provider) {
    let kind = "kilnv5_vault";
    let overrides = [
        ("name", text("v")),
        ("secret_wo", text("hush")),
        ("secret_wo_version", Value::number(1_i64)),
    ];
    let first = validated_config(provider, kind, &overrides).await;
    let created = change(provider, kind, &Object::absent(&first), &first).await;
    assert!(created.attr("secret_wo").is_null() && !created.attr("secret_digest").is_null());
}

async fn data(provider: &dyn Provider) {
    let schema = provider.schema().await.unwrap();
    let pot = config(
        &schema.data_sources.get("kilnv5_pot").unwrap().block,
        &[("name", text("nobody"))],
    );
    assert_no_diags(provider.validate_data("kilnv5_pot", &pot).await);
    let request = ReadDataRequest {
        kind: "kilnv5_pot",
        config: &pot,
        deferral_allowed: false,
        meta: None,
    };
    let response = provider.read_data(request).await;
    assert!(
        response.has_errors() && response.diags[0].fault.is_none(),
        "there is no such pot"
    );
}
