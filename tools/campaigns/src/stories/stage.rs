//! Plays events in a namespace with its own operator, repository and provider accounts, and records what follows.
//!
//! An event arrives only when the operator is *settled*: idle, stopped, or waiting for a paused call. The order of events
//! and provider calls is therefore exact, and a story has the same course each time.

mod edit;
mod inspect;
mod manifest;
mod operator;
mod replica;
mod request;
mod team;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Instant;

use anyhow::Result;
use serde_json::{Value, json};

use super::audience::{self, Audience};
use super::event::{Account, Event, Line};
use super::history::{History, ReplicaContent, State, Step, Subject, View};
use super::setup::{Policy, Setup};
use super::team::User;
use super::traffic::Traffic;
use ashlar_testkit::testbed::kiln::World;
use ashlar_testkit::testbed::{Api, GitServer, Launcher, Replica, Repository, Testbed};
pub(super) use manifest::object;
use replica::Bucket;
pub(super) use request::DECISION_INTERVAL;
pub(super) use team::connect_users;

pub(super) const POLICIES: &str = "/apis/ashlar.dev/v1alpha1/planpolicies";

/// What all stories share.
pub(super) struct Environment<'a> {
    pub(super) testbed: &'a Testbed,
    pub(super) launcher: Launcher<'a>,
    pub(super) git: GitServer,
    pub(super) users: BTreeMap<User, Api>,
    /// Contains the provider's directories.
    pub(super) worlds: PathBuf,
    pub(super) stages: AtomicUsize,
}

/// What a user knows when choosing the next event.
#[derive(Clone)]
pub(super) struct Situation {
    pub(super) setup: Setup,
    pub(super) view: View,
    pub(super) state: State,
    pub(super) has_uncertain_change: bool,
    /// The paused call is a creation.
    pub(super) is_creating: bool,
    /// An Operation has not ended.
    pub(super) has_operation: bool,
    /// A CLI has left a lock behind.
    pub(super) is_locked: bool,
}

pub(super) struct Stage<'a> {
    /// The name of the Workspace, its namespace and its PlanPolicy.
    pub(super) name: String,
    pub(super) now: Situation,
    pub(super) history: History,
    environment: &'a Environment<'a>,
    api: &'a Api,
    /// The user of the current line.
    user: User,
    audience: Audience,
    operator: Option<Replica>,
    traffic: Traffic,
    api_relay: SocketAddr,
    git_url: String,
    repository: Repository,
    bucket: Bucket,
    main: World,
    other: World,
    has_policy: bool,
    /// The Workspace's status after the last step.
    status: Value,
    /// Number of lines of the provider's log that the history covers.
    log_lines: usize,
    /// The name of the state edit that has not ended.
    edit: Option<String>,
    /// The pending plans since the last apply, as their status described them.
    plans: Vec<Value>,
    last_decision: Option<Instant>,
}

impl<'a> Stage<'a> {
    /// Creates the Workspace, and waits for its first apply.
    pub(super) fn new(environment: &'a Environment<'a>) -> Result<Self> {
        let name = format!("s{}", environment.stages.fetch_add(1, Ordering::Relaxed));
        environment.launcher.create_namespace(&name)?;
        let mut traffic = Traffic::default();
        let api_server = environment.testbed.cluster.url();
        let main = World::create(environment.worlds.join(&name).join("main"))?;
        let mut stage = Self {
            now: Situation::new(),
            history: History::default(),
            environment,
            api: &environment.testbed.api,
            user: User::Admin,
            audience: Audience::new(&environment.testbed.api, &name)?,
            operator: None,
            api_relay: traffic.relay(api_server.trim_start_matches("https://").parse()?)?,
            git_url: format!(
                "http://{}/git/{name}.git",
                traffic.relay(environment.git.address)?
            ),
            bucket: Bucket::start(&mut traffic)?,
            traffic,
            repository: environment.git.create_repository(&name)?,
            other: main.create_sibling(main.0.with_file_name("other"))?,
            main,
            has_policy: false,
            status: Value::Null,
            log_lines: 0,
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
        stage.record(Line::create(), Subject::None)?;
        Ok(stage)
    }

    /// Returns whether the event took effect. One that does not apply, such as `approve` without a plan, is skipped.
    pub(super) fn play(&mut self, line: &Line) -> Result<bool> {
        self.user = line.user;
        let next = self.now.setup.after(line);
        let (transfers, is_watched) = (
            self.traffic.transfers(),
            is_watched(&line.event, &self.now.setup, &next),
        );
        let subject = match self.request(&line.event)? {
            Some(subject) => subject,
            None if next == self.now.setup || line.event == Event::Cancel => return Ok(false),
            None => Subject::None,
        };
        self.change_setup(next, &line.event)?;
        if is_watched {
            self.wait_for_traffic(transfers);
        }
        self.record(line.clone(), subject)?;
        Ok(true)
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
            Event::Kill => self.kill_operator()?,
            _ => {}
        }
        if next.injection != old.injection {
            self.main
                .set_faults(&manifest::injected_faults(&next.injection))?;
            if next.injection.pause.is_none() && self.now.view.is_paused {
                self.now.view.is_paused = false;
                self.wait_for_release();
            }
        }
        if *event == Event::Stop {
            self.operator.take().map(Replica::wait_for_exit).transpose()?;
        }
        Ok(())
    }

    fn record(&mut self, line: Line, subject: Subject) -> Result<()> {
        self.settle()?;
        let calls = self.take_calls()?;
        self.inspect(&calls)?;
        let mut published = self.audience.take(self.api)?;
        // Only a run can put the text of a Secret into a metric.
        if self.operator.is_some() && !calls.is_empty() {
            published.push(audience::scrape_metrics(self.api_relay)?);
        }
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
        let object = manifest::object("PlanPolicy", &self.name, &manifest::policy(policy, &self.name));
        match std::mem::replace(&mut self.has_policy, true) {
            true => self.api.patch(&format!("{POLICIES}/{}", self.name), &object),
            false => self.api.post(POLICIES, &object),
        }
    }

    fn spec(&self, setup: &Setup) -> Value {
        let account = &self.world(setup.credentials.account).0;
        let mut spec = manifest::spec(&setup.spec, &self.git_url, account, &self.main.0);
        spec["state"] = json!({"replica": setup.spec.has_replica.then(|| self.bucket.settings())});
        spec
    }

    /// The Secrets and ConfigMaps that the spec can refer to, each with the path of its collection.
    fn inputs(&self, setup: &Setup) -> [(String, Value); 4] {
        let account = &self.world(setup.credentials.account).0;
        manifest::inputs(account, setup.credentials.rotations)
            .map(|(resource, object)| (format!("/api/v1/namespaces/{}/{resource}", self.name), object))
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
        format!("/apis/ashlar.dev/v1alpha1/namespaces/{}/{resource}", self.name)
    }

    fn workspace(&self) -> String {
        format!("{}/{}", self.collection("workspaces"), self.name)
    }

    fn secrets(&self) -> String {
        format!("/api/v1/namespaces/{}/secrets", self.name)
    }

    fn leases(&self) -> String {
        format!("/apis/coordination.k8s.io/v1/namespaces/{}/leases", self.name)
    }

    fn lock(&self) -> String {
        format!("{}/lock-tfstate-default-{}", self.leases(), self.name)
    }

    fn list(&self, collection: &str) -> Result<Vec<Value>> {
        Ok(serde_json::from_value(self.api.get(collection)?["items"].take())?)
    }
}

/// Whether the event writes an object that the operator watches.
fn is_watched(event: &Event, old: &Setup, next: &Setup) -> bool {
    use Event::{
        Approve, ApproveInSpec, DeleteOperations, ForceUnlock, Reconcile, Reject, RejectPrevious, Wait,
        WaitReplica,
    };
    (&old.spec, old.policy, old.credentials) != (&next.spec, next.policy, next.credentials)
        || event.is_edit_operation()
        || [
            Reconcile,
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

impl Situation {
    pub(super) fn new() -> Self {
        Self {
            setup: Setup::new(),
            view: View::default(),
            state: State::new(),
            has_uncertain_change: false,
            is_creating: false,
            has_operation: false,
            is_locked: false,
        }
    }

    /// Whether the Workspace has a replica that contains another writer's state.
    pub(super) fn has_conflict(&self) -> bool {
        self.setup.spec.has_replica && self.view.replica.content == ReplicaContent::Foreign
    }
}
