//! Merges what users have requested or decided into the status: Operations, cancellations and holds.

use ashlar_api::{Operation, PlanKind, PlanStatus, Standing, WorkspaceStatus};
use ashlar_controller_model::run_state::Run;
use jiff::Timestamp;

use super::contents::Resolved;
use crate::workspace::{
    observe::{holds, replica},
    operations::queue::{Queue, is_for},
    read::Subject,
    status::{outdated_crd, run_result::merge_cancellation},
};

pub(crate) fn merge(
    subject: &Subject<'_>,
    status: &mut WorkspaceStatus,
    resolved: &mut Resolved,
    operations: Result<Vec<Operation>, String>,
) -> Queue {
    let (workspace, run, now) = (&subject.workspace, subject.run.as_ref(), subject.now);
    let operations = operations.map_err(|error| resolved.add_error(error));
    let is_listed = operations.is_ok();
    let result = run.and_then(Run::result);
    // Discard a cancellation that came too late to stop the run.
    status
        .cancellation
        .take_if(|_| result.is_some_and(|result| result.outcome.is_ok()));
    let (stored, decisions) = (&resolved.stored, resolved.decisions.as_ref());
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
    resolved.ended_rejections = holds::update(status, subject, stored, decisions);
    if is_listed && (run.is_none() || result.is_some()) {
        merge_operations(status, &queue, run, now);
    }
    if outdated_crd::drops_holds(status, workspace) {
        resolved.add_error(outdated_crd::MESSAGE.to_owned());
    }
    queue
}

/// Records a cancellation, and discards the plan of an Operation that has ended or was deleted. No run is active.
fn merge_operations(status: &mut WorkspaceStatus, operations: &Queue, run: Option<&Run>, now: Timestamp) {
    let is_wanted = |plan: &PlanStatus| {
        operations
            .current()
            .is_some_and(|operation| is_for(operation, &plan.basis.inputs))
    };
    let is_withdrawn = |plan: &mut PlanStatus| {
        (plan.kind, plan.standing) == (PlanKind::Operation, Standing::Pending) && !is_wanted(plan)
    };
    if status.plan.take_if(is_withdrawn).is_some() {
        status.approval = None;
    }
    if operations.is_cancelled {
        merge_cancellation(status, run.map(|run| &run.info), now);
        status.cancellation = None;
    }
}
