//! A Workspace that is restored from a backup, while its replica may have a later state.

use anyhow::{Context, Result};
use ashlar_e2e::{condition, eventually, message};
use serde_json::{Value, json};

use crate::{
    s3_stack::{SECRET, STATE, Stack},
    team::APP,
};

const OUTPUTS: &str = "outputs";
const WITHHELD: &str = "No outputs are published";

fn create(stack: &Stack, mode: &str) -> Result<()> {
    stack.create(json!({
        "mode": mode,
        "approval": {"policy": "Auto", "safeguards": "Disabled"},
        "state": {"replica": {}, "ignoreExternal": true},
        "outputs": {"secretRef": {"name": OUTPUTS}},
    }))
}

/// Applies the size 1, and returns the state's Secret as a backup has it.
fn back_up(stack: &Stack) -> Result<Value> {
    create(stack, "Manage")?;
    stack.namespace().wait_reason(APP, "Applied")?;
    stack.assert_replicated(1)?;
    let mut secret = stack
        .namespace()
        .get("secret", SECRET)?
        .context("there is no state")?;
    let metadata = secret["metadata"].take();
    secret["metadata"] =
        json!({"name": SECRET, "labels": metadata["labels"], "annotations": metadata["annotations"]});
    Ok(secret)
}

/// Loses the Workspace and its objects, and restores the state.
fn restore_state(stack: &Stack, backup: Value) -> Result<()> {
    let namespace = stack.namespace();
    namespace.kubectl(&["delete", "workspace", APP, "--timeout=120s"])?;
    namespace.kubectl(&["delete", "secret", SECRET, OUTPUTS, "--ignore-not-found"])?;
    namespace.apply_all([backup])
}

/// The output in Base64.
fn published(stack: &Stack) -> Result<Value> {
    Ok(stack.namespace().get("secret", OUTPUTS)?.unwrap_or_default()["data"]["size"].clone())
}

/// Creates `reference`, which has an `outputRef`, and `reader`, which has a `terraform_remote_state`.
fn create_dependents(stack: &Stack) -> Result<()> {
    let namespace = stack.namespace();
    let spec = |module: &str| json!({"source": {"inline": {"files": {"main.tf": module}}}, "approval": {"policy": "Auto"}, "retryInterval": "2s"});
    let mut reference = spec("variable \"size\" {}\nresource \"terraform_data\" \"a\" { count = var.size }");
    reference["variables"] =
        json!([{"name": "size", "valueFrom": {"outputRef": {"name": APP, "output": "size"}}}]);
    namespace.apply_workspace("reference", &reference)?;

    let reader = r#"
data "terraform_remote_state" "app" {
  backend = "kubernetes"
  config  = { secret_suffix = "app", namespace = "NAMESPACE" }
}
resource "terraform_data" "a" { count = data.terraform_remote_state.app.outputs.size }
"#;
    namespace.apply_workspace("reader", &spec(&reader.replace("NAMESPACE", &namespace.name)))
}

#[test]
fn an_outdated_state_reaches_neither_the_outputs_nor_a_dependent() -> Result<()> {
    let stack = Stack::start("restored", &[])?;
    let namespace = stack.namespace();
    let backup = back_up(&stack)?;
    stack.resize(2, "Applied")?;
    stack.assert_replicated(2)?;
    restore_state(&stack, backup)?;

    // The dependents can be restored first.
    create_dependents(&stack)?;
    assert!(message(&namespace.wait_reason("reader", "PlanFailed")?, "Ready").contains("may be outdated"));

    stack.objects.set_unavailable(true);
    create(&stack, "Manage")?;
    assert!(message(&namespace.wait_reason(APP, "BackendFailed")?, "Ready").contains(WITHHELD));
    namespace.wait_reason("reference", "DependencyNotReady")?;
    namespace.request("reader", "restored")?;
    let reader = namespace.wait("reader", "it has planned again", |workspace| {
        (workspace["status"]["lastHandledReconcileAt"] == "restored").then(|| workspace.clone())
    })?;
    assert!(
        message(&reader, "Ready").contains("may be outdated"),
        "{reader:#}"
    );

    stack.objects.set_unavailable(false);
    namespace.wait_reason(APP, "ReplicaConflict")?;
    let admin = stack.team.user("admin");
    let explanation = admin.plugin("explain app")?;
    assert!(
        explanation.contains("kubectl ashlar recover") && !explanation.contains("up to date"),
        "{explanation}"
    );
    let plan = admin.output("ashlar plan app", "")?;
    assert!(String::from_utf8(plan.stderr)?.contains("ReplicaConflict"));
    let output = admin.output("ashlar output app", "")?;
    assert!(!output.status.success() && String::from_utf8(output.stderr)?.contains("may be outdated"));

    // A suspended Workspace without changes is ready, but not for its dependents.
    stack.edit(json!({"suspend": true}), "Suspended")?;
    namespace.wait("reference", "it waits for the comparison", |workspace| {
        message(workspace, "Ready")
            .contains("has not compared its state")
            .then_some(())
    })?;
    assert!(published(&stack)?.is_null());

    stack.request("admin", "recover", "Recover")?;
    stack.wait_operation("recover", "Succeeded")?;
    stack.edit(
        json!({"suspend": false, "variables": [{"name": "size", "hcl": "2"}]}),
        "NoChanges",
    )?;
    assert_eq!(published(&stack)?, "Mg==");
    namespace.request("reader", "1")?;
    for name in ["reference", "reader"] {
        // A retry can apply before the request arrives, and the requested plan then replaces the reason `Applied`.
        let status = namespace.wait(name, "it has applied a plan", |workspace| {
            let is_ready = condition(workspace, "Ready").as_deref() == Some("True");
            (is_ready && workspace["status"]["lastAppliedPlan"].is_string())
                .then(|| workspace["status"].clone())
        })?;
        assert_eq!(
            status["spentPlans"],
            json!([status["lastAppliedPlan"]]),
            "{status:#}"
        );
        assert_eq!(
            status["state"]["addresses"],
            json!(["terraform_data.a[0]", "terraform_data.a[1]"])
        );
    }

    // After that comparison, a conflict is reported, but withholds nothing.
    stack.put_state("other", 1, 4);
    namespace.request(APP, "1")?;
    stack.wait_replica("ReplicaConflict")?;
    namespace.wait_reason(APP, "NoChanges")?;
    let explanation = admin.plugin("explain app")?;
    assert!(
        explanation.starts_with("The state is not replicated: ReplicaConflict"),
        "{explanation}"
    );
    Ok(())
}

#[test]
fn a_workspace_that_is_restored_with_its_status_is_compared_too() -> Result<()> {
    let stack = Stack::start("restored-status", &[])?;
    let namespace = stack.namespace();
    let backup = back_up(&stack)?;
    let mut status = namespace.workspace(APP)?["status"].take();
    stack.resize(2, "Applied")?;
    stack.assert_replicated(2)?;
    restore_state(&stack, backup)?;

    // A backup tool writes the status after it has created the Workspace, and so replaces the operator's.
    stack.objects.set_unavailable(true);
    create(&stack, "Manage")?;
    namespace.wait_reason(APP, "BackendFailed")?;
    status["observedGeneration"] = json!(1);
    let patch = json!([{"op": "replace", "path": "/status", "value": status}]).to_string();
    namespace.kubectl(&[
        "patch",
        "workspace",
        APP,
        "--subresource=status",
        "--type=json",
        "-p",
        &patch,
    ])?;

    assert!(message(&namespace.wait_reason(APP, "BackendFailed")?, "Ready").contains(WITHHELD));
    assert!(published(&stack)?.is_null());
    Ok(())
}

#[test]
fn a_read_only_mode_compares_without_writing_and_published_outputs_stay() -> Result<()> {
    let stack = Stack::start("restored-read-only", &[])?;
    let namespace = stack.namespace();
    let backup = back_up(&stack)?;
    let current = stack.object()?;
    restore_state(&stack, backup)?;
    let metadata = json!({"name": OUTPUTS, "annotations": {"ashlar.dev/outputs-of": APP}});
    namespace.apply_all([
        json!({"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "data": {"size": "NA=="}}),
    ])?;

    stack.put_state("other", 1, 4);
    let earlier_requests = stack.objects.requests().len();
    create(&stack, "PlanOnly")?;
    assert!(message(&namespace.wait_reason(APP, "ReplicaConflict")?, "Ready").contains(WITHHELD));
    assert_eq!(published(&stack)?, "NA==");

    stack.objects.put(STATE, current.to_string().into());
    assert!(namespace.wait_reason(APP, "NoChanges")?["status"]["replica"].is_null());
    eventually("the outputs are published", || Ok(published(&stack)? == "MQ=="))?;
    let requests = stack.objects.requests().split_off(earlier_requests);
    assert!(
        requests
            .iter()
            .all(|(method, _)| method == "GET" || method == "HEAD")
    );
    Ok(())
}
