//! Implements [`Checker`] with Jobs, by taking each rule through the steps that the crate's documentation lists.
//!
//! A restart loses only the order of the queue. Everything else follows from the recorded results and the cluster.
//!
//! A *scope* is a Workspace or one of its previews. An *attempt* is one Job of a check, and the *export* is the masked
//! plan that the Job reads. A *snapshot* holds the files and variables of a rule. To *seal* a result is to add the
//! keyed hash that authenticates it; see `identity`.

use std::{sync::Arc, time::Duration};

use ashlar_api::{CheckPhase, CheckResult};
use ashlar_controller_model::{
    gate::check::{CheckProgress, CheckRequest, CheckRule, CheckScope, Checker},
    reporting::message::{api_error, format_errors},
};
use ashlar_store::kube::OperatorKey;
use async_trait::async_trait;
use jiff::Timestamp;
use kube::{Client, api::ObjectMeta};
use serde_json::json;
use tokio::{sync::broadcast, task::JoinSet};

use crate::{
    exports,
    identity::Signer,
    jobs::{AttemptReport, Jobs},
    manifest::{self, Attempt},
    mirror::Read,
    outputs::Outputs,
    redaction,
    results::{self, AttemptState},
    settings::Settings,
    snapshot::Snapshot,
    sources::{self, SourceError, Sources},
    transfer::Issuer,
    triggers::Triggers,
    verdict::CheckVerdict,
};

/// The resolution of timers and of the queue.
const TICK: Duration = Duration::from_millis(250);
const SOURCE_RETRY: Duration = Duration::from_secs(5);
const NO_DIFF: &str = " The check's output is not stored, because the plan has no published diff, as in a terminating namespace or with spec.history.plans: 0.";

pub struct JobChecker {
    client: Client,
    key: OperatorKey,
    signer: Signer,
    sources: Sources,
    jobs: Jobs,
    triggers: Triggers,
}

/// The progress of one rule.
#[derive(Default)]
struct RuleProgress {
    result: CheckResult,
    /// The name of the attempt's Job. The Job must be retained until the caller has recorded its result. `None` if the
    /// rule needs no Job.
    job: Option<String>,
    /// When to advance the rule again without an event.
    poll_at: Option<Timestamp>,
    /// Whether the check cannot start because the export is gone, for example after `clean_up` has deleted it. Only a
    /// new plan can restore the export.
    is_export_missing: bool,
    /// Whether a temporary error prevented reading the rule's files or variables. The rule's *version* is a hash that
    /// covers them. Without the version, it is unknown which Jobs and outputs of the scope are current, so nothing is
    /// cleaned up.
    is_version_unknown: bool,
}

impl JobChecker {
    /// Starts the watches, which end when the returned `JoinSet` is dropped. The client must not have a cache.
    pub fn start(client: Client, key: OperatorKey, settings: Settings) -> (Arc<Self>, JoinSet<()>) {
        let checker = Arc::new(Self::new(client, key, settings));
        let mut tasks = JoinSet::new();
        tasks.spawn(checker.clone().watch());
        tasks.spawn(checker.clone().tick());
        (checker, tasks)
    }

    /// Reports the namespace and name of each Workspace whose checks can advance, including those of its previews.
    pub fn subscribe(&self) -> broadcast::Receiver<(String, String)> {
        self.triggers.subscribe()
    }

    fn new(client: Client, key: OperatorKey, settings: Settings) -> Self {
        let issuer = Issuer::new(&key, settings.url.clone());
        Self {
            signer: Signer::new(&key),
            sources: Sources::new(&client, &settings.namespace),
            jobs: Jobs::new(&client, settings, issuer),
            triggers: Triggers::new(),
            client,
            key,
        }
    }

    async fn watch(self: Arc<Self>) {
        let source_changed = |object: Option<&ObjectMeta>| {
            self.triggers
                .source_changed(object.and_then(|object| object.name.as_deref()));
        };
        let attempt_changed = |object: Option<&ObjectMeta>| match object {
            Some(object) => self.triggers.notify(manifest::workspace_of(object)),
            // The watch may have missed changes. Every unfinished check has a timer, so firing all timers
            // advances them all.
            None => self.triggers.fire_timers(Timestamp::MAX),
        };

        tokio::join!(
            self.sources.config_maps.watch(&source_changed),
            self.sources.secrets.watch(&source_changed),
            self.jobs.jobs.watch(&attempt_changed),
            self.jobs.pods.watch(&attempt_changed),
        );
    }

    async fn tick(self: Arc<Self>) {
        loop {
            tokio::time::sleep(TICK).await;
            self.triggers.fire_timers(ashlar_clock::now());
            // An error is ignored here. Each waiting check runs into the same error when its timer fires,
            // and reports it then.
            self.triggers
                .notify(self.jobs.offer_slots().await.unwrap_or_default());
        }
    }

    async fn snapshot(&self, rule: &CheckRule, read: Read) -> Result<Snapshot, SourceError> {
        let check = rule
            .rule
            .check
            .as_ref()
            .ok_or_else(|| SourceError::permanent("it has no check".to_owned()))?;
        self.sources.snapshot(check, read).await
    }

    async fn advance_rule(&self, request: &CheckRequest, scope_id: &str, rule: &CheckRule) -> RuleProgress {
        let check = rule.rule.check.clone().unwrap_or_default();
        // Register for changes of the files and variables before reading them, so that no edit is missed.
        for source in check.files_from.iter().chain(&check.env_from) {
            self.triggers
                .add_reader(scope_id, sources::name_of(source), workspace_of(&request.scope));
        }

        let snapshot = self.snapshot(rule, Read::Cached).await;
        if let Err(error) = &snapshot
            && error.is_temporary
        {
            return RuleProgress {
                result: results::delayed(request, rule, &error.cause),
                poll_at: ashlar_clock::now().checked_add(SOURCE_RETRY).ok(),
                is_version_unknown: true,
                ..RuleProgress::default()
            };
        }

        let identity = self.signer.identity(request, rule, snapshot.as_ref().ok());
        let mut state = identity
            .find(&request.recorded)
            .unwrap_or_else(|| results::pending(request, rule).into());
        if request.diff.is_none() {
            state.result.output = None;
        }
        if !results::is_due(&state, ashlar_clock::now()) {
            let poll_at = state.result.retry_at.as_ref().map(|time| time.0);
            return RuleProgress {
                result: identity.seal(state),
                poll_at,
                ..RuleProgress::default()
            };
        }

        let name = identity.job_name(state.result.attempts);
        let attempt = snapshot.as_ref().map(|snapshot| Attempt {
            name: &name,
            scope: &request.scope,
            scope_id,
            digest: &request.digest,
            rule: &rule.name,
            check: &check,
            snapshot,
        });
        let report = match &attempt {
            Ok(attempt) => self.advance_attempt(attempt).await,
            Err(error) => AttemptReport::inconclusive(error.cause.clone()),
        };

        results::update(&mut state, &report.state, rule, ashlar_clock::now());
        if let (Ok(attempt), Some(pod)) = (&attempt, &report.pod) {
            self.attach_output(&mut state.result, attempt, pod, request).await;
        }

        RuleProgress {
            result: identity.seal(state),
            job: Some(name),
            poll_at: ashlar_clock::now().checked_add(report.poll_after).ok(),
            is_export_missing: matches!(report.state, AttemptState::ExportMissing),
            is_version_unknown: false,
        }
    }

    /// Publishes the log of an ended attempt, or explains in the result why it has no output.
    async fn attach_output(
        &self,
        result: &mut CheckResult,
        attempt: &Attempt<'_>,
        pod: &str,
        request: &CheckRequest,
    ) {
        let Some(diff) = &request.diff else {
            if result.phase != CheckPhase::Passed {
                result.message += NO_DIFF;
            }
            return;
        };

        let outputs = Outputs::new(&self.client, attempt.scope, attempt.scope_id);
        match outputs.publish(attempt, diff, &self.jobs.pods.api, pod).await {
            Ok(output) => result.output = output,
            Err(error) => {
                tracing::warn!(%error, job = attempt.name, "failed to publish the output of a check");
                result.message += " The check's output is unavailable; see the operator's log.";
            }
        }
    }

    /// Deletes the Jobs, the export and the outputs that the scope no longer needs. `jobs` names the Jobs to retain.
    async fn clean_up(
        &self,
        request: &CheckRequest,
        scope_id: &str,
        jobs: &[String],
        results: &[CheckResult],
    ) {
        log_cleanup(self.jobs.retain(scope_id, jobs, Read::Cached).await);

        // A pull request can stay open for months, so its export is deleted as soon as the final results are recorded. If a
        // rule changes later, a new preview exports the plan again.
        let is_preview = request.scope.pull_request.is_some();
        let is_conclusive = results
            .iter()
            .all(|result| matches!(result.phase, CheckPhase::Passed | CheckPhase::Matched));
        if is_preview && is_conclusive && results == request.recorded {
            self.remove_export(&request.scope, &request.digest).await;
        }

        let has_output = request
            .recorded
            .iter()
            .chain(results)
            .any(|result| result.output.is_some());
        if has_output {
            let outputs = Outputs::new(&self.client, &request.scope, scope_id);
            log_cleanup(outputs.retain(results, request.diff.as_ref()).await);
        }
    }

    async fn remove_export(&self, scope: &CheckScope, digest: &str) {
        if let Err(diags) = exports::store(&self.client, &self.key, scope)
            .remove(digest)
            .await
        {
            tracing::warn!(error = format_errors(&diags), "failed to delete an exported plan");
        }
    }

    async fn advance_attempt(&self, attempt: &Attempt<'_>) -> AttemptReport {
        let exports = exports::store(&self.client, &self.key, attempt.scope);
        let mut report = self.jobs.advance(attempt, &self.sources.secrets, &exports).await;
        // The cause can include a message of the container runtime or an admission webhook, which can
        // quote a secret variable.
        if let AttemptState::Ended(CheckVerdict::Inconclusive(cause)) = &mut report.state {
            *cause = redaction::redact(cause, &attempt.snapshot.secrets);
        }
        report
    }
}

#[async_trait]
impl Checker for JobChecker {
    async fn advance(&self, request: &CheckRequest) -> CheckProgress {
        let scope_id = self.signer.scope_id(&request.scope);

        let mut progress = CheckProgress::default();
        let mut jobs = Vec::new();
        let mut polls = Vec::new();
        let mut is_version_unknown = false;
        for rule in &request.rules {
            let step = self.advance_rule(request, &scope_id, rule).await;
            progress.results.push(step.result);
            progress.is_export_missing |= step.is_export_missing;
            is_version_unknown |= step.is_version_unknown;
            jobs.extend(step.job);
            polls.extend(step.poll_at);
        }

        let timer = polls
            .into_iter()
            .min()
            .map(|time| (time, workspace_of(&request.scope)));
        self.triggers.set_timer(&scope_id, timer);

        if !is_version_unknown {
            self.clean_up(request, &scope_id, &jobs, &progress.results).await;
        }
        progress
    }

    async fn confirm(&self, request: &CheckRequest) -> CheckProgress {
        let mut progress = CheckProgress::default();
        for rule in &request.rules {
            let snapshot = self.snapshot(rule, Read::Live).await;
            if let Err(error) = &snapshot
                && error.is_temporary
            {
                progress
                    .results
                    .push(results::delayed(request, rule, &error.cause));
                continue;
            }

            let identity = self.signer.identity(request, rule, snapshot.as_ref().ok());
            let result = match identity.find(&request.recorded) {
                Some(state) => state.result,
                None => identity.seal(results::pending(request, rule).into()),
            };
            progress.results.push(result);
        }
        progress
    }

    async fn release(&self, scope: &CheckScope, digest: &str) {
        let scope_id = self.signer.scope_id(scope);
        self.triggers.remove(&scope_id);
        log_cleanup(self.jobs.retain(&scope_id, &[], Read::Live).await);
        log_cleanup(Outputs::new(&self.client, scope, &scope_id).release().await);
        self.remove_export(scope, digest).await;
    }

    async fn version(&self, rules: &[CheckRule]) -> String {
        let mut versions = Vec::new();
        for rule in rules {
            let snapshot = self.snapshot(rule, Read::Cached).await;
            versions.push(self.signer.version(rule, snapshot.as_ref().ok()));
        }
        self.signer.hash("versions", json!(versions))
    }
}

fn workspace_of(scope: &CheckScope) -> (String, String) {
    (scope.workspace.namespace.clone(), scope.workspace.name.clone())
}

fn log_cleanup(result: kube::Result<()>) {
    if let Err(error) = result {
        tracing::warn!(error = api_error(&error), "failed to clean up after a check");
    }
}

#[cfg(test)]
mod tests;
