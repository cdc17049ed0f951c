//! Selects the plan of a Workspace that a user can review or decide on. Pure.

use anyhow::{Context, bail, ensure};
use ashlar_api::{
    ApprovalPolicy, ApprovalState, Hold, Mode, Obstacle, PlanReview, PlanStatus, PreviewPhase,
    PullRequestState, RuleResult, Standing, Workspace, WorkspacePreview, plugin_command,
};
use ashlar_status::{ReasonClass, Ruling, StatusView};
use jiff::Timestamp;
use kube::ResourceExt;

use crate::workspace::{describe, key};

/// The prefix of `basis.inputs` in a destroy plan that uses the inputs of the last applied plan.
const RECORDED_INPUTS: &str = "recorded:";

/// Returns the latest plan. Fails if there is none, or if the inputs have changed since it was created.
///
/// The inputs are not compared for a destroy plan with recorded inputs, for the plan of an Operation, or while the
/// Workspace is being deleted.
pub fn current(workspace: &Workspace) -> anyhow::Result<&PlanStatus> {
    let view = StatusView::of(workspace);
    let inputs = view.fields().inputs.as_ref().map(|inputs| &inputs.digest);
    let is_current = |plan: &&PlanStatus| {
        let has_current_inputs = inputs == Some(&plan.basis.inputs);
        let is_recorded_destroy =
            workspace.spec.mode == Mode::Destroy && plan.basis.inputs.starts_with(RECORDED_INPUTS);
        has_current_inputs || is_recorded_destroy || view.is_deleted() || plan.operation.is_some()
    };

    let plan = view.fields().plan.as_ref().filter(is_current);
    plan.with_context(|| {
        format!(
            "Workspace {:?} has no plan for its current inputs. {}",
            workspace.name_any(),
            describe(workspace)
        )
    })
}

/// Returns the plan that awaits a decision. Fails if there is none, or if `wanted` is set to another digest.
pub fn pending<'a>(workspace: &'a Workspace, wanted: Option<&String>) -> anyhow::Result<&'a PlanStatus> {
    let plan = current(workspace)?;
    let can_be_applied = workspace.spec.mode != Mode::PlanOnly || plan.operation.is_some();
    ensure!(
        plan.standing == Standing::Pending && can_be_applied,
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
/// The plan may be out of date. A user can still reject it, which leaves a *hold*: later plans with the same changes then
/// need approval.
pub fn earlier<'a>(workspace: &'a Workspace, wanted: Option<&String>) -> Option<&'a String> {
    let plans = &workspace.status.as_ref()?.unapplied_plans;
    let mut digests = plans.iter().map(|plan| &plan.digest);
    digests.find(|digest| wanted.is_none_or(|wanted| wanted == *digest))
}

/// Fails if a PlanPolicy denies the pending plan.
pub fn ensure_approvable(workspace: &Workspace) -> anyhow::Result<()> {
    ensure!(
        StatusView::of(workspace).approval_state() != Some(ApprovalState::Denied),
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

/// Returns the Workspace's holds if `obstacles` may not mention them, so that a front end can show them separately.
///
/// That happens in two cases:
///
/// - An older operator or CRD lists no obstacles at all.
/// - There is an `Unreadable` or `AwaitingHandover` obstacle, so the gate may not have listed the other obstacles.
pub fn unlisted_holds<'a>(workspace: &'a Workspace, obstacles: &[Obstacle]) -> &'a [Hold] {
    let hides_others = |obstacle: &Obstacle| ReasonClass::parse(&obstacle.reason).hides_obstacles();
    match &workspace.status {
        Some(status) if obstacles.is_empty() || obstacles.iter().any(hides_others) => &status.holds,
        _ => &[],
    }
}

/// For a plan that used a minimal refresh, and so read only some objects, returns when all objects were last read.
///
/// `plan` must be `None` unless the displayed plan is the one in the Workspace's status. A later drift check can
/// confirm that plan without publishing its review again. The status is then more recent than `review`, so the status
/// takes precedence.
pub fn last_full_check(
    workspace: &Workspace,
    plan: Option<&PlanStatus>,
    review: Option<&PlanReview>,
) -> Option<Timestamp> {
    let status = workspace.status.as_ref();
    let refreshed_at = status.and_then(|status| status.last_full_refresh_at.as_ref());
    if let Some(plan) = plan
        && let Some(time) = refreshed_at
    {
        return plan.minimal_refresh.then_some(time.0);
    }
    review?.last_full_refresh_at.as_ref()?.parse().ok()
}

/// What the merge is expected to do with a planned preview that lists no obstacles.
pub fn preview_outlook(
    state: PullRequestState,
    workspace: &Workspace,
    entry: &WorkspacePreview,
) -> Option<String> {
    if state != PullRequestState::Open || entry.phase != PreviewPhase::Planned || !entry.obstacles.is_empty()
    {
        return None;
    }
    if workspace.spec.mode == Mode::PlanOnly {
        return Some("The Workspace is in PlanOnly mode, so it applies no plan.".to_owned());
    }
    // A check that is pending or inconclusive has yet to decide what the merge does.
    if Ruling::strictest(&entry.rules, &entry.checks) >= Ruling::Pending {
        return None;
    }

    let expectation = match workspace.spec.approval.policy {
        ApprovalPolicy::Manual => {
            "The approval policy is Manual, so the merge applies this plan only with an approval."
        }
        _ => "No obstacle is known, so the merge is expected to apply this plan without further approval.",
    };
    Some(format!(
        "{expectation} An older operator or CRD lists no obstacles, so the plan may still wait after the merge."
    ))
}

#[cfg(test)]
mod tests {
    use ashlar_api::{WorkspaceSpec, WorkspaceStatus};
    use serde_json::json;

    use super::*;

    fn delay(reason: &str) -> Obstacle {
        let obstacle = json!({"effect": "Delay", "reason": reason, "message": "", "removedBy": "Administrator", "remedy": ""});
        serde_json::from_value(obstacle).unwrap()
    }

    #[test]
    fn holds_are_shown_if_the_obstacles_may_omit_them() {
        let hold =
            json!({"reason": "Cancelled", "since": "2026-01-01T00:00:00Z", "changes": {"delete": ["a.b"]}});
        let mut workspace = Workspace::new("app", WorkspaceSpec::default());
        workspace.status = Some(WorkspaceStatus {
            holds: vec![serde_json::from_value(hold).unwrap()],
            ..WorkspaceStatus::default()
        });
        assert_eq!(unlisted_holds(&workspace, &[]).len(), 1);
        assert_eq!(
            unlisted_holds(&workspace, &["Frozen", "Unreadable"].map(delay)).len(),
            1
        );
        assert!(unlisted_holds(&workspace, &[delay("Frozen")]).is_empty());
    }

    #[test]
    fn a_preview_without_obstacles_is_expected_to_apply_only_under_an_automatic_policy() {
        let mut entry = WorkspacePreview {
            phase: PreviewPhase::Planned,
            ..WorkspacePreview::default()
        };
        let mut workspace = Workspace::new("app", WorkspaceSpec::default());
        for (mode, policy, start) in [
            (
                Mode::PlanOnly,
                ApprovalPolicy::Auto,
                "The Workspace is in PlanOnly mode",
            ),
            (
                Mode::Manage,
                ApprovalPolicy::Manual,
                "The approval policy is Manual",
            ),
            (Mode::Manage, ApprovalPolicy::AutoWhen, "No obstacle is known"),
            (Mode::Manage, ApprovalPolicy::Auto, "No obstacle is known"),
        ] {
            (workspace.spec.mode, workspace.spec.approval.policy) = (mode, policy);
            let note = preview_outlook(PullRequestState::Open, &workspace, &entry).unwrap();
            assert!(note.starts_with(start), "{note}");
            assert_eq!(note.contains("may still wait"), mode == Mode::Manage, "{note}");
        }
        assert_eq!(
            preview_outlook(PullRequestState::Merged, &workspace, &entry),
            None
        );

        entry.checks.push(ashlar_api::CheckResult {
            phase: ashlar_api::CheckPhase::Inconclusive,
            ..Default::default()
        });
        assert_eq!(preview_outlook(PullRequestState::Open, &workspace, &entry), None);

        entry.checks.clear();
        entry.obstacles.push(delay("Frozen"));
        assert_eq!(preview_outlook(PullRequestState::Open, &workspace, &entry), None);

        entry.obstacles.clear();
        entry.phase = PreviewPhase::NoChanges;
        assert_eq!(preview_outlook(PullRequestState::Open, &workspace, &entry), None);
    }
}
