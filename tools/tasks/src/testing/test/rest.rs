//! The linters, and the tests that the contributor's tests omit. A new test target runs here without being listed.

use std::env;
use std::path::Path;
use std::process::Command;

use anyhow::{Result, bail};
use ashlar_testkit::cargo::{self, Profile, WORKSPACE, cargo};
use ashlar_testkit::tools::Group;
use ashlar_testkit::{layout, process};

use super::{conformance, core, install, program};
use crate::release::dist;
use crate::repository::lint;
use crate::step::{Run, Skipped, Stage, Step};
use crate::testing::suite::{Environment, Suite, Values, any};
use crate::testing::{e2e, node};

const TARGETS: &str = "--bins --tests";
/// The test targets that need a cluster.
const CLUSTER_TESTS: [&str; 4] = ["=node", "=real_cluster", "=scenarios", "=upgrade"];
/// The scenarios that are repeated with Jobs. `release-check` repeats others.
const JOB_SAMPLE: [&str; 2] = ["gate::approval::", "provider_configs::"];
/// Written stories of every family. `release-check` plays all of them.
const STORY_SAMPLE: [&str; 9] = [
    "approval-and-rotations",
    "fleet-restore-workspaces-first",
    // This story has a database.
    "mixed/failed-update",
    "mixed/late-approval",
    // This story advances the operator's clock.
    "mixed/rejection-and-reopening",
    "production/killed-jobs",
    "replica-conflict-and-recovery",
    "review-approval-survives-merge",
    "secret-in-output",
];

pub(super) fn stages() -> Vec<Stage> {
    let mut compilation = vec![
        Step::command(
            "build the other tests",
            cargo(&format!("build {WORKSPACE} {TARGETS}")),
        )
        .required(),
    ];
    compilation.extend(lint::rust());
    compilation.extend(
        has_doctests()
            .then(|| Step::command("documentation tests", cargo(&format!("test {WORKSPACE} --doc")))),
    );
    let mut groups = e2e::TOOLS.concat();
    groups.extend([Group::Nextest, Group::Node, Group::Recorder]);
    let mut preparation = vec![install("other tools", groups)];
    preparation.extend(lint::other_languages());

    let integration = Suite {
        targets: TARGETS.to_owned(),
        filter: format!("!{} & !{}", core::unit_tests(), any("binary", CLUSTER_TESTS)),
        tools: vec![Group::Providers, Group::Helm],
        ..Suite::default()
    };
    let scenarios = e2e::suite("--test scenarios", format!("!{}", core::scenarios()));
    let upgrades = Suite {
        targets: "--test upgrade".to_owned(),
        filter: format!("!{}", core::UPGRADES),
        has_pool: true,
        tools: e2e::TOOLS.concat(),
        ..Suite::default()
    };
    let with_jobs = Suite {
        values: Values::Jobs,
        ..e2e::suite("--test scenarios", any("test", JOB_SAMPLE))
    };
    let in_production = Suite {
        values: Values::Production,
        ..e2e::suite("--test scenarios", core::scenarios())
    };
    let stores = Suite {
        targets: "--test real_cluster".to_owned(),
        filter: "all()".to_owned(),
        environment: Environment::Kubernetes,
        ..Suite::default()
    };

    // The first lane keeps every core busy, and should end last. The others mostly wait for Pods, Leases and timers.
    let busy = vec![
        scenarios.step("other scenarios"),
        with_jobs.step("scenarios with Jobs"),
        in_production.step("core scenarios in production"),
        integration.step("integration tests"),
    ];
    let mut node_lane = vec![
        Step::new("scenarios on a node", node_tests),
        stores.step("stores on a cluster"),
    ];
    node_lane.extend(campaigns());
    let mut upgrade_lane = vec![upgrades.step("other upgrades")];
    upgrade_lane.extend(comparisons_and_release());

    vec![
        vec![compilation, preparation],
        vec![busy, node_lane, upgrade_lane],
    ]
}

fn comparisons_and_release() -> Vec<Step> {
    vec![
        conformance("known differences", "differences"),
        conformance("random configurations", "random --seed 1 --count 2 --no-shrink"),
        conformance("random schemas", "schemas --seed 1 --count 60 --providers kilnv5"),
        // `release-check` runs the slower cases, which use the aws and kubernetes providers.
        conformance("offline providers", "real tests/real --filter offline"),
        Step::new("release archive", release),
    ]
}

/// Fixed samples of the campaigns.
fn campaigns() -> Vec<Step> {
    let campaign = |step, arguments: &str| program(step, "ashlar-campaigns", arguments);
    let written = STORY_SAMPLE
        .map(|name| format!("tests/stories/{name}.story"))
        .join(" ");
    vec![
        // Sharing also covers private checks, which follow every apply and every shared check that finds a change.
        // Seed 11 uses minimal refresh.
        campaign(
            "stories",
            &format!(
                "stories {written} --seed=10 --count=2 --events=20 --no-shrink --set warmProviders.shareForChecks=true"
            ),
        ),
        campaign("fault injection", "faults --sample=1"),
    ]
}

/// The node tests are skipped on a machine that cannot run a node, except in CI.
fn node_tests(run: &mut Run<'_>) -> Result<()> {
    match node::check_prerequisites() {
        Err(error) if env::var_os("CI").is_none_or(|value| value != "true") => {
            bail!(Skipped(error.to_string()))
        }
        result => result?,
    }
    e2e::node_suite("all()").run(run)
}

/// Builds a release archive from the debug binary, and runs both quickstarts from it.
fn release(run: &mut Run<'_>) -> Result<()> {
    let directory = tempfile::tempdir()?;
    let archive = dist::build(&cargo::build("ashlar", Profile::Dev)?, directory.path())?;
    ["--local", "--cluster"]
        .into_iter()
        .try_for_each(|mode| run.command(&mut quickstart(mode, &archive)?))
}

fn quickstart(mode: &str, archive: &Path) -> Result<Command> {
    let mut command = Command::new(cargo::this_program()?);
    command.args(["quickstart", mode, "--archive"]).arg(archive);
    Ok(command)
}

/// Whether a documentation comment may contain Rust code. rustdoc processes every crate even if none does.
fn has_doctests() -> bool {
    let mut grep = Command::new("git");
    grep.args(["grep", "--untracked", "-hoE", "^ *//[/!] *```.*", "--", "*.rs"]);
    !process::output(grep.current_dir(layout::root())).is_ok_and(|fences| are_text_blocks(&fences))
}

/// Whether these lines alternately open a `text` block and close it.
fn are_text_blocks(fences: &str) -> bool {
    let is_text =
        |pair: &[&str]| matches!(pair, [start, end] if start.ends_with("```text") && end.ends_with("```"));
    Vec::from_iter(fences.lines()).chunks(2).all(is_text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_block_that_is_not_marked_as_text_may_be_a_doctest() {
        assert!(are_text_blocks(
            "//! ```text\n//! ```\n    /// ```text\n    /// ```\n"
        ));
        for fences in ["/// ```\n/// ```\n", "/// ```rust\n/// ```\n", "/// ```text\n"] {
            assert!(!are_text_blocks(fences), "{fences}");
        }
    }
}
