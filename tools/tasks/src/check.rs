//! `cargo xtask check`: the checks to run before a commit. They need no cluster, and install their tools on first use.

use std::process::Command;

use anyhow::{Result, bail};
use ashlar_testkit::{layout, tools};

use ashlar_testkit::cargo::{WORKSPACE, cargo};
use crate::step::{self, Count, Skipped, Step};
use crate::targets::Suite;
use crate::{generate, tidy};

/// Check formatting, structure, lints, dependencies and generated files, and run the unit tests.
#[derive(clap::Args)]
pub(crate) struct Args {}

pub(crate) fn run(Args {}: &Args) -> Result<()> {
    step::run_all(steps())
}

/// The steps, cheapest first.
pub(crate) fn steps() -> Vec<Step> {
    let mut steps = vec![
        Step::command("format", cargo("fmt --all --check")),
        Step::new("tidy", || tidy::check().map(|()| None)),
        Step::command(
            "lints",
            cargo(&format!(
                "clippy {WORKSPACE} --all-targets --keep-going -- -D warnings"
            )),
        ),
        Step::new("dependencies", || {
            step::stream(deny("licenses bans sources")?).map(|()| None)
        }),
        Step::new("advisories", advisories),
        // All other builds have the features of the development tools too.
        Step::command("release features", cargo("check --package ashlar-cli --locked")),
        // Building all targets together keeps every core busy, and no test competes with the compiler.
        Step::command("build", cargo(&format!("build {WORKSPACE} --bins --tests"))),
    ];
    let unit_tests = Step::new("unit tests", || {
        let mut command = Suite::Unit.command()?;
        command.arg("--quiet");
        step::counted(command).map(Some)
    });
    steps.extend(Step::during(
        vec![(
            "plugin protocol",
            Box::new(|| step::counted(Suite::Protocol.command()?)),
        )],
        vec![
            unit_tests,
            Step::new("generated files", || generate::check().map(|()| None)),
        ],
    ));
    if has_doctests() {
        steps.push(Step::command(
            "documentation tests",
            cargo(&format!("test {WORKSPACE} --doc")),
        ));
    }
    steps
}

/// Whether a documentation comment may contain a code block. rustdoc processes every crate even if none does.
fn has_doctests() -> bool {
    let mut grep = Command::new("git");
    grep.args(["grep", "--untracked", "-qE", "^ *//[/!] *```", "--", "*.rs"]);
    !grep
        .current_dir(layout::root())
        .status()
        .is_ok_and(|status| status.code() == Some(1))
}

fn deny(checks: &str) -> Result<Command> {
    let mut command = Command::new(tools::cargo_deny()?);
    command
        .current_dir(layout::root())
        .args(["--log-level=error", "check", "--hide-inclusion-graph"])
        .args(checks.split(' '));
    Ok(command)
}

/// Checks dependencies for known vulnerabilities. Skipped if the database is unreachable.
fn advisories() -> Result<Option<Count>> {
    let output = deny("advisories")?.output()?;
    let text = String::from_utf8_lossy(&output.stderr);
    if text.contains("failed to fetch advisory database") {
        bail!(Skipped("the advisory database is unreachable"));
    }
    eprint!("{text}");
    if !output.status.success() {
        bail!("a dependency has a known vulnerability");
    }
    Ok(None)
}
