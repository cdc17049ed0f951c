//! `kubectl ashlar runs`.

use ashlar_api::{ApprovalMethod, RunApproval, RunOutcome};
use jiff::Timestamp;
use kube::{Client, ResourceExt};
use serde_json::value::RawValue;

use crate::{
    cluster::{self, Scope},
    output::{ListArgs, Listing, Row, duration, usernames},
    printer::Printer,
    run_records::{self, RunRecord},
};

pub(crate) async fn run(client: Client, args: &ListArgs, printer: &Printer) -> anyhow::Result<()> {
    let uid = match &args.name {
        Some(name) => cluster::workspace(&client, name).await?.uid(),
        None => None,
    };
    let runs = run_records::list(&client, uid.as_deref(), Scope::from_flag(args.all_namespaces)).await?;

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

fn row((record, object): (RunRecord, Box<RawValue>)) -> Row {
    let RunRecord {
        metadata,
        spec,
        status,
    } = record;
    let approvers = spec.approval.as_ref().map(approvers);
    let end = match status.finished_at {
        Some(time) => Some(time.0),
        None => (status.outcome == RunOutcome::Running).then(Timestamp::now),
    };
    let elapsed = status
        .started_at
        .zip(end)
        .map(|(start, end)| end.duration_since(start.0));

    let attribution = spec.attribution.unwrap_or_default();
    let commit = attribution.new_commit().map(|commit| {
        if commit.changed_files {
            commit.to_string()
        } else {
            format!("up to {commit}")
        }
    });

    let cells = [
        Some(format!("{:?}", spec.ty)),
        Some(format!("{:?}", status.outcome)),
        spec.summary,
        spec.cause,
        approvers,
        elapsed.map(duration),
    ];
    Row {
        object,
        metadata,
        cells: cells.map(Option::unwrap_or_default).into(),
        wide: vec![
            spec.digest.unwrap_or_default(),
            attribution.authors.join(","),
            attribution.inputs_text(),
            commit.unwrap_or_default(),
        ],
    }
}

/// The cell that names who approved an apply, or else the method of approval. A Git host's users are in angle brackets,
/// because the API server did not authenticate them.
fn approvers(approval: &RunApproval) -> String {
    let reviewers = approval.reviews.iter().flat_map(|reviews| &reviews.reviewers);
    let reviewers: Vec<_> = reviewers.map(|user| user.name.as_str()).collect();
    let reviewers = reviewers.join(",");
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
