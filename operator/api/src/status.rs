//! The status of a Workspace. Lists and messages are truncated, and no field contains a sensitive value.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};
use kube::KubeSchema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    approval::{ApprovalStatus, AuthorshipStatus},
    backend::{BackendStatus, ReplicaStatus},
    drift::DriftStatus,
    hold::{ChangeCause, Hold, UnappliedPlan},
    obstacle::Obstacle,
    operation::OperationRef,
    plan::PlanRef,
    policy::RulesStatus,
    state::{ContinuationStatus, StateVersion},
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
    /// complete plan in `Manage` mode lacks it. That of a rejected preview outlasts such a plan.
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
    /// Users whose Operations have edited the state since the infrastructure was last up to date. They count as authors.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    pub requesters: Vec<String>,
    /// Direct and indirect dependencies that the resources may use, as `NAMESPACE/NAME`. Their destroys wait for this Workspace.
    /// An entry is removed when a plan without it is applied or has no changes.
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
    /// Hash of the source and variables behind `syncedInputs`, without the outputs of other Workspaces.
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
            pending_changes: None,
            obstacles: Vec::new(),
            delays: Vec::new(),
            approval: None,
            holds: Vec::new(),
            holds_version: 0,
            unapplied_plans: Vec::new(),
            cancellation: None,
            authorship: None,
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
            last_handled_reconcile_at: None,
            last_handled_settled: None,
            providers: Vec::new(),
            last_handled_provider_upgrade: None,
            last_job: None,
        }
    }
}

fn unobserved() -> i64 {
    -1
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde hands out references")]
fn is_zero(count: &i32) -> bool {
    *count == 0
}

/// Status of a fetched source.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct SourceStatus {
    /// Last revision that was fetched successfully: a Git commit, an OCI manifest digest or a Flux artifact revision.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub revision: Option<String>,
    /// Digest of the fetched content.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub digest: Option<String>,
    /// Keyed hash of the files that a plan can read: the modules, and other paths that they name. A new
    /// revision triggers a plan only if this hash changes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub config_digest: Option<String>,
    /// Authentication code over this source status and the spec that produced it. For internal use: if it does not
    /// match, the operator fetches the source again.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seal: Option<String>,
    /// Pinned packages of child modules. A pin is reused while a module call has the same source and allows its
    /// version. Set the `ashlar.dev/upgradeModules` annotation to a new value to update the pins.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 256))]
    pub modules: Vec<ModulePin>,
    /// Error of the last fetch. Absent if it succeeded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure: Option<SourceFailure>,
    /// Hash of the spec generation, variables and Operation for which the branch or tag was last checked. For internal
    /// use: if it does not match, the operator checks again before it plans.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub checked_for: Option<String>,
    /// Last value of the `ashlar.dev/requestedAt` or `reconcile.fluxcd.io/requestedAt` annotation that a fetch handled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_handled_reconcile_at: Option<String>,
    /// Last value of the `ashlar.dev/upgradeModules` annotation that a fetch handled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_handled_upgrade: Option<String>,
}

/// The selected version of a provider.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct ProviderVersion {
    /// Source address of the provider.
    pub source: String,
    /// Selected version.
    pub version: String,
}

/// The pinned package of one child module.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ModulePin {
    /// Source address of the module, without its subdirectory.
    pub source: String,
    /// Selected version. Absent for sources without versions.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// Git commit, OCI manifest digest or archive digest.
    pub revision: String,
    /// Digest of the package's files.
    pub digest: String,
    /// Subdirectory of the package that contains the module, if the registry specified one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub package_folder: Option<String>,
}

/// A failed fetch.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct SourceFailure {
    /// Error message.
    pub message: String,
    /// Revision that was found but could not be fetched, if any. A newer revision blocks plans and applies until it is
    /// fetched.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub revision: Option<String>,
    /// Keyed hash of the request, including its credentials. If the request changes, the fetch is retried immediately.
    pub attempt: String,
    /// Number of consecutive failed fetches.
    pub count: i32,
    /// Time of the next attempt.
    pub retry_at: Time,
    /// What the failed fetch was meant to check, like `source.checkedFor`. For internal use.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub checked_for: Option<String>,
}

/// Hashes of a Workspace's inputs.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct InputsStatus {
    /// Keyed hash of the files, variables, environment and plan settings. It reveals nothing without the operator's
    /// key.
    pub digest: String,
    /// First 100 Secrets and ConfigMaps that were read.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 100))]
    pub observed: Vec<ObservedInput>,
}

/// A Secret or ConfigMap that the Workspace refers to.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct ObservedInput {
    /// Kind of the object: `Secret` or `ConfigMap`.
    pub kind: String,
    /// Name of the object.
    pub name: String,
    /// Keyed hash of the object's data.
    pub hash: String,
}

/// Description of a plan, without attribute values.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct PlanStatus {
    /// Identifier of the plan. Copy it to `spec.approval.approvedPlan` to approve the plan.
    pub digest: String,
    /// Kind of plan: `Apply` (makes the infrastructure match the configuration), `Destroy` (destroys resources),
    /// `Refresh` (records drift in the state) or `Operation` (edits the state).
    pub kind: PlanKind,
    /// Operation that the plan carries out. Present only with the kind `Operation`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub operation: Option<OperationRef>,
    /// Phase of the plan: `Pending` (not yet applied), `Empty` (no changes) or `Applied`.
    pub standing: Standing,
    /// Time at which the plan was created. Unchanged if planning again gives the same digest.
    pub created_at: Time,
    /// Why the plan was created: `Initial` (there was no plan), `InputsChanged`, `StateChanged`, `ModeChanged`,
    /// `PolicyChanged`, `Requested`, `DriftCheck`, `ActionsInvoked`, `ChangesDeferred`, `Operation` or `Deletion`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
    /// Number of changes of each type.
    pub summary: PlanSummary,
    /// Plan object with the full diff. Absent if there are no changes or the diff was not published.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub diff: Option<PlanRef>,
    /// Results of PlanPolicy rules and `spec.approval.autoWhen`. Absent if there are no such rules or no changes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rules: Option<RulesStatus>,
    /// Changes made outside Ashlar that the plan acts on. Absent if there are none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub drift: Option<DriftStatus>,
    /// First 50 resource changes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 50))]
    pub changes: Vec<ChangeStatus>,
    /// True if the plan has more changes than `changes` lists.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub truncated: bool,
    /// Up to 10 warnings from planning.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 10))]
    pub warnings: Vec<String>,
    /// Inputs and state that the plan is based on. If they change, a new plan supersedes this one.
    pub basis: Basis,
    /// True if `spec.plan.targets` or `spec.plan.exclude` limits the plan, so other changes may remain.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub partial: bool,
    /// Actions from `spec.plan.invoke` that the plan invokes. If set, the plan changes no resources.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub invokes: Vec<String>,
    /// Entries of `spec.plan.replace` that this plan or an earlier one handles.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub replaced: Vec<String>,
    /// First 50 changes that are deferred to a later plan. See `spec.plan.allowDeferral`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 50))]
    pub deferred: Vec<DeferredStatus>,
    /// True if the previously applied plan deferred the same changes. After this plan is applied, the next one waits
    /// for `spec.interval`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub deferred_again: bool,
}

/// A change that is deferred to a later plan.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct DeferredStatus {
    /// Address of the resource instance. The key is `[*]` if the instances are not known yet.
    pub address: String,
    /// Cause of the deferral: `instance_count_unknown`, `resource_config_unknown`, `provider_config_unknown`,
    /// `absent_prereq` (the provider is waiting for a prerequisite), `deferred_prereq` (a dependency is deferred) or
    /// `unknown`.
    pub reason: String,
}

/// The purpose of a plan.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum PlanKind {
    /// Makes the infrastructure match the configuration.
    Apply,
    /// Destroys the resources.
    Destroy,
    /// Records drift in the state.
    Refresh,
    /// Edits the state for an Operation.
    Operation,
}

/// The phase of a plan.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum Standing {
    /// The plan has changes that are not applied yet.
    Pending,
    /// The plan has no changes.
    Empty,
    /// The plan was applied.
    Applied,
}

/// The inputs and state that a plan is based on.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq, Eq)]
#[serde(rename_all = "camelCase")]
pub struct Basis {
    /// Value of `status.inputs.digest` when the plan was created.
    pub inputs: String,
    /// Keyed hash of the provider settings and Secret references of a pending plan. Absent if the plan's digest does
    /// not cover them, because an earlier release created it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub references: Option<String>,
    /// Lineage of the state. Empty if no state exists yet.
    pub lineage: String,
    /// Serial number of the state.
    pub serial: i64,
    /// Digest of the last plan whose apply started on this state.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub begun_plan: Option<String>,
}

/// Number of changes of each type in a plan.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct PlanSummary {
    /// Number of resource instances to create, excluding replacements.
    pub creates: i64,
    /// Number of resource instances to update in place.
    pub updates: i64,
    /// Number of resource instances to destroy, excluding replacements.
    pub deletes: i64,
    /// Number of resource instances to replace.
    pub replaces: i64,
    /// Number of resource instances that move to a new address.
    pub moves: i64,
    /// Number of resource instances to import.
    #[serde(default)]
    pub imports: i64,
    /// Number of resource instances to remove from the state without destroying them.
    #[serde(default)]
    pub forgets: i64,
    /// Number of actions to invoke.
    #[serde(default)]
    pub actions: i64,
    /// Number of changes deferred to a later plan.
    #[serde(default)]
    pub deferred: i64,
    /// Number of root module outputs that change.
    pub outputs: i64,
    /// Number of resource instances that changed outside Ashlar.
    pub drift: i64,
    /// One-line summary. `+1 ~2 -3` means 1 to create, 2 to update and 3 to destroy; a replacement counts as both `+`
    /// and `-`. Other counts, such as imports, follow. A refresh-only plan shows drift and output counts instead.
    pub text: String,
}

/// A planned change to one resource instance.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct ChangeStatus {
    /// Address of the resource instance.
    pub address: String,
    /// Planned action: `create`, `read`, `update`, `delete`, `replace`, `move`, `import` or `forget`. The plan of an
    /// Operation can also have `taint`, `untaint` and `restore`.
    pub action: String,
    /// The schema takes this field's description from its type.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<ChangeCause>,
    /// Reason for the action, like `action_reason` in Terraform's JSON plan format.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// Previous address, if the instance moves.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub moved_from: Option<String>,
    /// True if the change imports an existing resource.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub imports: bool,
    /// Paths of the first 8 attributes that change.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 20))]
    pub paths: Vec<String>,
}

/// Status of a fetch, plan or apply.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct RunStatus {
    /// Phase of the run: `Fetching`, `Planning`, `Applying`, `Stopping` (waiting for operations in progress) or `Ended`
    /// (finished with uncertain changes).
    pub phase: RunPhase,
    /// Name of the Run object of an apply in progress.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// Time at which the run started.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub started_at: Option<Time>,
    /// Progress of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub progress: Option<ProgressStatus>,
    /// First 50 changes whose outcome is unknown because a run was interrupted. A refresh resolves changes to resources
    /// that are in the state. For each other entry, check whether the resource was created or the action ran. Then run
    /// `kubectl ashlar resolve`, or list the address in the `ashlar.dev/settled` annotation.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 50))]
    pub uncertain: Vec<UncertainChange>,
}

/// The phase of a run.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum RunPhase {
    /// The source is being fetched.
    Fetching,
    /// A plan is being created.
    Planning,
    /// A plan is being applied.
    Applying,
    /// The run starts no new operations and waits for those in progress.
    Stopping,
    /// The run has finished.
    Ended,
}

/// Progress of a run.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct ProgressStatus {
    /// Number of finished operations, including failed ones. A replacement counts as two.
    pub done: i64,
    /// Total number of operations, or 0 if it is not known yet. During a plan, it is an estimate.
    pub total: i64,
    /// Addresses of up to 10 resource instances in progress.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 10))]
    pub current: Vec<String>,
}

/// A change whose outcome is unknown.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct UncertainChange {
    /// Address of the resource instance, or of the action and the instance that triggered it.
    pub address: String,
    /// Interrupted operation: `create`, `update`, `delete` or `invoke`.
    pub action: String,
}

/// Summary of the Terraform state.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct StateStatus {
    /// Name of the Secret that stores the state.
    pub secret: String,
    /// Unique ID that was assigned when the state was created.
    pub lineage: String,
    /// Version number of the state, which increases with each change.
    pub serial: i64,
    /// Number of resource instances in the state.
    pub resource_count: i64,
    /// Size of the uncompressed state file, in bytes.
    pub bytes: i64,
    /// Addresses of the managed resource instances, in at most 16 KiB.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<String>,
    /// Number of managed resource instances that `addresses` omits. Absent if zero.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub omitted_addresses: Option<i64>,
}

/// Holder of the state lock.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct LockStatus {
    /// Lock ID, as used by `kubectl ashlar force-unlock` and `terraform force-unlock`.
    pub id: String,
    /// Operator replica or CLI user that holds the lock.
    pub holder: String,
    /// Operation that acquired the lock, such as `OperationTypeApply`.
    pub operation: String,
    /// Time at which the lock was acquired.
    pub acquired_at: String,
}

/// An output of the root module.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct OutputStatus {
    /// Name of the output.
    pub name: String,
    /// Terraform type of the value. If the value is sensitive or withheld, the names of its attributes are omitted.
    #[serde(rename = "type")]
    pub ty: String,
    /// True if the output is sensitive. To read its value, set `spec.outputs.secretRef`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub sensitive: bool,
    /// True if the output is not sensitive but contains a copy of a sensitive value. Only the outputs Secret has it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub withheld: bool,
    /// Value as JSON. Omitted if it is sensitive or withheld, exceeds 1,000 bytes, or would take the total of all values above
    /// 8,000 bytes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
}

/// A failed run.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct FailureStatus {
    /// Condition reason of the failure, such as `InvalidConfiguration`, `PlanFailed`, `ApplyFailed` or `Interrupted`.
    pub reason: String,
    /// Error message.
    pub message: String,
    /// Digest of the inputs of the failed run. If the inputs change, the operator retries immediately.
    pub inputs: String,
}
