//! End-to-end scenarios, from a user's point of view. They share one test binary so that they run concurrently.
//!
//! Each scenario installs the chart in its own namespace, or in its own cluster. Its operator runs as the chart's ServiceAccount.
//!
//! Each directory has the scenarios of one subject, except `large_plan`, which is a Terraform module. The files next to this
//! one contain no tests: they are fixtures for several subjects.

mod backend_server;
mod console;
mod delivery;
mod docs;
mod events;
mod execution;
mod failures;
mod fleet;
mod gate;
mod inputs;
mod kiln;
mod kubectl;
mod observability;
mod onboarding;
mod plan_requests;
mod planning;
mod providers;
mod pull_requests;
mod s3_stack;
mod security;
mod state;
mod team;
mod terraform;
mod workspaces;
