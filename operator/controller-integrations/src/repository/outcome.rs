//! Follows the Workspaces of a merged pull request until they have applied it.

use ashlar_api::{
    MergeOutcome, MergePhase, PlanKind, PlanStatus, PullRequestState, Reason, Standing, Workspace,
    WorkspacePreview, approval_progress, escape_line,
};
use ashlar_controller_model::pull_request::difference;
use ashlar_githost::{Host, HostError, HostErrorKind};

use super::{
    connection::Connection,
    entry::is_followed,
    store::{Store, Tracked},
    target::{Branch, Targets},
};

pub(super) async fn follow(connection: &mut Connection, targets: &Targets, store: &mut Store) {
    for tracked in store.requests.values_mut() {
        if tracked.status.state == PullRequestState::Merged
            && let Err(error) = follow_request(connection.healthy_host(), targets, tracked).await
        {
            connection.record_failure(&error);
        }
    }
}

async fn follow_request(
    host: Option<&Host>,
    targets: &Targets,
    tracked: &mut Tracked,
) -> Result<(), HostError> {
    let status = &mut tracked.status;
    let merge = status.merge_commit.as_ref().unwrap_or(&status.head_commit);
    for entry in status.workspaces.iter_mut().filter(|entry| is_followed(entry)) {
        let target = targets.by_name.get(&entry.name);
        if target.is_some_and(|target| target.branch == Branch::Default) {
            continue;
        }
        let Some(target) = target.filter(|target| target.follows(&status.target_branch)) else {
            let message = "The Workspace is deleted, or no longer previews this branch.";
            entry.outcome = Some(outcome(MergePhase::NotApplied, message));
            continue;
        };
        let Some(commit) = target.commit() else { continue };
        if entry.outcome.is_none() && commit != merge {
            if let (Some(host), false) = (host, tracked.contains_merge.contains_key(commit)) {
                let contains = match host.contains(commit, merge).await {
                    Err(error) if error.kind == HostErrorKind::Rejected => false,
                    contains => contains?,
                };
                tracked.contains_merge.insert(commit.to_owned(), contains);
            }
            if tracked.contains_merge.get(commit) != Some(&true) {
                continue;
            }
        }
        entry.outcome = Some(of_workspace(&target.workspace, entry, &status.head_commit));
    }
    Ok(())
}

fn outcome(phase: MergePhase, message: &str) -> MergeOutcome {
    MergeOutcome {
        phase,
        message: escape_line(message),
    }
}

/// Describes a Workspace that has fetched the merge of `head`. The message names reasons, but quotes no error.
fn of_workspace(workspace: &Workspace, entry: &WorkspacePreview, head: &str) -> MergeOutcome {
    use MergePhase::{Applied, AwaitingApproval, Blocked, Failed, InProgress, NotApplied, UpToDate};
    let status = workspace.status.clone().unwrap_or_default();
    let mut conditions = status.conditions.iter();
    let ready = conditions.find(|condition| condition.type_ == "Ready");
    let reason = ready.map_or("Progressing", |ready| &ready.reason);
    let is_failing = ready.is_some_and(|ready| ready.status == "False")
        && (status.last_failure.is_some() || is_input_problem(reason));
    let inputs = status.inputs.as_ref().map(|inputs| &inputs.digest);
    let plan = (status.plan.as_ref()).filter(|plan| {
        Some(&plan.basis.inputs) == inputs && plan.kind != PlanKind::Operation && !is_input_problem(reason)
    });
    let applied = entry.plans().find(|preview| {
        preview.head_commit == head && status.last_applied_plan.as_ref() == Some(&preview.digest)
    });
    // An older CRD prunes the obstacles, so the condition's reason counts as one.
    let find = |wanted: &[Reason]| {
        let obstacles = status.obstacles.iter().map(|obstacle| &*obstacle.reason);
        let mut reasons = obstacles.chain([reason]).filter_map(Reason::parse);
        reasons.find(|found| wanted.contains(found))
    };
    let veto = find(&[
        Reason::PolicyDenied,
        Reason::PolicyInconclusive,
        Reason::ApprovalRejected,
    ]);
    // These phases are final and settle a rejection. A Workspace that is not ready may still have the plan from before the merge.
    let is_ready = ready.is_some_and(|ready| ready.status == "True") && reason != Reason::Suspended.as_str();
    let is_incomplete = |plan: &PlanStatus| plan.partial || plan.kind == PlanKind::Refresh;
    match (plan, applied, veto) {
        (_, Some(preview), _) => {
            let message = format!("The previewed plan ({}) was applied.", preview.summary);
            outcome(Applied, &message)
        }
        (Some(plan), ..) if is_ready && plan.standing != Standing::Pending && is_incomplete(plan) => {
            let message = "The Workspace's plans are partial or refresh-only, so changes may remain.";
            outcome(NotApplied, message)
        }
        (Some(plan), ..) if is_ready && plan.standing == Standing::Applied => {
            let message = format!("A new plan ({}) was applied.", plan.summary.text);
            outcome(Applied, &message)
        }
        (Some(plan), ..) if is_ready && plan.standing == Standing::Empty => {
            outcome(UpToDate, "There is nothing to apply.")
        }
        (Some(plan), ..) if plan.standing == Standing::Pending && find(&[Reason::PlanOnly]).is_some() => {
            outcome(NotApplied, "The Workspace is in PlanOnly mode.")
        }
        (Some(_), _, Some(veto)) => outcome(Blocked, &format!("The plan is blocked ({}).", veto.as_str())),
        (Some(plan), ..) if reason == Reason::AwaitingApproval.as_str() => {
            let same = entry.plans().any(|preview| preview.digest == plan.digest);
            let mut ignored = status.approval.iter().flat_map(|approval| &approval.ignored);
            let mut message = match (entry.plans().next().filter(|_| !same), ignored.next()) {
                (_, Some(ignored)) => format!("An approval does not count: {}.", ignored.message),
                (Some(preview), _) => format!(
                    "The plan differs from the preview: {}.",
                    difference(preview, head, &status, plan)
                ),
                _ => format!("The plan ({}) needs approval.", plan.summary.text),
            };
            if let Some(progress) = approval_progress(&status.obstacles) {
                message += &format!(" Approvals: {} of {}.", progress.present, progress.required);
            }
            outcome(AwaitingApproval, &message)
        }
        _ if is_failing => outcome(Failed, &format!("The Workspace reports {reason}.")),
        // Each new message edits the comment, so the steps of a run share one.
        _ if ready.is_none_or(|ready| ready.status != "False") && !workspace.spec.suspend => {
            outcome(InProgress, "Planning or applying.")
        }
        _ => outcome(InProgress, &format!("The Workspace is waiting ({reason}).")),
    }
}

/// Whether the Workspace cannot compute its inputs, so that its status has those of an earlier revision.
fn is_input_problem(reason: &str) -> bool {
    use Reason::{InputMissing, InvalidConfiguration, SourceFailed, SourceNotReady, Unreadable};
    matches!(
        Reason::parse(reason),
        Some(InputMissing | InvalidConfiguration | SourceFailed | SourceNotReady | Unreadable)
    )
}

#[cfg(test)]
mod tests {
    use ashlar_api::{Basis, PlanSummary, WorkspaceSpec};
    use serde_json::{Value, json};

    use super::*;

    fn describe(reason: &str, obstacles: Value) -> MergeOutcome {
        const TIME: &str = "2026-01-01T00:00:00Z";
        let summary = PlanSummary {
            text: "+1 ~0 -0".to_owned(),
            ..PlanSummary::default()
        };
        let basis = Basis::default();
        let status = json!({
            "conditions": [{"type": "Ready", "status": "False", "reason": reason, "message": "", "lastTransitionTime": TIME}],
            "inputs": {"digest": basis.inputs},
            "plan": {"digest": "a", "kind": "Apply", "standing": "Pending", "createdAt": TIME, "summary": summary, "basis": basis},
            "obstacles": obstacles,
        });
        let mut workspace = Workspace::new("app", WorkspaceSpec::default());
        workspace.status = Some(serde_json::from_value(status).unwrap());
        of_workspace(&workspace, &WorkspacePreview::default(), "head")
    }

    #[test]
    fn the_outcome_counts_approvals_and_quotes_no_obstacle() {
        let obstacle = json!({
            "effect": "NeedsApproval", "reason": "PolicyRequiresApproval", "message": "private", "removedBy": "Approver",
            "remedy": "private", "approvals": {"present": 1, "required": 2},
        });
        assert_eq!(
            describe("AwaitingApproval", json!([obstacle])).message,
            "The plan (+1 ~0 -0) needs approval. Approvals: 1 of 2."
        );
    }

    #[test]
    fn without_obstacles_the_condition_decides() {
        for (reason, phase) in [
            ("AwaitingApproval", MergePhase::AwaitingApproval),
            ("ApprovalRejected", MergePhase::Blocked),
            ("PlanOnly", MergePhase::NotApplied),
        ] {
            assert_eq!(describe(reason, json!([])).phase, phase);
        }
    }
}
