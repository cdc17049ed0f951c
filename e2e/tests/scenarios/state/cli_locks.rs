//! Locks that CLI commands leave behind.

use std::{io::BufRead, process::Output};

use anyhow::{Context, Result, bail};
use ashlar_e2e::{Bench, Namespace, Operator, message};
use serde_json::{Value, json};

const NAME: &str = "app";
const LEASE: &str = "lock-tfstate-default-app";

fn apply(namespace: &Namespace) -> Result<()> {
    let spec = json!({
        "source": {"inline": {"files": {"main.tf": "resource \"terraform_data\" \"it\" {}\n"}}},
        "approval": {"policy": "Auto"},
        "deletionPolicy": "Destroy",
    });
    namespace.apply_workspace(NAME, &spec)?;
    namespace.wait_reason(NAME, "Applied").map(drop)
}

fn leases(namespace: &Namespace) -> String {
    format!(
        "/apis/coordination.k8s.io/v1/namespaces/{}/leases",
        namespace.name
    )
}

/// Runs `ashlar COMMAND ARGUMENT` on the Workspace's state.
fn cli(namespace: &Namespace, command: &str, argument: &str) -> Result<Output> {
    let arguments = [
        command,
        "--namespace",
        &namespace.name,
        "--suffix",
        NAME,
        argument,
    ];
    Ok(namespace.bench.cli().args(arguments).output()?)
}

/// Runs `ashlar taint`, and returns the Lease as it was while the command held it.
fn lease_during_taint(namespace: &Namespace) -> Result<Value> {
    let (api, path) = (namespace.api(), leases(namespace));
    let list = api.get(&path)?;
    let version = list["metadata"]["resourceVersion"]
        .as_str()
        .context("the list has no version")?;
    let tainted = cli(namespace, "taint", "terraform_data.it")?;
    assert!(tainted.status.success(), "{tainted:?}");
    let watch = format!("{path}?watch=true&timeoutSeconds=30&resourceVersion={version}");
    for line in api.request("GET", &watch, "")?.lines() {
        let lease = serde_json::from_str::<Value>(&line?)?["object"].take();
        let info = lease["metadata"]["annotations"]["app.terraform.io/lock-info"].as_str();
        if info.is_some_and(|info| info.contains(r#""Operation":"taint""#)) {
            return Ok(lease);
        }
    }
    bail!("the command did not lock the state")
}

#[test]
fn the_operator_takes_over_the_lock_of_a_killed_command() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "cli-lock")?;
    let _operator = Operator::start(&namespace, &[])?;
    apply(&namespace)?;
    namespace.patch(NAME, &json!({"spec": {"suspend": true}}))?;

    // This is the Lease that the command would have left if it had been killed long ago.
    let mut lease = lease_during_taint(&namespace)?;
    lease["spec"]["renewTime"] = json!("2020-01-01T00:00:00.000000Z");
    let patch = json!({"metadata": {"annotations": lease["metadata"]["annotations"]}, "spec": lease["spec"]});
    namespace
        .api()
        .patch(&format!("{}/{LEASE}", leases(&namespace)), &patch)?;

    let source =
        json!({"inline": {"files": {"main.tf": "resource \"terraform_data\" \"it\" { input = 2 }\n"}}});
    namespace.patch(NAME, &json!({"spec": {"suspend": false, "source": source}}))?;
    namespace.wait_reason(NAME, "Applied")?;
    let events = namespace.kubectl(&["get", "events", "--field-selector=type=Warning"])?;
    assert!(!events.contains("RunLost"), "{events}");
    Ok(())
}

#[test]
fn a_lock_that_never_expires_is_released_in_a_terminating_namespace() -> Result<()> {
    let bench = Bench::open()?;
    let tenant = Namespace::without_release(&bench, "locked")?;
    let values = [
        format!("watchNamespaces={{{}}}", tenant.name),
        "protectNamespaces=true,jobs.mode=optional".to_owned(),
    ];
    let system = Namespace::with_values(&bench, "system", &values)?;
    let _operator = Operator::start(&system, &[])?;
    apply(&tenant)?;
    let held = json!({"spec": {"holderIdentity": "left-behind"}});
    tenant
        .api()
        .patch(&format!("{}/{LEASE}", leases(&tenant)), &held)?;
    let source =
        json!({"inline": {"files": {"main.tf": "resource \"terraform_data\" \"it\" { input = 2 }\n"}}});
    tenant.patch(NAME, &json!({"spec": {"source": source}}))?;
    let command = format!(
        "`ashlar force-unlock --namespace {} --suffix {NAME} left-behind`",
        tenant.name
    );
    let workspace = tenant.wait_reason(NAME, "LockHeld")?;
    let plugin_command = format!(
        "`kubectl ashlar force-unlock -n {} {NAME} left-behind`",
        tenant.name
    );
    assert!(
        message(&workspace, "Ready").contains(&plugin_command),
        "{workspace:#}"
    );

    bench.kubectl(&["delete", "namespace", &tenant.name, "--wait=false"])?;
    tenant.wait(NAME, "the deletion waits for the lock", |workspace| {
        let is_deleting = workspace["metadata"]["deletionTimestamp"].is_string();
        (is_deleting && message(workspace, "Ready").contains("ashlar force-unlock")).then_some(())
    })?;
    let rejected = cli(&tenant, "force-unlock", "other")?;
    assert!(
        !rejected.status.success() && String::from_utf8_lossy(&rejected.stderr).contains(&command),
        "{rejected:?}"
    );
    let released = cli(&tenant, "force-unlock", "left-behind")?;
    assert!(released.stdout.starts_with(b"Released the lock"), "{released:?}");
    tenant.wait_gone(NAME)
}
