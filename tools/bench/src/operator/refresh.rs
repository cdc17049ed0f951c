//! `cargo xtask bench refresh`: the time to plan a one-line change in a large stack whose API is slow.
//!
//! Ashlar applies the `workload` once, and every plan starts from the state that this apply left. `cli` measures the
//! commands, `operator` measures the time from a commit to the published plan, and `report` compares the plans.

mod cli;
mod operator;
mod report;
mod workload;

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Result;
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use clap::value_parser;

use self::report::{Planner, Refresh, Row};
use self::workload::{Provider, Workload};
use crate::harness::workdir::Program;
use crate::harness::{measure, table};

/// Measure the plan of a one-line change with a full refresh, a minimal refresh and none.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Number of resources of the test provider `kiln`, rounded up to a multiple of 20. 0 omits the configuration.
    #[arg(long, value_name = "COUNT", default_value_t = 2000)]
    kiln: usize,
    /// Number of `aws` resources, rounded up to a multiple of 20. 0 omits the configuration.
    #[arg(long, value_name = "COUNT", default_value_t = 300)]
    aws: usize,
    /// Delay of each `kiln` read and of each response from moto, in milliseconds.
    #[arg(long, value_name = "MS", default_value_t = 100)]
    latency_ms: u16,
    /// Maximum number of concurrent provider calls.
    #[arg(long, default_value_t = 10, value_parser = value_parser!(u16).range(1..))]
    parallelism: u16,
    /// Ashlar's kinds of refresh. Omit `minimal` for a binary that does not support it.
    #[arg(long, value_delimiter = ',', default_value = "full,minimal,none")]
    refresh: Vec<Refresh>,
    /// Runs of each Ashlar command; the median is reported. 0 omits the commands.
    #[arg(long, default_value_t = 3)]
    runs: u32,
    /// Runs of each peer; the median is reported. 0 omits the peers.
    #[arg(long, default_value_t = 1)]
    peer_runs: u32,
    /// Measured commits for each kind of refresh; the median is reported. 0 omits the operator.
    #[arg(long, default_value_t = 3)]
    commits: u32,
    /// Measure this program instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
    /// Update the results in benches/README.md.
    #[arg(long)]
    write: bool,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), Profile::Optimized)?;
    let mut section = format!(
        "{}\nLatency: {} ms. Parallelism: {}.\n",
        measure::machine()?,
        args.latency_ms,
        args.parallelism
    );
    let latency = Duration::from_millis(args.latency_ms.into());
    for (provider, size) in [(Provider::Kiln, args.kiln), (Provider::Aws, args.aws)] {
        if size > 0 {
            let workload = Workload::start(provider, size, latency, args.parallelism)?;
            let rows = measure_workload(args, &workload, &ashlar)?;
            report::verify(&rows, workload.changed_address())?;
            section += &report::table(provider, workload.size, &rows);
        }
    }
    table::publish("refresh", &section, args.write)
}

fn measure_workload(args: &Args, workload: &Workload, ashlar: &Path) -> Result<Vec<Row>> {
    eprintln!("refresh: creating {} resources", workload.size);
    let applied = cli::apply(workload, ashlar)?;
    let mut rows = Vec::from_iter(
        args.refresh
            .iter()
            .map(|&refresh| Row::new(Planner::Cli(Program::Ashlar), refresh)),
    );
    // The commands alternate, so that a change in the machine's speed affects both sides of the ratio.
    for _ in 0..args.runs {
        for row in &mut rows {
            row.add(cli::plan(workload, &applied, row.refresh)?);
        }
    }
    for peer in Program::PEERS {
        let directory = cli::copy(workload, peer, ashlar, &applied.state())?;
        let mut row = Row::new(Planner::Cli(peer), Refresh::Full);
        for _ in 0..args.peer_runs {
            row.add(cli::plan(workload, &directory, Refresh::Full)?);
        }
        rows.push(row);
    }
    if args.commits > 0 {
        let state = applied.state();
        rows.extend(operator::measure(
            workload,
            ashlar,
            &state,
            &args.refresh,
            args.commits,
        )?);
    }
    Ok(rows)
}
