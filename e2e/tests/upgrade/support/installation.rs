//! A control plane with the chart installed.
//!
//! The upgrade tests replace the CRDs, write to etcd and use the same namespace, so each borrows a whole control plane.

use std::{fs::File, path::Path};

use anyhow::{Context, Result};
use ashlar_e2e::{JobRunner, Reader, condition};
use ashlar_testkit::{
    cluster::{Cluster, pool::Borrowed},
    process,
    release::{self, Release},
};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::{Build, KillOnDrop, items, poll, read, summarize_state, temporary_directory, text, write};

/// Stored plans are bound to their namespace, so all fixtures use this one.
pub(crate) const NAMESPACE: &str = "upgrade";

pub(crate) struct Installation<'a> {
    pub(crate) build: &'a Build,
    reader: Reader,
    borrowed: Borrowed,
    release: Release,
    directory: TempDir,
}

impl<'a> Installation<'a> {
    /// Borrows a control plane and installs the build's chart without the CRD.
    pub(crate) fn new(build: &'a Build) -> Result<Self> {
        let installation = Self::without_chart(build)?;
        installation.install_chart(&[])?;
        Ok(installation)
    }

    /// Borrows a control plane, and creates only the namespace.
    pub(crate) fn without_chart(build: &'a Build) -> Result<Self> {
        let directory = temporary_directory()?;
        let helm = build.tools.path("ASHLAR_HELM")?.to_owned();
        let borrowed = Borrowed::take(&build.tools)?;
        let kubeconfig = borrowed.cluster.kubeconfig();
        let release = Release {
            helm,
            kubeconfig: kubeconfig.clone(),
            namespace: NAMESPACE.to_owned(),
        };
        let installation = Self {
            build,
            reader: Reader::new(&kubeconfig),
            borrowed,
            release,
            directory,
        };
        installation.kubectl(&["create", "namespace", NAMESPACE])?;
        Ok(installation)
    }

    pub(crate) fn cluster(&self) -> &Cluster {
        &self.borrowed.cluster
    }

    /// Installs the build's chart without the CRD, and with additional values (`name=value`).
    pub(crate) fn install_chart(&self, additional: &[String]) -> Result<()> {
        self.install_chart_with(None, additional)
    }

    /// Like [`Self::install_chart`], with a values file.
    pub(crate) fn install_chart_with(&self, file: Option<&Path>, additional: &[String]) -> Result<()> {
        process::output(&mut self.helm_install(file, additional)?).map(drop)
    }

    /// Installs the chart over some of its objects, which a fixture has restored without their field managers.
    pub(crate) fn install_chart_over_fixture(&self) -> Result<()> {
        process::output(self.helm_install(None, &[])?.arg("--force-conflicts")).map(drop)
    }

    fn helm_install(&self, file: Option<&Path>, additional: &[String]) -> Result<std::process::Command> {
        let values = [
            "crds.install=false".to_owned(),
            "sources.permittedNetworks={127.0.0.0/8}".to_owned(),
            format!("providerMirrors={{{}}}", self.build.mirror()?.display()),
        ];
        let mut helm = self.release.install(&[&values, additional].concat());
        // The node tests install the chart with client-side validation.
        helm.arg("--disable-openapi-validation");
        if let Some(file) = file {
            helm.arg("--values").arg(file);
        }
        helm.current_dir(&self.build.source);
        Ok(helm)
    }

    /// Creates or updates the CRDs in a YAML text, unless they are the last ones that this control plane received.
    pub(crate) fn install_crd(&self, yaml: &str) -> Result<()> {
        let installed = self.cluster().directory().join("installed-crds.yaml");
        if read(&installed).is_ok_and(|text| text == yaml) {
            return Ok(());
        }

        write(&installed, "")?;
        self.submit(&["apply", "--server-side"], yaml)?;
        release::wait_for_crds(&self.cluster().kubeconfig())?;
        write(&installed, yaml)
    }

    /// Starts the operator with the chart's settings and ServiceAccount.
    pub(crate) fn start_operator(&self) -> Result<KillOnDrop> {
        let log = File::create(self.path().join("log"))?;
        let mut command = self
            .release
            .operator_with(self.reader.api(), &self.build.binary, self.path())?;
        command
            .args(["--log-format", "text"])
            .stdout(log.try_clone()?)
            .stderr(log);
        Ok(KillOnDrop(command.spawn()?))
    }

    /// Runs the Pods of Jobs with the build's binary.
    pub(crate) fn start_job_runner(&self) -> Result<JobRunner> {
        JobRunner::start(&self.build.binary, &self.cluster().kubeconfig(), NAMESPACE)
    }

    fn path(&self) -> &Path {
        self.directory.path()
    }

    pub(crate) fn kubectl(&self, arguments: &[&str]) -> Result<String> {
        process::output(
            self.cluster()
                .kubectl()
                .args(["--namespace", NAMESPACE])
                .args(arguments),
        )
    }

    /// Runs a kubectl command that takes a manifest.
    pub(crate) fn submit(&self, arguments: &[&str], manifest: &str) -> Result<String> {
        let file = self.path().join("manifest");
        write(&file, manifest)?;
        self.kubectl(&[arguments, &["--filename", &file.to_string_lossy()]].concat())
    }

    /// Creates an object of one of Ashlar's kinds.
    pub(crate) fn create(&self, kind: &str, metadata: &Value, spec: &Value) -> Result<()> {
        self.submit(&["create"], &manifest(kind, metadata, spec))
            .map(drop)
    }

    /// Returns the objects that `kubectl get` lists for these arguments.
    pub(crate) fn list(&self, arguments: &[&str]) -> Result<Vec<Value>> {
        if let [kind] = arguments
            && let Some(collection) = Reader::collection(NAMESPACE, kind)
        {
            return self.reader.list(&collection);
        }
        let list: Value = serde_json::from_str(&self.kubectl(&[&["get", "-o=json"], arguments].concat())?)?;
        Ok(items(&list["items"]).cloned().collect())
    }

    /// Returns an object, or null if it does not exist.
    pub(crate) fn get(&self, kind: &str, name: &str) -> Result<Value> {
        if let Some(collection) = Reader::collection(NAMESPACE, kind) {
            return Ok(self.reader.get(&collection, name)?.unwrap_or_default());
        }
        match self
            .kubectl(&["get", kind, name, "--ignore-not-found", "-o", "json"])?
            .trim()
        {
            "" => Ok(Value::Null),
            object => Ok(serde_json::from_str(object)?),
        }
    }

    pub(crate) fn patch(&self, name: &str, patch: &Value) -> Result<()> {
        self.patch_object("workspace", name, patch)
    }

    pub(crate) fn patch_object(&self, kind: &str, name: &str, patch: &Value) -> Result<()> {
        if let Some(collection) = Reader::collection(NAMESPACE, kind) {
            let path = format!("{collection}/{name}?fieldManager=kubectl-patch");
            return self.reader.api().patch(&path, patch);
        }
        self.kubectl(&["patch", kind, name, "--type=merge", "-p", &patch.to_string()])
            .map(drop)
    }

    pub(crate) fn annotate(&self, name: &str, key: &str, value: &str) -> Result<()> {
        self.patch(name, &json!({"metadata": {"annotations": {key: value}}}))
    }

    pub(crate) fn set_variable(&self, name: &str, variable: &str, value: &str) -> Result<()> {
        self.patch(
            name,
            &json!({"spec": {"variables": [{"name": variable, "value": value}]}}),
        )
    }

    /// Waits for a pending plan and approves it.
    pub(crate) fn approve(&self, name: &str) -> Result<()> {
        self.approve_digest(name, &self.pending_digest(name)?)
    }

    pub(crate) fn approve_digest(&self, name: &str, digest: &str) -> Result<()> {
        self.patch(name, &json!({"spec": {"approval": {"approvedPlan": digest}}}))
    }

    /// Waits until a plan awaits approval, and returns its digest.
    pub(crate) fn pending_digest(&self, name: &str) -> Result<String> {
        plan_digest(&self.wait_for(name, "AwaitingApproval")?)
    }

    /// Waits until a Workspace satisfies a predicate. The error includes its status and the operator's log.
    pub(crate) fn wait(
        &self,
        name: &str,
        expected: &str,
        predicate: impl Fn(&Value) -> bool,
    ) -> Result<Value> {
        self.wait_object("Workspace", name, expected, predicate)
    }

    /// Like [`Self::wait`], for an object of any kind. The object is null while it does not exist.
    pub(crate) fn wait_object(
        &self,
        kind: &str,
        name: &str,
        expected: &str,
        predicate: impl Fn(&Value) -> bool,
    ) -> Result<Value> {
        let mut last = Value::Null;
        poll(expected, || {
            last = self.get(&kind.to_lowercase(), name)?;
            Ok(predicate(&last).then(|| last.clone()))
        })
        .with_context(|| {
            let log = process::tail(&self.path().join("log"), 4000).unwrap_or_default();
            format!(
                "{kind} {name} has the status {:#}\noperator log:\n{log}",
                last["status"]
            )
        })
    }

    /// Waits until a condition is true for the current generation.
    pub(crate) fn wait_for(&self, name: &str, kind: &str) -> Result<Value> {
        self.wait(name, &format!("{kind} is True"), |workspace| {
            is_true(workspace, kind)
        })
    }

    /// Waits until a Workspace is ready or its plan awaits approval.
    pub(crate) fn wait_for_outcome(&self, name: &str) -> Result<Value> {
        self.wait(name, "Ready or AwaitingApproval is True", |workspace| {
            is_true(workspace, "Ready") || is_true(workspace, "AwaitingApproval")
        })
    }

    /// Summarizes the state in a Secret, as `ashlar state pull` returns it.
    pub(crate) fn state(&self, secret: &str) -> Result<Value> {
        let secret = self.get("secret", secret)?;
        let labels = &secret["metadata"]["labels"];
        let workspace = text(&labels["tfstateWorkspace"])?;
        let suffix = text(&labels["tfstateSecretSuffix"])?;
        summarize_state(&self.state_command(&["pull", "--workspace", workspace, "--suffix", suffix])?)
    }

    /// Runs `ashlar state` in the namespace, and returns its standard output.
    pub(crate) fn state_command(&self, arguments: &[&str]) -> Result<String> {
        process::output(
            self.build
                .command("ashlar")
                .arg("state")
                .args(arguments)
                .args(["--namespace", NAMESPACE])
                .current_dir(self.path())
                .env("KUBECONFIG", self.cluster().kubeconfig()),
        )
    }
}

pub(crate) fn manifest(kind: &str, metadata: &Value, spec: &Value) -> String {
    json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": kind, "metadata": metadata, "spec": spec}).to_string()
}

pub(crate) fn plan_digest(workspace: &Value) -> Result<String> {
    text(&workspace["status"]["plan"]["digest"]).map(str::to_owned)
}

pub(crate) fn is_true(workspace: &Value, kind: &str) -> bool {
    condition(workspace, kind).as_deref() == Some("True")
}
