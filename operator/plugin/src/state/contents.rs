//! Reads a Workspace's state with the user's own permissions, and implements `kubectl ashlar state list`.

use anyhow::{Context, ensure};
use ashlar_addr::Target;
use ashlar_api::{Workspace, escape_line};
use ashlar_client::{addresses::ListedAddresses, user::is_allowed};
use ashlar_state::{State, instances, select};
use ashlar_store::kube::{Slot, pull};
use k8s_openapi::api::authorization::v1::ResourceAttributes;
use kube::{Client, ResourceExt};

use crate::{
    cluster::{self, to_error},
    names,
    printer::Printer,
};

#[derive(clap::Args)]
pub(crate) struct ListArgs {
    /// Name of the Workspace.
    #[arg(value_parser = names::parse)]
    name: String,
    /// Module, resource or instance addresses to list. Defaults to all.
    addresses: Vec<Target>,
}

pub(crate) async fn list(client: &Client, args: &ListArgs, printer: &Printer) -> anyhow::Result<()> {
    let workspace = cluster::workspace(client, &args.name).await?;
    let has_state = workspace.status.iter().any(|status| status.state.is_some());
    let state = match read(client, &workspace).await {
        Err(_) if has_state && !may_get_secrets(client).await? => {
            return list_from_status(&workspace, args, printer);
        }
        result => result?,
    };

    let addresses = if args.addresses.is_empty() {
        instances(&state).collect()
    } else {
        select(&state, &args.addresses).map_err(to_error)?
    };
    for address in addresses {
        printer.result(&(escape_line(&address.to_string()) + "\n"));
    }
    Ok(())
}

async fn may_get_secrets(client: &Client) -> anyhow::Result<bool> {
    let attributes = ResourceAttributes {
        verb: Some("get".to_owned()),
        resource: Some("secrets".to_owned()),
        namespace: Some(client.default_namespace().to_owned()),
        ..ResourceAttributes::default()
    };
    is_allowed(client, attributes).await
}

fn list_from_status(workspace: &Workspace, args: &ListArgs, printer: &Printer) -> anyhow::Result<()> {
    let listed = ListedAddresses::of(workspace);
    let gap = listed
        .gap()
        .map(|gap| format!("\nWarning: the list may be incomplete. The Workspace {gap}."));
    let note = format!(
        "You may not get Secrets, so the addresses come from the Workspace's status, which has no data sources.{}",
        gap.unwrap_or_default()
    );

    let mut selected = Vec::new();
    if args.addresses.is_empty() {
        selected.extend(listed.all());
    }
    for target in &args.addresses {
        let is_match = |address: &&str| address.parse().is_ok_and(|address| target.contains(&address));
        let matches: Vec<_> = listed.all().filter(is_match).collect();
        ensure!(
            !matches.is_empty(),
            "The address {target} matches nothing. {note}"
        );
        selected.extend(matches);
    }

    for address in selected {
        printer.result(&(escape_line(address) + "\n"));
    }
    printer.note(&note);
    Ok(())
}

/// Reads the Workspace's state without a lock. It includes the changes that a running or interrupted apply has completed.
pub(crate) async fn read(client: &Client, workspace: &Workspace) -> anyhow::Result<State> {
    let stored = workspace.status.as_ref().and_then(|status| status.state.as_ref());
    let stored = stored.with_context(|| {
        format!(
            "Workspace {:?} has no state yet. {}",
            workspace.name_any(),
            cluster::describe(workspace)
        )
    })?;

    let secret = &stored.secret;
    let terraform_workspace = &workspace.spec.terraform_workspace;
    let suffix = secret
        .strip_prefix(&Slot::secret_prefix(terraform_workspace))
        .with_context(|| {
            format!("Secret {secret:?} in status.state does not belong to spec.terraformWorkspace.")
        })?;

    let namespace = client.default_namespace();
    let slot = Slot::new(namespace, terraform_workspace, suffix, Default::default()).map_err(to_error)?;
    let pulled = pull(client, &slot).await.map_err(to_error)?;
    ensure!(
        pulled.bytes.is_some(),
        "The state Secret {secret:?} was not found in namespace {namespace:?}. {}",
        cluster::describe(workspace)
    );
    Ok(pulled.recovered.state)
}
