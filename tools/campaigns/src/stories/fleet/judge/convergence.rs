//! Promise 12: after the repairs, every Workspace is ready, and the objects match the last commit and the specs.

use std::collections::BTreeSet;

use super::Verdict;
use crate::stories::fleet::history::{History, Objects};
use crate::stories::fleet::setup::Setup;

pub(super) fn check(history: &History, verdict: &mut Verdict) {
    let (Some(ending), Some(last)) = (&history.ending, history.steps.last()) else {
        return;
    };
    let (index, setup) = (history.steps.len() - 1, &last.now.setup);
    for (name, stack) in setup.declared() {
        let workspace = last.now.current(name);
        let is_ready = workspace.is_some_and(|workspace| workspace.is_ready);
        let detail = workspace.map_or_else(|| format!("{name} has none"), |workspace| workspace.describe());
        verdict.require(is_ready, index, "a repaired Workspace is not ready", detail);

        let objects = ending.objects.values().filter(|object| object.stack == *name);
        let found =
            Vec::from_iter(objects.map(|object| (object.revision, BTreeSet::from_iter(object.uses.clone()))));
        let has_object = !stack.is_in_destroy_mode && !stack.options.no_resources;
        let wanted =
            Vec::from_iter(has_object.then(|| (stack.revision, inputs(setup, &ending.objects, name))));
        let detail = format!("{name} has {found:?} instead of {wanted:?}");
        verdict.require(
            found == wanted,
            index,
            "the objects do not match the configuration",
            detail,
        );
    }
}

/// The IDs that a stack receives from its dependencies.
fn inputs(setup: &Setup, objects: &Objects, name: &str) -> BTreeSet<String> {
    let mut ids = BTreeSet::new();
    for used in &setup.stacks[name].uses {
        if setup.stacks[used].options.no_resources {
            ids.extend(inputs(setup, objects, used));
        }
        let own = objects.values().filter(|object| object.stack == *used);
        ids.extend(own.map(|object| object.id.clone()));
    }
    ids
}

#[cfg(test)]
mod tests {
    use crate::stories::fleet::judge::script::{breaks, keeps};

    const MISMATCH: &str = "the objects do not match the configuration";
    const CHAIN: &str = "add net: create net; add facts net --no-resources; add app facts: create app net";

    #[test]
    fn the_objects_have_the_last_commit_and_their_dependencies() {
        keeps(12, &format!("{CHAIN}; commit app: update app net, end"));
        breaks(12, MISMATCH, &format!("{CHAIN}; commit app: end"));
        breaks(12, MISMATCH, &format!("{CHAIN}; use facts: end"));
    }

    #[test]
    fn a_destroyed_workspace_is_ready_and_has_no_object() {
        let destroyed = format!("{CHAIN}; destroy net facts app: delete app");
        keeps(12, &format!("{destroyed}, delete net, end"));
        breaks(12, MISMATCH, &format!("{destroyed}, end"));
        let summary = "a repaired Workspace is not ready";
        breaks(
            12,
            summary,
            &format!("{destroyed}, delete net, app is InputMissing, end"),
        );
    }
}
