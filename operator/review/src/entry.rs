//! One entry of a plan's diff, which describes the change of one object.

use std::{iter, ops::Range};

use ashlar_api::ChangeCause;

use crate::{action::Action, address::split_module};

/// Starts the lines above an object's diff.
pub(crate) const HEADING: &str = "  # ";

/// The change of one object.
#[derive(Clone, Debug)]
pub struct Entry {
    /// The object's address, including the key of a deposed object.
    pub address: String,
    /// The action that is hardest to undo. See [`Self::actions`].
    pub action: Action,
    /// Why the change is planned. `None` for drift, for action invocations, and in a diff that an earlier release
    /// wrote.
    pub cause: Option<ChangeCause>,
    /// Whether the object is imported, whatever the action.
    pub is_import: bool,
    /// Whether the object gets another address, whatever the action.
    pub is_move: bool,
    /// The byte range of this entry in the text of its `ChangeList`.
    pub range: Range<usize>,
}

impl Entry {
    /// The module instance, which is empty for the root module.
    pub fn module(&self) -> &str {
        split_module(&self.address).0
    }

    /// Whether the address ends with the key of a deposed object.
    pub(crate) fn is_deposed(&self) -> bool {
        self.address.ends_with(')')
    }

    /// The action, followed by the import and the move that accompany it.
    pub fn actions(&self) -> impl Iterator<Item = Action> + use<> {
        let action = self.action;
        let others = [
            self.is_import.then_some(Action::Import),
            self.is_move.then_some(Action::Move),
        ];
        iter::once(action).chain(others.into_iter().flatten().filter(move |other| *other != action))
    }
}
