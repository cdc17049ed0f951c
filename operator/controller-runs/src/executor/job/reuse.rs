//! Assigns runs to reusable Jobs, and deletes the reusable Jobs that cannot delete themselves.
//!
//! Runs form a *group* if their Jobs would be equal in everything but the name. The names of a group's Secrets follow
//! from a hash of that Job, so all replicas of the operator find the same ones. A new image or setting gives another
//! group, and the earlier group's Job ends once it is idle.
//!
//! Only an open Job gets further runs. A closed Job still finishes its runs, so a group has several names.

use ashlar_api::Workspace;
use ashlar_controller_model::{
    kubernetes::field_manager::{patch_params, post_params},
    run::job::{self, Assignment, REUSABLE_LABEL, REUSABLE_SECRET_TYPE, key},
};
use jiff::SignedDuration;
use k8s_openapi::api::core::v1::{Secret, ServiceAccount};
use kube::{
    Api, Resource, ResourceExt,
    api::{ListParams, ObjectMeta, Patch},
};
use serde_json::json;

use super::{
    JobExecutor,
    launch::Launch,
    manifest::JobIdentity,
    progress,
    reusable_secret::{is_open, is_reusable, list, read},
};

/// If a group has this many closed Jobs, its further runs get Pods of their own.
const MAX_JOBS_PER_GROUP: usize = 4;
/// A Job that is older than this, and has neither started nor got a run, is not about to get one.
const UNUSED_AFTER: SignedDuration = SignedDuration::from_mins(1);

impl JobExecutor {
    /// Finds or creates an open Job for the run. Returns `None` if the run needs a Pod of its own.
    pub(super) async fn assign(&self, launch: &Launch<'_>) -> kube::Result<Option<Assignment>> {
        let request = launch.request;
        let may_share = self
            .reuse
            .as_ref()
            .is_some_and(|reuse| !reuse.is_isolated(&request.info.workspace.uid));
        if !may_share || !request.is_for_reusable_job() || request.history.was_interrupted {
            return Ok(None);
        }

        let group = self.group(launch).await?;
        let mut unused_name = None;
        for index in 0..MAX_JOBS_PER_GROUP {
            let name = format!("ashlar-job-{group:.24}-r{index}");
            match read(&self.cached_client, launch.namespace(), &name).await? {
                Some(secret) if self.accepts_runs(&secret) => return Ok(Some(self.assignment(&secret))),
                Some(_) => {}
                None => _ = unused_name.get_or_insert(name),
            }
        }

        match unused_name {
            Some(name) if self.may_get_further_runs(launch).await? => {
                self.create_reusable_job(launch, &name).await
            }
            _ => Ok(None),
        }
    }

    /// A reusable Job costs more than an ordinary one, so a namespace's only Workspace gets none for a drift check.
    async fn may_get_further_runs(&self, launch: &Launch<'_>) -> kube::Result<bool> {
        if !launch.request.is_periodic() {
            return Ok(true);
        }
        let workspaces = self.api::<Workspace>(launch.namespace());
        let listed = workspaces.list_metadata(&ListParams::default().limit(2)).await?;
        Ok(listed.items.len() > 1)
    }

    /// A hash of everything that the run's Pod would depend on.
    async fn group(&self, launch: &Launch<'_>) -> kube::Result<String> {
        // The tokens of a Pod become invalid if its ServiceAccount is replaced.
        let accounts = Api::<ServiceAccount>::namespaced(self.cached_client.clone(), launch.namespace());
        let account = match &launch.request.settings.service_account {
            Some(name) => accounts.get_opt(name).await?,
            None => None,
        };

        let parts = json!([
            env!("CARGO_PKG_VERSION"),
            launch.account_uid,
            account.and_then(|account| account.metadata.uid),
            launch.job(&JobIdentity::default())?,
            launch.settings.cluster,
            Vec::from_iter(launch.settings.secret_entries()),
        ]);
        Ok((self.sign)(parts.to_string().as_bytes()))
    }

    /// Creates a Secret and its Job. If another run has just created the Secret, uses that run's Job instead.
    async fn create_reusable_job(&self, launch: &Launch<'_>, name: &str) -> kube::Result<Option<Assignment>> {
        let labels = [("app.kubernetes.io/managed-by".to_owned(), "ashlar".to_owned())];
        let secret = Secret {
            metadata: ObjectMeta {
                name: Some(name.to_owned()),
                labels: Some(labels.into()),
                ..ObjectMeta::default()
            },
            type_: Some(REUSABLE_SECRET_TYPE.to_owned()),
            string_data: Some([(key::MAC.to_owned(), self.mac(launch.namespace(), name))].into()),
            ..Secret::default()
        };
        let secret = match self.api(launch.namespace()).create(&post_params(), &secret).await {
            Err(kube::Error::Api(status)) if status.is_already_exists() => {
                let existing = read(&self.client, launch.namespace(), name).await?;
                return Ok(existing
                    .filter(|secret| self.accepts_runs(secret))
                    .map(|secret| self.assignment(&secret)));
            }
            result => result?,
        };

        let result = self.start_reusable_job(launch, &secret).await;
        if result.is_err() {
            // If the deletion fails too, the Job's runs or the next sweep notice that it has no Pod.
            let _ = self.delete(&secret).await;
        }
        result.map(Some)
    }

    async fn start_reusable_job(&self, launch: &Launch<'_>, secret: &Secret) -> kube::Result<Assignment> {
        let assignment = self.assignment(secret);
        let mut entries = self.credentials(launch, secret, job::MAX_REUSE).await?;
        entries.extend(launch.settings.secret_entries());
        entries.insert(key::ASSIGNMENT.to_owned(), job::encode(&assignment));

        let metadata = json!({"uid": assignment.uid, "labels": {REUSABLE_LABEL: assignment.uid}});
        let patch = Patch::Merge(json!({"metadata": metadata, "data": entries}));
        let (api, name) = self.locate(secret);
        api.patch(name, &patch_params(), &patch).await?;

        let identity = JobIdentity {
            name: assignment.job_name(),
            label: (REUSABLE_LABEL, assignment.uid.clone()),
            secret: secret.owner_ref(&()).unwrap_or_default(),
        };
        self.create_job(&launch.job(&identity)?, secret).await?;
        Ok(assignment)
    }

    /// Whether the Job is open. The MAC prevents a user who can create Secrets from forging one.
    fn accepts_runs(&self, secret: &Secret) -> bool {
        let mac = self.mac(&secret.namespace().unwrap_or_default(), &secret.name_any());
        is_open(secret) && job::entry(secret, key::MAC) == Some(mac.as_bytes())
    }

    fn mac(&self, namespace: &str, name: &str) -> String {
        (self.sign)(format!("reusable Job {namespace}/{name}").as_bytes())
    }

    fn assignment(&self, secret: &Secret) -> Assignment {
        let uid = secret.uid().unwrap_or_default();
        Assignment {
            secret: secret.name_any(),
            mac: (self.sign)(format!("reusable Job {uid}").as_bytes()),
            uid,
        }
    }

    /// The Secret of the assigned Job, unless the Job has ended.
    pub(super) async fn read_reusable_job(
        &self,
        namespace: &str,
        assignment: &Assignment,
    ) -> kube::Result<Option<Secret>> {
        // The cache may not know yet of a Secret that another replica has created.
        for client in [&self.cached_client, &self.client] {
            let secret = read(client, namespace, &assignment.secret).await?;
            if let Some(secret) =
                secret.filter(|secret| secret.metadata.uid.as_ref() == Some(&assignment.uid))
            {
                return Ok(is_reusable(&secret).then_some(secret));
            }
        }
        Ok(None)
    }

    pub(super) fn isolate(&self, workspace_uid: &str) {
        if let Some(reuse) = &self.reuse {
            reuse.isolate(workspace_uid);
        }
    }

    pub(in crate::executor) fn end_isolation(&self, workspace_uid: &str) {
        if let Some(reuse) = &self.reuse {
            reuse.end_isolation(workspace_uid);
        }
    }

    /// Deletes a closed Job after its last run. `removed` is the Secret of a run, which has just been deleted.
    pub(super) async fn release_reusable_job(&self, removed: &Secret) -> kube::Result<()> {
        let Some(assignment) = job::decode(removed, key::ASSIGNMENT) else {
            return Ok(());
        };
        let namespace = removed.namespace().unwrap_or_default();
        match self.read_reusable_job(&namespace, &assignment).await? {
            Some(secret) if !is_open(&secret) => self.delete_unless_assigned(&secret).await,
            _ => Ok(()),
        }
    }

    /// Deletes the reusable Jobs in `api` that have no run and no process, for example because their node has failed.
    pub async fn sweep_reusable_jobs(&self, api: &Api<Secret>) -> kube::Result<()> {
        // An error in one namespace must not end the sweep of the others.
        let mut result = Ok(());
        for secret in list(api).await? {
            result = result.and(self.delete_if_unused(&secret).await);
        }
        result
    }

    async fn delete_if_unused(&self, secret: &Secret) -> kube::Result<()> {
        let name = self.assignment(secret).job_name();
        let (pods, _) = self.read_pods(&name, secret).await?;
        let has_started = job::entry(secret, key::REPORT).is_some();

        let is_running = progress::may_be_running(secret, &pods, ashlar_clock::now());
        if !is_running && (has_started || progress::age(secret) > UNUSED_AFTER) {
            self.delete_unless_assigned(secret).await?;
        }
        Ok(())
    }

    async fn delete_unless_assigned(&self, secret: &Secret) -> kube::Result<()> {
        let params = ListParams::default()
            .labels(&format!("{REUSABLE_LABEL}={}", secret.uid().unwrap_or_default()))
            .fields(&format!("type={}", job::SECRET_TYPE));
        let (api, _) = self.locate(secret);
        if api.list_metadata(&params).await?.items.is_empty() {
            self.delete(secret).await?;
        }
        Ok(())
    }
}
