//! Installs a package into an unpacked filesystem mirror, such as that of a container image.

use std::{
    fs, io,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use ashlar_addr::{Provider, Version};
use walkdir::{WalkDir, os::unix::PermissionsExt as _};

use super::{Installer, run_blocking};
use crate::{
    error::{Result, mirror::MirrorWriteError},
    hash::{Hashes, MAX_OPEN_DIRECTORIES},
    mirror::{provider_dir, record::Record},
    platform::Platform,
};

impl Installer {
    /// Installs and verifies a package for the current platform, and copies its files to the filesystem mirror in `dir`.
    /// Returns the package's directory.
    ///
    /// The hashes are recorded next to that directory. If the mirror is on a read-only root file system, as in a
    /// container, later installs use them instead of reading the files.
    pub async fn unpack_to_mirror(
        &self,
        dir: &Path,
        provider: &Provider,
        version: &Version,
    ) -> Result<PathBuf> {
        let installed = self.install(provider, version, &Hashes::new()).await?;
        let target = provider_dir(dir, provider)
            .join(version.to_string())
            .join(Platform::current().to_string());

        run_blocking(move || {
            // The whole value moves here, so that the package stays in the cache.
            let installed = installed;
            copy_files(&installed.folder, &target)
                .and_then(|()| Record::write(&target, &installed.provider, &installed.hashes))
                .map_err(|error| MirrorWriteError::Write(target.clone(), error))?;
            Ok(target)
        })
        .await
    }
}

/// Copies a package, and lets every user read it.
fn copy_files(source: &Path, target: &Path) -> io::Result<()> {
    for entry in WalkDir::new(source).max_open(MAX_OPEN_DIRECTORIES) {
        let entry = entry?;
        let copy = target.join(entry.path().strip_prefix(source).map_err(io::Error::other)?);
        if entry.file_type().is_dir() {
            fs::create_dir_all(copy)?;
        } else {
            let is_executable = entry.metadata()?.permissions().mode() & 0o111 != 0;
            fs::copy(entry.path(), &copy)?;
            fs::set_permissions(
                copy,
                fs::Permissions::from_mode(if is_executable { 0o755 } else { 0o644 }),
            )?;
        }
    }
    Ok(())
}
