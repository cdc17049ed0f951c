//! The user and the resource limits of a launched program.
//!
//! The launcher sets them before the program runs, and child processes inherit them. Most limits apply to each process
//! separately. Only the cgroup limits a program together with its descendants.

use std::{ffi::OsString, io, num::NonZeroU32};

use rustix::process::{Resource, Rlimit};

use super::{CgroupLimits, os};

/// The user and resource limits of launched programs. The default sets none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ProcessLimits {
    /// The user and group ID to run as. Requires the launching process to be root.
    pub user: Option<NonZeroU32>,
    /// Maximum private memory of one process, in bytes. Address space that is only reserved does not count.
    pub memory: Option<u64>,
    /// Maximum number of open files and sockets of one process.
    pub open_files: Option<u64>,
    /// Maximum size of a written file, in bytes.
    pub file_size: Option<u64>,
    /// Maximum number of processes and threads of `user`, across all programs. Ignored if `user` is not set.
    pub processes: Option<u64>,
    /// Limits for each sandboxed program together with its descendants. Requires [`CgroupLimits::prepare`].
    pub cgroup: CgroupLimits,
}

const USER_FLAG: &str = "--user";

impl ProcessLimits {
    /// The launcher flag and the field of each resource limit.
    fn flags(&mut self) -> [(&'static str, &mut Option<u64>); 7] {
        [
            ("--memory", &mut self.memory),
            ("--open-files", &mut self.open_files),
            ("--file-size", &mut self.file_size),
            ("--processes", &mut self.processes),
            ("--cgroup-memory", &mut self.cgroup.memory),
            ("--cgroup-millicores", &mut self.cgroup.millicores),
            ("--cgroup-tasks", &mut self.cgroup.tasks),
        ]
    }

    /// Encodes the limits as launcher flags, which [`Self::set_flag`] parses.
    pub(crate) fn arguments(mut self) -> impl Iterator<Item = OsString> {
        let user = (USER_FLAG, self.user.map(|user| u64::from(user.get())));
        let flags = std::iter::once(user).chain(self.flags().map(|(flag, value)| (flag, *value)));
        flags
            .filter_map(|(flag, value)| Some([flag.into(), value?.to_string().into()]))
            .flatten()
    }

    pub(crate) fn is_flag(flag: &str) -> bool {
        flag == USER_FLAG || Self::default().flags().iter().any(|(name, _)| *name == flag)
    }

    /// Sets the limit that `flag` names. Returns `None` if the flag or the value is invalid.
    pub(crate) fn set_flag(&mut self, flag: &str, value: &str) -> Option<()> {
        let number = value.parse::<u64>().ok()?;
        if flag == USER_FLAG {
            // The kernel interprets the highest ID as "do not change the user".
            let id = u32::try_from(number).ok().filter(|id| *id != u32::MAX)?;
            self.user = Some(NonZeroU32::new(id)?);
        } else {
            let (_, limit) = self.flags().into_iter().find(|(name, _)| *name == flag)?;
            *limit = Some(number);
        }
        Some(())
    }

    /// Applies the limits to this process permanently. The process must have one thread, because the kernel changes the
    /// user of only the calling thread.
    pub(crate) fn apply(&self) -> io::Result<()> {
        let limits = [
            (Resource::Data, self.memory),
            (Resource::Nofile, self.open_files),
            (Resource::Fsize, self.file_size),
            (Resource::Nproc, self.user.and(self.processes)),
        ];
        for (resource, max) in limits {
            let Some(max) = max else { continue };
            // Never raise an existing limit.
            let existing = rustix::process::getrlimit(resource);
            let lower = |existing: Option<u64>| Some(existing.map_or(max, |existing| existing.min(max)));
            let limit = Rlimit {
                current: lower(existing.current),
                maximum: lower(existing.maximum),
            };
            rustix::process::setrlimit(resource, limit)?;
        }

        match self.user {
            Some(user) => os::switch_user(user.get()),
            None => Ok(()),
        }
    }
}

/// Prevents core dumps of this process and its children, which could contain credentials.
pub(crate) fn disable_core_dumps() -> io::Result<()> {
    let zero = Rlimit {
        current: Some(0),
        maximum: Some(0),
    };
    Ok(rustix::process::setrlimit(Resource::Core, zero)?)
}
