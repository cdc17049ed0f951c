//! Requests and responses that the real test providers do not cover in both protocol versions.

use std::sync::Mutex;

use ashlar_port::{
    ApplyRequest, Deferred, ImportKey, ImportRequest, ListRequest, MoveRequest, UpgradeRequest,
};
use ashlar_value::{Type, Value};

use crate::{
    drive::{STORED, THING, list_block, list_request, plan_request, read_request, thing},
    fixture::Fixture,
    harness::cases,
    mock::Script,
    setup::values::{assert_no_diags, config, expect_value, text},
};

cases![
    values_round_trip,
    json_values_and_unknown_fields_are_accepted,
    objects_are_imported_moved_and_upgraded,
    secrets_of_existing_objects_are_reported,
    ephemeral_resources_are_opened_renewed_and_closed,
    actions_report_progress,
    objects_are_listed,
    write_only_values_are_sent_but_not_returned,
    provider_defers_only_if_allowed,
    optional_schema_is_requested_once,
];

const PROTOCOLS: [u8; 2] = [5, 6];

async fn values_round_trip() {
    for protocol in PROTOCOLS {
        check_round_trip(Script::healthy(protocol)).await;
    }
}

async fn json_values_and_unknown_fields_are_accepted() {
    for protocol in PROTOCOLS {
        for fault in ["json", "unknown-fields"] {
            check_round_trip(Script {
                fault: fault.to_owned(),
                ..Script::healthy(protocol)
            })
            .await;
        }
    }
}

async fn check_round_trip(script: Script) {
    let fixture = Fixture::mock(script);
    let provider = fixture.started().await;
    let schema = provider.schema().await.unwrap();
    let settings = config(&schema.provider.block, &[("token", text("t"))]);
    assert_no_diags(provider.configure(&settings, false).await);
    let ty = schema.resources.get(THING).unwrap().block.ty();
    let overrides = [
        ("name", text("a\u{e9}")),
        ("secret", text("hush")),
        ("size", Value::number(7_i64)),
        ("tags", Value::map(Type::String, [("k", text("v"))])),
    ];
    let desired = thing(&schema, &overrides);
    let null = Value::null(ty.clone());
    let planned = expect_value(provider.plan(plan_request(&null, &desired)).await);
    assert!(planned.state.as_ref() == Some(&desired));
    assert_eq!(planned.private, b"p-planned");
    assert_eq!(planned.requires_replace[0].to_string(), ".size");
    assert!(planned.legacy_type_system);
    let identity = Value::object([("name", text("a\u{e9}"))]);
    assert!(planned.identity.as_ref() == Some(&identity));
    let request = ApplyRequest {
        kind: THING,
        prior: &null,
        planned: planned.state.as_ref().unwrap(),
        config: &desired,
        private: &planned.private,
        identity: planned.identity.as_ref(),
        meta: None,
    };
    let applied = expect_value(provider.apply(request).await);
    let created = applied.state.unwrap();
    assert_eq!(created.attr("id"), Some(text("made")));
    assert_eq!(created.attr("tags"), desired.attr("tags"));
    assert_eq!(applied.private, b"p-planned-made");
    // The sensitive attribute was reported for redaction.
    assert!(fixture.secrets_seen.lock().unwrap().contains(&text("hush")));
    let read = expect_value(provider.read(read_request(&created)).await);
    assert!(read.state == Some(created.clone()) && read.identity == Some(identity));
    assert_eq!(read.private, b"p-read");
    // The provider has the `plan_destroy` capability, so it also plans deletions.
    let planned = expect_value(provider.plan(plan_request(&created, &null)).await);
    assert!(planned.state == Some(null) && planned.identity.is_none());
    assert_eq!(planned.private, b"p-planned");
    assert_eq!(provider.call_function("echo", &[text("x")]).await, Ok(text("x")));
    let generated = expect_value(provider.generate_config(THING, &created).await).unwrap();
    assert!(generated.attr("id").unwrap().is_null() && generated.attr("size") == created.attr("size"));
    provider.close().await;
}

async fn objects_are_imported_moved_and_upgraded() {
    for protocol in PROTOCOLS {
        let fixture = Fixture::mock(Script::healthy(protocol));
        let provider = fixture.started().await;
        let identity = Value::object([("name", text("b"))]);
        for (of, name) in [(ImportKey::Id("a"), "a"), (ImportKey::Identity(&identity), "b")] {
            let request = ImportRequest {
                kind: THING,
                of,
                deferral_allowed: false,
            };
            let (objects, deferred) = expect_value(provider.import(request).await);
            let [object] = objects.as_slice() else {
                panic!("{} objects", objects.len())
            };
            assert_eq!((object.kind.as_str(), deferred), (THING, None));
            assert_eq!(object.private, b"found");
            assert_eq!(object.state.as_ref().unwrap().attr("name"), Some(text(name)));
            assert_eq!(object.identity.as_ref().unwrap().attr("name"), Some(text(name)));
        }
        let request = MoveRequest {
            source_provider: "forge.test/model/elsewhere",
            source_kind: "elsewhere_thing",
            version: 3,
            json: STORED,
            private: b"p",
            identity: None,
            kind: THING,
        };
        let moved = expect_value(provider.move_state(request).await);
        assert_eq!(moved.private, b"p-moved");
        assert_eq!(moved.identity.unwrap().attr("name"), Some(text("a")));
        let request = UpgradeRequest {
            is_flat: false,
            kind: THING,
            version: 0,
            json: STORED,
        };
        let upgraded = expect_value(provider.upgrade_state(request).await).unwrap();
        assert!(moved.state == Some(upgraded.clone()));
        assert_eq!(upgraded.attr("id"), Some(text("old")));
        let request = UpgradeRequest {
            is_flat: false,
            kind: THING,
            version: 0,
            json: br#"{"name":"a"}"#,
        };
        let identity = expect_value(provider.upgrade_identity(request).await).unwrap();
        assert_eq!(identity.attr("name"), Some(text("a")));
        provider.close().await;
    }
}

async fn secrets_of_existing_objects_are_reported() {
    for protocol in PROTOCOLS {
        let fixture = Fixture::mock(Script::healthy(protocol));
        let provider = fixture.started().await;
        let request = UpgradeRequest {
            is_flat: false,
            kind: THING,
            version: 0,
            json: br#"{"name":"a","secret":"upgraded"}"#,
        };
        assert_no_diags(provider.upgrade_state(request).await.diags);
        let request = MoveRequest {
            source_provider: "forge.test/model/elsewhere",
            source_kind: "elsewhere_thing",
            version: 0,
            json: br#"{"name":"a","secret":"moved"}"#,
            private: b"p",
            identity: None,
            kind: THING,
        };
        assert_no_diags(provider.move_state(request).await.diags);
        let request = ImportRequest {
            kind: THING,
            of: ImportKey::Id("a"),
            deferral_allowed: false,
        };
        assert_no_diags(provider.import(request).await.diags);
        assert_eq!(
            *fixture.secrets_seen.lock().unwrap(),
            ["upgraded", "moved", "hush"].map(text)
        );
        provider.close().await;
    }
}

async fn ephemeral_resources_are_opened_renewed_and_closed() {
    for protocol in PROTOCOLS {
        let fixture = Fixture::mock(Script::healthy(protocol));
        let provider = fixture.started().await;
        let schema = provider.schema().await.unwrap();
        let key = config(
            &schema.ephemeral_resources.get("model_key").unwrap().block,
            &[("name", text("a"))],
        );
        let opened = expect_value(provider.open_ephemeral("model_key", &key, false).await);
        assert_eq!(opened.result.unwrap().attr("token"), Some(text("opened")));
        assert_eq!(opened.renew_at, Some(4_000_000_000_000));
        assert_eq!(
            fixture.secrets_seen.lock().unwrap().len(),
            1,
            "the result is reported for redaction"
        );
        let renewed = expect_value(provider.renew_ephemeral("model_key", &opened.private).await);
        assert_eq!(
            (renewed.private.as_slice(), renewed.renew_at),
            (&b"open-renewed"[..], None)
        );
        assert_no_diags(provider.close_ephemeral("model_key", &renewed.private).await);
        provider.close().await;
    }
}

async fn actions_report_progress() {
    for protocol in PROTOCOLS {
        let fixture = Fixture::mock(Script::healthy(protocol));
        let provider = fixture.started().await;
        let schema = provider.schema().await.unwrap();
        let fire = config(
            schema.actions.get("model_fire").unwrap(),
            &[("target", text("a"))],
        );
        let progress = Mutex::new(Vec::new());
        let on_progress = |text: &str| progress.lock().unwrap().push(text.to_owned());
        assert_no_diags(provider.invoke_action("model_fire", &fire, &on_progress).await);
        assert_eq!(
            *progress.lock().unwrap(),
            ["stage 1 with ***", "stage 2 with ***"]
        );
        provider.close().await;
    }
}

async fn objects_are_listed() {
    for protocol in PROTOCOLS {
        for fault in ["", "json", "unknown-fields"] {
            let fixture = Fixture::mock(Script {
                fault: fault.to_owned(),
                ..Script::healthy(protocol)
            });
            let provider = fixture.started().await;
            let config = list_block(&provider.schema().await.unwrap());
            assert_no_diags(provider.validate_list(THING, &config).await);
            let objects = expect_value(provider.list(list_request(&config, 10)).await);
            assert_eq!(objects.len(), 3);
            assert_eq!(objects[1].identity.attr("name"), Some(text("a2")));
            // Display names are redacted.
            assert_eq!(objects[1].display_name, "thing 2 with ***");
            assert_eq!(objects[1].object.as_ref().unwrap().attr("name"), Some(text("a2")));
            assert!(fixture.secrets_seen.lock().unwrap().contains(&text("hush")));
            for (limit, count) in [(0, 0), (2, 2), (3, 3), (4, 3)] {
                let request = ListRequest {
                    with_objects: false,
                    ..list_request(&config, limit)
                };
                let objects = expect_value(provider.list(request).await);
                assert_eq!(objects.len(), count);
                assert!(objects.iter().all(|one| one.object.is_none()));
            }
            provider.close().await;
        }
    }
}

async fn write_only_values_are_sent_but_not_returned() {
    for protocol in PROTOCOLS {
        let fixture = Fixture::mock(Script::healthy(protocol));
        let provider = fixture.started().await;
        let schema = provider.schema().await.unwrap();
        assert!(schema.resources.get(THING).unwrap().block.attributes["key_wo"].write_only);
        let desired = thing(&schema, &[("key_wo", text("k"))]);
        let null = Value::null(desired.ty());
        // The mock asserts that the client declares support for write-only attributes.
        assert_no_diags(provider.validate_resource(THING, &desired).await);
        let planned = expect_value(provider.plan(plan_request(&null, &desired)).await);
        assert!(planned.state.unwrap().attr("key_wo").unwrap().is_null());
        provider.close().await;
    }
}

async fn provider_defers_only_if_allowed() {
    for protocol in PROTOCOLS {
        let fixture = Fixture::mock(Script::healthy(protocol));
        let provider = fixture.started().await;
        let schema = provider.schema().await.unwrap();
        let desired = thing(&schema, &[]);
        let null = Value::null(desired.ty());
        for (allowed, deferred) in [(false, None), (true, Some(Deferred::AbsentPrereq))] {
            let mut request = plan_request(&null, &desired);
            request.deferral_allowed = allowed;
            assert_eq!(expect_value(provider.plan(request).await).deferred, deferred);
        }
        provider.close().await;
    }
}

async fn optional_schema_is_requested_once() {
    for (optional, times) in [(true, 1), (false, 2)] {
        let fixture = Fixture::mock(Script {
            schema_is_optional: optional,
            ..Script::healthy(6)
        });
        for _ in 0..2 {
            let provider = fixture.started().await;
            assert!(provider.schema().await.unwrap().resources.contains_key(THING));
            provider.close().await;
        }
        let requests = fixture
            .calls()
            .iter()
            .filter(|call| *call == "GetProviderSchema")
            .count();
        // Plugins built with the legacy SDK need a schema request even if the schema is cached.
        assert_eq!(requests, times, "optional: {optional}");
    }
}
