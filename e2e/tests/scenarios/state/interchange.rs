//! State compatibility: Terraform can use a state that Ashlar wrote, and vice versa.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, reason};
use serde_json::{Value, json};

use crate::terraform::Terraform;

const MODULE: &str = r#"
terraform {
  required_providers {
    random = { source = "hashicorp/random" }
    tls    = { source = "hashicorp/tls" }
    time   = { source = "hashicorp/time" }
  }
}
variable "rooms" {
  type    = set(string)
  default = ["hall", "study"]
}
resource "random_pet" "room" {
  for_each = var.rooms
  prefix   = each.key
}
resource "random_password" "door" {
  count  = 2
  length = 20
}
resource "tls_private_key" "door" {
  algorithm = "ED25519"
}
resource "time_static" "opened" {
  triggers = { rooms = join(",", var.rooms) }
}
resource "terraform_data" "all" {
  input            = { for name, pet in random_pet.room : name => pet.id }
  triggers_replace = [time_static.opened.id]
  lifecycle {
    create_before_destroy = true
  }
}
output "rooms" {
  value = terraform_data.all.output
}
output "doors" {
  value     = random_password.door[*].result
  sensitive = true
}
"#;

fn workspace(suffix: &str) -> String {
    json!({
        "apiVersion": "ashlar.dev/v1alpha1",
        "kind": "Workspace",
        "metadata": {"name": suffix},
        "spec": {"source": {"inline": {"files": {"main.tf": MODULE}}}, "state": {"secretSuffix": suffix}},
    })
    .to_string()
}

#[test]
fn terraform_uses_a_state_that_ashlar_wrote() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "handover")?;
    let operator = Operator::start(&namespace, &[])?;
    namespace.apply(&workspace("ours"))?;
    let digest = namespace.pending("ours", "")?;
    namespace.approve("ours", &digest)?;
    let applied = namespace.wait_for("ours", "Ready", "True")?;
    assert!(operator.stop()?.success());

    let terraform = Terraform::new(&namespace, "ours", MODULE)?;
    // If the plan had changes, Terraform would exit with code 2.
    let plan = terraform.run(&["plan", "-detailed-exitcode"])?;
    assert!(plan.contains("No changes."), "{plan}");
    let outputs: Value = serde_json::from_str(&terraform.run(&["output", "-json"])?)?;
    let reported = applied["status"]["outputs"].as_array().into_iter().flatten();
    let reported = reported
        .filter(|output| output["name"] == "rooms")
        .find_map(|output| output["value"].as_str());
    assert_eq!(
        outputs["rooms"]["value"].to_string(),
        reported.unwrap_or_default()
    );
    assert_eq!(outputs["doors"]["sensitive"], true);
    // Terraform modifies the state, and Ashlar continues from the new version.
    terraform.run(&["apply", "-auto-approve", "-replace=random_pet.room[\"hall\"]"])?;
    let _operator = Operator::start(&namespace, &[])?;
    namespace.wait(
        "ours",
        "a plan of the modified state has no changes",
        |workspace| {
            let serial = workspace["status"]["state"]["serial"].as_i64();
            let is_newer = serial > applied["status"]["state"]["serial"].as_i64();
            (is_newer && reason(workspace, "Ready").as_deref() == Some("NoChanges")).then_some(())
        },
    )
}

#[test]
fn ashlar_adopts_a_state_that_terraform_wrote() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "takeover")?;
    let terraform = Terraform::new(&namespace, "theirs", MODULE)?;
    terraform.run(&["apply", "-auto-approve"])?;
    let outputs: Value = serde_json::from_str(&terraform.run(&["output", "-json"])?)?;
    let state = namespace.get("secret", "tfstate-default-theirs")?;

    let _operator = Operator::start(&namespace, &[])?;
    namespace.apply(&workspace("theirs"))?;
    let workspace = namespace.wait_for("theirs", "Ready", "True")?;
    assert_eq!(reason(&workspace, "Ready").as_deref(), Some("NoChanges"));
    assert_eq!(workspace["status"]["plan"]["summary"]["text"], "+0 ~0 -0");
    assert_eq!(workspace["status"]["state"]["resourceCount"], 7);
    let reported = workspace["status"]["outputs"].as_array().into_iter().flatten();
    let reported = reported
        .filter(|output| output["name"] == "rooms")
        .find_map(|output| output["value"].as_str());
    assert_eq!(
        outputs["rooms"]["value"].to_string(),
        reported.unwrap_or_default()
    );
    // A plan does not write the state: it is byte-identical to the one that Terraform wrote.
    let data = |state: &Option<Value>| state.as_ref().map(|state| state["data"].clone());
    assert_eq!(
        data(&namespace.get("secret", "tfstate-default-theirs")?),
        data(&state)
    );
    // Terraform can still use the state. The operator briefly locks it to end the hold of the adoption.
    let plan = terraform.run(&["plan", "-detailed-exitcode", "-lock-timeout=60s"])?;
    assert!(plan.contains("No changes."), "{plan}");
    Ok(())
}
