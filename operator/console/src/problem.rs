//! An error that a page explains to the user.

use ashlar_client::error::{Rejection, api_error};
use axum::{
    Extension,
    http::StatusCode,
    response::{IntoResponse, Response},
};

pub(crate) type Result<T, E = Problem> = std::result::Result<T, E>;

#[derive(Clone, Debug)]
pub(crate) struct Problem {
    pub(crate) status: StatusCode,
    pub(crate) title: &'static str,
    pub(crate) message: String,
    /// The text and address of a link to the next step.
    pub(crate) link: Option<(&'static str, String)>,
}

impl Problem {
    pub(crate) fn new(status: StatusCode, title: &'static str, message: impl Into<String>) -> Self {
        Self {
            status,
            title,
            message: message.into(),
            link: None,
        }
    }

    pub(crate) fn not_found(message: impl Into<String>) -> Self {
        Self::new(StatusCode::NOT_FOUND, "Not found", message)
    }

    pub(crate) fn forbidden(message: impl Into<String>) -> Self {
        Self::new(StatusCode::FORBIDDEN, "You do not have access", message)
    }

    pub(crate) fn invalid(message: impl Into<String>) -> Self {
        Self::new(StatusCode::BAD_REQUEST, "The request is invalid", message)
    }

    pub(crate) fn with_link(self, text: &'static str, address: String) -> Self {
        Self {
            link: Some((text, address)),
            ..self
        }
    }
}

impl From<anyhow::Error> for Problem {
    fn from(error: anyhow::Error) -> Self {
        let message = format!("{error:#}");
        match error.downcast_ref::<Rejection>().map(|rejection| rejection.code) {
            Some(401) => Self::new(
                StatusCode::UNAUTHORIZED,
                "Your credentials were rejected",
                "The API server no longer accepts your credentials. Sign in again.",
            ),
            Some(403) => Self::forbidden(message),
            Some(404) => Self::not_found(message),
            Some(400..500) => Self::new(
                StatusCode::CONFLICT,
                "The API server rejected the request",
                message,
            ),
            _ => Self::new(StatusCode::BAD_GATEWAY, "The request failed", message),
        }
    }
}

impl From<kube::Error> for Problem {
    fn from(error: kube::Error) -> Self {
        api_error(error).into()
    }
}

/// `pages::explain_problem` adds the body.
impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        (self.status, Extension(self)).into_response()
    }
}
