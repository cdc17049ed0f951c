//! `cargo xtask bench`: measures Ashlar's time and memory, and compares them with those of its *peers*, Terraform and OpenTofu.
//!
//! Each benchmark is a module with an `Args` type and a `run` function, in `cli` or `operator`. `harness` measures commands,
//! and stores the results in `benches/README.md`. `screenshots` is here because it shows the workload of a benchmark.
#![expect(clippy::print_stdout, clippy::print_stderr, reason = "a command line tool")]

mod cli;
mod harness;
mod operator;
mod screenshots;

use std::process::ExitCode;

use anyhow::Result;
use clap::Parser;

use crate::cli::{engine, eval, instructions, providers, schema, tree};
use crate::operator::{console, fleet, isolation, monorepo, pull_requests, refresh, state, warm};

/// Run Ashlar's benchmarks.
#[derive(Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask")]
struct Cli {
    #[command(subcommand)]
    task: Task,
}

#[derive(clap::Subcommand)]
enum Task {
    Bench(Box<Args>),
    Screenshots(screenshots::Args),
}

/// Compare run time and memory use with Terraform, or measure the operator at scale.
#[derive(clap::Args)]
struct Args {
    #[command(subcommand)]
    benchmark: Benchmark,
}

#[derive(clap::Subcommand)]
enum Benchmark {
    Console(console::Args),
    Engine(engine::Args),
    Eval(eval::Args),
    Fleet(fleet::Args),
    Instructions(instructions::Args),
    Monorepo(monorepo::Args),
    Isolation(isolation::Args),
    Providers(providers::Args),
    PullRequests(pull_requests::Args),
    Refresh(refresh::Args),
    Schema(schema::Args),
    State(state::Args),
    Tree(tree::Args),
    Warm(warm::Args),
}

fn main() -> ExitCode {
    let result = match Cli::parse().task {
        Task::Bench(args) => run(&args.benchmark),
        Task::Screenshots(args) => screenshots::run(&args),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(benchmark: &Benchmark) -> Result<()> {
    match benchmark {
        Benchmark::Console(args) => console::run(args),
        Benchmark::Engine(args) => engine::run(args),
        Benchmark::Eval(args) => eval::run(args),
        Benchmark::Fleet(args) => fleet::run(args),
        Benchmark::Instructions(args) => instructions::run(args),
        Benchmark::Monorepo(args) => monorepo::run(args),
        Benchmark::Isolation(args) => isolation::run(args),
        Benchmark::Providers(args) => providers::run(args),
        Benchmark::PullRequests(args) => pull_requests::run(args),
        Benchmark::Refresh(args) => refresh::run(args),
        Benchmark::Schema(args) => schema::run(args),
        Benchmark::State(args) => state::run(args),
        Benchmark::Tree(args) => tree::run(args),
        Benchmark::Warm(args) => warm::run(args),
    }
}
