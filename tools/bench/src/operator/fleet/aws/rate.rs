//! The sustained rate of checks with shared providers, while Workspaces are edited and one drifts.

mod probes;

use std::time::Duration;

use anyhow::{Context, Result, ensure};

use self::probes::{Change, Probes};
use super::Bench;
use super::containers::Memory;
use super::deployment::{Deployment, SHARE_PROVIDERS, Setup};
use super::units::mebibytes;
use super::window::{Totals, Window};
use crate::harness::measure::middle;
use crate::harness::table::{mark, seconds};

/// Checks are never ahead of their schedule, and the changed Workspaces skip a few, so the rate can be slightly lower.
const RATE_TOLERANCE: f64 = 0.01;
const EDIT_TARGET: Duration = Duration::from_secs(5);
/// Memory is flat if the fourth quarter's median exceeds the third's by at most this percentage.
const GROWTH_TARGET: f64 = 5.0;
/// How long the plan for a change may take after the measurement has ended.
const GRACE: Duration = Duration::from_secs(600);

pub(super) fn measure(bench: &Bench) -> Result<String> {
    Deployment::run(bench, &Setup::new(bench, &[SHARE_PROVIDERS]), |deployment| {
        Ok(observe(deployment)?.table())
    })
}

fn observe(deployment: &mut Deployment) -> Result<Results> {
    let settings = &deployment.bench.settings;
    deployment.schedule_checks(settings.interval)?;
    Window::next_round(deployment)?;

    let mut probes = Probes::schedule(settings.workspaces, settings.duration);
    let mut window = Window::open(deployment)?;
    window.observe(
        deployment,
        "measurement",
        settings.duration,
        |window, deployment| probes.advance(window, deployment).map(|()| false),
    )?;
    let (elapsed, checks, totals) = (window.elapsed(), window.tally.total(), window.totals(deployment)?);
    let is_complete = window.observe(
        deployment,
        "plans of the last changes",
        GRACE,
        |window, deployment| probes.advance(window, deployment).map(|()| probes.are_found()),
    )?;
    ensure!(
        is_complete,
        "an edit or the drifted resource is in no plan after {GRACE:?}"
    );
    if let Some(failure) = window.tally.failures.first() {
        eprintln!("warning: a plan failed in Workspace {failure}");
    }
    let quarter = |index: u32| {
        window
            .samples
            .median(elapsed * (index - 1) / 4..elapsed * index / 4)
    };
    let edits = probes.delays(Change::Edit);
    Ok(Results {
        target_rate: settings.workspaces as f64 / settings.interval.as_secs_f64(),
        elapsed,
        checks,
        totals,
        longest_gap: window.tally.longest_gap,
        failures: window.tally.failures.len(),
        edit_median: middle(edits.clone()).context("no Workspace was edited")?,
        edit_maximum: edits.max().unwrap_or_default(),
        drift_delay: probes
            .delays(Change::Drift)
            .max()
            .context("no resource drifted")?,
        oom_kills: deployment.containers.oom_kills()?,
        quarters: [quarter(3)?, quarter(4)?],
        peak: window.samples.replica_peak(),
        job_peak: window.samples.job_peak(),
    })
}

struct Results {
    target_rate: f64,
    elapsed: Duration,
    checks: usize,
    totals: Totals,
    longest_gap: Duration,
    failures: usize,
    edit_median: Duration,
    edit_maximum: Duration,
    drift_delay: Duration,
    oom_kills: u64,
    /// The replica's median memory in the third and fourth quarters.
    quarters: [Memory; 2],
    peak: u64,
    job_peak: u64,
}

impl Results {
    fn table(&self) -> String {
        let totals = &self.totals;
        let rate = self.checks as f64 / self.elapsed.as_secs_f64();
        let is_slow = rate < self.target_rate * (1.0 - RATE_TOLERANCE);
        let cores = |cpu: Duration| format!("{:.2}", cpu.div_duration_f64(self.elapsed));
        let delay = |quantile| match totals.metrics.quantile("ashlar_check_delay_seconds", quantile) {
            Some(f64::INFINITY) => "above the largest bucket".to_owned(),
            Some(bound) => format!("≤ {bound} s"),
            None => "not reported".to_owned(),
        };
        let edit = |delay| mark(seconds(delay), delay > EDIT_TARGET);
        let [third, fourth] = self.quarters;
        let growth = 100.0 * (fourth.total as f64 / third.total as f64 - 1.0);
        let (rate_target, edit_target) = (
            format!("{:.2}, less {}%", self.target_rate, RATE_TOLERANCE * 100.0),
            format!("≤ {EDIT_TARGET:?}"),
        );
        let growth_target = format!("≤ {GROWTH_TARGET}%");
        #[rustfmt::skip]
        let mut rows = vec![
            ("Checks per second", rate_target.as_str(), mark(format!("{rate:.2}"), is_slow)),
            ("Checks without a private provider", "-", format!("{:.0}%", 100.0 * totals.shared_checks() / self.checks as f64)),
            ("CPU per check, including the edits' share", "-", seconds(totals.cpu.div_f64(self.checks.max(1) as f64))),
            ("Failed plans", "0", mark(self.failures.to_string(), self.failures > 0)),
            ("Delay of checks: median, 99th percentile", "-", format!("{}, {}", delay(0.5), delay(0.99))),
            ("Longest time between two checks of a Workspace", "-", seconds(self.longest_gap)),
            ("Requests to the mock per second", "-", format!("{:.0}", totals.traffic.requests as f64 / self.elapsed.as_secs_f64())),
            ("Provider starts in the replica", "-", totals.provider_starts().to_string()),
            ("Cores: Ashlar and providers", "-", cores(totals.cpu)),
            ("Cores: mock and benchmark", "-", cores(totals.mock_cpu)),
            ("Cores: control plane", "-", cores(totals.control_plane_cpu)),
            ("Edit to plan: median, maximum", &edit_target, format!("{}, {}", edit(self.edit_median), edit(self.edit_maximum))),
            ("Drift to plan", "-", seconds(self.drift_delay)),
            ("OOM kills", "0", mark(self.oom_kills.to_string(), self.oom_kills > 0)),
            ("Median memory: third, fourth quarter", "-", format!("{}, {}", mebibytes(third.total), mebibytes(fourth.total))),
            ("The same, without providers", "-", format!("{}, {}", mebibytes(third.first_process), mebibytes(fourth.first_process))),
            ("Growth from the third to the fourth quarter", &growth_target, mark(format!("{growth:.1}%"), growth > GROWTH_TARGET)),
            ("Peak memory", "-", mebibytes(self.peak)),
        ];
        if totals.jobs > 0 {
            rows.push(("Peak memory of one Job", "-", mebibytes(self.job_peak)));
        }
        let rows = rows
            .iter()
            .map(|(label, target, result)| format!("| {label} | {target} | {result} |\n"));
        format!(
            "| figure | target | result |\n|---|---:|---:|\n{}",
            String::from_iter(rows)
        )
    }
}

#[cfg(test)]
mod tests {
    use super::super::metrics::Metrics;
    use super::super::stand_in::Traffic;
    use super::*;

    #[test]
    fn missed_targets_are_marked() {
        let seconds = Duration::from_secs;
        let results = Results {
            target_rate: 250.0 / 30.0,
            elapsed: seconds(100),
            checks: 820,
            totals: Totals {
                cpu: seconds(120),
                mock_cpu: seconds(10),
                control_plane_cpu: seconds(20),
                jobs: 0,
                metrics: Metrics::parse(""),
                traffic: Traffic::default(),
            },
            longest_gap: seconds(31),
            failures: 0,
            edit_median: seconds(2),
            edit_maximum: seconds(6),
            drift_delay: seconds(12),
            oom_kills: 1,
            quarters: [1000, 1040].map(|size| Memory {
                total: size << 20,
                first_process: 0,
            }),
            peak: 0,
            job_peak: 0,
        };
        let table = results.table();
        for expected in [
            "second | 8.33, less 1% | **8.20 (missed)** |",
            "percentile | - | not reported, not reported |",
            "share | - | 0.146 s |",
            "providers | - | 1.20 |",
            "maximum | ≤ 5s | 2.00 s, **6.00 s (missed)** |",
            "kills | 0 | **1 (missed)** |",
            "quarter | ≤ 5% | 4.0% |",
        ] {
            assert!(table.contains(expected), "{table}");
        }
    }
}
