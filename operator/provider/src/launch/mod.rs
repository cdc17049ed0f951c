//! The `ashlar launch` subcommand, which enters the sandbox and then executes a provider or a `local-exec` command.
//!
//! It runs in its own single-threaded process. A sandboxed program can read the system's libraries and certificates,
//! its own package and the paths in the request. It can write only to the request's writable paths. The operator's
//! token and the directories of other Workspaces are inaccessible. Unix and TCP connections are not restricted, because
//! a provider must reach its API.
//!
//! A provider and its children end when the process that launched them does. On Linux, a sandboxed program runs under a
//! *supervisor*: a second launcher process that stays outside the sandbox, and exits only after the program and all of
//! its descendants have.
//!
//! ```text
//! operator --spawns--> ashlar launch --supervise --spawns--> ashlar launch --executes--> provider
//!                      (the supervisor)                      (enters the sandbox)
//! ```

mod descendants;
pub(crate) mod executable;
mod supervisor;

use std::{
    ffi::{OsStr, OsString},
    os::unix::{ffi::OsStrExt, process::CommandExt},
    process::Command,
};

use ashlar_port::explain_spawn_error;
use rustix::process::Pid;

use crate::sandbox::{
    LaunchRequest, PROGRAM_VARIABLE_PREFIX, cgroup, disable_core_dumps, os, program_variable,
};

#[doc(hidden)]
pub use crate::sandbox::SandboxMode as Fence;
pub use crate::sandbox::{LaunchError, SandboxMode};

/// Enters the sandbox and executes the program. Returns only on failure.
///
/// `arguments` are those that follow `launch`. The program inherits the environment, the standard streams and the
/// working directory.
pub fn run(arguments: impl IntoIterator<Item = OsString>) -> LaunchError {
    let arguments: Vec<OsString> = arguments.into_iter().collect();
    // The number of words that precede `arguments` on the command line, such as `ashlar launch`. The supervisor repeats
    // them to start the second launcher.
    let prefix_length = std::env::args_os().count().saturating_sub(arguments.len());
    let request = match LaunchRequest::parse(arguments) {
        Ok(request) => request,
        Err(error) => return error,
    };

    if request.is_supervised {
        let launcher_arguments = std::env::args_os().take(prefix_length).skip(1).collect();
        return supervisor::run(request, launcher_arguments);
    }
    if let Err(error) = prepare(&request) {
        return error;
    }

    let mut command = Command::new(&request.binary);
    command.args(&request.arguments);
    // The program's own variables arrive with a prefix, so that they cannot affect this process.
    for (name, value) in std::env::vars_os() {
        if let Some(original) = name.as_bytes().strip_prefix(PROGRAM_VARIABLE_PREFIX.as_bytes()) {
            command.env(OsStr::from_bytes(original), value).env_remove(&name);
        }
    }

    let search_path =
        std::env::var_os(program_variable("PATH".as_ref())).or_else(|| std::env::var_os("PATH"));
    let error = executable::explain(&request.binary, search_path.as_deref(), command.exec());
    LaunchError::Exec(request.binary, explain_spawn_error(error))
}

/// Applies the request's cgroup, user, limits and sandbox to this process.
fn prepare(request: &LaunchRequest) -> Result<(), LaunchError> {
    for directory in &request.join {
        cgroup::join(directory).map_err(LaunchError::Cgroup)?;
    }
    // Applying the limits can change the user, which clears the parent-death signal. The signal is therefore set
    // afterwards.
    request.limits.apply().map_err(LaunchError::Bounds)?;
    os::exit_with_parent().map_err(LaunchError::Limit)?;

    // If the parent exited before the signal was set, the signal never arrives. This process then has another parent.
    let parent = Pid::as_raw(rustix::process::getppid());
    if u32::try_from(parent) != Ok(request.parent) {
        return Err(LaunchError::Orphan);
    }

    if request.mode == SandboxMode::Off {
        return Ok(());
    }
    disable_core_dumps().map_err(LaunchError::Limit)?;
    os::enter(request)
}
