//! Starts the node's cluster, and replaces it with an empty one when a test asks for that.

use std::path::{Path, PathBuf};
use std::process::{Child, ExitStatus};
use std::time::Duration;
use std::{fs, thread};

use anyhow::Result;
use ashlar_testkit::cluster::Cluster;
use ashlar_testkit::tools::Tools;

use super::daemon::Daemon;
use super::kubelet;

/// A test creates this file to ask for a new cluster. It is removed when that cluster accepts Pods.
pub(super) const RESET_FILE: &str = "/run/reset-cluster";

pub(super) struct NodeCluster {
    control_plane: Cluster,
    components: [Daemon; 2],
}

impl NodeCluster {
    pub(super) fn start(tools: &Tools) -> Result<Self> {
        // `/run` is in memory. On the disk, etcd could stall while images are built or other tests write.
        let control_plane = Cluster::up_for_node(Path::new("/run/cluster"), tools)?;
        Ok(Self {
            components: kubelet::start(&control_plane, tools)?,
            control_plane,
        })
    }

    /// The path stays the same after a reset.
    pub(super) fn kubeconfig(&self) -> PathBuf {
        self.control_plane.kubeconfig()
    }

    /// Handles the requests for a reset until `command` exits. The new kubelet removes the Pods of the old cluster.
    pub(super) fn serve(mut self, mut command: Child, tools: &Tools) -> Result<ExitStatus> {
        loop {
            if let Some(status) = command.try_wait()? {
                return Ok(status);
            }
            if Path::new(RESET_FILE).exists() {
                self.components.into_iter().try_for_each(Daemon::kill)?;
                self.control_plane.destroy()?;
                self = Self::start(tools)?;
                fs::remove_file(RESET_FILE)?;
            }
            thread::sleep(Duration::from_millis(200));
        }
    }
}
