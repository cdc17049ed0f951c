//! Reads the objects that scenarios poll. Starting kubectl for each poll would take a third of the suite's CPU time.

use std::path::Path;

use anyhow::Result;
use ashlar_testkit::cluster::Api;
use serde_json::Value;

/// An administrator's client.
pub struct Reader {
    api: Api,
}

impl Reader {
    /// Reads from the control plane that has this kubeconfig.
    pub fn new(kubeconfig: &Path) -> Self {
        Self {
            api: Api::of(kubeconfig),
        }
    }

    /// Sends the requests with this client instead.
    pub fn with_api(api: Api) -> Self {
        Self { api }
    }

    /// The client, for other requests.
    pub fn api(&self) -> &Api {
        &self.api
    }

    /// The path of a frequently read kind, which is named as for kubectl.
    pub fn collection(namespace: &str, kind: &str) -> Option<String> {
        let kind = kind.trim_end_matches(".ashlar.dev").trim_end_matches('s');
        match kind {
            "namespace" => Some("/api/v1/namespaces".to_owned()),
            "job" => Some(format!("/apis/batch/v1/namespaces/{namespace}/jobs")),
            "lease" => Some(format!(
                "/apis/coordination.k8s.io/v1/namespaces/{namespace}/leases"
            )),
            "secret" | "configmap" | "resourcequota" => {
                Some(format!("/api/v1/namespaces/{namespace}/{kind}s"))
            }
            "workspace" | "operation" | "plan" | "planapproval" | "run" | "notifier" | "pullrequest"
            | "planrequest" => Some(format!(
                "/apis/ashlar.dev/v1alpha1/namespaces/{namespace}/{kind}s"
            )),
            _ => None,
        }
    }

    /// An object of a [`Self::collection`], as kubectl prints it.
    pub fn get(&self, collection: &str, name: &str) -> Result<Option<Value>> {
        Ok(self
            .list(&format!("{collection}?fieldSelector=metadata.name%3D{name}"))?
            .pop())
    }

    /// The objects of a [`Self::collection`], as kubectl prints them.
    pub fn list(&self, collection: &str) -> Result<Vec<Value>> {
        let mut list = self.api.get(collection)?;
        let mut objects = list["items"]
            .as_array_mut()
            .map(std::mem::take)
            .unwrap_or_default();
        for object in &mut objects {
            // The items of a built-in kind's list have no type.
            object["apiVersion"] = list["apiVersion"].clone();
            object["kind"] = list["kind"]
                .as_str()
                .map(|kind| kind.trim_end_matches("List"))
                .into();
            if let Some(metadata) = object["metadata"].as_object_mut() {
                metadata.remove("managedFields");
            }
        }
        Ok(objects)
    }
}
