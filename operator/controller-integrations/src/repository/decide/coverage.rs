//! Finds the Workspaces that a merge may change, although the report on its pull request does not cover them.
//!
//! These are the *omissions*, which the comment lists under "Not covered". They include Workspaces that use the
//! repository without previews, and those that read changed outputs without a preview of the new values. For example,
//! if the pull request changes an output of `network`, and `app` reads it from a Secret, `app` is an omission.
//!
//! An *entry* is the preview of one pull request for one Workspace. The *targets* are the Workspaces that the
//! Repository previews.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{PullRequestStatus, WorkspaceKey};
use ashlar_report::{
    basis::Caveat,
    omissions::{ManifestCoverage, Omissions},
};

use crate::{
    preview::{
        chain::Chain,
        entry::{self, changes_outputs},
    },
    repository::model::{
        branch::Branch,
        memory::Memory,
        observation::RepositoryObservation,
        omissions::{Links, dependents},
        target::Targets,
    },
};

pub(super) fn update(memory: &mut Memory, observed: &RepositoryObservation<'_>) {
    for request in memory
        .requests
        .values_mut()
        .filter(|request| request.needs_omissions())
    {
        let coverage = Coverage {
            namespace: observed.namespace,
            targets: observed.expected.targets,
            links: &observed.links,
            status: &request.status,
        };
        let mut omissions = coverage.omissions(&observed.of_request(request.number()).changed_upstreams);
        if !observed
            .expected
            .repository
            .spec
            .pull_requests
            .manifest_paths
            .is_empty()
        {
            omissions.manifests = ManifestCoverage::Previewed;
        }

        if omissions != request.omissions {
            request.report.is_current = false;
        }
        request.omissions = omissions;
        request.has_omissions = true;
    }
}

struct Coverage<'a> {
    namespace: &'a str,
    targets: &'a Targets,
    links: &'a Links,
    status: &'a PullRequestStatus,
}

/// The Workspaces whose outputs a merge may change, and those that use such outputs without a preview of them.
#[derive(Default)]
struct OutputFlow {
    /// The Workspaces whose outputs may change.
    producers: BTreeSet<WorkspaceKey>,
    /// The Workspaces that read such outputs, directly or indirectly, and were not previewed with the new values.
    uncovered_readers: BTreeSet<WorkspaceKey>,
}

impl Coverage<'_> {
    /// Lists the omissions of the pull request. `foreign` has the dependencies in other namespaces whose outputs the
    /// merge may change.
    fn omissions(&self, foreign: &BTreeSet<WorkspaceKey>) -> Omissions {
        let mut unpreviewed: BTreeSet<String> = self.on_target_branch(&self.targets.unpreviewed).collect();
        let terminating: Vec<String> = self.on_target_branch(&self.targets.terminating).collect();

        let is_submitted = |name: &str| {
            entry::find(&self.status.workspaces, name).is_some_and(|entry| entry.submission.is_some())
        };
        unpreviewed.retain(|name| !is_submitted(name));

        let mut sources = foreign.clone();
        sources.extend(unpreviewed.iter().map(|name| self.key(name)));
        let flow = self.follow_outputs(sources);

        // A Workspace that follows a tag or a commit has no preview, but gets the merge once that reference moves.
        let pinned = self
            .targets
            .by_name
            .iter()
            .filter(|(name, target)| matches!(target.branch, Branch::None(_)) && !is_submitted(name));
        unpreviewed.extend(pinned.map(|(name, _)| name.clone()));

        let mut dependents: Vec<String> = flow
            .uncovered_readers
            .iter()
            .map(|key| key.name.clone())
            .collect();
        dependents.retain(|name| !unpreviewed.contains(name) && !terminating.contains(name));

        Omissions {
            unpreviewed: unpreviewed.into_iter().collect(),
            terminating,
            dependents,
            namespaces: self.namespaces_that_share(&flow),
            exceeds_limit: self
                .status
                .workspaces
                .iter()
                .any(|entry| Caveat::OverLimit.applies_to(entry)),
            ..Omissions::default()
        }
    }

    /// Follows the outputs that may change to the Workspaces that read them.
    ///
    /// `sources` are the Workspaces without a preview whose outputs may change. All of their direct and indirect
    /// readers are uncovered. The result has only this namespace's Workspaces.
    fn follow_outputs(&self, mut sources: BTreeSet<WorkspaceKey>) -> OutputFlow {
        let entries = &self.status.workspaces;
        // The chain links each dependent that is previewed with planned outputs to its *upstreams*, the Workspaces
        // whose outputs it reads. If the change affects too many dependents, those in `over_limit` are previewed with
        // the current outputs instead.
        let chain = Chain::for_previews(&self.targets.workspaces_on(&self.status.target_branch));
        let over_limit = entries.iter().filter(|entry| Caveat::OverLimit.applies_to(entry));
        let over_limit: BTreeSet<&String> = over_limit.map(|entry| &entry.name).collect();

        let mut flow = OutputFlow::default();
        for entry in entries.iter().filter(|entry| changes_outputs(entry)) {
            let key = self.key(&entry.name);
            if !chain.is_upstream(&entry.name) {
                // No preview uses the planned outputs of this Workspace, so all of its readers are uncovered.
                sources.insert(key);
                continue;
            }

            let gets_planned_outputs = |reader: &WorkspaceKey| {
                !over_limit.contains(&reader.name)
                    && chain.upstreams(&reader.name).any(|(name, _)| *name == entry.name)
            };
            flow.uncovered_readers
                .extend(self.links.unpreviewed_readers(&key, gets_planned_outputs));
            flow.producers.insert(key);
        }

        // The outputs of an uncovered reader may change too.
        sources.extend(flow.uncovered_readers.iter().cloned());
        flow.uncovered_readers
            .extend(dependents(&self.links.all, &sources));
        flow.producers.extend(sources);

        flow.producers.retain(|key| key.namespace == self.namespace);
        flow.uncovered_readers
            .retain(|key| key.namespace == self.namespace);
        flow
    }

    /// The other namespaces that may read outputs that change.
    fn namespaces_that_share(&self, flow: &OutputFlow) -> Vec<String> {
        let changing = flow.producers.union(&flow.uncovered_readers);
        let relations = changing.filter_map(|key| self.targets.all.get(&key.name));

        let mut namespaces: BTreeSet<String> = relations
            .flat_map(|relations| relations.shared_with.clone())
            .collect();
        namespaces.remove(self.namespace);
        namespaces.into_iter().collect()
    }

    fn on_target_branch<'s>(
        &'s self,
        workspaces: &'s BTreeMap<String, Branch>,
    ) -> impl Iterator<Item = String> + 's {
        let default_branch = self.targets.default_branch.as_deref();
        let following = workspaces
            .iter()
            .filter(move |(_, branch)| branch.may_be(&self.status.target_branch, default_branch));
        following.map(|(name, _)| name.clone())
    }

    fn key(&self, name: &str) -> WorkspaceKey {
        WorkspaceKey::new(name, None, self.namespace)
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::WorkspacePreview;

    use super::*;
    use crate::{
        preview::{self, examples::DIAMOND},
        repository::{decide::verdict::judge, examples},
    };

    fn find(targets: &Targets, links: &Links, status: &PullRequestStatus) -> Omissions {
        let coverage = Coverage {
            namespace: "team",
            targets,
            links,
            status,
        };
        coverage.omissions(&BTreeSet::new())
    }

    fn key(name: &str) -> WorkspaceKey {
        WorkspaceKey::new(name, None, "team")
    }

    /// The omissions if only the top of a diamond changes outputs.
    fn of_diamond(edit: impl Fn(&mut Targets, &mut Links, &mut [WorkspacePreview])) -> Omissions {
        let (mut targets, mut tracked) = (examples::targets(DIAMOND), examples::tracked());
        let mut links = Links::default();
        for (name, target) in &targets.by_name {
            links
                .declared
                .insert(key(name), target.workspace.spec.dependencies("team"));
        }
        links.all = links.declared.clone();
        links.all.entry(key("bottom")).or_default().insert(key("top"));
        let mut entries = preview::examples::entries(&preview::examples::workspaces(DIAMOND));
        entries[3].plan.get_or_insert_default().outputs = 1;
        edit(&mut targets, &mut links, &mut entries);
        tracked.status.workspaces = entries;
        find(&targets, &links, &tracked.status)
    }

    #[test]
    fn a_dependent_is_covered_only_if_every_path_to_it_has_planned_outputs() {
        assert!(of_diamond(|_, _, _| {}).is_empty());
        let without_previews = of_diamond(|targets, _, _| drop(targets.by_name.remove("left")));
        assert_eq!(without_previews.dependents, ["bottom", "left"]);
        let with_secret =
            of_diamond(|_, links, _| drop(links.published.insert(key("bottom"), [key("top")].into())));
        assert_eq!(with_secret.dependents, ["bottom"]);
        let with_former =
            of_diamond(|_, links, _| drop(links.all.insert(key("former"), [key("top")].into())));
        assert_eq!(with_former.dependents, ["former"]);
        let limited = of_diamond(|_, _, entries| Caveat::OverLimit.add_to(&mut entries[2]));
        assert!(limited.exceeds_limit && limited.dependents == ["bottom", "right"]);
    }

    #[test]
    fn the_status_names_a_terminating_workspace_of_the_target_branch() {
        let mut targets = Targets::default();
        for (name, branch) in [("old", "main"), ("other", "staging")] {
            targets
                .terminating
                .insert(name.to_owned(), Branch::Named(branch.to_owned()));
        }
        let omissions = find(&targets, &Links::default(), &examples::tracked().status);
        assert_eq!(
            judge(&[], &omissions).1,
            "No previewed Workspace changes; not covered (old)"
        );
        assert!(!omissions.justify_comment());
    }
}
