//! The evidence that a Workspace is about to have an event. Pure.

use ashlar_api::{Reason, Source, WorkspaceSpec, WorkspaceStatus};
use jiff::Timestamp;
use kube::api::ObjectMeta;
use serde_json::json;

use super::{health::reason, record::hash};

#[derive(Clone, Debug)]
pub(super) struct Activity {
    pub(super) phase: Phase,
    /// The hash of the branch, tag or artifact that it follows. `None` if it is not expected to fetch a new revision.
    pub(super) source: Option<u32>,
    pub(super) planned_at: Option<Timestamp>,
    /// The names of its dependencies in the same namespace.
    pub(super) dependencies: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Phase {
    Ready,
    /// A run is queued or in progress, other than a periodic check or a retry.
    Working,
    AwaitingDependency,
    /// It has failed, or waits for a user or an apply window.
    Blocked,
}

impl Activity {
    pub(super) fn of(metadata: &ObjectMeta, spec: &WorkspaceSpec, status: &WorkspaceStatus) -> Self {
        let namespace = metadata.namespace.as_deref().unwrap_or_default();
        let dependencies = spec.dependencies(namespace).into_iter();
        let is_fetching = !spec.suspend
            && metadata.deletion_timestamp.is_none()
            && status
                .source
                .as_ref()
                .is_some_and(|source| source.failure.is_none());
        Self {
            phase: phase(metadata, status),
            source: followed(&spec.source, namespace).filter(|_| is_fetching),
            planned_at: status.plan.as_ref().map(|plan| plan.created_at.0),
            dependencies: dependencies
                .filter(|key| key.namespace == namespace)
                .map(|key| key.name)
                .collect(),
        }
    }
}

fn phase(metadata: &ObjectMeta, status: &WorkspaceStatus) -> Phase {
    let failed = status.last_failure.as_ref().zip(status.inputs.as_ref());
    let is_retry = failed.is_some_and(|(failure, inputs)| failure.inputs == inputs.digest);
    let is_running = reason(status, "Reconciling", "True") == Some(Reason::Progressing);
    if metadata.generation != Some(status.observed_generation) || (is_running && !is_retry) {
        Phase::Working
    } else if reason(status, "Ready", "False") == Some(Reason::DependencyNotReady) {
        Phase::AwaitingDependency
    } else if reason(status, "Ready", "True").is_some() {
        Phase::Ready
    } else {
        Phase::Blocked
    }
}

fn followed(source: &Source, namespace: &str) -> Option<u32> {
    let identity = match (&source.git, &source.oci, &source.source_ref) {
        (Some(git), _, _) => json!([
            git.url.trim_end_matches('/').trim_end_matches(".git"),
            git.reference
        ]),
        (_, Some(oci), _) => json!([oci.url, oci.reference]),
        (_, _, Some(flux)) => json!([
            flux.kind,
            flux.namespace.as_deref().unwrap_or(namespace),
            flux.name
        ]),
        (None, None, None) => return None,
    };
    Some(hash(&identity))
}
