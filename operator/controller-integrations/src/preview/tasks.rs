//! Executes each preview in a task of its own, and collects the results.

use std::{collections::BTreeMap, panic::AssertUnwindSafe};

use ashlar_api::Reason;
use ashlar_controller_reconciler::policy::Problem;
use futures::FutureExt;
use tokio::{sync::watch, task::JoinSet};
use tracing::Instrument;

use super::evaluation::Evaluation;

const CRASHED: &str = "The preview failed because of an internal error. See the operator's log.";

/// The running previews, and the results that the caller has not taken yet.
///
/// `K` identifies a preview. The caller must not start a second preview with the same key before it has
/// the first one's result.
pub(crate) struct PreviewTasks<K, T = Evaluation> {
    tasks: JoinSet<(K, T)>,
    /// Dropping a sender cancels its preview.
    cancellers: BTreeMap<K, watch::Sender<()>>,
    results: Vec<(K, T)>,
}

/// Tells a preview that its result is no longer needed.
pub(crate) struct Cancellation(watch::Receiver<()>);

impl Cancellation {
    pub(crate) async fn requested(&mut self) {
        // Nothing is ever sent, so this returns only when the sender is dropped.
        drop(self.0.changed().await);
    }
}

impl<K: Clone + Ord + Send + 'static, T: From<Problem> + Send + 'static> PreviewTasks<K, T> {
    pub(crate) fn new() -> Self {
        Self {
            tasks: JoinSet::new(),
            cancellers: BTreeMap::new(),
            results: Vec::new(),
        }
    }

    pub(crate) fn start<F>(&mut self, key: K, preview: impl FnOnce(Cancellation) -> F)
    where
        F: Future<Output = T> + Send + 'static,
    {
        let (canceller, cancellation) = watch::channel(());
        self.cancellers.insert(key.clone(), canceller);

        let preview = AssertUnwindSafe(preview(Cancellation(cancellation))).catch_unwind();
        let work = async move {
            let evaluation = preview
                .await
                .unwrap_or_else(|_| Problem::new(Reason::Interrupted, CRASHED).into());
            (key, evaluation)
        };
        self.tasks.spawn(work.in_current_span());
    }

    /// Asks a preview to stop. It still returns a result, once it has cleaned up.
    pub(crate) fn cancel(&mut self, key: &K) {
        self.cancellers.remove(key);
    }

    pub(crate) fn cancel_all(&mut self) {
        self.cancellers.clear();
    }

    /// Waits until a preview has ended, or forever if none is running. Dropping this future loses no result.
    pub(crate) async fn finished(&mut self) {
        match self.tasks.join_next().await {
            Some(result) => self.results.extend(result.ok()),
            None => std::future::pending().await,
        }
    }

    /// The results of the previews that have ended since the last call.
    pub(crate) fn take_results(&mut self) -> Vec<(K, T)> {
        while let Some(result) = self.tasks.try_join_next() {
            self.results.extend(result.ok());
        }
        for (key, _) in &self.results {
            self.cancellers.remove(key);
        }
        std::mem::take(&mut self.results)
    }

    pub(crate) async fn shut_down(&mut self) {
        self.cancel_all();
        while self.tasks.join_next().await.is_some() {}
    }
}
