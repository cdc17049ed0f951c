//! Tests that the queue bounds the number of runs, and that one namespace cannot block the others. The last test uses
//! seeded random sequences of arrivals, completions and cancellations.
//!
//! Each namespace is one letter, so `"aab"` stands for two runs of `a` and one of `b`. A *check* is a drift check. A
//! namespace below its fair share can *borrow* a slot beyond the limit. A check borrows only if the queue is *stalled*:
//! it has had no free slot for `STALL_MEASUREMENTS` measurements of CPU and memory.

use std::sync::Arc;

use futures::{FutureExt, future::BoxFuture};
use jiff::Timestamp;
use rand::{RngExt, SeedableRng, rngs::StdRng};

use super::{
    CheckPolicy, FairQueue, Permit,
    Priority::{self, Check, Normal},
    slots::{Headroom, STALL_MEASUREMENTS},
};

const BUSY: Headroom = Headroom {
    cpu: false,
    memory: false,
};

struct Simulation {
    queue: Arc<FairQueue>,
    waiting: Vec<BoxFuture<'static, Permit>>,
    running: Vec<Permit>,
}

impl Simulation {
    fn new(limit: usize, checks: CheckPolicy) -> Self {
        Self {
            queue: FairQueue::with_checks(limit, checks, None),
            waiting: Vec::new(),
            running: Vec::new(),
        }
    }

    fn arrive(&mut self, priority: Priority, namespace: char) {
        let queue = self.queue.clone();
        let admission = async move {
            queue
                .admit_as(priority, &namespace.to_string(), Timestamp::MAX)
                .await
        };
        self.waiting.push(admission.boxed());
        self.poll();
    }

    fn poll(&mut self) {
        for mut admission in std::mem::take(&mut self.waiting) {
            match (&mut admission).now_or_never() {
                Some(permit) => self.running.push(permit),
                None => self.waiting.push(admission),
            }
        }
    }

    /// Reports the same measurement of free CPU and memory to the queue `times` times.
    fn measure(&mut self, headroom: Headroom, times: usize) {
        for _ in 0..times {
            self.queue.update(|state| state.slots.adapt(headroom));
        }
        self.poll();
    }

    /// Ends the runs of these namespaces, until none of them is active.
    fn finish(&mut self, namespaces: &str) {
        while let Some(index) = self
            .running
            .iter()
            .position(|run| namespaces.contains(&run.lane.namespace))
        {
            self.running.remove(index);
            self.poll();
        }
    }

    /// The namespace of each active run, in the order of admission.
    fn active(&self) -> String {
        self.running
            .iter()
            .map(|run| run.lane.namespace.as_str())
            .collect()
    }

    /// Simulates one random event: an arrival, a completion, a cancellation or some measurements.
    fn step(&mut self, random: &mut StdRng, namespaces: &[char]) {
        let namespace = namespaces[random.random_range(0..namespaces.len())];
        let index = random.random_range(0..12);
        match random.random_range(0..10) {
            0..3 => self.arrive(Normal, namespace),
            3..5 => self.arrive(Check, namespace),
            5..8 if index < self.running.len() => drop(self.running.remove(index)),
            8 if index < self.waiting.len() => drop(self.waiting.remove(index)),
            _ => self.measure(
                Headroom {
                    cpu: random.random(),
                    memory: random.random(),
                },
                index,
            ),
        }
        self.poll();
    }
}

#[test]
fn only_a_namespace_below_its_share_exceeds_the_limit() {
    for (limit, arrivals, expected) in [
        (1, "aab", "a"),
        (2, "aaabbc", "aab"),
        (4, "aaaaa", "aaaa"),
        (4, "abcde", "abcd"),
        (4, "aabbab", "aabb"),
        (4, "aaaaabbccdde", "aaaabcd"),
        (8, "aaaaaaaaabbbccdde", "aaaaaaaabbcd"),
    ] {
        let mut simulation = Simulation::new(limit, CheckPolicy::default());
        arrivals.chars().for_each(|name| simulation.arrive(Normal, name));
        assert_eq!(simulation.active(), expected, "{limit} {arrivals}");
    }
}

#[test]
fn a_check_borrows_only_while_the_queue_is_stalled() {
    let mut simulation = Simulation::new(2, CheckPolicy::default());
    for _ in 0..2 {
        "aab".chars().for_each(|name| simulation.arrive(Check, name));
        simulation.measure(BUSY, STALL_MEASUREMENTS - 1);
        assert_eq!(simulation.active(), "aa");
        simulation.measure(BUSY, 1);
        assert_eq!(simulation.active(), "aab");
        simulation.finish("ab");
    }
}

#[test]
fn throttled_checks_borrow_one_slot_for_each_stall() {
    let mut simulation = Simulation::new(8, CheckPolicy::default());
    simulation.arrive(Normal, 'n');
    simulation.measure(BUSY, 1);
    "abcd".chars().for_each(|name| simulation.arrive(Check, name));
    simulation.measure(BUSY, 2 * STALL_MEASUREMENTS - 1);
    assert_eq!(simulation.active(), "nab");
    simulation.finish("b");
    simulation.measure(BUSY, STALL_MEASUREMENTS - 1);
    assert_eq!(simulation.active(), "na");
    simulation.measure(BUSY, 1);
    assert_eq!(simulation.active(), "nac");
}

#[test]
fn runs_are_bounded_and_hanging_namespaces_do_not_stall_the_others() {
    let first: u64 = std::env::var("ASHLAR_TEST_SEED").map_or(0, |seed| seed.parse().unwrap());
    for seed in (first..).take(100) {
        let random = &mut StdRng::seed_from_u64(seed);
        let limit: usize = random.random_range(1..=10);
        let extra_slots = [0, 2, 12][random.random_range(0..3)];
        let checks = CheckPolicy {
            extra_slots,
            shares_providers: random.random(),
        };
        let mut simulation = Simulation::new(limit, checks);
        let (hanging, healthy) = (&"abc"[..(limit - 1).min(3)], "uvwxyz");
        let namespaces = Vec::from_iter(hanging.chars().chain(healthy.chars()));
        // Namespaces join one after another, so that the first ones can take every slot.
        for count in 1..=namespaces.len() {
            let bound = if count == 1 {
                limit
            } else {
                limit + (limit - 1).min(4)
            };
            for _ in 0..random.random_range(0..60) {
                simulation.step(random, &namespaces[..count]);
                let normal = simulation
                    .running
                    .iter()
                    .filter(|run| run.lane.priority == Normal);
                assert!(normal.count() <= bound, "seed {seed}");
                assert!(simulation.running.len() <= bound + extra_slots, "seed {seed}");
            }
        }
        for priority in [Normal, Check] {
            simulation.finish(healthy);
            simulation.arrive(priority, 'n');
            if priority == Check {
                // Each check that is ahead in the queue can restart the count towards a stall, so simulate one stall
                // for each waiting run.
                for _ in 0..simulation.waiting.len() {
                    simulation.measure(BUSY, STALL_MEASUREMENTS);
                    simulation.finish(healthy);
                }
            }
            let active = simulation.active();
            assert!(
                active.contains('n'),
                "seed {seed}: {priority:?} waits for {active}"
            );
            simulation.finish("n");
        }
        simulation.finish(&format!("{hanging}{healthy}"));
        assert!(simulation.queue.state.lock().lanes.is_empty(), "seed {seed}");
        (0..=limit).for_each(|_| simulation.arrive(Normal, 'a'));
        assert_eq!(simulation.running.len(), limit, "seed {seed}");
    }
}
