//! The events of a fleet story. Each is written like a command. Pure.

use clap::{Args, Parser, Subcommand, ValueEnum};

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
    /// Make one Workspace, or all, look for commits, as a webhook does.
    Poll {
        stack: Option<String>,
    },
    /// Turn `spec.plan.minimalRefresh` on or off, in all current and later Workspaces.
    MinimalRefresh,
    /// Let the retry interval of each failed Workspace pass.
    Retry,
    /// Approve the pending plan with a PlanApproval or, in a terminating namespace, in the spec.
    Approve {
        stack: String,
    },

    /// Create Workspaces with other names for the same states, update their dependents, and delete the old ones.
    Rename {
        #[arg(required = true)]
        stacks: Vec<String>,
        /// Under Argo CD, remove the old manifests in a second commit.
        #[arg(long)]
        two_commits: bool,
    },
    /// Remove the modules from Git, and delete their Workspaces in this order. Under Argo CD, remove only the manifests.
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
    /// Put the namespace under the PlanPolicy of the chart value `approvals.confirmDestroys`.
    ConfirmDestroys,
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

    #[command(flatten)]
    Argo(ArgoEvent),
}

/// The events of a story in which Argo CD delivers the Workspaces.
#[derive(Clone, Debug, PartialEq, Subcommand)]
pub(super) enum ArgoEvent {
    /// Create two Applications with automated sync, pruning and self-heal. It precedes the first stack.
    ArgoCd {
        #[command(flatten)]
        policy: SyncPolicy,
    },
    /// Move a manifest to the other Application, which polls the commit a few seconds after the old one.
    Move {
        stack: String,
        /// The new Application polls first.
        #[arg(long)]
        new_first: bool,
        /// The new Application polls more than 30 seconds later.
        #[arg(long, conflicts_with = "new_first")]
        late: bool,
    },
    /// Remove a manifest, and revert that commit a few seconds after its sync has started.
    RevertPrune { stack: String },
    /// Run `argocd app sync --prune`.
    Sync {
        application: App,
        #[arg(long)]
        replace: bool,
        /// Delete each Workspace, and create it again.
        #[arg(long, requires = "replace")]
        force: bool,
    },
    /// Terminate a sync that waits for a Workspace that no longer exists.
    Terminate { application: App },
    /// Delete an Application with its Workspaces. The next commit creates it again, without them.
    DeleteApplication { application: App },
    /// Run the commands in the message of a Workspace, such as `kubectl ashlar handover`.
    Follow { stack: String },
    /// Run `kubectl ashlar suspend`.
    Suspend { stack: String },
    /// Run `kubectl ashlar resume`.
    Resume { stack: String },
}

/// The sync options of both Applications.
#[derive(Args, Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct SyncPolicy {
    /// Set `PruneLast=true`.
    #[arg(long)]
    pub(super) prune_last: bool,
    /// Set `Replace=true`.
    #[arg(long)]
    pub(super) replace: bool,
}

/// One of a story's two Applications.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(super) enum App {
    First,
    Second,
}

impl App {
    pub(super) const ALL: [Self; 2] = [Self::First, Self::Second];
    /// The namespace of Argo CD, which has the Applications of all stories.
    pub(super) const NAMESPACE: &str = "argocd";

    /// The name of the Application that deploys to the namespace `destination`.
    pub(super) fn name(self, destination: &str) -> String {
        format!("{destination}-{self:?}").to_lowercase()
    }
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
    /// Follow the default branch without naming it.
    #[arg(long)]
    pub(super) no_ref: bool,
    /// The sync wave.
    #[arg(long, default_value_t = 0)]
    pub(super) wave: u8,
    /// Add the manifest to the second Application.
    #[arg(long)]
    pub(super) second_application: bool,
    /// Set `suspend: false` in the manifest, so that self-heal reverts a suspension's edit.
    #[arg(long)]
    pub(super) suspend_false: bool,
}

impl Options {
    pub(super) fn needs_argo(self) -> bool {
        self.wave != 0 || self.second_application || self.suspend_false
    }

    pub(super) fn application(self) -> App {
        if self.second_application {
            App::Second
        } else {
            App::First
        }
    }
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
