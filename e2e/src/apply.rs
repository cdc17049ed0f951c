//! Sends the requests of a client-side `kubectl apply` for the kinds that scenarios write most.
//!
//! kubectl downloads and parses the OpenAPI description for each command, which takes more CPU time than a small plan.

use anyhow::Result;
use serde_json::{Map, Value, json};

use crate::Reader;

const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";
const OPTIONS: &str = "fieldManager=kubectl-client-side-apply&fieldValidation=Strict";

/// Applies a sequence of JSON objects. `None` leaves other manifests, and the reporting of errors, to kubectl.
pub(crate) fn without_kubectl(reader: &Reader, namespace: &str, manifest: &str) -> Option<()> {
    // kubectl has its own rules for null fields.
    if manifest.contains(":null") {
        return None;
    }

    let objects = serde_json::Deserializer::from_str(manifest).into_iter();
    let objects: Vec<Value> = objects.collect::<Result<_, _>>().ok()?;
    objects
        .into_iter()
        .try_for_each(|object| apply(reader, namespace, object))
}

fn apply(reader: &Reader, namespace: &str, object: Value) -> Option<()> {
    let collection = match object["kind"].as_str()? {
        kind @ ("Workspace" | "Secret" | "ConfigMap" | "Notifier") => {
            Reader::collection(namespace, &kind.to_lowercase())?
        }
        _ => return None,
    };
    let name = object["metadata"]["name"].as_str()?.to_owned();
    let mut object = with_last_applied(object, namespace)?;

    // An attempt to create an existing object would count against the quota.
    let Some(current) = reader.get(&collection, &name).ok()? else {
        return reader
            .api()
            .post(&format!("{collection}?{OPTIONS}"), &object)
            .ok();
    };
    let previous = current["metadata"]["annotations"][LAST_APPLIED].as_str()?;
    add_removals(&serde_json::from_str(previous).ok()?, &mut object);
    reader
        .api()
        .patch(&format!("{collection}/{name}?{OPTIONS}"), &object)
        .ok()
}

fn with_last_applied(mut object: Value, namespace: &str) -> Option<Value> {
    let metadata = object["metadata"].as_object_mut()?;
    metadata.entry("namespace").or_insert(json!(namespace));
    let annotations = metadata.entry("annotations").or_insert(json!({}));
    annotations.as_object_mut()?.remove(LAST_APPLIED);

    // With Go's escapes, kubectl changes nothing if it applies the same manifest.
    let applied = format!("{object}\n")
        .replace('<', "\\u003c")
        .replace('>', "\\u003e")
        .replace('&', "\\u0026");
    object["metadata"]["annotations"][LAST_APPLIED] = applied.into();
    Some(object)
}

/// Turns an object into a merge patch, which also removes the fields that only the previous manifest had.
fn add_removals(previous: &Value, object: &mut Value) {
    let Some(fields) = object.as_object_mut() else {
        return;
    };
    for (name, old) in previous.as_object().into_iter().flat_map(Map::iter) {
        add_removals(old, fields.entry(name).or_insert(Value::Null));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_patch_removes_the_fields_that_left_the_manifest() {
        let previous =
            json!({"spec": {"plan": {"targets": ["a"], "refresh": false}, "state": {"suffix": "a"}}});
        let mut object = json!({"spec": {"plan": {"targets": ["b"]}, "mode": "Destroy"}});

        add_removals(&previous, &mut object);
        let spec = json!({"plan": {"targets": ["b"], "refresh": null}, "state": null, "mode": "Destroy"});
        assert_eq!(object, json!({"spec": spec}));
    }
}
