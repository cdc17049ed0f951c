//! Confines launched programs, and probes which parts of the sandbox work on this machine.
//!
//! The sandbox is Landlock, which restricts file access, plus a seccomp filter, which restricts system calls. It therefore
//! exists only on Linux.
//!
//! - `request`: the command line of `ashlar launch`, which describes the sandbox of one program
//! - `os`: enters the sandbox, and holds the other platform-specific calls. `unsupported` replaces it on other systems
//! - `landlock`, `system_paths`: the file rules, and the paths that every program can read
//! - `seccomp`: the system call filter
//! - `limits`, `cgroup`: the user and resource limits of a process, and of a program with its descendants
//! - `signal_scope`, `process_tree`: how the supervisor kills and lists its descendants

pub(crate) mod cgroup;
#[cfg(target_os = "linux")]
mod landlock;
mod limits;
#[cfg_attr(not(target_os = "linux"), path = "unsupported.rs")]
pub(crate) mod os;
pub(crate) mod process_tree;
mod request;
#[cfg(target_os = "linux")]
mod seccomp;
#[cfg(target_os = "linux")]
mod signal_scope;
mod system_paths;

use std::fmt;

pub use cgroup::CgroupLimits;
pub use limits::ProcessLimits;
pub(crate) use limits::disable_core_dumps;
pub use request::{LaunchError, SandboxMode};
pub(crate) use request::{LaunchRequest, PROGRAM_VARIABLE_PREFIX, program_variable};
#[cfg(target_os = "linux")]
pub use seccomp::FilterError;
pub use system_paths::is_system_path;

/// The result of probing the sandbox. `Display` gives a one-line summary for the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sandbox {
    /// The enforced level, or the reason why there is none.
    landlock: Result<Level, String>,
    seccomp: Result<(), String>,
}

/// A part of the sandbox that is required but unavailable. The message includes the remedy.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum SandboxError {
    /// No Landlock level works.
    #[error(
        "the provider sandbox requires Landlock, which is unavailable on this node. With the chart values nodeSelector \
         and jobs.nodeSelector, use a node kernel with Landlock enabled (Linux 5.13 or newer) and a container runtime that \
         allows its system calls. Alternatively, set the chart value requireFence=false (omit --require-fence), and for \
         Jobs, remove ASHLAR_REQUIRE_FENCE from jobs.extraEnv; providers can then read the credentials of their Pod"
    )]
    NoLandlock,
    /// The seccomp filter cannot be installed.
    #[error(
        "the sandbox requires a seccomp filter, which cannot be installed on this node. Use a node kernel and container \
         runtime that support seccomp filters. Providers, but not local-exec, can run without one: set the chart value \
         requireFence=false (omit --require-fence), and for Jobs, remove ASHLAR_REQUIRE_FENCE from jobs.extraEnv"
    )]
    NoSeccomp,
    /// Landlock cannot stop a `local-exec` command from killing its supervisor.
    #[error(
        "local-exec requires Landlock with signal scoping, which is unavailable on this node. Use a node kernel with \
         Landlock enabled (Linux 6.12 or newer), or run the Workspace in Jobs (chart value jobs.mode); requireFence=false \
         does not lift this requirement"
    )]
    NoSignalScope,
}

/// The Landlock features that a ruleset uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Level {
    /// The ABI version of the file access rights.
    file_abi: i32,
    /// Whether the program can send signals only to processes inside its sandbox.
    scopes_signals: bool,
    /// Whether the program can connect only to abstract Unix sockets that were created inside its sandbox.
    scopes_sockets: bool,
}

impl Level {
    fn confines_local_exec(self) -> bool {
        self.scopes_signals && self.scopes_sockets
    }

    fn limitations(self) -> Vec<&'static str> {
        let all = [
            (
                self.file_abi < 2,
                "Landlock cannot allow renames across directories before Linux 5.19, so they fail for providers",
            ),
            (
                self.file_abi < 3,
                "Landlock cannot restrict truncation before Linux 6.2, so seccomp denies truncate(2) to providers",
            ),
            (
                self.file_abi < 5,
                "Landlock cannot restrict ioctl on devices before Linux 6.10, but providers can open only the null, zero, \
                 full and random devices",
            ),
            (
                !self.scopes_signals,
                "without Landlock's signal scope (Linux 6.12), providers can send signals to other processes of their \
                 user, and leave processes running",
            ),
            (
                !self.scopes_sockets,
                "without Landlock's socket scope (Linux 6.12), providers can connect to abstract Unix sockets in the Pod",
            ),
        ];
        all.into_iter()
            .filter_map(|(applies, text)| applies.then_some(text))
            .collect()
    }
}

impl Sandbox {
    /// Enters the sandbox on a temporary thread, as a launch would. The calling thread is not restricted.
    pub fn probe() -> Self {
        match std::thread::Builder::new().spawn(os::probe) {
            Ok(thread) => thread
                .join()
                .unwrap_or_else(|_| Self::unavailable("the probe panicked")),
            Err(error) => {
                let error = ashlar_port::explain_spawn_error(error);
                Self::unavailable(&format!("failed to start the probe: {error}"))
            }
        }
    }

    fn unavailable(reason: &str) -> Self {
        Self {
            landlock: Err(reason.to_owned()),
            seccomp: Err(reason.to_owned()),
        }
    }

    /// Checks that providers can start with [`SandboxMode::Required`].
    pub fn check_providers(&self) -> Result<(), SandboxError> {
        match (&self.landlock, &self.seccomp) {
            (Err(_), _) => Err(SandboxError::NoLandlock),
            (_, Err(_)) => Err(SandboxError::NoSeccomp),
            _ => Ok(()),
        }
    }

    /// A sentence for each feature that this kernel's Landlock lacks, with the effect on providers.
    pub fn limitations(&self) -> Vec<&'static str> {
        match self.landlock {
            Ok(level) => level.limitations(),
            Err(_) => {
                vec!["without Landlock, a provider that starts can read and write all files of its user"]
            }
        }
    }

    /// Checks that sandboxed `local-exec` commands can start.
    pub fn check_local_exec(&self) -> Result<(), SandboxError> {
        match self.landlock {
            Ok(level) if level.confines_local_exec() => self.check_providers(),
            _ => Err(SandboxError::NoSignalScope),
        }
    }
}

impl fmt::Display for Sandbox {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let state = |enabled| if enabled { "on" } else { "off" };
        match &self.landlock {
            Ok(level) => write!(
                f,
                "Landlock available (file rules of ABI {}, signal scope {}, abstract socket scope {})",
                level.file_abi,
                state(level.scopes_signals),
                state(level.scopes_sockets)
            )?,
            Err(reason) => write!(f, "Landlock unavailable ({reason})")?,
        }
        match &self.seccomp {
            Ok(()) => write!(f, ", seccomp available"),
            Err(reason) => write!(f, ", seccomp unavailable ({reason})"),
        }
    }
}
