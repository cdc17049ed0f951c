//! What the reconciler asks an executor to do.
//!
//! A request is self-contained and serializable, so a run can execute in another process. It contains secrets; only its
//! [`RunInfo`] may be logged or published.

use std::time::Duration;

use ashlar_api::{
    BackendSettings, Basis, DeletionPolicy, Dialect, DriftIgnore, Mode, PlanKind, PlanSettings,
    ReplicaSettings, RequiredVersion, RunApproval, StateStatus, WorkspaceSpec, WorkspaceStatus,
};
use ashlar_policy::Rules;
use ashlar_store::{
    StateOwner,
    kube::{Keyring, WorkspaceKeys},
};
use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::{
    bundle::Bundle,
    inputs::{InputError, RunInputs},
    object_name::name_prefix,
    operation::StateOperation,
    preview::PreviewInfo,
    source::FetchRequest,
    source_mac::FetchedRevision,
    state_conflict,
    state_record::StateRecord,
    workspace_ref::WorkspaceRef,
};

/// The format of a request or result. Deserialization fails for a version that this build does not know.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum FormatVersion {
    #[default]
    V1,
}

/// Identifies a run. A Workspace has at most one run at a time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunId {
    pub workspace_uid: String,
    pub requested_at: Timestamp,
}

#[derive(Serialize, Deserialize)]
pub struct RunRequest {
    pub version: FormatVersion,
    pub info: RunInfo,
    pub action: RunAction,
    pub settings: RunSettings,
    pub history: History,
    pub timeout: Duration,
    #[serde(default)]
    pub review: ReviewContext,
}

/// What the reconciler knows for the review of a plan.
#[derive(Default, Serialize, Deserialize)]
pub struct ReviewContext {
    pub revision: Option<String>,
    pub cause: Option<String>,
    pub delays: Vec<String>,
    /// The digest and cause of the latest plan. A plan with the same digest keeps that cause.
    pub latest: Option<(String, String)>,
}

impl RunRequest {
    /// The inputs of a run that uses the Workspace's credentials, if they are available.
    pub fn inputs(&self) -> Option<&RunInputs> {
        match &self.action {
            RunAction::Plan(params) => params.inputs.get().ok(),
            RunAction::Preview(params) => params.plan.inputs.get().ok(),
            RunAction::PlanOperation(params) => match &params.backend {
                Some(backend) => Some(&backend.inputs),
                None => params.import.as_ref()?.inputs.get().ok(),
            },
            RunAction::ApplyOperation(params) => Some(&params.backend.as_ref()?.inputs),
            RunAction::Replicate { backend, .. } => Some(&backend.inputs),
            RunAction::Apply(params) => params.inputs.get().ok(),
            _ => None,
        }
    }
}

/// Why a run was started. The executor returns it with the run's state.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RunInfo {
    pub id: RunId,
    pub workspace: WorkspaceRef,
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
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preview: Option<PreviewInfo>,
    /// Whether this is a periodic check that no apply is waiting for.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_low_priority: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RunKind {
    /// Fetches the source for a plan of this kind.
    Fetch(PlanKind),
    Plan(PlanKind, Cause),
    Apply(PlanKind),
    Settle,
    Reencrypt,
    StoreHolds,
    Replicate,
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
    Interval,
    /// The previous plan only invoked actions.
    Invoked,
    /// The previous plan deferred changes.
    Deferred,
    /// The rules changed after they were evaluated for the pending plan.
    PolicyChanged,
    Operation,
    PullRequest,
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
        }
    }
}

/// See [`RunInfo::lane`].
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
        let prefix: String = self.workspace.name.replace('.', "-").chars().take(40).collect();
        format!("{}-{}", prefix.trim_end_matches('-'), self.name_suffix())
    }

    /// Identifies the runs that cannot execute concurrently: those of a Workspace, or its previews of one pull request.
    pub fn lane(&self) -> String {
        lane(&self.workspace, self.preview.as_ref())
    }

    fn name_suffix(&self) -> String {
        let ty = if matches!(self.kind, RunKind::Apply(_)) {
            "apply"
        } else {
            "plan"
        };
        let id = Sha256::digest(format!("{} {}", self.id.workspace_uid, self.id.requested_at));
        format!("{ty}-{}", hex::encode(&id[..5]))
    }

    /// How the plan of an apply passed the gate.
    pub fn approval(&self) -> Option<&RunApproval> {
        match &self.precondition {
            Some(Precondition::Approved { approval, .. }) => Some(approval),
            _ => None,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Precondition {
    /// The spec has not changed, and no other replica has recorded a run.
    Unchanged { fingerprint: String },
    /// The gate still admits this plan, and the variables and environment in the request are current.
    Approved {
        digest: String,
        values_hash: Option<String>,
        approval: RunApproval,
    },
}

/// The annotation values and other requests that a run responds to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct HandledAnnotations {
    pub requested_at: Option<String>,
    /// The value of the other of the two annotations that request a reconcile.
    pub other_requested_at: Option<String>,
    pub settled: Option<String>,
    /// Set only while a new value of `ashlar.dev/upgradeProviders` is unhandled.
    pub provider_upgrade: Option<String>,
    /// The value of `status.source.checkedFor` that a fetch establishes.
    pub source_check: Option<String>,
    /// The value of `status.plannedDependencies` that a plan establishes.
    pub dependencies: Option<String>,
    /// The value of `status.replica.checkedFor` that a report about the replica establishes.
    pub replica_check: Option<String>,
}

impl HandledAnnotations {
    /// Whether the value of the reconcile request differs from the last `handled` value.
    pub fn is_new_request(&self, handled: Option<&String>) -> bool {
        self.requested_at.is_some() && self.requested_at.as_ref() != handled
    }
}

#[derive(Serialize, Deserialize)]
pub enum RunAction {
    Fetch(Box<FetchRequest>),
    Plan(Box<PlanParams>),
    Preview(Box<PreviewParams>),
    Apply(Box<ApplyParams>),
    PlanOperation(Box<OperationPlanParams>),
    ApplyOperation(Box<OperationApplyParams>),
    /// Rewrites the state, its journal and its history with the active key.
    Reencrypt,
    /// Copies the holds in the request's history to the state.
    StoreHolds,
    /// Checks the replica, and writes the state to it if necessary.
    Replicate {
        backend: Box<BackendParams>,
        /// Whether this state was already replicated, so that the run probably needs no lock.
        is_current: bool,
    },
    /// Records that a user has checked these uncertain changes.
    Settle {
        addresses: Vec<String>,
    },
    /// Releases the state of a deleted Workspace, and deletes it if requested and empty.
    Finalize {
        delete_state: bool,
        state_exists: bool,
        /// The Workspace that becomes the owner.
        #[serde(default)]
        successor: Option<StateOwner>,
    },
}

#[derive(Serialize, Deserialize)]
pub struct PlanParams {
    pub scope: PlanScope,
    pub configuration: Configuration,
    pub inputs: Inputs,
    pub inputs_digest: String,
    pub rules: Rules,
    /// Whether the plan probably writes nothing that the state lock protects.
    pub defer_lock: bool,
    /// The digest of a plan that awaits approval, if this plan only checks whether that one is still valid.
    #[serde(default)]
    pub recheck: Option<String>,
    /// The digest that an earlier release gave the pending plan. An identical new plan keeps this digest.
    #[serde(default)]
    pub unbound_digest: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub check: Option<Check>,
    #[serde(default)]
    pub latest: LatestSource,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub minimal_refresh: Option<MinimalRefresh>,
}

/// For [`Configuration::LastApplied`], what is known about the newest source. No plan may have loaded it.
#[derive(Default, Serialize, Deserialize)]
pub struct LatestSource {
    /// `status.source.destroySettings`, unless it is empty.
    pub destroy_settings: Option<Vec<String>>,
    /// The files of an inline or ConfigMap source.
    pub files: Option<Bundle>,
}

/// Allows a plan to try a minimal refresh.
#[derive(Clone, Serialize, Deserialize)]
pub struct MinimalRefresh {
    pub last_full_refresh_at: Timestamp,
    /// The basis of the latest plan. Any other state results from an edit or an unfinished apply.
    pub basis: Basis,
    /// Set for a preview with its own identity, whose environment never equals that of the Workspace.
    pub compares_only_arguments: bool,
}

/// Describes a plan that is a periodic check.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Check {
    pub due: Timestamp,
    pub interval: Duration,
    /// Whether it would suffice to learn that nothing has changed since the latest plan.
    pub may_share: bool,
    /// Whether the latest plan had warnings, such as those of a `check` block.
    #[serde(default)]
    pub has_warnings: bool,
}

#[derive(Serialize, Deserialize)]
pub struct PreviewParams {
    pub plan: PlanParams,
    /// The part of the Workspace's own inputs that an approval binds; see `binding::bound_inputs`.
    pub bound: RunInputs,
}

/// What a run needs to locate and access the module's backend or the replica.
#[derive(Serialize, Deserialize)]
pub struct BackendParams {
    pub configuration: Configuration,
    pub inputs: RunInputs,
}

/// What a plan covers.
#[derive(Clone, Serialize, Deserialize)]
pub struct PlanScope {
    pub kind: PlanKind,
    /// Whether the Workspace is being deleted. Targets and exclusions are then ignored.
    pub deleting: bool,
    /// `status.invoked`.
    pub invoked: Vec<String>,
    /// `status.replaced`.
    pub replaced: Vec<String>,
}

/// The kind of plan that a mode creates.
pub fn plan_kind(mode: Mode) -> PlanKind {
    match mode {
        Mode::Destroy => PlanKind::Destroy,
        Mode::Observe => PlanKind::Refresh,
        Mode::Manage | Mode::PlanOnly => PlanKind::Apply,
    }
}

#[derive(Serialize, Deserialize)]
pub enum Configuration {
    Current(SourceFiles),
    /// The files and variables in the stored plan with this digest.
    LastApplied(String),
}

#[derive(Clone, Serialize, Deserialize)]
pub enum SourceFiles {
    Inline(Bundle),
    /// The run reads the fetched revision from the cache, or fetches that revision again.
    Fetched(Box<FetchRequest>, FetchedRevision),
}

#[derive(Clone, Serialize, Deserialize)]
pub enum Inputs {
    Complete(RunInputs),
    /// What remains of the inputs of a deleted Workspace. Variables may be missing, but a missing environment variable or
    /// sidecar is an error: the provider could fall back to another identity and find nothing to destroy.
    Remaining(Result<RunInputs, InputError>),
}

impl Inputs {
    pub fn get(&self) -> Result<&RunInputs, &InputError> {
        match self {
            Self::Complete(inputs) => Ok(inputs),
            Self::Remaining(inputs) => inputs.as_ref(),
        }
    }
}

#[derive(Serialize, Deserialize)]
pub struct ApplyParams {
    /// The digest of the stored plan.
    pub digest: String,
    pub inputs: Inputs,
    pub inputs_digest: String,
    /// Whether a user approved the plan. If not, it is not applied while changes are uncertain.
    pub reviewed: bool,
}

#[derive(Serialize, Deserialize)]
pub struct OperationPlanParams {
    pub operation: StateOperation,
    pub inputs_digest: String,
    pub rules: Rules,
    /// The plan that reads the object of an import.
    pub import: Option<PlanParams>,
    /// Set for a `Cutover` or `Recover`.
    #[serde(default)]
    pub backend: Option<BackendParams>,
    /// The lineage that a restored state must have, if one is known.
    pub lineage: Option<String>,
    /// `status.replaced`.
    pub replaced: Vec<String>,
}

#[derive(Serialize, Deserialize)]
pub struct OperationApplyParams {
    pub operation: StateOperation,
    pub digest: String,
    pub inputs_digest: String,
    /// `status.state.serial`.
    pub expected_serial: u64,
    /// Set for a `Cutover` or `Recover`.
    #[serde(default)]
    pub backend: Option<BackendParams>,
}

/// The spec fields that a run needs in addition to its inputs.
#[derive(Serialize, Deserialize)]
pub struct RunSettings {
    pub mode: Mode,
    pub dialect: Dialect,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub required_version: Option<RequiredVersion>,
    pub plan: PlanSettings,
    #[serde(default)]
    pub ignored_drift: Vec<DriftIgnore>,
    /// The reconciler requests a plan or apply only if the Workspace may use this account.
    pub service_account: Option<String>,
    /// Further settings that an approval is bound to: the provider configurations and the image.
    pub bindings: Vec<String>,
    /// Whether stored plans must survive a foreground deletion of the Workspace.
    #[serde(default)]
    pub destroys_on_deletion: bool,
    /// Whether to look for a state stored elsewhere while the Workspace has no resources.
    pub check_external_state: bool,
    /// `spec.state.ignoreExternal`.
    #[serde(default)]
    pub ignore_external: bool,
    /// `spec.history.plans`.
    pub retained_plans: usize,
    /// `spec.history.states`.
    #[serde(default)]
    pub retained_states: usize,
    #[serde(default)]
    pub keyring: Keyring,
    /// The keys of the state's kept files. A request of an earlier release has none.
    #[serde(default)]
    pub file_keys: Option<WorkspaceKeys>,
    /// Whether `spec.state.encryption` has an active key.
    #[serde(default)]
    pub is_encrypted: bool,
    #[serde(default)]
    pub backend: Option<BackendSettings>,
    #[serde(default)]
    pub replica: Option<ReplicaSettings>,
    /// Where the replica is known to be. Set only if the run uses an earlier configuration, which may name a former location.
    #[serde(default)]
    pub replica_location: Option<String>,
}

impl RunSettings {
    pub fn of(spec: &WorkspaceSpec) -> Self {
        let limits = spec.history.clone().unwrap_or_default();
        let ignore_external = spec.state.as_ref().is_some_and(|state| state.ignore_external);
        let encryption = spec.state.as_ref().and_then(|state| state.encryption.as_ref());
        let configs = spec.providers.iter().flat_map(|providers| &providers.config_refs);
        let configs = configs.map(|config| format!("{}:{}", config.kind.as_str(), config.name));
        let image = spec
            .execution
            .as_ref()
            .and_then(|execution| execution.image.as_ref());
        Self {
            bindings: configs
                .chain(image.map(|image| format!("image:{image}")))
                .collect(),
            destroys_on_deletion: spec.deletion_policy == DeletionPolicy::Destroy,
            mode: spec.mode,
            dialect: spec.dialect,
            required_version: spec.required_version,
            plan: spec.plan.clone(),
            service_account: spec.service_account_name.clone(),
            ignored_drift: spec.drift_detection.clone().unwrap_or_default().ignore,
            ignore_external,
            check_external_state: spec.mode != Mode::PlanOnly && !ignore_external,
            retained_plans: limits.plans.try_into().unwrap_or(0),
            retained_states: limits.states.try_into().unwrap_or(0),
            keyring: Keyring::default(),
            file_keys: None,
            is_encrypted: encryption.is_some_and(|encryption| encryption.active_key.is_some()),
            backend: spec.backend().cloned(),
            replica: spec.replica().cloned(),
            replica_location: None,
        }
    }

    /// Whether plans use the state in the module's backend while the Workspace has none.
    pub fn allows_trial(&self) -> bool {
        self.mode == Mode::PlanOnly && self.backend.is_some()
    }

    /// Whether a Workspace without a state must first find its backend and replica empty.
    pub fn requires_vacancy(&self) -> bool {
        self.mode != Mode::PlanOnly && (self.backend.is_some() || self.replica.is_some())
    }
}

/// What the status records about earlier runs.
#[derive(Serialize, Deserialize)]
pub struct History {
    /// The digests of the plans whose approvals are consumed.
    pub consumed_approvals: Vec<String>,
    /// The last known state. The stored state must be this version or a later one.
    pub expected_state: Option<StateStatus>,
    /// The digest of the last plan that was applied completely.
    pub last_applied: Option<String>,
    /// Whether `last_applied` is `status.fallbackPlan`, which was not applied.
    #[serde(default)]
    pub has_only_fallback: bool,
    /// The digest of an interrupted plan whose approval can cover its remaining changes.
    #[serde(default)]
    pub interrupted: Option<String>,
    /// Whether this is the first run, so that there is nothing to prune.
    pub is_empty: bool,
    /// What the run stores with the state. Its providers are the versions to use.
    #[serde(default)]
    pub record: StateRecord,
    /// Why the objects of a Workspace without a state may exist already.
    #[serde(default)]
    pub elsewhere: Option<Elsewhere>,
    /// Whether another tool may be managing the state, so that a plan must not even repair or encrypt it.
    #[serde(default)]
    pub is_read_only: bool,
    /// Whether the current source is a Flux artifact.
    #[serde(default)]
    pub is_from_flux: bool,
    /// `status.lastHandledReconcileAt`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub handled_request: Option<String>,
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Elsewhere {
    /// The message text: the evidence of another state, followed by the remedy.
    pub text: String,
    /// Whether a plan may proceed if it creates no object with a provider.
    pub is_of_provider_objects: bool,
}

/// The stored plan whose configuration the state reflects.
pub fn last_applied(status: &WorkspaceStatus) -> Option<String> {
    status.last_applied_plan.clone().or(status.fallback_plan.clone())
}

impl History {
    /// The value of `status.lastAppliedPlan`.
    pub fn applied_plan(&self) -> Option<&String> {
        self.last_applied.as_ref().filter(|_| !self.has_only_fallback)
    }

    pub fn of(status: &WorkspaceStatus) -> Self {
        Self {
            consumed_approvals: status.spent_plans.clone(),
            expected_state: state_conflict::expected(status).cloned(),
            last_applied: last_applied(status),
            has_only_fallback: status.last_applied_plan.is_none() && status.fallback_plan.is_some(),
            record: StateRecord::of(status),
            elsewhere: None,
            is_read_only: false,
            is_from_flux: false,
            handled_request: status.last_handled_reconcile_at.clone(),
            interrupted: status
                .continuation
                .as_ref()
                .and_then(|continuation| continuation.plans.first().cloned()),
            is_empty: status.plan.is_none() && status.last_failure.is_none() && status.spent_plans.is_empty(),
        }
    }
}
