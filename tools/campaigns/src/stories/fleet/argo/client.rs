//! Sends Argo CD's requests with its field managers, and evaluates health with the script in `examples/argocd`.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Result, bail};
use ashlar_testkit::testbed::{Api, Testbed};
use ashlar_testkit::{layout, process, release};
use serde_json::{Value, json};

use super::resource::{Cluster, Health, Live, Request, is_terminating};
use crate::stories::api::{ASHLAR, has_status, list, text};
use crate::stories::environment::Environment;
use crate::stories::fleet::event::App;

const APPLY_MANAGER: &str = "argocd-controller";
/// Argo CD names no manager when it replaces an object, so the API server uses the name of its executable.
const REPLACE_MANAGER: &str = "argocd-application-controller";
const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";
/// A replacement conflicts if the operator writes in between. Argo CD would retry the whole sync.
const MAX_ATTEMPTS: usize = 20;

pub(super) struct Client {
    /// The namespace of the Workspaces.
    pub(super) namespace: String,
    /// The result of the last [`Self::read`].
    pub(super) cluster: Cluster,
    api: Api,
    /// The program that runs the health check, and the file for its input.
    evaluator: PathBuf,
    input: PathBuf,
}

/// Like Argo CD's own CRD, this one has no status subresource. Its schema accepts any field.
pub(super) fn install(testbed: &Testbed) -> Result<()> {
    let schema = json!({"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}});
    let definition = json!({
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": "applications.argoproj.io"},
        "spec": {
            "group": "argoproj.io",
            "scope": "Namespaced",
            "names": {"kind": "Application", "plural": "applications"},
            "versions": [{"name": "v1alpha1", "served": true, "storage": true, "schema": schema}],
        },
    });
    testbed.api.post(
        "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
        &definition,
    )?;
    testbed.create_namespace(App::NAMESPACE)?;
    release::wait_for_crds(&testbed.cluster.kubeconfig())
}

impl Client {
    pub(super) fn new(environment: &Environment<'_>, namespace: &str) -> Result<Self> {
        Ok(Self {
            namespace: namespace.to_owned(),
            cluster: Cluster::new(),
            api: environment.testbed.api.clone(),
            evaluator: environment.tools.path("ASHLAR_GITOPS")?.to_owned(),
            input: environment.worlds.join(format!("{namespace}-health.json")),
        })
    }

    /// Lists the Workspaces. One that is terminating is Progressing, whatever the script would return.
    pub(super) fn read(&mut self) -> Result<()> {
        let mut cluster = Cluster::new();
        for object in list(&self.api, &self.workspaces())? {
            let name = text(&object["metadata"]["name"]).to_owned();
            let health = match self.cluster.get(&name) {
                _ if is_terminating(&object) => Health::Progressing,
                Some(live) if version(&live.object) == version(&object) => live.health,
                _ => self.evaluate(&object)?,
            };
            cluster.insert(name, Live { object, health });
        }
        self.cluster = cluster;
        Ok(())
    }

    fn evaluate(&self, workspace: &Value) -> Result<Health> {
        fs::write(&self.input, workspace.to_string())?;
        let mut command = Command::new(&self.evaluator);
        command
            .arg("-config")
            .arg(layout::root().join("examples/argocd/argocd-cm.yaml"));
        let output = process::output_from(&mut command, File::open(&self.input)?, process::TIMEOUT)?;
        let mut report: Value = serde_json::from_str(&output)?;
        Ok(serde_json::from_value(report["argo"]["status"].take())?)
    }

    /// Returns whether the request changed the Workspace.
    pub(super) fn send(&self, request: &Request) -> Result<bool> {
        match request {
            Request::Apply(manifest) => {
                // No manifest ever loses a field, so it is also the patch of a client-side apply.
                let mut patch = manifest.clone();
                patch["metadata"]["annotations"][LAST_APPLIED] = json!(format!("{manifest}\n"));
                self.write("PATCH", &patch, APPLY_MANAGER)
            }
            Request::Replace(manifest) => self.write("PUT", manifest, REPLACE_MANAGER),
            Request::Prune(name) => self.delete(name, "Foreground"),
            Request::Delete(name) => self.delete(name, "Background"),
        }
    }

    /// Creates the Workspace if it does not exist.
    fn write(&self, method: &str, manifest: &Value, manager: &str) -> Result<bool> {
        let (collection, query) = (self.workspaces(), format!("?fieldManager={manager}"));
        let path = format!("{collection}/{}", text(&manifest["metadata"]["name"]));
        let update = || -> Result<bool> {
            let (live, mut body) = (self.api.get(&path)?, manifest.clone());
            if method == "PUT" {
                body["metadata"]["resourceVersion"] = json!(version(&live));
            }
            let response = self
                .api
                .request(method, &format!("{path}{query}"), &body.to_string())?;
            let written: Value = serde_json::from_reader(response)?;
            Ok(version(&written) != version(&live))
        };
        for _ in 0..MAX_ATTEMPTS {
            match update() {
                Err(error) if has_status(&error, 409) => {}
                Err(error) if has_status(&error, 404) => {
                    return self
                        .api
                        .post(&format!("{collection}{query}"), manifest)
                        .map(|()| true);
                }
                result => return result,
            }
        }
        bail!("{method} {path} had a conflict in each of {MAX_ATTEMPTS} attempts")
    }

    fn delete(&self, name: &str, propagation: &str) -> Result<bool> {
        let path = format!("{}/{name}", self.workspaces());
        let options = json!({"propagationPolicy": propagation});
        match self.api.request("DELETE", &path, &options.to_string()) {
            Err(error) if has_status(&error, 404) => Ok(false),
            response => Ok(std::io::read_to_string(response?).map(|_| true)?),
        }
    }

    pub(super) fn create_application(&self, manifest: &Value) -> Result<()> {
        self.api.post(&applications(), manifest)
    }

    /// Also sets the field `operation`, which an Application has while its sync is running.
    pub(super) fn write_status(&self, name: &str, status: &Value, time: &str) -> Result<()> {
        let (path, state) = (format!("{}/{name}", applications()), &status["operationState"]);
        let mut application = self.api.get(&path)?;
        application["status"] = status.clone();
        application["status"]["reconciledAt"] = json!(time);
        if state["phase"] == "Running" {
            application["operation"] = state["operation"].clone();
        } else if let Some(fields) = application.as_object_mut() {
            fields.remove("operation");
        }
        std::io::read_to_string(self.api.request("PUT", &path, &application.to_string())?)?;
        Ok(())
    }

    pub(super) fn delete_application(&self, name: &str) -> Result<()> {
        self.api.delete(&format!("{}/{name}", applications()))
    }

    pub(super) fn remove_finalizer(&self, name: &str) -> Result<()> {
        let patch = json!({"metadata": {"finalizers": null}});
        self.api.patch(&format!("{}/{name}", applications()), &patch)
    }

    fn workspaces(&self) -> String {
        format!("{ASHLAR}/namespaces/{}/workspaces", self.namespace)
    }
}

fn applications() -> String {
    format!(
        "/apis/argoproj.io/v1alpha1/namespaces/{}/applications",
        App::NAMESPACE
    )
}

fn version(object: &Value) -> &str {
    text(&object["metadata"]["resourceVersion"])
}
