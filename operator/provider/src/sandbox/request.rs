//! The command line of `ashlar launch`, and the errors of a launch.

use std::{
    ffi::{OsStr, OsString},
    io,
    path::PathBuf,
};

use super::{ProcessLimits, SandboxError};

/// The prefix of variables that a configuration or a Workspace sets. The launcher removes it only when it executes the
/// program, so that a variable such as `LD_PRELOAD` cannot take effect outside the sandbox.
pub(crate) const PROGRAM_VARIABLE_PREFIX: &str = "ASHLAR_FOR_PROGRAM_";

/// Returns the name under which a variable passes through the launcher to the program.
pub(crate) fn program_variable(name: &OsStr) -> OsString {
    let mut prefixed = OsString::from(PROGRAM_VARIABLE_PREFIX);
    prefixed.push(name);
    prefixed
}

/// How strictly launched programs are sandboxed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SandboxMode {
    /// No sandbox. Programs have the user's permissions, as they do under Terraform.
    Off,
    /// Use the parts of the sandbox that the kernel supports.
    #[default]
    BestEffort,
    /// Fail to start the program unless Landlock (Linux 5.13 or newer) and seccomp are available.
    Required,
}

impl SandboxMode {
    /// Whether programs run under a supervisor process, which needs Linux.
    pub(crate) fn is_supervised(self) -> bool {
        cfg!(target_os = "linux") && self != Self::Off
    }
}

/// The reason why a launch failed. The launcher prints it to standard error, which the parent process reads.
#[derive(Debug, thiserror::Error)]
pub enum LaunchError {
    /// The command line is invalid.
    #[error("ashlar launch: {0}")]
    Usage(&'static str),
    /// The parent process has already exited.
    #[error("the parent process has exited")]
    Orphan,
    /// The core dump limit, parent-death signal or subreaper attribute could not be set.
    #[error("failed to set a process limit")]
    Limit(#[source] io::Error),
    /// The user or the resource limits could not be set.
    #[error("failed to set the user and resource limits of the process")]
    Bounds(#[source] io::Error),
    /// The cgroup could not be created or joined.
    #[error("failed to set up the cgroup of the process")]
    Cgroup(#[source] io::Error),
    /// The system lacked the memory or file descriptors for a Landlock ruleset.
    #[cfg(target_os = "linux")]
    #[error("failed to set up the Landlock sandbox")]
    Fence(#[source] landlock::RulesetError),
    /// The sandbox is required, but the seccomp filter could not be installed.
    #[cfg(target_os = "linux")]
    #[error("{}", SandboxError::NoSeccomp)]
    Filter(#[source] super::FilterError),
    /// The sandbox is required, but no Landlock level works.
    #[error("{}", SandboxError::NoLandlock)]
    NoLandlock,
    /// The sandbox lacks a feature that this program requires.
    #[error(transparent)]
    Sandbox(#[from] SandboxError),
    /// The binary cannot be run.
    #[error("{} cannot be run", .0.display())]
    Exec(PathBuf, #[source] io::Error),
}

/// The arguments of `ashlar launch`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct LaunchRequest {
    pub(crate) mode: SandboxMode,
    pub(crate) limits: ProcessLimits,
    /// The ID of the parent process. The program is killed when that process exits.
    pub(crate) parent: u32,
    /// The paths that the program may read, in addition to the system paths.
    pub(crate) read: Vec<PathBuf>,
    /// The paths that the program may read and write.
    pub(crate) write: Vec<PathBuf>,
    /// The directories of the cgroup that the supervisor created for the program.
    pub(crate) join: Vec<PathBuf>,
    pub(crate) binary: PathBuf,
    pub(crate) arguments: Vec<OsString>,
    /// Whether the program is a `local-exec` command instead of a provider. A configuration can name a binary in any
    /// directory, so the directory of such a command is not made readable.
    pub(crate) is_user_command: bool,
    /// Whether the program runs under a supervisor, which kills all of its descendants at the end.
    pub(crate) is_supervised: bool,
}

impl LaunchRequest {
    /// Encodes the request as the arguments that follow `launch`.
    pub(crate) fn arguments(&self) -> Vec<OsString> {
        let mut arguments: Vec<OsString> = Vec::new();
        match self.mode {
            SandboxMode::Off => arguments.push("--no-fence".into()),
            SandboxMode::BestEffort => {}
            SandboxMode::Required => arguments.push("--require-fence".into()),
        }
        arguments.extend(["--parent".into(), self.parent.to_string().into()]);
        arguments.extend(self.limits.arguments());

        for (flag, paths) in [
            ("--read", &self.read),
            ("--write", &self.write),
            ("--join", &self.join),
        ] {
            for path in paths {
                arguments.extend([flag.into(), path.into()]);
            }
        }

        if self.is_user_command {
            arguments.push("--foreign".into());
        }
        if self.is_supervised {
            arguments.push("--supervise".into());
        }

        arguments.extend(["--".into(), self.binary.clone().into()]);
        arguments.extend(self.arguments.iter().cloned());
        arguments
    }

    pub(crate) fn parse(arguments: impl IntoIterator<Item = OsString>) -> Result<Self, LaunchError> {
        let mut request = Self::default();
        let mut arguments = arguments.into_iter();
        while let Some(argument) = arguments.next() {
            let mut value = || {
                arguments
                    .next()
                    .ok_or(LaunchError::Usage("a flag is missing its value"))
            };
            match argument.to_str() {
                Some("--no-fence") => request.mode = SandboxMode::Off,
                Some("--require-fence") => request.mode = SandboxMode::Required,
                Some("--foreign") => request.is_user_command = true,
                Some("--supervise") => request.is_supervised = true,
                Some("--read") => request.read.push(value()?.into()),
                Some("--write") => request.write.push(value()?.into()),
                Some("--join") => request.join.push(value()?.into()),
                Some("--parent") => {
                    let parent = value()?.to_str().and_then(|pid| pid.parse().ok());
                    request.parent = parent.ok_or(LaunchError::Usage("--parent requires a process ID"))?;
                }
                Some(flag) if ProcessLimits::is_flag(flag) => {
                    let value = value()?;
                    let accepted = value
                        .to_str()
                        .and_then(|value| request.limits.set_flag(flag, value));
                    accepted.ok_or(LaunchError::Usage("invalid user ID or resource limit"))?;
                }
                Some("--") => {
                    request.binary = value()?.into();
                    request.arguments = arguments.collect();
                    return Ok(request);
                }
                _ => return Err(LaunchError::Usage("unknown flag")),
            }
        }
        Err(LaunchError::Usage("missing executable after --"))
    }
}

#[cfg(test)]
mod tests {
    use std::num::NonZeroU32;

    use super::*;
    use crate::sandbox::CgroupLimits;

    fn check(arguments: &[&str], expected: Result<LaunchRequest, &str>) {
        let got = LaunchRequest::parse(arguments.iter().map(OsString::from));
        assert_eq!(
            got.map_err(|error| error.to_string()),
            expected.map_err(|error| format!("ashlar launch: {error}"))
        );
    }

    #[test]
    fn arguments() {
        let request = LaunchRequest {
            mode: SandboxMode::Required,
            limits: ProcessLimits {
                user: NonZeroU32::new(5),
                memory: Some(1 << 40),
                open_files: Some(9),
                file_size: Some(1),
                processes: Some(3),
                cgroup: CgroupLimits {
                    memory: Some(2),
                    millicores: Some(10),
                    tasks: Some(4),
                },
            },
            parent: 7,
            read: vec!["/a".into(), "/b".into()],
            write: vec!["/w".into()],
            join: vec!["/g".into()],
            binary: "/x/terraform-provider-y".into(),
            ..LaunchRequest::default()
        };
        assert_eq!(LaunchRequest::parse(request.arguments()).unwrap(), request);
        let user_command = LaunchRequest {
            binary: "/bin/sh".into(),
            arguments: vec!["-c".into(), "--read".into(), "--".into()],
            is_user_command: true,
            is_supervised: true,
            ..request
        };
        assert_eq!(
            LaunchRequest::parse(user_command.arguments()).unwrap(),
            user_command
        );
        check(
            &["--no-fence", "--parent", "3", "--", "/x"],
            Ok(LaunchRequest {
                mode: SandboxMode::Off,
                parent: 3,
                binary: "/x".into(),
                ..LaunchRequest::default()
            }),
        );
        for user in ["0", "4294967295", "4294967296", "root"] {
            let arguments = ["--user", user, "--", "/x"];
            check(&arguments, Err("invalid user ID or resource limit"));
        }
        check(&[], Err("missing executable after --"));
        check(
            &["--parent", "x", "--", "/x"],
            Err("--parent requires a process ID"),
        );
        check(&["--read"], Err("a flag is missing its value"));
        check(&["/x"], Err("unknown flag"));
    }
}
