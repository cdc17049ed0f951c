//! Creates a cgroup for each sandboxed program, which limits the program together with its descendants.
//!
//! Cgroups are created only below the cgroup of this process, so the container's limits still apply. The
//! *supervisor*, which is the process that launches the program, creates and removes the cgroup but does not join it.
//! A requested limit that cannot be set is an error.
//!
//! Behavior reference: Linux `Documentation/admin-guide/cgroup-v2.rst` and `cgroup-v1/`.

mod hierarchy;
mod usage;

use std::{
    fs, io,
    path::{Path, PathBuf},
};

use self::hierarchy::{Hierarchy, LEAF, Version};
pub(crate) use self::usage::{MemoryCgroup, MemoryUsage};

/// The period of the CPU quota. This is the kernel's default.
const CPU_PERIOD_MICROS: u64 = 100_000;
const PROCESSES: &str = "cgroup.procs";

/// Limits for one program together with its descendants. If none is set, no cgroup is created.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CgroupLimits {
    /// Maximum memory in bytes. The kernel kills a program that exceeds it.
    pub memory: Option<u64>,
    /// Maximum CPU time in thousandths of a core, at least 10. The kernel throttles a program that exceeds it.
    pub millicores: Option<u64>,
    /// Maximum number of processes and threads.
    pub tasks: Option<u64>,
}

#[derive(Clone, Copy)]
enum Limit {
    Memory(u64),
    Cpu(u64),
    Pids(u64),
}

impl Limit {
    fn controller(self) -> &'static str {
        match self {
            Limit::Memory(_) => "memory",
            Limit::Cpu(_) => "cpu",
            Limit::Pids(_) => "pids",
        }
    }

    fn set(self, directory: &Path, version: Version) -> io::Result<()> {
        let quota = |millicores: u64| millicores.saturating_mul(CPU_PERIOD_MICROS / 1000);
        let (file, value) = match (self, version) {
            (Limit::Memory(bytes), Version::V1) => ("memory.limit_in_bytes", bytes.to_string()),
            (Limit::Memory(bytes), Version::V2) => ("memory.max", bytes.to_string()),
            (Limit::Cpu(share), Version::V1) => ("cpu.cfs_quota_us", quota(share).to_string()),
            (Limit::Cpu(share), Version::V2) => ("cpu.max", format!("{} {CPU_PERIOD_MICROS}", quota(share))),
            (Limit::Pids(tasks), _) => ("pids.max", tasks.to_string()),
        };
        write(&directory.join(file), &value)?;

        // If the kernel accounts for swap, prevent the program from using it to exceed the limit.
        let (swap, value) = match (self, version) {
            (Limit::Memory(_), Version::V1) => ("memory.memsw.limit_in_bytes", &*value),
            (Limit::Memory(_), Version::V2) => ("memory.swap.max", "0"),
            _ => return Ok(()),
        };
        let swap = directory.join(swap);
        if swap.exists() {
            write(&swap, value)?;
        }
        Ok(())
    }
}

impl CgroupLimits {
    fn enabled(&self) -> impl Iterator<Item = Limit> {
        let all = [
            self.memory.map(Limit::Memory),
            self.millicores.map(Limit::Cpu),
            self.tasks.map(Limit::Pids),
        ];
        all.into_iter().flatten()
    }

    /// Enables the required controllers, and tests them by creating a cgroup. Call this before the first program
    /// starts. An error names the file that could not be written.
    pub fn prepare(&self) -> io::Result<()> {
        for limit in self.enabled() {
            let Hierarchy { parent, version } = Hierarchy::for_controller(limit.controller())?;
            if version == Version::V2 {
                delegate(&parent, limit.controller())?;
            }
        }

        Cgroup::create(self).map(drop)
    }
}

/// Enables a controller for the children of `parent`.
fn delegate(parent: &Path, controller: &str) -> io::Result<()> {
    // A cgroup that enables controllers for its children must have no processes, so move them into a leaf first. The
    // host's root cgroup is exempt from that rule, and is the only cgroup without a type file.
    if parent.join("cgroup.type").exists() {
        let leaf = parent.join(LEAF);
        create_directory(&leaf)?;
        for process in fs::read_to_string(parent.join(PROCESSES))?.lines() {
            // The process may have exited. If one remains in the parent, the write below fails.
            let _ = write(&leaf.join(PROCESSES), process);
        }
    }
    write(&parent.join("cgroup.subtree_control"), &format!("+{controller}"))
}

/// The cgroup of one program, with a directory in each hierarchy that limits it.
pub(crate) struct Cgroup {
    pub(crate) directories: Vec<PathBuf>,
}

impl Cgroup {
    /// Creates a cgroup that is named after this process's ID.
    pub(crate) fn create(limits: &CgroupLimits) -> io::Result<Self> {
        let mut group = Self {
            directories: Vec::new(),
        };
        for limit in limits.enabled() {
            let Hierarchy { parent, version } = Hierarchy::for_controller(limit.controller())?;
            let directory = parent.join(format!("ashlar-{}", std::process::id()));
            if !group.directories.contains(&directory) {
                create_directory(&directory)?;
                group.directories.push(directory.clone());
            }
            limit.set(&directory, version)?;
        }
        Ok(group)
    }

    /// Whether the OOM killer has killed a process in the cgroup.
    pub(crate) fn ran_out_of_memory(&self) -> bool {
        let files = self
            .directories
            .iter()
            .flat_map(|directory| ["memory.events", "memory.oom_control"].map(|file| directory.join(file)));
        let mut texts = files.filter_map(|file| fs::read_to_string(file).ok());
        texts.any(|text| {
            text.lines()
                .any(|line| line.strip_prefix("oom_kill ").is_some_and(|count| count != "0"))
        })
    }

    /// Prevents further forks in the cgroup, by killing its processes and lowering its task limit to 0.
    ///
    /// `cgroup.kill` needs cgroup v2 and Linux 5.14, and `pids.max` needs the `pids` controller. Both files can
    /// therefore be missing, so the caller must still kill the processes.
    pub(crate) fn kill(&self) {
        for directory in &self.directories {
            for (file, value) in [("cgroup.kill", "1"), ("pids.max", "0")] {
                let _ = write(&directory.join(file), value);
            }
        }
    }
}

impl Drop for Cgroup {
    /// Removes the cgroup. If it still has processes, it remains and continues to limit them.
    fn drop(&mut self) {
        for directory in &self.directories {
            let _ = fs::remove_dir(directory);
        }
    }
}

/// Moves this process into the cgroup at `directory`.
pub(crate) fn join(directory: &Path) -> io::Result<()> {
    // The ID 0 means the process that writes it.
    write(&directory.join(PROCESSES), "0")
}

fn create_directory(directory: &Path) -> io::Result<()> {
    fs::create_dir_all(directory).map_err(|error| with_path(directory, &error))
}

fn write(file: &Path, value: &str) -> io::Result<()> {
    fs::write(file, value).map_err(|error| with_path(file, &error))
}

fn with_path(path: &Path, error: &io::Error) -> io::Error {
    io::Error::new(error.kind(), format!("{}: {error}", path.display()))
}
