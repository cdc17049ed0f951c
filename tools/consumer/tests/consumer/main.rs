//! A program that depends on Ashlar's library crates, as one outside this repository would.
//!
//! `released` names everything that the releases export. The other modules call the main entry points, and use only
//! released items.
#![allow(clippy::unwrap_used, reason = "a helper panics to fail its test")]

mod kubernetes;
mod language;
// Some exports exist only on Linux, where the releases are recorded.
#[cfg(target_os = "linux")]
// `cargo xtask record-api` merges the record line by line.
#[rustfmt::skip]
#[allow(
    unused,
    deprecated,
    irrefutable_let_patterns,
    nonstandard_style,
    clippy::all,
    reason = "the code is never run, and must not change when lints do"
)]
mod released;
mod workflow;
