//! Decides from a response how long to send no requests.

use std::time::Duration;

use ashlar_sources::ApiResponse;
use jiff::Timestamp;

/// The pause after a rate limit that names no time. GitHub advises this for its secondary rate limits.
const DEFAULT_PAUSE: Duration = Duration::from_secs(60);
const MIN_PAUSE: Duration = Duration::from_secs(1);
/// The longest pause. No documented limit lasts longer, and an incorrect header must not stop a Repository permanently.
const MAX_PAUSE: Duration = Duration::from_secs(3600);

/// Whether hosts use this status to reject a request because of a limit.
pub(super) fn can_be_limit(status: u16) -> bool {
    matches!(status, 403 | 429 | 503)
}

/// The pause that a response asks for. Even a successful response asks for one if its request used up the quota. `now`
/// is the time on the Git host's clock.
pub(super) fn pause(response: &ApiResponse, now: Timestamp) -> Option<Duration> {
    let number = |name: &str| response.header(name)?.trim().parse::<i64>().ok();
    let until = |name: &str| {
        let seconds = number(name)?.saturating_sub(now.as_second());
        Some(Duration::from_secs(seconds.max(0).unsigned_abs()))
    };
    let status = response.status;

    let requested = if can_be_limit(status) {
        response.retry_after()
    } else {
        None
    };
    let mut delay = requested;
    let is_github_exhausted = number("x-ratelimit-remaining") == Some(0);
    if is_github_exhausted {
        delay = delay.max(until("x-ratelimit-reset"));
    }
    let is_gitlab_exhausted =
        number("ratelimit-remaining") == Some(0) || (status == 429 && requested.is_none());
    if is_gitlab_exhausted {
        delay = delay.max(until("ratelimit-reset"));
    }

    let is_limit = status == 429 || (status == 403 && mentions_rate_limit(&response.body));
    match delay {
        Some(delay) => Some(delay.clamp(MIN_PAUSE, MAX_PAUSE)),
        None if is_limit => Some(DEFAULT_PAUSE),
        None => None,
    }
}

/// Only the message distinguishes GitHub's secondary rate limit from a missing permission.
fn mentions_rate_limit(body: &[u8]) -> bool {
    String::from_utf8_lossy(body)
        .to_ascii_lowercase()
        .contains("rate limit")
}

#[cfg(test)]
mod tests {
    use http::{HeaderMap, HeaderValue};

    use super::*;

    fn check(status: u16, pairs: &[(&'static str, u32)], body: &str, expected: Option<u64>) {
        let mut headers = HeaderMap::new();
        for &(name, value) in pairs {
            headers.insert(name, HeaderValue::from(value));
        }
        let response = ApiResponse::new(status, headers, body.as_bytes().to_vec());
        let delay = pause(&response, Timestamp::from_second(1000).unwrap());
        assert_eq!(delay.map(|delay| delay.as_secs()), expected, "{status} {pairs:?}");
    }

    #[test]
    fn github_pauses_for_primary_and_secondary_limits() {
        let quota = |remaining: u32| [("x-ratelimit-remaining", remaining), ("x-ratelimit-reset", 1500)];
        check(200, &quota(1), "", None);
        check(200, &quota(0), "", Some(500));
        check(403, &quota(0), "", Some(500));
        check(403, &quota(1), "Resource not accessible", None);
        check(
            403,
            &quota(1),
            "You have exceeded a secondary rate limit",
            Some(60),
        );
        check(429, &quota(1), "", Some(60));
        check(403, &[("retry-after", 7)], "", Some(7));
    }

    #[test]
    fn gitlab_pauses_until_the_reset() {
        check(
            200,
            &[("ratelimit-remaining", 5), ("ratelimit-reset", 1030)],
            "",
            None,
        );
        check(429, &[("ratelimit-reset", 1030)], "", Some(30));
        check(429, &[("ratelimit-reset", 1030), ("retry-after", 5)], "", Some(5));
    }

    #[test]
    fn pauses_are_bounded() {
        check(429, &[("ratelimit-reset", 900)], "", Some(1));
        check(503, &[("retry-after", u32::MAX)], "", Some(3600));
        check(503, &[], "", None);
        check(200, &[("retry-after", 5)], "rate limit", None);
    }
}
