//! The cgroup that holds the node's Pods, on cgroup v1 and v2. No other cgroup is ever removed.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use std::{fs, io, thread};

use anyhow::{Context, Result};

/// Name of the cgroup, directly below the root of each hierarchy.
pub(super) const NAME: &str = "ashlar-node";
const MOUNT: &str = "/sys/fs/cgroup";

/// Creates the cgroup. The kubelet requires it to exist, with these controllers.
pub(super) fn create() -> Result<()> {
    let mount = Path::new(MOUNT);
    if let Ok(available) = fs::read_to_string(mount.join("cgroup.controllers")) {
        let required = |name: &&str| ["cpu", "cpuset", "hugetlb", "memory", "pids"].contains(name);
        for name in available.split_whitespace().filter(required) {
            fs::write(mount.join("cgroup.subtree_control"), format!("+{name}")).with_context(|| {
                format!("cannot enable the {name} controller in {MOUNT}; in a container, use the host's cgroup namespace")
            })?;
        }
    }
    for path in paths(mount)? {
        fs::create_dir_all(&path).with_context(|| format!("cannot create cgroup {}", path.display()))?;
    }
    Ok(())
}

/// Removes the cgroup and its descendants, if they exist.
pub(super) fn remove() -> Result<()> {
    // The processes of a killed run may still be exiting.
    let deadline = Instant::now() + Duration::from_secs(30);
    for path in paths(Path::new(MOUNT))? {
        while let Err(error) = remove_tree(&path) {
            if Instant::now() > deadline {
                return Err(error).with_context(|| format!("cannot remove cgroup {}", path.display()));
            }
            thread::sleep(Duration::from_millis(100));
        }
    }
    Ok(())
}

/// The cgroup's directory in each hierarchy: one on v2, one per controller on v1.
fn paths(mount: &Path) -> Result<Vec<PathBuf>> {
    if mount.join("cgroup.controllers").exists() {
        return Ok(vec![mount.join(NAME)]);
    }
    let hierarchies = subdirectories(mount).with_context(|| format!("cannot list {}", mount.display()))?;
    Ok(hierarchies.iter().map(|path| path.join(NAME)).collect())
}

/// A cgroup's files cannot be deleted, so `remove_dir_all` fails on it.
fn remove_tree(path: &Path) -> io::Result<()> {
    match subdirectories(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        children => {
            children?.iter().try_for_each(|child| remove_tree(child))?;
            fs::remove_dir(path)
        }
    }
}

fn subdirectories(path: &Path) -> io::Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in fs::read_dir(path)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            found.push(entry.path());
        }
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn v1_has_one_directory_per_hierarchy_and_v2_has_one() {
        let mount = tempfile::tempdir().unwrap();
        let mount = mount.path();
        fs::create_dir(mount.join("cpu,cpuacct")).unwrap();
        std::os::unix::fs::symlink("cpu,cpuacct", mount.join("cpu")).unwrap();
        assert_eq!(paths(mount).unwrap(), [mount.join("cpu,cpuacct").join(NAME)]);

        fs::write(mount.join("cgroup.controllers"), "cpu").unwrap();
        assert_eq!(paths(mount).unwrap(), [mount.join(NAME)]);
    }
}
