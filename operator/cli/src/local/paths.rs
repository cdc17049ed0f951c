//! Locates Ashlar's cache.

use std::path::{Path, PathBuf};

/// The cache that all root modules share. It is inside `dir` only if the user has no home directory.
pub(crate) fn cache_dir(dir: &Path) -> PathBuf {
    let home = || std::env::home_dir().map(|home| home.join(".cache"));
    let base = std::env::var_os("XDG_CACHE_HOME")
        .map(PathBuf::from)
        .or_else(home);
    base.unwrap_or_else(|| dir.join(".ashlar")).join("ashlar")
}
