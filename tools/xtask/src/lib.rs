//! Test infrastructure shared by `cargo xtask`, the conformance suites and the end-to-end tests.
//!
//! - [`tools`] installs pinned programs and providers into a cache outside the repository.
//! - [`cluster`] runs a Kubernetes control plane on loopback.
//! - [`release`] installs the chart there and runs the operator with the chart's ServiceAccount.
//! - [`job_runner`] runs the Pods of Jobs as local processes.
//! - [`object_server`] is an S3 endpoint for states and their replicas.
//! - [`git_hosts`] runs Gitea and stand-ins for GitHub and GitLab.
//! - [`layout`] locates the repository and the cache, and [`process`] runs commands.
//! - [`skip`] reports tests that the machine cannot run.
//!
//! This crate depends on no product crate, so it builds even when the product does not. Product crates may use it only
//! as a dev-dependency.
#![expect(
    clippy::print_stderr,
    reason = "a command line tool tells its progress on standard error"
)]

pub mod browser;
pub mod cluster;
pub mod git_hosts;
pub mod http;
pub mod job_runner;
pub mod layout;
pub mod local_console;
pub mod object_server;
pub mod process;
pub mod receiver;
pub mod release;
pub mod skip;
pub mod tools;
