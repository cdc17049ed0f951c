//! Finds out whether a user has requested a reconcile. Pure.
//!
//! A user requests one by giving an annotation a new value, usually the current time. Ashlar and Flux each have such an
//! annotation, and both count. The run that handles a request copies both values to the status: the handled one to
//! `lastHandledReconcileAt`, and the other to `otherHandledReconcileAt`. A value is *new* if it is in neither field.
//!
//! For example, if the status has `t1` as handled, and the annotations are `t1` and `t2`, then `t2` is a new request.
//! Its run records `t2` as handled, and `t1` as the other value.

use ashlar_api::{FLUX_REQUESTED_AT, REQUESTED_AT, Workspace, WorkspaceStatus};
use ashlar_controller_model::run::request::HandledAnnotations;
use kube::ResourceExt;

/// The values of the two annotations that request a reconcile, Ashlar's and Flux's, as a run would record them.
///
/// If an annotation has a new value, `requested_at` is that value. Otherwise it is the last handled value, or `None` if
/// no annotation has that value any more. `other_requested_at` is the value of the other annotation, which is recorded
/// so that it does not look new later.
pub(crate) fn reconcile_request(workspace: &Workspace, status: &WorkspaceStatus) -> HandledAnnotations {
    let values: Vec<_> = [REQUESTED_AT, FLUX_REQUESTED_AT]
        .into_iter()
        .filter_map(|key| workspace.annotations().get(key))
        .collect();
    let last_handled = status.last_handled_reconcile_at.as_ref();
    let other_handled = status.other_handled_reconcile_at.as_ref();

    let is_new = |value: &&String| Some(*value) != last_handled && Some(*value) != other_handled;
    let new = values.iter().copied().find(is_new);
    let unchanged = last_handled.filter(|last| values.contains(last));
    let requested_at = new.or(unchanged);
    let other_requested_at = values.into_iter().find(|value| Some(*value) != requested_at);

    HandledAnnotations {
        requested_at: requested_at.cloned(),
        other_requested_at: other_requested_at.cloned(),
        ..HandledAnnotations::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_to_either_annotation_is_one_request() {
        let mut workspace = Workspace::new("app", Default::default());
        let mut status = WorkspaceStatus::default();
        for (key, value) in [
            (REQUESTED_AT, "1"),
            (FLUX_REQUESTED_AT, "2"),
            (FLUX_REQUESTED_AT, "3"),
            (REQUESTED_AT, "4"),
            (FLUX_REQUESTED_AT, "5"),
        ] {
            workspace
                .annotations_mut()
                .insert(key.to_owned(), value.to_owned());
            let request = reconcile_request(&workspace, &status);
            assert_eq!(request.requested_at.as_deref(), Some(value));
            status.last_handled_reconcile_at = request.requested_at;
            status.other_handled_reconcile_at = request.other_requested_at;
            assert_eq!(
                reconcile_request(&workspace, &status).requested_at.as_deref(),
                Some(value)
            );
        }
        workspace.annotations_mut().remove(FLUX_REQUESTED_AT);
        assert_eq!(reconcile_request(&workspace, &status).requested_at, None);
    }
}
