//! The setup, the status and the state after a step, from which the generator chooses the next event. Pure.

use super::history::{ReplicaContent, State, View};
use super::setup::Setup;

#[derive(Clone)]
pub(super) struct Situation {
    pub(super) setup: Setup,
    pub(super) view: View,
    pub(super) state: State,
    pub(super) has_uncertain_change: bool,
    /// The paused call is a creation.
    pub(super) is_creating: bool,
    /// An Operation has not ended.
    pub(super) has_operation: bool,
    /// A CLI has left a lock behind.
    pub(super) is_locked: bool,
}

impl Situation {
    pub(super) fn new() -> Self {
        Self {
            setup: Setup::new(),
            view: View::default(),
            state: State::new(),
            has_uncertain_change: false,
            is_creating: false,
            has_operation: false,
            is_locked: false,
        }
    }

    /// Whether the Workspace has a replica that contains another writer's state.
    pub(super) fn has_conflict(&self) -> bool {
        self.setup.spec.has_replica && self.view.replica.content == ReplicaContent::Foreign
    }
}
