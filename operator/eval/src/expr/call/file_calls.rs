//! Tracks the calls of filesystem functions during an evaluation. The module `files` makes and reports those calls.
//!
//! The run records these calls during planning, so that the apply can detect a file that has changed since. A report
//! names the *outermost* call, which is the one written in the configuration. For example, if `templatefile` renders a
//! template that calls `file`, the report names `templatefile`.

use std::cell::Cell;

use ashlar_diag::Span;
use ashlar_funcs::{Builtin, Purity};

use super::effects::Effects;
use crate::scope::cache::files::FileCache;

/// The state of the filesystem calls in an evaluation. It is shared with the templates that the evaluation renders.
#[derive(Default)]
pub(crate) struct FileCalls {
    /// The number of calls whose result differed from that of an earlier call in the run or its plan.
    pub(crate) changed: Cell<usize>,
    /// Whether the current reads are *early*: their expression is skipped because of an unknown value, but its files
    /// are read now so that the apply can detect a change. See [`ashlar_funcs::FileCall::is_early`].
    pub(super) is_early: Cell<bool>,
    /// The outermost call in progress that can read files. See [`ashlar_funcs::FileCall::span`].
    pub(super) span: Cell<Option<Span>>,
    /// The file reads and impure calls so far, for deciding what can be cached.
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
