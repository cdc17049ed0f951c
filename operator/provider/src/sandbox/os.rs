//! Process confinement on Linux.
//!
//! The launcher (`ashlar launch`) calls these functions before it executes a provider or a `local-exec` command. The
//! *supervisor* is the parent process that stays outside the sandbox, and kills the program's descendants at the end.
//! Landlock's two *scopes* keep signals and abstract Unix sockets inside the sandbox.

use std::io::{self, Write};

use rustix::{
    process::{Gid, Signal, Uid},
    thread::{set_thread_groups, set_thread_res_gid, set_thread_res_uid},
};

pub(crate) use super::signal_scope::SignalScope;
use super::{
    LaunchError, LaunchRequest, Sandbox, SandboxError, SandboxMode,
    landlock::{self, Failure},
    seccomp,
};
use crate::diagnostics::error_chain;

/// Restricts the calling thread permanently and reports what was enforced.
pub(super) fn probe() -> Sandbox {
    Sandbox {
        landlock: landlock::restrict(&LaunchRequest::default()).map_err(|failure| failure.to_string()),
        seccomp: seccomp::apply().map_err(|error| error_chain(&error)),
    }
}

/// Enters the sandbox. If Landlock or seccomp is unavailable, a required sandbox fails, and a best-effort one only
/// warns.
pub(crate) fn enter(request: &LaunchRequest) -> Result<(), LaunchError> {
    let required = request.mode == SandboxMode::Required;

    let restricted = landlock::restrict(request);
    let file_abi = restricted.as_ref().ok().map(|level| level.file_abi);
    match restricted {
        Err(Failure::Exhausted(error)) => return Err(LaunchError::Fence(error)),
        // A *level* is the set of Landlock features in effect. This one has both scopes, so it suffices for any
        // program.
        Ok(level) if level.confines_local_exec() => {}
        // Without the scopes, a `local-exec` command could kill its supervisor and outlive the run.
        _ if required && request.is_user_command => return Err(SandboxError::NoSignalScope.into()),
        // A provider can run at any level.
        Ok(_) => {}
        Err(_) if required => return Err(LaunchError::NoLandlock),
        Err(failure) => warn(&format!(
            "Landlock is unavailable ({failure}): the provider's file access is not restricted"
        )),
    }

    // Installed last, so that the filter does not have to allow the calls above.
    let mut filtered = seccomp::apply();
    if let Some(file_abi) = file_abi {
        filtered = filtered.and_then(|()| seccomp::supplement_landlock(file_abi));
    }
    match filtered {
        Ok(()) => {}
        Err(error) if required => return Err(LaunchError::Filter(error)),
        Err(_) => warn("seccomp is unavailable: the provider's system calls are not filtered"),
    }
    Ok(())
}

/// Writes a warning to standard error, in the JSON format of a plugin's log. The operator reads that stream, and logs the
/// entry as a warning.
fn warn(message: &str) {
    let entry = serde_json::json!({ "@level": "warn", "@message": message });
    let _ = writeln!(io::stderr(), "{entry}");
}

/// Has the kernel kill this process when its parent exits.
pub(crate) fn exit_with_parent() -> io::Result<()> {
    Ok(rustix::process::set_parent_process_death_signal(Some(
        Signal::KILL,
    ))?)
}

/// Makes this process the parent of its orphaned descendants.
pub(crate) fn adopt_orphans() -> io::Result<()> {
    Ok(rustix::process::set_child_subreaper(Some(
        rustix::process::getpid(),
    ))?)
}

/// Sets the user and group of the calling thread.
pub(crate) fn switch_user(id: u32) -> io::Result<()> {
    let user = Uid::from_raw(id);
    let group = Gid::from_raw(id);

    // Groups first: only root can change them.
    set_thread_groups(&[])?;
    set_thread_res_gid(group, group, group)?;
    set_thread_res_uid(user, user, user)?;
    Ok(())
}
