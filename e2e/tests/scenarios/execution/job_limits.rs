//! Jobs under quotas and storage limits, and their eviction.

use std::time::Duration;

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, eventually, message};
use ashlar_testkit::{cluster::quota, job_runner::MISSING_REGISTRY, operator_clock::Clock};
use rustix::process::Signal;
use serde_json::json;

use super::jobs::create_pot;

fn install(prefix: &str, more: &str) -> Result<Namespace> {
    Namespace::with_values(&Bench::open()?, prefix, &[format!("jobs.mode=required{more}")])
}

fn limit(namespace: &Namespace, resource: &str, amount: &str) -> Result<()> {
    quota::create(namespace.api(), &namespace.name, "tight", &[(resource, amount)])
}

fn wait_message(namespace: &Namespace, name: &str, text: &str) -> Result<()> {
    namespace.wait(name, text, |workspace| {
        message(workspace, "Ready").contains(text).then_some(())
    })
}

fn runs_queue_for(resource: &str, more: &str) -> Result<()> {
    let namespace = install("queue", more)?;
    limit(&namespace, resource, "1")?;
    let _operator = Operator::start(&namespace, &[])?;
    let names = ["a", "b", "c"];
    for name in names {
        // A failure would not be retried in time.
        create_pot(
            &namespace,
            name,
            json!({"approval": {"policy": "Auto"}, "retryInterval": "1h"}),
        )?;
    }

    for name in names {
        namespace.wait_reason(name, "Applied")?;
        assert_eq!(namespace.world.count("start", "create", name)?, 1);
    }
    let runs = namespace.list("runs")?;
    assert!(
        runs.iter().all(|run| run["status"]["outcome"] != "Failed"),
        "{runs:#?}"
    );
    Ok(())
}

/// The applies start only if the idle Job of the plans gives way.
// Guards: guarantee a-reused-job-fails-no-other-workspace
#[test]
fn runs_queue_for_a_quota_of_one_pod() -> Result<()> {
    runs_queue_for("pods", ",jobs.reuse=true")
}

/// Kubernetes does not retry a rejected Job, so only the operator's queue can start these runs.
#[test]
fn runs_queue_for_a_quota_of_one_job() -> Result<()> {
    runs_queue_for("count/jobs.batch", "")
}

#[test]
fn a_wait_for_quota_fails_if_it_cannot_end() -> Result<()> {
    let namespace = install("stalled", "")?;
    limit(&namespace, "requests.cpu", "1")?;
    let container = json!({"name": "app", "image": format!("{MISSING_REGISTRY}/app"), "resources": {"requests": {"cpu": "1"}}});
    let pod = json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "app"}, "spec": {"containers": [container]}});
    eventually("the namespace accepts Pods", || {
        Ok(namespace.apply(&pod.to_string()).is_ok())
    })?;
    let clock = Clock::new(namespace.world.path().join("clock"))?;
    let _operator = Operator::start(&namespace, &[&clock.argument()])?;

    let execution = json!({"resources": {"requests": {"cpu": "2"}, "limits": {"cpu": "2"}}});
    create_pot(
        &namespace,
        "large",
        json!({"execution": execution, "retryInterval": "1h"}),
    )?;
    let failed = namespace.wait_reason("large", "JobFailed")?;
    assert!(
        message(&failed, "Ready").contains("Lower spec.execution.resources"),
        "{failed:#}"
    );

    create_pot(&namespace, "small", json!({"retryInterval": "1h"}))?;
    wait_message(&namespace, "small", "cannot create its Pod yet")?;
    wait_message(&namespace, "small", "exceeded quota: tight")?;
    clock.advance(Duration::from_secs(11 * 60))?;
    let failed = namespace.wait_reason("small", "JobFailed")?;
    assert!(
        message(&failed, "Ready").contains("other workloads"),
        "{failed:#}"
    );
    Ok(())
}

#[test]
fn an_apply_that_would_exceed_its_storage_limit_changes_nothing() -> Result<()> {
    let namespace = install("storage", "")?;
    let _operator = Operator::start(&namespace, &[])?;
    let execution = |size: &str| {
        let storage = json!({"ephemeral-storage": size});
        json!({"resources": {"requests": storage, "limits": storage}})
    };
    create_pot(
        &namespace,
        "a",
        json!({"execution": execution("8Mi"), "retryInterval": "1h"}),
    )?;
    let digest = namespace.pending("a", "")?;
    namespace.approve("a", &digest)?;
    let failed = namespace.wait_reason("a", "JobFailed")?;
    assert!(
        message(&failed, "Ready").contains("but its limit is 8Mi"),
        "{failed:#}"
    );
    assert_eq!(namespace.world.count("start", "create", "a")?, 0);

    namespace.patch("a", &json!({"spec": {"execution": execution("1Gi")}}))?;
    let applied = namespace.wait_reason("a", "Applied")?;
    assert_eq!(applied["status"]["lastAppliedPlan"], digest);
    Ok(())
}

#[test]
fn an_apply_that_would_exceed_the_limit_of_a_volume_changes_nothing() -> Result<()> {
    let namespace = install("volume", ",cache.sizeLimit=8Mi")?;
    let _operator = Operator::start(&namespace, &[])?;
    create_pot(&namespace, "a", json!({"approval": {"policy": "Auto"}}))?;

    let failed = namespace.wait_reason("a", "JobFailed")?;
    assert!(
        message(&failed, "Ready").contains("raise the chart value cache.sizeLimit"),
        "{failed:#}"
    );
    assert_eq!(namespace.world.count("start", "create", "a")?, 0);
    Ok(())
}

#[test]
fn an_eviction_is_named_counted_and_backed_off() -> Result<()> {
    let namespace = install("evicted", "")?;
    let _operator = Operator::start(&namespace, &[])?;
    namespace.world.block("plan_create", "a")?;
    create_pot(&namespace, "a", json!({"retryInterval": "1h"}))?;
    namespace.world.wait_blocked("plan_create", "a")?;

    let pod = namespace.kubectl(&["get", "pods", "--output=jsonpath={.items[0].metadata.name}"])?;
    // The kubelet sets no condition if a Pod exceeds its own storage limit.
    let status = json!({"reason": "Evicted", "message": "Low on disk."});
    let path = format!("/api/v1/namespaces/{}/pods/{pod}/status", namespace.name);
    namespace.api().patch(&path, &json!({"status": status}))?;
    namespace.signal_jobs(Signal::TERM);

    let failed = namespace.wait_reason("a", "Interrupted")?;
    assert!(
        message(&failed, "Ready").contains("was evicted (Low on disk)"),
        "{failed:#}"
    );
    assert_eq!(failed["status"]["failures"], 1);
    assert_eq!(namespace.world.count("blocked", "plan_create", "a")?, 1);

    // An edit of the Job's settings ends the backoff.
    namespace.world.unblock()?;
    namespace.patch(
        "a",
        &json!({"spec": {"execution": {"resources": {"requests": {"cpu": "10m"}}}}}),
    )?;
    namespace.pending("a", "").map(drop)
}
