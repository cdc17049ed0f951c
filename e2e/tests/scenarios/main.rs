//! What the operator does, seen as its users see it: one program, so that scenarios run side by side.
//!
//! Each has a namespace of its own with the chart in it, and its operator has the rights of the chart's ServiceAccount.

mod admission;
mod allowed_providers;
mod approval;
mod backend_server;
mod bad_input;
mod continuation;
mod crash;
mod deferral;
mod deletion;
mod encryption;
mod evaluation_limits;
mod failure;
mod identity;
mod installation;
mod interchange;
mod isolation;
mod jobs;
mod kiln;
mod lifecycle;
mod limited;
mod manual;
mod operations;
mod migration;
mod plan_diff;
mod plugin;
mod policies;
mod provider_configs;
mod remote_state;
mod replicas;
mod reporting;
mod requests;
mod restore;
mod reviews;
mod rights;
mod runs;
mod sidecars;
mod sources;
mod state_guard;
mod states;
mod team;
mod terraform;
mod views;
mod warm;
mod workdir;
