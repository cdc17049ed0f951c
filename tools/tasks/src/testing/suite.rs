//! Runs a selection of the Rust tests with cargo-nextest. Each test has its own process and a deadline.
//!
//! The tests receive ASHLAR_BIN, the variables of their tools and, if they have a control plane, KUBECONFIG.

use std::ffi::OsString;
use std::num::NonZero;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;
use std::{env, thread};

use anyhow::{Result, ensure};
use ashlar_testkit::cargo::{self, Profile, WORKSPACE};
use ashlar_testkit::cluster::Cluster;
use ashlar_testkit::cluster::pool::{self, Pool};
use ashlar_testkit::testbed::Scratch;
use ashlar_testkit::tools::{self, Group};
use ashlar_testkit::{layout, process, release};

use crate::step::{self, Run, Step};
use crate::supervise;

/// The deadline of one test on a slow and busy machine.
const TEST_TIMEOUT: Duration = Duration::from_secs(10 * 60);
const IGNORED_TEST_TIMEOUT: Duration = Duration::from_secs(30 * 60);
/// One control plane for each group of upgrade tests in `.config/nextest.toml`.
const POOL_SIZE: usize = 2;

/// What the tests of a suite run against.
#[derive(Clone, Default)]
pub(crate) enum Environment {
    /// No cluster.
    #[default]
    Local,
    /// A control plane without Ashlar's CRDs.
    Kubernetes,
    /// A control plane with the CRDs, which the scenarios share.
    Scenarios {
        is_strict: bool,
        /// The directory of a control plane that is to remain running.
        directory: Option<PathBuf>,
    },
    /// No shared cluster. Each test starts its own and uses all cores, so they run one at a time.
    Private,
    /// A node that runs Pods.
    Node,
}

/// A selection of tests.
#[derive(Clone, Default)]
pub(crate) struct Suite {
    /// Cargo's options for the targets to build. They never select packages, so all suites share one build.
    pub(crate) targets: String,
    /// A nextest filterset.
    pub(crate) filter: String,
    /// The number of tests that the filter must select, if it lists their names.
    pub(crate) expected: Option<usize>,
    /// Whether to run the ignored tests instead of the others.
    pub(crate) runs_ignored: bool,
    pub(crate) tools: Vec<Group>,
    pub(crate) environment: Environment,
    /// Whether to start the control planes that the upgrade tests borrow. Otherwise each of them starts its own.
    pub(crate) has_pool: bool,
    pub(crate) values: Values,
    /// A binary to test instead of the development build.
    pub(crate) ashlar: Option<PathBuf>,
    /// Further variables for the tests.
    pub(crate) variables: Vec<(&'static str, OsString)>,
}

/// The chart values of the scenarios.
#[derive(Clone, Copy, Default)]
pub(crate) enum Values {
    #[default]
    Default,
    /// The operator executes its runs as Jobs.
    Jobs,
    /// `values-production.yaml`, in a namespace that is set up as the production guide does.
    Production,
}

impl Suite {
    pub(crate) fn step(self, name: &str) -> Step {
        Step::new(name, move |run| self.run(run))
    }

    pub(crate) fn run(&self, run: &mut Run<'_>) -> Result<()> {
        let ashlar = cargo::ashlar_or_build(self.ashlar.as_deref(), Profile::Dev)?;
        run.command(&mut cargo::cargo(&format!(
            "test --no-run {WORKSPACE} {}",
            self.targets
        )))?;
        if !self.runs_ignored {
            let mut list = self.nextest("list")?;
            list.args(["--run-ignored=only", "--message-format=oneline"]);
            run.add_ignored(process::output(&mut list)?.lines().count());
        }

        let mut command = self.command(&ashlar)?;
        let scratch = Scratch::with_cluster_in_memory()?;
        let cluster = self.start_cluster(&scratch, &ashlar)?;
        command.envs(
            cluster
                .as_ref()
                .map(|cluster| ("KUBECONFIG", cluster.kubeconfig())),
        );
        let pool = self.start_pool()?;
        command.envs(pool.as_ref().map(|pool| (pool::VARIABLE, pool.directory())));

        let count = run.tests(&command, step::TIMEOUT)?;
        let selected = usize::try_from(count.passed + count.skipped)?;
        ensure!(
            self.expected.is_none_or(|expected| expected == selected),
            "only {selected} of the listed tests exist; if you renamed one, update this list: {}",
            self.filter
        );
        Ok(())
    }

    fn command(&self, ashlar: &Path) -> Result<Command> {
        let mut command = self.nextest("run")?;
        let timeout = if self.runs_ignored {
            command.arg("--run-ignored=only");
            IGNORED_TEST_TIMEOUT
        } else {
            TEST_TIMEOUT
        };
        let runner = serde_json::to_string(&supervise::prefix(timeout)?)?;
        command.arg(format!("--config=target.'cfg(all())'.runner={runner}"));
        if env::var_os("NEXTEST_TEST_THREADS").is_none() || matches!(self.environment, Environment::Node) {
            command.arg(format!("--test-threads={}", self.concurrency()));
        }
        if let Environment::Node = self.environment {
            command = crate::testing::node::wrap(&command, ashlar, &self.tools)?;
        }
        tools::build(&self.tools)?.set(&mut command);
        command.env("ASHLAR_BIN", ashlar).envs(self.variables.clone());
        match self.values {
            Values::Default => {}
            Values::Jobs => _ = command.env("ASHLAR_E2E_JOBS", "true"),
            Values::Production => _ = command.env("ASHLAR_E2E_PRODUCTION", "true"),
        }
        if let Environment::Scenarios { is_strict: false, .. } = self.environment {
            command.env("ASHLAR_E2E_PLAIN", "true");
        }
        Ok(command)
    }

    fn nextest(&self, subcommand: &str) -> Result<Command> {
        let mut command = Command::new(tools::build(&[Group::Nextest])?.path("ASHLAR_NEXTEST")?);
        cargo::remove_package_variables(&mut command);
        let line = format!(
            "nextest {subcommand} --color=never --offline {WORKSPACE} {}",
            self.targets
        );
        command
            .current_dir(layout::root())
            .args(line.split_whitespace())
            .args(["--filterset", &self.filter]);
        Ok(command)
    }

    /// Many tests wait for timeouts, Leases and polling intervals, so more of them run than the machine has cores.
    fn concurrency(&self) -> usize {
        let cores = thread::available_parallelism().map_or(1, NonZero::get);
        match self.environment {
            Environment::Local => cores + 2,
            // They share one API server.
            Environment::Kubernetes => (cores * 4).min(16),
            // More would saturate a slow machine, and waiting scenarios still poll and renew their Leases.
            Environment::Scenarios { .. } => (cores * 3).min(16),
            Environment::Private | Environment::Node => 1,
        }
    }

    fn start_pool(&self) -> Result<Option<Pool>> {
        let start = || Pool::start(POOL_SIZE, &tools::build(&[Group::Kube])?);
        self.has_pool.then(start).transpose()
    }

    fn start_cluster(&self, scratch: &Scratch, ashlar: &Path) -> Result<Option<Cluster>> {
        let tools = || tools::build(&[Group::Kube]);
        match &self.environment {
            Environment::Local | Environment::Private | Environment::Node => Ok(None),
            Environment::Kubernetes => Cluster::up(&scratch.cluster(), &tools()?).map(Some),
            Environment::Scenarios { is_strict, directory } => {
                let up = if *is_strict {
                    Cluster::up_strict
                } else {
                    Cluster::up
                };
                let mut cluster = up(directory.as_ref().unwrap_or(&scratch.cluster()), &tools()?)?;
                if directory.is_some() {
                    cluster.detach()?;
                }
                release::install_crds(ashlar, &cluster.kubeconfig())?;
                Ok(Some(cluster))
            }
        }
    }
}

/// A filterset for the tests that match one of `patterns`, as in `any("test", ["=exact::name", "substring"])`.
pub(crate) fn any(predicate: &str, patterns: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let terms = patterns
        .into_iter()
        .map(|pattern| format!("{predicate}({})", pattern.as_ref()));
    format!("({})", Vec::from_iter(terms).join(" | "))
}
