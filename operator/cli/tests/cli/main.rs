//! Tests of the `ashlar` binary. They share one executable to save build time.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    reason = "a panic fails the test"
)]

mod backends;
mod commands;
mod fixtures;
mod initialization;
mod language;
mod output;
mod planning;
mod processes;
mod proxy;

#[path = "../../../sources/tests/sources/git_server.rs"]
#[allow(dead_code, reason = "shared with the tests of ashlar-sources")]
mod git_server;
#[path = "../../../sources/tests/sources/server.rs"]
#[allow(dead_code, reason = "shared with the tests of ashlar-sources")]
mod server;
#[path = "../../../install/tests/install/site.rs"]
#[allow(dead_code, reason = "shared with the tests of ashlar-install")]
mod site;
