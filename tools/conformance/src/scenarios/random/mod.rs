//! Runs randomly generated configurations step by step in Ashlar and Terraform, each with its own state and world.
//!
//! The seed and the configuration's index determine the configuration, its edits, the drift and the injected failures.
//! Results are compared in the same way as those of recorded scenarios. A case that differs is minimized and saved as a
//! scenario.

mod attribution;
mod case;
mod configuration;
mod derived;
mod drift;
mod edits;
mod exceptions;
mod exprs;
mod kinds;
mod known;
mod moves;
mod next;
mod pair;
mod parts;
mod peer;
mod record;
mod resources;
mod shrink;

use std::{path::PathBuf, process::ExitCode, time::Instant};

pub(crate) use self::known::run as run_differences;
pub(super) use self::peer::{TerraformCli, plan_flags, var_flags};
use self::{
    configuration::Configuration,
    pair::{Pair, seeded_rng},
};
use super::{normalise, step::Fixture};
use crate::report::{Mismatch, Report};

/// Arguments of the `random` suite.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Seed of the generator.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Number of configurations.
    #[arg(long, value_name = "N", default_value_t = 20)]
    count: u64,
    /// Index of the first configuration.
    #[arg(long, value_name = "K", default_value_t = 0)]
    config: u64,
    /// Save each difference as a scenario in this directory.
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Do not minimize failing configurations.
    #[arg(long)]
    no_shrink: bool,
    /// Print each configuration's initial files without running it.
    #[arg(long)]
    show: bool,
    /// Stop after this many failing configurations.
    #[arg(long, value_name = "N", default_value_t = 10)]
    differences: usize,
}

/// Runs the selected configurations.
pub(crate) fn run(args: &Args) -> anyhow::Result<ExitCode> {
    if args.show {
        for number in args.config..args.config + args.count {
            let config = Configuration::new(&mut seeded_rng(args.seed, number));
            for (name, body) in config.files() {
                println!("# {name} of configuration {number}\n{}", body.text());
            }
        }
        return Ok(ExitCode::SUCCESS);
    }
    let scratch = tempfile::Builder::new().prefix("ashlar-").tempdir()?;
    let pair = Pair::new(scratch.path())?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let mut report = Report::default();
    let mut failures = 0;
    for number in args.config..args.config + args.count {
        let started = Instant::now();
        let outcome = runtime.block_on(pair.explore(args.seed, number))?;
        let seconds = started.elapsed().as_secs_f32();
        let id = format!("seed {} configuration {number}", args.seed);
        println!(
            "{id}: {}; exceptions {:?}; {seconds:.1} s",
            outcome.exit_codes, outcome.exceptions
        );
        let Some((case, miss)) = outcome.difference else {
            report.case("random", &id, Ok(outcome.exceptions));
            continue;
        };
        failures += 1;
        report.case("random", &id, Err(Mismatch::new(&miss.expected, &miss.got)));
        let (case, attempts) = if args.no_shrink {
            (case, 0)
        } else {
            runtime.block_on(pair.shrink(case, &miss))?
        };
        if let Some(out) = &args.out {
            let dir = out.join(format!("{}-{number}", args.seed));
            let title = format!("Randomly generated: seed {}, configuration {number}.", args.seed);
            let miss = runtime.block_on(pair.record(&case, &dir, &title))?;
            println!(
                "  saved to {} after {attempts} minimization attempts",
                dir.display()
            );
            if let Some(miss) = miss {
                println!(
                    "  terraform: {}\n  ashlar:    {}",
                    truncate(&miss.expected),
                    truncate(&miss.got)
                );
            }
        }
        if failures >= args.differences {
            break;
        }
    }
    Ok(report.finish())
}

/// Arguments of the `record` command.
#[derive(clap::Args)]
pub(crate) struct RecordArgs {
    /// Directories that each contain a `scenario.yaml`.
    #[arg(required = true, value_name = "DIR")]
    dirs: Vec<PathBuf>,
}

/// Runs scenarios in Terraform and writes their `expected.json`. Call order is omitted, because a single run cannot
/// show which orderings are guaranteed.
pub(crate) fn record(args: &RecordArgs) -> anyhow::Result<ExitCode> {
    let scratch = tempfile::Builder::new().prefix("ashlar-").tempdir()?;
    let pair = Pair::new(scratch.path())?;
    for dir in &args.dirs {
        let scenario = super::read_scenario(dir)?;
        let root = tempfile::Builder::new().prefix("ashlar-record-").tempdir()?;
        let fixture = Fixture::new(root.path(), pair.settings.clone())?;
        let mut expected = Vec::new();
        for step in scenario["steps"].as_array().into_iter().flatten() {
            expected.push(pair.terraform.run(&fixture, step, expected.is_empty())?);
        }
        let expected = normalise::normalise(
            expected,
            &super::placeholders(&fixture, root.path(), &pair.settings),
        );
        record::write_expected(dir, scenario["title"].as_str().unwrap_or_default(), expected)?;
    }
    Ok(ExitCode::SUCCESS)
}

fn truncate(text: &str) -> String {
    text.chars().take(4000).collect()
}
