//! Reads what the previews of open pull requests wait for: permissions for forks, PlanApprovals, and the progress of checks.
//!
//! A PullRequest's status has one *entry* for each Workspace, which holds its preview. An outdated entry is *reset*, so
//! that the Workspace is previewed again.

use std::collections::BTreeSet;

use ashlar_api::{ApprovalDecision, Operation, OperationPhase, OperationType};
use ashlar_controller_model::kubernetes::workspace_ref::WorkspaceRef;
use ashlar_controller_model::reporting::message::api_error;
use ashlar_controller_reconciler::cluster::decisions::operations::{ACCEPTED_BY, ORIGINAL_UID};
use ashlar_policy::Rules;
use ashlar_report::finding::awaits_acceptance;
use kube::{Resource, ResourceExt};

use crate::{
    preview::{checks_io, entry},
    repository::{
        model::{
            expectations::Expectations,
            memory::Memory,
            observation::{RepositoryObservation, RequestFacts},
            request::TrackedRequest,
            target::{ManifestChange, Target, Targets},
        },
        store,
    },
    task::Task,
};

pub(super) async fn read(
    task: &Task,
    memory: &Memory,
    rules: Option<&Rules>,
    observed: &mut RepositoryObservation<'_>,
) -> kube::Result<()> {
    if let Some(rules) = rules {
        observed.check_rules = Some(checks_io::check_rules(task, rules).await);
    }

    let expected = &observed.expected;
    for request in memory.open() {
        let facts = observed.requests.entry(request.number()).or_default();

        if expected.may_reset(request, observed.is_host_available) {
            read_consent(task, request, expected.targets, facts).await;
            facts.decisions = decisions(task, request, expected).await?;
        }
        if let Some(rules) = &observed.check_rules
            && let Some(tracker) = memory.trackers.get(&request.number())
            && request.has_checks()
        {
            let due = tracker.due_checks(&expected.listing(request), &request.status.workspaces, rules);
            facts.check_answers = checks_io::advance(task, due).await;
        }
    }
    Ok(())
}

/// The digest and the decision of each PlanApproval of the pull request.
///
/// A reset retains an entry's latest plan, but retains older plans only if a user has approved or rejected them. The
/// decisions are therefore needed only if an outdated entry has more than one plan. Otherwise the result is `None`,
/// which saves an uncached request to the API server.
async fn decisions(
    task: &Task,
    request: &TrackedRequest,
    expected: &Expectations<'_>,
) -> kube::Result<Option<Vec<(String, ApprovalDecision)>>> {
    let entries = &request.status.workspaces;
    let with_earlier_plans: Vec<_> = entries.iter().filter(|entry| entry.plans().count() > 1).collect();
    if with_earlier_plans.is_empty() {
        return Ok(None);
    }

    let current = expected.listing(request).current(entries).into_iter().flatten();
    let current: BTreeSet<&String> = current.map(|entry| &entry.name).collect();
    if with_earlier_plans
        .iter()
        .all(|entry| current.contains(&entry.name))
    {
        return Ok(None);
    }

    let approvals = store::approvals(task, request).await?.into_iter();
    Ok(Some(
        approvals
            .map(|approval| (approval.spec.digest, approval.spec.decision))
            .collect(),
    ))
}

/// Finds the users who allowed a preview of a fork's head commit, or accepted the edits that cannot be previewed. An entry
/// gets no user if it needs none, or already records one.
async fn read_consent(task: &Task, request: &TrackedRequest, targets: &Targets, facts: &mut RequestFacts) {
    let rendering = targets.renderings.get(&request.number());
    let followers = targets.followers(&request.status.target_branch).into_iter();
    let candidates = followers.chain(rendering.iter().flat_map(|rendering| rendering.targets.values()));

    for target in candidates {
        let name = target.workspace.name_any();
        let entry = entry::find(&request.status.workspaces, &name);

        let needs_permission = request.status.fork && entry.is_none_or(|entry| entry.allowed_by.is_none());
        let awaited_edits = entry
            .filter(|entry| awaits_acceptance(entry))
            .and_then(|entry| entry.unpreviewed_edits.as_ref());
        // No reconcile completes the Operations of a new Workspace, so even a redundant one must be read here.
        if !needs_permission && awaited_edits.is_none() && !is_added(target) {
            continue;
        }

        let operations = verified_operations(task, request, target).await;
        if needs_permission && let Some(first) = operations.first() {
            facts
                .permissions
                .insert(name.clone(), first.spec.requester.clone());
        }
        if let Some(edits) = awaited_edits
            && let Some(later) = operations
                .iter()
                .find(|operation| operation.metadata.creation_timestamp.as_ref() > Some(&edits.listed_at))
        {
            facts.acceptances.insert(name, later.spec.requester.clone());
        }
    }
}

/// The `Preview` Operations for the head commit whose requester is verified, oldest first. Completes the Operations
/// for a Workspace that the pull request adds.
async fn verified_operations(task: &Task, request: &TrackedRequest, target: &Target) -> Vec<Operation> {
    let context = task.context();
    let workspace = WorkspaceRef::of(&target.workspace);
    let listed = context.operations.list(&context.cached_client, &workspace).await;

    let mut verified = Vec::new();
    for operation in listed
        .into_iter()
        .flatten()
        .filter(|operation| is_for_head(operation, request))
    {
        let is_valid = if is_added(target) {
            let owner = request.object.owner_ref(&());
            let result = context
                .operations
                .verify_without_workspace(&context.client, &operation, owner);
            result.await.unwrap_or_else(|error| {
                tracing::warn!(error = api_error(&error), "failed to verify an Operation");
                false
            })
        } else {
            is_accepted(&operation, &workspace)
        };
        if is_valid {
            verified.push(operation);
        }
    }
    verified
}

fn is_added(target: &Target) -> bool {
    target.change() == Some(ManifestChange::Added)
}

/// Whether the Operation is about a preview of the pull request's head commit.
fn is_for_head(operation: &Operation, request: &TrackedRequest) -> bool {
    let spec = &operation.spec;
    spec.ty == OperationType::Preview
        && spec.pull_request == request.object.metadata.name
        && spec.commit.as_ref() == Some(&request.status.head_commit)
}

/// The Operation must have succeeded, because the Workspace's reconciler completes an Operation only after verifying
/// its requester. The annotations rule out a copy that was restored from a backup, and an earlier Workspace.
fn is_accepted(operation: &Operation, workspace: &WorkspaceRef) -> bool {
    let annotations = operation.annotations();
    let phase = operation.status.as_ref().map(|status| status.phase);

    annotations.get(ORIGINAL_UID) == operation.metadata.uid.as_ref()
        && annotations.get(ACCEPTED_BY) == Some(&workspace.uid)
        && phase == Some(OperationPhase::Succeeded)
}
