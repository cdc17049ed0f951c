//! `cargo xtask`: builds, checks, tests, benchmarks and packages Ashlar.
//!
//! Each subcommand is a module with an `Args` type and a `run` function. `check`, `lint` and `test` are lists of steps:
//! `step` runs them all, even after a failure, and totals the passed, failed and skipped tests. `cargo` and `targets`
//! select the whole workspace for test builds, so that the steps share compiled dependencies.
//!
//! Tasks only run other programs and work on the repository's files. Product logic does not belong here.
#![expect(clippy::print_stdout, clippy::print_stderr, reason = "a command line tool")]

mod bench;
mod cargo;
mod chaos;
mod check;
mod compare;
mod control_plane;
mod dist;
mod e2e;
mod faults;
mod fuzz;
mod generate;
mod lint;
mod node;
mod notices;
mod oracle;
mod publish;
mod quickstart;
mod record_api;
mod screenshots;
mod shard;
mod step;
mod stories;
mod supervise;
mod targets;
mod test;
mod testbed;
mod tidy;
mod tool_paths;

use std::process::ExitCode;

use clap::{Parser, Subcommand};

/// Build, check and test Ashlar.
#[derive(Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask")]
struct Cli {
    #[command(subcommand)]
    command: Task,
}

#[derive(Subcommand)]
enum Task {
    Bench(bench::Args),
    Chaos(chaos::Args),
    Check(check::Args),
    Cluster(control_plane::Args),
    Compare(compare::Args),
    Dist(dist::Args),
    E2e(e2e::Args),
    Faults(faults::Args),
    Fuzz(fuzz::Args),
    Gen(generate::Args),
    Lint(lint::Args),
    Node(node::Args),
    Notices(notices::Args),
    Oracle(oracle::Args),
    Publish(publish::Args),
    Quickstart(quickstart::Args),
    RecordApi(record_api::Args),
    Screenshots(screenshots::Args),
    Stories(stories::Args),
    #[command(hide = true)]
    Supervise(supervise::Args),
    Test(test::Args),
    Tidy(tidy::Args),
    Tools(tool_paths::Args),
}

fn main() -> ExitCode {
    let result = match Cli::parse().command {
        Task::Bench(args) => bench::run(&args),
        Task::Chaos(args) => chaos::run(&args),
        Task::Check(args) => check::run(&args),
        Task::Cluster(args) => control_plane::run(&args),
        Task::Compare(args) => compare::run(&args),
        Task::Dist(args) => dist::run(&args),
        Task::E2e(args) => e2e::run(&args),
        Task::Faults(args) => faults::run(&args),
        Task::Fuzz(args) => fuzz::run(&args),
        Task::Gen(args) => generate::run(&args),
        Task::Lint(args) => lint::run(&args),
        Task::Node(args) => node::run(&args),
        Task::Notices(args) => notices::run(&args),
        Task::Oracle(args) => oracle::run(&args),
        Task::Publish(args) => publish::run(&args),
        Task::Quickstart(args) => quickstart::run(&args),
        Task::RecordApi(args) => record_api::run(&args),
        Task::Screenshots(args) => screenshots::run(&args),
        Task::Stories(args) => stories::run(&args),
        Task::Supervise(args) => supervise::run(&args),
        Task::Test(args) => test::run(&args),
        Task::Tidy(args) => tidy::run(&args),
        Task::Tools(args) => tool_paths::run(&args),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}
