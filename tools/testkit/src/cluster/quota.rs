//! The ResourceQuota and LimitRange of a namespace in strict tests, and retries of the requests that quota admission rejects.
//!
//! No test reaches the limits. They exist for their side effects: a create can fail with 409 Conflict, and Pods get defaults.

use std::process::{ExitStatus, Output};
use std::thread;
use std::time::Duration;

use anyhow::Result;
use serde_json::{Map, Value, json};

use super::Api;

/// The name of both objects.
pub const NAME: &str = "strict";
pub(super) const RETRY_DELAY: Duration = Duration::from_millis(100);
const MAX_ATTEMPTS: u32 = 30;

const HARD: [(&str, &str); 19] = [
    ("secrets", "100k"),
    ("configmaps", "100k"),
    ("pods", "100k"),
    ("count/jobs.batch", "100k"),
    ("count/leases.coordination.k8s.io", "100k"),
    ("count/notifiers.ashlar.dev", "100k"),
    ("count/operations.ashlar.dev", "100k"),
    ("count/planapprovals.ashlar.dev", "100k"),
    ("count/planrequests.ashlar.dev", "100k"),
    ("count/plans.ashlar.dev", "100k"),
    ("count/providerconfigs.ashlar.dev", "100k"),
    ("count/pullrequests.ashlar.dev", "100k"),
    ("count/repositories.ashlar.dev", "100k"),
    ("count/runs.ashlar.dev", "100k"),
    ("count/workspaces.ashlar.dev", "100k"),
    ("requests.cpu", "10k"),
    ("requests.memory", "100Ti"),
    ("requests.ephemeral-storage", "100Ti"),
    ("limits.memory", "100Ti"),
];

/// Creates the ResourceQuota and the LimitRange in an existing namespace.
pub fn install(api: &Api, namespace: &str) -> Result<()> {
    let path = format!("/api/v1/namespaces/{namespace}");
    let defaults = json!({
        "type": "Container",
        "defaultRequest": {"cpu": "50m", "memory": "64Mi", "ephemeral-storage": "64Mi"},
        "default": {"cpu": "4", "memory": "8Gi", "ephemeral-storage": "32Gi"},
    });
    api.post(
        &format!("{path}/limitranges"),
        &object("LimitRange", NAME, json!({"limits": [defaults]})),
    )?;

    create(api, namespace, NAME, &HARD)
}

/// Creates a ResourceQuota that admission can use immediately. `limits` are pairs of a resource and a quantity.
pub fn create(api: &Api, namespace: &str, name: &str, limits: &[(&str, &str)]) -> Result<()> {
    let path = format!("/api/v1/namespaces/{namespace}/resourcequotas");
    let hard = Map::from_iter(
        limits
            .iter()
            .map(|&(resource, limit)| (resource.to_owned(), json!(limit))),
    );
    let used = Map::from_iter(hard.keys().map(|resource| (resource.clone(), json!("0"))));
    api.post(&path, &object("ResourceQuota", name, json!({"hard": hard})))?;
    // Each admitted request updates the status. That is cheaper without managed fields, which then stay absent.
    api.patch(
        &format!("{path}/{name}"),
        &json!({"metadata": {"managedFields": [{}]}}),
    )?;
    // Admission rejects a kind whose usage is unknown, and the quota controller takes up to 30 seconds to discover a CRD.
    // It retains a usage that it cannot compute yet, and corrects these zeros whenever it recomputes the quota.
    api.patch(
        &format!("{path}/{name}/status"),
        &json!({"status": {"hard": hard, "used": used}}),
    )
}

fn object(kind: &str, name: &str, spec: Value) -> Value {
    json!({"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, "spec": spec})
}

/// Whether an error says that quota admission rejected a request that can be repeated unchanged.
pub(super) fn is_transient(message: &str) -> bool {
    let causes = [
        "Operation cannot be fulfilled on resourcequotas",
        "status unknown for quota",
    ];
    causes.iter().any(|cause| message.contains(cause))
}

/// Repeats a kubectl command while quota admission rejects it temporarily, and returns its last output.
///
/// If `kubectl create` created only some objects of a list, it is not an error that they exist in the next attempt.
pub fn retry(mut kubectl: impl FnMut() -> Result<Output>) -> Result<Output> {
    let (mut attempts, mut is_partly_done) = (1, false);
    loop {
        let mut output = kubectl()?;
        if output.status.success() {
            return Ok(output);
        }
        let errors = String::from_utf8_lossy(&output.stderr).into_owned();
        if attempts == MAX_ATTEMPTS || !is_transient(&errors) {
            if is_partly_done && all_exist(&errors) {
                output.status = ExitStatus::default();
            }
            return Ok(output);
        }
        is_partly_done |= !output.stdout.is_empty();
        attempts += 1;
        thread::sleep(RETRY_DELAY);
    }
}

/// Whether kubectl reports only objects that exist already.
fn all_exist(stderr: &str) -> bool {
    let mut errors = stderr
        .lines()
        .filter(|line| !line.starts_with("Warning:"))
        .peekable();
    errors.peek().is_some() && errors.all(|line| line.starts_with("Error from server (AlreadyExists)"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const QUOTA: &str =
        "Error from server (Conflict): Operation cannot be fulfilled on resourcequotas \"strict\"\n";
    const EXISTS: &str = "Error from server (AlreadyExists): secrets \"a\" already exists\n";

    #[test]
    fn only_errors_of_quota_bookkeeping_are_transient() {
        assert!(is_transient(QUOTA));
        assert!(is_transient(
            "secrets \"a\" is forbidden: status unknown for quota: strict"
        ));
        for message in [
            EXISTS,
            "Operation cannot be fulfilled on secrets \"a\"",
            "secrets \"a\" is forbidden: exceeded quota: strict",
        ] {
            assert!(!is_transient(message), "{message}");
        }
    }

    #[test]
    fn a_list_is_complete_if_every_error_is_about_an_existing_object() {
        assert!(all_exist(&format!("{EXISTS}Warning: deprecated\n{EXISTS}")));
        assert!(!all_exist(&format!("{EXISTS}{QUOTA}")));
        assert!(!all_exist(""));
    }
}
