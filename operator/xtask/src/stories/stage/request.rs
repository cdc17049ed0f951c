//! The events that are not a change of the setup: a user's requests, and changes outside Ashlar.

use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::Result;
use serde_json::{Value, json};

use super::{Stage, manifest};
use crate::stories::commit::{full_address, new_pot};
use crate::stories::event::{Event, Run};
use crate::stories::history::Subject;
use crate::testbed::kiln::World;

/// The username of the testbed's administrator.
const USER: &str = "ashlar-admin";
const LOCK_ID: &str = "left-behind";
/// A user's latest decision counts, and creation times have a resolution of one second.
const DECISION_INTERVAL: Duration = Duration::from_millis(1100);

/// `None` if the event does not apply.
type Outcome = Result<Option<Subject>>;

impl Stage<'_> {
    pub(super) fn request(&mut self, event: &Event) -> Outcome {
        let is_down = self.now.setup.is_operator_down;
        let is_applying = self.now.view.is_paused && self.now.setup.faults.pause == Some(Run::Apply);
        match event {
            Event::Reconcile => {
                let annotations = json!({"ashlar.dev/requestedAt": self.unique_name()});
                done(self.patch_workspace(&json!({"metadata": {"annotations": annotations}})))
            }
            Event::Wait if self.status["nextRunAt"].is_string() && !self.now.view.is_paused => {
                let due = json!({"status": {"nextRunAt": "2000-01-01T00:00:00Z"}});
                done(self.api.patch(&format!("{}/status", self.workspace()), &due))
            }
            Event::Approve if !is_applying => self.decide("Approve", 0),
            Event::ApproveInSpec if !is_applying => self.approve_in_spec(),
            Event::Reject => self.decide("Reject", 0),
            Event::RejectPrevious if !is_applying => self.decide("Reject", 1),
            Event::DeleteApprovals if self.has_seen_decisions() => {
                done(self.api.delete(&self.collection("planapprovals")))
            }
            Event::Cancel if self.now.view.is_paused => {
                let name = self.create_operation(json!({"type": "Cancel"}))?;
                self.settle()?;
                let operation = self
                    .api
                    .get(&format!("{}/{name}", self.collection("operations")))?;
                let is_accepted = matches!(
                    operation["status"]["phase"].as_str(),
                    Some("Running" | "Succeeded")
                );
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
            Event::OutsideChange { .. } | Event::OutsideDelete { .. } | Event::OutsideCreate { .. } => {
                Ok(self.change_outside(event).transpose()?.map(Subject::Object))
            }
            _ if self.edit.is_none() => self.edit_state(event),
            _ => Ok(None),
        }
    }

    /// Creates a PlanApproval for the pending plan, or for the one that is `age` plans older.
    fn decide(&mut self, decision: &str, age: usize) -> Outcome {
        let plan = self.plans.iter().rev().nth(age);
        let Some(plan) = plan.filter(|_| self.now.view.pending.is_some()) else {
            return Ok(None);
        };
        let review = self.review(plan)?;
        if let Some(last) = self.last_decision {
            sleep(DECISION_INTERVAL.saturating_sub(last.elapsed()));
        }
        let spec =
            json!({"workspace": self.name, "digest": review.digest, "decision": decision, "approver": USER});
        let approval = manifest::object("PlanApproval", &self.unique_name(), &spec);
        self.api.post(&self.collection("planapprovals"), &approval)?;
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

    /// Creates the Operation for an event that edits the state.
    fn edit_state(&mut self, event: &Event) -> Outcome {
        let at = |kind: &str, address: &str| json!({"type": kind, "address": full_address(address)});
        let with = |mut spec: Value, field: &str, value: Value| {
            spec[field] = value;
            spec
        };
        let (spec, subject) = match event {
            Event::StateMove { from, to } => (
                with(at("StateMove", from), "destination", full_address(to).into()),
                Subject::None,
            ),
            Event::StateRemove { address } => (at("StateRemove", address), Subject::None),
            Event::Taint { address } => (at("Taint", address), Subject::None),
            Event::Untaint { address } => (at("Untaint", address), Subject::None),
            Event::Import { address } if self.now.state.contains_key(address) => return Ok(None),
            // During an apply, the state Secret lacks the objects that are only in the journal.
            Event::Import { address } if !self.now.view.is_paused && !self.now.setup.is_operator_down => {
                let Some(id) = self.unmanaged(
                    self.current_world(),
                    "name",
                    self.now.setup.head.pot_name(address),
                )?
                else {
                    return Ok(None);
                };
                (
                    with(at("Import", address), "importID", json!(id)),
                    Subject::Object(id),
                )
            }
            Event::Restore { index } => {
                let serial = self.status["stateHistory"][index]["serial"].clone();
                let Some(state) = self.archived_state(&serial)? else {
                    return Ok(None);
                };
                (
                    json!({"type": "RestoreState", "serial": serial}),
                    Subject::State(state),
                )
            }
            Event::ResolveImport | Event::ResolveAbsent if !self.now.view.is_paused => {
                let Some(address) = self.uncertain_creation() else {
                    return Ok(None);
                };
                match (self.unmanaged(self.current_world(), "color", &address)?, event) {
                    (Some(id), Event::ResolveImport) => (
                        with(at("Resolve", &address), "importID", json!(id)),
                        Subject::Resolved(address, Some(id)),
                    ),
                    (None, Event::ResolveImport) => return Ok(None),
                    _ => {
                        let id = self.delete_unmanaged(&address)?;
                        (
                            with(at("Resolve", &address), "absent", true.into()),
                            Subject::Resolved(address, id),
                        )
                    }
                }
            }
            _ => return Ok(None),
        };
        self.edit = Some(self.create_operation(spec)?);
        Ok(Some(subject))
    }

    /// Returns the Operation's name.
    fn create_operation(&mut self, mut spec: Value) -> Result<String> {
        (spec["workspace"], spec["requester"]) = (json!(self.name), json!(USER));
        let name = self.unique_name();
        self.api.post(
            &self.collection("operations"),
            &manifest::object("Operation", &name, &spec),
        )?;
        self.now.has_operation = true;
        Ok(name)
    }

    /// Returns the ID of the object, or `None` if nothing changes.
    fn change_outside(&self, event: &Event) -> Option<Result<String>> {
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
            } => {
                let (mut attributes, id) = find(address).filter(|(old, _)| old[attribute] != **value)?;
                attributes[attribute] = json!(value);
                Some(world.put(&id, &attributes).map(|()| id))
            }
            Event::OutsideDelete { address } => find(address).map(|(_, id)| world.delete(&id).map(|()| id)),
            Event::OutsideCreate { address } => {
                let id = format!("outside-{}", self.history.steps.len());
                let mut attributes = json!(new_pot(self.now.setup.head.pot_name(address)));
                (attributes["id"], attributes["revision"], attributes["size"]) =
                    (json!(id), json!(1), json!(10));
                Some(world.put(&id, &attributes).map(|()| id))
            }
            _ => None,
        }
    }

    /// Deletes the object that an uncertain creation left, and returns its ID.
    fn delete_unmanaged(&self, address: &str) -> Result<Option<String>> {
        let mut newest = Vec::new();
        for world in [&self.main, &self.other] {
            newest.extend(self.unmanaged(world, "color", address)?.map(|id| (id, world)));
        }
        let newest = newest.into_iter().max_by_key(|(id, _)| (id.len(), id.clone()));
        newest
            .map(|(id, world)| world.delete(&id).map(|()| id))
            .transpose()
    }

    /// The ID of the newest object with this value that is not in the state.
    fn unmanaged(&self, world: &World, attribute: &str, value: &str) -> Result<Option<String>> {
        let ids = world.pots()?.into_iter().map(|pot| pot.id);
        Ok(ids
            .filter(|id| self.now.state.values().all(|instance| instance.id != *id))
            .filter(|id| {
                world
                    .attributes(id)
                    .is_some_and(|attributes| attributes[attribute] == value)
            })
            .max_by_key(|id| (id.len(), id.clone())))
    }

    fn current_world(&self) -> &World {
        self.world(self.now.setup.credentials.account)
    }

    fn unique_name(&self) -> String {
        format!("step-{:03}", self.history.steps.len())
    }
}

fn done(result: Result<()>) -> Outcome {
    result.map(|()| Some(Subject::None))
}
