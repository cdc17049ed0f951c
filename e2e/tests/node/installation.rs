//! A Helm release with running Pods, uninstalled at the end of its test.

use std::fs;
use std::process::Command;
use std::sync::{Mutex, MutexGuard, PoisonError};

use anyhow::{Context, Result};
use ashlar_testkit::{layout, process};
use serde_json::Value;

use crate::environment::{kubectl, read, registry_file, variable, wait_for};

/// Serializes the tests.
static CLUSTER: Mutex<()> = Mutex::new(());

pub(crate) struct Installation {
    /// The address of the mock registry.
    address: String,
    _exclusive: MutexGuard<'static, ()>,
}

impl Installation {
    /// Installs the chart with the image, the mock registry's address and CA, and `values` (`name=value`).
    pub(crate) fn new(values: &[&str]) -> Result<Self> {
        let installation = Self::prepare()?;
        installation.install(values)?;
        Ok(installation)
    }

    /// Reserves the cluster for a test that runs `helm install` itself, with [`Self::registry_values`].
    pub(crate) fn prepare() -> Result<Self> {
        // Read first: without it, kubectl would use the developer's own cluster.
        let address = variable("ASHLAR_NODE_ADDRESS")?;
        let installation = Self {
            address,
            _exclusive: CLUSTER.lock().unwrap_or_else(PoisonError::into_inner),
        };
        prepare_namespace()?;
        Ok(installation)
    }

    /// Deletes the cluster with its etcd data and certificates, and installs the chart's defaults in a new one.
    pub(crate) fn replace_cluster(&self) -> Result<()> {
        let request = variable("ASHLAR_NODE_RESET")?;
        fs::write(&request, "")?;
        wait_for("the new cluster", || Ok((!fs::exists(&request)?).then_some(())))?;
        prepare_namespace()?;
        self.install(&[])
    }

    fn install(&self, values: &[&str]) -> Result<()> {
        let common = [
            "image.repository=localhost/ashlar,image.tag=default",
            &self.registry_values(),
        ];
        helm(
            "install ashlar charts/ashlar --wait --timeout=3m",
            &[&common, values].concat(),
        )
    }

    /// The chart values that select the mock registry, in the syntax of `--set`.
    pub(crate) fn registry_values(&self) -> String {
        let address = &self.address;
        format!(
            "hostAliases[0].ip={address},hostAliases[0].hostnames={{registry.terraform.io}},providers.secret=registry"
        )
    }

    /// Runs `helm upgrade --wait` with more values.
    pub(crate) fn upgrade(&self, values: &[&str], timeout: &str) -> Result<()> {
        helm(
            &format!("upgrade ashlar charts/ashlar --reuse-values --wait --timeout={timeout}"),
            values,
        )
    }

    pub(crate) fn pods(&self) -> Result<Vec<Value>> {
        read("/api/v1/namespaces/ashlar-system/pods")?["items"]
            .as_array()
            .cloned()
            .context("the API server returned no list")
    }

    /// Replaces the Pods, which discards their emptyDir volumes.
    pub(crate) fn restart(&self) -> Result<()> {
        kubectl("-n ashlar-system delete pods --all --timeout=3m")?;
        kubectl("-n ashlar-system rollout status deployment/ashlar --timeout=3m").map(drop)
    }

    /// Runs a command in the operator container.
    pub(crate) fn exec(&self, command: &str) -> Result<String> {
        kubectl(&format!("-n ashlar-system exec deployment/ashlar -- {command}"))
    }

    fn uninstall(&self) -> Result<()> {
        helm("uninstall ashlar --ignore-not-found", &[])?;
        kubectl("-n ashlar-system delete pod ashlar-test-operator --ignore-not-found")?;
        wait_for("the Pods to stop", || Ok(self.pods()?.is_empty().then_some(())))?;
        for name in kubectl("get workspaces --output=name")?.lines() {
            kubectl(&format!(
                r#"patch {name} --type=merge --patch={{"metadata":{{"finalizers":null}}}}"#
            ))?;
        }
        let kinds = "workspaces,operations,planapprovals,repositories,pullrequests,notifiers,secrets,leases";
        kubectl(&format!("delete {kinds} --all --timeout=1m")).map(drop)
    }
}

impl Drop for Installation {
    #[expect(
        clippy::print_stderr,
        reason = "the test harness shows this output when a test fails"
    )]
    fn drop(&mut self) {
        for line in [
            "get workspaces --output=jsonpath={.items[*].status}",
            "-n ashlar-system get pods",
            "-n ashlar-system get events --field-selector=type=Warning,reason!=MissingClusterDNS",
            "-n ashlar-system logs --selector=app.kubernetes.io/name=ashlar --tail=40",
        ] {
            eprintln!(
                "$ kubectl {line}\n{}",
                kubectl(line).unwrap_or_else(|error| error.to_string())
            );
        }
        if let Err(error) = self.uninstall() {
            eprintln!("failed to uninstall the release: {error:#}");
        }
    }
}

fn prepare_namespace() -> Result<()> {
    if kubectl("get namespace ashlar-system --ignore-not-found")?.is_empty() {
        kubectl("create namespace ashlar-system")?;
        enforce_pod_security()?;
        let authority = registry_file("ca.crt")?;
        kubectl(&format!(
            "-n ashlar-system create secret generic registry --from-file={}",
            authority.display()
        ))?;
    }
    Ok(())
}

fn enforce_pod_security() -> Result<()> {
    kubectl("label namespace ashlar-system pod-security.kubernetes.io/enforce=restricted")?;
    wait_for("Pod Security to reject an unrestricted Pod", || {
        let rejection = kubectl("-n ashlar-system run unrestricted --image=none --dry-run=server").err();
        Ok(rejection
            .filter(|error| error.to_string().contains("violates PodSecurity"))
            .map(drop))
    })
}

pub(crate) fn helm(line: &str, values: &[&str]) -> Result<()> {
    let values = values.iter().flat_map(|value| ["--set", value]);
    process::output(helm_command(line)?.args(values)).map(drop)
}

pub(crate) fn helm_command(line: &str) -> Result<Command> {
    let mut helm = Command::new(variable("ASHLAR_HELM")?);
    helm.args(line.split(' '))
        .arg("--namespace=ashlar-system")
        .env("GOGC", "400")
        .current_dir(layout::root());
    Ok(helm)
}
