//! Ephemeral resources, functions and validation errors.

use std::sync::{Arc, Mutex};

use ashlar_port::Providers;
use ashlar_value::Value;

use crate::{
    KILN,
    setup::values::{assert_no_diags, config, expect_value, text},
    workspace::{Workspace, configured},
};

#[tokio::test(flavor = "multi_thread")]
async fn ephemeral_resources_over_both_protocols() {
    let mut workspace = Workspace::new();
    let secrets_seen = Arc::new(Mutex::new(Vec::new()));
    let secrets = secrets_seen.clone();
    workspace.secrets = Arc::new(move |_, result| secrets.lock().unwrap().extend(result.attr("token")));
    let plugins = workspace.plugins(&["hashicorp/random", KILN]);
    let v5 = configured(&plugins, "hashicorp/random").await;
    let kind = "random_password";
    let schema = v5.schema().await.unwrap();
    let desired = config(
        &schema.ephemeral_resources.get(kind).unwrap().block,
        &[("length", Value::number(12_i64))],
    );
    assert_no_diags(v5.validate_ephemeral(kind, &desired).await);
    let opened = expect_value(v5.open_ephemeral(kind, &desired, false).await);
    let result = opened.result.unwrap().attr("result").unwrap();
    assert_eq!(result.as_str().unwrap().len(), 12);
    assert_eq!(opened.renew_at, None);
    assert_no_diags(v5.close_ephemeral(kind, &opened.private).await);

    let v6 = configured(&plugins, KILN).await;
    let kind = "kiln_key";
    let schema = v6.schema().await.unwrap();
    let block = &schema.ephemeral_resources.get(kind).unwrap().block;
    let key_config = |fail: &str| {
        let overrides = [
            ("name", text("k")),
            ("renew_ms", Value::number(60_000_i64)),
            ("fail", text(fail)),
        ];
        config(block, &overrides)
    };
    let opened = expect_value(v6.open_ephemeral(kind, &key_config("close"), false).await);
    assert_eq!(*secrets_seen.lock().unwrap(), [text("token-k")]);
    // The time is in Unix milliseconds.
    assert!((1_700_000_000_000..4_100_000_000_000).contains(&opened.renew_at.unwrap()));
    let renewed = expect_value(v6.renew_ephemeral(kind, &opened.private).await);
    assert!(renewed.renew_at >= opened.renew_at);
    assert_eq!(
        renewed.private, opened.private,
        "omitted private data is retained"
    );
    let diags = v6.close_ephemeral(kind, &renewed.private).await;
    assert_eq!(diags[0].summary, "Cannot close the key");
    let rejected = v6.open_ephemeral(kind, &key_config("open"), false).await;
    assert_eq!(rejected.diags[0].summary, "Cannot open the key");
    for provider in [v5, v6] {
        provider.close().await;
    }
}

/// Functions work on unconfigured providers of both protocol versions.
#[tokio::test(flavor = "multi_thread")]
async fn functions_are_called() {
    let workspace = Workspace::new();
    let plugins = workspace.plugins(&["hashicorp/time", KILN]);
    let call = async |source: &str, name: &str, args: &[Value]| {
        let provider = plugins.start(&source.parse().unwrap()).await.unwrap();
        let response = provider.call_function(name, args).await;
        provider.close().await;
        response
    };
    let parsed = call("hashicorp/time", "rfc3339_parse", &[text("2026-01-02T03:04:05Z")]).await;
    let parsed = parsed.unwrap();
    assert_eq!(parsed.attr("month"), Some(Value::number(1_i64)));
    assert_eq!(
        call(KILN, "fuse", &[text("-"), text("a"), text("b")]).await,
        Ok(text("a-b"))
    );
    // The signature allows an unknown argument.
    assert_eq!(
        call(KILN, "describe", &[Value::dynamic()]).await,
        Ok(text("unknown"))
    );
    let rejected = call(KILN, "refuse", &[text("x")]).await.unwrap_err();
    assert_eq!(rejected.argument, Some(0));
    let failed = call(KILN, "parse_tag", &[text("x")]).await.unwrap_err();
    assert_eq!(failed.argument, None);
    let unknown = call(KILN, "nope", &[]).await.unwrap_err();
    assert!(
        unknown.message.contains("unknown function \"nope\""),
        "{}",
        unknown.message
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn validation_errors_include_the_attribute_path() {
    let workspace = Workspace::new();
    let plugins = workspace.plugins(&["hashicorp/random"]);
    let provider = configured(&plugins, "hashicorp/random").await;
    let schema = provider.schema().await.unwrap();
    let settings = config(
        &schema.resources.get("random_string").unwrap().block,
        &[("length", Value::number(0_i64))],
    );
    let diags = provider.validate_resource("random_string", &settings).await;
    assert_eq!(
        diags[0].path.as_ref().unwrap().to_string(),
        ".length",
        "{diags:?}"
    );
    let diags = provider.validate_resource("random_nonsense", &settings).await;
    assert_eq!(diags[0].summary, "unknown resource type \"random_nonsense\"");
}
