//! The Workspaces that a merge may change, although the report on its pull request does not cover them. Pure.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::WorkspaceKey;

/// The dependencies of each Workspace.
pub(super) type Graph = BTreeMap<WorkspaceKey, BTreeSet<WorkspaceKey>>;

/// The ways in which Workspaces depend on each other.
#[derive(Default)]
pub(super) struct Links {
    /// Includes `status.dependencies`, which also has indirect and former dependencies.
    pub(super) all: Graph,
    /// The links in `dependsOn` and `outputRef`, within the namespace.
    pub(super) declared: Graph,
    /// The links through an outputs Secret or ConfigMap.
    pub(super) published: Graph,
}

impl Links {
    /// The Workspaces that use `upstream` directly, other than through an `outputRef` for which `is_previewed` holds.
    pub(super) fn unpreviewed_readers(
        &self,
        upstream: &WorkspaceKey,
        is_previewed: impl Fn(&WorkspaceKey) -> bool,
    ) -> Vec<WorkspaceKey> {
        let uses = |graph: &Graph, reader: &WorkspaceKey| {
            graph.get(reader).is_some_and(|used| used.contains(upstream))
        };
        let indirect = dependents(&self.declared, &[upstream.clone()].into());
        let readers = self.all.keys().filter(|reader| uses(&self.all, reader));
        let readers = readers.filter(|reader| match uses(&self.declared, reader) {
            _ if uses(&self.published, reader) => true,
            true => !is_previewed(reader),
            false => !indirect.contains(*reader),
        });
        readers.cloned().collect()
    }
}

/// It names no Workspace of another namespace.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Omissions {
    /// The Workspaces that use the repository, but that this Repository does not preview.
    pub(super) unpreviewed: Vec<String>,
    /// The Workspaces that follow the target branch, but are being deleted.
    pub(super) terminating: Vec<String>,
    /// The direct and indirect dependents of Workspaces whose outputs may change, unless their previews use those outputs.
    pub(super) dependents: Vec<String>,
    /// The other namespaces with which such outputs are shared.
    pub(super) namespaces: Vec<String>,
    /// Whether some of the `dependents` are beyond the limit for previews with planned outputs.
    pub(super) exceeds_limit: bool,
}

impl Omissions {
    pub(super) fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// A deletion is usually brief, and must not leave a comment on every open pull request. The commit status names it.
    pub(super) fn justify_comment(&self) -> bool {
        !(self.unpreviewed.is_empty() && self.dependents.is_empty() && self.namespaces.is_empty())
    }
}

/// The Workspaces that depend on one of `changed`, directly or through others.
pub(super) fn dependents(graph: &Graph, changed: &BTreeSet<WorkspaceKey>) -> BTreeSet<WorkspaceKey> {
    let (mut found, mut latest) = (BTreeSet::<WorkspaceKey>::new(), changed.clone());
    while !latest.is_empty() {
        let next = graph
            .iter()
            .filter(|(key, used)| !found.contains(*key) && !used.is_disjoint(&latest));
        let next = BTreeSet::from_iter(next.map(|(key, _)| key.clone()));
        found.extend(next.iter().cloned());
        latest = next;
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dependents_include_indirect_ones_and_end_at_a_cycle() {
        let keys = |names: &str| {
            BTreeSet::from_iter(
                names
                    .split_whitespace()
                    .map(|name| WorkspaceKey::new(name, None, "team")),
            )
        };
        let edges = [
            ("app", "net"),
            ("web", "app dns"),
            ("dns", "web"),
            ("other", "base"),
        ];
        let graph =
            Graph::from_iter(edges.map(|(name, used)| (WorkspaceKey::new(name, None, "team"), keys(used))));
        assert_eq!(dependents(&graph, &keys("net")), keys("app web dns"));
        assert_eq!(dependents(&graph, &keys("other")), keys(""));
    }
}
