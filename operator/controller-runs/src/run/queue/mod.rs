//! Limits concurrent runs, admits periodic checks last, and shares the slots fairly between namespaces.
//!
//! A *slot* is the permission to execute one run. Runs wait in *lanes*, one for each priority and namespace, and a free
//! slot goes to the lane with the fewest active runs. A periodic check is a plan with low priority.
//!
//! Two rules admit runs beyond the limit:
//!
//! - Checks get additional slots while memory and CPU time are free. See the modules `slots` and `cpu`.
//! - If all slots are taken, a namespace that has less than its fair share of them borrows a slot from a bounded
//!   reserve. See the module `reserve`.

mod cpu;
#[cfg(test)]
mod properties;
mod reserve;
mod slots;

use std::{
    collections::{BTreeMap, VecDeque},
    sync::Arc,
    time::Duration,
};

use ashlar_controller_telemetry::queue::QueueMetrics;
use ashlar_provider::{WarmPool, has_spare_memory};
use jiff::Timestamp;
use parking_lot::Mutex;
use tokio::sync::oneshot;

pub(crate) use self::slots::Priority;
use self::{
    cpu::CpuSample,
    slots::{Headroom, Slots},
};

const MEASUREMENT_INTERVAL: Duration = Duration::from_millis(200);
/// How many checks of one namespace are admitted in a row if checks share provider processes. If namespaces took turns
/// after every check, a long queue would need the shared processes of all of them at once.
const SHARED_CHECKS_PER_TURN: usize = 32;
/// Once in this many admissions, checks take precedence, so that a stream of other plans cannot stop drift detection.
const CHECK_TURN_PERIOD: u64 = 8;

pub struct FairQueue {
    state: Mutex<State>,
    metrics: Option<QueueMetrics>,
}

/// How a queue admits periodic checks.
#[derive(Clone, Copy, Default)]
pub struct CheckPolicy {
    /// The maximum number of additional slots, which [`FairQueue::adapt`] opens.
    pub extra_slots: usize,
    pub shares_providers: bool,
}

/// Identifies the runs that wait in one line.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Lane {
    priority: Priority,
    namespace: String,
}

/// The checks of one lane that are admitted one after another, because they share provider processes.
struct Batch {
    lane: Lane,
    /// How many more checks may follow.
    remaining: usize,
}

#[derive(Default)]
struct State {
    slots: Slots,
    checks: CheckPolicy,
    /// The number of admissions so far.
    turn: u64,
    batch: Option<Batch>,
    lanes: BTreeMap<Lane, Share>,
}

/// The active and waiting runs of a lane.
#[derive(Default)]
struct Share {
    running: usize,
    /// The value of [`State::turn`] at the lane's latest admission.
    last_turn: u64,
    /// Ordered by when each run was due.
    waiting: VecDeque<(Timestamp, oneshot::Sender<Permit>)>,
}

/// A slot, which is released when this is dropped.
pub struct Permit {
    queue: Option<Arc<FairQueue>>,
    lane: Lane,
}

impl FairQueue {
    pub fn new(slots: usize) -> Arc<Self> {
        Self::with_metrics(slots, None)
    }

    pub fn with_metrics(slots: usize, metrics: Option<QueueMetrics>) -> Arc<Self> {
        Self::with_checks(slots, CheckPolicy::default(), metrics)
    }

    pub fn with_checks(slots: usize, checks: CheckPolicy, metrics: Option<QueueMetrics>) -> Arc<Self> {
        let state = Mutex::new(State {
            slots: Slots::new(slots, checks.extra_slots),
            checks,
            ..State::default()
        });
        Arc::new(Self { state, metrics })
    }

    /// Waits for a slot. Dropping the future gives up the place in the queue.
    pub async fn admit(self: &Arc<Self>, namespace: &str) -> Permit {
        self.admit_as(Priority::Normal, namespace, Timestamp::MAX).await
    }

    /// Like [`Self::admit`], with a priority. Within a lane, the run with the earliest `due` comes first, so a check that
    /// gave way to another run regains its place.
    pub(crate) async fn admit_as(
        self: &Arc<Self>,
        priority: Priority,
        namespace: &str,
        due: Timestamp,
    ) -> Permit {
        let _waiting = self.metrics.as_ref().map(QueueMetrics::enter);
        let (sender, receiver) = oneshot::channel();
        self.update(|state| {
            // Among lanes with equally many runs, the one with the oldest `last_turn` goes first. An empty lane is
            // removed, so with a `last_turn` of zero, a lane that repeatedly empties and returns would starve the
            // others. A new lane therefore starts as if it had its turn just before the latest admission.
            let new = Share {
                last_turn: state.turn.saturating_sub(1),
                ..Share::default()
            };
            let lane = Lane {
                priority,
                namespace: namespace.to_owned(),
            };
            let share = state.lanes.entry(lane).or_insert(new);
            let index = share.waiting.partition_point(|(other, _)| *other <= due);
            share.waiting.insert(index, (due, sender));
        });

        match receiver.await {
            Ok(permit) => permit,
            // The queue drops a sender only if its receiver is gone.
            Err(_) => std::future::pending().await,
        }
    }

    /// Adjusts the slots for checks to the free CPU time and memory, while checks are waiting. Never returns.
    pub async fn adapt(self: Arc<Self>, pool: Option<Arc<WarmPool>>) {
        let mut earlier = CpuSample::read();
        loop {
            tokio::time::sleep(MEASUREMENT_INTERVAL).await;
            if self.state.lock().waiting(Priority::Check).next().is_none() {
                self.state.lock().slots.close_unused();
                continue;
            }

            let sample = CpuSample::read();
            let idle_memory = pool.as_ref().map_or(0, |pool| pool.metrics().idle_memory());
            let headroom = Headroom {
                cpu: sample.has_spare_time(earlier),
                memory: has_spare_memory(idle_memory),
            };
            earlier = sample;
            self.update(|state| state.slots.adapt(headroom));
        }
    }

    /// Completes once a whole `period` has passed without an admission.
    pub async fn stalled(&self, period: Duration) {
        loop {
            let earlier = self.state.lock().turn;
            tokio::time::sleep(period).await;
            if self.state.lock().turn == earlier {
                return;
            }
        }
    }

    /// Changes the state, then fills the free slots.
    fn update(self: &Arc<Self>, change: impl FnOnce(&mut State)) {
        let state = &mut *self.state.lock();
        change(state);

        while let Some(lane) = state.next_lane().cloned() {
            let share = state.lanes.entry(lane.clone()).or_default();
            let permit = Permit {
                queue: Some(self.clone()),
                lane: lane.clone(),
            };
            match share.waiting.pop_front().map(|(_, waiter)| waiter.send(permit)) {
                Some(Ok(())) => {
                    state.turn += 1;
                    share.running += 1;
                    share.last_turn = state.turn;
                    state.record_admission(lane);
                }
                // The waiter was cancelled. Its permit was never counted, so dropping it must not release a slot.
                Some(Err(mut unused)) => unused.queue = None,
                None => {}
            }
        }

        state
            .lanes
            .retain(|_, share| share.running > 0 || !share.waiting.is_empty());
    }
}

impl State {
    fn waiting(&self, priority: Priority) -> impl Iterator<Item = (&Lane, &Share)> {
        let lanes = self.lanes.iter();
        lanes.filter(move |(lane, share)| lane.priority == priority && !share.waiting.is_empty())
    }

    /// The lane whose first run is admitted next. A lane borrows from the reserve only if no lane can use a free slot.
    fn next_lane(&self) -> Option<&Lane> {
        let mut priorities = [Priority::Normal, Priority::Check];
        if (self.turn + 1).is_multiple_of(CHECK_TURN_PERIOD) {
            priorities.reverse();
        }

        priorities
            .into_iter()
            .filter(|priority| self.slots.has_room(*priority))
            .find_map(|priority| self.first_of(self.waiting(priority)))
            .or_else(|| {
                priorities
                    .into_iter()
                    .find_map(|priority| self.borrower(priority))
            })
    }

    /// The first of the waiting lanes that may borrow a slot from the reserve.
    fn borrower(&self, priority: Priority) -> Option<&Lane> {
        let runs = self
            .lanes
            .iter()
            .map(|(lane, share)| (lane.priority, lane.namespace.as_str(), share.running));
        let reserve = self.slots.reserve(priority, runs)?;
        self.first_of(
            self.waiting(priority)
                .filter(|(lane, _)| reserve.admits(&lane.namespace)),
        )
    }

    /// The lane among `lanes` that is admitted first. A lane with an unfinished batch wins. Otherwise, the lane with
    /// the fewest active runs wins, and a tie goes to the lane with the oldest `last_turn`.
    fn first_of<'a>(&self, lanes: impl Iterator<Item = (&'a Lane, &'a Share)>) -> Option<&'a Lane> {
        let (lane, _) = lanes.min_by_key(|(lane, share)| {
            let is_batch = self.open_batch(lane).is_some();
            (!is_batch, share.running, share.last_turn)
        })?;
        Some(lane)
    }

    /// The current batch, if it belongs to `lane` and admits more checks.
    fn open_batch(&self, lane: &Lane) -> Option<&Batch> {
        self.batch
            .as_ref()
            .filter(|batch| batch.lane == *lane && batch.remaining > 0)
    }

    fn record_admission(&mut self, lane: Lane) {
        self.slots.occupy(lane.priority);
        if lane.priority == Priority::Check && self.checks.shares_providers {
            let allowed = self
                .open_batch(&lane)
                .map_or(SHARED_CHECKS_PER_TURN, |batch| batch.remaining);
            self.batch = Some(Batch {
                lane,
                remaining: allowed - 1,
            });
        }
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        let Some(queue) = self.queue.take() else { return };
        queue.update(|state| {
            state.slots.release(self.lane.priority);
            if let Some(share) = state.lanes.get_mut(&self.lane) {
                share.running -= 1;
            }
        });
    }
}

#[cfg(test)]
mod tests {
    use futures::{FutureExt, future::select_all};

    use super::*;

    /// Queues one run per letter, which names its namespace, and returns the order of admission. The oldest run ends first.
    /// A capital letter is a check.
    fn order(queue: Arc<FairQueue>, runs: &str) -> String {
        let names = Vec::from_iter(runs.chars().map(String::from));
        let (mut waiting, mut running) = (Vec::new(), VecDeque::new());
        for name in &names {
            let priority = if *name == name.to_uppercase() {
                Priority::Check
            } else {
                Priority::Normal
            };
            let mut admission = queue.admit_as(priority, name, Timestamp::MAX).boxed();
            match (&mut admission).now_or_never() {
                Some(permit) => running.push_back(permit),
                None => waiting.push(admission),
            }
        }
        let mut order = String::new();
        while let Some(permit) = running.pop_front() {
            order += &permit.lane.namespace;
            drop(permit);
            if !waiting.is_empty() {
                let (permit, _, rest) = select_all(waiting).now_or_never().unwrap();
                running.push_back(permit);
                waiting = rest;
            }
        }
        order
    }

    #[tokio::test(start_paused = true)]
    async fn a_queue_stalls_only_while_it_admits_nothing() {
        let (queue, period) = (FairQueue::new(1), Duration::from_secs(60));
        let start = tokio::time::Instant::now();
        let short_runs = async {
            for _ in 0..3 {
                tokio::time::sleep(Duration::from_secs(50)).await;
                drop(queue.admit("a").await);
            }
        };
        tokio::join!(queue.stalled(period), short_runs);
        assert_eq!(start.elapsed(), 4 * period);
    }

    #[test]
    fn a_busy_namespace_does_not_delay_the_others() {
        assert_eq!(order(FairQueue::new(1), "aaaabbc"), "abcabaa");
    }

    #[test]
    fn checks_come_last_but_are_not_starved() {
        assert_eq!(order(FairQueue::new(1), "AAABab"), "AabBAA");
        assert_eq!(order(FairQueue::new(1), "aBaaaaaaaa"), "aaaaaaaBaa");
    }

    #[test]
    fn namespaces_take_longer_turns_if_their_checks_share_providers() {
        let checks = CheckPolicy {
            extra_slots: 0,
            shares_providers: true,
        };
        let runs = "A".repeat(34) + "BBa";
        let expected = format!("Aa{}BBAA", "A".repeat(31));
        assert_eq!(order(FairQueue::with_checks(1, checks, None), &runs), expected);
    }

    #[test]
    fn namespaces_that_return_do_not_overtake_a_waiting_one() {
        let queue = FairQueue::new(1);
        let wait = |namespace: &'static str| {
            let mut admission = queue.admit(namespace).boxed();
            assert!((&mut admission).now_or_never().is_none());
            admission
        };
        let mut running = queue.admit("a").now_or_never().unwrap();
        let mut waiting = vec![wait("b"), wait("c"), wait("z")];
        let mut order = String::new();
        for _ in 0..4 {
            let finished = ["a", "b", "c", "z"]
                .into_iter()
                .find(|name| *name == running.lane.namespace);
            drop(running);
            (running, _, waiting) = select_all(waiting).now_or_never().unwrap();
            order += &running.lane.namespace;
            waiting.push(wait(finished.unwrap()));
        }
        assert_eq!(order, "bcza");
    }

    #[test]
    fn a_cancelled_run_does_not_consume_a_slot() {
        let queue = FairQueue::new(1);
        let first = queue.admit("a").now_or_never().unwrap();
        assert!(queue.admit("b").now_or_never().is_none());
        let mut admitted_but_cancelled = queue.admit("c").boxed();
        assert!((&mut admitted_but_cancelled).now_or_never().is_none());
        drop((first, admitted_but_cancelled));
        assert!(queue.admit("d").now_or_never().is_some());
    }
}
