//! Selects the plan of a Workspace that a user can review or decide on. Pure.

use anyhow::{Context, bail, ensure};
use ashlar_api::{
    ApprovalState, Mode, Obstacle, PlanStatus, PreviewPhase, PullRequestState, RuleResult, Standing,
    Workspace, WorkspacePreview, plugin_command,
};
use kube::ResourceExt;

use crate::workspace::{describe, key};

/// The latest plan, unless the inputs have changed since it was created.
pub fn current(workspace: &Workspace) -> anyhow::Result<&PlanStatus> {
    let plan = workspace.status.as_ref().and_then(|status| {
        let inputs = status.inputs.as_ref().map(|inputs| &inputs.digest);
        let is_deleted = workspace.metadata.deletion_timestamp.is_some();
        // A destroy plan can be based on the last applied plan.
        let is_current = |plan: &PlanStatus| {
            inputs == Some(&plan.basis.inputs)
                || (workspace.spec.mode == Mode::Destroy && plan.basis.inputs.starts_with("recorded:"))
        };
        status
            .plan
            .as_ref()
            .filter(|plan| is_deleted || plan.operation.is_some() || is_current(plan))
    });
    plan.with_context(|| {
        format!(
            "Workspace {:?} has no plan for its current inputs. {}",
            workspace.name_any(),
            describe(workspace)
        )
    })
}

/// The plan that awaits a decision. Fails unless it has the `wanted` digest.
pub fn pending<'a>(workspace: &'a Workspace, wanted: Option<&String>) -> anyhow::Result<&'a PlanStatus> {
    let plan = current(workspace)?;
    ensure!(
        plan.standing == Standing::Pending
            && (workspace.spec.mode != Mode::PlanOnly || plan.operation.is_some()),
        "Workspace {:?} has no plan that awaits approval. {}",
        workspace.name_any(),
        describe(workspace)
    );
    if let Some(digest) = wanted.filter(|digest| **digest != plan.digest) {
        bail!(
            "The pending plan is {}, not {digest:?}. Review it with: {}",
            plan.digest,
            plugin_command("plan", &key(workspace), &[])
        );
    }
    Ok(plan)
}

/// Returns the digest of the unapplied plan that matches `wanted`, or of the newest one if `wanted` is `None`.
///
/// The plan may be out of date. A user can still reject it, which holds its changes.
pub fn earlier<'a>(workspace: &'a Workspace, wanted: Option<&String>) -> Option<&'a String> {
    let plans = &workspace.status.as_ref()?.unapplied_plans;
    let mut digests = plans.iter().map(|plan| &plan.digest);
    digests.find(|digest| wanted.is_none_or(|wanted| wanted == *digest))
}

/// Fails if a PlanPolicy denies the pending plan.
pub fn ensure_approvable(workspace: &Workspace) -> anyhow::Result<()> {
    let approval = workspace
        .status
        .as_ref()
        .and_then(|status| status.approval.as_ref());
    ensure!(
        approval.is_none_or(|approval| approval.state != ApprovalState::Denied),
        "This plan cannot be approved, because a PlanPolicy denies it. {}",
        describe(workspace)
    );
    Ok(())
}

/// The rule results that no obstacle includes, such as warnings and requirements that are met.
pub fn other_results<'a>(results: &'a [RuleResult], obstacles: &[Obstacle]) -> Vec<&'a RuleResult> {
    let is_listed = |result: &RuleResult| {
        obstacles
            .iter()
            .any(|obstacle| obstacle.message.contains(&result.message))
    };
    results.iter().filter(|result| !is_listed(result)).collect()
}

/// The note to show in place of a planned preview's empty list of obstacles, which does not prove that the merge applies the plan.
pub fn preview_caveat(state: PullRequestState, entry: &WorkspacePreview) -> Option<&'static str> {
    let is_planned = state == PullRequestState::Open && entry.phase == PreviewPhase::Planned;
    (is_planned && entry.obstacles.is_empty()).then_some(
        "The preview lists no obstacles. An older operator or CRD never lists any, so the plan may still wait after the merge.",
    )
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_preview_without_obstacles_is_not_promised_an_apply() {
        let mut entry = WorkspacePreview {
            phase: PreviewPhase::Planned,
            ..WorkspacePreview::default()
        };
        assert!(
            preview_caveat(PullRequestState::Open, &entry)
                .is_some_and(|note| note.contains("may still wait"))
        );
        assert_eq!(preview_caveat(PullRequestState::Merged, &entry), None);

        let frozen = json!({"effect": "Delay", "reason": "Frozen", "message": "", "removedBy": "Administrator", "remedy": ""});
        entry.obstacles.push(serde_json::from_value(frozen).unwrap());
        assert_eq!(preview_caveat(PullRequestState::Open, &entry), None);

        entry.obstacles.clear();
        entry.phase = PreviewPhase::NoChanges;
        assert_eq!(preview_caveat(PullRequestState::Open, &entry), None);
    }
}
