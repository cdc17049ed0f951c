//! The Secret through which the operator and a Job communicate.
//!
//! The Secret holds the whole run, so any replica can continue the run. A Workspace has at most one such Secret for its
//! own runs, and its previews have separate ones. The Secret exists from the start of a run until the result is in the
//! status. The operator and the Job need not be running at the same time, except when the Job reads shared outputs or
//! uses the provider cache.
//!
//! A Job normally executes one run, and that run's Secret owns it. A *reusable Job* executes several plans, and has a
//! Secret of its own with the settings of its Pod. The operator *assigns* a run to it by labelling the run's Secret.
//! From then on, both kinds of Job treat that Secret alike.
//!
//! A Job can outlive an operator upgrade, so the keys and their formats must remain readable.

use std::time::Duration;

use ashlar_api::ServiceAccountToken;
use k8s_openapi::{ByteString, api::core::v1::Secret};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::run::{run_state::RunState, transcript::Transcript};

pub const SECRET_TYPE: &str = "ashlar.dev/job";
/// The type of a reusable Job's own Secret.
pub const REUSABLE_SECRET_TYPE: &str = "ashlar.dev/reusable-job";
/// The label with the UID of a reusable Job's Secret. That Secret has it, and so do those of the assigned runs.
pub const REUSABLE_LABEL: &str = "ashlar.dev/reusable-job";
/// The annotation of the Secret that names its Workspace. The Secret's own name is a hash.
pub const WORKSPACE_NAME: &str = "ashlar.dev/workspace-name";
/// The ServiceAccount, Role and RoleBinding with which Jobs store states and plans.
pub const STORAGE_ACCOUNT: &str = "ashlar-job";

/// How long a reusable Job accepts runs.
pub const MAX_REUSE: Duration = Duration::from_secs(30 * 60);

/// The keys of the Secret.
pub mod key {
    /// The `RunInfo`, and a MAC of it that only the operator can compute. A reusable Job's Secret has a MAC of its name.
    pub const INFO: &str = "info";
    pub const MAC: &str = "mac";
    /// The location of the `RunRequest`.
    pub const REQUEST: &str = "request";
    pub const WORKSPACE_KEYS: &str = "keys";
    /// A kubeconfig for the storage account. Its token expires with the Secret.
    pub const KUBECONFIG: &str = "kubeconfig";
    /// If the Pod has the apply identity, tokens of the Workspace's ordinary account by [`super::token_file`].
    pub const ORDINARY_TOKENS: &str = "ordinary-tokens";
    /// The `Ticket` for the operator's provider cache, if that is enabled.
    pub const PROVIDER_CACHE: &str = "provider-cache";
    /// Commands to the Job, whose values do not matter.
    pub const CONFIRMED: &str = "confirmed";
    pub const CANCELLED: &str = "cancelled";
    /// The Workspace is gone, so the Job deletes the Secret when it ends.
    pub const ORPHANED: &str = "orphaned";
    /// The Job's latest `OutputsQuery`, and the operator's `OutputsResponse`.
    pub const OUTPUTS_QUERY: &str = "outputs-query";
    pub const OUTPUTS_RESPONSE: &str = "outputs-response";
    /// The Job's progress and result.
    /// A reusable Job also writes it to its own Secret, to show that it has started.
    pub const REPORT: &str = "report";
    /// The API server's message, if a ResourceQuota has rejected the Job itself.
    pub const REJECTED: &str = "rejected";
    /// The [`super::Assignment`]. A reusable Job's Secret has the value that the Secrets of its runs must have.
    pub const ASSIGNMENT: &str = "assignment";
    /// In a reusable Job's Secret: the Job gets no further runs, and ends after those that it has.
    pub const CLOSED: &str = "closed";
}

/// The environment variables that connect a Job to its Secret.
pub mod variable {
    pub const KUBECONFIG: &str = "ASHLAR_JOB_KUBECONFIG";
    pub const SECRET: &str = "ASHLAR_JOB_SECRET";
    /// Distinguishes the Secret from that of a later run.
    pub const SECRET_UID: &str = "ASHLAR_JOB_SECRET_UID";
    /// The directory with the tokens of the Pod's ServiceAccount.
    pub const TOKENS: &str = "ASHLAR_JOB_TOKENS";
    /// The container's limit for ephemeral storage, in bytes.
    pub const STORAGE_LIMIT: &str = "ASHLAR_JOB_STORAGE_LIMIT";
    /// The size limits of the Pod's `emptyDir` volumes: a JSON object with a quantity for each volume's name.
    pub const VOLUME_LIMITS: &str = "ASHLAR_JOB_VOLUME_LIMITS";
}

/// The value of [`key::REPORT`].
#[derive(Default, Serialize, Deserialize)]
pub struct JobReport {
    pub state: RunState,
    pub transcript: Transcript,
    /// Set if the Job has stopped the run without a command from the operator.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stopped: Option<JobStop>,
}

/// Why a Job has stopped a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum JobStop {
    /// The Pod is being terminated.
    Terminated,
    /// A reusable Job cannot start the run in time, or cannot isolate it from its other runs.
    Declined,
}

/// Names the reusable Job that executes a run.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Assignment {
    /// The name and UID of the Job's Secret.
    pub secret: String,
    pub uid: String,
    /// Prevents a user who can create Secrets, but not read them, from assigning runs to the Job.
    pub mac: String,
}

impl Assignment {
    pub fn job_name(&self) -> String {
        format!("ashlar-plans-{}", hex::encode(&Sha256::digest(&self.uid)[..5]))
    }
}

/// The name of a run's Secret. `lane` is the name of the Workspace, except for a preview; see `RunInfo::lane`.
pub fn secret_name(lane: &str) -> String {
    format!("ashlar-job-{}", hex::encode(&Sha256::digest(lane)[..12]))
}

/// The name of the projected file that holds a token with these settings.
pub fn token_file(settings: &ServiceAccountToken) -> String {
    let identity = json!([settings.audience, settings.expiration_seconds]).to_string();
    hex::encode(&Sha256::digest(identity)[..8])
}

pub fn encode(value: &impl Serialize) -> ByteString {
    // These types have no map keys or values that MessagePack cannot represent.
    ByteString(rmp_serde::to_vec_named(value).unwrap_or_default())
}

pub fn entry<'a>(secret: &'a Secret, key: &str) -> Option<&'a [u8]> {
    Some(&secret.data.as_ref()?.get(key)?.0)
}

pub fn decode<T: DeserializeOwned>(secret: &Secret, key: &str) -> Option<T> {
    rmp_serde::from_slice(entry(secret, key)?).ok()
}

/// A merge patch that sets one key. It includes the UID, so it fails if another Secret has replaced this one.
pub fn patch(secret: &Secret, key: &str, value: &impl Serialize) -> Value {
    json!({"metadata": {"uid": secret.metadata.uid}, "data": {key: encode(value)}})
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The final report of an apply, as a Job of the first version with Jobs writes it.
    #[test]
    fn a_report_of_version_1_is_readable() {
        let basis = json!({"inputs": "i", "lineage": "l", "serial": 2, "begunPlan": "sha256:aa"});
        let applied =
            json!({"Applied": {"digest": "sha256:aa", "basis": basis, "outputs": [], "summary": "1 added"}});
        let result = json!({"version": "V1", "outcome": {"Ok": applied}, "state": null, "uncertain": []});
        let transcript = json!({"started_at": "2026-01-01T00:00:00Z", "finished_at": null, "diagnostics": [], "lines": ["a"], "bytes": 1, "omitted": 0});
        let report: JobReport =
            serde_json::from_value(json!({"state": {"Finished": result}, "transcript": transcript})).unwrap();
        let decoded: JobReport = rmp_serde::from_slice(&encode(&report).0).unwrap();
        assert!(matches!(&decoded.state, RunState::Finished(result) if result.outcome.is_ok()));
        assert_eq!(
            (decoded.state, decoded.transcript.lines()),
            (report.state, vec!["a".to_owned()])
        );
    }
}
