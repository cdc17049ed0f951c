//! Condition messages that describe a plan.

use ashlar_api::{DeferredStatus, PlanKind, SETTLED, WorkspaceKey, WorkspaceStatus};

use crate::{
    model::message::truncate_to,
    policy::{Quorum, Verdict},
};

/// Leaves room for the instructions that follow the list.
const MAX_ADDRESS_LIST_BYTES: usize = 400;
/// Leaves room for the instructions and the digest.
const MAX_APPROVAL_DETAIL_BYTES: usize = 850;
pub(super) const UP_TO_DATE: &str = "Infrastructure is up to date.";

/// The counts of the latest plan, such as `+1 ~0 -0`.
pub(super) fn changes(status: &WorkspaceStatus) -> &str {
    status.plan.as_ref().map_or("", |plan| &plan.summary.text)
}

/// Appends what the latest plan leaves out.
pub(super) fn with_limits(message: &str, status: &WorkspaceStatus) -> String {
    let mut message = message.to_owned();
    let Some(plan) = &status.plan else { return message };
    if let Some(backend) = status.backend.as_ref().filter(|_| plan.operation.is_none()) {
        message += &format!(
            " The state was read from {}; `kubectl ashlar cutover` takes it over.",
            backend.location
        );
    }
    if !plan.invokes.is_empty() {
        message += " This plan only invokes the actions in spec.plan.invoke; other changes are planned next.";
    } else if plan.partial {
        message += " This is a partial plan: spec.plan.targets or spec.plan.exclude may hide other changes.";
    }
    if let Some(DeferredStatus { address, reason }) = plan.deferred.first() {
        message += &format!(
            " Changes to {address} are deferred ({reason}); status.plan.deferred lists all deferrals."
        );
    }
    message
}

pub(super) fn awaiting_approval(
    status: &WorkspaceStatus,
    digest: &str,
    refused: Option<&str>,
    verdict: &Verdict,
) -> String {
    let operation = status.plan.as_ref().and_then(|plan| plan.operation.as_ref());
    let plan = match status.plan.as_ref().map(|plan| plan.kind) {
        Some(PlanKind::Destroy) => "destroy plan",
        Some(PlanKind::Refresh) => "refresh-only plan",
        Some(PlanKind::Operation) => &*format!(
            "plan of Operation {}",
            operation.map_or("", |operation| &operation.name)
        ),
        Some(PlanKind::Apply) | None => "plan",
    };
    let mut message = with_limits(
        &format!("The {plan} ({}) needs approval.", changes(status)),
        status,
    );
    let uncertain: Vec<_> = status
        .run
        .iter()
        .flat_map(|run| &run.uncertain)
        .map(|change| change.address.clone())
        .collect();
    if !uncertain.is_empty() && operation.is_none() {
        message = format!(
            "Warning: {} before you approve, or they may be created twice. {message}",
            check_uncertain(&uncertain)
        );
    }
    if let Some(refused) = refused {
        message += &format!(" The approval of {refused:.19}… is ignored, because it names another plan.");
    }
    for sentence in &verdict.explanation {
        message = format!("{message} {sentence}");
    }
    let message = truncate_to(&message, MAX_APPROVAL_DETAIL_BYTES);
    let alternative = match verdict.quorum {
        Quorum::Unmet => "",
        Quorum::Met | Quorum::NotRequired => " or, if you may change it, spec.approval.approvedPlan",
    };
    format!("{message} Use `kubectl ashlar approve`{alternative}. The digest is {digest}")
}

pub(super) fn uncertain_changes(addresses: &[String]) -> String {
    format!(
        "{}, then run `kubectl ashlar resolve` for each, or list their addresses in the {SETTLED} annotation.",
        check_uncertain(addresses)
    )
}

fn key_list(keys: &[WorkspaceKey], separator: &str) -> String {
    truncate_to(
        &Vec::from_iter(keys.iter().map(ToString::to_string)).join(separator),
        2 * MAX_ADDRESS_LIST_BYTES,
    )
}

pub(super) fn dependency_cycle(path: &[WorkspaceKey]) -> String {
    format!(
        "The Workspace depends on itself: {}. Remove one of these dependsOn or outputRef entries.",
        key_list(path, " -> ")
    )
}

pub(super) fn dependents(keys: &[WorkspaceKey]) -> String {
    format!(
        "Waiting until these dependents are destroyed or deleted, or are up to date without this Workspace: {}.",
        key_list(keys, ", ")
    )
}

fn check_uncertain(addresses: &[String]) -> String {
    format!(
        "A run was interrupted, and the outcome of its changes to {} is unknown. Check whether these resources \
         exist",
        truncate_to(&addresses.join(", "), MAX_ADDRESS_LIST_BYTES)
    )
}

pub(super) fn awaiting_approval_in_terminating_namespace(
    status: &WorkspaceStatus,
    digest: &str,
    verdict: &Verdict,
) -> String {
    let action = match verdict.quorum {
        Quorum::NotRequired => format!("Review status.plan, and set spec.approval.approvedPlan to {digest}"),
        _ => "It needs PlanApprovals, so set spec.deletionPolicy to Retain and adopt the state elsewhere."
            .to_owned(),
    };
    format!(
        "The plan ({}) needs approval, and no PlanApproval can be created in a terminating namespace. {action}",
        changes(status)
    )
}
