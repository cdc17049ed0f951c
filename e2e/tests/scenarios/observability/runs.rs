//! Run objects and `kubectl ashlar logs`.

use anyhow::Result;
use serde_json::json;

use crate::{
    kiln::{self, NAME},
    team::Team,
};

#[test]
fn logs_follow_an_apply_to_its_end() -> Result<()> {
    let team = Team::new("follow", &[])?;
    let module = "resource \"kiln_pot\" \"slow\" {\n  name = \"slow\"\n  delay_ms = 6000\n}";
    team.namespace
        .apply(&kiln::workspace(&team.namespace, module, json!({})))?;
    let digest = team.namespace.pending(NAME, "")?;
    team.namespace.approve(NAME, &digest)?;
    let log = team.user("viewer").plugin(&format!("logs -f {NAME}"))?;
    let lines: Vec<_> = log.lines().collect();
    assert!(
        lines[0].ends_with("kiln_pot.slow: Creation started") && lines[1].contains("Creation complete after"),
        "{log}"
    );
    assert_eq!(
        lines[2..],
        ["Succeeded. Apply complete: 1 added, 0 changed, 0 destroyed."]
    );

    let records = || team.namespace.kubectl(&["get", "runs,plans", "-o=name"]);
    let before = records()?;
    team.user("author").plugin(&format!("reconcile {NAME}"))?;
    team.namespace.wait_reason(NAME, "NoChanges")?;
    assert_eq!((before.lines().count(), records()?), (3, before));
    Ok(())
}

// Guards: guarantee secrets-stay-secret
#[test]
fn secrets_reach_no_record() -> Result<()> {
    let team = Team::new("canary", &["allowLocalExec=true"])?;
    let namespace = &team.namespace;
    namespace.kubectl(&[
        "create",
        "secret",
        "generic",
        "s",
        "--from-literal=var=CANARY-var",
        "--from-literal=env=CANARY-env",
    ])?;
    let module = r#"
        variable "var" {}
        resource "terraform_data" "nested" { input = { a = [{ b = var.var }], copy = nonsensitive(var.var) } }
        resource "terraform_data" "script" {
          provisioner "local-exec" { command = "echo said $OTHER ${terraform_data.nested.output.copy}" }
        }
        resource "kiln_pot" "pot" {
          name  = "pot"
          glaze = terraform_data.nested.output.copy
        }
    "#;
    let rule = json!({"name": "peek", "effect": "Warn", "changes": {"types": ["terraform_data"]},
                      "expression": "{'a': 1}[change.after.input.copy] == 1"});
    team.set_policy(json!({"rules": [rule]}))?;
    let spec = json!({
        "variablesFrom": [{"kind": "Secret", "name": "s"}],
        "env": [
            {"name": "KILN_DIR", "value": namespace.world.path()},
            {"name": "OTHER", "valueFrom": {"secretKeyRef": {"name": "s", "key": "env"}}},
        ],
    });
    namespace.world.faults(&json!([{"op": "create", "type": "kiln_pot", "summary": "Bad CANARY-env", "detail": "Got CANARY-var\u{1b}."}]))?;
    namespace.apply(&kiln::workspace(namespace, module, spec))?;
    let digest = namespace.pending(NAME, "")?;
    namespace.approve(NAME, &digest)?;
    namespace.wait_for(NAME, "Applied", "False")?;
    let run = team.applies()?.remove(0);
    assert_eq!(
        [&run["status"]["outcome"], &run["status"]["reason"]],
        ["Failed", "ApplyFailed"]
    );
    namespace.pending(NAME, &digest)?;

    let name = run["metadata"]["name"].as_str().unwrap_or_default();
    let log = team.user("viewer").plugin(&format!("logs {NAME} --run {name}"))?;
    assert!(
        log.contains("Error: Bad (sensitive value)") && log.contains("Got (sensitive value)\\u001b."),
        "{log}"
    );
    assert!(
        log.contains("(local-exec): said (sensitive value) (sensitive value)"),
        "{log}"
    );
    let published = namespace.kubectl(&["get", "asw,asp,asr,events", "-o=yaml"])? + &team.operator_log()?;
    assert!(
        published.contains("a map lacks a computed key") && !published.contains("CANARY"),
        "{published}"
    );
    Ok(())
}
