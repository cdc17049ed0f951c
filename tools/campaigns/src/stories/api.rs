//! The API paths, objects and status fields that all families use.

use std::time::Duration;

use anyhow::Result;
use ashlar_testkit::testbed::Api;
use base64::Engine as _;
use serde_json::{Value, json};

pub(super) const ASHLAR: &str = "/apis/ashlar.dev/v1alpha1";
pub(super) const CORE: &str = "/api/v1";
pub(super) const POLICIES: &str = "/apis/ashlar.dev/v1alpha1/planpolicies";
pub(super) const REQUESTED_AT: &str = "ashlar.dev/requestedAt";
/// A new value of this annotation makes a Workspace look for commits, without requesting a plan.
pub(super) const CHECK_SOURCE: &str = "ashlar.dev/check-source";
/// A user's latest decision counts, and creation times have a resolution of one second.
pub(super) const DECISION_INTERVAL: Duration = Duration::from_millis(1100);
/// The reasons of a Workspace that is about to start a run, or is in one.
const WORK: [&str; 7] = [
    "",
    "Progressing",
    "Fetching",
    "Planning",
    "Applying",
    "Stopping",
    "LockHeld",
];

/// An object of Ashlar's API group.
pub(super) fn object(kind: &str, name: &str, spec: &Value) -> Value {
    json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec})
}

/// Lets the time pass until the next drift check or retry of the Workspace at `path`.
pub(super) fn make_run_due(api: &Api, path: &str) -> Result<()> {
    api.patch(
        &format!("{path}/status"),
        &json!({"status": {"nextRunAt": "2000-01-01T00:00:00Z"}}),
    )
}

/// Whether the run that [`make_run_due`] called for has not scheduled the next one yet.
pub(super) fn is_run_due(workspace: &Value) -> bool {
    text(&workspace["status"]["nextRunAt"]).starts_with("2000")
}

pub(super) fn list(api: &Api, collection: &str) -> Result<Vec<Value>> {
    Ok(serde_json::from_value(api.get(collection)?["items"].take())?)
}

/// Whether the API server rejected a request with this status code.
pub(super) fn has_status(error: &anyhow::Error, code: u16) -> bool {
    error.to_string().contains(&format!(" failed ({code}): "))
}

/// Decodes a state file in a Secret.
pub(super) fn decode_state(data: &Value) -> Result<Value> {
    let compressed = base64::engine::general_purpose::STANDARD.decode(text(data))?;
    let json = std::io::read_to_string(flate2::read::GzDecoder::new(compressed.as_slice()))?;
    Ok(serde_json::from_str(&json)?)
}

/// Returns an empty string for any value that is not a string.
pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// Returns no items for any value that is not an array.
pub(super) fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

/// Returns null if the status has no condition of this type.
pub(super) fn condition<'a>(status: &'a Value, kind: &str) -> &'a Value {
    let found = items(&status["conditions"]).find(|condition| condition["type"] == kind);
    found.unwrap_or(&Value::Null)
}

/// The reason of the `Ready` condition.
pub(super) fn reason(status: &Value) -> &str {
    text(&condition(status, "Ready")["reason"])
}

/// Whether the status of a Workspace is out of date, or shows a run that is in progress or about to start.
pub(super) fn is_working(workspace: &Value) -> bool {
    let status = &workspace["status"];
    status["observedGeneration"] != workspace["metadata"]["generation"]
        || !["", "Ended"].contains(&text(&status["run"]["phase"]))
        || WORK.contains(&reason(status))
}

/// Whether a plan was requested with an annotation, and has not ended.
pub(super) fn has_open_request(workspace: &Value) -> bool {
    let request = text(&workspace["metadata"]["annotations"][REQUESTED_AT]);
    !request.is_empty() && text(&workspace["status"]["lastHandledReconcileAt"]) != request
}
