//! Recorded by `cargo xtask record-api` from commit 84cdd862. Do not edit.

mod addr;
mod api;
mod apply;
mod cli;
mod config;
mod controller;
mod diag;
mod eval;
mod funcs;
mod graph;
mod install;
mod plan;
mod policy;
mod port;
mod provider;
mod provisioner;
mod runner;
mod sources;
mod state;
mod store;
mod syntax;
mod value;
