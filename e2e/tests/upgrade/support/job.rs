//! The Secret through which the operator and a Job communicate.

use anyhow::Result;
use serde_json::Value;

use super::{decode, installation::Installation, poll};

pub(crate) const SECRET_TYPE: &str = "ashlar.dev/job";
pub(crate) const REUSABLE_SECRET_TYPE: &str = "ashlar.dev/reusable-job";

/// Whether the object is the Secret of a run or of a reusable Job.
pub(crate) fn is_secret(object: &Value) -> bool {
    object["type"] == SECRET_TYPE || object["type"] == REUSABLE_SECRET_TYPE
}

pub(crate) fn is_secret_of(secret: &Value, workspace: &str) -> bool {
    secret["type"] == SECRET_TYPE
        && secret["metadata"]["annotations"]["ashlar.dev/workspace-name"] == workspace
}

/// Returns the Secret of a Workspace's Job, if it has one.
pub(crate) fn secret(cluster: &Installation, workspace: &str) -> Result<Option<Value>> {
    let secrets = cluster.list(&["secrets", &format!("--field-selector=type={SECRET_TYPE}")])?;
    Ok(secrets.into_iter().find(|secret| is_secret_of(secret, workspace)))
}

/// Whether the Secret has this key, and its MessagePack value contains `text`.
pub(crate) fn has_entry(secret: &Value, key: &str, text: &str) -> bool {
    decode(&secret["data"][key]).is_ok_and(|value| String::from_utf8_lossy(&value).contains(text))
}

/// Waits until [`has_entry`] is true for the Secret of a Workspace's Job.
pub(crate) fn wait_for_entry(
    cluster: &Installation,
    workspace: &str,
    key: &str,
    text: &str,
) -> Result<Value> {
    poll(
        &format!("the Job of {workspace} has the entry {key} with {text:?}"),
        || Ok(secret(cluster, workspace)?.filter(|secret| has_entry(secret, key, text))),
    )
}
