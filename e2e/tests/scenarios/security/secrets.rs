//! Secrets stay out of readable objects, and ordinary settings stay readable.

use anyhow::Result;
use ashlar_e2e::eventually;
use serde_json::{Value, json};

use crate::{
    kiln::{self, NAME},
    team::assert_fails,
    workspaces::unattended::{Unattended, pot, pots, ready},
};

fn put(app: &Unattended, kind: &str, name: &str, data: &Value) -> Result<()> {
    let field = if kind == "Secret" { "stringData" } else { "data" };
    let object = json!({"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, field: data});
    app.namespace().apply(&object.to_string())
}

fn readable(app: &Unattended) -> Result<String> {
    let kinds = "workspaces.ashlar.dev,plans.ashlar.dev,runs.ashlar.dev,operations.ashlar.dev,events";
    Ok(app.namespace().kubectl(&["get", kinds, "-o", "json"])? + &app.team.operator_log()?)
}

// Guards: guarantee secrets-stay-secret
#[test]
fn an_output_that_copies_a_secret_is_withheld_unless_it_is_nonsensitive() -> Result<()> {
    let app = Unattended::start("copied", &pots("a"), json!({}))?;
    put(
        &app,
        "Secret",
        "values",
        &json!({"hidden": "CANARY-1", "shown": "open-secret", "document": r#"{"CANARY_KEY": "x", "pin": "CANARY 2"}"#}),
    )?;
    let module = r#"
variable "hidden" {}
variable "shown" {}
variable "document" {}
resource "terraform_data" "hidden" { input = var.hidden }
resource "terraform_data" "derived" { input = { text = base64encode(var.hidden) } }
resource "terraform_data" "second" { input = terraform_data.hidden.output }
resource "terraform_data" "marked" { input = var.shown }
resource "terraform_data" "unmarked" { input = nonsensitive(var.shown) }
locals { second = terraform_data.second.output }
output "copy" { value = terraform_data.hidden.output }
output "derived" { value = terraform_data.derived.output }
output "indirect" { value = "https://app:${local.second}@db" }
resource "terraform_data" "document" { input = var.document }
output "pin" { value = jsondecode(terraform_data.document.output).pin }
output "id" { value = terraform_data.hidden.id }
output "before" { value = terraform_data.unmarked.output }
output "after" { value = nonsensitive(terraform_data.marked.output) }
output "keys" {
  value     = jsondecode(var.document)
  sensitive = true
}
"#;
    app.commit(&(pots("a") + module))?;
    let outputs = json!({"configMapRef": {"name": "public"}, "secretRef": {"name": "private"}});
    let workspace =
        app.edit(json!({"variablesFrom": [{"kind": "Secret", "name": "values"}], "outputs": outputs}))?;
    assert_eq!(ready(&workspace), "Applied");
    for workspace in [workspace, app.reconcile()?] {
        let outputs = workspace["status"]["outputs"].as_array().into_iter().flatten();
        let withheld = outputs
            .filter(|output| output["withheld"] == true)
            .map(|output| output["name"].clone());
        assert_eq!(Vec::from_iter(withheld), ["copy", "derived", "indirect", "pin"]);
        let public = app.namespace().get("configmap", "public")?.unwrap_or_default()["data"].take();
        let expected = json!({"id": public["id"].as_str().unwrap_or_default(), "before": "open-secret", "after": "open-secret"});
        assert_eq!(public, expected);
    }
    assert!(app.namespace().get("secret", "private")?.unwrap_or_default()["data"]["copy"].is_string());
    let text = readable(&app)?;
    assert!(
        !text.contains("CANARY") && !text.contains("Q0FOQVJZLTE"),
        "{text}"
    );

    let public =
        || anyhow::Ok(app.namespace().get("configmap", "public")?.unwrap_or_default()["data"].take());
    let copy = r#"output "copy" { value = terraform_data.hidden.output }"#;
    app.push(&(pots("a") + &module.replace(copy, "")))?;
    let serial = app.namespace().workspace(NAME)?["status"]["state"]["serial"]
        .as_u64()
        .unwrap_or_default();
    app.edit(json!({"suspend": true}))?;
    app.operate("state restore", &(serial - 1).to_string())?;
    app.edit(json!({"suspend": false, "approval": {"policy": "Manual"}}))?;
    assert!(!public()?.to_string().contains("CANARY"));
    app.push(
        &(pots("a")
            + &module.replace(
                copy,
                r#"output "copy" { value = nonsensitive(terraform_data.hidden.output) }"#,
            )),
    )?;
    eventually("the output is published", || Ok(public()?["copy"] == "CANARY-1"))?;
    Ok(())
}

#[test]
fn a_failed_apply_publishes_no_secret_that_a_provider_returns() -> Result<()> {
    let app = Unattended::start("echoed", &pots("a"), json!({}))?;
    put(&app, "Secret", "values", &json!({"v": "CANARY-1"}))?;
    let module = r#"
variable "v" {}
provider "kiln" { region = var.v }
resource "terraform_data" "late" { input = [for id in split(",", kiln_pot.b.id) : "pg://app:${var.v}@${id}"] }
resource "terraform_data" "last" { input = [terraform_data.late.id, kiln_pot.b.id] }
output "echo" { value = kiln_pot.b.region }
output "late" { value = terraform_data.late.output }
output "id" { value = kiln_pot.b.id }
"#;
    app.commit(&(pots("b") + &pot("c", "glaze = terraform_data.last.id") + module))?;
    let fault = json!([{"op": "create", "type": "kiln_pot", "key": "c", "summary": "Refused"}]);
    app.namespace().world.faults(&fault)?;
    let spec = json!({
        "variablesFrom": [{"kind": "Secret", "name": "values"}],
        "outputs": {"configMapRef": {"name": "public"}},
        "retryInterval": "1h",
    });
    app.namespace().patch(NAME, &json!({"spec": spec}))?;
    app.namespace().wait_reason(NAME, "ApplyFailed")?;
    let public =
        || anyhow::Ok(app.namespace().get("configmap", "public")?.unwrap_or_default()["data"].take());
    eventually("the outputs are published", || Ok(public()?["id"].is_string()))?;
    assert_eq!(public()?, json!({"id": "pot-b-1"}));

    // This apply configures no provider.
    let again = format!("{module}output \"again\" {{ value = kiln_pot.b.region }}\n");
    assert_eq!(ready(&app.push(&(pots("b") + &again))?), "Applied");
    assert_eq!(public()?, json!({"id": "pot-b-1"}));

    // No object of the restored state shows that the output is secret.
    let serial = app.namespace().workspace(NAME)?["status"]["state"]["serial"].take();
    app.push(&(pots("b") + module))?;
    app.edit(json!({"approval": {"policy": "Manual"}}))?;
    app.team
        .user("admin")
        .plugin(&format!("state restore {NAME} {serial}"))?;
    app.settled(|status| status["plan"]["kind"] == "Operation")?;
    app.decide("bob", "approve")?;
    app.settled(|status| status["plan"]["kind"] != "Operation")?;
    assert_eq!(public()?, json!({"id": "pot-b-1"}));
    assert!(!readable(&app)?.contains("CANARY"));
    Ok(())
}

#[test]
fn a_withheld_output_stays_secret_in_the_workspaces_that_read_it() -> Result<()> {
    let app = Unattended::start("passed", &pots("a"), json!({}))?;
    put(&app, "Secret", "values", &json!({"v": "CANARY-1"}))?;
    let module = r#"
variable "v" {}
resource "terraform_data" "copy" { input = var.v }
output "login" { value = { host = "db.test", stage = "production", password = terraform_data.copy.output } }
"#;
    app.commit(&(pots("a") + module))?;
    app.edit(json!({"variablesFrom": [{"kind": "Secret", "name": "values"}]}))?;
    let reference = json!({"name": "login", "valueFrom": {"outputRef": {"name": NAME, "output": "login"}}});
    let remote = r#"
data "terraform_remote_state" "pots" {
  backend = "kubernetes"
  config  = { secret_suffix = "pots" }
}
locals { login = data.terraform_remote_state.pots.outputs.login }"#;
    for (name, source, variables) in [
        (
            "variable",
            "variable \"login\" {}\nlocals { login = var.login }",
            json!([reference]),
        ),
        ("remote", remote, json!([])),
    ] {
        let module = format!(
            r#"{source}
resource "terraform_data" "user" {{ input = local.login.password }}
output "header" {{ value = "Bearer ${{local.login.password}}" }}
output "site" {{ value = "https://${{local.login.host}}/${{local.login.stage}}" }}"#
        );
        let spec = json!({"variables": variables, "approval": {"policy": "Auto"}});
        let mut consumer: Value = serde_json::from_str(&kiln::workspace(app.namespace(), &module, spec))?;
        consumer["metadata"]["name"] = json!(name);
        app.namespace().apply(&consumer.to_string())?;
        let outputs = app.namespace().wait_reason(name, "Applied")?["status"]["outputs"].take();
        assert_eq!(
            [&outputs[0]["withheld"], &outputs[1]["value"]],
            [&json!(true), &json!("\"https://db.test/production\"")],
            "{name}"
        );
    }
    let text = readable(&app)?;
    assert!(!text.contains("CANARY"), "{text}");
    Ok(())
}

// Guards: guarantee secrets-stay-secret
#[test]
fn parts_of_secrets_are_redacted_from_provider_errors() -> Result<()> {
    let app = Unattended::start("parts", &pots("a"), json!({}))?;
    let data = json!({
        "v": r#"{"phrase": "CANARY-1"}"#,
        "URL": "postgres://app:CANARY%2D2@db/shop",
        "file": r#"{"user": "app", "password": "CANARY-3"}"#,
    });
    put(&app, "Secret", "values", &data)?;
    let detail = "Tried CANARY-1, CANARY-2 and CANARY-3 as app.";
    app.namespace()
        .world
        .faults(&json!([{"op": "read", "summary": "Refused", "detail": detail}]))?;
    app.commit(
        &(pots("a b") + "variable \"v\" {}\nprovider \"kiln\" { region = jsondecode(var.v).phrase }\n"),
    )?;
    let from = |key: &str| json!({"secretKeyRef": {"name": "values", "key": key}});
    let mut env = app.namespace().workspace(NAME)?["spec"]["env"].take();
    env.as_array_mut()
        .into_iter()
        .for_each(|env| env.push(json!({"name": "DATABASE", "valueFrom": from("URL")})));
    let spec = json!({
        "variables": [{"name": "v", "valueFrom": from("v")}],
        "credentialFiles": [{"name": "login", "valueFrom": from("file")}],
        "env": env,
    });
    app.namespace().patch(NAME, &json!({"spec": spec}))?;
    let failed = app.namespace().wait_reason(NAME, "PlanFailed")?;
    let message = ashlar_e2e::message(&failed, "Ready");
    assert!(
        message.contains("Tried (sensitive value), (sensitive value) and (sensitive value) as app."),
        "{message}"
    );
    // The status of a failed Operation quotes the provider too.
    assert_fails(app.operate("import", "kiln_pot.b pot-a-1"), "Refused");
    assert!(!readable(&app)?.contains("CANARY"));
    Ok(())
}

#[test]
fn a_setting_that_occurs_in_a_value_does_not_block_a_rule() -> Result<()> {
    let app = Unattended::start("settings", &pots("a"), json!({}))?;
    put(&app, "ConfigMap", "settings", &json!({"region": "north"}))?;
    let expression = "change.after != null && change.after.glaze == 'gold'";
    app.team.set_policy(
        json!({"rules": [{"name": "gold", "effect": "Deny", "changes": {}, "expression": expression}]}),
    )?;
    let mut env = app.namespace().workspace(NAME)?["spec"]["env"].take();
    env.as_array_mut().into_iter().for_each(|env| {
        env.push(json!({"name": "REGION", "valueFrom": {"configMapKeyRef": {"name": "settings", "key": "region"}}}));
        env.push(json!({"name": "AUTH_MODE", "value": "oidc"}));
    });
    app.commit(&(pots("a") + &pot("b", r#"glaze = "north-blue""#) + &pot("c", r#"glaze = "oidc-green""#)))?;
    assert_eq!(ready(&app.edit(json!({"env": env}))?), "Applied");
    assert!(
        app.team
            .user("bob")
            .plugin(&format!("plan {NAME}"))?
            .contains("north-blue")
    );
    Ok(())
}

#[test]
fn a_secret_in_a_store_block_is_hidden_before_and_after_its_rotation() -> Result<()> {
    let app = Unattended::start("stored", &pots("a"), json!({}))?;
    put(&app, "Secret", "first", &json!({"v": "CANARY-1"}))?;
    put(&app, "Secret", "second", &json!({"v": "CANARY-2"}))?;
    let module = r#"
variable "v" { ephemeral = true }
resource "terraform_data" "marked" {
  store {
    input     = "${var.v}-marked"
    sensitive = true
  }
}
resource "terraform_data" "plain" {
  store { input = { text = "${var.v}-plain" } }
}
resource "terraform_data" "copy" { input = terraform_data.marked.store.sensitive_output }
output "copy" { value = terraform_data.copy.output }
output "plain" { value = terraform_data.plain.store.output.text }
"#;
    app.commit(&(pots("a") + module))?;
    for secret in ["first", "second"] {
        let workspace = app.edit(json!({"variablesFrom": [{"kind": "Secret", "name": secret}]}))?;
        assert_eq!(ready(&workspace), "Applied");
        let outputs = &workspace["status"]["outputs"];
        assert!(
            outputs[0]["withheld"] == true && outputs[1]["withheld"] == true,
            "{outputs}"
        );
        let text = readable(&app)?;
        assert!(!text.contains("CANARY"), "{text}");
    }
    Ok(())
}

#[test]
fn a_short_secret_is_masked_in_a_store_block_as_in_an_input() -> Result<()> {
    let module = |value: &str| {
        let input = format!("input = sensitive(\"{value}\")");
        pots("a")
            + &format!("resource \"terraform_data\" \"direct\" {{ {input} }}\n")
            + &format!("resource \"terraform_data\" \"stored\" {{\nstore {{ {input} }}\n}}\n")
    };
    let app = Unattended::start("stored-short", &module("q~1"), json!({}))?;
    for module in [module("q~2"), pots("a")] {
        app.push(&module)?;
        let plan = app.team.user("bob").plugin(&format!("plan {NAME}"))?;
        assert!(plan.contains("terraform_data.stored"), "{plan}");
        assert!(!plan.contains("q~") && !readable(&app)?.contains("q~"), "{plan}");
    }
    Ok(())
}
