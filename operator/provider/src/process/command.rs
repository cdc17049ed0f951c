//! Builds the command line and the environment of a launch.

use std::{path::Path, process::Stdio};

use tokio::process::Command;

use super::{
    Environment, LaunchOptions,
    log::{level_variables, sdk_level},
    private_directory::PrivateDirectory,
};
use crate::{
    proto::handshake,
    sandbox::{LaunchRequest, program_variable},
};

/// The `PATH` of a program that does not inherit the environment.
pub const DEFAULT_PATH: &str = "/usr/local/bin:/usr/bin:/bin";
/// Go programs use this name if `/etc/passwd` lacks their user ID.
const DEFAULT_USER: &str = "nonroot";

/// Builds the command that launches a provider, with the variables of the plugin handshake and the SDK's log levels.
pub(super) fn plugin_command(
    name: &str,
    binary: &Path,
    certificate: &str,
    options: &LaunchOptions,
    private: &PrivateDirectory,
) -> Command {
    let request = LaunchRequest {
        binary: binary.to_owned(),
        is_supervised: options.fence.is_supervised(),
        ..LaunchRequest::default()
    };
    let mut command = launcher_command(request, &options.working_folder, options, private);

    command
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .env(handshake::COOKIE.0, handshake::COOKIE.1)
        .env(handshake::VERSIONS.0, handshake::VERSIONS.1)
        .envs(handshake::PORTS)
        .env("PLUGIN_UNIX_SOCKET_DIR", private.tmp())
        .env(handshake::CLIENT_CERTIFICATE, certificate);

    for variable in level_variables(name) {
        if !options.environment.contains(&variable) {
            command.env(variable, sdk_level());
        }
    }
    command
}

/// Builds the `ashlar launch` command for `request`, with the sandbox, limits and environment from `options`.
pub(crate) fn launcher_command(
    request: LaunchRequest,
    directory: &Path,
    options: &LaunchOptions,
    private: &PrivateDirectory,
) -> Command {
    let mut writable = options.writable.clone();
    writable.push(private.path.clone());
    let request = LaunchRequest {
        mode: options.fence,
        limits: options.bounds,
        parent: std::process::id(),
        read: options.readable.clone(),
        write: writable,
        ..request
    };

    let mut command = Command::new(&options.launcher.program);
    command
        .args(&options.launcher.arguments)
        .args(request.arguments())
        .current_dir(directory)
        .stdin(Stdio::null())
        // A separate group receives no terminal signals, and allows killing the program's children with it.
        .process_group(0)
        .kill_on_drop(true);

    match &options.environment {
        Environment::Inherited(variables) => {
            command.envs(variables.iter().map(|(name, value)| (name, value)));
        }
        Environment::Only(variables) => {
            let variables = private.network_env.iter().chain(variables);
            command
                .env_clear()
                .env("PATH", DEFAULT_PATH)
                .env("USER", DEFAULT_USER)
                .env("HOME", private.home())
                .env("TMPDIR", private.tmp())
                .envs(variables.map(|(name, value)| (program_variable(name), value)));
        }
    }
    command
}
