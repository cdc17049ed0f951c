//! Creates the Secret and the Job of a run, and stores the run's request for the Job to read.
//!
//! The operator and the Job communicate through that Secret. It also carries the *ticket* that lets the Job download
//! from the operator's provider cache.

use std::{collections::BTreeMap, time::Duration};

use ashlar_api::{Execution, PULL_REQUEST_LABEL, Reason, WORKSPACE_LABEL};
use ashlar_controller_model::{
    kubernetes::{
        field_manager::{patch_params, post_params},
        kubeconfig::kubeconfig,
    },
    reporting::message::{api_error, format_errors},
    run::{
        job::{self, Assignment, key},
        provider_cache::Claims,
        request::{RunInfo, RunRequest},
        result::RunError,
    },
};
use ashlar_diag::Diags;
use ashlar_store::kube::{Payload, WorkspaceKeys, lock_holder};
use jiff::Timestamp;
use k8s_openapi::{
    ByteString,
    api::{
        batch::v1::Job,
        core::v1::{LimitRange, Secret},
    },
};
use kube::{
    Resource, ResourceExt,
    api::{ListParams, ObjectMeta, Patch},
};

use super::{
    JobExecutor, JobSettings, access, apply_identity,
    manifest::{self, JobIdentity},
    quota::Shortage,
};

pub(crate) enum LaunchError {
    /// Another replica has started a Job.
    Busy,
    /// The Job could not be started. The error becomes the result of the run.
    Failed(RunError),
}

impl From<kube::Error> for LaunchError {
    fn from(error: kube::Error) -> Self {
        let message = format!("Failed to create the Job: {}.", api_error(&error));
        Self::Failed(RunError::failed(Reason::JobFailed, message))
    }
}

impl From<Diags> for LaunchError {
    fn from(diags: Diags) -> Self {
        Self::Failed(RunError::failed(Reason::JobFailed, format_errors(&diags)))
    }
}

/// The facts from which the Job of a run is built.
pub(super) struct Launch<'a> {
    pub(super) request: &'a RunRequest,
    execution: &'a Execution,
    pub(super) settings: JobSettings,
    limit_ranges: Vec<LimitRange>,
    /// The UID of the namespace's storage account.
    pub(super) account_uid: String,
}

impl Launch<'_> {
    pub(super) fn namespace(&self) -> &str {
        &self.request.info.workspace.namespace
    }

    pub(super) fn job(&self, identity: &JobIdentity) -> kube::Result<Job> {
        manifest::job(
            &self.settings,
            self.request,
            self.execution,
            identity,
            &self.limit_ranges,
        )
        .map_err(kube::Error::SerdeError)
    }
}

impl JobExecutor {
    /// Creates the run's Secret, and either assigns it to a reusable Job or creates a Job for it. The Secret has a
    /// fixed name, so only one replica can create it.
    pub(in crate::executor) async fn start(
        &self,
        request: &RunRequest,
        execution: &Execution,
        keys: &WorkspaceKeys,
    ) -> Result<(), LaunchError> {
        let workspace = &request.info.workspace;
        // The Job would find the lock too. But a run on a locked state is retried every few seconds, which is too often
        // to start a Pod each time.
        if let Some(holder) = lock_holder(&self.client, &workspace.slot()?).await? {
            return Err(LaunchError::Failed(RunError::lock_held(holder, workspace)));
        }

        let launch = Launch {
            request,
            execution,
            settings: (self.settings)(),
            limit_ranges: self.limit_ranges(&workspace.namespace).await?,
            account_uid: access::ensure_account(&self.client, &workspace.namespace).await?,
        };
        let assignment = self.assign(&launch).await?;

        let api = self.api::<Secret>(&workspace.namespace);
        let secret = match api.create(&post_params(), &self.new_secret(&request.info)).await {
            Err(kube::Error::Api(status)) if status.is_already_exists() => {
                return Err(self.explain_conflict(&request.info).await);
            }
            result => result?,
        };

        let result = self.complete(secret.clone(), &launch, keys, assignment).await;
        if result.is_err() {
            // If the deletion fails too, the Secret remains, and the operator later notices that the run has no Pod.
            let _ = self.delete(&secret).await;
        }
        result
    }

    /// Determines why the run's Secret already exists: another replica has started the run, or it is a leftover.
    async fn explain_conflict(&self, run: &RunInfo) -> LaunchError {
        let workspace = &run.workspace;
        let name = job::secret_name(&run.lane());
        let secret = match self.api::<Secret>(&workspace.namespace).get_opt(&name).await {
            Err(error) => return error.into(),
            Ok(None) => return LaunchError::Busy,
            Ok(Some(secret)) => secret,
        };

        let is_own = |(_, run): (Secret, RunInfo)| run.workspace.uid == workspace.uid;
        if secret.metadata.deletion_timestamp.is_none() && self.verify(secret).is_some_and(is_own) {
            return LaunchError::Busy;
        }

        let message = format!(
            "Secret {name} already exists. Wait until an earlier Job has ended. If no Job is running, delete the Secret."
        );
        LaunchError::Failed(RunError::failed(Reason::JobFailed, message))
    }

    /// Lists the LimitRanges. The list is empty if the operator may not read them, as with the RBAC rules of an earlier
    /// chart.
    async fn limit_ranges(&self, namespace: &str) -> kube::Result<Vec<LimitRange>> {
        match self.api(namespace).list(&ListParams::default()).await {
            Err(kube::Error::Api(status)) if status.code == 403 => Ok(Vec::new()),
            list => Ok(list?.items),
        }
    }

    /// A Secret with only the run's description and its MAC. [`Self::complete`] adds the other entries.
    fn new_secret(&self, run: &RunInfo) -> Secret {
        let info = job::encode(run);
        let mac = ByteString((self.sign)(&info.0).into_bytes());
        let owner = match &run.preview {
            Some(preview) => (PULL_REQUEST_LABEL, &*preview.uid),
            None => (WORKSPACE_LABEL, &*run.workspace.uid),
        };
        let labels = [("app.kubernetes.io/managed-by", "ashlar"), owner];
        let labels = labels.map(|(key, value)| (key.to_owned(), value.to_owned()));

        let preview = run.preview.as_ref();
        Secret {
            metadata: ObjectMeta {
                name: Some(job::secret_name(&run.lane())),
                // The Workspace must not own the Secret. A foreground deletion of the Workspace would delete the
                // Secret, and so revoke the Job's token during an apply.
                owner_references: preview.map(|preview| vec![preview.owner_reference()]),
                labels: Some(labels.into()),
                annotations: Some([(job::WORKSPACE_NAME.to_owned(), run.workspace.name.clone())].into()),
                ..ObjectMeta::default()
            },
            type_: Some(job::SECRET_TYPE.to_owned()),
            data: Some([(key::INFO.to_owned(), info), (key::MAC.to_owned(), mac)].into()),
            ..Secret::default()
        }
    }

    /// Stores the request, and completes the Secret with everything that the run needs. Without an `assignment`, also
    /// creates a Job.
    async fn complete(
        &self,
        mut secret: Secret,
        launch: &Launch<'_>,
        keys: &WorkspaceKeys,
        assignment: Option<Assignment>,
    ) -> Result<(), LaunchError> {
        let request = launch.request;
        let owner = secret.owner_ref(&()).unwrap_or_default();
        let bytes = job::encode(request).0;
        let payload = Payload::write(&self.client, launch.namespace(), owner.clone(), &bytes).await?;

        let mut entries = self.credentials(launch, &secret, request.timeout).await?;
        entries.insert(key::REQUEST.to_owned(), job::encode(&payload));
        entries.insert(key::WORKSPACE_KEYS.to_owned(), job::encode(keys));
        if request.apply_identity().is_some() {
            let tokens = apply_identity::ordinary_tokens(&self.client, request, &secret).await?;
            entries.insert(key::ORDINARY_TOKENS.to_owned(), job::encode(&tokens));
        }
        match &assignment {
            Some(assignment) => {
                entries.insert(key::ASSIGNMENT.to_owned(), job::encode(assignment));
                secret
                    .labels_mut()
                    .insert(job::REUSABLE_LABEL.to_owned(), assignment.uid.clone());
            }
            None => entries.extend(launch.settings.secret_entries()),
        }
        secret.data.get_or_insert_default().extend(entries);
        let (api, name) = self.locate(&secret);
        api.replace(name, &post_params(), &secret).await?;

        if assignment.is_none() {
            let identity = JobIdentity {
                name: request.info.job_name(),
                label: (WORKSPACE_LABEL, request.info.workspace.uid.clone()),
                secret: owner,
            };
            let mut manifest = launch.job(&identity)?;
            if request.apply_identity().is_some() {
                apply_identity::pin(&mut manifest, &secret);
            }
            self.create_job(&manifest, &secret).await?;
        }
        Ok(())
    }

    /// The entries for `secret` that give access to the states and to the provider cache. They are valid while the
    /// Secret exists, for somewhat longer than `duration`.
    pub(super) async fn credentials(
        &self,
        launch: &Launch<'_>,
        secret: &Secret,
        duration: Duration,
    ) -> kube::Result<BTreeMap<String, ByteString>> {
        let token = access::token(&self.client, job::STORAGE_ACCOUNT, None, secret, duration).await?;
        let config = kubeconfig(
            &launch.settings.cluster,
            launch.namespace(),
            &serde_json::json!({"token": token}),
        );

        let mut entries = BTreeMap::from([(key::KUBECONFIG.to_owned(), ByteString(config.into_bytes()))]);
        if let Some(tickets) = &self.tickets {
            let ticket = tickets.issue(&claims(launch, secret, duration));
            entries.insert(key::PROVIDER_CACHE.to_owned(), job::encode(&ticket));
        }
        Ok(entries)
    }

    /// Creates a Job. If a ResourceQuota rejects it, records that in `owner`, so that its runs wait for that quota.
    pub(super) async fn create_job(&self, manifest: &Job, owner: &Secret) -> kube::Result<()> {
        let (secrets, name) = self.locate(owner);
        let jobs = self.api::<Job>(&owner.namespace().unwrap_or_default());
        match jobs.create(&post_params(), manifest).await {
            Err(kube::Error::Api(status)) if Shortage::parse(&status.message).is_some() => {
                let patch = Patch::Merge(job::patch(owner, key::REJECTED, &status.message));
                secrets.patch(name, &patch_params(), &patch).await.map(drop)
            }
            result => result.map(drop),
        }
    }
}

/// The claims of a ticket for the provider cache.
fn claims(launch: &Launch<'_>, secret: &Secret, duration: Duration) -> Claims {
    Claims {
        namespace: launch.namespace().to_owned(),
        secret_name: secret.name_any(),
        secret_uid: secret.uid().unwrap_or_default(),
        expires_at: ashlar_clock::now()
            .checked_add(duration + access::TOKEN_MARGIN)
            .unwrap_or(Timestamp::MAX),
        // `account_uid` identifies the ServiceAccount with which a namespace's Jobs access states and plans. Jobs with
        // the same account can already falsify each other's plans, so they may also share provider schemas. The
        // namespace's name is not used, because a later tenant can get the same name.
        schema_scope: launch.account_uid.clone(),
        // A preview runs unreviewed code, so other Jobs must not receive schemas from it.
        may_store_schemas: launch.request.info.preview.is_none(),
    }
}
