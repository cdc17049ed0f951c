//! Parses files and their mutants with both Ashlar and hashicorp/hcl.
//!
//! hcl runs in a separate process, built from `tests/corpus`. The comparison covers whether the input is accepted, every
//! diagnostic with its ranges, and the syntax tree, including the partial tree of an invalid input. Inputs that differ
//! are minimised before they are printed.

mod judge;
mod mutate;
mod peer;
mod shrink;

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    process::ExitCode,
    sync::{
        Mutex, PoisonError,
        atomic::{AtomicUsize, Ordering},
    },
};

use anyhow::Context;

use crate::rng::Rng;

use self::{
    judge::{Category, Input, Kind, Outcome},
    peer::Peer,
};

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Directories to parse. Each gets a row in the report.
    #[arg(required = true, value_name = "DIR")]
    directories: Vec<PathBuf>,
    /// Reference parser, built from tests/corpus.
    #[arg(long, value_name = "PROGRAM")]
    peer: PathBuf,
    /// Total number of mutated inputs.
    #[arg(long, value_name = "N", default_value_t = 0)]
    mutants: usize,
    /// Seed of the first mutation.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Number of concurrent comparisons.
    #[arg(long, default_value_t = 2)]
    jobs: usize,
    /// Maximum number of differences to minimize and print.
    #[arg(long, default_value_t = 20)]
    shown: usize,
}

#[derive(Default)]
struct Count {
    inputs: usize,
    bytes: usize,
    accepted: usize,
    rejected: usize,
    too_deep: usize,
    differ: usize,
}

impl Count {
    fn add(&mut self, text: &Input, outcome: &Outcome) {
        self.inputs += 1;
        self.bytes += text.text.len();
        match outcome {
            Outcome::Same { accepted: true } => self.accepted += 1,
            Outcome::Same { accepted: false } => self.rejected += 1,
            Outcome::TooDeep => self.too_deep += 1,
            Outcome::Differ(_) => self.differ += 1,
        }
    }

    fn print_row(&self, name: &str) {
        let megabytes = self.bytes / 1_000;
        println!(
            "| {name} | {} | {}.{:03} | {} | {} | {} | {} |",
            self.inputs,
            megabytes / 1_000,
            megabytes % 1_000,
            self.accepted,
            self.rejected,
            self.too_deep,
            self.differ
        );
    }
}

struct File {
    /// An index into `Args::directories`.
    directory: usize,
    text: Input,
}

/// Compares all files, then the mutants.
pub(crate) fn run(args: &Args) -> anyhow::Result<ExitCode> {
    let mut files = Vec::new();
    let mut not_utf8 = 0;
    for (index, directory) in args.directories.iter().enumerate() {
        let mut found = Vec::new();
        collect_files(directory, &mut found)?;
        found.sort();
        for path in found {
            let Some(kind) = path.to_str().and_then(kind_of) else {
                continue;
            };
            let bytes = std::fs::read(&path).with_context(|| format!("failed to read {}", path.display()))?;
            match String::from_utf8(bytes) {
                Ok(text) => files.push(File {
                    directory: index,
                    text: Input {
                        name: path.display().to_string(),
                        kind,
                        text,
                    },
                }),
                Err(_) => not_utf8 += 1,
            }
        }
    }
    anyhow::ensure!(!files.is_empty(), "the directories contain no HCL files");
    println!("| repository | files | MB | accepted | rejected | too deep | differ |");
    println!("|---|---|---|---|---|---|---|");
    let originals = compare_all(args, files.len(), |index| files[index].text.clone())?;
    let mut total = Count::default();
    let mut by_directory: BTreeMap<usize, Count> = BTreeMap::new();
    for (index, outcome) in &originals {
        let file = &files[*index];
        by_directory
            .entry(file.directory)
            .or_default()
            .add(&file.text, outcome);
        total.add(&file.text, outcome);
    }
    for (directory, count) in &by_directory {
        let name = args.directories[*directory].file_name().unwrap_or_default();
        count.print_row(&name.to_string_lossy());
    }
    total.print_row("all files");
    let mut mutants = Count::default();
    let mutant = |index: usize| {
        let mut random = Rng::new(args.seed.wrapping_add(index as u64));
        let file = &files[random.below(files.len())];
        mutate::mutant(&file.text, &mut random)
    };
    let mutated = compare_all(args, args.mutants, mutant)?;
    for (index, outcome) in &mutated {
        mutants.add(&mutant(*index), outcome);
    }
    mutants.print_row("mutants");
    if not_utf8 > 0 {
        println!("\nskipped {not_utf8} files that are not valid UTF-8");
    }
    let mut categories: BTreeMap<Category, usize> = BTreeMap::new();
    for (_, outcome) in originals.iter().chain(&mutated) {
        if let Outcome::Differ(difference) = outcome {
            *categories.entry(difference.category).or_default() += 1;
        }
    }
    for (category, number) in categories {
        println!("differences in {category:?}: {number}");
    }
    let mut shown = Vec::new();
    let inputs = originals
        .iter()
        .map(|(index, outcome)| (files[*index].text.clone(), outcome));
    let inputs = inputs.chain(mutated.iter().map(|(index, outcome)| (mutant(*index), outcome)));
    let mut differ: Vec<_> = inputs
        .filter_map(|(text, outcome)| match outcome {
            Outcome::Differ(difference) => Some((difference.category, text)),
            _ => None,
        })
        .collect();
    differ.sort_by_key(|(category, text)| (*category, text.text.len()));
    let mut peer = Peer::start(&args.peer)?;
    for (category, text) in differ {
        if shown.len() >= args.shown {
            break;
        }
        let minimal = shrink::shrink(&text, category, &mut peer)?;
        if !shown.contains(&minimal.text) {
            println!("\n{}", judge::explain(&text.name, &minimal, &mut peer)?);
            shown.push(minimal.text);
        }
    }
    let passed = total.differ + mutants.differ == 0;
    Ok(if passed {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    })
}

/// Compares `number` inputs concurrently and returns the outcomes in input order.
fn compare_all(
    args: &Args,
    number: usize,
    text: impl Fn(usize) -> Input + Sync,
) -> anyhow::Result<Vec<(usize, Outcome)>> {
    let next = AtomicUsize::new(0);
    let outcomes = Mutex::new(Vec::with_capacity(number));
    let work = || -> anyhow::Result<()> {
        let mut peer = Peer::start(&args.peer)?;
        loop {
            let index = next.fetch_add(1, Ordering::Relaxed);
            if index >= number {
                return Ok(());
            }
            let outcome = judge::compare_parsers(&text(index), &mut peer)?;
            outcomes
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .push((index, outcome));
        }
    };
    std::thread::scope(|scope| {
        let workers: Vec<_> = (0..args.jobs.max(1)).map(|_| scope.spawn(work)).collect();
        workers.into_iter().try_for_each(|worker| {
            worker
                .join()
                .unwrap_or_else(|_| Err(anyhow::anyhow!("Ashlar's parser panicked; see the message above")))
        })
    })?;
    let mut outcomes = outcomes.into_inner().unwrap_or_else(PoisonError::into_inner);
    outcomes.sort_by_key(|(index, _)| *index);
    Ok(outcomes)
}

fn collect_files(directory: &Path, found: &mut Vec<PathBuf>) -> anyhow::Result<()> {
    for entry in
        std::fs::read_dir(directory).with_context(|| format!("failed to read {}", directory.display()))?
    {
        let entry = entry?;
        let kind = entry.file_type()?;
        if kind.is_dir() {
            collect_files(&entry.path(), found)?;
        } else if kind.is_file() {
            found.push(entry.path());
        }
    }
    Ok(())
}

/// Selects the parser by file extension. Returns `None` for files to skip.
fn kind_of(path: &str) -> Option<Kind> {
    let json = [
        ".tf.json",
        ".tofu.json",
        ".tfvars.json",
        ".hcl.json",
        ".tftest.json",
    ];
    let native = [".tf", ".tofu", ".tfvars", ".hcl", ".t"];
    let ends = |list: &[&str]| list.iter().any(|end| path.ends_with(end));
    if ends(&json) {
        Some(Kind::Json)
    } else {
        ends(&native).then_some(Kind::Native)
    }
}
