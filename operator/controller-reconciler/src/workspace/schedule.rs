//! When to plan, retry and reconcile again. Pure.

use std::time::Duration;

use ashlar_api::Workspace;
use ashlar_controller_model::time::spec_duration;
use jiff::{SignedDuration, Timestamp};
use kube::ResourceExt;
use sha2::{Digest, Sha256};

use super::{
    decision::{Decision, Idle},
    observation::{Freshness, Observation},
    obstacles::{assess, obstacle::Poll},
};
use crate::cluster::gitops::intent::Intent;

pub(super) const MAX_BACKOFF: Duration = Duration::from_secs(3600);
const MIN_REQUEUE: Duration = Duration::from_millis(500);
const FINALIZER_REQUEUE: Duration = Duration::from_secs(5);
const GITOPS_POLL: SignedDuration = SignedDuration::from_secs(15);
/// How often a destroy that waits for something else looks for new evidence, such as a revert.
const EVIDENCE_POLL: SignedDuration = SignedDuration::from_secs(60);
/// How often a Workspace that waits for another object checks whether a sync has begun to wait for the Workspace.
const SYNC_POLL: SignedDuration = SignedDuration::from_secs(30);

/// The durations in a Workspace's spec.
#[derive(Clone, Copy, Debug)]
pub(super) struct Schedule {
    pub(super) interval: Duration,
    pub(super) retry: Duration,
    pub(super) timeout: Duration,
    /// A number from 0 to 1 that is derived from the UID. It spreads Workspaces over time.
    pub(super) jitter: f64,
    /// If set, checks are due when the Unix time minus this number is a multiple of the interval.
    pub(super) phase: Option<u64>,
}

impl Schedule {
    pub(super) fn of(workspace: &Workspace) -> Self {
        let spec = &workspace.spec;
        Self {
            interval: spec_duration(&spec.interval, 600, 30),
            retry: spec_duration(&spec.retry_interval, 60, 1),
            timeout: spec_duration(&spec.timeout, 3600, 10),
            jitter: f64::from(Sha256::digest(workspace.uid().unwrap_or_default())[0]) / 255.0,
            phase: None,
        }
    }

    /// Makes the checks of all Workspaces with the same namespace, ServiceAccount and interval due together.
    pub(super) fn aligned(self, workspace: &Workspace) -> Self {
        let account = workspace.spec.service_account_name.as_deref().unwrap_or_default();
        let hash = Sha256::digest(format!("{}/{account}", workspace.namespace().unwrap_or_default()));
        let phase = Some(u32::from_be_bytes([hash[0], hash[1], hash[2], hash[3]]).into());
        Self { phase, ..self }
    }

    /// The time until the next check: at most the interval, which is shortened by up to a tenth unless checks are aligned.
    pub(super) fn until_check(self, now: Timestamp) -> Duration {
        let Some(phase) = self.phase else {
            return self.interval.mul_f64(1.0 - 0.1 * self.jitter);
        };
        let period = self.interval.as_secs().max(1);
        let mut seconds =
            period - (now.as_second().unsigned_abs() % period + period - phase % period) % period;
        // Directly after an apply, an eventually consistent API could report drift.
        if seconds < period / 10 {
            seconds += period / 2;
        }
        let fraction = Duration::from_nanos(now.subsec_nanosecond().unsigned_abs().into());
        Duration::from_secs(seconds).saturating_sub(fraction)
    }

    /// The retry interval, doubled for each earlier consecutive failure.
    pub(super) fn backoff(self, failures: i32) -> Duration {
        self.retry
            .saturating_mul(1 << failures.clamp(0, 16))
            .min(MAX_BACKOFF.max(self.retry))
    }
}

/// The delay before the next reconcile, unless a watch or a run triggers one earlier.
pub(super) fn requeue_after(observed: &Observation, decision: &Decision, schedule: Schedule) -> Duration {
    let until = |time: Timestamp| {
        Duration::try_from(time.duration_since(observed.now))
            .unwrap_or_default()
            .max(MIN_REQUEUE)
    };
    let next_check = observed.due.map_or(schedule.interval, until);
    let poll = match decision {
        Decision::Wait(obstacle) => obstacle.poll,
        Decision::Idle(Idle::Drifted) => Poll::NextCheck,
        Decision::AddFinalizer => Poll::Soon,
        // An event ends every other wait. The interval covers missed events.
        _ => Poll::Interval,
    };
    let delay = match (decision, poll) {
        (Decision::Idle(Idle::Destroyed), _) if observed.inputs_digest().is_none() => schedule.interval,
        (
            Decision::Idle(Idle::InSync | Idle::Deferred | Idle::Destroyed | Idle::PlanOnly | Idle::Observed),
            _,
        ) => next_check,
        (_, Poll::NextCheck) if observed.operation.is_none() && !observed.deleting => next_check,
        (_, Poll::NextCheck | Poll::Interval) => schedule.interval,
        (_, Poll::At(time)) => until(time),
        (_, Poll::Soon) => FINALIZER_REQUEUE,
        (_, Poll::Transient) if observed.deleting => FINALIZER_REQUEUE,
        (_, Poll::Transient | Poll::Retry) => schedule.retry.min(schedule.interval),
    };
    // The end of a fetch triggers a reconcile.
    let source = observed
        .source
        .as_ref()
        .filter(|_| !observed.suspended && !observed.deleting && !matches!(decision, Decision::Fetch(_)));
    let next_fetch = source.and_then(|source| match source.freshness {
        Freshness::NothingToFetch => None,
        Freshness::Outdated => source.retry_at,
        Freshness::PollAt(time) => source.retry_at.max(Some(time)),
    });
    let background = [observed.store_holds_at, observed.replica.check_at]
        .into_iter()
        .flatten()
        .filter(|time| *time > observed.now);
    let deadlines = next_fetch
        .into_iter()
        .chain(observed.findings.recheck_at)
        .chain(assess(observed).approvals.tally.next_expiry)
        .chain(next_gitops_check(observed))
        .chain(background);
    deadlines.map(until).fold(delay, Duration::min)
}

/// No watch reports a change to an Application, a Kustomization or a Helm release.
fn next_gitops_check(observed: &Observation) -> Option<Timestamp> {
    match observed.intent {
        Intent::NoEvidence | Intent::Removed if !observed.sync_wait.is_active => {
            match observed.successor_deadline {
                Some(deadline) if deadline > observed.now => Some(deadline),
                _ if observed.sync_wait.is_exposed => observed.now.checked_add(SYNC_POLL).ok(),
                Some(_) => observed.now.checked_add(EVIDENCE_POLL).ok(),
                None => None,
            }
        }
        _ => observed.now.checked_add(GITOPS_POLL).ok(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        cluster::gitops::intent::Evidence,
        workspace::decide::{decide, tests::pending},
    };
    use ashlar_controller_model::time::status_time_after;

    const SCHEDULE: Schedule = Schedule {
        interval: Duration::from_secs(600),
        retry: Duration::ZERO,
        timeout: Duration::ZERO,
        jitter: 0.3,
        phase: Some(1300),
    };

    #[test]
    fn gitops_tools_are_asked_at_the_deadline_and_then_periodically() {
        let mut observed = pending();
        let delay = |observed: &Observation| requeue_after(observed, &decide(observed), SCHEDULE).as_secs();
        observed.successor_deadline = Some(observed.now + SignedDuration::from_secs(20));
        assert_eq!(delay(&observed), 20);
        (observed.successor_deadline, observed.intent) = (Some(observed.now), Intent::Removed);
        assert_eq!(delay(&observed), 60);
        observed.successor_deadline = None;
        assert_eq!(delay(&observed), 600);
        observed.sync_wait.is_exposed = true;
        assert_eq!(delay(&observed), 30);
        observed.sync_wait.is_active = true;
        assert_eq!(delay(&observed), 15);
        (observed.sync_wait.is_active, observed.intent) = (false, Intent::Desired(Evidence::Earlier));
        assert_eq!(delay(&observed), 15);
    }

    #[test]
    fn aligned_checks_are_due_together_but_not_right_after_a_run() {
        let due = |millis| {
            let now = Timestamp::from_millisecond(millis).unwrap();
            status_time_after(now, SCHEDULE.until_check(now)).0.as_second()
        };
        assert_eq!([6_100_000, 6_100_400, 6_333_333, 6_640_000].map(due), [6700; 4]);
        assert_eq!([6_699_000, 7_000_000].map(due), [7000, 7300]);
    }
}
