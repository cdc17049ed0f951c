//! Installs the chart with Helm, and builds the commands that its Deployments would run.
//!
//! The control plane has no node, so the caller starts them. They have the flags and ServiceAccounts of their Pods.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use crate::{cluster::Api, layout, process, tools};

const NAME: &str = "ashlar";
/// Operators on one host cannot share the Pod's fixed ports.
const FREE_PORT: &str = "127.0.0.1:0";

/// Installs the CRDs that `ashlar` prints, and waits until they are established.
pub fn install_crds(ashlar: &Path, kubeconfig: &Path) -> Result<()> {
    let file = tempfile::NamedTempFile::new()?;
    fs::write(&file, process::output(Command::new(ashlar).arg("crd"))?)?;
    let apply = [
        "apply",
        "--server-side",
        "--force-conflicts",
        "--validate=false",
        "-f",
    ];
    process::output(kubectl(kubeconfig)?.args(apply).arg(file.path()))?;
    wait_for_crds(kubeconfig)
}

/// Waits until all CRDs are established.
pub fn wait_for_crds(kubeconfig: &Path) -> Result<()> {
    let start = Instant::now();
    // Unlike this query, `kubectl wait` fails on a new CRD that has no conditions yet.
    let query = r#"-o=jsonpath={range .items[*]}{.metadata.name}={.status.conditions[?(@.type=="Established")].status} {end}"#;
    loop {
        let result = process::output(kubectl(kubeconfig)?.args(["get", "crd", query]));
        match result {
            Ok(list) if list.split_whitespace().all(|crd| crd.ends_with("=True")) => return Ok(()),
            _ if start.elapsed() < process::TIMEOUT => thread::sleep(Duration::from_millis(250)),
            _ => bail!("the CRDs are not established: {}", result?),
        }
    }
}

/// Writes the file `kubeconfig` for a ServiceAccount to `directory`. As in a Pod, its token is in a separate file.
pub(crate) fn write_kubeconfig(
    administrator: &Path,
    namespace: &str,
    account: &str,
    directory: &Path,
) -> Result<()> {
    let request = ["--namespace", namespace, "create", "token", account];
    let token = process::output(kubectl(administrator)?.args(request).arg("--duration=24h"))?;
    write_credentials(administrator, namespace, token.trim(), directory)
}

fn write_credentials(administrator: &Path, namespace: &str, token: &str, directory: &Path) -> Result<()> {
    fs::write(directory.join("token"), token)?;
    let administrator: Value = serde_json::from_slice(&fs::read(administrator)?)
        .context("the kubeconfig is not the JSON file that `cargo xtask` wrote")?;
    let config = json!({
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [{"name": "c", "cluster": administrator["clusters"][0]["cluster"]}],
        "users": [{"name": "u", "user": {"tokenFile": directory.join("token")}}],
        "contexts": [{"name": "x", "context": {"cluster": "c", "user": "u", "namespace": namespace}}],
        "current-context": "x",
    });
    let file = directory.join("kubeconfig");
    fs::write(&file, config.to_string()).with_context(|| format!("cannot write {}", file.display()))
}

fn kubectl(kubeconfig: &Path) -> Result<Command> {
    let mut kubectl = Command::new(tools::kubectl()?);
    kubectl.env("GOGC", "off").env("KUBECONFIG", kubeconfig);
    Ok(kubectl)
}

/// Checks need the operator's address before it listens, and after a restart. Each directory therefore has its own loopback address.
fn checks_address(directory: &Path) -> String {
    let hash = Sha256::digest(directory.as_os_str().as_encoded_bytes());
    format!("127.{}.{}.{}:9494", hash[0].clamp(1, 254), hash[1], hash[2])
}

/// A release named `ashlar`, in one namespace of one control plane.
#[derive(Clone, Debug)]
pub struct Release {
    /// The path of `helm`.
    pub helm: PathBuf,
    /// The administrator's kubeconfig.
    pub kubeconfig: PathBuf,
    /// The namespace of the release and its operator.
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

    /// The operator as the Deployment starts it, but with its files in `directory`, which also gets the token.
    pub fn operator(&self, ashlar: &Path, directory: &Path) -> Result<Command> {
        write_kubeconfig(&self.kubeconfig, &self.namespace, NAME, directory)?;
        let deployment = self.kubectl(&["get", "deployment", NAME, "-o", "json"])?;
        let deployment: Value = serde_json::from_str(&deployment)?;
        self.operator_command(&deployment, ashlar, directory)
    }

    /// Like [`Self::operator`], with an administrator's client instead of two kubectl processes.
    pub fn operator_with(&self, api: &Api, ashlar: &Path, directory: &Path) -> Result<Command> {
        let namespace = &self.namespace;
        let path = format!("/api/v1/namespaces/{namespace}/serviceaccounts/{NAME}/token");
        let request = json!({
            "apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": {"expirationSeconds": 24 * 3600},
        });
        let response: Value = serde_json::from_reader(api.request("POST", &path, &request.to_string())?)?;
        let token = response["status"]["token"]
            .as_str()
            .context("the TokenRequest has no token")?;
        write_credentials(&self.kubeconfig, namespace, token, directory)?;
        let deployment = api.get(&format!(
            "/apis/apps/v1/namespaces/{namespace}/deployments/{NAME}"
        ))?;
        self.operator_command(&deployment, ashlar, directory)
    }

    fn operator_command(&self, deployment: &Value, ashlar: &Path, directory: &Path) -> Result<Command> {
        let container = &deployment["spec"]["template"]["spec"]["containers"][0];
        let mut command = Command::new(ashlar);
        command.env_clear().env("PATH", "/usr/bin:/bin");
        for argument in container["args"].as_array().into_iter().flatten() {
            command.arg(argument.as_str().context("an argument is not a string")?);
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
                (Some(_), None) if name == "ASHLAR_CHECKS_ADDRESS" => {
                    command.env(name, checks_address(directory))
                }
                (Some(_), None) if name == "ASHLAR_CHECKS_URL" => {
                    command.env(name, format!("http://{}", checks_address(directory)))
                }
                (Some(value), None) => command.env(name, value),
                (None, Some("metadata.namespace")) => command.env(name, &self.namespace),
                (None, Some("metadata.name")) => command.env(name, format!("{NAME}-pod")),
                _ => bail!("the Deployment's variable {name} has an unsupported source"),
            };
        }
        command
            .env("ASHLAR_HEALTH_ADDRESS", FREE_PORT)
            .env("ASHLAR_CACHE_DIR", directory.join("c"))
            .env("ASHLAR_SOURCE_CACHE_DIR", directory.join("s"))
            .env("ASHLAR_WORK_DIR", directory.join("w"))
            .env("KUBECONFIG", directory.join("kubeconfig"));
        Ok(command)
    }

    /// The console as its Deployment starts it, but on a port of loopback, and with the files of its Secret in `directory`.
    pub fn console(&self, ashlar: &Path, directory: &Path, port: u16) -> Result<Command> {
        let selector = format!("--selector=app.kubernetes.io/name={NAME}-console");
        let pod = self.kubectl(&[
            "get",
            "deployments",
            &selector,
            "-o=jsonpath={.items[0].spec.template.spec}",
        ])?;
        let mut pod: Value = serde_json::from_str(&pod)?;
        let account = pod["serviceAccountName"].as_str().unwrap_or_default();
        write_kubeconfig(&self.kubeconfig, &self.namespace, account, directory)?;
        let mut arguments: Vec<String> = serde_json::from_value(pod["containers"][0]["args"].take())?;
        arguments.retain(|argument| !argument.starts_with("--secret-dir="));
        let mut command = Command::new(ashlar);
        command
            .env_clear()
            .env("KUBECONFIG", directory.join("kubeconfig"));
        command
            .args(arguments)
            .arg(format!("--address=127.0.0.1:{port}"))
            .arg("--secret-dir")
            .arg(directory);
        Ok(command)
    }

    fn kubectl(&self, arguments: &[&str]) -> Result<String> {
        process::output(
            kubectl(&self.kubeconfig)?
                .args(["--namespace", &self.namespace])
                .args(arguments),
        )
    }
}

/// The content of `values-production.yaml` in the form of Helm's `--set`, for an operator that runs as a local process.
///
/// It omits the replicas and the metrics, because the control plane has neither nodes nor the Prometheus Operator. It
/// also omits the providers, which the caller must allow and supply from a mirror, so that no registry is contacted.
pub fn production_values() -> Result<Vec<String>> {
    const OMITTED: [&str; 4] = ["replicaCount", "metrics", "providers", "providerMirrors"];

    let file = fs::read_to_string(layout::root().join("charts/ashlar/values-production.yaml"))?;
    let values: serde_json::Map<String, Value> = serde_saphyr::from_str(&file)?;
    let used = values
        .iter()
        .filter(|(name, _)| !OMITTED.contains(&name.as_str()));
    Ok(used.flat_map(|(name, value)| assignments(name, value)).collect())
}

/// A value and its descendants in the form of Helm's `--set`.
fn assignments(path: &str, value: &Value) -> Vec<String> {
    match value {
        Value::Object(fields) => {
            let fields = fields.iter();
            fields
                .flat_map(|(name, value)| assignments(&format!("{path}.{name}"), value))
                .collect()
        }
        Value::Array(items) => {
            let items = items.iter().enumerate();
            items
                .flat_map(|(index, value)| assignments(&format!("{path}[{index}]"), value))
                .collect()
        }
        Value::String(text) => vec![format!("{path}={text}")],
        other => vec![format!("{path}={other}")],
    }
}
