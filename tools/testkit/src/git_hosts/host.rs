//! The actions of a Git host's users, and the types that they share.

use anyhow::{Result, bail};

/// The account that owns and administers the repository.
pub const OWNER: &str = "example";
/// The name of the repository.
pub const REPOSITORY: &str = "infrastructure";
/// The repository's default branch.
pub const DEFAULT_BRANCH: &str = "main";
/// The account whose token the operator uses. It has write access.
pub const BOT: &str = "ashlar-bot";
/// The account that owns the fork. It has only read access to the repository.
pub const OUTSIDER: &str = "outsider";
/// All accounts. `alice`, `bob` and `carol` have write access.
pub const USERS: [&str; 6] = [OWNER, BOT, "alice", "bob", "carol", OUTSIDER];
/// The account that pushes, closes and merges.
pub(super) const DEVELOPER: &str = "alice";

/// A Git host, as its users see it. A `user` is a name from [`USERS`], and a `number` identifies a pull request.
pub trait GitHost: Send + Sync {
    /// The type of the host.
    fn provider(&self) -> Provider;

    /// The scheme, address and port, without a trailing slash.
    fn origin(&self) -> String;

    /// The URL of the repository, for a Repository and for Git. Git needs a token as the password.
    fn url(&self) -> String {
        format!("{}/{OWNER}/{REPOSITORY}", self.origin())
    }

    /// The base URL of the REST API.
    fn api_url(&self) -> String {
        format!("{}{}", self.origin(), self.provider().api_path())
    }

    /// Looks up an account.
    fn user(&self, name: &str) -> Result<User>;

    /// The token of [`BOT`].
    fn token(&self) -> String;

    /// Pushes one commit and returns its ID.
    fn push(&self, push: &Push<'_>) -> Result<String>;

    /// Adds a commit to `branch`, which is created from `base` if necessary, and returns its ID.
    fn commit(&self, branch: &str, base: &str, files: &[(&str, Option<&str>)]) -> Result<String> {
        self.push(&Push {
            base,
            ..Push::new(branch, files)
        })
    }

    /// The commit at which a branch of the repository points.
    fn head(&self, branch: &str) -> Result<String>;

    /// Opens a pull request and returns its number.
    fn open_pull_request(&self, request: &NewPullRequest<'_>) -> Result<u64>;

    /// Closes a pull request without merging it.
    fn close(&self, number: u64) -> Result<()>;

    /// Reopens a closed pull request.
    fn reopen(&self, number: u64) -> Result<()>;

    /// Returns false if the request is closed, is a draft, has conflicts or lacks a required status.
    fn merge(&self, number: u64, method: MergeMethod) -> Result<bool>;

    /// Requires a successful status with this context for merges into `branch`. Direct pushes remain possible.
    fn protect(&self, branch: &str, context: &str) -> Result<()>;

    /// Reviews the current head commit, and returns the review's ID. Authors cannot review their own requests.
    fn review(&self, number: u64, user: &str, verdict: Verdict) -> Result<u64>;

    /// Dismisses a review. On GitLab, this revokes the approval.
    fn dismiss_review(&self, number: u64, review: u64) -> Result<()>;

    /// The comments on a pull request, oldest first, without GitLab's system notes.
    fn comments(&self, number: u64) -> Result<Vec<Comment>>;

    /// Adds a comment and returns its ID.
    fn add_comment(&self, number: u64, user: &str, text: &str) -> Result<u64>;

    /// Replaces the text of anyone's comment, which keeps its author.
    fn edit_comment(&self, id: u64, user: &str, text: &str) -> Result<()>;

    /// Deletes anyone's comment.
    fn delete_comment(&self, id: u64, user: &str) -> Result<()>;

    /// Posts a commit status.
    fn post_status(&self, commit: &str, context: &str, user: &str, status: &Status) -> Result<()>;

    /// The latest status of a commit with this context.
    fn status(&self, commit: &str, context: &str) -> Result<Option<Status>>;

    /// Sends push and pull request events to an `http` URL with a loopback IP address, authenticated with `secret`.
    fn add_webhook(&self, url: &str, secret: &str) -> Result<()>;

    /// The API requests so far, oldest first. Gitea lists only those of [`BOT`].
    fn api_requests(&self) -> Result<Vec<ApiRequest>>;
}

/// The type of a Git host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Provider {
    /// GitHub, with the URLs of GitHub Enterprise Server.
    GitHub,
    /// GitLab.
    GitLab,
    /// Gitea.
    Gitea,
}

impl Provider {
    /// The value of a Repository's `spec.provider`.
    pub fn name(self) -> &'static str {
        match self {
            Self::GitHub => "GitHub",
            Self::GitLab => "GitLab",
            Self::Gitea => "Gitea",
        }
    }

    pub(super) fn api_path(self) -> &'static str {
        match self {
            Self::GitHub => "/api/v3",
            Self::GitLab => "/api/v4",
            Self::Gitea => "/api/v1",
        }
    }
}

/// An account.
#[derive(Clone, Debug)]
pub struct User {
    /// The host's numeric ID.
    pub id: u64,
    /// The login name.
    pub name: String,
    /// A token for the API and for Git.
    pub token: String,
}

/// A push of one commit.
#[derive(Clone, Copy, Debug)]
pub struct Push<'a> {
    /// The branch that receives the commit.
    pub branch: &'a str,
    /// The branch or commit of the repository at which a new branch starts.
    pub base: &'a str,
    /// Paths with their new content. `None` deletes a file, and other files are unchanged.
    pub files: &'a [(&'a str, Option<&'a str>)],
    /// Whether the branch is in the fork of [`OUTSIDER`].
    pub to_fork: bool,
    /// Whether an existing branch also starts again at `base`, as after a rebase.
    pub force: bool,
}

impl<'a> Push<'a> {
    /// An ordinary push to the repository. A new branch starts at the default branch.
    pub fn new(branch: &'a str, files: &'a [(&'a str, Option<&'a str>)]) -> Self {
        Self {
            branch,
            base: DEFAULT_BRANCH,
            files,
            to_fork: false,
            force: false,
        }
    }
}

/// A pull request to open.
#[derive(Clone, Copy, Debug)]
pub struct NewPullRequest<'a> {
    /// The source branch.
    pub branch: &'a str,
    /// The target branch.
    pub base: &'a str,
    /// The title. GitLab and Gitea get their prefix for drafts in front of it.
    pub title: &'a str,
    /// The user who opens it.
    pub author: &'a str,
    /// Whether it is a draft.
    pub draft: bool,
    /// Whether the source branch is in the fork of [`OUTSIDER`].
    pub from_fork: bool,
}

impl<'a> NewPullRequest<'a> {
    /// A request by `alice` for the default branch, with the name of the source branch as its title.
    pub fn new(branch: &'a str) -> Self {
        Self {
            branch,
            base: DEFAULT_BRANCH,
            title: branch,
            author: DEVELOPER,
            draft: false,
            from_fork: false,
        }
    }

    /// A request by [`OUTSIDER`], from a branch of the fork.
    pub fn fork(branch: &'a str) -> Self {
        Self {
            author: OUTSIDER,
            from_fork: true,
            ..Self::new(branch)
        }
    }
}

/// How a pull request is merged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MergeMethod {
    /// One new commit with all changes. GitLab adds a merge commit for it.
    Squash,
    /// A merge commit whose second parent is the head commit.
    MergeCommit,
}

/// The result of a review.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The reviewer approves.
    Approve,
    /// The reviewer requests changes.
    RequestChanges,
}

/// A comment on a pull request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comment {
    /// The host's ID.
    pub id: u64,
    /// The login name of the user who created it.
    pub author: String,
    /// The Markdown text.
    pub text: String,
    /// The number of edits. Gitea does not report it.
    pub edits: Option<u32>,
}

/// A commit status.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Status {
    /// The state.
    pub state: StatusState,
    /// The description, which is empty if there is none.
    pub description: String,
    /// The link to the details.
    pub target_url: Option<String>,
}

/// The state of a commit status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StatusState {
    /// `pending`, or GitLab's `running`.
    Pending,
    /// `success`.
    Success,
    /// `failure`, or GitLab's `failed`.
    Failure,
    /// `error`, or GitLab's `canceled`.
    Error,
}

impl StatusState {
    pub(super) fn parse(name: &str) -> Result<Self> {
        Ok(match name {
            "pending" | "running" => Self::Pending,
            "success" => Self::Success,
            "failure" | "failed" => Self::Failure,
            "error" | "canceled" => Self::Error,
            _ => bail!("unexpected commit status {name:?}"),
        })
    }

    pub(super) fn name(self, provider: Provider) -> &'static str {
        match (self, provider) {
            (Self::Pending, _) => "pending",
            (Self::Success, _) => "success",
            (Self::Failure, Provider::GitLab) => "failed",
            (Self::Failure, _) => "failure",
            (Self::Error, Provider::GitLab) => "canceled",
            (Self::Error, _) => "error",
        }
    }
}

/// A request that a host's API received.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApiRequest {
    /// The HTTP method.
    pub method: String,
    /// The path and query, as they were sent.
    pub target: String,
    /// The status code, or `None` if an outage withheld the response.
    pub status: Option<u16>,
}
