//! Decides which of a namespace's waiting runs are retried, and when. Pure.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use ashlar_controller_model::{kubernetes::workspace_ref::WorkspaceRef, run::request::RunInfo};
use jiff::Timestamp;
use tokio::time::Instant;

use super::{capacity::Capacity, shortage::Shortage};

/// A waiting run is polled every few seconds. One that is not polled for this long has ended or moved to another replica.
const FORGET_AFTER: Duration = Duration::from_secs(20);
/// The least time between two retries of one run, in case the quota's status disagrees with admission.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// The current time. Polls follow the monotonic clock, and the limit of a wait follows the operator's.
#[derive(Clone, Copy)]
pub(super) struct Now {
    pub(super) instant: Instant,
    pub(super) time: Timestamp,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Standing {
    /// The run will fit after other Jobs have ended.
    Waiting,
    /// The quota has capacity for the run's Job, so the run must be restarted.
    Admitted,
    /// Other workloads leave too little of the quota, and have since this time.
    Blocked(Timestamp),
}

/// The waiting runs of one namespace, by lane. A run that is restarted keeps its place.
#[derive(Default)]
pub(super) struct Order {
    waiters: BTreeMap<String, Waiter>,
    arrivals: u64,
}

struct Waiter {
    workspace: WorkspaceRef,
    place: (Urgency, u64),
    /// The name of the rejected Job. Several runs can wait for the same reusable Job.
    job: String,
    shortage: Shortage,
    seen_at: Instant,
    standing: Standing,
    /// When the run was last known not to be blocked.
    unblocked_at: Timestamp,
    admitted_at: Option<Instant>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Urgency {
    Normal,
    DriftCheck,
    /// A preview is never admitted, because its restart would be delayed. Kubernetes retries its Pod.
    Preview,
}

impl Order {
    /// Adds or updates a run.
    pub(super) fn wait(&mut self, run: &RunInfo, job: &str, shortage: Shortage, now: Now) -> Standing {
        let urgency = match run {
            RunInfo { preview: Some(_), .. } => Urgency::Preview,
            RunInfo {
                is_low_priority: true,
                ..
            } => Urgency::DriftCheck,
            _ => Urgency::Normal,
        };
        let earlier = self.waiters.remove(&run.lane());
        self.arrivals += 1;

        let standing = match &earlier {
            // The restart has been rejected too.
            Some(earlier) if earlier.standing == Standing::Admitted && earlier.job != job => {
                Standing::Waiting
            }
            Some(earlier) => earlier.standing,
            None => Standing::Waiting,
        };
        let earlier = earlier.as_ref();
        let waiter = Waiter {
            workspace: run.workspace.clone(),
            place: (urgency, earlier.map_or(self.arrivals, |earlier| earlier.place.1)),
            job: job.to_owned(),
            shortage,
            seen_at: now.instant,
            standing,
            unblocked_at: earlier.map_or(now.time, |earlier| earlier.unblocked_at),
            admitted_at: earlier.and_then(|earlier| earlier.admitted_at),
        };
        self.waiters.insert(run.lane(), waiter);
        standing
    }

    /// Returns whether the run was waiting.
    pub(super) fn leave(&mut self, run: &RunInfo) -> bool {
        self.waiters.remove(&run.lane()).is_some()
    }

    pub(super) fn standing(&self, run: &RunInfo) -> Option<Standing> {
        Some(self.waiters.get(&run.lane())?.standing)
    }

    /// Whether the end of other Jobs would let a run start.
    pub(super) fn waits_for_jobs(&self) -> bool {
        let mut waiters = self.waiters.values();
        waiters.any(|waiter| !matches!(waiter.standing, Standing::Blocked(_)))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.waiters.is_empty()
    }

    /// The names of the Jobs that wait for quota.
    pub(super) fn jobs(&self) -> BTreeSet<String> {
        self.waiters.values().map(|waiter| waiter.job.clone()).collect()
    }

    /// Admits the first runs that fit, and returns their Workspaces.
    ///
    /// Each Job reserves what it needs, even if that does not fit yet, so that smaller waiting Pods do not overtake it.
    /// A blocked one reserves nothing.
    pub(super) fn admit(&mut self, capacity: &Capacity, now: Now) -> Vec<WorkspaceRef> {
        self.waiters
            .retain(|_, waiter| now.instant - waiter.seen_at < FORGET_AFTER);
        let mut waiters = Vec::from_iter(self.waiters.values_mut());
        waiters.sort_by_key(|waiter| waiter.place);

        let mut reserved = BTreeMap::new();
        let mut fitting = BTreeMap::new();
        let mut admitted = Vec::new();
        for waiter in waiters {
            let is_admitted = waiter.standing == Standing::Admitted;
            if !is_admitted && !capacity.will_fit(&waiter.shortage) {
                waiter.standing = Standing::Blocked(waiter.unblocked_at);
                continue;
            }
            waiter.unblocked_at = now.time;

            let fits = *fitting
                .entry(waiter.job.clone())
                .or_insert_with(|| reserve(&mut reserved, capacity, &waiter.shortage));
            if is_admitted {
                continue;
            }
            waiter.standing = Standing::Waiting;
            let may_retry = waiter
                .admitted_at
                .is_none_or(|time| now.instant - time >= RETRY_INTERVAL);
            if fits && may_retry && waiter.place.0 != Urgency::Preview {
                waiter.standing = Standing::Admitted;
                waiter.admitted_at = Some(now.instant);
                admitted.push(waiter.workspace.clone());
            }
        }
        admitted
    }
}

/// Adds a request to `reserved`, which has the amounts by quota and resource. Returns whether all of them fit.
fn reserve(reserved: &mut BTreeMap<(String, String), f64>, capacity: &Capacity, shortage: &Shortage) -> bool {
    let mut fits = true;
    for (resource, amount) in &shortage.requested {
        let total = reserved
            .entry((shortage.quota.clone(), resource.clone()))
            .or_default();
        *total += amount;
        fits &= capacity.has(&shortage.quota, resource, *total);
    }
    fits
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    struct Fixture {
        order: Order,
        now: Now,
    }

    impl Fixture {
        fn new() -> Self {
            Self {
                order: Order::default(),
                now: Now {
                    instant: Instant::now(),
                    time: Timestamp::UNIX_EPOCH,
                },
            }
        }

        /// A Workspace whose name starts with `check` runs a drift check.
        fn wait(&mut self, name: &str, job: &str, cpu: &str) -> Standing {
            let workspace =
                json!({"namespace": "n", "name": name, "uid": name, "terraform_workspace": "default"});
            let run = json!({
                "id": {"workspace_uid": name, "requested_at": Timestamp::UNIX_EPOCH}, "workspace": workspace,
                "generation": 1, "kind": {"Plan": ["Apply", "Interval"]}, "annotations": {},
                "is_low_priority": name.starts_with("check"),
            });
            let message = format!("exceeded quota: team, requested: cpu={cpu}, used: cpu=1, limited: cpu=1");
            let shortage = Shortage::parse(&message).unwrap();
            self.order
                .wait(&serde_json::from_value(run).unwrap(), job, shortage, self.now)
        }

        /// The Workspaces that are admitted if Jobs use this much of one CPU.
        fn admit(&mut self, used: &str) -> String {
            self.admit_with(used, used)
        }

        fn admit_with(&mut self, used: &str, by_jobs: &str) -> String {
            let quota = json!({"metadata": {}, "status": {"hard": {"cpu": "1"}, "used": {"cpu": used}}});
            let container = json!({"name": "ashlar", "resources": {"requests": {"cpu": by_jobs}}});
            let pod = json!({"metadata": {}, "spec": {"containers": [container]}});
            let capacity = Capacity {
                quotas: Some([("team".to_owned(), serde_json::from_value(quota).unwrap())].into()),
                job_pods: vec![serde_json::from_value(pod).unwrap()],
            };
            let admitted = self.order.admit(&capacity, self.now);
            Vec::from_iter(admitted.into_iter().map(|workspace| workspace.name)).join(" ")
        }
    }

    #[test]
    fn a_run_that_other_workloads_block_delays_no_other() {
        let mut fixture = Fixture::new();
        fixture.wait("large", "1", "500m");
        assert_eq!(fixture.admit_with("1", "250m"), "");
        assert!(!fixture.order.waits_for_jobs());

        fixture.now.time += Duration::from_secs(60);
        fixture.wait("small", "2", "250m");
        assert_eq!(fixture.admit_with("750m", "0"), "small");
        assert_eq!(
            fixture.wait("large", "restarted", "500m"),
            Standing::Blocked(Timestamp::UNIX_EPOCH)
        );
        assert_eq!(fixture.admit("0"), "large");
    }

    #[test]
    fn runs_are_admitted_in_order_and_drift_checks_last() {
        let mut fixture = Fixture::new();
        for name in ["check", "z", "y", "x"] {
            assert_eq!(fixture.wait(name, name, "100m"), Standing::Waiting);
        }
        assert_eq!(fixture.admit("1"), "");
        assert_eq!(fixture.admit("800m"), "z y");
        // The admitted runs still reserve their share.
        assert_eq!(fixture.admit("800m"), "");
        assert_eq!(fixture.admit("600m"), "x check");
    }

    #[test]
    fn a_small_pod_does_not_overtake_a_large_one() {
        let mut fixture = Fixture::new();
        fixture.wait("large", "1", "900m");
        fixture.wait("small", "2", "100m");
        assert_eq!(fixture.admit("500m"), "");
    }

    #[test]
    fn the_runs_of_one_reusable_job_need_one_pod() {
        let mut fixture = Fixture::new();
        for (name, job) in [("a", "reusable"), ("b", "own"), ("c", "reusable")] {
            fixture.wait(name, job, "1");
        }
        assert_eq!(fixture.admit("0"), "a c");
    }

    #[test]
    fn a_run_that_is_rejected_again_keeps_its_place_but_does_not_spin() {
        let mut fixture = Fixture::new();
        fixture.wait("first", "1", "1");
        fixture.wait("second", "2", "1");
        assert_eq!(fixture.admit("0"), "first");
        assert_eq!(fixture.wait("first", "1", "1"), Standing::Admitted);

        assert_eq!(fixture.wait("first", "restarted", "1"), Standing::Waiting);
        assert_eq!(fixture.admit("0"), "");
        fixture.now.instant += RETRY_INTERVAL;
        assert_eq!(fixture.admit("0"), "first");
    }

    #[test]
    fn a_run_that_is_no_longer_polled_blocks_nothing() {
        let mut fixture = Fixture::new();
        fixture.wait("gone", "1", "1");
        fixture.now.instant += FORGET_AFTER;
        fixture.wait("next", "2", "1");
        assert_eq!(fixture.admit("0"), "next");
    }
}
