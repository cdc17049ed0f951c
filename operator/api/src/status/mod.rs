//! The status of a Workspace. Lists and messages are truncated, and no field contains a sensitive value.
//!
//! | Module | Contents |
//! |---|---|
//! | `inputs` | The fetched source, pinned modules and providers, and the hashes of inputs |
//! | `plan` | The latest plan |
//! | `run` | The progress of a run, its uncertain changes and its failure |
//! | `state` | The state, its lock and its outputs |

mod inputs;
mod plan;
mod run;
mod state;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};
use kube::KubeSchema;
use serde::{Deserialize, Serialize};

pub use self::{
    inputs::{InputsStatus, ModulePin, ObservedInput, ProviderVersion, SourceFailure, SourceStatus},
    plan::{Basis, ChangeStatus, DeferredStatus, PlanKind, PlanStatus, PlanSummary, Standing},
    run::{FailureStatus, ProgressStatus, RunPhase, RunStatus, UncertainChange},
    state::{LockStatus, OutputStatus, StateStatus},
};
use crate::{
    gate::{
        approval::{ApprovalStatus, AuthorshipStatus},
        check_result::CheckResult,
        hold::{Hold, UnappliedPlan},
        obstacle::Obstacle,
    },
    operation::OperationRef,
    plan::attribution::EditsStatus,
    settings::{
        backend::{BackendStatus, ReplicaStatus},
        state::{ContinuationStatus, StateVersion},
    },
};

/// Most recently observed status of the Workspace. It contains no sensitive values.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct WorkspaceStatus {
    /// The `metadata.generation` that this status describes, or -1 before the first reconciliation.
    #[serde(default = "unobserved")]
    pub observed_generation: i64,
    /// Current conditions. `Ready` summarizes the Workspace. `Reconciling` (working or retrying), `Stalled` (needs a
    /// fix from you) and `AwaitingApproval` are present only while true. `SourceReady`, `Planned` and `Applied` report
    /// the result of each stage, `Drifted` that of the last drift check, and `Replicated` that of writing the replica.
    /// `StillDesired` is present while a GitOps tool may still desire a deleted Workspace, and `AwaitingPrune` while
    /// the Workspace cannot be ready until its own Argo CD Application prunes the owner of a state. `Suspended` is true
    /// during a suspension that a sync cannot end, and says who requested it and why. `ActionsUnsafe` is present while
    /// an Argo CD action could change a variable, and `OutdatedCRD` while the installed CRD drops status fields.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["type".into()]))]
    pub conditions: Vec<Condition>,
    /// First 16 probable mistakes in the spec, such as a name that refers to nothing. They do not affect `Ready`. See
    /// also `plan.warnings`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub warnings: Vec<String>,
    /// Fetched revision and child modules. Absent for an inline or ConfigMap source that calls no modules.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub source: Option<SourceStatus>,
    /// Hashes of the inputs that the operator last read. A change to the inputs triggers a new plan.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inputs: Option<InputsStatus>,
    /// Latest plan. It lists addresses and attribute names, and no attribute values.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub plan: Option<PlanStatus>,
    /// Progress and results of the checks in `plan.rules.checks`. They remain until the next plan with changes, so
    /// compare their `digest` with the plan's.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub checks: Vec<CheckResult>,
    /// Value of `plan.summary.text`, unless that plan has been applied.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pending_changes: Option<String>,
    /// Everything that keeps the Workspace from planning, applying or being deleted, with the remedies. The first entry is
    /// the one that `Ready` reports. Absent during a plan or apply, other than a periodic check.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 24))]
    pub obstacles: Vec<Obstacle>,
    /// What delays the apply of the pending plan even after an approval, such as a freeze or a closed window.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8))]
    pub delays: Vec<String>,
    /// Approval status of the latest plan.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub approval: Option<ApprovalStatus>,
    /// Changes that need approval under every policy. A hold ends when its change is applied, or when a refreshed and
    /// complete plan in `Manage` mode no longer has the change. Such a plan does not end the hold of a rejected
    /// preview.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub holds: Vec<Hold>,
    /// Version number of `holds`, which is compared with that of the copy in the state. For internal use.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub holds_version: i32,
    /// Changes of the pending plan, and those of up to three earlier plans that may still be planned. Rejecting one of
    /// these plans holds its changes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 4))]
    pub unapplied_plans: Vec<UnappliedPlan>,
    /// `Cancel` Operation that is stopping the run. Deleting the Operation does not withdraw it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cancellation: Option<OperationRef>,
    /// Authors of the pending changes, for `excludeAuthor`. Absent without the `ashlar.dev/author` annotation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub authorship: Option<AuthorshipStatus>,
    /// Edits that are not applied yet, from which `plan.attribution.authors` is derived. For internal use.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub edits: Option<EditsStatus>,
    /// Users whose Operations have edited the state since the infrastructure was last up to date. They count as authors.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    pub requesters: Vec<String>,
    /// Workspaces that the resources may depend on, directly or indirectly, as `NAMESPACE/NAME`. Their destroys wait
    /// for this Workspace. An entry is removed when a plan that no longer uses the dependency is applied or has no
    /// changes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub dependencies: Vec<String>,
    /// Run in progress, or the last run if it left uncertain changes. Otherwise absent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub run: Option<RunStatus>,
    /// Terraform state that the operator last read or wrote. Absent until a state exists.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state: Option<StateStatus>,
    /// State in the module's backend that the latest plan used. Present only in `PlanOnly` mode, until the cut-over.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backend: Option<BackendStatus>,
    /// Status of `spec.state.replica`. Absent in `PlanOnly` mode, and while there is no state to write.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replica: Option<ReplicaStatus>,
    /// Keyed hash of the addresses and IDs in the state, which reveals edits by other tools. For internal use.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state_fingerprint: Option<String>,
    /// Earlier versions of the state that can be restored, newest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 20))]
    pub state_history: Vec<StateVersion>,
    /// Entry of `spec.state.encryption.secretRef` that encrypts the state, its journal and its history. It changes only
    /// when a rotation is complete. Absent if the state is not encrypted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state_encryption_key: Option<String>,
    /// Interrupted apply that can continue without a new approval.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub continuation: Option<ContinuationStatus>,
    /// Holder of the state lock, while a run holds the lock or waits for it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lock: Option<LockStatus>,
    /// First 200 outputs of the root module.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 200))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["name".into()]))]
    pub outputs: Vec<OutputStatus>,
    /// Digest of the last plan that was applied successfully.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_applied_plan: Option<String>,
    /// Digest of the stored plan that a destroy uses if the inputs are gone and no apply has succeeded yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fallback_plan: Option<String>,
    /// Hash of the dependencies with which the latest plan was created. For internal use.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub planned_dependencies: Option<String>,
    /// Value of `inputs.digest` when the infrastructure was last up to date.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub synced_inputs: Option<String>,
    /// Latest revision of the source for which a complete plan was applied or empty. Present only with `spec.pullRequests`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub synced_revision: Option<String>,
    /// Hash of the source and variables when the infrastructure was last up to date. Unlike `syncedInputs`, it omits
    /// the outputs of other Workspaces.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub synced_edits: Option<String>,
    /// Digests of the last 10 plans whose apply started, newest first. Their approvals are consumed, even if the state
    /// is later restored from a backup.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 10))]
    pub spent_plans: Vec<String>,
    /// The `spec.plan.invoke` list whose apply last started. The same list is not invoked again.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub invoked: Vec<String>,
    /// Entries of `spec.plan.replace` that an apply has consumed. They are not replaced again.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub replaced: Vec<String>,
    /// Number of consecutive failed runs, which determines the retry delay. Absent if zero.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub failures: i32,
    /// Error of the last run. Cleared by the next successful plan or apply.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_failure: Option<FailureStatus>,
    /// Time of the next drift check or retry. Absent if drift detection is disabled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next_run_at: Option<Time>,
    /// Time at which the last plan or check that read every object ended. Absent after a plan that has targets,
    /// exclusions or deferred changes, only invokes actions, or does not refresh.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_full_refresh_at: Option<Time>,
    /// Last value of the `ashlar.dev/requestedAt` or `reconcile.fluxcd.io/requestedAt` annotation that a plan handled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_handled_reconcile_at: Option<String>,
    /// If both `requestedAt` annotations were set, the handled value that is not in `lastHandledReconcileAt`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub other_handled_reconcile_at: Option<String>,
    /// Last value of the `ashlar.dev/settled` annotation that the operator handled. Only a different value has an
    /// effect.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_handled_settled: Option<String>,
    /// Provider versions that the latest plan selected. Later plans use them while the configuration allows them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub providers: Vec<ProviderVersion>,
    /// Last value of the `ashlar.dev/upgradeProviders` annotation that was handled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_handled_provider_upgrade: Option<String>,
    /// Name of the last Job whose result is in this status.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_job: Option<String>,
    /// Facts that the operator records for its own later use. The format has a version, and can change in any release.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "crate::settings::variable::any_json")]
    pub internal: Option<serde_json::Value>,
}

impl Default for WorkspaceStatus {
    fn default() -> Self {
        Self {
            observed_generation: unobserved(),
            conditions: Vec::new(),
            warnings: Vec::new(),
            source: None,
            inputs: None,
            plan: None,
            checks: Vec::new(),
            pending_changes: None,
            obstacles: Vec::new(),
            delays: Vec::new(),
            approval: None,
            holds: Vec::new(),
            holds_version: 0,
            unapplied_plans: Vec::new(),
            cancellation: None,
            authorship: None,
            edits: None,
            requesters: Vec::new(),
            dependencies: Vec::new(),
            run: None,
            state: None,
            backend: None,
            replica: None,
            state_fingerprint: None,
            state_history: Vec::new(),
            state_encryption_key: None,
            continuation: None,
            other_handled_reconcile_at: None,
            lock: None,
            outputs: Vec::new(),
            last_applied_plan: None,
            fallback_plan: None,
            planned_dependencies: None,
            synced_inputs: None,
            synced_revision: None,
            synced_edits: None,
            spent_plans: Vec::new(),
            invoked: Vec::new(),
            replaced: Vec::new(),
            failures: 0,
            last_failure: None,
            next_run_at: None,
            last_full_refresh_at: None,
            last_handled_reconcile_at: None,
            last_handled_settled: None,
            providers: Vec::new(),
            last_handled_provider_upgrade: None,
            last_job: None,
            internal: None,
        }
    }
}

/// The `observedGeneration` of a Workspace that the operator has not reconciled yet.
fn unobserved() -> i64 {
    -1
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde hands out references")]
fn is_zero(count: &i32) -> bool {
    *count == 0
}
