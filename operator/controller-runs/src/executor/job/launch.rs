//! Creates the Secret and the Job of a run, and stores the run's request for the Job to read.
//!
//! The operator and the Job communicate through that Secret. It also carries the *ticket* that lets the Job download
//! from the operator's provider cache.

use ashlar_api::{Execution, Reason, WORKSPACE_LABEL};
use ashlar_controller_model::{
    kubernetes::{field_manager::post_params, kubeconfig::kubeconfig},
    reporting::message::{api_error, format_errors},
    run::{
        job::{self, key},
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
    api::{ListParams, ObjectMeta},
};

use super::{JobExecutor, access, manifest};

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

impl JobExecutor {
    /// Creates the run's Secret and then its Job. The Secret has a fixed name, so only one replica can create it.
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

        let account_uid = access::ensure_account(&self.client, &workspace.namespace).await?;
        let api = self.api::<Secret>(&workspace.namespace);
        let mut secret = match api.create(&post_params(), &self.new_secret(&request.info)).await {
            Err(kube::Error::Api(status)) if status.is_already_exists() => {
                return Err(self.explain_conflict(&request.info).await);
            }
            result => result?,
        };
        if let Some(tickets) = &self.tickets {
            let ticket = tickets.issue(&claims(request, &secret, account_uid));
            let data = secret.data.get_or_insert_default();
            data.insert(key::PROVIDER_CACHE.to_owned(), job::encode(&ticket));
        }

        let result = self.create_job(secret.clone(), request, execution, keys).await;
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

    /// A Secret with only the run's description and its MAC. [`Self::create_job`] adds the other entries.
    fn new_secret(&self, run: &RunInfo) -> Secret {
        let info = job::encode(run);
        let mac = ByteString((self.sign)(&info.0).into_bytes());
        let owner = match &run.preview {
            Some(preview) => (preview.kind.label(), &*preview.uid),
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

    /// Stores the request, completes the Secret with everything that the Job reads, and creates the Job.
    async fn create_job(
        &self,
        mut secret: Secret,
        request: &RunRequest,
        execution: &Execution,
        keys: &WorkspaceKeys,
    ) -> Result<(), LaunchError> {
        let namespace = &request.info.workspace.namespace;
        let settings = (self.settings)();
        let owner = secret.owner_ref(&()).unwrap_or_default();
        let payload = Payload::write(&self.client, namespace, owner.clone(), &job::encode(request).0).await?;
        let token = access::token(&self.client, namespace, &secret, request.timeout).await?;
        let config = kubeconfig(&settings.cluster, namespace, &serde_json::json!({"token": token}));

        let data = secret.data.get_or_insert_default();
        data.extend(settings.secret_entries());
        data.insert(key::REQUEST.to_owned(), job::encode(&payload));
        data.insert(key::WORKSPACE_KEYS.to_owned(), job::encode(keys));
        data.insert(key::KUBECONFIG.to_owned(), ByteString(config.into_bytes()));
        let (api, name) = self.locate(&secret);
        api.replace(name, &post_params(), &secret).await?;

        let ranges = self.limit_ranges(namespace).await?;
        let job =
            manifest::job(&settings, request, execution, &owner, &ranges).map_err(kube::Error::SerdeError)?;
        self.api::<Job>(namespace).create(&post_params(), &job).await?;
        Ok(())
    }
}

/// What the Job's ticket for the provider cache permits.
fn claims(request: &RunRequest, secret: &Secret, account_uid: String) -> Claims {
    let lifetime = request.timeout + access::TOKEN_MARGIN;
    Claims {
        namespace: request.info.workspace.namespace.clone(),
        secret_name: secret.name_any(),
        secret_uid: secret.uid().unwrap_or_default(),
        expires_at: ashlar_clock::now()
            .checked_add(lifetime)
            .unwrap_or(Timestamp::MAX),
        // `account_uid` identifies the ServiceAccount with which a namespace's Jobs access states and plans. Jobs with
        // the same account can already falsify each other's plans, so they may also share provider schemas. The
        // namespace's name is not used, because a later tenant can get the same name.
        schema_scope: account_uid,
        // A preview runs unreviewed code, so other Jobs must not receive schemas from it.
        may_store_schemas: request.info.preview.is_none(),
    }
}
