//! Installs providers from mock registries and mirrors on loopback.

#![allow(
    clippy::unwrap_used,
    clippy::panic,
    reason = "test helpers report failures by panicking"
)]

#[path = "../../../sources/tests/sources/server.rs"]
#[allow(dead_code, reason = "the tests of sources use the rest")]
mod server;

mod direct;
mod many;
mod opentofu;
mod site;
mod upstream;
