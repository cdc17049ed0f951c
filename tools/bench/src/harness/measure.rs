//! Measures a command's wall time, CPU time and peak memory with the kernel's counters.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};
use ashlar_testkit::process;
use wait4::{ResUse, Wait4 as _};

/// The deadline of an unmeasured command, such as `terraform init`. Large configurations and providers can take minutes.
pub(crate) const SETUP_TIMEOUT: Duration = Duration::from_secs(3600);

/// The cost of one command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub(crate) struct Cost {
    pub(crate) wall: Duration,
    /// User and system time of the program and of the children that it waited for.
    pub(crate) cpu: Duration,
    /// Largest resident set of the program or of one of its children, in bytes.
    pub(crate) peak: u64,
}

/// Runs a command that prepares a measurement.
pub(crate) fn set_up(command: &mut Command) -> Result<()> {
    process::output_from(command, Stdio::null(), SETUP_TIMEOUT).map(drop)
}

/// Runs `command` with both outputs in the file `log`. If it fails, the error quotes the end of the log.
pub(crate) fn run(command: &mut Command, log: &Path) -> Result<Cost> {
    let file = File::create(log).with_context(|| format!("cannot write {}", log.display()))?;
    command
        .stdin(Stdio::null())
        .stdout(file.try_clone()?)
        .stderr(file);
    let start = Instant::now();
    let child = command
        .spawn()
        .with_context(|| format!("cannot start {}", process::show(command)))?;
    let ResUse { status, rusage } = child.wait4()?;
    let wall = start.elapsed();
    if !status.success() {
        bail!(
            "{} failed ({status}); its output ends:\n{}",
            process::show(command),
            process::tail(log, 4000)?
        );
    }
    Ok(Cost {
        wall,
        cpu: rusage.utime + rusage.stime,
        peak: rusage.maxrss,
    })
}

/// Like [`run`], but the peak excludes providers. Also returns the sum of the providers' peaks, in bytes. Memory is sampled
/// every 5 ms.
pub(crate) fn run_with_providers(command: &mut Command, log: &Path) -> Result<(Cost, u64)> {
    let file = File::create(log).with_context(|| format!("cannot write {}", log.display()))?;
    command
        .stdin(Stdio::null())
        .stdout(file.try_clone()?)
        .stderr(file);
    let start = Instant::now();
    let child = command
        .spawn()
        .with_context(|| format!("cannot start {}", process::show(command)))?;
    let id = child.id();
    let exited = AtomicBool::new(false);
    let (waited, mut peaks) = thread::scope(|scope| {
        let sampler = scope.spawn(|| {
            let mut peaks = BTreeMap::new();
            while !exited.load(Ordering::Relaxed) {
                sample_peaks(id, &mut peaks);
                thread::sleep(Duration::from_millis(5));
            }
            peaks
        });
        let waited = child.wait4().map(|used| (used, start.elapsed()));
        exited.store(true, Ordering::Relaxed);
        (waited, sampler.join().unwrap_or_default())
    });
    let (ResUse { status, rusage }, wall) = waited?;
    if !status.success() {
        bail!(
            "{} failed ({status}); its output ends:\n{}",
            process::show(command),
            process::tail(log, 4000)?
        );
    }
    let sampled = peaks.remove(&id);
    let peak = match sampled {
        Some(sampled) if !peaks.is_empty() => sampled,
        // Without children, the kernel's figure is the program's exact peak.
        _ => rusage.maxrss,
    };
    let cost = Cost {
        wall,
        cpu: rusage.utime + rusage.stime,
        peak,
    };
    Ok((cost, peaks.values().sum()))
}

/// Records the peak memory of a process and of each descendant, in bytes. `exec` resets a process's peak, so each sample
/// replaces the previous one.
fn sample_peaks(root: u32, peaks: &mut BTreeMap<u32, u64>) {
    let mut processes = vec![root];
    let mut next = 0;
    while let Some(parent) = processes.get(next).copied() {
        next += 1;
        processes.extend(children(parent));
        if let Some(peak) = peak(parent) {
            peaks.insert(parent, peak);
        }
    }
}

/// The IDs of a process's children.
pub(crate) fn children(parent: u32) -> Vec<u32> {
    let tasks = fs::read_dir(format!("/proc/{parent}/task"))
        .into_iter()
        .flatten()
        .flatten();
    let lists: String = tasks
        .filter_map(|task| fs::read_to_string(task.path().join("children")).ok())
        .collect();
    lists
        .split_whitespace()
        .filter_map(|id| id.parse().ok())
        .collect()
}

/// The maximum resident memory of a running process so far, in bytes.
pub(crate) fn peak(id: u32) -> Option<u64> {
    let status = fs::read_to_string(format!("/proc/{id}/status")).ok()?;
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?;
    Some(peak.trim().strip_suffix(" kB")?.parse::<u64>().ok()? * 1024)
}

/// The median, or the lower of the two middle figures.
pub(crate) fn middle<T: Ord>(figures: impl Iterator<Item = T>) -> Option<T> {
    let mut sorted: Vec<T> = figures.collect();
    sorted.sort_unstable();
    let middle = sorted.len().checked_sub(1)? / 2;
    sorted.into_iter().nth(middle)
}

/// Applies [`middle`] to each figure separately. Returns `None` if `costs` is empty.
pub(crate) fn median(costs: &[Cost]) -> Option<Cost> {
    Some(Cost {
        wall: middle(costs.iter().map(|cost| cost.wall))?,
        cpu: middle(costs.iter().map(|cost| cost.cpu))?,
        peak: middle(costs.iter().map(|cost| cost.peak))?,
    })
}

/// Describes the machine's CPU and current load in one line.
pub(crate) fn machine() -> Result<String> {
    let read = |file: &str| fs::read_to_string(file).with_context(|| format!("cannot read {file}"));
    let cores = std::thread::available_parallelism()?;
    let cpu = read("/proc/cpuinfo")?;
    let model = cpu
        .lines()
        .find_map(|line| line.strip_prefix("model name")?.split_once(": "))
        .map_or("unknown model", |(_, name)| name);
    let load = read("/proc/loadavg")?;
    let Some((load, _)) = load.split_once(' ') else {
        bail!("/proc/loadavg is empty")
    };
    Ok(format!(
        "Measured on {cores} cores ({model}), load {load} before the run."
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_figure_has_its_own_median() {
        let cost = |wall, cpu, peak| Cost {
            wall: Duration::from_millis(wall),
            cpu: Duration::from_millis(cpu),
            peak,
        };
        assert_eq!(median(&[]), None);
        assert_eq!(median(&[cost(5, 6, 7)]), Some(cost(5, 6, 7)));
        assert_eq!(median(&[cost(5, 1, 9), cost(2, 2, 8)]), Some(cost(2, 1, 8)));
        assert_eq!(
            median(&[cost(9, 3, 2), cost(1, 4, 3), cost(5, 5, 1)]),
            Some(cost(5, 4, 2))
        );
    }
}
