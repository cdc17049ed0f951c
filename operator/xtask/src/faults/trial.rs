//! One apply with at most one fault, in a namespace with its own replicas, proxy and provider objects.

use std::fs;
use std::path::PathBuf;
use std::sync::mpsc::Receiver;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use rustix::process::Signal;
use serde_json::{Value, json};

use super::check::{self, Evidence};
use super::point::{Fault, Point, RequestId};
use super::proxy::{Hit, Proxy, WATCH_DELAY};
use super::user::{Task, User};
use super::workload::Revision;
use crate::testbed::kiln::World;
use crate::testbed::{Launcher, Replica, Testbed};

const POLL: Duration = Duration::from_millis(200);
/// Exceeds a takeover and two applies on an overloaded machine.
const TIMEOUT: Duration = Duration::from_secs(400);
/// The successor starts shortly before the lock expires. An earlier start would only cost CPU time.
const SUCCESSOR_DELAY: Duration = Duration::from_secs(50);
/// The duration of a lock, and the time for which a successor observes it.
const MIN_PAUSE: Duration = Duration::from_secs(80);
/// How long a resumed replica runs together with its successor.
const OVERLAP: Duration = Duration::from_secs(10);
/// How long the Workspace must remain Ready.
const QUIET: Duration = Duration::from_secs(2);
/// How long the lock may remain held after that.
const RELEASE_TIMEOUT: Duration = Duration::from_secs(30);

/// What all trials share.
pub(super) struct Environment<'a> {
    pub(super) testbed: &'a Testbed,
    pub(super) launcher: Launcher<'a>,
    /// Contains the provider's directories.
    pub(super) worlds: PathBuf,
    /// Receives the diagnostics of failed trials.
    pub(super) logs: PathBuf,
}

/// The result of applying the initial configuration. Trials start from a copy of it.
pub(super) struct Baseline {
    world: World,
    state: Value,
}

pub(super) struct Outcome {
    pub(super) is_injected: bool,
    pub(super) has_uncertain_changes: bool,
    pub(super) approvals: usize,
    pub(super) requests: Vec<RequestId>,
}

pub(super) struct Trial<'a> {
    environment: &'a Environment<'a>,
    name: String,
    world: World,
    replica: Option<Replica>,
    proxy: Proxy,
}

impl<'a> Trial<'a> {
    pub(super) fn new(environment: &'a Environment<'a>, name: &str) -> Result<Self> {
        environment.launcher.create_namespace(name)?;
        Ok(Self {
            environment,
            name: name.to_owned(),
            world: World::create(environment.worlds.join(name))?,
            replica: None,
            proxy: Proxy::start(&environment.launcher.upstream)?,
        })
    }

    pub(super) fn create_baseline(mut self) -> Result<Baseline> {
        self.apply(Revision::Initial, None, ())?;
        let path = format!("{}/{}", self.secrets(), self.state_secret());
        Ok(Baseline {
            state: self.environment.testbed.api.get(&path)?,
            world: self.world,
        })
    }

    /// Runs the mixed apply. A violation is an error. `permit` is dropped once the first plan is approved.
    pub(super) fn run<P>(mut self, baseline: &Baseline, point: Option<&Point>, permit: P) -> Result<Outcome> {
        self.world.copy_from(&baseline.world)?;
        let mut labels = baseline.state["metadata"]["labels"].clone();
        labels["tfstateSecretSuffix"] = self.name.as_str().into();
        let secret = json!({
            "metadata": {"name": self.state_secret(), "labels": labels, "annotations": {"encoding": "gzip"}},
            "data": baseline.state["data"],
        });
        self.environment.testbed.api.post(&self.secrets(), &secret)?;
        let outcome = self.apply(Revision::Mixed, point, permit);
        if outcome.is_err() {
            let log = |kind: &str| self.environment.logs.join(format!("{}-{kind}.log", self.name));
            fs::write(log("requests"), self.proxy.transcript())?;
            fs::copy(self.world.log_path(), log("provider"))?;
        }
        outcome
    }

    fn apply<P>(&mut self, revision: Revision, point: Option<&Point>, permit: P) -> Result<Outcome> {
        let (testbed, name, world) = (
            self.environment.testbed,
            self.name.clone(),
            World(self.world.0.clone()),
        );
        let mut user = User::new(testbed, &name, &world, revision)?;
        self.start_replica("a")?;
        self.wait("the first plan", |_| {
            Ok(matches!(user.task(), Task::Approve { .. }))
        })?;
        drop(permit);
        // The requests that report the plan must not count as part of the apply.
        sleep(QUIET);
        let hits = self.proxy.arm(point);
        let is_injected = self.converge(&mut user, point.map(|point| (point, hits)))?;
        let requests = self.proxy.requests();

        let deadline = Instant::now() + RELEASE_TIMEOUT;
        while self.lock()?.is_some() && Instant::now() < deadline {
            sleep(Duration::from_secs(1));
        }
        let lock_holder = self.lock()?.map(|(holder, _)| holder);
        self.replica = None;
        let evidence = Evidence {
            log: world.log()?,
            approvals: user.approvals,
            reports: user.reports,
            in_provider: world.pots()?,
            in_state: testbed.pots_in_state(&name, &name)?,
            desired: user.revision.names(),
            writes: self.proxy.writes(),
            lock_holder,
        };
        if revision != Revision::Initial {
            let violations = check::violations(&evidence);
            ensure!(violations.is_empty(), "{}", violations.join("; "));
        }
        Ok(Outcome {
            is_injected,
            has_uncertain_changes: !evidence.reports.is_empty(),
            approvals: evidence.approvals.len(),
            requests,
        })
    }

    /// Lets the user work until the Workspace remains Ready. Returns whether the fault was injected.
    fn converge(&mut self, user: &mut User<'_>, pending: Option<(&Point, Receiver<Hit>)>) -> Result<bool> {
        let (mut is_injected, mut start, mut last_busy) = (false, Instant::now(), Instant::now());
        while last_busy.elapsed() < QUIET || !matches!(user.task(), Task::Done) {
            self.check_replica()?;
            let task = user.task();
            if let Task::Wait(reason) = &task {
                ensure!(
                    start.elapsed() < TIMEOUT,
                    "stuck: the Workspace is not Ready ({reason})"
                );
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
        Ok(is_injected)
    }

    /// Does the part of a fault that the proxy cannot do.
    fn inject(&mut self, point: &Point, hit: Hit, user: &mut User<'_>) -> Result<()> {
        match point.fault {
            Fault::Kill => {
                self.replica = None;
                drop(hit);
                self.start_successor(point, user)?;
            }
            Fault::Pause | Fault::PauseAfterWrite => {
                let mut paused = self.replica.take().context("no replica is running")?;
                paused.signal(Signal::STOP)?;
                let (start, lock) = (Instant::now(), self.lock()?);
                self.start_successor(point, user)?;
                sleep(MIN_PAUSE.saturating_sub(start.elapsed()));
                if let Some((_, fence)) = lock {
                    self.wait("a takeover of the stuck lock", |trial| {
                        Ok(trial.is_claimed_after(fence))
                    })?;
                }
                if point.resumes_late() {
                    self.converge(user, None)?;
                }
                drop(hit);
                paused.signal(Signal::CONT)?;
                sleep(OVERLAP);
                // The user inspects the provider's objects only after the old replica's calls have ended.
                paused.check_running()?;
                paused.terminate()?;
                paused.wait_for_exit()?;
            }
            Fault::StaleWatch => {
                // The gate is evaluated again under the lock, and must not rely on the watch for that.
                if !hit.follows_lock {
                    user.revoke()?;
                }
                drop(hit);
                sleep(WATCH_DELAY);
            }
            Fault::LostResponse | Fault::Conflict | Fault::TooManyRequests | Fault::ServerError => {}
        }
        Ok(())
    }

    fn start_successor(&mut self, point: &Point, user: &mut User<'_>) -> Result<()> {
        if point.edits_spec {
            user.add_resource()?;
        }
        sleep(SUCCESSOR_DELAY);
        self.start_replica("b")
    }

    fn start_replica(&mut self, suffix: &str) -> Result<()> {
        let id = format!("{}{suffix}", self.name);
        self.replica = Some(
            self.environment
                .launcher
                .start(id, &self.name, self.proxy.address)?,
        );
        Ok(())
    }

    fn check_replica(&mut self) -> Result<()> {
        self.replica.iter_mut().try_for_each(Replica::check_running)
    }

    fn wait(&mut self, what: &str, is_done: impl Fn(&Self) -> Result<bool>) -> Result<()> {
        let start = Instant::now();
        while !is_done(self)? {
            self.check_replica()?;
            ensure!(start.elapsed() < TIMEOUT, "timed out waiting for {what}");
            sleep(POLL);
        }
        Ok(())
    }

    /// The holder of the state lock and its fencing number.
    fn lock(&self) -> Result<Option<(String, u64)>> {
        let lease = self.environment.testbed.api.get(&format!(
            "/apis/coordination.k8s.io/v1/namespaces/{}/leases/lock-{}",
            self.name,
            self.state_secret()
        ))?;
        let holder = lease["spec"]["holderIdentity"].as_str().map(str::to_owned);
        Ok(holder.zip(lease["spec"]["leaseTransitions"].as_u64()))
    }

    fn is_claimed_after(&self, fence: u64) -> bool {
        let (writes, secret) = (self.proxy.writes(), self.state_secret());
        writes
            .iter()
            .any(|write| write.secret == secret && write.fence > fence)
    }

    fn secrets(&self) -> String {
        format!("/api/v1/namespaces/{}/secrets", self.name)
    }

    fn state_secret(&self) -> String {
        format!("tfstate-default-{}", self.name)
    }
}
