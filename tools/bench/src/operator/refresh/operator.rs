//! Commits the change to the Git source of a Workspace, and times each commit until its plan is published.

use std::path::Path;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, bail, ensure};
use ashlar_testkit::cluster::Cluster;
use ashlar_testkit::testbed::{GitServer, Plan, Repository, Scratch, Testbed};
use ashlar_testkit::tools::{self, Group, Tools};
use ashlar_testkit::{process, release};
use serde_json::{Value, json};

use super::report::{Planner, Refresh, Row, Sample};
use super::workload::{self, Workload};
use crate::harness::measure;

const NAMESPACE: &str = "team";
const NAME: &str = "stack";
/// The resolution of the measurement. A poll reads the cache of a watch, and sends no request.
const POLL_INTERVAL: Duration = Duration::from_millis(5);
const TIMEOUT: Duration = Duration::from_secs(600);
/// Lets the operator finish the work that follows a plan, so that the samples are independent.
const PAUSE: Duration = Duration::from_secs(1);

/// Measures `commits` commits for each kind of refresh, on a new control plane.
pub(super) fn measure(
    workload: &Workload,
    ashlar: &Path,
    state: &Path,
    kinds: &[Refresh],
    commits: u32,
) -> Result<Vec<Row>> {
    let tools = tools::build(&[Group::Kube, Group::Helm, Group::Hosts])?;
    let scratch = Scratch::new()?;
    let cluster = Cluster::up(&scratch.cluster(), &tools)?;
    // The chart's CRDs can be from another version than the binary.
    release::install_crds(ashlar, &cluster.kubeconfig())?;
    let mut values = workload.chart_values()?;
    values.push("crds.install=false,sources.permittedNetworks={127.0.0.0/8}".to_owned());
    let mut testbed = Testbed::install(scratch, cluster, &tools, ashlar, &values)?;
    let rows = Stack::create(&mut testbed, &tools, workload, state).and_then(|mut stack| {
        kinds
            .iter()
            .map(|&refresh| stack.measure(refresh, commits))
            .collect()
    });
    testbed.diagnose(rows, &[])
}

/// A Workspace and its repository. No plan is approved, so every commit is planned against the same objects.
struct Stack<'a> {
    testbed: &'a mut Testbed,
    workload: &'a Workload,
    repository: Repository,
    revision: u32,
}

impl<'a> Stack<'a> {
    /// Starts the operator, and waits for the first plan of a Workspace with this state.
    fn create(testbed: &'a mut Testbed, tools: &Tools, workload: &'a Workload, state: &Path) -> Result<Self> {
        let server = GitServer::start(testbed, tools)?;
        let mut repository = server.create_repository(NAME)?;
        repository.commit(&workload.files(0))?;
        testbed.create_namespace(NAMESPACE)?;
        measure::set_up(testbed.state_command(&["push"], NAMESPACE, NAME).arg(state))?;
        testbed.start_replicas(1)?;
        let variables = workload.environment().into_iter();
        let spec = json!({
            "source": {"git": {"url": format!("http://{}/git/{NAME}.git", server.address), "interval": "24h"}},
            "env": Value::from_iter(variables.map(|(name, value)| json!({"name": name, "value": value}))),
            "plan": {"parallelism": workload.parallelism},
            "approval": {"policy": "Manual"},
            "interval": "24h",
        });
        testbed.api.create_workspace(NAMESPACE, NAME, &spec)?;
        let mut stack = Self {
            testbed,
            workload,
            repository,
            revision: 0,
        };
        let plan = stack.wait_for_plan_after("")?;
        ensure!(
            plan.standing == "Empty",
            "the applied configuration has changes:\n{}",
            stack.diff()?
        );
        Ok(stack)
    }

    fn measure(&mut self, refresh: Refresh, commits: u32) -> Result<Row> {
        // This commit is not measured, because it also changes the spec.
        self.commit(refresh)?;
        let path = format!("/apis/ashlar.dev/v1alpha1/namespaces/{NAMESPACE}/workspaces/{NAME}");
        ensure!(
            refresh != Refresh::Minimal
                || self.testbed.api.get(&path)?["spec"]["plan"]["minimalRefresh"] == true,
            "this binary has no spec.plan.minimalRefresh; use --refresh full,none"
        );
        let mut row = Row::new(Planner::Operator, refresh);
        for _ in 0..commits {
            row.add(self.commit(refresh)?);
        }
        Ok(row)
    }

    fn commit(&mut self, refresh: Refresh) -> Result<Sample> {
        sleep(PAUSE);
        let previous = self.wait_for_plan_after("")?;
        let before = self.workload.reads()?;
        self.revision += 1;
        self.repository.commit(&self.workload.files(self.revision))?;
        let (start, release) = (Instant::now(), workload::release(self.revision));
        // A push webhook sets the same annotation. `reconcile` would force a full refresh.
        let patch = json!({
            "metadata": {"annotations": {"ashlar.dev/check-source": release}},
            "spec": {"plan": {
                "refresh": refresh != Refresh::None,
                "minimalRefresh": (refresh == Refresh::Minimal).then_some(true),
            }},
        });
        self.testbed.api.patch_workspace(NAMESPACE, NAME, &patch)?;
        self.wait_for_plan_after(&previous.digest)?;
        let wall = start.elapsed();
        Ok(Sample::new(
            wall,
            self.workload.reads()? - before,
            &self.diff()?,
            self.revision,
        ))
    }

    /// Waits until the status has a plan whose digest is not `previous`.
    fn wait_for_plan_after(&mut self, previous: &str) -> Result<Plan> {
        let start = Instant::now();
        loop {
            self.testbed.check_health()?;
            if let Some(workspace) = self.testbed.watch.workspaces().get(NAME) {
                if let Some(failure) = &workspace.status.last_failure {
                    bail!("the Workspace failed: {}", failure.message);
                }
                if let Some(plan) = workspace
                    .status
                    .plan
                    .as_ref()
                    .filter(|plan| plan.digest != previous)
                {
                    return Ok(plan.clone());
                }
            }
            ensure!(
                start.elapsed() < TIMEOUT,
                "no plan was published within {TIMEOUT:?}"
            );
            sleep(POLL_INTERVAL);
        }
    }

    /// The published text of the current plan.
    fn diff(&self) -> Result<String> {
        process::output(self.testbed.plugin_command(NAMESPACE).args(["plan", NAME]))
    }
}
