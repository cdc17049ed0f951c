//! Describes proposed changes, and what their previews publish.

pub mod planned_outputs;
pub mod preview;
pub mod pull_request;
