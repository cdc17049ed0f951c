//! The hold after a `Recover` Operation.
//!
//! A replica can lack the last changes to any object, so no plan narrows this hold. It covers everything until a user has
//! approved a whole plan, or a complete plan is empty.

use ashlar_api::{ChangeSet, Hold, PlanKind, Reason, WorkspaceStatus};
use ashlar_controller_model::change_set::{self, ACTIONS, FORGET, OUTPUT, REFRESH};
use jiff::Timestamp;

use super::begin;

pub(super) fn hold(user: Option<&str>, now: Timestamp) -> Hold {
    Hold {
        changes: change_set::all(&ACTIONS),
        ..begin::new(Reason::StateRecovered, user, &ChangeSet::new(), now)
    }
}

pub(super) fn is_recovery(hold: &Hold) -> bool {
    hold.reason == Reason::StateRecovered.as_str()
}

/// Ends the hold on the kinds of change that the latest plan could have had. That plan is complete, and empty or applied.
pub(super) fn end(status: &mut WorkspaceStatus) {
    let Some(plan) = status.plan.as_ref().filter(|plan| plan.invokes.is_empty()) else {
        return;
    };
    for hold in status.holds.iter_mut().filter(|hold| is_recovery(hold)) {
        hold.changes.retain(|action, _| {
            plan.kind == PlanKind::Refresh && ![REFRESH, FORGET, OUTPUT].contains(&action.as_str())
        });
    }
}
