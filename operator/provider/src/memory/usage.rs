//! Measures the memory use of processes, the container and the host.

use std::fs;

use crate::sandbox::{cgroup::MemoryCgroup, process_tree::children};

/// These two constants limit the search for descendants. Only a provider that deliberately hides its memory would exceed
/// them.
const MAX_DEPTH: usize = 8;
const MAX_DESCENDANTS: usize = 256;

/// Returns the bytes that a process and its descendants would free by exiting. File-backed pages are excluded, because
/// the processes of one binary share them.
pub(crate) fn private_memory(pid: u32) -> Option<u64> {
    let mut total = process_memory(pid)?;

    let mut level = vec![pid];
    let mut counted = 0;
    for _ in 0..MAX_DEPTH {
        let next = level.into_iter().flat_map(children);
        level = next
            .map(|child| child.as_raw_nonzero().get().cast_unsigned())
            .take(MAX_DESCENDANTS - counted)
            .collect();
        counted += level.len();
        total += level
            .iter()
            .filter_map(|child| process_memory(*child))
            .sum::<u64>();
    }
    Some(total)
}

fn process_memory(pid: u32) -> Option<u64> {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    match (parse_size(&status, "RssAnon:"), parse_size(&status, "RssShmem:")) {
        (Some(anonymous), Some(shared)) => Some(anonymous + shared),
        // Some sandboxed kernels report only the total.
        _ => parse_size(&status, "VmRSS:"),
    }
}

/// Parses a line such as `VmRSS:   12 kB`, and returns the size in bytes.
fn parse_size(text: &str, name: &str) -> Option<u64> {
    let line = text.lines().find_map(|line| line.strip_prefix(name))?;
    let kibibytes = line.trim().strip_suffix("kB")?.trim().parse::<u64>().ok()?;
    kibibytes.checked_mul(1024)
}

/// Returns the cgroup memory limit of this process in bytes, if it has one.
pub fn container_memory_limit() -> Option<u64> {
    Some(MemoryCgroup::current()?.usage()?.limit)
}

/// Returns how much of its memory limit the cgroup of this process uses, if it has one.
pub fn container_memory_percent() -> Option<u64> {
    let usage = MemoryCgroup::current()?.usage()?;
    usage.used.saturating_mul(100).checked_div(usage.limit)
}

/// Whether enough memory would be available after freeing `reclaimable` bytes: at least 40% of the container's limit,
/// and at least 25% of the host's memory.
pub fn has_spare_memory(reclaimable: u64) -> bool {
    let meminfo = fs::read_to_string("/proc/meminfo").unwrap_or_default();
    let host = parse_size(&meminfo, "MemAvailable:").zip(parse_size(&meminfo, "MemTotal:"));
    let container = MemoryCgroup::current().and_then(|cgroup| cgroup.usage());

    host.is_some_and(|(available, total)| available + reclaimable >= total / 4)
        && container.is_none_or(|usage| usage.used.saturating_sub(reclaimable) <= usage.limit / 10 * 6)
}

/// Whether the host or the container has less than 10% of its memory available.
pub(crate) fn is_under_pressure() -> bool {
    let is_host_low = fs::read_to_string("/proc/meminfo").is_ok_and(|text| is_host_memory_low(&text));
    let usage = MemoryCgroup::current().and_then(|cgroup| cgroup.usage());
    let is_container_low = usage.is_some_and(|usage| is_nearly_full(usage.used, usage.limit));
    is_host_low || is_container_low
}

fn is_host_memory_low(meminfo: &str) -> bool {
    let sizes = parse_size(meminfo, "MemAvailable:").zip(parse_size(meminfo, "MemTotal:"));
    sizes.is_some_and(|(available, total)| available < total / 10)
}

fn is_nearly_full(used: u64, limit: u64) -> bool {
    used > limit / 10 * 9
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_kernel_memory_statistics() {
        let text = "MemTotal:       1000 kB\nMemFree:  1 kB\nMemAvailable:     99 kB\n";
        assert_eq!(parse_size(text, "MemTotal:"), Some(1000 * 1024));
        assert_eq!(parse_size(text, "Missing:"), None);
        assert_eq!(parse_size("MemTotal: many kB", "MemTotal:"), None);
        assert!(is_host_memory_low(text));
        assert!(!is_host_memory_low(&text.replace("99", "100")));
        assert!(!is_host_memory_low(""));
        assert!(is_nearly_full(91, 100) && !is_nearly_full(90, 100) && !is_nearly_full(1 << 40, u64::MAX));
        // Without this allocation, an optimized test binary would stay below the threshold.
        let allocation = std::hint::black_box(vec![1_u8; 4 << 20]);
        assert!(private_memory(std::process::id()).unwrap() > 2 << 20);
        drop(allocation);
    }

    #[test]
    fn private_memory_includes_descendants() {
        use std::io::Read;
        let mut parent = std::process::Command::new("sh");
        parent
            .args(["-c", "sleep 600 & echo $!; wait"])
            .stdout(std::process::Stdio::piped());
        let mut parent = parent.spawn().unwrap();
        let mut output = [0; 1];
        parent.stdout.take().unwrap().read_exact(&mut output).unwrap();
        let (own, total) = (
            process_memory(parent.id()).unwrap(),
            private_memory(parent.id()).unwrap(),
        );
        for process in children(parent.id()) {
            rustix::process::kill_process(process, rustix::process::Signal::KILL).unwrap();
        }
        parent.wait().unwrap();
        assert!(total > own && own > 0);
    }
}
