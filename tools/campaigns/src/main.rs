//! Test campaigns against a running operator. `cargo xtask stories`, `faults` and `chaos` start this program.
//!
//! Each subcommand is a module with an `Args` type and a `run` function. Progress goes to standard error, and results to
//! standard output. `cargo xtask test` parses two kinds of result lines from `stories` and `faults`: `FAILED CASE: CAUSE`
//! for each failing case, and one line with the totals, `N passed, N failed`, optionally followed by `, N skipped`.
#![expect(clippy::print_stdout, clippy::print_stderr, reason = "a command line tool")]

mod chaos;
mod faults;
mod stories;

use std::process::ExitCode;

use clap::{Parser, Subcommand};

/// Run a test campaign against the operator on a temporary control plane.
#[derive(Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask")]
struct Cli {
    #[command(subcommand)]
    campaign: Campaign,
}

#[derive(Subcommand)]
enum Campaign {
    Chaos(chaos::Args),
    Faults(faults::Args),
    Stories(stories::Args),
}

fn main() -> ExitCode {
    let result = match Cli::parse().campaign {
        Campaign::Chaos(args) => chaos::run(&args),
        Campaign::Faults(args) => faults::run(&args),
        Campaign::Stories(args) => stories::run(&args),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}
