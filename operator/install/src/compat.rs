//! The previous names of renamed exports.

use std::path::{Path, PathBuf};

use ashlar_addr::{Constraints, Provider, Version};

use crate::{
    Cache, CliConfig, ConfigError, Digests, Hashes, InstallError, Installation, Installed, Installer,
    Location, Method, Platform, error::Result,
};
#[doc(hidden)]
pub use crate::{ChecksumFileError as SumsError, InstallEvent as Notice, MirrorWriteError as LayError};

#[doc(hidden)]
impl Cache {
    pub const USUAL_BYTES: u64 = Self::DEFAULT_MAX_BYTES;
    pub const USUAL_UNPACKED: u64 = Self::DEFAULT_UNPACK_LIMIT;

    pub fn with_unpacked(self, bytes: u64) -> Self {
        self.with_unpack_limit(bytes)
    }
}

#[doc(hidden)]
impl CliConfig {
    pub fn and(self, other: Self) -> Result<Self, ConfigError> {
        self.merge(other)
    }
}

#[doc(hidden)]
impl Digests {
    pub fn kept_in(dir: PathBuf) -> Self {
        Self::persistent(dir)
    }

    pub fn of(&self, path: &Path) -> std::io::Result<String> {
        self.sha256(path)
    }
}

#[doc(hidden)]
impl InstallError {
    pub fn is_absence(&self) -> bool {
        self.is_not_found()
    }

    pub fn is_passing(&self) -> bool {
        self.is_transient()
    }

    pub fn asked(self, constraints: &str) -> Self {
        self.with_constraints(constraints)
    }
}

#[doc(hidden)]
impl Installation {
    pub fn of_folders(dirs: Vec<PathBuf>) -> Self {
        Self::from_mirror_dirs(dirs)
    }
}

#[doc(hidden)]
impl Installer {
    pub const FETCHES: usize = Self::MAX_CONCURRENT_DOWNLOADS;

    pub fn of_folders(dirs: Vec<PathBuf>, cache: Cache) -> Self {
        Self::from_mirror_dirs(dirs, cache)
    }

    pub fn telling(self, listener: impl Fn(Notice) + Send + Sync + 'static) -> Self {
        self.with_listener(listener)
    }

    pub fn folders(&self) -> Vec<PathBuf> {
        self.mirror_dirs()
    }

    pub fn places(&self, provider: &Provider) -> Vec<String> {
        self.describe_locations(provider)
    }

    pub async fn overridden(&self, provider: &Provider) -> Option<Result<Installed>> {
        self.load_override(provider).await
    }

    pub async fn choose(
        &self,
        provider: &Provider,
        constraints: &Constraints,
        requirements: &[String],
    ) -> Result<Version> {
        self.select_version(provider, constraints, requirements).await
    }

    pub async fn lay_out(
        &self,
        dir: &Path,
        provider: &Provider,
        version: &Version,
        platform: &Platform,
        locked: &Hashes,
    ) -> Result<PathBuf> {
        self.download_to_mirror(dir, provider, version, platform, locked)
            .await
    }
}

#[doc(hidden)]
impl Method {
    pub fn of(location: Location) -> Self {
        Self::new(location)
    }
}

#[doc(hidden)]
impl Platform {
    pub fn here() -> Self {
        Self::current()
    }
}
