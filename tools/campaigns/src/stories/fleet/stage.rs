//! Plays events in a namespace with its own operator, repositories and provider directory, and records the results.
//!
//! The operator's own namespace is a second one, so that the first can be deleted.

mod argo;
mod backup;
mod inspect;
mod request;
mod settle;

use std::collections::BTreeSet;

use anyhow::Result;
use ashlar_testkit::job_runner::JobRunner;
use ashlar_testkit::testbed::kiln::World;
use ashlar_testkit::testbed::{Api, Repository};
use serde_json::{Value, json};

use super::argo::Argo;
use super::event::{ArgoEvent, Event, Line};
use super::history::{Call, History, Objects, Step};
use super::manifest::{self, Inputs, Site};
use super::setup::{Namespace, Setup, stack_of};
use super::situation::Situation;
use super::weights::Weights;
use super::{judge, repair};
use crate::stories::api::{ASHLAR, CORE};
use crate::stories::audience::RESOURCES;
use crate::stories::driver;
use crate::stories::environment::Environment;
use crate::stories::family::Family;
use crate::stories::operator::Operator;
use crate::stories::outcome::Played;
use crate::stories::refresh::Access;
use crate::stories::verdict::Verdict;
use backup::Backup;

pub(super) struct Stage<'a> {
    /// The name of the namespace.
    pub(super) name: String,
    pub(super) now: Situation,
    pub(super) history: History,
    environment: &'a Environment<'a>,
    api: &'a Api,
    site: Site,
    operator: Operator,
    /// Starts with the first stack that runs in Jobs.
    jobs: Option<JobRunner>,
    repositories: Vec<Repository>,
    world: World,
    /// Number of lines of the provider's log that have been read.
    log_lines: usize,
    /// The calls of the current step.
    calls: Vec<Call>,
    accesses: Vec<Access>,
    /// The result of all calls.
    objects: Objects,
    /// The digests that the user has approved.
    approved: BTreeSet<String>,
    backup: Backup,
    argo: Option<Argo>,
}

impl<'a> Stage<'a> {
    pub(super) fn new(environment: &'a Environment<'a>) -> Result<Self> {
        let name = environment.namespace_name("f");
        let testbed = environment.testbed;
        testbed.create_namespace(&name)?;
        let mut operator = Operator::new(testbed, &name, &RESOURCES)?;
        let git = operator.traffic.relay(environment.git.address)?;
        let (mut urls, mut repositories) = (Vec::new(), Vec::new());
        for repository in [format!("{name}-main"), format!("{name}-other")] {
            urls.push(format!("http://{git}/git/{repository}.git"));
            repositories.push(environment.git.create_repository(&repository)?);
        }
        let world = World::create(environment.worlds.join(&name))?;
        let mut stage = Self {
            now: Situation::default(),
            history: History::default(),
            environment,
            api: &testbed.api,
            site: Site {
                namespace: name.clone(),
                urls,
                world: world.path().to_owned(),
            },
            operator,
            jobs: None,
            repositories,
            world,
            log_lines: 0,
            calls: Vec::new(),
            accesses: Vec::new(),
            objects: Objects::new(),
            approved: BTreeSet::new(),
            backup: Backup::default(),
            argo: None,
            name,
        };
        environment
            .launcher
            .create_namespace(&stage.operator_namespace())?;
        stage.change_inputs(&Inputs::new(), &manifest::inputs(&stage.now.setup, &stage.site))?;
        stage.start_operator()?;
        stage.record(Line::implicit("begin", Event::Begin), None)?;
        Ok(stage)
    }

    /// Applies the difference between two setups. Under Argo CD, the Workspaces are only committed.
    fn change_setup(&mut self, next: Setup, event: &Event) -> Result<()> {
        let old = std::mem::replace(&mut self.now.setup, next.clone());
        if next.namespace == Namespace::Deleted {
            return Ok(());
        }
        for (index, repository) in self.repositories.iter_mut().enumerate() {
            let files = manifest::files(&next, index);
            if files != manifest::files(&old, index) {
                let files = files.iter().map(|(path, text)| (path.as_str(), text.clone()));
                repository.commit(&Vec::from_iter(files))?;
            }
        }
        if self.jobs.is_none() && next.stacks.values().any(|stack| stack.options.job) {
            self.jobs = Some(self.environment.testbed.run_jobs(&self.name)?);
        }
        self.change_inputs(
            &manifest::inputs(&old, &self.site),
            &manifest::inputs(&next, &self.site),
        )?;
        match next.argo {
            Some(_) => self.commit_manifests(&old, &next, event),
            None => self.change_workspaces(&old, &next, event),
        }
    }

    fn change_inputs(&self, old: &Inputs, new: &Inputs) -> Result<()> {
        for (key, object) in new {
            let (collection, name) = key;
            match old.get(key) {
                None => self.api.post(collection, object)?,
                // A patch would keep the entries that a rotation removes.
                Some(before) if before != object => {
                    self.api
                        .request("PUT", &format!("{collection}/{name}"), &object.to_string())?;
                }
                Some(_) => {}
            }
        }
        for (collection, name) in old.keys().filter(|key| !new.contains_key(*key)) {
            self.api.delete(&format!("{collection}/{name}"))?;
        }
        Ok(())
    }

    fn change_workspaces(&self, old: &Setup, new: &Setup, event: &Event) -> Result<()> {
        let (old, new) = (manifest::specs(old, &self.site), manifest::specs(new, &self.site));
        for (name, spec) in &new {
            match old.get(name) {
                None => self.api.create_workspace(&self.name, name, spec)?,
                Some(before) if before != spec => self.patch_workspace(name, &json!({"spec": spec}))?,
                Some(_) => {}
            }
        }
        let mut deleted = Vec::from_iter(old.keys().filter(|name| !new.contains_key(*name)));
        if let Event::Delete { stacks } = event {
            deleted.sort_by_key(|name| stacks.iter().position(|stack| stack == stack_of(name)));
        }
        deleted
            .into_iter()
            .try_for_each(|name| self.api.delete(&self.workspace(name)))
    }

    /// Whether the operator must receive a write for the event. Argo CD and the plugin wait for their own writes.
    fn reaches_operator(&self, event: &Event) -> bool {
        match event {
            Event::Commit { .. } | Event::Backup | Event::ConfirmDestroys => false,
            Event::MinimalRefresh if self.now.setup.declared().next().is_none() => false,
            Event::Reconcile { .. }
            | Event::Poll { .. }
            | Event::Retry
            | Event::Approve { .. }
            | Event::Start => true,
            _ => self.argo.is_none(),
        }
    }

    fn record(&mut self, line: Line, error: Option<String>) -> Result<()> {
        self.settle()?;
        let calls = std::mem::take(&mut self.calls);
        let published = self.operator.take_published(self.api, !calls.is_empty())?;
        let outputs = self.outputs()?;
        self.history.steps.push(Step {
            line,
            error,
            calls,
            accesses: std::mem::take(&mut self.accesses),
            now: self.now.clone(),
            published,
            outputs,
        });
        Ok(())
    }

    fn start_operator(&mut self) -> Result<()> {
        let id = format!("{}-{}", self.name, self.history.steps.len());
        let (relay, metrics) = (self.operator.api_relay, self.operator.metrics_address());
        let launcher = &self.environment.launcher;
        let replica = launcher.start_apart(id, &self.name, &self.operator_namespace(), relay, metrics)?;
        self.operator.attach(replica)
    }

    fn operator_namespace(&self) -> String {
        format!("{}-system", self.name)
    }

    fn patch_workspace(&self, name: &str, patch: &Value) -> Result<()> {
        self.api.patch_workspace(&self.name, name, patch)
    }

    /// The path of a collection in Ashlar's API group.
    fn collection(&self, resource: &str) -> String {
        format!("{ASHLAR}/namespaces/{}/{resource}", self.name)
    }

    fn workspace(&self, name: &str) -> String {
        format!("{}/{name}", self.collection("workspaces"))
    }
}

impl driver::Stage for Stage<'_> {
    const FAMILY: Family = Family::Fleet;
    type Event = Event;
    type Weights = Weights;

    fn namespace(&self) -> &str {
        &self.name
    }

    fn situation(&self) -> (&Situation, &Event) {
        (
            &self.now,
            &self.history.steps[self.history.steps.len() - 1].line.event,
        )
    }

    fn play(&mut self, line: &Line) -> Result<bool> {
        let next = self.now.after(&line.event);
        let Some(next) = next.filter(|_| !self.history.is_stuck()) else {
            return Ok(false);
        };
        if self.now.is_delivered()
            || matches!(
                line.event,
                Event::Approve { .. } | Event::Argo(ArgoEvent::Resume { .. })
            )
        {
            self.now.followed.clear();
        }
        let transfers = self.operator.traffic.transfers();
        let error = self.request(&line.event)?;
        if error.is_none() {
            self.change_setup(next, &line.event)?;
            if self.reaches_operator(&line.event) {
                self.operator.wait_for_transfer(transfers);
            }
        }
        self.record(line.clone(), error)?;
        Ok(true)
    }

    fn is_stuck(&self) -> bool {
        self.history.is_stuck()
    }

    fn repair(&mut self) -> Result<()> {
        repair::finish(self)
    }

    fn steps(&self) -> Vec<Played> {
        self.history.steps.iter().map(Step::describe).collect()
    }

    fn minimal_plans(&self) -> usize {
        judge::minimal_plans(&self.history)
    }

    fn judge(&self) -> Vec<Verdict> {
        judge::judge(&self.history)
    }
}

fn secrets(namespace: &str) -> String {
    format!("{CORE}/namespaces/{namespace}/secrets")
}
