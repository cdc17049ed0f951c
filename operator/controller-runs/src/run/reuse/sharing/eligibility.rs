//! Decides whether a Workspace's next drift check tries the provider processes that it shares with other Workspaces.
//!
//! In this file, a *check* is a drift check. A *shared attempt* is a plan with the shared processes, and can only
//! confirm that nothing has changed. A *private* plan uses the Workspace's own processes. A *miss* is a shared attempt
//! that could not confirm this, so that a private plan had to follow. Repeated misses make a Workspace skip
//! exponentially more attempts.

use std::collections::HashMap;

use ashlar_controller_model::run::request::Check;
use jiff::{SignedDuration, Timestamp};
use parking_lot::Mutex;

use crate::run::reuse::retention::is_frequent;

/// A shared process cannot see the Workspace's files, so it may overlook a change. One check in each such interval is
/// therefore private. This is the *daily private check*.
const PRIVATE_INTERVAL: SignedDuration = SignedDuration::from_hours(24);
/// The daily private check is skipped if it is due within this time after another private plan.
const MIN_SHARED_PERIOD: SignedDuration = SignedDuration::from_hours(1);
/// At most 2^6 - 1 checks are skipped between two attempts.
const MAX_DOUBLINGS: u32 = 6;

/// The history of each Workspace's checks, by its UID.
#[derive(Default)]
pub(in crate::run) struct Eligibility(Mutex<HashMap<String, Record>>);

struct Record {
    /// When the next private check is due.
    shares_until: Timestamp,
    /// The number of consecutive misses. Each had to be repeated as a private plan, which doubles the cost of a check.
    misses: u32,
    checks_to_skip: u32,
    /// When a user last requested a run. Processes from before that time are not used.
    requested_at: Option<Timestamp>,
}

impl Record {
    fn until(shares_until: Timestamp) -> Self {
        Self {
            shares_until,
            misses: 0,
            checks_to_skip: 0,
            requested_at: None,
        }
    }
}

impl Eligibility {
    /// Whether this check should try shared processes. Call it once for each check.
    pub(in crate::run) fn allows_attempt(&self, uid: &str, check: Check, now: Timestamp) -> bool {
        let mut all = self.0.lock();
        let first_record = || {
            // This replica has no history, for example after a restart. The daily private check may have become due in
            // the meantime, so its time is computed from the previous check instead of from now.
            let previous = check.due.saturating_sub(check.interval).unwrap_or(check.due);
            // A warning may come from a failing `check` block, which rules out sharing. Only a private plan shows
            // whether it does, so a Workspace with warnings starts with one.
            Record::until(if check.has_warnings {
                now
            } else {
                next_private_check(uid, previous)
            })
        };
        let record = all.entry(uid.to_owned()).or_insert_with(first_record);

        let is_skipped = record.checks_to_skip > 0;
        record.checks_to_skip = record.checks_to_skip.saturating_sub(1);
        !is_skipped && now < record.shares_until
    }

    /// Whether the next check is known to be private. Unlike [`Self::allows_attempt`], this changes nothing.
    pub(in crate::run) fn skips_next(&self, uid: &str, now: Timestamp) -> bool {
        let all = self.0.lock();
        all.get(uid)
            .is_some_and(|record| record.checks_to_skip > 0 || now >= record.shares_until)
    }

    /// Records the result of a shared attempt. After consecutive misses, the next 0, 1, 3, 7 and more attempts are
    /// skipped. The first miss skips none, because it may not be specific to this Workspace: the failure of one shared
    /// process causes a miss for every Workspace that uses it.
    pub(in crate::run) fn record_attempt(&self, uid: &str, is_unchanged: bool) {
        let mut all = self.0.lock();
        let Some(record) = all.get_mut(uid) else { return };

        if is_unchanged {
            record.checks_to_skip = 0;
            record.misses = 0;
        } else {
            record.checks_to_skip = (1 << record.misses) - 1;
            record.misses = (record.misses + 1).min(MAX_DOUBLINGS);
        }
    }

    /// Records a private plan, which permits sharing until the next daily private check. While a condition of the
    /// configuration fails, every check is private instead, so that the status shows when it passes again.
    pub(in crate::run) fn record_private_plan(&self, uid: &str, conditions_pass: bool, now: Timestamp) {
        let next = next_private_check(uid, now + MIN_SHARED_PERIOD);
        let mut all = self.0.lock();
        let record = all.entry(uid.to_owned()).or_insert(Record::until(now));
        record.shares_until = if conditions_pass { next } else { now };
    }

    pub(in crate::run) fn record_request(&self, uid: &str, now: Timestamp) {
        let mut all = self.0.lock();
        let record = all.entry(uid.to_owned()).or_insert(Record::until(now));
        record.requested_at = Some(now);
    }

    /// The check must not use a process that started before this time, because its caches may be outdated.
    ///
    /// A process must be newer than a user's last request for a run. For an infrequent check, it must also have started
    /// after the check became due. Frequent checks reuse the processes of earlier runs.
    pub(in crate::run) fn earliest_start(&self, uid: &str, check: Check) -> Timestamp {
        let requested_at = self.0.lock().get(uid).and_then(|record| record.requested_at);
        let due = (!is_frequent(check.interval)).then_some(check.due);
        requested_at.max(due).unwrap_or(Timestamp::MIN)
    }

    pub(in crate::run) fn forget(&self, uid: &str) {
        self.0.lock().remove(uid);
    }
}

/// The time of the first daily private check from `after` on. The UID gives each Workspace a fixed time of day, which
/// spreads the private checks, and which restarts do not postpone.
fn next_private_check(uid: &str, after: Timestamp) -> Timestamp {
    let [a, b, c, d, ..] = *blake3::hash(uid.as_bytes()).as_bytes();
    let offset = i64::from(u32::from_le_bytes([a, b, c, d]));
    let wait = (offset - after.as_second()).rem_euclid(PRIVATE_INTERVAL.as_secs());
    after + SignedDuration::from_secs(wait)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn allows(all: &Eligibility, due: Timestamp) -> bool {
        let check = Check {
            due,
            interval: std::time::Duration::from_secs(600),
            may_share: true,
            has_warnings: false,
        };
        all.allows_attempt("a", check, due)
    }

    #[test]
    fn attempts_become_rarer_until_one_succeeds() {
        let (all, now, mut attempts) = (Eligibility::default(), ashlar_clock::now(), Vec::new());
        for check in 0..=191 {
            all.record_private_plan("a", true, now);
            if allows(&all, now) {
                attempts.push(check);
                all.record_attempt("a", false);
            }
        }
        assert_eq!(attempts, [0, 1, 3, 7, 15, 31, 63, 127, 191]);
        assert!(all.skips_next("a", now));
        all.record_attempt("a", true);
        assert!(allows(&all, now));
    }

    #[test]
    fn a_check_is_private_once_a_day_and_while_a_condition_fails() {
        let (all, now) = (Eligibility::default(), ashlar_clock::now());
        all.record_private_plan("a", true, now);
        assert!(allows(&all, now + MIN_SHARED_PERIOD / 2));
        all.record_attempt("a", true);
        assert!(!allows(&all, now + MIN_SHARED_PERIOD + PRIVATE_INTERVAL));
        all.record_private_plan("a", false, now);
        assert!(!allows(&all, now));
    }

    #[test]
    fn a_process_must_be_newer_than_a_request_and_than_an_infrequent_check() {
        let (all, requested_at) = (Eligibility::default(), Timestamp::UNIX_EPOCH);
        let due = requested_at + SignedDuration::from_secs(30);
        all.record_request("a", requested_at);
        for (uid, seconds, expected) in [
            ("a", 120, requested_at),
            ("b", 120, Timestamp::MIN),
            ("a", 121, due),
            ("b", 121, due),
        ] {
            let check = Check {
                due,
                interval: std::time::Duration::from_secs(seconds),
                may_share: true,
                has_warnings: false,
            };
            assert_eq!(all.earliest_start(uid, check), expected, "{uid} {seconds}");
        }
    }

    #[test]
    fn restarts_do_not_postpone_the_private_check() {
        let due = next_private_check("a", Timestamp::UNIX_EPOCH) + PRIVATE_INTERVAL;
        for hours in [23, 12, 1] {
            let restarted = Eligibility::default();
            assert!(allows(&restarted, due - SignedDuration::from_hours(hours)));
            assert!(!allows(&restarted, due));
        }
        assert!(!allows(
            &Eligibility::default(),
            due + SignedDuration::from_mins(5)
        ));
        assert_ne!(next_private_check("b", due), due);
    }

    #[test]
    fn after_a_restart_a_check_with_warnings_is_private_once() {
        let due = next_private_check("a", Timestamp::UNIX_EPOCH) + SignedDuration::from_hours(2);
        let check = Check {
            due,
            interval: std::time::Duration::from_secs(600),
            may_share: true,
            has_warnings: true,
        };
        let all = Eligibility::default();
        assert!(!all.allows_attempt("a", check, due));
        all.record_private_plan("a", true, due);
        assert!(all.allows_attempt("a", check, due));
    }
}
