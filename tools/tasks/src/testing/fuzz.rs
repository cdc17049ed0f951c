//! `cargo xtask fuzz`: runs libFuzzer on the parsers and decoders of untrusted input, and on the evaluator.
//!
//! The checks are in `tools/fuzz`, whose test replays all stored inputs. A failing input is added to `tools/fuzz/found`, so
//! that the test fails until the bug is fixed.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail};
use ashlar_testkit::tools::{self, Group};
use ashlar_testkit::{layout, process};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde::Deserialize;

use ashlar_testkit::cargo::cargo;

/// Fuzz the parsers, decoders and evaluator.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Targets to fuzz [default: all].
    targets: Vec<String>,
    /// Minutes to spend on each target.
    #[arg(long, default_value_t = 2)]
    minutes: u64,
    /// Add inputs that increase coverage to the corpus, then minimize it.
    #[arg(long)]
    keep: bool,
}

const RUNNER: &str = "tools/fuzz/runner";
/// Limits on the time (seconds) and length (bytes) of each input, and on the memory of the process (MB).
const LIMITS: &str = "-timeout=10 -max_len=4096 -rss_limit_mb=1024 -print_final_stats=1";
/// The maximum size of a stored corpus.
const MAX_CORPUS_BYTES: usize = 100_000;

pub(crate) fn run(args: &Args) -> Result<()> {
    let known = target_names()?;
    if let Some(unknown) = args.targets.iter().find(|name| !known.contains(name)) {
        bail!(
            "unknown fuzz target {unknown}; valid targets: {}",
            known.join(", ")
        );
    }
    let targets = if args.targets.is_empty() {
        &known
    } else {
        &args.targets
    };
    let fuzz = Fuzz {
        program: tools::build(&[Group::Fuzz])?
            .path("ASHLAR_CARGO_FUZZ")?
            .to_path_buf(),
        working_corpus: layout::cache()?.join("fuzz"),
        target_directory: metadata("Cargo.toml")?.target_directory.join("fuzz"),
    };
    // Builds all targets once, before running any of them.
    fuzz.call("build", &[])?;
    let mut failures = 0;
    for target in targets {
        failures += fuzz.run_target(target, args.minutes)?;
        if args.keep {
            fuzz.update_corpus(target)?;
        }
    }
    if failures > 0 {
        bail!("found {failures} failing input(s); see tools/fuzz/found");
    }
    Ok(())
}

#[derive(Deserialize)]
struct Metadata {
    packages: Vec<Package>,
    target_directory: PathBuf,
}

#[derive(Deserialize)]
struct Package {
    targets: Vec<Target>,
}

#[derive(Deserialize)]
struct Target {
    name: String,
}

fn metadata(manifest: &str) -> Result<Metadata> {
    let mut command = cargo("metadata --format-version 1 --no-deps --manifest-path");
    let text = process::output(command.arg(layout::root().join(manifest)))?;
    serde_json::from_str(&text).context("cannot parse the output of cargo metadata")
}

/// Returns the names of the fuzz targets, which are the binaries in the runner's manifest.
fn target_names() -> Result<Vec<String>> {
    let runner = metadata(&format!("{RUNNER}/Cargo.toml"))?;
    let targets = runner.packages.into_iter().flat_map(|package| package.targets);
    Ok(targets.map(|target| target.name).collect())
}

struct Fuzz {
    program: PathBuf,
    /// The working corpus of each target. It is cached, so that each run continues from the previous one.
    working_corpus: PathBuf,
    target_directory: PathBuf,
}

impl Fuzz {
    /// Runs a cargo-fuzz subcommand without a sanitizer. Stable Rust has none, and the fuzzed code contains no `unsafe`.
    fn call(&self, subcommand: &str, rest: &[&Path]) -> Result<()> {
        let mut command = Command::new(&self.program);
        command
            .current_dir(layout::root())
            .args([
                "fuzz",
                subcommand,
                "--sanitizer",
                "none",
                "--fuzz-dir",
                RUNNER,
                "--target-dir",
            ])
            .arg(&self.target_directory)
            .args(rest);
        let status = command
            .status()
            .with_context(|| format!("cannot start {}", process::show(&command)))?;
        if !status.success() {
            bail!("{} failed with {status}", process::show(&command));
        }
        Ok(())
    }

    /// Fuzzes one target, and returns the number of new failing inputs.
    fn run_target(&self, name: &str, minutes: u64) -> Result<usize> {
        let found = layout::root().join("tools/fuzz/found").join(name);
        fs::create_dir_all(&found)?;
        let before = files(&found)?;
        let working_corpus = self.working_corpus.join(name);
        fs::create_dir_all(&working_corpus)?;
        unpack(&corpus(name), &working_corpus)?;
        let time = format!("-max_total_time={}", minutes * 60);
        let prefix = format!("-artifact_prefix={}/", found.display());
        let mut arguments = vec![Path::new(name), &working_corpus, Path::new("--")];
        arguments.extend(LIMITS.split_whitespace().map(Path::new));
        arguments.extend([Path::new(&time), Path::new(&prefix)]);
        let run = self.call("run", &arguments);
        let new = files(&found)?.difference(&before).count();
        // The fuzzer exits with an error when it finds a failing input. Any other error is propagated.
        if new == 0 {
            run?;
            // Removes the directory only if it is empty.
            let _ = fs::remove_dir(&found);
        }
        Ok(new)
    }

    /// Minimizes the working corpus without losing coverage, and stores its smallest inputs up to the size limit.
    fn update_corpus(&self, name: &str) -> Result<()> {
        let working_corpus = self.working_corpus.join(name);
        let arguments = [
            Path::new(name),
            &working_corpus,
            Path::new("--"),
            Path::new("-use_counters=0"),
        ];
        self.call("cmin", &arguments)?;
        let inputs = files(&working_corpus)?.into_iter().map(fs::read);
        let mut lines = inputs
            .map(|input| input.map(|input| BASE64_STANDARD.encode(input)))
            .collect::<std::io::Result<Vec<_>>>()?;
        lines.sort_by(|a, b| (a.len(), a).cmp(&(b.len(), b)));
        lines.dedup();
        let mut text = String::new();
        for line in lines {
            if text.len() + line.len() < MAX_CORPUS_BYTES {
                text.push_str(&line);
                text.push('\n');
            }
        }
        let corpus = corpus(name);
        fs::write(&corpus, text).with_context(|| format!("cannot write {}", corpus.display()))
    }
}

/// The path of a target's stored corpus, which has one base64-encoded input per line.
fn corpus(name: &str) -> PathBuf {
    layout::root().join(format!("tools/fuzz/corpus/{name}.txt"))
}

/// Writes each input of a corpus to its own file in `directory`, as libFuzzer expects.
fn unpack(corpus: &Path, directory: &Path) -> Result<()> {
    let text = fs::read_to_string(corpus).with_context(|| format!("cannot read {}", corpus.display()))?;
    for (number, line) in (1..).zip(text.lines()) {
        let input = BASE64_STANDARD
            .decode(line)
            .with_context(|| format!("{}: line {number} is not valid base64", corpus.display()))?;
        fs::write(directory.join(format!("kept-{number}")), input)?;
    }
    Ok(())
}

fn files(directory: &Path) -> Result<BTreeSet<PathBuf>> {
    let read = || {
        fs::read_dir(directory)?
            .map(|entry| entry.map(|entry| entry.path()))
            .collect()
    };
    let files: std::io::Result<_> = read();
    files.with_context(|| format!("cannot list {}", directory.display()))
}
