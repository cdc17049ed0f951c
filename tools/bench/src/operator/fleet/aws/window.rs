//! Observes a deployment for a period: its checks, CPU time, memory and requests.

use std::ops::Range;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use ashlar_testkit::process::{Process, Progress};

use super::containers::{JOB, Memory};
use super::deployment::Deployment;
use super::metrics::Metrics;
use super::stand_in::Traffic;
use super::tally::Tally;
use super::workload::{RESOURCES, Workload};
use crate::harness::measure;

pub(super) const SAMPLE_INTERVAL: Duration = Duration::from_millis(100);
/// A deployment that uses more cores than this is working.
const QUIET_CORES: f64 = 0.05;
/// The subcommand of the replica. All other containers belong to Jobs.
const REPLICA: &str = "run";

pub(super) struct Window {
    start: Instant,
    before: Totals,
    pub(super) tally: Tally,
    pub(super) samples: Samples,
}

/// Counters since the start of a deployment, or their increase during a window.
pub(super) struct Totals {
    /// CPU time of the replica, the Jobs and all their descendants.
    pub(super) cpu: Duration,
    /// CPU time of moto and this process, which contains the stand-in.
    pub(super) mock_cpu: Duration,
    pub(super) control_plane_cpu: Duration,
    pub(super) jobs: usize,
    pub(super) metrics: Metrics,
    pub(super) traffic: Traffic,
}

impl Window {
    pub(super) fn open(deployment: &Deployment) -> Result<Self> {
        let mut window = Self {
            before: Totals::read(deployment)?,
            start: Instant::now(),
            tally: Tally::default(),
            samples: Samples(Vec::new()),
        };
        window.sample(deployment)?;
        Ok(window)
    }

    /// Opens a window, and observes until every Workspace has had a periodic check.
    pub(super) fn next_round(deployment: &mut Deployment) -> Result<Self> {
        let settings = &deployment.bench.settings;
        // Far longer than any kind of check needs.
        let limit = settings.interval * 2 + Duration::from_secs(30).mul_f64(settings.workspaces as f64);
        let mut window = Self::open(deployment)?;
        let is_complete = window.observe(deployment, "round of checks", limit, |window, _| {
            window.tally.ensure_no_failures()?;
            Ok(window.tally.has_checked_all())
        })?;
        ensure!(
            is_complete,
            "a Workspace has had no periodic check after {limit:?}"
        );
        Ok(window)
    }

    pub(super) fn elapsed(&self) -> Duration {
        self.start.elapsed()
    }

    /// Takes samples for at most `limit`, and calls `is_done` after each. Returns whether it became true.
    pub(super) fn observe(
        &mut self,
        deployment: &mut Deployment,
        label: &str,
        limit: Duration,
        mut is_done: impl FnMut(&mut Self, &Deployment) -> Result<bool>,
    ) -> Result<bool> {
        let (start, mut progress) = (Instant::now(), Progress::new(label));
        while start.elapsed() < limit {
            sleep(SAMPLE_INTERVAL);
            deployment.check_health()?;
            self.sample(deployment)?;
            if is_done(self, deployment)? {
                return Ok(true);
            }
            progress.tick();
        }
        Ok(false)
    }

    fn sample(&mut self, deployment: &Deployment) -> Result<()> {
        let Deployment {
            bench, containers, ..
        } = deployment;
        let mut sample = Sample {
            time: self.elapsed(),
            cpu: containers.cpu_time()?,
            requests: bench.stand_in.requests(),
            ..Sample::default()
        };
        for container in containers.list()? {
            let memory = containers.memory(&container)?;
            if container.subcommand != REPLICA {
                sample.largest_job = sample.largest_job.max(memory.total);
            } else if memory.total > 0 {
                sample.replica = memory;
            }
        }
        for stack in bench.workload.stacks() {
            self.tally
                .record(stack, &deployment.observe(stack)?, sample.time)?;
        }
        self.samples.0.push(sample);
        Ok(())
    }

    /// The increase of the counters so far. Fails unless the counted checks have read their resources.
    pub(super) fn totals(&self, deployment: &Deployment) -> Result<Totals> {
        let totals = Totals::read(deployment)?.since(&self.before);
        verify(&self.tally, &totals.traffic, &deployment.bench.workload)?;
        Ok(totals)
    }
}

fn verify(tally: &Tally, traffic: &Traffic, workload: &Workload) -> Result<()> {
    ensure!(tally.total() > 0, "no check has finished");
    for (stack, access_key) in traffic.by_sender.keys() {
        ensure!(
            *access_key == workload.access_key(*stack),
            "a request for {} had the credentials of another namespace",
            stack.name()
        );
    }
    for (stack, checks) in tally.checks() {
        let sender = (stack, workload.access_key(stack));
        let requests = traffic.by_sender.get(&sender).copied().unwrap_or_default();
        // The first check may have started before the window.
        ensure!(
            requests >= checks.saturating_sub(1) * RESOURCES,
            "Workspace {} reported {checks} checks, but sent only {requests} requests",
            stack.name()
        );
    }
    ensure!(
        traffic.requests >= tally.total() * RESOURCES,
        "{} checks sent only {} requests",
        tally.total(),
        traffic.requests
    );
    Ok(())
}

impl Totals {
    fn read(deployment: &Deployment) -> Result<Self> {
        let (stand_in, containers) = (&deployment.bench.stand_in, &deployment.containers);
        let own = Process::find(std::process::id().cast_signed()).context("cannot read /proc")?;
        let started = containers.list()?;
        Ok(Self {
            cpu: containers.cpu_time()?,
            mock_cpu: own.cpu_time()? + stand_in.moto.process()?.cpu_time()?,
            control_plane_cpu: deployment.control_plane_cpu()?,
            jobs: started
                .iter()
                .filter(|container| container.subcommand == JOB)
                .count(),
            metrics: deployment.metrics()?,
            traffic: stand_in.traffic(),
        })
    }

    fn since(mut self, earlier: &Self) -> Self {
        for (sender, requests) in &mut self.traffic.by_sender {
            *requests -= earlier.traffic.by_sender.get(sender).unwrap_or(&0);
        }
        Self {
            cpu: self.cpu - earlier.cpu,
            mock_cpu: self.mock_cpu - earlier.mock_cpu,
            control_plane_cpu: self.control_plane_cpu - earlier.control_plane_cpu,
            jobs: self.jobs - earlier.jobs,
            metrics: self.metrics.since(&earlier.metrics),
            traffic: Traffic {
                requests: self.traffic.requests - earlier.traffic.requests,
                by_sender: self.traffic.by_sender,
            },
        }
    }

    pub(super) fn provider_starts(&self) -> f64 {
        self.metrics.total("ashlar_provider_started_total")
    }

    /// The checks that needed no private provider.
    pub(super) fn shared_checks(&self) -> f64 {
        self.metrics
            .total(r#"ashlar_shared_check_total{result="unchanged"}"#)
    }
}

#[derive(Default)]
struct Sample {
    /// Time since the window opened.
    time: Duration,
    cpu: Duration,
    requests: usize,
    replica: Memory,
    largest_job: u64,
}

/// In chronological order.
pub(super) struct Samples(Vec<Sample>);

impl Samples {
    /// Whether the last `period` had no request to the stand-in, and almost no CPU use.
    pub(super) fn is_quiet(&self, period: Duration) -> bool {
        self.0.last().is_some_and(|last| {
            let first = self.0.iter().rfind(|sample| last.time - sample.time >= period);
            first.is_some_and(|first| {
                first.requests == last.requests && last.cpu - first.cpu < period.mul_f64(QUIET_CORES)
            })
        })
    }

    /// The replica's median memory during a period.
    pub(super) fn median(&self, period: Range<Duration>) -> Result<Memory> {
        let samples = self.0.iter().filter(|sample| period.contains(&sample.time));
        let median = |figure: fn(&Sample) -> u64| {
            measure::middle(samples.clone().map(figure)).context("the period has no samples")
        };
        Ok(Memory {
            total: median(|sample| sample.replica.total)?,
            first_process: median(|sample| sample.replica.first_process)?,
        })
    }

    pub(super) fn replica_peak(&self) -> u64 {
        let figures = self.0.iter().map(|sample| sample.replica.total);
        figures.max().unwrap_or_default()
    }

    /// Zero if no Job ran.
    pub(super) fn job_peak(&self) -> u64 {
        let figures = self.0.iter().map(|sample| sample.largest_job);
        figures.max().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::super::tally::{Observation, Outcome};
    use super::super::workload::Stack;
    use super::*;

    #[test]
    fn requests_and_cpu_use_end_a_quiet_period() {
        let is_quiet = |samples: &[(u64, usize)]| {
            let samples = (0..).zip(samples).map(|(second, &(cpu, requests))| Sample {
                time: Duration::from_secs(second),
                cpu: Duration::from_millis(cpu),
                requests,
                ..Sample::default()
            });
            Samples(samples.collect()).is_quiet(Duration::from_secs(2))
        };
        assert!(is_quiet(&[(0, 0), (900, 5), (910, 5), (920, 5)]));
        assert!(!is_quiet(&[(900, 5), (910, 5)]));
        assert!(!is_quiet(&[(900, 5), (910, 6), (920, 6)]));
        assert!(!is_quiet(&[(900, 5), (910, 5), (1500, 5)]));
    }

    #[test]
    fn checks_must_send_requests_with_their_own_credentials() {
        let workload = Workload {
            size: 2,
            namespaces: 2,
            endpoint: String::new(),
        };
        let mut tally = Tally::default();
        for plans in [0, 3] {
            let outcome = Outcome::NoChanges;
            tally
                .record(Stack(1), &Observation { plans, outcome }, Duration::ZERO)
                .unwrap();
        }
        let check = |key_owner: usize, requests: usize| {
            let traffic = Traffic {
                requests,
                by_sender: [((Stack(1), workload.access_key(Stack(key_owner))), requests)].into(),
            };
            verify(&tally, &traffic, &workload).map_err(|error| error.to_string())
        };
        assert_eq!(check(1, 60), Ok(()));
        assert!(check(1, 39).unwrap_err().contains("sent only 39 requests"));
        assert!(check(2, 60).unwrap_err().contains("another namespace"));
    }
}
