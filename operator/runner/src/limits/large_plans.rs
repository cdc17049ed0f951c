//! Limits the number of concurrent large plans and applies in one process.
//!
//! The evaluation limits ensure that one run fits into the container's memory, but several large runs may not. A run
//! therefore needs a [`LargePlanPermit`] once it is large. It receives one immediately if no other run has one, and
//! otherwise when the container has enough free memory.
//!
//! A plan with low priority can be made *preemptible*. It is then cancelled when another plan has to wait.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use ashlar_port::StopFlag;
use ashlar_provider::container_memory_percent;
use parking_lot::Mutex;

const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The time that an admitted run is given to allocate its memory. Until then, the container's memory usage may not
/// include that run, so no further large run is admitted while others are active.
const GROWTH_PERIOD: Duration = Duration::from_secs(20);
/// How long a plan waits for a permit. The wait is short, because the plan occupies a concurrency slot meanwhile, and its
/// blocked thread cannot notice the run's timeout.
const MAX_WAIT: Duration = Duration::from_secs(30);
/// The memory usage, as a percentage of the container's limit, at which further large plans must wait.
const BUSY_PERCENT: u64 = 33;

/// The large plans and applies of this process.
#[derive(Debug, Default)]
pub(crate) struct LargePlans {
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    /// The number of permits that exist.
    active: usize,
    last_admitted: Option<Instant>,
    /// The plans that are stopped when another plan has to wait.
    preemptible: Vec<StopFlag>,
}

/// The permission for one large plan or apply to run. Dropping it lets the next one start.
#[must_use]
pub struct LargePlanPermit {
    plans: Arc<LargePlans>,
}

/// A guard that makes a plan preemptible. While it exists, the plan is cancelled if another large plan has to wait.
#[must_use]
pub struct Preemptible {
    plans: Arc<LargePlans>,
    stop: StopFlag,
}

impl Drop for Preemptible {
    fn drop(&mut self) {
        let mut state = self.plans.state.lock();
        state.preemptible.retain(|stop| !stop.is_same(&self.stop));
    }
}

impl LargePlans {
    pub(crate) fn preemptible(self: &Arc<Self>, stop: &StopFlag) -> Preemptible {
        self.state.lock().preemptible.push(stop.clone());
        Preemptible {
            plans: self.clone(),
            stop: stop.clone(),
        }
    }

    /// Blocks the thread until the plan may continue, and returns its permit. A cancelled plan receives one immediately, so
    /// that it can end. Returns `None` after [`MAX_WAIT`].
    pub(crate) fn admit(self: &Arc<Self>, stop: &StopFlag) -> Option<LargePlanPermit> {
        let deadline = Instant::now() + MAX_WAIT;
        while Instant::now() < deadline {
            let mut state = self.state.lock();
            if stop.is_set() || state.admits(container_memory_percent(), Instant::now()) {
                return Some(self.permit(&mut state));
            }

            // Only a plan that is not preemptible itself stops the preemptible ones.
            let is_preemptible = state.preemptible.iter().any(|other| other.is_same(stop));
            if !is_preemptible {
                state.preemptible.iter().for_each(StopFlag::set);
            }

            drop(state);
            std::thread::sleep(POLL_INTERVAL);
        }
        None
    }

    /// Waits, without a time limit, until a large apply may start. The apply holds no lock or concurrency slot yet, so a long
    /// wait is harmless, and no preemptible plan is cancelled for it.
    pub(crate) async fn admit_apply(self: &Arc<Self>, used_percent: fn() -> Option<u64>) -> LargePlanPermit {
        loop {
            {
                let mut state = self.state.lock();
                if state.admits(used_percent(), Instant::now()) {
                    return self.permit(&mut state);
                }
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    fn permit(self: &Arc<Self>, state: &mut State) -> LargePlanPermit {
        state.active += 1;
        state.last_admitted = Some(Instant::now());
        LargePlanPermit { plans: self.clone() }
    }
}

impl State {
    /// Whether another large run may start. `used_percent` is `None` if the container has no known memory limit.
    fn admits(&self, used_percent: Option<u64>, now: Instant) -> bool {
        let has_grown = self.last_admitted.is_none_or(|time| now >= time + GROWTH_PERIOD);
        self.active == 0 || used_percent.is_none_or(|used| has_grown && used < BUSY_PERCENT)
    }
}

impl Drop for LargePlanPermit {
    fn drop(&mut self) {
        self.plans.state.lock().active -= 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_plan_waits_unless_the_first_has_left_memory_free() {
        let now = Instant::now();
        let busy = State {
            active: 1,
            last_admitted: Some(now),
            ..State::default()
        };
        assert!(State::default().admits(Some(90), now));
        assert!(busy.admits(None, now));
        assert!(!busy.admits(Some(10), now));
        assert!(!busy.admits(Some(50), now + GROWTH_PERIOD));
        assert!(busy.admits(Some(10), now + GROWTH_PERIOD));
    }

    #[tokio::test]
    async fn large_applies_take_turns_without_stopping_previews() {
        let (plans, preview) = (Arc::new(LargePlans::default()), StopFlag::new());
        let _preemptible = plans.preemptible(&preview);
        let first = plans.admit_apply(|| Some(90)).await;
        let mut second = std::pin::pin!(plans.admit_apply(|| Some(90)));
        assert!(
            tokio::time::timeout(2 * POLL_INTERVAL, &mut second)
                .await
                .is_err()
        );
        drop(first);
        let _second = second.await;
        assert_eq!(plans.state.lock().active, 1);
        assert!(!preview.is_set());
    }
}
