//! `kubectl ashlar runs`.

use ashlar_api::{ApprovalMethod, Run, RunOutcome, RunReport, RunSpec, WORKSPACE_LABEL};
use jiff::Timestamp;
use kube::{Client, ResourceExt, api::ListParams};
use serde::Deserialize;
use serde_json::value::RawValue;

use super::{
    cluster::{self, decode},
    output::{ListArgs, Listing, Metadata, Row, duration, usernames},
};
use crate::ui::Printer;

#[derive(Deserialize)]
pub(super) struct Record {
    pub(super) metadata: Metadata,
    pub(super) spec: RunSpec,
    #[serde(default)]
    pub(super) status: RunReport,
}

pub(super) async fn run(client: Client, args: &ListArgs, printer: &Printer) -> anyhow::Result<()> {
    let uid = match &args.name {
        Some(name) => cluster::workspace(&client, name).await?.uid(),
        None => None,
    };
    let runs = list(&client, uid.as_deref(), args.all_namespaces).await?;
    let listing = Listing {
        kind: "run",
        columns: &["TYPE", "OUTCOME", "CHANGES", "CAUSE", "APPROVERS", "DURATION"],
        wide_column: "DIGEST",
        is_single: false,
        rows: runs.into_iter().map(row).collect(),
    };
    listing.print(args, client.default_namespace(), printer);
    Ok(())
}

/// Returns the Runs, oldest first.
pub(super) async fn list(
    client: &Client,
    workspace_uid: Option<&str>,
    all_namespaces: bool,
) -> anyhow::Result<Vec<(Record, Box<RawValue>)>> {
    let params = ListParams {
        label_selector: workspace_uid.map(|uid| format!("{WORKSPACE_LABEL}={uid}")),
        ..ListParams::default()
    };
    let objects = cluster::list::<Run>(client, all_namespaces, &params).await?;
    let mut runs: Vec<(Record, _)> = objects
        .into_iter()
        .filter_map(|object| Some((decode(&object)?, object)))
        .collect();
    runs.sort_by_key(|(record, _)| record.spec.requested_at.0);
    Ok(runs)
}

fn row(
    (
        Record {
            metadata,
            spec,
            status,
        },
        object,
    ): (Record, Box<RawValue>),
) -> Row {
    let approvers = spec.approval.map(|approval| match approval.method {
        ApprovalMethod::PlanApproval => usernames(&approval.approvers),
        method => format!("<{method:?}>"),
    });
    let is_running = status.outcome == RunOutcome::Running;
    let end = status
        .finished_at
        .map(|time| time.0)
        .or(is_running.then(Timestamp::now));
    let cells = [
        Some(format!("{:?}", spec.ty)),
        Some(format!("{:?}", status.outcome)),
        spec.summary,
        spec.cause,
        approvers,
        status
            .started_at
            .zip(end)
            .map(|(start, end)| duration(end.duration_since(start.0))),
    ];
    Row {
        object,
        metadata,
        cells: cells.map(Option::unwrap_or_default).into(),
        wide: spec.digest.unwrap_or_default(),
    }
}
