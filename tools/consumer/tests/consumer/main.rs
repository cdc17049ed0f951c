//! A program that depends on Ashlar's library crates, as one outside this repository would.
//!
//! `released` names everything that the releases export. The other modules call the main entry points, and use only
//! released items.
#![allow(clippy::unwrap_used, reason = "a helper panics to fail its test")]

mod kubernetes;
mod language;
mod released;
mod workflow;
