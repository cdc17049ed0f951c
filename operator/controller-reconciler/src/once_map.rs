//! Computes one value for each key, however many tasks ask for it.

use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::OnceCell;

/// Each key has a cell, which the first caller fills while later callers wait.
///
/// The keys are in a list, because they are few and can contain credentials, which have no order.
pub struct OnceMap<K, V>(Mutex<Vec<(K, Arc<OnceCell<V>>)>>);

impl<K, V> Default for OnceMap<K, V> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Clone + PartialEq, V: Clone> OnceMap<K, V> {
    /// Returns the value of `key`, and awaits `compute` only if no other caller has computed it.
    ///
    /// If the caller that computes the value is cancelled, the next one takes over.
    pub async fn get(&self, key: &K, compute: impl Future<Output = V>) -> V {
        self.cell(key).get_or_init(|| compute).await.clone()
    }

    fn cell(&self, key: &K) -> Arc<OnceCell<V>> {
        let mut cells = self.0.lock();
        if let Some((_, cell)) = cells.iter().find(|(known, _)| known == key) {
            return cell.clone();
        }

        let cell = Arc::new(OnceCell::new());
        cells.push((key.clone(), cell.clone()));
        cell
    }
}

#[cfg(test)]
mod tests {
    use std::future::{pending, ready};

    use futures::FutureExt;

    use super::*;

    #[test]
    fn the_first_caller_that_is_not_cancelled_computes_the_value() {
        let map = OnceMap::<char, u8>::default();
        let get = |key: char, value: u8| map.get(&key, ready(value)).now_or_never();
        let mut first = Box::pin(map.get(&'a', pending()));
        assert_eq!((&mut first).now_or_never(), None);
        assert_eq!([get('a', 1), get('b', 2)], [None, Some(2)]);
        drop(first);
        assert_eq!([get('a', 3), get('a', 4)], [Some(3), Some(3)]);
    }
}
