//! Answers the gate's questions about merged pull requests. Any replica can ask, so this does not use the Repository's task.
//!
//! This is the reconciler's only contact with a Git host. It asks three questions, only while a plan is pending, and
//! waits at most ten seconds for each answer:
//!
//! - Which reviews does a pull request have?
//! - Did later commits revert its merge and then make the same change again? The answer is a [`Restoration`].
//! - Was a pull request allowed to merge by a commit status for another target branch? No preview has then shown its
//!   deletions. That is a *foreign merge*; see `merge_search`.

mod background;
mod merge_search;

use std::{collections::BTreeMap, time::Duration};

use ashlar_api::{HostReview, InputKind, PullRequest, Reason, Repository, Workspace};
use ashlar_clock::Instant;
use ashlar_controller_model::{
    previews::pull_request::{commit_of, named_branch, owner_uid, status_context, target_context},
    reporting::message::api_error,
};
use ashlar_controller_reconciler::{
    cluster::{inputs::objects, requests::custom},
    workspace::context::HostReader,
};
use ashlar_githost::{Host, HostError, HostErrorKind, Request, Restoration, StatusState, StatusTarget};
use ashlar_sources::ApiClient;
use async_trait::async_trait;
use kube::{Client, ResourceExt};
use parking_lot::Mutex;
use tokio::time::timeout;

use self::{
    background::Background,
    merge_search::{Listing, Search},
};
use super::connection::connect;

/// The time limit of one question. It is short, because a reconcile waits meanwhile, and may be confirming an apply
/// that holds the state lock.
const TIMEOUT: Duration = Duration::from_secs(10);
/// How long one call works on a long search before it pauses, so that a later call continues the search. Reaching
/// [`TIMEOUT`] instead would count as an outage of the host.
const PAUSE_AFTER: Duration = Duration::from_secs(5);
const NO_ANSWER: &str = "The Git host did not answer in time.";
/// How long a host gets no requests after a failure, so that waiting for it cannot occupy every reconcile worker.
const BACKOFF: Duration = Duration::from_secs(20);
const MAX_ANSWERS: usize = 2000;

/// A cache of answers, by the text of the question. Answers never expire, because a question names commits, whose history
/// cannot change.
struct Answers<T>(Mutex<BTreeMap<String, T>>);

/// Asks the Git hosts for the reconciler, and caches the answers that cannot change.
pub struct GateReader {
    client: Client,
    http: ApiClient,
    restorations: Answers<Restoration>,
    /// The questions about reverts that continue in the background. A large pull request needs more
    /// requests than fit into the timeout.
    unfinished_restorations: Background<Result<Restoration, HostError>>,
    foreign_merges: Answers<bool>,
    /// The unfinished searches for a foreign merge, by the UID of the Workspace.
    searches: Mutex<BTreeMap<String, PausedSearch>>,
    /// The hosts that have recently failed, by the UID of the Repository.
    outages: Mutex<BTreeMap<String, Outage>>,
}

/// A search that a later call with the same question continues.
struct PausedSearch {
    question: String,
    search: Search,
}

/// The last failure of a host.
struct Outage {
    message: String,
    retry_at: Instant,
}

impl<T: Copy> Answers<T> {
    fn get(&self, question: &str) -> Option<T> {
        self.0.lock().get(question).copied()
    }

    fn insert(&self, question: String, answer: T) {
        let mut answers = self.0.lock();
        if answers.len() >= MAX_ANSWERS {
            answers.clear();
        }
        answers.insert(question, answer);
    }

    async fn get_or_ask<E>(&self, question: String, ask: impl Future<Output = Result<T, E>>) -> Result<T, E> {
        if let Some(answer) = self.get(&question) {
            return Ok(answer);
        }

        let answer = ask.await?;
        self.insert(question, answer);
        Ok(answer)
    }
}

impl GateReader {
    pub fn new(client: Client, http: ApiClient) -> Self {
        Self {
            client,
            http,
            restorations: Answers(Mutex::default()),
            unfinished_restorations: Background::new(),
            foreign_merges: Answers(Mutex::default()),
            searches: Mutex::default(),
            outages: Mutex::default(),
        }
    }

    async fn repository(&self, namespace: &str, name: &str) -> Result<Option<Repository>, String> {
        let repository = custom::get::<Repository>(&self.client, namespace, name).await;
        repository.map_err(|error| format!("Failed to read the Repository: {}.", api_error(&error)))
    }

    /// The Repository that created the PullRequest, and not a later one with the same name.
    async fn owner(&self, request: &PullRequest) -> Result<Repository, String> {
        let namespace = request.namespace().unwrap_or_default();
        let repository = self.repository(&namespace, &request.spec.repository).await?;
        let owner = repository.filter(|found| found.metadata.uid.as_deref() == owner_uid(request));
        owner.ok_or_else(|| "The Repository is deleted.".to_owned())
    }

    async fn host(&self, repository: &Repository) -> Result<Host, String> {
        let spec = &repository.spec;
        if spec.suspend {
            return Err("The Repository is suspended.".to_owned());
        }

        let reference = spec.secret_ref.as_ref().ok_or("The Repository has no Secret.")?;
        let namespace = repository.namespace().unwrap_or_default();
        let secret = objects::read(&self.client, InputKind::Secret, &namespace, &reference.name)
            .await
            .map_err(|error| api_error(&error))?
            .ok_or("The Repository's Secret does not exist.")?;
        connect(&self.http, spec, &secret).map_err(|error| error.message)
    }

    /// Runs `requests` within the timeout, and records an outage if they fail.
    ///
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
        if let Some(message) = self.current_outage(&uid) {
            return Err(message);
        }

        let (message, delay) = match timeout(TIMEOUT, requests).await {
            Ok(Ok(answer)) => return Ok(answer),
            Ok(Err(error)) if error.kind == HostErrorKind::Rejected => return Err(error.message),
            Ok(Err(error)) => (error.message, error.retry_after.unwrap_or(BACKOFF)),
            Err(_) => (NO_ANSWER.to_owned(), BACKOFF),
        };

        let outage = Outage {
            message: message.clone(),
            retry_at: Instant::now() + delay,
        };
        self.outages.lock().insert(uid, outage);
        Err(message)
    }

    /// The message of a Repository's outage, unless it is time to ask again.
    fn current_outage(&self, repository_uid: &str) -> Option<String> {
        let mut outages = self.outages.lock();
        outages.retain(|_, outage| outage.retry_at > Instant::now());
        outages.get(repository_uid).map(|outage| outage.message.clone())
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

            let number = request.spec.number;
            let merge = merge.to_owned();
            let commit = commit.to_owned();
            let work = async move { host.restoration(number, &merge, &commit).await };

            let poll = self.unfinished_restorations.poll(&question, PAUSE_AFTER, work);
            let answer = self.ask(&repository, async { poll.await.transpose() }).await?;
            answer.ok_or_else(|| NO_ANSWER.to_owned())
        };
        self.restorations.get_or_ask(question.clone(), ask).await
    }

    async fn foreign_merge(
        &self,
        workspace: &Workspace,
        revision: &str,
        previewed: &[i64],
    ) -> Result<Option<bool>, String> {
        let (Some(settings), Some(namespace)) = (&workspace.spec.pull_requests, workspace.namespace()) else {
            return Ok(Some(false));
        };

        let status = workspace.status.as_ref();
        let synced = status.and_then(|status| status.synced_revision.as_deref());
        let uid = workspace.uid().unwrap_or_default();
        let generation = workspace.metadata.generation;
        let question = format!("{uid} {generation:?} {synced:?} {revision}");
        if let Some(answer) = self.foreign_merges.get(&question) {
            return Ok(Some(answer));
        }

        let repository = self.repository(&namespace, &settings.repository_ref.name).await?;
        // A Repository without a token posts no commit statuses, so none of them can have allowed a merge.
        let Some(repository) = repository.filter(|found| found.spec.secret_ref.is_some()) else {
            return Ok(Some(false));
        };

        let host = self.host(&repository).await?;
        let context = status_context(&repository.spec, &namespace);
        let paused = self.searches.lock().remove(&uid);
        let mut search = match paused {
            Some(paused) if paused.question == question => paused.search,
            _ => Search::new(synced.is_some()),
        };
        let pause_at = Instant::now() + PAUSE_AFTER;
        let run = async {
            let branch = match named_branch(workspace, revision) {
                Some(name) => name.to_owned(),
                None => host.default_branch().await?,
            };
            let listing = HostListing {
                host: &host,
                context: &context,
                branch: &branch,
                synced: synced.map(commit_of),
                previewed,
                known: &self.foreign_merges,
                repository_uid: repository.uid().unwrap_or_default(),
            };
            search.run(&listing, pause_at).await
        };

        let result = self.ask(&repository, run).await;
        if let Ok(Some(answer)) = &result {
            self.foreign_merges.insert(question, *answer);
        } else {
            self.searches
                .lock()
                .insert(uid, PausedSearch { question, search });
        }
        result
    }
}

/// The closed pull requests into a Workspace's branch, as its Git host reports them.
struct HostListing<'a> {
    host: &'a Host,
    /// The name of the Repository's commit status. The status for one target branch is named `CONTEXT/BRANCH`.
    context: &'a str,
    branch: &'a str,
    /// The commit that the Workspace has applied.
    synced: Option<&'a str>,
    /// The numbers of the pull requests whose merged commit was previewed for the Workspace.
    previewed: &'a [i64],
    /// The results by pull request, which later searches reuse.
    known: &'a Answers<bool>,
    repository_uid: String,
}

#[async_trait]
impl Listing for HostListing<'_> {
    async fn page(&self, number: usize) -> Result<(Vec<Request>, bool), HostError> {
        self.host.closed_requests(self.branch, number).await
    }

    async fn is_applied(&self, request: &Request) -> Result<bool, HostError> {
        let merge = request.merge_commit.as_deref().unwrap_or(&request.head_commit);
        let Some(synced) = self.synced else {
            return Ok(false);
        };
        if synced == merge {
            return Ok(true);
        }

        let question = format!("{} {synced} {merge}", self.repository_uid);
        self.known
            .get_or_ask(question, self.host.contains(synced, merge))
            .await
    }

    async fn is_foreign(&self, request: &Request) -> Result<bool, HostError> {
        if self.previewed.contains(&request.number) {
            return Ok(false);
        }

        let question = format!(
            "{} {} {} {} {}",
            self.repository_uid,
            self.context,
            self.branch,
            request.number,
            self.synced.is_some()
        );
        self.known
            .get_or_ask(question, self.check_statuses(request))
            .await
    }
}

impl HostListing<'_> {
    /// Whether the commit statuses of a merged pull request show a foreign merge.
    async fn check_statuses(&self, request: &Request) -> Result<bool, HostError> {
        let target = self
            .host
            .status_target(request.number, &request.head_commit)
            .await?;
        let mut states = self.host.statuses(&target, self.context).await?;

        // GitLab allows a merge if the latest pipeline has none of the Repository's statuses. Such a merge is
        // *ungated*. A successful status for this branch can then only be in an earlier pipeline, so read the statuses
        // of the whole commit.
        let is_ungated = states.is_empty() && target.pipeline.is_some();
        if is_ungated {
            let commit = StatusTarget::commit(&request.head_commit);
            states = self.host.statuses(&commit, self.context).await?;
        }

        // An ungated merge counts as foreign unless it has a successful status for this branch. A Workspace that has
        // never applied a commit is exempt, because its search also finds merges from before the Repository posted any
        // status.
        let needs_proof = is_ungated && self.synced.is_some();
        Ok(is_foreign(&states, self.context, self.branch, needs_proof))
    }
}

/// Whether the `states` of a commit's statuses show a foreign merge into `branch`.
///
/// A successful status for `branch` rules that out. Otherwise, the merge is foreign if the status for another target
/// branch is successful, or if `needs_proof` is set.
fn is_foreign(
    states: &BTreeMap<String, StatusState>,
    context: &str,
    branch: &str,
    needs_proof: bool,
) -> bool {
    if states.get(&target_context(context, branch)) == Some(&StatusState::Success) {
        return false;
    }

    let prefix = format!("{context}/");
    let has_other_success = states
        .iter()
        .any(|(name, state)| name.starts_with(&prefix) && *state == StatusState::Success);
    needs_proof || has_other_success
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_success_for_the_own_target_excuses_a_merge() {
        for (successes, needs_proof, expected) in [
            ("", false, false),
            ("", true, true),
            ("c c/staging", false, true),
            ("c/main c/staging", false, false),
            ("c/main", true, false),
        ] {
            let names = successes.split_whitespace();
            let states = BTreeMap::from_iter(names.map(|name| (name.to_owned(), StatusState::Success)));
            assert_eq!(
                is_foreign(&states, "c", "main", needs_proof),
                expected,
                "{successes}"
            );
        }
    }
}
