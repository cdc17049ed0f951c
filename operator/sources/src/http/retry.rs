//! Sends one request and repeats it after transient failures, within a retry count and a deadline.
//!
//! Refused connections, DNS errors and certificate errors are not retried: they usually indicate a misconfiguration.

use std::{
    error::Error,
    io,
    ops::Range,
    time::{Duration, Instant, SystemTime},
};

use http::{HeaderMap, HeaderValue, StatusCode, header};
use url::Url;

use super::{Request, turns::Turns};
use crate::{
    error::{FetchError, Result},
    limits::{Limits, timeout_error},
};

pub(super) const DEFAULT_RETRIES: u32 = 2;
const FIRST_DELAY: Duration = Duration::from_millis(500);
/// A response with a longer `Retry-After` is not retried.
const MAX_DELAY: Duration = Duration::from_secs(30);
/// The largest random part of the wait for a rate limit.
const MAX_JITTER: Duration = Duration::from_secs(4);
/// The seconds until HCP Terraform's rate limit is reset, with a fraction.
const RATE_LIMIT_RESET: &str = "x-ratelimit-reset";

/// A request whose destination has passed the address checks of the egress policy, with its remaining retries.
pub(super) struct Attempts {
    pub(super) client: reqwest::Client,
    pub(super) url: Url,
    pub(super) request: Request,
    /// The URL and proxy for messages, without secrets.
    pub(super) target: String,
    pub(super) limits: Limits,
    /// The numbers of the remaining retries, counted from 0.
    pub(super) retries: Range<u32>,
    /// If set, limits the memory of the large responses that are read concurrently.
    pub(super) turns: Option<Turns>,
}

impl Attempts {
    pub(super) async fn send(&mut self) -> Result<reqwest::Response> {
        let mut rejections = 0;
        loop {
            let mut request = reqwest::Request::new(self.request.method.clone(), self.url.clone());
            request.headers_mut().clone_from(&self.request.headers);
            *request.body_mut() = Some(self.request.body.clone().into());

            match self.before_deadline(self.client.execute(request)).await? {
                Ok(response) if self.request.waits_for_rate_limit && response.status() == 429 => {
                    let delay = rate_limit_delay(response.headers(), rejections, rand::random());
                    if !self.sleep(delay).await {
                        return Ok(response);
                    }
                    rejections += 1;
                }
                Ok(response) => {
                    let delay = retry_after(response.status(), response.headers());
                    let is_busy = matches!(response.status().as_u16(), 408 | 429 | 500 | 502..=599);
                    if !is_busy || !self.back_off(delay).await {
                        return Ok(response);
                    }
                }
                Err(error) => {
                    if !is_transient(&error) || !self.back_off(None).await {
                        return Err(self.explain(error));
                    }
                }
            }
        }
    }

    pub(super) async fn before_deadline<T>(&self, work: impl Future<Output = T>) -> Result<T> {
        tokio::time::timeout_at(self.request.deadline.into(), work)
            .await
            .map_err(|_| timeout_error(&self.limits))
    }

    /// Consumes a retry and waits. Returns false immediately if no retry or too little time remains.
    pub(super) async fn back_off(&mut self, requested: Option<Duration>) -> bool {
        let Some(retry) = self.retries.next() else {
            return false;
        };
        let exponential = (FIRST_DELAY * 2u32.saturating_pow(retry)).min(MAX_DELAY);
        let delay = requested.unwrap_or(exponential);
        delay <= MAX_DELAY && self.sleep(delay).await
    }

    /// Returns false immediately if the deadline would pass.
    async fn sleep(&self, delay: Duration) -> bool {
        if Instant::now() + delay >= self.request.deadline {
            return false;
        }

        tracing::debug!(url = self.target, ?delay, "retrying HTTP request");
        tokio::time::sleep(delay).await;
        true
    }

    /// Converts the error of a request to a message without secrets.
    pub(super) fn explain(&self, error: reqwest::Error) -> FetchError {
        // The query may contain a token.
        let error = error.without_url();
        if let Some(blocked) = find_cause::<FetchError>(&error) {
            return blocked.clone();
        }

        let cause = causes(&error).last().map(ToString::to_string).unwrap_or_default();
        let hint = match find_cause(&error) {
            Some(rustls::Error::InvalidCertificate(rustls::CertificateError::UnknownIssuer)) => {
                " To trust a private CA, set SSL_CERT_FILE, the chart value caBundle, or ca.crt in the \
                 credentials Secret."
            }
            // The type of this error is private to hyper-util.
            _ if cause.starts_with("tunnel error") => " Check the proxy's credentials, access rules and log.",
            _ => "",
        };
        FetchError::unreachable(format!("The request to {} failed: {cause}.{hint}", self.target))
    }
}

/// Whether the connection was dropped or timed out, or the request failed after it had connected.
fn is_transient(error: &reqwest::Error) -> bool {
    use io::ErrorKind::{BrokenPipe, ConnectionAborted, ConnectionReset, UnexpectedEof};
    let was_dropped = causes(error)
        .filter_map(|cause| cause.downcast_ref::<io::Error>())
        .any(|cause| {
            matches!(
                cause.kind(),
                BrokenPipe | ConnectionAborted | ConnectionReset | UnexpectedEof
            )
        });
    was_dropped || error.is_timeout() || (error.is_request() && !error.is_connect())
}

/// The chain of causes, including errors wrapped in an `io::Error`, which `source` skips.
fn causes<'a>(error: &'a (dyn Error + 'static)) -> impl Iterator<Item = &'a (dyn Error + 'static)> {
    std::iter::successors(Some(error), |&error| {
        match error.downcast_ref().and_then(io::Error::get_ref) {
            Some(inner) => Some(inner as &(dyn Error + 'static)),
            None => error.source(),
        }
    })
}

fn find_cause<T: Error + 'static>(error: &reqwest::Error) -> Option<&T> {
    causes(error).find_map(|cause| cause.downcast_ref())
}

/// The delay that a 429 or 503 response requests.
pub(super) fn retry_after(status: StatusCode, headers: &HeaderMap) -> Option<Duration> {
    if !matches!(status.as_u16(), 429 | 503) {
        return None;
    }
    parse_delay(headers.get(header::RETRY_AFTER)?, SystemTime::now())
}

/// The wait after a response with status 429, which follows `rejections` earlier ones. `random` is between 0 and 1, and
/// keeps concurrent requests from being repeated together.
fn rate_limit_delay(headers: &HeaderMap, rejections: u32, random: f64) -> Duration {
    let reset = || {
        let seconds = headers.get(RATE_LIMIT_RESET)?.to_str().ok()?.parse().ok()?;
        // Some proxies send a timestamp in this header.
        Duration::try_from_secs_f64(seconds)
            .ok()
            .filter(|reset| *reset <= MAX_DELAY)
    };
    let requested = retry_after(StatusCode::TOO_MANY_REQUESTS, headers).or_else(reset);
    let spread = FIRST_DELAY
        .saturating_mul(2u32.saturating_pow(rejections))
        .min(MAX_JITTER);
    requested.unwrap_or(FIRST_DELAY) + spread.mul_f64(random)
}

/// Parses `Retry-After`, which is a number of seconds or a date.
pub(crate) fn parse_delay(value: &HeaderValue, now: SystemTime) -> Option<Duration> {
    let text = value.to_str().ok()?.trim();
    if let Ok(seconds) = text.parse::<u32>() {
        return Some(Duration::from_secs(seconds.into()));
    }
    let time = jiff::fmt::rfc2822::parse(text).ok()?;
    let time = SystemTime::from(time.timestamp());
    Some(time.duration_since(now).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retry_after_accepts_seconds_and_dates() {
        let check = |text: &'static str, want: Option<u64>| {
            let now = SystemTime::UNIX_EPOCH + Duration::from_secs(784_111_767);
            let got = parse_delay(&HeaderValue::from_static(text), now);
            assert_eq!(got.map(|wait| wait.as_secs()), want, "{text}");
        };
        check("3", Some(3));
        check("Sun, 06 Nov 1994 08:49:37 GMT", Some(10));
        check("Sun, 06 Nov 1994 08:49:17 GMT", Some(0));
        check("soon", None);
        check("-1", None);
    }

    #[test]
    fn the_wait_for_a_rate_limit_follows_the_server_and_spreads_the_retries() {
        for (name, value, rejections, random, millis) in [
            (RATE_LIMIT_RESET, "0.25", 0, 0.0, 250),
            (RATE_LIMIT_RESET, "0.25", 1, 0.5, 750),
            (RATE_LIMIT_RESET, "0.25", 100, 1.0, 4250),
            (RATE_LIMIT_RESET, "1900000000", 0, 0.0, 500),
            (RATE_LIMIT_RESET, "-1", 0, 0.0, 500),
            ("retry-after", "60", 0, 0.0, 60_000),
        ] {
            let mut headers = HeaderMap::new();
            headers.insert(name, HeaderValue::from_static(value));
            assert_eq!(
                rate_limit_delay(&headers, rejections, random).as_millis(),
                millis,
                "{value}"
            );
        }
    }
}
