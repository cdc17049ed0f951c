//! Stand-ins for GitHub and GitLab, which serve the REST API and Git at one origin.
//!
//! `actions` and `history` change the `state` as users would. `server` passes each request to `github`, `gitlab` or
//! `smart_http`.
//!
//! They imitate only the endpoints and fields that concern pull requests. GitHub's test merges are never computed.

mod actions;
mod description;
mod github;
mod gitlab;
mod history;
mod limits;
mod paging;
mod pipelines;
mod server;
mod smart_http;
mod state;
mod webhooks;

use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::{Context, Result};
use tempfile::TempDir;

pub use self::description::Description;
pub use self::github::{APP_BOT, APP_ID, INSTALLATION_ID};
pub use self::limits::{Limits, Quota};
pub use self::pipelines::PipelineKind;
use self::state::State;
use super::git::BareRepository;
use super::host::Provider;
use crate::clock;

/// Serves until it is dropped.
///
/// An action of [`GitHost`](super::GitHost) also works during an outage, and sends no API request. It returns when its
/// webhooks have been answered or have failed. They are not retried.
pub struct StandIn {
    address: SocketAddr,
    state: Arc<Mutex<State>>,
    _directory: TempDir,
}

/// A failure of the API.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outage {
    /// Every request fails with status 503.
    Unavailable,
    /// Requests have no effect and get no response. Their connections close when the outage ends.
    Hanging,
    /// The next comment or status is written, but its connection closes without a response. The outage then ends.
    LostResponse,
}

impl StandIn {
    /// Starts a stand-in for GitHub.
    pub fn github() -> Result<Self> {
        Self::start(Provider::GitHub)
    }

    /// Starts a stand-in for GitLab.
    pub fn gitlab() -> Result<Self> {
        Self::start(Provider::GitLab)
    }

    /// Starts a stand-in for GitHub on the caller's listener, for a test that needs a fixed address.
    pub fn github_on(listener: TcpListener) -> Result<Self> {
        Self::start_on(Provider::GitHub, listener)
    }

    fn start(provider: Provider) -> Result<Self> {
        let listener = TcpListener::bind(("127.0.0.1", 0)).context("cannot start the Git host")?;
        Self::start_on(provider, listener)
    }

    fn start_on(provider: Provider, listener: TcpListener) -> Result<Self> {
        let directory = tempfile::Builder::new().prefix("ashlar-git-host").tempdir()?;
        let git = BareRepository::create(directory.path().join("repository.git"))?;
        let address = listener.local_addr()?;
        let state = Arc::new(Mutex::new(State::new(
            provider,
            format!("http://{address}"),
            git,
        )?));
        server::spawn(listener, state.clone());
        Ok(Self {
            address,
            state,
            _directory: directory,
        })
    }

    /// The address on which the stand-in listens.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Checks every later API request against `description`. A request is answered even if it differs.
    pub fn validate_requests(&self, description: Description) {
        self.state().description = Some(description);
    }

    /// The requests that differed from the description, lacked a required header, or that the stand-in could not serve.
    pub fn violations(&self) -> Vec<String> {
        self.state().violations.clone()
    }

    /// Starts an outage of the API, or ends it with `None`.
    pub fn set_api_outage(&self, outage: Option<Outage>) {
        self.state().outage = outage;
    }

    /// The current outage. [`Outage::LostResponse`] ends by itself.
    pub fn api_outage(&self) -> Option<Outage> {
        self.state().outage
    }

    /// Answers the API requests whose path or query contains `text` with this status, or stops that with `None`.
    pub fn fail_requests(&self, failure: Option<(&str, u16)>) {
        self.state().failure = failure.map(|(text, status)| (text.to_owned(), status));
    }

    /// The number of Git requests so far.
    pub fn git_requests(&self) -> usize {
        self.state().git_requests
    }

    /// During an outage, Git requests fail with status 503.
    pub fn set_git_outage(&self, is_down: bool) {
        self.state().is_git_down = is_down;
    }

    /// Replaces the documented rate limits, and forgets the requests so far.
    pub fn set_limits(&self, limits: Limits) {
        self.state().limiter = limits::Limiter::new(limits);
    }

    /// Rejects API requests for this long, with `Retry-After` and status 403 on GitHub or 429 on GitLab. Zero ends it.
    pub fn force_rate_limit(&self, duration: Duration) {
        self.state().limiter.block_until(clock::now() + duration);
    }

    /// Invalidates the tokens that the GitHub App has received so far.
    pub fn revoke_installation_tokens(&self) {
        self.state().installation_tokens.clear();
    }

    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }
}

impl Drop for StandIn {
    fn drop(&mut self) {
        self.state().is_closed = true;
        // Wakes the thread that accepts connections.
        drop(TcpStream::connect(self.address));
    }
}

fn lock(state: &Mutex<State>) -> MutexGuard<'_, State> {
    state.lock().unwrap_or_else(PoisonError::into_inner)
}
