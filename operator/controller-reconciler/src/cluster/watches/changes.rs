//! Passes the keys of changed objects from the watches to long-running tasks.

use std::{
    collections::BTreeSet,
    sync::{Arc, Weak},
};

use parking_lot::Mutex;
use tokio::sync::Notify;

use super::index::ObjectKey;

#[derive(Default)]
pub struct ChangeFeed(Mutex<Vec<Weak<Subscription>>>);

/// Collects keys until it is dropped. Repeated changes of one object are merged.
pub struct Subscription {
    is_wanted: Box<dyn Fn(&ObjectKey) -> bool + Send + Sync>,
    keys: Mutex<BTreeSet<ObjectKey>>,
    changed: Notify,
}

impl ChangeFeed {
    /// Subscribe before the first read, so that no change goes unnoticed.
    pub fn subscribe(
        &self,
        is_wanted: impl Fn(&ObjectKey) -> bool + Send + Sync + 'static,
    ) -> Arc<Subscription> {
        let subscription = Arc::new(Subscription {
            is_wanted: Box::new(is_wanted),
            keys: Mutex::default(),
            changed: Notify::new(),
        });
        self.0.lock().push(Arc::downgrade(&subscription));
        subscription
    }

    pub fn publish(&self, key: &ObjectKey) {
        self.0.lock().retain(|subscription| {
            let Some(subscription) = subscription.upgrade() else {
                return false;
            };
            if (subscription.is_wanted)(key) {
                subscription.keys.lock().insert(key.clone());
                subscription.changed.notify_one();
            }
            true
        });
    }
}

impl Subscription {
    /// Waits until [`Self::take`] has something to return. It is safe to cancel.
    pub async fn changed(&self) {
        while self.keys.lock().is_empty() {
            self.changed.notified().await;
        }
    }

    /// The objects that changed since the last call.
    pub fn take(&self) -> BTreeSet<ObjectKey> {
        std::mem::take(&mut self.keys.lock())
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    #[test]
    fn a_subscription_merges_the_changes_that_it_wants() {
        let feed = ChangeFeed::default();
        let subscription = feed.subscribe(|key| key.namespace == "team");
        feed.publish(&ObjectKey::new("Secret", "other", "a"));
        assert!(subscription.changed().now_or_never().is_none());
        let key = ObjectKey::new("Secret", "team", "a");
        feed.publish(&key);
        feed.publish(&key);
        assert!(subscription.changed().now_or_never().is_some());
        assert_eq!(subscription.take(), [key].into());
        assert!(subscription.changed().now_or_never().is_none());
    }
}
