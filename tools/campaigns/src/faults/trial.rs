//! One workload with at most one fault, in a namespace with its own replicas, proxy and provider objects.

mod inject;

use std::fs;
use std::path::PathBuf;
use std::sync::mpsc::Receiver;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use ashlar_testkit::job_runner::JobRunner;
use ashlar_testkit::testbed::kiln::World;
use ashlar_testkit::testbed::{Launcher, Replica, Testbed};

use super::baseline::Baseline;
use super::check::{self, Evidence};
use super::namespace::{Namespace, pots_in};
use super::point::Point;
use super::proxy::{Hit, Proxy};
use super::request::RequestId;
use super::secret::Secret;
use super::spec::{CANARY, Spec};
use super::user::{Task, User};
use super::workload::{Origin, Workload};

const POLL: Duration = Duration::from_millis(200);
/// Exceeds a takeover and two applies on an overloaded machine.
const TIMEOUT: Duration = Duration::from_secs(400);
/// How long the Workspace must remain Ready, and how long the operator must send no request before a workload begins.
const QUIET: Duration = Duration::from_secs(2);
/// How long the lock may remain held after that.
const RELEASE_TIMEOUT: Duration = Duration::from_secs(30);
/// A workload begins after this time even if the operator is still sending requests.
const SILENCE_TIMEOUT: Duration = Duration::from_secs(30);

/// The control plane and the directories that all trials share.
pub(super) struct Environment<'a> {
    pub(super) testbed: &'a Testbed,
    pub(super) launcher: Launcher<'a>,
    pub(super) ashlar: PathBuf,
    /// Contains the provider's directories.
    pub(super) worlds: PathBuf,
    /// Receives the diagnostics of failed trials.
    pub(super) logs: PathBuf,
}

pub(super) struct Outcome {
    pub(super) is_injected: bool,
    pub(super) has_uncertain_changes: bool,
    /// The number of approvals before any follow-up.
    pub(super) approvals: usize,
    pub(super) requests: Vec<RequestId>,
}

pub(super) struct Trial<'a> {
    environment: &'a Environment<'a>,
    namespace: Namespace<'a>,
    world: World,
    replica: Option<Replica>,
    /// Runs the Pods of Jobs. They use the operator's address of the API server, which is the proxy.
    node: Option<JobRunner>,
    proxy: Proxy,
    /// The holder and the fence of the lock that existed when a process was killed or paused.
    interrupted_lock: Option<(String, u64)>,
}

impl<'a> Trial<'a> {
    pub(super) fn new(environment: &'a Environment<'a>, name: &str) -> Result<Self> {
        environment.launcher.create_namespace(name)?;
        Ok(Self {
            environment,
            namespace: Namespace {
                testbed: environment.testbed,
                name: name.to_owned(),
            },
            world: World::create(environment.worlds.join(name))?,
            replica: None,
            node: None,
            proxy: Proxy::start(&environment.launcher.upstream)?,
            interrupted_lock: None,
        })
    }

    pub(super) fn create_baseline(mut self, origin: Origin) -> Result<Baseline> {
        let mut specs = origin.specs().into_iter();
        let mut user = User::new(&self.namespace, &self.world, specs.next().unwrap_or_default())?;
        self.start_replica("a")?;
        self.converge(&mut user, None)?;
        for next in specs {
            user.edit(|spec| *spec = next)?;
            self.converge(&mut user, None)?;
        }
        self.replica = None;
        Baseline::capture(&self.namespace, self.world)
    }

    /// A violation is an error. `permit` is dropped when the workload begins.
    pub(super) fn run<P>(
        mut self,
        workload: Workload,
        baseline: &Baseline,
        point: Option<&Point>,
        permit: P,
    ) -> Result<Outcome> {
        let initial = baseline.restore(workload, &self.namespace, &self.world)?;
        let outcome = self.prepare(workload).and_then(|user| {
            drop(permit);
            self.play(workload, user, point, initial)
        });
        if outcome.is_err() {
            let log = |kind: &str| {
                self.environment
                    .logs
                    .join(format!("{}-{kind}.log", self.namespace.name))
            };
            fs::write(log("requests"), self.proxy.transcript())?;
            fs::copy(self.world.log_path(), log("provider"))?;
        }
        outcome
    }

    /// Brings the Workspace to the start of the workload.
    fn prepare(&mut self, workload: Workload) -> Result<User<'a>> {
        let mut user = User::new(&self.namespace, &self.world, workload.spec())?;
        self.start_replica("a")?;
        if user.spec.uses_jobs {
            self.start_node()?;
        }
        self.wait("the first plan", |trial| {
            Ok(match user.task()? {
                Task::Approve { .. } => workload.is_apply() && trial.job_objects()?.is_empty(),
                Task::Done => !workload.is_apply(),
                Task::Wait(_) | Task::Resolve(_) => false,
            })
        })?;
        if workload == Workload::Operation {
            user.edit(|spec| (spec.is_suspended, spec.is_renamed) = (true, true))?;
            self.wait("the suspension", |_| Ok(matches!(user.task()?, Task::Done)))?;
        }
        Ok(user)
    }

    fn play(
        &mut self,
        workload: Workload,
        mut user: User<'_>,
        point: Option<&Point>,
        initial: Vec<Secret>,
    ) -> Result<Outcome> {
        // The requests that report the plan must not count as part of the workload.
        self.wait_for_silence();
        let hits = self.proxy.arm(point);
        match workload {
            Workload::Rotation => user.edit(Spec::rotate_key)?,
            Workload::Operation => user.request_move()?,
            Workload::Mixed | Workload::Encrypted | Workload::Job => {}
        }
        let is_injected = self.converge(&mut user, point.map(|point| (point, hits)))?;
        let outcome = Outcome {
            is_injected,
            has_uncertain_changes: !user.reports.is_empty(),
            approvals: user.approvals.len(),
            requests: self.proxy.disarm(),
        };
        let mut violations = Vec::new();
        if workload == Workload::Operation {
            violations = check::operation::violations(&initial, &self.proxy.writes(), &user.approvals);
            // The plan after resuming changes nothing unless the edit was lost.
            user.edit(|spec| spec.is_suspended = false)?;
            self.converge(&mut user, None)?;
        }
        // An interrupted run can leave chunks, and a lock that nothing needs yet. The next apply must remove them.
        let is_locked = self.interrupted_lock.is_some() && self.namespace.lock()? == self.interrupted_lock;
        if is_locked || !check::storage::leftovers(&self.namespace.secrets()?).is_empty() {
            user.edit(Spec::add_pot)?;
            self.converge(&mut user, None)?;
        }
        violations.extend(check::violations(&self.collect(user, point, initial)?));
        ensure!(violations.is_empty(), "{}", violations.join("; "));
        Ok(outcome)
    }

    /// Waits until the proxy has received no request for [`QUIET`].
    fn wait_for_silence(&self) {
        let deadline = Instant::now() + SILENCE_TIMEOUT;
        let (mut count, mut last_request) = (self.proxy.request_count(), Instant::now());
        while last_request.elapsed() < QUIET && Instant::now() < deadline {
            sleep(POLL);
            if self.proxy.request_count() != count {
                (count, last_request) = (self.proxy.request_count(), Instant::now());
            }
        }
    }

    /// Stops the operator, and reads the state, the Secrets and the provider's objects.
    fn collect(&mut self, user: User<'_>, point: Option<&Point>, initial: Vec<Secret>) -> Result<Evidence> {
        let deadline = Instant::now() + RELEASE_TIMEOUT;
        // The lock is not stuck if it was free once. A background run, such as one that stores the holds, may take it again.
        let mut lock = self.namespace.lock()?;
        while lock.is_some() && Instant::now() < deadline {
            sleep(Duration::from_secs(1));
            lock = self.namespace.lock()?;
        }
        let lock_holder = lock.map(|(holder, _)| holder);
        self.replica = None;
        user.remove_unused_keys()?;
        let state = self.namespace.pull_state()?;
        ensure!(
            user.spec.key.is_none() || state.contains(CANARY),
            "lost: the state lacks its sensitive value"
        );
        Ok(Evidence {
            point: point.cloned(),
            log: self.world.log()?,
            approvals: user.approvals,
            reports: user.reports,
            in_provider: self.world.read_pots()?,
            in_state: pots_in(&state)?,
            desired: user.spec.pots,
            key: user.spec.key,
            initial,
            writes: self.proxy.writes(),
            secrets: self.namespace.secrets()?,
            lock_holder,
        })
    }

    /// Lets the user work until nothing remains to do. Returns whether the fault was injected.
    fn converge(&mut self, user: &mut User<'_>, pending: Option<(&Point, Receiver<Hit>)>) -> Result<bool> {
        let (mut is_injected, mut start, mut last_busy) = (false, Instant::now(), Instant::now());
        loop {
            self.check_replica()?;
            let task = self.task(user)?;
            match &task {
                Task::Done if last_busy.elapsed() >= QUIET => return Ok(is_injected),
                Task::Wait(reason) => ensure!(start.elapsed() < TIMEOUT, "stuck: still waiting ({reason})"),
                Task::Approve { .. } => self.proxy.forget_locks(),
                Task::Done | Task::Resolve(_) => {}
            }
            if !matches!(task, Task::Done) {
                last_busy = Instant::now();
            }
            user.perform(task)?;
            match pending.as_ref().filter(|_| !is_injected) {
                None => sleep(POLL),
                Some((point, hits)) => {
                    if let Ok(hit) = hits.recv_timeout(POLL) {
                        self.inject(point, hit, user)?;
                        (is_injected, start, last_busy) = (true, Instant::now(), Instant::now());
                    }
                }
            }
        }
    }

    /// The user's task. Jobs and their Secrets must disappear without the user's help.
    fn task(&self, user: &User<'_>) -> Result<Task> {
        let task = user.task()?;
        if matches!(task, Task::Done)
            && let Some(name) = self.job_objects()?.first()
        {
            return Ok(Task::Wait(format!("{name} is left behind")));
        }
        Ok(task)
    }

    fn job_objects(&self) -> Result<Vec<String>> {
        match self.node {
            Some(_) => self.namespace.job_objects(),
            None => Ok(Vec::new()),
        }
    }

    fn start_replica(&mut self, suffix: &str) -> Result<()> {
        let (launcher, name) = (&self.environment.launcher, &self.namespace.name);
        self.replica = Some(launcher.start(format!("{name}{suffix}"), name, self.proxy.address)?);
        Ok(())
    }

    fn start_node(&mut self) -> Result<()> {
        let kubeconfig = self.environment.testbed.cluster.kubeconfig();
        self.node = Some(JobRunner::start(
            &self.environment.ashlar,
            &kubeconfig,
            &self.namespace.name,
        )?);
        Ok(())
    }

    fn check_replica(&mut self) -> Result<()> {
        self.replica.iter_mut().try_for_each(Replica::check_running)
    }

    fn wait(&mut self, description: &str, is_done: impl Fn(&Self) -> Result<bool>) -> Result<()> {
        let start = Instant::now();
        while !is_done(self)? {
            self.check_replica()?;
            ensure!(start.elapsed() < TIMEOUT, "timed out waiting for {description}");
            sleep(POLL);
        }
        Ok(())
    }
}
