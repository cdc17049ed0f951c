//! The trace of a run: a root span, and a child for each operation on a resource. Spans contain no values or messages.

use std::{
    sync::atomic::{AtomicU64, Ordering},
    time::Duration,
};

use ashlar_controller_model::{
    reporting::message::truncate,
    run::{
        request::{RunInfo, RunKind},
        result::RunResult,
    },
};
use jiff::Timestamp;
use sha2::{Digest, Sha256};
use tokio::sync::mpsc::Sender;

use crate::{operation::Operation, otlp::TraceSpan, runs::RunConclusion};

/// The number of the root span within its trace.
const ROOT: u64 = 0;

pub struct RunTrace {
    exporter: Sender<TraceSpan>,
    info: RunInfo,
    id: String,
    /// The number of operations so far, which numbers their spans.
    operations: AtomicU64,
    /// The number of spans that did not fit in the export queue.
    dropped: AtomicU64,
}

impl RunTrace {
    pub fn new(exporter: Sender<TraceSpan>, info: &RunInfo) -> Self {
        let hash = Sha256::digest(format!(
            "trace {} {}",
            info.id.workspace_uid, info.id.requested_at
        ));
        Self {
            exporter,
            info: info.clone(),
            id: hex::encode(&hash[..16]),
            operations: AtomicU64::new(0),
            dropped: AtomicU64::new(0),
        }
    }

    pub fn id(&self) -> &str {
        &self.id
    }

    pub fn record(&self, operation: &Operation<'_>, now: Timestamp) {
        let number = self.operations.fetch_add(1, Ordering::Relaxed) + 1;
        let resource_type = truncate(&operation.task.address.resource.resource.kind);

        self.send(TraceSpan {
            trace_id: self.id.clone(),
            id: self.span_id(number),
            parent_id: self.span_id(ROOT),
            name: format!("{} {resource_type}", operation.action()),
            start: now
                .checked_sub(Duration::from_millis(operation.elapsed_ms))
                .unwrap_or(now),
            end: now,
            attributes: vec![
                ("ashlar.address", truncate(&operation.task.to_string())),
                ("ashlar.action", operation.action().to_owned()),
                ("ashlar.resource_type", resource_type),
            ],
            failed: operation.failed,
        });
    }

    pub fn finish(&self, result: &RunResult, now: Timestamp) {
        let info = &self.info;
        let result = RunConclusion::of(result);
        let name = match info.kind {
            RunKind::Fetch(_) => "fetch",
            RunKind::Plan(..) => "plan",
            RunKind::Apply(_) => "apply",
            RunKind::Settle => "settle",
            RunKind::StoreHolds => "store-holds",
            RunKind::Replicate => "replicate",
            RunKind::Reencrypt => "reencrypt",
            RunKind::Finalize => "finalize",
        };

        self.send(TraceSpan {
            trace_id: self.id.clone(),
            id: self.span_id(ROOT),
            parent_id: String::new(),
            name: name.to_owned(),
            start: info.id.requested_at,
            end: now,
            attributes: vec![
                ("k8s.namespace.name", info.workspace.namespace.clone()),
                ("ashlar.workspace", info.workspace.name.clone()),
                ("ashlar.run", info.object_name()),
                ("ashlar.result", result.label().to_owned()),
            ],
            failed: result == RunConclusion::Failed,
        });

        let dropped = self.dropped.load(Ordering::Relaxed);
        if dropped > 0 {
            tracing::warn!(
                trace_id = self.id,
                dropped,
                "dropped spans because the export queue was full"
            );
        }
    }

    fn span_id(&self, number: u64) -> String {
        hex::encode(&Sha256::digest(format!("{} {number}", self.id))[..8])
    }

    /// Queues a span without blocking, so that a slow collector cannot delay the run.
    fn send(&self, span: TraceSpan) {
        if self.exporter.try_send(span).is_err() {
            self.dropped.fetch_add(1, Ordering::Relaxed);
        }
    }
}
