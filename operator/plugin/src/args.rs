//! The commands of the plugin. The doc comments are the source of `--help` and `docs/reference/kubectl-plugin.md`.

use clap::{Parser, Subcommand};

use super::{
    connection::ConnectionArgs,
    create,
    inspect::{drift, graph, logs, output_values},
    lifecycle::{edit, handover},
    migrate, onboard, operation,
    output::ListArgs,
    policy,
    review::{decide, dismiss, explain},
    state::transfer,
    submit, ui,
};

/// Work with Ashlar Workspaces in a cluster.
#[derive(Parser)]
#[command(name = "kubectl-ashlar", bin_name = "kubectl ashlar", version = ashlar_command::VERSION)]
pub(crate) struct Cli {
    #[command(subcommand)]
    pub(crate) command: Command,
    #[command(flatten)]
    pub(crate) connection: ConnectionArgs,
}

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Print a PlanOnly Workspace for a root module or Terragrunt unit in a Git checkout, and list what it still needs.
    ///
    /// The Workspace reads its state from the module's backend. If the module has several environments, select one with
    /// --var-file, --backend-config and --terraform-workspace, or pass --recursive for all. Nothing in the cluster is changed.
    Create(Box<create::Args>),
    /// Print the ServiceAccount, Role and RoleBindings for a team's namespace. No cluster is needed.
    Onboard(Box<onboard::Args>),
    /// Copy a Workspace's state from its backend into the cluster, and switch it from PlanOnly to Manage.
    ///
    /// If the copy needs approval, the command shows its plan and asks. If Flux, Argo CD or Helm manages the Workspace, the
    /// command prints the edit for you to commit. After an interruption, run it again.
    Cutover(transfer::cutover::Args),
    /// Restore the state of Workspaces from its copy in the backend that spec.state.replica names.
    ///
    /// Use it if the state in the cluster is lost, or if another tool has written to that backend. Dependencies are
    /// recovered first. The next plan with changes always needs approval.
    Recover(transfer::recover::Args),
    /// Open the web console on this computer, with your kubeconfig. Nothing is installed in the cluster.
    ///
    /// The link that it prints signs in one browser, once. Press Enter for another link, and Ctrl+C to stop.
    Ui(ui::Args),
    /// List Workspaces with their plans and approvers.
    Get(ListArgs),
    /// Show why a Workspace is not applied: every obstacle, who can remove it, and how.
    Explain(explain::Args),
    /// Show the latest plan of a Workspace, or plan uncommitted changes. Sensitive values are masked.
    ///
    /// The text of a plan with more than ten changes begins with an overview, which groups identical changes.
    ///
    /// With --source-dir or -f, the operator plans your files or manifests against the Workspace's state. That plan changes
    /// nothing, and cannot be approved. Press Ctrl+C to cancel it.
    ///
    /// With --pull-request alone, the command fails if a preview failed, was skipped or has not finished. Unless you name exactly one
    /// Workspace, JSON and YAML have a member for each.
    Plan(submit::PlanArgs),
    /// Show the pending plan of a Workspace, ask for confirmation, and approve it in your name.
    ///
    /// If your approval would not count, the command fails before it shows the plan. This is only a warning if you pass
    /// --yes, or if the approval withdraws your own rejection.
    ///
    /// After you approve, the command waits up to ten seconds for the operator. It fails if the operator reports that
    /// the approval does not count.
    ///
    /// With --pull-request, you approve previews. Such an approval counts after the merge, if the plan is the same. A
    /// Workspace in which your approval would not count is skipped, and the command fails if all are skipped.
    Approve(decide::Args),
    /// Reject the pending plan of a Workspace. The plan is not applied unless you approve it later.
    Reject(decide::Args),
    /// End the holds that rejected previews of pull requests have left in a Workspace.
    ///
    /// The command shows the held changes and asks. The user who rejected them can dismiss them alone. Other approvers must
    /// meet the Workspace's spec.approval.require.
    Dismiss(dismiss::Args),
    /// Group the drift of Workspaces by resource type and attribute.
    Drift(drift::Args),
    /// Show the dependencies between Workspaces, with each one below those that it depends on.
    Graph(graph::Args),
    /// List the recorded plans and applies, oldest first. Previews of pull requests are omitted.
    Runs(ListArgs),
    /// Print the log and the diagnostics of a Workspace's latest Run, and name the Run of a failed apply.
    Logs(logs::Args),
    /// Print the outputs of a Workspace.
    ///
    /// The values come from the status, which omits sensitive and large ones. To print those, pass --show-sensitive.
    Output(output_values::Args),
    /// Ask the operator to fetch the source and plan now.
    Reconcile(edit::Args),
    /// Stop starting runs for a Workspace. A run in progress continues.
    ///
    /// The Workspace records your username and the reason, and stays suspended if a sync of Argo CD, Flux or Helm changes
    /// spec.suspend. Under those tools, the command waits up to ten seconds for the operator to record the suspension.
    Suspend(edit::SuspendArgs),
    /// Resume a suspended Workspace.
    Resume(edit::Args),
    /// Finish deleting a Workspace without destroying its resources, and keep its state and outputs for a successor.
    ///
    /// Use it if a GitOps sync has deleted the Workspace to rename, move or recreate it. The command waits until the
    /// Workspace is gone, so that the sync can continue.
    Handover(handover::Args),
    #[command(flatten)]
    Operation(operation::Command),
    /// Print a Workspace for each tofu-controller Terraform object, and list the fields that cannot be mapped.
    ///
    /// The Workspaces adopt the existing state and start in PlanOnly mode. Manifests go to standard output, and the list
    /// to standard error. Nothing in the cluster is changed.
    Migrate(migrate::Args),
    /// Work with PlanPolicies.
    #[command(subcommand)]
    Policy(PolicyCommand),
    /// Print a completion script for running `kubectl-ashlar` directly.
    ///
    /// To complete `kubectl ashlar` instead, link the binary into your PATH as `kubectl_complete-ashlar`.
    Completion {
        /// Shell to print the script for.
        shell: clap_complete::Shell,
    },
}

#[derive(Subcommand)]
pub(crate) enum PolicyCommand {
    /// Check PlanPolicies for mistakes, and evaluate them for a plan. No cluster is needed.
    ///
    /// The exit status is 0 if no rule holds the plan, 1 for an error, 2 if the plan is denied, and 3 if a rule requires
    /// approval. Windows and freezes do not affect the exit status, and a rule's `check` is not run.
    Test(policy::Args),
}
