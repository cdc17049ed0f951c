//! Measures how runs wait for a concurrency slot.

use std::time::Instant;

use prometheus_client::metrics::{gauge::Gauge, histogram::Histogram};

/// The metrics of one run queue.
pub struct QueueMetrics {
    pub depth: Gauge,
    pub wait: Histogram,
}

impl QueueMetrics {
    /// Counts a run as waiting until the result is dropped.
    pub fn enter(&self) -> Waiting<'_> {
        self.depth.inc();
        Waiting {
            metrics: self,
            since: Instant::now(),
        }
    }
}

pub struct Waiting<'a> {
    metrics: &'a QueueMetrics,
    since: Instant,
}

impl Drop for Waiting<'_> {
    fn drop(&mut self) {
        self.metrics.depth.dec();
        self.metrics.wait.observe(self.since.elapsed().as_secs_f64());
    }
}
