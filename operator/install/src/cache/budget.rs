//! Limits the total size of the packages that this process unpacks concurrently.
//!
//! Reservations are granted in arrival order, so that small packages cannot starve a large one.

use std::sync::Arc;

use parking_lot::{Condvar, Mutex};

/// The number of bytes that may be reserved for unpacking at the same time.
#[derive(Debug)]
pub(crate) struct UnpackBudget {
    limit: u64,
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Debug, Default)]
struct State {
    reserved: u64,
    /// Each caller takes a ticket, and waits until it is the current one.
    next_ticket: u64,
    current_ticket: u64,
}

/// A part of the budget that one package occupies. Dropping it releases the bytes.
#[derive(Debug)]
pub(crate) struct Reservation {
    budget: Arc<UnpackBudget>,
    bytes: u64,
}

impl UnpackBudget {
    pub(crate) fn new(limit: u64) -> Arc<Self> {
        Arc::new(Self {
            limit,
            state: Mutex::default(),
            changed: Condvar::new(),
        })
    }

    pub(crate) fn limit(&self) -> u64 {
        self.limit
    }

    /// Blocks until `bytes`, capped at the limit, are available, and reserves them.
    ///
    /// `make_space` receives the new total of reserved bytes, and must free that much disk space. It runs under the
    /// lock, so no other reservation can intervene.
    pub(crate) fn reserve<E>(
        self: &Arc<Self>,
        bytes: u64,
        make_space: impl FnOnce(u64) -> Result<(), E>,
    ) -> Result<Reservation, E> {
        let bytes = bytes.min(self.limit);
        let mut state = self.state.lock();
        let ticket = state.next_ticket;
        state.next_ticket += 1;

        let must_wait =
            |state: &mut State| state.current_ticket != ticket || state.reserved + bytes > self.limit;
        self.changed.wait_while(&mut state, must_wait);

        state.current_ticket += 1;
        let result = make_space(state.reserved + bytes);
        if result.is_ok() {
            state.reserved += bytes;
        }
        drop(state);

        self.changed.notify_all();
        result.map(|()| Reservation {
            budget: self.clone(),
            bytes,
        })
    }
}

impl Reservation {
    /// Runs `commit` and releases the reservation under one lock, so that the package never counts as both cached and
    /// reserved.
    pub(crate) fn release_after<T>(mut self, commit: impl FnOnce() -> T) -> T {
        let budget = self.budget.clone();
        let mut state = budget.state.lock();
        let result = commit();
        state.reserved -= std::mem::take(&mut self.bytes);
        drop(state);
        budget.changed.notify_all();
        result
    }
}

impl Drop for Reservation {
    fn drop(&mut self) {
        if self.bytes > 0 {
            self.budget.state.lock().reserved -= self.bytes;
            self.budget.changed.notify_all();
        }
    }
}

#[cfg(test)]
mod tests {
    use std::{convert::Infallible, sync::mpsc};

    use super::*;

    fn succeed(_: u64) -> Result<(), Infallible> {
        Ok(())
    }

    #[test]
    fn reservations_wait_in_order_for_capacity() {
        let budget = UnpackBudget::new(10);
        let Ok(first) = budget.reserve(6, succeed);
        let (sender, granted) = mpsc::channel();
        std::thread::scope(|scope| {
            // The 5 bytes do not fit yet. The 1 byte would fit, but must wait its turn.
            for bytes in [5, 1] {
                let ticket = budget.state.lock().next_ticket;
                let (budget, sender) = (&budget, sender.clone());
                scope.spawn(move || {
                    let Ok(_reserved) = budget.reserve(bytes, |total| {
                        sender.send((bytes, total)).unwrap();
                        succeed(total)
                    });
                });
                while budget.state.lock().next_ticket == ticket {
                    std::thread::yield_now();
                }
            }
            assert!(granted.try_recv().is_err());
            first.release_after(|| assert!(granted.try_recv().is_err(), "it is still reserved"));
        });
        let granted: Vec<(u64, u64)> = granted.try_iter().collect();
        assert_eq!(granted[0], (5, 5));
        assert_eq!(granted[1].0, 1);
        assert_eq!(budget.state.lock().reserved, 0);
    }

    #[test]
    fn a_failed_reservation_reserves_nothing() {
        let budget = UnpackBudget::new(10);
        assert_eq!(budget.reserve(10, Err).unwrap_err(), 10);
        let Ok(reserved) = budget.reserve(u64::MAX, succeed);
        assert_eq!(budget.state.lock().reserved, 10);
        drop(reserved);
        assert_eq!(budget.state.lock().reserved, 0);
    }
}
