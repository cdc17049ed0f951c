//! Promises 19 and 20: each stack has at most one object, which is in a state that its user can read.

use super::{Verdict, check_waits, moments};
use crate::stories::fleet::event::Event;
use crate::stories::fleet::history::{Call, History};
use crate::stories::fleet::situation::Overdue;

pub(super) fn check(history: &History, verdict: &mut Verdict) {
    for (index, step) in history.steps.iter().enumerate() {
        // The promise matters if the state of an object has to reach another Workspace.
        verdict.is_exercised |= step.now.objects.iter().any(|name| {
            let (setup, stack) = (&step.now.setup, &step.now.setup.stacks[name]);
            setup.lacks_state(name) || stack.renames > 0 || stack.is_state_moved
        });
        if let (Event::Adopt { .. }, Some(error)) = (&step.line.event, &step.error) {
            verdict.require(false, index, "a retained state could not be adopted", error);
        }
    }
    for moment in moments(history) {
        if let Call::Write(object) = moment.call
            && !moment.objects.contains_key(&object.id)
            && let Some(other) = moment.objects.values().find(|other| other.stack == object.stack)
        {
            let detail = format!("{} duplicates {}", object.id, other.id);
            verdict.require(false, moment.step, "an object was created again", detail);
        }
    }
    check_waits(
        history,
        Overdue::State,
        "a Workspace stopped although it lacks no state",
        verdict,
    );
    let Some(ending) = &history.ending else { return };
    for object in ending.objects.values() {
        let is_orphaned = match ending.states.get(&object.stack) {
            None => true,
            Some(Ok(ids)) => !ids.contains(&object.id),
            // The next promise covers this.
            Some(Err(_)) => false,
        };
        if is_orphaned {
            verdict.require(
                false,
                history.steps.len() - 1,
                "an object is in no state",
                &object.id,
            );
        }
    }
}

pub(super) fn check_readability(history: &History, verdict: &mut Verdict) {
    let (Some(ending), Some(last)) = (&history.ending, history.steps.last()) else {
        return;
    };
    let index = history.steps.len() - 1;
    // The promise matters if a key has changed, or the state has left its Workspace.
    verdict.is_exercised |= history.steps.iter().any(|step| {
        let mut encrypted = step.now.setup.stacks.values().filter(|stack| stack.key.is_some());
        matches!(step.line.event, Event::RotateKey { .. } | Event::PruneKey { .. })
            || encrypted.any(|stack| {
                stack.renames > 0 || stack.is_state_moved || matches!(step.line.event, Event::Restore { .. })
            })
    });
    for (name, state) in &ending.states {
        if let Err(error) = state
            && !last.now.setup.stacks[name].is_key_lost
        {
            verdict.require(false, index, "a state cannot be read", format!("{name}: {error}"));
        }
    }
    for workspace in last
        .now
        .workspaces
        .iter()
        .filter(|workspace| workspace.reason == "Unreadable")
    {
        verdict.require(
            false,
            index,
            "a Workspace cannot read its state",
            workspace.describe(),
        );
    }
}

#[cfg(test)]
mod tests {
    use crate::stories::fleet::judge::script::{breaks, keeps};

    const RECREATED: &str = "add net --retain: create net; delete net; recreate net --new-name";

    #[test]
    fn a_workspace_without_its_state_creates_nothing() {
        let summary = "an object was created again";
        keeps(19, &format!("{RECREATED}; adopt net: checkpoint, end"));
        breaks(19, summary, &format!("{RECREATED}: create net2"));
        let restored = "add net: create net; backup; restore --workspaces-first";
        keeps(19, &format!("{restored}; restore-secrets: checkpoint, end"));
        breaks(19, summary, &format!("{restored}: create net2"));
    }

    #[test]
    fn an_adoption_succeeds_and_the_workspace_resumes() {
        let summary = "a retained state could not be adopted";
        breaks(19, summary, &format!("{RECREATED}; adopt net: error locked"));
        let story = format!("{RECREATED}; adopt net: net-r1 is StateElsewhere, checkpoint");
        breaks(19, "a Workspace stopped although it lacks no state", &story);
    }

    #[test]
    fn a_retained_object_stays_in_a_state() {
        let story = "add net --retain: create net; delete-namespace: end";
        keeps(19, story);
        breaks(19, "an object is in no state", &format!("{story}, untracked net"));
    }

    #[test]
    fn a_rotation_loses_no_state() {
        let rotated = "add net --encrypted: create net; rotate-key net replace";
        keeps(20, &format!("{rotated}: end"));
        breaks(
            20,
            "a state cannot be read",
            &format!("{rotated}: end, unreadable net"),
        );
        let summary = "a Workspace cannot read its state";
        breaks(20, summary, &format!("{rotated}: net is Unreadable, end"));
    }

    #[test]
    fn a_key_that_was_pruned_before_its_namespace_is_up_to_the_user() {
        let added = "add net --encrypted --retain: create net";
        keeps(
            20,
            &format!("{added}; prune-key net; delete-namespace: end, unreadable net"),
        );
        let story = format!("{added}; delete-namespace: end, unreadable net");
        breaks(20, "a state cannot be read", &story);
    }
}
