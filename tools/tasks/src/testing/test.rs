//! `cargo xtask test`: the contributor's tests, and with `--all` every test and linter that CI runs.
//!
//! The selection never depends on the commit. The table at the end has the line `N passed, N failed, N skipped`.

pub(super) mod core;
mod rest;

use std::process::Command;

use anyhow::Result;
use ashlar_testkit::tools::{self, Group};
use ashlar_testkit::{cargo, layout};

use crate::step::{self, Step};
use crate::testing::scheduler;

/// Check the formatting and structure, and run the unit tests, the recorded Terraform cases, the upgrade tests and the
/// core scenarios.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Also run the linters and all other tests that are not ignored.
    #[arg(long)]
    all: bool,
    /// Run only what --all adds.
    #[arg(long, conflicts_with = "all")]
    rest: bool,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let mut stages = Vec::new();
    if !args.rest {
        stages.extend(core::stages());
    }
    if args.all || args.rest {
        stages.extend(rest::stages());
    }

    scheduler::prefer_throughput();
    step::run_all(stages)
}

/// Installs tools before the tests that use them, which could not show any progress.
fn install(name: &str, groups: Vec<Group>) -> Step {
    Step::new(name, move |_| tools::build(&groups).map(drop)).required()
}

/// A step that runs a program of the workspace, which an earlier step has built, and counts its tests.
fn program(step: &str, name: &'static str, arguments: &str) -> Step {
    let arguments = arguments.to_owned();
    Step::new(step, move |run| {
        let mut command = Command::new(cargo::this_program()?.with_file_name(name));
        command
            .args(arguments.split_whitespace())
            .current_dir(layout::root());
        tools::build(&[Group::Providers])?.set(&mut command);
        run.tests(&command, step::PROGRAM_TIMEOUT).map(drop)
    })
}

fn conformance(step: &str, arguments: &str) -> Step {
    program(step, "ashlar-conformance", arguments)
}
