//! Configures provider installation. Only the administrator chooses where providers come from.
//!
//! Downloads are subject to the same address checks as sources. Tokens are read on each use, so they can be
//! rotated; all other settings are read at startup.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::Context as _;
use ashlar_install::{Cache, CliConfig, InstallEvent, Installation, Installer, Location, Method};
use ashlar_sources::{Client, Credentials, EgressPolicy, Keyring, Limits};

use super::args::{OperatorArgs, ProviderArgs};

/// The keys under which the provider Secret can hold a CLI configuration.
const CLI_CONFIG_NAMES: [&str; 3] = ["terraformrc", "terraformrc.json", ".terraformrc"];

/// The keys of the provider Secret that can hold credentials.
pub(super) fn credential_files() -> impl Iterator<Item = &'static str> {
    CLI_CONFIG_NAMES.into_iter().chain([".dockerconfigjson"])
}

/// The installer that all runs share.
pub(super) fn installer(args: &OperatorArgs, cache: PathBuf) -> anyhow::Result<Installer> {
    let flags = &args.providers;
    let digests = cache.join("digests");
    let cache = Cache::new(cache, u64::from(flags.provider_cache_mib) << 20)
        .with_unpack_limit(u64::from(flags.provider_unpacked_mib) << 20);

    let mut config = combined_config(flags)?;
    let installation = installation(args, config.installation.take())?;
    let client = if installation.is_remote() {
        let limits = Limits {
            package_bytes: u64::from(flags.provider_package_mib) << 20,
            time: Duration::from_secs(flags.provider_timeout.into()),
            ..Limits::default()
        };
        let reach = EgressPolicy::restricted(args.sources.permit_networks.clone());
        let keyring = keyring(config, flags.provider_secret_dir.clone())?;
        Some(Client::new(limits, reach, keyring).context("failed to set up provider downloads")?)
    } else {
        None
    };

    let installer = Installer::new(installation, cache, client)
        .with_digests_in(digests)
        .with_required_signatures(flags.require_provider_signatures)
        .with_public_registry(args.sources.public_registry);
    Ok(installer.with_listener(|notice| log_notice(&notice)))
}

/// Merges `--provider-installation` with the CLI configuration in the provider Secret.
fn combined_config(flags: &ProviderArgs) -> anyhow::Result<CliConfig> {
    let variables = |name: &str| std::env::var(name).ok();
    let config = match &flags.provider_installation {
        Some(text) if !text.trim().is_empty() => {
            CliConfig::parse_value("providers.installation", text, &variables)
                .context("invalid --provider-installation (providers.installation in the chart)")?
        }
        _ => CliConfig::default(),
    };

    let Some(directory) = &flags.provider_secret_dir else {
        return Ok(config);
    };
    config
        .merge(read_cli_config(directory)?)
        .context("provider_installation is set both by a flag and in the provider Secret")
}

/// Local mirrors come first, then the configured methods. Registries are the default if providers have no other source.
fn installation(args: &OperatorArgs, configured: Option<Installation>) -> anyhow::Result<Installation> {
    let has_source = configured.is_some() || !args.mirrors.is_empty() || !args.offered_sidecars()?.is_empty();
    let configured = configured.unwrap_or_default();

    let mut methods = Vec::new();
    for mirror in &args.mirrors {
        methods.push(Method::new(Location::Filesystem(mirror.clone())));
    }
    methods.extend(configured.methods);
    if !has_source {
        methods.push(Method::new(Location::Direct));
    }
    if !args.providers.provider_downloads {
        methods.retain(|method| !method.location.is_remote());
    }

    Ok(Installation {
        methods,
        overrides: configured.overrides,
    })
}

/// Reads the CLI configuration from a mounted Secret, if it has one.
pub(super) fn read_cli_config(directory: &Path) -> anyhow::Result<CliConfig> {
    for name in CLI_CONFIG_NAMES {
        let path = directory.join(name);
        let bytes = match std::fs::read(&path) {
            Ok(bytes) => bytes,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => continue,
            Err(error) => {
                return Err(error).with_context(|| format!("failed to read {}", path.display()));
            }
        };

        let text =
            String::from_utf8(bytes).map_err(|_| anyhow::anyhow!("{} is not valid UTF-8", path.display()))?;
        let variables = |name: &str| std::env::var(name).ok();
        return Ok(CliConfig::parse(&path.display().to_string(), &text, &variables)?);
    }
    Ok(CliConfig::default())
}

/// The credentials for provider downloads: tokens for registries and mirrors, `.dockerconfigjson` for OCI registries, and
/// `ca.crt` for all of them. `directory` is where the provider Secret is mounted.
fn keyring(config: CliConfig, directory: Option<PathBuf>) -> anyhow::Result<Keyring> {
    let mut data = BTreeMap::new();
    for name in [".dockerconfigjson", "ca.crt"] {
        if let Some(directory) = &directory
            && let Ok(bytes) = std::fs::read(directory.join(name))
        {
            data.insert(name.to_owned(), bytes);
        }
    }
    let shared =
        Credentials::from_secret(&data).context("the provider Secret (--provider-secret-dir) is invalid")?;

    // The hosts whose initial tokens came from the Secret.
    let from_secret: BTreeSet<String> = match directory.as_deref().map(read_cli_config) {
        Some(Ok(config)) => config.tokens.into_keys().collect(),
        Some(Err(_)) | None => BTreeSet::new(),
    };
    let CliConfig { tokens, services, .. } = config;

    Ok(Keyring::default()
        .with_fallback(move |_| Some(shared.clone()))
        .with_tokens(move |host| token(host, &tokens, &from_secret, directory.as_deref()))
        .with_services(services))
}

/// The current token for a host, which is read from the Secret on each call so that it can be rotated.
///
/// If the Secret has no token for the host, the token from startup (`initial`) is used. `from_secret` lists the hosts
/// whose startup tokens came from the Secret. If such a token has since been removed from the Secret, the host has
/// none.
fn token(
    host: &str,
    initial: &BTreeMap<String, String>,
    from_secret: &BTreeSet<String>,
    directory: Option<&Path>,
) -> Option<String> {
    match directory.map(read_cli_config) {
        Some(Ok(mut current)) if current.tokens.contains_key(host) => current.tokens.remove(host),
        Some(Ok(_)) if from_secret.contains(host) => None,
        // The file can be unreadable for a moment while the Secret is updated.
        Some(Ok(_) | Err(_)) | None => initial.get(host).cloned(),
    }
}

fn log_notice(notice: &InstallEvent) {
    match notice {
        InstallEvent::Fetching(provider, version, place) => {
            tracing::info!(%provider, %version, place, "downloading provider");
        }
        InstallEvent::Fetched(provider, version, key) => {
            tracing::info!(%provider, %version, key, "installed provider");
        }
        InstallEvent::Warning(provider, text) => tracing::warn!(%provider, text, "registry warning"),
    }
}

#[cfg(test)]
mod tests {
    use clap::{CommandFactory, FromArgMatches, Parser};

    use super::*;

    #[derive(Parser)]
    struct Line {
        #[command(flatten)]
        args: OperatorArgs,
    }

    fn parse(arguments: &[&str]) -> OperatorArgs {
        // Ignore any mirrors in the environment of the test.
        let command = Line::command().mut_args(|argument| argument.env(None::<&str>));
        let matches = command
            .try_get_matches_from([&["x"], arguments].concat())
            .unwrap();
        Line::from_arg_matches(&matches).unwrap().args
    }

    fn places(arguments: &[&str]) -> Result<Vec<String>, String> {
        let provider = "hashicorp/random".parse().unwrap();
        installer(&parse(arguments), "/nowhere".into())
            .map(|installer| installer.describe_locations(&provider))
            .map_err(|error| format!("{error:#}"))
    }

    #[test]
    fn the_chart_defaults_match_the_flags_and_fit_the_cache_volume() {
        let chart = include_str!("../../../../charts/ashlar/values.yaml");
        let values: serde_json::Value = serde_saphyr::from_str(chart).unwrap();
        let names = ["cacheMiB", "packageMiB", "unpackedMiB", "timeoutSeconds"];
        let configured = names.map(|name| values["providers"]["limits"][name].as_u64().unwrap());
        let flags = parse(&[]).providers;
        let defaults = [
            flags.provider_cache_mib,
            flags.provider_package_mib,
            flags.provider_unpacked_mib,
            flags.provider_timeout,
        ];
        assert_eq!(configured, defaults.map(u64::from));
        let [cache, package, unpacked, _] = configured;
        assert!(
            unpacked <= cache,
            "{unpacked} MiB are unpacked at once in a cache of {cache}"
        );
        let volume = values["cache"]["sizeLimit"].as_str().unwrap();
        let volume: u64 = volume.strip_suffix("Mi").unwrap().parse().unwrap();
        assert_eq!(
            volume,
            cache + Installer::MAX_CONCURRENT_DOWNLOADS as u64 * package + 512
        );
    }

    #[test]
    fn registries_are_used_only_if_no_source_is_configured() {
        let registry = Ok(vec!["the registry registry.terraform.io".to_owned()]);
        assert_eq!(places(&[]), registry);
        assert_eq!(
            places(&["--public-registry", "opentofu"]),
            Ok(vec!["the registry registry.opentofu.org".to_owned()])
        );
        assert_eq!(places(&["--provider-installation", " "]), registry);
        assert_eq!(
            places(&["--mirror", "/m"]),
            Ok(vec!["the directory /m".to_owned()])
        );
        let sidecars =
            r#"{"hashicorp/tls": {"network": "unix", "address": "/s", "protocol": 5, "version": "4.0.0"}}"#;
        for offline in [
            &["--sidecars", sidecars][..],
            &["--provider-installation", "[]"],
            &["--provider-downloads=false"],
            &[
                "--provider-downloads=false",
                "--provider-installation",
                r#"[{"direct": {}}]"#,
            ],
        ] {
            assert_eq!(places(offline), Ok(vec![]), "{offline:?}");
        }
    }

    #[test]
    fn filesystem_mirrors_come_first() {
        let list =
            r#"[{"network_mirror": {"url": "https://m.test/"}}, {"direct": {"exclude": ["hashicorp/*"]}}]"#;
        let got = places(&["--mirror", "/m", "--provider-installation", list]).unwrap();
        assert_eq!(
            got,
            ["the directory /m", "the provider mirror at https://m.test/"]
        );
        let error = places(&["--provider-installation", "[{\"registry\": {}}]"]).unwrap_err();
        assert!(error.contains("dev_overrides block, but found"), "{error}");
    }

    #[test]
    fn the_secret_can_configure_installation_and_rotate_tokens() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().to_str().unwrap();
        let write = |token: &str| {
            let text = format!(
                "provider_installation {{\n  direct {{}}\n}}\ncredentials \"registry.terraform.io\" {{\n  token = \"{token}\"\n}}\n"
            );
            std::fs::write(directory.path().join("terraformrc"), text).unwrap();
        };
        write("one");
        let got = places(&["--provider-secret-dir", path]).unwrap();
        assert_eq!(got, ["the registry registry.terraform.io"]);
        let both = places(&["--provider-secret-dir", path, "--provider-installation", "[]"]).unwrap_err();
        assert!(both.contains("is set both"), "{both}");
        let initial = [("h.test", "other"), ("gone.test", "from_secret")];
        let initial = initial
            .map(|(host, token)| (host.to_owned(), token.to_owned()))
            .into();
        let from_secret = ["gone.test".to_owned()].into();
        let current = |host| token(host, &initial, &from_secret, Some(directory.path()));
        assert_eq!(current("registry.terraform.io").as_deref(), Some("one"));
        write("two");
        assert_eq!(current("registry.terraform.io").as_deref(), Some("two"));
        assert_eq!(current("h.test").as_deref(), Some("other"));
        assert_eq!(current("x.test"), None);
        assert_eq!(
            current("gone.test"),
            None,
            "the token was removed from the Secret"
        );
    }
}
