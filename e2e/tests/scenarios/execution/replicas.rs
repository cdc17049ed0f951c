//! Multiple replicas and shards. Each run is executed exactly once.

use std::{collections::BTreeSet, thread::sleep, time::Duration};

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, eventually};
use serde_json::{Value, json};

use crate::kiln;

const FLEET: usize = 16;
const MODULE: &str = r#"
resource "kiln_pot" "many" {
  count = 5
  name  = "many-${count.index}"
}
"#;

#[test]
fn two_replicas_apply_a_plan_once() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "replicas")?;
    let _one = Operator::start(&namespace, &["--replica-id", "one"])?;
    let _two = Operator::start(&namespace, &["--replica-id", "two"])?;
    let spec = json!({"approval": {"policy": "Auto"}, "interval": "30s"});
    namespace.apply(&kiln::workspace(&namespace, MODULE, spec))?;
    namespace.wait_for(kiln::NAME, "Ready", "True")?;
    // Requested plans create no duplicates while both replicas are running.
    for round in ["1", "2", "3"] {
        namespace.request(kiln::NAME, round)?;
        namespace.wait(kiln::NAME, "the requested plan has finished", |workspace| {
            let status = &workspace["status"];
            let done = status["lastHandledReconcileAt"] == round && status["plan"]["standing"] == "Empty";
            done.then_some(())
        })?;
    }
    assert_eq!(namespace.world.count("start", "create", "")?, 5);
    assert_eq!(namespace.world.pots()?.len(), 5);
    let events: Value = serde_json::from_str(&namespace.kubectl(&["get", "events", "-o", "json"])?)?;
    let applied = events["items"].as_array().into_iter().flatten();
    let applied: Vec<&Value> = applied.filter(|event| event["reason"] == "Applied").collect();
    assert_eq!(applied.len(), 1, "{applied:#?}");
    let leases = namespace.kubectl(&["get", "leases", "-o", "name"])?;
    assert_eq!(leases.matches("ashlar-replica-").count(), 2, "{leases}");
    Ok(())
}

#[test]
fn replicas_do_not_overwrite_each_others_status() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "quiet")?;
    let _one = Operator::start(&namespace, &["--replica-id", "one", "--allow-local-exec"])?;
    let _two = Operator::start(&namespace, &["--replica-id", "two", "--allow-local-exec"])?;
    // Longer than a replica remembers a lock.
    let is_quiet = || {
        let before = namespace.workspace(kiln::NAME)?;
        sleep(Duration::from_secs(7));
        Ok(before == namespace.workspace(kiln::NAME)?)
    };
    let module = r#"
resource "terraform_data" "slow" {
  provisioner "local-exec" { command = "cd $KILN_DIR; touch started; until test -e finish; do sleep 1; done" }
}
"#;
    namespace.apply(&kiln::workspace(
        &namespace,
        module,
        json!({"approval": {"policy": "Auto"}}),
    ))?;
    eventually("the apply runs", || {
        Ok(namespace.world.path().join("started").exists())
    })?;
    // One replica now sees a running apply, the other a suspended Workspace.
    namespace.patch(kiln::NAME, &json!({"spec": {"suspend": true}}))?;
    eventually("nothing is written during the apply", is_quiet)?;
    namespace.wait_reason(kiln::NAME, "Applying")?;

    std::fs::write(namespace.world.path().join("finish"), "")?;
    namespace.wait_for(kiln::NAME, "Ready", "True")?;
    namespace.patch(kiln::NAME, &json!({"spec": {"suspend": false}}))?;
    eventually("nothing is written to the idle Workspace", is_quiet)?;
    assert_eq!(
        namespace.wait_for(kiln::NAME, "Ready", "True")?["status"]["lock"],
        Value::Null
    );
    Ok(())
}

/// The Workspaces that an operator has planned.
fn planned(operator: &Operator) -> Result<BTreeSet<usize>> {
    let log = std::fs::read_to_string(operator.log())?;
    let is_planned = |index: &usize| {
        log.lines()
            .any(|line| line.contains("decision=Plan") && line.contains(&format!("w{index}x")))
    };
    Ok((0..FLEET).filter(is_planned).collect())
}

#[test]
fn replicas_divide_workspaces_and_take_over_after_a_crash() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "divide")?;
    let one = Operator::start(&namespace, &["--replica-id", "one"])?;
    let two = Operator::start(&namespace, &["--replica-id", "two"])?;
    for operator in [&one, &two] {
        eventually("the replicas have discovered each other", || {
            Ok(std::fs::read_to_string(operator.log())?.contains("one,two"))
        })?;
    }
    let manifests = (0..FLEET).map(|index| {
        let spec = json!({"source": {"inline": {"files": {"main.tf": "output \"a\" { value = 1 }"}}}});
        json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": format!("w{index}x")}, "spec": spec})
    });
    namespace.apply_all(manifests)?;
    namespace.kubectl(&[
        "wait",
        "workspaces",
        "--all",
        "--for=condition=AwaitingApproval",
        "--timeout=3m",
    ])?;
    let (first, second) = (planned(&one)?, planned(&two)?);
    assert!(
        first.is_disjoint(&second) && first.len() + second.len() == FLEET,
        "{first:?} {second:?}"
    );

    two.kill()?;
    for index in second {
        let name = format!("w{index}x");
        namespace.approve(&name, &namespace.pending(&name, "")?)?;
        namespace.wait_reason(&name, "Applied")?;
    }
    Ok(())
}

#[test]
fn a_shard_manages_only_its_own_workspaces() -> Result<()> {
    let namespace = Namespace::with_values(
        &Bench::open()?,
        "shard",
        &["watchLabelSelector=shard=a".to_owned()],
    )?;
    let _operator = Operator::start(&namespace, &[])?;
    for name in ["other", "own"] {
        namespace.apply_workspace(name, &json!({"source": {"inline": {"files": {"main.tf": ""}}}}))?;
    }
    namespace.kubectl(&["label", "workspace", "own", "shard=a"])?;
    namespace.wait_for("own", "Ready", "True")?;
    assert_eq!(
        namespace.workspace("other")?["metadata"]["finalizers"],
        Value::Null
    );
    Ok(())
}
