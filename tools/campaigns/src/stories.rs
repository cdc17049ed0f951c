//! `cargo xtask stories`: plays sequences of ordinary events, and checks the promises in `docs/guarantees.md`.
//!
//! `generate` chooses an `event`, and `stage` carries it out and adds what followed to the `history`. The `judge` checks
//! that history, and `shrink` shortens a story that fails. Those stories have one Workspace. Each other `family` has the
//! same parts: `fleet` for several Workspaces, and `review` for pull requests and notifications.

mod audience;
mod canary;
mod commit;
mod dice;
mod event;
mod family;
mod fleet;
mod generate;
mod history;
mod judge;
mod outcome;
mod play;
mod report;
mod review;
mod setup;
mod shrink;
mod stage;
mod team;
mod traffic;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Instant;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::cluster::{Cluster, Program};
use ashlar_testkit::layout;
use ashlar_testkit::tools::{self, Group, Tools};
use clap::Parser;

use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use crate::shard::Shard;
use crate::step::Count;
use ashlar_testkit::testbed::{GitServer, Launcher, Scratch, Testbed, kiln, pool};
use family::{Family, Story};
use outcome::Outcome;
use stage::Environment;

const COMMITTED: &str = "tests/stories";

/// Play random or written sequences of events, and check the guarantees against the provider's log.
#[derive(Parser)]
pub(crate) struct Args {
    /// Story files or directories to replay [default: tests/stories, unless --count is set].
    paths: Vec<PathBuf>,
    /// Number of random stories.
    #[arg(long, default_value_t = 0)]
    count: u64,
    /// Seed of the first random story. Each further story uses the next number.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Play only the stories of this family. By default, an odd seed is a single story and an even seed a fleet story.
    #[arg(long)]
    family: Option<Family>,
    /// Number of events in a random story, without the final repairs [default: 25, or 14 in a review story].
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
    campaign(args, &select_all(args)?).map(drop)
}

/// The committed stories and the fixed sample that `cargo xtask test` runs.
pub(crate) fn sample(shard: Shard) -> Result<Count> {
    let mut args = Args::try_parse_from(["stories", "--count=6", "--events=20", "--no-shrink"])?;
    args.paths.push(layout::root().join(COMMITTED));
    // This also covers private checks, which follow every apply and every shared check that finds a change.
    args.values.push("warmProviders.shareForChecks=true".to_owned());
    let reviews = Args::try_parse_from(["stories", "--family=review", "--seed=7", "--count=2"])?;
    let (mut families, mut skipped) = (select_all(&args)?, 0);
    for selection in &mut families {
        let mut stories = std::mem::take(&mut selection.stories);
        stories.extend(select(selection.family, &reviews)?.stories);
        for (index, story) in stories.into_iter().enumerate() {
            match shard.contains(index) {
                true => selection.stories.push(story),
                false => skipped += 1,
            }
        }
    }
    campaign(&args, &families).map(|count| Count { skipped, ..count })
}

fn campaign(args: &Args, families: &[Selection<'_>]) -> Result<Count> {
    let total: usize = families.iter().map(|selection| selection.stories.len()).sum();
    ensure!(total > 0, "found no story files");
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), Profile::Dev)?;
    let tools = tools::build(&[Group::Kube, Group::Helm, Group::Providers, Group::Hosts])?;
    let (mut passed, mut errors) = (0, Vec::new());
    for selection in families.iter().filter(|selection| !selection.stories.is_empty()) {
        let result = with_environment(selection.family, &tools, &ashlar, &args.values, |environment| {
            let outcomes = play_all(environment, selection, args);
            let count = outcomes
                .iter()
                .filter(|(_, outcome)| outcome.has_passed())
                .count();
            passed += count;
            summarize(environment, selection.family, &outcomes, args)?;
            let played = selection.stories.len();
            ensure!(count == played, "{} of {played} stories failed", played - count);
            Ok(())
        });
        errors.extend(result.err().map(|error| format!("{error:#}")));
    }
    println!("\n{passed} passed, {} failed", total - passed);
    ensure!(errors.is_empty(), "{}", errors.join("\n"));
    Ok(Count {
        passed: passed as u64,
        ..Count::default()
    })
}

/// Each family has its own control plane, because only fleets need Jobs, ServiceAccounts and the controller manager.
fn with_environment(
    family: Family,
    tools: &Tools,
    ashlar: &Path,
    more_values: &[String],
    work: impl FnOnce(&Environment<'_>) -> Result<()>,
) -> Result<()> {
    let scratch = Scratch::new()?;
    let worlds = scratch.path.join("worlds");
    let mut values = kiln::chart_values(tools, &worlds)?.to_vec();
    values.push("sources.permittedNetworks={127.0.0.1/32}".to_owned());
    if family == Family::Fleet {
        values.push("jobs.mode=optional,identity.serviceAccounts=optional".to_owned());
    }
    values.extend_from_slice(more_values);
    let cluster = Cluster::up(&scratch.cluster(), tools)?;
    let testbed = Testbed::install(scratch, cluster, tools, ashlar, &values)?;
    if family != Family::Fleet {
        // Its garbage collector would process every write.
        testbed.cluster.kill(Program::ControllerManager)?;
    }
    if family == Family::Review {
        review::create_policy(&testbed.api)?;
    }
    let environment = Environment {
        testbed: &testbed,
        launcher: Launcher::new(&testbed)?,
        git: GitServer::start(&testbed, tools)?,
        users: stage::connect_users(&testbed)?,
        worlds,
        stages: 0.into(),
    };
    testbed.diagnose(work(&environment), &[])
}

fn select_all(args: &Args) -> Result<Vec<Selection<'_>>> {
    Family::ALL
        .into_iter()
        .map(|family| select(family, args))
        .collect()
}

fn select(family: Family, args: &Args) -> Result<Selection<'_>> {
    let kinds = BTreeSet::from_iter(Family::ALL.into_iter().flat_map(Family::kinds));
    for kind in &args.without {
        ensure!(
            kinds.contains(kind),
            "--without {kind}: the kinds of events are {}",
            Vec::from_iter(kinds.iter().cloned()).join(", ")
        );
    }
    let random = (0..args.count)
        .map(|index| args.seed.wrapping_add(index))
        .filter(|seed| args.family.unwrap_or(Family::of_seed(*seed)) == family)
        .map(|seed| {
            let events = args.events.unwrap_or(family.default_events());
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
        let verdict = match &result {
            Err(error) => format!("ERROR {error:#}"),
            Ok(outcome) if outcome.has_passed() => "ok".to_owned(),
            Ok(outcome) => {
                let path = args.out.join(format!("{name}.story"));
                report::save(&path, family, outcome)?;
                let cause = match outcome.violations().first() {
                    Some((promise, violation)) => format!("promise {promise}: {}", violation.summary),
                    None => format!("because lines had no effect: {}", outcome.skipped.join("; ")),
                };
                format!("FAILED {cause} ({})", path.display())
            }
        };
        eprintln!("stories: {:>4} s  {name}: {verdict}", start.elapsed().as_secs());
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
