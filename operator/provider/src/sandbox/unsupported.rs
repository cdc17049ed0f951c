//! Systems other than Linux have no sandbox: providers run with the user's permissions, as they do under Terraform.

use std::io;

use super::{LaunchError, LaunchRequest, Sandbox, SandboxMode};

const REASON: &str = "supported only on Linux";

/// On Linux, a value of this type proves that the kernel confines the signals which a thread sends. Other systems
/// cannot do that, so no value exists here.
pub(crate) enum SignalScope {}

impl SignalScope {
    pub(crate) fn enter() -> Result<Option<Self>, LaunchError> {
        Ok(None)
    }

    pub(crate) fn kill_all(&self) {
        match *self {}
    }
}

pub(super) fn probe() -> Sandbox {
    Sandbox::unavailable(REASON)
}

pub(crate) fn enter(request: &LaunchRequest) -> Result<(), LaunchError> {
    match request.mode {
        SandboxMode::Required => Err(LaunchError::NoLandlock),
        SandboxMode::BestEffort | SandboxMode::Off => Ok(()),
    }
}

/// There is no parent-death signal. The parent stops its providers on exit, unless it is killed.
pub(crate) fn exit_with_parent() -> io::Result<()> {
    Ok(())
}

pub(crate) fn adopt_orphans() -> io::Result<()> {
    Err(io::Error::new(io::ErrorKind::Unsupported, REASON))
}

pub(crate) fn switch_user(_: u32) -> io::Result<()> {
    Err(io::Error::new(io::ErrorKind::Unsupported, REASON))
}
