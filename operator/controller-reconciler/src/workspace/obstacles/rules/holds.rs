//! Requires approval for a plan that contains a held change, whatever the approval policy is.
//!
//! A *hold* lists changes that need approval in any later plan, for example because a user rejected them.
//! `observe::holds` maintains the holds.

use ashlar_api::{ChangeSet, Hold, PlanKind, Reason, escape_line};
use ashlar_controller_model::changes::change_set;

use crate::workspace::{observation::Observation, obstacles::obstacle::Obstacle};

/// The maximum number of holds that are reported, and of changes that the message for one hold lists.
const MAX_NAMED: usize = 3;

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let Some(plan) = observed.pending_plan() else {
        return Vec::new();
    };

    let named = plan.held.iter().take(MAX_NAMED);
    let mut obstacles: Vec<_> = named
        .map(|(hold, changes)| describe(observed, hold, changes))
        .collect();

    // A hold is *unlimited* if it covers all addresses, because the affected ones are not known yet.
    if plan.partial
        && plan.has_unlimited_holds
        && let Some(last) = obstacles.last_mut()
    {
        last.message +=
            " Only a plan without targets or exclusions can limit a hold to the affected addresses.";
    }
    obstacles
}

fn describe(observed: &Observation, hold: &Hold, changes: &ChangeSet) -> Obstacle {
    let message = escape_line(&message(hold, changes));
    Obstacle::needs_approval(Reason::ChangesHeld, message, &advice(observed, hold))
}

/// Says why the `changes` are held.
fn message(hold: &Hold, changes: &ChangeSet) -> String {
    let list = list_changes(changes);
    let by_user = match &hold.user {
        Some(user) => format!(" by {user:.100}"),
        None => String::new(),
    };

    match Reason::parse(&hold.reason) {
        Some(Reason::ApprovalRejected) => match hold.rejected_previews().next() {
            Some((pull_request, _)) => format!(
                "The plan has changes of PullRequest {pull_request:.100} that were rejected{by_user}: {list}."
            ),
            None => format!("The plan repeats changes that were rejected{by_user}: {list}."),
        },
        Some(Reason::DeletionNotPreviewed) => format!(
            "A pull request was merged with a successful status for another target branch, and no preview \
             showed that the plan would {list}."
        ),
        Some(Reason::Cancelled) => format!("The plan has changes that were cancelled{by_user}: {list}."),
        Some(Reason::StateEdited) => format!("After a state edit{by_user}, the plan would {list}."),
        Some(Reason::StateAdopted) => format!("After adopting another tool's state, the plan would {list}."),
        Some(Reason::StateRecovered) => format!("After a recovery{by_user}, the plan would {list}."),
        Some(Reason::ObjectsMissing) => format!(
            "A provider did not find objects after its inputs changed or during a suspected outage, or found none of \
             several, so the plan would {list}."
        ),
        Some(Reason::FollowsMissingObject) => {
            format!("Only because a provider did not find another object, the plan would {list}.")
        }
        Some(Reason::GeneratedValueSplit) => format!(
            "Only some of the resources that use a generated value would get its new version if the plan were to {list}."
        ),
        Some(Reason::ObjectsRetained) => {
            format!("The plan would {list}, although the state records lifecycle {{ destroy = false }}.")
        }
        Some(Reason::FilesLost) => {
            format!("A generated file was lost, moved or not kept, so the plan would {list}.")
        }
        Some(Reason::BackendChanged) => format!(
            "Another tool wrote the state in the backend after the cut-over, and the plan would {list}."
        ),
        _ => format!("The plan has held changes: {list}."),
    }
}

fn list_changes(changes: &ChangeSet) -> String {
    let pairs: Vec<_> = change_set::pairs(changes).collect();
    let named: Vec<_> = pairs
        .iter()
        .take(MAX_NAMED)
        .map(|(action, address)| format!("{action} {address:.80}"))
        .collect();

    let mut list = named.join(", ");
    if pairs.len() > MAX_NAMED {
        list += &format!(" and {} more", pairs.len() - MAX_NAMED);
    }
    list
}

/// What to do before approving the plan, or instead of that. It can be empty.
fn advice(observed: &Observation, hold: &Hold) -> String {
    let ended_by = |verb| {
        let command = observed.command(verb, &[]);
        format!("`{command}` ends this hold, and leaves the decision to the approval policy.")
    };

    match Reason::parse(&hold.reason) {
        Some(Reason::ApprovalRejected) if hold.is_of_preview() => ended_by("dismiss"),
        Some(Reason::Cancelled) => ended_by("reconcile"),
        Some(Reason::StateEdited) => "Check that the configuration matches the edit.".to_owned(),
        Some(Reason::StateAdopted) => {
            "Check that the source and variables are those that the tool used.".to_owned()
        }
        Some(Reason::StateRecovered) => "Check that the replica had the latest changes.".to_owned(),
        Some(Reason::ObjectsMissing) => "Check the account, region and credentials.".to_owned(),
        Some(Reason::FollowsMissingObject) => {
            "Check that the missing object is really gone. A provider can also report that during an outage, and the \
             next plan then ends this hold."
                .to_owned()
        }
        Some(Reason::GeneratedValueSplit) => {
            "Increase the *_wo_version argument of every resource that uses the value; status.plan.warnings names them. \
             An approval gives them different values, so use the following only if that is harmless."
                .to_owned()
        }
        Some(Reason::ObjectsRetained) => {
            let is_destroy = observed.pending_plan().is_some_and(|plan| plan.kind == PlanKind::Destroy);
            // A destroy ignores `removed` blocks.
            let blocks = if is_destroy { "resource" } else { "resource or removed" };
            format!(
                "If the configuration is written for OpenTofu, check that spec.dialect is OpenTofu. To keep the \
                 objects, set destroy = false in their {blocks} blocks. An approval destroys them."
            )
        }
        Some(Reason::FilesLost) => {
            "status.plan.warnings has the cause. If a file was not kept, every plan repeats this until you \
             remove it from the source or raise the limit."
                .to_owned()
        }
        Some(Reason::BackendChanged) => format!(
            "Stop that tool. To continue from its state, set spec.state.replica to {{}} and run `{}`. An \
             approval keeps the Workspace's state instead.",
            observed.command("recover", &[])
        ),
        _ => String::new(),
    }
}
