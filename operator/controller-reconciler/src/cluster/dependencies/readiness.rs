//! Decides whether a dependency is ready for its dependents. Pure.

use ashlar_api::{FINALIZER, Reason, Workspace, WorkspaceKey};
use ashlar_controller_model::changes::change_set::{self, OUTPUT};
use ashlar_ownership::replica::awaits_comparison;
use ashlar_status::{ReasonClass, StatusView, Wait};
use kube::ResourceExt;

use crate::policy::pending_plan::PendingPlan;

/// Describes a Workspace that is not ready for a dependent which uses these `outputs`. The text omits the condition's
/// message, so that it rarely changes.
pub(super) fn not_ready_reason(workspace: &Workspace, outputs: &[&str]) -> Option<String> {
    if workspace.metadata.deletion_timestamp.is_some() {
        return Some("is being deleted".to_owned());
    }

    let view = StatusView::of(workspace);
    let Some(ready) = view.ready() else {
        return Some("is not ready".to_owned());
    };

    if ready.reason == Reason::Destroyed.as_str() {
        Some("has been destroyed".to_owned())
    } else if ready.status != "True" && !awaits_only_recurring_changes(view, outputs) {
        Some(format!("is not ready ({:.64})", ready.reason))
    } else if ready.observed_generation != workspace.metadata.generation {
        Some("is not ready".to_owned())
    } else if awaits_comparison(workspace) {
        // For example, a suspended Workspace can be ready without the comparison.
        Some("has not compared its state with its replica yet".to_owned())
    } else {
        None
    }
}

/// The outputs of `dependency` that the variables of `dependent` use.
pub(super) fn used_outputs<'a>(dependent: &'a Workspace, dependency: &WorkspaceKey) -> Vec<&'a str> {
    let own_namespace = dependent.metadata.namespace.as_ref();
    let references = dependent.spec.output_refs().filter(|reference| {
        let namespace = reference.namespace.as_ref().or(own_namespace);
        reference.name == dependency.name && namespace == Some(&dependency.namespace)
    });
    references.map(|reference| reference.output.as_str()).collect()
}

/// Whether the Workspace has applied its inputs, and the gate stops a plan whose changes would return after its apply
/// anyway. Waiting for that apply is pointless unless it changes one of the `outputs`.
fn awaits_only_recurring_changes(view: StatusView<'_>, outputs: &[&str]) -> bool {
    let is_at_gate = matches!(
        view.class(),
        Some(ReasonClass::NeedsApproval | ReasonClass::Vetoed(_) | ReasonClass::Waiting(Wait::Schedule))
    );
    let Some(changes) = PendingPlan::of(view.fields()).and_then(|plan| plan.changes) else {
        return false;
    };

    let is_changed = change_set::includes(changes);
    is_at_gate
        && view.has_only_recurring_changes()
        && view.failed_apply().is_none()
        && !outputs.iter().any(|name| is_changed(OUTPUT, name))
}

/// Whether the dependency is working, waiting or failing, and an operator reports that in its metrics. A dependency that
/// is healthy, for example because it was destroyed as requested, raises no alert however long its dependents wait.
pub(super) fn explains_wait(dependency: &Workspace) -> bool {
    let view = StatusView::of(dependency);
    let has_finalizer = dependency.finalizers().iter().any(|name| name == FINALIZER);
    // A Workspace that has been suspended since its creation has no finalizer yet.
    let is_suspended = !view.is_deleted() && view.class() == Some(ReasonClass::Suspended);

    (has_finalizer || is_suspended) && (view.is_deleted() || !view.is_healthy())
}
