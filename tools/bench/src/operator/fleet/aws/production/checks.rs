//! Measures rounds of drift checks, and consecutive edits of one Workspace.

use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use ashlar_testkit::testbed::Workspace;
use jiff::Timestamp;
use serde_json::json;

use super::super::Bench;
use super::super::tally::{Observation, Outcome};
use super::super::workload::{self, RESOURCES, Stack, Workload};
use super::meter::{Meter, Usage};
use super::site::Site;
use super::{SAMPLE, Setup};
use crate::harness::measure::middle;

const ROUNDS: usize = 2;
const REST: Duration = Duration::from_secs(20);
/// The kubelet and containerd clean up for a moment after a Pod is gone.
const CLEAN_UP: Duration = Duration::from_secs(3);
const NEVER: &str = "2100-01-01T00:00:00Z";

pub(super) struct Figures {
    /// The usage of one check.
    pub(super) check: Usage,
    pub(super) pods_per_check: f64,
    /// The time to the plan of an edit that follows another.
    pub(super) second_edit: Duration,
}

pub(super) struct Fleet<'a> {
    pub(super) site: &'a Site,
    pub(super) workload: Workload,
}

pub(super) fn measure(bench: &Bench, site: &Site, setup: Setup) -> Result<Figures> {
    let size = if setup.is_grouped() {
        bench.workload.size
    } else {
        SAMPLE
    };
    let has_one_namespace = setup.is_grouped() || setup == Setup::Baseline;
    let workload = Workload {
        size,
        namespaces: if has_one_namespace { 1 } else { size },
        endpoint: bench.workload.endpoint.clone(),
    };
    let fleet = Fleet { site, workload };
    fleet.create(bench)?;

    let meter = Meter::calibrate(|| {
        sleep(REST);
        site.wait_for_rest()
    })?;
    let (pods, requests) = (site.started_pods()?, bench.stand_in.requests());
    let usage = meter.measure(|| (0..ROUNDS).try_for_each(|_| fleet.check_all(setup.is_grouped())))?;
    let checks = ROUNDS * size;
    bench.stand_in.check_health()?;
    ensure!(
        bench.stand_in.requests() - requests >= checks * RESOURCES,
        "the checks did not read all resources"
    );

    Ok(Figures {
        check: usage.times((checks as f64).recip()),
        pods_per_check: (site.started_pods()? - pods) as f64 / checks as f64,
        second_edit: fleet.second_edit()?,
    })
}

impl Fleet<'_> {
    /// Creates the Workspaces one after the other, and waits until their Jobs are gone.
    pub(super) fn create(&self, bench: &Bench) -> Result<()> {
        let Self { site, workload } = self;
        for (index, stack) in workload.stacks().enumerate() {
            let namespace = workload.namespace(stack);
            if index < workload.namespaces {
                site.onboard(&namespace)?;
                site.create_secret(&namespace, &workload.credentials_secret(stack))?;
            }
            site.create_secret(
                &namespace,
                &workload::state_secret(&bench.terraform.state, stack)?,
            )?;

            let mut spec = workload.spec(stack);
            spec["interval"] = json!(format!("{}s", bench.settings.interval.as_secs()));
            site.create_workspace(&namespace, &stack.name(), spec)?;
            site.wait_for(&stack.name(), Workspace::is_ready)?;
            self.schedule(stack, NEVER)?;
        }
        site.end_jobs()
    }

    fn schedule(&self, stack: Stack, time: &str) -> Result<()> {
        let (namespace, name) = (self.workload.namespace(stack), stack.name());
        let path = format!("/apis/ashlar.dev/v1alpha1/namespaces/{namespace}/workspaces/{name}/status");
        let earlier = self.schedulings(stack);
        self.site
            .api
            .patch(&path, &json!({"status": {"nextRunAt": time}}))?;
        self.site.wait_for(&name, |workspace| workspace.checks > earlier)
    }

    /// How often the Workspace's next check has been scheduled.
    fn schedulings(&self, stack: Stack) -> usize {
        self.site
            .watch
            .workspaces()
            .get(&stack.name())
            .map_or(0, |workspace| workspace.checks)
    }

    /// Makes each Workspace's check due, and waits until no Pod remains. The checks are due together if the operator
    /// would schedule them that way, and otherwise one after the other.
    fn check_all(&self, is_grouped: bool) -> Result<()> {
        let stacks = Vec::from_iter(self.workload.stacks());
        for batch in stacks.chunks(if is_grouped { stacks.len() } else { 1 }) {
            let due = Timestamp::from_second(Timestamp::now().as_second() + 1)?.to_string();
            let earlier = Vec::from_iter(batch.iter().map(|stack| self.schedulings(*stack)));
            batch.iter().try_for_each(|stack| self.schedule(*stack, &due))?;

            for (stack, earlier) in batch.iter().zip(earlier) {
                let name = stack.name();
                self.site
                    .wait_for(&name, |workspace| workspace.checks > earlier + 1)?;
                let outcome = self
                    .site
                    .watch
                    .workspaces()
                    .get(&name)
                    .map(|found| Observation::of(found).outcome);
                ensure!(
                    outcome == Some(Outcome::NoChanges),
                    "the check of {name} has the outcome {outcome:?}"
                );
                self.schedule(*stack, NEVER)?;
            }
        }

        self.site.wait_for_rest()?;
        sleep(CLEAN_UP);
        Ok(())
    }

    /// The median of the edits after the first.
    fn second_edit(&self) -> Result<Duration> {
        let stack = Stack(1);
        let name = stack.name();
        let digest = |workspace: &Workspace| workspace.status.plan.as_ref().map(|plan| plan.digest.clone());
        let edit = |retention_days| {
            let earlier = self.site.watch.workspaces().get(&name).and_then(digest);
            let patch = json!({"spec": {"variables": workload::variables(stack, retention_days)}});
            let start = Instant::now();
            self.site
                .api
                .patch_workspace(&self.workload.namespace(stack), &name, &patch)?;
            self.site
                .wait_for(&name, |workspace| digest(workspace) != earlier)?;
            let elapsed = start.elapsed();
            sleep(CLEAN_UP);
            Ok(elapsed)
        };

        let times = [1, 3, 5, 7].into_iter().map(edit).collect::<Result<Vec<_>>>()?;
        middle(times.into_iter().skip(1)).context("no edit was measured")
    }
}
