//! Reads the state of a run from its Secret, and from the Job that executes it.
//!
//! A run is *restarted* by giving it the result `RunError::Abandoned`. That is no failure: the reconciler decides again,
//! and normally requests the same run immediately.

use ashlar_controller_model::run::{
    job::{self, Assignment, JobReport, JobStop, key},
    request::{RunInfo, RunKind},
    result::RunError,
    run_state::{Run, RunState},
};
use jiff::SignedDuration;
use k8s_openapi::api::core::v1::{Pod, Secret};

use super::{
    JobExecutor,
    diagnosis::PodCreation,
    objects,
    progress::{self, checked, reported_state},
    quota::Shortage,
    read_secret, shared_outputs,
};

/// Kubernetes normally creates or rejects a Pod, and a reusable Job takes a run, within this time.
const PROMPT_START: SignedDuration = SignedDuration::from_secs(5);
/// How long a reusable Job that has started may leave a run unclaimed, for example because its node is unreachable.
const CLAIM_TIMEOUT: SignedDuration = SignedDuration::from_secs(30);

impl JobExecutor {
    /// The run in a lane, if it belongs to the Workspace `uid`. Also answers the Job's query for shared outputs.
    pub(in crate::executor) async fn current(
        &self,
        namespace: &str,
        lane: &str,
        uid: &str,
    ) -> kube::Result<Option<Run>> {
        let secret = read_secret(&self.cached_client, namespace, lane).await?;
        let Some((secret, info)) = secret
            .and_then(|secret| self.verify(secret))
            .filter(|(_, info)| info.workspace.uid == uid)
        else {
            return Ok(None);
        };

        let (mut run, stopped) = reported_run(&secret, info.clone());
        if run.result().is_some() {
            return self.conclude(&secret, run, stopped).await.map(Some);
        }

        shared_outputs::respond(&self.client, &secret).await?;
        let error = match job::decode(&secret, key::ASSIGNMENT) {
            Some(assignment) => self.follow_reusable_job(&mut run, &secret, &assignment).await?,
            None => self.follow_job(&mut run, &info.job_name(), &secret).await?,
        };
        let Some(error) = error else {
            return Ok(Some(run));
        };

        // The Job may have reported its result just before its Pod ended.
        let latest = read_secret(&self.client, namespace, lane).await?;
        let Some(latest) = latest.filter(|latest| latest.metadata.uid == secret.metadata.uid) else {
            return Ok(None);
        };
        let (mut run, stopped) = reported_run(&latest, info);
        if run.result().is_some() {
            return self.conclude(&latest, run, stopped).await.map(Some);
        }

        if job::entry(&latest, key::ASSIGNMENT).is_some() && has_started(&latest) {
            // The Job has only just claimed the run, so it is judged again at the next poll.
            if !has_started(&secret) {
                return Ok(Some(run));
            }
            // A run that a reusable Job has started and lost may have killed that Job.
            self.isolate(&run.info.workspace.uid);
        }
        run.state = RunState::failed(error);
        run.transcript.finished_at = Some(ashlar_clock::now());
        Ok(Some(run))
    }

    /// Adds what is known about the Job `name` to an unfinished run. Returns an error if the Job cannot finish the run.
    /// `owner` is the Secret that owns the Job.
    async fn follow_job(&self, run: &mut Run, name: &str, owner: &Secret) -> kube::Result<Option<RunError>> {
        let namespace = &run.info.workspace.namespace;
        let (pods, creation) = self.read_pods(name, owner).await?;
        let is_rejected = matches!(creation, PodCreation::Rejected(_));
        if is_rejected && run.info.preview.is_none() && !self.quota.is_blocked(&run.info) {
            self.remove_previews(namespace).await?;
        }
        if !has_started(owner) {
            run.pending = Some(progress::pending(name, &pods, &creation));
        }

        if let Some(shortage) = Shortage::of(&creation) {
            let error = self.quota.wait(&run.info, name, shortage, progress::age(owner));
            if error == Some(RunError::Abandoned) && job::entry(owner, key::INFO).is_some() {
                // Kubernetes may still create the Pod, which must not start a run that is being replaced.
                self.set_key(owner, key::CANCELLED).await?;
            }
            return Ok(error);
        }
        if pods.is_empty() {
            run.needs_quick_poll = progress::age(owner) < PROMPT_START;
        } else {
            self.quota.note_pod(&run.info);
        }

        let is_apply = matches!(run.info.kind, RunKind::Apply(_));
        run.state = progress::with_termination(std::mem::take(&mut run.state), &pods);
        Ok(progress::failure(
            name,
            is_apply,
            owner,
            &pods,
            &creation,
            ashlar_clock::now(),
        ))
    }

    /// Like [`Self::follow_job`], for a run that is assigned to a reusable Job. `secret` is the run's Secret.
    ///
    /// If the Job is lost, the run is restarted instead of failing, because another run may be the cause.
    async fn follow_reusable_job(
        &self,
        run: &mut Run,
        secret: &Secret,
        assignment: &Assignment,
    ) -> kube::Result<Option<RunError>> {
        let namespace = &run.info.workspace.namespace;
        let Some(owner) = self.read_reusable_job(namespace, assignment).await? else {
            return Ok(Some(RunError::Abandoned));
        };

        let error = self.follow_job(run, &assignment.job_name(), &owner).await?;
        let unclaimed_for = unclaimed_for(secret, &owner);
        run.needs_quick_poll |= unclaimed_for.is_some_and(|time| time < PROMPT_START);

        match error {
            None if unclaimed_for.is_none_or(|time| time <= CLAIM_TIMEOUT) => return Ok(None),
            // Quota has become free, and only a new Job tries to create its Pod immediately.
            Some(RunError::Abandoned) => return self.delete(&owner).await.map(|()| error),
            _ => self.set_key(&owner, key::CLOSED).await?,
        }

        // If the Pod cannot be created or started, neither could the run's own.
        let (pods, creation) = self.read_pods(&assignment.job_name(), &owner).await?;
        if !has_started(&owner) && !progress::has_lost_pod(&pods, &creation) {
            return Ok(error);
        }
        self.isolate(&run.info.workspace.uid);
        Ok(Some(RunError::Abandoned))
    }

    /// Completes a run that has a result. `stopped` says why its Job has stopped it, if the Job did.
    async fn conclude(&self, secret: &Secret, mut run: Run, stopped: Option<JobStop>) -> kube::Result<Run> {
        self.quota.note_result(&run.info);
        let is_assigned = job::entry(secret, key::ASSIGNMENT).is_some();
        let is_stopped = stopped.is_some() && job::entry(secret, key::CANCELLED).is_none();

        if !is_stopped || !progress::is_interrupted(&run.state) {
            if !is_assigned && has_started(secret) {
                self.end_isolation(&run.info.workspace.uid);
            }
        } else if is_assigned {
            self.isolate(&run.info.workspace.uid);
            run.state = RunState::failed(RunError::Abandoned);
        } else {
            let name = run.info.job_name();
            let (pods, _) = self.read_pods(&name, secret).await?;
            run = progress::after_termination(run, &name, &pods, ashlar_clock::now());
        }
        Ok(run)
    }

    /// The Pods of the Job `name`, or why it has none. `owner` is the Secret that owns the Job.
    pub(super) async fn read_pods(
        &self,
        name: &str,
        owner: &Secret,
    ) -> kube::Result<(Vec<Pod>, PodCreation)> {
        if let Some(cause) = job::decode::<String>(owner, key::REJECTED) {
            return Ok((Vec::new(), PodCreation::rejected(&cause)));
        }
        let namespace = owner.metadata.namespace.as_deref().unwrap_or_default();
        objects::job_pods(&self.client, namespace, name, None, has_started(owner)).await
    }
}

fn has_started(secret: &Secret) -> bool {
    job::entry(secret, key::REPORT).is_some()
}

/// How long a reusable Job has been able to claim the run with this `secret`, if it has not done so.
fn unclaimed_for(secret: &Secret, owner: &Secret) -> Option<SignedDuration> {
    let report: JobReport = job::decode(owner, key::REPORT).filter(|_| !has_started(secret))?;
    let running_for = ashlar_clock::now().duration_since(report.transcript.started_at?);
    Some(running_for.min(progress::age(secret)))
}

/// The run according to its Secret alone.
fn reported_run(secret: &Secret, info: RunInfo) -> (Run, Option<JobStop>) {
    let report: Option<JobReport> = job::decode(secret, key::REPORT);
    let (state, transcript, stopped) = match report {
        Some(report) => (
            Some(checked(report.state, &info)),
            report.transcript,
            report.stopped,
        ),
        None => Default::default(),
    };
    let run = Run {
        is_job: true,
        pending: None,
        needs_quick_poll: false,
        state: reported_state(state, secret),
        transcript,
        info,
    };
    (run, stopped)
}
