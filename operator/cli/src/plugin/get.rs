//! `kubectl ashlar get`.

use anyhow::ensure;
use ashlar_api::{Workspace, WorkspaceStatus};
use kube::{Client, api::ListParams};
use serde::Deserialize;
use serde_json::value::RawValue;

use super::{
    cluster::{self, decode, ready},
    output::{ListArgs, Listing, Metadata, Row, usernames},
};
use crate::ui::Printer;

#[derive(Deserialize)]
struct PartialWorkspace {
    metadata: Metadata,
    status: Option<Box<RawValue>>,
}

pub(super) async fn run(client: Client, args: &ListArgs, printer: &Printer) -> anyhow::Result<()> {
    let params = ListParams {
        field_selector: args.name.as_ref().map(|name| format!("metadata.name={name}")),
        ..ListParams::default()
    };
    let objects = cluster::list::<Workspace>(&client, args.all_namespaces, &params).await?;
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
    let status: WorkspaceStatus = status.and_then(|status| decode(&status)).unwrap_or_default();
    let (ready, approval) = (ready(&status), status.approval.as_ref());
    let cells = [
        ready.map(|ready| ready.status.clone()),
        ready.map(|ready| ready.reason.clone()),
        status
            .plan
            .as_ref()
            .filter(|plan| plan.standing != ashlar_api::Standing::Applied)
            .map(|plan| plan.summary.text.clone()),
        approval.map(|approval| format!("{:?}", approval.state)),
        approval.map(|approval| usernames(&approval.approvers)),
    ];
    Some(Row {
        cells: cells.map(Option::unwrap_or_default).into(),
        wide: vec![
            ready
                .map(|ready| ready.message.replace('\n', " "))
                .unwrap_or_default(),
        ],
        object,
        metadata,
    })
}
