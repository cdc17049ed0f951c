//! `kubectl ashlar runs`.

use ashlar_api::{
    ApprovalMethod, PULL_REQUEST_LABEL, Run, RunApproval, RunOutcome, RunReport, RunSpec, WORKSPACE_LABEL,
};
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
        wide_columns: &["DIGEST", "AUTHORS", "CHANGED INPUTS", "COMMIT (UNVERIFIED)"],
        is_single: false,
        rows: runs.into_iter().map(row).collect(),
    };
    listing.print(args, client.default_namespace(), printer);
    Ok(())
}

/// Returns the Workspaces' own Runs, oldest first.
pub(super) async fn list(
    client: &Client,
    workspace_uid: Option<&str>,
    all_namespaces: bool,
) -> anyhow::Result<Vec<(Record, Box<RawValue>)>> {
    // The Run of a preview has only the label of its PullRequest.
    let params = ListParams::default().labels(&match workspace_uid {
        Some(uid) => format!("{WORKSPACE_LABEL}={uid}"),
        None => format!("!{PULL_REQUEST_LABEL}"),
    });
    let objects = cluster::list::<Run>(client, all_namespaces, &params).await?;
    let mut runs: Vec<(Record, _)> = objects
        .into_iter()
        .filter_map(|object| Some((decode(&object)?, object)))
        .collect();
    runs.sort_by_key(|(record, _)| record.spec.requested_at.0);
    Ok(runs)
}

fn row((record, object): (Record, Box<RawValue>)) -> Row {
    let (spec, status) = (record.spec, record.status);
    let approvers = spec.approval.as_ref().map(approvers);
    let is_running = status.outcome == RunOutcome::Running;
    let end = status
        .finished_at
        .map(|time| time.0)
        .or(is_running.then(Timestamp::now));
    let attribution = spec.attribution.unwrap_or_default();
    let commit = attribution.new_commit().map(|commit| match commit.changed_files {
        true => commit.to_string(),
        false => format!("up to {commit}"),
    });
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
        metadata: record.metadata,
        cells: cells.map(Option::unwrap_or_default).into(),
        wide: vec![
            spec.digest.unwrap_or_default(),
            attribution.authors.join(","),
            attribution.inputs_text(),
            commit.unwrap_or_default(),
        ],
    }
}

/// A Git host's users are in brackets, because the API server did not authenticate them.
fn approvers(approval: &RunApproval) -> String {
    let reviewers = approval.reviews.iter().flat_map(|reviews| &reviews.reviewers);
    let reviewers = Vec::from_iter(reviewers.map(|user| user.name.as_str())).join(",");
    let users = usernames(&approval.approvers);
    match approval.method {
        _ if !reviewers.is_empty() && users.is_empty() => format!("<PullRequestReviews:{reviewers}>"),
        _ if !reviewers.is_empty() => format!("{users},<PullRequestReviews:{reviewers}>"),
        ApprovalMethod::PlanApproval => users,
        method => format!("<{method:?}>"),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn host_reviewers_are_distinct_from_kubernetes_users() {
        let user = json!({"username": "carol", "planApproval": "a", "time": "2026-01-01T00:00:00Z"});
        let reviews = json!({"pullRequest": "infra-12", "url": "", "reviewers": [{"id": 1, "name": "bob"}]});
        for (approval, expected) in [
            (json!({"method": "Auto"}), "<Auto>"),
            (json!({"method": "PlanApproval", "approvers": [user]}), "carol"),
            (
                json!({"method": "PullRequestReviews", "reviews": reviews}),
                "<PullRequestReviews:bob>",
            ),
        ] {
            assert_eq!(approvers(&serde_json::from_value(approval).unwrap()), expected);
        }
    }
}
