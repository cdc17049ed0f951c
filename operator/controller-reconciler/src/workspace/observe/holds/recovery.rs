//! The [hold](super) after a `Recover` Operation, which replaces the state with its *replica*, the copy in an external
//! backend.
//!
//! The replica can lack the last changes to any object. So the hold covers every change, and a plan that lacks a change
//! does not remove it from the hold. It lasts until a user has approved a whole plan, or a complete plan is empty.

use ashlar_api::{Hold, PlanKind, Reason, WorkspaceStatus};
use ashlar_controller_model::changes::change_set::{ACTIONS, FORGET, OUTPUT, REFRESH};

pub(super) fn is_recovery(hold: &Hold) -> bool {
    hold.reason == Reason::StateRecovered.as_str()
}

/// Whether this is the hold of a recovery, and no plan has ended a part of it.
pub(super) fn covers_everything(hold: &Hold) -> bool {
    is_recovery(hold) && hold.changes.len() == ACTIONS.len()
}

/// Ends the hold on the kinds of change that the latest plan could have had. For example, a refresh-only plan ends no
/// hold on creations. Call this only if that plan is complete, and is empty or applied.
pub(super) fn end(status: &mut WorkspaceStatus) {
    let Some(plan) = status.plan.as_ref().filter(|plan| plan.invokes.is_empty()) else {
        return;
    };

    let could_have =
        |action: &str| plan.kind != PlanKind::Refresh || [REFRESH, FORGET, OUTPUT].contains(&action);
    for hold in status.holds.iter_mut().filter(|hold| is_recovery(hold)) {
        hold.changes.retain(|action, _| !could_have(action));
    }
}
