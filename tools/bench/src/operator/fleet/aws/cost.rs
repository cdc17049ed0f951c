//! The CPU time of one no-change check of each kind, compared with `terraform plan`.

use std::time::Duration;

use anyhow::{Context, Result, ensure};

use super::deployment::{Deployment, SHARE_PROVIDERS, Setup};
use super::units::mebibytes;
use super::window::Window;
use super::{Bench, Executor};
use crate::harness::measure::middle;
use crate::harness::table::{mark, seconds};

const BASELINE_RUNS: usize = 3;
/// The measurement starts and ends after a pause of this length, so that it contains only whole checks.
const PAUSE: Duration = Duration::from_secs(1);

#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum Check {
    /// A private provider process that starts for each check.
    New,
    /// A private provider process that is reused.
    Reused,
    /// A provider process that the Workspaces of a namespace share.
    Shared,
    /// A Job that copies the provider from the provider cache.
    Job,
    /// A Job with the provider cache, which has the provider in an unpacked mirror, as if its image had one.
    JobWithMirror,
    /// A Job without the provider cache, which has the provider in an unpacked mirror.
    UncachedJob,
}

impl Check {
    fn label(self) -> &'static str {
        match self {
            Self::New => "New private provider",
            Self::Reused => "Reused private provider",
            Self::Shared => "Shared provider",
            Self::Job => "Job, provider copied from the cache",
            Self::JobWithMirror => "Job with the cache, provider in its image",
            Self::UncachedJob => "Job without the cache, provider in its image",
        }
    }

    /// The lowest acceptable ratio of the baseline's CPU time to the check's.
    fn target(self) -> Option<f64> {
        match self {
            Self::New => Some(15.0),
            Self::Shared => Some(50.0),
            Self::Job | Self::JobWithMirror => Some(5.0),
            Self::Reused | Self::UncachedJob => None,
        }
    }

    fn executor(self) -> Executor {
        match self {
            Self::New | Self::Reused | Self::Shared => Executor::InProcess,
            Self::Job | Self::JobWithMirror | Self::UncachedJob => Executor::Job,
        }
    }

    fn setup(self) -> Setup {
        Setup {
            executor: self.executor(),
            values: self.values(),
            jobs_have_mirror: self != Self::Job,
        }
    }

    fn values(self) -> &'static [&'static str] {
        match self {
            // Unlike 0, this leaves reuse enabled, as for a Workspace whose next check is minutes away.
            Self::New => &["warmProviders.idleSeconds=1"],
            Self::Shared => &[SHARE_PROVIDERS],
            Self::UncachedJob => &["jobs.providerCache.enabled=false"],
            // The default pool holds only about three processes whose heaps have reached their full size.
            Self::Reused => &["warmProviders.memoryMiB=8192"],
            Self::Job | Self::JobWithMirror => &[],
        }
    }

    /// Whether the checks were of this kind. The tolerance allows for the ends of the measurement and for aged processes.
    fn matches(self, cost: &Cost) -> bool {
        match self {
            Self::New => cost.starts >= 0.9 && cost.shared == 0.0,
            Self::Reused => cost.starts <= 0.1 && cost.shared == 0.0,
            Self::Shared => cost.shared >= 0.9,
            Self::Job | Self::JobWithMirror | Self::UncachedJob => cost.starts >= 0.9,
        }
    }
}

/// Figures for one check.
#[derive(Default)]
struct Cost {
    checks: usize,
    cpu: Duration,
    requests: f64,
    /// Starts of provider processes or of Jobs.
    starts: f64,
    /// The fraction of checks that needed no private provider.
    shared: f64,
    /// Peak memory of the replica or of one Job, in bytes.
    peak: u64,
}

pub(super) fn measure(bench: &Bench, selected: &[Check]) -> Result<String> {
    let defaults = [
        Check::New,
        Check::Reused,
        Check::Shared,
        Check::Job,
        Check::JobWithMirror,
    ];
    let mut checks = Vec::from(if selected.is_empty() {
        &defaults[..]
    } else {
        selected
    });
    checks.retain(|check| {
        bench
            .settings
            .executor
            .is_none_or(|only| only == check.executor())
    });
    ensure!(
        !checks.contains(&Check::Shared) || bench.workload.size > bench.workload.namespaces,
        "a shared provider needs more --workspaces than --namespaces"
    );
    let baseline = baseline(bench)?;
    let mut table = format!(
        "| check | checks | CPU per check | ratio | target | requests per check | starts per check | peak memory |\n\
         |---|---:|---:|---:|---:|---:|---:|---:|\n\
         | `terraform plan` | {} | {} | 1 | - | {:.0} | - | {} |\n",
        baseline.checks,
        seconds(baseline.cpu),
        baseline.requests,
        mebibytes(baseline.peak),
    );
    for check in checks {
        eprintln!("fleet: {}", check.label());
        let cost = Deployment::run(bench, &check.setup(), |deployment| {
            measure_check(deployment, check)
        })?;
        let row = row(check, &cost, baseline.cpu);
        eprint!("{row}");
        table += &row;
    }
    Ok(table)
}

/// The CPU time of `terraform plan`.
pub(super) fn baseline_cpu(bench: &Bench) -> Result<Duration> {
    Ok(baseline(bench)?.cpu)
}

fn baseline(bench: &Bench) -> Result<Cost> {
    let requests = bench.stand_in.requests();
    let runs = (0..BASELINE_RUNS).map(|_| bench.terraform.plan(&bench.workload));
    let runs = runs.collect::<Result<Vec<_>>>()?;
    bench.stand_in.check_health()?;
    Ok(Cost {
        checks: BASELINE_RUNS,
        cpu: middle(runs.iter().map(|(cpu, _)| *cpu)).context("no plan was measured")?,
        requests: (bench.stand_in.requests() - requests) as f64 / BASELINE_RUNS as f64,
        peak: runs.iter().map(|(_, peak)| *peak).max().unwrap_or_default(),
        ..Cost::default()
    })
}

fn measure_check(deployment: &mut Deployment, check: Check) -> Result<Cost> {
    let settings = &deployment.bench.settings;
    // A new replica has none of the processes of the first plans.
    deployment.testbed.stop_replicas()?;
    deployment.testbed.start_replicas(1)?;
    deployment.schedule_checks(settings.interval)?;
    // The first check in a replica may need a private provider, so a shared one starts in the second round.
    Window::next_round(deployment)?;
    let mut warm_up = Window::next_round(deployment)?;
    wait_for_pause(&mut warm_up, deployment)?;

    let mut window = Window::open(deployment)?;
    window.observe(deployment, "measurement", settings.duration, |window, _| {
        window.tally.ensure_no_failures().map(|()| false)
    })?;
    wait_for_pause(&mut window, deployment)?;
    window.tally.ensure_no_failures()?;
    let (totals, checks) = (window.totals(deployment)?, window.tally.total());
    let (starts, peak) = match check.executor() {
        Executor::InProcess => (totals.provider_starts(), window.samples.replica_peak()),
        Executor::Job => (totals.jobs as f64, window.samples.job_peak()),
    };
    let cost = Cost {
        checks,
        cpu: totals.cpu.div_f64(checks as f64),
        requests: totals.traffic.requests as f64 / checks as f64,
        starts: starts / checks as f64,
        shared: totals.shared_checks() / checks as f64,
        peak,
    };
    ensure!(
        check.matches(&cost),
        "the checks are not of the kind \"{}\": {checks} checks started {starts} providers or Jobs, and {} \
         used only shared providers; try the default --workspaces and --interval",
        check.label(),
        totals.shared_checks()
    );
    Ok(cost)
}

fn wait_for_pause(window: &mut Window, deployment: &mut Deployment) -> Result<()> {
    let limit = deployment.bench.settings.interval;
    let is_quiet = |window: &mut Window, _: &Deployment| Ok(window.samples.is_quiet(PAUSE));
    if !window.observe(deployment, "pause between checks", limit, is_quiet)? {
        eprintln!("warning: the checks never paused, so the measurement includes parts of checks");
    }
    Ok(())
}

fn row(check: Check, cost: &Cost, baseline: Duration) -> String {
    let ratio = baseline.div_duration_f64(cost.cpu);
    format!(
        "| {} | {} | {} | {} | {} | {:.0} | {:.2} | {} |\n",
        check.label(),
        cost.checks,
        seconds(cost.cpu),
        mark(
            format!("{ratio:.1}"),
            check.target().is_some_and(|target| ratio < target)
        ),
        check
            .target()
            .map_or("-".to_owned(), |target| format!("≥ {target}")),
        cost.requests,
        cost.starts,
        mebibytes(cost.peak),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_kind_of_check_has_its_own_target() {
        let cost = Cost {
            cpu: Duration::from_millis(500),
            ..Cost::default()
        };
        let row = |check| row(check, &cost, Duration::from_secs(10));
        assert!(row(Check::New).contains("| 0.500 s | 20.0 | ≥ 15 |"));
        assert!(row(Check::Shared).contains("| **20.0 (missed)** | ≥ 50 |"));
        assert!(row(Check::Reused).contains("| 20.0 | - |"));
    }

    #[test]
    fn the_metrics_identify_the_kind_of_check() {
        let kinds = |starts, shared| {
            let cost = Cost {
                starts,
                shared,
                ..Cost::default()
            };
            [Check::New, Check::Reused, Check::Shared].map(|check| check.matches(&cost))
        };
        assert_eq!(kinds(1.0, 0.0), [true, false, false]);
        assert_eq!(kinds(0.0, 0.0), [false, true, false]);
        assert_eq!(kinds(0.0, 1.0), [false, false, true]);
        assert_eq!(kinds(0.5, 0.5), [false; 3]);
    }
}
