//! A held change needs approval under every policy, in whichever plan it appears.

use ashlar_api::{ChangeSet, Hold, Reason, escape_line};
use ashlar_controller_model::change_set;

use crate::workspace::{observation::Observation, obstacles::obstacle::Obstacle};

/// How many holds, and changes of each, are named.
const MAX_NAMED: usize = 3;

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let Some(plan) = observed.pending_plan() else {
        return Vec::new();
    };
    let mut obstacles = Vec::from_iter(
        plan.held
            .iter()
            .take(MAX_NAMED)
            .map(|(hold, changes)| describe(observed, hold, changes)),
    );
    if let Some(last) = obstacles
        .last_mut()
        .filter(|_| plan.partial && plan.has_unlimited_holds)
    {
        last.message +=
            " Only a plan without targets or exclusions can limit a hold to the affected addresses.";
    }
    obstacles
}

fn describe(observed: &Observation, hold: &Hold, changes: &ChangeSet) -> Obstacle {
    let pairs = Vec::from_iter(change_set::pairs(changes));
    let named = pairs
        .iter()
        .take(MAX_NAMED)
        .map(|(action, address)| format!("{action} {address:.80}"));
    let mut list = Vec::from_iter(named).join(", ");
    if pairs.len() > MAX_NAMED {
        list += &format!(" and {} more", pairs.len() - MAX_NAMED);
    }
    let user = hold
        .user
        .as_ref()
        .map(|user| format!(" by {user:.100}"))
        .unwrap_or_default();
    let (message, advice) = match Reason::parse(&hold.reason) {
        Some(Reason::ApprovalRejected) if hold.is_of_preview() => (
            format!(
                "The plan has changes of PullRequest {:.100} that were rejected{user}: {list}.",
                hold.rejected_previews().next().unwrap_or_default().0
            ),
            &*format!(
                "`{}` ends this hold, and leaves the decision to the approval policy.",
                observed.command("dismiss", &[])
            ),
        ),
        Some(Reason::DeletionNotPreviewed) => (
            format!(
                "A pull request was merged with a successful status for another target branch, and no preview showed that \
                 the plan would {list}."
            ),
            "",
        ),
        Some(Reason::ApprovalRejected) => (
            format!("The plan repeats changes that were rejected{user}: {list}."),
            "",
        ),
        Some(Reason::Cancelled) => (
            format!("The plan has changes that were cancelled{user}: {list}."),
            &*format!(
                "`{}` ends this hold, and leaves the decision to the approval policy.",
                observed.command("reconcile", &[])
            ),
        ),
        Some(Reason::StateEdited) => (
            format!("After a state edit{user}, the plan would {list}."),
            "Check that the configuration matches the edit.",
        ),
        Some(Reason::StateAdopted) => (
            format!("After adopting another tool's state, the plan would {list}."),
            "Check that the source and variables are those that the tool used.",
        ),
        Some(Reason::StateRecovered) => (
            format!("After a recovery{user}, the plan would {list}."),
            "Check that the replica had the latest changes.",
        ),
        Some(Reason::ObjectsMissing) => (
            format!(
                "A provider did not find objects after its inputs changed, or found none of several, so the plan would {list}."
            ),
            "Check the account, region and credentials.",
        ),
        Some(Reason::FilesLost) => (
            format!("A generated file was lost, moved or not kept, so the plan would {list}."),
            "status.plan.warnings has the cause. If a file was not kept, every plan repeats this until you remove it from the \
             source or raise the limit.",
        ),
        Some(Reason::BackendChanged) => (
            format!(
                "Another tool wrote the state in the backend after the cut-over, and the plan would {list}."
            ),
            &*format!(
                "Stop that tool. To continue from its state, set spec.state.replica to {{}} and run `{}`. An approval keeps the \
                 Workspace's state instead.",
                observed.command("recover", &[])
            ),
        ),
        _ => (format!("The plan has held changes: {list}."), ""),
    };
    Obstacle::needs_approval(Reason::ChangesHeld, escape_line(&message), advice)
}
