//! Requests to the API server: their cache, their errors, and reading objects that may not decode.

pub mod api_errors;
pub mod cache;
pub mod custom;
pub mod identity;
pub(crate) mod optional_kind;
pub mod outline;
