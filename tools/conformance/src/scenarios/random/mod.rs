//! Configurations made at random, run step by step by us and by real Terraform side by side, each from its own state and its
//! own copy of the world.
//!
//! A seed and a number fix a configuration, its edits, the drift and the faults. What is compared is what scenarios compare.
//! A difference is shrunk and written down as a scenario.

mod attribution;
mod case;
mod derived;
mod drift;
mod edits;
mod estate;
mod excused;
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
pub(super) use self::peer::{Peer, flags, variables};
use self::{
    estate::Estate,
    pair::{Pair, chance_of},
};
use super::{normalise, step::Bench};
use crate::report::{Miss, Report};

/// What the comparison is told.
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

/// Runs all configurations that are asked for.
pub(crate) fn run(args: &Args) -> anyhow::Result<ExitCode> {
    if args.show {
        for number in args.config..args.config + args.count {
            let estate = Estate::new(&mut chance_of(args.seed, number));
            for (name, body) in estate.files() {
                println!("# {name} of configuration {number}\n{}", body.text());
            }
        }
        return Ok(ExitCode::SUCCESS);
    }
    let scratch = tempfile::Builder::new().prefix("ashlar-").tempdir()?;
    let pair = Pair::new(scratch.path())?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let mut report = Report::default();
    let mut differ = 0;
    for number in args.config..args.config + args.count {
        let started = Instant::now();
        let found = runtime.block_on(pair.explore(args.seed, number))?;
        let seconds = started.elapsed().as_secs_f32();
        let id = format!("seed {} configuration {number}", args.seed);
        println!(
            "{id}: {}; exceptions {:?}; {seconds:.1} s",
            found.told, found.exceptions
        );
        let Some((case, miss)) = found.difference else {
            report.case("random", &id, Ok(found.exceptions));
            continue;
        };
        differ += 1;
        report.case("random", &id, Err(Miss::new(&miss.expected, &miss.got)));
        let (case, tries) = if args.no_shrink {
            (case, 0)
        } else {
            runtime.block_on(pair.shrink(case, &miss))?
        };
        if let Some(out) = &args.out {
            let folder = out.join(format!("{}-{number}", args.seed));
            let title = format!("Found at random: seed {}, configuration {number}.", args.seed);
            let miss = runtime.block_on(pair.record(&case, &folder, &title))?;
            println!("  after {tries} tries: {}", folder.display());
            if let Some(miss) = miss {
                println!(
                    "  terraform: {}\n  ashlar:    {}",
                    brief(&miss.expected),
                    brief(&miss.got)
                );
            }
        }
        if differ >= args.differences {
            break;
        }
    }
    Ok(report.finish())
}

/// Scenarios whose record is made anew.
#[derive(clap::Args)]
pub(crate) struct RecordArgs {
    /// Directories that each contain a `scenario.yaml`.
    #[arg(required = true, value_name = "DIR")]
    folders: Vec<PathBuf>,
}

/// Runs scenarios in Terraform alone and writes down what it did. The order of calls is not told: one run does not show it.
pub(crate) fn record(args: &RecordArgs) -> anyhow::Result<ExitCode> {
    let scratch = tempfile::Builder::new().prefix("ashlar-").tempdir()?;
    let pair = Pair::new(scratch.path())?;
    for folder in &args.folders {
        let scenario = super::read_scenario(folder)?;
        let root = tempfile::Builder::new().prefix("ashlar-record-").tempdir()?;
        let bench = Bench::new(root.path(), pair.settings.clone())?;
        let mut expected = Vec::new();
        for step in scenario["steps"].as_array().into_iter().flatten() {
            expected.push(pair.peer.run(&bench, step, expected.is_empty())?);
        }
        let expected = normalise::normalise(expected, &super::words(&bench, root.path(), &pair.settings));
        record::write_expected(folder, scenario["title"].as_str().unwrap_or_default(), expected)?;
    }
    Ok(ExitCode::SUCCESS)
}

fn brief(text: &str) -> String {
    text.chars().take(4000).collect()
}
