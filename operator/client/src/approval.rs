//! Builds and creates PlanApprovals.
//!
//! A PlanApproval records one user's approval or rejection of the plan with a given digest.

use std::collections::BTreeMap;

use anyhow::Context;
use ashlar_api::{
    ApprovalDecision, Basis, PlanApproval, PlanApprovalSpec, PullRequest, REJECTED_CHANGES, REJECTED_STATE,
    Workspace,
};
use k8s_openapi::api::authentication::v1::UserInfo;
use kube::{
    Api, Client, Resource, ResourceExt,
    api::{ObjectMeta, PostParams},
};

use crate::{
    error::{is_namespace_terminating, needs_role},
    workspace::{FIELD_MANAGER, metadata_for},
};

/// Builds the PlanApproval for a decision on the Workspace's own plan, or on the preview of `pull_request`.
///
/// `basis` describes the inputs from which the plan was created. If it is given, a change to any of those inputs
/// invalidates the approval.
pub fn new(
    workspace: &Workspace,
    pull_request: Option<&PullRequest>,
    user: &UserInfo,
    decision: ApprovalDecision,
    digest: &str,
    basis: Option<&Basis>,
) -> PlanApproval {
    let owner = match pull_request {
        Some(pull_request) => pull_request.owner_ref(&()),
        // The Workspace is being deleted. In a foreground deletion, the garbage collector would delete the approval
        // immediately if the Workspace owned it. The approval therefore has no owner, and the operator deletes it.
        None if workspace.metadata.deletion_timestamp.is_some() => None,
        None => workspace.owner_ref(&()),
    };
    let is_rejection = decision == ApprovalDecision::Reject;
    let rejected = if is_rejection { pull_request } else { None };

    PlanApproval {
        metadata: ObjectMeta {
            annotations: rejected.map(|pull_request| describe_rejection(workspace, pull_request, digest)),
            // A rejection gets no owner. Otherwise the author of a change could remove the rejection by deleting the
            // owning Workspace or PullRequest with foreground propagation.
            owner_references: owner
                .filter(|_| decision == ApprovalDecision::Approve)
                .map(|owner| vec![owner]),
            ..metadata_for(workspace)
        },
        spec: PlanApprovalSpec {
            workspace: workspace.name_any(),
            digest: digest.to_owned(),
            inputs: basis.map(|basis| basis.inputs.clone()),
            pull_request: pull_request.map(ResourceExt::name_any),
            decision,
            approver: user.username.clone().unwrap_or_default(),
            groups: user.groups.clone().unwrap_or_default(),
            comment: None,
        },
        status: None,
    }
}

/// Returns the annotations for the rejection of a preview. They record the rejected changes and the state's Secret, so that
/// the rejection still applies after the preview is deleted or the Workspace is renamed.
fn describe_rejection(
    workspace: &Workspace,
    pull_request: &PullRequest,
    digest: &str,
) -> BTreeMap<String, String> {
    let entries = pull_request.status.iter().flat_map(|status| &status.workspaces);
    let mut plans = entries.flat_map(|entry| entry.plans());
    let state = workspace.status.as_ref().and_then(|status| status.state.as_ref());

    let mut annotations = BTreeMap::new();
    if let Some(plan) = plans.find(|plan| plan.digest == digest) {
        annotations.insert(
            REJECTED_CHANGES.to_owned(),
            serde_json::json!(plan.changes).to_string(),
        );
    }
    if let Some(state) = state {
        annotations.insert(REJECTED_STATE.to_owned(), state.secret.clone());
    }
    annotations
}

/// Creates the PlanApproval. With `dry_run`, only checks that the user is allowed to create it.
pub async fn create(client: &Client, object: &PlanApproval, dry_run: bool) -> anyhow::Result<PlanApproval> {
    let params = PostParams {
        dry_run,
        field_manager: Some(FIELD_MANAGER.to_owned()),
    };
    let created = Api::default_namespaced(client.clone())
        .create(&params, object)
        .await;

    if created.as_ref().is_err_and(is_namespace_terminating) {
        anyhow::bail!(
            "A PlanApproval cannot be created in a terminating namespace. For the remedy, run: kubectl ashlar explain {} -n {}",
            object.spec.workspace,
            client.default_namespace()
        );
    }
    created
        .map_err(needs_role("approver"))
        .context("Failed to create the PlanApproval")
}

#[cfg(test)]
mod tests {
    use ashlar_api::{PullRequestSpec, WORKSPACE_LABEL, WorkspaceSpec};

    use super::*;

    #[test]
    fn a_workspace_owns_its_approvals_unless_it_is_being_deleted() {
        for (deleted, owners) in [(None, 1), (Some("2026-01-01T00:00:00Z"), 0)] {
            let metadata = serde_json::json!({"name": "app", "uid": "w", "deletionTimestamp": deleted});
            let mut workspace = Workspace::new("app", WorkspaceSpec::default());
            workspace.metadata = serde_json::from_value(metadata).unwrap();
            let object = new(
                &workspace,
                None,
                &UserInfo::default(),
                ApprovalDecision::Approve,
                "d",
                None,
            );
            assert_eq!(object.owner_references().len(), owners);
            assert_eq!(object.labels()[WORKSPACE_LABEL], "w");
        }
    }

    #[test]
    fn a_pull_request_owns_its_approvals_but_not_its_rejections() {
        let mut workspace = Workspace::new("app", WorkspaceSpec::default());
        workspace.metadata.uid = Some("w".to_owned());
        let mut pull_request = PullRequest::new("infra-12", PullRequestSpec::default());
        pull_request.metadata.uid = Some("p".to_owned());
        for (decision, owners) in [(ApprovalDecision::Approve, "p"), (ApprovalDecision::Reject, "")] {
            let object = new(
                &workspace,
                Some(&pull_request),
                &UserInfo::default(),
                decision,
                "d",
                None,
            );
            let uids = object.owner_references().iter().map(|owner| owner.uid.as_str());
            assert_eq!(String::from_iter(uids), owners);
            assert_eq!(object.labels()[WORKSPACE_LABEL], "w");
            assert_eq!(object.spec.pull_request.as_deref(), Some("infra-12"));
        }
    }
}
