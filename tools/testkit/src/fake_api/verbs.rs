//! The rules for creating, updating and deleting an object.

use http::Method;
use serde_json::{Value, json};

use super::store::{Store, finalizers, is_terminating, merge};
use super::{ApiPath, Failure, Request, resources};
use crate::clock;

/// The fields of the metadata that a client cannot set.
const SERVER_FIELDS: [&str; 4] = ["uid", "generation", "creationTimestamp", "deletionTimestamp"];

/// The change that an accepted request asks for.
pub(super) enum Change {
    Write(ApiPath, Value),
    Remove(ApiPath),
}

pub(super) fn create(store: &Store, request: &Request) -> Result<Change, Failure> {
    let mut object = request.body.clone();
    let metadata = &object["metadata"];
    let path = match (metadata["name"].as_str(), metadata["generateName"].as_str()) {
        (Some(name), _) => request.path.with_name(name),
        (None, Some(prefix)) => request
            .path
            .with_name(&format!("{prefix}{:0>5}", store.version())),
        (None, None) => {
            return Err(Failure::invalid(
                &request.path,
                "name or generateName is required",
            ));
        }
    };

    ensure_names(&path, &object)?;
    if metadata["resourceVersion"].is_string() {
        let message = "resourceVersion should not be set on objects to be created";
        return Err(Failure::new(500, message));
    }
    if store.get(&path).is_some() {
        return Err(Failure::already_exists(&path));
    }

    for name in SERVER_FIELDS {
        copy_field(&Value::Null, &mut object["metadata"], name);
    }
    object["metadata"]["creationTimestamp"] = now();
    if resources::has_status_subresource(&path.resource) {
        copy_field(&Value::Null, &mut object, "status");
    }
    Ok(Change::Write(path, object))
}

/// Handles a PUT or a PATCH, of an object or its status.
pub(super) fn update(old: &Value, request: &Request) -> Result<Change, Failure> {
    let path = request.path.object();
    let requested = if request.method == Method::PATCH {
        let mut patched = old.clone();
        merge(&mut patched, &request.body);
        patched
    } else {
        check_replacement(&path, old, &request.body)?;
        request.body.clone()
    };

    ensure_names(&path, &requested)?;
    if differs(&requested["metadata"], old, "resourceVersion") {
        let cause =
            "the object has been modified; please apply your changes to the latest version and try again";
        return Err(Failure::conflict(&path, cause));
    }

    // As for a custom resource, the rest of the request is ignored. That includes a UID in a patch.
    if request.path.subresource.is_some() {
        let mut object = old.clone();
        copy_field(&requested, &mut object, "status");
        return Ok(Change::Write(path, object));
    }

    validate(&path, old, &requested)?;
    let mut object = requested;
    for name in SERVER_FIELDS {
        copy_field(&old["metadata"], &mut object["metadata"], name);
    }
    // The store counts the generation.
    copy_field(&Value::Null, &mut object["metadata"], "generation");
    if resources::has_status_subresource(&path.resource) {
        copy_field(old, &mut object, "status");
    }
    Ok(Change::Write(path, object))
}

pub(super) fn delete(old: &Value, request: &Request) -> Result<Change, Failure> {
    let path = request.path.clone();
    for name in ["uid", "resourceVersion"] {
        if differs(&request.body["preconditions"], old, name) {
            return Err(Failure::conflict(&path, &format!("Precondition failed: {name}")));
        }
    }

    if finalizers(old).is_empty() {
        return Ok(Change::Remove(path));
    }

    let mut object = old.clone();
    if !is_terminating(old) {
        object["metadata"]["deletionTimestamp"] = now();
        copy_field(&Value::Null, &mut object["metadata"], "generation");
    }
    Ok(Change::Write(path, object))
}

/// The preconditions of a PUT.
fn check_replacement(path: &ApiPath, old: &Value, new: &Value) -> Result<(), Failure> {
    if differs(&new["metadata"], old, "uid") {
        return Err(Failure::conflict(path, "Precondition failed: uid"));
    }

    let has_version = new["metadata"]["resourceVersion"].is_string();
    if !has_version && !resources::allows_unconditional_update(&path.resource) {
        let cause = "metadata.resourceVersion must be specified for an update";
        return Err(Failure::invalid(path, cause));
    }
    Ok(())
}

fn validate(path: &ApiPath, old: &Value, new: &Value) -> Result<(), Failure> {
    if differs(&new["metadata"], old, "uid") {
        return Err(Failure::invalid(path, "metadata.uid: field is immutable"));
    }

    let adds_finalizer = finalizers(new).iter().any(|name| !finalizers(old).contains(name));
    if is_terminating(old) && adds_finalizer {
        let cause = "no new finalizers can be added if the object is being deleted";
        return Err(Failure::invalid(path, cause));
    }

    let content = ["immutable", "data", "binaryData", "stringData"];
    if old["immutable"] == true && content.iter().any(|name| old[name] != new[name]) {
        return Err(Failure::invalid(
            path,
            "data is immutable when `immutable` is set",
        ));
    }
    Ok(())
}

fn ensure_names(path: &ApiPath, object: &Value) -> Result<(), Failure> {
    match path.names(object) {
        true => Ok(()),
        false => Err(Failure::new(
            400,
            "the name or namespace of the object does not match the URL",
        )),
    }
}

/// Whether `expected` has this field, and the metadata of the stored object has another value.
fn differs(expected: &Value, stored: &Value, name: &str) -> bool {
    !expected[name].is_null() && expected[name] != stored["metadata"][name]
}

/// Removes the field from `target` if `source` lacks it.
fn copy_field(source: &Value, target: &mut Value, name: &str) {
    if !source[name].is_null() {
        target[name] = source[name].clone();
    } else if let Some(fields) = target.as_object_mut() {
        fields.remove(name);
    }
}

fn now() -> Value {
    json!(clock::in_seconds(clock::now()))
}
