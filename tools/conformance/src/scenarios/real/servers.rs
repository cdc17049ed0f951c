//! The servers that published providers connect to: a shared Kubernetes control plane, and one moto (an AWS mock) for
//! each side.

use std::path::{Path, PathBuf};

use ashlar_testkit::{cluster::Cluster, testbed::moto::Moto, tools::Tools};

use super::Placeholders;

/// The servers started so far.
pub(super) struct Servers<'a> {
    tools: &'a Tools,
    scratch: PathBuf,
    cluster: Option<Cluster>,
    motos: Vec<Moto>,
}

impl<'a> Servers<'a> {
    pub(super) fn new(tools: &'a Tools, scratch: &Path) -> Self {
        Self {
            tools,
            scratch: scratch.to_owned(),
            cluster: None,
            motos: Vec::new(),
        }
    }

    /// Starts the servers that a group needs, and returns the placeholder values for one side.
    pub(super) fn side(&mut self, group: &str, side: &str) -> anyhow::Result<Placeholders> {
        let mut placeholders = vec![("@SIDE@", format!("side-{side}"))];
        match group {
            "kubernetes" => {
                if self.cluster.is_none() {
                    self.cluster = Some(Cluster::up(&self.scratch.join("cluster"), self.tools)?);
                }
                let kubeconfig = self.cluster.as_ref().map(Cluster::kubeconfig).unwrap_or_default();
                placeholders.push(("@KUBECONFIG@", kubeconfig.display().to_string()));
            }
            "aws" => {
                let moto = Moto::start(self.tools)?;
                placeholders.push(("@AWS@", moto.url.clone()));
                self.motos.push(moto);
            }
            _ => {}
        }
        Ok(placeholders)
    }

    /// Stops the servers. Unlike `drop`, reports a failure to destroy the cluster.
    pub(super) fn stop(mut self) -> anyhow::Result<()> {
        self.cluster.take().map_or(Ok(()), Cluster::destroy)
    }
}

impl Drop for Servers<'_> {
    fn drop(&mut self) {
        if let Some(cluster) = self.cluster.take() {
            // `stop` was not reached, so the run is already failing with an earlier error.
            let _ = cluster.destroy();
        }
    }
}
