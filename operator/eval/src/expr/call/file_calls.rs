//! The state of an evaluation's calls of filesystem functions. `files` makes and reports those calls.

use std::cell::Cell;

use ashlar_diag::Span;
use ashlar_funcs::{Builtin, Purity};

use super::effects::Effects;
use crate::scope::cache::files::FileCache;

/// Shared by an evaluation and the templates that it renders.
#[derive(Default)]
pub(crate) struct FileCalls {
    /// The number of calls whose result had changed.
    pub(crate) changed: Cell<usize>,
    /// See [`ashlar_funcs::FileCall::is_early`].
    pub(super) is_early: Cell<bool>,
    /// See [`ashlar_funcs::FileCall::span`].
    pub(super) span: Cell<Option<Span>>,
    pub(crate) effects: Effects,
    /// The cache for loops, if the scope has none.
    pub(super) cache: FileCache,
}

impl FileCalls {
    /// Starts a call, and returns whether it is the outermost one that can read files.
    pub(crate) fn enter(&self, builtin: &Builtin, span: Span) -> bool {
        let reads_files = builtin.purity == Purity::Files || builtin.name == "templatestring";
        let is_outermost = reads_files && self.span.get().is_none();
        if is_outermost {
            self.span.set(Some(span));
        }
        is_outermost
    }

    /// Ends a call, given the result of [`Self::enter`].
    pub(crate) fn leave(&self, is_outermost: bool) {
        if is_outermost {
            self.span.set(None);
        }
    }
}
