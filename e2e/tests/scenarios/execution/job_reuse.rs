//! Jobs that execute the plans of several Workspaces.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, eventually, message};
use rustix::process::Signal;
use serde_json::{Value, json};

use super::jobs::{create_pot, started_jobs, wait_cleaned_up};

const REUSABLE: &str = "ashlar-plans-";

fn start(prefix: &str, more: &str) -> Result<(Namespace, Operator)> {
    let values = [format!("jobs.mode=required,jobs.reuse=true{more}")];
    let namespace = Namespace::with_values(&Bench::open()?, prefix, &values)?;
    let operator = Operator::start(&namespace, &[])?;
    Ok((namespace, operator))
}

/// Waits until exactly this many Jobs whose name starts with `prefix` have had a Pod.
fn wait_jobs(namespace: &Namespace, prefix: &str, expected: usize) -> Result<()> {
    let count = || {
        anyhow::Ok(
            started_jobs(namespace)?
                .iter()
                .filter(|name| name.starts_with(prefix))
                .count(),
        )
    };
    eventually("the Jobs have started", || Ok(count()? >= expected))?;
    assert_eq!(count()?, expected, "{prefix}: {:?}", started_jobs(namespace)?);
    Ok(())
}

/// Lets the plans of these Workspaces hang, and all others finish.
fn hang(namespace: &Namespace, names: &[&str]) -> Result<()> {
    let faults = names
        .iter()
        .map(|name| json!({"op": "plan_create", "key": name, "block": true}));
    namespace.world.faults(&Value::from_iter(faults))
}

fn wait_hanging(namespace: &Namespace, name: &str, attempts: usize) -> Result<()> {
    eventually("the plan hangs", || {
        Ok(namespace.world.count("blocked", "plan_create", name)? >= attempts)
    })
}

fn assert_no_failure(namespace: &Namespace, name: &str) -> Result<()> {
    let status = namespace.workspace(name)?["status"].take();
    assert!(
        status["lastFailure"].is_null() && status["failures"].as_i64().unwrap_or(0) == 0,
        "{status:#}"
    );
    Ok(())
}

/// Ends the reusable Jobs, which would stay for two minutes after a plan. Then runs a drift check of these Workspaces.
fn check_together(namespace: &Namespace, names: &[&str]) -> Result<()> {
    const PAST: &str = "2000-01-01T00:00:00Z";
    namespace.kubectl(&[
        "delete",
        "secrets",
        "--field-selector=type=ashlar.dev/reusable-job",
    ])?;
    wait_cleaned_up(namespace)?;

    for name in names {
        let path = format!(
            "/apis/ashlar.dev/v1alpha1/namespaces/{}/workspaces/{name}/status",
            namespace.name
        );
        namespace
            .api()
            .patch(&path, &json!({"status": {"nextRunAt": PAST}}))?;
    }
    for name in names {
        namespace.wait(name, "the check has ended", |workspace| {
            (workspace["status"]["nextRunAt"] != PAST).then_some(())
        })?;
        assert!(namespace.world.count("finish", "read", name)? > 0);
        assert_no_failure(namespace, name)?;
    }
    Ok(())
}

// Guards: guarantee a-reused-job-fails-no-other-workspace
#[test]
fn plans_and_checks_share_a_job_that_ends_when_it_is_idle() -> Result<()> {
    let (namespace, _operator) = start("reuse", ",warmProviders.shareForChecks=true")?;
    for name in ["a", "b"] {
        create_pot(&namespace, name, json!({"approval": {"policy": "Auto"}}))?;
        namespace.wait_reason(name, "Applied")?;
        wait_jobs(&namespace, &format!("{name}-apply-"), 1)?;
    }
    wait_jobs(&namespace, REUSABLE, 1)?;

    // This Workspace needs another Pod.
    let execution = json!({"resources": {"requests": {"cpu": "10m"}}});
    create_pot(&namespace, "other", json!({"execution": execution}))?;
    namespace.pending("other", "")?;
    wait_jobs(&namespace, REUSABLE, 2)?;

    check_together(&namespace, &["a", "b"])?;
    for name in ["a", "b"] {
        wait_jobs(&namespace, &format!("{name}-plan-"), 0)?;
    }
    wait_cleaned_up(&namespace)
}

#[test]
fn the_check_of_a_namespaces_only_workspace_gets_an_ordinary_job() -> Result<()> {
    let (namespace, _operator) = start("reuse-alone", "")?;
    create_pot(&namespace, "a", json!({"approval": {"policy": "Auto"}}))?;
    namespace.wait_reason("a", "Applied")?;

    check_together(&namespace, &["a"])?;
    wait_jobs(&namespace, "a-plan-", 1)?;
    wait_jobs(&namespace, REUSABLE, 1)
}

#[test]
fn an_edit_does_not_wait_for_plans_that_hang() -> Result<()> {
    let (namespace, _operator) = start("reuse-hang", "")?;
    hang(&namespace, &["first", "second"])?;
    for (hanging, edited, own_jobs) in [("first", "a", 0), ("second", "b", 1)] {
        create_pot(&namespace, hanging, json!({}))?;
        wait_hanging(&namespace, hanging, 1)?;
        create_pot(&namespace, edited, json!({}))?;
        namespace.pending(edited, "")?;
        assert_no_failure(&namespace, edited)?;
        wait_jobs(&namespace, &format!("{edited}-plan-"), own_jobs)?;
    }

    // The Job was full, so it ends with its last run.
    hang(&namespace, &[])?;
    namespace.pending("second", "")?;
    wait_cleaned_up(&namespace)
}

// Guards: guarantee a-reused-job-fails-no-other-workspace
#[test]
fn the_runs_of_a_killed_job_repeat_in_their_own_pods() -> Result<()> {
    let (namespace, _operator) = start("reuse-kill", "")?;
    hang(&namespace, &["culprit", "bystander"])?;
    for name in ["culprit", "bystander"] {
        create_pot(&namespace, name, json!({"retryInterval": "1h"}))?;
        wait_hanging(&namespace, name, 1)?;
    }
    namespace.signal_jobs(Signal::KILL);
    for name in ["culprit", "bystander"] {
        wait_hanging(&namespace, name, 2)?;
        wait_jobs(&namespace, &format!("{name}-plan-"), 1)?;
        assert_no_failure(&namespace, name)?;
    }

    hang(&namespace, &["culprit"])?;
    namespace.pending("bystander", "")?;
    namespace.signal_jobs(Signal::KILL);
    let failed = namespace.wait_reason("culprit", "RunLost")?;
    assert!(
        message(&failed, "Ready").contains("Job culprit-plan-"),
        "{failed:#}"
    );
    assert_no_failure(&namespace, "bystander")?;
    wait_cleaned_up(&namespace)
}

/// Fails the plan unless each of the victim's files exists, and can be neither read nor written.
const INTRUDER: &str = r#"
resource "terraform_data" "it" {}
data "external" "attempt" {
  program = ["/bin/sh", "-c", <<-SCRIPT
    namespace=$(basename "$(dirname "$(pwd)")")
    for file in ../victim/main.tf "../../../credentials/$namespace/victim/key"; do
      test -s "$file" || { echo "$file is missing" >&2; exit 1; }
      if cat "$file" >/dev/null; then echo "read $file" >&2; exit 1; fi
      if (echo >>"$file"); then echo "wrote $file" >&2; exit 1; fi
      if touch "$file.new"; then echo "created $file.new" >&2; exit 1; fi
    done
    env | grep -q ASHLAR_JOB && { echo "inherited the storage token" >&2; exit 1; }
    echo '{}'
    SCRIPT
  ]
}
"#;

// Guards: guarantee a-reused-job-fails-no-other-workspace
#[test]
fn a_provider_cannot_read_or_write_the_files_of_another_run_in_its_pod() -> Result<()> {
    let (namespace, _operator) = start("reuse-files", "")?;
    hang(&namespace, &["victim"])?;
    namespace.kubectl(&[
        "create",
        "secret",
        "generic",
        "cloud",
        "--from-literal=key=of-the-victim",
    ])?;
    let file = json!({"name": "key", "valueFrom": {"secretKeyRef": {"name": "cloud", "key": "key"}}});
    create_pot(&namespace, "victim", json!({"credentialFiles": [file]}))?;
    wait_hanging(&namespace, "victim", 1)?;

    namespace.apply_workspace(
        "intruder",
        &json!({"source": {"inline": {"files": {"main.tf": INTRUDER}}}}),
    )?;
    namespace.wait("intruder", "the plan has ended", |workspace| {
        let status = &workspace["status"];
        (status["plan"].is_object() || status["lastFailure"].is_object()).then_some(())
    })?;
    assert_no_failure(&namespace, "intruder")?;
    wait_jobs(&namespace, "", 1)
}
