//! Estimates the memory that a run's values use.
//!
//! Adding up all allocations would stop a run that only creates many temporary values. The estimate therefore goes down
//! again when values are dropped:
//!
//! 1. Memory is *reserved* before it is allocated.
//! 2. When an expression ends, its reservations are *assigned* to its result, which is then *tracked*: this module holds
//!    a reference to it. Reservations that are never assigned last until the run ends.
//! 3. From time to time, a *recount* measures the tracked values that something else still refers to, and lowers the
//!    estimate to their size. `allocation` does the measuring.
//!
//! The estimate depends only on the sequence of evaluations, not on the allocator or on other runs. The evaluations of
//! one run must not overlap.

mod allocation;

use std::sync::{
    Weak,
    atomic::{AtomicU64, Ordering::Relaxed},
};

use ashlar_value::Value;
use parking_lot::Mutex;

use self::allocation::{Allocation, measure_live};

/// The limit divided by this number is the *tolerance*.
///
/// Two rules save time, and each can make the estimate too high by the tolerance:
///
/// - Values are tracked only once a run has reserved more than the tolerance, so most runs never pay for tracking.
/// - While the estimate exceeds the limit, a recount is due only after the estimate has grown by the tolerance.
const TOLERANCE_DIVISOR: u64 = 32;

/// The limit divided by this number is the least growth, in bytes, between two recounts.
const MIN_INTERVAL_DIVISOR: u64 = 1024;

/// A cache that counts towards the memory limit, and is emptied before that limit ends a run.
pub trait Evictable: Send + Sync {
    /// The size in bytes, excluding the values that the cache holds.
    fn overhead(&self) -> u64;

    /// Discards the contents.
    fn evict(&self);
}

/// The memory estimate of one run, which is `reserved` plus the bytes in `tracked`.
#[derive(Default)]
pub(crate) struct Memory {
    /// The sum of all reservations so far.
    cumulative: AtomicU64,
    /// The reservations that are not assigned to a value.
    reserved: AtomicU64,
    /// The tracked values. Hold this lock to change the counters above. Expressions read them without it.
    tracked: Mutex<Tracked>,
}

#[derive(Default)]
struct Tracked {
    /// An upper bound on the size of `values` and the overhead of `caches`.
    bytes: u64,
    values: Vec<Allocation>,
    caches: Vec<Weak<dyn Evictable>>,
    /// The result of the last recount.
    measured: u64,
    /// The bytes added since the last recount.
    growth: u64,
}

/// The memory that is reserved between [`Budget::reservations`](crate::Budget::reservations) and
/// [`Reservations::assign`].
#[must_use]
pub struct Reservations<'a> {
    memory: &'a Memory,
    limit: u64,
    /// The value of [`Memory::cumulative`] at the start.
    cumulative: u64,
    /// The value of [`Memory::reserved`] at the start.
    reserved: u64,
}

impl Memory {
    /// Adds a reservation, and returns the estimated memory in use.
    pub(crate) fn reserve(&self, bytes: u64, limit: u64) -> u64 {
        let mut tracked = self.tracked.lock();
        add(&self.cumulative, bytes);
        let reserved = add(&self.reserved, bytes);

        let total = |tracked: &Tracked| reserved.saturating_add(tracked.bytes);
        let tolerance = limit / TOLERANCE_DIVISOR;
        // `interval` is the growth after which a recount is due. A recount takes time in proportion to what it measures,
        // so the interval grows with the last measurement.
        let interval = if total(&tracked) > limit {
            tolerance
        } else {
            (tracked.measured / 2).max(limit / MIN_INTERVAL_DIVISOR)
        };

        tracked.growth = tracked.growth.saturating_add(bytes);
        if tracked.growth >= interval {
            tracked.recount();
            // Empty the caches as soon as the estimate is within the tolerance of the limit. If they stayed full, the
            // run could reach the limit before the next recount is due.
            if total(&tracked) > limit - tolerance {
                tracked.evict();
            }
        }
        total(&tracked)
    }

    #[inline]
    pub(crate) fn reservations(&self, limit: u64) -> Reservations<'_> {
        Reservations {
            memory: self,
            limit,
            cumulative: self.cumulative.load(Relaxed),
            reserved: self.reserved.load(Relaxed),
        }
    }

    pub(crate) fn add_cache(&self, cache: Weak<dyn Evictable>) {
        self.tracked.lock().caches.push(cache);
    }

    pub(crate) fn grow_cache(&self, bytes: u64) {
        let mut tracked = self.tracked.lock();
        tracked.bytes = tracked.bytes.saturating_add(bytes);
        tracked.growth = tracked.growth.saturating_add(bytes);
    }

    /// Releases all reservations and tracked values, and empties the caches.
    pub(crate) fn reset(&self) {
        let mut tracked = self.tracked.lock();
        self.reserved.store(0, Relaxed);
        tracked.values.clear();
        tracked.evict();
    }
}

impl Tracked {
    fn recount(&mut self) {
        self.caches.retain(|cache| cache.strong_count() > 0);
        let caches = self.caches.iter().filter_map(Weak::upgrade);
        let overhead: u64 = caches.map(|cache| cache.overhead()).sum();
        self.measured = overhead + measure_live(&mut self.values);

        // A recount never raises the estimate. The measurement can exceed the estimate, because tracked values can
        // contain parts for which no memory was reserved, such as the attributes of resources.
        self.bytes = self.bytes.min(self.measured);
        self.growth = 0;
    }

    fn evict(&mut self) {
        for cache in self.caches.iter().filter_map(Weak::upgrade) {
            cache.evict();
        }
        self.recount();
    }
}

impl Reservations<'_> {
    /// Assigns the reservations to `result`. They then count towards the estimate only while some part of `result` is
    /// in use.
    ///
    /// Up to `retained` bytes stay reserved until the run ends. They cover memory that outlives the expression without
    /// being part of a value, such as its diagnostics.
    pub fn assign(self, result: Option<&Value>, retained: u64) {
        let cumulative = self.memory.cumulative.load(Relaxed);
        let has_new_reservations = cumulative != self.cumulative;
        let is_tracking = cumulative > self.limit / TOLERANCE_DIVISOR;
        if !has_new_reservations || !is_tracking {
            return;
        }

        let mut tracked = self.memory.tracked.lock();
        let reserved = self.memory.reserved.load(Relaxed);
        let bytes = reserved.saturating_sub(self.reserved).saturating_sub(retained);
        self.memory.reserved.store(reserved - bytes, Relaxed);

        tracked.bytes = tracked.bytes.saturating_add(bytes);
        tracked.growth = tracked.growth.saturating_add(size_of::<Allocation>() as u64);
        tracked.values.extend(result.into_iter().flat_map(Allocation::of));
    }
}

fn add(counter: &AtomicU64, bytes: u64) -> u64 {
    let total = counter.load(Relaxed).saturating_add(bytes);
    counter.store(total, Relaxed);
    total
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;

    const LIMIT: u64 = 1 << 20;
    const TEXT_BYTES: u64 = LIMIT / 10;

    /// Creates a string as an expression would. Returns `None` if it exceeds the limit.
    fn create(memory: &Memory) -> Option<Value> {
        let reservations = memory.reservations(LIMIT);
        let fits = memory.reserve(TEXT_BYTES, LIMIT) <= LIMIT;
        let value = fits.then(|| Value::string("x".repeat(TEXT_BYTES as usize)));
        reservations.assign(value.as_ref(), 0);
        value
    }

    #[test]
    fn only_values_in_use_count() {
        let memory = Memory::default();
        let mut retained = Vec::new();
        for _ in 0..10 {
            assert!((0..20).all(|_| create(&memory).is_some()));
            retained.push(create(&memory).unwrap());
        }
        assert_eq!(create(&memory), None);
        retained.pop();
        assert!(create(&memory).is_some());
    }

    #[test]
    fn a_reservation_without_a_value_is_permanent() {
        let memory = Memory::default();
        memory.reserve(LIMIT / 2, LIMIT);
        let reservations = memory.reservations(LIMIT);
        memory.reserve(LIMIT / 2, LIMIT);
        reservations.assign(None, LIMIT / 4);
        assert_eq!(memory.reserve(LIMIT / 4, LIMIT), LIMIT);
    }

    #[test]
    fn a_cache_counts_and_is_evicted_at_the_limit() {
        #[derive(Default)]
        struct Cache(Mutex<Vec<Value>>);

        impl Evictable for Cache {
            fn overhead(&self) -> u64 {
                self.0.lock().len() as u64 * TEXT_BYTES
            }

            fn evict(&self) {
                self.0.lock().clear();
            }
        }

        let (memory, cache) = (Memory::default(), Arc::new(Cache::default()));
        memory.add_cache(Arc::<Cache>::downgrade(&cache));
        let lengths = (0..20).map(|_| {
            let value = create(&memory).unwrap();
            memory.grow_cache(TEXT_BYTES);
            let mut values = cache.0.lock();
            values.push(value);
            values.len()
        });
        assert_eq!(lengths.max(), Some(5));
    }
}
