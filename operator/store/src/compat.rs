//! Former names of released exports. The public modules re-export the former names of their own items.

#[cfg(unix)]
use std::path::{Path, PathBuf};

use ashlar_diag::Diags;
use ashlar_port::Intent;

#[doc(hidden)]
pub use crate::PulledState as Pulled;
#[cfg(unix)]
use crate::file;
use crate::kube;

#[cfg(unix)]
#[doc(hidden)]
impl file::FileStore {
    pub async fn keep_backup(&self) -> Result<(), Diags> {
        self.use_timestamped_backup().await
    }

    pub async fn settle(&self, records: Vec<ashlar_port::Record>) -> Result<(), Diags> {
        self.record_resolutions(records).await
    }
}

#[cfg(unix)]
#[doc(hidden)]
impl file::Workspaces {
    pub fn within(self, path: Option<&Path>, workspace_dir: Option<&Path>) -> Self {
        self.with_backend_paths(path, workspace_dir)
    }

    pub fn folder(&self, name: &str) -> PathBuf {
        self.directory(name)
    }

    pub fn make(&self, name: &str) -> Result<(), Diags> {
        self.create(name)
    }
}

#[doc(hidden)]
impl kube::KubeStore {
    pub async fn leave(self, uncertain: &[Intent]) -> Result<(), Diags> {
        self.close_retained(uncertain).await
    }
}

#[doc(hidden)]
impl kube::Lock {
    pub fn taken_from(&self) -> Option<&kube::Holder> {
        self.previous_holder()
    }
}

#[doc(hidden)]
impl kube::Slot {
    pub fn no_larger(self, bytes: u64) -> Self {
        self.with_max_bytes(bytes)
    }
}
