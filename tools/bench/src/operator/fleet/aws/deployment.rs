//! One replica and its Workspaces on a new control plane. The replica and each Job run in a container of their own.

use std::process::Command;
use std::thread::sleep;
use std::time::Duration;

use anyhow::{Context, Result, bail};
use ashlar_testkit::cluster::{Cluster, Program};
use ashlar_testkit::testbed::{Scratch, Testbed};
use ashlar_testkit::{http, process};
use serde_json::{Value, json};

use super::containers::Containers;
use super::metrics::Metrics;
use super::tally::{Observation, Outcome};
use super::workload::{self, Stack};
use super::{Bench, Executor};

pub(super) const SHARE_PROVIDERS: &str = "warmProviders.shareForChecks=true";

/// The settings that differ between measurements.
pub(super) struct Setup {
    pub(super) executor: Executor,
    pub(super) values: &'static [&'static str],
    pub(super) jobs_have_mirror: bool,
}

impl Setup {
    /// Uses the executor that the options select.
    pub(super) fn new(bench: &Bench, values: &'static [&'static str]) -> Self {
        Self {
            executor: bench.settings.executor.unwrap_or(Executor::InProcess),
            values,
            jobs_have_mirror: false,
        }
    }
}

pub(super) struct Deployment<'a> {
    pub(super) bench: &'a Bench,
    pub(super) testbed: Testbed,
    /// Declared after `testbed`, because a cgroup can only be removed when its processes have exited.
    pub(super) containers: Containers,
    metrics_port: u16,
}

impl<'a> Deployment<'a> {
    /// Installs the chart, waits for the first plan of every Workspace, and calls `measure`.
    pub(super) fn run<T>(
        bench: &'a Bench,
        setup: &Setup,
        measure: impl FnOnce(&mut Self) -> Result<T>,
    ) -> Result<T> {
        let mut deployment = Self::install(bench, setup)?;
        let result = (|| {
            let mut job_runners = Vec::new();
            for namespace in deployment.create_namespaces()? {
                if setup.executor == Executor::Job {
                    job_runners.push(deployment.testbed.run_jobs(&namespace)?);
                }
            }
            deployment.testbed.start_replicas(1)?;
            deployment.create_workspaces()?;
            measure(&mut deployment)
        })();
        let result = match deployment.containers.oom_kills() {
            Ok(kills @ 1..) => {
                result.with_context(|| format!("the kernel killed {kills} processes for lack of memory"))
            }
            _ => result,
        };
        deployment.testbed.diagnose(result, &[])
    }

    fn install(bench: &'a Bench, setup: &Setup) -> Result<Self> {
        let containers = Containers::create(bench.settings.memory)?;
        let mirror = bench.tools.path("ASHLAR_CLOUD_MIRROR")?;
        let metrics_address = ashlar_testkit::ports::reserve()?;
        let mut values = vec![
            format!("providerMirrors={{{}}}", mirror.display()),
            format!("extraArgs={{--metrics-address,{metrics_address}}}"),
        ];
        if setup.executor == Executor::Job {
            values.extend(["jobs.mode=required", "jobs.providerCache.enabled=true"].map(String::from));
        }
        values.extend(setup.values.iter().map(ToString::to_string));
        values.extend_from_slice(&bench.settings.values);
        if bench.settings.memory.is_some() {
            // Cached pages are charged to the cgroup that read them first. In a Pod, they would count against the limit.
            let evict = [
                "-exec",
                "dd",
                "if={}",
                "iflag=nocache",
                "count=0",
                "status=none",
                ";",
            ];
            let mut find = Command::new("find");
            process::output(
                find.arg(mirror)
                    .args(["-name", "terraform-provider-aws*"])
                    .args(evict),
            )?;
        }
        let scratch = Scratch::new()?;
        let cluster = Cluster::up(&scratch.cluster(), &bench.tools)?;
        let ashlar = containers.wrap(&bench.ashlar, (!setup.jobs_have_mirror).then_some(mirror))?;
        Ok(Self {
            bench,
            testbed: Testbed::install(scratch, cluster, &bench.tools, &ashlar, &values)?,
            containers,
            metrics_port: metrics_address.port(),
        })
    }

    /// Returns their names.
    fn create_namespaces(&self) -> Result<Vec<String>> {
        let workload = &self.bench.workload;
        let create = |stack| {
            let namespace = workload.namespace(stack);
            self.testbed.create_namespace(&namespace)?;
            self.create_secret(&namespace, &workload.credentials_secret(stack))?;
            Ok(namespace)
        };
        workload.stacks().take(workload.namespaces).map(create).collect()
    }

    fn create_secret(&self, namespace: &str, secret: &Value) -> Result<()> {
        let path = format!("/api/v1/namespaces/{namespace}/secrets");
        self.testbed.api.post(&path, secret)
    }

    fn create_workspaces(&mut self) -> Result<()> {
        let bench = self.bench;
        for stack in bench.workload.stacks() {
            let namespace = bench.workload.namespace(stack);
            self.create_secret(
                &namespace,
                &workload::state_secret(&bench.terraform.state, stack)?,
            )?;
            let spec = bench.workload.spec(stack);
            self.testbed
                .api
                .create_workspace(&namespace, &stack.name(), &spec)?;
        }
        self.testbed.wait("first plans", bench.workload.size, |testbed| {
            bench.stand_in.check_health()?;
            let mut planned = 0;
            for (name, workspace) in testbed.watch.workspaces().iter() {
                match Observation::of(workspace).outcome {
                    Outcome::Unplanned => {}
                    Outcome::NoChanges => planned += 1,
                    Outcome::Changes | Outcome::Drift => {
                        bail!("the first plan of Workspace {name} has changes")
                    }
                    Outcome::Failed(message) => bail!("the first plan of Workspace {name} failed: {message}"),
                }
            }
            Ok(planned)
        })
    }

    /// Sets the interval of each Workspace in turn, so that their checks are spread over `spread`.
    pub(super) fn schedule_checks(&mut self, spread: Duration) -> Result<()> {
        let Bench {
            workload, settings, ..
        } = self.bench;
        for stack in workload.stacks() {
            self.patch_spec(
                stack,
                json!({"interval": format!("{}s", settings.interval.as_secs())}),
            )?;
            sleep(spread.div_f64(workload.size as f64));
        }
        self.testbed.wait("intervals changed", workload.size, |testbed| {
            let watch = &testbed.watch;
            Ok(watch.count(|workspace| workspace.generation > 1 && workspace.reason().is_some()))
        })
    }

    pub(super) fn patch_spec(&self, stack: Stack, spec: Value) -> Result<()> {
        let (namespace, patch) = (self.bench.workload.namespace(stack), json!({"spec": spec}));
        self.testbed
            .api
            .patch_workspace(&namespace, &stack.name(), &patch)
    }

    pub(super) fn observe(&self, stack: Stack) -> Result<Observation> {
        let observation = self
            .testbed
            .watch
            .workspaces()
            .get(&stack.name())
            .map(Observation::of);
        observation.with_context(|| format!("Workspace {} is missing", stack.name()))
    }

    pub(super) fn check_health(&mut self) -> Result<()> {
        self.testbed.check_health()?;
        self.bench.stand_in.check_health()
    }

    pub(super) fn metrics(&self) -> Result<Metrics> {
        let reply = http::send(self.metrics_port, "GET /metrics", &[], "");
        Ok(Metrics::parse(
            &reply.context("cannot read the operator's metrics")?.text(),
        ))
    }

    pub(super) fn control_plane_cpu(&self) -> Result<Duration> {
        let cpu_time = |program: Program| {
            let process = self.testbed.cluster.process(program);
            process
                .with_context(|| format!("{} has exited", program.name()))?
                .cpu_time()
        };
        Program::IN_ORDER.into_iter().map(cpu_time).sum()
    }
}
