//! Arguments of `workspace` and its subcommands.

use std::path::PathBuf;

use clap::{Args, Subcommand};

use super::shared::BackendArgs;

/// `ashlar workspace`
#[derive(Subcommand)]
pub(crate) enum WorkspaceCommand {
    /// List workspaces and mark the selected one with an asterisk.
    List(WorkspaceArgs),
    /// Print the name of the selected workspace.
    Show(WorkspaceArgs),
    /// Create a workspace and select it.
    New(NewWorkspaceArgs),
    /// Select a workspace.
    Select(SelectWorkspaceArgs),
    /// Delete a workspace and its state.
    Delete(DeleteWorkspaceArgs),
}

/// Selects the directory whose local workspaces are used.
#[derive(Args)]
pub(crate) struct WorkspaceArgs {
    /// Directory of the root module.
    #[arg(long, default_value = ".")]
    pub(crate) dir: PathBuf,
    #[command(flatten)]
    pub(crate) backend_args: BackendArgs,
}

/// `ashlar workspace new`
#[derive(Args)]
pub(crate) struct NewWorkspaceArgs {
    #[command(flatten)]
    pub(crate) root: WorkspaceArgs,
    /// Copy this state file into the new workspace.
    #[arg(long, value_name = "FILE")]
    pub(crate) state: Option<PathBuf>,
    /// Name of the workspace.
    pub(crate) name: String,
}

/// `ashlar workspace select`
#[derive(Args)]
pub(crate) struct SelectWorkspaceArgs {
    #[command(flatten)]
    pub(crate) root: WorkspaceArgs,
    /// Create the workspace if it does not exist.
    #[arg(long)]
    pub(crate) or_create: bool,
    /// Name of the workspace.
    pub(crate) name: String,
}

/// `ashlar workspace delete`
#[derive(Args)]
pub(crate) struct DeleteWorkspaceArgs {
    #[command(flatten)]
    pub(crate) root: WorkspaceArgs,
    /// Delete the workspace even if its state contains resources. The remote objects are not destroyed.
    #[arg(long)]
    pub(crate) force: bool,
    /// Name of the workspace.
    pub(crate) name: String,
}
