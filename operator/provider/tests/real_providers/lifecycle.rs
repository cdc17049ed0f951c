//! The lifecycle of resources with real providers, over both protocol versions.

use ashlar_addr::Provider as Address;
use ashlar_port::{Providers, ReadDataRequest, UpgradeRequest};
use ashlar_value::{Value, json};

use crate::{
    KILN,
    setup::{
        change::{Object, change, planned, read, validated_config},
        values::{config, expect_value, text},
    },
    until,
    workspace::{Workspace, configured},
};

/// Creates an object, reads it, upgrades it, plans it again and deletes it.
async fn lifecycle(source: &str, kind: &str, overrides: &[(&str, Value)], computed: &[&str]) {
    let workspace = Workspace::new();
    let plugins = workspace.plugins(&[source]);
    let address: Address = source.parse().unwrap();
    let schema = plugins
        .schema(&address)
        .await
        .unwrap_or_else(|diags| panic!("{diags}"));
    assert_eq!(workspace.running(), 1, "the schema request starts a process");
    let provider = configured(&plugins, source).await;
    assert_eq!(workspace.running(), 1, "that process becomes the first instance");
    let provider = &*provider;

    let resource = schema.resources.get(kind).unwrap();
    let ty = resource.block.ty();
    let settings = validated_config(provider, kind, overrides).await;
    let created = change(provider, kind, &Object::absent(&settings), &settings).await;
    assert!(created.state.is_wholly_known());
    for name in computed {
        assert!(!created.attr(name).is_null(), "{kind}.{name}");
    }

    // The legacy SDK replaces nulls with empty values.
    let refreshed = read(provider, kind, &created).await;
    for (name, value) in created
        .state
        .as_entries()
        .unwrap()
        .iter()
        .filter(|(_, value)| !value.is_null())
    {
        assert!(
            refreshed.attr(name) == *value,
            "{kind}.{name}: a refresh returns the created value"
        );
    }

    let stored = json::encode(&refreshed.state, &ty).unwrap();
    let request = UpgradeRequest {
        is_flat: false,
        kind,
        version: resource.version,
        json: &stored,
    };
    let upgraded = expect_value(provider.upgrade_state(request).await);
    assert!(
        upgraded == Some(refreshed.state.clone()),
        "{kind}: nothing to upgrade"
    );

    let again = planned(provider, kind, &refreshed, &settings).await;
    assert!(
        again.state == Some(refreshed.state.clone()) && again.requires_replace.is_empty(),
        "{kind}: no change"
    );

    let deleted = change(provider, kind, &refreshed, &Value::null(ty)).await;
    assert!(deleted.state.is_null());
    provider.close().await;
    assert_eq!(workspace.running(), 0, "no process remains");
}

#[tokio::test(flavor = "multi_thread")]
async fn random_over_protocol_5() {
    lifecycle(
        "hashicorp/random",
        "random_pet",
        &[("length", Value::number(2_i64))],
        &["id"],
    )
    .await;
    let overrides = [("min", Value::number(1_i64)), ("max", Value::number(9_i64))];
    lifecycle(
        "hashicorp/random",
        "random_integer",
        &overrides,
        &["id", "result"],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn tls() {
    lifecycle(
        "hashicorp/tls",
        "tls_private_key",
        &[("algorithm", text("ED25519"))],
        &["private_key_pem"],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn time() {
    lifecycle(
        "hashicorp/time",
        "time_static",
        &[("rfc3339", text("2026-01-02T03:04:05Z"))],
        &["unix"],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn kiln_over_protocol_6() {
    lifecycle(KILN, "kiln_pot", &[("name", text("a"))], &["id"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn kilnv5_over_protocol_5() {
    lifecycle(
        "forge.test/studio/kilnv5",
        "kilnv5_pot",
        &[("name", text("a"))],
        &["id"],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn identity_and_data() {
    let workspace = Workspace::new();
    let plugins = workspace.plugins(&[KILN]);
    let provider = configured(&plugins, KILN).await;
    let schema = provider.schema().await.unwrap();
    let kind = "kiln_brick";
    assert!(schema.resources.get(kind).unwrap().identity.is_some());
    let settings = validated_config(&*provider, kind, &[("name", text("b"))]).await;
    let created = change(&*provider, kind, &Object::absent(&settings), &settings).await;
    assert!(
        created
            .identity
            .is_some_and(|identity| identity.is_wholly_known())
    );

    let pot = config(
        &schema.data_sources.get("kiln_pot").unwrap().block,
        &[("name", text("nobody"))],
    );
    let request = ReadDataRequest {
        kind: "kiln_pot",
        config: &pot,
        deferral_allowed: false,
        meta: None,
    };
    let response = provider.read_data(request).await;
    assert!(response.has_errors(), "there is no such pot");
    // Dropping a provider without closing it also stops its process.
    drop(provider);
    until(|| workspace.running() == 0).await;
}
