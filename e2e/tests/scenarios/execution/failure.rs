//! Provider failures during an apply. Completed changes are saved and reported, and the next run applies the rest.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, condition, reason};
use serde_json::json;

use crate::{events::wait_event, kiln};

const MODULE: &str = r#"
resource "kiln_pot" "base" {
  name = "base"
}
resource "kiln_pot" "brittle" {
  name  = "brittle"
  glaze = kiln_pot.base.id
}
resource "kiln_pot" "after" {
  name  = "after"
  glaze = kiln_pot.brittle.id
}
resource "kiln_pot" "apart" {
  name = "apart"
}
"#;

// Guards: guarantee the-workspace-converges
#[test]
fn a_failed_apply_saves_its_progress_and_is_retried() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "failure")?;
    let _operator = Operator::start(&namespace, &[])?;
    let world = &namespace.world;
    world.faults(&json!([{
        "op": "create", "type": "kiln_pot", "key": "brittle",
        "summary": "The kiln is cold", "detail": "Heat it first.",
    }]))?;
    let spec = json!({"approval": {"policy": "Auto"}, "retryInterval": "20s"});
    namespace.apply(&kiln::workspace(&namespace, MODULE, spec))?;
    let workspace = namespace.wait_for(kiln::NAME, "Applied", "False")?;
    let status = &workspace["status"];
    assert_eq!(condition(&workspace, "Ready").as_deref(), Some("False"));
    assert_eq!(condition(&workspace, "Stalled"), None);
    assert_eq!(status["lastFailure"]["reason"], "ApplyFailed");
    let message = status["lastFailure"]["message"].as_str().unwrap_or_default();
    for part in ["The kiln is cold", "main.tf", "kiln_pot.brittle"] {
        assert!(message.contains(part), "{part} is not in: {message}");
    }
    assert_eq!(status["state"]["resourceCount"], 2);
    assert_eq!(world.pots()?, ["pot-apart-1", "pot-base-1"]);

    // The operator retries without an edit to the Workspace.
    world.faults(&json!([]))?;
    let workspace = namespace.wait_for(kiln::NAME, "Ready", "True")?;
    assert_eq!(workspace["status"]["plan"]["summary"]["text"], "+2 ~0 -0");
    assert_eq!(workspace["status"]["state"]["resourceCount"], 4);
    assert_eq!(
        world.pots()?,
        ["pot-after-1", "pot-apart-1", "pot-base-1", "pot-brittle-1"]
    );
    Ok(())
}

// Guards: guarantee the-workspace-converges
#[test]
fn a_provider_crash_during_a_call_leaves_an_uncertain_change() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "died")?;
    let _operator = Operator::start(&namespace, &[])?;
    let world = &namespace.world;
    world.faults(&json!([{"op": "create", "type": "kiln_pot", "key": "brittle", "crash": true}]))?;
    let spec = json!({"approval": {"policy": "Auto"}});
    namespace.apply(&kiln::workspace(&namespace, MODULE, spec))?;
    let workspace = namespace.wait(kiln::NAME, "the uncertain change is reported", |workspace| {
        let is_reported = workspace["status"]["run"]["uncertain"][0]["address"] == "kiln_pot.brittle";
        (is_reported && condition(workspace, "Reconciling").is_none()).then(|| workspace.clone())
    })?;
    assert_eq!(workspace["status"]["run"]["uncertain"][0]["action"], "create");
    world.faults(&json!([]))?;
    // The user has verified that the pot does not exist.
    namespace.patch(
        kiln::NAME,
        &json!({"metadata": {"annotations": {"ashlar.dev/settled": "kiln_pot.brittle"}}}),
    )?;
    let workspace = namespace.wait_for(kiln::NAME, "Ready", "True")?;
    assert_eq!(workspace["status"]["run"], serde_json::Value::Null);
    assert_eq!(world.count("finish", "create", "brittle")?, 1);
    Ok(())
}

#[test]
fn a_hanging_provider_is_killed_and_other_changes_are_saved() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "hangs")?;
    let _operator = Operator::start(&namespace, &["--provider-grace", "2"])?;
    let module = r#"
terraform {
  required_providers {
    snoop = { source = "forge.test/studio/snoop" }
  }
}
resource "snoop_hang" "ever" {
  name        = "ever"
  ignore_stop = true
}
resource "terraform_data" "apart" {}
resource "terraform_data" "after" {
  input = snoop_hang.ever.id
}
"#;
    let manifest = json!({
        "apiVersion": "ashlar.dev/v1alpha1",
        "kind": "Workspace",
        "metadata": {"name": "hangs"},
        "spec": {
            "source": {"inline": {"files": {"main.tf": module}}},
            "approval": {"policy": "Auto"},
            // A run that times out before it reaches the hanging call is retried.
            "timeout": "10s",
            "retryInterval": "2s",
        },
    });
    namespace.apply(&manifest.to_string())?;
    let workspace = namespace.wait(
        "hangs",
        "the hanging change is reported as uncertain",
        |workspace| {
            (reason(workspace, "Ready").as_deref() == Some("UncertainChanges")).then(|| workspace.clone())
        },
    )?;
    let uncertain = json!([{"address": "snoop_hang.ever", "action": "create"}]);
    assert_eq!(workspace["status"]["run"]["uncertain"], uncertain);
    assert_eq!(workspace["status"]["state"]["resourceCount"], 1);
    wait_event(&namespace, "type=Warning", "exceeded spec.timeout (10s)")?;
    wait_event(&namespace, "type=Warning", "UncertainChanges")?;
    // Uncertain changes are recorded and do not block the deletion.
    namespace.kubectl(&["delete", "workspaces.ashlar.dev", "hangs", "--wait=false"])?;
    namespace.wait_gone("hangs")
}

#[test]
fn a_provider_configuration_error_is_retried_and_shows_literal_values() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "configure")?;
    let _operator = Operator::start(&namespace, &[])?;
    let fault =
        json!({"op": "configure", "summary": "Region eu-west-1 rejected hunter22", "detail": "Try again."});
    namespace.world.faults(&json!([fault]))?;
    let mut manifest: serde_json::Value = serde_json::from_str(&kiln::workspace(
        &namespace,
        MODULE,
        json!({"retryInterval": "2s"}),
    ))?;
    let mut env = manifest["spec"]["env"].as_array().cloned().unwrap_or_default();
    env.extend([
        json!({"name": "REGION", "value": "eu-west-1"}),
        json!({"name": "API_TOKEN", "value": "hunter22"}),
    ]);
    manifest["spec"]["env"] = env.into();
    namespace.apply(&manifest.to_string())?;
    let expected = "Region eu-west-1 rejected (sensitive value)";
    wait_event(&namespace, "reason=PlanFailed", expected)?;
    namespace.world.faults(&json!([]))?;
    namespace.pending(kiln::NAME, "").map(drop)
}
