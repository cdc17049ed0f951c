//! The results and their targets as a Markdown table.

use std::fmt::Write as _;
use std::time::Duration;

use super::audit::Requests;

/// The results for one size and replica count. Request counts exclude fixed traffic and are per Workspace or check.
#[derive(Default)]
pub(super) struct Case {
    pub(super) size: usize,
    pub(super) replicas: usize,
    pub(super) time_to_ready: Duration,
    pub(super) create: f64,
    pub(super) rest: f64,
    /// Fixed traffic of one replica at rest.
    pub(super) fixed_per_minute: f64,
    pub(super) requested_check: f64,
    pub(super) periodic_check: f64,
    /// Highest peak of any replica, in bytes.
    pub(super) peak_memory: u64,
    /// Plans after the restart that were not due.
    pub(super) early_plans: usize,
    pub(super) restart: f64,
    /// In ascending order.
    pub(super) plan_latencies: Vec<Duration>,
}

impl Case {
    /// The nearest-rank percentile, in milliseconds.
    fn plan_latency(&self, percentile: usize) -> f64 {
        let rank = (self.plan_latencies.len() * percentile).div_ceil(100);
        let latency = self.plan_latencies.get(rank.saturating_sub(1));
        latency.map_or(f64::NAN, |latency| latency.as_secs_f64() * 1e3)
    }
}

#[derive(Clone, Copy)]
enum Target {
    None,
    AtMost(f64),
    Under(f64),
}

/// A label, a target, the number of decimals, and the figure.
type Row = (&'static str, Target, usize, fn(&Case) -> f64);

#[rustfmt::skip]
const ROWS: &[Row] = &[
    ("Seconds until all are Ready", Target::None, 1, |case| case.time_to_ready.as_secs_f64()),
    ("Requests per Workspace, creation to Ready", Target::AtMost(30.0), 1, |case| case.create),
    ("Requests per Workspace at rest", Target::AtMost(0.0), 4, |case| case.rest),
    ("Fixed requests per replica and minute", Target::None, 1, |case| case.fixed_per_minute),
    ("Requests per requested check", Target::AtMost(4.0), 2, |case| case.requested_check),
    ("Requests per periodic check", Target::AtMost(4.0), 2, |case| case.periodic_check),
    ("Peak memory per replica, MB", Target::Under(200.0), 0, |case| case.peak_memory as f64 / 1e6),
    ("Plans after a restart that were not due", Target::AtMost(0.0), 0, |case| case.early_plans as f64),
    ("Requests per Workspace after a restart", Target::None, 2, |case| case.restart),
    ("Creation to plan, median, ms", Target::Under(300.0), 0, |case| case.plan_latency(50)),
    ("Creation to plan, p95, ms", Target::None, 0, |case| case.plan_latency(95)),
];

pub(super) fn table(cases: &[Case]) -> String {
    let mut text = String::from("| Workspaces / replicas | target |");
    for case in cases {
        let _ = write!(text, " {} / {} |", case.size, case.replicas);
    }
    let _ = writeln!(text, "\n|---|---:|{}", "---:|".repeat(cases.len()));
    for &(label, target, decimals, figure) in ROWS {
        let _ = match target {
            Target::None => write!(text, "| {label} | - |"),
            Target::AtMost(0.0) => write!(text, "| {label} | 0 |"),
            Target::AtMost(limit) => write!(text, "| {label} | ≤ {limit} |"),
            Target::Under(limit) => write!(text, "| {label} | < {limit} |"),
        };
        for value in cases.iter().map(figure) {
            let is_met = match target {
                Target::None => true,
                Target::AtMost(limit) => value <= limit,
                Target::Under(limit) => value < limit,
            };
            let decimals = if value == 0.0 { 0 } else { decimals };
            let _ = if is_met {
                write!(text, " {value:.decimals$} |")
            } else {
                write!(text, " **{value:.decimals$} (missed)** |")
            };
        }
        text.push('\n');
    }
    text
}

/// A phase's requests by verb and resource: the total, and the average over `units`.
pub(super) fn breakdown(phase: &str, requests: &Requests, units: usize) -> String {
    let mut text = format!("{phase} ({units}):\n");
    let total = ("total".to_owned(), requests.workspace_total());
    for (label, count) in requests.workspace.iter().chain([(&total.0, &total.1)]) {
        let _ = writeln!(text, "{count:>9} {:>8.2}  {label}", *count as f64 / units as f64);
    }
    for (label, count) in &requests.fixed {
        let _ = writeln!(text, "{count:>9} {:>8}  {label}", "fixed");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missed_targets_are_marked() {
        let text = table(&[Case {
            create: 30.0,
            rest: 0.0005,
            plan_latencies: (1..=20).map(|rank| Duration::from_millis(rank * 30)).collect(),
            ..Case::default()
        }]);
        for expected in [
            "creation to Ready | ≤ 30 | 30.0 |",
            "at rest | 0 | **0.0005 (missed)** |",
            "median, ms | < 300 | **300 (missed)** |",
            "p95, ms | - | 570 |",
        ] {
            assert!(text.contains(expected), "{text}");
        }
    }
}
