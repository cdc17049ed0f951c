//! An operator that runs, but lacks the permission to work.

use std::time::Instant;

use anyhow::{Result, ensure};
use ashlar_e2e::eventually;
use serde_json::{Value, json};

use super::site::{FULL, SAMPLE, Site};

const RBAC: &str = "/apis/rbac.authorization.k8s.io/v1";

// Guards: guarantee every-lasting-problem-has-an-alert
#[test]
fn an_operator_that_cannot_list_workspaces_is_down() -> Result<()> {
    let site = Site::start("no-access", SAMPLE)?;
    let subjects = bind(&site, &json!([]))?;
    let _operator = site.start_replica(0)?;
    wait_until_down_and_repair(&site, &subjects)
}

#[test]
#[ignore = "measures how soon the operator notices that it has lost its permissions, which it probes every 30 seconds"]
fn an_operator_that_loses_its_permissions_is_down() -> Result<()> {
    let site = Site::start("lost-access", FULL)?;
    let operator = site.start_replica(0)?;
    site.wait_query(r#"ashlar_problem_seconds{kind="Operator"} == 0"#)?;
    eventually("no alert fires", || {
        Ok(site.prometheus.firing_alerts()?.is_empty())
    })?;

    let start = Instant::now();
    let subjects = bind(&site, &json!([]))?;
    eventually("AshlarDown fires", || {
        Ok(site.firing("AshlarDown", "")?.is_some())
    })?;
    let after = site.rule_minutes(start.elapsed());
    println!("lost permissions: AshlarDown after {after} minutes");
    ensure!(after <= 60, "AshlarDown fired after {after} minutes");

    let before = site.firing("AshlarDown", "")?;
    operator.stop()?;
    let _operator = site.start_replica(1)?;
    site.wait_evaluated()?;
    site.wait_query("up == 1")?;
    site.wait_evaluated()?;
    ensure!(
        site.firing("AshlarDown", "")? == before,
        "a restart resolved AshlarDown"
    );
    wait_until_down_and_repair(&site, &subjects)
}

#[test]
fn a_missing_permission_is_a_problem_although_no_status_shows_it() -> Result<()> {
    let site = Site::start("partial-access", SAMPLE)?;
    let api = site.namespace.api();
    let path = format!(
        "{RBAC}/namespaces/{}/roles/ashlar-workspaces",
        site.namespace.name
    );
    let complete = api.get(&path)?["rules"].take();

    // The operator can list Notifiers but not watch them, and can write no status of either kind.
    let mut rules: Vec<Value> = serde_json::from_value(complete.clone())?;
    for resources in rules
        .iter_mut()
        .filter_map(|rule| rule["resources"].as_array_mut())
    {
        resources
            .retain(|name| name != "notifiers" && name != "notifiers/status" && name != "workspaces/status");
    }
    rules.retain(|rule| rule["resources"] != json!([]));
    rules.push(json!({"apiGroups": ["ashlar.dev"], "resources": ["notifiers"], "verbs": ["get", "list"]}));
    api.patch(&path, &json!({"rules": rules}))?;

    site.create("app", json!({"suspend": true}))?;
    site.create_custom(
        "Notifier",
        "chat",
        json!({"type": "Slack", "secretRef": {"name": "chat"}, "suspend": true}),
    )?;
    let _operator = site.start_replica(0)?;
    site.wait_query(r#"ashlar_problem_seconds{kind="Operator", reason="CannotWatchIntegrations"}"#)?;
    site.wait_query(r#"count(ashlar_problem_seconds{reason="ReconcileFailed"}) == 2"#)?;

    api.patch(&path, &json!({"rules": complete}))?;
    site.wait_query("count(ashlar_problem_seconds == 0) == 3")?;
    site.delete("notifier", "chat")?;
    site.wait_query(r#"absent(ashlar_problem_seconds{kind="Notifier"})"#)
}

/// Replaces the subjects of the binding that gives access to Workspaces, and returns the earlier ones.
fn bind(site: &Site, subjects: &Value) -> Result<Value> {
    let namespace = &site.namespace.name;
    let path = format!("{RBAC}/namespaces/{namespace}/rolebindings/ashlar-workspaces");
    let earlier = site.namespace.api().get(&path)?["subjects"].take();
    site.namespace
        .api()
        .patch(&path, &json!({"subjects": subjects}))?;
    Ok(earlier)
}

fn wait_until_down_and_repair(site: &Site, subjects: &Value) -> Result<()> {
    site.wait_query(r#"ALERTS{alertname="AshlarNeedsAttention", alertstate="firing", kind="Operator"}"#)?;
    site.wait_query(r#"ALERTS{alertname="AshlarDown", alertstate="firing"} and on () up == 1"#)?;

    bind(site, subjects)?;
    eventually("the alerts resolve", || {
        Ok(site.prometheus.firing_alerts()?.is_empty())
    })
}
