//! Relates the absolute paths that Terragrunt works with to the repository.

use std::{
    collections::BTreeSet,
    fs,
    path::{Component, Path, PathBuf},
};

use crate::create::checkout::Checkout;

pub(super) const CONFIG_FILE: &str = "terragrunt.hcl";
pub(super) const JSON_CONFIG_FILE: &str = "terragrunt.hcl.json";
/// The file that Terragrunt 1.1 merges into the configuration files of the same directory.
pub(super) const AUTOINCLUDE_FILE: &str = "terragrunt.autoinclude.hcl";

/// The configuration file that Terragrunt selects in a directory. It prefers JSON, whether or not Git tracks that file.
pub(super) fn config_in(directory: &Path) -> PathBuf {
    let json = directory.join(JSON_CONFIG_FILE);
    if json.exists() {
        json
    } else {
        directory.join(CONFIG_FILE)
    }
}

/// Joins two paths and removes `..` without following links, as Terragrunt does.
pub(super) fn join(directory: &Path, path: &str) -> PathBuf {
    let mut joined = PathBuf::new();
    for component in directory.join(path).components() {
        if component == Component::ParentDir {
            joined.pop();
        } else {
            joined.push(component);
        }
    }
    joined
}

/// The path from the repository's root, if the file or directory exists inside the checkout.
pub(super) fn from_root(checkout: &Checkout, path: &Path) -> Option<String> {
    checkout.resolve(path.to_str()?)
}

/// Whether every reader of the repository can read this file: it is tracked, unchanged, and has no Git filter. A filter such as
/// git-crypt decrypts a file only in this checkout.
pub(super) fn is_public(checkout: &Checkout, file: &Path) -> bool {
    let Some(file) = from_root(checkout, file) else {
        return false;
    };
    let root = checkout.at("");
    if !checkout.repository.files.contains(&file) || !is_committed(&root, &file) {
        return false;
    }

    let filter = root.git(&["check-attr", "filter", "--", &file]);
    filter.is_some_and(|line| line.ends_with(": unspecified") || line.ends_with(": unset"))
}

/// Whether the file has the same content as in `HEAD`. A local edit can be a secret, as after decrypting a file in place.
fn is_committed(root: &Checkout, file: &str) -> bool {
    let committed = root
        .git(&["cat-file", "blob", &format!("HEAD:{file}")])
        .unwrap_or_default();
    let path = root.directory.join(file);
    path.is_file()
        && fs::read(path).is_ok_and(|bytes| {
            String::from_utf8_lossy(&bytes)
                .trim_end()
                .lines()
                .eq(committed.trim_end().lines())
        })
}

/// Whether Git ignores this path. An ignored file that is missing here may still exist in another user's checkout.
pub(super) fn is_ignored(checkout: &Checkout, file: &Path) -> bool {
    file.to_str()
        .is_some_and(|file| checkout.git(&["check-ignore", "--", file]).is_some())
}

/// Reads a regular text file. Reading a pipe or a device could block.
pub(super) fn read(file: &Path) -> Option<String> {
    if !file.is_file() {
        return None;
    }
    fs::read_to_string(file).ok()
}

/// The names in a directory, whether or not Git tracks them.
pub(super) fn names(directory: &Path) -> BTreeSet<String> {
    let entries = fs::read_dir(directory).into_iter().flatten();
    entries
        .filter_map(|entry| entry.ok()?.file_name().into_string().ok())
        .collect()
}
