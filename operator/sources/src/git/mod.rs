//! Downloads the files of one git commit, without history.
//!
//! The operator speaks the protocol itself, because its image has neither `git` nor `ssh`. The CLI runs the user's
//! `git` command, so that their SSH agent, SSH configuration and credential helpers apply.
//!
//! | Module | Contents |
//! |---|---|
//! | `client` | The steps of a download. It uses either `remote` or `command` |
//! | `refs` | Resolves a branch, tag or version range to a commit |
//! | `remote` | The git protocol, with `gix` |
//! | `http`, `ssh` | The transports of `remote` |
//! | `monitor` | Enforces the size and time limits on those transports |
//! | `github_token` | Obtains a token for a GitHub App |
//! | `command` | Runs the `git` command |
//! | `checkout` | Write a commit's files from the downloaded packs |

mod checkout;
pub(crate) mod client;
mod command;
mod github_token;
mod http;
mod monitor;
pub(crate) mod refs;
mod remote;
mod ssh;

use self::refs::Reference;
use ashlar_net::address::{Address, redacted};

use crate::error::Result;

/// A git repository and the revision to download.
#[derive(Clone, PartialEq, Eq)]
pub struct GitSource {
    /// The repository URL: `https://…`, `http://…`, `ssh://…` or `USER@HOST:PATH`. The CLI also accepts `file://…`.
    pub url: String,
    /// The revision to download.
    pub reference: Reference,
    /// Whether to download submodules recursively.
    pub submodules: bool,
}

impl GitSource {
    /// Creates a source without submodules.
    pub fn new(url: impl Into<String>, reference: Reference) -> Self {
        Self {
            url: url.into(),
            reference,
            submodules: false,
        }
    }

    pub(crate) fn address(&self) -> Result<Address> {
        parse_git_url(&self.url)
    }
}

/// Redacts the URL, which may contain credentials.
impl std::fmt::Debug for GitSource {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("GitSource")
            .field("url", &redacted(&self.url))
            .field("reference", &self.reference)
            .field("submodules", &self.submodules)
            .finish()
    }
}

/// Parses a repository URL, including the `scp`-like syntax for SSH.
fn parse_git_url(url: &str) -> Result<Address> {
    let url = url.strip_prefix("git::").unwrap_or(url);
    if !url.contains("://")
        && let Some((host, path)) = url.split_once(':')
        && !host.contains('/')
        && !path.is_empty()
    {
        return Address::parse(&format!("ssh://{host}/{}", path.trim_start_matches('/')));
    }
    Address::parse(url)
}
