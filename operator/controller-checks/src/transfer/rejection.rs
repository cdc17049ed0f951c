//! The reasons why the operator rejects the request of a check's Pod for its plan.
//!
//! The Pod presents a *ticket*, which permits it to fetch one plan. A rejection is transmitted only as an HTTP status
//! code, so no text from the network can reach the status of a Kubernetes object.

use axum::http::StatusCode;

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum Rejection {
    #[error("the ticket was not issued with this operator's key")]
    NotAuthentic,
    #[error("the ticket has expired, or its attempt has ended")]
    Expired,
    #[error("another process has already used the ticket")]
    Redeemed,
    #[error("the exported plan is missing or corrupt")]
    NoPlan,
    /// The only rejection after which the client retries.
    #[error("the operator is busy, or its request to the API server failed; see its log")]
    Unavailable,
}

impl Rejection {
    pub(super) fn status(self) -> StatusCode {
        match self {
            Self::NotAuthentic => StatusCode::UNAUTHORIZED,
            Self::Expired => StatusCode::GONE,
            Self::Redeemed => StatusCode::CONFLICT,
            Self::NoPlan => StatusCode::FAILED_DEPENDENCY,
            Self::Unavailable => StatusCode::SERVICE_UNAVAILABLE,
        }
    }

    pub(super) fn from_status(status: StatusCode) -> Option<Self> {
        let all = [
            Self::NotAuthentic,
            Self::Expired,
            Self::Redeemed,
            Self::NoPlan,
            Self::Unavailable,
        ];
        all.into_iter().find(|rejection| rejection.status() == status)
    }
}
