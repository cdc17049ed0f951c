//! A temporary directory that is deleted even if its process is killed.

use std::fs;
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::PathBuf;

use anyhow::Result;
use rustix::fs::statvfs;

use crate::process::ExitHook;

const DISK: &str = "/tmp";
const MEMORY: &str = "/dev/shm";
/// Enough for several control planes. A container usually has only 64 MiB.
const MIN_FREE_BYTES: u64 = 4 << 30;
/// The second attempt removes files that other processes wrote while they were being killed.
const REMOVE: &str = r#"rm -rf "$@" || { sleep 1; rm -rf "$@"; }"#;

/// A private directory. It is deleted when this is dropped or the process dies.
#[derive(Debug)]
pub struct Scratch {
    /// The directory.
    pub path: PathBuf,
    cleanup: ExitHook,
}

impl Scratch {
    /// Creates an empty directory.
    pub fn new() -> Result<Self> {
        let path = private_directory(DISK)?;
        let cleanup = ExitHook::new(REMOVE, &[&path])?;
        Ok(Self { path, cleanup })
    }

    /// Like [`Self::new`], but [`Self::cluster`] is a link to a directory in memory, if the machine has the capacity.
    ///
    /// While other tests keep the disk busy, etcd could otherwise stall until its requests time out.
    pub fn with_cluster_in_memory() -> Result<Self> {
        let has_capacity =
            statvfs(MEMORY).is_ok_and(|space| space.f_bavail * space.f_frsize >= MIN_FREE_BYTES);
        if !has_capacity {
            return Self::new();
        }

        let (path, memory) = (private_directory(DISK)?, private_directory(MEMORY)?);
        let cleanup = ExitHook::new(REMOVE, &[&path, &memory])?;
        let scratch = Self { path, cleanup };
        symlink(memory, scratch.cluster())?;
        Ok(scratch)
    }

    /// The directory in which to start the control plane.
    pub fn cluster(&self) -> PathBuf {
        self.path.join("cluster")
    }

    /// Retains the directory.
    pub fn keep(self) -> Result<()> {
        self.cleanup.cancel()
    }
}

fn private_directory(parent: &str) -> Result<PathBuf> {
    // The path is short because socket paths are limited in length.
    let directory = tempfile::Builder::new()
        .prefix("f")
        .permissions(fs::Permissions::from_mode(0o700))
        .tempdir_in(parent)?;
    Ok(directory.keep())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_files_of_a_control_plane_are_deleted_with_the_directory() {
        let scratch = Scratch::with_cluster_in_memory().unwrap();
        fs::create_dir_all(scratch.cluster().join("etcd")).unwrap();
        let paths = [scratch.path.clone(), scratch.cluster().canonicalize().unwrap()];

        drop(scratch);
        assert_eq!(paths.map(|path| path.exists()), [false; 2]);
    }
}
