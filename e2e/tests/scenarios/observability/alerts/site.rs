//! A namespace with a real Prometheus that evaluates the chart's rules, and the servers that incidents break.
//!
//! The rules run faster than real time. *Rule time* is the time that would have passed with the unchanged rules.

use std::{process::Command, time::Duration};

use anyhow::{Context, Result, ensure};
use ashlar_e2e::{Bench, Hosts, Namespace, Operator, Prometheus, World, eventually, tool};
use ashlar_testkit::{layout, object_server::ObjectServer, ports, process, receiver::Receiver};
use serde_json::{Value, json};

use crate::kiln::PROVIDERS;

pub(super) const POT: &str = r#"resource "kiln_pot" "a" { name = "a" }"#;
pub(super) const ATTENTION: &str = "AshlarNeedsAttention";

/// How fast the rules run.
#[derive(Clone, Copy)]
pub(super) struct Pace {
    /// The divisor of the rules' durations.
    pub(super) speed: u32,
    /// Whether the 10 minutes for which alerts outlast a restart are shortened too. A restart must then be quick.
    pub(super) limits_restarts: bool,
}

/// For CI, whose machine may be busy.
pub(super) const SAMPLE: Pace = Pace {
    speed: 120,
    limits_restarts: false,
};
/// An hour takes two minutes, and the shortest `spec.interval` is 15 minutes.
pub(super) const FULL: Pace = Pace {
    speed: 30,
    limits_restarts: true,
};

pub(super) struct Site {
    pub(super) namespace: Namespace,
    pub(super) prometheus: Prometheus,
    pub(super) hosts: Hosts,
    pub(super) objects: ObjectServer,
    pub(super) receiver: Receiver,
    pub(super) pace: Pace,
    /// The metrics address of each replica.
    addresses: [String; 2],
}

impl Site {
    pub(super) fn start(prefix: &str, pace: Pace) -> Result<Self> {
        let addresses = [ports::reserve()?.to_string(), ports::reserve()?.to_string()];
        // These are the settings of the chart's ServiceMonitor.
        let scrape_config = json!({"job_name": "ops/ashlar", "honor_labels": true, "static_configs": [{"targets": addresses}]});

        Ok(Self {
            prometheus: Prometheus::with_rules(&scrape_config, &rules(pace)?)?,
            namespace: Namespace::new(&Bench::open()?, prefix)?,
            hosts: Hosts::start()?,
            objects: ObjectServer::start()?,
            receiver: Receiver::start()?,
            pace,
            addresses,
        })
    }

    /// Starts replica 0 or 1. Their series have different `instance` labels, like those of two Pods.
    pub(super) fn start_replica(&self, index: usize) -> Result<Operator> {
        let id = format!("--replica-id=replica-{index}");
        Operator::start(
            &self.namespace,
            &[&id, "--metrics-address", &self.addresses[index]],
        )
    }

    pub(super) fn rule_minutes(&self, elapsed: Duration) -> u64 {
        (elapsed * self.pace.speed).as_secs() / 60
    }

    /// The remote system of one Workspace.
    pub(super) fn world(&self, name: &str) -> Result<World> {
        let directory = self.namespace.world.path().join(name);
        if directory.exists() {
            Ok(World::open(directory))
        } else {
            World::create(directory)
        }
    }

    /// Makes the provider fail each call of this operation.
    pub(super) fn refuse(&self, name: &str, operation: &str) -> Result<()> {
        self.world(name)?
            .faults(&json!([{"op": operation, "summary": "Access denied"}]))
    }

    /// Creates a Workspace with one pot and the policy `Auto`. The fields of `spec` replace those defaults.
    pub(super) fn create(&self, name: &str, spec: Value) -> Result<()> {
        let world = self.world(name)?;
        let mut merged = json!({
            "source": source(POT),
            "env": [{"name": "KILN_DIR", "value": world.path()}],
            "approval": {"policy": "Auto"},
            "interval": "30s",
            "retryInterval": "2s",
        });
        for (field, value) in spec.as_object().context("the spec is not an object")? {
            merged[field] = value.clone();
        }
        self.namespace.apply_workspace(name, &merged)
    }

    pub(super) fn create_ready(&self, name: &str, spec: Value) -> Result<()> {
        self.create(name, spec)?;
        self.namespace.wait_for(name, "Ready", "True").map(drop)
    }

    pub(super) fn create_secret(&self, name: &str, data: Value) -> Result<()> {
        let secret =
            json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": data});
        self.namespace.apply(&secret.to_string())
    }

    pub(super) fn create_custom(&self, kind: &str, name: &str, spec: Value) -> Result<()> {
        let object = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec});
        self.namespace.apply(&object.to_string())
    }

    /// Creates a PlanPolicy that covers only this namespace.
    pub(super) fn create_policy(&self, mut spec: Value) -> Result<()> {
        let name = &self.namespace.name;
        spec["namespaceSelector"] = json!({"matchLabels": {"kubernetes.io/metadata.name": name}});
        self.create_custom("PlanPolicy", name, spec)
    }

    pub(super) fn delete(&self, kind: &str, name: &str) -> Result<()> {
        self.namespace
            .kubectl(&["delete", kind, name, "--wait=false"])
            .map(drop)
    }

    /// Waits until the query has a result.
    pub(super) fn wait_query(&self, query: &str) -> Result<()> {
        eventually(query, || {
            Ok(self
                .prometheus
                .query(query)
                .is_ok_and(|values| !values.is_empty()))
        })
    }

    /// Waits until the rules have been evaluated with samples from after this call.
    pub(super) fn wait_evaluated(&self) -> Result<()> {
        let now = self.prometheus.query("vector(time())")?[0];
        self.wait_query(&format!("evaluated_sample_time > {now}"))
    }

    /// The firing alert with this name, for the named object. An empty `object` selects an alert without a `name` label.
    pub(super) fn firing(&self, alert: &str, object: &str) -> Result<Option<Value>> {
        let mut alerts = self.prometheus.firing_alerts()?.into_iter();
        Ok(alerts.find(|firing| {
            let labels = &firing["labels"];
            labels["alertname"] == alert && labels["name"].as_str().unwrap_or_default() == object
        }))
    }

    /// Fails if an alert that matches these label matchers has ever fired.
    pub(super) fn ensure_never_fired(&self, matchers: &str) -> Result<()> {
        let query = format!(r#"count_over_time(ALERTS{{alertstate="firing", {matchers}}}[1h])"#);
        ensure!(
            self.prometheus.query(&query)?.is_empty(),
            "an alert with {matchers} has fired; these are firing now: {:#}",
            Value::from(self.prometheus.firing_alerts()?)
        );
        Ok(())
    }
}

pub(super) fn source(module: &str) -> Value {
    json!({"inline": {"files": {"main.tf": format!("{PROVIDERS}{module}")}}})
}

/// The chart's rules at this pace. Approvals are overdue after an hour of rule time.
fn rules(pace: Pace) -> Result<Value> {
    let hour = (60 / pace.speed).max(1);
    let mut helm = Command::new(tool("ASHLAR_HELM")?);
    helm.args(["template", "ashlar", "charts/ashlar", "--namespace=ops"])
        .arg("--show-only=templates/prometheus-rule.yaml")
        .arg("--set=metrics.port=8080,metrics.prometheusRule.enabled=true")
        .arg(format!("--set=metrics.prometheusRule.lockMinutes={hour}"))
        .arg(format!("--set=metrics.prometheusRule.approvalMinutes={hour}"))
        .current_dir(layout::root());
    let object: Value = serde_saphyr::from_str(&process::output(&mut helm)?)?;

    let mut text = object["spec"]
        .to_string()
        .replace(r#""for":"1h""#, r#""for":"60m""#);
    for minutes in 1..=120 {
        let scaled = format!("{}ms", minutes * 60_000 / pace.speed);
        text = text.replace(&format!(r#""for":"{minutes}m""#), &format!(r#""for":"{scaled}""#));
        if minutes != 10 || pace.limits_restarts {
            text = text.replace(&format!("[{minutes}m]"), &format!("[{scaled}]"));
        }
    }

    // The rules of a group are evaluated in order, so the last one shows which samples the alerts have seen.
    let mut rules: Value = serde_json::from_str(&text)?;
    let group = rules["groups"][0]["rules"]
        .as_array_mut()
        .context("the chart has no rules")?;
    group.push(json!({"record": "evaluated_sample_time", "expr": "min(timestamp(up))"}));
    Ok(rules)
}
