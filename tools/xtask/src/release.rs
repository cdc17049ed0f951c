//! The chart, installed by helm, and the process that its Deployment would start: the same flags, as the same
//! ServiceAccount. No node runs here, so whoever wants that process starts it; it has no rights beyond the chart's.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail};
use serde_json::{Value, json};

use crate::{layout, process, tools};

const NAME: &str = "ashlar";
/// Operators on one host cannot share the Pod's fixed ports.
const FREE_PORT: &str = "127.0.0.1:0";

/// A release named `ashlar`, in one namespace of one control plane.
#[derive(Clone, Debug)]
pub struct Release {
    /// The program `helm`.
    pub helm: PathBuf,
    /// The administrator's kubeconfig.
    pub kubeconfig: PathBuf,
    /// Where the release and its operator are.
    pub namespace: String,
}

impl Release {
    /// The helm command that installs the chart with these values (`name=value`), without a Pod.
    pub fn install(&self, values: &[String]) -> Command {
        self.install_chart("charts/ashlar", values)
    }

    /// Like [`Self::install`], for the chart directory or package at `chart`.
    pub fn install_chart(&self, chart: &str, values: &[String]) -> Command {
        let mut helm = Command::new(&self.helm);
        helm.args(["install", NAME, chart, "--namespace", &self.namespace])
            .args(["--create-namespace", "--set", "replicaCount=0"])
            // Garbage collection takes a large part of the CPU time of a short command.
            .env("GOGC", "off")
            .current_dir(layout::root())
            .env("KUBECONFIG", &self.kubeconfig);
        for value in values {
            helm.args(["--set", value]);
        }
        helm
    }

    /// The operator as the Deployment starts it, but with its files in `folder`, which also gets the token.
    pub fn operator(&self, ashlar: &Path, folder: &Path) -> Result<Command> {
        self.write_kubeconfig(NAME, folder)?;
        let deployment = self.kubectl(&["get", "deployment", NAME, "-o", "json"])?;
        let deployment: Value = serde_json::from_str(&deployment)?;
        let container = &deployment["spec"]["template"]["spec"]["containers"][0];
        let mut command = Command::new(ashlar);
        command.env_clear().env("PATH", "/usr/bin:/bin");
        for argument in container["args"].as_array().into_iter().flatten() {
            command.arg(argument.as_str().context("an argument is no text")?);
        }
        for variable in container["env"].as_array().into_iter().flatten() {
            let name = variable["name"].as_str().context("a variable has no name")?;
            let field = variable["valueFrom"]["fieldRef"]["fieldPath"].as_str();
            match (variable["value"].as_str(), field) {
                (Some(_), None) if name == "ASHLAR_WEBHOOK_ADDRESS" => command.env(name, FREE_PORT),
                (Some(_), None) if name == "ASHLAR_JOB_PROVIDER_CACHE_ADDRESS" => {
                    command.env(name, FREE_PORT)
                }
                (Some(_), None) if name == "ASHLAR_JOB_PROVIDER_CACHE_HOST" => command.env(name, "127.0.0.1"),
                (Some(value), None) => command.env(name, value),
                (None, Some("metadata.namespace")) => command.env(name, &self.namespace),
                (None, Some("metadata.name")) => command.env(name, format!("{NAME}-pod")),
                _ => bail!("the Deployment's variable {name} is not understood here"),
            };
        }
        command
            .env("ASHLAR_HEALTH_ADDRESS", FREE_PORT)
            .env("ASHLAR_CACHE_DIR", folder.join("c"))
            .env("ASHLAR_SOURCE_CACHE_DIR", folder.join("s"))
            .env("ASHLAR_WORK_DIR", folder.join("w"))
            .env("KUBECONFIG", folder.join("kubeconfig"));
        Ok(command)
    }

    /// The console as its Deployment starts it, but on a port of loopback, and with the files of its Secret in `folder`.
    pub fn console(&self, ashlar: &Path, folder: &Path, port: u16) -> Result<Command> {
        let selector = format!("--selector=app.kubernetes.io/name={NAME}-console");
        let pod = self.kubectl(&[
            "get",
            "deployments",
            &selector,
            "-o=jsonpath={.items[0].spec.template.spec}",
        ])?;
        let mut pod: Value = serde_json::from_str(&pod)?;
        self.write_kubeconfig(pod["serviceAccountName"].as_str().unwrap_or_default(), folder)?;
        let mut arguments: Vec<String> = serde_json::from_value(pod["containers"][0]["args"].take())?;
        arguments.retain(|argument| !argument.starts_with("--secret-dir="));
        let mut command = Command::new(ashlar);
        command.env_clear().env("KUBECONFIG", folder.join("kubeconfig"));
        command
            .args(arguments)
            .arg(format!("--address=127.0.0.1:{port}"))
            .arg("--secret-dir")
            .arg(folder);
        Ok(command)
    }

    /// Writes a kubeconfig for one of the chart's ServiceAccounts. As in a Pod, its token is in a separate file.
    fn write_kubeconfig(&self, account: &str, folder: &Path) -> Result<()> {
        let token = self.kubectl(&["create", "token", account, "--duration=24h"])?;
        fs::write(folder.join("token"), token.trim())?;
        let administrator: Value = serde_json::from_slice(&fs::read(&self.kubeconfig)?)
            .context("the kubeconfig is not the JSON file that `cargo xtask` wrote")?;
        let config = json!({
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "c", "cluster": administrator["clusters"][0]["cluster"]}],
            "users": [{"name": "u", "user": {"tokenFile": folder.join("token")}}],
            "contexts": [{"name": "x", "context": {"cluster": "c", "user": "u", "namespace": self.namespace}}],
            "current-context": "x",
        });
        let file = folder.join("kubeconfig");
        fs::write(&file, config.to_string()).with_context(|| format!("cannot write {}", file.display()))
    }

    fn kubectl(&self, arguments: &[&str]) -> Result<String> {
        let mut kubectl = Command::new(tools::kubectl()?);
        kubectl
            .args(["--namespace", &self.namespace])
            .args(arguments)
            .env("GOGC", "off")
            .env("KUBECONFIG", &self.kubeconfig);
        process::output(&mut kubectl)
    }
}
