//! Metrics, log spans and traces. Metrics contain no tenant data other than object names; logs and traces add addresses.
//!
//! | Module | Purpose |
//! |---|---|
//! | [`metrics`] | The Prometheus registry, and the metrics of reconciles |
//! | `runs`, [`queue`] | The metrics of finished runs and approvals, and of runs that wait for a slot |
//! | `workspaces`, `retained_states` | The gauges of each Workspace, and of states that no Workspace uses |
//! | [`problems`], [`ongoing`] | The gauge of the problems of all kinds, and when a Workspace's problem and waits began |
//! | `integrations` | The counters of notifications, previews and Git hosts |
//! | [`spans`] | The spans that add the Workspace and the run to log lines |
//! | [`trace`], [`otlp`] | The trace of a run, and its encoding for an OpenTelemetry collector |
//! | [`operation`] | The finished operations on resources, which metrics and traces both record |
//!
//! This crate is internal to the operator. Its API can change in any release.

#![expect(
    missing_docs,
    reason = "the crate is internal, so only items that need an explanation have one"
)]

mod integrations;
pub mod metrics;
pub mod ongoing;
pub mod operation;
pub mod otlp;
pub mod problems;
pub mod queue;
#[cfg(test)]
mod reference;
mod retained_states;
mod runs;
pub mod spans;
pub mod trace;
mod workspaces;
