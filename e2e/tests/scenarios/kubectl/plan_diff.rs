//! Plan objects, and reading them with `kubectl ashlar plan`.

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Namespace, Operator};
use serde_json::{Value, json};

use crate::{
    kiln::{self, NAME},
    team::{User, assert_fails},
};

fn plugin(namespace: &Namespace, format: &str) -> Result<String> {
    User::new(namespace, "reviewer").plugin(&format!("plan {NAME} -o {format}"))
}

fn allow_reading(namespace: &Namespace, resource: &str) -> Result<()> {
    namespace.kubectl(&[
        "create",
        "role",
        resource,
        "--verb=get",
        &format!("--resource={resource}.ashlar.dev"),
    ])?;
    namespace
        .kubectl(&[
            "create",
            "rolebinding",
            resource,
            "--role",
            resource,
            "--user=reviewer",
        ])
        .map(drop)
}

fn start(prefix: &str) -> Result<(Namespace, Operator)> {
    let namespace = Namespace::new(&Bench::open()?, prefix)?;
    allow_reading(&namespace, "workspaces")?;
    allow_reading(&namespace, "plans")?;
    let operator = Operator::start(&namespace, &[])?;
    Ok((namespace, operator))
}

fn module(input: &str) -> Value {
    let text = format!("resource \"terraform_data\" \"a\" {{\n  input = {input}\n}}\n");
    json!({"source": {"inline": {"files": {"main.tf": text}}}, "history": {"plans": 2}})
}

#[test]
fn a_diff_shows_values_but_no_secrets() -> Result<()> {
    let (namespace, operator) = start("diff")?;
    namespace.kubectl(&[
        "create",
        "secret",
        "generic",
        "s",
        "--from-literal=token=CANARY\"\nCANARY2",
    ])?;
    let module = r#"
        variable "token" {}
        variable "port" { default = 22 }
        resource "terraform_data" "rule" {
          input = { port = var.port, cidr = "0.0.0.0/0", nested = [{ token = var.token }], note = "\u001b[2K" }
        }
        resource "kiln_pot" "copy" {
          name  = "copy"
          glaze = "${var.port} ${nonsensitive(var.token)}"
        }
        resource "terraform_data" "secret_map" { input = sensitive({ CANARY_KEY = var.token }) }
        resource "terraform_data" "unmarked" { input = [var.port, terraform_data.secret_map.output] }
        output "copy" { value = { (nonsensitive(var.token)) = var.port } }
    "#;
    let spec = json!({"variablesFrom": [{"kind": "Secret", "name": "s"}]});
    namespace.apply(&kiln::workspace(&namespace, module, spec))?;
    let digest = namespace.pending(NAME, "")?;
    let text = plugin(&namespace, "text")?;
    assert!(
        text.contains("\"0.0.0.0/0\"") && text.contains("(sensitive value)") && !text.contains('\u{1b}'),
        "{text}"
    );
    let stored = namespace.kubectl(&["get", "asp", "-o=jsonpath={.items[*].spec.text}"])?;
    let (review, changes) = text.split_once("\n\n").context("no review")?;
    assert_eq!(stored.split_once("\n\n").context("no stored review")?.1, changes);
    assert!(review.contains("\n  var.port = 22\n"), "{review}");
    assert!(!stored.contains("CANARY"), "{stored}");

    // After the apply, the state holds an unmarked copy of the secret in `output`.
    namespace.approve(NAME, &digest)?;
    namespace.wait_reason(NAME, "Applied")?;
    namespace.patch(
        NAME,
        &json!({"spec": {"variables": [{"name": "port", "value": 443}]}}),
    )?;
    namespace.pending(NAME, &digest)?;
    let changes: Value = serde_json::from_str(&plugin(&namespace, "json")?)?;
    let rule = &changes["resource_changes"][1]["change"];
    assert_eq!(
        [&rule["before"]["input"]["port"], &rule["after"]["input"]["port"]],
        [22, 443]
    );
    // After a rotation, only the state knows the old secret.
    let digest = namespace.pending(NAME, &digest)?;
    namespace.kubectl(&[
        "patch",
        "secret",
        "s",
        "-p",
        r#"{"stringData": {"token": "rotated"}}"#,
    ])?;
    namespace.pending(NAME, &digest)?;
    let published =
        namespace.kubectl(&["get", "asp,asr,events", "-o=yaml"])? + &std::fs::read_to_string(operator.log())?;
    assert!(!published.contains("CANARY"), "{published}");
    namespace.kubectl(&["delete", "rolebinding", "plans"])?;
    assert_fails(plugin(&namespace, "text"), "cannot get resource \"plans\"");
    Ok(())
}

#[test]
fn a_plan_cannot_be_edited_and_a_replaced_one_is_detected() -> Result<()> {
    let (namespace, _operator) = start("forged")?;
    namespace.apply_workspace(NAME, &module("22"))?;
    namespace.pending(NAME, "")?;
    let workspace = namespace.workspace(NAME)?;
    let name = workspace["status"]["plan"]["diff"]["name"]
        .as_str()
        .context("no diff")?;
    let mut forged = namespace.get("asp", name)?.context("no Plan")?;
    forged["metadata"] = json!({"name": name});
    forged["spec"]["text"] = json!("No changes.");
    assert_fails(namespace.apply(&forged.to_string()), "a Plan cannot be changed");
    namespace.kubectl(&["delete", "asp", name])?;
    assert_fails(plugin(&namespace, "text"), "was deleted");
    namespace.apply(&forged.to_string())?;
    assert_fails(plugin(&namespace, "text"), "does not match the checksum");
    namespace.request(NAME, "1")?;
    ashlar_e2e::eventually("the Plan is restored", || {
        Ok(plugin(&namespace, "text").is_ok_and(|text| text.contains("= 22")))
    })?;
    namespace.apply_workspace(NAME, &module("var.undeclared"))?;
    namespace.wait_reason(NAME, "InvalidConfiguration")?;
    assert_fails(plugin(&namespace, "text"), "has no plan for its current inputs");
    Ok(())
}

#[test]
fn history_is_pruned_and_a_failure_to_publish_does_not_block_the_plan() -> Result<()> {
    let (namespace, _operator) = start("history")?;
    let mut digests = vec![String::new()];
    for index in 0..3 {
        namespace.apply_workspace(NAME, &module(&index.to_string()))?;
        digests.push(namespace.pending(NAME, &digests[index])?);
    }
    namespace.approve(NAME, &digests[3])?;
    namespace.wait_reason(NAME, "Applied")?;
    namespace.request(NAME, "1")?;
    namespace.wait_reason(NAME, "NoChanges")?;
    let retained = namespace.kubectl(&["get", "asp", "-o=jsonpath={.items[*].spec.digest}"])?;
    assert_eq!(retained.split(' ').count(), 2);
    assert!(retained.contains(&digests[2]) && retained.contains(&digests[3]));

    let mut role = namespace.get("role", "ashlar-workspaces")?.context("no Role")?;
    role["rules"]
        .as_array_mut()
        .context("no rules")?
        .retain(|rule| rule["resources"] != json!(["plans"]));
    namespace.apply(&role.to_string())?;
    namespace.apply_workspace(NAME, &module("3"))?;
    namespace.pending(NAME, &digests[3])?;
    assert_fails(plugin(&namespace, "text"), "The diff was not published");
    Ok(())
}

#[test]
fn a_plan_of_ten_thousand_changes_is_complete() -> Result<()> {
    let (namespace, _operator) = start("large")?;
    namespace.apply_workspace(NAME, &module("sha256(count.index)\n  count = 10000"))?;
    namespace.pending(NAME, "")?;
    assert!(namespace.workspace(NAME)?["status"]["plan"]["diff"]["parts"].as_i64() > Some(1));
    assert_eq!(
        plugin(&namespace, "text")?.matches("will be created").count(),
        10_000
    );
    let changes: Value = serde_json::from_str(&plugin(&namespace, "json")?)?;
    assert_eq!(changes["resource_changes"].as_array().map(Vec::len), Some(10_000));
    Ok(())
}
