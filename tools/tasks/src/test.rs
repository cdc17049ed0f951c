//! `cargo xtask test`: the checks and tests that CI runs. The last line is `N passed, N failed, N skipped`.
//!
//! Every step runs, even after a failure, and any failure fails the run.

use std::process::Command;
use std::rc::Rc;

use anyhow::Result;
use ashlar_testkit::tools::{self, Group};

use ashlar_testkit::cargo::{self, Profile, build_ashlar};
use crate::shard::{SHARDS, Shard};
use crate::step::{self, Count, Step};
use crate::targets::Suite;
use crate::{check, dist, e2e, faults, lint, node, quickstart, stories};

/// Run all checks and tests, with one shard of the tests that need a cluster.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Run every shard.
    #[arg(long, conflicts_with = "shard")]
    all: bool,
    /// The shard to run. By default, the current commit selects it.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u8).range(1..=i64::from(SHARDS)))]
    shard: Option<u8>,
}

/// Kinds of recorded behaviour of Terraform, each with the folder of its cases.
const ORACLES: [(&str, &str); 9] = [
    ("syntax", "tests/oracle/syntax"),
    ("wire", "tests/oracle/wire"),
    ("expressions", "tests/oracle/expressions"),
    (
        "expressions --dialect opentofu",
        "tests/oracle/expressions-opentofu",
    ),
    ("scenarios", "tests/oracle/scenarios"),
    ("show-json", "tests/oracle/show-json"),
    ("lang", "tests/lang"),
    ("validate", "tests/oracle/validate"),
    ("validate --dialect opentofu", "tests/oracle/validate-opentofu"),
];

pub(crate) fn run(args: &Args) -> Result<()> {
    let shard = match (args.all, args.shard) {
        (true, _) => Shard::All,
        (false, shard) => shard.map_or_else(Shard::of_commit, Shard::Only),
    };
    if let Shard::Only(shard) = shard {
        eprintln!("Running shard {shard} of {SHARDS} of the cluster tests. Use --all to run every shard.");
    }
    let mut steps = vec![Step::new("tools", || tools::build(&Group::DEFAULT).map(|_| None))];
    steps.extend(lint::steps());
    steps.extend(check::steps());
    let oracles = ORACLES.map(|(kind, cases)| {
        let arguments = format!("{kind} {cases} --pending tests/oracle/pending.txt");
        Step::new(&format!("conformance {kind}"), move || conformance(&arguments))
    });
    let mut engine = Vec::from(oracles);
    engine.extend([
        Step::new("conformance differences", || conformance("differences")),
        Step::new("conformance random", || {
            conformance("random --seed 1 --count 4 --no-shrink")
        }),
        Step::new("conformance schemas", || {
            conformance("schemas --seed 1 --count 60 --providers kilnv5")
        }),
        Step::new("real providers", || with_plugins(Suite::Providers.command()?)),
        // The aws case takes six CPU-minutes and is run separately. The node tests also compare that provider with Terraform.
        Step::new("offline providers against Terraform", || {
            conformance("real tests/real --filter offline")
        }),
        Step::new("kubernetes provider against Terraform", || {
            conformance("real tests/real --filter kubernetes")
        }),
    ]);
    steps.extend(Step::during(
        vec![
            ("stores on a cluster", Box::new(move || e2e::stores(shard))),
            (
                "upgrades",
                Box::new(|| e2e::fresh(&[e2e::UPGRADE], false, Shard::All)),
            ),
        ],
        engine,
    ));
    let scenarios = Step::new("end to end", move || {
        e2e::fresh(&["--skip", e2e::UPGRADE], false, shard).map(Some)
    });
    steps.extend(Step::during(
        vec![("fault injection sample", Box::new(faults::sample))],
        vec![scenarios],
    ));
    let on_node = Step::new("end to end on a node", move || node::test_in_ci(shard).map(Some));
    steps.extend(Step::during(
        vec![
            (
                "end to end with Jobs",
                Box::new(|| e2e::fresh(e2e::JOB_SAMPLE, true, Shard::All)),
            ),
            ("stories", Box::new(move || stories::sample(shard))),
        ],
        vec![on_node],
    ));
    steps.extend(release_steps()?);
    step::run_all(steps)
}

/// Builds a release archive from the debug binary, and runs both quickstarts from it outside the checkout.
fn release_steps() -> Result<[Step; 3]> {
    // The directory is removed when the last step that uses it ends.
    let out = Rc::new(tempfile::tempdir()?);
    let from_archive = |name, cluster| {
        let out = Rc::clone(&out);
        Step::new(name, move || {
            quickstart::test(out.path().join(dist::archive_name()), cluster).map(|()| None)
        })
    };
    let local = from_archive("quickstart", false);
    let in_cluster = from_archive("quickstart in a cluster", true);
    let archive = Step::new("release archive", move || {
        dist::build(&build_ashlar(Profile::Dev)?, out.path()).map(|_| None)
    });
    Ok([archive, local, in_cluster])
}

fn conformance(arguments: &str) -> Result<Option<Count>> {
    let mut command = cargo::conformance()?;
    command.args(arguments.split_whitespace());
    with_plugins(command)
}

/// Runs a test command that finds the plugins.
fn with_plugins(mut command: Command) -> Result<Option<Count>> {
    tools::build(&[Group::Providers])?.set(&mut command);
    step::counted(command).map(Some)
}
