//! Tables of limited size, through which Workspaces share work and its results.
//!
//! A *flight* is one execution of a piece of work, such as a download. A caller joins the latest flight for its key if that is
//! recent enough, and otherwise begins a new one.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_clock::Instant;
use parking_lot::Mutex;
use tokio::sync::OnceCell;

/// A hash of everything that determines a result, so that a table holds no credentials.
pub(super) type Key = [u8; 32];

pub(super) fn key_of(parts: &serde_json::Value) -> Key {
    blake3::hash(parts.to_string().as_bytes()).into()
}

/// Holds the `CAPACITY` most recently used values.
pub(super) struct Recent<K, V, const CAPACITY: usize>(Mutex<BTreeMap<K, (UsedAt, V)>>);

type UsedAt = Instant;

impl<K, V, const CAPACITY: usize> Default for Recent<K, V, CAPACITY> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Ord + Clone, V: Clone, const CAPACITY: usize> Recent<K, V, CAPACITY> {
    pub(super) fn get(&self, key: &K) -> Option<V> {
        let mut entries = self.0.lock();
        let (used_at, value) = entries.get_mut(key)?;
        *used_at = Instant::now();
        Some(value.clone())
    }

    /// Stores and returns the value that `choose` derives from the current one.
    pub(super) fn update(&self, key: K, choose: impl FnOnce(Option<V>) -> V) -> V {
        let mut entries = self.0.lock();
        let value = choose(entries.remove(&key).map(|(_, value)| value));

        if entries.len() >= CAPACITY {
            let oldest = entries.iter().min_by_key(|(_, (used_at, _))| *used_at);
            if let Some(oldest) = oldest.map(|(key, _)| key.clone()) {
                entries.remove(&oldest);
            }
        }

        entries.insert(key, (Instant::now(), value.clone()));
        value
    }
}

/// One execution of shared work, which may be in progress.
pub(super) struct Flight<T, E> {
    began_at: Instant,
    result: OnceCell<Result<T, E>>,
}

impl<T, E> Flight<T, E> {
    fn begin() -> Self {
        Self {
            began_at: Instant::now(),
            result: OnceCell::new(),
        }
    }

    fn is_acceptable(&self, accept: Accept) -> bool {
        let result = self.result.get();
        let has_succeeded = matches!(result, Some(Ok(_)));
        let has_failed = matches!(result, Some(Err(_)));

        match accept {
            Accept::BegunAfter(time) => self.began_at > time,
            Accept::Immutable(time) => !has_failed || self.began_at > time,
            Accept::SucceededOrBegunAfter(time) => has_succeeded || self.began_at > time,
        }
    }
}

/// Which existing flight a caller can join.
#[derive(Clone, Copy)]
pub(super) enum Accept {
    /// A flight that began after this time. It suits results that can change, such as the revision of a branch.
    BegunAfter(Instant),
    /// Any flight that has succeeded or is in progress. A failed flight is joined only if it began after this time. It
    /// suits results that never change.
    Immutable(Instant),
    /// Like `Immutable`, but a flight in progress must also have begun after this time, because an older one may hang.
    SucceededOrBegunAfter(Instant),
}

pub(super) type Flights<K, T, E, const CAPACITY: usize> = Recent<K, Arc<Flight<T, E>>, CAPACITY>;

impl<K: Ord + Clone, T: Clone, E: Clone, const CAPACITY: usize> Flights<K, T, E, CAPACITY> {
    /// Returns the result of the latest flight for `key` if `accept` allows it. Otherwise, begins a flight with `work`.
    ///
    /// If the executing caller is cancelled, a waiting one takes over with its own `work`.
    pub(super) async fn join(
        &self,
        key: K,
        accept: Accept,
        work: impl Future<Output = Result<T, E>>,
    ) -> Result<T, E> {
        let flight = self.update(key.clone(), |latest| match latest {
            Some(flight) if flight.is_acceptable(accept) => flight,
            _ => Arc::new(Flight::begin()),
        });
        let result = flight.result.get_or_init(|| work).await.clone();

        let is_immutable = !matches!(accept, Accept::BegunAfter(_));
        if result.is_ok() && is_immutable {
            // A later flight may have replaced this one in the table. It cannot have a better result, so restore this one.
            self.update(key, |_| flight);
        }
        result
    }
}

#[cfg(test)]
mod tests {
    use std::{
        future::{pending, ready},
        time::Duration,
    };

    use futures::{FutureExt, channel::oneshot};

    use super::*;

    type Table = Flights<u8, u8, u8, 2>;

    fn past() -> Accept {
        Accept::BegunAfter(Instant::now() - Duration::from_secs(1))
    }

    fn join(table: &Table, key: u8, accept: Accept, own: Result<u8, u8>) -> Result<u8, u8> {
        table.join(key, accept, ready(own)).now_or_never().unwrap()
    }

    #[test]
    fn work_that_began_too_early_is_neither_used_nor_awaited() {
        let (table, past) = (Table::default(), past());
        let mut hanging = Box::pin(table.join(0, past, pending()));
        assert_eq!((&mut hanging).now_or_never(), None);
        assert_eq!(join(&table, 0, Accept::BegunAfter(Instant::now()), Ok(1)), Ok(1));
        assert_eq!(join(&table, 0, past, Ok(2)), Ok(1));
        assert_eq!(join(&table, 0, Accept::BegunAfter(Instant::now()), Ok(3)), Ok(3));
    }

    #[test]
    fn a_waiter_takes_over_from_a_cancelled_caller() {
        let (table, past) = (Table::default(), past());
        let mut first = Box::pin(table.join(0, past, pending()));
        let mut second = Box::pin(table.join(0, past, ready(Ok(2))));
        assert_eq!(
            ((&mut first).now_or_never(), (&mut second).now_or_never()),
            (None, None)
        );
        drop(first);
        assert_eq!(second.now_or_never(), Some(Ok(2)));
    }

    #[test]
    fn overtaken_work_serves_later_callers_only_if_it_is_immutable() {
        let check = |accept: fn(Instant) -> Accept| {
            let (table, past) = (Table::default(), Instant::now() - Duration::from_secs(1));
            let (finish, finished) = oneshot::channel();
            let mut slow = Box::pin(table.join(0, accept(past), finished.map(Result::unwrap)));
            assert_eq!((&mut slow).now_or_never(), None);
            assert_eq!(join(&table, 0, accept(Instant::now()), Err(2)), Err(2));
            finish.send(Ok(1)).unwrap();
            assert_eq!(slow.now_or_never(), Some(Ok(1)));
            [past, Instant::now()].map(|time| join(&table, 0, accept(time), Ok(3)))
        };
        assert_eq!(check(Accept::SucceededOrBegunAfter), [Ok(1), Ok(1)]);
        assert_eq!(check(Accept::BegunAfter), [Err(2), Ok(3)]);
    }

    #[test]
    fn immutable_work_is_repeated_only_after_a_failure_or_an_eviction() {
        let table = Table::default();
        let get = |key, own| join(&table, key, Accept::Immutable(Instant::now()), own);
        assert_eq!(
            [Err(1), Ok(2), Ok(3)].map(|own| get(0, own)),
            [Err(1), Ok(2), Ok(2)]
        );
        assert_eq!([1, 2, 0].map(|key| get(key, Ok(4))), [Ok(4); 3]);
    }
}
