//! Metrics, log spans and traces. Metrics contain no tenant data other than object names; logs and traces add addresses.

mod integrations;
pub(crate) mod metrics;
pub(crate) mod operation;
pub(crate) mod otlp;
pub(crate) mod queue;
#[cfg(test)]
mod reference;
mod retained_states;
mod runs;
pub(crate) mod spans;
pub(crate) mod trace;
mod workspaces;
