//! Measures how runs wait for a concurrency slot.

use std::time::Instant;

use prometheus_client::metrics::{gauge::Gauge, histogram::Histogram};

/// The queues in which runs wait.
#[derive(Clone, Copy)]
pub enum Lane {
    Fetch,
    Replicate,
    Plan,
    Apply,
    Preview,
}

impl Lane {
    pub(crate) const ALL: [Self; 5] = [
        Self::Fetch,
        Self::Replicate,
        Self::Plan,
        Self::Apply,
        Self::Preview,
    ];

    pub(crate) fn label(self) -> &'static str {
        match self {
            Self::Fetch => "fetch",
            Self::Replicate => "replicate",
            Self::Plan => "plan",
            Self::Apply => "apply",
            Self::Preview => "preview",
        }
    }
}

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
