//! Starts, observes and deletes the Jobs of attempts, within the limit on concurrent checks.
//!
//! An *attempt* is one execution of a PlanPolicy rule's check, and `checker` calls [`Jobs::advance`] until it has
//! ended. The Pod examines the *export*, which is the masked plan. The attempt's Secret holds the rule's files and
//! variables, and a single-use *ticket* with which the Pod fetches the export.
//!
//! The limit applies to all replicas together, and they share no lock. A Job is therefore started in two steps:
//!
//! 1. The replica creates the Job, which *claims* a slot. Its Pod cannot start yet, because the attempt's Secret is missing.
//! 2. The replica lists all Jobs, and creates the Secret only if they are within the limit. Of two concurrent claims, at least
//!    one sees the other.
//!
//! If the claims exceed the limit, they are *contested*. The later claims withdraw by deleting their Jobs. The earlier
//! claims wait, and list the Jobs again in a later call. An earlier claim cannot start immediately: a rival may have
//! listed the Jobs before that claim existed, and may therefore be running already.

use std::sync::Arc;

use ashlar_controller_model::{
    kubernetes::field_manager::post_params,
    reporting::message::{api_error, format_errors},
};
use ashlar_controller_runs::executor::job::objects::{self, is_owned_by};
use ashlar_store::kube::PlanStore;
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::{
    batch::v1::Job,
    core::v1::{Pod, Secret},
};
use kube::{Api, Client, ResourceExt, api::ObjectMeta};
use parking_lot::Mutex;

use crate::{
    manifest::{self, Attempt, SCOPE_LABEL},
    mirror::{Mirror, Read},
    queue::{Load, Queue},
    results::AttemptState,
    settings::Settings,
    sources::{is_denied, request_failure},
    transfer::{Issuer, Ticket},
    verdict::{self, CheckVerdict},
};

/// The polling interval while a change is expected that no watch reports, such as the rejection of a Pod.
const SHORT_POLL: SignedDuration = SignedDuration::from_secs(2);
/// The polling interval while a watch would report the next change. It only matters if that watch fails.
const LONG_POLL: SignedDuration = SignedDuration::from_secs(30);
/// The interval at which a contested claim checks whether its rivals have withdrawn.
const CLAIM_POLL: SignedDuration = SignedDuration::from_millis(500);
/// A claim that is still contested at this age withdraws, because the wait counts against the check's timeout.
const CLAIM_TIMEOUT: SignedDuration = SignedDuration::from_secs(5);

pub(crate) struct Jobs {
    client: Client,
    settings: Settings,
    issuer: Issuer,
    pub(crate) jobs: Mirror<Job>,
    pub(crate) pods: Mirror<Pod>,
    queue: Mutex<Queue>,
    /// Prevents this replica's claims from competing with each other.
    claiming: tokio::sync::Mutex<()>,
}

/// The state of an attempt.
pub(crate) struct AttemptReport {
    pub(crate) state: AttemptState,
    /// The Pod whose log is the output of the ended attempt.
    pub(crate) pod: Option<String>,
    /// When to look again without an event.
    pub(crate) poll_after: SignedDuration,
}

impl From<AttemptState> for AttemptReport {
    fn from(state: AttemptState) -> Self {
        let poll_after = match state {
            AttemptState::Queued | AttemptState::ExportMissing => LONG_POLL,
            // Poll soon after an attempt has ended too, because the next call deletes its Job.
            AttemptState::Running(_) | AttemptState::Unknown | AttemptState::Ended(_) => SHORT_POLL,
        };
        Self {
            state,
            pod: None,
            poll_after,
        }
    }
}

impl AttemptReport {
    pub(crate) fn inconclusive(cause: String) -> Self {
        AttemptState::Ended(CheckVerdict::Inconclusive(cause)).into()
    }
}

impl Jobs {
    pub(crate) fn new(client: &Client, settings: Settings, issuer: Issuer) -> Self {
        Self {
            client: client.clone(),
            jobs: Mirror::new(
                Api::namespaced(client.clone(), &settings.namespace),
                Some(SCOPE_LABEL),
            ),
            pods: Mirror::new(
                Api::namespaced(client.clone(), &settings.namespace),
                Some(SCOPE_LABEL),
            ),
            settings,
            issuer,
            queue: Mutex::default(),
            claiming: tokio::sync::Mutex::default(),
        }
    }

    /// Takes the next step of an attempt.
    pub(crate) async fn advance(
        &self,
        attempt: &Attempt<'_>,
        secrets: &Mirror<Secret>,
        exports: &PlanStore,
    ) -> AttemptReport {
        match self.try_advance(attempt, secrets, exports).await {
            Ok(report) => report,
            Err(error) if is_denied(&error) => self.failure("manage the check's Job", &error),
            Err(error) => {
                tracing::warn!(
                    error = api_error(&error),
                    job = attempt.name,
                    "failed to read the Job of a check"
                );
                AttemptState::Unknown.into()
            }
        }
    }

    async fn try_advance(
        &self,
        attempt: &Attempt<'_>,
        secrets: &Mirror<Secret>,
        exports: &PlanStore,
    ) -> kube::Result<AttemptReport> {
        if let Some(report) = self.cached_progress(attempt, secrets).await? {
            return Ok(report);
        }

        // For a queued attempt, trust the watch if it shows no Job. That saves a request to the API server.
        let is_queued = self.queue.lock().contains(attempt.name);
        if is_queued && self.jobs.get(attempt.name, Read::Cached).await?.is_none() {
            return self.claim(attempt).await;
        }

        if let Some(job) = self.jobs.get(attempt.name, Read::Live).await? {
            let report = self.observe(attempt, &job).await?;
            self.leave_queue_unless_waiting(attempt, &report);
            return Ok(report);
        }

        match exports.contains(attempt.digest).await {
            Ok(true) => self.claim(attempt).await,
            Ok(false) => Ok(AttemptState::ExportMissing.into()),
            Err(diags) => Ok(AttemptReport::inconclusive(format_errors(&diags))),
        }
    }

    /// Reports that the attempt is still running, if the watches show that. Otherwise, returns `None`, and the caller
    /// must ask the API server: a verdict never comes from a watch.
    async fn cached_progress(
        &self,
        attempt: &Attempt<'_>,
        secrets: &Mirror<Secret>,
    ) -> kube::Result<Option<AttemptReport>> {
        let Some(job) = self.jobs.get(attempt.name, Read::Cached).await? else {
            return Ok(None);
        };
        let secret = secrets.get(attempt.name, Read::Cached).await?;
        let pods = self.pods.list(Read::Cached).await?;
        let now = ashlar_clock::now();

        let has_secret = secret.is_some_and(|secret| belongs_to(&secret.metadata, &job));
        let is_undecided =
            pod_of(&job, &pods).is_some_and(|pod| verdict::of_pod(attempt.check, &job, pod, now).is_none());
        if !has_secret || !is_undecided {
            return Ok(None);
        }

        let until_deadline = verdict::deadline(&job, attempt.check).duration_since(now);
        Ok(Some(AttemptReport {
            poll_after: LONG_POLL.min(until_deadline),
            ..self.running(attempt)
        }))
    }

    /// Reads the state of an existing Job from the API server, and completes its claim if that is still open.
    async fn observe(&self, attempt: &Attempt<'_>, job: &Job) -> kube::Result<AttemptReport> {
        let namespace = &self.settings.namespace;
        let uid = job.metadata.uid.as_deref();
        let (pods, creation) = objects::job_pods(&self.client, namespace, attempt.name, uid, false).await?;
        let pods: Vec<_> = pods.into_iter().map(Arc::new).collect();
        let pod = pod_of(job, &pods);

        let verdict = match pod {
            Some(pod) => verdict::of_pod(attempt.check, job, pod, ashlar_clock::now()),
            None => verdict::without_pod(attempt.check, job, &creation, ashlar_clock::now()),
        };
        if let Some(verdict) = verdict {
            return Ok(AttemptReport {
                pod: pod
                    .filter(|pod| verdict::has_started(pod))
                    .map(|pod| pod.name_any()),
                ..AttemptReport::from(AttemptState::Ended(verdict))
            });
        }

        let secret = self.secrets().get_metadata_opt(attempt.name).await?;
        if secret.is_some_and(|secret| belongs_to(&secret.metadata, job)) {
            return Ok(self.running(attempt));
        }
        // The Job exists without its Secret: its claim was contested, or the replica that created it has stopped.
        self.complete_claim(attempt, job).await
    }

    /// Enters the queue, and creates the Job if it is the attempt's turn.
    async fn claim(&self, attempt: &Attempt<'_>) -> kube::Result<AttemptReport> {
        self.queue
            .lock()
            .enter(attempt.name, attempt.scope_id, attempt.scope, ashlar_clock::now());
        if !self.has_turn(attempt, Read::Cached).await? {
            return Ok(AttemptState::Queued.into());
        }

        let _claiming = self.claiming.lock().await;
        if !self.has_turn(attempt, Read::Live).await? {
            return Ok(AttemptState::Queued.into());
        }

        let job = manifest::job(attempt, &self.settings).map_err(kube::Error::SerdeError)?;
        let report = match self.jobs.api.create(&post_params(), &job).await {
            Ok(job) => self.complete_claim(attempt, &job).await?,
            Err(kube::Error::Api(status)) if status.is_already_exists() => self.running(attempt),
            Err(error) => self.failure("create the check's Job", &error),
        };
        self.leave_queue_unless_waiting(attempt, &report);
        Ok(report)
    }

    fn leave_queue_unless_waiting(&self, attempt: &Attempt<'_>, report: &AttemptReport) {
        if !matches!(report.state, AttemptState::Queued) {
            self.queue.lock().serve(attempt.name, ashlar_clock::now());
        }
    }

    /// Lets the Job's Pod start if the claim is within the limit. Otherwise, the claim waits for its rivals or withdraws.
    async fn complete_claim(&self, attempt: &Attempt<'_>, job: &Job) -> kube::Result<AttemptReport> {
        let active = self.active_jobs(Read::Live).await?;
        let limit = self.settings.max_concurrent;
        if active.len() > limit {
            if keeps_contested_claim(job, &active, limit, ashlar_clock::now()) {
                return Ok(AttemptReport {
                    poll_after: CLAIM_POLL,
                    ..AttemptState::Queued.into()
                });
            }
            objects::delete(&self.jobs.api, &job.metadata).await?;
            return Ok(AttemptState::Queued.into());
        }

        Ok(match self.create_secret(attempt, job).await {
            Ok(()) => self.running(attempt),
            Err(error) => self.failure("create the check's Secret", &error),
        })
    }

    async fn create_secret(&self, attempt: &Attempt<'_>, job: &Job) -> kube::Result<()> {
        let api = self.secrets();
        let deadline = verdict::deadline(job, attempt.check);
        let ticket = Ticket::issue(
            &self.issuer,
            attempt.name,
            attempt.scope,
            attempt.digest,
            deadline,
        );
        let secret = manifest::secret(job, attempt.snapshot, ticket);
        match api.create(&post_params(), &secret).await {
            Err(kube::Error::Api(status)) if status.is_already_exists() => {}
            result => return result.map(drop),
        }

        match api.get_metadata_opt(attempt.name).await? {
            Some(existing) if belongs_to(&existing.metadata, job) => return Ok(()),
            // The Secret belongs to an earlier Job with this name, and its ticket may already be used.
            Some(existing) => objects::delete(&api, &existing.metadata).await?,
            None => {}
        }
        api.create(&post_params(), &secret).await.map(drop)
    }

    /// Stops the attempts of a *scope*, which is a Workspace or one of its previews, except those in `names`. If this
    /// fails, the deadline and the TTL of the Jobs remove them later.
    pub(crate) async fn retain(&self, scope_id: &str, names: &[String], read: Read) -> kube::Result<()> {
        self.queue.lock().retain(scope_id, names);

        for job in self.jobs.list(read).await? {
            let is_in_scope = job.labels().get(SCOPE_LABEL).is_some_and(|id| id == scope_id);
            if is_in_scope && !names.contains(&job.name_any()) {
                objects::delete(&self.jobs.api, &job.metadata).await?;
                // Revoke the ticket without waiting for the garbage collector.
                let secret = ObjectMeta {
                    name: job.metadata.name.clone(),
                    ..ObjectMeta::default()
                };
                objects::delete(&self.secrets(), &secret).await?;
            }
        }
        Ok(())
    }

    /// Offers the free slots to queued attempts. Returns the namespace and name of each Workspace that must be
    /// reconciled to take its slot.
    pub(crate) async fn offer_slots(&self) -> kube::Result<Vec<(String, String)>> {
        // This function is called periodically. Without synchronized watches, each call would send requests to the API
        // server. No slots are offered then, and waiting checks advance when their timers fire.
        if self.queue.lock().is_empty() || !self.jobs.is_synchronized() || !self.pods.is_synchronized() {
            return Ok(Vec::new());
        }
        let load = self.load(Read::Cached).await?;
        Ok(self.queue.lock().offer(&load, ashlar_clock::now()))
    }

    async fn has_turn(&self, attempt: &Attempt<'_>, read: Read) -> kube::Result<bool> {
        let load = self.load(read).await?;
        Ok(self.queue.lock().has_turn(attempt.name, &load))
    }

    async fn load(&self, read: Read) -> kube::Result<Load> {
        let active = self.active_jobs(read).await?;
        let namespaces = active
            .iter()
            .map(|job| manifest::workspace_of(&job.metadata).unwrap_or_default().0);
        Ok(Load {
            limit: self.settings.max_concurrent,
            running: namespaces.collect(),
        })
    }

    /// The Jobs that occupy a slot. The Pods always come from the cache, where an outdated one can only overstate the load.
    async fn active_jobs(&self, read: Read) -> kube::Result<Vec<Arc<Job>>> {
        let mut jobs = self.jobs.list(read).await?;
        let pods = self.pods.list(Read::Cached).await?;
        jobs.retain(|job| verdict::is_active(job, pod_of(job, &pods)));
        Ok(jobs)
    }

    fn running(&self, attempt: &Attempt<'_>) -> AttemptReport {
        AttemptState::Running(format!("{}/{}", self.settings.namespace, attempt.name)).into()
    }

    fn failure(&self, action: &str, error: &kube::Error) -> AttemptReport {
        AttemptReport::inconclusive(request_failure(action, &self.settings.namespace, error))
    }

    fn secrets(&self) -> Api<Secret> {
        Api::namespaced(self.client.clone(), &self.settings.namespace)
    }
}

/// Whether a contested claim should wait instead of withdrawing. It waits if it would get a slot once the later claims
/// have withdrawn, and is younger than `CLAIM_TIMEOUT`. All replicas order the Jobs in the same way.
fn keeps_contested_claim(claim: &Job, active: &[Arc<Job>], limit: usize, now: Timestamp) -> bool {
    let position = |job: &Job| (verdict::created_at(job), job.name_any());
    let earlier = active.iter().filter(|job| position(job) < position(claim));
    let age = now.duration_since(verdict::created_at(claim));
    earlier.count() < limit && age < CLAIM_TIMEOUT
}

fn belongs_to(object: &ObjectMeta, job: &Job) -> bool {
    is_owned_by(object, job.metadata.uid.as_deref())
}

/// The first Pod of a Job. A replacement Pod is ignored, because it cannot use the ticket again.
fn pod_of<'a>(job: &Job, pods: &'a [Arc<Pod>]) -> Option<&'a Pod> {
    let own = pods.iter().filter(|pod| belongs_to(&pod.metadata, job));
    own.min_by_key(|pod| pod.metadata.creation_timestamp.as_ref().map(|time| time.0))
        .map(|pod| &**pod)
}
