//! Limits concurrent runs, and shares the slots fairly between namespaces.

use std::{
    collections::{BTreeMap, VecDeque},
    sync::{Arc, Mutex, PoisonError},
};

use tokio::sync::oneshot;

use crate::telemetry::queue::QueueMetrics;

pub(crate) struct FairQueue {
    state: Mutex<State>,
    metrics: Option<QueueMetrics>,
}

#[derive(Default)]
struct State {
    free: usize,
    /// The number of admissions so far.
    turn: u64,
    namespaces: BTreeMap<String, Share>,
}

#[derive(Default)]
struct Share {
    running: usize,
    last_turn: u64,
    waiting: VecDeque<oneshot::Sender<Permit>>,
}

/// A slot, which is released when this is dropped.
pub(crate) struct Permit {
    queue: Option<Arc<FairQueue>>,
    namespace: String,
}

impl FairQueue {
    pub(crate) fn new(slots: usize) -> Arc<Self> {
        Self::with_metrics(slots, None)
    }

    pub(crate) fn with_metrics(slots: usize, metrics: Option<QueueMetrics>) -> Arc<Self> {
        let state = Mutex::new(State {
            free: slots,
            ..State::default()
        });
        Arc::new(Self { state, metrics })
    }

    /// Waits for a slot. Dropping the future gives up the place in the queue.
    pub(crate) async fn admit(self: &Arc<Self>, namespace: &str) -> Permit {
        let _waiting = self.metrics.as_ref().map(QueueMetrics::enter);
        let (sender, receiver) = oneshot::channel();
        self.update(|state| {
            state
                .namespaces
                .entry(namespace.to_owned())
                .or_default()
                .waiting
                .push_back(sender)
        });
        match receiver.await {
            Ok(permit) => permit,
            // The queue drops a sender only if its receiver is gone.
            Err(_) => std::future::pending().await,
        }
    }

    /// Changes the state, then gives each free slot to the waiting namespace with the fewest runs and the oldest turn.
    fn update(self: &Arc<Self>, change: impl FnOnce(&mut State)) {
        let state = &mut *self.state.lock().unwrap_or_else(PoisonError::into_inner);
        change(state);
        while state.free > 0 {
            let waiting = state
                .namespaces
                .iter_mut()
                .filter(|(_, share)| !share.waiting.is_empty());
            let Some((namespace, share)) = waiting.min_by_key(|(_, share)| (share.running, share.last_turn))
            else {
                break;
            };
            let permit = Permit {
                queue: Some(self.clone()),
                namespace: namespace.clone(),
            };
            match share.waiting.pop_front().map(|waiter| waiter.send(permit)) {
                Some(Ok(())) => {
                    (state.free, state.turn) = (state.free - 1, state.turn + 1);
                    (share.running, share.last_turn) = (share.running + 1, state.turn);
                }
                // The waiter was cancelled. Its permit was never counted, so dropping it must not release a slot.
                Some(Err(mut unused)) => unused.queue = None,
                None => {}
            }
        }
        state
            .namespaces
            .retain(|_, share| share.running > 0 || !share.waiting.is_empty());
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        let Some(queue) = self.queue.take() else { return };
        queue.update(|state| {
            state.free += 1;
            if let Some(share) = state.namespaces.get_mut(&self.namespace) {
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
    fn order(slots: usize, runs: &str) -> String {
        let queue = FairQueue::new(slots);
        let names = Vec::from_iter(runs.chars().map(String::from));
        let (mut waiting, mut running) = (Vec::new(), VecDeque::new());
        for name in &names {
            let mut admission = queue.admit(name).boxed();
            match (&mut admission).now_or_never() {
                Some(permit) => running.push_back(permit),
                None => waiting.push(admission),
            }
        }
        let mut order = String::new();
        while let Some(permit) = running.pop_front() {
            order += &permit.namespace;
            drop(permit);
            if !waiting.is_empty() {
                let (permit, _, rest) = select_all(waiting).now_or_never().unwrap();
                running.push_back(permit);
                waiting = rest;
            }
        }
        order
    }

    #[test]
    fn a_busy_namespace_does_not_delay_the_others() {
        assert_eq!(order(1, "aaaabbc"), "abcabaa");
        assert_eq!(order(2, "aaaaabb"), "aababaa");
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
