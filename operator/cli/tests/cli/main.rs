//! Tests of the `ashlar` binary. They share one executable to save build time.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    reason = "a panic fails the test"
)]

mod actions;
mod backends;
mod checks;
mod child_imports;
mod compare;
mod console;
mod data_dir;
mod data_store;
mod deferral;
mod diagnostics;
mod evaluation_limits;
mod file_results;
mod fixtures;
mod import;
mod install;
mod interrupts;
mod large_plans;
mod minimal_refresh;
mod modules;
mod options;
mod orphan_cycles;
mod pid_limit;
mod plan_text;
mod plans;
mod policy_test;
mod preview;
mod progress;
mod provider_for_each;
mod proxy;
mod query;
mod requirements;
mod sidecar;
mod sidecar_log;
mod skip_destroy;
mod state;
mod targeting;
mod unusual_inputs;
mod working_directory;

#[path = "../../../sources/tests/sources/git_server.rs"]
#[allow(dead_code, reason = "shared with the tests of ashlar-sources")]
mod git_server;
#[path = "../../../sources/tests/sources/server.rs"]
#[allow(dead_code, reason = "shared with the tests of ashlar-sources")]
mod server;
#[path = "../../../install/tests/install/site.rs"]
#[allow(dead_code, reason = "shared with the tests of ashlar-install")]
mod site;
