//! Explains how a pending plan differs from the plans that were approved on its pull request.
//!
//! An approval of a preview counts after the merge only if the Workspace's plan has the same digest. If it does not,
//! `plan` and `approve` print this explanation after the diff, so that the approver can see what has changed.

use std::collections::BTreeMap;

use ashlar_api::{
    PlanApproval, PlanDiff, PlanDifference, PlanStatus, PullRequest, Standing, Workspace, compare_plans,
    escape_line,
};
use ashlar_client::diff;
use kube::{Api, Client, ResourceExt};

use crate::printer::Printer;

const MAX_DIFFERENCES: usize = 50;

/// A preview that a user approved on a pull request.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ApprovedPreview {
    /// The name of the PullRequest object.
    pull_request: String,
    digest: String,
}

/// Prints why approvals from a pull request do not count, and how the plan differs from the approved preview. If an object
/// is unreadable or was pruned, only the operator's explanation is printed.
pub(super) async fn print(
    client: &Client,
    workspace: &Workspace,
    plan: &PlanStatus,
    current: &PlanDiff,
    printer: &Printer,
) {
    if workspace.spec.pull_requests.is_none() || plan.standing != Standing::Pending {
        return;
    }

    for (preview, causes) in ignored_approvals(client, workspace, plan).await {
        printer.note(&format!("\n{}", causes.join("\n")));
        if let Some(preview) = preview
            && let Some((number, approved)) = read_preview(client, workspace, &preview).await
            && let Ok(differences) = compare_plans(&approved, current)
        {
            printer.note(&describe(number, &differences));
        }
    }
}

/// Groups the operator's explanations for ignored approvals by the preview that was approved, because several users can have
/// approved the same one. The key is `None` for the PlanApprovals that cannot be read.
async fn ignored_approvals(
    client: &Client,
    workspace: &Workspace,
    plan: &PlanStatus,
) -> BTreeMap<Option<ApprovedPreview>, Vec<String>> {
    let api: Api<PlanApproval> = Api::default_namespaced(client.clone());
    let approval = workspace.status.iter().flat_map(|status| &status.approval);

    let mut causes = BTreeMap::<_, Vec<String>>::new();
    for ignored in approval.flat_map(|approval| &approval.ignored) {
        let preview = match api.get(&ignored.plan_approval).await.map(|object| object.spec) {
            Ok(spec) => match spec.pull_request {
                Some(pull_request) if spec.digest != plan.digest => Some(ApprovedPreview {
                    pull_request,
                    digest: spec.digest,
                }),
                // This approval is ignored for another reason than a different plan.
                _ => continue,
            },
            Err(_) => None,
        };
        let cause = format!(
            "The approval by {} does not count: {}.",
            ignored.username,
            ignored.message.trim_end_matches('.')
        );
        causes.entry(preview).or_default().push(escape_line(&cause));
    }
    causes
}

/// Returns the number of the pull request, and the diff of the preview.
async fn read_preview(
    client: &Client,
    workspace: &Workspace,
    preview: &ApprovedPreview,
) -> Option<(i64, PlanDiff)> {
    let api: Api<PullRequest> = Api::default_namespaced(client.clone());
    let object = api.get(&preview.pull_request).await.ok()?;
    let status = object.status?;

    let name = workspace.name_any();
    let entry = status.workspaces.iter().find(|entry| entry.name == name)?;
    let plan = entry.plans().find(|plan| plan.digest == preview.digest)?;
    let diff = diff::read(client, plan.diff.as_ref()?, &preview.digest, "")
        .await
        .ok()?;
    Some((object.spec.number, diff))
}

fn describe(number: i64, differences: &[PlanDifference]) -> String {
    let approved = format!("the plan that was approved on pull request {number}");
    if differences.is_empty() {
        return format!(
            "The resources and outputs have the same visible changes as in {approved}. \
             The plans can differ in a sensitive value, the inputs or the state."
        );
    }

    let mut lines = vec![format!("Differences from {approved}:")];
    let shown = differences.iter().take(MAX_DIFFERENCES);
    lines.extend(shown.map(|difference| format!("  {difference}")));
    if differences.len() > MAX_DIFFERENCES {
        lines.push(format!("  (and {} more)", differences.len() - MAX_DIFFERENCES));
    }
    lines.join("\n")
}
