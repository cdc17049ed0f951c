//! When to plan, retry and reconcile again. Pure.

use std::time::Duration;

use ashlar_api::Workspace;
use jiff::Timestamp;
use kube::ResourceExt;
use sha2::{Digest, Sha256};

use super::{
    decision::{Decision, Idle, Wait},
    observation::{Freshness, Observation},
};
use crate::model::time::spec_duration;

pub(super) const MAX_BACKOFF: Duration = Duration::from_secs(3600);
const MIN_REQUEUE: Duration = Duration::from_millis(500);
const FINALIZER_REQUEUE: Duration = Duration::from_secs(5);

/// The durations in a Workspace's spec.
#[derive(Clone, Copy, Debug)]
pub(super) struct Schedule {
    pub(super) interval: Duration,
    pub(super) retry: Duration,
    pub(super) timeout: Duration,
    /// A number from 0 to 1 that is derived from the UID. It spreads Workspaces over time.
    pub(super) jitter: f64,
}

impl Schedule {
    pub(super) fn of(workspace: &Workspace) -> Self {
        let spec = &workspace.spec;
        Self {
            interval: spec_duration(&spec.interval, 600, 30),
            retry: spec_duration(&spec.retry_interval, 60, 1),
            timeout: spec_duration(&spec.timeout, 3600, 10),
            jitter: f64::from(Sha256::digest(workspace.uid().unwrap_or_default())[0]) / 255.0,
        }
    }

    /// The interval, shortened by up to a tenth.
    pub(super) fn jittered_interval(self) -> Duration {
        self.interval.mul_f64(1.0 - 0.1 * self.jitter)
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
    let delay = match decision {
        Decision::Wait(Wait::Lock(wait)) => until(wait.until),
        Decision::Wait(Wait::Backoff { until: time, .. }) => until(*time),
        Decision::Wait(Wait::Unreadable(_)) if observed.deleting => FINALIZER_REQUEUE,
        Decision::Wait(Wait::Unreadable(_) | Wait::Conflict(_)) => schedule.retry,
        Decision::Idle(Idle::Destroyed) if observed.inputs_digest().is_none() => schedule.interval,
        Decision::Idle(Idle::InSync | Idle::Deferred | Idle::Destroyed | Idle::PlanOnly | Idle::Observed) => {
            observed.due.map_or(schedule.interval, until)
        }
        Decision::Idle(Idle::Drifted)
        | Decision::Wait(Wait::Obstacle(_) | Wait::Replica(_) | Wait::Approval { .. } | Wait::Uncertain(_))
            if observed.operation.is_none() && !observed.deleting =>
        {
            observed.due.map_or(schedule.interval, until)
        }
        // A dependency in another shard triggers no event.
        Decision::Wait(Wait::Dependency(_) | Wait::Outputs(_)) => schedule.retry.min(schedule.interval),
        Decision::Wait(Wait::Dependents(_) | Wait::Successor) => FINALIZER_REQUEUE,
        Decision::AddFinalizer => FINALIZER_REQUEUE,
        // An event ends every other wait. The interval covers missed events.
        _ => schedule.interval,
    };
    let source = observed
        .source
        .as_ref()
        .filter(|_| !observed.suspended && !observed.deleting);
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
        .chain(observed.verdict.recheck_at)
        .chain(background);
    deadlines.map(until).fold(delay, Duration::min)
}
