//! The module's `backend` block: its warning, and the access that a `PlanOnly` Workspace has to its state.

use std::fs;

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, eventually, message};
use ashlar_testkit::{object_server::ObjectServer, process};
use serde_json::{Value, json};

use crate::{
    backend_server::{BackendServer, STALLED},
    s3_stack::{Stack, credentials},
};

fn module(kind: &str, arguments: &str) -> String {
    format!(
        "terraform {{\nbackend {kind:?} {{\n{arguments}\n}}\n}}\nresource \"terraform_data\" \"a\" {{}}\n"
    )
}

fn trial(module: &str, config: &Value) -> Value {
    json!({"source": {"inline": {"files": {"main.tf": module}}}, "mode": "PlanOnly", "state": {"backend": {"config": config}}})
}

fn wait_backend(namespace: &Namespace, name: &str) -> Result<Value> {
    let status = namespace.wait_for(name, "Planned", "True")?["status"].take();
    assert!(
        !status.to_string().contains("CANARY") && !status.to_string().contains("Unused backend"),
        "{status}"
    );
    Ok(status["backend"].clone())
}

fn wait_error(namespace: &Namespace, name: &str, expected: &str) -> Result<()> {
    namespace.wait(name, expected, |workspace| {
        message(workspace, "Ready").contains(expected).then_some(())
    })
}

#[test]
fn the_block_causes_a_warning_only_while_a_migration_may_be_needed() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "backend-warning")?;
    let _operator = Operator::start(&namespace, &[])?;
    let mut spec = trial(&module("s3", ""), &json!({}));
    let warns = |workspace: Value| workspace["status"].to_string().contains("Unused backend");
    for (name, ignores) in [("new", false), ("app", true)] {
        spec["state"] = json!({"ignoreExternal": ignores});
        namespace.apply_workspace(name, &spec)?;
        assert_eq!(warns(namespace.wait_for(name, "Planned", "True")?), !ignores);
    }
    namespace.patch(
        "app",
        &json!({"spec": {"mode": "Manage", "approval": {"policy": "Auto"}}}),
    )?;
    assert!(!warns(namespace.wait_reason("app", "Applied")?));
    let source = json!({"inline": {"files": {"b.tf": "resource \"terraform_data\" \"b\" {}"}}});
    namespace.patch(
        "app",
        &json!({"spec": {"state": null, "source": source, "approval": {"policy": "Manual"}}}),
    )?;
    assert!(!warns(namespace.wait_reason("app", "AwaitingApproval")?));
    Ok(())
}

#[test]
fn a_type_in_the_spec_replaces_the_block() -> Result<()> {
    let stack = Stack::start("backend-type", &[])?;
    let namespace = stack.namespace();
    let config = json!({
        "bucket": "states", "key": "typo", "region": "eu-west-1", "use_path_style": "true",
        "endpoints": format!("{{ s3 = {:?} }}", stack.objects.url()),
    });
    let module = "resource \"terraform_data\" \"a\" { count = 1 }\noutput \"size\" { value = 1 }";
    let mut spec = trial(module, &config);
    spec["state"]["backend"]["type"] = json!("s3");
    (spec["env"], spec["mode"], spec["approval"]) =
        (credentials(), json!("Manage"), json!({"policy": "Auto"}));
    stack.put_state("first", 7, 1);
    namespace.apply_workspace("app", &spec)?;
    wait_error(namespace, "app", "in which no state was found")?;
    let state = json!({"backend": {"config": {"key": "app.tfstate"}}});
    stack.edit(json!({"mode": "PlanOnly", "state": state}), "NoChanges")?;
    stack.team.user("author").plugin("cutover app --replica --yes")?;
    stack.assert_replicated(1)
}

#[test]
fn the_kubernetes_backend_is_read_with_the_permissions_of_the_workspace() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::with_values(
        &bench,
        "secret-backend",
        &["identity.serviceAccounts=optional".to_owned()],
    )?;
    namespace.kubectl(&["create", "serviceaccount", "infra"])?;
    namespace.kubectl(&[
        "annotate",
        "serviceaccount",
        "infra",
        "ashlar.dev/allow-workspaces=true",
    ])?;
    let _operator = Operator::start(&namespace, &[])?;
    let arguments = format!(
        "secret_suffix = \"old\"\nnamespace = {:?}\nconfig_path = {:?}",
        namespace.name, bench.kubeconfig
    );
    let (module, directory) = (module("kubernetes", &arguments), tempfile::tempdir()?);
    fs::write(directory.path().join("main.tf"), &module)?;
    for arguments in [&["init"][..], &["apply", "-auto-approve"]] {
        process::output(
            bench
                .terraform()?
                .env("CHECKPOINT_DISABLE", "1")
                .args(arguments)
                .current_dir(&directory),
        )?;
    }

    let mut spec = trial(&module, &json!({}));
    namespace.apply_workspace("app", &spec)?;
    assert_eq!(wait_backend(&namespace, "app")?["resourceCount"], 1);
    spec["serviceAccountName"] = json!("infra");
    namespace.apply_workspace("account", &spec)?;
    wait_error(&namespace, "account", ":infra\" cannot")?;
    namespace.apply_workspace("foreign", &trial(&module, &json!({"namespace": "another-team"})))?;
    wait_error(&namespace, "foreign", "only in its own namespace")?;
    let context = format!("{arguments}\nconfig_context = \"prod\"");
    let in_context = |config: Value| trial(&self::module("kubernetes", &context), &config);
    namespace.apply_workspace("context", &in_context(json!({})))?;
    wait_error(&namespace, "context", "only in its own cluster")?;
    namespace.apply_workspace("confirmed", &in_context(json!({"config_context": ""})))?;
    assert_eq!(wait_backend(&namespace, "confirmed")?["resourceCount"], 1);

    let source = json!({"inline": {"files": {"main.tf": "output \"a\" { value = 1 }"}}});
    namespace.apply_workspace(
        "owner",
        &json!({"source": source, "approval": {"policy": "Auto"}}),
    )?;
    namespace.wait_reason("owner", "Applied")?;
    namespace.apply_workspace("copy", &trial(&module, &json!({"secret_suffix": "owner"})))?;
    wait_error(&namespace, "copy", "belongs to Workspace \"owner\"")
}

#[test]
fn remote_backends_are_read_with_the_credentials_of_the_workspace() -> Result<()> {
    let values = [
        "extraEnv[0].name=AWS_ACCESS_KEY_ID,extraEnv[0].value=OPERATOR",
        "extraEnv[1].name=AWS_SECRET_ACCESS_KEY,extraEnv[1].value=CANARY-operator",
    ];
    let namespace = Namespace::with_values(&Bench::open()?, "module-backend", &values.map(str::to_owned))?;
    let (_operator, objects, server) = (
        Operator::start(&namespace, &[])?,
        ObjectServer::start()?,
        BackendServer::start()?,
    );
    // The state is larger than `terraform_remote_state` allows.
    let state = json!({"version": 4, "serial": 7, "lineage": "l", "outputs": {"a": {"value": "a", "type": "string"}}, "resources": []});
    objects.put(
        "bucket/app",
        format!("{state}{}", " ".repeat(9 << 20)).into_bytes(),
    );
    let config = json!({
        "bucket": "bucket", "key": "app", "region": "us-east-1", "use_path_style": "true", "profile": "",
        "endpoints": format!("{{ s3 = {0:?}, sts = {0:?} }}", objects.url()),
    });
    let mut spec = trial(&module("s3", "profile = \"laptop\""), &config);
    namespace.apply_workspace("anonymous", &spec)?;
    wait_error(&namespace, "anonymous", "No AWS credentials")?;
    assert_eq!(objects.requests(), []);
    spec["env"] = json!([{"name": "AWS_ACCESS_KEY_ID", "value": "TEAM"}, {"name": "AWS_SECRET_ACCESS_KEY", "value": "CANARY-key"}]);
    namespace.apply_workspace("large", &spec)?;
    assert_eq!(wait_backend(&namespace, "large")?["serial"], 7);

    let address = format!("{}/http/state", server.url);
    let arguments = format!("address = \"{address}?CANARY\"\nlock_address = {address:?}");
    namespace.apply_workspace("http", &trial(&module("http", &arguments), &json!({})))?;
    assert_eq!(wait_backend(&namespace, "http")?["location"], address);
    assert!(
        server
            .take_requests()
            .lines()
            .all(|line| line.starts_with("GET "))
    );
    Ok(())
}

fn http_trial(server: &BackendServer, name: &str) -> Value {
    trial(
        &module("http", ""),
        &json!({"address": format!("{}/http/{name}", server.url)}),
    )
}

#[test]
fn an_oversized_state_is_rejected_by_its_header() -> Result<()> {
    let server = BackendServer::start()?;
    let namespace = Namespace::new(&Bench::open()?, "oversized")?;
    let _operator = Operator::start(&namespace, &[])?;
    let config = json!({
        "bucket": "bucket", "key": "oversized", "region": "eu-west-1", "use_path_style": "true",
        "endpoints": format!("{{ s3 = {:?} }}", server.url),
    });
    let mut s3 = trial(&module("s3", ""), &config);
    s3["env"] = credentials();
    let reader = format!(
        "data \"terraform_remote_state\" \"a\" {{\nbackend = \"http\"\nconfig = {{ address = \"{}/http/oversized\" }}\n}}",
        server.url
    );
    let reader = json!({"source": {"inline": {"files": {"main.tf": reader}}}});
    for (name, spec, limit) in [
        ("http", http_trial(&server, "oversized"), 256),
        ("s3", s3, 256),
        ("reader", reader, 8),
    ] {
        namespace.apply_workspace(name, &spec)?;
        let error = namespace.wait(name, "the plan has failed", |workspace| {
            workspace["status"]["lastFailure"]["message"]
                .as_str()
                .map(str::to_owned)
        })?;
        assert!(
            error.contains(&format!("exceeds the limit of {limit} MiB")),
            "{error}"
        );
    }
    Ok(())
}

#[test]
fn large_states_take_turns_and_a_stalled_one_blocks_no_small_state_or_other_namespace() -> Result<()> {
    let (bench, server) = (Bench::open()?, BackendServer::start()?);
    let other = Namespace::without_release(&bench, "turns-other")?;
    let values = [format!("watchNamespaces[1]={}", other.name)];
    let team = Namespace::with_values(&bench, "turns", &values)?;
    let names = ["a", "b", "c", "d", "e", "f"];
    for name in names {
        team.apply_workspace(name, &http_trial(&server, "endless"))?;
    }
    let operator = Operator::start(&team, &[])?;
    for name in names {
        wait_error(&team, name, "exceeds the limit of 256 MiB")?;
    }
    let status = fs::read_to_string(format!("/proc/{}/status", operator.pid()))?;
    let peak_kib = status
        .split_whitespace()
        .skip_while(|word| *word != "VmHWM:")
        .nth(1);
    assert!(
        peak_kib.unwrap_or_default().parse::<u64>()? < 600 << 10,
        "{peak_kib:?}"
    );

    team.apply_workspace("stalled", &http_trial(&server, "stalled"))?;
    eventually("the response has stalled", || {
        Ok(server.take_requests().contains(STALLED))
    })?;
    for (namespace, name) in [(&team, "other"), (&other, "large")] {
        namespace.apply_workspace(name, &http_trial(&server, name))?;
        namespace.wait_reason(name, "BackendFailed")?;
    }
    assert!(team.workspace("stalled")?["status"]["lastFailure"].is_null());
    Ok(())
}
