//! Reads the real objects of the database, its state, the provider's calls, and the status of its Workspace.

use std::collections::BTreeSet;

use anyhow::{Context, Result};
use ashlar_testkit::git_hosts::GitHost as _;
use ashlar_testkit::testbed::kiln::Entry;
use serde_json::Value;

use super::Play;
use crate::stories::api::{CORE, condition, decode_state, items, list, reason, text};
use crate::stories::mixed::event::{Object, Stack};
use crate::stories::mixed::history::{Call, Operation, Real, Response};

pub(super) const DATABASE_PROVIDER: &str = "kilnv5";
const TYPES: [&str; 3] = ["kilnv5_role", "kilnv5_pot", "kilnv5_cert"];

impl Play<'_> {
    /// `workspaces` are those of the first namespace.
    pub(super) fn read_database(&mut self, workspaces: &[Value]) -> Result<()> {
        let Some(stack) = self.options.database.stack else {
            return Ok(());
        };
        let mut candidates = workspaces.iter();
        let workspace = candidates.find(|workspace| workspace["metadata"]["name"] == self.names[&stack]);
        let status = workspace.map_or(&Value::Null, |workspace| &workspace["status"]);

        self.read_status(status)?;
        self.read_objects(stack)?;
        self.view.database = self.facts.database.clone();
        Ok(())
    }

    fn read_status(&mut self, status: &Value) -> Result<()> {
        let is_current =
            text(&status["source"]["revision"]).ends_with(&self.host.head(&self.default_branch)?);
        let changes = items(&status["plan"]["changes"]).filter(|_| status["plan"]["standing"] == "Pending");
        let mut reasons = self.view.reasons.values();

        let database = &mut self.facts.database;
        database.reason = reason(status).to_owned();
        database.is_ready = is_current && condition(status, "Ready")["status"] == "True";
        database.obstacles = approval_obstacles(status);
        database.problem_since = status["internal"]["ongoing"]["problem"]["since"]
            .as_str()
            .map(str::to_owned);
        database.pending = changes
            .map(|change| text(&change["address"]).to_owned())
            .collect();
        database.has_waiting_dependent = reasons.any(|reason| reason == "DependencyNotReady");
        Ok(())
    }

    fn read_objects(&mut self, stack: Stack) -> Result<()> {
        let recorded = self.recorded_ids(stack)?;
        let (mut objects, mut is_cert_due) = (Vec::new(), false);
        for type_name in TYPES {
            for id in self.world.ids(type_name)? {
                let stored = self.world.object(type_name, &id)?;
                is_cert_due |= stored["attributes"]["renew_pending"] == true;
                objects.push(Real {
                    object: Object::of_name(text(&stored["name"]))
                        .context("the database has an unknown object")?,
                    is_recorded: recorded.contains(&id),
                    id,
                });
            }
        }

        let database = &mut self.facts.database;
        (database.objects, database.is_cert_due) = (objects, is_cert_due);
        database.roles = self.world.roles()?;
        Ok(())
    }

    /// The IDs in the stack's state, even if no Workspace uses that state.
    fn recorded_ids(&self, stack: Stack) -> Result<BTreeSet<String>> {
        let (namespace, name) = (self.namespace(stack), stack.name());
        let path = format!(
            "{CORE}/namespaces/{namespace}/secrets?fieldSelector=metadata.name%3Dtfstate-default-{name}"
        );

        let mut ids = BTreeSet::new();
        for secret in list(self.api, &path)? {
            ids.extend(ids_in_state(&secret)?);
        }
        Ok(ids)
    }

    /// Removes an object outside Ashlar.
    pub(super) fn delete_object(&self, object: Object) -> Result<()> {
        let type_name = match object {
            Object::Owner | Object::Login | Object::Copy | Object::Audit => TYPES[0],
            Object::Release | Object::Volume | Object::Mount => TYPES[1],
            Object::Cert => TYPES[2],
        };
        self.world.delete_object(type_name, self.real_id(object)?)
    }

    pub(super) fn real_id(&self, object: Object) -> Result<&str> {
        let mut objects = self.facts.database.objects.iter();
        let real = objects.find(|real| real.object == object);
        Ok(&real
            .with_context(|| format!("{} does not exist", object.name()))?
            .id)
    }

    pub(super) fn record_call(&mut self, entry: &Entry) {
        let operation = match entry.op.as_str() {
            "read" => Operation::Read,
            "create" => Operation::Create,
            "update" => Operation::Update,
            "delete" => Operation::Delete,
            _ => return,
        };
        let response = match entry.result.as_str() {
            "ok" => Response::Success,
            "missing" => Response::Lie,
            _ => Response::Error,
        };

        if let Some(object) = Object::of_name(&entry.key).filter(|_| entry.event == "finish") {
            self.facts.database.calls.push(Call {
                object,
                operation,
                response,
            });
        }
    }
}

/// The IDs of the objects in the Secret of a state.
pub(super) fn ids_in_state(secret: &Value) -> Result<Vec<String>> {
    // A lock alone creates a Secret without a state.
    if text(&secret["data"]["tfstate"]).is_empty() {
        return Ok(Vec::new());
    }

    let state = decode_state(&secret["data"]["tfstate"])?;
    let instances = items(&state["resources"]).flat_map(|resource| items(&resource["instances"]));
    Ok(instances
        .map(|instance| text(&instance["attributes"]["id"]).to_owned())
        .collect())
}

/// The reasons of the obstacles that an approval would remove. For held changes, these are the reasons of the holds.
pub(super) fn approval_obstacles(status: &Value) -> BTreeSet<String> {
    let obstacles = items(&status["obstacles"]).filter(|obstacle| obstacle["effect"] == "NeedsApproval");
    let reason = |object: &Value| text(&object["reason"]).to_owned();
    let mut reasons: BTreeSet<_> = obstacles.map(reason).collect();
    if reasons.remove("ChangesHeld") {
        reasons.extend(items(&status["holds"]).map(reason));
    }
    reasons
}
