//! Previews with outputs that are unknown, or whose Workspace was never applied.

use anyhow::Result;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, StatusState};
use serde_json::json;

use super::{commit, merge, start_github, text};
use crate::{
    kiln::PROVIDERS,
    pull_requests::{
        dependents::{TOP, commit_modules, propose_top, reads, top},
        fixture::entry,
    },
    team::APP,
};

const APP_FILE: &str = "app/main.tf";
/// Everything in it is deferred if `id` is unknown.
const DEFERRING: &str = r#"
variable "id" {
  type = string
  validation {
    condition     = startswith(var.id, "pot-")
    error_message = "Not a pot."
  }
}
provider "kiln" { region = substr(var.id, 0, 3) }
resource "kiln_pot" "main" { name = "app" }
resource "terraform_data" "each" { for_each = toset([var.id]) }
output "id" { value = kiln_pot.main.id }
output "glaze" { value = "fixed" }
"#;

#[test]
fn an_unknown_output_defers_instances_and_providers_but_not_module_sources() -> Result<()> {
    let fixture = start_github("chain-unknown", &[])?;
    let (host, namespace) = (&fixture.host, &fixture.namespace);
    let module = format!("{PROVIDERS}{DEFERRING}");
    commit_modules(host, &["certain", "uncertain"])?;
    commit(host, DEFAULT_BRANCH, &[(APP_FILE, &module)])?;
    for (name, spec) in [
        (TOP, json!({})),
        (APP, reads(&[(TOP, "id")])),
        ("certain", reads(&[(APP, "glaze")])),
        ("uncertain", reads(&[(APP, "id")])),
    ] {
        fixture.create_workspace(name, name, spec)?;
        fixture.apply_pending(name)?;
    }
    fixture.create_repository(json!({}))?;
    let (number, head) = propose_top(host, "change", &top("blue", "white"))?;
    let status = fixture.wait_result(number, &head, "Succeeded")?;
    assert_eq!(entry(&status, "certain")["phase"], "Unaffected");
    for (name, summary) in [(APP, "+0 ~0 -0, 2 deferred"), ("uncertain", "+1 ~0 -1")] {
        let plan = &entry(&status, name)["plan"];
        assert!(
            text(&plan["digest"]).starts_with("provisional:") && plan["summary"] == summary,
            "{plan:#}"
        );
    }
    let diff = fixture
        .user("bob", "approver")?
        .plugin(&format!("plan {APP} --pull-request {number}"))?;
    assert!(
        diff.contains("kiln_pot.main") && diff.contains("terraform_data.each[*]"),
        "{diff}"
    );

    // The ID of a new object is unknown whatever the dependency's outputs are.
    let rule = json!({"name": "id", "effect": "Deny", "changes": {"types": ["terraform_data"]}, "expression": "change.after.id == ''"});
    let deletions = json!({"name": "keep", "effect": "Deny", "changes": {"types": ["kiln_pot"], "actions": ["delete"]}, "expression": format!("workspace.name == '{APP}'")});
    let selector = json!({"matchLabels": {"kubernetes.io/metadata.name": namespace.name}});
    namespace.apply_all([json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanPolicy", "metadata": {"name": namespace.name},
        "spec": {"namespaceSelector": selector, "rules": [rule, deletions]},
    })])?;
    let added = format!("{module}resource \"terraform_data\" \"new\" {{}}\n");
    let head = commit(host, "change", &[(APP_FILE, &added)])?;
    fixture.wait_phase(number, &head, APP, "Denied")?;

    // The provider's unknown argument defers this deletion.
    let renamed = module.replace("main", "other");
    let head = commit(host, "change", &[(APP_FILE, &renamed)])?;
    let denied = fixture.wait_phase(number, &head, APP, "Denied")?;
    assert_eq!(
        json!([
            denied["destructions"],
            denied["plan"]["destroys"],
            denied["rules"][0]["rule"]
        ]),
        json!([["kiln_pot.main"], 1, "keep"])
    );
    namespace.kubectl(&["delete", "planpolicy", &namespace.name])?;

    let call = "variable \"id\" { const = true }\nmodule \"m\" { source = \"./${var.id}\" }\n";
    let head = commit(host, "change", &[(APP_FILE, call)])?;
    let failed = fixture.wait_phase(number, &head, APP, "Failed")?;
    let message = text(&failed["message"]);
    assert!(
        message.contains("after the apply of a dependency: id."),
        "{message}"
    );
    fixture.wait_status(&head, StatusState::Failure).map(drop)
}

#[test]
fn one_approval_covers_a_chain_that_was_never_applied() -> Result<()> {
    let fixture = start_github("chain-new", &[])?;
    commit_modules(&fixture.host, &[APP])?;
    fixture.create_workspace(
        TOP,
        TOP,
        json!({"outputs": {"shareWith": [fixture.namespace.name]}}),
    )?;
    fixture.create_workspace(
        APP,
        APP,
        reads(&[(TOP, "glaze"), (TOP, "shape"), (TOP, "password")]),
    )?;
    fixture.namespace.wait_reason(TOP, "AwaitingApproval")?;
    fixture.create_repository(json!({}))?;
    let (number, head) = propose_top(&fixture.host, "change", &top("green", "red"))?;
    let status = fixture.wait_result(number, &head, "Succeeded")?;
    let command = format!("ashlar approve --pull-request {number}");
    fixture.user("bob", "approver")?.kubectl(&command, "yes\n")?;
    merge(&fixture.host, number)?;
    for name in [TOP, APP] {
        fixture.wait_applied(name, text(&entry(&status, name)["plan"]["digest"]))?;
    }
    Ok(())
}
