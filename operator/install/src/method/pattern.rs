//! The `include` and `exclude` patterns of an installation method.

use std::{fmt, str::FromStr, sync::Arc};

use ashlar_addr::Provider;

/// A provider address whose trailing components may be wildcards.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pattern {
    /// The components before the first wildcard, starting with the host.
    pub(super) prefix: Vec<Arc<str>>,
}

/// An invalid [`Pattern`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("cannot match providers against {text:?}: {reason}")]
pub struct PatternError {
    text: String,
    reason: &'static str,
}

impl Pattern {
    /// Whether the pattern covers `provider`.
    pub fn matches(&self, provider: &Provider) -> bool {
        Self::from(provider).prefix.starts_with(&self.prefix)
    }
}

/// Parses `[HOST/]NAMESPACE/TYPE`, where `*` matches any component.
impl FromStr for Pattern {
    type Err = PatternError;

    fn from_str(text: &str) -> Result<Self, PatternError> {
        let invalid = |reason| PatternError {
            text: text.chars().take(200).collect(),
            reason,
        };

        let parts: Vec<&str> = text.splitn(4, '/').collect();
        let components = match *parts {
            [namespace, name] => [Provider::DEFAULT_HOST, namespace, name],
            [host, namespace, name] => [host, namespace, name],
            _ => return Err(invalid("expected NAMESPACE/TYPE or HOST/NAMESPACE/TYPE")),
        };
        // The number of components before the first wildcard.
        let literals = match components {
            ["*", "*", "*"] => 0,
            ["*", _, _] => return Err(invalid("if the host is *, the namespace and type must also be *")),
            [_, "*", "*"] => 1,
            [_, "*", _] => return Err(invalid("if the namespace is *, the type must also be *")),
            [_, _, "*"] => 2,
            _ => 3,
        };

        // Replace each wildcard with a valid name, and parse the result as a provider address. That validates and normalizes
        // the other components.
        let covered = components.join("/").replacen("*", "any", 3 - literals).parse();
        let covered = covered.map_err(|_| invalid("each component must be a valid name or *"))?;
        let mut pattern = Self::from(&covered);
        pattern.prefix.truncate(literals);
        Ok(pattern)
    }
}

impl fmt::Display for Pattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let components = [0, 1, 2].map(|index| self.prefix.get(index).map_or("*", |literal| literal));
        f.write_str(&components.join("/"))
    }
}

/// Matches exactly one provider.
impl From<&Provider> for Pattern {
    fn from(provider: &Provider) -> Self {
        let components = [&provider.host, &provider.namespace, &provider.name];
        Self {
            prefix: components.map(Arc::clone).into(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_are_parsed() {
        let check = |text: &str, want: Result<&str, &str>| {
            let got = text.parse::<Pattern>();
            let got = got
                .map(|pattern| pattern.to_string())
                .map_err(|error| error.reason);
            assert_eq!(got, want.map(str::to_owned), "{text}");
        };
        check("hashicorp/aws", Ok("registry.terraform.io/hashicorp/aws"));
        check("Forge.test/Studio/*", Ok("forge.test/studio/*"));
        check("*/*", Ok("registry.terraform.io/*/*"));
        check("*/*/*", Ok("*/*/*"));
        check("aws", Err("expected NAMESPACE/TYPE or HOST/NAMESPACE/TYPE"));
        check("a/b/c/d", Err("expected NAMESPACE/TYPE or HOST/NAMESPACE/TYPE"));
        check("*/aws", Err("if the namespace is *, the type must also be *"));
        check(
            "*/hashicorp/*",
            Err("if the host is *, the namespace and type must also be *"),
        );
        check("hashi corp/aws", Err("each component must be a valid name or *"));
        check("hashicorp/a*", Err("each component must be a valid name or *"));
    }
}
