//! The settings that the CLI or the operator supplies to each run.

mod allowed_providers;

use std::{collections::BTreeMap, path::PathBuf, sync::Arc};

use ashlar_addr::{Provider, Version};
use ashlar_install::Installer;
use ashlar_plan::Plan;
use ashlar_port::RemoteStateReader;
use ashlar_provider::{
    KeepAlive, Launcher, ProcessLimits, SandboxMode, SchemaCache, Sidecar, SidecarGuard, SidecarLocks,
    WarmPool,
};
use ashlar_provisioner::ProvisionerPolicy;

pub use self::allowed_providers::AllowedProviders;
use crate::limits::EvaluationSettings;

/// How runs install, start and restrict providers and provisioners.
#[derive(Clone)]
pub struct Settings {
    /// Installs providers. All runs share it.
    pub installer: Installer,
    /// The providers that runs may use. The list also applies to `sidecars`.
    pub allowed_providers: AllowedProviders,
    /// Versions to use for providers that the lock file does not list. A version is used only if the configuration's
    /// constraints allow it.
    pub pinned_versions: BTreeMap<Provider, Version>,
    /// The parent of the providers' private directories. It must be short, because a socket path is limited to 107
    /// bytes.
    pub scratch: PathBuf,
    /// The helper program that sets up the sandbox and executes a provider.
    pub launcher: Launcher,
    /// Additional directories that providers may write to, such as a mounted volume. All runs share them.
    pub writable: Vec<PathBuf>,
    /// Files with credentials that only this run can read.
    pub credentials: Option<CredentialFiles>,
    /// How strictly provider processes are sandboxed.
    pub fence: SandboxMode,
    /// The resource limits and user of provider processes.
    pub bounds: ProcessLimits,
    /// Whether providers inherit this process's environment, as in Terraform. Otherwise they get only the run's
    /// variables.
    pub inherit_environment: bool,
    /// Restrictions on provisioners.
    pub provisioners: ProvisionerPolicy,
    /// Reads remote states from Kubernetes with the run's permissions. `None` if the run has no cluster access.
    pub states: Option<Arc<dyn RemoteStateReader>>,
    /// Reuses provider processes between runs. With `None`, each run starts and stops its own.
    pub warm: Option<ProviderReuse>,
    /// The *sidecars*: providers that are already running, typically in another container. A run connects to them.
    pub sidecars: Arc<BTreeMap<Provider, Sidecar>>,
    /// The locks that give one run at a time access to a sidecar.
    pub turns: Arc<SidecarLocks>,
    /// The cache of provider schemas.
    pub schemas: Arc<SchemaCache>,
    /// Limits on evaluation.
    pub evaluation: EvaluationSettings,
}

impl Settings {
    /// Locks the sidecars that `plan` uses until the guard is dropped. Waits without a time limit.
    ///
    /// Apply the plan with [`Settings::without_sidecar_locks`], or the run would wait for this guard.
    pub async fn take_sidecars(&self, plan: &Plan) -> SidecarGuard {
        let used = plan.providers.iter().filter_map(|pin| {
            let sidecar = self.sidecars.get(&pin.provider)?;
            (sidecar.pin() == pin.digest).then_some(sidecar)
        });
        self.turns.lock(used).await
    }

    /// Returns settings for a run whose caller has already locked its sidecars.
    pub fn without_sidecar_locks(self) -> Self {
        Self {
            turns: Arc::default(),
            ..self
        }
    }
}

/// A directory of credentials that providers and provisioners may read.
#[derive(Clone)]
pub struct CredentialFiles {
    /// The directory.
    pub directory: PathBuf,
    /// Environment variables and files that are private to one provider.
    pub providers: BTreeMap<Provider, ashlar_provider::PrivateInputs>,
    /// Removes the files' contents from a message.
    pub redact: ashlar_provider::Redactor,
}

/// Lets provider processes outlive a run, so that the tenant's next run can reuse them.
#[derive(Clone)]
pub struct ProviderReuse {
    /// The pool of idle processes.
    pub pool: Arc<WarmPool>,
    /// The owner of the processes, such as a Workspace. A tenant has only one run at a time. The exception is a *shared
    /// check*: a drift check that shares its provider processes with other Workspaces.
    pub tenant: Arc<str>,
    /// Keeps the run's files in place until the last of its provider processes exits.
    pub anchor: KeepAlive,
}
