//! Tracks one run's use of its [`EvaluationLimits`].
//!
//! The first failed check is final: every later check fails with the same error. A run therefore ends quickly, and
//! reports the limit even if `try` or a `check` block discards the diagnostic.

use std::{
    fmt,
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use ashlar_diag::{Diag, Span};

use crate::limits::{EvaluationLimits, cancellation_error, shortage_error};

/// The clock and the cancellation signal of a run.
pub trait RunMonitor: Send + Sync {
    /// The time since any fixed instant.
    fn now(&self) -> Duration;

    /// If the run is cancelled, how much evaluation time it may still use.
    fn cancellation_grace(&self) -> Option<Duration>;

    /// Is called once, when the run first needs more than an eighth of a size limit. It may block, and returns
    /// whether there is memory for the run.
    fn admit_large(&self) -> bool {
        true
    }
}

/// A check failed. [`Budget::error_at`] returns the diagnostic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Exhausted;

/// The limits of one run and the amounts used so far. The default has no clock and is never cancelled.
#[derive(Default)]
pub struct Budget {
    limits: EvaluationLimits,
    monitor: Option<Box<dyn RunMonitor>>,
    failed: AtomicBool,
    is_large: AtomicBool,
    usage: Mutex<Usage>,
}

#[derive(Default)]
struct Usage {
    instances: u64,
    planned_bytes: u64,
    /// Evaluation time, excluding the timers that are running.
    spent: Duration,
    /// The number of running timers, and when the outermost one started.
    timers: u32,
    started: Duration,
    /// The evaluation time at which a cancellation was first seen.
    cancelled_at: Option<Duration>,
    error: Option<Diag>,
}

/// Counts its lifetime as evaluation time. Nested timers count once.
pub struct Timer(Arc<Budget>);

impl Budget {
    /// An unused budget.
    pub fn new(limits: EvaluationLimits, monitor: impl RunMonitor + 'static) -> Self {
        Self {
            limits,
            monitor: Some(Box::new(monitor)),
            ..Self::default()
        }
    }

    /// An unused budget that has no time limit and is never cancelled.
    pub fn without_clock(limits: EvaluationLimits) -> Self {
        Self {
            limits,
            ..Self::default()
        }
    }

    /// The limits.
    pub fn limits(&self) -> &EvaluationLimits {
        &self.limits
    }

    /// Fails if an earlier check failed.
    pub fn check(&self) -> Result<(), Exhausted> {
        if self.failed.load(Ordering::Relaxed) {
            Err(Exhausted)
        } else {
            Ok(())
        }
    }

    /// Adds the instances of a block, before they are created.
    pub fn add_instances(&self, count: u64, block: &dyn fmt::Display) -> Result<(), Exhausted> {
        let total = add(&mut self.usage().instances, count);
        self.require(self.fits(total, self.limits.instances), || {
            self.limits.instances_error(&block.to_string(), count, total)
        })
    }

    /// Adds values that the plan or the state will contain, before they are copied or encoded.
    pub fn add_planned(&self, bytes: u64, block: &dyn fmt::Display) -> Result<(), Exhausted> {
        let total = add(&mut self.usage().planned_bytes, bytes);
        self.require(self.fits(total, self.limits.planned_bytes), || {
            self.limits.planned_error(&block.to_string(), total)
        })
    }

    /// Checks the total size of the strings and collections created so far.
    pub fn check_memory(&self, total: u64) -> Result<(), Exhausted> {
        self.require(self.fits(total, self.limits.memory_bytes), || {
            self.limits.memory_error(total)
        })
    }

    /// Checks the size and nesting of one value.
    pub fn check_value(&self, bytes: u64, depth: u32) -> Result<(), Exhausted> {
        self.require(depth <= self.limits.depth, || self.limits.depth_error(depth))?;
        self.require(bytes <= self.limits.value_bytes(), || {
            self.limits.value_error(bytes)
        })
    }

    /// Checks for cancellation, and that `expected` more evaluation time is within the limit.
    pub fn check_time(&self, expected: Duration) -> Result<(), Exhausted> {
        let mut usage = self.usage();
        let mut spent = usage.spent;
        if usage.timers > 0 {
            spent += self.now().saturating_sub(usage.started);
        }
        let grace = self
            .monitor
            .as_ref()
            .and_then(|monitor| monitor.cancellation_grace());
        let cancelled = grace.is_some_and(|grace| spent >= *usage.cancelled_at.get_or_insert(spent) + grace);
        drop(usage);
        self.require(!cancelled, cancellation_error)?;
        self.require(spent.saturating_add(expected) <= self.limits.time, || {
            self.limits.time_error()
        })
    }

    /// Starts counting evaluation time.
    pub fn start_timer(self: Arc<Self>) -> Timer {
        let mut usage = self.usage();
        if usage.timers == 0 {
            usage.started = self.now();
        }
        usage.timers += 1;
        drop(usage);
        Timer(self)
    }

    /// Runs `wait` without counting its duration as evaluation time.
    pub fn exclude<T>(&self, wait: impl FnOnce() -> T) -> T {
        let before = self.now();
        let result = wait();
        self.usage().started += self.now().saturating_sub(before);
        result
    }

    /// Resets the instances and planned values. A destroy plan walks the configuration more than once.
    pub fn start_walk(&self) {
        let mut usage = self.usage();
        (usage.instances, usage.planned_bytes) = (0, 0);
    }

    /// Resets the time and the error, so that a console can continue with the next expression.
    pub fn resume(&self) {
        let mut usage = self.usage();
        (usage.spent, usage.error) = (Duration::ZERO, None);
        self.failed.store(false, Ordering::Relaxed);
    }

    /// The error of the first failed check.
    pub fn error(&self) -> Option<Diag> {
        self.usage().error.clone()
    }

    /// Like [`Budget::error`]. The first caller's `span` becomes the position of the error.
    pub fn error_at(&self, span: Span) -> Option<Diag> {
        let mut usage = self.usage();
        let error = usage.error.as_mut()?;
        error.subject.get_or_insert(span);
        Some(error.clone())
    }

    /// Ends the run with an error that no expression may recover from.
    pub(crate) fn fail(&self, error: Diag) {
        self.usage().error.get_or_insert(error);
        self.failed.store(true, Ordering::Relaxed);
    }

    fn fits(&self, total: u64, limit: u64) -> bool {
        if (limit / 8 + 1..=limit).contains(&total)
            && !self.is_large.swap(true, Ordering::Relaxed)
            && let Some(monitor) = &self.monitor
        {
            let is_admitted = self.exclude(|| monitor.admit_large());
            return self.require(is_admitted, shortage_error).is_ok();
        }
        total <= limit
    }

    fn require(&self, within_limit: bool, error: impl FnOnce() -> Diag) -> Result<(), Exhausted> {
        if !within_limit {
            self.fail(error());
        }
        self.check()
    }

    fn now(&self) -> Duration {
        self.monitor
            .as_ref()
            .map_or(Duration::ZERO, |monitor| monitor.now())
    }

    fn usage(&self) -> MutexGuard<'_, Usage> {
        self.usage.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn add(total: &mut u64, amount: u64) -> u64 {
    *total = total.saturating_add(amount);
    *total
}

impl fmt::Debug for Budget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Budget")
            .field("limits", &self.limits)
            .finish_non_exhaustive()
    }
}

impl Timer {
    /// The budget that the time is charged to.
    pub fn budget(&self) -> &Budget {
        &self.0
    }
}

impl Drop for Timer {
    fn drop(&mut self) {
        let mut usage = self.0.usage();
        usage.timers -= 1;
        if usage.timers == 0 {
            let elapsed = self.0.now().saturating_sub(usage.started);
            usage.spent += elapsed;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::AtomicU64;

    use super::*;
    use crate::{is_cancellation, is_limit_error};

    struct FakeMonitor(Arc<AtomicU64>, Option<Duration>);

    impl RunMonitor for FakeMonitor {
        fn now(&self) -> Duration {
            Duration::from_secs(self.0.load(Ordering::Relaxed))
        }

        fn cancellation_grace(&self) -> Option<Duration> {
            self.1
        }
    }

    /// A budget, and a function that advances its clock by seconds.
    fn budget(grace: Option<Duration>) -> (Arc<Budget>, impl Fn(u64)) {
        let clock = Arc::<AtomicU64>::default();
        let budget = Budget::new(EvaluationLimits::default(), FakeMonitor(clock.clone(), grace));
        (Arc::new(budget), move |seconds| {
            clock.fetch_add(seconds, Ordering::Relaxed);
        })
    }

    #[test]
    fn only_time_in_evaluations_counts() {
        let (budget, advance) = budget(None);
        let nested = (budget.clone().start_timer(), budget.clone().start_timer());
        advance(20);
        drop(nested);
        advance(1000);
        let _timer = budget.clone().start_timer();
        advance(10);
        budget.exclude(|| advance(1000));
        assert_eq!(budget.check_time(Duration::ZERO), Ok(()));
        advance(1);
        assert_eq!(budget.check_time(Duration::ZERO), Err(Exhausted));
        assert!(is_limit_error(&budget.error().unwrap()));
    }

    #[test]
    fn cancellation_takes_effect_after_the_grace_period() {
        let (budget, advance) = budget(Some(Duration::from_secs(2)));
        let _timer = budget.clone().start_timer();
        advance(5);
        assert_eq!(budget.check_time(Duration::ZERO), Ok(()));
        advance(2);
        assert_eq!(budget.check_time(Duration::ZERO), Err(Exhausted));
        assert!(is_cancellation(&budget.error().unwrap()));
    }

    #[test]
    fn the_first_error_is_final() {
        let budget = Budget::default();
        assert_eq!(budget.add_instances(u64::MAX, &"a.b"), Err(Exhausted));
        assert_eq!(budget.check_memory(1), Err(Exhausted));
        assert_eq!(budget.check_memory(u64::MAX), Err(Exhausted));
        assert!(budget.error().unwrap().detail.starts_with("a.b adds"));
    }
}
