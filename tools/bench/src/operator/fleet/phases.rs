//! The phases of the benchmark for one size and replica count.
//!
//! | Phase | Method |
//! |---|---|
//! | Creation | Create all Workspaces and wait until they are Ready |
//! | Rest | Change nothing for `--rest-seconds` |
//! | Requested check | Set `ashlar.dev/requestedAt` on all Workspaces and wait for `status.lastHandledReconcileAt` |
//! | Restart | Stop all replicas with SIGTERM and start new ones. Each change of `status.nextRunAt` counts as a plan that was not due |
//! | Creation to plan | Create `--samples` `Manual` Workspaces, one at a time. Measure from the request until a watch delivers `status.plan` |
//! | Periodic check | Set a 30-second interval on `--samples` Workspaces, then count requests until `status.nextRunAt` has advanced on each |
//!
//! A phase lasts until its requests stop, apart from fixed traffic. Memory is the highest resident peak of any replica in any phase.

use std::thread::{self, sleep};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, anyhow, ensure};
use ashlar_testkit::testbed::{Testbed, Workspace};
use serde_json::{Value, json};

use super::Args;
use super::audit::{AuditLog, Requests};
use super::report::{self, Case};

const NAMESPACES: usize = 20;
const RESOURCES: usize = 5;
/// Number of concurrent requests that create or patch the fleet.
const CLIENTS: usize = 4;
/// A phase ends after this long without a per-Workspace request, so that it includes trailing requests.
const QUIET: Duration = Duration::from_secs(3);
/// Periodic checks can be spread over their interval, which leaves shorter gaps.
const QUIET_BETWEEN_CHECKS: Duration = Duration::from_secs(1);
/// Restarted replicas may work through the fleet without any request, so silence alone does not end that phase.
const QUIET_AFTER_RESTART: Duration = Duration::from_secs(20);

pub(super) fn measure(testbed: &mut Testbed, args: &Args, size: usize, replicas: usize) -> Result<Case> {
    for index in 0..NAMESPACES {
        testbed.create_namespace(&namespace(index))?;
    }
    testbed.start_replicas(replicas)?;
    let mut fleet = Fleet {
        audit: AuditLog::open(&testbed.cluster.audit_log())?,
        testbed,
        args,
        size,
    };
    fleet.wait_until_quiet(QUIET)?;
    fleet.end_phase("start-up, per replica", replicas)?;

    let (time_to_ready, create) = fleet.create()?;
    let rest = fleet.rest()?;
    let requested_check = fleet.requested_check()?;
    let memory_before_restart = fleet.peak_memory()?;
    let (early_plans, restart) = fleet.restart(replicas)?;
    let plan_latencies = fleet.plan_latencies()?;
    // Last, because the sample keeps its short interval.
    let periodic_check = fleet.periodic_check()?;
    let replica_minutes = replicas as f64 * args.rest_seconds as f64 / 60.0;
    Ok(Case {
        size,
        replicas,
        time_to_ready,
        create,
        rest: rest.workspace_total() as f64 / size as f64,
        fixed_per_minute: rest.fixed.values().sum::<usize>() as f64 / replica_minutes,
        requested_check,
        periodic_check,
        peak_memory: memory_before_restart.max(fleet.peak_memory()?),
        early_plans,
        restart,
        plan_latencies,
    })
}

struct Fleet<'a> {
    testbed: &'a mut Testbed,
    audit: AuditLog,
    args: &'a Args,
    size: usize,
}

impl Fleet<'_> {
    /// Returns the time until all Workspaces are Ready, and the requests per Workspace.
    fn create(&mut self) -> Result<(Duration, f64)> {
        let (api, spec) = (&self.testbed.api, spec(self.args, "Auto"));
        let start = Instant::now();
        concurrently(self.size, |index| {
            api.create_workspace(&namespace(index), &name(index), &spec)
        })?;
        self.wait_for_all("Workspaces Ready", Workspace::is_ready)?;
        let elapsed = start.elapsed();
        self.wait_until_quiet(QUIET)?;
        let requests = self.requests_per("creation, per Workspace", self.size)?;
        ensure!(
            requests > 0.0,
            "the audit log contains no requests of the operator"
        );
        Ok((elapsed, requests))
    }

    fn rest(&mut self) -> Result<Requests> {
        sleep(Duration::from_secs(self.args.rest_seconds));
        self.testbed.check_health()?;
        self.end_phase("at rest, per Workspace", self.size)
    }

    /// Returns the requests per check.
    fn requested_check(&mut self) -> Result<f64> {
        self.patch(self.size, &check_request("requested"))?;
        self.wait_for_all("requested checks", |workspace| {
            has_handled(workspace, "requested")
        })?;
        self.wait_until_quiet(QUIET)?;
        self.requests_per("requested check, per check", self.size)
    }

    /// Returns the number of plans, none of which is due, and the requests per Workspace.
    fn restart(&mut self, replicas: usize) -> Result<(usize, f64)> {
        let before = self.total_checks();
        self.testbed.stop_replicas()?;
        self.testbed.start_replicas(replicas)?;
        self.wait_until_quiet(QUIET_AFTER_RESTART)?;
        let requests = self.requests_per("restart, per Workspace", self.size)?;
        Ok((self.total_checks() - before, requests))
    }

    /// Creates Workspaces one at a time, and returns the sorted times from the request to a plan in the status.
    fn plan_latencies(&mut self) -> Result<Vec<Duration>> {
        let spec = spec(self.args, "Manual");
        let mut latencies = Vec::new();
        for index in self.size..self.size + self.args.samples {
            let name = name(index);
            let first_plan = |testbed: &Testbed| testbed.watch.workspaces().get(&name)?.first_plan;
            let start = Instant::now();
            self.testbed
                .api
                .create_workspace(&namespace(index), &name, &spec)?;
            self.testbed
                .wait("first plan", 1, |testbed| Ok(first_plan(testbed).iter().count()))?;
            latencies.push(first_plan(self.testbed).context("the plan is missing")? - start);
            self.wait_until_quiet(Duration::from_millis(200))?;
        }
        self.wait_until_quiet(QUIET)?;
        self.end_phase("first plan, per Workspace", self.args.samples)?;
        latencies.sort();
        Ok(latencies)
    }

    /// Shortens the interval of a sample, and returns the requests per check in the following interval.
    fn periodic_check(&mut self) -> Result<f64> {
        let sample = self.args.samples.min(self.size);
        let mut patch = check_request("periodic");
        patch["spec"] = json!({"interval": "30s"});
        self.patch(sample, &patch)?;
        self.testbed.wait("intervals changed", sample, |testbed| {
            Ok(testbed
                .watch
                .count(|workspace| has_handled(workspace, "periodic")))
        })?;
        self.wait_until_quiet(QUIET_BETWEEN_CHECKS)?;
        self.audit.take()?;

        let checks = |testbed: &Testbed| -> Vec<usize> {
            let workspaces = testbed.watch.workspaces();
            (0..sample)
                .map(|index| {
                    workspaces
                        .get(&name(index))
                        .map_or(0, |workspace| workspace.checks)
                })
                .collect()
        };
        let (before, total_before) = (checks(self.testbed), self.total_checks());
        self.testbed.wait("periodic checks", sample, |testbed| {
            Ok(checks(testbed)
                .iter()
                .zip(&before)
                .filter(|(now, before)| now > before)
                .count())
        })?;
        self.wait_until_quiet(QUIET_BETWEEN_CHECKS)?;
        self.requests_per("periodic check, per check", self.total_checks() - total_before)
    }

    /// Patches the first `count` Workspaces.
    fn patch(&self, count: usize, patch: &Value) -> Result<()> {
        let api = &self.testbed.api;
        concurrently(count, |index| {
            api.patch_workspace(&namespace(index), &name(index), patch)
        })
    }

    fn total_checks(&self) -> usize {
        self.testbed
            .watch
            .workspaces()
            .values()
            .map(|workspace| workspace.checks)
            .sum()
    }

    fn peak_memory(&self) -> Result<u64> {
        let mut replicas = self.testbed.replicas.iter();
        replicas.try_fold(0, |peak, replica| Ok(replica.peak_memory()?.max(peak)))
    }

    fn wait_for_all(&mut self, label: &str, is_done: impl Fn(&Workspace) -> bool) -> Result<()> {
        self.testbed
            .wait(label, self.size, |testbed| Ok(testbed.watch.count(&is_done)))
    }

    /// Waits for a period without per-Workspace requests. An operator that never pauses is still measured.
    fn wait_until_quiet(&mut self, period: Duration) -> Result<()> {
        let limit = period * 3 + Duration::from_millis(100).mul_f64(self.size as f64);
        let mut total = self.audit.read()?.workspace_total();
        let start = Instant::now();
        let mut last_request = start;
        while last_request.elapsed() < period {
            if start.elapsed() > limit {
                eprintln!("warning: the operator is still sending requests after {limit:?}; continuing");
                break;
            }
            sleep(Duration::from_millis(100));
            self.testbed.check_health()?;
            let now = self.audit.read()?.workspace_total();
            if now > total {
                (total, last_request) = (now, Instant::now());
            }
        }
        Ok(())
    }

    fn requests_per(&mut self, phase: &str, units: usize) -> Result<f64> {
        Ok(self.end_phase(phase, units)?.workspace_total() as f64 / units as f64)
    }

    fn end_phase(&mut self, phase: &str, units: usize) -> Result<Requests> {
        let requests = self.audit.take()?;
        if self.args.verbose {
            eprint!("{}", report::breakdown(phase, &requests, units));
        }
        Ok(requests)
    }
}

fn name(index: usize) -> String {
    format!("w{index}")
}

fn namespace(index: usize) -> String {
    format!("team-{}", index % NAMESPACES)
}

fn spec(args: &Args, policy: &str) -> Value {
    let (kind, argument) = if args.provider {
        ("random_pet", "prefix")
    } else {
        ("terraform_data", "input")
    };
    let module = if args.chain {
        let resource = |index: usize| {
            let input = match index.checked_sub(1) {
                Some(previous) => format!("{kind}.r{previous}.id"),
                None => "0".to_owned(),
            };
            format!("resource \"{kind}\" \"r{index}\" {{\n  {argument} = {input}\n}}\n")
        };
        (0..RESOURCES).map(resource).collect()
    } else {
        format!("resource \"{kind}\" \"r\" {{\n  count = {RESOURCES}\n  {argument} = count.index\n}}\n")
    };
    json!({
        "source": {"inline": {"files": {"main.tf": module}}},
        "approval": {"policy": policy},
        // No check becomes due during the benchmark.
        "interval": "24h",
    })
}

fn check_request(token: &str) -> Value {
    json!({"metadata": {"annotations": {"ashlar.dev/requestedAt": token}}})
}

fn has_handled(workspace: &Workspace, token: &str) -> bool {
    workspace.status.last_handled_reconcile_at.as_deref() == Some(token) && workspace.is_ready()
}

/// Calls `request` for each index below `count`.
fn concurrently(count: usize, request: impl Fn(usize) -> Result<()> + Sync) -> Result<()> {
    let request = &request;
    thread::scope(|scope| {
        let clients: Vec<_> = (0..CLIENTS)
            .map(|first| scope.spawn(move || (first..count).step_by(CLIENTS).try_for_each(request)))
            .collect();
        clients
            .into_iter()
            .try_for_each(|client| client.join().map_err(|_| anyhow!("a client thread panicked"))?)
    })
}
