//! Interprets a response as a value or an error.

use std::sync::Arc;

use ashlar_sources::ApiResponse;
use jiff::Timestamp;
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::Value;

use crate::{
    action::Action,
    error::{HostError, Result},
    model::whole_seconds,
};

/// A response with any status except a rate limit.
pub(crate) struct Reply<'a> {
    /// The operation that the request attempted, which error messages describe.
    action: &'a Action,
    pub(super) response: Arc<ApiResponse>,
    /// The request's token, which is removed from error messages. Gitea repeats a rejected token in its message.
    token: String,
}

impl<'a> Reply<'a> {
    pub(super) fn new(action: &'a Action, response: ApiResponse, token: String) -> Self {
        Self {
            action,
            response: Arc::new(response),
            token,
        }
    }

    pub(crate) fn status(&self) -> u16 {
        self.response.status
    }

    /// Decodes a successful response.
    pub(crate) fn json<T: DeserializeOwned>(&self) -> Result<T> {
        if !self.is_success() {
            return Err(self.failure());
        }
        // The parser's error is dropped, because it can quote any amount of the body.
        serde_json::from_slice(&self.response.body).map_err(|_| self.action.malformed())
    }

    /// Decodes a successful response, or returns `None` if the object does not exist.
    pub(crate) fn optional<T: DeserializeOwned>(&self) -> Result<Option<T>> {
        match self.status() {
            404 | 410 => Ok(None),
            _ => self.json().map(Some),
        }
    }

    /// Whether the response has this status, and its body contains `text`.
    pub(crate) fn is_error(&self, status: u16, text: &str) -> bool {
        self.status() == status && String::from_utf8_lossy(&self.response.body).contains(text)
    }

    /// The time of the response by the host's clock, or by the local clock if it has no `Date` header.
    pub(crate) fn host_time(&self) -> Timestamp {
        let date = self
            .response
            .header("date")
            .and_then(|text| jiff::fmt::rfc2822::parse(text).ok());
        date.map_or_else(|| whole_seconds(Timestamp::now()), |date| date.timestamp())
    }

    /// The error for a response that the caller cannot use.
    pub(super) fn failure(&self) -> HostError {
        if self.is_success() {
            return self.action.malformed();
        }
        let explanation =
            explanation(&self.response.body).map(|text| text.replace(&self.token, "[redacted]"));
        self.action.failed_with(self.status(), explanation.as_deref())
    }

    fn is_success(&self) -> bool {
        (200..300).contains(&self.status())
    }
}

/// The message in an error response. Other bodies, such as a proxy's error page, are ignored.
fn explanation(body: &[u8]) -> Option<String> {
    #[derive(Deserialize)]
    struct ErrorBody {
        message: Option<Value>,
        error: Option<Value>,
    }

    let ErrorBody { message, error } = serde_json::from_slice(body).ok()?;
    // GitLab reports validation errors as an object.
    let text = match message.or(error)? {
        Value::String(text) => text,
        other => other.to_string(),
    };
    (!text.is_empty()).then_some(text)
}

#[cfg(test)]
mod tests {
    use http::HeaderMap;

    use super::*;
    use crate::error::HostErrorKind::{Invalid, Rejected, Unavailable};

    fn error(status: u16, body: &str) -> HostError {
        let action = Action::example();
        let response = ApiResponse::new(status, HeaderMap::new(), body.as_bytes().to_vec());
        let reply = Reply::new(&action, response, "s3cret".to_owned());
        reply.json::<Vec<i64>>().unwrap_err()
    }

    #[test]
    fn errors_are_classified_and_give_advice_without_the_token() {
        for (status, body, kind, expected) in [
            (200, r#""s3cret""#, Unavailable, "spec.apiURL"),
            (301, "", Invalid, "Update spec.url"),
            (304, "", Unavailable, "status 304."),
            (400, r#"{"message": {"name": ["is long"]}}"#, Rejected, "is long"),
            (
                401,
                r#"{"message": "no\ns3cret"}"#,
                Rejected,
                r#""no\n[redacted]""#,
            ),
            (403, r#"{"error": "insufficient_scope"}"#, Rejected, "write:issue"),
            (502, "<html>s3cret", Unavailable, "status 502."),
        ] {
            let error = error(status, body);
            assert_eq!(error.kind, kind, "{error}");
            assert!(
                error.message.contains(expected) && !error.message.contains("s3cret"),
                "{error}"
            );
        }
    }

    #[test]
    fn the_hosts_message_is_truncated() {
        let body = format!(r#"{{"message": "{}"}}"#, "x".repeat(5000));
        assert!(error(500, &body).message.len() < 300);
    }
}
