//! The state of an evaluation's calls of filesystem functions. `files` makes and reports those calls.
//!
//! The run records these calls during planning, so that the apply can detect a file that has changed since. A report
//! names the call in the configuration. If `templatefile` renders a template that calls `file`, that is the *outermost*
//! call, `templatefile`.

use std::cell::Cell;

use ashlar_diag::Span;
use ashlar_funcs::{Builtin, Purity};

use super::effects::Effects;
use crate::scope::cache::files::FileCache;

/// The state of the filesystem calls in an evaluation. The templates that it renders share it.
#[derive(Default)]
pub(crate) struct FileCalls {
    /// The number of calls whose result differed from that of an earlier call in the run or its plan.
    pub(crate) changed: Cell<usize>,
    /// Whether the current reads are *early*, that is, for an expression that an unknown value makes the evaluation
    /// skip. See [`ashlar_funcs::FileCall::is_early`].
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
