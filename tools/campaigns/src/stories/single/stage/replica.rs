//! The bucket of the state's replica, and a Terraform user who also works on it.

use anyhow::Result;
use ashlar_testkit::object_server::ObjectServer;
use serde_json::{Value, json};

use super::Stage;
use super::request::Outcome;
use crate::stories::single::event::Event;
use crate::stories::single::history::{ReplicaContent, Subject};
use crate::stories::single::setup::BucketSetup;
use crate::stories::traffic::Traffic;

const STATE: &str = "states/app.tfstate";
const LOCK: &str = "states/app.tfstate.tflock";

pub(super) struct Bucket {
    server: ObjectServer,
    /// The address of the relay in front of the server.
    url: String,
    /// The state that Terraform wrote last.
    foreign: Option<Value>,
    /// Number of requests that the history covers.
    requests: usize,
}

impl Bucket {
    pub(super) fn start(traffic: &mut Traffic) -> Result<Self> {
        let server = ObjectServer::start()?;
        Ok(Self {
            url: format!("http://{}", traffic.relay(server.address())?),
            server,
            foreign: None,
            requests: 0,
        })
    }

    /// The value of `spec.state.replica`.
    pub(super) fn settings(&self) -> Value {
        let (bucket, key) = STATE.split_once('/').unwrap_or_default();
        let config = json!({
            "bucket": bucket,
            "key": key,
            "region": "eu-west-1",
            "endpoints": format!("{{s3 = \"{0}\", sts = \"{0}\"}}", self.url),
            "use_path_style": "true",
            "use_lockfile": "true",
            // An operator that waits to repeat a request looks idle.
            "max_retries": "0",
        });
        json!({"type": "s3", "config": config})
    }

    pub(super) fn configure(&mut self, setup: BucketSetup) {
        self.server.set_unavailable(setup.is_down);
        let record = json!({
            "ID": "5f0c1f3e-8a55-4c1b-9d27-3b6e0a7c4d19",
            "Operation": "OperationTypeApply",
            "Who": "erin@laptop",
            "Created": "2000-01-01T00:00:00Z",
        });
        match setup.is_locked {
            true => self.server.put(LOCK, record.to_string().into_bytes()),
            false => self.server.delete(LOCK),
        }
        // A paused apply may have written its last save since the previous step.
        self.take_writes();
    }

    /// Whether the operator has tried to write or delete an object since the last call.
    pub(super) fn take_writes(&mut self) -> bool {
        let requests = self.server.requests().split_off(self.requests);
        self.requests += requests.len();
        requests
            .iter()
            .any(|(method, _)| !matches!(method.as_str(), "GET" | "HEAD"))
    }

    pub(super) fn state(&self) -> Result<Option<Value>> {
        let bytes = self.server.get(STATE);
        Ok(bytes.map(|bytes| serde_json::from_slice(&bytes)).transpose()?)
    }

    /// Compares the replica with the state in the Secret.
    pub(super) fn content(&self, stored: &Value) -> Result<ReplicaContent> {
        let fields = ["lineage", "serial", "resources", "outputs"];
        Ok(match self.state()? {
            None => ReplicaContent::Absent,
            state if state == self.foreign => ReplicaContent::Foreign,
            Some(state) if fields.iter().all(|field| state[field] == stored[field]) => {
                ReplicaContent::Current
            }
            Some(_) => ReplicaContent::Outdated,
        })
    }
}

impl Stage<'_> {
    /// The replica stays as it is while a state edit is open, so that the judge knows which state a recovery copies.
    pub(super) fn change_replica(&mut self, event: &Event) -> Outcome {
        let Some(mut state) = self.bucket.state()?.filter(|_| self.edit.is_none()) else {
            return Ok(None);
        };
        let Event::ForeignApply {
            address,
            attribute,
            value,
        } = event
        else {
            self.bucket.server.delete(STATE);
            return Ok(Some(Subject::None));
        };
        let id = self.now.state.get(address).map(|instance| json!(instance.id));
        let Some(pot) = attributes(&mut state, "kiln_pot").find(|pot| Some(&pot["id"]) == id.as_ref()) else {
            return Ok(None);
        };
        let Some(id) = self.change_outside(event).transpose()? else {
            return Ok(None);
        };
        pot[attribute] = json!(value);
        // Terraform ran with another configuration, so its state also differs from one that records the same drift.
        for echo in attributes(&mut state, "kiln_echo") {
            echo["input"] = json!(self.unique_name());
        }
        state["serial"] = json!(state["serial"].as_u64().unwrap_or_default() + 1);
        self.bucket.server.put(STATE, serde_json::to_vec_pretty(&state)?);
        self.bucket.foreign = Some(state);
        Ok(Some(Subject::Object(id)))
    }
}

/// The attributes of each instance of a resource type.
fn attributes<'a>(state: &'a mut Value, kind: &'a str) -> impl Iterator<Item = &'a mut Value> {
    let resources = state["resources"].as_array_mut().into_iter().flatten();
    resources
        .filter(move |resource| resource["type"] == kind)
        .filter_map(|resource| resource["instances"].as_array_mut())
        .flatten()
        .map(|instance| &mut instance["attributes"])
}
