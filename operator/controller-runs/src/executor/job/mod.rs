//! Executes plans and applies as Kubernetes Jobs.
//!
//! Everything about a run is stored in the cluster, in the Secret that [`ashlar_controller_model::run::job`] describes. Any
//! replica can therefore continue a run that another one, or an earlier version, has started. The Job and the operator
//! communicate only through that Secret. It carries the Job's reports, the operator's commands, the Job's queries for
//! the outputs of other Workspaces, and the *ticket* that lets the Job download from the operator's provider cache.
//!
//! A *lane* determines the name of the Secret, so each lane has at most one Job. A Workspace's runs use its name as their
//! lane, and previews have lanes of their own.
//!
//! A Job never receives the master key. It gets only the encryption keys of its own Workspace and of its state's files.
//!
//! | Module | Purpose |
//! |---|---|
//! | `launch` | Creates the Secret and the Job of a run |
//! | `reuse` | Assigns a run to a reusable Job instead, and retires those Jobs |
//! | `reusable_secret`, `isolation` | Read and close reusable Jobs, and remember the Workspaces that must not use one |
//! | `quota` | Queues the runs whose Pods a ResourceQuota has rejected |
//! | `access` | Grants a Job access to states and plans |
//! | `apply_identity` | Prepares the Job of an apply that has its own ServiceAccount |
//! | `manifest`, `resources` | Build the Job, and select its container's requests and limits |
//! | `observe`, `progress` | Read a run's Secret and Pods, and derive its state from them |
//! | `shared_outputs` | Answers a Job's query for the outputs of another Workspace |
//! | [`objects`], [`diagnosis`] | Read a Job's Pods and explain their failures, also for the Jobs of checks |

mod access;
mod apply_identity;
pub mod diagnosis;
mod isolation;
pub(super) mod launch;
mod manifest;
pub mod objects;
mod observe;
mod progress;
mod quota;
mod resources;
mod reusable_secret;
mod reuse;
mod shared_outputs;

use std::sync::Arc;

use ashlar_api::{PULL_REQUEST_LABEL, WORKSPACE_LABEL, Workspace};
use ashlar_controller_model::{
    kubernetes::field_manager::patch_params,
    run::{
        job::{self, JobReport, key},
        provider_cache::TicketIssuer,
        request::RunInfo,
        run_state::RunState,
    },
};
use k8s_openapi::api::core::v1::{Pod, Secret};
use kube::{
    Api, Client, Resource, ResourceExt,
    api::{ListParams, Patch},
    core::NamespaceResourceScope,
};

pub use self::{
    isolation::Reuse,
    manifest::{JobSettings, Setting},
    quota::QuotaQueue,
};

/// Computes a MAC with a key that no Job has.
pub type Signer = Box<dyn Fn(&[u8]) -> String + Send + Sync>;

pub struct JobExecutor {
    pub client: Client,
    pub cached_client: Client,
    pub sign: Signer,
    /// Reads the settings again for each Job, so that rotated files take effect.
    pub settings: Arc<dyn Fn() -> JobSettings + Send + Sync>,
    /// Set if the provider cache is enabled.
    pub tickets: Option<TicketIssuer>,
    /// Set if Jobs are reused.
    pub reuse: Option<Reuse>,
    pub quota: Arc<QuotaQueue>,
}

impl JobExecutor {
    /// Sends a command to the run's Job, by setting the key `command` in the Job's Secret.
    pub(super) async fn command(&self, run: &RunInfo, command: &str) -> kube::Result<()> {
        match self.secret_of(run).await? {
            Some(secret) => self.set_key(&secret, command).await,
            None => Ok(()),
        }
    }

    /// Deletes the run's Secret. That revokes the Job's token, and the garbage collector then deletes the Job and the
    /// stored request of the run.
    pub(super) async fn remove(&self, run: &RunInfo) -> kube::Result<()> {
        let Some(secret) = self.secret_of(run).await? else {
            return Ok(());
        };
        self.delete(&secret).await?;
        self.release_reusable_job(&secret).await
    }

    /// Deletes the Secret of any Job in a preview's lane. That is safe at any time, because a preview saves nothing.
    pub(super) async fn remove_preview(&self, run: &RunInfo) -> kube::Result<()> {
        match read_secret(&self.client, &run.workspace.namespace, &run.lane()).await? {
            Some(secret) => self.delete(&secret).await,
            None => Ok(()),
        }
    }

    /// The cached resource version of the run's Secret, which changes with each report of its Job.
    pub(super) async fn secret_version(&self, run: &RunInfo) -> kube::Result<Option<String>> {
        let secret = read_secret(&self.cached_client, &run.workspace.namespace, &run.lane()).await?;
        Ok(secret.and_then(|secret| secret.metadata.resource_version))
    }

    /// Deletes the Jobs of all previews in a namespace, to free their quota for a run whose Pod was rejected. The
    /// previews are repeated later.
    async fn remove_previews(&self, namespace: &str) -> kube::Result<()> {
        let params = ListParams::default()
            .labels(PULL_REQUEST_LABEL)
            .fields(&format!("type={}", job::SECRET_TYPE));
        for secret in self.api::<Secret>(namespace).list(&params).await? {
            self.delete(&secret).await?;
        }
        Ok(())
    }

    /// Stops and discards a Job that belongs to no existing Workspace, or that this operator did not create.
    ///
    /// `current_uid` is the UID of the Workspace `name`, or `None` if the caller knows of no such Workspace.
    pub(super) async fn discard_orphan(
        &self,
        namespace: &str,
        name: &str,
        current_uid: Option<&str>,
    ) -> kube::Result<()> {
        let Some(secret) = read_secret(&self.cached_client, namespace, name).await? else {
            return Ok(());
        };
        let uid = secret.labels().get(WORKSPACE_LABEL).map(String::as_str);
        if self.is_signed(&secret) {
            if uid.is_some() && uid == current_uid {
                return Ok(());
            }
            // Read the Workspace again: `current_uid` may be outdated, or the caller may watch only its own shard.
            let workspace = self.api::<Workspace>(namespace).get_metadata_opt(name).await?;
            if workspace.is_some_and(|workspace| workspace.metadata.uid.as_deref() == uid) {
                return Ok(());
            }
        }

        // Deleting the Secret revokes the Job's token, so a running Job could no longer save the state. The key
        // `ORPHANED` instead asks such a Job to delete the Secret itself when it ends.
        let selector = match secret.labels().get(job::REUSABLE_LABEL) {
            Some(job) => format!("{}={job}", job::REUSABLE_LABEL),
            None => format!("{WORKSPACE_LABEL}={}", uid.unwrap_or_default()),
        };
        let pods = self.pods(namespace, &selector).await?;
        // A reusable Job outlives its runs, and no longer reads the Secret of a finished one.
        let report = job::decode::<JobReport>(&secret, key::REPORT);
        let is_finished = report.is_some_and(|report| matches!(report.state, RunState::Finished(_)));
        if !is_finished && progress::may_be_running(&secret, &pods, ashlar_clock::now()) {
            self.set_key(&secret, key::ORPHANED).await
        } else {
            self.delete(&secret).await
        }
    }

    /// Verifies the run's MAC, so that a tenant who can write Secrets cannot forge a run.
    fn is_signed(&self, secret: &Secret) -> bool {
        job::entry(secret, key::INFO)
            .is_some_and(|info| job::entry(secret, key::MAC) == Some((self.sign)(info).as_bytes()))
    }

    /// Returns the Secret with its run, if this operator created that run for the Secret's namespace.
    fn verify(&self, secret: Secret) -> Option<(Secret, RunInfo)> {
        let info: RunInfo = job::decode(&secret, key::INFO)?;
        let is_in_namespace = secret.metadata.namespace.as_ref() == Some(&info.workspace.namespace);
        (self.is_signed(&secret) && is_in_namespace).then_some((secret, info))
    }

    async fn secret_of(&self, run: &RunInfo) -> kube::Result<Option<Secret>> {
        let secret = read_secret(&self.cached_client, &run.workspace.namespace, &run.workspace.name).await?;
        Ok(secret
            .and_then(|secret| self.verify(secret))
            .filter(|(_, info)| info.id == run.id)
            .map(|(secret, _)| secret))
    }

    async fn pods(&self, namespace: &str, selector: &str) -> kube::Result<Vec<Pod>> {
        let params = ListParams::default().labels(selector);
        Ok(self.api(namespace).list(&params).await?.items)
    }

    async fn set_key(&self, secret: &Secret, key: &str) -> kube::Result<()> {
        if job::entry(secret, key).is_some() {
            return Ok(());
        }
        let (api, name) = self.locate(secret);
        let patch = Patch::Merge(job::patch(secret, key, &true));
        api.patch(name, &patch_params(), &patch).await.map(drop)
    }

    async fn delete(&self, secret: &Secret) -> kube::Result<()> {
        let (api, _) = self.locate(secret);
        objects::delete(&api, &secret.metadata).await
    }

    fn locate<'a>(&self, secret: &'a Secret) -> (Api<Secret>, &'a str) {
        let api = self.api(secret.metadata.namespace.as_deref().unwrap_or_default());
        (api, secret.metadata.name.as_deref().unwrap_or_default())
    }

    fn api<K: Resource<DynamicType = (), Scope = NamespaceResourceScope>>(&self, namespace: &str) -> Api<K> {
        Api::namespaced(self.client.clone(), namespace)
    }
}

async fn read_secret(client: &Client, namespace: &str, lane: &str) -> kube::Result<Option<Secret>> {
    let secret = Api::<Secret>::namespaced(client.clone(), namespace)
        .get_opt(&job::secret_name(lane))
        .await?;
    Ok(secret.filter(|secret| secret.type_.as_deref() == Some(job::SECRET_TYPE)))
}
