//! A temporary directory that is deleted even if its process is killed.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;

use anyhow::Result;

use crate::process::ExitHook;

/// A private directory. It is deleted when this is dropped or the process dies.
pub struct Scratch {
    /// The directory.
    pub path: PathBuf,
    cleanup: ExitHook,
}

impl Scratch {
    /// Creates an empty directory.
    pub fn new() -> Result<Self> {
        // The path is short because socket paths are limited in length.
        let path = tempfile::Builder::new()
            .prefix("f")
            .permissions(fs::Permissions::from_mode(0o700))
            .tempdir_in("/tmp")?
            .keep();
        // The second attempt removes files that other processes wrote while they were being killed.
        let cleanup = ExitHook::new(r#"rm -rf "$1" || { sleep 1; rm -rf "$1"; }"#, &[&path])?;
        Ok(Self { path, cleanup })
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
