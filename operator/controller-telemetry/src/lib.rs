//! Metrics, log spans and traces. Metrics contain no tenant data other than object names; logs and traces add addresses.
//!
//! This crate is internal to the operator. Its API can change in any release.

#![expect(
    missing_docs,
    reason = "the crate is internal, so only items that need an explanation have one"
)]

mod integrations;
pub mod metrics;
pub mod operation;
pub mod otlp;
pub mod queue;
#[cfg(test)]
mod reference;
mod retained_states;
mod runs;
pub mod spans;
pub mod trace;
mod workspaces;
