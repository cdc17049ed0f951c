//! Decides, without I/O, whether a queue has room for another run.
//!
//! A *slot* is the permission to execute one run. All runs can use the *regular* slots. A *check* here is a periodic
//! drift check. Checks mostly wait for a cloud API, so they get *additional* slots while CPU and memory are free.
//!
//! `FairQueue` asks [`Slots`] before each admission. While checks are waiting, it also passes a *measurement* of the
//! free CPU and memory to [`Slots::adapt`] several times a second. If no slot is free, a run may still *borrow* one
//! from the [`Reserve`], which lets a namespace start a run while the runs of other namespaces hang.

use std::collections::BTreeMap;

use super::reserve::Reserve;

/// Checks borrow from the reserve only after this many measurements without a free slot. They can wait, because no user
/// waits for them. Borrowing while the queue still moves would take a busy CPU from other runs. It would also split the
/// batches of checks that share providers.
pub(super) const STALL_MEASUREMENTS: usize = 25;
/// The number of additional slots that one measurement can open. A new run needs time to show its cost.
const GROWTH: usize = 2;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Priority {
    Normal,
    /// A periodic check, for which no user is waiting.
    Check,
}

/// Which resources have been available recently.
#[derive(Clone, Copy, Debug)]
pub(super) struct Headroom {
    pub(super) cpu: bool,
    pub(super) memory: bool,
}

#[derive(Debug, Default)]
pub(super) struct Slots {
    regular: usize,
    /// The maximum and the current number of additional slots for checks.
    max_extra: usize,
    extra: usize,
    is_cpu_busy: bool,
    normal_runs: usize,
    checks: usize,
    /// The number of measurements since a check last found a free slot. At `STALL_MEASUREMENTS`, checks may borrow.
    ///
    /// While checks are throttled (see `is_throttled`), the start or end of any check also resets the count. Otherwise
    /// it would stay above the threshold, and another check would borrow as soon as one had ended.
    stalled_for: usize,
}

impl Slots {
    pub(super) fn new(regular: usize, max_extra: usize) -> Self {
        Self {
            regular,
            max_extra,
            ..Self::default()
        }
    }

    pub(super) fn has_room(&self, priority: Priority) -> bool {
        match priority {
            Priority::Normal => self.used_regular() < self.regular,
            // Checks leave a busy CPU to other runs. One check may still run, because the other runs can take long.
            Priority::Check if self.is_throttled() && self.checks > 0 => false,
            Priority::Check => self.normal_runs + self.checks < self.regular + self.extra,
        }
    }

    /// Whether checks must leave a busy CPU to other runs.
    fn is_throttled(&self) -> bool {
        self.is_cpu_busy && self.normal_runs > 0
    }

    /// The number of regular slots in use. Checks count against the additional slots first, so that a normal run, such
    /// as the plan after an edit, does not wait for checks.
    fn used_regular(&self) -> usize {
        self.normal_runs + self.checks.saturating_sub(self.max_extra)
    }

    /// The reserve, if runs of this priority may borrow. `runs` counts the active runs by priority and namespace.
    pub(super) fn reserve<'a>(
        &self,
        priority: Priority,
        runs: impl Iterator<Item = (Priority, &'a str, usize)>,
    ) -> Option<Reserve<'a>> {
        if priority == Priority::Check && self.stalled_for < STALL_MEASUREMENTS {
            return None;
        }

        // `held` is the number of runs of each namespace. For a normal run, it includes checks only if there are so
        // many that they occupy regular slots.
        let checks_compete = priority == Priority::Check || self.checks > self.max_extra;
        let mut held = BTreeMap::new();
        for (kind, namespace, count) in runs {
            if count > 0 && (kind == Priority::Normal || checks_compete) {
                *held.entry(namespace).or_default() += count;
            }
        }
        Some(Reserve {
            limit: self.regular,
            used: self.used_regular(),
            held,
        })
    }

    pub(super) fn occupy(&mut self, priority: Priority) {
        if priority == Priority::Check && (self.has_room(priority) || self.is_throttled()) {
            self.stalled_for = 0;
        }
        *self.running(priority) += 1;
    }

    pub(super) fn release(&mut self, priority: Priority) {
        if priority == Priority::Check && self.is_throttled() {
            self.stalled_for = 0;
        }
        *self.running(priority) -= 1;
    }

    fn running(&mut self, priority: Priority) -> &mut usize {
        match priority {
            Priority::Normal => &mut self.normal_runs,
            Priority::Check => &mut self.checks,
        }
    }

    /// Removes the additional slots that are not in use. A later burst of checks then gets additional slots only after
    /// the free CPU and memory have been measured again.
    pub(super) fn close_unused(&mut self) {
        self.extra = self.extra.min(self.used_extra());
    }

    fn used_extra(&self) -> usize {
        (self.normal_runs + self.checks).saturating_sub(self.regular)
    }

    /// Takes a measurement into account: opens additional slots if there is headroom, and otherwise closes one.
    pub(super) fn adapt(&mut self, headroom: Headroom) {
        let used = self.used_extra();
        self.stalled_for += 1;
        self.is_cpu_busy = !headroom.cpu;
        self.extra = if headroom.cpu && headroom.memory {
            (used + GROWTH).min(self.max_extra)
        } else {
            used.min(self.extra).saturating_sub(1)
        };
    }
}

#[cfg(test)]
mod tests {
    use super::{Priority::*, *};

    const FREE: Headroom = Headroom {
        cpu: true,
        memory: true,
    };

    /// Admits as many runs as possible, and returns their number.
    fn fill(slots: &mut Slots, priority: Priority) -> usize {
        let mut count = 0;
        while slots.has_room(priority) {
            *slots.running(priority) += 1;
            count += 1;
        }
        count
    }

    #[test]
    fn checks_get_more_slots_only_while_cpu_and_memory_are_free() {
        let mut slots = Slots::new(4, 5);
        assert_eq!(fill(&mut slots, Check), 4);
        let short_of_memory = Headroom {
            memory: false,
            ..FREE
        };
        let short_of_cpu = Headroom { cpu: false, ..FREE };
        for (headroom, admitted) in [
            (short_of_memory, 0),
            (short_of_cpu, 0),
            (FREE, 2),
            (FREE, 2),
            (FREE, 1),
            (FREE, 0),
        ] {
            slots.adapt(headroom);
            assert_eq!(fill(&mut slots, Check), admitted);
        }
        slots.adapt(short_of_cpu);
        *slots.running(Check) -= 2;
        assert_eq!(fill(&mut slots, Check), 1);

        *slots.running(Check) = 0;
        slots.close_unused();
        assert_eq!(fill(&mut slots, Check), 4);
    }

    #[test]
    fn checks_delay_other_runs_only_without_additional_slots() {
        for (max_extra, admitted) in [(0, 0), (1, 1), (16, 4)] {
            let mut slots = Slots::new(4, max_extra);
            fill(&mut slots, Check);
            assert_eq!(fill(&mut slots, Normal), admitted);
        }
    }

    #[test]
    fn a_busy_cpu_is_left_to_other_runs() {
        let mut slots = Slots::new(4, 16);
        slots.adapt(Headroom { cpu: false, ..FREE });
        *slots.running(Normal) += 1;
        assert_eq!(fill(&mut slots, Check), 1);
        *slots.running(Normal) -= 1;
        assert_eq!(fill(&mut slots, Check), 3);
    }
}
