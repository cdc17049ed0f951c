//! The memory of a replica between two rounds of periodic checks.

use std::time::Duration;

use anyhow::{Result, ensure};

use super::Bench;
use super::deployment::{Deployment, Setup};
use super::units::mebibytes;
use super::window::Window;
use crate::harness::table::mark;

/// The memory must be below this.
const TARGET: u64 = 100 << 20;

pub(super) fn measure(bench: &Bench) -> Result<String> {
    Deployment::run(bench, &Setup::new(bench, &[]), observe)
}

fn observe(deployment: &mut Deployment) -> Result<String> {
    let settings = &deployment.bench.settings;
    deployment.schedule_checks(Duration::ZERO)?;
    let mut window = Window::next_round(deployment)?;
    let is_idle = window.observe(deployment, "idle period", settings.interval * 2, |window, _| {
        Ok(window.samples.is_quiet(settings.duration))
    })?;
    ensure!(
        is_idle,
        "the replica was never idle for {:?}; raise --interval, or lower --workspaces or --duration",
        settings.duration
    );
    window.tally.ensure_no_failures()?;
    // Verifies that the checks sent their requests.
    window.totals(deployment)?;
    let end = window.elapsed();
    let memory = window
        .samples
        .median(end.saturating_sub(settings.duration)..end)?;
    Ok(format!(
        "| idle memory | target | without providers | provider processes | peak during the checks |\n\
         |---:|---:|---:|---:|---:|\n\
         | {} | < {} | {} | {} | {} |\n",
        mark(mebibytes(memory.total), memory.total >= TARGET),
        mebibytes(TARGET),
        mebibytes(memory.first_process),
        deployment.metrics()?.total("ashlar_provider_processes"),
        mebibytes(window.samples.replica_peak()),
    ))
}
