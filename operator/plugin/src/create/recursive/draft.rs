//! A future Workspace of `create --recursive`.

use crate::create::{note::Note, stack::Stack};

/// A stack whose name and state have not yet been compared with those of the others.
pub(super) struct Draft {
    pub(super) name: String,
    /// The directory of the root module or unit.
    pub(super) directory: String,
    /// The name of the environment, as its files spell it.
    pub(super) spelling: Option<String>,
    pub(super) stack: Stack,
    pub(super) notes: Vec<Note>,
}
