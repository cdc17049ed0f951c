//! Tracks one run's use of its [`EvaluationLimits`].
//!
//! Instances, planned values, memory, nesting and time are all charged to the run's [`Budget`]. Memory counts while it
//! is in use, caches included. An expression reserves memory before it allocates it, and code that copies a value into
//! another form must charge for the copy. [`memory`] describes how the budget finds and releases unused memory.
//!
//! The first failed check is final: every later check fails with the same error. A run therefore ends quickly, and
//! reports the limit even if `try` or a `check` block discards the diagnostic.

pub(crate) mod limits;
pub(crate) mod memory;

use std::{
    fmt,
    sync::{
        Arc, Weak,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use ashlar_diag::{Diag, Span};
use parking_lot::Mutex;

use self::limits::{EvaluationLimits, cancellation_error, shortage_error};
use self::memory::{Evictable, Memory, Reservations};

/// A run is *large* once it needs more than a size limit divided by this.
const LARGE_RUN_DIVISOR: u64 = 8;

/// The clock and the cancellation signal of a run.
pub trait RunMonitor: Send + Sync {
    /// The time since any fixed instant.
    fn now(&self) -> Duration;

    /// Returns the evaluation time that a canceled run may still use, or `None` if the run is not canceled.
    fn cancellation_grace(&self) -> Option<Duration>;

    /// Returns whether there is enough memory for a large run, and may block until there is. The budget calls this
    /// once, when the run first needs more than an eighth of a size limit.
    fn admit_large(&self) -> bool {
        true
    }
}

/// A check failed. [`Budget::error_at`] returns the diagnostic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Exhausted;

/// The limits of one run and the amounts used so far. The default has no clock and is never canceled.
#[derive(Default)]
pub struct Budget {
    limits: EvaluationLimits,
    monitor: Option<Box<dyn RunMonitor>>,
    /// Whether `usage` has an error. It is separate, so that a check does not need the lock.
    failed: AtomicBool,
    /// Whether the run has become large, so that [`RunMonitor::admit_large`] is called only once.
    is_large: AtomicBool,
    usage: Mutex<Usage>,
    memory: Memory,
}

#[derive(Default)]
struct Usage {
    instances: u64,
    planned_bytes: u64,
    /// Evaluation time, excluding the timers that are running.
    elapsed: Duration,
    /// The number of running timers.
    timers: u32,
    /// When the outermost running timer started.
    started: Duration,
    /// The evaluation time at which a cancellation was first seen.
    cancelled_at: Option<Duration>,
    error: Option<Diag>,
}

/// Counts its lifetime as evaluation time. Nested timers count once.
pub struct Timer(Arc<Budget>);

impl Budget {
    /// Creates an unused budget.
    pub fn new(limits: EvaluationLimits, monitor: impl RunMonitor + 'static) -> Self {
        Self {
            limits,
            monitor: Some(Box::new(monitor)),
            ..Self::default()
        }
    }

    /// Creates an unused budget that has no time limit and is never canceled.
    pub fn without_clock(limits: EvaluationLimits) -> Self {
        Self {
            limits,
            ..Self::default()
        }
    }

    /// The limits that this budget enforces.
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
        let total = add(&mut self.usage.lock().instances, count);
        self.require(self.fits(total, self.limits.instances), || {
            self.limits.instances_error(&block.to_string(), count, total)
        })
    }

    /// Adds values that the plan or the state will contain, before they are copied or encoded.
    pub fn add_planned(&self, bytes: u64, block: &dyn fmt::Display) -> Result<(), Exhausted> {
        let total = add(&mut self.usage.lock().planned_bytes, bytes);
        self.require(self.fits(total, self.limits.planned_bytes), || {
            self.limits.planned_error(&block.to_string(), total)
        })
    }

    /// Adds memory, before it is allocated. Memory that is then assigned to a value (see `reservations`) counts while
    /// that value is in use. Other memory counts until the run ends.
    pub fn reserve(&self, bytes: u64) -> Result<(), Exhausted> {
        self.check_memory(self.memory.reserve(bytes, self.limits.memory_bytes))
    }

    /// Starts collecting the memory that is reserved while a value is computed, so that it can be assigned to that
    /// value. Calls can be nested.
    #[inline]
    pub fn reservations(&self) -> Reservations<'_> {
        self.memory.reservations(self.limits.memory_bytes)
    }

    /// Lets the budget measure and empty a cache.
    pub fn add_cache(&self, cache: Weak<dyn Evictable>) {
        self.memory.add_cache(cache);
    }

    /// Adds to the [overhead](Evictable::overhead) of a cache. The next reservation enforces the limit.
    pub fn grow_cache(&self, bytes: u64) {
        self.memory.grow_cache(bytes);
    }

    /// Checks the total size of the strings and collections that are in use.
    pub fn check_memory(&self, total: u64) -> Result<(), Exhausted> {
        self.require(self.fits(total, self.limits.memory_bytes), || {
            self.limits.memory_error(total)
        })
    }

    /// Checks the size and nesting of one value.
    #[inline]
    pub fn check_value(&self, bytes: u64, depth: u32) -> Result<(), Exhausted> {
        self.require(depth <= self.limits.depth, || self.limits.depth_error(depth))?;
        self.require(bytes <= self.limits.value_bytes(), || {
            self.limits.value_error(bytes)
        })
    }

    /// Checks for cancellation, and that `expected` more evaluation time is within the limit.
    pub fn check_time(&self, expected: Duration) -> Result<(), Exhausted> {
        let mut usage = self.usage.lock();
        let mut elapsed = usage.elapsed;
        if usage.timers > 0 {
            elapsed += self.now().saturating_sub(usage.started);
        }

        let grace = self
            .monitor
            .as_ref()
            .and_then(|monitor| monitor.cancellation_grace());
        let cancelled = grace.is_some_and(|grace| {
            let cancelled_at = *usage.cancelled_at.get_or_insert(elapsed);
            elapsed >= cancelled_at + grace
        });
        drop(usage);

        self.require(!cancelled, cancellation_error)?;
        self.require(elapsed.saturating_add(expected) <= self.limits.time, || {
            self.limits.time_error()
        })
    }

    /// Starts counting evaluation time.
    pub fn start_timer(self: Arc<Self>) -> Timer {
        let mut usage = self.usage.lock();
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
        // Moving the start of the running timer forward leaves the wait out of its duration.
        self.usage.lock().started += self.now().saturating_sub(before);
        result
    }

    /// Resets the counts of instances and planned values. A destroy plan walks the configuration more than once, and
    /// would otherwise count them repeatedly.
    pub fn start_walk(&self) {
        let mut usage = self.usage.lock();
        usage.instances = 0;
        usage.planned_bytes = 0;
    }

    /// Resets the time, the memory and the error, so that a console can continue with the next expression.
    pub fn resume(&self) {
        self.memory.reset();
        let mut usage = self.usage.lock();
        usage.elapsed = Duration::ZERO;
        usage.error = None;
        self.failed.store(false, Ordering::Relaxed);
    }

    /// The error of the first failed check.
    pub fn error(&self) -> Option<Diag> {
        self.usage.lock().error.clone()
    }

    /// Like [`Budget::error`]. The first caller's `span` becomes the position of the error.
    pub fn error_at(&self, span: Span) -> Option<Diag> {
        let mut usage = self.usage.lock();
        let error = usage.error.as_mut()?;
        error.subject.get_or_insert(span);
        Some(error.clone())
    }

    /// Ends the run with an error that no expression may recover from.
    pub(crate) fn fail(&self, error: Diag) {
        self.usage.lock().error.get_or_insert(error);
        self.failed.store(true, Ordering::Relaxed);
    }

    /// Whether `total` is within `limit`. When the run first becomes large, this also waits for the monitor to admit
    /// it, and fails the run if the monitor declines.
    fn fits(&self, total: u64, limit: u64) -> bool {
        let is_large = total > limit / LARGE_RUN_DIVISOR && total <= limit;
        if is_large
            && !self.is_large.swap(true, Ordering::Relaxed)
            && let Some(monitor) = &self.monitor
        {
            let is_admitted = self.exclude(|| monitor.admit_large());
            return self.require(is_admitted, shortage_error).is_ok();
        }
        total <= limit
    }

    /// Ends the run with `error` unless `within_limit` is true. It also fails if an earlier check did.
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
        let mut usage = self.0.usage.lock();
        usage.timers -= 1;
        if usage.timers == 0 {
            let duration = self.0.now().saturating_sub(usage.started);
            usage.elapsed += duration;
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
