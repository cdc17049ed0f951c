//! The flag through which a front end asks a running plan or apply to stop.

use std::sync::atomic::{AtomicU8, Ordering};
use std::sync::{Arc, OnceLock};

/// A shared flag that stops a run, either gracefully or by killing its providers.
#[derive(Clone, Debug, Default)]
pub struct StopFlag {
    /// The strongest request so far: none, [`STOP`] or [`KILL`].
    level: Arc<AtomicU8>,
    /// The grace periods from [`Self::set_with_grace`]: `[ask_after_ms, end_after_ms]`.
    grace: Arc<OnceLock<[u64; 2]>>,
}

const STOP: u8 = 1;
const KILL: u8 = 2;

impl StopFlag {
    /// Creates a flag that is not set.
    pub fn new() -> Self {
        Self::default()
    }

    /// Whether `other` is a clone of this flag.
    pub fn is_same(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.level, &other.level)
    }

    /// Requests a graceful stop: no new change starts, and the results of running changes are recorded.
    pub fn set(&self) {
        self.level.fetch_max(STOP, Ordering::SeqCst);
    }

    /// Asks to stop, and replaces the run's grace periods: the milliseconds until providers are asked to cancel their
    /// operations, and until they are killed. A run that is already stopping keeps its periods.
    pub fn set_with_grace(&self, ask_after_ms: u64, end_after_ms: u64) {
        self.grace.get_or_init(|| [ask_after_ms, end_after_ms]);
        self.set();
    }

    /// The periods from [`Self::set_with_grace`], as `[ask_after_ms, end_after_ms]`.
    pub fn grace(&self) -> Option<[u64; 2]> {
        self.grace.get().copied()
    }

    /// Whether any kind of stop was requested.
    pub fn is_set(&self) -> bool {
        self.level.load(Ordering::SeqCst) >= STOP
    }

    /// Requests a stop that kills running providers immediately, which leaves their changes uncertain.
    pub fn end(&self) {
        self.level.fetch_max(KILL, Ordering::SeqCst);
    }

    /// Whether [`Self::end`] was called.
    pub fn is_kill_requested(&self) -> bool {
        self.level.load(Ordering::SeqCst) >= KILL
    }
}
