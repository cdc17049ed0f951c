//! Decisions for a Workspace that is being deleted.

use ashlar_api::{DeletionPolicy, Mode};

use crate::workspace::{
    decision::{Decision, Wait},
    observation::Observation,
};

/// Whether a destroy plan must be applied before the Workspace can be removed.
pub(super) fn needs_destroy(observed: &Observation) -> bool {
    // A replaced state also looks foreign, but it does not show that the Workspace's resources are gone.
    let not_owned = observed.state.foreign && observed.conflict.is_none();
    observed.deletion_policy == DeletionPolicy::Destroy
        && observed.mode.changes_infrastructure()
        && !not_owned
        && observed.successor.is_none()
        && !is_state_empty(observed)
}

/// The last steps of a deletion. A state that is unreadable, not owned or only planned against is left untouched.
pub(super) fn finalize(observed: &Observation) -> Decision {
    let is_read_only = observed.mode == Mode::PlanOnly && !observed.state.lineage.is_empty();
    if !observed.is_reliable() || observed.state.foreign || is_read_only {
        return Decision::RemoveFinalizer;
    }
    if let Some(Err(message)) = &observed.finalization {
        return Decision::Wait(Wait::Unreadable(message.clone()));
    }
    // Try only once, because neither an outage nor a user's lock may block the deletion.
    if observed.replica.has_untried_write && observed.lock.is_none() {
        return Decision::Replicate;
    }
    let may_delete = observed.mode.changes_infrastructure() || observed.state.lineage.is_empty();
    Decision::Finalize {
        delete_state: may_delete && is_state_empty(observed),
    }
}

pub(super) fn is_state_empty(observed: &Observation) -> bool {
    observed.is_reliable() && observed.state.entry_count == 0 && observed.state.uncertain.is_empty()
}
