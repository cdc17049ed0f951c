//! The tasks of `cargo xtask`: the quickstart, the tests, the linters and the release steps.
//!
//! Each subcommand is a module with an `Args` type and a `run` function. Except for the quickstart, they are grouped by
//! purpose in `testing`, `repository`, `comparison` and `release`.
//!
//! `test`, `lint` and `e2e` are lists of steps: `step` runs them with a log each, and totals the passed, failed and skipped
//! tests. `testing::suite` runs Rust tests. `release-check` runs its parts as steps too, and stores their results.
//!
//! Tasks only run other programs and work on the repository's files. Product logic does not belong here.
#![expect(clippy::print_stdout, clippy::print_stderr, reason = "a command line tool")]

mod comparison;
mod quickstart;
mod release;
mod repository;
mod step;
mod supervise;
mod testing;

use std::process::ExitCode;

use clap::{Parser, Subcommand};

use crate::comparison::{compare, oracle};
use crate::release::{dist, notices, publish, record_api};
use crate::repository::{generate, lint, site, tidy};
use crate::testing::{control_plane, e2e, fuzz, node, platform, release_check, test, tool_paths};

/// The launcher passes these subcommands to other programs.
const OTHER_PROGRAMS: &str = "\
Further commands (run `cargo xtask NAME --help` for their options):
  stories      Play sequences of ordinary events, and check the guarantees
  faults       Inject faults at the operator's API requests
  chaos        Kill replicas during applies
  bench        Measure time and memory
  screenshots  Save every page of the console as an image";

/// Try, test and release Ashlar. Start with `quickstart` and `test`.
#[derive(Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask", after_help = OTHER_PROGRAMS)]
struct Cli {
    #[command(subcommand)]
    command: Task,
}

#[derive(Subcommand)]
enum Task {
    Quickstart(quickstart::Args),
    Test(test::Args),
    Lint(lint::Args),
    Tidy(tidy::Args),
    Gen(generate::Args),
    Site(site::Args),
    E2e(e2e::Args),
    Cluster(control_plane::Args),
    Node(node::Args),
    Platform(platform::Args),
    Tools(tool_paths::Args),
    Compare(compare::Args),
    Oracle(oracle::Args),
    Fuzz(fuzz::Args),
    ReleaseCheck(release_check::Args),
    Dist(dist::Args),
    Notices(notices::Args),
    Publish(publish::Args),
    RecordApi(record_api::Args),
    #[command(hide = true)]
    Supervise(supervise::Args),
}

fn main() -> ExitCode {
    let result = match Cli::parse().command {
        Task::Quickstart(args) => quickstart::run(&args),
        Task::Test(args) => test::run(&args),
        Task::Lint(args) => lint::run(&args),
        Task::Tidy(args) => tidy::run(&args),
        Task::Gen(args) => generate::run(&args),
        Task::Site(args) => site::run(&args),
        Task::E2e(args) => e2e::run(&args),
        Task::Cluster(args) => control_plane::run(&args),
        Task::Node(args) => node::run(&args),
        Task::Platform(args) => platform::run(&args),
        Task::Tools(args) => tool_paths::run(&args),
        Task::Compare(args) => compare::run(&args),
        Task::Oracle(args) => oracle::run(&args),
        Task::Fuzz(args) => fuzz::run(&args),
        Task::ReleaseCheck(args) => release_check::run(&args),
        Task::Dist(args) => dist::run(&args),
        Task::Notices(args) => notices::run(&args),
        Task::Publish(args) => publish::run(&args),
        Task::RecordApi(args) => record_api::run(&args),
        Task::Supervise(args) => supervise::run(&args),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}
