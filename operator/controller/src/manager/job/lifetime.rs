//! Decides which runs a reusable Job accepts, and when it ends. Pure.

use std::time::Duration;

use ashlar_controller_model::run::job::MAX_REUSE;
use tokio::time::Instant;

/// How long a new Job waits for its first run.
const FIRST_RUN_TIMEOUT: Duration = Duration::from_secs(30);

pub(super) struct Lifetime {
    /// Whether the sandbox separates the runs from each other.
    is_sandboxed: bool,
    has_accepted: bool,
    is_closed: bool,
    old_at: Instant,
    idle_at: Instant,
}

impl Lifetime {
    pub(super) fn new(is_sandboxed: bool, now: Instant) -> Self {
        Self {
            is_sandboxed,
            has_accepted: false,
            is_closed: false,
            old_at: now + MAX_REUSE,
            idle_at: now + FIRST_RUN_TIMEOUT,
        }
    }

    /// Whether the Job may execute one more run. That includes a run that was assigned before the Job was closed.
    pub(super) fn accept(&mut self, now: Instant) -> bool {
        let is_first = !std::mem::replace(&mut self.has_accepted, true);
        if is_first {
            self.idle_at = now;
        }
        is_first || self.is_sandboxed
    }

    /// Keeps the Job for at least `period`, because another run is likely to follow.
    pub(super) fn extend(&mut self, period: Duration, now: Instant) {
        self.idle_at = self.idle_at.max(now + period);
    }

    /// Returns whether the Job was open.
    pub(super) fn close(&mut self) -> bool {
        !std::mem::replace(&mut self.is_closed, true)
    }

    pub(super) fn is_closed(&self) -> bool {
        self.is_closed
    }

    /// When the Job must be closed, if nothing else happens.
    pub(super) fn closes_at(&self, has_runs: bool, now: Instant) -> Instant {
        if self.has_accepted && !self.is_sandboxed {
            now
        } else if has_runs {
            self.old_at
        } else {
            self.old_at.min(self.idle_at)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: Duration = Duration::from_secs(60);

    #[test]
    fn a_job_closes_when_it_is_idle_or_old() {
        let start = Instant::now();
        let mut lifetime = Lifetime::new(true, start);
        assert_eq!(lifetime.closes_at(false, start), start + FIRST_RUN_TIMEOUT);
        assert!(lifetime.accept(start) && lifetime.accept(start));
        assert_eq!(lifetime.closes_at(true, start), start + MAX_REUSE);

        lifetime.extend(2 * MINUTE, start);
        lifetime.extend(MINUTE / 2, start + MINUTE);
        assert_eq!(lifetime.closes_at(false, start), start + 2 * MINUTE);
        lifetime.extend(2 * MINUTE, start + MAX_REUSE - MINUTE);
        assert_eq!(lifetime.closes_at(false, start), start + MAX_REUSE);
    }

    #[test]
    fn without_the_sandbox_a_job_executes_only_its_first_run() {
        let start = Instant::now();
        let mut lifetime = Lifetime::new(false, start);
        assert!(lifetime.accept(start));
        assert_eq!(lifetime.closes_at(true, start), start);
        assert!(!lifetime.accept(start + MINUTE));
    }
}
