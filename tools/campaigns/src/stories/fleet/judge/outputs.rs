//! Promise 31: the output objects of a stack with `deletionPolicy: Destroy` exist, with the same UIDs, while its object does.

use super::Verdict;
use crate::stories::fleet::history::History;
use crate::stories::fleet::setup::{Life, stack_of};

const DELETED: &str = "an output object was deleted before the resources";

pub(super) fn check(history: &History, verdict: &mut Verdict) {
    for (index, step) in history.steps.iter().enumerate().skip(1) {
        let (before, now) = (&history.steps[index - 1], &step.now);
        for (output, uid) in &before.outputs {
            let name = stack_of(output);
            let stack = &now.setup.stacks[name];
            // A Workspace that never owned its state leaves the object, but takes the outputs with it.
            let is_managed = stack.life == Life::Declared || !now.workspaces_of(name).is_empty();
            let has_object = before.now.objects.contains(name) && now.objects.contains(name);
            if is_managed && has_object && !stack.options.retain {
                verdict.require(step.outputs.get(output) == Some(uid), index, DELETED, output);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::DELETED;
    use crate::stories::fleet::judge::script::{breaks, keeps};

    #[test]
    fn the_outputs_go_only_with_the_resources() {
        let pruned = "argo-cd; add net --manual: create net; delete net: net is AwaitingApproval";
        keeps(31, &format!("{pruned}; approve net: delete net"));
        breaks(31, DELETED, &format!("{pruned}, net loses outputs"));
        breaks(
            31,
            DELETED,
            "argo-cd; add net: create net; rename net: net loses outputs",
        );
    }

    #[test]
    fn a_retained_workspace_takes_its_outputs_with_it() {
        let added = "argo-cd; add net: create net; add app --retain: create app";
        keeps(31, &format!("{added}; move app: app loses outputs"));
    }
}
