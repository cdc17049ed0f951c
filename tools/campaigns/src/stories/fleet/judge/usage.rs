//! Promises 1 and 17: an object is destroyed only on request, and only once no managed object uses it.

use super::{Verdict, moments};
use crate::stories::fleet::event::{ArgoEvent, Event};
use crate::stories::fleet::history::{Call, History, Objects};
use crate::stories::fleet::setup::{Life, Setup, Stack, reachable};

pub(super) fn check_intent(history: &History, verdict: &mut Verdict) {
    let mut events = history.steps.iter().map(|step| &step.line.event);
    verdict.is_exercised |=
        events.any(|event| *event == Event::DeleteNamespace || relocation(event).is_some());
    for moment in moments(history) {
        if let Call::Delete(id) = moment.call
            && let Some(object) = moment.objects.get(id)
        {
            let mut setups = moment.setups.iter();
            let is_requested =
                setups.any(|setup| setup.stacks.get(&object.stack).is_some_and(Stack::is_doomed));
            // Argo CD delivers one change at a time, so the last relocation is the cause.
            let steps = history.steps[..=moment.step].iter().rev();
            let mut steps = steps.filter(|step| step.now.setup.argo.is_some());
            let cause = steps.find_map(|step| relocation(&step.line.event));
            let summary = cause.unwrap_or("an object was destroyed without a request");
            verdict.require(is_requested, moment.step, summary, id);
        }
    }
}

/// If the event deletes a Workspace whose stack stays in Git, returns the summary for a destroy that results from it.
fn relocation(event: &Event) -> Option<&'static str> {
    match event {
        Event::Rename { .. } => Some("a rename destroyed an object"),
        Event::Argo(ArgoEvent::Move { .. }) => Some("a move between Applications destroyed an object"),
        Event::Argo(ArgoEvent::RevertPrune { .. }) => Some("a reverted prune destroyed an object"),
        Event::Argo(ArgoEvent::Sync { force: true, .. }) => Some("a forced sync destroyed an object"),
        _ => None,
    }
}

pub(super) fn check(history: &History, verdict: &mut Verdict) {
    // The promise matters if a destroy is requested for an object in use.
    let mut objects = Objects::new();
    for step in &history.steps {
        let setup = &step.now.setup;
        let mut doomed = objects
            .values()
            .filter(|object| setup.stacks[&object.stack].is_doomed());
        verdict.is_exercised |= doomed.any(|object| !users(&object.id, &objects, &[setup]).is_empty());
        step.calls.iter().for_each(|call| call.apply_to(&mut objects));
    }
    for moment in moments(history) {
        if let Call::Delete(id) = moment.call {
            for user in users(id, &moment.objects, &moment.setups) {
                let detail = format!("{user} uses {id}");
                verdict.require(false, moment.step, "an object was destroyed while in use", detail);
            }
        }
    }
}

/// The IDs of the objects that use `id`, directly or indirectly, and that a Workspace manages in all of `setups`.
fn users(id: &str, objects: &Objects, setups: &[&Setup]) -> Vec<String> {
    let edges = |id: &str| {
        objects
            .get(id)
            .map(|object| object.uses.clone())
            .unwrap_or_default()
    };
    let users = objects.values().filter(|object| {
        setups.iter().all(|setup| is_tracked(setup, &object.stack))
            && reachable(object.uses.clone(), edges).contains(id)
    });
    users.map(|object| object.id.clone()).collect()
}

/// A retained object no longer counts, nor does one whose Workspace lacks its state.
fn is_tracked(setup: &Setup, name: &str) -> bool {
    let stack = setup.stacks.get(name);
    stack.is_some_and(|stack| stack.life == Life::Declared || stack.must_be_destroyed())
        && !setup.lacks_state(name)
}

#[cfg(test)]
mod tests {
    use crate::stories::fleet::judge::script::{breaks, keeps};

    const IN_USE: &str = "an object was destroyed while in use";
    const PAIR: &str = "add net: create net; add app net: create app net";

    #[test]
    fn a_rename_or_a_retained_deletion_destroys_nothing() {
        let summary = "an object was destroyed without a request";
        keeps(1, "add net: create net; rename net");
        keeps(1, "add net: create net; delete net: delete net");
        keeps(1, "add net: create net; destroy net: delete net");
        breaks(
            1,
            summary,
            "add net: create net; rename net: delete net, create net2",
        );
        breaks(
            1,
            summary,
            "add net --retain: create net; delete-namespace: delete net",
        );
    }

    #[test]
    fn only_a_removal_from_git_lets_argo_cd_destroy() {
        let added = "argo-cd; add net: create net";
        keeps(
            1,
            &format!("{added}; move net; delete-application second: delete net"),
        );
        for (event, summary) in [
            ("rename net", "a rename destroyed an object"),
            ("move net", "a move between Applications destroyed an object"),
            ("revert-prune net", "a reverted prune destroyed an object"),
            (
                "sync first --replace --force",
                "a forced sync destroyed an object",
            ),
        ] {
            keeps(1, &format!("{added}; {event}"));
            breaks(1, summary, &format!("{added}; {event}: delete net, create net2"));
        }
    }

    #[test]
    fn a_dependent_is_destroyed_or_moved_first() {
        keeps(17, &format!("{PAIR}; delete net app: delete app, delete net"));
        breaks(
            17,
            IN_USE,
            &format!("{PAIR}; delete net app: delete net, delete app"),
        );
        let replaced = format!("{PAIR}; replace net new: create new");
        keeps(17, &format!("{replaced}, update app new, delete net"));
        breaks(17, IN_USE, &format!("{replaced}, delete net, update app new"));
    }

    #[test]
    fn a_workspace_without_resources_passes_the_use_on() {
        let chain = "add net: create net; add facts net --no-resources; add app facts: create app net";
        keeps(
            17,
            &format!("{chain}; delete facts net app: delete app, delete net"),
        );
        breaks(17, IN_USE, &format!("{chain}; delete facts net app: delete net"));
    }

    #[test]
    fn a_retained_object_does_not_count_but_its_users_do() {
        let retained = "add net: create net; add db net --retain: create db net";
        keeps(
            17,
            &format!("{retained}; destroy net; delete db; commit net: delete net"),
        );
        let story = format!("{retained}; add app db: create app db; delete db; delete net: delete net");
        breaks(17, IN_USE, &story);
    }
}
