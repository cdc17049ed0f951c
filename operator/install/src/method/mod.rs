//! Installation methods: which providers come from which location.
//!
//! Behavior reference: Terraform `internal/getproviders/multi_source.go` and
//! `internal/command/cliconfig/provider_installation.go`, and the same files in OpenTofu for `oci_mirror`.

pub(crate) mod pattern;
pub(crate) mod template;

use std::{collections::BTreeMap, path::PathBuf};

use ashlar_addr::Provider;

use self::{pattern::Pattern, template::Template};

/// The content of a `provider_installation` block.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Installation {
    /// The methods, in order of precedence.
    pub methods: Vec<Method>,
    /// The directories of the development overrides, which ignore version constraints.
    pub overrides: BTreeMap<Provider, PathBuf>,
}

/// A location and the providers that it serves.
#[derive(Clone, Debug, PartialEq)]
pub struct Method {
    /// The source of the packages.
    pub location: Location,
    /// The providers to serve. An empty list includes all providers.
    pub include: Vec<Pattern>,
    /// The providers to exclude. This takes precedence over `include`.
    pub exclude: Vec<Pattern>,
}

/// A source of provider packages.
#[derive(Clone, Debug, PartialEq)]
pub enum Location {
    /// The registry at the host in the provider's address.
    Direct,
    /// A filesystem mirror.
    Filesystem(PathBuf),
    /// The HTTPS base URL of a network mirror, with a trailing slash.
    Network(String),
    /// An OCI mirror, with one repository for each provider.
    Oci(Template),
}

impl Method {
    /// Creates a method that serves all providers.
    pub fn new(location: Location) -> Self {
        Self {
            location,
            include: Vec::new(),
            exclude: Vec::new(),
        }
    }

    pub(crate) fn mirror_dir(&self) -> Option<PathBuf> {
        self.location.mirror_dir().cloned()
    }

    /// Whether `provider` is included and not excluded.
    pub fn serves(&self, provider: &Provider) -> bool {
        let any_matches = |patterns: &[Pattern]| patterns.iter().any(|pattern| pattern.matches(provider));
        !any_matches(&self.exclude) && (self.include.is_empty() || any_matches(&self.include))
    }
}

impl Location {
    /// Whether the location needs network access.
    pub fn is_remote(&self) -> bool {
        !matches!(self, Self::Filesystem(_))
    }

    pub(crate) fn mirror_dir(&self) -> Option<&PathBuf> {
        match self {
            Self::Filesystem(dir) => Some(dir),
            _ => None,
        }
    }

    /// Describes the location for messages, without credentials.
    pub(crate) fn describe(&self, provider: &Provider) -> String {
        match self {
            Self::Direct => format!("the registry {}", provider.host),
            Self::Filesystem(dir) => format!("the directory {}", dir.display()),
            Self::Network(url) => format!("the provider mirror at {}", ashlar_sources::redacted(url)),
            Self::Oci(template) => match template.repository(provider) {
                Ok(repository) => format!("the OCI repository {repository}"),
                Err(_) => format!("the OCI mirror {template}"),
            },
        }
    }
}

impl Installation {
    /// Uses only filesystem mirrors, in order of precedence.
    pub fn from_mirror_dirs(dirs: Vec<PathBuf>) -> Self {
        let methods = dirs.into_iter().map(Location::Filesystem).map(Method::new);
        Self {
            methods: methods.collect(),
            overrides: BTreeMap::new(),
        }
    }

    /// Whether any method needs network access.
    pub fn is_remote(&self) -> bool {
        self.methods.iter().any(|method| method.location.is_remote())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exclude_takes_precedence_and_an_empty_include_matches_all() {
        let check = |include: &[&str], exclude: &[&str], want: bool| {
            let parse = |texts: &[&str]| texts.iter().map(|text| text.parse().unwrap()).collect();
            let method = Method {
                location: Location::Direct,
                include: parse(include),
                exclude: parse(exclude),
            };
            let provider = "forge.test/studio/kiln".parse().unwrap();
            assert_eq!(method.serves(&provider), want, "{include:?} {exclude:?}");
        };
        check(&[], &[], true);
        check(&["forge.test/*/*"], &[], true);
        check(&["hashicorp/*", "forge.test/studio/kiln"], &[], true);
        check(&["hashicorp/*"], &[], false);
        check(&["forge.test/studio/other"], &[], false);
        check(&["*/*/*"], &["forge.test/studio/*"], false);
        check(&[], &["*/*"], true);
        check(&[], &["*/*/*"], false);
    }
}
