//! What is known about the manifests of a pull request.
//!
//! The operator does not render manifests. If a pull request changes the Repository's `manifestPaths`, its commit status
//! waits for a *rendering*: the PlanRequests with which CI has reported the head commit. A Workspace in the rendering is
//! previewed with its manifest instead of its current spec.

use std::time::Duration;

use ashlar_api::{ManifestComparison, PullRequestStatus, Repository};
use ashlar_clock::Instant;
use ashlar_report::basis::ShortHash;
use serde_json::json;

use super::{
    manifest_work::{ComparedManifests, ManifestWork},
    request::TrackedRequest,
    target::Rendering,
};

const RETRY: Duration = Duration::from_secs(30);

const COMPARING: &str = "Comparing the manifests.";
const FAILED: &str = "The manifests could not be compared. See the operator's log.";
const MISSING_PATH: &str =
    "A path in the Repository's spec.pullRequests.manifestPaths exists in neither branch.";
const AWAITED: &str = "Manifests changed. Waiting for CI to submit them with kubectl ashlar plan -f.";
const INCOMPLETE: &str = "CI has not submitted every changed Workspace yet. If it has ended, run it again.";

/// Identifies what a comparison depends on.
pub(crate) fn basis(repository: &Repository, status: &PullRequestStatus) -> String {
    let paths = &repository.spec.pull_requests.manifest_paths;
    ShortHash::of(&json!([
        status.head_commit,
        status.merge_base,
        status.target_branch,
        paths
    ]))
    .to_string()
}

impl TrackedRequest {
    /// Whether the pull request changes a manifest. `None` until its current commits have been compared.
    pub(crate) fn changes_manifests(&self, repository: &Repository) -> Option<bool> {
        if repository.spec.pull_requests.manifest_paths.is_empty() {
            return Some(false);
        }
        let compared = self.status.manifests.as_ref()?;
        (compared.basis == basis(repository, &self.status)).then_some(compared.changed)
    }

    /// Why the manifests keep the commit status pending, if they do.
    pub(crate) fn manifest_gap(
        &self,
        repository: &Repository,
        rendering: Option<&Rendering>,
    ) -> Option<&'static str> {
        if let Some(rendering) = rendering {
            return rendering.is_incomplete.then_some(INCOMPLETE);
        }

        match (self.changes_manifests(repository), self.manifest_work.failure) {
            (Some(is_changed), _) => is_changed.then_some(AWAITED),
            (None, None) => Some(COMPARING),
            (None, Some((ComparedManifests::MissingPath, _))) => Some(MISSING_PATH),
            (None, Some(_)) => Some(FAILED),
        }
    }

    pub(crate) fn record_manifests(&mut self, basis: String, result: ComparedManifests, now: Instant) {
        self.manifest_work = ManifestWork::default();
        match result {
            ComparedManifests::Same | ComparedManifests::Different => {
                let changed = result == ComparedManifests::Different;
                self.status.manifests = Some(ManifestComparison { basis, changed });
            }
            ComparedManifests::MissingPath | ComparedManifests::Failed => {
                self.manifest_work.failure = Some((result, now + RETRY));
            }
        }
    }
}
