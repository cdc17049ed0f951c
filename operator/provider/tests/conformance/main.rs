//! Tests every call of plugin protocols 5 and 6, and its failure modes.
//!
//! The providers `kiln` and `kilnv5`, which are built with the real SDKs, cover normal behavior. A mock plugin injects
//! faults. This executable also acts as that mock and as the launcher, so it has its own harness, which runs the cases
//! sequentially. Select cases with `cargo test --test conformance -- NAME`.

#![expect(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::print_stdout,
    clippy::print_stderr,
    reason = "this is a test, and has its own harness"
)]

mod calls;
mod diagnostics;
mod drive;
mod faults;
mod fixture;
mod harness;
mod kiln;
mod kilnv5;
mod log;
mod mock;
mod pool;
mod rpcs;
mod sizes;
mod start;

#[path = "../setup/mod.rs"]
mod setup;

#[path = "../../src/proto/codec.rs"]
#[expect(dead_code, reason = "needed only to compile the generated clients")]
mod codec;
#[path = "../../src/proto/generated.rs"]
mod proto;

use std::process::ExitCode;

fn main() -> ExitCode {
    let mut arguments = std::env::args_os().skip(1);
    if arguments.next().is_some_and(|first| first == fixture::LAUNCH) {
        let error = ashlar_provider::launch::run(arguments);
        eprintln!("{error}");
        return ExitCode::FAILURE;
    }
    if let Some(script) = mock::Script::from_env() {
        mock::run(script);
    }
    harness::run(&[
        rpcs::CASES,
        calls::CASES,
        kiln::CASES,
        kilnv5::CASES,
        start::CASES,
        faults::CASES,
        diagnostics::CASES,
        sizes::CASES,
        pool::CASES,
    ])
}
