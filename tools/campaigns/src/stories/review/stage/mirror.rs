//! The latest version of each watched object, and the writes, applies and notifications that the versions reveal. Pure.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::stories::api::{items, text};
use crate::stories::audience::Publication;
use crate::stories::review::event::Stack;
use crate::stories::review::history::{Message, Step};

const MIRRORED: [&str; 9] = [
    "workspaces",
    "plans",
    "runs",
    "repositories",
    "pullrequests",
    "notifiers",
    "configmaps",
    "secrets",
    "leases",
];

#[derive(Default)]
pub(super) struct Mirror {
    /// By resource and name. Deleted objects remain.
    objects: BTreeMap<(&'static str, String), Value>,
    /// The IDs of the notifications so far.
    messages: BTreeSet<String>,
}

impl Mirror {
    /// Returns null if the object has never existed.
    pub(super) fn get(&self, resource: &'static str, name: &str) -> &Value {
        self.objects
            .get(&(resource, name.to_owned()))
            .unwrap_or(&Value::Null)
    }

    /// Reads the lines of a watch.
    pub(super) fn update(&mut self, publication: &Publication, step: &mut Step) {
        if !MIRRORED.contains(&publication.place) {
            return;
        }
        for line in publication.text.lines() {
            // The last line of a watch that has ended can be incomplete.
            if let Ok(Value::Object(mut event)) = serde_json::from_str::<Value>(line)
                && let Some(object) = event.remove("object")
            {
                self.insert(publication.place, object, step);
            }
        }
    }

    /// Adds a notification to the step, unless it is known. `fields` is its entry in the outbox, or the data of its request.
    pub(super) fn record_message(&mut self, id: &str, fields: &Value, step: &mut Step) {
        let field = |name: &str| text(&fields[name]).to_owned();
        if self.messages.insert(id.to_owned()) {
            step.messages.push(Message {
                id: id.to_owned(),
                workspace: field("workspace"),
                event: field("event"),
                reason: field("reason"),
                digest: field("digest"),
            });
        }
    }

    fn insert(&mut self, resource: &'static str, object: Value, step: &mut Step) {
        let (metadata, spec) = (&object["metadata"], &object["spec"]);
        let name = text(&metadata["name"]).to_owned();
        let old = self.get(resource, &name);
        // A new watch repeats every object, and an error has no name.
        if name.is_empty() || old["metadata"]["resourceVersion"] == metadata["resourceVersion"] {
            return;
        }
        let differs = |field: &str| old["status"][field] != object["status"][field];
        let is_write = match resource {
            "workspaces" => differs("plan") || differs("holds") || differs("outputs"),
            "plans" => metadata["labels"]["ashlar.dev/pull-request-uid"].is_null(),
            // The other Leases show that the operator is alive.
            "leases" => name.starts_with("lock-"),
            "secrets" | "configmaps" => true,
            _ => false,
        };
        step.writes.extend(is_write.then(|| format!("{resource}/{name}")));
        if resource == "runs"
            && old.is_null()
            && spec["type"] == "Apply"
            && let Some(stack) = Stack::named(text(&spec["workspace"]))
        {
            step.applies.push((stack, text(&spec["digest"]).to_owned()));
        }
        if resource == "pullrequests" {
            read_pull_request(&object["status"], step);
        }
        if resource == "notifiers" {
            self.read_notifier(&object["status"], step);
        }
        self.objects.insert((resource, name), object);
    }

    fn read_notifier(&mut self, status: &Value, step: &mut Step) {
        let id = |entry: &Value| text(&entry["id"]).to_owned();
        for entry in items(&status["outbox"]) {
            self.record_message(&id(entry), entry, step);
        }
        step.now.outbox = items(&status["outbox"]).map(id).collect();
        step.now.failed.extend(items(&status["failures"]).map(id));
    }
}

fn read_pull_request(status: &Value, step: &mut Step) {
    let has_app = items(&status["workspaces"]).any(|entry| {
        entry["name"] == Stack::App.name() && matches!(text(&entry["phase"]), "Planned" | "NoChanges")
    });
    if status["result"] == "Succeeded" && !has_app {
        step.successes_without_app
            .insert(text(&status["headCommit"]).to_owned());
    }
}
