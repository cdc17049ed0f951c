//! Reads `provider_installation`, `plugin_cache_dir`, `credentials` and `host` from Terraform's CLI configuration.
//!
//! Other settings are ignored. The caller finds and reads the files. They contain tokens, so errors never quote a line.
//!
//! `hcl1` parses the native syntax, and `node` is the tree that both that syntax and JSON are parsed into.
//!
//! Behavior reference: Terraform `internal/command/cliconfig`, and OpenTofu for `oci_mirror`.

mod hcl1;
mod node;

use std::{collections::BTreeMap, fmt, path::PathBuf};

use ashlar_addr::Provider;

use self::node::Node;
use crate::method::{Installation, Location, Method, pattern::Pattern, template::Template};

/// The supported settings of a CLI configuration.
#[derive(Clone, Default)]
pub struct CliConfig {
    /// The `provider_installation` block, if there is one.
    pub installation: Option<Installation>,
    /// The `plugin_cache_dir`, which all working directories share.
    pub plugin_cache: Option<PathBuf>,
    /// Tokens by host.
    pub tokens: BTreeMap<String, String>,
    /// Service URLs by host and service ID.
    pub services: BTreeMap<String, BTreeMap<String, String>>,
    /// Whether there is a `credentials_helper` block. Helpers are not run.
    pub has_helper: bool,
}

/// Omits the tokens.
impl fmt::Debug for CliConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("CliConfig")
            .field("installation", &self.installation)
            .field("plugin_cache", &self.plugin_cache)
            .finish_non_exhaustive()
    }
}

/// An invalid CLI configuration.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ConfigError {
    /// A file cannot be parsed, or conflicts with another file.
    #[error("{0}")]
    Syntax(String),
    /// A block has invalid content.
    #[error("{name}: {what}")]
    Block {
        /// The file name.
        name: String,
        /// The block and its problem.
        what: String,
    },
}

type Variables<'a> = &'a dyn Fn(&str) -> Option<String>;

impl CliConfig {
    /// Parses a file as JSON if its name ends with `.json` or its text starts with `{`, and otherwise as HCL 1.
    /// `variables` looks up the environment variables that paths refer to.
    pub fn parse(name: &str, text: &str, variables: Variables<'_>) -> Result<Self, ConfigError> {
        let node = if name.ends_with(".json") || text.trim_start().starts_with('{') {
            serde_json::from_str(text).map_err(|error| format!("{name} line {}: invalid JSON", error.line()))
        } else {
            hcl1::parse(text).map_err(|error| format!("{name} line {}: {}", error.line, error.message))
        };
        let node = node.map_err(ConfigError::Syntax)?;

        decode_config(&node, variables).map_err(|what| ConfigError::Block {
            name: name.to_owned(),
            what,
        })
    }

    /// Parses the chart value `providers.installation`: either a configuration file, or a JSON list of methods.
    pub fn parse_value(name: &str, text: &str, variables: Variables<'_>) -> Result<Self, ConfigError> {
        if !text.trim_start().starts_with(['[', '{']) {
            return Self::parse(name, text, variables);
        }

        let methods: Node = serde_json::from_str(text)
            .map_err(|error| ConfigError::Syntax(format!("{name} line {}: invalid JSON", error.line())))?;
        let node = Node::Object(vec![("provider_installation".to_owned(), methods)]);
        decode_config(&node, variables).map_err(|what| ConfigError::Block {
            name: name.to_owned(),
            what,
        })
    }

    /// Combines two configurations. `self` takes precedence.
    pub fn merge(mut self, other: Self) -> Result<Self, ConfigError> {
        if self.installation.is_some() && other.installation.is_some() {
            let message = "Several CLI configuration files have a provider_installation block. Merge them into \
                           one block";
            return Err(ConfigError::Syntax(message.to_owned()));
        }

        self.installation = self.installation.or(other.installation);
        self.plugin_cache = self.plugin_cache.or(other.plugin_cache);
        for (host, token) in other.tokens {
            self.tokens.entry(host).or_insert(token);
        }
        for (host, services) in other.services {
            self.services.entry(host).or_insert(services);
        }
        self.has_helper |= other.has_helper;
        Ok(self)
    }
}

fn decode_config(node: &Node, variables: Variables<'_>) -> Result<CliConfig, String> {
    let mut config = CliConfig {
        has_helper: node.get_all("credentials_helper").next().is_some(),
        ..CliConfig::default()
    };

    let path = node.get_all("plugin_cache_dir").last().and_then(Node::as_text);
    if let Some(path) = path.filter(|path| !path.is_empty()) {
        let (expanded, _) = expand_variables(path, variables);
        config.plugin_cache = Some(expanded.into());
    }

    for (host, body) in node.get_all("credentials").flat_map(Node::entries) {
        let token = body.get_all("token").last().and_then(Node::as_text);
        if let Some(token) = token.filter(|token| !token.is_empty()) {
            config.tokens.insert(host.to_lowercase(), token.to_owned());
        }
    }

    for (host, body) in node.get_all("host").flat_map(Node::entries) {
        let services = body.get_all("services").flat_map(Node::entries);
        let services =
            services.filter_map(|(id, address)| Some((id.to_owned(), address.as_text()?.to_owned())));
        config.services.insert(host.to_lowercase(), services.collect());
    }

    let mut blocks = node
        .entries()
        .filter(|(name, _)| *name == "provider_installation")
        .map(|(_, node)| node);
    if let Some(block) = blocks.next() {
        config.installation = Some(decode_installation(block, variables)?);
        if blocks.next().is_some() {
            return Err("provider_installation is declared twice. List all methods in one block".to_owned());
        }
    }
    Ok(config)
}

fn decode_installation(block: &Node, variables: Variables<'_>) -> Result<Installation, String> {
    let mut installation = Installation::default();
    for (kind, body) in block.entries() {
        // The chart's values use camel case.
        let kind = match kind {
            "filesystemMirror" => "filesystem_mirror",
            "networkMirror" => "network_mirror",
            "ociMirror" => "oci_mirror",
            "devOverrides" => "dev_overrides",
            kind => kind,
        };
        if kind == "dev_overrides" {
            if !installation.methods.is_empty() {
                return Err(
                    "provider_installation: dev_overrides follows another block. Move it to the top"
                        .to_owned(),
                );
            }
            decode_overrides(body, variables, &mut installation)?;
            continue;
        }

        for body in body.flatten_lists() {
            installation.methods.push(decode_method(kind, body)?);
        }
    }
    Ok(installation)
}

fn decode_overrides(
    block: &Node,
    variables: Variables<'_>,
    installation: &mut Installation,
) -> Result<(), String> {
    for (source, path) in block.entries() {
        let provider: Provider = source.parse().map_err(|_| {
            format!("provider_installation.dev_overrides: {source:?} is not a valid provider source address")
        })?;
        let path = path.as_text().ok_or_else(|| {
            format!("provider_installation.dev_overrides: the path for {source} must be a string")
        })?;

        let (path, unset) = expand_variables(path, variables);
        if let Some(name) = unset {
            return Err(format!(
                "provider_installation.dev_overrides: the path for {source} uses the environment variable \
                 {name}, which is not set"
            ));
        }
        installation.overrides.insert(provider, path.into());
    }
    Ok(())
}

fn decode_method(kind: &str, body: &Node) -> Result<Method, String> {
    let path = format!("provider_installation.{kind}");
    // The spellings of the method's one required argument.
    let arguments: &[&str] = match kind {
        "direct" => &[],
        "filesystem_mirror" => &["path"],
        "network_mirror" => &["url"],
        "oci_mirror" => &["repository_template", "repositoryTemplate"],
        _ => {
            return Err(format!(
                "provider_installation: expected a direct, filesystem_mirror, network_mirror, oci_mirror or \
                 dev_overrides block, but found {kind:?}"
            ));
        }
    };

    let is_known = |name: &str| arguments.contains(&name) || matches!(name, "include" | "exclude");
    if let Some((unknown, _)) = body.entries().find(|(name, _)| !is_known(name)) {
        return Err(format!("{path}: unsupported argument {unknown:?}"));
    }

    let patterns = |name: &str| -> Result<Vec<Pattern>, String> {
        body.get_all(name)
            .map(|pattern| {
                let text = pattern
                    .as_text()
                    .ok_or_else(|| format!("{path}: {name} must be a list of strings"))?;
                text.parse().map_err(|error| format!("{path}: {error}"))
            })
            .collect()
    };
    let include = patterns("include")?;
    let exclude = patterns("exclude")?;

    let argument = arguments
        .iter()
        .find_map(|name| body.get_all(name).last()?.as_text())
        .filter(|text| !text.is_empty());
    let required = || {
        let name = arguments.first().copied().unwrap_or_default();
        argument.ok_or_else(|| format!("{path}: the argument {name:?} is required"))
    };

    let location = match kind {
        "filesystem_mirror" => Location::Filesystem(required()?.into()),
        "network_mirror" => Location::Network(parse_mirror_url(required()?)?),
        "oci_mirror" => {
            Location::Oci(Template::parse(required()?, &include).map_err(|error| format!("{path}: {error}"))?)
        }
        _ => Location::Direct,
    };
    Ok(Method {
        location,
        include,
        exclude,
    })
}

fn parse_mirror_url(url: &str) -> Result<String, String> {
    let host = url.strip_prefix("https://").unwrap_or_default();
    if host.is_empty() || host.starts_with('/') {
        return Err(format!(
            "provider_installation.network_mirror: {:?} is not an https: URL",
            ashlar_sources::redacted(url)
        ));
    }
    Ok(if url.ends_with('/') {
        url.to_owned()
    } else {
        format!("{url}/")
    })
}

/// Expands `$NAME` and `${NAME}`. Also returns the name of the first unset variable.
fn expand_variables(text: &str, variables: Variables<'_>) -> (String, Option<String>) {
    let mut out = String::new();
    let mut unset = None;
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('$') {
        out.push_str(before);
        let is_name_char = |c: char| c.is_ascii_alphanumeric() || c == '_';
        let (name, next) = match after.strip_prefix('{').and_then(|after| after.split_once('}')) {
            Some(braced) => braced,
            None => after.split_at(after.find(|c| !is_name_char(c)).unwrap_or(after.len())),
        };

        rest = next;
        match variables(name) {
            Some(value) => out.push_str(&value),
            None => unset = unset.or_else(|| Some(name.to_owned())),
        }
    }
    out.push_str(rest);
    (out, unset)
}

#[cfg(test)]
mod tests;
