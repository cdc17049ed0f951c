//! The chart's alerts under a real Prometheus: each incident raises one, which lasts until the repair.

mod access;
mod incidents;
mod quiet;
mod site;

use std::{cell::RefCell, collections::BTreeMap, fs, time::Instant};

use anyhow::{Context, Result, ensure};
use ashlar_e2e::{condition, eventually};
use serde_json::{Value, json};

use self::{
    incidents::Incident,
    site::{ATTENTION, FULL, SAMPLE, Site},
};

/// An alert's name and the name of its object.
type AlertKey = (&'static str, &'static str);

struct Fired {
    /// The minutes of rule time since the incident began.
    after: u64,
    /// When the alert became pending. This changes if it resolves and returns.
    active_at: Value,
}

// Guards: guarantee every-lasting-problem-has-an-alert, guarantee an-alert-lasts-as-long-as-its-problem
#[test]
fn a_sample_of_incidents_raises_alerts_that_last_until_the_repair() -> Result<()> {
    let sample = [incidents::REFUSED_CREATE, incidents::DENIED, incidents::NOTIFIER];
    play(&Site::start("alerts", SAMPLE)?, &sample).map(drop)
}

#[test]
#[ignore = "measures how soon each incident raises its alert, with rules that run 30 times as fast"]
fn every_incident_raises_an_alert_in_time() -> Result<()> {
    let site = Site::start("incidents", FULL)?;
    let fired = play(&site, incidents::ALL)?;

    for ((alert, name), Fired { after, .. }) in &fired {
        println!("{name}: {alert} after {after} minutes");
    }
    for ((alert, name), Fired { after, .. }) in &fired {
        // The threshold of these two is an hour. It starts when the first run has reported the wait.
        let has_threshold = matches!(*alert, "AshlarApprovalOverdue" | "AshlarLockOrphaned");
        let limit = if has_threshold { 60..=75 } else { 0..=60 };
        ensure!(
            limit.contains(after),
            "{name} raised {alert} after {after} minutes"
        );
    }
    Ok(())
}

/// Causes all incidents together, and follows their alerts through a new plan, two changes of replica and the repair.
fn play(site: &Site, incidents: &[Incident]) -> Result<BTreeMap<AlertKey, Fired>> {
    let first = site.start_replica(0)?;
    site.wait_query("up == 1")?;
    for incident in incidents {
        (incident.prepare)(site, incident.name).context(incident.name)?;
    }

    let fired = cause(site, incidents)?;
    let ensure_unchanged = |step: &str| {
        site.wait_evaluated()?;
        for ((alert, name), Fired { active_at, .. }) in &fired {
            let firing = site.firing(alert, name)?.unwrap_or_default();
            ensure!(
                firing["activeAt"] == *active_at,
                "{step} resolved {alert} for {name}"
            );
        }
        Ok(())
    };
    for incident in incidents
        .iter()
        .filter(|incident| incident.alerts.contains(&ATTENTION))
    {
        check_annotations(site, incident)?;
    }

    for incident in incidents.iter().filter(|incident| incident.kind == "Workspace") {
        plan_again(site, incident).context(incident.name)?;
    }
    ensure_unchanged("a new plan")?;

    first.stop()?;
    site.wait_query("absent(ashlar_suspended)")?;
    let second = site.start_replica(1)?;
    wait_reported_once(site, incidents, 1)?;
    ensure_unchanged("a restart")?;

    let _first = site.start_replica(0)?;
    eventually("the replicas divide the objects", || {
        Ok(fs::read_to_string(second.log())?.contains("replica-0,replica-1"))
    })?;
    wait_reported_once(site, incidents, 2)?;
    ensure_unchanged("a second replica")?;

    repair(site, incidents)?;
    site.ensure_never_fired(r#"name=~"dependent-.*""#)?;
    Ok(fired)
}

/// Causes the incidents, and waits until all their alerts fire.
fn cause(site: &Site, incidents: &[Incident]) -> Result<BTreeMap<AlertKey, Fired>> {
    let mut starts = BTreeMap::new();
    for incident in incidents {
        let start = Instant::now();
        (incident.cause)(site, incident.name).context(incident.name)?;
        starts.extend(
            incident
                .alerts
                .iter()
                .map(|alert| ((*alert, incident.name), start)),
        );
    }

    let fired = RefCell::new(BTreeMap::new());
    let waited = eventually("all alerts fire", || {
        let mut fired = fired.borrow_mut();
        for (&(alert, name), start) in &starts {
            if !fired.contains_key(&(alert, name))
                && let Some(mut firing) = site.firing(alert, name)?
            {
                let after = site.rule_minutes(start.elapsed());
                let active_at = firing["activeAt"].take();
                fired.insert((alert, name), Fired { after, active_at });
            }
        }
        Ok(fired.len() == starts.len())
    });

    let fired = fired.into_inner();
    starts.retain(|key, _| !fired.contains_key(key));
    waited.with_context(|| format!("these are silent: {:?}", starts.keys()))?;
    Ok(fired)
}

fn check_annotations(site: &Site, incident: &Incident) -> Result<()> {
    let Incident {
        name, kind, reason, ..
    } = incident;
    let expected = json!({
        "summary": format!("{kind} {}/{name} needs attention: {reason}.", site.namespace.name),
        "runbook_url": format!("docs/troubleshooting.md#{}", reason.to_lowercase()),
    });

    let alert = site.firing(ATTENTION, name)?.unwrap_or_default();
    ensure!(
        alert["annotations"] == expected,
        "expected {expected}, found {alert}"
    );
    Ok(())
}

/// Rotates a credential. A slow plan is held for longer than the rules overlook a missing problem.
fn plan_again(site: &Site, incident: &Incident) -> Result<()> {
    let (namespace, name) = (&site.namespace, incident.name);
    if incident.has_slow_plans {
        site.world(name)?.block("plan_create", "")?;
    }

    let mut env: Vec<Value> = serde_json::from_value(namespace.workspace(name)?["spec"]["env"].take())?;
    env.push(json!({"name": "SESSION", "value": "rotated"}));
    namespace.patch(name, &json!({"spec": {"env": env}}))?;

    if incident.has_slow_plans {
        let planning = format!(r#"ashlar_condition{{name="{name}", type="Ready", status="Unknown"}}"#);
        let samples_in_four_minutes = 2 * 240 / site.pace.speed;
        site.wait_query(&format!(
            "count_over_time({planning}[20s]) > {samples_in_four_minutes}"
        ))?;
        site.world(name)?.release()?;
    }
    namespace.wait(name, "the new plan has ended", |workspace| {
        condition(workspace, "Ready")
            .filter(|status| status != "Unknown")
            .map(drop)
    })
}

/// Waits until this many replicas work, and exactly one of them reports each incident's object.
fn wait_reported_once(site: &Site, incidents: &[Incident], replicas: usize) -> Result<()> {
    site.wait_query(&format!(
        r#"count(ashlar_problem_seconds{{kind="Operator"}} == 0) == {replicas}"#
    ))?;
    for Incident { name, .. } in incidents {
        site.wait_query(&format!(r#"count(ashlar_problem_seconds{{name="{name}"}}) == 1"#))?;
    }
    Ok(())
}

fn repair(site: &Site, incidents: &[Incident]) -> Result<()> {
    for incident in incidents {
        (incident.repair)(site, incident.name).context(incident.name)?;
        // The request skips the backoff. It fails if the Workspace has completed its deletion in the meantime.
        if incident.kind == "Workspace" && incident.alerts.contains(&ATTENTION) {
            let requested = site.namespace.request(incident.name, "repaired");
            if site.namespace.get("workspace", incident.name)?.is_some() {
                requested?;
            }
        }
    }

    let remaining = || -> Result<Vec<Value>> {
        let mut alerts = site.prometheus.firing_alerts()?;
        alerts.retain(|alert| {
            incidents
                .iter()
                .any(|incident| alert["labels"]["name"] == incident.name)
        });
        Ok(alerts)
    };
    eventually("all alerts resolve", || Ok(remaining()?.is_empty()))
        .with_context(|| format!("these remain: {:#}", Value::from(remaining().unwrap_or_default())))
}
