//! Test infrastructure for the development tasks, the campaigns, the benchmarks and the tests of every crate.
//!
//! - [`tools`] installs pinned programs and providers into a cache outside the repository, and [`cargo`] builds Ashlar.
//! - [`cluster`] runs a Kubernetes control plane on loopback.
//! - [`fake_api`] is an API server in memory, for the unit tests of the controllers.
//! - [`release`] installs the chart there and runs the operator with the chart's ServiceAccount. [`operator_clock`] advances its time.
//! - [`testbed`] combines them into a cluster-wide installation with several replicas. It also has the remote
//!   systems of every test: the [`World`](testbed::kiln::World) of the test provider, and [`Moto`](testbed::moto::Moto).
//! - [`argo_cd`] runs Argo CD there, in a test that [`network`] has moved into its own network namespace.
//! - [`job_runner`] runs the Pods of Jobs as local processes.
//! - [`object_server`] is an S3 endpoint for states and their replicas, and [`receiver`] accepts notifications.
//! - [`git_hosts`] runs Gitea and stand-ins for GitHub and GitLab, and [`hcp`] a stand-in for HCP Terraform.
//! - [`local_console`] starts the console, [`oidc`] imitates its issuers, and [`browser`] controls Chromium.
//! - [`layout`] locates the repository, the cache and the logs, and [`process`] runs commands with deadlines.
//! - [`skip`] reports tests that the machine cannot run.
//!
//! This crate depends on no product crate, so it builds even when the product does not. Product crates may use it only
//! as a dev-dependency.
#![expect(clippy::print_stderr, reason = "long steps report their progress")]

pub mod argo_cd;
pub mod browser;
pub mod cargo;
mod clock;
pub mod cluster;
pub mod fake_api;
pub mod git_hosts;
pub mod hcp;
pub mod http;
mod https;
pub mod job_runner;
pub mod layout;
pub mod local_console;
pub mod network;
pub mod object_server;
pub mod oidc;
pub mod operator_clock;
pub mod ports;
pub mod process;
pub mod receiver;
pub mod release;
pub mod skip;
pub mod testbed;
pub mod tools;
