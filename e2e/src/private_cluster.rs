//! A control plane that belongs to one scenario.

use anyhow::Result;
use ashlar_testkit::{
    cluster::Cluster,
    testbed::Scratch,
    tools::{self, Group},
};

/// Dropping it kills the programs and removes their data.
#[derive(Debug)]
pub(crate) struct PrivateCluster {
    pub(crate) cluster: Cluster,
    _scratch: Scratch,
}

impl PrivateCluster {
    pub(crate) fn start(is_strict: bool) -> Result<Self> {
        let scratch = Scratch::with_cluster_in_memory()?;
        let up = if is_strict {
            Cluster::up_strict
        } else {
            Cluster::up
        };
        Ok(Self {
            cluster: up(&scratch.cluster(), &tools::build(&[Group::Kube])?)?,
            _scratch: scratch,
        })
    }
}
