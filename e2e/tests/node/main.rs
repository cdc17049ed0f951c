//! The image and the chart on a real kubelet, under Pod Security `restricted`. Run with `cargo xtask e2e node`.
//!
//! Each test installs the chart cluster-wide, as a user would, so the tests run one at a time.

mod adoption;
mod apply_identity;
mod aws;
mod checkout;
mod checks;
mod environment;
mod gate;
mod identity;
mod images;
mod installation;
mod jobs;
mod memory;
mod outage;
mod production;
mod providers;
mod rollout;
mod tutorial;
mod uninstall;
mod unsuitable;
mod workspace;
