//! The operation that a request belongs to. It provides the subject and the advice of every error message.
//!
//! `Host` creates an [`Action`] for each operation and passes it to every request. It is unrelated to the actions of a
//! plan.

use std::time::Duration;

use ashlar_api::GitProvider;
use ashlar_sources::FetchError;

use crate::{
    error::{HostError, HostErrorKind, Result},
    model::commit_id,
};

/// The access that an operation needs. An error names the matching permission of the host.
#[derive(Clone, Copy)]
pub(crate) enum Access {
    Contents,
    Requests,
    Comments,
    Statuses,
    OwnUser,
    App,
}

impl Access {
    /// Completes the sentence "Check that …".
    fn requirement(self, provider: GitProvider) -> &'static str {
        use GitProvider::{Bitbucket, GitHub, GitLab, Gitea};
        match (provider, self) {
            (_, Self::App) => {
                "the App's ID and key are correct, and that it is installed on the repository with read access to \
                 Contents and write access to Pull requests and Commit statuses"
            }
            (GitHub, Self::Contents) => "the token has read access to the repository's Contents",
            (GitHub, Self::Requests) => "the token has read access to the repository's Pull requests",
            (GitHub, Self::Comments) => "the token has write access to the repository's Pull requests",
            (GitHub, Self::Statuses) => "the token has write access to the repository's Commit statuses",
            (GitHub, Self::OwnUser) => "the token belongs to a user, or use the githubApp keys for an App",
            (GitLab, Self::Statuses) => {
                "the token has the scope api and the Developer role, and may merge into the commit's branch if it is \
                 protected"
            }
            (GitLab, _) => "the token has the scope api and the Developer role in the project",
            (Gitea, Self::Contents | Self::Requests) => {
                "the token has the scope read:repository, and its user can read the repository"
            }
            (Gitea, Self::Comments) => {
                "the token has the scope write:issue, and its user can read the repository"
            }
            (Gitea, Self::Statuses) => {
                "the token has the scope write:repository, and its user can write to the repository"
            }
            (Gitea, Self::OwnUser) => "the token has the scope read:user",
            (Bitbucket, _) => "spec.provider is correct",
        }
    }
}

/// One operation on a repository.
pub(crate) struct Action {
    /// Completes the sentence "Failed to …".
    description: String,
    /// Completes the sentence "Check that …".
    requirement: &'static str,
}

impl Action {
    pub(crate) fn new(provider: GitProvider, access: Access, description: String) -> Self {
        Self {
            description,
            requirement: access.requirement(provider),
        }
    }

    /// The error for this operation. `reason` follows the sentence "Failed to …", and consists of whole sentences.
    pub(crate) fn error(&self, kind: HostErrorKind, reason: &str) -> HostError {
        HostError::new(kind, format!("Failed to {}. {reason}", self.description))
    }

    /// The error for a request that received no response.
    pub(crate) fn not_sent(&self, error: &FetchError) -> HostError {
        let kind = if error.is_transient() {
            HostErrorKind::Unavailable
        } else {
            HostErrorKind::Invalid
        };
        self.error(kind, &error.text)
    }

    /// The error during a rate limit. Its message omits the delay, so that a condition does not change with every
    /// attempt.
    pub(crate) fn paused(&self, delay: Duration) -> HostError {
        let reason =
            "The host has reached a rate limit or is overloaded. Requests resume when it allows them.";
        HostError {
            retry_after: Some(delay),
            ..self.error(HostErrorKind::Unavailable, reason)
        }
    }

    pub(crate) fn malformed(&self) -> HostError {
        self.error(
            HostErrorKind::Unavailable,
            "The response does not have the expected format. Check spec.provider and spec.apiURL.",
        )
    }

    /// The error for an unsuccessful status. `explanation` is the host's own message, which must not contain a token.
    pub(crate) fn failed_with(&self, status: u16, explanation: Option<&str>) -> HostError {
        use HostErrorKind::{Invalid, Rejected, Unavailable};
        let requirement = self.requirement;
        let (kind, advice) = match status {
            301..=303 | 307 | 308 => (
                Invalid,
                " This is a redirect, so the repository may have been renamed or moved. Update spec.url by creating \
                 the Repository again with the current URL."
                    .to_owned(),
            ),
            401 => (Rejected, " Check that the credentials in the Secret are correct and have not expired.".to_owned()),
            403 => (Rejected, format!(" Check that {requirement}.")),
            // Hosts hide private repositories from tokens without access.
            404 => (Rejected, format!(" Check spec.url and spec.apiURL, and that {requirement}.")),
            // GitLab returns 409 while another update of a commit status is in progress.
            408 | 409 => (Unavailable, String::new()),
            400..=499 => (Rejected, String::new()),
            _ => (Unavailable, String::new()),
        };

        let explanation =
            explanation.map_or_else(String::new, |text| format!(" with the message {}", quoted(text)));
        self.error(
            kind,
            &format!("The host returned status {status}{explanation}.{advice}"),
        )
    }

    /// Adds the needed access to an error whose status does not usually indicate missing access.
    pub(crate) fn with_requirement(&self, mut error: HostError) -> HostError {
        error.message = format!("{} Check that {}.", error.message, self.requirement);
        error
    }

    /// Validates a commit ID that the host returned.
    pub(crate) fn commit(&self, text: &str) -> Result<String> {
        commit_id(text).ok_or_else(|| {
            let reason = format!(
                "The host returned {}, which is not a commit ID. Only repositories with SHA-1 IDs are supported.",
                quoted(text)
            );
            self.error(HostErrorKind::Unavailable, &reason)
        })
    }

    /// Validates the head of a pull request. Hosts report none while they prepare a new one, or if its branch is
    /// missing.
    pub(crate) fn head_commit(&self, text: Option<&str>) -> Result<String> {
        match text {
            None | Some("") => Err(self.error(
                HostErrorKind::Unavailable,
                "The host reports no head commit. Check that the pull request's branch exists.",
            )),
            Some(text) => self.commit(text),
        }
    }
}

/// Quotes, escapes and truncates untrusted text for a message.
fn quoted(text: &str) -> String {
    let short: String = text.chars().take(200).collect();
    format!("{short:?}")
}

#[cfg(test)]
impl Action {
    pub(crate) fn example() -> Self {
        Self::new(GitProvider::Gitea, Access::Comments, "comment".to_owned())
    }
}
