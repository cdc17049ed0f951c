//! Locates Ashlar's cache and Terraform's data directory.
//!
//! Only local commands read `TF_DATA_DIR`. The operator always uses `.terraform`.

use std::{
    ffi::OsStr,
    path::{Component, Path, PathBuf},
};

/// The directory with the selected workspace, Terraform's backend record, and installed modules and providers. It is
/// either absolute or relative to the root module.
pub(crate) fn data_dir() -> PathBuf {
    resolve(&std::env::var_os("TF_DATA_DIR").unwrap_or_default())
}

/// Interprets the value of `TF_DATA_DIR`. Like Terraform, this resolves `..` lexically, without following symbolic links.
fn resolve(value: &OsStr) -> PathBuf {
    if value.is_empty() {
        return ".terraform".into();
    }

    let mut path = PathBuf::new();
    for component in Path::new(value).components() {
        match component {
            Component::CurDir => {}
            Component::ParentDir if path.has_root() || path.file_name().is_some() => {
                path.pop();
            }
            other => path.push(other),
        }
    }
    path
}

/// The cache that all root modules share. It is inside `dir` only if the user has no home directory.
pub(crate) fn cache_dir(dir: &Path) -> PathBuf {
    let home = || std::env::home_dir().map(|home| home.join(".cache"));
    let base = std::env::var_os("XDG_CACHE_HOME")
        .map(PathBuf::from)
        .or_else(home);
    base.unwrap_or_else(|| dir.join(".ashlar")).join("ashlar")
}
