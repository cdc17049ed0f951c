//! The storage of a cache.
//!
//! A run's *budget* enforces its memory limit. The budget counts the cache towards that limit, and empties the cache
//! before it lets the run fail for lack of memory.

use std::sync::{Arc, OnceLock};

use ashlar_funcs::{Budget, Evictable};
use parking_lot::Mutex;

/// The contents of a [`Store`].
pub(super) trait Contents: Default + Send + 'static {
    /// The size in bytes, without the cached values, as in [`Evictable::overhead`]. Takes constant time.
    fn overhead(&self) -> u64;
}

/// Holds the contents of a cache behind a lock. The first update allocates them and registers them with the budget.
///
/// The closures that access the contents run under the lock, and must not reserve memory: a reservation can make the
/// budget measure or empty the store, which takes the same lock.
#[derive(Default)]
pub(super) struct Store<T>(OnceLock<Arc<Shared<T>>>);

#[derive(Default)]
struct Shared<T>(Mutex<T>);

impl<T: Contents> Store<T> {
    pub(super) fn read<R>(&self, read: impl FnOnce(&T) -> Option<R>) -> Option<R> {
        read(&self.0.get()?.0.lock())
    }

    pub(super) fn update<R>(&self, budget: Option<&Budget>, update: impl FnOnce(&mut T) -> R) -> R {
        let shared = self.0.get_or_init(|| {
            let shared = Arc::<Shared<T>>::default();
            if let Some(budget) = budget {
                budget.add_cache(Arc::<Shared<T>>::downgrade(&shared));
            }
            shared
        });

        let mut contents = shared.0.lock();
        let before = contents.overhead();
        let result = update(&mut contents);
        let growth = contents.overhead().saturating_sub(before);
        drop(contents);

        if growth > 0
            && let Some(budget) = budget
        {
            budget.grow_cache(growth);
        }
        result
    }
}

impl<T: Contents> Evictable for Shared<T> {
    fn overhead(&self) -> u64 {
        self.0.lock().overhead()
    }

    fn evict(&self) {
        *self.0.lock() = T::default();
    }
}
