//! Reads how much the node has computed and written.

use std::fs;
use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use ashlar_testkit::process::Process;

/// The cgroup of the node's Pods, in versions 1 and 2.
const PODS_V1: &str = "/sys/fs/cgroup/cpuacct/ashlar-node/cpuacct.usage";
const PODS_V2: &str = "/sys/fs/cgroup/ashlar-node/cpu.stat";
/// The unit of `/proc/stat`.
const TICK: Duration = Duration::from_millis(10);
const PAGE_BYTES: u64 = 4096;

#[derive(Clone, Copy, Default)]
pub(super) struct Usage {
    /// The CPU time of the operator's Pods and those of Jobs.
    pub(super) pods_cpu: Duration,
    /// The CPU time of the whole machine, except for this process, which contains the stand-in for AWS.
    pub(super) node_cpu: Duration,
    /// The bytes that were written to the page cache.
    pub(super) written: u64,
}

impl Usage {
    fn read() -> Result<Self> {
        let pods_cpu = match fs::read_to_string(PODS_V1) {
            Ok(text) => Duration::from_nanos(text.trim().parse()?),
            Err(_) => Duration::from_micros(counters(PODS_V2, "usage_usec")?[0]),
        };
        // The fields are user, nice, system, idle, iowait, irq and softirq.
        let times = counters("/proc/stat", "cpu")?;
        let busy: u64 = [0, 1, 2, 5, 6].iter().filter_map(|index| times.get(*index)).sum();
        let own = Process::find(std::process::id().cast_signed()).context("cannot read /proc")?;

        Ok(Self {
            pods_cpu,
            node_cpu: TICK.mul_f64(busy as f64).saturating_sub(own.cpu_time()?),
            written: counters("/proc/vmstat", "nr_dirtied")?[0] * PAGE_BYTES,
        })
    }

    fn minus(self, other: Self) -> Self {
        Self {
            pods_cpu: self.pods_cpu.saturating_sub(other.pods_cpu),
            node_cpu: self.node_cpu.saturating_sub(other.node_cpu),
            written: self.written.saturating_sub(other.written),
        }
    }

    pub(super) fn times(self, factor: f64) -> Self {
        Self {
            pods_cpu: self.pods_cpu.mul_f64(factor),
            node_cpu: self.node_cpu.mul_f64(factor),
            written: (self.written as f64 * factor) as u64,
        }
    }
}

/// Measures the usage of some work, beyond that of the node at rest.
pub(super) struct Meter {
    idle_per_second: Usage,
}

impl Meter {
    /// `rest` must wait as the measured work does, without causing any.
    pub(super) fn calibrate(rest: impl FnOnce() -> Result<()>) -> Result<Self> {
        let (usage, elapsed) = total(rest)?;
        Ok(Self {
            idle_per_second: usage.times(elapsed.as_secs_f64().recip()),
        })
    }

    pub(super) fn measure(&self, work: impl FnOnce() -> Result<()>) -> Result<Usage> {
        let (usage, elapsed) = total(work)?;
        Ok(usage.minus(self.idle_per_second.times(elapsed.as_secs_f64())))
    }
}

fn total(work: impl FnOnce() -> Result<()>) -> Result<(Usage, Duration)> {
    let (before, start) = (Usage::read()?, Instant::now());
    work()?;
    Ok((Usage::read()?.minus(before), start.elapsed()))
}

/// The numbers on the line of `file` that starts with the word `name`. There is at least one.
fn counters(file: &str, name: &str) -> Result<Vec<u64>> {
    let text = fs::read_to_string(file).with_context(|| format!("cannot read {file}"))?;
    let line = text
        .lines()
        .find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
    let numbers = Vec::from_iter(
        line.into_iter()
            .flat_map(str::split_whitespace)
            .map_while(|word| word.parse().ok()),
    );
    Some(numbers)
        .filter(|numbers| !numbers.is_empty())
        .with_context(|| format!("{file} has no counter {name}"))
}
