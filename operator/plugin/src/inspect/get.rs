//! `kubectl ashlar get`.

use anyhow::ensure;
use ashlar_api::{Standing, Workspace, WorkspaceStatus};
use kube::{Client, api::ListParams};
use serde::Deserialize;
use serde_json::value::RawValue;

use crate::{
    cluster::{self, Scope, decode, ready},
    output::{ListArgs, Listing, Metadata, Row, usernames},
    printer::Printer,
};

/// Leaves the status undecoded, so that a Workspace is listed even if this version cannot read its status.
#[derive(Deserialize)]
struct PartialWorkspace {
    metadata: Metadata,
    status: Option<Box<RawValue>>,
}

pub(crate) async fn run(client: Client, args: &ListArgs, printer: &Printer) -> anyhow::Result<()> {
    let params = ListParams {
        field_selector: args.name.as_ref().map(|name| format!("metadata.name={name}")),
        ..ListParams::default()
    };
    let objects = cluster::list::<Workspace>(&client, Scope::from_flag(args.all_namespaces), &params).await?;
    let namespace = client.default_namespace();
    if let Some(name) = &args.name {
        ensure!(
            !objects.is_empty(),
            "Workspace {name:?} was not found in namespace {namespace:?}."
        );
    }

    let listing = Listing {
        kind: "workspace",
        columns: &["READY", "REASON", "PLAN", "APPROVAL", "APPROVERS"],
        wide_columns: &["MESSAGE"],
        is_single: args.name.is_some(),
        rows: objects.into_iter().filter_map(row).collect(),
    };
    listing.print(args, namespace, printer);
    Ok(())
}

fn row(object: Box<RawValue>) -> Option<Row> {
    let PartialWorkspace { metadata, status } = decode(&object)?;
    let status: WorkspaceStatus = status
        .and_then(|status| cluster::decode_or_warn(&status))
        .unwrap_or_default();
    let ready = ready(&status);
    let approval = status.approval.as_ref();
    let unapplied = status
        .plan
        .as_ref()
        .filter(|plan| plan.standing != Standing::Applied);

    let cells = [
        ready.map(|ready| ready.status.clone()),
        ready.map(|ready| ready.reason.clone()),
        unapplied.map(|plan| plan.summary.text.clone()),
        approval.map(|approval| format!("{:?}", approval.state)),
        approval.map(|approval| usernames(&approval.approvers)),
    ];
    let message = ready.map(|ready| ready.message.replace('\n', " "));
    Some(Row {
        cells: cells.map(Option::unwrap_or_default).into(),
        wide: vec![message.unwrap_or_default()],
        object,
        metadata,
    })
}
