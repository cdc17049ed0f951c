//! Reads what the previews of open pull requests wait for: permissions for forks, PlanApprovals, and the progress of checks.
//!
//! A PullRequest's status has one *entry* for each Workspace, which holds its preview. An outdated entry is *reset*, so
//! that the Workspace is previewed again.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{ApprovalDecision, Operation, OperationPhase, OperationType};
use ashlar_controller_model::{
    gate::check::{CheckProgress, CheckRule},
    kubernetes::workspace_ref::WorkspaceRef,
};
use ashlar_controller_reconciler::{
    cluster::decisions::operations::{ACCEPTED_BY, ORIGINAL_UID},
    policy::checks::disabled,
};
use ashlar_policy::Rules;
use kube::ResourceExt;

use crate::{
    preview::{checks::CheckRules, entry, tracker::PreviewTracker},
    repository::{
        model::{
            expectations::Expectations, memory::Memory, observation::RepositoryObservation,
            request::TrackedRequest, target::Targets,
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
        observed.check_rules = Some(check_rules(task, rules).await);
    }

    let expected = &observed.expected;
    for request in memory.open() {
        let facts = observed.requests.entry(request.number()).or_default();

        if expected.may_reset(request, observed.is_host_available) {
            facts.permissions = permissions(task, request, expected.targets).await;
            facts.decisions = decisions(task, request, expected).await?;
        }
        if let Some(rules) = &observed.check_rules
            && let Some(tracker) = memory.trackers.get(&request.number())
        {
            facts.check_answers = advance_checks(task, request, tracker, expected, rules).await;
        }
    }
    Ok(())
}

async fn check_rules(task: &Task, rules: &Rules) -> CheckRules {
    let to_check_rule = |(name, rule): (String, &_)| CheckRule {
        name,
        rule: Clone::clone(rule),
    };
    let rules: Vec<CheckRule> = rules.checks().map(to_check_rule).collect();

    let version = match &task.context().options.checker {
        Some(checker) if !rules.is_empty() => checker.version(&rules).await,
        _ => String::new(),
    };
    CheckRules { rules, version }
}

/// Starts or collects the checks that are due. It never waits for a container.
async fn advance_checks(
    task: &Task,
    request: &TrackedRequest,
    tracker: &PreviewTracker,
    expected: &Expectations<'_>,
    rules: &CheckRules,
) -> BTreeMap<String, CheckProgress> {
    let mut answers = BTreeMap::new();
    if !request.has_checks() {
        return answers;
    }

    for due in tracker.due_checks(&expected.listing(request), &request.status.workspaces, rules) {
        let progress = match &task.context().options.checker {
            Some(checker) => checker.advance(&due).await,
            None => disabled(&due),
        };
        answers.insert(due.scope.workspace.name, progress);
    }
    answers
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

/// Maps each Workspace's name to the user who allowed it to preview a fork's head commit. A Workspace is omitted if its
/// entry already records such a user.
async fn permissions(task: &Task, request: &TrackedRequest, targets: &Targets) -> BTreeMap<String, String> {
    let mut permissions = BTreeMap::new();
    if !request.status.fork {
        return permissions;
    }

    for workspace in targets.workspaces_on(&request.status.target_branch) {
        let workspace = WorkspaceRef::of(workspace);
        let entry = entry::find(&request.status.workspaces, &workspace.name);
        if entry.is_some_and(|entry| entry.allowed_by.is_some()) {
            continue;
        }

        let context = task.context();
        let operations = context.operations.list(&context.cached_client, &workspace).await;
        let mut operations = operations.into_iter().flatten();
        if let Some(operation) = operations.find(|operation| allows(operation, request, &workspace)) {
            permissions.insert(workspace.name, operation.spec.requester);
        }
    }
    permissions
}

/// Whether the Operation allows a preview of the pull request's head commit in this Workspace.
///
/// The Operation must have succeeded, because the Workspace's reconciler completes an Operation only after verifying
/// its requester. The annotations rule out a copy that was restored from a backup, and an Operation that an earlier
/// Workspace with the same name accepted.
fn allows(operation: &Operation, request: &TrackedRequest, workspace: &WorkspaceRef) -> bool {
    let spec = &operation.spec;
    let is_for_head = spec.ty == OperationType::Preview
        && spec.pull_request == request.object.metadata.name
        && spec.commit.as_ref() == Some(&request.status.head_commit);

    let annotations = operation.annotations();
    let is_verified = annotations.get(ORIGINAL_UID) == operation.metadata.uid.as_ref()
        && annotations.get(ACCEPTED_BY) == Some(&workspace.uid);
    let has_succeeded = operation
        .status
        .as_ref()
        .is_some_and(|status| status.phase == OperationPhase::Succeeded);

    is_for_head && is_verified && has_succeeded
}
