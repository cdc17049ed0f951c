//! The stored objects, and the fields that the server maintains in them.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Map, Value, json};

use super::{ApiPath, resources};

#[derive(Default)]
pub(super) struct Store {
    objects: BTreeMap<ApiPath, Value>,
    /// By the path of the Pod.
    logs: BTreeMap<ApiPath, String>,
    /// Each accepted write or deletion. Its position is the resource version of a change.
    history: Vec<(ApiPath, Value)>,
}

impl Store {
    pub(super) fn get(&self, path: &ApiPath) -> Option<&Value> {
        self.objects.get(path)
    }

    /// The objects of a collection, sorted by namespace and name.
    pub(super) fn list(&self, collection: &ApiPath) -> impl Iterator<Item = (&ApiPath, &Value)> {
        self.objects.iter().filter(|(path, _)| collection.covers(path))
    }

    /// Stores an object and returns it. A terminating object that loses its last finalizer is removed instead.
    pub(super) fn write(&mut self, path: &ApiPath, object: Value) -> Value {
        let object = self.complete(path, object);
        let had_finalizers = self.get(path).is_some_and(|old| !finalizers(old).is_empty());

        if is_terminating(&object) && had_finalizers && finalizers(&object).is_empty() {
            self.objects.remove(path);
        } else {
            self.objects.insert(path.clone(), object.clone());
        }
        self.history.push((path.clone(), object.clone()));
        object
    }

    pub(super) fn remove(&mut self, path: &ApiPath) {
        if let Some(object) = self.objects.remove(path) {
            self.history.push((path.clone(), object));
        }
    }

    /// Returns the object as [`Self::write`] would store it. A UID or generation in `object` takes precedence.
    pub(super) fn complete(&self, path: &ApiPath, mut object: Value) -> Value {
        let old = self.get(path);
        let next_version = self.history.len() + 1;
        if path.resource == "secrets" {
            encode_string_data(&mut object);
        }

        object["metadata"]["name"] = json!(path.name);
        if let Some(namespace) = &path.namespace {
            object["metadata"]["namespace"] = json!(namespace);
        }
        if object["metadata"]["uid"].is_null() {
            object["metadata"]["uid"] = match old {
                Some(old) => old["metadata"]["uid"].clone(),
                None => json!(format!("uid-{next_version}")),
            };
        }
        if object["metadata"]["generation"].is_null() && resources::has_generation(&path.resource) {
            object["metadata"]["generation"] = json!(generation(path, old, &object));
        }

        // A write that changes nothing keeps the resource version.
        if let Some(old) = old {
            object["metadata"]["resourceVersion"] = old["metadata"]["resourceVersion"].clone();
        }
        if old != Some(&object) {
            object["metadata"]["resourceVersion"] = json!(next_version.to_string());
        }
        object
    }

    /// The resource version of a list.
    pub(super) fn version(&self) -> String {
        self.history.len().to_string()
    }

    pub(super) fn history(&self) -> &[(ApiPath, Value)] {
        &self.history
    }

    pub(super) fn log(&self, pod: &ApiPath) -> &str {
        self.logs.get(pod).map_or("", String::as_str)
    }

    pub(super) fn set_log(&mut self, pod: ApiPath, text: &str) {
        self.logs.insert(pod, text.to_owned());
    }
}

pub(super) fn finalizers(object: &Value) -> &[Value] {
    object["metadata"]["finalizers"]
        .as_array()
        .map_or(&[], Vec::as_slice)
}

pub(super) fn is_terminating(object: &Value) -> bool {
    object["metadata"]["deletionTimestamp"].is_string()
}

/// Applies a JSON merge patch, as defined in RFC 7386.
pub(super) fn merge(target: &mut Value, patch: &Value) {
    let Some(changes) = patch.as_object() else {
        *target = patch.clone();
        return;
    };

    let mut members = match target.take() {
        Value::Object(members) => members,
        _ => Map::new(),
    };
    for (name, change) in changes {
        if change.is_null() {
            members.remove(name);
        } else {
            merge(members.entry(name).or_insert(Value::Null), change);
        }
    }
    *target = Value::Object(members);
}

fn generation(path: &ApiPath, old: Option<&Value>, new: &Value) -> u64 {
    let Some(old) = old else {
        return 1;
    };

    let desired_state = |object: &Value| {
        let mut fields = object.as_object().cloned().unwrap_or_default();
        for name in ["apiVersion", "kind", "metadata"] {
            fields.remove(name);
        }
        if resources::has_status_subresource(&path.resource) {
            fields.remove("status");
        }
        fields
    };
    let begins_deletion = is_terminating(new) && !is_terminating(old);
    let is_changed = begins_deletion || desired_state(old) != desired_state(new);

    old["metadata"]["generation"].as_u64().unwrap_or_default() + u64::from(is_changed)
}

/// Moves the write-only field `stringData` of a Secret into `data`.
fn encode_string_data(secret: &mut Value) {
    let removed = secret
        .as_object_mut()
        .and_then(|fields| fields.remove("stringData"));
    let Some(Value::Object(entries)) = removed else {
        return;
    };

    for (key, text) in entries {
        secret["data"][key] = json!(STANDARD.encode(text.as_str().unwrap_or_default()));
    }
}
