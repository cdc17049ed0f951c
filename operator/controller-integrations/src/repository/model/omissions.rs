//! The links between Workspaces, through which a merge may change one that the report on its pull request does not cover.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::WorkspaceKey;

/// The dependencies of each Workspace.
pub(crate) type Graph = BTreeMap<WorkspaceKey, BTreeSet<WorkspaceKey>>;

/// The ways in which Workspaces depend on each other.
#[derive(Default)]
pub(crate) struct Links {
    /// All links. They include `status.dependencies`, which also has indirect and former dependencies.
    pub(crate) all: Graph,
    /// The links in `dependsOn` and `outputRef`, within the namespace.
    pub(crate) declared: Graph,
    /// The links through an outputs Secret or ConfigMap.
    pub(crate) published: Graph,
}

impl Links {
    /// The Workspaces that use `upstream` directly, but were not previewed with its planned outputs.
    ///
    /// `is_previewed` returns whether a reader's preview received those outputs. It is consulted only for `declared`
    /// links: a reader of an outputs Secret or ConfigMap always counts as unpreviewed.
    pub(crate) fn unpreviewed_readers(
        &self,
        upstream: &WorkspaceKey,
        is_previewed: impl Fn(&WorkspaceKey) -> bool,
    ) -> Vec<WorkspaceKey> {
        let uses = |graph: &Graph, reader: &WorkspaceKey| {
            graph.get(reader).is_some_and(|used| used.contains(upstream))
        };
        let indirect = dependents(&self.declared, &[upstream.clone()].into());

        let is_unpreviewed = |reader: &WorkspaceKey| {
            if uses(&self.published, reader) {
                true
            } else if uses(&self.declared, reader) {
                !is_previewed(reader)
            } else {
                // Only the reader's status lists the dependency, so it is either indirect or former. An indirect reader
                // is left out. A former reader counts, because its resources still use `upstream`.
                !indirect.contains(reader)
            }
        };
        let readers = self.all.keys().filter(|reader| uses(&self.all, reader));
        readers.filter(|reader| is_unpreviewed(reader)).cloned().collect()
    }
}

/// The Workspaces that depend on one of `changed`, directly or through others.
pub(crate) fn dependents(graph: &Graph, changed: &BTreeSet<WorkspaceKey>) -> BTreeSet<WorkspaceKey> {
    let mut found = BTreeSet::<WorkspaceKey>::new();
    let mut latest = changed.clone();

    while !latest.is_empty() {
        let next = graph
            .iter()
            .filter(|(key, used)| !found.contains(*key) && !used.is_disjoint(&latest));
        latest = next.map(|(key, _)| key.clone()).collect();
        found.extend(latest.iter().cloned());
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
