//! Arguments of `state`, `taint`, `untaint` and `force-unlock`.

use std::path::PathBuf;

use ashlar_addr::Target;
use clap::{Args, Subcommand};

use super::shared::{BackendArgs, LanguageArgs, RootArgs};

/// `ashlar state`
#[derive(Subcommand)]
pub(crate) enum StateCommand {
    /// Print the state file, including sensitive values, to standard output.
    ///
    /// The output includes changes recovered from the journal of an interrupted run.
    /// A state that is split across several Secrets is printed as one file.
    Pull(StateArgs),
    /// List the resource instances in the state.
    List(ListArgs),
    /// Show the attributes of a resource instance in the local state.
    Show(ShowInstanceArgs),
    /// Change the address of a module, resource or instance in the state.
    #[command(visible_alias = "move")]
    Mv(MoveArgs),
    /// Remove resources from the state without destroying the remote objects.
    #[command(visible_alias = "remove")]
    Rm(RemoveArgs),
    /// Replace the stored state with a state file.
    Push(PushArgs),
    /// Change the provider of resources in the state.
    ReplaceProvider(ReplaceProviderArgs),
}

/// `ashlar state list`
#[derive(Args)]
pub(crate) struct ListArgs {
    #[command(flatten)]
    pub(crate) selector: StateArgs,
    /// List only instances whose `id` attribute has this value.
    #[arg(long, value_name = "ID")]
    pub(crate) id: Option<String>,
    /// Module, resource or instance addresses to list. Defaults to all.
    pub(crate) addresses: Vec<Target>,
}

/// `ashlar state show`
#[derive(Args)]
pub(crate) struct ShowInstanceArgs {
    #[command(flatten)]
    pub(crate) root: RootArgs,
    #[command(flatten)]
    pub(crate) language: LanguageArgs,
    /// Print JSON, including sensitive values. The format is that of Terraform or OpenTofu, depending on --dialect.
    #[arg(long)]
    pub(crate) json: bool,
    /// Address of the resource instance.
    pub(crate) address: ashlar_addr::ResourceInstance,
}

/// `ashlar state mv`
#[derive(Args)]
pub(crate) struct MoveArgs {
    #[command(flatten)]
    pub(crate) selector: StateArgs,
    /// Show what would be moved without changing the state.
    #[arg(long)]
    pub(crate) dry_run: bool,
    /// Current address.
    pub(crate) source: Target,
    /// New address.
    pub(crate) destination: Target,
}

/// `ashlar state rm`
#[derive(Args)]
pub(crate) struct RemoveArgs {
    #[command(flatten)]
    pub(crate) selector: StateArgs,
    /// Show what would be removed without changing the state.
    #[arg(long)]
    pub(crate) dry_run: bool,
    /// Module, resource or instance addresses to remove.
    #[arg(required = true)]
    pub(crate) addresses: Vec<Target>,
}

/// `ashlar state push`
#[derive(Args)]
pub(crate) struct PushArgs {
    #[command(flatten)]
    pub(crate) selector: StateArgs,
    /// Overwrite the stored state even if it has a different lineage, a higher serial, or the same serial with
    /// different content. Resources that are missing from FILE are no longer managed.
    #[arg(long)]
    pub(crate) force: bool,
    /// State file, or `-` for standard input.
    pub(crate) file: PathBuf,
}

/// `ashlar state replace-provider`
#[derive(Args)]
pub(crate) struct ReplaceProviderArgs {
    #[command(flatten)]
    pub(crate) selector: StateArgs,
    /// Skip the approval prompt.
    #[arg(long)]
    pub(crate) auto_approve: bool,
    /// Source address of the current provider.
    pub(crate) from: ashlar_addr::Provider,
    /// Source address of the new provider.
    pub(crate) to: ashlar_addr::Provider,
}

/// `ashlar taint`, `ashlar untaint`
#[derive(Args)]
pub(crate) struct TaintArgs {
    #[command(flatten)]
    pub(crate) selector: StateArgs,
    /// Succeed even if the instance is not in the state.
    #[arg(long)]
    pub(crate) allow_missing: bool,
    /// Address of the resource instance.
    pub(crate) address: ashlar_addr::ResourceInstance,
}

/// Selects a local state, or one in a cluster.
#[derive(Args)]
pub(crate) struct StateArgs {
    /// Directory of the root module.
    #[arg(long, default_value = ".", conflicts_with = "namespace")]
    pub(crate) dir: PathBuf,
    #[command(flatten)]
    pub(crate) backend_args: BackendArgs,
    /// Use a state Secret in this namespace instead of a local file. Requires --suffix. The current kubeconfig
    /// context selects the cluster.
    #[arg(long, requires = "suffix")]
    pub(crate) namespace: Option<String>,
    /// Terraform workspace of the state Secret: the value of `spec.terraformWorkspace`, not the name of the Workspace
    /// object.
    #[arg(long, default_value = "default", requires = "namespace")]
    pub(crate) workspace: String,
    /// Name suffix of the state Secret: `spec.state.secretSuffix` if set, otherwise usually the Workspace's name.
    /// For example, if `status.state.secret` is `tfstate-default-network`, the suffix is `network`.
    #[arg(long, requires = "namespace")]
    pub(crate) suffix: Option<String>,
}

/// `ashlar force-unlock`
#[derive(clap::Args)]
pub(crate) struct ForceUnlockArgs {
    #[command(flatten)]
    pub(crate) selector: StateArgs,
    /// Accepted for compatibility with Terraform. The command never asks for confirmation.
    #[arg(long = "force", hide = true)]
    _force: bool,
    /// ID of the lock, from the error message or the HOLDER column of `kubectl get leases`.
    pub(crate) lock_id: String,
}
