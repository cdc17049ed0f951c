//! Protocol 6, against a provider built with the plugin framework.

use std::sync::Mutex;

use ashlar_port::{
    Deferred, ImportKey, ImportRequest, ListRequest, MoveRequest, PlanRequest, Provider, ReadDataRequest,
    UpgradeRequest,
};
use ashlar_value::{Value, json};

use crate::{
    fixture::Fixture,
    harness::cases,
    rpcs,
    setup::{
        change::{Object, change, configure, planned, read, validated_config},
        values::{assert_no_diags, config, expect_value, text},
    },
};

cases![every_call];

const SOURCE: &str = "forge.test/studio/kiln";

/// Sends every call to one process, and then compares its operation log with the RPC table.
async fn every_call() {
    let fixture = Fixture::real(SOURCE);
    let provider = fixture.started().await;
    let provider = &*provider;
    configure(provider).await;
    lifecycle(provider).await;
    identities(provider).await;
    upgrades_and_moves(provider).await;
    write_only(provider).await;
    deferral(provider).await;
    data(provider).await;
    ephemeral(provider).await;
    actions(provider).await;
    lists(provider).await;
    functions(provider).await;
    let schema = provider.schema().await.unwrap();
    assert!(!schema.generate_resource_config, "the RPC table is outdated");
    provider.stop().await;
    rpcs::check_operations(&fixture, |rpc| rpc.kiln);
    provider.close().await;
}

async fn lifecycle(provider: &dyn Provider) {
    let kind = "kiln_pot";
    let first = validated_config(provider, kind, &[("name", text("a")), ("secret", text("hush"))]).await;
    let created = change(provider, kind, &Object::absent(&first), &first).await;
    assert_eq!(created.attr("id"), text("pot-a-1"));
    assert!(created.state.is_wholly_known());
    let same = read(provider, kind, &created).await;
    assert!(same.state == created.state);
    let again = planned(provider, kind, &same, &first).await;
    assert!(again.state == Some(created.state.clone()) && again.requires_replace.is_empty());
    let clay = validated_config(provider, kind, &[("name", text("a")), ("clay", text("red"))]).await;
    let other = planned(provider, kind, &created, &clay).await;
    assert_eq!(other.requires_replace[0].to_string(), ".clay");
    let glazed = validated_config(provider, kind, &[("name", text("a")), ("glaze", text("blue"))]).await;
    let created = change(provider, kind, &created, &glazed).await;
    assert_eq!(created.attr("glaze"), text("blue"));
    let leaded = config(
        &provider
            .schema()
            .await
            .unwrap()
            .resources
            .get(kind)
            .unwrap()
            .block,
        &[("name", text("a")), ("glaze", text("lead"))],
    );
    let rejected = provider.validate_resource(kind, &leaded).await;
    assert_eq!(rejected[0].path.as_ref().unwrap().to_string(), ".glaze");
    let deleted = change(provider, kind, &created, &Value::null(first.ty())).await;
    assert!(deleted.state.is_null());
}

async fn identities(provider: &dyn Provider) {
    let kind = "kiln_brick";
    let schema = provider.schema().await.unwrap();
    let identity = schema.resources.get(kind).unwrap().identity.clone().unwrap();
    assert!(
        identity.attributes["name"].1 && !identity.attributes["site"].1,
        "only the name is required for an import"
    );
    let first = validated_config(provider, kind, &[("name", text("b"))]).await;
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
        let (objects, deferred) = expect_value(provider.import(request).await);
        assert_eq!((objects.len(), deferred), (1, None));
        assert_eq!(objects[0].state.as_ref().unwrap().attr("id"), Some(text(&id)));
        let object = Object {
            state: objects[0].state.clone().unwrap(),
            private: objects[0].private.clone(),
            identity: objects[0].identity.clone(),
        };
        let read = read(provider, kind, &object).await;
        assert!(read.identity == Some(identity_value.clone()));
    }
    let json = json::encode(&identity_value, &identity.ty()).unwrap();
    let request = UpgradeRequest {
        is_flat: false,
        kind,
        version: identity.version,
        json: &json,
    };
    // The framework rejects the request, because there is no older identity version.
    let rejected = provider.upgrade_identity(request).await;
    assert_eq!(rejected.diags[0].summary, "Unexpected Identity Upgrade Request");
    assert!(rejected.diags[0].fault.is_none());
}

async fn upgrades_and_moves(provider: &dyn Provider) {
    let request = UpgradeRequest {
        is_flat: false,
        kind: "kiln_tile",
        version: 0,
        json: br#"{"id":"tile-t-1","name":"t","dims":"3x4"}"#,
    };
    let upgraded = expect_value(provider.upgrade_state(request).await).unwrap();
    let width = upgraded.attr("geometry").unwrap().attr("width");
    assert_eq!(width, Some(Value::number(3_i64)));
    let jar = |source_provider| MoveRequest {
        source_provider,
        source_kind: "kiln_jar",
        version: 0,
        json: br#"{"id":"jar-j-1","name":"j","volume":5}"#,
        private: &[],
        identity: None,
        kind: "kiln_urn",
    };
    let moved = expect_value(provider.move_state(jar("forge.test/studio/kiln")).await);
    assert_eq!(moved.state.unwrap().attr("volume"), Some(Value::number(5_i64)));
    let rejected = provider.move_state(jar("forge.test/studio/stranger")).await;
    assert!(rejected.has_errors() && rejected.diags[0].fault.is_none());
}

async fn write_only(provider: &dyn Provider) {
    let kind = "kiln_vault";
    let overrides = [
        ("name", text("v")),
        ("secret_wo", text("hush")),
        ("secret_wo_version", Value::number(1_i64)),
    ];
    let first = validated_config(provider, kind, &overrides).await;
    let created = change(provider, kind, &Object::absent(&first), &first).await;
    assert!(created.attr("secret_wo").is_null() && !created.attr("secret_digest").is_null());
}

async fn deferral(provider: &dyn Provider) {
    let kind = "kiln_gate";
    let waiting = validated_config(
        provider,
        kind,
        &[("name", text("g")), ("wait", Value::bool(true))],
    )
    .await;
    let null = Value::null(waiting.ty());
    for (deferral_allowed, deferred) in [(false, None), (true, Some(Deferred::AbsentPrereq))] {
        let request = PlanRequest {
            kind,
            prior: &null,
            proposed: &waiting,
            config: &waiting,
            private: &[],
            identity: None,
            deferral_allowed,
            meta: None,
        };
        assert_eq!(expect_value(provider.plan(request).await).deferred, deferred);
    }
}

async fn data(provider: &dyn Provider) {
    let schema = provider.schema().await.unwrap();
    let echo = config(
        &schema.data_sources.get("kiln_echo").unwrap().block,
        &[("input", text("x"))],
    );
    assert_no_diags(provider.validate_data("kiln_echo", &echo).await);
    let request = ReadDataRequest {
        kind: "kiln_echo",
        config: &echo,
        deferral_allowed: false,
        meta: None,
    };
    let (state, _) = expect_value(provider.read_data(request).await);
    assert_eq!(state.unwrap().attr("output"), Some(text("X")));
}

async fn ephemeral(provider: &dyn Provider) {
    let schema = provider.schema().await.unwrap();
    let overrides = [("name", text("k")), ("renew_ms", Value::number(60_000_i64))];
    let key = config(
        &schema.ephemeral_resources.get("kiln_key").unwrap().block,
        &overrides,
    );
    assert_no_diags(provider.validate_ephemeral("kiln_key", &key).await);
    let opened = expect_value(provider.open_ephemeral("kiln_key", &key, false).await);
    assert_eq!(opened.result.unwrap().attr("token"), Some(text("token-k")));
    let renewed = expect_value(provider.renew_ephemeral("kiln_key", &opened.private).await);
    assert!(renewed.renew_at >= opened.renew_at);
    assert_no_diags(provider.close_ephemeral("kiln_key", &renewed.private).await);
}

async fn actions(provider: &dyn Provider) {
    check_action(provider, "kiln_fire").await;
}

/// Also used for `kilnv5`, which has the same action.
pub(crate) async fn check_action(provider: &dyn Provider, kind: &str) {
    let schema = provider.schema().await.unwrap();
    let fire = |fail: &str| {
        let fail = if fail.is_empty() {
            Value::null(ashlar_value::Type::String)
        } else {
            text(fail)
        };
        let overrides = [
            ("target", text("a")),
            ("stages", Value::number(2_i64)),
            ("fail", fail),
        ];
        config(schema.actions.get(kind).unwrap(), &overrides)
    };
    assert_no_diags(provider.validate_action(kind, &fire("")).await);
    assert_eq!(expect_value(provider.plan_action(kind, &fire("")).await), None);
    let rejected = provider.plan_action(kind, &fire("plan")).await;
    assert_eq!(rejected.diags[0].summary, "Cannot plan the firing");
    let progress = Mutex::new(Vec::new());
    let on_progress = |text: &str| progress.lock().unwrap().push(text.to_owned());
    assert_no_diags(provider.invoke_action(kind, &fire(""), &on_progress).await);
    assert_eq!(
        *progress.lock().unwrap(),
        ["firing a: stage 1", "firing a: stage 2"]
    );
    let failed = provider.invoke_action(kind, &fire("invoke"), &on_progress).await;
    assert_eq!(failed[0].summary, "The firing failed");
}

fn bricks(config: &Value) -> ListRequest<'_> {
    ListRequest {
        kind: "kiln_brick",
        config,
        with_objects: true,
        limit: 10,
    }
}

/// Lists the object that `identities` created.
async fn lists(provider: &dyn Provider) {
    let kind = "kiln_brick";
    let schema = provider.schema().await.unwrap();
    let list_config = |overrides: &[(&str, Value)]| config(&schema.lists.get(kind).unwrap().block, overrides);
    let rejected = provider
        .validate_list(kind, &list_config(&[("site", text("nowhere"))]))
        .await;
    assert_eq!(rejected[0].path.as_ref().unwrap().to_string(), ".site");
    let all = list_config(&[]);
    assert_no_diags(provider.validate_list(kind, &all).await);
    let objects = expect_value(provider.list(bricks(&all)).await);
    assert_eq!(objects.len(), 1);
    assert_eq!(
        (objects[0].display_name.as_str(), objects[0].identity.attr("site")),
        ("Brick b", Some(text("main")))
    );
    assert_eq!(objects[0].object.as_ref().unwrap().attr("name"), Some(text("b")));
    // Objects before an error are returned with it. An event with only a warning adds no object.
    let broken = provider
        .list(bricks(&list_config(&[("fail", text("late"))])))
        .await;
    assert_eq!(
        (broken.value.len(), &*broken.diags[0].summary),
        (1, "The list broke off")
    );
    let warned = provider
        .list(bricks(&list_config(&[("fail", text("warn"))])))
        .await;
    assert_eq!(
        (warned.value.len(), &*warned.diags[0].summary),
        (1, "Bricks are old")
    );
    assert!(!warned.has_errors());
}

async fn functions(provider: &dyn Provider) {
    let joined = provider
        .call_function("fuse", &[text("-"), text("a"), text("b")])
        .await;
    assert_eq!(joined, Ok(text("a-b")));
    assert_eq!(
        provider.call_function("describe", &[Value::dynamic()]).await,
        Ok(text("unknown"))
    );
    let rejected = provider.call_function("refuse", &[text("x")]).await.unwrap_err();
    assert_eq!(rejected.argument, Some(0));
}
