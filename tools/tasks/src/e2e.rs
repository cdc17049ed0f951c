//! `cargo xtask e2e`: the cluster scenarios, against a control plane started for them.
//!
//! What the tests get by environment: KUBECONFIG, ASHLAR_BIN (the built `ashlar`), and the variable of every tool.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};
use ashlar_testkit::cluster::Cluster;
use ashlar_testkit::tools::{self, Group, Tools};
use ashlar_testkit::{layout, process};

use ashlar_testkit::cargo::{Profile, WORKSPACE, ashlar_or_build, cargo};
use crate::shard::Shard;
use crate::step::Count;
use crate::targets::Suite;
use crate::{node, supervise};

/// Run the end-to-end tests.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Run only the tests whose name contains this. `node` selects the tests in real Pods instead, which need root.
    /// `long` selects the scenarios that CI skips.
    name: Option<String>,
    /// After `node`: run only the node tests whose name contains this.
    filter: Option<String>,
    /// Use the control plane in this directory, starting it if necessary, and leave it running.
    #[arg(long)]
    dir: Option<PathBuf>,
    /// Test this binary instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
    /// Execute the scenarios' plans and applies as Jobs.
    #[arg(long)]
    jobs: bool,
    /// Omit the ResourceQuotas, the LimitRanges and the enforcement of permissions for owner references.
    #[arg(long)]
    plain: bool,
}

/// Scenarios about what only the operator's own process has: sidecars, reused providers, its files and Role, and runs that
/// end with it. Others need its source cache, a destroy without a ServiceAccount, or a namespace where no Pods are simulated.
const IN_PROCESS_ONLY: &[&str] = &[
    "adoption::a_state_in_a_terminating",
    "adoption::an_encrypted_chunked",
    "dependencies::another_namespace",
    "freshness::a_failed_check",
    "freshness::an_unreachable_source_holds",
    "pruning::a_destroy_outlasts",
    "restore::a_restored_workspace",
    "continuation::the_remaining",
    "crash::",
    "shared_checks::",
    "sidecars::",
    "warm::",
    "identity::credential_files",
    "plan_diff::history",
    "requests::a_plan_without_the_lock",
    UPGRADE,
];
/// Selects the upgrade tests.
pub(crate) const UPGRADE: &str = "upgrade_";
/// The scenarios that CI repeats with Jobs.
pub(crate) const JOB_SAMPLE: &[&str] = &[
    "approval::",
    "operations::the_state_is_edited",
    "provider_configs::",
];

/// Tests on a cluster mostly wait for leases and polling intervals, so more of them run than a small machine has cores.
fn set_threads(command: &mut Command) {
    if std::env::var_os("RUST_TEST_THREADS").is_none() {
        command.args(["--test-threads", "6"]);
    }
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let name = args.name.as_deref();
    let names = name.as_slice();
    let ashlar = args.ashlar.as_deref();
    if name == Some("node") {
        ensure!(
            args.dir.is_none(),
            "the node tests start their own cluster: omit --dir"
        );
        return node::test(args.filter.as_deref(), ashlar, Shard::All).map(drop);
    }
    ensure!(
        args.filter.is_none(),
        "give one test name, or `node` followed by one"
    );
    let bench = Bench {
        is_plain: args.plain,
        ..Bench::build(ashlar)?
    };
    let tests = |cluster: &Cluster| bench.tests(names, args.jobs, Shard::All, cluster);
    match &args.dir {
        Some(folder) => tests(&bench.start(folder)?).map(drop),
        None => on_fresh(|folder| bench.start(folder), tests).map(drop),
    }
}

/// Runs the tests against a strict control plane of their own.
pub(crate) fn fresh(names: &[&str], jobs: bool, shard: Shard) -> Result<Count> {
    let bench = Bench::build(None)?;
    on_fresh(
        |folder| bench.start(folder),
        |cluster| bench.tests(names, jobs, shard, cluster),
    )
}

/// The stores' tests against a control plane of their own.
pub(crate) fn stores(shard: Shard) -> Result<Count> {
    let tools = tools::build(&[Group::Kube])?;
    on_fresh(
        |folder| Cluster::up(folder, &tools),
        |cluster| {
            let mut command = Suite::Stores.command()?;
            set_threads(&mut command);
            command.env("KUBECONFIG", cluster.kubeconfig());
            shard.run(command, Suite::Stores.command()?)
        },
    )
}

/// Starts a control plane, which is removed afterwards, whatever became of the tests.
fn on_fresh(
    start: impl FnOnce(&Path) -> Result<Cluster>,
    tests: impl FnOnce(&Cluster) -> Result<Count>,
) -> Result<Count> {
    let folder = layout::cache()?.join("e2e");
    remove_abandoned(&folder)?;
    let cluster = start(&folder.join(std::process::id().to_string()))?;
    let outcome = tests(&cluster);
    let removed = cluster.destroy();
    let count = outcome?;
    removed.map(|()| count)
}

/// What must be built before a test can run.
struct Bench {
    ashlar: PathBuf,
    tools: Tools,
    is_plain: bool,
}

impl Bench {
    fn build(ashlar: Option<&Path>) -> Result<Self> {
        Ok(Self {
            ashlar: ashlar_or_build(ashlar, Profile::Dev)?,
            tools: tools::build(&Group::DEFAULT)?,
            is_plain: false,
        })
    }

    fn start(&self, folder: &Path) -> Result<Cluster> {
        if self.is_plain {
            Cluster::up(folder, &self.tools)
        } else {
            Cluster::up_strict(folder, &self.tools)
        }
    }

    fn tests(&self, names: &[&str], jobs: bool, shard: Shard, cluster: &Cluster) -> Result<Count> {
        let mut command = Suite::EndToEnd.command()?;
        set_threads(&mut command);
        if names == ["long"] {
            // Inside a test, the build would show no progress.
            tools::build(&[Group::Kustomize])?;
            command.arg("--ignored");
        }
        if self.is_plain {
            command.env("ASHLAR_E2E_PLAIN", "true");
        }
        if jobs {
            command.env("ASHLAR_E2E_JOBS", "true");
            command.args(IN_PROCESS_ONLY.iter().flat_map(|name| ["--skip", name]));
        }
        command
            .args(names)
            .env("KUBECONFIG", cluster.kubeconfig())
            .env("ASHLAR_BIN", &self.ashlar);
        self.tools.set(&mut command);
        // The chart tests are quick, so only the scenarios are divided.
        let mut scenarios = cargo(&format!("test {WORKSPACE} --test scenarios --"));
        scenarios.args(names);
        shard.run(supervise::wrap(&command)?, scenarios)
    }
}

/// Removes control planes whose test run was killed: their folders are named after its process id.
fn remove_abandoned(folder: &Path) -> Result<()> {
    if !folder.exists() {
        return Ok(());
    }
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        if !Path::new("/proc").join(entry.file_name()).exists() {
            Cluster::open(&entry.path())?.map_or(Ok(()), Cluster::destroy)?;
            process::remove_directory(&entry.path())?;
        }
    }
    Ok(())
}
