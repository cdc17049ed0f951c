//! Restores recorded objects into the etcd of the control plane that the test has to itself.
//!
//! The API server assigns a new UID to every object that it creates, but plan encryption, digests and owner references
//! depend on the recorded UIDs.

use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result};
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use crate::support::{
    MIRROR_PLACEHOLDER, installation::Installation, items, job, list_files, read_json, resource_name, text,
};

/// Reads the objects of a fixture, with times that do not depend on when it was recorded.
fn read_objects(fixture: &Path) -> Result<Vec<Value>> {
    let read = |path: &PathBuf| {
        let mut object = read_json(path)?;
        adjust_times(&mut object);
        // The API server derives the resource version from the etcd revision.
        object["metadata"]
            .as_object_mut()
            .context("the object has no metadata")?
            .remove("resourceVersion");
        Ok(object)
    };
    list_files(&fixture.join("objects"))?.iter().map(read).collect()
}

/// Leases have expired, and the next plan and notification are due. Cancellations, Jobs and PlanRequests, which expire, have just
/// occurred.
fn adjust_times(object: &mut Value) {
    let now = Timestamp::now();
    let next_run = match object["status"]["lastFailure"]["reason"].as_str() {
        Some("Cancelled") => format!("{:.0}", now + SignedDuration::from_hours(1)),
        _ => "2020-01-01T00:00:00Z".to_owned(),
    };
    let created = match object["kind"].as_str().unwrap_or_default() {
        // An approval counts only if it is newer than the admission policy, and only a user's latest decision counts.
        "ValidatingAdmissionPolicy" | "ValidatingAdmissionPolicyBinding" => json!("2020-01-01T00:00:00Z"),
        "PlanApproval" => json!("2020-01-02T00:00:00Z"),
        // An approval of a preview must not be older than its PullRequest.
        "PullRequest" => json!("2020-01-01T00:00:00Z"),
        "Secret" if job::is_secret(object) => json!(format!("{now:.0}")),
        "PlanRequest" => json!(format!("{now:.0}")),
        _ => object["metadata"]["creationTimestamp"].clone(),
    };
    for (pointer, value) in [
        ("/metadata/creationTimestamp", created),
        ("/spec/acquireTime", json!("2020-01-01T00:00:00.000000Z")),
        ("/spec/renewTime", json!("2020-01-01T00:00:00.000000Z")),
        ("/status/nextRunAt", json!(next_run)),
        ("/status/outbox/0/nextAttemptAt", json!("2020-01-01T00:00:00Z")),
    ] {
        if let Some(time) = object.pointer_mut(pointer) {
            *time = value;
        }
    }
}

/// Whether an object has one of Ashlar's kinds.
pub(crate) fn is_custom(object: &Value) -> bool {
    object["apiVersion"]
        .as_str()
        .is_some_and(|version| version.starts_with("ashlar.dev/"))
}

/// Restores the objects of a fixture, and returns them.
pub(crate) fn restore(installation: &Installation, fixture: &Path) -> Result<Vec<Value>> {
    restore_over(installation, fixture, &[])
}

/// Like [`restore`], for objects whose owners may be among the `existing` ones.
pub(crate) fn restore_over(
    installation: &Installation,
    fixture: &Path,
    existing: &[Value],
) -> Result<Vec<Value>> {
    let etcd = installation.cluster().storage();
    let mirror = installation.build.mirror()?.to_string_lossy();
    let recorded = read_objects(fixture)?;
    let mut objects = Vec::from_iter(&recorded);
    let mut restored = BTreeSet::from_iter(
        existing
            .iter()
            .map(|object| object["metadata"]["uid"].to_string()),
    );
    while !objects.is_empty() {
        // Owners come first, or the garbage collector would delete their dependents.
        let next = objects.iter().position(|object| {
            items(&object["metadata"]["ownerReferences"])
                .all(|owner| restored.contains(&owner["uid"].to_string()))
        });
        let object = objects.remove(next.context("the fixture lacks the owner of an object")?);
        etcd.put(
            &key(object)?,
            &object.to_string().replace(MIRROR_PLACEHOLDER, &mirror),
        )?;
        restored.insert(object["metadata"]["uid"].to_string());
    }
    Ok(recorded)
}

fn key(object: &Value) -> Result<String> {
    let (resource, metadata) = (resource_name(object)?, &object["metadata"]);
    let segments = [
        is_custom(object).then_some("ashlar.dev"),
        Some(&resource),
        metadata["namespace"].as_str(),
        Some(text(&metadata["name"])?),
    ];
    Ok(format!(
        "/registry/{}",
        Vec::from_iter(segments.into_iter().flatten()).join("/")
    ))
}
