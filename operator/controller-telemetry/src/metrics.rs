//! The registry of Prometheus metrics. Labels have fixed values, except for the names of namespaces and objects.

use std::{fmt, sync::Arc, time::Duration};

use ashlar_controller_model::run::measurements::DURATION_BOUNDS;
use ashlar_provider::WarmPool;
use prometheus_client::{
    collector::Collector,
    encoding::{DescriptorEncoder, prometheus_text},
    metrics::{
        counter::Counter,
        family::Family,
        gauge::Gauge,
        histogram::{Histogram, exponential_buckets},
    },
    registry::Registry,
};

use crate::{
    integrations::IntegrationMetrics,
    problems::ProblemGauge,
    queue::{Lane, QueueMetrics},
    retained_states::RetainedStatesGauge,
    runs::{Label, RunMetrics, result_counters},
    workspaces::WorkspaceGauges,
};

pub const CONTENT_TYPE: &str = "text/plain; version=0.0.4; charset=utf-8";

pub struct Metrics {
    registry: Registry,
    reconciles: Family<[Label; 1], Counter>,
    reconcile_duration: Histogram,
    queue_depth: Family<[Label; 1], Gauge>,
    queue_wait: Family<[Label; 1], Histogram>,
    pub runs: RunMetrics,
    pub integrations: IntegrationMetrics,
    pub problems: ProblemGauge,
    pub workspaces: WorkspaceGauges,
    pub retained_states: RetainedStatesGauge,
}

#[derive(Clone, Copy)]
pub enum ReconcileResult {
    Succeeded,
    /// The Workspace changed during the reconcile, which is repeated.
    Conflict,
    Failed,
}

impl ReconcileResult {
    fn label(self) -> &'static str {
        match self {
            Self::Succeeded => "succeeded",
            Self::Conflict => "conflict",
            Self::Failed => "failed",
        }
    }
}

impl Default for Metrics {
    fn default() -> Self {
        Self::new(None)
    }
}

impl Metrics {
    pub fn new(pool: Option<Arc<WarmPool>>) -> Self {
        use ReconcileResult::{Conflict, Failed, Succeeded};

        let mut registry = Registry::default();
        let build = Family::<[Label; 1], Gauge>::default();
        build
            .get_or_create(&[("version", env!("CARGO_PKG_VERSION"))])
            .set(1);
        registry.register(
            "ashlar_build_info",
            "Always 1, with the operator's version",
            build,
        );

        let results = [Succeeded, Conflict, Failed].map(ReconcileResult::label);
        let reconciles = result_counters(
            &mut registry,
            "ashlar_reconcile",
            "Reconciles, by result",
            &results,
        );
        let reconcile_duration = Histogram::new(exponential_buckets(0.001, 4.0, 9));
        registry.register(
            "ashlar_reconcile_duration_seconds",
            "Duration of reconciles, which do not wait for runs",
            reconcile_duration.clone(),
        );

        let queue_depth = Family::<[Label; 1], Gauge>::default();
        registry.register(
            "ashlar_queue_depth",
            "Runs that are waiting for a concurrency slot in this replica",
            queue_depth.clone(),
        );
        let queue_wait =
            Family::<[Label; 1], Histogram>::new_with_constructor(|| Histogram::new(DURATION_BOUNDS));
        registry.register(
            "ashlar_queue_wait_seconds",
            "Time that runs waited for a concurrency slot in this replica",
            queue_wait.clone(),
        );

        let runs = RunMetrics::register(&mut registry);
        let integrations = IntegrationMetrics::register(&mut registry);
        let problems = ProblemGauge::default();
        registry.register_collector(Box::new(problems.clone()));
        let workspaces = WorkspaceGauges::new(problems.clone());
        registry.register_collector(Box::new(workspaces.clone()));
        let retained_states = RetainedStatesGauge::default();
        registry.register_collector(Box::new(retained_states.clone()));
        if let Some(pool) = pool {
            registry.register_collector(Box::new(ProviderPool(pool)));
        }

        let metrics = Self {
            registry,
            reconciles,
            reconcile_duration,
            queue_depth,
            queue_wait,
            runs,
            integrations,
            problems,
            workspaces,
            retained_states,
        };
        for lane in Lane::ALL {
            metrics.queue(lane);
        }
        metrics
    }

    pub fn record_reconcile(&self, result: ReconcileResult, elapsed: Duration) {
        self.reconciles.get_or_create(&[("result", result.label())]).inc();
        self.reconcile_duration.observe(elapsed.as_secs_f64());
    }

    /// The metrics of one run queue.
    pub fn queue(&self, lane: Lane) -> QueueMetrics {
        let labels = [("lane", lane.label())];
        QueueMetrics {
            depth: self.queue_depth.get_or_create_owned(&labels),
            wait: self.queue_wait.get_or_create_owned(&labels),
        }
    }

    /// The current values in the Prometheus text format.
    pub fn encode(&self) -> Result<String, fmt::Error> {
        let mut text = String::new();
        prometheus_text::encode(&mut text, &self.registry)?;
        Ok(text)
    }
}

struct ProviderPool(Arc<WarmPool>);

impl fmt::Debug for ProviderPool {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.metrics().fmt(f)
    }
}

impl Collector for ProviderPool {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        self.0.metrics().encode_metrics(&mut encoder)
    }
}
