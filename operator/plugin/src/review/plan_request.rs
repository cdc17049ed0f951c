//! Decides whether to wait for the plan that a reconcile request asks for. Pure.
//!
//! `kubectl ashlar reconcile` and Flux request a plan by setting an annotation to a new value. The operator copies that
//! value into the status once it has handled the request. Until then the status has the previous plan, so `plan` and
//! `approve` wait, unless the requested plan is unlikely to start.

use std::time::Duration;

use ashlar_api::{FLUX_REQUESTED_AT, REQUESTED_AT, Workspace};
use ashlar_status::{ReasonClass, StatusView, Work};
use kube::ResourceExt;

use crate::cluster::EDIT_TIMEOUT;

/// How long to wait for a requested plan while an obstacle may prevent it and the source has not been fetched for the
/// request. The status does not show whether that fetch is running, so the wait needs a limit.
const FETCH_TIMEOUT: Duration = Duration::from_secs(30);

/// The value of a reconcile request that no plan has handled.
pub(super) fn unhandled(workspace: &Workspace) -> Option<&String> {
    let status = workspace.status.as_ref()?;
    let handled = [
        status.last_handled_reconcile_at.as_ref(),
        status.other_handled_reconcile_at.as_ref(),
    ];
    [REQUESTED_AT, FLUX_REQUESTED_AT]
        .into_iter()
        .filter_map(|key| workspace.annotations().get(key))
        .find(|value| !handled.contains(&Some(*value)))
}

/// Whether a requested plan is still likely to start. `waited` is how long the command has waited so far. The result is
/// an estimate, because the `Ready` condition does not change until the plan starts.
pub(super) fn is_plan_expected(workspace: &Workspace, waited: Duration) -> bool {
    let view = StatusView::of(workspace);
    let (Some(request), Some(class)) = (unhandled(workspace), view.current_class()) else {
        return false;
    };
    if workspace.is_suspended() || class.prevents_plans() {
        return false;
    }

    let is_unobstructed = view.is_ready() && view.current_obstacles().is_empty();
    if is_unobstructed || class == ReasonClass::Working(Work::Applying) {
        return true;
    }

    // An obstacle may or may not stop the plan, so the wait is limited.
    let source = view.fields().source.as_ref();
    let awaits_fetch =
        source.is_some_and(|source| source.last_handled_reconcile_at.as_ref() != Some(request));
    let timeout = if awaits_fetch { FETCH_TIMEOUT } else { EDIT_TIMEOUT };
    waited < timeout
}

#[cfg(test)]
mod tests {
    use ashlar_api::{SourceStatus, WorkspaceStatus};
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn a_request_is_awaited_until_it_is_handled_or_blocked() {
        for (ready, reason, suspend, [fetched, planned], seconds, expected) in [
            ("True", "NoChanges", false, ["old", "old"], 100, true),
            ("True", "NoChanges", false, ["new", "new"], 0, false),
            ("True", "NoChanges", true, ["old", "old"], 0, false),
            ("False", "PlanFailed", false, ["old", "old"], 10, true),
            ("False", "StateConflict", false, ["old", "old"], 0, false),
            ("False", "DependencyNotReady", false, ["new", "old"], 10, false),
            ("False", "DependencyNotReady", false, ["old", "old"], 100, false),
        ] {
            let condition = json!({
                "type": "Ready", "status": ready, "reason": reason, "message": "",
                "lastTransitionTime": "2026-01-01T00:00:00Z",
            });
            let mut workspace = Workspace::new(
                "w",
                from_value(json!({"source": {}, "suspend": suspend})).unwrap(),
            );
            workspace
                .annotations_mut()
                .insert(REQUESTED_AT.to_owned(), "new".to_owned());
            workspace.status = Some(WorkspaceStatus {
                conditions: vec![from_value(condition).unwrap()],
                last_handled_reconcile_at: Some(planned.to_owned()),
                source: Some(SourceStatus {
                    last_handled_reconcile_at: Some(fetched.to_owned()),
                    ..SourceStatus::default()
                }),
                ..WorkspaceStatus::default()
            });
            let actual = is_plan_expected(&workspace, Duration::from_secs(seconds));
            assert_eq!(actual, expected, "{reason} {suspend} {fetched} {planned}");

            // A sync has removed spec.suspend, but the recorded suspension continues.
            let recorded = json!({
                "type": "Suspended", "status": "True", "reason": "Suspended", "message": "",
                "lastTransitionTime": "2026-01-01T00:00:00Z",
            });
            let conditions = &mut workspace.status.as_mut().unwrap().conditions;
            conditions.push(from_value(recorded).unwrap());
            assert!(!is_plan_expected(&workspace, Duration::ZERO), "{reason}");
        }
    }
}
