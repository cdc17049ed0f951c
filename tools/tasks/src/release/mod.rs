//! The tasks that build and publish a release, and record its Rust API.

pub(crate) mod dist;
pub(crate) mod notices;
pub(crate) mod publish;
pub(crate) mod record_api;
