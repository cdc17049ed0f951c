//! Obtains and caches a GitHub App's installation token.

use std::time::Duration;

use ashlar_clock::Instant;
use ashlar_sources::{ApiRequest, ExchangeProgress, GitHubApp, TokenExchange};
use http::Method;
use jiff::Timestamp;

use super::Session;
use crate::{action::Access, error::Result};

const PERMISSIONS: [(&str, &str); 3] = [
    ("contents", "read"),
    ("pull_requests", "write"),
    ("statuses", "write"),
];
const LIFETIME_SECONDS: i64 = 3600;
/// A token is replaced this long before it expires.
const MARGIN_SECONDS: i64 = 300;

pub(super) struct AppToken {
    value: String,
    renew_at: Instant,
}

impl Session {
    /// Returns a token that is limited to this repository.
    pub(super) async fn installation_token(&self, app: &GitHubApp) -> Result<String> {
        let mut cached = self.app_token.lock().await;
        if let Some(token) = cached.as_ref().filter(|token| token.renew_at > Instant::now()) {
            return Ok(token.value.clone());
        }

        let action = self.action(Access::App, "authenticate as a GitHub App to");
        let mut exchange = TokenExchange::new(app, &PERMISSIONS, Some(&self.location.name));
        // If only the installation's owner is known, the exchange first needs requests to look up the installation.
        loop {
            let (path, body) = exchange.request();
            let url = format!("{}/{path}", self.location.api);
            let request = match body {
                Some(body) => ApiRequest::new(Method::POST, &url).json(body),
                None => ApiRequest::new(Method::GET, &url),
            };

            let reply = self.send_as_app(&action, app, request).await?;
            match exchange.receive(reply.status(), &reply.response.body) {
                ExchangeProgress::Continue => {}
                ExchangeProgress::Done { token, expires_at } => {
                    *cached = Some(AppToken {
                        value: token.clone(),
                        renew_at: Instant::now() + usable_for(expires_at, reply.host_time()),
                    });
                    return Ok(token);
                }
                // GitHub returns 422 if the installation lacks the repository or a permission.
                _ if reply.status() == 422 => return Err(action.with_requirement(reply.failure())),
                _ => return Err(reply.failure()),
            }
        }
    }
}

/// How long a token is used before it is replaced. Both arguments come from GitHub's response, so the result does not
/// depend on the local clock.
fn usable_for(expires_at: Option<Timestamp>, now: Timestamp) -> Duration {
    let seconds = expires_at.map_or(LIFETIME_SECONDS, |time| time.as_second() - now.as_second());
    let usable = (seconds - MARGIN_SECONDS).clamp(0, LIFETIME_SECONDS);
    Duration::from_secs(usable.unsigned_abs())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_renewed_before_it_expires() {
        for (expires_at, expected) in [(Some(3600), 3300), (Some(60), 0), (None, 3300)] {
            let expires_at = expires_at.map(|second| Timestamp::from_second(second).unwrap());
            assert_eq!(usable_for(expires_at, Timestamp::UNIX_EPOCH).as_secs(), expected);
        }
    }
}
