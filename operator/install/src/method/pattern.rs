//! The `include` and `exclude` patterns of an installation method.

use std::{fmt, str::FromStr};

use ashlar_addr::Provider;

/// A provider address whose trailing components may be wildcards.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pattern {
    /// `None` stands for `*` in each field.
    host: Option<String>,
    namespace: Option<String>,
    name: Option<String>,
}

/// An invalid [`Pattern`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid provider matching pattern {text:?}: {reason}")]
pub struct PatternError {
    text: String,
    reason: &'static str,
}

impl Pattern {
    /// Whether the pattern covers `provider`.
    pub fn matches(&self, provider: &Provider) -> bool {
        let part_matches =
            |part: &Option<String>, value: &str| part.as_deref().is_none_or(|part| part == value);
        part_matches(&self.host, &provider.host)
            && part_matches(&self.namespace, &provider.namespace)
            && part_matches(&self.name, &provider.name)
    }

    pub(crate) fn parts(&self) -> [Option<&str>; 3] {
        [&self.host, &self.namespace, &self.name].map(Option::as_deref)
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
        let parts: Vec<&str> = text.split('/').collect();
        let (host, namespace, name) = match *parts {
            [namespace, name] => (Provider::DEFAULT_HOST, namespace, name),
            [host, namespace, name] => (host, namespace, name),
            _ => return Err(invalid("expected NAMESPACE/TYPE or HOST/NAMESPACE/TYPE")),
        };
        // Validate and normalize the components as a provider address, with placeholders for the wildcards.
        let or_placeholder = |part: &'static str, value: &str| match value {
            "*" => part.to_owned(),
            value => value.to_owned(),
        };
        let address = [
            or_placeholder("h", host),
            or_placeholder("n", namespace),
            or_placeholder("t", name),
        ]
        .join("/");
        let address: Provider = address
            .parse()
            .map_err(|_| invalid("each component must be a valid name or *"))?;
        let part = |value: &str, parsed: &str| (value != "*").then(|| parsed.to_owned());
        let parsed = Self {
            host: part(host, &address.host),
            namespace: part(namespace, &address.namespace),
            name: part(name, &address.name),
        };
        if parsed.host.is_none() && (parsed.namespace.is_some() || parsed.name.is_some()) {
            return Err(invalid("if the host is *, the namespace and type must also be *"));
        }
        if parsed.namespace.is_none() && parsed.name.is_some() {
            return Err(invalid("if the namespace is *, the type must also be *"));
        }
        Ok(parsed)
    }
}

impl fmt::Display for Pattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [host, namespace, name] = self.parts().map(|part| part.unwrap_or("*"));
        write!(f, "{host}/{namespace}/{name}")
    }
}

/// Matches exactly one provider.
impl From<&Provider> for Pattern {
    fn from(provider: &Provider) -> Self {
        Self {
            host: Some(provider.host.to_string()),
            namespace: Some(provider.namespace.to_string()),
            name: Some(provider.name.to_string()),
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
