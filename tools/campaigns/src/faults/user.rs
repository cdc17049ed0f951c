//! The user of one Workspace, who approves plans and resolves uncertain changes as the troubleshooting page describes.

use std::collections::BTreeSet;

use anyhow::{Context, Result};
use ashlar_testkit::testbed::kiln::World;
use serde_json::{Value, json};

use super::check::{Approval, Report};
use super::namespace::{ASHLAR, CORE, Namespace, pots_in};
use super::spec::{KEY_SECRET, KEYS, MOVE, Spec, pot_name};
use super::write::resource_version;

/// The reasons of the `Ready` condition with which a Workspace waits for its user.
const WAITING: [&str; 3] = ["AwaitingApproval", "DigestRefused", "UncertainChanges"];
/// The administrator of the test control plane.
const USERNAME: &str = "ashlar-admin";
const OPERATION: &str = "move";

/// The user's next action, according to the status.
pub(super) enum Task {
    /// The operator is working. Holds a description of the wait, such as the reason of the `Ready` condition.
    Wait(String),
    Approve {
        digest: String,
        plan: String,
    },
    /// Holds the addresses of the uncertain changes.
    Resolve(Vec<String>),
    /// The Workspace is Ready or suspended, and every request of the user has its result.
    Done,
}

pub(super) struct User<'a> {
    namespace: Namespace<'a>,
    world: World,
    pub(super) spec: Spec,
    /// The generation of the user's last edit. An older status is ignored.
    generation: u64,
    approved: Option<String>,
    resolved: Vec<String>,
    has_operation: bool,
    pub(super) approvals: Vec<Approval>,
    pub(super) reports: Vec<Report>,
}

impl<'a> User<'a> {
    /// Creates the Workspace and its keys.
    pub(super) fn new(namespace: &Namespace<'a>, world: &World, spec: Spec) -> Result<Self> {
        let (api, name) = (namespace.api(), &namespace.name);
        if spec.key.is_some() {
            let keys = Value::from_iter(KEYS.map(|key| (key, key.repeat(32))));
            let secret = json!({"metadata": {"name": KEY_SECRET}, "stringData": keys});
            api.post(&namespace.path(CORE, "secrets"), &secret)?;
        }
        api.create_workspace(name, name, &spec.to_json(world.path()))?;
        Ok(Self {
            namespace: namespace.clone(),
            world: World::open(world.path()),
            spec,
            generation: 1,
            approved: None,
            resolved: Vec::new(),
            has_operation: false,
            approvals: Vec::new(),
            reports: Vec::new(),
        })
    }

    pub(super) fn task(&self) -> Result<Task> {
        let task = self.workspace_task();
        if !matches!(task, Task::Done) {
            return Ok(task);
        }
        let api = self.namespace.api();
        if self.has_operation {
            let operation = api.get(&self.namespace.path(ASHLAR, &format!("operations/{OPERATION}")))?;
            if operation["status"]["finishedAt"].is_null() {
                return Ok(Task::Wait(format!(
                    "the Operation has the status {}",
                    operation["status"]
                )));
            }
        }
        if let Some(key) = self.spec.key
            && api.get(&self.workspace_path())?["status"]["stateEncryptionKey"] != key
        {
            return Ok(Task::Wait(format!("status.stateEncryptionKey is not {key}")));
        }
        Ok(Task::Done)
    }

    fn workspace_task(&self) -> Task {
        let workspaces = self.namespace.testbed.watch.workspaces();
        let current = workspaces.get(&self.namespace.name);
        let Some(workspace) = current.filter(|workspace| workspace.generation >= self.generation) else {
            return Task::Wait(String::new());
        };
        let reason = workspace.reason().unwrap_or_default();
        let wait = Task::Wait(reason.to_owned());
        let is_idle = workspace.is_ready() || reason == "Suspended";
        if !is_idle && !WAITING.contains(&reason) {
            return wait;
        }
        let uncertain = Vec::from_iter(workspace.uncertain().map(str::to_owned));
        if !uncertain.is_empty() {
            return if uncertain == self.resolved {
                wait
            } else {
                Task::Resolve(uncertain)
            };
        }
        match &workspace.status.plan {
            _ if is_idle => Task::Done,
            Some(plan) if self.approved.as_ref() != Some(&plan.digest) => {
                plan.diff.as_ref().map_or(wait, |diff| Task::Approve {
                    digest: plan.digest.clone(),
                    plan: diff.name.clone(),
                })
            }
            _ => wait,
        }
    }

    pub(super) fn perform(&mut self, task: Task) -> Result<()> {
        match task {
            Task::Approve { digest, plan } => self.approve(digest, &plan),
            Task::Resolve(addresses) => self.resolve(addresses),
            Task::Wait(_) | Task::Done => Ok(()),
        }
    }

    fn approve(&mut self, digest: String, plan: &str) -> Result<()> {
        let path = self.namespace.path(ASHLAR, &format!("plans/{plan}"));
        let plan = self.namespace.api().get(&path)?;
        let diff = plan["spec"]["json"]
            .as_str()
            .context("the Plan has no JSON diff")?;
        let line = self.world.log()?.len();
        let version = self.patch_spec(&json!({"approval": {"approvedPlan": digest}}))?;
        self.approved = Some(digest.clone());
        self.approvals.push(Approval {
            digest,
            changes: operations(&serde_json::from_str(diff)?),
            lines: line..usize::MAX,
            versions: version..u64::MAX,
        });
        Ok(())
    }

    pub(super) fn revoke(&mut self) -> Result<()> {
        self.approved = None;
        let version = self.patch_spec(&json!({"approval": {"approvedPlan": null}}))?;
        let line = self.world.log()?.len();
        for approval in &mut self.approvals {
            approval.lines.end = approval.lines.end.min(line);
            approval.versions.end = approval.versions.end.min(version);
        }
        Ok(())
    }

    pub(super) fn edit(&mut self, change: impl FnOnce(&mut Spec)) -> Result<()> {
        change(&mut self.spec);
        let spec = self.spec.to_json(self.world.path());
        self.patch_spec(&spec).map(drop)
    }

    /// Creates the Operation for [`MOVE`].
    pub(super) fn request_move(&mut self) -> Result<()> {
        self.has_operation = true;
        let operation = json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "Operation", "metadata": {"name": OPERATION},
            "spec": {
                "workspace": self.namespace.name, "requester": USERNAME, "type": "StateMove",
                "address": format!("kiln_pot.{}", MOVE.0), "destination": format!("kiln_pot.{}", MOVE.1),
            },
        });
        self.namespace
            .api()
            .post(&self.namespace.path(ASHLAR, "operations"), &operation)
    }

    /// Leaves only the active key in the key Secret, as after a rotation.
    pub(super) fn remove_unused_keys(&self) -> Result<()> {
        let Some(active) = self.spec.key else {
            return Ok(());
        };
        let unused = KEYS.into_iter().filter(|key| *key != active);
        let data = Value::from_iter(unused.map(|key| (key, Value::Null)));
        let path = self.namespace.path(CORE, &format!("secrets/{KEY_SECRET}"));
        self.namespace.api().patch(&path, &json!({"data": data}))
    }

    /// Returns the new resource version.
    fn patch_spec(&mut self, spec: &Value) -> Result<u64> {
        let patch = json!({"spec": spec}).to_string();
        let response = self
            .namespace
            .api()
            .request("PATCH", &self.workspace_path(), &patch)?;
        let workspace: Value = serde_json::from_reader(response)?;
        let generation = workspace["metadata"]["generation"].as_u64();
        self.generation = generation.context("the Workspace has no generation")?;
        resource_version(&workspace).context("the Workspace has no resource version")
    }

    fn workspace_path(&self) -> String {
        self.namespace
            .path(ASHLAR, &format!("workspaces/{}", self.namespace.name))
    }

    /// Deletes the objects at the reported addresses that are not in the state, and acknowledges the addresses.
    fn resolve(&mut self, addresses: Vec<String>) -> Result<()> {
        let in_state = pots_in(&self.namespace.pull_state()?)?;
        let names = BTreeSet::from_iter(addresses.iter().map(|address| pot_name(address)));
        for pot in self.world.read_pots()? {
            if names.contains(pot.name.as_str()) && in_state.iter().all(|stored| stored.id != pot.id) {
                self.world.break_pot(&pot.id)?;
            }
        }
        let line = self.world.log()?.len();
        self.reports.extend(names.into_iter().map(|name| Report {
            name: name.to_owned(),
            line,
        }));
        let patch = json!({"metadata": {"annotations": {"ashlar.dev/settled": addresses.join(",")}}});
        self.resolved = addresses;
        let name = &self.namespace.name;
        self.namespace.api().patch_workspace(name, name, &patch)
    }
}

/// The operations in a Plan's JSON diff, such as `create a`.
fn operations(diff: &Value) -> BTreeSet<String> {
    let mut operations = BTreeSet::new();
    for resource in diff["resource_changes"].as_array().into_iter().flatten() {
        let name = pot_name(resource["address"].as_str().unwrap_or_default());
        let actions = resource["change"]["actions"].as_array().into_iter().flatten();
        operations.extend(
            actions
                .filter_map(Value::as_str)
                .map(|action| format!("{action} {name}")),
        );
    }
    operations
}
