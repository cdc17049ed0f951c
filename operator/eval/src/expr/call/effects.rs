//! Records what an evaluation depends on apart from its references: the files that it reads, and the calls that can
//! return a different result each time.
//!
//! The effects form a log. Before an expression is evaluated, the cache of expression results notes the log's
//! *position*, which is the number of effects so far. The expression is *repeatable*, and can be cached, if the log has
//! only file reads from that position on.

use std::{
    cell::{Cell, RefCell},
    collections::BTreeSet,
    sync::Arc,
};

use crate::scope::cache::files::FileRead;

/// Limits the memory of the log. Expressions that read files more often are not cached.
const MAX_READS: usize = 1 << 16;

/// The log of effects. It stores only the reads since the last unrepeatable effect, because earlier ones are never
/// needed again.
#[derive(Default)]
pub(crate) struct Effects {
    reads: RefCell<Vec<FileRead>>,
    /// The position of the first of `reads`. An evaluation that started earlier is not repeatable.
    start: Cell<usize>,
}

impl Effects {
    /// The number of effects so far. Pass it to [`Self::is_repeatable_since`] and [`Self::reads_since`] later.
    pub(crate) fn position(&self) -> usize {
        self.start.get() + self.reads.borrow().len()
    }

    pub(crate) fn add_read(&self, read: FileRead) {
        if self.reads.borrow().len() == MAX_READS {
            self.add_unrepeatable();
        }
        self.reads.borrow_mut().push(read);
    }

    /// Prevents the expressions that are being evaluated from being cached.
    pub(crate) fn add_unrepeatable(&self) {
        // The unrepeatable effect takes one position itself, so `start` moves past every position noted so far.
        self.start.set(self.position() + 1);
        self.reads.borrow_mut().clear();
    }

    pub(crate) fn is_repeatable_since(&self, position: usize) -> bool {
        position >= self.start.get()
    }

    /// The distinct reads from `position` on, in their original order. [`Self::is_repeatable_since`] must be true.
    pub(crate) fn reads_since(&self, position: usize) -> Arc<[FileRead]> {
        let mut seen = BTreeSet::new();
        let reads = self.reads.borrow();
        let reads = reads.iter().skip(position.saturating_sub(self.start.get()));
        reads
            .filter(|read| seen.insert((Arc::as_ptr(&read.revision), read.marks, read.is_early)))
            .cloned()
            .collect()
    }
}
