//! The servers that published providers talk to: a Kubernetes control plane, and moto in place of AWS, one for each side.

use std::path::{Path, PathBuf};

use ashlar_testkit::{cluster::Cluster, tools::Tools};

use super::Words;
use crate::moto::Moto;

/// The servers that run.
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

    /// What stands in one side's files for the words of a group, whose servers are started.
    pub(super) fn side(&mut self, group: &str, side: &str) -> anyhow::Result<Words> {
        let mut words = vec![("@SIDE@", format!("side-{side}"))];
        match group {
            "kubernetes" => {
                if self.cluster.is_none() {
                    self.cluster = Some(Cluster::up(&self.scratch.join("cluster"), self.tools)?);
                }
                let kubeconfig = self.cluster.as_ref().map(Cluster::kubeconfig).unwrap_or_default();
                words.push(("@KUBECONFIG@", kubeconfig.display().to_string()));
            }
            "aws" => {
                let moto = Moto::start(self.tools, &[])?;
                words.push(("@AWS@", moto.url.clone()));
                self.motos.push(moto);
            }
            _ => {}
        }
        Ok(words)
    }

    /// Ends them.
    pub(super) fn stop(mut self) -> anyhow::Result<()> {
        self.cluster.take().map_or(Ok(()), Cluster::destroy)
    }
}

impl Drop for Servers<'_> {
    fn drop(&mut self) {
        if let Some(cluster) = self.cluster.take() {
            // The run fails already with what happened before.
            let _ = cluster.destroy();
        }
    }
}
