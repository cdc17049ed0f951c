//! Builds the statuses that the Workspace reconciler writes, and runs the pure parts of a Notifier on them.

mod delivery;
mod events;
mod random;
mod summaries;

use std::{collections::BTreeMap, time::Duration};

use ashlar_api::{NotifierSpec, Standing, Workspace, WorkspaceSpec, WorkspaceStatus};
use jiff::Timestamp;
use kube::api::ObjectMeta;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::{facts::WorkspaceFacts, tracker::Tracker, transitions::Rules};

/// The Notifier is created at this second.
const START: u64 = 1000;

fn at(second: u64) -> Timestamp {
    Timestamp::UNIX_EPOCH + Duration::from_secs(second)
}

fn parse<T: DeserializeOwned>(value: Value) -> T {
    serde_json::from_value(value).unwrap()
}

/// By default, the spec has all events.
fn tracker(settings: &Value) -> Tracker {
    let events = [
        "AwaitingApproval",
        "Drifted",
        "Failed",
        "Recovered",
        "Applied",
        "Denied",
        "UncertainChanges",
    ];
    let mut spec = json!({"type": "Webhook", "secretRef": {"name": "hook"}, "events": events});
    for (key, value) in settings.as_object().unwrap() {
        spec[key] = value.clone();
    }
    Tracker::new("notifier", Rules::new(&parse::<NotifierSpec>(spec), at(START)))
}

/// A Workspace that is older than the Notifier.
#[derive(Clone)]
struct App {
    metadata: ObjectMeta,
    spec: WorkspaceSpec,
    status: WorkspaceStatus,
}

impl App {
    fn new() -> Self {
        Self {
            metadata: parse(json!({"uid": "uid", "generation": 1, "creationTimestamp": at(0)})),
            spec: parse(json!({"source": {}})),
            status: parse(json!({"observedGeneration": 1})),
        }
    }

    fn named(name: &str) -> Self {
        let mut app = Self::new();
        app.metadata.uid = Some(name.to_owned());
        app
    }

    fn with_inputs(mut self, inputs: &str) -> Self {
        self.status.plan.as_mut().unwrap().basis.inputs = inputs.to_owned();
        self
    }

    fn facts(&self) -> WorkspaceFacts {
        WorkspaceFacts::of(&Workspace {
            metadata: self.metadata.clone(),
            spec: self.spec.clone(),
            status: Some(self.status.clone()),
        })
    }

    fn selected(&self) -> BTreeMap<String, WorkspaceFacts> {
        [("app".to_owned(), self.facts())].into()
    }

    fn condition(mut self, type_: &str, value: &str, reason: &str) -> Self {
        let condition = json!({"type": type_, "status": value, "reason": reason, "message": "", "lastTransitionTime": at(0)});
        self.status
            .conditions
            .retain(|condition| condition.type_ != type_);
        self.status.conditions.push(parse(condition));
        self
    }

    fn ready(mut self, value: &str, reason: &str) -> Self {
        self.status
            .conditions
            .retain(|condition| condition.type_ != "Reconciling");
        self.condition("Ready", value, reason)
    }

    fn planning(self) -> Self {
        self.ready("Unknown", "Planning")
            .condition("Reconciling", "True", "Progressing")
    }

    /// Records a successful plan, which leaves `Ready` to the next decision.
    fn planned(mut self, digest: &str, standing: Standing) -> Self {
        let plan = json!({
            "digest": digest, "kind": "Apply", "standing": standing, "createdAt": at(0),
            "summary": ashlar_api::PlanSummary::default(), "basis": ashlar_api::Basis::default(),
        });
        self.status.plan = Some(parse(plan));
        self.status.last_failure = None;
        self.condition("Drifted", "False", "NoDriftDetected")
    }

    fn in_sync(self) -> Self {
        let app = self.planned("empty", Standing::Empty);
        app.condition("Applied", "True", "Succeeded")
            .ready("True", "NoChanges")
    }

    fn pending(self, digest: &str, reason: &str) -> Self {
        let mut app = self.planned(digest, Standing::Pending);
        let rules = json!({"seal": "", "results": [{"rule": "r", "effect": "Deny", "message": ""}]});
        app.status.plan.as_mut().unwrap().rules = (reason == "PolicyDenied").then(|| parse(rules));
        app.ready("False", reason)
    }

    fn with_drift(mut self, address: &str) -> Self {
        let drift = json!({"count": 1, "resources": [{"address": address, "type": "a"}]});
        self.status.plan.as_mut().unwrap().drift = Some(parse(drift));
        self
    }

    fn applied(mut self, digest: &str) -> Self {
        self.status.last_applied_plan = Some(digest.to_owned());
        let app = self.planned(digest, Standing::Applied);
        app.condition("Applied", "True", "Succeeded")
            .ready("True", "Applied")
    }

    fn failed(mut self, reason: &str) -> Self {
        self.status.last_failure = Some(parse(json!({"reason": reason, "message": "", "inputs": ""})));
        let app = self.ready("False", reason);
        match reason {
            "ApplyFailed" => app.condition("Applied", "False", reason),
            _ => app,
        }
    }

    fn uncertain(mut self, addresses: &[&str]) -> Self {
        let changes = addresses
            .iter()
            .map(|address| json!({"address": address, "action": "create"}));
        self.status.run = Some(parse(
            json!({"phase": "Ended", "uncertain": Vec::from_iter(changes)}),
        ));
        self.ready("False", "UncertainChanges")
    }
}
