//! Arguments of `providers` and its subcommands.

use std::path::PathBuf;

use ashlar_addr::Provider;
use ashlar_install::Platform;
use clap::{Args, Subcommand};

use super::shared::{DownloadArgs, LanguageArgs, RootArgs, VariableArgs, VersionCheckArgs};

/// `ashlar providers`
#[derive(Args)]
pub(crate) struct ProvidersArgs {
    /// Without a subcommand, the providers are listed.
    #[command(subcommand)]
    pub(crate) command: Option<ProvidersCommand>,
    #[command(flatten)]
    pub(crate) root: RootArgs,
    #[command(flatten)]
    pub(crate) values: VariableArgs,
    #[command(flatten)]
    pub(crate) download: DownloadArgs,
    #[command(flatten)]
    pub(crate) language: LanguageArgs,
    #[command(flatten)]
    pub(crate) version: VersionCheckArgs,
}

#[derive(Subcommand)]
pub(crate) enum ProvidersCommand {
    /// Record provider versions and checksums in .terraform.lock.hcl.
    ///
    /// By default, checksums come from each provider's origin registry, so that they can verify packages from a
    /// mirror. The provider_installation block of the CLI configuration is ignored.
    Lock(ProvidersLockArgs),
    /// Download the required providers from their registries into a mirror directory.
    ///
    /// Use the directory with --mirror or filesystem_mirror, or serve it over HTTPS as a network_mirror.
    Mirror(ProvidersMirrorArgs),
    /// Download providers into an unpacked mirror, and record their hashes. The Dockerfile runs this command.
    #[command(hide = true)]
    Unpack(ProvidersUnpackArgs),
}

/// `ashlar providers unpack`
#[derive(Args)]
pub(crate) struct ProvidersUnpackArgs {
    /// Providers, separated by spaces or commas, such as `hashicorp/aws@6.0.0 hashicorp/random`.
    #[arg(long, env = "PROVIDERS", default_value = "")]
    pub(crate) providers: String,
    /// Directory of the mirror.
    pub(crate) target: PathBuf,
}

/// `ashlar providers mirror`
#[derive(Args)]
pub(crate) struct ProvidersMirrorArgs {
    /// Directory of the root module.
    #[arg(long, default_value = ".")]
    pub(crate) dir: PathBuf,
    /// Target platform, such as linux_arm64. Repeatable. Defaults to the current platform.
    #[arg(long = "platform", value_name = "OS_ARCH")]
    pub(crate) platforms: Vec<Platform>,
    #[command(flatten)]
    pub(crate) values: VariableArgs,
    #[command(flatten)]
    pub(crate) language: LanguageArgs,
    #[command(flatten)]
    pub(crate) version: VersionCheckArgs,
    /// Mirror directory. It is created if necessary, and existing packages are retained.
    #[arg(value_name = "TARGET")]
    pub(crate) target: PathBuf,
}

/// `ashlar providers lock`
#[derive(Args)]
pub(crate) struct ProvidersLockArgs {
    /// Directory of the root module.
    #[arg(long, default_value = ".")]
    pub(crate) dir: PathBuf,
    /// Target platform, such as linux_arm64. Repeatable. Defaults to the current platform.
    #[arg(long = "platform", value_name = "OS_ARCH")]
    pub(crate) platforms: Vec<Platform>,
    /// Read packages from this filesystem mirror instead of the registries.
    #[arg(long, value_name = "DIR", conflicts_with = "net_mirror")]
    pub(crate) fs_mirror: Option<PathBuf>,
    /// Read packages from this HTTPS network mirror instead of the registries.
    #[arg(long, value_name = "URL")]
    pub(crate) net_mirror: Option<String>,
    #[command(flatten)]
    pub(crate) values: VariableArgs,
    #[command(flatten)]
    pub(crate) language: LanguageArgs,
    #[command(flatten)]
    pub(crate) version: VersionCheckArgs,
    /// Source addresses of the providers to lock. Defaults to all required providers.
    #[arg(value_name = "PROVIDER")]
    pub(crate) providers: Vec<Provider>,
}
