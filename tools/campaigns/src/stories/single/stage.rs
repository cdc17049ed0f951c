//! Plays events in a namespace with its own operator, repository and provider accounts, and records the results.
//!
//! An event arrives only when the operator is *settled*: idle, stopped, or waiting for a paused call. The order of events
//! and provider calls is therefore exact, and a story is reproducible.

mod check;
mod edit;
mod inspect;
mod manifest;
mod operator;
mod replica;
mod request;

use std::time::Instant;

use anyhow::Result;
use ashlar_testkit::testbed::kiln::World;
use ashlar_testkit::testbed::{Api, Repository};
use serde_json::{Value, json};

use super::event::{Account, Event, Line};
use super::history::{History, Step, Subject};
use super::setup::{Policy, Setup};
use super::situation::Situation;
use super::weights::Weights;
use super::{judge, repair};
use crate::stories::api::{ASHLAR, CORE, POLICIES, object};
use crate::stories::audience::RESOURCES;
use crate::stories::driver;
use crate::stories::environment::Environment;
use crate::stories::family::Family;
use crate::stories::operator::Operator;
use crate::stories::outcome::Played;
use crate::stories::team::User;
use crate::stories::verdict::Verdict;
use check::Checks;
use replica::Bucket;

pub(super) struct Stage<'a> {
    /// The name of the Workspace, its namespace and its PlanPolicy.
    pub(super) name: String,
    pub(super) now: Situation,
    pub(super) history: History,
    environment: &'a Environment<'a>,
    api: &'a Api,
    /// The user of the current line.
    user: User,
    operator: Operator,
    git_url: String,
    repository: Repository,
    bucket: Bucket,
    checks: Checks,
    main: World,
    other: World,
    has_policy: bool,
    /// The Workspace's status after the last step.
    status: Value,
    /// Number of lines of the provider's log that the history covers.
    log_lines: usize,
    /// The configuration that the last plan in those lines evaluated.
    configuration: String,
    /// The name of the state edit that has not ended.
    edit: Option<String>,
    /// The pending plans since the last apply, as their status described them.
    plans: Vec<Value>,
    last_decision: Option<Instant>,
}

impl<'a> Stage<'a> {
    /// Creates the Workspace, and waits for its first apply.
    pub(super) fn new(environment: &'a Environment<'a>) -> Result<Self> {
        let name = environment.namespace_name("s");
        environment.launcher.create_namespace(&name)?;
        let mut operator = Operator::new(environment.testbed, &name, &RESOURCES)?;
        let main = World::create(environment.worlds.join(&name).join("main"))?;
        let mut stage = Self {
            now: Situation::new(),
            history: History::default(),
            environment,
            api: &environment.testbed.api,
            user: User::Admin,
            git_url: format!(
                "http://{}/git/{name}.git",
                operator.traffic.relay(environment.git.address)?
            ),
            bucket: Bucket::start(&mut operator.traffic)?,
            checks: Checks::create(environment, &name)?,
            operator,
            repository: environment.git.create_repository(&name)?,
            other: main.create_sibling(main.path().with_file_name("other"))?,
            main,
            has_policy: false,
            status: Value::Null,
            log_lines: 0,
            configuration: String::new(),
            edit: None,
            plans: Vec::new(),
            last_decision: None,
            name,
        };
        let setup = Setup::new();
        stage.repository.commit(&setup.head.files())?;
        for (collection, object) in stage.inputs(&setup) {
            stage.api.post(&collection, &object)?;
        }
        let spec = stage.spec(&setup);
        stage.api.create_workspace(&stage.name, &stage.name, &spec)?;
        stage.start_operator()?;
        stage.record(Line::implicit("create", Event::Create), Subject::None)?;
        Ok(stage)
    }

    fn change_setup(&mut self, next: Setup, event: &Event) -> Result<()> {
        let old = std::mem::replace(&mut self.now.setup, next.clone());
        if next.head != old.head {
            self.repository.commit(&next.head.files())?;
        }
        if next.spec != old.spec {
            let annotations = json!({"ashlar.dev/author": next.author.map(User::username)});
            self.patch_workspace(
                &json!({"metadata": {"annotations": annotations}, "spec": self.spec(&next)}),
            )?;
        }
        if next.policy != old.policy {
            self.set_policy(next.policy)?;
        }
        for ((collection, object), (_, before)) in self.inputs(&next).into_iter().zip(self.inputs(&old)) {
            if object != before {
                let name = object["metadata"]["name"].as_str().unwrap_or_default();
                self.api.patch(&format!("{collection}/{name}"), &object)?;
            }
        }
        if next.is_git_down != old.is_git_down {
            self.repository.set_outage(next.is_git_down)?;
        }
        if next.bucket != old.bucket {
            self.bucket.configure(next.bucket);
        }
        match event {
            Event::Start => self.start_operator().and_then(|()| self.wait_for_takeover())?,
            Event::Stop => self.begin_shutdown()?,
            Event::Kill => self.operator.kill(self.environment.testbed, &self.name)?,
            _ => {}
        }
        if next.injection != old.injection {
            self.main.faults(&manifest::injected_faults(&next.injection))?;
            if next.injection.pause.is_none() && self.now.view.is_paused {
                self.now.view.is_paused = false;
                self.wait_for_release();
            }
        }
        if *event == Event::Stop {
            self.operator.wait_for_exit()?;
        }
        Ok(())
    }

    fn record(&mut self, line: Line, subject: Subject) -> Result<()> {
        self.settle()?;
        let calls = self.take_calls()?;
        self.inspect(&calls)?;
        let mut published = self.operator.take_published(self.api, !calls.is_empty())?;
        self.now.view.passes = self.checks.take_passes(&mut published)?;
        let view = self.now.view.clone();
        self.now.view.has_awaited_dead_lock = false;
        self.history.steps.push(Step {
            line,
            subject,
            calls,
            view,
            published,
        });
        Ok(())
    }

    fn set_policy(&mut self, policy: Policy) -> Result<()> {
        self.checks.configure(self.environment, policy)?;
        let object = object("PlanPolicy", &self.name, &manifest::policy(policy, &self.name));
        match std::mem::replace(&mut self.has_policy, true) {
            true => self.api.patch(&format!("{POLICIES}/{}", self.name), &object),
            false => self.api.post(POLICIES, &object),
        }
    }

    fn spec(&self, setup: &Setup) -> Value {
        let account = self.world(setup.credentials.account).path();
        let mut spec = manifest::spec(&setup.spec, &self.git_url, account, self.main.path());
        spec["state"] = json!({"replica": setup.spec.has_replica.then(|| self.bucket.settings())});
        spec
    }

    /// The Secrets and ConfigMaps that the spec can refer to, each with the path of its collection.
    fn inputs(&self, setup: &Setup) -> [(String, Value); 4] {
        let account = self.world(setup.credentials.account).path();
        manifest::inputs(account, setup.credentials.rotations)
            .map(|(resource, object)| (format!("{CORE}/namespaces/{}/{resource}", self.name), object))
    }

    fn world(&self, account: Account) -> &World {
        match account {
            Account::Main => &self.main,
            Account::Other => &self.other,
        }
    }

    fn user_api(&self) -> &Api {
        &self.environment.users[&self.user]
    }

    fn patch_workspace(&self, patch: &Value) -> Result<()> {
        self.user_api().patch_workspace(&self.name, &self.name, patch)
    }

    /// The path of a collection in Ashlar's API group.
    fn collection(&self, resource: &str) -> String {
        format!("{ASHLAR}/namespaces/{}/{resource}", self.name)
    }

    fn workspace(&self) -> String {
        format!("{}/{}", self.collection("workspaces"), self.name)
    }

    fn secrets(&self) -> String {
        format!("{CORE}/namespaces/{}/secrets", self.name)
    }

    fn leases(&self) -> String {
        format!("/apis/coordination.k8s.io/v1/namespaces/{}/leases", self.name)
    }

    fn lock(&self) -> String {
        format!("{}/lock-tfstate-default-{}", self.leases(), self.name)
    }
}

impl driver::Stage for Stage<'_> {
    const FAMILY: Family = Family::Single;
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
        self.user = line.user;
        let next = self.now.setup.after(line);
        let (transfers, is_watched) = (
            self.operator.traffic.transfers(),
            is_watched(&line.event, &self.now.setup, &next),
        );
        let subject = match self.request(&line.event)? {
            Some(subject) => subject,
            None if next == self.now.setup || line.event == Event::Cancel => return Ok(false),
            None => Subject::None,
        };
        self.change_setup(next, &line.event)?;
        if is_watched {
            self.operator.wait_for_transfer(transfers);
        }
        self.record(line.clone(), subject)?;
        Ok(true)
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

/// Whether the event writes an object that the operator watches.
fn is_watched(event: &Event, old: &Setup, next: &Setup) -> bool {
    use Event::{
        Approve, ApproveInSpec, DeleteOperations, ForceUnlock, Poll, Reconcile, Reject, RejectPrevious, Wait,
        WaitReplica,
    };
    (&old.spec, old.policy, old.credentials) != (&next.spec, next.policy, next.credentials)
        || event.is_edit_operation()
        || [
            Reconcile,
            Poll,
            Wait,
            WaitReplica,
            Approve,
            ApproveInSpec,
            Reject,
            RejectPrevious,
            ForceUnlock,
            DeleteOperations,
        ]
        .contains(event)
}

impl Drop for Stage<'_> {
    fn drop(&mut self) {
        // Every other operator watches the policy.
        if self.has_policy {
            let _ = self.api.delete(&format!("{POLICIES}/{}", self.name));
        }
    }
}
