//! Decides whether the plan for an edit or a pull request may try a minimal refresh. Pure.
//!
//! A *minimal refresh* reads only some objects from their providers, and relies on the last full refresh for the
//! others. That full refresh must be recent, and must not have found changes that the state still lacks. This module
//! checks the status. The run also checks the state and the provider inputs.

use ashlar_api::{Hold, PlanKind, PlanStatus, Reason, Standing, Workspace, WorkspaceStatus};
use ashlar_controller_model::{
    reporting::time::status_time_after,
    run::request::{MinimalRefresh, plan_kind},
};
use jiff::Timestamp;

use crate::workspace::schedule::Schedule;

/// Returns the permission for a minimal refresh, or `None` if the plan must read every object. A status that lacks one
/// of the required fields gives no permission.
pub(crate) fn permit(
    workspace: &Workspace,
    status: &WorkspaceStatus,
    now: Timestamp,
) -> Option<MinimalRefresh> {
    let plan = status.plan.as_ref()?;
    let last_full_refresh_at = status.last_full_refresh_at.as_ref()?.0;
    let next_run_at = status.next_run_at.as_ref()?.0;

    // The full refresh is recent until the next drift check is due, at `nextRunAt`. That time is set again when drift
    // detection is enabled or the interval is shortened, so the refresh must also be less than one interval old.
    let expiry = status_time_after(last_full_refresh_at, Schedule::of(workspace).interval);
    let is_recent = now < expiry.0.min(next_run_at);
    // After a failure, `nextRunAt` is the time of the retry, and says nothing about the age of the full refresh.
    let is_healthy = status.last_failure.is_none() && status.failures == 0 && status.continuation.is_none();

    let is_allowed = is_wanted(workspace)
        && is_recent
        && is_healthy
        && plan.kind == PlanKind::Apply
        && !has_pending_drift(plan)
        && status.holds.iter().all(is_decision);
    is_allowed.then(|| MinimalRefresh {
        last_full_refresh_at,
        basis: plan.basis.clone(),
        compares_only_arguments: false,
    })
}

/// Like [`permit`], for the preview of a pull request.
pub(crate) fn permit_preview(
    workspace: &Workspace,
    status: &WorkspaceStatus,
    now: Timestamp,
) -> Option<MinimalRefresh> {
    let mut permit = permit(workspace, status, now)?;
    let settings = workspace.spec.pull_requests.as_ref()?;
    permit.compares_only_arguments = settings.has_own_identity();

    // A preview with its own identity has other credentials than the Workspace, so its run cannot detect a change to
    // the providers' environment. Only the Workspace's own plan can, so that plan must have the current inputs.
    let is_planned = status.inputs.as_ref()?.digest == permit.basis.inputs;
    if permit.compares_only_arguments && !is_planned {
        return None;
    }
    Some(permit)
}

fn is_wanted(Workspace { metadata, spec, .. }: &Workspace) -> bool {
    spec.plan.minimal_refresh
        && spec.plan.targets.is_empty()
        && spec.plan.exclude.is_empty()
        && plan_kind(spec.mode) == PlanKind::Apply
        && metadata.deletion_timestamp.is_none()
}

/// Whether the plan has found drift that is not saved in the state yet. This includes drift that the plan does not
/// revert, because other objects may depend on the drifted values.
fn has_pending_drift(plan: &PlanStatus) -> bool {
    let has_drift = plan.drift.is_some() || plan.summary.drift > 0;
    plan.standing == Standing::Pending && has_drift
}

/// Whether the hold comes from a rejection or a cancellation. A *hold* makes later plans with the same changes need
/// approval. Any other hold means that the state or the source may not be what a user expects.
fn is_decision(hold: &Hold) -> bool {
    matches!(
        Reason::parse(&hold.reason),
        Some(Reason::ApprovalRejected | Reason::Cancelled)
    )
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::workspace::tests::plan;

    /// Whether a Workspace and its preview get a permit at 00:05, after the field at `path` is set.
    fn check(path: &str, value: Value) -> [bool; 2] {
        let mut object = json!({
            "metadata": {},
            "spec": {
                "source": {}, "interval": "10m", "plan": {"minimalRefresh": true},
                "pullRequests": {"repositoryRef": {"name": "infra"}, "serviceAccountName": "planner"},
            },
            "status": {
                "plan": plan("d", Standing::Pending), "inputs": {"digest": ""},
                "lastFullRefreshAt": "1970-01-01T00:00:00Z", "nextRunAt": "1970-01-01T00:10:00Z",
            },
        });
        *path
            .split('.')
            .fold(&mut object, |parent, name| &mut parent[name]) = value;
        let workspace: Workspace = serde_json::from_value(object).unwrap();
        let (status, now) = (
            workspace.status.as_ref().unwrap(),
            Timestamp::from_second(300).unwrap(),
        );
        [permit, permit_preview].map(|decide| decide(&workspace, status, now).is_some())
    }

    fn holds(reason: &str) -> Value {
        json!([{"reason": reason, "since": "1970-01-01T00:00:00Z", "changes": {"create": ["a.b"]}}])
    }

    #[test]
    fn a_recent_full_refresh_allows_minimal_plans() {
        assert_eq!(check("spec.mode", json!("PlanOnly")), [true; 2]);
        assert_eq!(check("status.holds", holds("ApprovalRejected")), [true; 2]);
        assert_eq!(check("status.inputs.digest", json!("new")), [true, false]);
    }

    #[test]
    fn anything_else_reads_every_object() {
        for (path, value) in [
            ("metadata.deletionTimestamp", json!("1970-01-01T00:01:00Z")),
            ("spec.plan.minimalRefresh", json!(false)),
            ("spec.plan.targets", json!(["a.b"])),
            ("spec.plan.exclude", json!(["a.b"])),
            ("spec.mode", json!("Observe")),
            ("spec.mode", json!("Destroy")),
            ("spec.interval", json!("5m")),
            ("status.nextRunAt", json!("1970-01-01T00:05:00Z")),
            ("status.nextRunAt", Value::Null),
            ("status.lastFullRefreshAt", Value::Null),
            ("status.plan", Value::Null),
            ("status.plan.kind", json!("Operation")),
            ("status.plan.kind", json!("Refresh")),
            ("status.plan.drift", json!({"count": 1})),
            ("status.plan.summary.drift", json!(1)),
            ("status.failures", json!(1)),
            (
                "status.lastFailure",
                json!({"reason": "Interrupted", "message": "", "inputs": ""}),
            ),
            ("status.holds", holds("StateEdited")),
            ("status.holds", holds("StateRecovered")),
            ("status.holds", holds("FromALaterRelease")),
        ] {
            assert_eq!(check(path, value.clone()), [false; 2], "{path}: {value}");
        }
    }
}
