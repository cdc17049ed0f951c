//! The connection to one repository. Each operation calls the API of the repository's Git host.
//!
//! An `Action` describes an operation for error messages. Its description ends with a preposition, because the
//! repository's name follows.

use std::collections::BTreeMap;

use ashlar_api::{GitProvider, HostReview};
use ashlar_sources::ApiClient;
use jiff::Timestamp;
use serde::Deserialize;
use tokio::sync::OnceCell;

use crate::{
    action::{Access, Action},
    comments::{self, OwnUser},
    error::{HostErrorKind, Result},
    github::{self, gitea},
    gitlab, history,
    location::Location,
    model::{Comment, CommitStatus, Request, Restoration, StatusState, StatusTarget, commit_id},
    secret::HostSecret,
    session::Session,
};

/// A repository on GitHub, GitLab or Gitea.
///
/// Reuse one value for all operations, because it holds the cached responses, the App token and the rate limits. While a
/// rate limit lasts, every operation that needs a request fails immediately with
/// [`retry_after`](crate::HostError::retry_after). All times are the host's, in whole seconds.
pub struct Host {
    session: Session,
    own_user: OnceCell<OwnUser>,
}

impl Host {
    /// Validates a Repository's settings and the data of its Secret, without contacting the host.
    pub fn new(
        client: ApiClient,
        provider: GitProvider,
        url: &str,
        api_url: Option<&str>,
        secret: &BTreeMap<String, Vec<u8>>,
    ) -> Result<Self> {
        let location = Location::new(provider, url, api_url)?;
        let secret = HostSecret::new(provider, &location, secret)?;
        Ok(Self {
            session: Session::new(client, provider, location, secret),
            own_user: OnceCell::new(),
        })
    }

    /// The data of a source's Secret with which git can read the repository over HTTP or HTTPS.
    pub fn git_secret(&self) -> BTreeMap<String, Vec<u8>> {
        self.session.secret.for_git.clone()
    }

    /// The name of the default branch.
    pub async fn default_branch(&self) -> Result<String> {
        #[derive(Deserialize)]
        struct Repository {
            default_branch: Option<String>,
        }

        let session = &self.session;
        let action = session.action(Access::Contents, "read the default branch of");
        let repository: Repository = session.get(&action, "").await?.json()?;

        // GitLab omits the branch if the token cannot read the code.
        let name = repository.default_branch.filter(|name| !name.is_empty());
        name.ok_or_else(|| {
            action.with_requirement(action.error(HostErrorKind::Rejected, "The host reports none."))
        })
    }

    /// All open pull requests that have a head commit, ordered by number.
    ///
    /// The list is read in pages. If a pull request closes between two page requests, another one can be missed. Use
    /// [`request`](Self::request) to confirm that a missing pull request is no longer open.
    pub async fn open_requests(&self) -> Result<Vec<Request>> {
        let session = &self.session;
        let action = session.action(Access::Requests, "list the pull requests of");
        let mut requests = match session.provider {
            GitProvider::GitLab => gitlab::open_requests(session, &action).await?,
            _ => github::open_requests(session, &action).await?,
        };

        // If a pull request opens between two page requests, another one appears on both pages.
        requests.sort_by_key(|request| request.number);
        requests.dedup_by_key(|request| request.number);
        Ok(requests)
    }

    /// A pull request in any state, or `None` if it does not exist or the token cannot see the repository.
    pub async fn request(&self, number: i64) -> Result<Option<Request>> {
        let session = &self.session;
        let action = session.action(Access::Requests, &format!("read pull request {number} of"));
        match session.provider {
            GitProvider::GitLab => gitlab::request(session, &action, number).await,
            GitProvider::Gitea => gitea::request(session, &action, number).await,
            _ => github::request(session, &action, number).await,
        }
    }

    /// One page of the pull requests into `branch` that are no longer open, and whether another page may follow. Pages
    /// start at 1, with the most recently updated pull request. GitLab lists only merged ones.
    ///
    /// For a fast-forward merge train, GitLab reports a merge commit that the branch may not contain.
    pub async fn closed_requests(&self, branch: &str, page: usize) -> Result<(Vec<Request>, bool)> {
        let session = &self.session;
        let action = session.action(Access::Requests, "list the closed pull requests of");
        let (mut requests, has_more) = match session.provider {
            GitProvider::GitLab => gitlab::merged_requests(session, &action, branch, page).await?,
            _ => github::closed_requests(session, &action, branch, page).await?,
        };
        requests.retain(|request| request.target_branch == branch);
        Ok((requests, has_more))
    }

    /// When a pull request was last reopened, or `None` if it never was.
    pub async fn reopened_at(&self, number: i64) -> Result<Option<Timestamp>> {
        let session = &self.session;
        let description = format!("list the events of pull request {number} of");
        let action = session.action(Access::Comments, &description);
        match session.provider {
            GitProvider::GitLab => gitlab::reopened_at(session, &action, number).await,
            GitProvider::Gitea => gitea::reopened_at(session, &action, number).await,
            _ => github::reopened_at(session, &action, number).await,
        }
    }

    /// The commit at which a branch points, or `None` if the branch does not exist.
    pub async fn branch_commit(&self, branch: &str) -> Result<Option<String>> {
        let action = self.session.action(Access::Contents, "read a branch of");
        history::latest_commit(&self.session, &action, &format!("refs/heads/{branch}"), None).await
    }

    /// The merge base of a pull request's head and its target branch. Unrelated histories are an error.
    pub async fn merge_base(&self, request: &Request) -> Result<String> {
        self.find_merge_base(request).await?.ok_or_else(|| {
            let reason = "The branches have no common commit.";
            self.merge_base_action(request)
                .error(HostErrorKind::Rejected, reason)
        })
    }

    /// Like [`merge_base`](Self::merge_base), but returns `None` if the host states that the histories are unrelated.
    pub async fn find_merge_base(&self, request: &Request) -> Result<Option<String>> {
        if request.merge_base.is_some() {
            return Ok(request.merge_base.clone());
        }

        let session = &self.session;
        let action = self.merge_base_action(request);
        match session.provider {
            GitProvider::GitLab => gitlab::merge_base(session, &action, request).await,
            GitProvider::Gitea => gitea::merge_base(session, &action, request).await.map(Some),
            _ => github::merge_base(session, &action, request).await,
        }
    }

    fn merge_base_action(&self, request: &Request) -> Action {
        let description = format!("find the merge base for pull request {} of", request.number);
        self.session.action(Access::Contents, &description)
    }

    /// Whether the commits after `merge`, up to `revision`, changed a file of a pull request and then restored its
    /// content, as a revert followed by the same change does. Both arguments are commit IDs.
    ///
    /// This checks up to 25 files, with two to four requests each. It checks no file if at most one commit follows the
    /// merge. For a pull request with more files, it first checks up to 25 directories, and skips each directory that
    /// no later commit changed.
    pub async fn restoration(&self, number: i64, merge: &str, revision: &str) -> Result<Restoration> {
        let description = format!("read the history after pull request {number} of");
        let action = self.session.action(Access::Contents, &description);
        let (Some(merge), Some(revision)) = (commit_id(merge), commit_id(revision)) else {
            return Err(action.error(
                HostErrorKind::Invalid,
                "A commit ID must have 40 hexadecimal digits.",
            ));
        };
        history::restoration(&self.session, &action, number, &merge, &revision).await
    }

    /// Whether `commit` is `revision` or one of its ancestors. It is false if the host does not know one of them.
    /// `commit` is a commit ID, and `revision` is a commit ID or a branch.
    pub async fn contains(&self, revision: &str, commit: &str) -> Result<bool> {
        let Some(commit) = commit_id(commit) else {
            return Ok(false);
        };
        // Gitea would take an empty revision for the default branch.
        if revision.is_empty() {
            return Ok(false);
        }

        let session = &self.session;
        let description = format!("find commit {commit} in the history of");
        let action = session.action(Access::Contents, &description);
        match session.provider {
            GitProvider::GitLab => gitlab::contains(session, &action, revision, &commit).await,
            GitProvider::Gitea => gitea::contains(session, &action, revision, &commit).await,
            _ => {
                let distance = github::distance(session, &action, revision, &commit).await?;
                Ok(distance.is_some())
            }
        }
    }

    /// Each user's latest approval or request for changes, unless it was dismissed. The host is always asked.
    pub async fn reviews(&self, number: i64) -> Result<Vec<HostReview>> {
        let session = &self.session;
        let description = format!("list the reviews on pull request {number} of");
        let action = session.action(Access::Requests, &description);
        match session.provider {
            GitProvider::GitLab => gitlab::reviews(session, &action, number).await,
            _ => github::reviews(session, &action, number).await,
        }
    }

    /// The oldest comment on a pull request that the token's user or the App wrote and that starts with `marker`.
    pub async fn find_comment(&self, number: i64, marker: &str) -> Result<Option<Comment>> {
        let own = self
            .own_user
            .get_or_try_init(|| comments::own_user(&self.session))
            .await?;
        comments::find(&self.session, number, own, marker).await
    }

    /// A comment on a pull request, or `None` if it was deleted.
    pub async fn comment(&self, number: i64, id: i64) -> Result<Option<Comment>> {
        comments::get(&self.session, number, id).await
    }

    /// Creates a comment. It may exist even after an error, so call [`find_comment`](Self::find_comment) before a retry.
    pub async fn create_comment(&self, number: i64, text: &str) -> Result<Comment> {
        comments::create(&self.session, number, text).await
    }

    /// Replaces the text of a comment. Returns `None` if it was deleted.
    pub async fn edit_comment(&self, number: i64, id: i64, text: &str) -> Result<Option<Comment>> {
        comments::edit(&self.session, number, id, text).await
    }

    /// Posts a commit status, and returns its time. The description is shortened to the host's limit. GitLab does not
    /// update the description of a status that remains pending.
    pub async fn set_status(&self, commit: &str, status: &CommitStatus) -> Result<Timestamp> {
        self.set_status_at(&StatusTarget::commit(commit), status).await
    }

    /// Where to post a status so that it gates the merge of a pull request whose head is `head`.
    ///
    /// On GitLab, that is the current pipeline, and finding it needs an API request. On the other hosts, it is the
    /// commit itself.
    pub async fn status_target(&self, number: i64, head: &str) -> Result<StatusTarget> {
        let session = &self.session;
        if session.provider != GitProvider::GitLab {
            return Ok(StatusTarget::commit(head));
        }

        let description = format!("find the pipeline of merge request {number} of");
        let action = session.action(Access::Requests, &description);
        gitlab::status_target(session, &action, number, head).await
    }

    /// Like [`set_status`](Self::set_status), for the result of [`status_target`](Self::status_target).
    pub async fn set_status_at(&self, target: &StatusTarget, status: &CommitStatus) -> Result<Timestamp> {
        let session = &self.session;
        let (action, commit) = self.status_action("set", &target.commit)?;
        match session.provider {
            GitProvider::GitLab => gitlab::set_status(session, &action, target, status).await,
            _ => github::set_status(session, &action, &commit, status).await,
        }
    }

    /// The latest state that anyone posted for `context`, the name of a commit status. It is `None` if there is no such
    /// status, or if `StatusState` cannot represent its state, such as `skipped`.
    pub async fn status(&self, commit: &str, context: &str) -> Result<Option<StatusState>> {
        let mut states = self.statuses(&StatusTarget::commit(commit), context).await?;
        Ok(states.remove(context))
    }

    /// The latest state of each context that starts with `prefix`. A context is omitted if `StatusState` cannot
    /// represent its state, such as `skipped`.
    pub async fn statuses(
        &self,
        target: &StatusTarget,
        prefix: &str,
    ) -> Result<BTreeMap<String, StatusState>> {
        let session = &self.session;
        let (action, commit) = self.status_action("read", &target.commit)?;
        let states = match session.provider {
            GitProvider::GitLab => gitlab::statuses(session, &action, target, prefix).await?,
            _ => github::statuses(session, &action, &commit, prefix).await?,
        };

        let known = states
            .into_iter()
            .filter_map(|(context, state)| Some((context, state?)));
        Ok(known.collect())
    }

    /// The pull request number and the commit of each entry in GitHub's merge queues. Other hosts have none.
    pub async fn queued_commits(&self) -> Result<Vec<(i64, String)>> {
        if self.session.provider != GitProvider::GitHub {
            return Ok(Vec::new());
        }
        let action = self.session.action(Access::Contents, "read the merge queues of");
        github::queued_commits(&self.session, &action).await
    }

    /// The action on a commit's status, and the validated commit ID, which becomes part of a path.
    fn status_action(&self, verb: &str, commit: &str) -> Result<(Action, String)> {
        let action = |subject: &str| {
            self.session
                .action(Access::Statuses, &format!("{verb} the status of {subject} in"))
        };
        let Some(commit) = commit_id(commit) else {
            let reason = "Its ID must have 40 hexadecimal digits.";
            return Err(action("a commit").error(HostErrorKind::Invalid, reason));
        };
        Ok((action(&format!("commit {commit}")), commit))
    }
}

#[cfg(test)]
mod tests {
    use ashlar_sources::EgressPolicy;

    use super::*;

    /// The futures are never polled, so nothing is sent.
    #[test]
    fn operations_can_move_between_threads() {
        fn assert_send(_: impl Send) {}
        let client = ApiClient::new(EgressPolicy::restricted(Vec::new())).unwrap();
        let secret = BTreeMap::from([("token".to_owned(), b"t".to_vec())]);
        let host = Host::new(client, GitProvider::Gitea, "https://h.test/o/r", None, &secret).unwrap();
        assert_send(host.default_branch());
        assert_send(host.open_requests());
        assert_send(host.request(1));
        assert_send(host.merge_base(&Request::default()));
        assert_send(host.contains("", ""));
        assert_send(host.reviews(1));
        assert_send(host.find_comment(1, ""));
        assert_send(host.comment(1, 1));
        assert_send(host.create_comment(1, ""));
        assert_send(host.edit_comment(1, 1, ""));
        assert_send(host.set_status("", &CommitStatus::new("", StatusState::Pending, "")));
        assert_send(host.status("", ""));
        assert_send(host.status_target(1, ""));
        assert_send(host.closed_requests("", 1));
        assert_send(host.reopened_at(1));
        assert_send(host.branch_commit(""));
        assert_send(host.restoration(1, "", ""));
        assert_send(host.queued_commits());
        assert_send(host);
    }
}
