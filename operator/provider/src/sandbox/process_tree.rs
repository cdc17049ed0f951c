//! Lists the children of a process from `/proc`. The result can be outdated immediately.

use std::{fs, io};

use rustix::process::Pid;

/// Returns the children of `pid`. Uses the kernel's child lists if they exist, because a full scan is much slower.
pub(crate) fn children(pid: u32) -> Vec<Pid> {
    read_child_lists(pid).unwrap_or_else(|_| scan_all_processes(pid))
}

fn read_child_lists(pid: u32) -> io::Result<Vec<Pid>> {
    let mut children = Vec::new();
    for thread in fs::read_dir(format!("/proc/{pid}/task"))? {
        let list = fs::read_to_string(thread?.path().join("children"))?;
        let pids = list.split_whitespace().filter_map(|pid| pid.parse().ok());
        children.extend(pids.filter_map(Pid::from_raw));
    }
    Ok(children)
}

fn scan_all_processes(pid: u32) -> Vec<Pid> {
    let Ok(entries) = fs::read_dir("/proc") else {
        return Vec::new();
    };
    let processes = entries.filter_map(|entry| entry.ok()?.file_name().to_str()?.parse::<i32>().ok());
    let is_child = |child: &i32| {
        let stat = fs::read_to_string(format!("/proc/{child}/stat")).unwrap_or_default();
        // The command name can contain any character. It is followed by the state and the parent's ID.
        let parent = stat
            .rsplit_once(')')
            .and_then(|(_, rest)| rest.split_whitespace().nth(1)?.parse().ok());
        parent == Some(pid)
    };
    processes.filter(is_child).filter_map(Pid::from_raw).collect()
}
