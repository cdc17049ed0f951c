//! The restrictions on what provisioners may do.

use std::path::PathBuf;

use ashlar_sources::EgressPolicy;

/// Whether `local-exec` may run commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LocalExecPolicy {
    /// Commands run with the sandbox mode of the launch options.
    Allowed,
    /// Commands run only if the kernel enforces the full sandbox.
    Fenced,
    /// Commands fail with this message, which explains how to enable them.
    Refused(&'static str),
}

/// The restrictions on provisioners.
#[derive(Clone, Debug)]
pub struct ProvisionerPolicy {
    /// Whether local commands may run.
    pub programs: LocalExecPolicy,
    /// The networks that SSH connections may reach.
    pub reach: EgressPolicy,
    /// The socket of the SSH agent, if provisioners may use one.
    pub agent: Option<PathBuf>,
}
