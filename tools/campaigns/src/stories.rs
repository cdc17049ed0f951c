//! `cargo xtask stories`: plays sequences of ordinary events, and checks the promises in `docs/reference/guarantees.md`.
//!
//! The `driver` plays a story of any `family`: `single` for one Workspace, `fleet` for several, `review` for pull
//! requests and notifications, `mixed` for detours, and `production` for the production values. It reads each `line` from a file or gets it from the `generator`.
//! Each family has the same parts: its `event`s, their `weights`, a `stage` that performs them and records a `history`,
//! and a `judge` that checks the history. `shrink` shortens a story that fails.

mod api;
mod audience;
mod canary;
mod driver;
mod environment;
mod family;
mod fleet;
mod generator;
mod line;
mod mixed;
mod operator;
mod outcome;
mod production;
mod refresh;
mod report;
mod review;
mod shrink;
mod single;
mod team;
mod traffic;
mod verdict;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Instant;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use ashlar_testkit::layout;
use ashlar_testkit::testbed::pool;
use ashlar_testkit::tools::{self, Group};

use driver::Story;
use environment::Environment;
use family::Family;
use outcome::Outcome;

const COMMITTED: &str = "tests/stories";

/// Play random or written sequences of events, and check the guarantees against the provider's log.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Story files or directories to replay [default: tests/stories, unless --count is set].
    paths: Vec<PathBuf>,
    /// Number of random stories.
    #[arg(long, default_value_t = 0)]
    count: u64,
    /// Seed of the first random story. Each further story uses the next number.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Play only the stories of this family. By default, any ten consecutive seeds cover all families.
    #[arg(long)]
    family: Option<Family>,
    /// Number of events in a random story, without the final repairs [default: 25, or 14 in a review, mixed or production story].
    #[arg(long)]
    events: Option<usize>,
    /// Kinds of events to leave out of random stories, separated by commas.
    #[arg(long, value_name = "KINDS", value_delimiter = ',')]
    without: Vec<String>,
    /// Save failing stories without shrinking them.
    #[arg(long)]
    no_shrink: bool,
    /// Directory for failing stories.
    #[arg(long, value_name = "DIRECTORY", default_value = "target/stories")]
    out: PathBuf,
    /// Maximum number of concurrent stories. The default suits two cores.
    #[arg(long, default_value_t = 12, value_parser = clap::value_parser!(u16).range(1..))]
    concurrency: u16,
    /// An additional chart value, such as `warmProviders.shareForChecks=true`.
    #[arg(long = "set", value_name = "NAME=VALUE")]
    values: Vec<String>,
    /// Test this binary instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
}

/// The stories of one family, with their names.
struct Selection<'a> {
    family: Family,
    stories: Vec<(String, Story<'a>)>,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    check_exclusions(&args.without)?;
    let selections = Family::ALL.into_iter().map(|family| select(family, args));
    let mut selections = selections.collect::<Result<Vec<_>>>()?;
    selections.retain(|selection| !selection.stories.is_empty());
    ensure!(!selections.is_empty(), "found no story files");
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), Profile::Dev)?;
    let tools = tools::build(&[
        Group::Kube,
        Group::Helm,
        Group::Providers,
        Group::Hosts,
        Group::Gitops,
    ])?;
    let (mut passed, mut failed, mut errors) = (0, 0, Vec::new());
    for selection in &selections {
        let (family, total) = (selection.family, selection.stories.len());
        // Remains `None` if the environment does not start.
        let mut failures = None;
        let result = environment::run(family, &tools, &ashlar, &args.values, |environment| {
            let outcomes = play_all(environment, selection, args);
            let count = total
                - outcomes
                    .iter()
                    .filter(|(_, outcome)| outcome.has_passed())
                    .count();
            failures = Some(count);
            summarize(environment, family, &outcomes, args)?;
            ensure!(count == 0, "{count} of {total} {} stories failed", family.name());
            Ok(())
        });
        if let Err(error) = result {
            if failures.is_none() {
                println!(
                    "FAILED all {} stories: cannot start the testbed: {error:#}",
                    family.name()
                );
            }
            errors.push(format!("{error:#}"));
        }
        let failures = failures.unwrap_or(total);
        (passed, failed) = (passed + total - failures, failed + failures);
    }
    println!("\n{passed} passed, {failed} failed");
    ensure!(errors.is_empty(), "{}", errors.join("\n"));
    Ok(())
}

fn check_exclusions(excluded: &[String]) -> Result<()> {
    let kinds = BTreeSet::from_iter(Family::ALL.map(|family| (family.definition().kinds)()).concat());
    for kind in excluded {
        ensure!(
            kinds.contains(kind),
            "--without {kind}: the kinds of events are {}",
            Vec::from_iter(kinds.iter().cloned()).join(", ")
        );
    }
    Ok(())
}

fn select(family: Family, args: &Args) -> Result<Selection<'_>> {
    let random = (0..args.count)
        .map(|index| args.seed.wrapping_add(index))
        .filter(|seed| args.family.unwrap_or(Family::of_seed(*seed)) == family)
        .map(|seed| {
            let events = args.events.unwrap_or(family.definition().events);
            let excluded = args.without.as_slice();
            (
                format!("seed-{seed}"),
                Story::Random {
                    seed,
                    events,
                    excluded,
                },
            )
        });
    let mut stories = Vec::from_iter(random);
    let default = (args.paths.is_empty() && args.count == 0).then(|| layout::root().join(COMMITTED));
    for path in args.paths.iter().chain(&default) {
        for file in story_files(path)? {
            let read = || family::parse(&fs::read_to_string(&file)?);
            let (found, lines) = read().with_context(|| format!("cannot read {}", file.display()))?;
            if found == family && args.family.is_none_or(|wanted| wanted == family) {
                let name = file.file_stem().unwrap_or_default().to_string_lossy();
                stories.push((name.into_owned(), Story::Written(lines)));
            }
        }
    }
    Ok(Selection { family, stories })
}

fn story_files(path: &Path) -> Result<Vec<PathBuf>> {
    if !path.is_dir() {
        return Ok(vec![path.to_owned()]);
    }
    let mut files = Vec::from_iter(fs::read_dir(path)?.flatten().map(|entry| entry.path()));
    files.retain(|file| file.extension().is_some_and(|extension| extension == "story"));
    files.sort();
    Ok(files)
}

/// Returns the outcomes of the stories that ended without an error.
fn play_all<'a>(
    environment: &Environment<'_>,
    selection: &'a Selection<'_>,
    args: &Args,
) -> Vec<(&'a str, Outcome)> {
    let (family, stories) = (selection.family, &selection.stories);
    let (start, threads) = (Instant::now(), usize::from(args.concurrency));
    let results = pool::run(stories.len(), threads, threads, |index, _permit| {
        let (name, story) = &stories[index];
        let result = family.play(environment, story, true);
        match &result {
            Ok(outcome) if outcome.has_passed() => {
                eprintln!("stories: {:>4} s  {name}: ok", start.elapsed().as_secs());
            }
            Ok(outcome) => {
                let path = args.out.join(format!("{name}.story"));
                let file = match report::save(&path, family, outcome) {
                    Ok(_) => format!("saved as {}", path.display()),
                    Err(error) => format!("cannot write {}: {error:#}", path.display()),
                };
                println!("FAILED {name}: {} ({file})", outcome.cause());
            }
            Err(error) => println!("FAILED {name}: {error:#}"),
        }
        result
    });
    let named = stories.iter().zip(results);
    Vec::from_iter(named.filter_map(|((name, _), result)| Some((name.as_str(), result.ok()?))))
}

/// Prints the summary, and shrinks the failures.
fn summarize(
    environment: &Environment<'_>,
    family: Family,
    outcomes: &[(&str, Outcome)],
    args: &Args,
) -> Result<()> {
    let outcomes = Vec::from_iter(outcomes.iter().map(|(name, outcome)| (*name, outcome)));
    report::print_summary(family, &outcomes);
    if args.no_shrink {
        return Ok(());
    }
    let (failures, threads) = (report::failures(&outcomes), usize::from(args.concurrency));
    let shrink = |index: usize, _permit| failures[index].shrink(family, environment, &args.out);
    pool::run(failures.len(), threads, threads, shrink)
        .into_iter()
        .collect()
}
