//! Crashes and shutdowns during an apply. After a crash, the next operator takes over the lock and reports the uncertain
//! changes. It never repeats them automatically.

use std::{process::ExitStatus, time::Duration};

use anyhow::{Result, anyhow};
use ashlar_e2e::{Bench, Namespace, Operator, condition, eventually, reason};
use serde_json::json;

use crate::{events::wait_event, kiln};

const MODULE: &str = r#"
resource "kiln_pot" "base" {
  name = "base"
}
resource "kiln_pot" "slow" {
  name  = "slow"
  glaze = kiln_pot.base.id
}
resource "kiln_pot" "after" {
  name  = "after"
  glaze = kiln_pot.slow.id
}
"#;

/// A delay for `KILN_SLOW` that outlasts the scenario. Unlike a blocked call, a delayed call creates no object.
const FOREVER_MS: &str = "3600000";

/// Waits until the provider has been asked to create the slow pot.
fn wait_for_slow_create(namespace: &Namespace) -> Result<()> {
    eventually("the provider starts to create kiln_pot.slow", || {
        Ok(namespace.world.count("start", "create", "slow")? > 0)
    })
}

// Guards: guarantee ordinary-work-needs-no-approval, guarantee the-workspace-converges
#[test]
fn a_killed_operators_run_is_recovered_without_duplicates() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "crash")?;
    let world = &namespace.world;
    let operator = Operator::start(&namespace, &[])?;
    let spec = |slow: &str| {
        json!({
            "approval": {"policy": "Auto"},
            "env": [
                {"name": "KILN_DIR", "value": world.path()},
                {"name": "KILN_SLOW", "value": format!("{slow}:create kiln_pot slow")},
            ],
        })
    };
    namespace.apply(&kiln::workspace(&namespace, MODULE, spec(FOREVER_MS)))?;
    wait_for_slow_create(&namespace)?;
    operator.kill()?;
    // The remote system created the object, but the operator never received the response.
    world.put_pot(
        "pot-slow-0",
        &json!({"id": "pot-slow-0", "type": "kiln_pot", "name": "slow", "attributes": {}}),
    )?;

    let address = ashlar_testkit::ports::reserve()?.to_string();
    let _second = Operator::start_after_crash(&namespace, &["--metrics-address", &address])?;
    let workspace = namespace.wait(kiln::NAME, "the uncertain change is reported", |workspace| {
        (reason(workspace, "Ready").as_deref() == Some("UncertainChanges")).then(|| workspace.clone())
    })?;
    let uncertain = json!([{"address": "kiln_pot.slow", "action": "create"}]);
    assert_eq!(workspace["status"]["run"]["uncertain"], uncertain);
    assert_eq!(condition(&workspace, "Ready").as_deref(), Some("False"));
    assert_eq!(condition(&workspace, "Applied").as_deref(), Some("False"));
    assert_eq!(workspace["status"]["failures"], 1);
    eventually("the metrics report the takeover and the uncertain change", || {
        let metrics = ashlar_e2e::scrape(&address)?;
        let is_uncertain =
            |line: &str| line.starts_with("ashlar_uncertain_resources{") && line.ends_with(" 1");
        Ok(metrics.contains("\nashlar_lock_takeovers_total 1\n") && metrics.lines().any(is_uncertain))
    })?;
    wait_event(&namespace, "type=Warning", "The previous apply was lost")?;
    // The state contains the resource that the first operator created. The provider exited with that operator.
    assert_eq!(workspace["status"]["state"]["resourceCount"], 1);
    assert_eq!(world.count("finish", "create", "slow")?, 0);
    assert_eq!(world.count("start", "create", "")?, 2);
    assert_eq!(world.pots()?, ["pot-base-1", "pot-slow-0"]);

    // The user deletes the untracked object and acknowledges the uncertain change. Reconciliation resumes.
    world.break_pot("pot-slow-0")?;
    namespace.apply(&kiln::workspace(&namespace, MODULE, spec("0")))?;
    namespace.patch(
        kiln::NAME,
        &json!({"metadata": {"annotations": {"ashlar.dev/settled": "kiln_pot.slow"}}}),
    )?;
    let workspace = namespace.wait_for(kiln::NAME, "Ready", "True")?;
    assert_eq!(workspace["status"]["run"], serde_json::Value::Null);
    assert_eq!(world.pots()?, ["pot-after-1", "pot-base-1", "pot-slow-1"]);
    let transitions = "jsonpath={.spec.leaseTransitions}";
    let lease = ["get", "lease", "lock-tfstate-default-pots", "-o", transitions];
    assert!(
        namespace.kubectl(&lease)?.parse::<u64>()? > 2,
        "leaseTransitions must count every acquisition"
    );
    Ok(())
}

#[test]
fn deleting_a_workspace_after_a_crash_retains_its_state_and_uncertain_changes() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "left")?;
    let world = &namespace.world;
    let operator = Operator::start(&namespace, &[])?;
    let spec = |slow: &str| {
        json!({
            "approval": {"policy": "Auto"},
            "deletionPolicy": "Retain",
            "env": [
                {"name": "KILN_DIR", "value": world.path()},
                {"name": "KILN_SLOW", "value": format!("{slow}:create kiln_pot slow")},
            ],
        })
    };
    namespace.apply(&kiln::workspace(&namespace, MODULE, spec(FOREVER_MS)))?;
    wait_for_slow_create(&namespace)?;
    operator.kill()?;
    // Foreground deletion removes the Workspace's dependents before the Workspace.
    let delete = [
        "delete",
        "workspaces.ashlar.dev",
        kiln::NAME,
        "--cascade=foreground",
        "--wait=false",
    ];
    namespace.kubectl(&delete)?;
    let _second = Operator::start_after_crash(&namespace, &[])?;
    namespace.wait_gone(kiln::NAME)?;

    // An annotation on the state Secret lists the uncertain changes.
    let note = "jsonpath={.metadata.annotations.ashlar\\.dev/uncertain-changes}";
    let note = namespace.kubectl(&["get", "secret", "tfstate-default-pots", "-o", note])?;
    assert_eq!(note, "kiln_pot.slow (create)");
    let state = "go-template={{.data.tfstate | base64decode}}";
    assert!(
        !namespace
            .kubectl(&["get", "secret", "tfstate-default-pots", "-o", state])?
            .is_empty()
    );
    // A Workspace that adopts the state reports them too.
    namespace.apply(&kiln::workspace(&namespace, MODULE, spec("0")))?;
    let workspace = namespace.wait(
        kiln::NAME,
        "the uncertain change is reported again",
        |workspace| {
            (reason(workspace, "Ready").as_deref() == Some("UncertainChanges")).then(|| workspace.clone())
        },
    )?;
    let uncertain = json!([{"address": "kiln_pot.slow", "action": "create"}]);
    assert_eq!(workspace["status"]["run"]["uncertain"], uncertain);
    assert_eq!(workspace["status"]["state"]["resourceCount"], 1);
    assert_eq!(world.pots()?, ["pot-base-1"]);
    Ok(())
}

#[test]
fn a_shutdown_finishes_running_calls_in_the_pods_grace_period_and_reports_each_result() -> Result<()> {
    const SCRIPT: &str = r#"
resource "terraform_data" "slow" {
  provisioner "local-exec" { command = "cd $DIR; touch started; until test -e finish; do sleep 0.2; done" }
}
resource "terraform_data" "after" { input = terraform_data.slow.id }
"#;
    let namespace = Namespace::new(&Bench::open()?, "grace")?;
    let world = &namespace.world;
    // Outside a shutdown, this would kill providers after a second.
    let operator = Operator::start(&namespace, &["--provider-grace=1", "--allow-local-exec"])?;
    world.block("create", "slow")?;
    let auto = json!({"approval": {"policy": "Auto"}});
    namespace.apply(&kiln::workspace(&namespace, MODULE, auto))?;
    let script = json!({
        "source": {"inline": {"files": {"main.tf": SCRIPT}}},
        "approval": {"policy": "Auto"},
        "env": [{"name": "DIR", "value": world.path()}],
    });
    namespace.apply_workspace("script", &script)?;
    world.wait_blocked("create", "slow")?;
    eventually("the script runs", || Ok(world.path().join("started").exists()))?;

    let wait_interrupted = |name: &str| -> Result<()> {
        let status = namespace.wait_for(name, "Applied", "False")?["status"].take();
        let message = status["lastFailure"]["message"].as_str().unwrap_or_default();
        assert!(
            message.starts_with("The operator shut down during the apply. Completed"),
            "{status:#}"
        );
        Ok(())
    };
    let exit = std::thread::scope(|scope| -> Result<ExitStatus> {
        let stopped = scope.spawn(|| operator.stop());
        namespace.wait_reason(kiln::NAME, "Stopping")?;
        // Outlasts `--provider-grace`.
        std::thread::sleep(Duration::from_secs(2));
        assert!(!stopped.is_finished());
        std::fs::write(world.path().join("finish"), "")?;
        // The first result is reported while the other apply still runs.
        wait_interrupted("script")?;
        assert!(!stopped.is_finished());
        world.release()?;
        wait_interrupted(kiln::NAME)?;
        stopped.join().map_err(|_| anyhow!("the shutdown panicked"))?
    })?;
    assert!(exit.success());
    // The operator waited for the running call and saved its result. It started no further call.
    let workspace = namespace.workspace(kiln::NAME)?;
    assert_eq!(workspace["status"]["state"]["resourceCount"], 2);
    assert_eq!(workspace["status"]["run"], serde_json::Value::Null);
    assert_eq!(world.pots()?, ["pot-base-1", "pot-slow-1"]);
    let holders = namespace.kubectl(&["get", "leases", "-o", "jsonpath={.items[*].spec.holderIdentity}"])?;
    assert_eq!(holders.trim(), "", "the operator must release all Leases");

    let _second = Operator::start(&namespace, &["--allow-local-exec"])?;
    namespace.wait_for(kiln::NAME, "Ready", "True")?;
    assert_eq!(world.pots()?, ["pot-after-1", "pot-base-1", "pot-slow-1"]);
    Ok(())
}
