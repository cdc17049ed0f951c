//! What an executor provides to a run.

use std::{
    collections::BTreeMap,
    path::PathBuf,
    sync::{Arc, Weak},
};

use ashlar_addr::Provider;
use ashlar_provider::{Sidecar, WarmPool};
use ashlar_runner::{GracePeriods, Settings};
use ashlar_store::kube::{Presence, WorkspaceKeys};
use kube::Client;
use parking_lot::Mutex;

use super::storage_limit::StorageLimit;
use crate::run::{
    fetch::shared::SharedFetcher,
    inputs::{credentials::CredentialStore, workdir::Workdirs},
    queue::FairQueue,
    reuse::sharing::Sharing,
};

pub(crate) struct RunEnv {
    pub(crate) shared: Arc<SharedResources>,
    /// The keys of this Workspace only.
    pub(crate) keys: WorkspaceKeys,
    /// Limits the number of concurrent runs of this kind.
    pub(crate) queue: Arc<FairQueue>,
    pub(crate) job: Option<Arc<JobResources>>,
}

/// What a run has to itself in a Job, even if the Job executes other runs too. It takes precedence over the
/// corresponding [`SharedResources`].
pub struct JobResources {
    /// Uses the run's own storage token.
    pub client: Client,
    pub presence: Presence,
    /// The runner's settings, with the run's own ticket for the provider cache.
    pub runner: Settings,
    pub storage: Vec<StorageLimit>,
}

/// The settings and caches that the runs of one process share.
pub struct SharedResources {
    pub client: Client,
    /// May answer reads from a cache, which reflects the writes made through `client`. A Job has no cache.
    pub cached_client: Client,
    /// In a Job, the client that acts as `spec.serviceAccountName`. `None` in the operator, which impersonates the
    /// Workspace's ServiceAccount instead.
    pub account_client: Option<Client>,
    /// The directory of the files that mark plans in progress (`RunMarker`). It survives a restart of the container.
    pub markers: PathBuf,
    /// Proves that the holder of a state lock is alive.
    pub presence: Presence,
    pub runner: Settings,
    /// How long providers have to finish after a run is cancelled.
    pub grace_periods: GracePeriods,
    pub workdirs: Arc<Workdirs>,
    /// The maximum size in bytes of the files that one plan writes.
    pub plan_files_limit: u64,
    /// The directories of `--read-only`.
    pub read_only: Vec<PathBuf>,
    pub sidecars: BTreeMap<Provider, Sidecar>,
    /// Idle provider processes, if reuse is enabled.
    pub pool: Option<Arc<WarmPool>>,
    /// Set if periodic drift checks share provider processes, which requires `pool`.
    pub sharing: Option<Sharing>,
    pub fetcher: SharedFetcher,
    pub credentials: CredentialStore,
    /// The store with the tokens of `spec.applyIdentity`. Only the Job of an apply with that identity has one.
    pub apply_credentials: Option<CredentialStore>,
    pub active_runs: ActiveRuns,
    /// Stops a preview if another run needs its memory or its working directory.
    pub precedence: crate::run::precedence::Precedence,
}

/// Counts the runs that have been admitted, by namespace.
///
/// The runs of a namespace hold clones of one `ActiveRun`, so its reference count is the number of those runs.
#[derive(Default)]
pub struct ActiveRuns(Mutex<BTreeMap<String, Weak<()>>>);

/// A guard that counts as one active run until it is dropped.
pub(in crate::run) type ActiveRun = Arc<()>;

impl ActiveRuns {
    pub(in crate::run) fn enter(&self, namespace: &str) -> ActiveRun {
        let mut all = self.0.lock();
        all.retain(|_, runs| runs.strong_count() > 0);
        let run = all.get(namespace).and_then(Weak::upgrade).unwrap_or_default();
        all.insert(namespace.to_owned(), Arc::downgrade(&run));
        run
    }

    pub(in crate::run) fn count(&self) -> usize {
        self.0.lock().values().map(Weak::strong_count).sum()
    }

    /// Whether the namespace has less than its fair share: it has no active run, while another namespace has several.
    pub(in crate::run) fn is_below_share(&self, namespace: &str) -> bool {
        let all = self.0.lock();
        let has_run = all.get(namespace).is_some_and(|runs| runs.strong_count() > 0);
        !has_run && all.values().any(|runs| runs.strong_count() > 1)
    }
}

impl SharedResources {
    pub(crate) fn stop_idle_providers(&self, namespace: &str, workspace_uid: &str) {
        if let Some(pool) = &self.pool {
            pool.evict_tenant(&pool_tenant(namespace, workspace_uid));
        }
        if let Some(sharing) = &self.sharing {
            sharing.eligibility.forget(workspace_uid);
        }
    }
}

/// The name of a Workspace in the pool of provider processes, which reuses a process only for the same name. The pool's
/// memory limits read the namespace from this name.
pub(in crate::run) fn pool_tenant(namespace: &str, workspace_uid: &str) -> String {
    format!("{namespace}/{workspace_uid}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_namespace_is_below_its_share_only_without_a_run_while_another_has_several() {
        let runs = ActiveRuns::default();
        let [_first, second, own] = ["a", "a", "b"].map(|namespace| runs.enter(namespace));
        assert_eq!((runs.count(), runs.is_below_share("b")), (3, false));
        drop(own);
        assert!(runs.is_below_share("b"));
        drop(second);
        assert!(!runs.is_below_share("b"));
    }
}
