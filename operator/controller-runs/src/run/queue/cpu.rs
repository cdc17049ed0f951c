//! Measures whether this process could use more CPU time.
//!
//! The queue compares two samples to decide whether more drift checks may run concurrently.

use std::fs;

/// The container's own cgroup, in versions 2 and 1.
const CGROUP_FILES: [&str; 2] = ["/sys/fs/cgroup/cpu.stat", "/sys/fs/cgroup/cpu/cpu.stat"];

/// Counters that only increase. The times are sums over all cores of the node.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct CpuSample {
    cores: u64,
    total: u64,
    idle: u64,
    /// The periods in which the container reached its CPU limit.
    throttled: u64,
}

impl CpuSample {
    pub(super) fn read() -> Self {
        let cgroup = CGROUP_FILES.iter().find_map(|path| fs::read_to_string(path).ok());
        let host = fs::read_to_string("/proc/stat").unwrap_or_default();
        Self::parse(&host, &cgroup.unwrap_or_default())
    }

    fn parse(host: &str, cgroup: &str) -> Self {
        let mut lines = host.lines().filter(|line| line.starts_with("cpu"));
        // The first line has the totals. Its fields after the eighth repeat parts of the first two, so they are skipped.
        let fields = lines
            .next()
            .unwrap_or_default()
            .split_whitespace()
            .skip(1)
            .take(8);
        let times: Vec<u64> = fields.filter_map(|field| field.parse().ok()).collect();

        let throttled = cgroup.lines().find_map(|line| line.strip_prefix("nr_throttled "));
        Self {
            cores: lines.count() as u64,
            total: times.iter().sum(),
            // Idle, and waiting for I/O.
            idle: times.iter().skip(3).take(2).sum(),
            throttled: throttled.and_then(|count| count.parse().ok()).unwrap_or(0),
        }
    }

    /// Whether a quarter of a core has been idle since `earlier`, and the container has stayed below its limit.
    pub(super) fn has_spare_time(self, earlier: Self) -> bool {
        let idle = self.idle.saturating_sub(earlier.idle);
        let total = self.total.saturating_sub(earlier.total);
        // `idle / total` is the idle share of all cores, so this tests `idle / total * cores > 1 / 4`.
        self.throttled == earlier.throttled && idle * self.cores * 4 > total
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_is_spare_if_a_core_is_partly_idle_and_the_container_is_not_throttled() {
        let sample = |busy: u64, idle: u64, throttled: u64| {
            let host = format!("cpu  {busy} 0 0 {idle} 0 0 0 0 9 9\ncpu0 1\ncpu1 1\nintr 5\n");
            CpuSample::parse(&host, &format!("nr_periods 7\nnr_throttled {throttled}\n"))
        };
        let start = sample(100, 100, 3);
        assert!(sample(134, 106, 3).has_spare_time(start));
        assert!(!sample(136, 104, 3).has_spare_time(start));
        assert!(!sample(100, 140, 4).has_spare_time(start));
        assert!(!CpuSample::parse("", "").has_spare_time(CpuSample::default()));
    }
}
