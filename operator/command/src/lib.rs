//! The code that `ashlar` and `kubectl ashlar` share. It must work on Linux, macOS and Windows.
//!
//! | Module | Purpose |
//! |---|---|
//! | [`runtime`] | Runs a command on Tokio, and ends the process if it cannot create the threads that it needs |
//! | [`interrupts`] | Ctrl+C, and the other requests to stop |
//! | [`manifest`] | Reads and validates Kubernetes manifests |
//! | [`terraform`] | Terraform's data directory, files and output values |
//! | [`unlock`] | The result of `force-unlock` |
//! | `git_head` | Reads the commit for `--version`, in the build script |

#![expect(
    missing_docs,
    reason = "the crate is internal, so only items that need an explanation have one"
)]

#[cfg(test)]
mod git_head;
pub mod interrupts;
pub mod manifest;
pub mod runtime;
pub mod terraform;
pub mod unlock;

/// The text of `--version`, such as `1.2.3 (commit 0123456789ab)`.
pub const VERSION: &str = concat!(env!("CARGO_PKG_VERSION"), " (", env!("ASHLAR_BUILD"), ")");
