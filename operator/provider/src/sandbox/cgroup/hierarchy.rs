//! Finds the directory of this process's cgroup. See `cgroups(7)` and `proc_pid_mountinfo(5)` for the formats.

use std::{
    fs, io,
    path::{Component, Path, PathBuf},
};

/// The child cgroup for the container's own processes. In version 2, a cgroup that delegates controllers to its
/// children cannot contain processes.
pub(super) const LEAF: &str = "ashlar-operator";

/// The cgroup interface version, which can differ between the controllers of one host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Version {
    V1,
    V2,
}

/// The parent directory for new cgroups that use one controller.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Hierarchy {
    pub(super) parent: PathBuf,
    pub(super) version: Version,
}

impl Hierarchy {
    pub(super) fn for_controller(controller: &str) -> io::Result<Self> {
        let groups = fs::read_to_string("/proc/self/cgroup")?;
        let mounts = fs::read("/proc/self/mountinfo")?;
        Self::find(controller, &groups, &String::from_utf8_lossy(&mounts)).ok_or_else(|| {
            let message = format!("the {controller} cgroup controller is not mounted for this process");
            io::Error::new(io::ErrorKind::NotFound, message)
        })
    }

    fn find(controller: &str, groups: &str, mounts: &str) -> Option<Self> {
        let (version, path) = find_group(controller, groups)?;
        let mut parent = mounts
            .lines()
            .find_map(|line| directory_in_mount(line, controller, version, path))?;

        // This process may already have moved into the leaf.
        if parent.ends_with(LEAF) {
            parent.pop();
        }
        Some(Self { parent, version })
    }
}

/// Finds the cgroup among lines of the form `ID:CONTROLLERS:PATH`. The line for version 2 lists no controllers.
fn find_group<'a>(controller: &str, groups: &'a str) -> Option<(Version, &'a str)> {
    let mut groups = groups.lines().filter_map(|line| {
        let (_id, rest) = line.split_once(':')?;
        rest.split_once(':')
    });

    if let Some((_, path)) = groups
        .clone()
        .find(|(controllers, _)| lists(controllers, controller))
    {
        return Some((Version::V1, path));
    }
    let (_, path) = groups.find(|(controllers, _)| controllers.is_empty())?;
    Some((Version::V2, path))
}

/// The directory of the cgroup at `path`, if this line of `mountinfo` mounts it.
fn directory_in_mount(line: &str, controller: &str, version: Version, path: &str) -> Option<PathBuf> {
    // The line is `ID PARENT DEVICE ROOT MOUNT_POINT ... - TYPE SOURCE OPTIONS`.
    let (fields, kind) = line.split_once(" - ")?;
    let is_match = match version {
        Version::V1 => kind.starts_with("cgroup ") && lists(kind.rsplit(' ').next()?, controller),
        Version::V2 => kind.starts_with("cgroup2 "),
    };
    if !is_match {
        return None;
    }

    let mut fields = fields.split(' ').skip(3);
    let root = fields.next()?;
    let mount_point = fields.next()?;
    let relative = Path::new(path).strip_prefix(root).ok()?;
    let is_inside = relative
        .components()
        .all(|part| matches!(part, Component::Normal(_)));
    is_inside.then(|| Path::new(mount_point).join(relative))
}

/// Whether a comma-separated list contains `controller`.
fn lists(list: &str, controller: &str) -> bool {
    list.split(',').any(|name| name == controller)
}

#[cfg(test)]
mod tests {
    use super::*;

    const V1_MOUNTS: &str = "31 30 0:27 /pod/c /sys/fs/cgroup/cpuset rw - cgroup cgroup rw,cpuset\n\
                       32 30 0:28 /pod/c /sys/fs/cgroup/cpu,cpuacct rw master:9 - cgroup cgroup rw,cpu,cpuacct\n";
    const V2_MOUNTS: &str = "30 25 0:26 / /sys/fs/cgroup rw,nosuid - cgroup2 cgroup2 rw,nsdelegate\n";

    fn check(groups: &str, mounts: &str, expected: Option<(&str, Version)>) {
        let expected = expected.map(|(parent, version)| Hierarchy {
            parent: parent.into(),
            version,
        });
        assert_eq!(Hierarchy::find("cpu", groups, mounts), expected, "{groups}");
    }

    #[test]
    fn finds_the_cgroup_of_this_process() {
        check("0::/\n", V2_MOUNTS, Some(("/sys/fs/cgroup", Version::V2)));
        check(
            "0::/pod/c:1\n",
            V2_MOUNTS,
            Some(("/sys/fs/cgroup/pod/c:1", Version::V2)),
        );
        check(
            "0::/ashlar-operator\n",
            V2_MOUNTS,
            Some(("/sys/fs/cgroup", Version::V2)),
        );
        let hybrid = "3:cpuset:/pod/c\n2:cpu,cpuacct:/pod/c\n0::/\n";
        check(
            hybrid,
            &[V2_MOUNTS, V1_MOUNTS].concat(),
            Some(("/sys/fs/cgroup/cpu,cpuacct", Version::V1)),
        );
        check(hybrid, V2_MOUNTS, None);
        check("2:cpu,cpuacct:/other\n", V1_MOUNTS, None);
        check("0::/../other\n", V2_MOUNTS, None);
        check("", "", None);
    }
}
