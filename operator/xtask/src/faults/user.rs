//! The user of one Workspace, who approves plans and resolves uncertain changes as the troubleshooting page describes.

use std::collections::BTreeSet;

use anyhow::{Context, Result};
use serde_json::{Value, json};

use super::check::{Approval, Report};
use super::workload::{Revision, pot_name};
use crate::testbed::Testbed;
use crate::testbed::kiln::World;

/// The reasons of the `Ready` condition with which a Workspace waits for its user.
const WAITING: [&str; 3] = ["AwaitingApproval", "DigestRefused", "UncertainChanges"];

/// What the status asks of the user.
pub(super) enum Task {
    /// The operator is working. Holds the reason of the `Ready` condition.
    Wait(String),
    Approve {
        digest: String,
        plan: String,
    },
    Settle(Vec<String>),
    /// The Workspace is Ready.
    Done,
}

pub(super) struct User<'a> {
    testbed: &'a Testbed,
    /// The name of the Workspace and of its namespace.
    name: &'a str,
    world: &'a World,
    pub(super) revision: Revision,
    /// The generation of the user's last edit. An older status is ignored.
    generation: u64,
    approved: Option<String>,
    settled: Vec<String>,
    pub(super) approvals: Vec<Approval>,
    pub(super) reports: Vec<Report>,
}

impl<'a> User<'a> {
    /// Creates the Workspace.
    pub(super) fn new(
        testbed: &'a Testbed,
        name: &'a str,
        world: &'a World,
        revision: Revision,
    ) -> Result<Self> {
        testbed
            .api
            .create_workspace(name, name, &revision.spec(&world.0))?;
        Ok(Self {
            testbed,
            name,
            world,
            revision,
            generation: 1,
            approved: None,
            settled: Vec::new(),
            approvals: Vec::new(),
            reports: Vec::new(),
        })
    }

    pub(super) fn task(&self) -> Task {
        let workspaces = self.testbed.watch.workspaces();
        let current = workspaces.get(self.name);
        let Some(workspace) = current.filter(|workspace| workspace.generation >= self.generation) else {
            return Task::Wait(String::new());
        };
        let reason = workspace.reason().unwrap_or_default();
        let wait = Task::Wait(reason.to_owned());
        if !workspace.is_ready() && !WAITING.contains(&reason) {
            return wait;
        }
        let uncertain = Vec::from_iter(workspace.uncertain().map(str::to_owned));
        if !uncertain.is_empty() {
            return if uncertain == self.settled {
                wait
            } else {
                Task::Settle(uncertain)
            };
        }
        match &workspace.status.plan {
            _ if workspace.is_ready() => Task::Done,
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
            Task::Settle(addresses) => self.settle(addresses),
            Task::Wait(_) | Task::Done => Ok(()),
        }
    }

    fn approve(&mut self, digest: String, plan: &str) -> Result<()> {
        let path = format!("/apis/ashlar.dev/v1alpha1/namespaces/{}/plans/{plan}", self.name);
        let plan = self.testbed.api.get(&path)?;
        let diff = plan["spec"]["json"]
            .as_str()
            .context("the Plan has no JSON diff")?;
        self.approvals.push(Approval {
            changes: operations(&serde_json::from_str(diff)?),
            lines: self.world.log()?.len()..usize::MAX,
        });
        self.approved = Some(digest);
        self.edit(json!({"approval": {"approvedPlan": self.approved}}))
    }

    pub(super) fn revoke(&mut self) -> Result<()> {
        self.approved = None;
        self.edit(json!({"approval": {"approvedPlan": null}}))?;
        let end = self.world.log()?.len();
        for approval in &mut self.approvals {
            approval.lines.end = approval.lines.end.min(end);
        }
        Ok(())
    }

    pub(super) fn add_resource(&mut self) -> Result<()> {
        self.revision = Revision::Edited;
        self.edit(json!({"source": self.revision.source()}))
    }

    fn edit(&mut self, spec: Value) -> Result<()> {
        self.generation += 1;
        let patch = json!({"spec": spec});
        self.testbed.api.patch_workspace(self.name, self.name, &patch)
    }

    /// Deletes the objects at the reported addresses that are not in the state, and acknowledges the addresses.
    fn settle(&mut self, addresses: Vec<String>) -> Result<()> {
        let in_state = self.testbed.pots_in_state(self.name, self.name)?;
        let names = BTreeSet::from_iter(addresses.iter().map(|address| pot_name(address)));
        for pot in self.world.pots()? {
            if names.contains(pot.name.as_str()) && in_state.iter().all(|stored| stored.id != pot.id) {
                self.world.delete(&pot.id)?;
            }
        }
        let line = self.world.log()?.len();
        self.reports.extend(names.into_iter().map(|name| Report {
            name: name.to_owned(),
            line,
        }));
        let patch = json!({"metadata": {"annotations": {"ashlar.dev/settled": addresses.join(",")}}});
        self.settled = addresses;
        self.testbed.api.patch_workspace(self.name, self.name, &patch)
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
