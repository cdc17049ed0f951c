//! Promise 18: an object gets a commit only after the objects that it uses from the same repository.

use super::{Verdict, check_waits, moments};
use crate::stories::fleet::history::{Call, History};
use crate::stories::fleet::setup::{Setup, reachable};
use crate::stories::fleet::situation::Overdue;

pub(super) fn check(history: &History, verdict: &mut Verdict) {
    for moment in moments(history) {
        let Call::Write(object) = moment.call else {
            continue;
        };
        let mut setups = history.steps.iter().map(|step| &step.now.setup);
        let Some(commit) = setups.find(|setup| setup.commits >= object.revision) else {
            continue;
        };
        let edges = |id: &str| {
            moment
                .objects
                .get(id)
                .map(|used| used.uses.clone())
                .unwrap_or_default()
        };
        for id in reachable(object.uses.clone(), edges) {
            if let Some(used) = moment.objects.get(&id)
                && let Some(stack) = commit.stacks.get(&used.stack)
                && moment
                    .setups
                    .iter()
                    .all(|setup| is_peer(setup, &object.stack, &used.stack))
            {
                // The promise matters if one commit changed both.
                verdict.is_exercised |= stack.revision == object.revision;
                if used.revision < stack.revision {
                    let detail = format!(
                        "{} got commit {} before {id} got commit {}",
                        object.id, object.revision, stack.revision
                    );
                    verdict.require(false, moment.step, "a dependent applied a commit first", detail);
                }
            }
        }
    }
    let summary = "a Workspace waits for dependencies that are ready";
    check_waits(history, Overdue::Dependency, summary, verdict);
}

/// Whether `other` is a direct or indirect dependency of `name` in the same repository.
fn is_peer(setup: &Setup, name: &str, other: &str) -> bool {
    let repository = |name: &str| setup.stacks.get(name).map(|stack| stack.options.other_repository);
    setup.is_managed(other)
        && repository(name) == repository(other)
        && setup.dependencies(name).contains(other)
}

#[cfg(test)]
mod tests {
    use crate::stories::fleet::judge::script::{breaks, keeps};

    const FIRST: &str = "a dependent applied a commit first";
    const COMMITTED: &str = "add net: create net; add app net: create app net; commit net app; reconcile app";

    #[test]
    fn a_dependency_gets_the_commit_first() {
        keeps(18, &format!("{COMMITTED}: update net, update app net"));
        breaks(18, FIRST, &format!("{COMMITTED}: update app net, update net"));
    }

    #[test]
    fn the_default_branch_counts_with_or_without_its_name() {
        let committed =
            "add net --no-ref: create net; add app net: create app net; commit net app; reconcile app";
        breaks(18, FIRST, &format!("{committed}: update app net, update net"));
    }

    #[test]
    fn an_earlier_commit_of_an_indirect_dependency_counts_but_another_repository_does_not() {
        let chain =
            "add net: create net; add db net --other-repository: create db net; add app db: create app db";
        keeps(
            18,
            &format!("{chain}; commit net db app; reconcile app: update net, update app db"),
        );
        breaks(
            18,
            FIRST,
            &format!("{chain}; commit net; commit app; reconcile app: update app db"),
        );
    }

    #[test]
    fn a_dependency_must_be_asked_to_fetch() {
        let summary = "a Workspace waits for dependencies that are ready";
        breaks(
            18,
            summary,
            &format!("{COMMITTED}: app is DependencyNotReady, checkpoint"),
        );
    }
}
