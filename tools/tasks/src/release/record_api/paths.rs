//! Converts the definition paths that rustdoc reports into paths that another crate can write.

use std::fmt;

use anyhow::Result;

/// Modules of other crates that are private or need no dependency of their own, each with the module that re-exports
/// all items below it. If new lines of the record do not compile because of such a module, add it here, discard those
/// lines and record the release again.
const REEXPORTS: &[(&str, &str)] = &[
    ("async_lock", "async_lock"),
    ("clap_builder", "clap"),
    ("core::sync::atomic", "std::sync::atomic"),
    ("dashu_int", "dashu_int"),
    ("http::header", "http::header"),
    ("ipnet", "ipnet"),
    ("jiff::timestamp", "jiff"),
    ("k8s_openapi::_resource", "k8s_openapi"),
    ("kube_client", "kube"),
    ("kube_core::object", "kube::core::object"),
    ("kube_core::params", "kube::core::params"),
    ("kube_core", "kube"),
    ("landlock", "landlock"),
    ("rsa", "rsa"),
    ("serde_core::de", "serde::de"),
    ("serde_core", "serde"),
    ("ssh_key", "russh::keys::ssh_key"),
    ("tokio::net", "tokio::net"),
];

/// Items of `core` and `alloc` that need no path. `fmt::Result` only shares its name with one.
const PRELUDE: &[&str] = &[
    "AsRef",
    "Box",
    "Clone",
    "Copy",
    "Default",
    "Eq",
    "Extend",
    "Fn",
    "FnMut",
    "FnOnce",
    "From",
    "FromIterator",
    "Future",
    "Into",
    "IntoIterator",
    "Iterator",
    "Option",
    "Ord",
    "PartialEq",
    "PartialOrd",
    "Result",
    "Send",
    "Sized",
    "String",
    "Sync",
    "TryFrom",
    "Unpin",
    "Vec",
];

/// The public path of an item of the standard library or of a dependency.
pub(super) fn public_path(definition: &[String]) -> String {
    let [library, modules @ .., name] = definition else {
        return definition.join("::");
    };
    let path = definition.join("::");
    if path == "seccompiler::backend::Error" {
        return "seccompiler::BackendError".to_owned();
    }
    let reexport = REEXPORTS
        .iter()
        .find(|(private, _)| path.starts_with(&format!("{private}::")));
    match (reexport, library.as_str(), modules) {
        (Some((_, public)), ..) => format!("{public}::{name}"),
        (None, "core" | "alloc", [module, ..]) if PRELUDE.contains(&name.as_str()) && module != "fmt" => {
            name.clone()
        }
        (None, "core" | "alloc" | "std", [module, ..]) => format!("std::{module}::{name}"),
        // Each type has a private module, below a private module for the Kubernetes version.
        (None, "k8s_openapi", [_, group @ .., _]) => format!("{library}::{}::{name}", group.join("::")),
        _ => path,
    }
}

/// The error for a type that appears in a public signature, but that no path exports.
#[derive(Debug)]
pub(super) struct Unexported(pub(super) String);

impl fmt::Display for Unexported {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "`{}` is not exported", self.0)
    }
}

impl std::error::Error for Unexported {}

/// Returns `None` if the code would have to name a type that is not exported.
pub(super) fn if_exported<T>(code: Result<T>) -> Result<Option<T>> {
    match code {
        Err(error) if error.is::<Unexported>() => Ok(None),
        code => code.map(Some),
    }
}
