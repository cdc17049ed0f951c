//! Estimates the memory that a run's values use.
//!
//! Memory is first *reserved*, before it is allocated. When an expression ends, its reservations are assigned to its
//! result, which is then *tracked*. From time to time, a *recount* measures the tracked values that are still in use,
//! and releases the difference. Reservations that are never assigned last until the run ends.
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

/// The estimate can be too high by twice this fraction of the limit. Values are tracked only once a run has reserved
/// that much, so most runs never pay for tracking. Near the limit, it is also the distance between recounts.
const TOLERANCE_DIVISOR: u64 = 32;

/// The smallest distance between recounts, as a fraction of the limit.
const MIN_INTERVAL_DIVISOR: u64 = 1024;

/// A cache that counts towards the memory limit, and is emptied before that limit ends a run.
pub trait Evictable: Send + Sync {
    /// The size in bytes, excluding the values that the cache holds.
    fn overhead(&self) -> u64;

    /// Discards the contents.
    fn evict(&self);
}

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
    cumulative: u64,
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
        // A recount takes time in proportion to what it measures, so the distance grows with it.
        let interval = if total(&tracked) > limit {
            tolerance
        } else {
            (tracked.measured / 2).max(limit / MIN_INTERVAL_DIVISOR)
        };

        tracked.growth = tracked.growth.saturating_add(bytes);
        if tracked.growth >= interval {
            tracked.recount();
            // Otherwise, the run could reach the limit before the next recount is due.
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

    /// Releases everything that is charged so far.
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

        // The values can share parts that were never charged, such as the attributes of resources.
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
    /// Charges the reservations only for as long as `result`, or any part of it, is in use. Up to `retained` bytes stay
    /// reserved, for memory that outlives the computation without being part of a value.
    pub fn assign(self, result: Option<&Value>, retained: u64) {
        let cumulative = self.memory.cumulative.load(Relaxed);
        if cumulative == self.cumulative || cumulative <= self.limit / TOLERANCE_DIVISOR {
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
