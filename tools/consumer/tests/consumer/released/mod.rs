//! The Rust API of each release, as code that compiles only while that API is intact.
//!
//! `cargo xtask record-api COMMIT` writes these modules. Do not edit them: if one fails to compile, restore the API.
//! Some exports exist only on Linux, where the releases are recorded.
#![cfg(target_os = "linux")]
#![allow(
    unused,
    deprecated,
    clippy::all,
    reason = "the code is never run, and must not change when lints do"
)]

mod commit_33df18c0;
mod commit_84cdd862;
mod commit_fcf949b;
