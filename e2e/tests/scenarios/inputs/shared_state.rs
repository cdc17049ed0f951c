//! `terraform_remote_state` with the state of a Workspace that shares its outputs.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, message, output};
use serde_json::{Value, json};

const NETWORK: &str = r#"
resource "terraform_data" "private" { input = "CANARY-resource" }
output "zones" { value = toset(["a"]) }
output "token" {
  value     = "CANARY-token"
  sensitive = true
}
"#;

fn spec(module: &str, mut spec: Value) -> Value {
    spec["source"] = json!({"inline": {"files": {"main.tf": module}}});
    spec["approval"] = json!({"policy": "Auto"});
    spec
}

/// Reads the state during the plan, and again during the apply.
fn reader(producer: &Namespace, mode: &str) -> Value {
    let arguments = format!(
        "backend = \"kubernetes\"\nconfig = {{ secret_suffix = \"network\", namespace = {:?} }}",
        producer.name
    );
    let module = r#"
        data "terraform_remote_state" "early" {
          ARGUMENTS
        }
        resource "terraform_data" "app" { input = data.terraform_remote_state.early.outputs.zones }
        data "terraform_remote_state" "late" {
          ARGUMENTS
          depends_on = [terraform_data.app]
        }
        locals { outputs = data.terraform_remote_state.late.outputs }
        output "checks" { value = [local.outputs.zones == toset(["a"]), issensitive(local.outputs.token)] }
    "#;
    spec(
        &module.replace("ARGUMENTS", &arguments),
        json!({"serviceAccountName": "infra", "execution": {"mode": mode}, "deletionPolicy": "Destroy"}),
    )
}

fn wait_denied(namespace: &Namespace, name: &str, expected: &str) -> Result<()> {
    let workspace = namespace.wait_reason(name, "PlanFailed")?;
    assert!(
        message(&workspace, "Ready").contains(expected),
        "{}",
        workspace["status"]
    );
    Ok(())
}

fn check_consent(mode: &str) -> Result<()> {
    let bench = Bench::open()?;
    let producer = Namespace::without_release(&bench, "producer")?;
    let values = [
        "jobs.mode=optional".to_owned(),
        "identity.serviceAccounts=optional".to_owned(),
        format!("watchNamespaces[1]={}", producer.name),
    ];
    let consumer = Namespace::with_values(&bench, "consumer", &values)?;
    consumer.kubectl(&["create", "serviceaccount", "infra"])?;
    consumer.kubectl(&[
        "annotate",
        "serviceaccount",
        "infra",
        "ashlar.dev/allow-workspaces=true",
    ])?;
    let _operator = Operator::start(&consumer, &[])?;
    let share = |owner: &Namespace, reader: &str| {
        owner.patch("network", &json!({"spec": {"outputs": {"shareWith": [reader]}}}))
    };
    for (name, owner, denial) in [
        ("remote", &producer, "spec.outputs.shareWith"),
        ("local", &consumer, ":infra\" cannot"),
    ] {
        owner.apply_workspace("network", &spec(NETWORK, json!({})))?;
        owner.wait_reason("network", "Applied")?;
        // Only the owner of a state can share it.
        let alias = json!({"mode": "PlanOnly", "suspend": true, "state": {"secretSuffix": "network"}, "outputs": {"shareWith": [consumer.name]}});
        owner.apply_workspace("alias", &spec(NETWORK, alias))?;
        consumer.apply_workspace(name, &reader(owner, mode))?;
        wait_denied(&consumer, name, denial)?;

        share(owner, &consumer.name)?;
        consumer.request(name, "shared")?;
        let workspace = consumer.wait_for(name, "Ready", "True")?;
        assert_eq!(output(&workspace, "checks")?, json!([true, true]));
        assert!(!workspace["status"].to_string().contains("CANARY"));
    }

    share(&producer, "another-team")?;
    consumer.request("remote", "revoked")?;
    wait_denied(&consumer, "remote", "outputRef")?;
    // The destroy uses the values that the reader has stored.
    consumer.kubectl(&["delete", "workspace", "remote", "--wait=false"])?;
    consumer.wait_gone("remote")
}

#[test]
fn remote_state_follows_the_consent_of_the_owner() -> Result<()> {
    check_consent("InProcess")
}

#[test]
fn a_job_receives_shared_outputs_from_the_operator() -> Result<()> {
    check_consent("Job")
}
