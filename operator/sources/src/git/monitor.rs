//! Enforces the size and time limits while `gix` controls a transfer.

use std::{
    io,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering::Relaxed},
    },
    time::Instant,
};

use parking_lot::Mutex;
use tokio::{runtime::Handle, task::JoinHandle};

use crate::{
    error::{FetchError, Result, chain},
    limits::{Limits, timeout_error},
};

const MAX_REF_LIST_BYTES: u64 = 64 << 20;

/// Limits the bytes that a transport receives. It also records the transport's first error, because `gix` would discard
/// that error's type.
#[derive(Clone)]
pub(crate) struct TransferMonitor {
    pub(super) limits: Limits,
    pub(super) deadline: Instant,
    /// The Tokio runtime on which the blocking transport runs its requests.
    pub(super) handle: Handle,
    /// How many more bytes the transport may receive. It starts at the limit for a list of references, and is reset to the
    /// limit for a pack before one is fetched.
    pub(super) remaining: Arc<AtomicU64>,
    error: Arc<Mutex<Option<FetchError>>>,
}

impl TransferMonitor {
    /// Must be called within a Tokio runtime.
    pub(crate) fn new(limits: &Limits, deadline: Instant) -> Self {
        Self {
            limits: limits.clone(),
            deadline,
            handle: Handle::current(),
            remaining: Arc::new(AtomicU64::new(MAX_REF_LIST_BYTES)),
            error: Arc::default(),
        }
    }

    /// Blocks until `work` completes or the deadline passes.
    pub(super) fn wait<T>(&self, work: impl Future<Output = T>) -> Result<T> {
        let work = tokio::time::timeout_at(self.deadline.into(), work);
        self.handle
            .block_on(work)
            .map_err(|_| timeout_error(&self.limits))
    }

    /// Sets `interrupt` at the deadline, to stop CPU-bound work in `gix`.
    pub(super) fn start_watchdog(&self, interrupt: Arc<AtomicBool>) -> WatchdogGuard {
        let monitor = self.clone();
        WatchdogGuard(self.handle.spawn(async move {
            tokio::time::sleep_until(monitor.deadline.into()).await;
            monitor.fail(timeout_error(&monitor.limits));
            interrupt.store(true, Relaxed);
        }))
    }

    /// Counts received bytes, and fails if they exceed the limit.
    pub(crate) fn count(&self, count: u64) -> io::Result<()> {
        let subtract = |remaining: u64| remaining.checked_sub(count);
        let remaining = self.remaining.try_update(Relaxed, Relaxed, subtract);
        if remaining.is_err() {
            return Err(self.fail(FetchError::refused(
                "The git repository exceeds the download size limit. Use a smaller repository or an \
                 archive.",
            )));
        }
        Ok(())
    }

    /// Records the first error, and wraps `error` for `gix`.
    pub(crate) fn fail(&self, error: FetchError) -> io::Error {
        self.error.lock().get_or_insert_with(|| error.clone());
        io::Error::other(error)
    }

    /// Returns the recorded error if there is one, and otherwise classifies the error from `gix`.
    pub(super) fn to_fetch_error(&self, repository: &str, error: &dyn std::error::Error) -> FetchError {
        if let Some(recorded) = self.error.lock().take() {
            return recorded;
        }

        let reason = chain(error);
        let text = format!("Failed to fetch the git repository {repository}: {reason}.");
        // The protocol has no error codes, so only the server's text identifies a missing repository or object.
        let phrases = ["not our ref", "not found", "does not exist", "no such"];
        let reason = reason.to_lowercase();
        if phrases.iter().any(|phrase| reason.contains(phrase)) {
            FetchError::absent(text)
        } else {
            FetchError::unreachable(text)
        }
    }
}

/// Cancels the watchdog on drop.
pub(super) struct WatchdogGuard(JoinHandle<()>);

impl Drop for WatchdogGuard {
    fn drop(&mut self) {
        self.0.abort();
    }
}
