//! Prometheus counters and gauges for the pool of reusable provider processes.

use std::{
    collections::VecDeque,
    fmt,
    sync::{
        Arc,
        atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed},
    },
};

use parking_lot::Mutex;
use prometheus_client::{
    collector::Collector,
    encoding::{DescriptorEncoder, EncodeMetric, prometheus_text},
    metrics::{MetricType, counter::ConstCounter, gauge::ConstGauge},
    registry::Registry,
};

use super::{PoolKey, StopReason};

/// Limits the list of failed processes, whose Workspaces may never run again.
const MAX_FAILED: usize = 1024;

/// The tenant and program digest of each failed process that has not been replaced yet.
type FailedProcesses = VecDeque<(Arc<str>, [u8; 32])>;

/// Counters and gauges of a pool.
#[derive(Debug, Default)]
pub struct PoolMetrics {
    started: AtomicU64,
    restarted: AtomicU64,
    failed_starts: AtomicU64,
    failed: Mutex<FailedProcesses>,
    reused: AtomicU64,
    stopped: [AtomicU64; StopReason::ALL.len()],
    idle: AtomicUsize,
    in_use: AtomicUsize,
    idle_memory: AtomicU64,
}

impl PoolMetrics {
    pub(crate) fn record_failed_start(&self) {
        self.failed_starts.fetch_add(1, Relaxed);
    }

    pub(crate) fn record_start(&self, key: &PoolKey) {
        self.started.fetch_add(1, Relaxed);

        // A start counts as a restart if a process of the same tenant and program has failed.
        let mut failed = self.failed.lock();
        let predecessor = failed
            .iter()
            .position(|(tenant, program)| *tenant == key.tenant && *program == key.program);
        if let Some(index) = predecessor {
            failed.remove(index);
            self.restarted.fetch_add(1, Relaxed);
        }
    }

    pub(crate) fn record_reuse(&self) {
        self.reused.fetch_add(1, Relaxed);
    }

    pub(crate) fn record_stop(&self, key: &PoolKey, reason: StopReason) {
        if matches!(
            reason,
            StopReason::Crashed | StopReason::Failed | StopReason::ApplyError
        ) {
            let mut failed = self.failed.lock();
            failed.push_front((key.tenant.clone(), key.program));
            failed.truncate(MAX_FAILED);
        }
        self.stopped[reason as usize].fetch_add(1, Relaxed);
    }

    pub(crate) fn set_idle(&self, count: usize) {
        self.idle.store(count, Relaxed);
    }

    pub(crate) fn set_idle_memory(&self, bytes: u64) {
        self.idle_memory.store(bytes, Relaxed);
    }

    pub(crate) fn record_lease(&self) {
        self.in_use.fetch_add(1, Relaxed);
    }

    pub(crate) fn record_release(&self) {
        self.in_use.fetch_sub(1, Relaxed);
    }

    /// Returns the number of processes started for runs.
    pub fn started_total(&self) -> u64 {
        self.started.load(Relaxed)
    }

    /// Returns how often a run reused an idle process.
    pub fn reused_total(&self) -> u64 {
        self.reused.load(Relaxed)
    }

    /// Returns the number of processes that stopped for this reason.
    pub fn stopped_total(&self, reason: StopReason) -> u64 {
        self.stopped[reason as usize].load(Relaxed)
    }

    /// Returns the private memory of the idle processes, in bytes.
    pub fn idle_memory(&self) -> u64 {
        self.idle_memory.load(Relaxed)
    }

    /// Returns the number of processes in use and the number of idle processes.
    pub fn process_counts(&self) -> (usize, usize) {
        (self.in_use.load(Relaxed), self.idle.load(Relaxed))
    }

    /// Encodes the metrics under their full names. Call it from a collector whose registry has no prefix.
    pub fn encode_metrics(&self, encoder: &mut DescriptorEncoder) -> fmt::Result {
        self.snapshot().encode_into(encoder)
    }

    /// Returns the metrics in the Prometheus text format, ready to be appended to other metrics.
    pub fn exposition(&self) -> String {
        let mut registry = Registry::default();
        registry.register_collector(Box::new(self.snapshot()));
        let mut text = String::new();
        // Writing to a String cannot fail.
        let _ = prometheus_text::encode(&mut text, &registry);
        text
    }

    fn snapshot(&self) -> Snapshot {
        let (in_use, idle) = self.process_counts();
        Snapshot {
            counters: [
                Counter {
                    name: "ashlar_provider_started",
                    help: "Provider processes started for runs.",
                    value: self.started_total(),
                },
                Counter {
                    name: "ashlar_provider_reused",
                    help: "Times a run reused an idle provider process or joined a shared one.",
                    value: self.reused_total(),
                },
                Counter {
                    name: "ashlar_provider_restarted",
                    help: "Provider processes started to replace one that crashed or failed a call.",
                    value: self.restarted.load(Relaxed),
                },
                Counter {
                    name: "ashlar_provider_start_failures",
                    help: "Provider processes that failed before returning their schema.",
                    value: self.failed_starts.load(Relaxed),
                },
            ],
            stopped: StopReason::ALL.map(|reason| (reason.as_str(), self.stopped_total(reason))),
            processes: [("in_use", in_use), ("idle", idle)],
            idle_memory: self.idle_memory(),
        }
    }
}

/// The values of one scrape.
#[derive(Debug)]
struct Snapshot {
    counters: [Counter; 4],
    stopped: [(&'static str, u64); StopReason::ALL.len()],
    processes: [(&'static str, usize); 2],
    idle_memory: u64,
}

/// A counter without labels.
#[derive(Clone, Copy, Debug)]
struct Counter {
    name: &'static str,
    help: &'static str,
    value: u64,
}

impl Snapshot {
    fn encode_into(&self, encoder: &mut DescriptorEncoder) -> fmt::Result {
        for Counter { name, help, value } in self.counters {
            let metric = encoder.encode_descriptor(name, help, None, MetricType::Counter)?;
            ConstCounter::new(value).encode(metric)?;
        }

        let help = "Provider processes that exited or were stopped, by reason.";
        let mut family =
            encoder.encode_descriptor("ashlar_provider_ended", help, None, MetricType::Counter)?;
        for (reason, value) in self.stopped {
            ConstCounter::new(value).encode(family.encode_family(&[("reason", reason)])?)?;
        }

        let name = "ashlar_provider_processes";
        let help = "Running provider processes, by state.";
        let mut family = encoder.encode_descriptor(name, help, None, MetricType::Gauge)?;
        for (state, value) in self.processes {
            gauge(value).encode(family.encode_family(&[("state", state)])?)?;
        }

        let name = "ashlar_provider_idle_memory_bytes";
        let help = "Private memory of idle provider processes.";
        gauge(self.idle_memory).encode(encoder.encode_descriptor(name, help, None, MetricType::Gauge)?)
    }
}

impl Collector for Snapshot {
    fn encode(&self, mut encoder: DescriptorEncoder) -> fmt::Result {
        self.encode_into(&mut encoder)
    }
}

fn gauge(value: impl TryInto<i64>) -> ConstGauge {
    ConstGauge::new(value.try_into().unwrap_or(i64::MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exposition_includes_every_metric() {
        let metrics = PoolMetrics::default();
        let key = |tenant: &str| PoolKey {
            tenant: tenant.into(),
            launch: [0; 32],
            program: [0; 32],
            config: None,
        };
        metrics.record_stop(&key("a"), StopReason::Crashed);
        metrics.record_stop(&key("b"), StopReason::Idle);
        for tenant in ["b", "a", "a"] {
            metrics.record_start(&key(tenant));
        }
        metrics.record_failed_start();
        metrics.record_lease();
        metrics.set_idle(3);
        let text = metrics.exposition();
        for line in [
            "ashlar_provider_started_total 3",
            "ashlar_provider_restarted_total 1",
            "ashlar_provider_start_failures_total 1",
            "ashlar_provider_reused_total 0",
            "ashlar_provider_ended_total{reason=\"crashed\"} 1",
            "ashlar_provider_ended_total{reason=\"shutdown\"} 0",
            "ashlar_provider_processes{state=\"in_use\"} 1",
            "ashlar_provider_processes{state=\"idle\"} 3",
            "# TYPE ashlar_provider_ended_total counter",
            "# TYPE ashlar_provider_idle_memory_bytes gauge",
        ] {
            assert!(
                text.lines().any(|actual| actual == line),
                "{line} is not in\n{text}"
            );
        }
    }
}
