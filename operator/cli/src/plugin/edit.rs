//! `kubectl ashlar reconcile`, `suspend` and `resume`.

use std::time::{Duration, Instant};

use anyhow::Context;
use ashlar_api::{SUSPENSION, Workspace};
use ashlar_client::workspace;
use kube::{Api, Client, ResourceExt};

use super::{
    cluster::{POLL_INTERVAL, api_error},
    names,
};
use crate::ui::Printer;

/// How long to wait until the operator has recorded that Workspaces are suspended or resumed.
const RECORD_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(clap::Args)]
pub(super) struct Args {
    /// Names of the Workspaces.
    #[arg(required = true, value_parser = names::parse, value_name = "NAME")]
    name: Vec<String>,
}

#[derive(clap::Args)]
pub(super) struct SuspendArgs {
    #[command(flatten)]
    workspaces: Args,
    /// Why the Workspaces are suspended. Their Ready condition shows this text.
    #[arg(long, value_name = "TEXT")]
    reason: Option<String>,
}

pub(super) async fn reconcile(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    for name in &args.name {
        let workspace = workspace::reconcile(&client, name).await?;
        printer.result(&format!("workspace.ashlar.dev/{name} reconciliation requested\n"));
        if workspace.is_suspended() {
            printer.note(&format!(
                "Warning: {name} is suspended, so the plan starts only after you resume it."
            ));
        }
    }
    Ok(())
}

pub(super) async fn suspend(client: Client, args: &SuspendArgs, printer: &Printer) -> anyhow::Result<()> {
    let (names, reason) = (&args.workspaces.name, args.reason.as_deref().unwrap_or_default());
    request_all(&client, names, Request::Suspend { reason }, printer).await
}

pub(super) async fn resume(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    request_all(&client, &args.name, Request::Resume, printer).await
}

#[derive(Clone, Copy, PartialEq)]
enum Request<'a> {
    Suspend { reason: &'a str },
    Resume,
}

async fn request_all(
    client: &Client,
    names: &[String],
    request: Request<'_>,
    printer: &Printer,
) -> anyhow::Result<()> {
    let (result, warning) = match request {
        Request::Suspend { .. } => ("suspended", "a sync can still end the suspension"),
        Request::Resume => ("resumed", "a sync that replaces it can restore the suspension"),
    };
    let mut synced = Vec::new();
    for name in names {
        if is_synced(&send(client, name, request).await?) {
            synced.push(name);
        }
        printer.result(&format!("workspace.ashlar.dev/{name} {result}\n"));
    }
    let deadline = Instant::now() + RECORD_TIMEOUT;
    for name in synced {
        if !wait_until_recorded(client, name, request, deadline).await? {
            printer.note(&format!(
                "Warning: the operator has not recorded that {name} is {result}, so {warning}. Check that the operator is \
                 running and up to date."
            ));
        }
    }
    Ok(())
}

async fn send(client: &Client, name: &str, request: Request<'_>) -> anyhow::Result<Workspace> {
    match request {
        Request::Suspend { reason } => workspace::suspend(client, name, reason).await,
        Request::Resume => workspace::resume(client, name).await,
    }
}

/// Whether Argo CD, Flux or Helm has written the Workspace.
fn is_synced(workspace: &Workspace) -> bool {
    let entries = workspace.managed_fields().iter();
    let mut managers = entries.filter_map(|entry| entry.manager.as_deref());
    managers.any(|manager| matches!(manager.split('-').next(), Some("argocd" | "kustomize" | "helm")))
}

/// Repeats the request if a sync undoes it before the operator has seen it. Returns false at the deadline.
async fn wait_until_recorded(
    client: &Client,
    name: &str,
    request: Request<'_>,
    deadline: Instant,
) -> anyhow::Result<bool> {
    let (api, suspends) = (
        Api::<Workspace>::default_namespaced(client.clone()),
        request != Request::Resume,
    );
    loop {
        let current = api.get_opt(name).await.map_err(api_error);
        // Resuming a deleted Workspace can end its deletion.
        let Some(current) = current.context("Failed to read the Workspace")? else {
            return Ok(true);
        };
        if current.recorded_suspension().is_some() == suspends {
            return Ok(true);
        }
        if Instant::now() >= deadline {
            return Ok(false);
        }
        if current.annotations().contains_key(SUSPENSION) != suspends {
            send(client, name, request).await?;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
