//! The `local-exec`, `remote-exec` and `file` provisioners.
//!
//! [`ProvisionerRunner`] implements `ashlar_port::Provisioners` for one run. The apply engine decides when a provisioner runs
//! and how to handle its failure. `local-exec` starts a process through the provider launcher. The other two open
//! an SSH session, optionally through a bastion host, and upload files with the SCP protocol.
//!
//! Provisioner blocks in a cluster are untrusted, so [`ProvisionerPolicy`] restricts them. Invariants:
//! - A local command runs only if [`LocalExecPolicy`] allows it. In a cluster, it also requires the sandbox.
//! - SSH connections follow the same egress policy as source downloads.
//! - Uploaded files are read with the same restrictions as the `file` function.
//! - All output and error details pass through the run's redactor.
//! - Stopping the run terminates local commands and closes connections.
//!
//! Each module imports only those below it:
//!
//! - `runner`: the three provisioners
//! - `ssh`: the SSH and SCP client
//! - `connection`: decodes a `connection` block
//! - `output`: splits a command's output into redacted lines
//! - `argument`: reads the arguments of a block
//! - `policy`: the restrictions on provisioners

mod argument;
mod compat;
mod connection;
mod output;
mod policy;
mod runner;
mod ssh;

#[doc(hidden)]
pub use compat::*;
pub use policy::{LocalExecPolicy, ProvisionerPolicy};
pub use runner::ProvisionerRunner;
