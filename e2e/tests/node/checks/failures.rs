//! What a check's container can access, and the ways in which it fails.

use anyhow::{Result, ensure};
use serde_json::{Value, json};

use super::fixture::{self, Checks, Example};
use crate::environment::{kubectl, variable};
use crate::workspace::Workspace;

const INSPECTION: &str = r#"
import json, os
assert os.getuid() != 0
for path in ["/var/run/secrets", "/run/secrets", "/ashlar-ticket"]:
    assert not os.path.exists(path), path
files = sorted(os.path.join(parent, name) for parent, _, names in os.walk("/ashlar") for name in names)
assert files == ["/ashlar/files/rego/buckets.rego", "/ashlar/plan.json"], files
for path in ["/", *files]:
    assert os.statvfs(path).f_flag & os.ST_RDONLY, path
assert json.load(open("/ashlar/plan.json"))["resource_changes"]
open(os.path.expanduser("~/cache"), "w")
"#;
const FLOOD: &str = "for _ in range(100_000): print('x' * 999)\nraise SystemExit(1)";

#[test]
#[ignore = "needs images of conftest and Checkov"]
fn long_failed_checks_block_applies_but_not_deletion() -> Result<()> {
    let _checks = Checks::install()?;
    let workspace = Workspace::named("failures");
    let inspection = run("inspection", python(INSPECTION)?)?;
    fixture::ensure_phase(&inspection, "Passed")?;
    let applied = &inspection["digest"];
    fixture::wait_until_applied(&workspace, applied)?;
    fixture::wait_for_cleanup()?;

    let flood = run("flood", python(FLOOD)?)?;
    fixture::ensure_phase(&flood, "Matched")?;
    let size = fixture::output(&flood)?.len();
    ensure!(size <= 64 * 1024, "{size} bytes were published");
    fixture::ensure_blocked(&workspace, "PolicyDenied", applied)?;
    fixture::wait_for_cleanup()?;

    let mut missing_image = python("")?;
    missing_image.rule_mut()["check"]["image"] =
        json!(format!("{}/missing:1", variable("ASHLAR_NODE_ADDRESS")?));
    let mut missing_program = python("")?;
    missing_program.rule_mut()["check"]["command"] = json!(["missing"]);
    // This tool reports success when it is stopped.
    let mut slow = python("import os, signal; signal.signal(15, lambda *_: os._exit(0)); signal.pause()")?;
    slow.rule_mut()["check"]["timeout"] = json!("30s");
    for (name, example, cause) in [
        ("missing-image", missing_image, "check.image"),
        ("missing-program", missing_program, "check.command"),
        ("crash", python("import ctypes; ctypes.string_at(0)")?, "code 139"),
        ("timeout", slow, "timed out"),
    ] {
        let result = run(name, example)?;
        fixture::ensure_phase(&result, "Inconclusive")?;
        ensure!(result["message"].to_string().contains(cause), "{result:#}");
        fixture::ensure_blocked(&workspace, "CheckInconclusive", applied)?;
    }

    let mut broken = Example::read("conftest")?;
    broken.config_map["data"]["buckets.rego"] = json!("package main\ndeny {");
    let output = fixture::output(&run("broken-policy", broken)?)?;
    ensure!(output.contains("rego_parse_error"), "{output}");
    fixture::ensure_blocked(&workspace, "PolicyDenied", applied)?;

    // The last check never passes, so the destroy depends on the example's expression.
    kubectl("delete workspace failures --timeout=3m")?;
    fixture::wait_for_cleanup()
}

/// The conftest example, with a Python script as its tool.
fn python(script: &str) -> Result<Example> {
    let mut example = Example::read("conftest")?;
    let check = &mut example.rule_mut()["check"];
    check["image"] = json!("localhost/checkov:local");
    check["command"] = json!(["/opt/conda/bin/python", "-c", script]);
    Ok(example)
}

/// Replaces the rule, and returns its first result. All rules after the inspection check the same update.
fn run(name: &str, mut example: Example) -> Result<Value> {
    example.rule_mut()["name"] = json!(name);
    example.apply()?;
    let input = if name == "inspection" { "first" } else { "second" };
    let workspace = Workspace::create("failures", &fixture::small_spec(input))?;
    fixture::wait_for_result(&workspace, &format!("conftest/{name}"), &Value::Null)
}
