//! Runs each start of a program in its own cgroup, like a container, and reads the CPU time and memory of those cgroups.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result};
use ashlar_testkit::process::ExitHook;
use tempfile::TempDir;

/// The subcommand of a Job.
pub(super) const JOB: &str = "job";
const MOUNT: &str = "/sys/fs/cgroup";
const HINT: &str = "this benchmark needs cgroups with the memory controller: run it as root, and in a container, use \
                    the host's cgroup namespace and a writable /sys/fs/cgroup";
/// Processes may still be exiting, so the removal is repeated.
const REMOVE: &str = r#"for attempt in $(seq 300); do
    find "$@" -depth -type d -delete; [ -e "$1" ] || [ -e "$2" ] || break; sleep 0.1
done"#;

/// The names that differ between the versions of cgroups.
#[derive(Debug, PartialEq)]
struct Interface {
    limit: &'static str,
    /// Writing 0 to this file prevents swapping.
    swap: &'static str,
    /// The file that has the counter `oom_kill`.
    events: &'static str,
    /// The counter of anonymous memory in `memory.stat`.
    anonymous: &'static str,
}

const V1: Interface = Interface {
    limit: "memory.limit_in_bytes",
    swap: "memory.swappiness",
    events: "memory.oom_control",
    anonymous: "total_rss",
};
const V2: Interface = Interface {
    limit: "memory.max",
    swap: "memory.swap.max",
    events: "memory.events",
    anonymous: "anon",
};

/// One cgroup. In version 2, its two directories are the same.
#[derive(Debug, PartialEq)]
struct Cgroup {
    interface: &'static Interface,
    memory: PathBuf,
    cpu: PathBuf,
}

impl Cgroup {
    /// The parent for new cgroups. `membership` is the text of `/proc/self/cgroup`.
    fn parent(membership: &str) -> Option<Self> {
        let own = |controller: &str| {
            let mut entries = membership
                .lines()
                .filter_map(|line| line.split_once(':')?.1.split_once(":/"));
            let (_, path) = entries.find(|(names, _)| names.split(',').any(|name| name == controller))?;
            Some(Path::new(path))
        };
        if let Some(memory) = own("memory") {
            return Some(Self {
                interface: &V1,
                memory: Path::new(MOUNT).join("memory").join(memory),
                cpu: Path::new(MOUNT).join("cpuacct").join(own("cpuacct")?),
            });
        }
        // In version 2, a cgroup that contains processes cannot give controllers to its children.
        let directory = Path::new(MOUNT).join(own("")?.parent().unwrap_or(Path::new("")));
        Some(Self {
            interface: &V2,
            memory: directory.clone(),
            cpu: directory,
        })
    }
}

/// The parent cgroup of the containers. It is removed when this is dropped or the process dies.
pub(super) struct Containers {
    cgroup: Cgroup,
    /// The memory limit of each container, in bytes.
    limit: Option<u64>,
    scripts: TempDir,
    _cleanup: ExitHook,
}

/// One start of a program, with its descendants. It remains after they have exited.
pub(super) struct Container {
    /// The program's first argument.
    pub(super) subcommand: String,
    process_id: u32,
    directory: PathBuf,
}

/// Memory in bytes. It excludes the page cache of providers, which the kernel can reclaim.
#[derive(Clone, Copy, Default)]
pub(super) struct Memory {
    /// The anonymous memory of all processes, and the resident mapped files of the first one.
    pub(super) total: u64,
    /// The resident memory of the first process.
    pub(super) first_process: u64,
}

impl Containers {
    pub(super) fn create(limit: Option<u64>) -> Result<Self> {
        let membership = fs::read_to_string("/proc/self/cgroup").context(HINT)?;
        let mut cgroup = Cgroup::parent(&membership).context(HINT)?;
        let scripts = tempfile::Builder::new().prefix("ashlar-bench-").tempdir()?;
        let name = scripts.path().file_name().unwrap_or_default();
        cgroup.memory.push(name);
        cgroup.cpu.push(name);
        let cleanup = ExitHook::new(REMOVE, &[&cgroup.memory, &cgroup.cpu])?;
        for directory in [&cgroup.memory, &cgroup.cpu] {
            fs::create_dir_all(directory)
                .with_context(|| format!("cannot create the cgroup {}; {HINT}", directory.display()))?;
        }
        if *cgroup.interface == V2 {
            fs::write(cgroup.memory.join("cgroup.subtree_control"), "+memory").with_context(|| {
                format!(
                    "cannot enable the memory controller in {}; {HINT}",
                    cgroup.memory.display()
                )
            })?;
        }
        Ok(Self {
            cgroup,
            limit,
            scripts,
            _cleanup: cleanup,
        })
    }

    /// Returns a script that moves itself into a new container, and then becomes `program`.
    pub(super) fn wrap(&self, program: &Path, hidden_from_jobs: Option<&Path>) -> Result<PathBuf> {
        let quote = |path: &Path| format!("'{}'", path.display().to_string().replace('\'', r"'\''"));
        let Interface { limit, swap, .. } = self.cgroup.interface;
        let set_limit = self
            .limit
            .map(|bytes| format!("echo {bytes} > \"$memory/{limit}\""));
        let start_job = hidden_from_jobs.map(|directory| {
            format!(
                r#"[ "$1" != {JOB} ] || exec unshare --mount sh -ec 'mount -t tmpfs none "$0"; exec "$@"' {} {} "$@""#,
                quote(directory),
                quote(program)
            )
        });
        let script = format!(
            r#"#!/bin/sh -e
memory={}/"$1-$$" cpu={}/"$1-$$"
mkdir -p "$memory" "$cpu"
{}
[ ! -e "$memory/{swap}" ] || echo 0 > "$memory/{swap}"
echo $$ > "$memory/cgroup.procs"
echo $$ > "$cpu/cgroup.procs"
{}
exec {} "$@"
"#,
            quote(&self.cgroup.memory),
            quote(&self.cgroup.cpu),
            set_limit.unwrap_or_default(),
            start_job.unwrap_or_default(),
            quote(program),
        );
        let file = self.scripts.path().join(program.file_name().unwrap_or_default());
        fs::write(&file, script)?;
        fs::set_permissions(&file, fs::Permissions::from_mode(0o755))?;
        Ok(file)
    }

    /// The CPU time of all containers so far, including the processes that have exited.
    pub(super) fn cpu_time(&self) -> Result<Duration> {
        if *self.cgroup.interface == V2 {
            return counter(&self.cgroup.cpu.join("cpu.stat"), "usage_usec").map(Duration::from_micros);
        }
        let nanoseconds = read(&self.cgroup.cpu.join("cpuacct.usage"))?;
        Ok(Duration::from_nanos(nanoseconds.trim().parse()?))
    }

    pub(super) fn list(&self) -> Result<Vec<Container>> {
        let entries = fs::read_dir(&self.cgroup.memory)?.flatten();
        let containers = entries.filter_map(|entry| {
            let name = entry.file_name();
            let (subcommand, process_id) = name.to_str()?.rsplit_once('-')?;
            Some(Container {
                subcommand: subcommand.to_owned(),
                process_id: process_id.parse().ok()?,
                directory: entry.path(),
            })
        });
        Ok(containers.collect())
    }

    /// Zero if the container's first process has exited.
    pub(super) fn memory(&self, container: &Container) -> Result<Memory> {
        let status = fs::read_to_string(format!("/proc/{}/status", container.process_id)).unwrap_or_default();
        let (Some(mapped), Some(resident)) = (field(&status, "RssFile:"), field(&status, "VmRSS:")) else {
            return Ok(Memory::default());
        };
        let stat = container.directory.join("memory.stat");
        Ok(Memory {
            total: counter(&stat, self.cgroup.interface.anonymous)? + mapped * 1024,
            first_process: resident * 1024,
        })
    }

    /// The number of processes that the kernel has killed for lack of memory.
    pub(super) fn oom_kills(&self) -> Result<u64> {
        let events = self.cgroup.interface.events;
        let kills = |container: &Container| counter(&container.directory.join(events), "oom_kill");
        self.list()?.iter().map(kills).sum()
    }
}

fn read(file: &Path) -> Result<String> {
    fs::read_to_string(file).with_context(|| format!("cannot read {}", file.display()))
}

fn counter(file: &Path, name: &str) -> Result<u64> {
    field(&read(file)?, name).with_context(|| format!("{} has no counter {name}", file.display()))
}

/// The number after `name` on the line that starts with that word.
fn field(text: &str, name: &str) -> Option<u64> {
    text.lines().find_map(|line| {
        let mut words = line.split_whitespace();
        words.next().filter(|word| *word == name)?;
        words.next()?.parse().ok()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(membership: &str, interface: &'static Interface, memory: &str, cpu: &str) {
        let expected = Cgroup {
            interface,
            memory: Path::new(MOUNT).join(memory),
            cpu: Path::new(MOUNT).join(cpu),
        };
        assert_eq!(Cgroup::parent(membership), Some(expected));
    }

    #[test]
    fn new_cgroups_are_children_in_version_1_and_siblings_in_version_2() {
        check(
            "4:memory:/a/b\n2:cpu,cpuacct:/\n0::/c\n",
            &V1,
            "memory/a/b",
            "cpuacct",
        );
        check("0::/user.slice/a.scope\n", &V2, "user.slice", "user.slice");
        check("0::/\n", &V2, "", "");
        assert_eq!(Cgroup::parent("4:memory:/\n"), None);
    }

    #[test]
    fn a_field_is_found_by_its_whole_name() {
        assert_eq!(field("oom_kill_disable 0\noom_kill 2\n", "oom_kill"), Some(2));
        assert_eq!(field("RssFile:\t   12 kB\n", "RssFile:"), Some(12));
        assert_eq!(field("anon_thp 1\n", "anon"), None);
    }
}
