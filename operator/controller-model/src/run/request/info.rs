//! The identity and the cause of a run. This part of a request contains no secrets.

use ashlar_api::{Attribution, PlanKind, RunApproval};
use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::{
    kubernetes::{object_name::name_prefix, workspace_ref::WorkspaceRef},
    previews::preview::PreviewInfo,
};

/// Leaves room for the suffix of a Job's name within the 63 characters of a label value.
const MAX_JOB_PREFIX_CHARS: usize = 40;

/// Identifies a run. A Workspace has at most one run at a time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunId {
    pub workspace_uid: String,
    pub requested_at: Timestamp,
}

/// Why a run was started. The executor returns it with the run's state.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RunInfo {
    pub id: RunId,
    pub workspace: WorkspaceRef,
    /// The Workspace's `metadata.generation` when the run was requested.
    pub generation: i64,
    pub kind: RunKind,
    /// The value of `status.plan.cause` for the plan that is created or applied.
    pub cause: Option<String>,
    /// The fetched revision that is planned or applied.
    pub revision: Option<String>,
    /// The digest of the inputs of a plan or apply.
    pub inputs_digest: Option<String>,
    /// What the reconciler must confirm once a plan or apply holds the state lock.
    pub precondition: Option<Precondition>,
    pub annotations: HandledAnnotations,
    /// Set if the run is a preview of a proposed change.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preview: Option<PreviewInfo>,
    /// Whether this is a periodic drift check that no apply is waiting for.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_low_priority: bool,
    /// The authors and the commit of a plan. The run's result adds the names of the changed inputs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attribution: Option<Box<Attribution>>,
}

/// The kind of a run. Unlike [`super::RunAction`], it has no parameters that could be secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RunKind {
    /// Fetches the source for a plan of this kind.
    Fetch(PlanKind),
    Plan(PlanKind, Cause),
    Apply(PlanKind),
    /// Records that a user has checked the changes that an interrupted apply left with an unknown outcome.
    Settle,
    /// Rewrites the state with the active encryption key.
    Reencrypt,
    /// Stores the *holds* with the state. A hold lists changes that need approval in any later plan.
    StoreHolds,
    /// Checks and updates the copy of the state in an outside backend.
    Replicate,
    /// Releases the state of a deleted Workspace.
    Finalize,
}

/// Why a plan is needed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Cause {
    NeverPlanned,
    ModeChanged,
    InputsChanged,
    StateChanged,
    Requested,
    /// A periodic drift check is due.
    Interval,
    /// The previous plan only invoked actions.
    Invoked,
    /// The previous plan deferred changes.
    Deferred,
    /// The rules changed after they were evaluated for the pending plan.
    PolicyChanged,
    Operation,
    PullRequest,
    PlanRequest,
}

impl Cause {
    /// The value of `status.plan.cause`.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::NeverPlanned => "Initial",
            Self::ModeChanged => "ModeChanged",
            Self::InputsChanged => "InputsChanged",
            Self::StateChanged => "StateChanged",
            Self::Requested => "Requested",
            Self::Interval => "DriftCheck",
            Self::Invoked => "ActionsInvoked",
            Self::Deferred => "ChangesDeferred",
            Self::PolicyChanged => "PolicyChanged",
            Self::Operation => "Operation",
            Self::PullRequest => "PullRequest",
            Self::PlanRequest => "PlanRequest",
        }
    }
}

/// The *lane* of a run: a name that it shares with the runs that must not execute at the same time.
///
/// A Workspace's own runs have the lane `WORKSPACE`, and its previews of one change have `WORKSPACE/CHANGE_UID`.
pub fn lane(workspace: &WorkspaceRef, preview: Option<&PreviewInfo>) -> String {
    match preview {
        Some(preview) => format!("{}/{}", workspace.name, preview.uid),
        None => workspace.name.clone(),
    }
}

impl RunInfo {
    /// The name of the Run object.
    pub fn object_name(&self) -> String {
        format!("{}-{}", name_prefix(&self.workspace.name), self.name_suffix())
    }

    /// Like the name of the Run object, but short enough for a label value.
    pub fn job_name(&self) -> String {
        let prefix: String = self
            .workspace
            .name
            .replace('.', "-")
            .chars()
            .take(MAX_JOB_PREFIX_CHARS)
            .collect();
        format!("{}-{}", prefix.trim_end_matches('-'), self.name_suffix())
    }

    /// Identifies the runs that cannot execute concurrently: those of a Workspace, or its previews of one pull request.
    pub fn lane(&self) -> String {
        lane(&self.workspace, self.preview.as_ref())
    }

    fn name_suffix(&self) -> String {
        let verb = if matches!(self.kind, RunKind::Apply(_)) {
            "apply"
        } else {
            "plan"
        };
        let id = Sha256::digest(format!("{} {}", self.id.workspace_uid, self.id.requested_at));
        format!("{verb}-{}", hex::encode(&id[..5]))
    }

    /// How the plan of an apply passed the gate.
    pub fn approval(&self) -> Option<&RunApproval> {
        match &self.precondition {
            Some(Precondition::Approved { approval, .. }) => Some(approval),
            _ => None,
        }
    }
}

/// What must still be true when a run leaves the queue. The run waits until the reconciler has confirmed that.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Precondition {
    /// For a plan: the spec has not changed, and no other replica has recorded a run. `fingerprint` is a hash of the
    /// generation and of the status fields that such a run would change.
    Unchanged { fingerprint: String },
    /// For an apply: the gate still admits the plan with this digest, and the request's variables and environment are
    /// still current. `values_hash` is a keyed hash of those variables and that environment.
    Approved {
        digest: String,
        values_hash: Option<String>,
        approval: RunApproval,
    },
}

/// The annotation values and other requests that a run responds to. The status records them as handled when the run
/// ends, so a request that arrives during the run causes another one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct HandledAnnotations {
    /// The value of an annotation that requests a reconcile: `ashlar.dev/requestedAt`, or its Flux equivalent.
    pub requested_at: Option<String>,
    /// The value of the other of the two annotations that request a reconcile.
    pub other_requested_at: Option<String>,
    /// The value of `ashlar.dev/settled`: the addresses of the interrupted changes that a user has resolved.
    pub settled: Option<String>,
    /// Set only while a new value of `ashlar.dev/upgradeProviders` is unhandled.
    pub provider_upgrade: Option<String>,
    /// The value to store in `status.source.checkedFor` after a fetch.
    pub source_check: Option<String>,
    /// The value to store in `status.plannedDependencies` after a plan.
    pub dependencies: Option<String>,
    /// The value to store in `status.replica.checkedFor` if the run reports on the copy of the state in an outside
    /// backend.
    pub replica_check: Option<String>,
}

impl HandledAnnotations {
    /// Whether the value of the reconcile request differs from the last `handled` value.
    pub fn is_new_request(&self, handled: Option<&String>) -> bool {
        self.requested_at.is_some() && self.requested_at.as_ref() != handled
    }
}
