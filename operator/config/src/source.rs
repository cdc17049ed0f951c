//! Parses the `source` argument of a module call, without accessing the source.
//!
//! Behavior reference: Terraform `getmodules/moduleaddrs`, terraform-registry-address `module.go`.

use std::{fmt, sync::Arc};

#[doc(hidden)]
pub use self::SourceError as SourceFault;
pub use ashlar_funcs::clean_path as clean;

/// Hosts for which `HOST/OWNER/REPOSITORY[/DIRECTORY]` is a Git source.
const GIT_HOSTS: [&str; 3] = ["github.com", "bitbucket.org", "gitlab.com"];

/// A module's source.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ModuleSource {
    /// A normalized path relative to the calling module: `./…` or `../…`.
    Local(Arc<str>),
    /// A module in a registry.
    Registry(RegistryModule),
    /// A package that is downloaded directly.
    Remote(RemotePackage),
}

/// A registry address: `[HOST/]NAMESPACE/NAME/SYSTEM[//SUBDIRECTORY]`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RegistryModule {
    /// The registry's host.
    pub host: Arc<str>,
    /// The namespace.
    pub namespace: Arc<str>,
    /// The module's name.
    pub name: Arc<str>,
    /// The target system, such as `aws`.
    pub system: Arc<str>,
    /// The subdirectory in the package. It is empty for the root.
    pub folder: Arc<str>,
}

/// The location of a remote package.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RemotePackage {
    /// The download method (`git`, `hg`, `s3` or `gcs`), unless the URL scheme determines it.
    pub getter: Option<Arc<str>>,
    /// The address, with a scheme.
    pub address: Arc<str>,
    /// The subdirectory in the package. It is empty for the root.
    pub folder: Arc<str>,
}

const ESCAPING_SUBDIRECTORY: &str = "too many \"..\" segments after // lead above the package root";

/// The reason that a module source is invalid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SourceError {
    /// The text matches no kind of source. It may be a local path without `./`.
    NoKind,
    /// The source is malformed, for this reason.
    Malformed(String),
}

impl ModuleSource {
    /// Parses a source. If the call has a version constraint (`versioned`), only a registry address is valid.
    pub fn parse(text: &str, versioned: bool) -> Result<Self, SourceError> {
        let is_local = matches!(text.split_once(['/', '\\']), Some(("." | "..", _)));
        if is_local {
            if versioned {
                return Err(SourceError::Malformed(
                    "the source is a local directory".to_owned(),
                ));
            }
            let path = clean(&text.replace('\\', "/"));
            let prefix = if leaves_directory(&path) { "" } else { "./" };
            return Ok(Self::Local([prefix, &path].concat().into()));
        }

        match registry(text) {
            Ok(module) => Ok(Self::Registry(module)),
            Err(reason) if versioned => Err(SourceError::Malformed(reason)),
            Err(_) => remote(text).map(Self::Remote),
        }
    }
}

impl fmt::Display for ModuleSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let subdirectory = match self {
            Self::Local(path) => return f.write_str(path),
            Self::Registry(module) => {
                let RegistryModule {
                    host,
                    namespace,
                    name,
                    system,
                    ..
                } = module;
                write!(f, "{host}/{namespace}/{name}/{system}")?;
                &module.folder
            }
            Self::Remote(package) => {
                if let Some(getter) = &package.getter {
                    write!(f, "{getter}::")?;
                }
                // The subdirectory precedes the query string.
                if !package.folder.is_empty()
                    && let Some((address, query)) = package.address.split_once('?')
                {
                    return write!(f, "{address}//{}?{query}", package.folder);
                }
                f.write_str(&package.address)?;
                &package.folder
            }
        };

        if subdirectory.is_empty() {
            Ok(())
        } else {
            write!(f, "//{subdirectory}")
        }
    }
}

/// Splits `PACKAGE//SUBDIRECTORY?QUERY` into `PACKAGE?QUERY` and the normalized subdirectory.
fn split_subdirectory(text: &str) -> (String, String) {
    let (location, query) = text.split_at(text.find('?').unwrap_or(text.len()));
    let (scheme, delimiter, path) = match location.split_once("://") {
        Some((scheme, path)) => (scheme, "://", path),
        None => ("", "", location),
    };
    match path.split_once("//") {
        Some((package, inside)) => ([scheme, delimiter, package, query].concat(), clean(inside)),
        None => (text.to_owned(), String::new()),
    }
}

/// Whether a normalized path leads out of the directory that it is relative to.
fn leaves_directory(path: &str) -> bool {
    path.split('/').next() == Some("..")
}

/// Parses a registry address. The error is the reason that the text is not one.
fn registry(text: &str) -> Result<RegistryModule, String> {
    let (package, subdirectory) = split_subdirectory(text);
    if leaves_directory(&subdirectory) {
        return Err(ESCAPING_SUBDIRECTORY.to_owned());
    }

    let segments: Vec<&str> = package.split('/').collect();
    let [host, namespace, name, system] = match segments[..] {
        [namespace, name, system] => ["registry.terraform.io", namespace, name, system],
        [host, namespace, name, system] => [host, namespace, name, system],
        _ => return Err("the address does not have the form [HOST/]NAMESPACE/NAME/SYSTEM".to_owned()),
    };

    if GIT_HOSTS.contains(&host) {
        return Err(format!("{host} is a Git host, not a module registry"));
    }
    if !is_host(host) {
        return Err(format!("{host:?} is not a valid hostname"));
    }
    if let Some(part) = [namespace, name].into_iter().find(|part| !is_registry_name(part)) {
        return Err(format!("{part:?} is not a valid namespace or module name"));
    }
    if !is_target_system(system) {
        return Err(format!(
            "{system:?} is not a valid target system (use lowercase letters and digits)"
        ));
    }

    Ok(RegistryModule {
        host: host.to_lowercase().into(),
        namespace: namespace.into(),
        name: name.into(),
        system: system.into(),
        folder: subdirectory.into(),
    })
}

fn is_target_system(text: &str) -> bool {
    (1..=64).contains(&text.len()) && text.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9'))
}

fn is_host(text: &str) -> bool {
    let (name, port) = text.split_once(':').unwrap_or((text, "0"));
    let labels: Vec<&str> = name.split('.').collect();
    let is_label = |label: &&str| {
        !label.is_empty()
            && !label.starts_with('-')
            && !label.ends_with('-')
            && label.chars().all(|c| c.is_alphanumeric() || c == '-')
    };

    (labels.len() > 1 || name == "localhost") && labels.iter().all(is_label) && port.parse::<u16>().is_ok()
}

fn is_registry_name(text: &str) -> bool {
    let is_alphanumeric = |c: Option<char>| c.is_some_and(|c| c.is_ascii_alphanumeric());
    (1..=64).contains(&text.len())
        && is_alphanumeric(text.chars().next())
        && is_alphanumeric(text.chars().last())
        && text
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || c == '-' || c == '_')
}

/// Parses the address of a package, and expands the short forms for Git hosts, SSH, S3, GCS and absolute paths.
fn remote(text: &str) -> Result<RemotePackage, SourceError> {
    let malformed = |reason: &str| Err(SourceError::Malformed(reason.to_owned()));
    let (package, mut subdirectory) = split_subdirectory(text);
    if leaves_directory(&subdirectory) {
        return malformed(ESCAPING_SUBDIRECTORY);
    }

    // A prefix such as `git::` overrides the download method that the location implies.
    let is_getter = |name: &str| !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric());
    let forced = package.split_once("::").filter(|(name, _)| is_getter(name));
    let location = forced.map_or(&*package, |(_, location)| location);
    if location.is_empty() {
        return malformed("it is empty");
    }

    let (path, query) = location.split_at(location.find('?').unwrap_or(location.len()));
    let segments: Vec<&str> = path.split('/').collect();
    let (implied, address) = match segments[..] {
        _ if let Some((scheme, rest)) = location.split_once("://") => {
            if rest.is_empty() || !scheme.starts_with(|c: char| c.is_ascii_alphabetic()) {
                return Err(SourceError::NoKind);
            }
            (None, location.to_owned())
        }
        [host, owner, name, ref inside @ ..] if GIT_HOSTS.contains(&host) && !segments.contains(&"") => {
            // In `HOST/OWNER/NAME/a//b`, both `a` and `b` are parts of the subdirectory.
            subdirectory = match (inside, &*subdirectory) {
                ([], _) => subdirectory,
                (_, "") => inside.join("/"),
                (_, explicit) => clean(&format!("{}/{explicit}", inside.join("/"))),
            };
            let name = name.strip_suffix(".git").unwrap_or(name);
            (Some("git"), format!("https://{host}/{owner}/{name}.git{query}"))
        }
        [host, _, ..] if GIT_HOSTS.contains(&host) => {
            return malformed("it must name an owner and a repository after the host");
        }
        _ if let Some(url) = scp_url(location) => (Some("git"), url),
        _ if location.contains(".amazonaws.com/") => (Some("s3"), format!("https://{location}")),
        ["www.googleapis.com", "storage", "v1", _, ..] => (Some("gcs"), format!("https://{location}")),
        ["", _, ..] => (None, format!("file://{location}")),
        _ => return Err(SourceError::NoKind),
    };

    Ok(RemotePackage {
        getter: forced.map(|(name, _)| name).or(implied).map(Into::into),
        address: address.into(),
        folder: subdirectory.into(),
    })
}

/// Converts `USER@HOST:PATH` to an SSH URL.
fn scp_url(location: &str) -> Option<String> {
    let (user, rest) = location.split_once('@')?;
    let (host, path) = rest.split_once(':')?;
    let path = path.trim_start_matches('/');
    (!user.contains('/') && !host.contains('/')).then(|| format!("ssh://{user}@{host}/{path}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(text: &str, versioned: bool, expected: Result<&str, Option<&str>>) {
        let actual = ModuleSource::parse(text, versioned).map(|source| source.to_string());
        match (actual, expected) {
            (Ok(actual), Ok(expected)) => assert_eq!(actual, expected, "{text}"),
            (Err(SourceError::NoKind), Err(None)) => {}
            (Err(SourceError::Malformed(reason)), Err(Some(part))) => {
                assert!(reason.contains(part), "{text}: {reason}");
            }
            (actual, expected) => panic!("{text}: {actual:?}, not {expected:?}"),
        }
    }

    #[test]
    fn parses_each_kind_of_source() {
        check("./m/../n//o/", false, Ok("./n/o"));
        check("..\\m", false, Ok("../m"));
        check("./m", true, Err(Some("local directory")));
        check("m", false, Err(None));
        check("a/b/aws", false, Ok("registry.terraform.io/a/b/aws"));
        check("Forge.test/a/b/aws//x/y", true, Ok("forge.test/a/b/aws//x/y"));
        check("a/b", true, Err(Some("NAMESPACE")));
        check("a/b/AWS", true, Err(Some("system")));
        check(
            "github.com/o/r//sub?ref=v1",
            false,
            Ok("git::https://github.com/o/r.git//sub?ref=v1"),
        );
        check(
            "github.com/o/r/in//sub",
            false,
            Ok("git::https://github.com/o/r.git//in/sub"),
        );
        check("github.com/o", false, Err(Some("owner")));
        check(
            "git@host.test:o/r.git",
            false,
            Ok("git::ssh://git@host.test/o/r.git"),
        );
        check(
            "git::https://host.test/r.git//a/b?ref=x",
            false,
            Ok("git::https://host.test/r.git//a/b?ref=x"),
        );
        check("https://host.test/m.zip", false, Ok("https://host.test/m.zip"));
        check("/abs/m", false, Ok("file:///abs/m"));
        check("a.b/c//../x", false, Err(Some("above the package root")));
    }

    #[test]
    fn shorthand_sources_are_expanded() {
        for (text, expected) in [
            (
                "gitlab.com/o/r.git/a/b?ref=x/y",
                Ok("git::https://gitlab.com/o/r.git//a/b?ref=x/y"),
            ),
            ("hg::bitbucket.org/o/r", Ok("hg::https://bitbucket.org/o/r.git")),
            ("github.com/o/r/", Err(Some("owner"))),
            (
                "b.s3.amazonaws.com/m.zip",
                Ok("s3::https://b.s3.amazonaws.com/m.zip"),
            ),
            (
                "www.googleapis.com/storage/v1/b/m",
                Ok("gcs::https://www.googleapis.com/storage/v1/b/m"),
            ),
            ("git::", Err(Some("empty"))),
            ("1://x", Err(None)),
        ] {
            check(text, false, expected);
        }
    }

    #[test]
    fn paths_are_normalized() {
        for (path, expected) in [
            ("a/./b//c/..", "a/b"),
            ("../../a", "../../a"),
            ("/../a", "/a"),
            ("", "."),
            ("./", "."),
        ] {
            assert_eq!(clean(path), expected, "{path}");
        }
    }
}
