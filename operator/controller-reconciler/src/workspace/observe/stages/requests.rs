//! Merges what users have requested or decided into the status: Operations, cancellations and holds. A *hold* lists
//! changes that need approval in any later plan, for example after a rejection.

use ashlar_api::{Operation, PlanKind, PlanStatus, Standing, WorkspaceStatus};
use ashlar_controller_model::run::run_state::Run;
use jiff::Timestamp;

use super::contents::Resolved;
use crate::workspace::{
    observe::{holds, replica},
    operations::queue::{Queue, is_for},
    read::Subject,
    status::{applied, outdated_crd, run_result::merge_cancellation},
};

/// Updates the holds and any cancellation in the status, and returns the queue of Operations.
pub(crate) fn merge(
    subject: &Subject<'_>,
    status: &mut WorkspaceStatus,
    resolved: &mut Resolved,
    operations: Result<Vec<Operation>, String>,
) -> Queue {
    let workspace = &subject.workspace;
    let run = subject.run.as_ref();
    let result = run.and_then(Run::result);
    let operations = operations.map_err(|error| resolved.add_error(error));
    let is_listed = operations.is_ok();

    // Discard a cancellation that came too late to stop the run.
    if result.is_some_and(|result| result.outcome.is_ok()) {
        status.cancellation = None;
    }

    let stored = &resolved.stored;
    let mut queue = Queue::new(
        operations.unwrap_or_default(),
        &stored.completed,
        run,
        workspace.spec.mode,
        status.cancellation.is_some(),
    );
    if stored.conflict.is_some() {
        queue.prefer_restore();
    }
    if queue.has_recovered() {
        replica::after_recovery(status);
    }

    resolved.ended_rejections = holds::update(status, subject, stored, resolved.decisions.as_ref());
    let is_run_active = run.is_some() && result.is_none();
    if is_listed && !is_run_active {
        merge_operations(status, &queue, run, subject.now);
    }

    if outdated_crd::drops_holds(status, workspace) {
        resolved.add_error(outdated_crd::MESSAGE.to_owned());
    }
    queue
}

/// Records a cancellation, and discards the plan of an Operation that has ended or was deleted. Call this only while no
/// run is active. `run` is then a finished run, if there is one.
fn merge_operations(status: &mut WorkspaceStatus, operations: &Queue, run: Option<&Run>, now: Timestamp) {
    if status
        .plan
        .as_ref()
        .is_some_and(|plan| is_withdrawn(plan, operations))
    {
        status.plan = None;
        status.approval = None;
    }

    if operations.is_cancelled {
        merge_cancellation(status, run.map(|run| &run.info), now);
        if let Some(run) = run {
            applied::merge_cancellation(status, run);
        }
        status.cancellation = None;
    }
}

/// Whether this is the pending plan of an Operation that is no longer the next one.
fn is_withdrawn(plan: &PlanStatus, operations: &Queue) -> bool {
    if plan.kind != PlanKind::Operation || plan.standing != Standing::Pending {
        return false;
    }

    operations
        .current()
        .is_none_or(|operation| !is_for(operation, &plan.basis.inputs))
}
