//! Plays events in a namespace with two replicas of its own operator, and records the results.

mod request;
mod settle;

use std::collections::{BTreeSet, VecDeque};
use std::fs;
use std::net::SocketAddr;

use anyhow::Result;
use ashlar_testkit::job_runner::JobRunner;
use ashlar_testkit::process;
use ashlar_testkit::testbed::kiln::World;
use ashlar_testkit::testbed::{Api, Replica};
use base64::{Engine as _, prelude::BASE64_STANDARD};
use serde_json::json;

use super::event::{Event, Line, Stack};
use super::judge::{self, APPLY_ACCOUNT, Call, Step};
use super::situation::Situation;
use super::weights::Weights;
use crate::stories::api::{ASHLAR, CORE};
use crate::stories::driver::{self, Stage as _};
use crate::stories::environment::Environment;
use crate::stories::family::Family;
use crate::stories::outcome::Played;
use crate::stories::team::User;
use crate::stories::verdict::Verdict;

const KEY_SECRET: &str = "state-keys";
/// The Secrets with the write key, and with a setting that every apply inherits.
const WRITE_SECRET: &str = "write-key";
const INHERITED_SECRET: &str = "inherited";

pub(super) struct Stage<'a> {
    name: String,
    now: Situation,
    steps: Vec<Step>,
    environment: &'a Environment<'a>,
    api: &'a Api,
    /// The oldest replica is first.
    replicas: VecDeque<Replica>,
    started_replicas: usize,
    jobs: JobRunner,
    world: World,
    /// The number of lines of the provider's log that have been read.
    log_lines: usize,
    /// The failures that have been seen, and those of them that belong to the current step.
    known_failures: BTreeSet<String>,
    new_failures: Vec<String>,
}

impl<'a> Stage<'a> {
    pub(super) fn new(environment: &'a Environment<'a>) -> Result<Self> {
        let name = environment.namespace_name("p");
        let testbed = environment.testbed;
        testbed.create_namespace(&name)?;
        let mut stage = Self {
            now: Situation::default(),
            steps: Vec::new(),
            environment,
            api: &testbed.api,
            replicas: VecDeque::new(),
            started_replicas: 0,
            jobs: testbed.run_jobs(&name)?,
            world: World::create(environment.worlds.join(&name))?,
            log_lines: 0,
            known_failures: BTreeSet::new(),
            new_failures: Vec::new(),
            name,
        };

        stage.onboard()?;
        environment
            .launcher
            .create_namespace(&stage.operator_namespace())?;
        stage.start_replica()?;
        stage.start_replica()?;
        stage.wait_until_authors_are_recorded()?;
        stage.record(Line::implicit("begin", Event::Begin), 0)?;
        Ok(stage)
    }

    /// Sets up the namespace as the production guide does. Each member of the team can edit and approve.
    fn onboard(&self) -> Result<()> {
        let testbed = self.environment.testbed;
        let mut onboard = testbed.plugin_command(&self.name);
        onboard.args([
            "onboard",
            &self.name,
            "--secret",
            KEY_SECRET,
            "--secret",
            INHERITED_SECRET,
        ]);
        onboard.args(["--apply-account", APPLY_ACCOUNT, "--apply-secret", WRITE_SECRET]);
        for user in User::TEAM {
            let subject = format!("user:{}", user.username());
            onboard.args(["--editor", &subject, "--approver", &subject]);
        }
        let manifest = self.world.path().join("onboard.yaml");
        fs::write(&manifest, process::output(&mut onboard)?)?;
        process::output(
            testbed
                .cluster
                .kubectl()
                .args(["create", "--validate=false", "--filename"])
                .arg(manifest),
        )?;

        for (name, value) in [
            (WRITE_SECRET, self.now.write_key()),
            (INHERITED_SECRET, "version-0".to_owned()),
        ] {
            let secret = json!({"metadata": {"name": name}, "stringData": {"value": value}});
            self.api.post(&self.core("secrets"), &secret)?;
        }
        let key = json!({"metadata": {"name": KEY_SECRET}, "stringData": {"first": BASE64_STANDARD.encode([7; 32])}});
        self.api.post(&self.core("secrets"), &key)
    }

    fn start_replica(&mut self) -> Result<()> {
        self.started_replicas += 1;
        let id = format!("{}-{}", self.name, self.started_replicas);
        let api_server = self
            .environment
            .testbed
            .cluster
            .url()
            .trim_start_matches("https://")
            .parse()?;
        let metrics = SocketAddr::from(([127, 0, 0, 1], 0));
        let launcher = &self.environment.launcher;
        let replica =
            launcher.start_apart(id, &self.name, &self.operator_namespace(), api_server, metrics)?;
        self.replicas.push_back(replica);
        Ok(())
    }

    /// Waits until the operator has settled, and records the step.
    fn record(&mut self, line: Line, stopped_jobs: usize) -> Result<()> {
        self.settle()?;
        let log = self.world.log_from(self.log_lines)?;
        self.log_lines += log.len();
        let started = log.into_iter().filter(|entry| entry.event == "start");
        let calls = Vec::from_iter(started.map(|entry| Call {
            stack: Stack::ALL.into_iter().find(|stack| stack.name() == entry.key),
            is_change: entry.is_change(),
            account: entry.account,
            key: entry.access_key,
        }));
        let writes = Vec::from_iter(
            calls
                .iter()
                .filter(|call| call.is_change)
                .filter_map(|call| call.stack),
        );

        self.steps.push(Step {
            line,
            now: self.now.clone(),
            writes: writes.clone(),
            calls,
            failures: std::mem::take(&mut self.new_failures),
            stopped_jobs,
            leftovers: None,
        });
        self.now.note_applied(&writes);
        Ok(())
    }

    /// Lets further users approve each pending plan, until it is applied.
    fn approve_all(&mut self) -> Result<()> {
        for stack in Stack::ALL {
            for user in ["dave", "carol"] {
                self.play_text(&format!("approve {} --as {user}", stack.name()))?;
            }
        }
        Ok(())
    }

    fn operator_namespace(&self) -> String {
        format!("{}-system", self.name)
    }

    /// The path of a collection in the core API group.
    fn core(&self, resource: &str) -> String {
        format!("{CORE}/namespaces/{}/{resource}", self.name)
    }

    /// The path of a collection in Ashlar's API group.
    fn collection(&self, resource: &str) -> String {
        format!("{ASHLAR}/namespaces/{}/{resource}", self.name)
    }

    fn workspace(&self, stack: Stack) -> String {
        format!("{}/{}", self.collection("workspaces"), stack.name())
    }
}

impl driver::Stage for Stage<'_> {
    const FAMILY: Family = Family::Production;
    type Event = Event;
    type Weights = Weights;

    fn namespace(&self) -> &str {
        &self.name
    }

    fn situation(&self) -> (&Situation, &Event) {
        (&self.now, &self.steps[self.steps.len() - 1].line.event)
    }

    fn play(&mut self, line: &Line) -> Result<bool> {
        let Some(next) = self.now.after(line) else {
            return Ok(false);
        };
        let before = std::mem::replace(&mut self.now, next);
        self.request(line, &before)?;
        let stopped_jobs = self.disrupt(&line.event);
        self.record(line.clone(), stopped_jobs)?;
        Ok(true)
    }

    /// A failed run is not retried in time.
    fn is_stuck(&self) -> bool {
        !self.known_failures.is_empty()
    }

    /// An idle Job would end by itself, but only after two minutes. So the story kills it, and expects a new replica to
    /// clean up.
    fn repair(&mut self) -> Result<()> {
        if self.is_stuck() {
            return Ok(());
        }
        self.play_text("release")?;
        self.play_text("check")?;
        self.approve_all()?;
        self.play_text("kill")?;
        self.play_text("restart")?;

        let leftovers = self.wait_for_clean_up()?;
        if let Some(last) = self.steps.last_mut() {
            last.leftovers = Some(leftovers);
        }
        Ok(())
    }

    fn steps(&self) -> Vec<Played> {
        let describe = |step: &Step| {
            let workspaces = step.now.workspaces.iter();
            let reasons =
                workspaces.map(|(stack, workspace)| format!("{} is {}", stack.name(), workspace.reason));
            let writes = step.writes.iter().map(|stack| format!("write {}", stack.name()));
            Played {
                text: step.line.text.clone(),
                results: writes.chain(reasons).chain(step.failures.clone()).collect(),
            }
        };
        self.steps.iter().map(describe).collect()
    }

    fn judge(&self) -> Vec<Verdict> {
        judge::judge(&self.steps)
    }
}
