//! The content of a Workspace's `status.internal`: facts that a later reconcile needs, and that no other field has.
//!
//! The CRD has no schema for the content, so a new fact needs no new CRD. Any fact can still be missing, because an
//! older CRD or an earlier release drops the whole field. A reader must never treat a missing fact as permission.
//!
//! Add a field with a default for a new fact. Increase the version only if the meaning of a stored fact changes.

use ashlar_api::WorkspaceStatus;
use ashlar_ownership::replica::{BOOKKEEPING_VERSION as VERSION, ReplicaComparison};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::{kubernetes::object_key::ObjectKey, reporting::contradiction::Contradiction};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Bookkeeping {
    /// Who suspended the Workspace, and why. `Workspace::recorded_suspension` reads this field from the JSON, so its
    /// name must not change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub suspension: Option<String>,
    /// Whether the failure in `status.lastFailure` is that of a destroy whose configuration has `prevent_destroy`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_destroy_prevented: bool,
    /// The evidence behind `StillDesired`, which reports that a GitOps tool may still desire the deleted Workspace.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub evidence: Option<RecordedEvidence>,
    /// The causes of some entries of `status.warnings`. A reconcile that cannot determine whether such a warning still
    /// applies retains it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<LastingWarning>,
    #[serde(skip_serializing_if = "Ongoing::is_empty")]
    pub ongoing: Ongoing,
    /// Absent unless the Workspace has a state and a replica of it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replica_comparison: Option<ReplicaComparison>,
    /// The input digest of a plan that the apply identity has contradicted, and how. It remains while new plans have the
    /// same inputs and readings.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub contradiction: Option<(String, Contradiction)>,
    /// The input digest of the last complete apply with an apply identity.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reviewed_inputs: Option<String>,
}

/// When the Workspace's problem and its waits began. Only metrics read these facts.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Ongoing {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub problem: Option<OngoingProblem>,
    /// When the pending changes first needed approval.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub approval_since: Option<Time>,
    /// When the wait for a state lock that a CLI holds began.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lock_since: Option<Time>,
    /// Whether the Workspace waits only for Workspaces whose own statuses show why. Their alerts then cover this wait.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_wait_explained: bool,
}

impl Ongoing {
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// A problem from which the Workspace has not recovered.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct OngoingProblem {
    /// The latest reason.
    pub reason: String,
    pub since: Time,
    /// Whether the condition `Stalled` accompanied that reason.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_stalled: bool,
}

/// Why a GitOps tool may still desire a deleted Workspace.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum RecordedEvidence {
    /// The named Workspace looks like a replacement for the deleted one, but uses another state.
    Lookalike(ObjectKey),
    Other,
}

/// The cause of an entry of `status.warnings` that outlasts a reconcile.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LastingWarning {
    /// The Workspace's Argo CD Application, Flux Kustomization or Helm release is missing or unreadable.
    UnreadableApplication,
    /// `spec.outputs.include` has this name, which is not that of an output.
    UnknownOutput(String),
    /// No module is downloaded from this host of `spec.moduleCredentials`.
    UnusedCredentials(String),
    MissingOptionalOutput(MissingOutput),
}

/// An optional `outputRef` whose output does not exist.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MissingOutput {
    /// The dependency, as `NAMESPACE/NAME`.
    pub workspace: String,
    pub output: String,
    /// The first outputs that the dependency has.
    pub existing: Vec<String>,
    /// The number of all its outputs.
    pub count: usize,
}

impl Bookkeeping {
    /// Reads the facts from `status.internal`. There are none if that field is absent, malformed or of another version.
    pub fn read(status: &WorkspaceStatus) -> Self {
        match &status.internal {
            Some(stored) if stored["version"] == VERSION => Self::deserialize(stored).unwrap_or_default(),
            _ => Self::default(),
        }
    }

    /// Edits the facts in the status. The field is absent if there are none.
    pub fn update(status: &mut WorkspaceStatus, edit: impl FnOnce(&mut Self)) {
        let mut facts = Self::read(status);
        edit(&mut facts);

        status.internal = None;
        if facts != Self::default() {
            let mut stored = json!(facts);
            stored["version"] = json!(VERSION);
            status.internal = Some(stored);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_internal(internal: serde_json::Value) -> WorkspaceStatus {
        WorkspaceStatus {
            internal: Some(internal),
            ..WorkspaceStatus::default()
        }
    }

    #[test]
    fn the_stored_format_is_read_and_written_unchanged() {
        let stored = with_internal(json!({
            "version": 1,
            "suspension": "by alice",
            "isDestroyPrevented": true,
            "evidence": {"lookalike": {"kind": "Workspace", "namespace": "prod", "name": "app"}},
            "warnings": [
                "unreadableApplication",
                {"unknownOutput": "id"},
                {"unusedCredentials": "git.test"},
                {"missingOptionalOutput": {"workspace": "team/net", "output": "id", "existing": ["ids"], "count": 1}},
            ],
            "ongoing": {
                "problem": {"reason": "LockHeld", "since": "2026-01-01T00:00:00Z", "isStalled": true},
                "approvalSince": "2026-01-02T00:00:00Z",
                "lockSince": "2026-01-03T00:00:00Z",
                "isWaitExplained": true,
            },
            "replicaComparison": {"passed": "uid"},
        }));
        let mut status = stored.clone();

        Bookkeeping::update(&mut status, |facts| assert_eq!(facts.warnings.len(), 4));
        assert_eq!(status, stored);

        Bookkeeping::update(&mut status, |facts| *facts = Bookkeeping::default());
        assert_eq!(status.internal, None);
    }

    #[test]
    fn only_a_valid_field_of_this_version_has_facts() {
        for (internal, expected) in [
            (
                json!({"version": 1, "isDestroyPrevented": true, "laterFact": 1}),
                true,
            ),
            (json!({"version": 2, "isDestroyPrevented": true}), false),
            (json!({"version": 1, "isDestroyPrevented": "yes"}), false),
            (json!("text"), false),
        ] {
            let facts = Bookkeeping::read(&with_internal(internal.clone()));

            assert_eq!(facts.is_destroy_prevented, expected, "{internal}");
        }
    }
}
