//! Reads the objects that scenarios poll. Starting kubectl for each poll would take a third of the suite's CPU time.

use std::process::{Child, Command};

use anyhow::Result;
use ashlar_testkit::cluster::Api;
use serde_json::Value;
use tempfile::TempDir;

use crate::Bench;

pub(crate) struct Reader {
    pub(crate) api: Api,
    proxy: Child,
    _directory: TempDir,
}

impl Reader {
    pub(crate) fn start(bench: &Bench) -> Result<Self> {
        let directory = tempfile::tempdir()?;
        let mut kubectl = Command::new(&bench.kubectl);
        kubectl.env("KUBECONFIG", &bench.kubeconfig);
        let (api, proxy) = Api::start(kubectl, directory.path())?;
        Ok(Self {
            api,
            proxy,
            _directory: directory,
        })
    }

    /// An object of the group `ashlar.dev`, as kubectl prints it.
    pub(crate) fn get(&self, namespace: &str, resource: &str, name: &str) -> Result<Option<Value>> {
        let path = format!("/apis/ashlar.dev/v1alpha1/namespaces/{namespace}/{resource}");
        let mut list = self
            .api
            .get(&format!("{path}?fieldSelector=metadata.name%3D{name}"))?;
        let mut object = list["items"].get_mut(0).map(Value::take);
        if let Some(metadata) = object
            .as_mut()
            .and_then(|object| object["metadata"].as_object_mut())
        {
            metadata.remove("managedFields");
        }
        Ok(object)
    }
}

impl Drop for Reader {
    fn drop(&mut self) {
        let _ = self.proxy.kill();
        let _ = self.proxy.wait();
    }
}
