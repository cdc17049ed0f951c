//! Clients for the pull request APIs of GitHub, GitLab and Gitea, and readers for their webhooks and Bitbucket's.
//!
//! A [`Host`] is the connection to one repository. It reads pull requests and reviews, and writes comments and commit
//! statuses. This crate does not access Kubernetes.
//!
//! | Module | Responsibility |
//! |---|---|
//! | `host` | [`Host`], which selects the API for each operation |
//! | `history` | Whether a file was changed and then restored |
//! | [`webhook`] | Verifies and parses webhook deliveries |
//! | `github`, `gitlab` | The endpoints and formats of each API. Gitea shares GitHub's |
//! | `comments` | Comments, whose format is nearly the same on all hosts |
//! | `session` | Sends requests: authentication, ETags, paging and rate limits |
//! | `action` | The operation that a request belongs to, and its error messages |
//! | `location`, `secret` | The repository's URLs and credentials |
//! | `model`, `error` | The types that callers use |
//!
//! A module imports only modules below it in this table.
//!
//! # Invariants
//!
//! - Every URL is built from the configured API base. No redirect or link is followed, so the token stays on its host.
//! - No request is repeated after a failure whose outcome is unknown.
//! - A listing is complete, or it is an error, unless its method says that it reads one page.
//! - A webhook is only a hint to fetch or poll.
//! - Errors never contain a token, and text from the host is escaped and truncated.

mod action;
mod comments;
mod error;
mod github;
mod gitlab;
mod history;
mod host;
mod location;
mod model;
mod secret;
mod session;
pub mod webhook;

pub use error::{HostError, HostErrorKind};
pub use host::Host;
pub use location::{is_same_site, same_repository};
pub use model::{Comment, CommitStatus, Request, Restoration, StatusState, StatusTarget};
