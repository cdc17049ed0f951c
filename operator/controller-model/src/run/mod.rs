//! Defines the requests, progress and results that the reconciler and runs exchange.

pub mod job;
pub mod measurements;
pub mod operation;
pub mod provider_cache;
pub mod request;
pub mod result;
pub mod run_state;
pub(crate) mod timeline;
pub mod transcript;
