//! `cargo xtask bench instructions`: compares the instruction counts of four fixed plans with stored values.
//!
//! Unlike times, the counts barely depend on the machine or its load. Valgrind counts them, because virtual machines often
//! lack hardware counters.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use ashlar_testkit::{layout, process};
use serde::{Deserialize, Serialize};

use crate::cli::shapes::Shape;
use crate::harness::watch;
use crate::harness::workdir::{Program, Step, Workdir};

const FILE: &str = "benches/instructions.json";
const SIZE: usize = 1000;
const PLANS: [(Shape, Step); 4] = [
    (Shape::Layers, Step::Plan),
    (Shape::Splat, Step::Plan),
    (Shape::Modules, Step::Plan),
    (Shape::Layers, Step::NoChangePlan),
];

/// Compare the instruction counts of four plans with benches/instructions.json.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Fail if a count exceeds the stored value by more than this.
    #[arg(long, value_name = "PERCENT", default_value_t = 3)]
    tolerance: u8,
    /// Store the counts instead of comparing them.
    #[arg(long)]
    write: bool,
    /// Measure this program instead of building one. It must be built with the pinned toolchain and the `optimized` profile.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
}

/// Counts are comparable only between equal builds.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Build {
    toolchain: String,
    profile: String,
    architecture: String,
}

type Counts = BTreeMap<String, u64>;

#[derive(Serialize, Deserialize)]
struct Stored {
    build: Build,
    instructions: Counts,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let valgrind = process::need("valgrind", "count instructions")?;
    let rustc = process::output(Command::new("rustc").arg("--version").current_dir(layout::root()))?;
    let build = Build {
        toolchain: rustc.trim().into(),
        profile: "optimized".into(),
        architecture: std::env::consts::ARCH.into(),
    };
    let file = layout::root().join(FILE);
    let stored = (!args.write).then(|| load(&file, &build)).transpose()?;
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), Profile::Optimized)?;
    let instructions = count_all(&valgrind, &ashlar)?;

    let Some(stored) = stored else {
        let text = serde_json::to_string_pretty(&Stored { build, instructions })? + "\n";
        print!("{text}");
        return fs::write(&file, text).with_context(|| format!("cannot write {FILE}"));
    };
    let (table, passed) = compare(&stored, &instructions, args.tolerance.into())?;
    print!("{table}");
    ensure!(
        passed,
        "a plan needs over {}% more instructions than {FILE} records; fix the regression, or accept it with --write",
        args.tolerance
    );
    Ok(())
}

fn load(file: &Path, build: &Build) -> Result<Counts> {
    let bytes = fs::read(file).with_context(|| format!("cannot read {FILE}; create it with --write"))?;
    let stored: Stored = serde_json::from_slice(&bytes).with_context(|| format!("{FILE} is invalid"))?;
    ensure!(
        stored.build == *build,
        "{FILE} is for {:?}, but this is {build:?}; run with --write on the unchanged code first",
        stored.build
    );
    Ok(stored.instructions)
}

fn count_all(valgrind: &Path, ashlar: &Path) -> Result<Counts> {
    // Children inherit the affinity, so the number of Ashlar's threads does not depend on the machine.
    #[cfg(target_os = "linux")]
    {
        let mut one = rustix::thread::CpuSet::new();
        one.set(rustix::thread::sched_getcpu());
        rustix::thread::sched_setaffinity(None, &one).context("cannot restrict the benchmark to one core")?;
    }
    let mut counts = Counts::new();
    for (shape, step) in PLANS {
        let name = format!("{}, {}", shape.name(), step.name());
        eprintln!("{name}");
        let mut dir = Workdir::new(Program::Ashlar, ashlar, &shape.files(SIZE), SIZE)?;
        if step.needs_state() {
            dir.run(Step::Apply, watch::Options::default())?;
        }
        let output = dir.path("cachegrind.out");
        let mut flag = OsString::from("--cachegrind-out-file=");
        flag.push(&output);
        dir.wrapper = vec![
            valgrind.into(),
            "--tool=cachegrind".into(),
            "--cache-sim=no".into(),
            flag,
        ];
        dir.run(step, watch::Options::default())?;
        let count = summary(&fs::read_to_string(&output)?).context("cachegrind wrote no summary")?;
        counts.insert(name, count);
    }
    Ok(counts)
}

/// The total of a cachegrind output file.
fn summary(output: &str) -> Option<u64> {
    let totals = output
        .lines()
        .rev()
        .find_map(|line| line.strip_prefix("summary:"))?;
    totals.split_whitespace().next()?.parse().ok()
}

/// Returns a table, and whether no count rose by more than `tolerance` percent.
fn compare(stored: &Counts, measured: &Counts, tolerance: f64) -> Result<(String, bool)> {
    let mut table = String::from("| plan | stored | measured | change |\n|---|---:|---:|---:|\n");
    let mut passed = true;
    for (name, &count) in measured {
        let &before = stored
            .get(name)
            .with_context(|| format!("{FILE} has no value for `{name}`; add it with --write"))?;
        let change = 100.0 * (count as f64 - before as f64) / before as f64;
        passed &= change <= tolerance;
        let note = match change {
            _ if change > tolerance => " (regression)",
            _ if change < -tolerance => " (store it with --write)",
            _ => "",
        };
        table += &format!("| {name} | {before} | {count} | {change:+.2}%{note} |\n");
    }
    Ok((table, passed))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_increase_above_the_tolerance_fails() {
        let counts = |count| Counts::from([("a".to_owned(), count)]);
        let check = |count, passes, change: &str| {
            let (table, passed) = compare(&counts(1000), &counts(count), 3.0).unwrap();
            assert_eq!(passed, passes, "{table}");
            assert!(table.ends_with(&format!("| {change} |\n")), "{table}");
        };
        check(1030, true, "+3.00%");
        check(1031, false, "+3.10% (regression)");
        check(900, true, "-10.00% (store it with --write)");
        assert!(compare(&Counts::new(), &counts(1), 3.0).is_err());
    }

    #[test]
    fn rejects_counts_of_another_build() {
        let build = |toolchain: &str| Build {
            toolchain: toolchain.into(),
            profile: "optimized".into(),
            architecture: "x86_64".into(),
        };
        let file = tempfile::NamedTempFile::new().unwrap();
        let stored = Stored {
            build: build("1"),
            instructions: Counts::new(),
        };
        serde_json::to_writer(&file, &stored).unwrap();
        assert!(load(file.path(), &build("1")).is_ok());
        assert!(load(file.path(), &build("2")).is_err());
    }

    #[test]
    fn reads_the_summary() {
        assert_eq!(summary("events: Ir\nfn=main\n1 5\nsummary: 1234\n"), Some(1234));
        assert_eq!(summary("events: Ir\n"), None);
    }
}
