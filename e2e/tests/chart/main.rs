//! Renders the chart with `helm template` and checks the Deployment. These tests need no cluster.

mod approvals;
mod authors;
mod checks;
mod clusters;
mod console;
mod gitops;
mod integrations;
mod monitoring;
mod network;
mod node_test;
mod provider_cache;
mod reference;

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result};
use ashlar_testkit::{layout, process};
use serde_json::{Value, json};

const RELEASED_VALUES: &str = include_str!("released-values.yaml");
const PROBES: [&str; 3] = ["startupProbe", "livenessProbe", "readinessProbe"];
/// Makes Helm print the Deployment as JSON.
const AS_JSON: &str = r#"{{ include "ashlar/templates/deployment.yaml" . | fromYaml | toJson }}"#;

#[derive(Debug, PartialEq)]
struct Deployment(Value);

impl Deployment {
    /// Renders `values` as a new installation and as an upgrade with reused values. Both must give the same result.
    fn render(values: &str) -> Result<Self> {
        let directory = tempfile::tempdir()?;
        let directory = directory.path();
        process::output(
            Command::new("cp")
                .arg("-R")
                .arg(layout::root().join("charts/ashlar"))
                .arg(directory),
        )?;
        fs::write(directory.join("ashlar/templates/json.yaml"), AS_JSON)?;
        fs::write(directory.join("user.yaml"), values)?;
        let installed = Self::template(directory)?;
        // `helm upgrade --reuse-values` replaces the new chart's defaults with the old chart's.
        fs::write(directory.join("ashlar/values.yaml"), RELEASED_VALUES)?;
        assert_eq!(
            installed,
            Self::template(directory)?,
            "reused values render differently"
        );
        Ok(installed)
    }

    fn template(directory: &Path) -> Result<Self> {
        let helm = ashlar_e2e::tool("ASHLAR_HELM")?;
        let arguments = [
            "template",
            "./ashlar",
            "--values=user.yaml",
            "--show-only=templates/json.yaml",
        ];
        let text = process::output(Command::new(helm).args(arguments).current_dir(directory))?;
        let line = text
            .lines()
            .find(|line| line.starts_with('{'))
            .context("Helm printed no JSON")?;
        Ok(Self(serde_json::from_str(line)?))
    }

    fn pod(&self) -> &Value {
        &self.0["spec"]["template"]["spec"]
    }

    fn container(&self) -> &Value {
        &self.pod()["containers"][0]
    }

    fn env(&self, name: &str) -> Option<&str> {
        let variables = self.container()["env"].as_array()?;
        variables.iter().find(|variable| variable["name"] == name)?["value"].as_str()
    }
}

#[test]
fn defaults_download_providers_and_wait_for_readiness() -> Result<()> {
    let deployment = Deployment::render("")?;
    assert_eq!(deployment.env("ASHLAR_PROVIDER_DOWNLOADS"), Some("true"));
    assert_eq!(deployment.env("ASHLAR_PLAN_FILES_MIB"), Some("64"));
    assert_eq!(deployment.env("ASHLAR_HEALTH_ADDRESS"), Some("[::]:9440"));
    assert_eq!(
        deployment.0["spec"]["strategy"]["rollingUpdate"]["maxUnavailable"],
        0
    );
    for (probe, path) in PROBES.into_iter().zip(["/healthz", "/healthz", "/readyz"]) {
        assert_eq!(
            deployment.container()[probe]["httpGet"],
            json!({"path": path, "port": 9440})
        );
    }
    Ok(())
}

#[test]
fn released_values_file_renders_the_defaults() -> Result<()> {
    assert_eq!(Deployment::render(RELEASED_VALUES)?, Deployment::render("")?);
    Ok(())
}

#[test]
fn values_reach_the_operator() -> Result<()> {
    let deployment = Deployment::render("{providers: {downloads: false}, work: {planFilesMiB: 128}}")?;
    assert_eq!(deployment.env("ASHLAR_PROVIDER_DOWNLOADS"), Some("false"));
    assert_eq!(deployment.env("ASHLAR_PLAN_FILES_MIB"), Some("128"));
    Ok(())
}

#[test]
fn only_explicit_evaluation_limits_reach_the_operator() -> Result<()> {
    let deployment = Deployment::render("evaluation: {maxInstances: 2000000}")?;
    assert_eq!(deployment.env("ASHLAR_MAX_INSTANCES"), Some("2000000"));
    assert_eq!(deployment.env("ASHLAR_MAX_PLANNED_MIB"), None);
    Ok(())
}

#[test]
fn null_removes_ids_and_keeps_the_other_restrictions() -> Result<()> {
    let deployment =
        Deployment::render("podSecurityContext: {runAsUser: null, runAsGroup: null, fsGroup: null}")?;
    assert_eq!(
        deployment.pod()["securityContext"],
        json!({"runAsNonRoot": true, "seccompProfile": {"type": "RuntimeDefault"}})
    );
    Ok(())
}

#[test]
fn null_removes_whole_security_contexts() -> Result<()> {
    let deployment = Deployment::render("{podSecurityContext: null, securityContext: null}")?;
    assert_eq!(deployment.pod().get("securityContext"), None);
    assert_eq!(deployment.container()["securityContext"], json!({}));
    Ok(())
}

#[test]
fn provider_uid_adds_to_the_security_context() -> Result<()> {
    let deployment = Deployment::render(
        "providers: {uid: 65533}\nsecurityContext: {runAsUser: 7, runAsNonRoot: true, capabilities: {add: [KILL, FOWNER]}}",
    )?;
    let expected = json!({
        "runAsNonRoot": false,
        "runAsUser": 0,
        "runAsGroup": 0,
        "allowPrivilegeEscalation": false,
        "readOnlyRootFilesystem": true,
        "capabilities": {"drop": ["ALL"], "add": ["CHOWN", "DAC_OVERRIDE", "KILL", "SETGID", "SETUID", "FOWNER"]},
    });
    assert_eq!(deployment.container()["securityContext"], expected);
    Ok(())
}

#[test]
fn probes_can_be_removed_tuned_and_replaced() -> Result<()> {
    let deployment = Deployment::render(
        "{startupProbe: null, livenessProbe: {periodSeconds: 7}, readinessProbe: {tcpSocket: {port: 80}}}",
    )?;
    let container = deployment.container();
    assert_eq!(container.get("startupProbe"), None);
    assert_eq!(container["livenessProbe"]["periodSeconds"], 7);
    assert_eq!(container["livenessProbe"]["httpGet"]["port"], 9440);
    assert_eq!(container["readinessProbe"]["tcpSocket"]["port"], 80);
    assert_eq!(container["readinessProbe"].get("httpGet"), None);
    Ok(())
}

#[test]
fn health_port_zero_disables_probes() -> Result<()> {
    let deployment = Deployment::render("health: {port: 0}")?;
    assert_eq!(deployment.env("ASHLAR_HEALTH_ADDRESS"), None);
    for field in PROBES.into_iter().chain(["ports"]) {
        assert_eq!(deployment.container().get(field), None);
    }
    Ok(())
}

#[test]
fn shared_port_is_declared_once() -> Result<()> {
    let deployment = Deployment::render("metrics: {port: 9440}")?;
    assert_eq!(
        deployment.container()["ports"],
        json!([{"name": "metrics", "containerPort": 9440}])
    );
    Ok(())
}

#[test]
fn remote_sidecar_uses_the_recreate_strategy() -> Result<()> {
    let deployment = Deployment::render(
        "sidecars: {a/b: {network: tcp, address: '192.0.2.1:1', protocol: 5, version: 1.0.0, remote: true}}",
    )?;
    assert_eq!(deployment.0["spec"]["strategy"], json!({"type": "Recreate"}));
    Ok(())
}

#[test]
fn schema_rejects_invalid_values() {
    for (values, field) in [
        ("providers: {downloads: 'no'}", "downloads"),
        ("work: {planFilesMiB: 0}", "planFilesMiB"),
        ("work: {planFilesMiB: 257}", "planFilesMiB"),
        ("proxy: {https: 'proxy.test:3128'}", "https"),
        ("proxy: {noProxy: ['']}", "noProxy"),
        ("caBundle: {name: ca}", "caBundle"),
        ("health: {port: 65536}", "port"),
        ("hostAliases: [{ip: 192.0.2.1}]", "hostnames"),
    ] {
        let error = Deployment::render(values).unwrap_err().to_string();
        assert!(error.contains("schema") && error.contains(field), "{error}");
    }
}

#[test]
fn conflicting_values_name_the_fix() {
    for (values, fix) in [
        (
            "proxy: {existingSecret: a, http: 'http://proxy.test'}",
            "put both URLs in the Secret",
        ),
        ("caBundle: {configMap: a, secret: b}", "set only one of caBundle"),
        (
            "{proxy: {existingSecret: a}, extraEnv: [{name: no_proxy}]}",
            "move its entries to proxy.noProxy",
        ),
        (
            "{caBundle: {secret: a}, extraEnv: [{name: SSL_CERT_DIR}]}",
            "conflicts with caBundle",
        ),
        ("providers: {limits: {processes: 9}}", "set providers.uid"),
        (
            "{replicaCount: 2, sidecars: {a/b: {network: tcp, address: a, protocol: 5, version: a, remote: true}}}",
            "set replicaCount to 1",
        ),
    ] {
        let error = Deployment::render(values).unwrap_err().to_string();
        assert!(error.contains(fix), "{error}");
    }
}
