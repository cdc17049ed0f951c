//! Configures provider installation.
//!
//! `--mirror` overrides the `provider_installation` block of the CLI configuration. Without either, a provider comes
//! from Terraform's implied mirror directories if it is present there, and otherwise from its registry.
//!
//! Behavior reference: Terraform `provider_source.go`.

use std::path::{Path, PathBuf};

use ashlar_addr::Provider;
use ashlar_command::terraform::data_dir;
use ashlar_install::{
    Cache, CliConfig, InstallEvent, Installation, Installer, Location, Method, Pattern, providers_in,
};
use ashlar_sources::{Client, EgressPolicy, Limits};

use super::{cli_config, credentials, paths::cache_dir};
use crate::{args::RootArgs, ui::Printer};

pub(crate) fn installer(root: &RootArgs, dir: &Path, printer: &Printer) -> anyhow::Result<Installer> {
    let config = cli_config::load(printer)?;
    let installation = installation(root, dir, &config);
    let client = if installation.is_remote() {
        Some(client(&config)?)
    } else {
        None
    };

    Ok(build(installation, dir, client, *printer)?
        .with_plugin_cache(config.plugin_cache)
        .with_digests_in(cache_dir(dir).join("digests")))
}

/// An installer that uses only `location`, and ignores `provider_installation`.
pub(crate) fn for_location(location: Location, dir: &Path, printer: &Printer) -> anyhow::Result<Installer> {
    let client = if location.is_remote() {
        Some(client(&cli_config::load(printer)?)?)
    } else {
        None
    };
    let installation = Installation {
        methods: vec![Method::new(location)],
        ..Installation::default()
    };
    build(installation, dir, client, *printer)
}

/// An installer with the settings from the environment.
fn build(
    installation: Installation,
    dir: &Path,
    client: Option<Client>,
    printer: Printer,
) -> anyhow::Result<Installer> {
    let cache = Cache::new(cache_dir(dir).join("plugins"), Cache::DEFAULT_MAX_BYTES);
    let requires_signatures =
        std::env::var("OPENTOFU_ENFORCE_GPG_VALIDATION").is_ok_and(|value| value == "true");
    Ok(Installer::new(installation, cache, client)
        .with_required_signatures(requires_signatures)
        .with_public_registry(cli_config::public_registry()?)
        .with_listener(move |notice| print_notice(&printer, &notice)))
}

/// The HTTP client for registries and mirrors.
fn client(config: &CliConfig) -> anyhow::Result<Client> {
    let limits = Limits {
        // The largest providers are about 200 MB, and connections can be slow.
        package_bytes: 2 << 30,
        time: std::time::Duration::from_secs(3600),
        ..Limits::default()
    };
    let retries = std::env::var("TF_REGISTRY_DISCOVERY_RETRY").ok();
    let retries = retries
        .and_then(|text| text.parse().ok())
        .filter(|count| *count > 0);

    let client = Client::new(limits, EgressPolicy::unrestricted(), credentials::keyring(config))?;
    Ok(match retries {
        Some(retries) => client.with_retries(retries),
        None => client,
    })
}

fn installation(root: &RootArgs, dir: &Path, config: &CliConfig) -> Installation {
    let explicit = config.installation.clone();
    if !root.mirrors.is_empty() {
        return Installation {
            overrides: explicit.map(|explicit| explicit.overrides).unwrap_or_default(),
            ..Installation::from_mirror_dirs(root.mirrors.clone())
        };
    }
    explicit.unwrap_or_else(|| implied_installation(dir, std::env::home_dir().as_deref(), &xdg_data_dirs()))
}

/// The installation methods to use if none are configured.
fn implied_installation(dir: &Path, home: Option<&Path>, data: &[PathBuf]) -> Installation {
    let module_plugins = [dir.join("terraform.d/plugins")];
    let dirs: Vec<PathBuf> = module_plugins
        .into_iter()
        .chain(home.map(|home| home.join(".terraform.d/plugins")))
        .chain(data.iter().map(|dir| dir.join("terraform/plugins")))
        .filter(|dir| dir.is_dir())
        .collect();

    // Exclude the providers in these directories from downloads, even if the required version is not there.
    let exclude = dirs
        .iter()
        .flat_map(|dir| providers_in(dir))
        .map(|provider: Provider| Pattern::from(&provider))
        .collect();

    let mut methods = Vec::new();
    // Reuse the packages that `terraform init` installed.
    let initialized = dir.join(data_dir()).join("providers");
    if initialized.is_dir() {
        methods.push(Method::new(Location::Filesystem(initialized)));
    }
    methods.extend(dirs.into_iter().map(Location::Filesystem).map(Method::new));
    methods.push(Method {
        exclude,
        ..Method::new(Location::Direct)
    });

    Installation {
        methods,
        ..Installation::default()
    }
}

/// The user and system data directories of the XDG Base Directory Specification.
fn xdg_data_dirs() -> Vec<PathBuf> {
    let variable = |name: &str| std::env::var_os(name).filter(|value| !value.is_empty());
    let user_dir = variable("XDG_DATA_HOME")
        .map(PathBuf::from)
        .or_else(|| std::env::home_dir().map(|home| home.join(".local/share")));
    let shared = variable("XDG_DATA_DIRS").unwrap_or_else(|| "/usr/local/share:/usr/share".into());
    user_dir
        .into_iter()
        .chain(std::env::split_paths(&shared))
        .filter(|dir| dir.is_absolute())
        .collect()
}

fn print_notice(printer: &Printer, notice: &InstallEvent) {
    let line = match notice {
        InstallEvent::Fetching(provider, version, origin) => format!(
            "Installing {} v{version} from {origin}...",
            provider.for_display()
        ),
        InstallEvent::Fetched(provider, version, key) => {
            let signature = match key {
                Some(key) => format!("signed, key ID {key}"),
                None => "unsigned".to_owned(),
            };
            format!("Installed {} v{version} ({signature}).", provider.for_display())
        }
        InstallEvent::Warning(provider, text) => {
            format!("Registry warning for {}: {text}", provider.for_display())
        }
    };
    printer.note(&line);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn providers_in_implied_mirrors_are_not_downloaded() {
        let root = tempfile::tempdir().unwrap();
        let (dir, home, data) = (
            root.path().join("dir"),
            root.path().join("home"),
            root.path().join("data"),
        );
        let add_package = |base: &Path, provider: &str| {
            let dir = base.join(provider).join("1.0.0/linux_amd64");
            std::fs::create_dir_all(dir).unwrap();
        };
        add_package(&dir.join("terraform.d/plugins"), "forge.test/studio/kiln");
        add_package(&dir.join(".terraform/providers"), "forge.test/studio/other");
        add_package(
            &data.join("terraform/plugins"),
            "registry.terraform.io/hashicorp/tls",
        );
        let implied_installation = implied_installation(&dir, Some(&home), std::slice::from_ref(&data));
        let direct = implied_installation.methods.last().unwrap();
        assert_eq!(implied_installation.methods.len(), 4, "{implied_installation:?}");
        for (provider, expected) in [
            ("forge.test/studio/kiln", false),
            ("hashicorp/tls", false),
            ("forge.test/studio/other", true),
            ("hashicorp/random", true),
        ] {
            assert_eq!(direct.serves(&provider.parse().unwrap()), expected, "{provider}");
        }
    }
}
