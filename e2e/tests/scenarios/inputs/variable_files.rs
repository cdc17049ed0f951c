//! `spec.variableFiles` selects the values of one environment from the source.

use anyhow::Result;
use ashlar_e2e::{Bench, Hosts, Namespace, Operator, condition, message, output};
use serde_json::{Value, json};

const MODULE: &str = r#"
variable "a" {}
variable "b" { default = "" }
variable "c" { default = "" }
resource "terraform_data" "it" { input = "${var.a} ${var.b} ${var.c}" }
output "it" { value = terraform_data.it.output }
"#;

/// Requests a plan, and returns the Workspace once it is idle again.
pub(crate) fn reconcile(namespace: &Namespace, name: &str, token: &str) -> Result<Value> {
    namespace.request(name, token)?;
    namespace.wait(name, "the request is handled", |workspace| {
        let is_idle = condition(workspace, "Reconciling").is_none();
        (workspace["status"]["lastHandledReconcileAt"] == token && is_idle).then(|| workspace.clone())
    })
}

fn config_map(name: &str, data: &Value) -> String {
    json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": data}).to_string()
}

#[test]
fn a_commit_changes_only_the_environment_that_lists_the_file() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "tfvars")?;
    let (_operator, hosts) = (Operator::start(&namespace, &[])?, Hosts::start()?);
    hosts.commit(
        "infra",
        &[
            ("app/main.tf", MODULE),
            ("app/z.auto.tfvars", "b = \"auto\""),
            (
                "common.tfvars.json",
                r#"{"a": "common", "b": "common", "c": "common"}"#,
            ),
            ("app/envs/prod.tfvars", "a = \"prod\""),
            ("app/envs/dev.tfvars", "a = \"dev\""),
        ],
    )?;
    namespace.apply(&config_map("values", &json!({"c": "map"})))?;
    let url = format!("http://{}/git/infra.git", hosts.address("http"));
    let mut spec = json!({
        "source": {"git": {"url": url}, "path": "app"},
        "variablesFrom": [{"kind": "ConfigMap", "name": "values"}],
        "env": [{"name": "TF_CLI_ARGS_plan", "value": "-var-file=envs/prod.tfvars"}],
    });
    namespace.apply_workspace("prod", &spec)?;
    let invalid = namespace.wait_reason("prod", "InvalidConfiguration")?;
    let unused = r#""envs/dev.tfvars", "envs/prod.tfvars", "../common.tfvars.json""#;
    assert!(message(&invalid, "Ready").contains(unused), "{invalid:#}");
    assert!(
        invalid["status"]["warnings"]
            .to_string()
            .contains("TF_CLI_ARGS_plan")
    );

    spec["variableFiles"] = json!(["../common.tfvars.json", "envs/prod.tfvars"]);
    namespace.apply_workspace("prod", &spec)?;
    let first = namespace.pending("prod", "")?;
    let commit = |path, text| reconcile(&namespace, "prod", &hosts.commit("infra", &[(path, text)])?);
    assert_eq!(
        commit("app/envs/dev.tfvars", "a = 1")?["status"]["plan"]["digest"],
        first
    );
    commit("app/envs/prod.tfvars", "a = \"edited\"")?;
    namespace.approve("prod", &namespace.pending("prod", &first)?)?;
    assert_eq!(
        output(&namespace.wait_reason("prod", "Applied")?, "it")?,
        "edited common map"
    );

    std::fs::remove_file(hosts.path("work/infra/app/envs/prod.tfvars"))?;
    namespace.request("prod", &hosts.commit("infra", &[])?)?;
    let failed = namespace.wait_reason("prod", "SourceFailed")?;
    assert!(
        message(&failed, "Ready").contains("app/envs/prod.tfvars"),
        "{failed:#}"
    );
    Ok(())
}

#[test]
fn an_ephemeral_value_stays_hidden_and_reaches_a_destroy_without_its_file() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "ephemeral")?;
    let operator = Operator::start(&namespace, &[])?;
    let module = r#"
terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
variable "directory" { ephemeral = true }
variable "password" { sensitive = true }
provider "kiln" { dir = var.directory }
resource "kiln_pot" "a" { name = "a" }
resource "terraform_data" "a" { input = var.password }
"#;
    let source = |values: &str| {
        config_map(
            "code",
            &json!({"main.tf": module, "prod.tfvars": values, "dev.tfvars": "{"}),
        )
    };
    namespace.apply(&source("password = \"hunter22"))?;
    let spec = json!({
        "source": {"configMapRef": {"name": "code"}},
        "variableFiles": ["prod.tfvars"],
        "approval": {"policy": "Auto"},
        "deletionPolicy": "Destroy",
    });
    namespace.apply_workspace("w", &spec)?;
    let invalid = namespace.wait_reason("w", "InvalidConfiguration")?;
    assert!(
        message(&invalid, "Ready").contains("prod.tfvars is not valid"),
        "{invalid:#}"
    );

    let directory = namespace.world.path().display().to_string();
    namespace.apply(&source(&format!(
        "password = \"hunter22\"\ndirectory = {directory:?}"
    )))?;
    namespace.wait_reason("w", "Applied")?;
    assert_eq!(namespace.world.pots()?.len(), 1);
    let visible = namespace.kubectl(&["get", "workspaces.ashlar.dev,plans,runs,events", "--output=json"])?;
    assert!(
        !visible.contains("hunter22") && !visible.contains(&directory),
        "{visible}"
    );
    assert!(!std::fs::read_to_string(operator.log())?.contains("hunter22"));

    namespace.patch("w", &json!({"spec": {"variableFiles": ["absent.tfvars"]}}))?;
    namespace.wait_reason("w", "InvalidConfiguration")?;
    namespace.kubectl(&["delete", "workspaces.ashlar.dev", "w", "--wait=false"])?;
    namespace.wait_gone("w")?;
    assert!(namespace.world.pots()?.is_empty());
    Ok(())
}
