//! Objects for unit tests.

use ashlar_api::{
    Basis, PlanStatus, PlanSummary, PullRequest, PullRequestSpec, PullRequestStatus, Repository,
};
use serde_json::json;

use super::{evaluation::Origin, store::Tracked};

pub(super) fn repository() -> Repository {
    let spec = json!({"provider": "Gitea", "url": "https://h.test/o/r", "pullRequests": {}});
    Repository::new("infra", serde_json::from_value(spec).unwrap())
}

/// An open pull request into `main`, which the host has compared.
pub(super) fn tracked() -> Tracked {
    let spec = PullRequestSpec {
        repository: "infra".to_owned(),
        number: 1,
    };
    let mut object = PullRequest::new("infra-1", spec);
    object.status = Some(PullRequestStatus {
        head_commit: "head".to_owned(),
        merge_base: Some("base".to_owned()),
        target_branch: "main".to_owned(),
        ..PullRequestStatus::default()
    });
    Tracked::of_verified(object)
}

pub(super) fn pending_plan() -> PlanStatus {
    let plan = json!({
        "digest": "a", "kind": "Apply", "standing": "Pending", "createdAt": "2026-01-01T00:00:00Z",
        "summary": PlanSummary::default(), "basis": Basis::default(),
    });
    serde_json::from_value(plan).unwrap()
}

pub(super) fn origin() -> Origin {
    Origin {
        head_commit: "head".to_owned(),
        base_commit: "base".to_owned(),
        config_digest: String::new(),
        uses_other_files: false,
        conflict: None,
        notes: Vec::new(),
    }
}
