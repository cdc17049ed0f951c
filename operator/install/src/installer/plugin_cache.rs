//! Reads and writes `plugin_cache_dir`, in Terraform's layout.

use std::path::{Path, PathBuf};

use super::{Installed, Installer, request::PackageRequest};
use crate::{cache::CachedPackage, hash::Hashes, mirror::provider_dir};

impl Installer {
    fn plugin_cache_path(&self, request: &PackageRequest) -> Option<PathBuf> {
        let dir = provider_dir(self.inner.plugin_cache.as_ref()?, &request.provider);
        Some(dir.join(format!("{}/{}", request.version, request.platform)))
    }

    /// Returns the package from `plugin_cache_dir`. As in Terraform, it is used only if it matches a locked hash, because
    /// nothing else can verify it.
    pub(super) fn find_in_plugin_cache(&self, request: &PackageRequest) -> Option<Installed> {
        let dir = self.plugin_cache_path(request).filter(|dir| dir.is_dir())?;
        let hashes = Hashes::from([self.h1(&dir).ok()?]);
        if request.locked.is_disjoint(&hashes) {
            return None;
        }
        Some(request.installed(dir, hashes, Hashes::new(), None))
    }

    /// Shares a download with Terraform. A failure is only logged.
    pub(super) fn copy_to_plugin_cache(&self, cached: &CachedPackage, request: &PackageRequest) {
        let Some(target) = self.plugin_cache_path(request).filter(|target| !target.exists()) else {
            return;
        };

        let attempt = || {
            let parent = target.parent().unwrap_or(&target);
            std::fs::create_dir_all(parent)?;
            let staging = tempfile::Builder::new().prefix(".half-").tempdir_in(parent)?;
            let files = staging.path().join("files");
            link_or_copy_dir(&cached.dir, &files)?;
            match std::fs::rename(&files, &target) {
                Err(_) if target.is_dir() => Ok(()),
                renamed => renamed,
            }
        };
        if let Err(error) = attempt() {
            tracing::warn!(%error, folder = %target.display(), "failed to copy a provider to plugin_cache_dir");
        }
    }
}

/// Recreates a directory tree with hard links, and copies the files that cannot be linked.
fn link_or_copy_dir(from: &Path, to: &Path) -> std::io::Result<()> {
    std::fs::create_dir(to)?;
    for entry in std::fs::read_dir(from)? {
        let entry = entry?;
        let target = to.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            link_or_copy_dir(&entry.path(), &target)?;
        } else if std::fs::hard_link(entry.path(), &target).is_err() {
            std::fs::copy(entry.path(), &target)?;
        }
    }
    Ok(())
}
