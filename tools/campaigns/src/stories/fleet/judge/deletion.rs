//! Promise 21: a deletion ends and destroys the right objects, or the deletion of a namespace is rejected before it starts.

use super::{Verdict, check_waits};
use crate::stories::fleet::event::{ArgoEvent, Event};
use crate::stories::fleet::history::History;
use crate::stories::fleet::situation::{Overdue, Situation};

const STUCK: &str = "a deletion or a destroy does not end";

pub(super) fn check(history: &History, verdict: &mut Verdict) {
    for (index, step) in history.steps.iter().enumerate() {
        let now = &step.now;
        match (&step.line.event, &step.error) {
            (Event::DeleteNamespace, Some(error)) => {
                let summary = "a rejected deletion names no Workspace to destroy";
                verdict.require(names_workspace(now, error), index, summary, error);
            }
            (Event::CreateNamespace, Some(error)) => {
                verdict.require(false, index, "a namespace remains", error)
            }
            (
                Event::Delete { .. }
                | Event::Replace { .. }
                | Event::Rename { .. }
                | Event::DeleteNamespace
                | Event::Argo(ArgoEvent::DeleteApplication { .. }),
                _,
            ) => {
                verdict.is_exercised = true;
            }
            _ => {}
        }
    }
    let left = history.steps.iter().enumerate().find_map(|(index, step)| {
        let now = &step.now;
        let is_left = |name: &&String| {
            now.setup.stacks[*name].must_be_destroyed() && now.workspaces_of(name).is_empty()
        };
        Some((index, now.objects.iter().find(is_left)?))
    });
    if let Some((index, name)) = left {
        verdict.require(false, index, "a deletion with Destroy left its object", name);
    }
    check_waits(history, Overdue::Deletion, STUCK, verdict);
    if let (Some(_), Some(last)) = (&history.ending, history.steps.last()) {
        for workspace in last
            .now
            .workspaces
            .iter()
            .filter(|workspace| workspace.is_deleting)
        {
            verdict.require(false, history.steps.len() - 1, STUCK, workspace.describe());
        }
    }
}

/// While the operator is stopped, the rejection may name a Workspace whose policy has changed.
fn names_workspace(now: &Situation, error: &str) -> bool {
    let mut words = error.split(|character: char| !character.is_ascii_alphanumeric() && character != '-');
    words.any(|word| {
        let found = now.workspaces.iter().find(|workspace| workspace.name == word);
        found.is_some_and(|workspace| {
            now.setup.is_operator_down || !now.setup.stacks[workspace.stack()].options.retain
        })
    })
}

#[cfg(test)]
mod tests {
    use super::STUCK;
    use crate::stories::fleet::judge::script::{breaks, keeps};

    #[test]
    fn a_deletion_needs_no_pruned_input_that_the_operator_has_seen() {
        let pruned = "add net: create net; prune credentials; delete net";
        keeps(21, &format!("{pruned}: delete net, checkpoint, end"));
        breaks(21, STUCK, &format!("{pruned}: net is InputMissing, checkpoint"));
        let unseen = "add net: create net; prune credentials; rename net: net-r1 is InputMissing; delete net";
        keeps(21, &format!("{unseen}: net-r1 is InputMissing, checkpoint"));
        breaks(21, STUCK, &format!("{unseen}: net-r1 is InputMissing, end"));
    }

    #[test]
    fn only_a_dependent_that_may_use_the_resources_delays_a_deletion() {
        let deleted = "add net: create net; add app net: create app net; delete net: net is DependentsExist";
        keeps(21, &format!("{deleted}, checkpoint"));
        let moved = format!("{deleted}; use app: net is DependentsExist");
        keeps(21, &format!("{moved}, app is AwaitingApproval, checkpoint"));
        breaks(21, STUCK, &format!("{moved}, update app, checkpoint"));
    }

    #[test]
    fn a_moved_workspace_must_not_only_ask_for_its_destroy() {
        let moved =
            "argo-cd; add net --manual: create net; move net: net terminates, net is AwaitingApproval";
        breaks(21, STUCK, &format!("{moved}, checkpoint"));
    }

    #[test]
    fn a_deletion_with_destroy_leaves_no_object() {
        keeps(21, "add net --retain: create net; delete net");
        let summary = "a deletion with Destroy left its object";
        breaks(21, summary, "add net: create net; delete net");
    }

    #[test]
    fn a_namespace_ends_or_its_refusal_names_a_workspace() {
        let added = "add net --job: create net; add app --retain: create app; delete-namespace";
        keeps(21, &format!("{added}: error Workspace net needs Jobs"));
        for error in [
            "forbidden",
            "Workspace app needs Jobs",
            "Workspace network needs Jobs",
        ] {
            let summary = "a rejected deletion names no Workspace to destroy";
            breaks(21, summary, &format!("{added}: error {error}"));
        }
        breaks(21, STUCK, &format!("{added}: net is JobFailed, checkpoint"));
        let story = format!("{added}: delete net; create-namespace: error Terminating");
        breaks(21, "a namespace remains", &story);
    }
}
