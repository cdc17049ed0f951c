//! Pull requests, comments and commit statuses, independent of the host.

use ashlar_api::{HostUser, PullRequestState};
use jiff::Timestamp;

/// A pull request or merge request, as the host reports it. To build one, set the fields of the default value.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Request {
    /// The number within the repository.
    pub number: i64,
    /// Whether it is open, merged or closed.
    pub state: PullRequestState,
    /// The title, which is untrusted text.
    pub title: String,
    /// The address of its page.
    pub url: String,
    /// The user who opened it. The ID is not positive if the host no longer knows the user.
    pub author: HostUser,
    /// The branch into which it is to be merged.
    pub target_branch: String,
    /// Its latest commit.
    pub head_commit: String,
    /// The merge base of the head and the target branch. Only Gitea reports it, and updates it shortly after a push.
    pub merge_base: Option<String>,
    /// If it was merged, the resulting commit on the target branch.
    pub merge_commit: Option<String>,
    /// Whether it is a draft.
    pub draft: bool,
    /// Whether its author may lack push access: the head is in another or an unknown repository, or was pushed with
    /// Gitea's AGit flow.
    pub fork: bool,
    /// The time of its last change, which includes comments.
    pub updated_at: Option<Timestamp>,
    /// The time of the merge.
    pub merged_at: Option<Timestamp>,
    /// The repository's current default branch. GitLab does not report it.
    pub default_branch: Option<String>,
}

/// Where the statuses of a pull request belong: a commit, and on GitLab one of its pipelines.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct StatusTarget {
    /// The commit that gets the statuses. For GitLab's merged results pipelines, it is not the pull request's head.
    pub commit: String,
    /// The ID of the pipeline, if one exists.
    pub pipeline: Option<i64>,
    /// The pipeline's branch or other reference.
    pub(crate) reference: Option<String>,
}

impl StatusTarget {
    /// A commit, in whichever pipeline the host selects.
    pub fn commit(commit: impl Into<String>) -> Self {
        Self {
            commit: commit.into(),
            pipeline: None,
            reference: None,
        }
    }
}

/// The result of [`Host::restoration`](crate::Host::restoration).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Restoration {
    /// Later commits changed a file of the pull request, and then restored its content.
    Yes,
    /// They did not.
    No,
    /// The pull request changes too many files to check, or the revision does not contain the merge.
    Unknown,
}

/// A comment on a pull request.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Comment {
    /// The ID on the host.
    pub id: i64,
    /// The text as the host stored it, possibly without surrounding whitespace.
    pub text: String,
    /// The time of the last change, by the host's clock.
    pub updated_at: Timestamp,
}

impl Comment {
    /// Creates a comment. The time is truncated to seconds.
    pub fn new(id: i64, text: impl Into<String>, updated_at: Timestamp) -> Self {
        Self {
            id,
            text: text.into(),
            updated_at: whole_seconds(updated_at),
        }
    }
}

/// A status to post on a commit.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct CommitStatus {
    /// The name that branch protection refers to.
    pub context: String,
    /// The result.
    pub state: StatusState,
    /// A summary in one line.
    pub description: String,
    /// The page with the details.
    pub target_url: Option<String>,
}

impl CommitStatus {
    /// Creates a status.
    pub fn new(context: impl Into<String>, state: StatusState, description: impl Into<String>) -> Self {
        Self {
            context: context.into(),
            state,
            description: description.into(),
            target_url: None,
        }
    }

    /// The description in at most `limit` characters, without the four-byte characters that GitHub rejects.
    pub(crate) fn short_description(&self, limit: usize) -> String {
        let characters = self
            .description
            .chars()
            .map(|c| if c.len_utf8() == 4 { '?' } else { c });
        if self.description.chars().count() <= limit {
            characters.collect()
        } else {
            characters.take(limit - 1).chain(['…']).collect()
        }
    }
}

/// The result in a commit status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum StatusState {
    /// The check has not finished.
    Pending,
    /// The check passed.
    Success,
    /// The check failed.
    Failure,
}

impl StatusState {
    /// Reads any host's name for a state. Returns `None` for other states, such as `skipped`, which do
    /// not necessarily block a merge.
    pub(crate) fn parse(name: &str) -> Option<Self> {
        match name {
            "pending" | "running" => Some(Self::Pending),
            "success" => Some(Self::Success),
            "failure" | "failed" | "error" => Some(Self::Failure),
            _ => None,
        }
    }
}

/// Truncates a time to seconds. Kubernetes stores times in seconds, and a stored time must compare equal to its original.
pub(crate) fn whole_seconds(time: Timestamp) -> Timestamp {
    Timestamp::from_second(time.as_second()).unwrap_or(time)
}

/// Returns a SHA-1 commit ID in lower case, or `None` for any other text.
pub(crate) fn commit_id(text: &str) -> Option<String> {
    let is_valid = text.len() == 40 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    is_valid.then(|| text.to_ascii_lowercase())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn descriptions_are_shortened_by_characters() {
        for (description, expected) in [("äöüß", "äöüß"), ("äöüßé", "äöü…"), ("a\u{1F41B}", "a?")]
        {
            let status = CommitStatus::new("ashlar", StatusState::Pending, description);
            assert_eq!(status.short_description(4), expected);
        }
    }

    #[test]
    fn a_commit_id_has_forty_hexadecimal_digits() {
        assert_eq!(commit_id(&"A".repeat(40)), Some("a".repeat(40)));
        for text in [String::new(), "a".repeat(39), "a".repeat(64), "g".repeat(40)] {
            assert_eq!(commit_id(&text), None);
        }
    }
}
