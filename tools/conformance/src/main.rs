//! Compares Ashlar's behaviour with Terraform, OpenTofu and their libraries.
//!
//! Each subcommand is a suite. Recorded suites, such as `expressions` and `scenarios`, replay the cases in
//! `tests/oracle` and `tests/lang`. Live suites, such as `random` and `real`, also run the reference program.
//! `reference` generates the language and function pages of the manual.
//!
//! A suite runs a case, normalises paths, generated IDs and unordered lists, and gives a `Verdict` to the `Report`.
//! The verdict is either the first difference or the set of `Exception`s that the case needed in order to match.
//!
//! A case that cannot be verified is inconclusive, not passed. A suite that runs no case fails. Recorded results change
//! only through `record` and `--record`.
#![expect(
    clippy::print_stdout,
    clippy::print_stderr,
    reason = "a tool whose output is its text"
)]

mod compare;
mod corpus;
mod exception;
mod expressions;
mod functions;
mod lang;
mod modules;
mod reference;
mod report;
mod rng;
mod scenarios;
mod superseded;
mod syntax;
mod tree;
mod validate;
mod wire;

use std::{path::PathBuf, process::ExitCode};

use clap::{Parser, Subcommand};

use crate::report::{Options, Report};

#[derive(Parser)]
#[command(
    name = "ashlar-conformance",
    about = "Compare Ashlar's behaviour with Terraform and OpenTofu."
)]
struct Cli {
    #[command(subcommand)]
    suite: Suite,
}

#[derive(Subcommand)]
enum Suite {
    /// Check syntax trees, source ranges and parser diagnostics.
    Syntax(Run),
    /// Check value encoding, decoding, conversion and type unification.
    Wire(Run),
    /// Check the types, values, refinements and marks of expressions.
    Expressions(DialectArgs),
    /// Check the plans, applies and states of recorded scenarios.
    Scenarios(Run),
    /// Run randomly generated configurations in Ashlar and Terraform.
    Random(scenarios::RandomArgs),
    /// Compare the plans and provider requests of Terraform and Ashlar for root modules.
    Compare(compare::directories::Args),
    /// Compare plans and provider requests for configurations that are generated from provider schemas.
    Schemas(compare::generated::Args),
    /// Reproduce the differences that `random` accepts, to check that each exception is still needed.
    Differences(Options),
    /// Check the complete `show -json` output for plans and states.
    ShowJson(scenarios::DocumentsArgs),
    /// Run scenarios in Terraform and write their expected.json.
    Record(scenarios::RecordArgs),
    /// Run published providers in Ashlar and Terraform.
    Real(Run),
    /// Check the diagnostics and planned values of configurations.
    Lang(Run),
    /// Check the diagnostics of `validate`.
    Validate(DialectArgs),
    /// Parse files and random mutations with Ashlar and hashicorp/hcl.
    Corpus(corpus::Args),
    /// Load every module in a repository, optionally comparing with Terraform.
    Modules(modules::Args),
    /// Check the signatures and examples of built-in functions against Terraform.
    Functions(functions::Args),
    /// Print the generated reference pages as JSON.
    Reference,
}

#[derive(clap::Args)]
struct DialectArgs {
    #[command(flatten)]
    run: Run,
    /// Dialect of the cases: terraform or opentofu.
    #[arg(long, default_value = "terraform")]
    dialect: ashlar_value::Dialect,
}

#[derive(clap::Args)]
struct Run {
    /// Directory that contains the cases.
    cases: PathBuf,
    #[command(flatten)]
    options: Options,
}

fn main() -> ExitCode {
    // Scenarios start providers through this program, in the same way that the operator uses `ashlar launch`.
    if std::env::args_os()
        .nth(1)
        .is_some_and(|argument| argument == "launch")
    {
        eprintln!("{}", ashlar_provider::launch::run(std::env::args_os().skip(2)));
        return ExitCode::from(126);
    }
    // Scenarios also run the complete `ashlar` CLI through this program.
    if std::env::args_os()
        .nth(1)
        .is_some_and(|argument| argument == scenarios::COMMAND_LINE)
    {
        return ashlar_cli::main(std::env::args_os().skip(1).collect());
    }
    match run(Cli::parse().suite) {
        Ok(code) => code,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::from(2)
        }
    }
}

fn run(suite: Suite) -> anyhow::Result<ExitCode> {
    let args = match &suite {
        Suite::Functions(args) => return functions::run(args).map(|()| ExitCode::SUCCESS),
        Suite::Reference => return reference::print(),
        Suite::Corpus(args) => return corpus::run(args),
        Suite::Modules(args) => return modules::run(args),
        Suite::Random(args) => return scenarios::run_random(args),
        Suite::Compare(args) => return compare::directories::run(args),
        Suite::Schemas(args) => return compare::generated::run(args),
        Suite::Differences(options) => return scenarios::run_differences(options),
        Suite::Record(args) => return scenarios::record(args),
        Suite::ShowJson(args) => return scenarios::run_documents(args),
        Suite::Syntax(args)
        | Suite::Wire(args)
        | Suite::Expressions(DialectArgs { run: args, .. })
        | Suite::Validate(DialectArgs { run: args, .. })
        | Suite::Scenarios(args)
        | Suite::Real(args)
        | Suite::Lang(args) => args,
    };
    let mut report = Report::new(&args.options)?.with_superseded(&args.cases)?;
    match &suite {
        Suite::Syntax(args) => syntax::run(&args.cases, &mut report)?,
        Suite::Wire(args) => wire::run(&args.cases, &mut report)?,
        Suite::Expressions(args) => expressions::run(&args.run.cases, args.dialect, &mut report)?,
        Suite::Scenarios(args) => scenarios::run(&args.cases, &mut report)?,
        Suite::Real(args) => scenarios::run_real(&args.cases, &mut report)?,
        Suite::Lang(args) => lang::run(&args.cases, &mut report)?,
        Suite::Validate(args) => validate::run(&args.run.cases, args.dialect, &mut report)?,
        Suite::Corpus(_)
        | Suite::Functions(_)
        | Suite::Reference
        | Suite::Modules(_)
        | Suite::Random(_)
        | Suite::Compare(_)
        | Suite::Schemas(_)
        | Suite::Differences(_)
        | Suite::Record(_)
        | Suite::ShowJson(_) => {}
    }
    Ok(report.finish())
}
