//! An operator that is killed in the middle of an apply: the next one takes the lock over, tells what is not known, and
//! makes nothing a second time on its own.

use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use ashlar_e2e::{Bench, Namespace, Operator, condition, reason};
use serde_json::json;

use crate::kiln;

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

/// Waits until the provider has been asked to create the slow pot.
fn wait_begun(namespace: &Namespace) -> Result<()> {
    let end = Instant::now() + Duration::from_secs(120);
    while namespace.world.count("start", "create", "slow")? == 0 {
        if Instant::now() > end {
            bail!("the slow pot was never begun");
        }
        std::thread::sleep(Duration::from_millis(50));
    }
    Ok(())
}

#[test]
fn a_killed_operators_run_is_taken_over_and_nothing_is_made_twice() -> Result<()> {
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
    namespace.apply(&kiln::workspace(&namespace, MODULE, spec("30000")))?;
    wait_begun(&namespace)?;
    operator.kill()?;
    // The call got through to the remote system, though nobody heard its answer.
    world.put_pot(
        "pot-slow-0",
        &json!({"id": "pot-slow-0", "type": "kiln_pot", "name": "slow", "attributes": {}}),
    )?;

    let address = std::net::TcpListener::bind("127.0.0.1:0")?
        .local_addr()?
        .to_string();
    let _second = Operator::start(&namespace, &["--metrics-address", &address])?;
    let workspace = namespace.wait(kiln::NAME, "the uncertain change is told", |workspace| {
        (reason(workspace, "Ready").as_deref() == Some("UncertainChanges")).then(|| workspace.clone())
    })?;
    let uncertain = json!([{"address": "kiln_pot.slow", "action": "create"}]);
    assert_eq!(workspace["status"]["run"]["uncertain"], uncertain);
    assert_eq!(condition(&workspace, "Ready").as_deref(), Some("False"));
    assert_eq!(workspace["status"]["failures"], 1);
    ashlar_e2e::eventually("the metrics report the takeover and the uncertain change", || {
        let metrics = ashlar_e2e::scrape(&address)?;
        let is_uncertain =
            |line: &str| line.starts_with("ashlar_uncertain_resources{") && line.ends_with(" 1");
        Ok(metrics.contains("\nashlar_lock_takeovers_total 1\n") && metrics.lines().any(is_uncertain))
    })?;
    assert!(
        namespace
            .kubectl(&["events", "--types=Warning"])?
            .contains("The previous apply was lost")
    );
    // What the first operator had made is in the state, and its provider died with it.
    assert_eq!(workspace["status"]["state"]["resourceCount"], 1);
    assert_eq!(world.count("finish", "create", "slow")?, 0);
    assert_eq!(world.count("start", "create", "")?, 2);
    assert_eq!(world.pots()?, ["pot-base-1", "pot-slow-0"]);

    // A person removes what nobody knew of, and says so; then it is gone on with.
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
        "each taking is counted"
    );
    Ok(())
}

#[test]
fn a_workspace_that_goes_after_a_crash_leaves_all_that_is_known() -> Result<()> {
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
    namespace.apply(&kiln::workspace(&namespace, MODULE, spec("30000")))?;
    wait_begun(&namespace)?;
    operator.kill()?;
    // Whatever belongs to the workspace goes before it.
    let delete = [
        "delete",
        "workspaces.ashlar.dev",
        kiln::NAME,
        "--cascade=foreground",
        "--wait=false",
    ];
    namespace.kubectl(&delete)?;
    let _second = Operator::start(&namespace, &[])?;
    namespace.wait_gone(kiln::NAME)?;

    // A person sees on the state what is not known.
    let note = "jsonpath={.metadata.annotations.ashlar\\.dev/uncertain-changes}";
    let note = namespace.kubectl(&["get", "secret", "tfstate-default-pots", "-o", note])?;
    assert_eq!(note, "kiln_pot.slow (create)");
    let state = "go-template={{.data.tfstate | base64decode}}";
    assert!(
        !namespace
            .kubectl(&["get", "secret", "tfstate-default-pots", "-o", state])?
            .is_empty()
    );
    // So does whoever takes the state over.
    namespace.apply(&kiln::workspace(&namespace, MODULE, spec("0")))?;
    let workspace = namespace.wait(kiln::NAME, "the uncertain change is told again", |workspace| {
        (reason(workspace, "Ready").as_deref() == Some("UncertainChanges")).then(|| workspace.clone())
    })?;
    let uncertain = json!([{"address": "kiln_pot.slow", "action": "create"}]);
    assert_eq!(workspace["status"]["run"]["uncertain"], uncertain);
    assert_eq!(workspace["status"]["state"]["resourceCount"], 1);
    assert_eq!(world.pots()?, ["pot-base-1"]);
    Ok(())
}

#[test]
fn an_operator_that_is_asked_to_end_finishes_what_runs() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "term")?;
    let world = &namespace.world;
    let operator = Operator::start(&namespace, &[])?;
    let spec = json!({
        "approval": {"policy": "Auto"},
        "env": [
            {"name": "KILN_DIR", "value": world.path()},
            {"name": "KILN_SLOW", "value": "4000:create kiln_pot slow"},
        ],
    });
    namespace.apply(&kiln::workspace(&namespace, MODULE, spec))?;
    wait_begun(&namespace)?;
    assert!(operator.stop()?.success());
    // The call that ran was waited for and its result kept; nothing more was begun.
    let workspace = namespace.workspace(kiln::NAME)?;
    assert_eq!(workspace["status"]["state"]["resourceCount"], 2);
    assert_eq!(workspace["status"]["run"], serde_json::Value::Null);
    assert_eq!(world.pots()?, ["pot-base-1", "pot-slow-1"]);
    let holders = namespace.kubectl(&["get", "leases", "-o", "jsonpath={.items[*].spec.holderIdentity}"])?;
    assert_eq!(holders.trim(), "", "lock and presence are given back");

    let _second = Operator::start(&namespace, &[])?;
    namespace.wait_for(kiln::NAME, "Ready", "True")?;
    assert_eq!(world.pots()?, ["pot-after-1", "pot-base-1", "pot-slow-1"]);
    Ok(())
}

#[test]
fn a_shutdown_uses_the_pods_grace_period_and_reports_each_result_at_once() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "grace")?;
    // Outside a shutdown, this would kill providers after a second.
    let operator = Operator::start(&namespace, &["--provider-grace=1", "--allow-local-exec"])?;
    let world = namespace.world.path();
    for name in ["first", "second"] {
        let module = format!(
            r#"resource "terraform_data" "slow" {{
                 provisioner "local-exec" {{ command = "cd $DIR; touch {name}; until test -e finish-{name}; do sleep 0.2; done" }}
               }}
               resource "terraform_data" "after" {{ input = terraform_data.slow.id }}"#
        );
        let source = json!({"inline": {"files": {"main.tf": module}}});
        namespace.apply_workspace(name, &json!({"source": source, "approval": {"policy": "Auto"}, "env": [{"name": "DIR", "value": world}]}))?;
        ashlar_e2e::eventually("the apply runs", || Ok(world.join(name).exists()))?;
    }
    std::thread::scope(|scope| {
        let stopped = scope.spawn(|| operator.stop());
        namespace.wait_reason("second", "Stopping")?;
        std::thread::sleep(Duration::from_secs(2));
        for name in ["first", "second"] {
            assert!(!stopped.is_finished());
            std::fs::write(world.join(format!("finish-{name}")), "")?;
            let status = namespace.wait_for(name, "Applied", "False")?["status"].take();
            let message = status["lastFailure"]["message"].as_str().unwrap_or_default();
            assert!(
                message.starts_with("The operator shut down during the apply. Completed"),
                "{status:#}"
            );
        }
        Ok(())
    })
}
