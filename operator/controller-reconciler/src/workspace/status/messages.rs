//! Condition messages that describe a plan.

use ashlar_api::{DeferredStatus, PlanKind, PlanReview, WorkspaceStatus, truncate_to};
use ashlar_controller_model::reporting::message::MAX_MESSAGE_BYTES;

use crate::workspace::{observation::Observation, obstacles::approvals::Approvals};

pub(super) const UP_TO_DATE: &str = "Infrastructure is up to date.";

/// The counts of the latest plan, such as `+1 ~0 -0`.
pub(super) fn changes(status: &WorkspaceStatus) -> &str {
    status.plan.as_ref().map_or("", |plan| &plan.summary.text)
}

/// Appends the time of the last full refresh, if the latest plan used a minimal refresh, which reads only some objects.
pub(super) fn with_refresh_notice(message: &str, status: &WorkspaceStatus) -> String {
    match (&status.plan, &status.last_full_refresh_at) {
        (Some(plan), Some(time)) if plan.minimal_refresh => {
            format!("{message} {}", PlanReview::minimal_refresh_notice(time.0))
        }
        _ => message.to_owned(),
    }
}

/// Appends a sentence for each limitation of the latest plan: a minimal refresh, a state that is still in an external
/// backend, an unfinished cut-over, a restriction to some actions or addresses, and deferred changes.
pub(super) fn with_limits(message: &str, status: &WorkspaceStatus, observed: &Observation) -> String {
    let mut message = with_refresh_notice(message, status);
    let Some(plan) = &status.plan else { return message };

    if let Some(backend) = &status.backend
        && plan.operation.is_none()
    {
        message += &format!(
            " The state was read from {}; `{}` takes it over.",
            backend.location,
            observed.command("cutover", &[])
        );
    }
    if observed.has_unfinished_cutover {
        message += &format!(
            " The cut-over is not finished; repeat `{}` with its options.",
            observed.command("cutover", &[])
        );
    }

    if !plan.invokes.is_empty() {
        message += " This plan only invokes the actions in spec.plan.invoke; other changes are planned next.";
    } else if plan.partial {
        message += " This is a partial plan: spec.plan.targets or spec.plan.exclude may hide other changes.";
    }
    message.extend(deferral_notice(&plan.deferred, plan.summary.deferred));
    message
}

/// Names the first deferred change. `listed` has the deferrals in the status, which may be fewer than the `total`.
fn deferral_notice(listed: &[DeferredStatus], total: i64) -> Option<String> {
    let DeferredStatus { address, reason } = listed.first()?;
    let extent = if usize::try_from(total).is_ok_and(|total| total > listed.len()) {
        format!("the first {} of {total}", listed.len())
    } else {
        "all".to_owned()
    };
    Some(format!(
        " Changes to {address} are deferred ({reason}); status.plan.deferred lists {extent} deferrals."
    ))
}

/// The message for a plan that needs approval. It ends with the instruction for approving the plan. If the message is
/// too long, only the text before that instruction is shortened.
pub(super) fn awaiting_approval(
    status: &WorkspaceStatus,
    observed: &Observation,
    approvals: &Approvals,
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
    let request = format!("The {plan} ({}) needs approval.", changes(status));
    let lead = with_limits(&request, status, observed);
    let sentences: Vec<_> = approvals
        .explanation
        .iter()
        .chain(&observed.sync_wait.advice)
        .cloned()
        .collect();
    let details = format!("{lead} {}", sentences.join(" "));

    let room = MAX_MESSAGE_BYTES.saturating_sub(approvals.instruction.len() + 1);
    format!("{} {}", truncate_to(&details, room), approvals.instruction)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_truncated_list_of_deferrals_is_not_called_complete() {
        let listed = ["a.one", "a.two"].map(|address| DeferredStatus {
            address: address.to_owned(),
            reason: "absent_prereq".to_owned(),
        });
        let lead = " Changes to a.one are deferred (absent_prereq); status.plan.deferred lists";
        for (total, extent) in [(2, "all"), (3, "the first 2 of 3")] {
            assert_eq!(
                deferral_notice(&listed, total),
                Some(format!("{lead} {extent} deferrals."))
            );
        }
        assert_eq!(deferral_notice(&[], 0), None);
    }
}
