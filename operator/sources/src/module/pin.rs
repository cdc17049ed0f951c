//! The record that makes a module download repeatable.

use ashlar_config::source::{ModuleSource, RemotePackage};
use ashlar_net::address::{Address, encode};
use serde::{Deserialize, Serialize};

use super::registry::module_path;
use crate::hash::hash_parts;

/// The resolved version and content of a module source. It contains no credentials.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Pin {
    /// The source without its subdirectory or secrets; see [`crate::package_name`].
    pub source: String,
    /// The selected version of a registry module.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// The commit ID, or the digest of the manifest or archive.
    pub revision: String,
    /// The `sha256:` digest of the package's files.
    pub digest: String,
    /// The module's subdirectory in the package, or empty for the root.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub folder: String,
    /// The leading part of `folder` that comes from the registry's download address. It may contain wildcards.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub package_folder: String,
}

/// The query parameters that select content. Any other parameter may be a secret.
const PUBLIC_PARAMETERS: [&str; 9] = [
    "archive",
    "checksum",
    "depth",
    "digest",
    "ref",
    "region",
    "tag",
    "version",
    "versionId",
];

/// Identifies the package of a source, without its subdirectory or any secret. The name omits the user name and unknown
/// query parameters, which may be secrets. These can also select different content, so a source that has them gets a
/// hash at the end of its name.
pub fn package_name(source: &ModuleSource) -> String {
    match source {
        ModuleSource::Local(path) => path.to_string(),
        ModuleSource::Registry(module) => {
            format!("{}/{}", module.host, module_path(module))
        }
        ModuleSource::Remote(package) => remote_package_name(package),
    }
}

fn remote_package_name(package: &RemotePackage) -> String {
    let getter = package
        .getter
        .as_ref()
        .map_or(String::new(), |getter| format!("{getter}::"));
    let Ok(mut address) = Address::parse(&package.address) else {
        return format!("{getter}…#{}", short_hash(&[&package.address]));
    };
    let url = address.without_userinfo();

    let public: Vec<String> = PUBLIC_PARAMETERS
        .iter()
        .filter_map(|name| Some(format!("{name}={}", encode(&address.parameter(name)?))))
        .collect();
    let parameter_count = address.query.take().map_or(0, |query| query.split('&').count());
    let query = if public.is_empty() {
        String::new()
    } else {
        format!("?{}", public.join("&"))
    };

    // The user name may be a token, so it appears only in the hash. The password is left out entirely, because it grants
    // access but does not select content. `Display` already shows the user name of an SSH URL.
    let user = address.user.as_deref().filter(|_| address.scheme != "ssh");
    let omits_nothing = parameter_count == public.len() && user.is_none();
    let hash = if omits_nothing {
        String::new()
    } else {
        format!("#{}", short_hash(&[user.unwrap_or_default(), &url]))
    };
    format!("{getter}{address}{query}{hash}")
}

/// A 64-bit hash, which is enough to distinguish sources.
fn short_hash(parts: &[&str]) -> String {
    hash_parts(parts).chars().take(16).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sources_that_differ_have_different_names_without_secrets() {
        let name = |source: &str| package_name(&ModuleSource::parse(source, false).unwrap());
        assert_eq!(
            name("git::https://h.test/r//sub?ref=v1"),
            "git::https://h.test/r?ref=v1"
        );
        let sources = [
            "https://h.test/get?file=a&token=s3cret&archive=zip",
            "https://h.test/get?file=b&token=s3cret&archive=zip",
            "https://h.test/get?archive=zip",
            "https://h.test/get?archive=zip&archive=tar",
            "https://one:s3cret@h.test/get?archive=zip",
            "https://two:s3cret@h.test/get?archive=zip",
        ];
        let names: std::collections::BTreeSet<String> = sources.map(name).into();
        assert_eq!(names.len(), sources.len(), "{names:?}");
        assert!(!names.iter().any(|name| name.contains("s3cret")), "{names:?}");
        // The subdirectory and the password do not affect the name.
        for other in [
            "https://h.test/get//sub?archive=zip",
            "https://:other@h.test/get?archive=zip",
        ] {
            assert_eq!(name(other), name("https://h.test/get?archive=zip"), "{other}");
        }
    }
}
