//! Decides, from a Workspace's earlier checks, whether its next one tries shared processes.

use std::{
    collections::HashMap,
    hash::{BuildHasher, RandomState},
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// A shared process lacks the Workspace's files, so a private one verifies its results within this time.
const MAX_SHARED_PERIOD: Duration = Duration::from_secs(24 * 3600);
/// At most 2^6 - 1 checks are skipped between two attempts.
const MAX_DOUBLINGS: u32 = 6;

/// By Workspace UID.
#[derive(Default)]
pub(in crate::run) struct Eligibility(Mutex<HashMap<String, Record>>);

struct Record {
    shares_until: Instant,
    /// Consecutive attempts that had to be repeated, which doubles the cost of a check.
    misses: u32,
    checks_to_skip: u32,
}

impl Record {
    fn until(shares_until: Instant) -> Self {
        Self {
            shares_until,
            misses: 0,
            checks_to_skip: 0,
        }
    }
}

impl Eligibility {
    /// Whether this check should try shared processes. Call it once for each check.
    pub(in crate::run) fn allows_attempt(&self, uid: &str, now: Instant) -> bool {
        let mut all = self.lock();
        // After a restart, the private checks are spread over a day.
        let unknown = || Record::until(now + MAX_SHARED_PERIOD.mul_f64(random_fraction()));
        let record = all.entry(uid.to_owned()).or_insert_with(unknown);
        let is_skipped = record.checks_to_skip > 0;
        record.checks_to_skip = record.checks_to_skip.saturating_sub(1);
        !is_skipped && now < record.shares_until
    }

    pub(in crate::run) fn skips_next(&self, uid: &str, now: Instant) -> bool {
        let all = self.lock();
        all.get(uid)
            .is_some_and(|record| record.checks_to_skip > 0 || now >= record.shares_until)
    }

    /// One miss skips nothing, because the failure of a process affects all of its checks.
    pub(in crate::run) fn record_attempt(&self, uid: &str, is_unchanged: bool) {
        if let Some(record) = self.lock().get_mut(uid) {
            (record.checks_to_skip, record.misses) = match is_unchanged {
                true => (0, 0),
                false => ((1 << record.misses) - 1, (record.misses + 1).min(MAX_DOUBLINGS)),
            };
        }
    }

    /// While a condition fails, every check is private, so that the status shows when it passes again.
    pub(in crate::run) fn record_private_plan(&self, uid: &str, conditions_pass: bool, now: Instant) {
        let period = MAX_SHARED_PERIOD.mul_f64(0.5 + random_fraction() / 2.0);
        let mut all = self.lock();
        let record = all.entry(uid.to_owned()).or_insert(Record::until(now));
        record.shares_until = if conditions_pass { now + period } else { now };
    }

    pub(in crate::run) fn forget(&self, uid: &str) {
        self.lock().remove(uid);
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<String, Record>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn random_fraction() -> f64 {
    RandomState::new().hash_one(()) as f64 / u64::MAX as f64
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn attempts_become_rarer_until_one_succeeds() {
        let (all, now, mut attempts) = (Eligibility::default(), Instant::now(), Vec::new());
        for check in 0..=191 {
            all.record_private_plan("a", true, now);
            if all.allows_attempt("a", now) {
                attempts.push(check);
                all.record_attempt("a", false);
            }
        }
        assert_eq!(attempts, [0, 1, 3, 7, 15, 31, 63, 127, 191]);
        assert!(all.skips_next("a", now));
        all.record_attempt("a", true);
        assert!(all.allows_attempt("a", now));
    }

    #[test]
    fn a_check_is_private_once_a_day_and_while_a_condition_fails() {
        let (all, now) = (Eligibility::default(), Instant::now());
        all.record_private_plan("a", true, now);
        assert!(all.allows_attempt("a", now + MAX_SHARED_PERIOD / 3));
        all.record_attempt("a", true);
        assert!(!all.allows_attempt("a", now + MAX_SHARED_PERIOD));
        all.record_private_plan("a", false, now);
        assert!(!all.allows_attempt("a", now));
    }
}
