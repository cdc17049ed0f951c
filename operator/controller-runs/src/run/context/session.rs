//! The context of one run: its Workspace, stored plans, working directory and runner settings.

use std::{
    collections::{BTreeMap, btree_map::Entry},
    path::{Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};

use ashlar_api::Reason;
use ashlar_controller_model::{
    kubernetes::{impersonation::impersonate, workspace_ref::WorkspaceRef},
    previews::preview::PreviewInfo,
    run::{
        request::{Check, History, Inputs, ReviewContext, RunKind, RunSettings},
        result::{Outcome, RunError},
    },
    settings::{binding, inputs::RunInputs},
    sources::bundle::Bundle,
};
use ashlar_diag::Diags;
use ashlar_plan::Plan;
use ashlar_provider::{KeepAlive, container_memory_percent};
use ashlar_runner::{ProviderReuse, Settings, until_stopped};
use ashlar_state::State;
use ashlar_store::kube::{PlanStore, Presence, Slot};
use ashlar_value::Dialect;
use jiff::Timestamp;
use kube::Client;
use parking_lot::Mutex;

use super::{
    env::{ActiveRun, RunEnv, pool_tenant},
    handle::RunHandle,
};
use crate::run::{
    inputs::{
        credentials::Credentials,
        workdir::{Snapshot, Workdir, format_1_name},
    },
    precedence::Claim,
    queue::{Permit, Priority},
    reuse::{
        retention::{self, FinishedRun},
        sharing::Group,
    },
};

/// A run waits to start while the container uses this much of its memory limit.
const BUSY_MEMORY_PERCENT: u64 = 75;
/// The same limit for drift checks. It is lower, so that memory which becomes free goes to other runs first.
const BUSY_MEMORY_PERCENT_FOR_CHECKS: u64 = 70;
/// The same limit for a namespace that has no run while another has several. It is higher, so that one namespace cannot
/// hold all the memory that the others may use.
const BUSY_MEMORY_PERCENT_BELOW_SHARE: u64 = 90;
/// After this time, a run starts even if memory is still short, because a long apply may not free any.
const MAX_MEMORY_WAIT: Duration = Duration::from_secs(60);
const MEMORY_POLL: Duration = Duration::from_millis(200);

/// Counts a run as active until it is dropped.
pub(in crate::run) type Admission = (Permit, ActiveRun);

/// The parts of a run's request that every kind of run has, together with the executor's resources.
pub(in crate::run) struct RunSession {
    pub(in crate::run) env: RunEnv,
    pub(in crate::run) handle: Arc<RunHandle>,
    pub(in crate::run) workspace: WorkspaceRef,
    pub(in crate::run) settings: RunSettings,
    pub(in crate::run) history: History,
    pub(in crate::run) timeout: Duration,
    pub(in crate::run) review: ReviewContext,
    pub(in crate::run) preview: Option<PreviewInfo>,
    pub(in crate::run) is_low_priority: bool,
    /// Whether sidecars are restarted before the run uses them, which discards what they have cached.
    pub(in crate::run) restarts_sidecars: AtomicBool,
    /// The working directories that the run has used, by name.
    pub(in crate::run) claims: Mutex<BTreeMap<PathBuf, Arc<Claim>>>,
}

impl RunSession {
    pub(in crate::run) fn client(&self) -> &Client {
        self.env
            .job
            .as_ref()
            .map_or(&self.env.shared.client, |job| &job.client)
    }

    pub(in crate::run) fn presence(&self) -> &Presence {
        self.env
            .job
            .as_ref()
            .map_or(&self.env.shared.presence, |job| &job.presence)
    }

    pub(in crate::run) fn slot(&self) -> Result<Slot, Diags> {
        self.workspace.keyed_slot(&self.settings.keyring)
    }

    pub(in crate::run) fn cached_client(&self) -> &Client {
        self.env
            .job
            .as_ref()
            .map_or(&self.env.shared.cached_client, |job| &job.client)
    }

    /// The Workspace's own ServiceAccount, which a plan's digest covers and its review shows. A preview can run as
    /// another account, but still reports this one.
    pub(in crate::run) fn workspace_account(&self) -> Option<&String> {
        match &self.preview {
            Some(preview) => preview.workspace_account.as_ref(),
            None => self.settings.service_account.as_ref(),
        }
    }

    /// The part of the digest of `plan` that covers the provider settings, the ServiceAccount and the ephemeral
    /// variables. An approval is valid only for these inputs.
    pub(in crate::run) fn binding(&self, inputs: &RunInputs, plan: &Plan) -> String {
        let account = self.workspace_account();
        let bindings = &self.settings.bindings;
        binding::for_digest(inputs, account, bindings, &plan.given_again, &self.env.keys)
    }

    /// Waits for a concurrency slot. If memory is short and other runs are active, also waits for memory.
    pub(in crate::run) async fn admit(&self) -> Result<Admission, RunError> {
        self.admit_as(Priority::Normal, Timestamp::MAX).await
    }

    /// Like `admit`, with a priority. `due` orders the queue: an earlier time comes first.
    pub(in crate::run) async fn admit_as(
        &self,
        priority: Priority,
        due: Timestamp,
    ) -> Result<Admission, RunError> {
        let admission = async {
            let queue = &self.env.queue;
            let permit = queue.admit_as(priority, &self.workspace.namespace, due).await;
            self.wait_for_memory(priority).await;
            let active = self.env.shared.active_runs.enter(&self.workspace.namespace);
            self.handle.note_admitted();
            (permit, active)
        };
        until_stopped(&self.handle.stop, admission)
            .await
            .ok_or_else(cancelled_in_queue)
    }

    /// Waits while memory is short and other runs are active. Meanwhile it stops idle providers. If there are none, it
    /// stops previews, unless this run is itself a preview or a drift check.
    async fn wait_for_memory(&self, priority: Priority) {
        let shared = &self.env.shared;
        let threshold = || match priority {
            Priority::Normal if shared.active_runs.is_below_share(&self.workspace.namespace) => {
                BUSY_MEMORY_PERCENT_BELOW_SHARE
            }
            Priority::Normal => BUSY_MEMORY_PERCENT,
            Priority::Check => BUSY_MEMORY_PERCENT_FOR_CHECKS,
        };
        let is_short = || container_memory_percent().is_some_and(|used| used >= threshold());

        let deadline = Instant::now() + MAX_MEMORY_WAIT;
        while shared.active_runs.count() > 0 && is_short() && Instant::now() < deadline {
            let is_reclaiming = matches!(&shared.pool, Some(pool) if pool.reclaim(&self.tenant()));
            if !is_reclaiming && self.preview.is_none() && priority == Priority::Normal {
                shared.precedence.stop_previews();
            }
            tokio::time::sleep(MEMORY_POLL).await;
        }
    }

    /// The name under which the pool holds this Workspace's own provider processes.
    fn tenant(&self) -> String {
        pool_tenant(&self.workspace.namespace, &self.workspace.uid)
    }

    /// Limits how long the Workspace's provider processes stay after this run.
    pub(in crate::run) fn expire_providers(
        &self,
        kind: RunKind,
        check: Option<Check>,
        outcome: &Result<Outcome, RunError>,
    ) {
        let shared = &self.env.shared;
        // Whether the next drift check will try the processes that Workspaces share, instead of this Workspace's own.
        let shares_next = shared.sharing.as_ref().is_some_and(|sharing| {
            !sharing
                .eligibility
                .skips_next(&self.workspace.uid, ashlar_clock::now())
        });
        let run = FinishedRun {
            kind,
            outcome,
            check,
            shares_next,
        };

        if self.preview.is_none()
            && let Some(pool) = &shared.pool
            && let Some(period) = retention::of_private(&run)
        {
            pool.expire_after(&self.tenant(), period);
        }
    }

    /// The client for objects that the Workspace's author selects. It acts as the Workspace's ServiceAccount, if there
    /// is one. The Workspace's state and plans are accessed with `client` instead.
    pub(in crate::run) fn tenant_client(&self) -> Client {
        let client = self.client();
        match (&self.env.shared.account_client, &self.settings.service_account) {
            (Some(own), _) => own.clone(),
            (None, Some(account)) => impersonate(client, &self.workspace.namespace, account),
            (None, None) => client.clone(),
        }
    }

    /// Writes the credential files. Dropping the result removes them.
    pub(in crate::run) async fn credentials(
        &self,
        inputs: &RunInputs,
        on_error: Reason,
    ) -> Result<Credentials, RunError> {
        let store = &self.env.shared.credentials;
        let written = store
            .write(self.client(), &self.workspace, self.preview.as_ref(), inputs)
            .await;
        written.map_err(|error| RunError::failed(on_error, error.to_string()))
    }

    /// Writes the credential files for the providers of an apply that has an apply identity.
    pub(in crate::run) async fn apply_credentials(
        &self,
        merged: &RunInputs,
    ) -> Result<Credentials, RunError> {
        let Some(store) = &self.env.shared.apply_credentials else {
            let message = "An apply with spec.applyIdentity needs a Job of its own.";
            return Err(RunError::failed(Reason::JobFailed, message));
        };
        let written = store.write(self.client(), &self.workspace, None, merged).await;
        written.map_err(|error| RunError::failed(Reason::ApplyFailed, error.to_string()))
    }

    /// If the Workspace has two identities, a sentence which says that `step` has used the ordinary one.
    pub(in crate::run) fn ordinary_identity_note(&self, inputs: &RunInputs, step: &str) -> Option<String> {
        inputs.apply_identity.as_ref()?;
        let account = self.settings.service_account.as_ref()?;
        Some(format!(
            "{step} used the identity of spec.serviceAccountName, {account}."
        ))
    }

    /// The name of the Workspace that the state records as its owner, if that is not this Workspace. Such an owner was
    /// deleted without releasing the state.
    pub(in crate::run) fn former_owner<'a>(&self, stored: &'a ashlar_store::Recovered) -> Option<&'a str> {
        let owner = stored.owner.as_ref()?;
        (owner.name != self.workspace.name).then_some(&owner.name)
    }

    /// The store for new plans, which is in the namespace of the state.
    ///
    /// The plans get no owner reference in two cases. A relocated state is in another namespace than the Workspace. And
    /// a destroy on deletion needs its plans, which a foreground deletion would remove if the Workspace owned them.
    pub(in crate::run) fn plans(&self, client: &Client) -> PlanStore {
        match &self.workspace.relocation {
            Some(relocation) => self.plans_in(client, &relocation.namespace).without_owner(),
            None if self.settings.destroys_on_deletion => {
                self.plans_in(client, &self.workspace.namespace).without_owner()
            }
            None => self.plans_in(client, &self.workspace.namespace),
        }
    }

    pub(in crate::run) fn plans_in(&self, client: &Client, namespace: &str) -> PlanStore {
        let owner = self.workspace.owner_reference();
        PlanStore::with_keys(client, self.env.keys.clone(), namespace, owner)
    }

    /// The name of the working directory. It is normally `NAMESPACE/NAME`, so that `path.cwd` and `abspath` have the
    /// same values in every run of the Workspace. There are two exceptions:
    ///
    /// - The releases that stored plans in format 1 named the directory after a hash of the *bundle*, the selected
    ///   files of the source. If the state contains that path, the name is used until the bundle changes. An upgrade of
    ///   Ashlar can select other files, and so change the path without any edit by a user. The deletions that result
    ///   from the new path therefore need approval.
    /// - A preview has a directory of its own, unless the path could appear in its plan.
    pub(in crate::run) fn workdir_name(&self, bundle: &Bundle, state: &State) -> PathBuf {
        let workspace = &self.workspace;
        let uid = &workspace.uid;
        let encoded = ashlar_state::write(state, Dialect::default().version()).unwrap_or_default();
        let state_text = String::from_utf8_lossy(&encoded);
        let is_in_state = |path: &Path| state_text.contains(&*path.to_string_lossy());

        // A format 1 name starts with the UID. Looking for that first avoids hashing the bundle.
        let format_1 = state_text.contains(uid).then(|| format_1_name(uid, bundle));
        let usual = match format_1 {
            Some(name) if is_in_state(&name) => name,
            _ => Path::new(&workspace.namespace).join(&workspace.name),
        };

        let Some(preview) = &self.preview else {
            return usual;
        };
        let path = self.env.shared.workdirs.path(&usual);
        if bundle.may_use_absolute_paths() || is_in_state(&path) {
            usual
        } else {
            preview.directory(uid).into()
        }
    }

    /// Prepares the working directory `name` with these files.
    pub(in crate::run) fn workdir(
        &self,
        name: &Path,
        files: &Snapshot,
        on_error: Reason,
    ) -> Result<Arc<Workdir>, RunError> {
        let shared = &self.env.shared;
        let uid = &self.workspace.uid;
        let stop = &self.handle.stop;

        // Claim the directory at its first use. A preview gives up if another run has claimed the directory. Any other
        // kind of run stops the preview that has claimed it.
        let mut claims = self.claims.lock();
        if let Entry::Vacant(entry) = claims.entry(name.to_owned()) {
            entry.insert(match self.preview {
                Some(_) => shared.precedence.borrow(name, stop).ok_or(RunError::Abandoned)?,
                None => shared.precedence.claim(name),
            });
        }

        let prepared = tokio::task::block_in_place(|| match &self.preview {
            Some(preview) => shared
                .workdirs
                .prepare_unless(name, &preview.directory(uid), files, stop),
            None => shared.workdirs.prepare(name, uid, files),
        });
        prepared.map_err(|error| {
            let message = format!("Failed to prepare the working directory: {error}.");
            RunError::failed(on_error, message)
        })
    }

    /// Runner settings with only the selected sidecars.
    pub(in crate::run) fn sidecar_settings(&self, inputs: &RunInputs) -> Settings {
        let mut sidecars = self.env.shared.sidecars.clone();
        sidecars.retain(|provider, _| inputs.sidecars.contains(&provider.to_string()));

        let restarts = self.restarts_sidecars.load(Ordering::Relaxed);
        let runner = self
            .env
            .job
            .as_ref()
            .map_or(&self.env.shared.runner, |job| &job.runner);
        Settings {
            installer: runner.installer.clone().with_tenant(&self.workspace.namespace),
            sidecars: Arc::new(sidecars),
            turns: Arc::new(runner.turns.with_restart(restarts)),
            ..runner.clone()
        }
    }

    /// Runner settings that confine the run to its directory and its own provider processes.
    pub(in crate::run) fn runner_settings(
        &self,
        inputs: &RunInputs,
        workdir: &Arc<Workdir>,
        credentials: &Credentials,
    ) -> Settings {
        let mut settings = self.pooled_settings(inputs, credentials, &self.tenant(), workdir.clone());
        settings.writable.push(workdir.path().to_owned());
        settings
    }

    /// Runner settings with the provider processes of a *group*: the Workspaces whose drift checks share processes,
    /// because they have the same identity. Those processes cannot write to the run's directory.
    pub(in crate::run) fn shared_settings(
        &self,
        inputs: &RunInputs,
        group: &Arc<Group>,
        credentials: &Credentials,
    ) -> Settings {
        self.pooled_settings(inputs, credentials, &group.name, group.clone())
    }

    /// Runner settings that reuse the pooled provider processes of `tenant`. The pool holds `anchor`, which keeps their
    /// directory in place, until the last of those processes exits.
    fn pooled_settings(
        &self,
        inputs: &RunInputs,
        credentials: &Credentials,
        tenant: &str,
        anchor: KeepAlive,
    ) -> Settings {
        let mut settings = self.sidecar_settings(inputs);
        let pins = self.history.record.providers.iter();
        settings.pinned_versions = pins
            .filter_map(|pin| Some((pin.source.parse().ok()?, pin.version.parse().ok()?)))
            .collect();
        settings.evaluation.stop = self.handle.stop.clone();
        settings.credentials = credentials.files();

        // A process that has run unreviewed code is never reused, so a preview gets no pool.
        let pool = match self.preview {
            Some(_) => None,
            None => self.env.shared.pool.clone(),
        };
        settings.warm = pool.map(|pool| ProviderReuse {
            pool,
            tenant: tenant.into(),
            anchor,
        });
        settings
    }
}

pub(in crate::run) fn cancelled_in_queue() -> RunError {
    RunError::Cancelled("The run was cancelled before it started.".to_owned())
}

/// Fails if a deleted Workspace has lost an input that its providers need.
pub(in crate::run) fn require_inputs(inputs: &Inputs, on_error: Reason) -> Result<&RunInputs, RunError> {
    inputs.get().map_err(|error| {
        let message = if error.is_missing() {
            format!("To destroy the resources, restore this missing input: {error}")
        } else {
            format!("The resources cannot be destroyed: {error}")
        };
        RunError::failed(on_error, message)
    })
}

/// Runs the engine on this thread and moves other tasks off it, so that slow expressions delay no other Workspace.
pub(in crate::run) fn run_blocking<T>(work: impl Future<Output = T>) -> T {
    tokio::task::block_in_place(|| tokio::runtime::Handle::current().block_on(work))
}
