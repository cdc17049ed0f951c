//! A control plane that belongs to one scenario.

use anyhow::Result;
use ashlar_testkit::{
    cluster::Cluster,
    tools::{self, Group},
};
use tempfile::TempDir;

/// Dropping it kills the programs and removes their data.
#[derive(Debug)]
pub(crate) struct PrivateCluster {
    pub(crate) cluster: Cluster,
    _directory: TempDir,
}

impl PrivateCluster {
    pub(crate) fn start(prefix: &str, is_strict: bool) -> Result<Self> {
        let directory = tempfile::Builder::new().prefix(prefix).tempdir()?;
        let up = if is_strict {
            Cluster::up_strict
        } else {
            Cluster::up
        };
        Ok(Self {
            cluster: up(directory.path(), &tools::build(&[Group::Kube])?)?,
            _directory: directory,
        })
    }
}
