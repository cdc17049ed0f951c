//! The commands that create an Operation in the name of the authenticated user, and wait for it.

use std::time::{Duration, Instant};

use anyhow::bail;
use ashlar_addr::{ResourceInstance, Target};
use ashlar_api::{
    Operation, OperationPhase, OperationSpec, OperationType, Workspace, escape_line, escape_message,
};
use ashlar_client::operation::create;
use ashlar_command::unlock;
use ashlar_ownership::state_users::state_slot;
use ashlar_store::kube::force_unlock;
use kube::{Api, Client, ResourceExt};

use super::{
    cluster::{self, POLL_INTERVAL, api_error, current_user, parse_timeout, to_error},
    lifecycle::handover,
    names,
    output::table,
    review::{decide, pull_request::lookup, selection::parse_number},
    state::{adopt, contents, find},
};
use crate::printer::Printer;

#[derive(clap::Subcommand)]
pub(crate) enum Command {
    /// List, edit, restore or adopt the state of a Workspace.
    ///
    /// Each edit is a plan, which needs the same approval as any other. A later plan that would undo the edit by
    /// creating or destroying objects always needs approval.
    #[command(subcommand)]
    State(StateCommand),
    /// Add an existing object to the state of a Workspace.
    Import {
        #[command(flatten)]
        request: Request,
        /// Address of a resource instance that is in the configuration.
        address: ResourceInstance,
        /// Provider-specific ID of the object.
        id: String,
    },
    /// Mark a resource instance for replacement by the next plan.
    Taint(Instance),
    /// Remove the mark that would replace a resource instance, or accept its failed update as done.
    Untaint(Instance),
    /// Record the outcome of an uncertain change, after you have checked it.
    #[command(group = clap::ArgGroup::new("outcome").args(["import", "absent"]).required(true))]
    Resolve {
        #[command(flatten)]
        request: Request,
        /// Address from the Workspace's `status.run.uncertain`.
        address: String,
        /// The object was created: import it with this ID.
        #[arg(long, value_name = "ID", value_parser = parse_import_id)]
        import: Option<String>,
        /// The change left no object that is missing from the state.
        #[arg(long)]
        absent: bool,
    },
    /// Stop the plan or apply in progress. Provider operations that have started finish, and are saved.
    Cancel(Request),
    /// Allow the preview of one commit of a pull request from a fork, or accept its edits that cannot be previewed.
    ///
    /// Review the commit first: its code runs with the previews' credentials, and can read the state.
    Preview {
        #[command(flatten)]
        request: Request,
        /// Number of the pull request.
        #[arg(long, value_name = "NUMBER", value_parser = parse_number)]
        pull_request: i64,
        /// Full ID of the head commit that you reviewed.
        #[arg(long, value_name = "SHA", value_parser = parse_commit)]
        commit: String,
    },
    /// Release a state lock that a command left behind. Make sure that the command has ended.
    ///
    /// In a namespace that is being deleted, no Operation can be created. There, the command updates the state's Lease with your
    /// own permissions.
    ForceUnlock {
        #[command(flatten)]
        request: Request,
        /// ID of the lock, from the Workspace's `status.lock.id`.
        lock_id: String,
    },
}

#[derive(clap::Subcommand)]
pub(crate) enum StateCommand {
    /// List the resource instances in the state.
    ///
    /// If you may not get the state's Secrets, the command lists the managed instances in the Workspace's status.
    List(contents::ListArgs),
    /// Find the Workspaces that manage an address. The command reads no Secrets, and fails if nothing matches.
    Find(find::Args),
    /// List the earlier versions of the state.
    History {
        /// Name of the Workspace.
        #[arg(value_parser = names::parse)]
        name: String,
    },
    /// Change the address of a module, resource or instance.
    Mv {
        #[command(flatten)]
        request: Request,
        /// Current address.
        source: Target,
        /// New address.
        destination: Target,
    },
    /// Remove a module, resource or instance from the state, without destroying its objects.
    Rm {
        #[command(flatten)]
        request: Request,
        /// Address to remove.
        address: Target,
    },
    /// Replace the state with an earlier version. Resources created since then are no longer managed.
    Restore {
        #[command(flatten)]
        request: Request,
        /// Serial of the version, from `kubectl ashlar state history`.
        #[arg(value_parser = clap::value_parser!(i64).range(0..))]
        serial: i64,
    },
    /// Move a retained state to a Workspace that has no resources, or list the retained states.
    ///
    /// The state keeps its pins, holds, uncertain changes and encryption. The source and its history are then deleted. You need
    /// permissions on the Secrets and Leases of both namespaces. If the command is interrupted, run it again.
    Adopt(adopt::Args),
}

#[derive(clap::Args)]
pub(crate) struct Instance {
    #[command(flatten)]
    request: Request,
    /// Address of the resource instance.
    address: ResourceInstance,
}

#[derive(clap::Args)]
pub(crate) struct Request {
    /// Name of the Workspace.
    #[arg(value_parser = names::parse)]
    name: String,
    /// Reason for the Operation, which is recorded with it.
    #[arg(short = 'm', long)]
    comment: Option<String>,
    /// How long to wait until the Operation ends or needs approval. With `0s`, the command only creates it.
    #[arg(long, default_value = "2m", value_parser = parse_timeout)]
    timeout: Duration,
}

fn parse_import_id(text: &str) -> Result<String, &'static str> {
    if text == ashlar_api::ID_PLACEHOLDER {
        return Err("replace this placeholder with the ID of the object");
    }
    Ok(text.to_owned())
}

/// Accepts only a full commit ID, because the author of a pull request could push another commit with the same abbreviation.
fn parse_commit(text: &str) -> Result<String, &'static str> {
    let is_complete = text.len() == 40 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    if !is_complete {
        return Err("expected the full commit ID: 40 hexadecimal digits");
    }
    Ok(text.to_ascii_lowercase())
}

pub(crate) async fn run(client: Client, command: Command, printer: &Printer) -> anyhow::Result<()> {
    let mut spec = OperationSpec::default();
    let mut workspace = None;
    let (request, ty, address) = match command {
        Command::State(StateCommand::List(args)) => return contents::list(&client, &args, printer).await,
        Command::State(StateCommand::Find(args)) => return find::run(&client, &args, printer).await,
        Command::State(StateCommand::History { name }) => return history(&client, &name, printer).await,
        Command::State(StateCommand::Adopt(args)) => return adopt::run(&client, &args, printer).await,
        Command::State(StateCommand::Mv {
            request,
            source,
            destination,
        }) => {
            spec.destination = Some(destination.to_string());
            (request, OperationType::StateMove, Some(source.to_string()))
        }
        Command::State(StateCommand::Rm { request, address }) => {
            (request, OperationType::StateRemove, Some(address.to_string()))
        }
        Command::State(StateCommand::Restore { request, serial }) => {
            spec.serial = Some(serial);
            (request, OperationType::RestoreState, None)
        }
        Command::Import { request, address, id } => {
            spec.import_id = Some(id);
            (request, OperationType::Import, Some(address.to_string()))
        }
        Command::Taint(Instance { request, address }) => {
            (request, OperationType::Taint, Some(address.to_string()))
        }
        Command::Untaint(Instance { request, address }) => {
            (request, OperationType::Untaint, Some(address.to_string()))
        }
        Command::Resolve {
            request,
            address,
            import,
            absent,
        } => {
            (spec.import_id, spec.absent) = (import, absent);
            (request, OperationType::Resolve, Some(address))
        }
        Command::Cancel(request) => (request, OperationType::Cancel, None),
        Command::Preview {
            request,
            pull_request,
            commit,
        } => {
            let names = std::slice::from_ref(&request.name);
            let (previews, workspaces) =
                lookup::find(&client, names, pull_request, Duration::ZERO, printer).await?;
            previews.check_fork(&request.name, &commit)?;
            (spec.pull_request, spec.commit) = (Some(previews.object.name_any()), Some(commit));
            // The Workspace does not exist if the pull request adds it.
            workspace = workspaces.into_iter().next();
            (request, OperationType::Preview, None)
        }
        Command::ForceUnlock { request, lock_id } => {
            spec.lock_id = Some(lock_id);
            (request, OperationType::ForceUnlock, None)
        }
    };

    let workspace = match workspace {
        Some(workspace) => workspace,
        None => cluster::workspace(&client, &request.name).await?,
    };
    submit(
        &client,
        &workspace,
        &request,
        OperationSpec { ty, address, ..spec },
        printer,
    )
    .await
}

/// Creates the Operation, and waits until it ends or needs approval.
async fn submit(
    client: &Client,
    workspace: &Workspace,
    request: &Request,
    mut spec: OperationSpec,
    printer: &Printer,
) -> anyhow::Result<()> {
    spec.comment.clone_from(&request.comment);
    let Some(created) = create(client, workspace, spec.clone()).await? else {
        return act_without_operation(client, workspace, &spec, printer).await;
    };

    printer.result(&format!("operation.ashlar.dev/{} created\n", created.name_any()));
    if !request.timeout.is_zero() {
        let outcome = wait(client, &created.name_any(), request).await?;
        printer.note(&escape_message(&outcome));
    }
    Ok(())
}

/// Handles a request in a terminating namespace, which accepts no Operation. A lock is released directly, and any other
/// request fails.
async fn act_without_operation(
    client: &Client,
    workspace: &Workspace,
    spec: &OperationSpec,
    printer: &Printer,
) -> anyhow::Result<()> {
    let reason = format!(
        "Namespace {:?} is being deleted, so no Operation can be created.",
        client.default_namespace()
    );
    if spec.ty == OperationType::Cancel && workspace.metadata.deletion_timestamp.is_some() {
        bail!("{reason} {}", handover::instead_of_cancel(workspace));
    }
    let Some(lock_id) = &spec.lock_id else {
        bail!("{reason}")
    };

    printer.note(&format!("{reason} Updating the Lease with your own permissions."));
    let slot = state_slot(workspace).map_err(to_error)?;
    let unlocked = force_unlock(client, &slot, lock_id).await.map_err(to_error)?;
    printer.result(&unlock::describe(unlocked, &slot, lock_id)?);
    Ok(())
}

/// Returns the message for the user once the Operation has succeeded or needs approval.
async fn wait(client: &Client, name: &str, request: &Request) -> anyhow::Result<String> {
    let api = Api::<Operation>::default_namespaced(client.clone());
    let start = Instant::now();
    loop {
        tokio::time::sleep(POLL_INTERVAL).await;
        let status = api.get(name).await.map_err(api_error)?.status;
        let message = status
            .as_ref()
            .map_or("The operator has not processed it yet.", |status| &status.message);

        match status.as_ref().map(|status| status.phase) {
            Some(OperationPhase::Succeeded) => return Ok(message.to_owned()),
            Some(OperationPhase::AwaitingApproval) if is_published(client, &request.name, name).await? => {
                let workspace = cluster::workspace(client, &request.name).await?;
                let user = current_user(client).await?;
                return Ok(match decide::refer_to_others(&workspace, &user) {
                    Some(referral) => {
                        format!("The Operation continues when its plan is approved. {referral}")
                    }
                    None => message.to_owned(),
                });
            }
            Some(OperationPhase::Failed | OperationPhase::Skipped) => {
                bail!("The Operation was not carried out. {message}")
            }
            Some(OperationPhase::Running) if start.elapsed() >= request.timeout => {
                bail!("The Operation is still running. {message}")
            }
            _ if start.elapsed() >= request.timeout => bail!(
                "The Operation is still pending. To withdraw it, run `kubectl delete operation -n {} {name}`. {message}",
                client.default_namespace()
            ),
            _ => {}
        }
    }
}

/// Whether the Workspace's status has the Operation's plan. The operator updates the Operation's status first, and the
/// Workspace's status afterwards. `approve` reads the plan from the Workspace, so this command waits for both.
async fn is_published(client: &Client, workspace: &str, operation: &str) -> anyhow::Result<bool> {
    let status = cluster::workspace(client, workspace).await?.status;
    let planned = status.and_then(|status| status.plan?.operation);
    Ok(planned.is_some_and(|planned| planned.name == operation))
}

async fn history(client: &Client, name: &str, printer: &Printer) -> anyhow::Result<()> {
    let status = cluster::workspace(client, name).await?.status.unwrap_or_default();
    if status.state_history.is_empty() {
        printer.note(&escape_line(&format!(
            "Workspace {name:?} has no earlier states. Its state is archived before each apply."
        )));
        return Ok(());
    }

    let versions = status.state_history.iter().map(|version| {
        vec![
            version.serial.to_string(),
            version.resource_count.to_string(),
            version.archived_at.0.to_string(),
        ]
    });
    printer.result(&table(&["SERIAL", "RESOURCES", "ARCHIVED"], versions));
    Ok(())
}
