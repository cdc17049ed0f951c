//! Runs the tests or programs of one part.
//!
//! Programs run under the supervisor, so they end even if this process is killed.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Result, bail, ensure};
use ashlar_testkit::cargo::{self, Profile};
use ashlar_testkit::tools::{self, Group};
use ashlar_testkit::{layout, process};
use serde::{Deserialize, Serialize};

use super::source;
use crate::comparison::oracle;
use crate::release::dist;
use crate::step::{self, Run, Skipped};
use crate::supervise;
use crate::testing::platform::Check;
use crate::testing::suite::{Suite, Values};
use crate::testing::{e2e, node};

/// The deadline of a campaign or a comparison. At their full size, some take over an hour.
const CAMPAIGN_TIMEOUT: Duration = Duration::from_secs(3 * 60 * 60);

/// The definition of a part, with all of its options. A stored result counts only for equal work.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Work {
    /// Builds the release binary.
    Build,
    /// Packages the binary, and runs both quickstarts from the archive.
    Archive,
    /// Runs the ignored tests that match a filterset.
    IgnoredTests { fixture: Fixture, filter: String },
    /// Runs the scenarios that match a filterset, with Jobs.
    ScenariosWithJobs(String),
    /// Runs `e2e` once for each name, on this version of Kubernetes. `None` selects all of its tests.
    OtherKubernetes {
        version: String,
        names: Vec<Option<String>>,
    },
    /// Runs `ashlar-campaigns` with these arguments, and counts its cases.
    Campaign(String),
    /// Runs `chaos` with these arguments. It has no cases to count.
    Chaos(String),
    /// Runs `ashlar-conformance` with these arguments, and counts its cases. That program contains the engine.
    Comparison(String),
    /// Compares the built-in functions with Terraform and OpenTofu.
    Functions,
    /// Runs a check of `cargo xtask platform`.
    Platform(Check),
    /// Runs all fuzz targets.
    Fuzz,
}

/// What a group of ignored tests runs against.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Fixture {
    ArgoCd,
    Node,
    NodeWithScanners,
    /// A shared control plane, with Flux's controllers.
    Flux,
    /// A shared control plane, with the tools of all ignored tests. The tests can be in any target.
    ControlPlane,
}

impl Work {
    /// Whether the work tests the release binary.
    pub(super) fn needs_binary(&self) -> bool {
        match self {
            Self::Build | Self::Comparison(_) | Self::Functions | Self::Fuzz => false,
            Self::Platform(check) => check.needs_binary(),
            Self::Archive
            | Self::IgnoredTests { .. }
            | Self::ScenariosWithJobs(_)
            | Self::OtherKubernetes { .. }
            | Self::Campaign(_)
            | Self::Chaos(_) => true,
        }
    }

    /// `binary` is the path of the release binary, which [`Self::Build`] writes.
    pub(super) fn run(&self, run: &mut Run<'_>, binary: &Path) -> Result<()> {
        match self {
            Self::Build => build(run, binary),
            Self::Archive => archive(run, binary),
            Self::IgnoredTests { fixture, filter } => test(run, fixture.suite(filter)?, binary),
            Self::ScenariosWithJobs(filter) => {
                let mut suite = e2e::suite("--test scenarios", filter.clone());
                suite.values = Values::Jobs;
                test(run, suite, binary)
            }
            Self::OtherKubernetes { version, names } => other_kubernetes(run, version, names, binary),
            Self::Campaign(arguments) => count_cases(run, &campaign(arguments, binary)?),
            Self::Chaos(arguments) => supervised(run, &campaign(&format!("chaos {arguments}"), binary)?),
            Self::Comparison(arguments) => count_cases(run, &comparison(arguments)?),
            Self::Functions => functions(run),
            Self::Platform(check) => check.run(run, binary),
            Self::Fuzz => supervised(run, &task("fuzz")?),
        }
    }
}

impl Fixture {
    /// The suite of the ignored tests that match `filter`. Fails with [`Skipped`] if this machine cannot run it.
    fn suite(self, filter: &str) -> Result<Suite> {
        Ok(match self {
            Self::ArgoCd => e2e::argo_cd_suite(filter),
            Self::Node => node_suite(filter, vec![Group::Clouds])?,
            Self::NodeWithScanners => node_suite(filter, vec![Group::Clouds, Group::Scanners])?,
            Self::Flux => {
                let mut suite = e2e::suite("--test scenarios", filter.to_owned());
                suite
                    .tools
                    .extend([Group::Flux, Group::Kustomize, Group::HelmController]);
                suite.runs_ignored = true;
                suite
            }
            Self::ControlPlane => e2e::ignored_suite("--all-targets", filter.to_owned()),
        })
    }
}

fn node_suite(filter: &str, tools: Vec<Group>) -> Result<Suite> {
    if let Err(error) = node::check_prerequisites() {
        bail!(Skipped(error.to_string()));
    }

    Ok(Suite {
        runs_ignored: true,
        tools,
        ..e2e::node_suite(filter)
    })
}

/// The binary is copied, because other checkouts can share Cargo's build directory.
fn build(run: &mut Run<'_>, binary: &Path) -> Result<()> {
    run.command(&mut cargo::image_build())?;
    let built = cargo::executable(cargo::image_build(), "ashlar")?;
    check_commit(&built)?;

    // A rename succeeds even if a process still executes the previous binary.
    let draft = binary.with_extension("draft");
    dist::copy(&built, &draft)?;
    Ok(fs::rename(draft, binary)?)
}

/// Cargo detects changes by modification time, so a shared build directory can yield the binary of another checkout.
fn check_commit(binary: &Path) -> Result<()> {
    let commit = source::short_commit(layout::root())?;
    let version = process::output(Command::new(binary).arg("--version"))?;

    ensure!(
        version.contains(&commit),
        "{} is not a build of commit {commit}: its version is {:?}; give this checkout its own CARGO_TARGET_DIR",
        binary.display(),
        version.lines().next().unwrap_or_default()
    );
    Ok(())
}

fn archive(run: &mut Run<'_>, binary: &Path) -> Result<()> {
    let directory = tempfile::tempdir()?;
    let archive = dist::build(binary, directory.path())?;

    for mode in ["--local", "--cluster"] {
        let mut quickstart = task("quickstart")?;
        quickstart.args([mode, "--archive"]).arg(&archive);
        supervised(run, &quickstart)?;
    }
    Ok(())
}

fn test(run: &mut Run<'_>, mut suite: Suite, binary: &Path) -> Result<()> {
    suite.ashlar = Some(binary.to_owned());
    suite.run(run)
}

/// `e2e` runs in another process, because the test kit reads the version from the environment. The scenarios that need
/// a newer version count as skipped tests, and do not make the part incomplete. A missing program would look the same, so
/// the programs are checked first.
fn other_kubernetes(run: &mut Run<'_>, version: &str, names: &[Option<String>], binary: &Path) -> Result<()> {
    let programs = ["chromium", "chromedriver", "promtool"];
    if let Some(missing) = programs.iter().find(|name| process::find(name).is_none()) {
        bail!(Skipped(format!("{missing} is missing: run .ci/install-packages")));
    }

    for name in names {
        let mut e2e = task("e2e")?;
        e2e.args(name).arg("--ashlar").arg(binary);
        e2e.env("ASHLAR_KUBERNETES_VERSION", version);
        count_cases(run, &e2e)?;
    }
    Ok(())
}

fn functions(run: &mut Run<'_>) -> Result<()> {
    let tools = tools::build(&[Group::Terraform])?;
    let mut command = comparison("functions --tofu")?;
    command.arg(tools.path("ASHLAR_TOFU")?);
    supervised(run, &command)
}

/// A command that runs the task `name` of this program.
fn task(name: &str) -> Result<Command> {
    let mut command = Command::new(cargo::this_program()?);
    command.current_dir(layout::root()).arg(name);
    Ok(command)
}

fn campaign(arguments: &str, binary: &Path) -> Result<Command> {
    let mut command = Command::new(cargo::build("ashlar-campaigns", Profile::Dev)?);
    command.current_dir(layout::root());
    command.args(arguments.split_whitespace());
    command.arg("--ashlar").arg(binary);
    Ok(command)
}

fn comparison(arguments: &str) -> Result<Command> {
    let mut command = oracle::conformance()?;
    command.args(arguments.split_whitespace());
    Ok(command)
}

/// Runs a program that prints the totals of its cases.
fn count_cases(run: &mut Run<'_>, command: &Command) -> Result<()> {
    run.tests(command, CAMPAIGN_TIMEOUT).map(drop)
}

/// Runs a program that only succeeds or fails.
fn supervised(run: &mut Run<'_>, command: &Command) -> Result<()> {
    run.command(&mut supervise::wrap(command, step::TIMEOUT)?)
}
