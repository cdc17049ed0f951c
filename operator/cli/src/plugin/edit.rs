//! `kubectl ashlar reconcile`, `suspend` and `resume`.

use anyhow::Context;
use ashlar_api::{REQUESTED_AT, Workspace};
use jiff::Timestamp;
use kube::{
    Api, Client,
    api::{Patch, PatchParams},
};
use serde_json::{Value as Json, json};

use super::{
    cluster::{FIELD_MANAGER, needs_role},
    names,
};
use crate::ui::Printer;

#[derive(clap::Args)]
pub(super) struct Args {
    /// Names of the Workspaces.
    #[arg(required = true, value_parser = names::parse, value_name = "NAME")]
    name: Vec<String>,
}

pub(super) async fn reconcile(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    for name in &args.name {
        let request = json!({"metadata": {"annotations": {REQUESTED_AT: Timestamp::now()}}});
        let workspace = patch(&client, name, request).await?;
        printer.result(&format!("workspace.ashlar.dev/{name} reconciliation requested\n"));
        if workspace.spec.suspend {
            printer.note(&format!(
                "Warning: {name} is suspended, so the plan starts only after you resume it."
            ));
        }
    }
    Ok(())
}

pub(super) async fn suspend(
    client: Client,
    args: &Args,
    suspend: bool,
    printer: &Printer,
) -> anyhow::Result<()> {
    for name in &args.name {
        patch(
            &client,
            name,
            json!({"spec": {"suspend": suspend.then_some(true)}}),
        )
        .await?;
        printer.result(&format!(
            "workspace.ashlar.dev/{name} {}\n",
            if suspend { "suspended" } else { "resumed" }
        ));
    }
    Ok(())
}

async fn patch(client: &Client, name: &str, patch: Json) -> anyhow::Result<Workspace> {
    let params = PatchParams {
        field_manager: Some(FIELD_MANAGER.to_owned()),
        ..PatchParams::default()
    };
    Api::default_namespaced(client.clone())
        .patch(name, &params, &Patch::Merge(patch))
        .await
        .map_err(needs_role("editor"))
        .with_context(|| {
            format!(
                "Failed to update the Workspace in namespace {:?}",
                client.default_namespace()
            )
        })
}
