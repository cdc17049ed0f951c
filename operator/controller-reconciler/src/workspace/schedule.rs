//! When to plan, retry and reconcile again. Pure.

use std::time::Duration;

use ashlar_api::Workspace;
use ashlar_controller_model::reporting::time::spec_duration;
use jiff::{SignedDuration, Timestamp};
use kube::ResourceExt;
use sha2::{Digest, Sha256};

use super::{
    decision::{Decision, Idle},
    observation::{Freshness, Observation},
    obstacles::{assess, obstacle::Poll},
};
use crate::cluster::gitops::intent::Intent;

/// The default and the minimum of `spec.interval`.
const DEFAULT_INTERVAL_SECONDS: u64 = 600;
const MIN_INTERVAL_SECONDS: u64 = 30;
/// The default and the minimum of `spec.retryInterval`.
const DEFAULT_RETRY_SECONDS: u64 = 60;
const MIN_RETRY_SECONDS: u64 = 1;
/// The default and the minimum of `spec.timeout`.
const DEFAULT_TIMEOUT_SECONDS: u64 = 3600;
const MIN_TIMEOUT_SECONDS: u64 = 10;
/// The largest part of the interval by which jitter shortens it.
const MAX_JITTER: f64 = 0.1;
const MAX_BACKOFF_DOUBLINGS: i32 = 16;

pub(super) const MAX_BACKOFF: Duration = Duration::from_secs(3600);
const MIN_REQUEUE: Duration = Duration::from_millis(500);
/// The delay of [`Poll::Soon`], and of a transient problem during a deletion.
const FINALIZER_REQUEUE: Duration = Duration::from_secs(5);
/// How often the GitOps tools are read while the Workspace waits for one of them.
const GITOPS_POLL: SignedDuration = SignedDuration::from_secs(15);
/// How often the GitOps tools are read while a destroy waits for another reason, such as an approval. They may show
/// that the resources are wanted again, for example after a revert.
const EVIDENCE_POLL: SignedDuration = SignedDuration::from_secs(60);
/// How often Argo CD is read while the Workspace waits for another object. A sync can begin to wait for the Workspace
/// in turn, and no watch reports that.
const SYNC_POLL: SignedDuration = SignedDuration::from_secs(30);

/// The durations in a Workspace's spec.
#[derive(Clone, Copy, Debug)]
pub(super) struct Schedule {
    pub(super) interval: Duration,
    pub(super) retry: Duration,
    pub(super) timeout: Duration,
    /// A number from 0 to 1 that is derived from the UID. It spreads Workspaces over time.
    pub(super) jitter: f64,
    /// If set, drift checks are *aligned*: they are due when the Unix time minus this number is a multiple of the
    /// interval.
    pub(super) phase: Option<u64>,
}

impl Schedule {
    pub(super) fn of(workspace: &Workspace) -> Self {
        let spec = &workspace.spec;
        let uid_hash = Sha256::digest(workspace.uid().unwrap_or_default());

        Self {
            interval: spec_duration(&spec.interval, DEFAULT_INTERVAL_SECONDS, MIN_INTERVAL_SECONDS),
            retry: spec_duration(&spec.retry_interval, DEFAULT_RETRY_SECONDS, MIN_RETRY_SECONDS),
            timeout: spec_duration(&spec.timeout, DEFAULT_TIMEOUT_SECONDS, MIN_TIMEOUT_SECONDS),
            jitter: f64::from(uid_hash[0]) / f64::from(u8::MAX),
            phase: None,
        }
    }

    /// Makes the drift checks of all Workspaces with the same namespace, ServiceAccount and interval due together, so
    /// that they can share provider processes or a Job.
    pub(super) fn aligned(self, workspace: &Workspace) -> Self {
        let account = workspace.spec.service_account_name.as_deref().unwrap_or_default();
        let namespace = workspace.namespace().unwrap_or_default();
        let hash = Sha256::digest(format!("{namespace}/{account}"));

        let phase = Some(u32::from_be_bytes([hash[0], hash[1], hash[2], hash[3]]).into());
        Self { phase, ..self }
    }

    /// The time until the next drift check, which is at most the interval.
    ///
    /// Ordinarily, jitter shortens the interval by up to a tenth. An aligned check is instead due at the next time that
    /// matches the phase. For example, with an interval of 600 s and a phase of 100, checks are due at the Unix times
    /// 100, 700, 1300 and so on.
    pub(super) fn until_check(self, now: Timestamp) -> Duration {
        let Some(phase) = self.phase else {
            return self.interval.mul_f64(1.0 - MAX_JITTER * self.jitter);
        };

        let period = self.interval.as_secs().max(1);
        let position = now.as_second().unsigned_abs() % period;
        let since_last_check = (position + period - phase % period) % period;
        let mut seconds = period - since_last_check;

        // This can be called directly after an apply, when an eventually consistent API could report drift. So a check
        // that would follow very soon is delayed by half an interval.
        if seconds < period / 10 {
            seconds += period / 2;
        }

        let fraction = Duration::from_nanos(now.subsec_nanosecond().unsigned_abs().into());
        Duration::from_secs(seconds).saturating_sub(fraction)
    }

    /// The retry interval, doubled for each earlier consecutive failure.
    pub(super) fn backoff(self, failures: i32) -> Duration {
        let factor = 1 << failures.clamp(0, MAX_BACKOFF_DOUBLINGS);
        let limit = MAX_BACKOFF.max(self.retry);
        self.retry.saturating_mul(factor).min(limit)
    }
}

/// The delay before the next reconcile, unless a watch or a run triggers one earlier.
pub(super) fn requeue_after(observed: &Observation, decision: &Decision, schedule: Schedule) -> Duration {
    let background_runs = [observed.store_holds_at, observed.replica.check_at]
        .into_iter()
        .flatten()
        .filter(|time| *time > observed.now);
    let deadlines = next_fetch(observed, decision)
        .into_iter()
        .chain(observed.findings.recheck_at)
        .chain(assess(observed).approvals.tally.next_expiry)
        .chain(next_gitops_check(observed))
        .chain(background_runs);

    let delay = delay_of_decision(observed, decision, schedule);
    match deadlines.min() {
        Some(deadline) => delay.min(delay_until(deadline, observed.now)),
        None => delay,
    }
}

fn delay_until(time: Timestamp, now: Timestamp) -> Duration {
    let remaining = Duration::try_from(time.duration_since(now)).unwrap_or_default();
    remaining.max(MIN_REQUEUE)
}

/// How long the decision stays valid without an event.
fn delay_of_decision(observed: &Observation, decision: &Decision, schedule: Schedule) -> Duration {
    let next_check = match observed.due {
        Some(due) => delay_until(due, observed.now),
        None => schedule.interval,
    };

    let poll = match decision {
        // Without inputs, no periodic check can run.
        Decision::Idle(Idle::Destroyed) if observed.inputs_digest().is_none() => Poll::Interval,
        Decision::Idle(Idle::InSync | Idle::Deferred | Idle::Destroyed | Idle::PlanOnly | Idle::Observed) => {
            return next_check;
        }
        Decision::Idle(Idle::Drifted) => Poll::NextCheck,
        Decision::Wait(obstacle) => obstacle.poll,
        Decision::AddFinalizer => Poll::Soon,
        // An event ends every other wait. The interval covers missed events.
        _ => Poll::Interval,
    };

    match poll {
        Poll::NextCheck if observed.operation.is_none() && !observed.deleting => next_check,
        Poll::NextCheck | Poll::Interval => schedule.interval,
        Poll::At(time) => delay_until(time, observed.now),
        Poll::Soon => FINALIZER_REQUEUE,
        Poll::Transient if observed.deleting => FINALIZER_REQUEUE,
        Poll::Transient | Poll::Retry => schedule.retry.min(schedule.interval),
    }
}

/// When the source is polled, or a failed fetch is retried.
fn next_fetch(observed: &Observation, decision: &Decision) -> Option<Timestamp> {
    // The end of a fetch triggers a reconcile.
    let is_fetching = matches!(decision, Decision::Fetch(_));
    if observed.suspended || observed.deleting || is_fetching {
        return None;
    }

    let source = observed.source.as_ref()?;
    match source.freshness {
        Freshness::NothingToFetch => None,
        Freshness::Outdated => source.retry_at,
        Freshness::PollAt(time) => source.retry_at.max(Some(time)),
    }
}

/// When to read the GitOps tools again. No watch reports a change to an Application, a Kustomization or a
/// Helm release.
fn next_gitops_check(observed: &Observation) -> Option<Timestamp> {
    let after = |delay| observed.now.checked_add(delay).ok();

    // The *intent* is what the GitOps tools mean by deleting this Workspace. It is unclear if the Workspace may have
    // been renamed or moved, or if a request to the tools failed.
    let is_intent_clear = matches!(observed.intent, Intent::NoEvidence | Intent::Removed);
    if !is_intent_clear || observed.sync_wait.is_active {
        return after(GITOPS_POLL);
    }

    // Until this deadline, a destroy waits for a *successor*: a new Workspace that takes over the state.
    match observed.successor_deadline {
        Some(deadline) if deadline > observed.now => Some(deadline),
        _ if observed.sync_wait.is_exposed => after(SYNC_POLL),
        Some(_) => after(EVIDENCE_POLL),
        None => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        cluster::gitops::intent::SuccessorEvidence,
        workspace::decide::{decide, tests::pending},
    };
    use ashlar_controller_model::reporting::time::status_time_after;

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
        (observed.sync_wait.is_active, observed.intent) =
            (false, Intent::Desired(SuccessorEvidence::Earlier));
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
