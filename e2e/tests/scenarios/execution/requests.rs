//! The work that a check or a plan causes and waits for. `cargo xtask bench fleet` counts the requests.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, eventually};
use serde_json::json;

use crate::kiln::{self, NAME};

const MODULE: &str = r#"resource "kiln_pot" "a" { name = "a" }"#;

fn check(namespace: &Namespace, token: &str) -> Result<()> {
    namespace.request(NAME, token)?;
    namespace.wait(NAME, "the check is complete", |workspace| {
        (workspace["status"]["lastHandledReconcileAt"] == token).then_some(())
    })
}

#[test]
fn a_check_takes_the_lock_only_if_it_finds_changes() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "check")?;
    let _operator = Operator::start(&namespace, &[])?;
    namespace.apply(&kiln::workspace(
        &namespace,
        MODULE,
        json!({"outputs": {"secretRef": {"name": "out"}}}),
    ))?;
    namespace.approve(NAME, &namespace.pending(NAME, "")?)?;
    namespace.wait_reason(NAME, "Applied")?;
    let versions = || {
        let output = "--output=jsonpath={.items[*].metadata.resourceVersion}";
        anyhow::Ok([
            namespace.kubectl(&["get", "leases", "--selector=tfstate", output])?,
            namespace.kubectl(&["get", "secrets", output])?,
        ])
    };
    let before = versions()?;
    check(&namespace, "1")?;
    assert_eq!(versions()?, before);

    namespace.world.break_pot("pot-a-1")?;
    check(&namespace, "2")?;
    namespace.pending(NAME, "")?;
    assert_ne!(versions()?[0], before[0]);
    Ok(())
}

#[test]
fn a_check_reads_each_object_once_and_a_restart_reads_none() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "reads")?;
    let operator = Operator::start(&namespace, &[])?;
    namespace.apply(&kiln::workspace(&namespace, MODULE, json!({})))?;
    let created = namespace.pending(NAME, "")?;
    namespace.approve(NAME, &created)?;
    namespace.wait_reason(NAME, "Applied")?;
    let reads = || namespace.world.count("start", "read", "a");
    let before = reads()?;

    let _operator = operator.restart(&namespace, &[])?;
    // The new process has reconciled the existing Workspace by the time that it has planned a later one.
    let module = json!({"source": {"inline": {"files": {"main.tf": r#"resource "terraform_data" "a" {}"#}}}});
    namespace.apply_workspace("later", &module)?;
    namespace.pending("later", "")?;
    assert_eq!(reads()?, before);

    let mut pot = namespace.world.pot("pot-a-1")?;
    pot["attributes"]["glaze"] = json!("red");
    namespace.world.put_pot("pot-a-1", &pot)?;
    check(&namespace, "1")?;
    namespace.pending(NAME, &created)?;
    namespace.wait_for(NAME, "Drifted", "True")?;
    assert_eq!(reads()?, before + 1);
    Ok(())
}

#[test]
fn a_plan_does_not_queue_behind_an_apply() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "lanes")?;
    let operator = Operator::start(&namespace, &["--concurrency-plan=1", "--concurrency-apply=1"])?;
    let slow = r#"resource "kiln_pot" "a" {
      name     = "a"
      delay_ms = 600000
    }"#;
    namespace.apply(&kiln::workspace(
        &namespace,
        slow,
        json!({"approval": {"policy": "Auto"}}),
    ))?;
    eventually("the create has started", || {
        Ok(namespace.world.count("start", "create", "a")? == 1)
    })?;
    let module = json!({"source": {"inline": {"files": {"main.tf": r#"resource "terraform_data" "a" {}"#}}}});
    namespace.apply_workspace("quick", &module)?;
    namespace.pending("quick", "")?;
    assert_eq!(namespace.world.count("finish", "create", "a")?, 0);
    operator.kill()
}

#[test]
fn a_plan_without_the_lock_that_ends_with_its_process_is_a_failure() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "marker")?;
    let operator = Operator::start(&namespace, &[])?;
    namespace.world.block("read_data", "a")?;
    namespace.apply(&kiln::workspace(
        &namespace,
        r#"data "kiln_pot" "a" { name = "a" }"#,
        json!({"retryInterval": "1h"}),
    ))?;
    namespace.world.wait_blocked("read_data", "a")?;
    let _operator = operator.restart_container(&namespace, &[])?;
    assert_eq!(namespace.wait_reason(NAME, "RunLost")?["status"]["failures"], 1);
    Ok(())
}
