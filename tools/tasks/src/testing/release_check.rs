//! `cargo xtask release-check`: runs the tests that CI does not run, and resumes after an interruption.
//!
//! `parts` is the list of parts, and `work` runs one of them. An `attempt` runs the parts that have not passed yet. It
//! stores their `results` with the identity of the `source`, so that a result never counts for other code. `summary`
//! reports the results.

mod attempt;
mod parts;
mod results;
mod source;
mod summary;
mod work;

use std::env;
use std::time::Instant;

use anyhow::{Result, ensure};
use ashlar_testkit::layout;

use self::attempt::Attempt;
use self::parts::{Campaigns, Part, Size};
use self::results::Results;
use self::summary::Summary;
use crate::step::Step;
use crate::step::report::Outcome;

/// The directory of the results and of the release binary, in the checkout.
const DIRECTORY: &str = "target/release-check";
/// The prefixes of the variables that select tests, or change their environment or the build.
const OVERRIDES: [&str; 4] = ["ASHLAR_", "CARGO_PROFILE_", "NEXTEST_", "UPDATE_EXPECT"];
/// The variables with such a prefix that change no result.
const SETTINGS: [&str; 2] = ["ASHLAR_CACHE", "NEXTEST_TEST_THREADS"];

/// Run the tests that CI does not run, with the static release binary. Repeat the command to resume it.
///
/// A part is not repeated if it has passed with the same commit, files and options. The command succeeds only if every
/// selected part has passed.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Run only these parts, and the release build if they need it [default: all].
    parts: Vec<String>,
    /// List the parts instead of running them.
    #[arg(long, conflicts_with_all = ["parts", "fresh"])]
    list: bool,
    /// Discard the stored results of the named parts, or of all parts.
    #[arg(long)]
    fresh: bool,
    /// Run the campaigns at their full size, and the fuzzers.
    #[arg(long)]
    full: bool,
    /// Seed of the campaigns. CI uses 1 for its samples.
    #[arg(long, default_value_t = 2)]
    seed: u32,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let all = parts::all(Campaigns {
        size: if args.full { Size::Full } else { Size::Short },
        seed: args.seed,
    });
    if args.list {
        for part in &all {
            println!("{:<26} {}", part.name, part.description);
        }
        return Ok(());
    }

    let selected = parts::select(&all, &args.parts)?;
    check_variables(env::vars_os().map(|(name, _)| name.to_string_lossy().into_owned()))?;

    let results = Results::open(&layout::root().join(DIRECTORY))?;
    if args.fresh {
        for part in all.iter().filter(|part| part.is_among(&args.parts)) {
            results.discard(part.name)?;
        }
    }

    let start = Instant::now();
    let attempt = Attempt::start(layout::root(), &results)?;
    eprintln!(
        "Checking {}. After an interruption, repeat the command to resume.",
        attempt.subject()
    );
    let entries = attempt.run(&selected, |part, position| {
        run_part(part, position, &results, start)
    })?;

    let summary = Summary {
        entries,
        subject: attempt.subject().to_owned(),
        unselected: all.len() - selected.len(),
    };
    println!("{}", summary.table());
    println!("{}", summary.conclusion()?);
    Ok(())
}

fn run_part(part: &Part, position: &str, results: &Results, start: Instant) -> Result<Outcome> {
    eprintln!(
        "\nStarting {position} after {} min: {}. The log is in {}",
        start.elapsed().as_secs() / 60,
        part.name,
        layout::log(part.name)?.display()
    );

    let work = part.work.clone();
    let binary = results.binary();
    let step = Step::new(part.name, move |run| work.run(run, &binary));
    step.run_as(&format!("{position}: {}", part.name))
}

/// Fails if one of the environment variables `names` could make a part pass without running all of its tests.
fn check_variables(names: impl Iterator<Item = String>) -> Result<()> {
    let overrides = names
        .filter(|name| OVERRIDES.iter().any(|prefix| name.starts_with(prefix)))
        .filter(|name| !SETTINGS.contains(&name.as_str()));
    let overrides = Vec::from_iter(overrides);

    ensure!(
        overrides.is_empty(),
        "environment variables would change the tests or the build: run `unset {}`",
        overrides.join(" ")
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(names: &[&str]) -> Result<()> {
        check_variables(names.iter().map(|name| (*name).to_owned()))
    }

    #[test]
    fn variables_that_change_the_tests_are_rejected() {
        check(&["PATH", "ASHLAR_CACHE", "CARGO_TARGET_DIR", "NEXTEST_TEST_THREADS"]).unwrap();

        let error = check(&["ASHLAR_CASES", "HOME", "CARGO_PROFILE_RELEASE_OPT_LEVEL"]).unwrap_err();
        assert!(
            error
                .to_string()
                .ends_with("`unset ASHLAR_CASES CARGO_PROFILE_RELEASE_OPT_LEVEL`"),
            "{error}"
        );
    }
}
