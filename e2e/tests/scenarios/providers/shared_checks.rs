//! Periodic checks that share provider processes.

use std::{
    thread::sleep,
    time::{Duration, Instant},
};

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, condition, eventually, scrape};
use serde_json::{Value, json};

use crate::kiln;

const DUE: &str = "2000-01-01T00:00:00Z";
const READS_FILE: &str = r#"
terraform {
  required_providers {
    snoop = { source = "forge.test/studio/snoop" }
  }
}
data "snoop_read" "module" { path = "main.tf" }
output "length" { value = try(length(data.snoop_read.module.content), 0) }
"#;

const WATCHES_POT: &str = r#"
data "kiln_pot" "b" { name = "b" }
check "glaze" {
  assert {
    condition     = data.kiln_pot.b.glaze == "blue"
    error_message = "The glaze has faded."
  }
}
"#;

fn pot(name: &str) -> String {
    format!(
        "{}resource \"kiln_pot\" \"it\" {{\n name = \"{name}\"\n glaze = \"blue\"\n}}",
        kiln::PROVIDERS
    )
}

fn read_metric(address: &str, series: &str) -> Result<u64> {
    let page = scrape(address)?;
    let value = page.lines().find_map(|line| line.strip_prefix(series));
    Ok(value.unwrap_or("0").trim().parse()?)
}

pub(crate) fn make_due(namespace: &Namespace, name: &str) -> Result<()> {
    schedule(namespace, name, &json!(DUE))
}

fn schedule(namespace: &Namespace, name: &str, due: &Value) -> Result<()> {
    let path = format!(
        "/apis/ashlar.dev/v1alpha1/namespaces/{}/workspaces/{name}/status",
        namespace.name
    );
    namespace
        .api()
        .patch(&path, &json!({"status": {"nextRunAt": due}}))
}

fn wait_checked(namespace: &Namespace, name: &str) -> Result<Value> {
    namespace.wait(name, "the check has ended", |workspace| {
        (workspace["status"]["nextRunAt"] != DUE).then(|| workspace.clone())
    })
}

pub(crate) fn check(namespace: &Namespace, name: &str) -> Result<Value> {
    make_due(namespace, name)?;
    wait_checked(namespace, name)
}

#[test]
fn only_equal_identities_share_a_process_and_drift_is_found() -> Result<()> {
    let bench = Bench::open()?;
    let other = Namespace::without_release(&bench, "other")?;
    let values = [
        "warmProviders.shareForChecks=true".to_owned(),
        format!("watchNamespaces[1]={}", other.name),
    ];
    let team = Namespace::with_values(&bench, "sharing", &values)?;
    let address = ashlar_testkit::ports::reserve()?.to_string();
    let operator = Operator::start(&team, &["--metrics-address", &address])?;
    let metric = |series: &str| read_metric(&address, series);
    let attempts = |result: &str| metric(&format!("ashlar_shared_check_total{{result=\"{result}\"}}"));

    // The first check after an apply is private.
    let create = |namespace: &Namespace, name: &str, account: &str, module: &str| {
        let spec = json!({
            "source": {"inline": {"files": {"main.tf": module}}},
            "env": [{"name": "KILN_DIR", "value": team.world.path()}, {"name": "ACCOUNT", "value": account}],
            "approval": {"policy": "Auto"},
            "driftDetection": {"mode": "Report"},
            "interval": "6h",
        });
        namespace.apply_workspace(name, &spec)?;
        namespace.wait_for(name, "Ready", "True")?;
        check(namespace, name)
    };
    let pots = [
        (&team, "a", "one"),
        (&team, "b", "one"),
        (&team, "c", "two"),
        (&other, "d", "one"),
    ];
    for (namespace, name, account) in pots {
        create(namespace, name, account, &pot(name))?;
    }
    let state = team.workspace("a")?["status"]["state"].take();

    let upgrades = team.world.count("start", "upgrade", "")?;
    assert!(upgrades > 0);

    team.world.block("read", "")?;
    for (namespace, name, _) in pots {
        make_due(namespace, name)?;
    }
    eventually("all four checks are reading", || {
        Ok(team.world.count("blocked", "read", "")? == 4)
    })?;
    // One process serves `a` and `b`. `c` has other credentials, and `d` another namespace.
    assert_eq!(metric("ashlar_provider_processes{state=\"in_use\"}")?, 3);
    team.world.release()?;
    eventually("the checks have found no change", || {
        Ok(attempts("unchanged")? == 4)
    })?;
    assert_eq!(wait_checked(&team, "a")?["status"]["state"], state);
    assert_eq!(team.world.count("start", "upgrade", "")?, upgrades);

    // Without its directory, this provider gives another result, which must not be reported.
    create(&team, "files", "one", READS_FILE)?;
    let files = check(&team, "files")?;
    assert_eq!(files["status"]["plan"]["standing"], "Empty", "{files:#}");
    assert_eq!(ashlar_e2e::output(&files, "length")?, READS_FILE.len());
    eventually("that check was repeated", || Ok(attempts("repeated")? >= 1))?;

    create(
        &team,
        "watcher",
        "one",
        &format!("{}{WATCHES_POT}", kiln::PROVIDERS),
    )?;
    let mut drifted = team.world.pot("pot-b-1")?;
    drifted["attributes"]["glaze"] = json!("red");
    team.world.put_pot("pot-b-1", &drifted)?;
    check(&team, "b")?;
    team.wait_for("b", "Drifted", "True")?;
    assert_ne!(condition(&check(&team, "a")?, "Drifted").as_deref(), Some("True"));
    let warnings = check(&team, "watcher")?["status"]["plan"]["warnings"].to_string();
    assert!(warnings.contains("The glaze has faded"), "{warnings}");

    assert!(metric("ashlar_check_delay_seconds_count")? >= 10);
    eventually("no process stays until the next check", || {
        Ok(metric("ashlar_provider_processes{state=\"idle\"}")? == 0)
    })?;

    // A new replica notices that the assertion passes again.
    operator.stop()?;
    drifted["attributes"]["glaze"] = json!("blue");
    team.world.put_pot("pot-b-1", &drifted)?;
    let _operator = Operator::start(&team, &["--metrics-address", &address])?;

    let set_suspended = |suspend: bool| team.patch("a", &json!({"spec": {"suspend": suspend}}));
    set_suspended(true)?;
    team.wait("a", "it is suspended", |workspace| {
        (workspace["status"]["observedGeneration"] == workspace["metadata"]["generation"]).then_some(())
    })?;
    make_due(&team, "a")?;
    set_suspended(false)?;
    wait_checked(&team, "a")?;
    eventually("the check after the suspension is recorded", || {
        Ok(metric("ashlar_check_delay_seconds_count")? > 0)
    })?;
    let page = scrape(&address)?;
    let delay = page
        .lines()
        .find_map(|line| line.strip_prefix("ashlar_check_delay_seconds_sum "));
    assert!(delay.unwrap_or_default().parse::<f64>()? < 3600.0, "{page}");

    // A check that is a day overdue would be private even without the warning.
    let recently = team.workspace("watcher")?["metadata"]["creationTimestamp"].take();
    schedule(&team, "watcher", &recently)?;
    let plan = team.wait("watcher", "the check has ended", |workspace| {
        (workspace["status"]["nextRunAt"] != recently).then(|| workspace["status"]["plan"].clone())
    })?;
    assert!(plan["warnings"].is_null(), "{plan:#}");
    Ok(())
}

#[test]
fn a_partial_check_is_private_and_a_hanging_attempt_leaves_the_whole_timeout() -> Result<()> {
    const TIMEOUT: Duration = Duration::from_secs(40);
    let bench = Bench::open()?;
    let values = ["warmProviders.shareForChecks=true".to_owned()];
    let team = Namespace::with_values(&bench, "attempts", &values)?;
    let address = ashlar_testkit::ports::reserve()?.to_string();
    let _operator = Operator::start(&team, &["--metrics-address", &address])?;
    let attempts = |result: &str| {
        read_metric(
            &address,
            &format!("ashlar_shared_check_total{{result=\"{result}\"}}"),
        )
    };
    let plans = [
        ("targeted", json!({"targets": ["kiln_pot.it"]})),
        ("excluding", json!({"exclude": ["kiln_pot.other"]})),
        ("whole", json!({})),
    ];
    for (name, plan) in plans {
        let spec = json!({
            "source": {"inline": {"files": {"main.tf": pot(name)}}},
            "env": [{"name": "KILN_DIR", "value": team.world.path()}],
            "approval": {"policy": "Auto"},
            "plan": plan,
            "interval": "6h",
            "timeout": format!("{}s", TIMEOUT.as_secs()),
        });
        team.apply_workspace(name, &spec)?;
        team.wait_for(name, "Ready", "True")?;
        // The first check after an apply is private.
        check(&team, name)?;
        check(&team, name)?;
    }
    eventually("all six checks are recorded", || {
        Ok(read_metric(&address, "ashlar_check_delay_seconds_count")? == 6 && attempts("unchanged")? > 0)
    })?;
    assert_eq!((attempts("unchanged")?, attempts("repeated")?), (1, 0));

    team.world.block("read", "")?;
    make_due(&team, "whole")?;
    team.world.wait_blocked("read", "")?;
    // The check began before this read, so its original deadline is earlier than this time.
    let overdue_at = Instant::now() + TIMEOUT + Duration::from_secs(1);
    eventually("a private process repeats the read", || {
        Ok(team.world.count("blocked", "read", "")? == 2)
    })?;
    // The attempt took half of the timeout, and the deadline was extended by as much.
    sleep(overdue_at.saturating_duration_since(Instant::now()));
    team.world.release()?;
    let status = wait_checked(&team, "whole")?["status"].take();
    assert!(status["lastFailure"].is_null(), "{status:#}");
    eventually("the attempt is recorded", || Ok(attempts("repeated")? == 1))
}
