//! Support for the cluster scenarios: a namespace per test with the chart installed, operator processes that have only the
//! permissions of the chart's ServiceAccount, kubectl, and waits with a timeout.
//!
//! `cargo xtask e2e` starts the control plane and sets the environment that [`Bench::open`] reads. The scenarios are in
//! `tests/`. They inspect the cluster with `kubectl`, and depend only on the `ashlar` binary and the chart.

mod apply;
mod bench;
mod chart;
mod collector;
mod flux;
mod hosts;
mod namespace;
mod operator;
mod private_cluster;
pub mod production;
mod prometheus;
mod reader;
mod sidecar;

pub use ashlar_testkit::job_runner::JobRunner;
pub use ashlar_testkit::testbed::kiln::World;
pub use bench::{Bench, tool};
pub use collector::Collector;
pub use flux::{Flux, KINDS as FLUX_KINDS};
pub use hosts::Hosts;
pub use namespace::{Namespace, condition, eventually, message, output, reason};
pub use operator::Operator;
pub use prometheus::{Prometheus, promtool, scrape};
pub use reader::Reader;
pub use sidecar::Sidecar;
