//! `cargo xtask bench engine`: compares the plan, apply, no-change plan and destroy of large configurations with the peers'.
//!
//! The programs run one at a time. Each measurement is saved immediately, so a run can be split or resumed.
//!
//! Each program writes its usual output to a file, where the benchmark checks the resource count. The peers' update checks are off.
//! Their no-change plan and destroy start from a state that Ashlar wrote, which is stored in the tool cache.

mod report;
mod results;

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result};
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use ashlar_testkit::layout;
use ashlar_testkit::tools::{self, Group};
use clap::ValueEnum as _;
use clap::builder::RangedU64ValueParser;
use sha2::{Digest as _, Sha256};

use self::results::{Key, Outcome, Results};
use crate::cli::shapes::Shape;
use crate::harness::measure::{self, Cost};
use crate::harness::workdir::{self, Program, Step, Workdir};
use crate::harness::{table, watch};

const LARGEST_PEER_PLAN: usize = 10_000;
/// Larger applies take the peers many minutes, and need `--peer-apply`.
const LARGEST_PEER_APPLY: usize = 1000;

/// Measure plan, apply, no-change plan and destroy for several shapes of configuration.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Shapes to measure [default: all].
    #[arg(long, value_delimiter = ',')]
    shapes: Vec<Shape>,
    /// Resource counts to measure. The peers run up to 10,000.
    #[arg(long, value_delimiter = ',', default_value = "1000,10000,50000", value_parser = positive())]
    sizes: Vec<usize>,
    /// Programs to measure. Figures of the others come from the results file.
    #[arg(long, value_delimiter = ',', default_value = "ashlar,terraform,tofu")]
    programs: Vec<Program>,
    /// Runs of Ashlar; the median is reported.
    #[arg(long, default_value_t = 3, value_parser = positive())]
    runs: usize,
    /// Runs of each peer; the median is reported.
    #[arg(long, default_value_t = 1, value_parser = positive())]
    peer_runs: usize,
    /// Kill a peer after this time, and report a lower bound.
    #[arg(long, value_name = "SECONDS", default_value_t = 60, value_parser = clap::value_parser!(u64).range(1..))]
    peer_timeout: u64,
    /// Shapes that the peers also apply and destroy above 1,000 resources.
    #[arg(long, value_name = "SHAPES", value_delimiter = ',')]
    peer_apply: Vec<Shape>,
    /// Run a peer's step even if its plan, or the same step at a smaller size, timed out.
    #[arg(long)]
    no_skip: bool,
    /// File that collects the measurements [default: bench/engine.json in the tool cache].
    #[arg(long, value_name = "FILE")]
    results: Option<PathBuf>,
    /// Keep the measurements in the results file, and take only the missing ones.
    #[arg(long)]
    resume: bool,
    /// Print the tables from the results file without measuring.
    #[arg(long, conflicts_with = "resume")]
    render: bool,
    /// Write the configurations to DIR/SHAPE-SIZE, overwriting earlier ones, without measuring.
    #[arg(long, value_name = "DIR", conflicts_with_all = ["render", "resume", "write"])]
    emit: Option<PathBuf>,
    /// Store a summary of the results in benches/README.md. --sizes must include 10000.
    #[arg(long)]
    write: bool,
    /// Measure this program instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
}

fn positive() -> RangedU64ValueParser<usize> {
    RangedU64ValueParser::new().range(1..)
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let mut shapes = Shape::value_variants().to_vec();
    shapes.retain(|shape| args.shapes.is_empty() || args.shapes.contains(shape));
    let mut sizes = args.sizes.clone();
    sizes.sort_unstable();
    sizes.dedup();
    anyhow::ensure!(
        !args.write || sizes.contains(&report::MAIN_SIZE),
        "--write stores the figures at {0} resources; add {0} to --sizes",
        report::MAIN_SIZE
    );
    let mut cases = shapes
        .iter()
        .flat_map(|&shape| sizes.iter().map(move |&size| (shape, size)));
    if let Some(dir) = &args.emit {
        return cases.try_for_each(|(shape, size)| {
            let dir = dir.join(format!("{}-{size}", shape.name()));
            eprintln!("writing {}", dir.display());
            workdir::write_files(&dir, &shape.files(size))
        });
    }

    let file = match &args.results {
        Some(file) => file.clone(),
        None => layout::cache()?.join("bench/engine.json"),
    };
    if !file.exists() {
        anyhow::ensure!(!args.render, "{} does not exist", file.display());
        eprintln!("starting a new results file, {}", file.display());
        if let Some(dir) = file.parent() {
            std::fs::create_dir_all(dir).with_context(|| format!("cannot create {}", dir.display()))?;
        }
    }
    let mut results = Results::load(&file)?;
    if !args.render {
        let ashlar = ashlar_or_build(args.ashlar.as_deref(), Profile::Optimized)?;
        let tools = tools::build(&[Group::Terraform])?;
        results.machine = measure::machine()?;
        let mut bench = Bench {
            args,
            ashlar: &ashlar,
            results: &mut results,
            file: &file,
        };
        for (shape, size) in cases {
            for &program in &args.programs {
                match program {
                    Program::Ashlar => bench.measure_ashlar(shape, size)?,
                    peer => bench.measure_peer(peer, peer.binary(&ashlar, &tools)?, shape, size)?,
                }
            }
        }
    }
    let missing = |sizes: &[usize]| {
        format!(
            "{} has no measurements at sizes {sizes:?} of these shapes; pass the --sizes and --shapes of its run",
            file.display()
        )
    };
    let tables = report::markdown(&results, &shapes, &sizes).with_context(|| missing(&sizes))?;
    print!("{tables}");
    if args.write {
        let summary =
            report::summary(&results, &shapes, &sizes).with_context(|| missing(&[report::MAIN_SIZE]))?;
        table::store("engine", &summary)?;
    }
    Ok(())
}

struct Bench<'a> {
    args: &'a Args,
    ashlar: &'a Path,
    results: &'a mut Results,
    file: &'a Path,
}

impl Bench<'_> {
    fn measure_ashlar(&mut self, shape: Shape, size: usize) -> Result<()> {
        let key = |step| Key::new(shape, size, step, Program::Ashlar);
        let done = |step| self.results.is_done(key(step), self.args.runs, Duration::MAX);
        if self.args.resume && Step::ALL.into_iter().all(done) {
            return Ok(());
        }
        let mut costs = Step::ALL.map(|step| (step, Vec::new()));
        for _ in 0..self.args.runs {
            let dir = Workdir::new(Program::Ashlar, self.ashlar, &shape.files(size), size)?;
            for (step, costs) in &mut costs {
                costs.push(dir.run(*step, watch::Options::default())?.cost);
                if *step == Step::Apply {
                    self.results
                        .set_state_bytes(shape, size, fs::metadata(dir.state())?.len());
                }
                self.record(key(*step), Outcome::Finished(costs.clone()))?;
            }
        }
        Ok(())
    }

    fn measure_peer(&mut self, peer: Program, binary: &Path, shape: Shape, size: usize) -> Result<()> {
        let args = self.args;
        let timeout = Duration::from_secs(args.peer_timeout);
        let options = watch::Options {
            timeout: Some(timeout),
            providers: false,
        };
        let applies = size <= LARGEST_PEER_APPLY || args.peer_apply.contains(&shape);
        for step in Step::ALL {
            let key = Key::new(shape, size, step, peer);
            let wanted = size <= LARGEST_PEER_PLAN && (applies || !step.writes_state());
            if !wanted || args.resume && self.results.is_done(key, args.peer_runs, timeout) {
                continue;
            }
            if !args.no_skip && self.results.would_time_out(key, timeout) {
                self.record(key, Outcome::Skipped)?;
                continue;
            }
            let mut costs = Vec::new();
            for _ in 0..args.peer_runs {
                let dir = Workdir::new(peer, binary, &shape.files(size), size)?;
                if step.needs_state() {
                    fs::copy(self.applied_state(shape, size)?, dir.state())?;
                }
                let usage = dir.run(step, options)?;
                if usage.timed_out {
                    self.record(key, Outcome::TimedOut(usage.cost))?;
                    break;
                }
                costs.push(usage.cost);
                self.record(key, Outcome::Finished(costs.clone()))?;
            }
        }
        Ok(())
    }

    /// The state after an apply by Ashlar. It is cached by the digest of the configuration.
    fn applied_state(&self, shape: Shape, size: usize) -> Result<PathBuf> {
        let files = shape.files(size);
        let digest = hex::encode(Sha256::digest(serde_json::to_vec(&files)?));
        let file = layout::cache()?.join(format!("bench/{}-{size}-{digest:.16}.tfstate", shape.name()));
        if !file.exists() {
            let dir = Workdir::new(Program::Ashlar, self.ashlar, &files, size)?;
            dir.run(Step::Apply, watch::Options::default())?;
            fs::rename(dir.state(), &file)?;
        }
        Ok(file)
    }

    fn record(&mut self, key: Key, outcome: Outcome) -> Result<()> {
        let describe =
            |cost: &Cost| format!("{}, {}", table::seconds(cost.wall), table::megabytes(cost.peak));
        let text = match &outcome {
            Outcome::Finished(costs) => costs.last().map(describe).unwrap_or_default(),
            Outcome::TimedOut(cost) => format!("killed at {}", describe(cost)),
            Outcome::Skipped => "skipped".into(),
        };
        let (shape, program, step) = (key.shape.name(), key.program.name(), key.step.name());
        eprintln!("{shape:<12} {:>6} {program:<10} {step:<15} {text}", key.size);
        self.results.set(key, outcome);
        self.results.save(self.file)
    }
}
