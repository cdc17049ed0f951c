//! What all reconciles of this process share. Runs have no access to it.

use std::{
    collections::BTreeSet,
    sync::{Arc, atomic::AtomicBool},
    time::Duration,
};

use ashlar_api::{HostReview, PullRequest, Workspace};
use ashlar_controller_model::{
    gate::{check::Checker, policies::Policies},
    kubernetes::{ownership::Ownership, workspace_ref::WorkspaceRef},
    sources::source::FetchRequest,
    states::kept_files,
};
use ashlar_controller_runs::{
    executor::Executor,
    run::{
        context::env::SharedResources,
        fetch::{Loader, download::latest_revision},
    },
};
use ashlar_controller_telemetry::metrics::Metrics;
use ashlar_githost::Restoration;
use ashlar_store::kube::{OperatorKey, PlanStore, WorkspaceKeys};
use async_trait::async_trait;
use kube::Client;
use tokio::sync::Semaphore;

use super::{memo::Memos, own_writes::OwnWrites};
use crate::{
    cluster::{
        decisions::{
            approvals::Approvals, operations::Operations, plan_requests::PlanRequests, policies::PolicyReader,
        },
        events::Events,
        gitops::GitOps,
        inputs::{flux::FluxSources, service_accounts::ServiceAccounts},
        protection::NamespaceProtection,
        watches::{changes::ChangeFeed, index::ReferenceIndex, validation_queue::ValidationQueue},
    },
    resolve::Capabilities,
};

/// Bounds memory use, because a state can decompress to many times its stored size.
const MAX_CONCURRENT_STATE_READS: usize = 8;

/// What the gate asks a Git host. Each call ends within seconds.
#[async_trait]
pub trait HostReader: Send + Sync {
    /// The current reviews of the pull request.
    async fn reviews(&self, request: &PullRequest) -> Result<Vec<HostReview>, String>;

    /// Whether the commits after `merge`, up to `commit`, reverted the pull request and then repeated its
    /// change.
    async fn restoration(
        &self,
        request: &PullRequest,
        merge: &str,
        commit: &str,
    ) -> Result<Restoration, String>;

    /// Whether `revision` contains a *foreign merge* that is newer than the Workspace's synced revision. That is a pull
    /// request that was merged with a successful commit status for another target branch, and so without this
    /// Workspace's preview.
    ///
    /// Pull requests with a number in `previewed` do not count. `None` means that the search is unfinished, and the
    /// next call continues it.
    async fn foreign_merge(
        &self,
        workspace: &Workspace,
        revision: &str,
        previewed: &[i64],
    ) -> Result<Option<bool>, String>;
}

/// Resolves a branch or tag without a run, because a Workspace with a queued apply cannot start a fetch.
#[async_trait]
pub trait RevisionReader: Send + Sync {
    /// Returns `None` if the server does not report a revision.
    async fn latest(&self, request: &FetchRequest) -> Option<String>;

    /// The digest of the Workspace's files in `revision`. Returns `None` if they cannot be loaded.
    async fn config_digest(
        &self,
        request: &FetchRequest,
        revision: &str,
        workspace: &WorkspaceRef,
        keys: &WorkspaceKeys,
        timeout: Duration,
    ) -> Option<String>;
}

#[async_trait]
impl RevisionReader for SharedResources {
    async fn latest(&self, request: &FetchRequest) -> Option<String> {
        let latest = latest_revision(&self.fetcher, request).await;
        latest.ok().flatten()
    }

    async fn config_digest(
        &self,
        request: &FetchRequest,
        revision: &str,
        workspace: &WorkspaceRef,
        keys: &WorkspaceKeys,
        timeout: Duration,
    ) -> Option<String> {
        let loader = Loader {
            fetcher: &self.fetcher,
            workspace,
            keys,
            timeout,
        };
        loader.config_digest_at(request, revision).await.ok()
    }
}

/// The settings of the operator, and the optional services that the reconciler calls.
#[derive(Default)]
pub struct Options {
    /// The ID under which this replica holds state locks.
    pub replica: String,
    pub operator_namespace: String,
    pub capabilities: Capabilities,
    /// Whether states are moved to the operator's namespace when their own is deleted.
    pub protects_namespaces: bool,
    pub namespace_protection: Option<Arc<NamespaceProtection>>,
    pub service_accounts: ServiceAccounts,
    pub allow_cross_namespace_refs: bool,
    /// The name of the ValidatingAdmissionPolicy, and of its binding, that verifies approvers.
    pub admission_policy: String,
    pub admission: crate::policy::Admission,
    /// Whether plans are held if the operator lacks the permission to list PlanPolicies or PlanApprovals.
    pub require_policy_access: bool,
    pub host_reader: Option<Arc<dyn HostReader>>,
    pub revision_reader: Option<Arc<dyn RevisionReader>>,
    /// Absent if checks are disabled, which makes each of them inconclusive.
    pub checker: Option<Arc<dyn Checker>>,
    pub metrics: Arc<Metrics>,
    /// Receives events in the format of Flux's notification-controller.
    pub notifications: Option<tokio::sync::mpsc::Sender<serde_json::Value>>,
}

/// The clients, caches and keys of the reconciler.
pub struct Context {
    /// Sends every request to the API server.
    pub client: Client,
    /// Answers reads from a cache, which watches and this process's own writes keep current.
    pub cached_client: Client,
    pub(super) key: OperatorKey,
    pub executor: Arc<dyn Executor>,
    pub options: Options,
    pub events: Events,
    pub policies: PolicyReader,
    pub(super) approvals: Approvals,
    pub operations: Operations,
    pub plan_requests: PlanRequests,
    /// What this process remembers about each Workspace between reconciles.
    pub(super) memos: Memos,
    pub own_writes: OwnWrites,
    /// Limits how many states are read concurrently.
    pub(super) state_reads: Semaphore,
    /// The Workspaces to reconcile when an object changes.
    pub index: ReferenceIndex,
    pub changes: ChangeFeed,
    pub validation: ValidationQueue,
    pub flux: FluxSources,
    pub(super) gitops: GitOps,
    /// Which Workspaces belong to this replica.
    pub ownership: Ownership,
    /// Set when the process starts to shut down.
    pub draining: AtomicBool,
}

impl Context {
    pub fn new(
        client: Client,
        cached_client: Client,
        key: OperatorKey,
        executor: Arc<dyn Executor>,
        options: Options,
    ) -> Self {
        Self {
            events: Events::new(client.clone(), &options.replica, options.notifications.clone()),
            policies: PolicyReader::new(options.require_policy_access),
            approvals: Approvals::new(&options.admission_policy, options.require_policy_access),
            operations: Operations::new(&options.admission_policy),
            plan_requests: PlanRequests::new(&options.admission_policy),
            client,
            cached_client,
            key,
            executor,
            options,
            memos: Memos::default(),
            own_writes: OwnWrites::default(),
            state_reads: Semaphore::new(MAX_CONCURRENT_STATE_READS),
            index: ReferenceIndex::default(),
            changes: ChangeFeed::default(),
            validation: ValidationQueue::default(),
            flux: FluxSources::default(),
            gitops: GitOps::default(),
            ownership: Ownership::default(),
            draining: AtomicBool::new(false),
        }
    }

    pub fn metrics(&self) -> &Metrics {
        &self.options.metrics
    }

    /// Reads the PlanPolicies and the labels of a namespace through the cache.
    pub async fn read_policies(&self, namespace: &str) -> Result<Policies, String> {
        self.policies.read(&self.cached_client, namespace).await
    }

    /// The keys that authenticate PullRequests. A Workspace's keys are derived from its UID, and these from a name that
    /// is not a valid UID, so no Workspace has the same keys.
    pub fn pull_request_keys(&self) -> WorkspaceKeys {
        self.key.workspace("pull-requests")
    }

    /// The keys of the files that belong to a Workspace's state. They are derived from the state's location, so a later
    /// Workspace with the same state has the same keys.
    pub(super) fn file_keys(&self, workspace: &WorkspaceRef) -> Option<WorkspaceKeys> {
        Some(self.key.workspace(&kept_files::key_name(workspace)?))
    }

    /// The store for a copy of the Secrets, ConfigMaps and ProviderConfigs that a Workspace refers to. A destroy uses
    /// that copy if the originals are already deleted. The copy is encrypted like a plan.
    pub(super) fn retained_store(&self, client: &Client, workspace: &WorkspaceRef) -> PlanStore {
        let owner = workspace.owner_reference();
        PlanStore::new(client, &self.key, &workspace.namespace, owner).without_owner()
    }

    /// Releases everything that this process holds for a Workspace that is deleted or belongs to another
    /// replica.
    pub async fn forget(&self, namespace: &str, name: &str, uid: &str) {
        self.forget_name(namespace, name);
        self.memos.forget(uid);
        self.events.forget(uid);
        self.executor.forget(namespace, uid).await;
    }

    /// Like [`Self::forget`], for a Workspace that was not found, and whose UID is therefore unknown.
    pub async fn forget_missing(&self, namespace: &str, name: &str) {
        self.forget_name(namespace, name);
        self.executor.reject_orphans(namespace, name, None).await;
    }

    fn forget_name(&self, namespace: &str, name: &str) {
        self.index.set(namespace, name, BTreeSet::new());
        self.own_writes.forget(namespace, name);
        self.metrics().workspaces.remove(namespace, name);
    }
}
