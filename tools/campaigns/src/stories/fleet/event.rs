//! The events of a fleet story. Each is written like a command. Pure.

use clap::{Args, Parser, ValueEnum};

use crate::stories::line;

/// `stack` is a name of lowercase letters. `uses` are the stacks, at most two, whose outputs it receives.
#[derive(Clone, Debug, Parser, PartialEq)]
#[command(no_binary_name = true)]
pub(super) enum Event {
    /// The first step of every story: an operator, and a namespace without Workspaces.
    #[command(skip)]
    Begin,

    /// Commit a module, and create its Workspace with `deletionPolicy: Destroy` under `Auto`.
    Add {
        stack: String,
        uses: Vec<String>,
        #[command(flatten)]
        options: Options,
    },
    /// Replace the dependencies in the spec.
    Use {
        stack: String,
        uses: Vec<String>,
    },
    /// In one commit, add a stack like `old`, move the dependents of `old` to it, and delete `old`.
    Replace {
        old: String,
        new: String,
    },
    /// Change the modules of these stacks in one commit for each repository. No Workspace is notified.
    Commit {
        #[arg(required = true)]
        stacks: Vec<String>,
    },
    /// Request a plan of one Workspace, or of all.
    Reconcile {
        stack: Option<String>,
    },
    /// Let the retry interval of each failed Workspace pass.
    Retry,
    /// Approve the pending plan with a PlanApproval or, in a terminating namespace, in the spec.
    Approve {
        stack: String,
    },

    /// Create a Workspace with another name for the same state, update its dependents, and delete the old one.
    Rename {
        stack: String,
        /// Delete the old Workspace a few seconds earlier, as Argo CD does.
        #[arg(long)]
        prune_first: bool,
    },
    /// Remove the modules from Git, and delete their Workspaces in this order.
    Delete {
        #[arg(required = true)]
        stacks: Vec<String>,
    },
    /// Set `deletionPolicy: Retain`, even during a deletion.
    Retain {
        stack: String,
    },
    /// Set `mode: Destroy`.
    Destroy {
        #[arg(required = true)]
        stacks: Vec<String>,
    },
    /// Set `mode: Manage`.
    Manage {
        stack: String,
    },
    /// Create the Workspace of a deleted stack again.
    Recreate {
        stack: String,
        /// Use another name, and do not name the earlier state.
        #[arg(long)]
        new_name: bool,
    },
    /// Run the command in the message of `StateElsewhere`.
    Adopt {
        stack: String,
    },

    /// Delete an object that the Workspaces share.
    Prune {
        input: Input,
    },
    /// Delete the key Secret of a stack.
    PruneKey {
        stack: String,
    },
    /// Create all pruned objects again.
    ApplyInputs,
    Encrypt {
        stack: String,
    },
    RotateKey {
        stack: String,
        rotation: Rotation,
    },

    /// Save the Secrets and the Workspaces.
    Backup,
    /// Lose the Secrets, the Workspaces and the operator's key, start a new operator, and restore the backup.
    Restore {
        /// Leave the states for `restore-secrets`.
        #[arg(long)]
        workspaces_first: bool,
    },
    RestoreSecrets,
    DeleteNamespace,
    /// Wait until the namespace is gone, create it, and apply its manifests again.
    CreateNamespace,

    /// Shut the operator down with SIGTERM.
    Stop,
    Start,
}

#[derive(Args, Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Options {
    /// Set `approval.policy: Manual`.
    #[arg(long)]
    pub(super) manual: bool,
    /// Set `deletionPolicy: Retain`.
    #[arg(long)]
    pub(super) retain: bool,
    /// Only pass on the outputs of the dependencies.
    #[arg(long)]
    pub(super) no_resources: bool,
    /// Encrypt the state from the start.
    #[arg(long)]
    pub(super) encrypted: bool,
    /// Run in Jobs.
    #[arg(long)]
    pub(super) job: bool,
    /// Read the inputs as a ServiceAccount. A Job cannot start after its account is pruned, so it has none.
    #[arg(long, conflicts_with = "job")]
    pub(super) account: bool,
    /// Store the module in the second repository.
    #[arg(long)]
    pub(super) other_repository: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(super) enum Input {
    Credentials,
    ServiceAccount,
    Role,
    RoleBinding,
}

#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(super) enum Rotation {
    /// Add an entry to the Secret, and make it active.
    Add,
    /// Like `add`, but the same write removes the earlier entries.
    Replace,
    /// Change the bytes of the active entry.
    Overwrite,
}

pub(super) type Line = line::Line<Event>;

impl line::Event for Event {}
