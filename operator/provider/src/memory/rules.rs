//! Decides, without I/O, whether a *start* proceeds, waits or fails. A start is a run's request to launch a provider
//! process, which needs memory in the container.
//!
//! A run keeps its processes while it waits to start another. Two runs could therefore wait forever for each other's
//! memory. To prevent that, the next start in the queue waits only while memory can still be freed: by an idle process
//! that is stopping, or by another run that is not waiting. Otherwise, the start proceeds even if it does not fit.
//!
//! `gate` builds a `Demand` each time that a start polls, and follows its `Decision`.

use std::collections::BTreeSet;

/// Identifies a run. Older runs have lower numbers.
pub(super) type RunId = u64;

/// A requested start and the state of the container. Sizes are in bytes.
pub(super) struct Demand {
    /// The run that requests the start.
    pub(super) run: RunId,
    /// The expected memory of the new process.
    pub(super) estimate: u64,
    /// Memory that is in use or reserved.
    pub(super) committed: u64,
    /// The container's memory limit.
    pub(super) limit: u64,
    /// Runs that have processes.
    pub(super) active: BTreeSet<RunId>,
    /// Runs that have a waiting start.
    pub(super) waiting: BTreeSet<RunId>,
    /// Runs whose namespace has less than its share of the memory: it has no process, while another namespace has
    /// several runs with processes. These runs get priority, because the other namespace may never free any memory.
    pub(super) below_share: BTreeSet<RunId>,
}

/// The circumstances of a start that may have to wait.
#[derive(Clone, Copy, Default)]
pub(super) struct WaitState {
    /// Whether idle processes are stopping.
    pub(super) is_reclaiming: bool,
    /// Whether the start has waited for the maximum time.
    pub(super) is_overdue: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Decision {
    Start,
    Wait,
    Fail,
}

impl Demand {
    /// Whether the start is next in the queue but does not fit.
    pub(super) fn needs_memory(&self) -> bool {
        self.is_next() && !self.fits()
    }

    pub(super) fn decide(&self, wait: WaitState) -> Decision {
        // Waiting helps only if memory can still be freed: by an idle process that is stopping, or by another run that
        // has processes and is not waiting itself.
        let mut others = self.active.iter().filter(|run| **run != self.run);
        let can_improve = wait.is_reclaiming || others.any(|run| !self.waiting.contains(run));

        if self.is_next() && (self.fits() || !can_improve) {
            Decision::Start
        } else if !wait.is_overdue {
            Decision::Wait
        } else if self.fits() || self.active.contains(&self.run) {
            // A run with processes may be in the middle of an apply, and frees memory only by finishing.
            Decision::Start
        } else {
            Decision::Fail
        }
    }

    /// Whether no waiting run ranks before this one. Runs that have processes come first, then the runs in `below_share`,
    /// and then older runs.
    fn is_next(&self) -> bool {
        let rank = |run: &RunId| (!self.active.contains(run), !self.below_share.contains(run), *run);
        self.waiting.iter().all(|other| rank(&self.run) <= rank(other))
    }

    /// Whether the new process leaves a margin of the limit free.
    fn fits(&self) -> bool {
        // A run that has no process yet must leave a larger margin, because the active runs may need further processes.
        // A run in `below_share` is exempt from that.
        let is_additional = !self.active.is_empty() && !self.active.contains(&self.run);
        let may_borrow = self.below_share.contains(&self.run);
        let margin = if is_additional && !may_borrow {
            self.limit / 4
        } else {
            self.limit / 10
        };
        self.committed + self.estimate + margin <= self.limit
    }
}

#[cfg(test)]
mod tests {
    use super::{Decision::*, *};

    /// Run 5 requests 100 of 1000 bytes.
    fn demand(committed: u64, active: &[RunId], waiting: &[RunId]) -> Demand {
        Demand {
            run: 5,
            estimate: 100,
            committed,
            limit: 1000,
            active: active.iter().copied().collect(),
            waiting: waiting.iter().copied().collect(),
            below_share: BTreeSet::new(),
        }
    }

    fn check(committed: u64, active: &[RunId], waiting: &[RunId], in_time: Decision, overdue: Decision) {
        let demand = demand(committed, active, waiting);
        let late = WaitState {
            is_overdue: true,
            ..WaitState::default()
        };
        assert_eq!(demand.decide(WaitState::default()), in_time);
        assert_eq!(demand.decide(late), overdue);
    }

    #[test]
    fn additional_runs_leave_a_larger_margin() {
        check(650, &[1], &[], Start, Start);
        check(651, &[1], &[], Wait, Fail);
        check(800, &[1, 5], &[], Start, Start);
        check(801, &[1, 5], &[], Wait, Start);
    }

    #[test]
    fn active_runs_come_first_and_then_older_runs() {
        check(0, &[1], &[4, 5], Wait, Start);
        check(0, &[1], &[5, 6], Start, Start);
        check(0, &[6], &[5, 6], Wait, Start);
        check(0, &[5], &[4, 5], Start, Start);
    }

    #[test]
    fn one_run_proceeds_if_no_memory_can_be_freed() {
        check(1000, &[], &[], Start, Start);
        check(1000, &[5], &[5], Start, Start);
        check(1000, &[5, 6], &[5, 6], Start, Start);
        check(1000, &[4, 5], &[4, 5], Wait, Start);
        let reclaiming = WaitState {
            is_reclaiming: true,
            ..WaitState::default()
        };
        assert_eq!(demand(1000, &[], &[]).decide(reclaiming), Wait);
    }
}
