//! Reads the memory limit and usage of a cgroup, in version 1 or 2.

use std::{
    fs,
    path::{Path, PathBuf},
};

use super::hierarchy::Hierarchy;

/// Version 1 reports a missing limit as a number near `i64::MAX`.
const UNLIMITED: u64 = 1 << 62;

/// The names that differ between the two versions.
struct Interface {
    limit_file: &'static str,
    usage_file: &'static str,
    /// The prefix of the `memory.stat` counters that include descendants.
    stat_prefix: &'static str,
}

const V2: Interface = Interface {
    limit_file: "memory.max",
    usage_file: "memory.current",
    stat_prefix: "",
};
const V1: Interface = Interface {
    limit_file: "memory.limit_in_bytes",
    usage_file: "memory.usage_in_bytes",
    stat_prefix: "total_",
};

/// The memory of a cgroup that has a limit, in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct MemoryUsage {
    pub(crate) limit: u64,
    /// Excludes the page cache, which the kernel reclaims before it kills a process.
    pub(crate) used: u64,
}

/// A directory in the cgroup hierarchy that has the memory controller.
pub(crate) struct MemoryCgroup(pub(crate) PathBuf);

impl MemoryCgroup {
    /// Returns the cgroup of this process, if it is mounted.
    pub(crate) fn current() -> Option<Self> {
        Some(Self(Hierarchy::for_controller("memory").ok()?.parent))
    }

    /// Returns the usage of the cgroup or visible ancestor with the lowest limit, or `None` if there is no limit.
    pub(crate) fn usage(&self) -> Option<MemoryUsage> {
        let limited = self.0.ancestors().filter_map(read_usage);
        // If the limits are equal, choose the higher usage. That is the ancestor, whose usage includes its children's, so
        // it reaches the limit first.
        limited.min_by_key(|usage| (usage.limit, std::cmp::Reverse(usage.used)))
    }
}

fn read_usage(directory: &Path) -> Option<MemoryUsage> {
    V2.read(directory).or_else(|| V1.read(directory))
}

impl Interface {
    fn read(&self, directory: &Path) -> Option<MemoryUsage> {
        let read = |name: &str| fs::read_to_string(directory.join(name)).ok();
        let number = |name: &str| read(name)?.trim().parse::<u64>().ok();
        let limit = number(self.limit_file)?;
        let usage = number(self.usage_file)?;

        let stat = read("memory.stat").unwrap_or_default();
        let counter = |name: &str| {
            let mut lines = stat.lines().filter_map(|line| line.split_once(' '));
            let (_, value) = lines.find(|(key, _)| *key == name)?;
            value.parse::<u64>().ok()
        };

        // In version 1 this includes the limits of ancestors that are not mounted, such as the Pod's.
        let limit = limit.min(counter("hierarchical_memory_limit").unwrap_or(limit));
        let cache =
            ["active_file", "inactive_file"].map(|name| counter(&format!("{}{name}", self.stat_prefix)));
        let used = usage.saturating_sub(cache.into_iter().flatten().sum());
        (limit < UNLIMITED).then_some(MemoryUsage { limit, used })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reads the cgroup `child` from these files, and expects a limit and a usage.
    fn check(files: &[(&str, &str)], expected: Option<(u64, u64)>) {
        let root = tempfile::tempdir().unwrap();
        fs::create_dir(root.path().join("child")).unwrap();
        for (name, content) in files {
            fs::write(root.path().join(name), format!("{content}\n")).unwrap();
        }
        let usage = MemoryCgroup(root.path().join("child")).usage();
        assert_eq!(usage.map(|usage| (usage.limit, usage.used)), expected);
    }

    #[test]
    fn reads_version_2() {
        let current = ("child/memory.current", "900");
        let stat = ("child/memory.stat", "anon 1\ninactive_file 200\nactive_file 300");
        check(&[("child/memory.max", "1000"), current, stat], Some((1000, 400)));
        check(&[("child/memory.max", "max"), current, stat], None);
        check(&[], None);
        let parent = [("memory.max", "950"), ("memory.current", "920")];
        for own in ["max", "1000", "950"] {
            let files = [("child/memory.max", own), current, parent[0], parent[1]];
            check(&files, Some((950, 920)));
        }
    }

    #[test]
    fn reads_version_1() {
        let limit = |bytes| ("child/memory.limit_in_bytes", bytes);
        let unlimited = limit("9223372036854771712");
        let usage = ("child/memory.usage_in_bytes", "900");
        let cache = "active_file 1\ntotal_inactive_file 200\ntotal_active_file 300";
        check(
            &[limit("1000"), usage, ("child/memory.stat", cache)],
            Some((1000, 400)),
        );
        check(&[unlimited, usage], None);
        let inherited = ("child/memory.stat", "hierarchical_memory_limit 2000");
        check(&[unlimited, usage, inherited], Some((2000, 900)));
    }
}
