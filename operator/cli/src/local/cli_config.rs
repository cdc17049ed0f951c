//! Loads Terraform's CLI configuration from its usual files and environment variables.
//!
//! An unreadable file is an error, because it may restrict where providers are downloaded from.
//!
//! Behavior reference: Terraform `internal/command/cliconfig`.

use std::{
    path::{Path, PathBuf},
    sync::Once,
};

use anyhow::Context;
use ashlar_diag::{Diag, Sources, decode};
use ashlar_install::CliConfig;
use ashlar_port::token_host;
use ashlar_sources::PublicRegistry;

use crate::ui::Printer;

/// The registry for public providers and modules, from `ASHLAR_PUBLIC_REGISTRY`.
pub(crate) fn public_registry() -> anyhow::Result<PublicRegistry> {
    let name = std::env::var("ASHLAR_PUBLIC_REGISTRY").unwrap_or_default();
    if name.is_empty() {
        return Ok(PublicRegistry::default());
    }
    name.parse()
        .map_err(|error| anyhow::anyhow!("Invalid ASHLAR_PUBLIC_REGISTRY: {error}."))
}

/// Merges the configuration files and the environment.
pub(crate) fn load(printer: &Printer) -> anyhow::Result<CliConfig> {
    let variables = |name: &str| std::env::var(name).ok();
    let mut merged = CliConfig {
        plugin_cache: variables("TF_PLUGIN_CACHE_DIR")
            .filter(|dir| !dir.is_empty())
            .map(PathBuf::from),
        ..CliConfig::default()
    };

    let explicit_path = explicit_path();
    let paths = match &explicit_path {
        Some(path) => vec![path.clone()],
        None => default_paths(std::env::home_dir().as_deref()),
    };
    for path in paths {
        let bytes = match std::fs::read(&path) {
            Ok(bytes) => bytes,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                if explicit_path.is_some() {
                    warn_missing(&path, printer);
                }
                continue;
            }
            Err(error) => {
                return Err(error)
                    .with_context(|| format!("Failed to read the CLI configuration {}", path.display()));
            }
        };
        let name = path.display().to_string();
        merged = CliConfig::parse(&name, &decode(&name, bytes), &variables)
            .and_then(|read| merged.merge(read))
            .context("Invalid CLI configuration")?;
    }

    let tokens = std::env::vars_os()
        .filter_map(|(name, value)| Some((token_host(name.to_str()?)?, value.into_string().ok()?)));
    merged.tokens.extend(tokens);

    if let Some(dir) = merged.plugin_cache.as_ref().filter(|dir| !dir.is_dir()) {
        anyhow::bail!(
            "The provider cache {} is not an existing directory. Create it, or unset \
             TF_PLUGIN_CACHE_DIR and plugin_cache_dir in the CLI configuration.",
            dir.display()
        );
    }
    Ok(merged)
}

/// The file selected by an environment variable, which replaces all default files.
fn explicit_path() -> Option<PathBuf> {
    ["TF_CLI_CONFIG_FILE", "TERRAFORM_CONFIG"]
        .iter()
        .find_map(|name| std::env::var_os(name).filter(|path| !path.is_empty()))
        .map(PathBuf::from)
}

/// Warns only once, although a command can load the configuration several times.
fn warn_missing(path: &Path, printer: &Printer) {
    static WARNED: Once = Once::new();
    WARNED.call_once(|| {
        let detail = format!(
            "Create {path:?}, or unset TF_CLI_CONFIG_FILE and TERRAFORM_CONFIG to use the default files. \
             While that path is missing, Ashlar loads no mirrors or credentials from a configuration file."
        );
        let diag = Diag::warning("Unable to open CLI configuration file", detail);
        printer.diags(&diag.into(), &Sources::new());
    });
}

/// The default configuration files. Earlier files take precedence.
fn default_paths(home: Option<&Path>) -> Vec<PathBuf> {
    let Some(home) = home else { return Vec::new() };
    let entries = std::fs::read_dir(home.join(".terraform.d"))
        .into_iter()
        .flatten()
        .filter_map(Result::ok);
    let mut fragments: Vec<PathBuf> = entries
        .map(|entry| entry.path())
        .filter(|path| {
            let name = path.to_string_lossy();
            name.ends_with(".tfrc") || name.ends_with(".tfrc.json")
        })
        .collect();
    fragments.sort();

    std::iter::once(home.join(".terraformrc"))
        .chain(fragments)
        .collect()
}
