//! What a Workspace is doing. Pure.
//!
//! `waves` groups the Workspaces that work on the same change, so that their chat messages can be combined. It uses
//! each Workspace's activity to predict whether that Workspace is about to have an event.

use ashlar_api::{Source, Workspace};
use ashlar_status::{ReasonClass, StatusView, Wait};
use jiff::Timestamp;
use serde_json::json;

use super::record::hash;

#[derive(Clone, Debug)]
pub(super) struct Activity {
    pub(super) phase: Phase,
    /// The hash of the branch, tag or artifact that the Workspace follows. `None` if the Workspace is not expected to fetch
    /// a new revision.
    pub(super) source: Option<u32>,
    /// When the latest plan was created.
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
    /// The Workspace has failed, or waits for a user or an apply window.
    Blocked,
}

impl Activity {
    pub(super) fn of(workspace: &Workspace) -> Self {
        let view = StatusView::of(workspace);
        let status = view.fields();
        let namespace = workspace.metadata.namespace.as_deref().unwrap_or_default();
        let dependencies = workspace.spec.dependencies(namespace).into_iter();

        let is_source_healthy = status
            .source
            .as_ref()
            .is_some_and(|source| source.failure.is_none());
        let is_fetching = is_source_healthy && !workspace.is_suspended() && !view.is_deleted();
        Self {
            phase: phase(view),
            source: if is_fetching {
                followed(&workspace.spec.source, namespace)
            } else {
                None
            },
            planned_at: status.plan.as_ref().map(|plan| plan.created_at.0),
            dependencies: dependencies
                .filter(|key| key.namespace == namespace)
                .map(|key| key.name)
                .collect(),
        }
    }
}

fn phase(view: StatusView<'_>) -> Phase {
    let status = view.fields();
    let is_retry = match (&status.last_failure, &status.inputs) {
        (Some(failure), Some(inputs)) => failure.inputs == inputs.digest,
        _ => false,
    };

    if !view.is_current() || (view.is_progressing() && !is_retry) {
        Phase::Working
    } else if view.class() == Some(ReasonClass::Waiting(Wait::Dependency)) {
        Phase::AwaitingDependency
    } else if view.is_ready() {
        Phase::Ready
    } else {
        Phase::Blocked
    }
}

/// A hash that Workspaces share if they follow the same branch, tag or artifact. `None` for a source that is not fetched.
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
