//! Interprets Terraform's module sources: `registry` resolves a registry address to a package address, `package` downloads
//! it, `subdir` finds the module inside, and `pin` records the result.
//!
//! `package` selects a download method. `http` and `local` are the methods that only modules use, and `checksum` verifies
//! their HTTP archives. `error` adds Terraform's diagnostic summaries to failures.

mod checksum;
pub(crate) mod error;
mod http;
mod local;
pub(crate) mod package;
pub(crate) mod pin;
pub(crate) mod registry;
pub(crate) mod subdir;
