//! `kubectl ashlar recover`: copies the replicas of Workspaces into their state Secrets.
//!
//! A *replica* is the copy of a state that the operator writes to the backend in `spec.state.replica`. The command is
//! for a state that was lost with its cluster, or that another tool has since changed in the backend.

use anyhow::ensure;
use ashlar_api::{Mode, OperationType, Workspace, WorkspaceKey, escape_message};
use kube::{Client, ResourceExt};

use super::{Transfer, TransferArgs, has_state};
use crate::{
    cluster::{self, Scope},
    names,
    printer::Printer,
};

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Names of the Workspaces. An existing state is archived and replaced.
    #[arg(value_parser = names::parse, required_unless_present = "all", conflicts_with = "all")]
    name: Vec<String>,
    /// Recover every Workspace in the namespace that has a replica and no state.
    #[arg(long)]
    all: bool,
    #[command(flatten)]
    transfer: TransferArgs,
}

pub(crate) async fn run(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    let transfer = Transfer {
        client: &client,
        ty: OperationType::Recover,
        args: &args.transfer,
        printer,
    };
    let workspaces = select(&client, args).await?;

    let mut failed = Vec::new();
    for name in dependencies_first(workspaces, client.default_namespace()) {
        if let Err(error) = recover(&transfer, &name, args).await {
            printer.error(&escape_message(&format!("Workspace {name}: {error:#}")));
            failed.push(name);
        }
    }
    ensure!(failed.is_empty(), "Failed to recover {}.", failed.join(", "));
    Ok(())
}

async fn select(client: &Client, args: &Args) -> anyhow::Result<Vec<Workspace>> {
    let mut workspaces = Vec::new();
    if args.all {
        workspaces = cluster::workspaces(client, Scope::Namespace).await?;
        workspaces.retain(|workspace| {
            workspace.spec.replica().is_some() && workspace.metadata.deletion_timestamp.is_none()
        });
        ensure!(
            !workspaces.is_empty(),
            "No Workspace in namespace {:?} has spec.state.replica. Apply the manifests first.",
            client.default_namespace()
        );
    }

    for name in &args.name {
        let workspace = cluster::workspace(client, name).await?;
        ensure!(
            workspace.spec.replica().is_some(),
            "Workspace {name:?} has no spec.state.replica. Set it to the replica's location, or to {{}} \
             for the module's backend."
        );
        workspaces.push(workspace);
    }
    Ok(workspaces)
}

/// Recovers one Workspace. With `--all`, it skips a Workspace that already has a state. It also skips a *trial*: a
/// Workspace in `PlanOnly` mode that reads its state from the module's backend.
async fn recover(transfer: &Transfer<'_>, name: &str, args: &Args) -> anyhow::Result<()> {
    let workspace = transfer.workspace(name).await?;
    let is_named = !args.all;

    let is_trial = workspace.spec.mode == Mode::PlanOnly && workspace.spec.backend().is_some();
    if is_trial && !is_named {
        transfer.printer.note(&format!(
            "Workspace {name} is skipped, because it only plans against its backend. To take that state over, use \
             `kubectl ashlar cutover {name} -n {}`.",
            transfer.client.default_namespace()
        ));
        return Ok(());
    }

    if has_state(&workspace) {
        if !is_named {
            transfer.printer.note(&format!(
                "Workspace {name} is skipped, because its status records a state. To replace that state, \
             name the Workspace."
            ));
            return Ok(());
        }
        transfer.warn(
            &workspace,
            &format!(
                "The replica will replace the state of Workspace {name}. Resources that the replica lacks \
             will no longer be managed."
            ),
        )?;
    }

    transfer.copy(&workspace).await?;
    transfer
        .printer
        .result(&format!("workspace.ashlar.dev/{name} recovered\n"));
    transfer.printer.note(&format!(
        "If the next plan has changes, it needs approval. Review it with: kubectl ashlar plan -n {} \
             {name}",
        transfer.client.default_namespace()
    ));
    Ok(())
}

/// Returns the name of each Workspace once. A Workspace comes after its dependencies, because it can use their outputs.
fn dependencies_first(mut remaining: Vec<Workspace>, namespace: &str) -> Vec<String> {
    let mut names = Vec::new();
    while let Some(first) = remaining.first() {
        let is_independent = |workspace: &&Workspace| {
            let is_remaining = |key: &WorkspaceKey| {
                key.namespace == namespace
                    && remaining
                        .iter()
                        .any(|other| other.metadata.name.as_ref() == Some(&key.name))
            };
            !workspace.spec.dependencies(namespace).iter().any(is_remaining)
        };

        // In a cycle, any Workspace can come first. The operator reports the cycle.
        let next = remaining.iter().find(is_independent).unwrap_or(first).name_any();
        remaining.retain(|workspace| workspace.metadata.name.as_ref() != Some(&next));
        names.push(next);
    }
    names
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn dependencies_come_first_and_cycles_end() {
        let edges = [
            ("app", "net"),
            ("app", "net"),
            ("loop", "loop"),
            ("net", "absent"),
        ];
        let workspaces = edges.map(|(name, dependency)| {
            let spec = json!({"source": {}, "dependsOn": [{"name": dependency}]});
            Workspace::new(name, serde_json::from_value(spec).unwrap())
        });
        assert_eq!(
            dependencies_first(workspaces.into(), "team"),
            ["net", "app", "loop"]
        );
    }
}
