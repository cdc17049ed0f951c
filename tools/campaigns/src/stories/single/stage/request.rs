//! The events that are not a change of the setup: a user's requests, and changes outside Ashlar.

use std::thread::sleep;
use std::time::Instant;

use anyhow::Result;
use ashlar_testkit::testbed::kiln::World;
use serde_json::{Value, json};

use super::Stage;
use crate::stories::api::{CHECK_SOURCE, DECISION_INTERVAL, make_run_due, object};
use crate::stories::single::commit::{full_address, new_pot};
use crate::stories::single::event::{Account, Event, Run};
use crate::stories::single::history::Subject;
use crate::stories::single::lifecycle::{ADOPTED, ADOPTED_ID};
use crate::stories::team::User;

const LOCK_ID: &str = "left-behind";

/// `None` if the event does not apply.
pub(super) type Outcome = Result<Option<Subject>>;

impl Stage<'_> {
    pub(super) fn request(&mut self, event: &Event) -> Outcome {
        let is_down = self.now.setup.is_operator_down;
        let is_applying = self.now.view.is_paused && self.now.setup.injection.pause == Some(Run::Apply);
        match event {
            Event::Reconcile => {
                let annotations = json!({"ashlar.dev/requestedAt": self.unique_name()});
                done(self.patch_workspace(&json!({"metadata": {"annotations": annotations}})))
            }
            Event::Poll => {
                done(self.patch_workspace(
                    &json!({"metadata": {"annotations": {CHECK_SOURCE: self.unique_name()}}}),
                ))
            }
            Event::Wait if self.status["nextRunAt"].is_string() && !self.now.view.is_paused => {
                done(make_run_due(self.api, &self.workspace()))
            }
            Event::WaitReplica
                if self.status["replica"]["nextCheckAt"].is_string() && !self.now.view.is_paused =>
            {
                let due = json!({"status": {"replica": {"nextCheckAt": "2000-01-01T00:00:00Z"}}});
                done(self.api.patch(&format!("{}/status", self.workspace()), &due))
            }
            Event::ForeignApply { .. } | Event::DeleteReplica => self.change_replica(event),
            Event::Approve if !is_applying => self.decide("Approve", 0),
            Event::ApproveInSpec if !is_applying => self.approve_in_spec(),
            Event::Reject => self.decide("Reject", 0),
            Event::RejectPrevious if !is_applying => self.decide("Reject", 1),
            Event::DeleteApprovals if self.has_seen_decisions() => {
                done(self.api.delete(&self.collection("planapprovals")))
            }
            Event::Cancel if self.now.view.is_paused => {
                let transfers = self.operator.traffic.transfers();
                let name = self.create_operation(json!({"type": "Cancel"}))?;
                self.operator.wait_for_transfer(transfers);
                self.settle()?;
                let operation = self
                    .api
                    .get(&format!("{}/{name}", self.collection("operations")))?;
                let is_accepted = matches!(
                    operation["status"]["phase"].as_str(),
                    Some("Running" | "Succeeded")
                ) && operation["status"]["message"] != "No plan or apply is in progress.";
                Ok(Some(if is_accepted {
                    Subject::CancelledRun
                } else {
                    Subject::None
                }))
            }
            Event::Lock if !self.now.is_locked && !self.now.view.is_paused && !is_down => {
                self.now.is_locked = true;
                done(
                    self.api
                        .patch(&self.lock(), &json!({"spec": {"holderIdentity": LOCK_ID}})),
                )
            }
            Event::ForceUnlock if self.now.is_locked && !is_down => {
                self.now.is_locked = false;
                self.create_operation(json!({"type": "ForceUnlock", "lockID": LOCK_ID}))?;
                Ok(Some(Subject::None))
            }
            Event::DeleteOperations if self.now.has_operation && !is_down => {
                self.edit = None;
                let path = |name| format!("{}/{name}", self.collection("operations"));
                done(
                    self.open_operations()?
                        .into_iter()
                        .try_for_each(|name| self.api.delete(&path(name))),
                )
            }
            Event::CliRemove { address } if self.edit.is_none() && !self.now.view.is_paused => {
                let arguments = ["rm", &full_address(address)];
                let mut command = self
                    .environment
                    .testbed
                    .state_command(&arguments, &self.name, &self.name);
                Ok(command.output()?.status.success().then_some(Subject::None))
            }
            Event::MarkRetained { address }
                if self.edit.is_none() && !self.now.view.is_paused && !is_down =>
            {
                self.mark_retained(address)
            }
            Event::OutsideChange { .. } | Event::OutsideDelete { .. } | Event::OutsideCreate { .. } => {
                Ok(self.change_outside(event).transpose()?.map(Subject::Object))
            }
            #[rustfmt::skip]
            Event::StateMove { .. } | Event::StateRemove { .. } | Event::Import { .. } | Event::Taint { .. }
            | Event::Untaint { .. } | Event::Restore { .. } | Event::Recover | Event::ResolveImport | Event::ResolveAbsent => {
                if self.edit.is_none() { self.edit_state(event) } else { Ok(None) }
            },
            // The requests whose conditions above are not met.
            #[rustfmt::skip]
            Event::Wait | Event::WaitReplica | Event::Approve | Event::ApproveInSpec | Event::RejectPrevious | Event::DeleteApprovals
            | Event::Cancel | Event::Lock | Event::ForceUnlock | Event::DeleteOperations | Event::CliRemove { .. }
            | Event::MarkRetained { .. } => Ok(None),
            // The changes of the setup.
            #[rustfmt::skip]
            Event::Create | Event::Add { .. } | Event::Change { .. } | Event::Remove { .. } | Event::Rename { .. }
            | Event::Move { .. } | Event::Output | Event::Revert | Event::Comment | Event::Readme | Event::ListPath { .. }
            | Event::ListToggle { .. } | Event::Variable { .. } | Event::EditSpec | Event::Mode { .. } | Event::Approval { .. }
            | Event::Safeguards { .. } | Event::DriftMode { .. } | Event::Ignore { .. } | Event::Preserve { .. }
            | Event::ClearIgnore | Event::CloseWindow | Event::OpenWindow | Event::Suspend | Event::Resume
            | Event::Check { .. } | Event::RemoveCheck
            | Event::Policy { .. } | Event::Freeze | Event::Unfreeze | Event::RotateSecret | Event::Credentials { .. }
            | Event::Fail { .. } | Event::Repair | Event::GitDown | Event::GitUp | Event::Pause { .. } | Event::Release
            | Event::DestroyActions | Event::Retain { .. } | Event::Adopt
            | Event::Stop | Event::Kill | Event::Start | Event::CopySecret | Event::Require { .. } | Event::ClearRequire
            | Event::RenameSecret | Event::AccountFrom { .. } | Event::Region { .. } | Event::Tfvars { .. }
            | Event::VariableFiles { .. } | Event::Replica { .. } | Event::ReplicaDown | Event::ReplicaUp
            | Event::ForeignLock | Event::ForeignUnlock | Event::MinimalRefresh => Ok(None),
        }
    }

    /// Creates a PlanApproval for the pending plan, or for the one that is `age` plans older.
    fn decide(&mut self, decision: &str, age: usize) -> Outcome {
        let plan = self.plans.iter().rev().nth(age);
        let Some(plan) = plan.filter(|_| self.now.view.pending.is_some()) else {
            return Ok(None);
        };
        // A plan that is repeated is published again, which can push the previous one out of the history.
        if age > 0 && self.diff(plan)?.is_none() {
            return Ok(None);
        }
        let review = self.review(plan)?;
        if let Some(last) = self.last_decision {
            sleep(DECISION_INTERVAL.saturating_sub(last.elapsed()));
        }
        let spec = json!({
            "workspace": self.name,
            "digest": review.digest,
            "decision": decision,
            "approver": self.user.username(),
            // The team's PlanApprovals are like those of the plugin, and the administrator's like handwritten ones.
            "inputs": plan["basis"]["inputs"].as_str().filter(|_| self.user != User::Admin && !review.is_operation),
        });
        let approval = object("PlanApproval", &self.unique_name(), &spec);
        self.user_api()
            .post(&self.collection("planapprovals"), &approval)?;
        self.last_decision = Some(Instant::now());
        Ok(Some(Subject::Plan(review)))
    }

    /// Whether there were decisions, and the operator has had the opportunity to act on them.
    fn has_seen_decisions(&self) -> bool {
        let now = &self.now;
        let is_occupied = now.view.is_paused || now.has_operation || now.is_locked;
        self.last_decision.is_some()
            && !is_occupied
            && !now.setup.is_operator_down
            && !now.setup.spec.is_suspended
    }

    fn approve_in_spec(&self) -> Outcome {
        let approved = self.api.get(&self.workspace())?["spec"]["approval"]["approvedPlan"].take();
        let Some(digest) = self
            .now
            .view
            .pending
            .as_ref()
            .filter(|digest| approved != **digest)
        else {
            return Ok(None);
        };
        let review = self.review(&self.status["plan"])?;
        self.patch_workspace(&json!({"spec": {"approval": {"approvedPlan": digest}}}))?;
        Ok(Some(Subject::Plan(review)))
    }

    /// Returns the Operation's name.
    pub(super) fn create_operation(&mut self, mut spec: Value) -> Result<String> {
        (spec["workspace"], spec["requester"]) = (json!(self.name), json!(self.user.username()));
        let name = self.unique_name();
        self.user_api()
            .post(&self.collection("operations"), &object("Operation", &name, &spec))?;
        self.now.has_operation = true;
        Ok(name)
    }

    /// Returns the ID of the object, or `None` if nothing changes.
    pub(super) fn change_outside(&self, event: &Event) -> Option<Result<String>> {
        let world = self.current_world();
        let find = |address| {
            let id = self.now.state.get(address)?.id.clone();
            Some((world.attributes(&id)?, id))
        };
        match event {
            Event::OutsideChange {
                address,
                attribute,
                value,
            }
            | Event::ForeignApply {
                address,
                attribute,
                value,
            } => {
                let (mut attributes, id) = find(address).filter(|(old, _)| old[attribute] != **value)?;
                attributes[attribute] = json!(value);
                Some(world.put_pot_attributes(&id, &attributes).map(|()| id))
            }
            Event::OutsideDelete { address } => {
                find(address).map(|(_, id)| world.break_pot(&id).map(|()| id))
            }
            Event::OutsideCreate { address } => {
                let id = match address.as_str() {
                    // An ID identifies one object in both accounts.
                    ADOPTED if self.now.setup.credentials.account != Account::Main => return None,
                    ADOPTED if world.attributes(ADOPTED_ID).is_some() => return None,
                    ADOPTED => ADOPTED_ID.to_owned(),
                    _ => format!("outside-{}", self.history.steps.len()),
                };
                let mut attributes = json!(new_pot(self.now.setup.head.pot_name(address)));
                (attributes["id"], attributes["revision"], attributes["size"]) =
                    (json!(id), json!(1), json!(10));
                Some(world.put_pot_attributes(&id, &attributes).map(|()| id))
            }
            _ => None,
        }
    }

    pub(super) fn current_world(&self) -> &World {
        self.world(self.now.setup.credentials.account)
    }

    pub(super) fn unique_name(&self) -> String {
        format!("step-{:03}", self.history.steps.len())
    }
}

fn done(result: Result<()>) -> Outcome {
    result.map(|()| Some(Subject::None))
}
