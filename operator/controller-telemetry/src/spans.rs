//! Spans that attribute log lines to a Workspace and a run.
//!
//! They have the error level, so that warnings keep their fields under every log level.

use ashlar_controller_model::run::request::{Precondition, RunInfo};
use tracing::{Span, error_span};

pub fn reconcile(namespace: &str, name: &str) -> Span {
    error_span!(parent: None, "reconcile", namespace, workspace = name)
}

/// The span of a run. It has no parent, because a run outlives the reconcile that started it.
pub fn run(info: &RunInfo, trace_id: Option<&str>) -> Span {
    let plan = match &info.precondition {
        Some(Precondition::Approved { digest, .. }) => Some(digest.as_str()),
        _ => None,
    };
    error_span!(
        parent: None,
        "run",
        namespace = info.workspace.namespace,
        workspace = info.workspace.name,
        generation = info.generation,
        run = info.object_name(),
        plan,
        trace_id,
    )
}
