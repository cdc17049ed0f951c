//! Answers the gate's questions about merged pull requests. Any replica can ask, so this does not use the Repository's task.

use std::{cmp::Reverse, collections::BTreeMap, time::Duration};

use ashlar_api::{HostReview, InputKind, PullRequest, Reason, Repository, Workspace};
use ashlar_controller_model::{
    message::api_error,
    pull_request::{commit_of, named_branch, owner_uid, status_context, target_context},
};
use ashlar_controller_reconciler::{
    cluster::{custom, objects},
    workspace::context::HostReader,
};
use ashlar_githost::{Host, HostError, HostErrorKind, Request, Restoration, StatusState, StatusTarget};
use ashlar_sources::ApiClient;
use async_trait::async_trait;
use kube::{Client, ResourceExt};
use parking_lot::Mutex;
use tokio::time::{Instant, timeout};

use super::connection::connect;

/// A reconcile waits meanwhile, and the confirmation of an apply holds the state lock.
const TIMEOUT: Duration = Duration::from_secs(10);
const NO_ANSWER: &str = "The Git host did not answer in time.";
/// How long a host that has failed is left alone, so that it cannot occupy every worker.
const BACKOFF: Duration = Duration::from_secs(20);
const MAX_ANSWERS: usize = 2000;

/// Answers by question. A question names commits, whose history cannot change.
struct Answers<T>(Mutex<BTreeMap<String, T>>);

pub struct GateReader {
    client: Client,
    http: ApiClient,
    restorations: Answers<Restoration>,
    foreign_merges: Answers<bool>,
    /// The last failure of each Repository, by UID, and when to ask again.
    outages: Mutex<BTreeMap<String, (String, Instant)>>,
}

impl<T: Copy> Answers<T> {
    async fn get_or_ask<E>(&self, question: String, ask: impl Future<Output = Result<T, E>>) -> Result<T, E> {
        if let Some(answer) = self.0.lock().get(&question) {
            return Ok(*answer);
        }
        let answer = ask.await?;
        let mut answers = self.0.lock();
        if answers.len() >= MAX_ANSWERS {
            answers.clear();
        }
        answers.insert(question, answer);
        Ok(answer)
    }
}

impl GateReader {
    pub fn new(client: Client, http: ApiClient) -> Self {
        Self {
            client,
            http,
            restorations: Answers(Mutex::default()),
            foreign_merges: Answers(Mutex::default()),
            outages: Mutex::default(),
        }
    }

    async fn repository(&self, namespace: &str, name: &str) -> Result<Option<Repository>, String> {
        let repository = custom::get::<Repository>(&self.client, namespace, name).await;
        repository.map_err(|error| format!("Failed to read the Repository: {}.", api_error(&error)))
    }

    async fn owner(&self, request: &PullRequest) -> Result<Repository, String> {
        let namespace = request.namespace().unwrap_or_default();
        let repository = self.repository(&namespace, &request.spec.repository).await?;
        let owner = repository.filter(|found| found.metadata.uid.as_deref() == owner_uid(request));
        owner.ok_or_else(|| "The Repository is deleted.".to_owned())
    }

    async fn host(&self, repository: &Repository) -> Result<Host, String> {
        let (spec, namespace) = (&repository.spec, repository.namespace().unwrap_or_default());
        if spec.suspend {
            return Err("The Repository is suspended.".to_owned());
        }
        let reference = spec.secret_ref.as_ref().ok_or("The Repository has no Secret.")?;
        let secret = objects::read(&self.client, InputKind::Secret, &namespace, &reference.name).await;
        let secret =
            (secret.map_err(|error| api_error(&error))?).ok_or("The Repository's Secret does not exist.")?;
        connect(&self.http, spec, &secret).map_err(|error| error.message)
    }

    /// Sends no request while the host is known to be unavailable, which includes a rate limit.
    async fn ask<T>(
        &self,
        repository: &Repository,
        requests: impl Future<Output = Result<T, HostError>>,
    ) -> Result<T, String> {
        let mut conditions = repository.status.iter().flat_map(|status| &status.conditions);
        if conditions.any(|condition| condition.reason == Reason::HostUnavailable.as_str()) {
            return Err("The Git host is unavailable.".to_owned());
        }
        let uid = repository.uid().unwrap_or_default();
        {
            let mut outages = self.outages.lock();
            outages.retain(|_, (_, until)| *until > Instant::now());
            if let Some((message, _)) = outages.get(&uid) {
                return Err(message.clone());
            }
        }
        let (message, delay) = match timeout(TIMEOUT, requests).await {
            Ok(Ok(answer)) => return Ok(answer),
            Ok(Err(error)) if error.kind == HostErrorKind::Rejected => return Err(error.message),
            Ok(Err(error)) => (error.message, error.retry_after.unwrap_or(BACKOFF)),
            Err(_) => (NO_ANSWER.to_owned(), BACKOFF),
        };
        let outage = (message.clone(), Instant::now() + delay);
        self.outages.lock().insert(uid, outage);
        Err(message)
    }
}

#[async_trait]
impl HostReader for GateReader {
    async fn reviews(&self, request: &PullRequest) -> Result<Vec<HostReview>, String> {
        let read = async {
            let host = self.host(&self.owner(request).await?).await?;
            let reviews = host.reviews(request.spec.number).await;
            reviews.map_err(|error| error.message)
        };
        timeout(TIMEOUT, read).await.map_err(|_| NO_ANSWER)?
    }

    async fn restoration(
        &self,
        request: &PullRequest,
        merge: &str,
        commit: &str,
    ) -> Result<Restoration, String> {
        let question = format!("{} {merge} {commit}", request.uid().unwrap_or_default());
        let ask = async {
            let repository = self.owner(request).await?;
            let host = self.host(&repository).await?;
            self.ask(&repository, host.restoration(request.spec.number, merge, commit))
                .await
        };
        self.restorations.get_or_ask(question, ask).await
    }

    async fn foreign_merge(&self, workspace: &Workspace, revision: &str) -> Result<bool, String> {
        let (Some(settings), Some(namespace)) = (&workspace.spec.pull_requests, workspace.namespace()) else {
            return Ok(false);
        };
        let synced = (workspace.status.as_ref()).and_then(|status| status.synced_revision.as_deref());
        let (uid, generation) = (workspace.uid(), workspace.metadata.generation);
        let question = format!("{uid:?} {generation:?} {synced:?} {revision}");
        let ask = async {
            let repository = self.repository(&namespace, &settings.repository_ref.name).await?;
            // Without a token, no statuses are posted.
            let Some(repository) = repository.filter(|found| found.spec.secret_ref.is_some()) else {
                return Ok(false);
            };
            let host = self.host(&repository).await?;
            let context = status_context(&repository.spec, &namespace);
            let search = async {
                let branch = match named_branch(workspace, revision) {
                    Some(name) => name.to_owned(),
                    None => host.default_branch().await?,
                };
                let search = Search {
                    host: &host,
                    context: &context,
                    branch: &branch,
                    synced: synced.map(commit_of),
                    known: &self.foreign_merges,
                    repository_uid: repository.uid().unwrap_or_default(),
                };
                search.run().await
            };
            self.ask(&repository, search).await
        };
        self.foreign_merges.get_or_ask(question, ask).await
    }
}

/// Searches the merges into a branch for one that another target's status may have allowed.
struct Search<'a> {
    host: &'a Host,
    context: &'a str,
    branch: &'a str,
    /// The search ends at this commit, which the Workspace has applied.
    synced: Option<&'a str>,
    /// The results by pull request, so that a search that times out makes progress.
    known: &'a Answers<bool>,
    repository_uid: String,
}

impl Search<'_> {
    async fn run(&self) -> Result<bool, HostError> {
        let (mut merged, has_more) = self.host.merged_requests(self.branch).await?;
        merged.sort_by_key(|request| Reverse(request.merged_at));
        for request in merged {
            let (uid, branch, number) = (&self.repository_uid, self.branch, request.number);
            let merge = request.merge_commit.as_ref().unwrap_or(&request.head_commit);
            if let Some(synced) = self.synced {
                let contains = async { Ok(synced == merge || self.host.contains(synced, merge).await?) };
                if self
                    .known
                    .get_or_ask::<HostError>(format!("{uid} {synced} {merge}"), contains)
                    .await?
                {
                    return Ok(false);
                }
            }
            let question = format!(
                "{uid} {} {branch} {number} {}",
                self.context,
                self.synced.is_some()
            );
            if self.known.get_or_ask(question, self.is_foreign(&request)).await? {
                return Ok(true);
            }
        }
        // The merges on further pages are unknown.
        Ok(has_more && self.synced.is_some())
    }

    async fn is_foreign(&self, request: &Request) -> Result<bool, HostError> {
        let own = target_context(self.context, self.branch);
        let target = self
            .host
            .status_target(request.number, &request.head_commit)
            .await?;
        let mut states = self.host.statuses(&target, self.context).await?;
        if states.is_empty() && target.pipeline.is_some() {
            // A new pipeline on GitLab allows the merge without any status, so only an earlier one can have the proof.
            let commit = StatusTarget::commit(&request.head_commit);
            states = self.host.statuses(&commit, self.context).await?;
            return Ok(self.synced.is_some() && states.get(&own) != Some(&StatusState::Success));
        }
        if states.get(&own) == Some(&StatusState::Success) {
            return Ok(false);
        }
        let prefix = format!("{}/", self.context);
        let is_for_other = |(name, state): (&String, &StatusState)| {
            name.starts_with(&prefix) && *state == StatusState::Success
        };
        Ok(states.iter().any(is_for_other))
    }
}
