//! Decides, without I/O, which namespaces may exceed the limit of a full queue.
//!
//! One namespace can take every slot, and a run that hangs does not return its slot. A namespace that is below its fair
//! share therefore borrows from a small reserve. No regular slot is filled until the total is below the limit again.
//!
//! For example, the limit is 4 and namespace A has 4 runs, so the reserve has 3 slots. Namespace B borrows one for its
//! first run. Its second run must wait, because the 2 remaining slots are left to namespaces without a run.

use std::collections::BTreeMap;

/// Enough for a fourth namespace to start while three others hang.
const MAX_RESERVE: usize = 4;

/// The occupancy of a full queue, from which the reserve's decisions follow.
pub(super) struct Reserve<'a> {
    pub(super) limit: usize,
    /// The number of runs that count against the limit.
    pub(super) used: usize,
    /// The number of runs of each namespace.
    pub(super) held: BTreeMap<&'a str, usize>,
}

impl Reserve<'_> {
    /// Whether one more run of this namespace may exceed the limit.
    pub(super) fn admits(&self, namespace: &str) -> bool {
        let own = self.held.get(namespace).copied().unwrap_or(0);

        // The reserve never doubles a limit, so a limit of one still serializes all runs.
        let size = self.limit.saturating_sub(1).min(MAX_RESERVE);
        let free = size.saturating_sub(self.used.saturating_sub(self.limit));

        // The namespace is below its fair share if a slot would be free, had no namespace more runs than this one is
        // about to have.
        let used_if_fair: usize = self.held.values().map(|held| (own + 1).min(*held)).sum();
        // A borrower can hang too, so each run that the namespace already has requires two more free slots of the
        // reserve. That leaves the last slots to namespaces without a run.
        used_if_fair < self.limit && own * 2 < free
    }
}
