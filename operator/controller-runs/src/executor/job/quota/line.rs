//! Decides which of a namespace's waiting runs try again, and when. Pure.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use ashlar_controller_model::{
    kubernetes::{quantity, workspace_ref::WorkspaceRef},
    run::request::RunInfo,
};
use k8s_openapi::api::core::v1::ResourceQuota;
use tokio::time::Instant;

use super::shortage::Shortage;

/// A waiting run is polled every few seconds. One that is not polled for this long has ended or moved to another replica.
const FORGET_AFTER: Duration = Duration::from_secs(20);
/// The least time between two calls of one run, in case the quota's status disagrees with admission.
const CALL_INTERVAL: Duration = Duration::from_secs(1);

/// The waiting runs of one namespace, by lane. A run that is restarted keeps its place.
#[derive(Default)]
pub(super) struct Line {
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
    /// Whether the quota has room for `job`, so that the run must be restarted.
    is_called: bool,
    called_at: Option<Instant>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Urgency {
    Normal,
    DriftCheck,
    /// A preview is never called, because its restart would be delayed. Kubernetes retries its Pod.
    Preview,
}

impl Line {
    /// Adds or updates a run. Returns whether it is called.
    pub(super) fn wait(&mut self, run: &RunInfo, job: &str, shortage: Shortage, now: Instant) -> bool {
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

        let waiter = Waiter {
            workspace: run.workspace.clone(),
            place: (
                urgency,
                earlier.as_ref().map_or(self.arrivals, |earlier| earlier.place.1),
            ),
            job: job.to_owned(),
            shortage,
            seen_at: now,
            is_called: earlier
                .as_ref()
                .is_some_and(|earlier| earlier.is_called && earlier.job == job),
            called_at: earlier.and_then(|earlier| earlier.called_at),
        };
        let is_called = waiter.is_called;
        self.waiters.insert(run.lane(), waiter);
        is_called
    }

    /// Returns whether the run was waiting.
    pub(super) fn leave(&mut self, run: &RunInfo) -> bool {
        self.waiters.remove(&run.lane()).is_some()
    }

    pub(super) fn is_called(&self, run: &RunInfo) -> bool {
        self.waiters
            .get(&run.lane())
            .is_some_and(|waiter| waiter.is_called)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.waiters.is_empty()
    }

    /// The names of the Jobs that wait for quota.
    pub(super) fn jobs(&self) -> BTreeSet<String> {
        self.waiters.values().map(|waiter| waiter.job.clone()).collect()
    }

    /// Calls the first runs for which `quotas` have room, and returns their Workspaces.
    ///
    /// Each Job reserves what it needs, even if that does not fit yet, so that smaller Pods do not overtake it.
    pub(super) fn call(
        &mut self,
        quotas: &BTreeMap<String, ResourceQuota>,
        now: Instant,
    ) -> Vec<WorkspaceRef> {
        self.waiters
            .retain(|_, waiter| now - waiter.seen_at < FORGET_AFTER);
        let mut waiters = Vec::from_iter(self.waiters.values_mut());
        waiters.sort_by_key(|waiter| waiter.place);

        let mut reserved = BTreeMap::new();
        let mut fitting = BTreeMap::new();
        let mut called = Vec::new();
        for waiter in waiters {
            let fits = *fitting
                .entry(waiter.job.clone())
                .or_insert_with(|| reserve(&mut reserved, quotas, &waiter.shortage));
            let is_rested = waiter.called_at.is_none_or(|time| now - time >= CALL_INTERVAL);
            if fits && is_rested && !waiter.is_called && waiter.place.0 != Urgency::Preview {
                waiter.is_called = true;
                waiter.called_at = Some(now);
                called.push(waiter.workspace.clone());
            }
        }
        called
    }
}

/// Adds a request to `reserved`, which has the amounts by quota and resource. Returns whether all of them fit.
fn reserve(
    reserved: &mut BTreeMap<(String, String), f64>,
    quotas: &BTreeMap<String, ResourceQuota>,
    shortage: &Shortage,
) -> bool {
    let mut fits = true;
    for (resource, amount) in &shortage.requested {
        let total = reserved
            .entry((shortage.quota.clone(), resource.clone()))
            .or_default();
        *total += amount;
        let free = quotas
            .get(&shortage.quota)
            .and_then(|quota| free(quota, resource));
        // Amounts such as `100m` are not exact as floating-point numbers.
        fits &= free.is_some_and(|free| *total <= free + 1e-6);
    }
    fits
}

fn free(quota: &ResourceQuota, resource: &str) -> Option<f64> {
    let status = quota.status.as_ref()?;
    let hard = quantity::parse(&status.hard.as_ref()?.get(resource)?.0)?;
    let used = quantity::parse(&status.used.as_ref()?.get(resource)?.0)?;
    Some(hard - used)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    struct Fixture {
        line: Line,
        now: Instant,
    }

    impl Fixture {
        fn new() -> Self {
            Self {
                line: Line::default(),
                now: Instant::now(),
            }
        }

        /// A Workspace whose name starts with `check` runs a drift check.
        fn wait(&mut self, name: &str, job: &str, cpu: &str) -> bool {
            let workspace =
                json!({"namespace": "n", "name": name, "uid": name, "terraform_workspace": "default"});
            let run = json!({
                "id": {"workspace_uid": name, "requested_at": jiff::Timestamp::UNIX_EPOCH}, "workspace": workspace,
                "generation": 1, "kind": {"Plan": ["Apply", "Interval"]}, "annotations": {},
                "is_low_priority": name.starts_with("check"),
            });
            let message = format!("exceeded quota: team, requested: cpu={cpu}, used: cpu=1, limited: cpu=1");
            let shortage = Shortage::parse(&message).unwrap();
            self.line
                .wait(&serde_json::from_value(run).unwrap(), job, shortage, self.now)
        }

        /// The Workspaces that are called if this much of one CPU is used.
        fn call(&mut self, used: &str) -> String {
            let quota = json!({"metadata": {}, "status": {"hard": {"cpu": "1"}, "used": {"cpu": used}}});
            let quotas = [("team".to_owned(), serde_json::from_value(quota).unwrap())].into();
            let called = self.line.call(&quotas, self.now);
            Vec::from_iter(called.into_iter().map(|workspace| workspace.name)).join(" ")
        }
    }

    #[test]
    fn runs_are_called_in_order_and_drift_checks_last() {
        let mut fixture = Fixture::new();
        for name in ["check", "z", "y", "x"] {
            assert!(!fixture.wait(name, name, "100m"));
        }
        assert_eq!(fixture.call("1"), "");
        assert_eq!(fixture.call("800m"), "z y");
        // The called runs still reserve their share.
        assert_eq!(fixture.call("800m"), "");
        assert_eq!(fixture.call("600m"), "x check");
    }

    #[test]
    fn a_small_pod_does_not_overtake_a_large_one() {
        let mut fixture = Fixture::new();
        fixture.wait("large", "1", "900m");
        fixture.wait("small", "2", "100m");
        assert_eq!(fixture.call("500m"), "");
    }

    #[test]
    fn the_runs_of_one_reusable_job_need_one_pod() {
        let mut fixture = Fixture::new();
        for (name, job) in [("a", "reusable"), ("b", "own"), ("c", "reusable")] {
            fixture.wait(name, job, "1");
        }
        assert_eq!(fixture.call("0"), "a c");
    }

    #[test]
    fn a_run_that_is_rejected_again_keeps_its_place_but_does_not_spin() {
        let mut fixture = Fixture::new();
        fixture.wait("first", "1", "1");
        fixture.wait("second", "2", "1");
        assert_eq!(fixture.call("0"), "first");
        assert!(fixture.wait("first", "1", "1"));

        assert!(!fixture.wait("first", "restarted", "1"));
        assert_eq!(fixture.call("0"), "");
        fixture.now += CALL_INTERVAL;
        assert_eq!(fixture.call("0"), "first");
    }

    #[test]
    fn a_run_that_is_no_longer_polled_blocks_nothing() {
        let mut fixture = Fixture::new();
        fixture.wait("gone", "1", "1");
        fixture.now += FORGET_AFTER;
        fixture.wait("next", "2", "1");
        assert_eq!(fixture.call("0"), "next");
    }
}
