//! The `Status` objects with which the server rejects a request.

use http::StatusCode;
use serde_json::{Value, json};

use super::ApiPath;

/// The reason for which a request fails.
#[derive(Clone, Debug)]
pub struct Failure {
    code: u16,
    reason: &'static str,
    message: String,
}

impl Failure {
    /// A failure with an HTTP status code, and the reason that usually accompanies it.
    pub fn new(code: u16, message: impl Into<String>) -> Self {
        let reason = match code {
            400 => "BadRequest",
            401 => "Unauthorized",
            403 => "Forbidden",
            404 => "NotFound",
            405 => "MethodNotAllowed",
            409 => "Conflict",
            415 => "UnsupportedMediaType",
            422 => "Invalid",
            429 => "TooManyRequests",
            500 => "InternalError",
            503 => "ServiceUnavailable",
            _ => "",
        };
        Self {
            code,
            reason,
            message: message.into(),
        }
    }

    pub(super) fn not_found(path: &ApiPath) -> Self {
        Self::new(404, format!("{path} not found"))
    }

    pub(super) fn already_exists(path: &ApiPath) -> Self {
        Self {
            reason: "AlreadyExists",
            ..Self::new(409, format!("{path} already exists"))
        }
    }

    pub(super) fn conflict(path: &ApiPath, cause: &str) -> Self {
        Self::new(409, format!("Operation cannot be fulfilled on {path}: {cause}"))
    }

    pub(super) fn invalid(path: &ApiPath, cause: &str) -> Self {
        Self::new(422, format!("{path} is invalid: {cause}"))
    }

    /// A valid request that only the real server can answer.
    pub(super) fn unsupported(code: u16, feature: &str) -> Self {
        Self::new(code, format!("the fake API server does not support {feature}"))
    }

    pub(super) fn status_code(&self) -> StatusCode {
        StatusCode::from_u16(self.code).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR)
    }

    pub(super) fn to_json(&self) -> Value {
        json!({
            "apiVersion": "v1",
            "kind": "Status",
            "status": "Failure",
            "code": self.code,
            "reason": self.reason,
            "message": self.message,
        })
    }
}
