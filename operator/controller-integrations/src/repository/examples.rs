//! Objects for unit tests.

use ashlar_api::{PullRequest, PullRequestSpec, PullRequestStatus, Workspace};
use kube::ResourceExt;

use super::model::{
    branch::Branch,
    request::TrackedRequest,
    target::{Target, Targets},
};
use crate::preview;

/// An open pull request into `main`, which the host has compared.
pub(super) fn tracked() -> TrackedRequest {
    let mut object = pull_request(1);
    object.status = Some(PullRequestStatus {
        head_commit: "head".to_owned(),
        merge_base: Some("base".to_owned()),
        target_branch: "main".to_owned(),
        ..PullRequestStatus::default()
    });
    TrackedRequest::of_verified(object)
}

pub(super) fn pull_request(number: i64) -> PullRequest {
    let spec = PullRequestSpec {
        repository: "infra".to_owned(),
        number,
    };
    let mut object = PullRequest::new(&spec.object_name(), spec);
    object.metadata.namespace = Some("team".to_owned());
    object
}

pub(super) fn target(workspace: Workspace, branch: &str) -> Target {
    Target {
        workspace: workspace.into(),
        branch: Branch::Named(branch.to_owned()),
        flux: None,
        unavailable: None,
        is_stalled: false,
        unfetched: None,
        submitted: None,
    }
}

/// The [`preview::examples::workspaces`] of the list, on `main`.
pub(super) fn targets(list: &str) -> Targets {
    let mut targets = Targets::default();
    for workspace in preview::examples::workspaces(list) {
        targets
            .by_name
            .insert(workspace.name_any(), target(workspace, "main"));
    }
    targets
}
