//! Sends the requests for one repository, and holds the state that they share.
//!
//! | Module | Purpose |
//! |---|---|
//! | `app_token` | Obtains and caches a GitHub App's installation token |
//! | `paging` | Reads the pages of a listing |
//! | `rate_limit` | Determines from a response how long to pause |
//! | `reply` | Turns a response into a value or an error |

mod app_token;
mod paging;
mod rate_limit;
mod reply;

use std::{sync::Arc, time::Duration};

use ashlar_api::GitProvider;
use ashlar_clock::Instant;
use ashlar_sources::{ApiClient, ApiRequest, ApiResponse, GitHubApp};
use http::Method;
use jiff::Timestamp;
use parking_lot::Mutex;
use quick_cache::{Weighter, unsync::Cache};
use serde_json::Value;
use tokio::sync::Mutex as AsyncMutex;

use self::app_token::AppToken;
pub(crate) use self::reply::Reply;
use crate::{
    action::{Access, Action},
    error::Result,
    location::Location,
    secret::{HostSecret, Identity},
};

/// The size limit of the cached responses. A page of 100 pull requests from GitHub has about 2 MiB.
const CACHE_BYTES: u64 = 8 << 20;
/// GitHub asks for this interval between writes, to stay below its secondary rate limits.
const WRITE_INTERVAL: Duration = Duration::from_secs(1);
/// The version of GitHub's API. It is pinned, because later versions omit `merge_commit_sha` from pull requests.
const GITHUB_API_VERSION: &str = "2022-11-28";

/// The connection to one repository's API.
pub(crate) struct Session {
    pub(crate) provider: GitProvider,
    pub(crate) location: Location,
    pub(crate) secret: HostSecret,
    client: ApiClient,
    /// Responses with an ETag, by URL.
    responses: Mutex<Cache<String, Arc<ApiResponse>, BySize>>,
    /// The end of the pause that a rate limit has requested.
    paused_until: Mutex<Option<Instant>>,
    /// The App's installation token. It is locked while a new one is requested, so that concurrent
    /// requests share that token.
    app_token: AsyncMutex<Option<AppToken>>,
    /// The earliest time for the next write to GitHub. It is locked during a write.
    next_write: AsyncMutex<Instant>,
}

#[derive(Clone)]
struct BySize;

impl Weighter<String, Arc<ApiResponse>> for BySize {
    fn weight(&self, _: &String, response: &Arc<ApiResponse>) -> u64 {
        const HEADER_BYTES: u64 = 4096;
        response.body.len() as u64 + HEADER_BYTES
    }
}

impl Session {
    pub(crate) fn new(
        client: ApiClient,
        provider: GitProvider,
        location: Location,
        secret: HostSecret,
    ) -> Self {
        Self {
            provider,
            location,
            secret,
            client,
            responses: Mutex::new(Cache::with_weighter(CACHE_BYTES, BySize)),
            paused_until: Mutex::new(None),
            app_token: AsyncMutex::new(None),
            next_write: AsyncMutex::new(Instant::now()),
        }
    }

    /// Names an operation on this repository for error messages. `description` completes the sentence
    /// "Failed to … REPOSITORY".
    pub(crate) fn action(&self, access: Access, description: &str) -> Action {
        Action::new(
            self.provider,
            access,
            format!("{description} {}", self.location.url),
        )
    }

    /// Reads `path` below the repository. A cached response is used only if the host confirms that it is current.
    pub(crate) async fn get<'a>(&self, action: &'a Action, path: &str) -> Result<Reply<'a>> {
        self.get_url(action, &self.url(path)).await
    }

    /// Reads the user that the access token belongs to.
    pub(crate) async fn get_own_user<'a>(&self, action: &'a Action) -> Result<Reply<'a>> {
        self.get_url(action, &format!("{}/user", self.location.api)).await
    }

    /// Reads the App's own description.
    pub(crate) async fn get_app<'a>(&self, action: &'a Action, app: &GitHubApp) -> Result<Reply<'a>> {
        let request = ApiRequest::new(Method::GET, &format!("{}/app", self.location.api));
        self.send_as_app(action, app, request).await
    }

    /// Sends `body` to `path` below the repository, exactly once.
    pub(crate) async fn write<'a>(
        &self,
        action: &'a Action,
        method: Method,
        path: &str,
        body: &Value,
    ) -> Result<Reply<'a>> {
        let request = ApiRequest::new(method, &self.url(path)).json(body.to_string().into_bytes());
        if self.provider != GitProvider::GitHub {
            return self.send(action, request).await;
        }

        // Writes to GitHub are sent one at a time. The pause is checked again after acquiring the lock, because a rate
        // limit can begin during the wait for it.
        self.check_pause(action)?;
        let mut next_write = self.next_write.lock().await;
        self.check_pause(action)?;
        ashlar_clock::sleep_until(*next_write).await;

        // The interval counts from the end of the write. `next_write` is also set before the write, because a cancelled
        // write never reaches the second assignment.
        *next_write = Instant::now() + WRITE_INTERVAL;
        let reply = self.send(action, request).await;
        *next_write = Instant::now() + WRITE_INTERVAL;
        reply
    }

    fn url(&self, path: &str) -> String {
        format!("{}{path}", self.location.repository)
    }

    async fn get_url<'a>(&self, action: &'a Action, url: &str) -> Result<Reply<'a>> {
        let cached: Option<Arc<ApiResponse>> = self.responses.lock().get(url).cloned();
        let mut request = ApiRequest::new(Method::GET, url);
        if let Some(etag) = cached.as_ref().and_then(|response| response.header("etag")) {
            request = request.header("if-none-match", etag);
        }

        let mut reply = self.send(action, request).await?;
        match (reply.status(), cached) {
            (304, Some(cached)) => reply.response = cached,
            (200, _) if reply.response.header("etag").is_some() => {
                self.responses
                    .lock()
                    .insert(url.to_owned(), reply.response.clone());
            }
            _ => self.forget(url),
        }
        Ok(reply)
    }

    fn forget(&self, url: &str) {
        self.responses.lock().remove(url);
    }

    /// Sends a request with the access token, or with the App's installation token.
    async fn send<'a>(&self, action: &'a Action, request: ApiRequest) -> Result<Reply<'a>> {
        self.check_pause(action)?;
        let token = match &self.secret.identity {
            Identity::Token(token) => token.clone(),
            Identity::App(app) => self.installation_token(app).await?,
        };
        let reply = self.send_with_token(action, request, token).await?;
        if reply.status() == 401 {
            // An installation token can be revoked before it expires.
            *self.app_token.lock().await = None;
        }
        Ok(reply)
    }

    /// Sends a request that authenticates as the App itself.
    async fn send_as_app<'a>(
        &self,
        action: &'a Action,
        app: &GitHubApp,
        request: ApiRequest,
    ) -> Result<Reply<'a>> {
        let jwt = app
            .jwt(Timestamp::now().as_second())
            .map_err(|error| action.not_sent(&error))?;
        self.send_with_token(action, request, jwt).await
    }

    /// Every request passes through here. A rejection because of a rate limit is returned as an error. Any other
    /// response is returned as a reply, even if its status is a failure.
    async fn send_with_token<'a>(
        &self,
        action: &'a Action,
        request: ApiRequest,
        token: String,
    ) -> Result<Reply<'a>> {
        self.check_pause(action)?;
        let request = if self.provider == GitProvider::GitHub {
            request
                .header("accept", "application/vnd.github+json")
                .header("x-github-api-version", GITHUB_API_VERSION)
        } else {
            request.header("accept", "application/json")
        };
        let request = request
            .header("authorization", &format!("Bearer {token}"))
            .authorities(self.secret.authorities.clone());

        let response = self
            .client
            .send(request)
            .await
            .map_err(|error| action.not_sent(&error))?;
        let reply = Reply::new(action, response, token);

        if let Some(delay) = rate_limit::pause(&reply.response, reply.host_time()) {
            let mut paused_until = self.paused_until.lock();
            *paused_until = (*paused_until).max(Some(Instant::now() + delay));
            if rate_limit::can_be_limit(reply.status()) {
                return Err(action.paused(delay));
            }
        }
        Ok(reply)
    }

    /// Fails while the host's rate limit lasts.
    fn check_pause(&self, action: &Action) -> Result<()> {
        let paused_until = *self.paused_until.lock();
        let now = Instant::now();
        match paused_until {
            Some(until) if until > now => Err(action.paused(until - now)),
            _ => Ok(()),
        }
    }
}
