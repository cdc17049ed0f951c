//! Work that can take longer than a reconcile may wait. It continues in a task, and a later call collects its result.

use std::{collections::BTreeMap, time::Duration};

use parking_lot::Mutex;
use tokio::{task::JoinHandle, time::timeout};

/// Above this number of tasks, the finished ones whose results were never collected are dropped.
const MAX_TASKS: usize = 200;

/// The tasks whose results have not been collected, by key.
pub(super) struct Background<T>(Mutex<BTreeMap<String, JoinHandle<T>>>);

impl<T: Send + 'static> Background<T> {
    pub(super) fn new() -> Self {
        Self(Mutex::default())
    }

    /// Starts `work` unless an earlier call has started it for `key`. Returns `None` if it has no result within `limit`.
    pub(super) async fn poll(
        &self,
        key: &str,
        limit: Duration,
        work: impl Future<Output = T> + Send + 'static,
    ) -> Option<T> {
        let started = self.0.lock().remove(key);
        let mut task = started.unwrap_or_else(|| tokio::spawn(work));
        if let Ok(result) = timeout(limit, &mut task).await {
            return result.ok();
        }

        let mut tasks = self.0.lock();
        if tasks.len() >= MAX_TASKS {
            tasks.retain(|_, task| !task.is_finished());
        }
        tasks.insert(key.to_owned(), task);
        None
    }
}

#[cfg(test)]
mod tests {
    use tokio::sync::oneshot;

    use super::*;

    #[tokio::test]
    async fn a_later_call_collects_the_result_of_the_first() {
        let background = Background::new();
        let (sender, receiver) = oneshot::channel();
        let slow = async { receiver.await.unwrap() };
        assert_eq!(background.poll("a", Duration::ZERO, slow).await, None);
        assert_eq!(background.poll("b", Duration::MAX, async { 2 }).await, Some(2));

        sender.send(1).unwrap();
        assert_eq!(background.poll("a", Duration::MAX, async { 3 }).await, Some(1));
        assert_eq!(background.poll("a", Duration::MAX, async { 3 }).await, Some(3));
    }
}
