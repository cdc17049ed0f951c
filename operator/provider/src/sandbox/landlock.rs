//! Enforces the strongest Landlock ruleset that the kernel accepts.
//!
//! The reported ABI version is not reliable: some RHEL 9 kernels report version 6 and reject the signal scope. Each level is
//! therefore tried in turn. A failed attempt leaves the thread's file access unchanged.

use std::{
    error::Error,
    io,
    path::{Path, PathBuf},
};

use landlock::{
    ABI, Access, AccessFs, BitFlags, CompatLevel, Compatible, PathBeneath, PathFd, Ruleset, RulesetAttr,
    RulesetCreated, RulesetCreatedAttr, RulesetError, Scope,
};

use super::{LaunchRequest, Level, system_paths::SYSTEM};

const DEVICES: [&str; 4] = ["/dev/null", "/dev/zero", "/dev/random", "/dev/full"];

/// The levels to try, strongest first.
///
/// ABI 5 adds control of device ioctls, ABI 3 of truncation, and ABI 2 of renaming across directories. ABI 1 always
/// denies such renaming.
const LEVELS: [Level; 7] = [
    Level {
        scopes_signals: true,
        scopes_sockets: true,
        ..files_only(5)
    },
    Level {
        scopes_signals: true,
        ..files_only(5)
    },
    Level {
        scopes_sockets: true,
        ..files_only(5)
    },
    files_only(5),
    files_only(3),
    files_only(2),
    files_only(1),
];

const fn files_only(file_abi: i32) -> Level {
    Level {
        file_abi,
        scopes_signals: false,
        scopes_sockets: false,
    }
}

/// Why a ruleset was not enforced.
#[derive(Debug, thiserror::Error)]
pub(super) enum Failure {
    #[error("not built into the kernel, disabled at boot, or blocked by the container runtime")]
    Unsupported,
    #[error("the kernel rejected the ruleset: {0}")]
    Rejected(io::Error),
    /// Out of memory or file descriptors. A tenant can cause this failure on purpose, so it must never lead to trying a
    /// weaker level.
    #[error(transparent)]
    Exhausted(RulesetError),
}

impl From<RulesetError> for Failure {
    fn from(error: RulesetError) -> Self {
        let code = std::iter::successors(error.source(), |&cause| cause.source())
            .find_map(|cause| cause.downcast_ref::<io::Error>()?.raw_os_error());
        match code {
            Some(libc::ENOMEM | libc::EMFILE | libc::ENFILE) => Self::Exhausted(error),
            Some(code) => Self::Rejected(io::Error::from_raw_os_error(code)),
            None => Self::Unsupported,
        }
    }
}

/// Restricts the calling thread and its future children to the paths of the request.
pub(super) fn restrict(request: &LaunchRequest) -> Result<Level, Failure> {
    strongest(|level| Ok(enforce(request, level)?))
}

/// Calls `attempt` with each level until one succeeds, and returns that level.
fn strongest(attempt: impl Fn(Level) -> Result<(), Failure>) -> Result<Level, Failure> {
    let mut last = Failure::Unsupported;
    for level in LEVELS {
        match attempt(level) {
            Ok(()) => return Ok(level),
            Err(failure @ Failure::Exhausted(_)) => return Err(failure),
            Err(failure) => last = failure,
        }
    }
    Err(last)
}

fn enforce(request: &LaunchRequest, level: Level) -> Result<(), RulesetError> {
    let abi = ABI::from(level.file_abi);
    let mut ruleset = Ruleset::default()
        .set_compatibility(CompatLevel::HardRequirement)
        .handle_access(AccessFs::from_all(abi))?;
    if level.scopes_signals {
        ruleset = ruleset.scope(Scope::Signal)?;
    }
    if level.scopes_sockets {
        ruleset = ruleset.scope(Scope::AbstractUnixSocket)?;
    }

    let package = if request.is_user_command {
        Vec::new()
    } else {
        packages(&request.binary)
    };
    let requested = request.read.iter().chain(&package).map(PathBuf::as_path);
    let readable = SYSTEM.iter().map(Path::new).chain(requested);
    let ruleset = allow(ruleset.create()?, readable, AccessFs::from_read(abi))?;

    let devices = DEVICES.iter().map(Path::new);
    let ruleset = allow(ruleset, devices, AccessFs::ReadFile | AccessFs::WriteFile)?;

    let writable = request.write.iter().map(PathBuf::as_path);
    allow(ruleset, writable, AccessFs::from_all(abi))?.restrict_self()?;
    Ok(())
}

/// Returns the package directories that a plugin may read: the binary's directory and, if a mirror uses symbolic links,
/// the directory of the link's target. Following a link is safe: unpacked packages may not contain any, so only an
/// administrator can have created it.
fn packages(binary: &Path) -> Vec<PathBuf> {
    let real = binary.canonicalize().ok();
    let binaries = std::iter::once(binary).chain(real.as_deref());
    // Allow the binary's directory. If that is `/`, allow only the binary.
    let allowed = binaries.map(|binary| match binary.parent() {
        Some(directory) if directory.parent().is_some() => directory.to_owned(),
        _ => binary.to_owned(),
    });
    allowed.collect()
}

/// Adds a rule for each of the `paths` that exists.
fn allow<'a>(
    mut ruleset: RulesetCreated,
    paths: impl Iterator<Item = &'a Path>,
    access: BitFlags<AccessFs>,
) -> Result<RulesetCreated, RulesetError> {
    for path in paths {
        let Ok(file) = PathFd::new(path) else {
            continue;
        };
        // The kernel rejects directory rights on other file types.
        let access = if path.is_dir() {
            access
        } else {
            access & AccessFs::from_file(ABI::V5)
        };
        ruleset = ruleset.add_rule(PathBeneath::new(file, access))?;
    }
    Ok(ruleset)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn level(file_abi: i32, scopes_signals: bool, scopes_sockets: bool) -> Level {
        Level {
            file_abi,
            scopes_signals,
            scopes_sockets,
        }
    }
    use crate::sandbox::{Sandbox, SandboxError};

    fn select(accepts: impl Fn(Level) -> bool) -> Option<Level> {
        let rejected = || Failure::Rejected(io::Error::from_raw_os_error(libc::EINVAL));
        strongest(|level| accepts(level).then_some(()).ok_or_else(rejected)).ok()
    }

    #[test]
    fn a_rejected_signal_scope_disables_only_that_scope_and_local_exec() {
        let selected = select(|level| !level.scopes_signals).unwrap();
        assert_eq!(selected, level(5, false, true));
        let sandbox = Sandbox {
            landlock: Ok(selected),
            seccomp: Ok(()),
        };
        assert_eq!(sandbox.check_providers(), Ok(()));
        assert_eq!(sandbox.check_local_exec(), Err(SandboxError::NoSignalScope));
    }

    #[test]
    fn each_missing_feature_is_named() {
        let counts = LEVELS.map(|level| level.limitations().len());
        assert_eq!(counts, [0, 1, 1, 2, 3, 4, 5]);
    }

    #[test]
    fn older_kernels_get_all_the_file_rules_that_they_support() {
        for abi in 1..=5 {
            let selected =
                select(|level| level.file_abi <= abi && !level.scopes_signals && !level.scopes_sockets);
            let rights = |abi: i32| AccessFs::from_all(abi.into());
            assert_eq!(rights(selected.unwrap().file_abi), rights(abi));
        }
        assert_eq!(select(|_| true), Some(level(5, true, true)));
        assert_eq!(select(|_| false), None);
    }
}
