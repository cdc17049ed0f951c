//! A temporary control plane with the chart installed cluster-wide and operator replicas running as processes.

pub mod bind;
pub mod eks;
pub mod gateway;
mod git;
pub mod kiln;
mod launcher;
pub mod moto;
pub mod pool;
pub mod postgres;
mod replica;
mod scratch;
pub mod token_service;
pub mod vault;
mod watch;

use std::fs;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use serde_json::json;

use crate::cluster::Cluster;
use crate::job_runner::JobRunner;
use crate::process::{self, ExitHook, Progress};
use crate::release::{self, Release};
use crate::tools::Tools;

pub use crate::cluster::Api;
pub use git::{GitServer, Repository};
pub use launcher::Launcher;
pub use replica::Replica;
pub use scratch::Scratch;
pub use watch::{Failure, Lock, Plan, PlanRef, Run, Status, UncertainChange, Watch, Workspace};

/// The namespace in which the chart is installed.
pub const OPERATOR_NAMESPACE: &str = "ashlar-system";
/// The time to which [`Testbed::expire_leases`] backdates a Lease.
pub const LONG_AGO: &str = "2000-01-01T00:00:00.000000Z";
/// A wait fails after this long without progress. A killed replica's locks expire well within it.
const STALL_TIMEOUT: Duration = Duration::from_secs(180);
/// Time for every replica to see a new member Lease.
const MEMBERSHIP_DELAY: Duration = Duration::from_secs(4);

/// An installation of the operator. Dropping it stops its processes and deletes its files.
pub struct Testbed {
    /// The running replicas, in the order in which they started.
    pub replicas: Vec<Replica>,
    /// A client with the administrator's permissions.
    pub api: Api,
    /// The latest status of every Workspace.
    pub watch: Watch,
    /// The control plane.
    pub cluster: Cluster,
    release: Release,
    ashlar: PathBuf,
    replicas_started: usize,
    /// Kills the replicas and the proxy. Declared before `scratch`, so that they stop before it is deleted.
    process_group: ExitHook,
    scratch: Scratch,
}

impl Testbed {
    /// Installs the chart with `values` in `cluster`, which must run in [`Scratch::cluster`]. Starts no replica.
    pub fn install(
        scratch: Scratch,
        cluster: Cluster,
        tools: &Tools,
        ashlar: &Path,
        values: &[String],
    ) -> Result<Self> {
        let release = Release {
            helm: tools.path("ASHLAR_HELM")?.to_owned(),
            kubeconfig: cluster.kubeconfig(),
            namespace: OPERATOR_NAMESPACE.to_owned(),
        };
        process::output(&mut release.install(values))?;
        release::wait_for_crds(&release.kubeconfig)?;
        let process_group = ExitHook::kill_group()?;
        let api = cluster.api();
        Ok(Self {
            replicas: Vec::new(),
            watch: Watch::start(api.clone()),
            api,
            cluster,
            release,
            ashlar: ashlar.to_owned(),
            replicas_started: 0,
            process_group,
            scratch,
        })
    }

    /// Creates an empty namespace.
    pub fn create_namespace(&self, name: &str) -> Result<()> {
        self.api
            .post("/api/v1/namespaces", &json!({"metadata": {"name": name}}))
    }

    /// Backdates the Leases in a namespace, as if their holder had died long ago.
    pub fn expire_leases(&self, namespace: &str) -> Result<()> {
        let path = format!("/apis/coordination.k8s.io/v1/namespaces/{namespace}/leases");
        let leases = self.api.get(&path)?;
        for lease in leases["items"].as_array().into_iter().flatten() {
            if let (Some(name), Some(_)) =
                (lease["metadata"]["name"].as_str(), lease["spec"].get("renewTime"))
            {
                let expired = json!({"spec": {"renewTime": LONG_AGO}});
                self.api.patch(&format!("{path}/{name}"), &expired)?;
            }
        }
        Ok(())
    }

    /// Returns a client that impersonates `username`.
    pub fn connect_as(&self, username: &str) -> Result<Api> {
        let directory = self.scratch.path.join(username);
        fs::create_dir(&directory)?;
        let mut kubectl = self.cluster.kubectl();
        kubectl.args(["--as", username]);
        start_proxy(&self.process_group, kubectl, &directory)
    }

    /// Starts a replica with a new ID and empty volumes, like a new Pod.
    pub fn add_replica(&mut self) -> Result<()> {
        self.replicas_started += 1;
        let id = format!("r{:04}", self.replicas_started);
        let directory = self.scratch.path.join(&id);
        fs::create_dir(&directory)?;
        let command = self.release.operator(&self.ashlar, &directory)?;
        let log = self.scratch.path.join(format!("{id}.log"));
        self.replicas
            .push(Replica::start(id, command, log, &self.process_group)?);
        Ok(())
    }

    /// Starts `count` replicas and waits until they have divided the Workspaces.
    pub fn start_replicas(&mut self, count: usize) -> Result<()> {
        for _ in 0..count {
            self.add_replica()?;
        }
        let path = format!("/apis/coordination.k8s.io/v1/namespaces/{OPERATOR_NAMESPACE}/leases");
        self.wait("replicas started", count, |testbed| {
            let leases = testbed.api.get(&path)?;
            let names = leases["items"].as_array().into_iter().flatten();
            Ok(names
                .filter_map(|lease| lease["metadata"]["name"].as_str())
                .filter(|name| name.starts_with("ashlar-member-"))
                .count())
        })?;
        sleep(MEMBERSHIP_DELAY);
        Ok(())
    }

    /// Shuts down all replicas concurrently with SIGTERM.
    pub fn stop_replicas(&mut self) -> Result<()> {
        self.replicas.iter().try_for_each(Replica::terminate)?;
        self.replicas.drain(..).try_for_each(Replica::wait_for_exit)
    }

    /// Fails if a replica has exited or the watch has failed.
    pub fn check_health(&mut self) -> Result<()> {
        self.replicas.iter_mut().try_for_each(Replica::check_running)?;
        self.watch.check_running()
    }

    /// Waits until `done` reaches `total`. `label` names the counted items. Fails after three minutes without progress.
    pub fn wait(&mut self, label: &str, total: usize, done: impl Fn(&Self) -> Result<usize>) -> Result<()> {
        let mut progress = Progress::new(label);
        let (mut highest, mut advanced) = (0, Instant::now());
        loop {
            self.check_health()?;
            let count = done(self)?;
            if count >= total {
                progress.done();
                return Ok(());
            }
            if count > highest {
                (highest, advanced) = (count, Instant::now());
            }
            ensure!(
                advanced.elapsed() < STALL_TIMEOUT,
                "{label}: {count} of {total}, and no progress for {STALL_TIMEOUT:?}"
            );
            progress.tick();
            sleep(Duration::from_millis(100));
        }
    }

    /// An `ashlar state` command that uses the Secret of a Workspace directly.
    pub fn state_command(&self, arguments: &[&str], namespace: &str, name: &str) -> Command {
        let mut command = Command::new(&self.ashlar);
        command
            .arg("state")
            .args(arguments)
            .args(["--namespace", namespace, "--suffix", name])
            .current_dir(&self.scratch.path)
            .env_clear()
            .env("KUBECONFIG", self.cluster.kubeconfig());
        command
    }

    /// `kubectl ashlar`, as the administrator.
    pub fn plugin_command(&self, namespace: &str) -> Command {
        let mut command = Command::new(&self.ashlar);
        command
            .arg0("kubectl-ashlar")
            .args(["--namespace", namespace])
            .env_clear()
            .env("KUBECONFIG", self.cluster.kubeconfig());
        command
    }

    /// Runs the Pods of the Jobs in `namespace` as processes, until the result is dropped.
    pub fn run_jobs(&self, namespace: &str) -> Result<JobRunner> {
        JobRunner::start(&self.ashlar, &self.cluster.kubeconfig(), namespace)
    }

    /// The objects in the state of a Workspace, including those that are only in its journal.
    pub fn pots_in_state(&self, namespace: &str, name: &str) -> Result<Vec<kiln::Pot>> {
        let state = process::output(&mut self.state_command(&["pull"], namespace, name))?;
        let state =
            serde_json::from_str(&state).with_context(|| format!("cannot parse the state of {name}"))?;
        kiln::pots_in(&state)
    }

    /// Copies the replicas' logs, the Workspaces and `files` to a directory that is not deleted, and returns its path.
    fn save_diagnostics(&self, files: &[PathBuf]) -> Result<PathBuf> {
        let directory = tempfile::Builder::new().prefix("ashlar-logs-").tempdir()?.keep();
        let logs = fs::read_dir(&self.scratch.path)?
            .flatten()
            .map(|entry| entry.path())
            .filter(|path| path.extension().is_some_and(|extension| extension == "log"));
        for file in logs.chain(files.iter().filter(|file| file.exists()).cloned()) {
            fs::copy(&file, directory.join(file.file_name().unwrap_or_default()))?;
        }
        // The API server may be down.
        if let Ok(workspaces) = self.api.get(Api::WORKSPACES) {
            fs::write(directory.join("workspaces.json"), format!("{workspaces:#}"))?;
        }
        Ok(directory)
    }

    /// Saves diagnostics if `result` is an error, and adds their location to it.
    pub fn diagnose<T>(&self, result: Result<T>, files: &[PathBuf]) -> Result<T> {
        result.map_err(|error| match self.save_diagnostics(files) {
            Ok(directory) => anyhow::anyhow!("{error:#}\nThe logs are in {}", directory.display()),
            Err(_) => error,
        })
    }
}

/// Starts `kubectl proxy` in the process group of `hook`.
fn start_proxy(hook: &ExitHook, mut kubectl: Command, directory: &Path) -> Result<Api> {
    hook.add_to_group(&mut kubectl)?;
    let (api, mut proxy) = Api::start(kubectl, directory)?;
    // Reaps the proxy after the group is killed.
    std::thread::spawn(move || proxy.wait());
    Ok(api)
}
