//! The settings of a run, which come from the Workspace's spec.

use ashlar_api::{
    BackendSettings, DeletionPolicy, Dialect, DriftIgnore, Mode, PlanSettings, ReplicaSettings,
    RequiredVersion, WorkspaceSpec,
};
use ashlar_store::kube::{Keyring, WorkspaceKeys};
use serde::{Deserialize, Serialize};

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
    /// The ServiceAccount that the run acts as, except in the providers of an apply that has an apply identity. The
    /// reconciler requests a plan or apply only if the Workspace may use this ServiceAccount, so the run does not check
    /// that again.
    pub service_account: Option<String>,
    /// Further settings that the plan digest covers: `KIND:NAME` for each provider configuration that the spec refers
    /// to, `image:IMAGE` for the image of a Job, and `applyIdentity:ACCOUNT`.
    pub bindings: Vec<String>,
    /// Whether stored plans must survive a foreground deletion of the Workspace.
    #[serde(default)]
    pub destroys_on_deletion: bool,
    /// Whether to look for a state stored elsewhere while the Workspace has no resources.
    pub check_external_state: bool,
    /// Whether the Workspace may start from an empty state despite evidence of another one (`spec.state.ignoreExternal`).
    #[serde(default)]
    pub ignore_external: bool,
    /// How many of the latest diffs are retained as Plan objects (`spec.history.plans`). With 0, none is published.
    pub retained_plans: usize,
    /// How many diffs of the latest applies are retained even if they exceed `retained_plans`
    /// (`spec.history.appliedPlans`).
    #[serde(default)]
    pub retained_applied_plans: usize,
    /// How many earlier versions of the state are retained (`spec.history.states`).
    #[serde(default)]
    pub retained_states: usize,
    /// The keys that encrypt and decrypt the state.
    #[serde(default)]
    pub keyring: Keyring,
    /// The keys that encrypt the *kept files*, which earlier applies wrote. A request of an earlier release has none.
    #[serde(default)]
    pub file_keys: Option<WorkspaceKeys>,
    /// Whether `spec.state.encryption` has an active key.
    #[serde(default)]
    pub is_encrypted: bool,
    #[serde(default)]
    pub backend: Option<BackendSettings>,
    /// The *replica*: a copy of the state that Ashlar maintains in an external backend.
    #[serde(default)]
    pub replica: Option<ReplicaSettings>,
    /// The location of the replica according to the status. It is set only if the run uses an earlier configuration.
    ///
    /// The replica may have moved since then. If that configuration names another location, the run must not write
    /// there.
    #[serde(default)]
    pub replica_location: Option<String>,
}

impl RunSettings {
    /// The settings that follow from the spec alone. `keyring`, `file_keys` and `replica_location` are set later.
    pub fn of(spec: &WorkspaceSpec) -> Self {
        let limits = spec.history.clone().unwrap_or_default();
        let ignore_external = spec.state.as_ref().is_some_and(|state| state.ignore_external);
        let encryption = spec.state.as_ref().and_then(|state| state.encryption.as_ref());
        let applied_plans = limits.applied_plans.unwrap_or(limits.runs);

        let configs = spec.providers.iter().flat_map(|providers| &providers.config_refs);
        let mut bindings: Vec<_> = configs
            .map(|config| format!("{}:{}", config.kind.as_str(), config.name))
            .collect();
        if let Some(image) = spec
            .execution
            .as_ref()
            .and_then(|execution| execution.image.as_ref())
        {
            bindings.push(format!("image:{image}"));
        }
        if let Some(identity) = &spec.apply_identity {
            bindings.push(format!("applyIdentity:{}", identity.service_account_name));
        }

        Self {
            bindings,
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
            retained_applied_plans: applied_plans.try_into().unwrap_or(0),
            retained_states: limits.states.try_into().unwrap_or(0),
            keyring: Keyring::default(),
            file_keys: None,
            is_encrypted: encryption.is_some_and(|encryption| encryption.active_key.is_some()),
            backend: spec.backend().cloned(),
            replica: spec.replica().cloned(),
            replica_location: None,
        }
    }

    /// Whether plans may be *trials*, which read the state in the module's backend while the Workspace has none.
    pub fn allows_trial(&self) -> bool {
        self.mode == Mode::PlanOnly && self.backend.is_some()
    }

    /// Whether the backend and the replica must be empty before the Workspace may start without a state.
    pub fn requires_vacancy(&self) -> bool {
        self.mode != Mode::PlanOnly && (self.backend.is_some() || self.replica.is_some())
    }
}
