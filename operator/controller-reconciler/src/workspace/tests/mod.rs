//! Tests of the whole reconciler, with an in-memory API server and a fake executor.

mod applied;
mod approval;
mod branches;
mod cancellation;
mod checker;
mod checks;
mod cluster;
mod deletion;
mod executor;
mod gitops;
mod history;
mod holds;
mod minimal_refresh;
mod operations;
mod ordering;
mod ownership;
mod policy;
mod previews;
mod problems;
mod queued_applies;
mod reporting;
mod reviews;
mod sources;
mod warnings;

use std::{cell::RefCell, sync::Arc};

use ashlar_api::{
    Basis, MaskedAttributes, PlanKind, PlanStatus, PlanSummary, PullRequest, Reason, RequiredChecks,
    Standing, WorkspaceStatus,
};
use ashlar_controller_model::{
    changes::change_set::parse,
    gate::rules_mac,
    previews::pull_request,
    reporting::time::status_time,
    run::{
        request::{Cause, RunAction, RunKind},
        result::{HeldLock, Outcome, PlanContents, RunError},
    },
};
use ashlar_store::kube::OperatorKey;
use ashlar_testkit::fake_api::ApiServer;
use jiff::Timestamp;
use kube::Client;
use serde_json::{Value, json};

use self::{checker::FakeChecker, cluster::BINDING};
use super::{
    context::{Context, Options},
    reconcile,
};
use crate::workspace::tests::executor::{FakeExecutor, FakeRun};

const WORKSPACE: &str = "workspaces/app";
const SECRET: &str = "secrets/db";
const STATE: &str = "secrets/tfstate-default-app";
const DIGEST: &str = "sha256:aa";
const OTHER: &str = "sha256:bb";

pub(super) fn plan(digest: &str, standing: Standing) -> PlanStatus {
    PlanStatus {
        operation: None,
        drift: None,
        recurring: None,
        digest: digest.to_owned(),
        kind: PlanKind::Apply,
        standing,
        created_at: status_time(Timestamp::UNIX_EPOCH),
        summary: PlanSummary::default(),
        changes: Vec::new(),
        truncated: false,
        warnings: Vec::new(),
        basis: Basis::default(),
        partial: false,
        minimal_refresh: false,
        invokes: Vec::new(),
        replaced: Vec::new(),
        deferred: Vec::new(),
        deferred_again: false,
        attribution: None,
        diff: None,
        rules: None,
        cause: None,
    }
}

/// The metadata of a Plan or a Run of the Workspace, without an owner.
fn ownerless(created: &str) -> Value {
    json!({"metadata": {"creationTimestamp": created, "labels": {ashlar_api::WORKSPACE_LABEL: "uid"}}})
}

#[track_caller]
fn assert_contains(text: String, part: &str) {
    assert!(text.contains(part), "{part:?} is not in {text:?}");
}

/// The Workspace `team/app`, which takes an environment variable from the Secret `db`.
struct Fixture {
    api: ApiServer,
    executor: Arc<FakeExecutor>,
    checker: Arc<FakeChecker>,
    context: Context,
    /// The attributes that the next plan hides from its checks.
    masked: RefCell<Option<MaskedAttributes>>,
    /// The state that an interrupted apply has left, which no plan in the status describes.
    interrupted: RefCell<Option<Basis>>,
}

impl Fixture {
    /// Reconciles a new Workspace until its first run has started.
    async fn new() -> Self {
        let api = cluster::start();
        api.put(SECRET, json!({"stringData": {"password": "hunter22"}}));
        let env = json!([{"name": "DB", "valueFrom": {"secretKeyRef": {"name": "db", "key": "password"}}}]);
        let spec = json!({"source": {"inline": {"files": {"main.tf": ""}}}, "env": env});
        let metadata = json!({"name": "app", "namespace": "team", "uid": "uid", "generation": 1});
        api.put(WORKSPACE, json!({"metadata": metadata, "spec": spec}));
        let fixture = Self::start_operator(api);
        fixture.reconcile().await;
        fixture
    }

    fn start_operator(api: ApiServer) -> Self {
        let executor = Arc::new(FakeExecutor::default());
        let checker = Arc::new(FakeChecker::default());
        let context = Context::new(
            Client::new(api.clone(), "team"),
            Client::new(api.clone(), "team"),
            OperatorKey::new([1; 32]),
            executor.clone(),
            Options {
                admission_policy: "identity".to_owned(),
                checker: Some(checker.clone()),
                ..Options::default()
            },
        );
        Self {
            api,
            executor,
            checker,
            context,
            masked: RefCell::default(),
            interrupted: RefCell::default(),
        }
    }

    /// The first plan is waiting for approval.
    async fn pending() -> Self {
        let fixture = Self::new().await;
        fixture.finish_plan(DIGEST, Standing::Pending).await;
        fixture
    }

    /// The apply of the first plan is queued.
    async fn approved() -> Self {
        let fixture = Self::pending().await;
        fixture.approve(DIGEST).await;
        assert_eq!(fixture.run_kind(), Some(RunKind::Apply(PlanKind::Apply)));
        fixture
    }

    /// The first plan has created one resource.
    async fn applied() -> Self {
        let fixture = Self::approved().await;
        fixture.finish_apply(1).await;
        assert_eq!(fixture.ready(), "True/Applied");
        fixture
    }

    /// Reconciles until nothing changes, as the watches would.
    async fn reconcile(&self) {
        let progress = || (self.api.writes(), self.executor.run().map(|run| run.state));
        for _ in 0..10 {
            let before = progress();
            Box::pin(reconcile(&self.context, "team", "app")).await.unwrap();
            if self.run_kind() == Some(RunKind::StoreHolds) {
                self.store_holds();
            } else if progress() == before {
                return;
            }
        }
        panic!("the reconciler does not converge");
    }

    fn store_holds(&self) {
        if self.api.get(STATE).is_none() {
            self.api.put(STATE, json!({"metadata": {}}));
        }
        let record = self.run().request.history.record.clone().encode();
        self.api.patch(
            STATE,
            &json!({"metadata": {"annotations": {"ashlar.dev/record": record}}}),
        );
        self.executor.finish(Ok(Outcome::HoldsStored));
    }

    fn edit(&self, spec: Value) {
        self.api.patch(WORKSPACE, &json!({"spec": spec}));
    }

    fn annotate(&self, key: &str) {
        self.api
            .patch(WORKSPACE, &json!({"metadata": {"annotations": {key: "1"}}}));
    }

    fn delete(&self) {
        self.api.patch(
            WORKSPACE,
            &json!({"metadata": {"deletionTimestamp": "2026-01-01T00:00:00Z"}}),
        );
    }

    /// Prefixes the messages of the conditions and the failure, as a release with other wording would have stored them.
    fn reword_status(&self) {
        let mut status = self.status();
        let messages = status
            .conditions
            .iter_mut()
            .map(|condition| &mut condition.message);
        for message in messages.chain(status.last_failure.as_mut().map(|failure| &mut failure.message)) {
            message.insert_str(0, "Reworded: ");
        }
        self.api.patch(WORKSPACE, &json!({"status": status}));
    }

    /// Makes the next plan due, unless it has started. A retry without a backoff starts at the next full second, which
    /// can pass at any point of a test. Changing `nextRunAt` after that would outdate the run.
    fn skip_wait(&self) {
        if self.run_kind().is_none() {
            let due = json!({"status": {"nextRunAt": "2020-01-01T00:00:00Z"}});
            self.api.patch(WORKSPACE, &due);
        }
    }

    /// Removes `status.internal`, which earlier releases and older CRDs lack.
    fn drop_bookkeeping(&self) {
        self.api.patch(WORKSPACE, &json!({"status": {"internal": null}}));
    }

    fn rotate_secret(&self) {
        self.api
            .patch(SECRET, &json!({"stringData": {"password": "rotated"}}));
    }

    async fn approve(&self, digest: &str) {
        self.edit(json!({"approval": {"approvedPlan": digest}}));
        self.reconcile().await;
    }

    /// Reconciles, and completes the plan that a change to the rules requires.
    async fn recheck(&self) {
        self.reconcile().await;
        assert_eq!(
            self.run_kind(),
            Some(RunKind::Plan(PlanKind::Apply, Cause::PolicyChanged))
        );
        self.finish_plan(DIGEST, Standing::Pending).await;
    }

    fn set_policy(&self, spec: Value) {
        self.api
            .put("planpolicies/p", json!({"metadata": {"name": "p"}, "spec": spec}));
    }

    /// Stores an approval of the first plan, with these changes to the object.
    fn review(&self, user: &str, patch: Value) {
        let name = format!("review-{}", self.api.writes());
        let key = format!("planapprovals/{name}");
        let metadata = json!({"name": name, "creationTimestamp": status_time(ashlar_clock::now()), "labels": {ashlar_api::WORKSPACE_LABEL: "uid"}});
        self.api.put(
            &key,
            json!({"metadata": metadata, "spec": {"workspace": "app", "digest": DIGEST, "approver": user}}),
        );
        self.api.patch(&key, &patch);
    }

    fn put_merged_request(&self, previews: &[[&str; 3]], outcome: &str) {
        self.put_request("Merged", previews, Some(outcome));
    }

    /// Stores the PullRequest `infra-7`. Each preview is a digest, a commit and its changes, and the latest is first.
    fn put_request(&self, state: &str, previews: &[[&str; 3]], outcome: Option<&str>) {
        self.put_numbered_request(7, state, previews, outcome);
    }

    fn put_numbered_request(&self, number: i64, state: &str, previews: &[[&str; 3]], outcome: Option<&str>) {
        let name = format!("infra-{number}");
        let plans = Vec::from_iter(previews.iter().map(|[digest, commit, changes]| {
            json!({
                "digest": digest, "summary": "", "destroys": 0, "outputs": 0, "headCommit": commit, "baseCommit": "base",
                "configDigest": "files", "basis": Basis::default(), "changes": parse(changes),
            })
        }));
        let (latest, earlier) = plans.split_first().unwrap();
        let entry = json!({
            "name": "app", "phase": "Planned", "basis": "", "plan": latest, "earlierPlans": earlier,
            "outcome": outcome.map(|phase| json!({"phase": phase, "message": ""})),
        });
        let object = json!({
            "metadata": {"name": name, "namespace": "team", "uid": name, "creationTimestamp": "2024-01-01T00:00:00Z"},
            "spec": {"repository": "infra", "number": number},
            "status": {
                "state": state, "result": "Succeeded", "message": "", "title": "", "url": "", "repositoryURL": "",
                "author": {"id": 1, "name": "alice"}, "targetBranch": "main", "headCommit": latest["headCommit"],
                "workspaces": [entry],
            },
        });
        self.put_signed(serde_json::from_value(object).unwrap());
    }

    /// Moves the latest preview of `infra-7` to the earlier plans, as happens if its Workspace fetches another revision.
    fn reset_preview(&self) {
        let mut object: PullRequest =
            serde_json::from_value(self.api.get("pullrequests/infra-7").unwrap()).unwrap();
        let entry = &mut object.status.as_mut().unwrap().workspaces[0];
        entry.earlier_plans.insert(0, entry.plan.take().unwrap());
        self.put_signed(object);
    }

    fn put_signed(&self, mut object: PullRequest) {
        let name = object.metadata.name.clone().unwrap();
        let keys = self.context.pull_request_keys();
        let mac = pull_request::mac(&object, object.status.as_ref().unwrap(), &keys);
        object.status.as_mut().unwrap().mac = Some(mac);
        self.api.put(&format!("pullrequests/{name}"), json!(object));
    }

    /// The `Ready` condition and its message after a reconcile, which must not start a run.
    async fn held(&self) -> String {
        self.reconcile().await;
        assert_eq!(self.run_kind(), None);
        format!("{}: {}", self.ready(), self.status().conditions[0].message)
    }

    async fn starts_apply(&self) -> bool {
        self.reconcile().await;
        matches!(self.run_kind(), Some(RunKind::Apply(_)))
    }

    /// Gives the run the state lock, and returns whether the reconciler confirms it.
    async fn lock(&self) -> bool {
        self.executor.acquire_lock();
        self.reconcile().await;
        self.run().confirmed
    }

    async fn finish(&self, outcome: Result<Outcome, RunError>) {
        self.executor.finish(outcome);
        self.reconcile().await;
    }

    async fn finish_plan(&self, digest: &str, standing: Standing) {
        let changes = if standing == Standing::Pending {
            "create rule.ssh"
        } else {
            ""
        };
        self.finish_plan_with(digest, standing, changes).await;
    }

    /// `changes` is a list of `ACTION ADDRESS`.
    async fn finish_plan_with(&self, digest: &str, standing: Standing, changes: &str) {
        assert!(self.lock().await);
        let Some(RunKind::Plan(kind, _)) = self.run_kind() else {
            panic!("not a plan")
        };
        let request = self.run().request;
        let rules = match &request.action {
            RunAction::Plan(params) => &params.rules,
            RunAction::PlanOperation(params) => &params.rules,
            _ => panic!("not a plan"),
        };
        let change = json!({"address": "rule.ssh", "type": "rule", "change": {"actions": ["create"], "after": {"port": 22}, "after_unknown": {"id": true}}});
        let (results, names) =
            rules.evaluate_with_checks(&json!({"resource_changes": [change]}), "team", "app");
        let masked = self.masked.borrow().clone();
        let checks = (!names.is_empty()).then_some(RequiredChecks { rules: names, masked });
        let keys = self.context.key.workspace("uid");
        let plan = Box::new(PlanStatus {
            kind,
            rules: (!rules.is_empty()).then(|| rules_mac::sign(digest, rules, results, checks, &keys)),
            basis: self.basis(),
            ..plan(digest, standing)
        });
        self.finish(Ok(Outcome::Planned {
            contents: Some(PlanContents {
                changes: parse(changes),
                is_exhaustive: true,
                is_managing: true,
                ..PlanContents::default()
            }),
            remainder_of: None,
            providers: Vec::new(),
            plan,
            outputs: None,
        }))
        .await;
    }

    async fn finish_apply(&self, resources: usize) {
        assert!(self.lock().await);
        let digest = self.status().plan.unwrap().digest;
        let basis = Basis {
            lineage: "l".to_owned(),
            serial: self.basis().serial + 1,
            begun_plan: Some(digest.clone()),
            ..self.basis()
        };
        self.put_state(STATE, &basis, resources);
        self.finish(Ok(Outcome::Applied {
            digest,
            basis,
            outputs: Vec::new(),
            summary: String::new(),
        }))
        .await;
    }

    /// Stores the state that the running apply has changed in part, and reports that the run was stopped.
    async fn interrupt_apply(&self) {
        let basis = Basis {
            lineage: "l".to_owned(),
            serial: self.basis().serial + 1,
            begun_plan: Some(self.status().plan.unwrap().digest),
            ..self.basis()
        };
        self.put_state(STATE, &basis, 1);
        self.interrupted.replace(Some(basis));
        self.finish(Err(RunError::Cancelled("Stopped.".to_owned()))).await;
    }

    fn basis(&self) -> Basis {
        let planned = self.status().plan.map(|plan| plan.basis).unwrap_or_default();
        let interrupted = self.interrupted.borrow().clone();
        Basis {
            inputs: self.run().request.info.inputs_digest.clone().unwrap(),
            ..interrupted
                .filter(|basis| basis.serial > planned.serial)
                .unwrap_or(planned)
        }
    }

    fn run(&self) -> FakeRun {
        self.executor.run().expect("no run was started")
    }

    fn run_kind(&self) -> Option<RunKind> {
        self.executor.run().map(|run| run.request.info.kind)
    }

    fn status(&self) -> WorkspaceStatus {
        serde_json::from_value(self.api.get(WORKSPACE).unwrap()["status"].take()).unwrap_or_default()
    }

    fn ready(&self) -> String {
        let ready = &self.status().conditions[0];
        format!("{}/{}", ready.status, ready.reason)
    }
}
