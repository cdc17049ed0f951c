//! The plan and the variables that a check receives, and the secrets that it must not receive or publish.

use std::fs;

use anyhow::Result;
use ashlar_e2e::Namespace;
use serde_json::{Value, json};

use super::fixture::{Fixture, SCAN, list, source};
use crate::{kiln, team::APP};

const MODULE: &str = r#"
variable "password" {}
variable "glaze" {}
variable "preset" {
  default   = "canary-in-a-default"
  sensitive = true
}
provider "kiln" { token = "canary-in-a-provider" }
resource "kiln_pot" "pot" {
  name   = "pot"
  glaze  = var.glaze
  secret = "canary-in-a-constant"
}
resource "terraform_data" "copy" { input = [var.password, var.preset] }
"#;

// Guards: guarantee secrets-stay-secret
#[test]
fn no_secret_reaches_the_file_or_the_output() -> Result<()> {
    check_canaries(&Fixture::new("canary", &[])?)
}

#[test]
fn a_plan_from_a_job_is_masked_and_checked() -> Result<()> {
    check_canaries(&Fixture::new("job-check", &["jobs.mode=default"])?)
}

fn check_canaries(fixture: &Fixture) -> Result<()> {
    let namespace = &fixture.namespace;
    create_secret(
        namespace,
        "tenant",
        json!({"password": "canary-in-a-variable", "token": "canary-in-the-environment"}),
    )?;
    create_secret(
        namespace.checks()?,
        "login",
        json!({"API_KEY": "canary-of-the-tool"}),
    )?;
    create_secret(namespace.checks()?, "licence", json!({"key": "canary-in-a-file"}))?;
    let check = json!({
        "envFrom": [{"secretRef": {"name": "login"}}],
        "filesFrom": [{"secretRef": {"name": "licence"}}],
        "acceptMaskedValues": true,
    });
    let script = "env | tee $0.env; cat /ashlar/files/licence/key /ashlar/plan.json";
    let operator = fixture.start(&[fixture.rule(APP, "Deny", script, check)])?;
    let secret = |name: &str, key: &str| json!({"name": name, "valueFrom": {"secretKeyRef": {"name": "tenant", "key": key}}});
    let spec = |glaze: &str| {
        json!({
            "source": source(&format!("{}{MODULE}", kiln::PROVIDERS)),
            "variables": [secret("password", "password"), {"name": "glaze", "value": glaze}],
            "env": [secret("KILN_TOKEN", "token"), {"name": "KILN_DIR", "value": namespace.world.path()}],
        })
    };
    let inspect = |section: &str| -> Result<()> {
        let output = fixture.output(&fixture.wait(APP, "Passed", "Applied")?)?;
        assert!(
            output.contains("API_KEY=") && output.contains("planned_values"),
            "{output}"
        );
        let plan: Value = serde_json::from_slice(&fs::read(fixture.file(APP, "json"))?)?;
        for section in ["configuration", section] {
            assert!(
                plan[section].to_string().contains("kiln_pot.pot"),
                "{section}: {plan:#}"
            );
        }
        let status = namespace.workspace(APP)?["status"].to_string();
        let events = json!(list(namespace, "api/v1", "events")?).to_string();
        for text in [
            plan.to_string(),
            output,
            status,
            events,
            fs::read_to_string(operator.log())?,
        ] {
            assert!(
                !text.contains("canary-in") && !text.contains("canary-of"),
                "{text}"
            );
        }
        let environment = fs::read_to_string(fixture.file(APP, "env"))?;
        assert!(
            environment.contains("canary-of-the-tool") && !environment.contains("KILN"),
            "{environment}"
        );
        Ok(())
    };
    fixture.pause(APP)?;
    fixture.create(APP, "1", spec("red"))?;
    fixture.wait_starts(APP, 1)?;
    let pod = fixture.attempts("pods")?.remove(0).to_string();
    assert!(
        !pod.contains("serviceAccountToken") && !pod.contains("canary-of"),
        "{pod}"
    );
    fixture.resume(APP)?;
    inspect("planned_values")?;

    namespace.patch(APP, &json!({"spec": spec("blue")}))?;
    fixture.wait_starts(APP, 2)?;
    inspect("prior_state")
}

fn create_secret(namespace: &Namespace, name: &str, data: Value) -> Result<()> {
    let secret = json!({"metadata": {"name": name}, "stringData": data});
    namespace
        .api()
        .post(&format!("/api/v1/namespaces/{}/secrets", namespace.name), &secret)
}

#[test]
fn a_plan_of_fifty_megabytes_is_checked() -> Result<()> {
    // The hashes keep the compressed plan larger than one Secret.
    let module = r#"
resource "terraform_data" "large" {
  count = 200
  input = join("", [for i in range(100) : format("%1300s", sha512("${count.index}/${i}"))])
}
resource "terraform_data" "last" { input = join("-", ["public", "read"]) }
"#;
    let fixture = Fixture::new("large", &["evaluation.maxSeconds=300"])?;
    let _operator = fixture.start(&[fixture.rule(APP, "Deny", SCAN, json!({}))])?;
    fixture.create(APP, "1", json!({"source": source(module)}))?;
    fixture.wait_starts(APP, 1)?;
    fixture.wait_held(APP, "Matched", "PolicyDenied")?;
    let file = fs::read(fixture.file(APP, "json"))?;
    assert!(file.len() > 50_000_000, "{}", file.len());
    let plan: Value = serde_json::from_slice(&file)?;
    assert_eq!(plan["resource_changes"].as_array().map(Vec::len), Some(201));
    Ok(())
}
