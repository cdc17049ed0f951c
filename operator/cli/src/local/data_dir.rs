//! Terraform's data directory: the selected workspace, the backend record, and installed modules and providers.
//!
//! Only local commands read `TF_DATA_DIR`. The operator always uses `.terraform`.

use std::{
    ffi::OsStr,
    path::{Component, Path, PathBuf},
};

/// Returns the data directory, either absolute or relative to the root module.
pub(super) fn path() -> PathBuf {
    resolve(&std::env::var_os("TF_DATA_DIR").unwrap_or_default())
}

/// Like Terraform, this resolves `..` lexically, without following symbolic links.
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
