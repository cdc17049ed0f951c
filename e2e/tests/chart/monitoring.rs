//! The chart's Service, ServiceMonitor, alerts, dashboard and NetworkPolicy.

use std::{collections::BTreeMap, fs, process::Command};

use anyhow::{Context, Result};
use ashlar_e2e::promtool;
use ashlar_testkit::{layout, process};
use serde_json::{Value, json};

use crate::{Deployment, RELEASED_VALUES};

const ALERT_TESTS: [&str; 2] = [
    include_str!("alert-tests.yaml"),
    include_str!("lasting-alert-tests.yaml"),
];
const ENABLED: &str = "metrics: {port: 8080, serviceMonitor: {enabled: true, interval: 1m, labels: {release: p}}, \
    prometheusRule: {enabled: true}, dashboard: {enabled: true}}\nnetworkPolicy: {enabled: true}";
const KINDS: [&str; 7] = [
    "Service",
    "Ingress",
    "ServiceMonitor",
    "PrometheusRule",
    "ConfigMap",
    "NetworkPolicy",
    "CiliumNetworkPolicy",
];

/// The objects of [`KINDS`], by kind. An upgrade with reused values must render the same ones.
pub(super) fn render(values: &str) -> Result<BTreeMap<String, Value>> {
    let directory = tempfile::tempdir()?;
    let directory = directory.path();
    let chart = layout::root().join("charts/ashlar");
    process::output(Command::new("cp").arg("-R").arg(chart).arg(directory))?;
    fs::write(directory.join("user.yaml"), values)?;
    let template = || -> Result<BTreeMap<String, Value>> {
        let helm = ashlar_e2e::tool("ASHLAR_HELM")?;
        let arguments =
            "template ashlar ./ashlar --namespace=ops --values=user.yaml --set=crds.install=false";
        let text = process::output(
            Command::new(helm)
                .args(arguments.split(' '))
                .current_dir(directory),
        )?;
        let mut objects = BTreeMap::new();
        for kind in KINDS {
            let line = format!("\nkind: {kind}\n");
            if let Some(document) = text.split("\n---\n").find(|document| document.contains(&line)) {
                objects.insert(kind.to_owned(), serde_saphyr::from_str(document)?);
            }
        }
        Ok(objects)
    };
    let installed = template()?;
    fs::write(directory.join("ashlar/values.yaml"), RELEASED_VALUES)?;
    assert_eq!(installed, template()?, "reused values render differently");
    Ok(installed)
}

fn alert_names(rule: &Value) -> Vec<&str> {
    let rules = rule["spec"]["groups"][0]["rules"]
        .as_array()
        .into_iter()
        .flatten();
    rules.filter_map(|rule| rule["alert"].as_str()).collect()
}

#[test]
fn a_metrics_port_alone_creates_no_objects() -> Result<()> {
    assert_eq!(render("metrics: {port: 8080}")?, BTreeMap::new());
    Ok(())
}

#[test]
fn the_notification_address_reaches_the_operator() -> Result<()> {
    let deployment = Deployment::render("notifications: {address: 'http://flux.test'}")?;
    let variables = deployment.container()["env"].as_array().context("no variables")?;
    assert!(variables.contains(&json!({"name": "ASHLAR_EVENTS_ADDRESS", "value": "http://flux.test"})));
    Ok(())
}

#[test]
fn the_service_monitor_selects_the_metrics_port() -> Result<()> {
    let (objects, deployment) = (render(ENABLED)?, Deployment::render(ENABLED)?);
    let (service, monitor) = (&objects["Service"], &objects["ServiceMonitor"]);
    let selector = monitor["spec"]["selector"]["matchLabels"].as_object();
    for (label, value) in selector.context("no selector")? {
        assert_eq!(&service["metadata"]["labels"][label], value);
    }
    let (port, endpoint) = (&service["spec"]["ports"][0], &monitor["spec"]["endpoints"][0]);
    assert_eq!(port["targetPort"], deployment.container()["ports"][0]["name"]);
    let relabeling = json!({"action": "replace", "targetLabel": "job", "replacement": "ops/ashlar"});
    assert_eq!(
        *endpoint,
        json!({"port": port["name"], "interval": "1m", "honorLabels": true, "relabelings": [relabeling]})
    );
    assert_eq!(monitor["metadata"]["labels"]["release"], "p");

    let dashboard = &objects["ConfigMap"];
    assert_eq!(dashboard["metadata"]["labels"]["grafana_dashboard"], "1");
    let file = fs::read_to_string(layout::root().join("charts/ashlar/dashboards/ashlar.json"))?;
    assert_eq!(
        dashboard["data"]["ashlar.json"].as_str().map(str::trim),
        Some(file.trim())
    );
    Ok(())
}

// Guards: guarantee an-alert-lasts-as-long-as-its-problem
#[test]
fn promtool_tests_each_alert() -> Result<()> {
    let rule = &render(ENABLED)?["PrometheusRule"];
    for name in alert_names(rule) {
        assert!(
            ALERT_TESTS.concat().contains(&format!("- alertname: {name}\n")),
            "{name} has no test"
        );
    }
    let directory = tempfile::tempdir()?;
    fs::write(directory.path().join("rules.json"), rule["spec"].to_string())?;
    let files = ["thresholds.yaml", "lasting.yaml"];
    for (file, tests) in files.iter().zip(ALERT_TESTS) {
        fs::write(directory.path().join(file), tests)?;
    }
    let Some(mut promtool) = promtool() else {
        return Ok(());
    };
    let output = promtool
        .args(["test", "rules"])
        .args(files)
        .current_dir(directory.path())
        .output()?;
    assert!(output.status.success(), "{output:?}");
    Ok(())
}

#[test]
fn alerts_can_be_disabled_and_tuned() -> Result<()> {
    let values = "metrics: {port: 8080, prometheusRule: {enabled: true, disabled: [AshlarDown], approvalMinutes: 43200, \
        runbookURL: 'https://manual.test/troubleshooting.html'}}";
    let rule = &render(values)?["PrometheusRule"];
    assert!(!alert_names(rule).contains(&"AshlarDown"));
    assert!(rule.to_string().contains("> 2592000 "), "{rule}");
    assert!(
        rule.to_string()
            .contains("https://manual.test/troubleshooting.html#"),
        "{rule}"
    );

    let all = json!({"enabled": true, "disabled": alert_names(rule)});
    let values = json!({"metrics": {"port": 8080, "prometheusRule": all}});
    assert_eq!(
        alert_names(&render(&values.to_string())?["PrometheusRule"]),
        ["AshlarDown"]
    );
    Ok(())
}

#[test]
fn egress_is_restricted_only_with_the_api_servers_addresses() -> Result<()> {
    let open = &render("networkPolicy: {enabled: true}")?["NetworkPolicy"]["spec"];
    assert_eq!(
        (&open["policyTypes"], open.get("ingress")),
        (&json!(["Ingress"]), None)
    );

    let (peer, rule) = (json!({"podSelector": {}}), json!({"ports": [{"port": 443}]}));
    let policy =
        json!({"enabled": true, "metricsFrom": [peer], "apiServerCIDRs": ["192.0.2.1/32"], "egress": [rule]});
    let values = json!({"metrics": {"port": 8080}, "networkPolicy": policy});
    let restricted = &render(&values.to_string())?["NetworkPolicy"]["spec"];
    assert_eq!(restricted["policyTypes"], json!(["Ingress", "Egress"]));
    assert_eq!(
        restricted["ingress"],
        json!([{"ports": [{"protocol": "TCP", "port": 8080}], "from": [peer]}])
    );
    let dns = json!({"ports": [{"protocol": "UDP", "port": 53}, {"protocol": "TCP", "port": 53}]});
    let openshift_dns = json!({
        "ports": [{"protocol": "UDP", "port": 5353}, {"protocol": "TCP", "port": 5353}],
        "to": [{"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "openshift-dns"}}}],
    });
    assert_eq!(
        restricted["egress"],
        json!([dns, openshift_dns, {"to": [{"ipBlock": {"cidr": "192.0.2.1/32"}}]}, rule])
    );
    Ok(())
}

#[test]
fn cilium_selects_the_api_server_without_its_addresses() -> Result<()> {
    let objects = render("networkPolicy: {enabled: true, cilium: true, egress: [{ports: [{port: 443}]}]}")?;
    let (policy, cilium) = (
        &objects["NetworkPolicy"]["spec"],
        &objects["CiliumNetworkPolicy"]["spec"],
    );
    assert_eq!(
        *cilium,
        json!({"endpointSelector": policy["podSelector"], "egress": [{"toEntities": ["kube-apiserver"]}]})
    );
    assert_eq!(policy["policyTypes"], json!(["Ingress", "Egress"]));
    let rules = policy["egress"].as_array().context("no rules")?;
    assert!(
        rules.len() == 3 && rules.iter().all(|rule| rule["ports"].is_array()),
        "{rules:?}"
    );
    Ok(())
}

#[test]
fn invalid_values_are_rejected() {
    for (values, message) in [
        ("metrics: {serviceMonitor: {enabled: true}}", "set metrics.port"),
        ("metrics: {prometheusRule: {disabled: [Drifted]}}", "disabled"),
        (
            "networkPolicy: {enabled: true, egress: [{}]}",
            "set networkPolicy.apiServerCIDRs",
        ),
        (
            "otel: {endpoint: 'http://user:password@collector.test'}",
            "endpoint",
        ),
    ] {
        let error = render(values).unwrap_err().to_string();
        assert!(error.contains(message), "{error}");
    }
}
