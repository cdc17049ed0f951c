//! The settings for launching providers and `local-exec` commands.

use std::{ffi::OsString, path::PathBuf, time::Duration};

use super::Redactor;
use crate::sandbox::{ProcessLimits, SandboxMode};

/// The command that runs `ashlar launch`.
#[derive(Clone, Debug)]
pub struct Launcher {
    /// The `ashlar` binary, as an absolute path.
    pub program: PathBuf,
    /// The subcommand, normally `launch`, that precedes the arguments of [`crate::launch::run`].
    pub arguments: Vec<OsString>,
}

/// The environment variables of a launched program.
#[derive(Clone, Debug)]
pub enum Environment {
    /// The environment of this process, as in Terraform, with these overrides.
    Inherited(Vec<(OsString, OsString)>),
    /// Only these variables, `PATH`, a private `HOME` and `TMPDIR`, and this process's proxy and CA settings.
    Only(Vec<(OsString, OsString)>),
}

impl Environment {
    pub(crate) fn contains(&self, name: &str) -> bool {
        let (Self::Inherited(variables) | Self::Only(variables)) = self;
        let is_inherited = matches!(self, Self::Inherited(_)) && std::env::var_os(name).is_some();
        is_inherited || variables.iter().any(|(other, _)| other == name)
    }
}

/// The settings for starting providers and `local-exec` commands.
#[derive(Clone)]
pub struct LaunchOptions {
    /// The command that sets up the sandbox and executes the program.
    pub launcher: Launcher,
    /// How strictly the process is sandboxed.
    pub fence: SandboxMode,
    /// The user and resource limits.
    pub bounds: ProcessLimits,
    /// The environment variables.
    pub environment: Environment,
    /// The working directory of providers.
    pub working_folder: PathBuf,
    /// The parent of each process's temporary private directory. Keep the path short: socket paths are limited to 107
    /// bytes.
    pub scratch: PathBuf,
    /// Paths that are readable in the sandbox, such as the module files and the plugin cache.
    pub readable: Vec<PathBuf>,
    /// Paths that are writable in the sandbox, in addition to the private directory.
    pub writable: Vec<PathBuf>,
    /// Removes secrets from the program's output.
    pub redact: Redactor,
    /// The time limit for a plugin's handshake, and for connecting to it.
    pub handshake: Duration,
}
