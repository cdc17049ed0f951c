//! Orders the Workspaces that a change affects by their `outputRef` links. It does no I/O.
//!
//! A *dependent* is a Workspace that reads the outputs of others, which are its *upstream* Workspaces. The order lets
//! each dependent be previewed with the planned outputs of its upstream Workspaces.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{Mode, PreviewSettings, Workspace};
use kube::ResourceExt;

/// Names of outputs, by the name of their Workspace.
type OutputNames = BTreeMap<String, BTreeSet<String>>;

/// The `outputRef` links between the Workspaces that one change reaches. It has no cycle.
#[derive(Default)]
pub(crate) struct Chain {
    /// The outputs that each dependent reads, by the name of the dependent.
    reads: BTreeMap<String, OutputNames>,
    /// The outputs that any dependent reads, by the name of the upstream Workspace.
    read_outputs: OutputNames,
    /// The names of the dependents. Each follows its upstream Workspaces.
    pub(crate) order: Vec<String>,
}

impl Chain {
    /// The chain for previews. It has only the links of dependents with `upstreamOutputs: Planned`.
    ///
    /// A link to an upstream Workspace that would not apply the merge is omitted, so the dependent gets
    /// its current outputs.
    pub(crate) fn for_previews(workspaces: &[&Workspace]) -> Self {
        Self::new(workspaces, |dependent, upstream| {
            let settings = dependent.spec.pull_requests.as_ref();
            settings.is_some_and(PreviewSettings::uses_planned_outputs)
                && upstream.spec.mode == Mode::Manage
                && !upstream.is_suspended()
        })
    }

    /// The chain for reporting what happens after a merge. It has all links, because the merge reaches a dependent whatever
    /// its preview settings are, and a suspended Workspace applies the merge once it is resumed.
    pub(crate) fn for_outcomes(workspaces: &[&Workspace]) -> Self {
        Self::new(workspaces, |_, _| true)
    }

    /// Builds the chain from the links that `is_linked(dependent, upstream)` accepts. `workspaces` must belong to one
    /// namespace, and be sorted by name.
    fn new(workspaces: &[&Workspace], is_linked: impl Fn(&Workspace, &Workspace) -> bool) -> Self {
        let find = |name: &str| {
            let index = workspaces.binary_search_by_key(&Some(name), |other| other.metadata.name.as_deref());
            index.ok().map(|index| workspaces[index])
        };

        let mut unordered = BTreeMap::<String, OutputNames>::new();
        for dependent in workspaces {
            for reference in dependent.spec.output_refs() {
                let is_local =
                    reference.namespace.is_none() || reference.namespace == dependent.metadata.namespace;
                if is_local && find(&reference.name).is_some_and(|upstream| is_linked(dependent, upstream)) {
                    let reads = unordered.entry(dependent.name_any()).or_default();
                    let outputs = reads.entry(reference.name.clone()).or_default();
                    outputs.insert(reference.output.clone());
                }
            }
        }
        Self::ordered(unordered)
    }

    /// Sorts the dependents topologically. The members of a cycle and their dependents are left out, because they
    /// cannot apply a merge.
    fn ordered(mut unordered: BTreeMap<String, OutputNames>) -> Self {
        let mut chain = Self::default();
        loop {
            let waiting: BTreeSet<String> = unordered.keys().cloned().collect();
            let is_ready = |_: &String, reads: &mut OutputNames| {
                reads.keys().all(|upstream| !waiting.contains(upstream))
            };
            let ready: BTreeMap<String, OutputNames> = unordered.extract_if(.., is_ready).collect();
            if ready.is_empty() {
                return chain;
            }

            for (upstream, outputs) in ready.values().flatten() {
                let all = chain.read_outputs.entry(upstream.clone()).or_default();
                all.extend(outputs.iter().cloned());
            }
            chain.order.extend(ready.keys().cloned());
            chain.reads.extend(ready);
        }
    }

    /// Moves the dependents to the end, each after its upstream Workspaces.
    pub(crate) fn sort<T>(&self, items: &mut [T], name: impl Fn(&T) -> &str) {
        let ranks: BTreeMap<&str, usize> = self.order.iter().map(String::as_str).zip(0..).collect();
        items.sort_by_cached_key(|item| ranks.get(name(item)).copied());
    }

    pub(crate) fn is_dependent(&self, name: &str) -> bool {
        self.reads.contains_key(name)
    }

    pub(crate) fn is_upstream(&self, name: &str) -> bool {
        self.read_outputs.contains_key(name)
    }

    /// The upstream Workspaces of a dependent, each with the outputs that the dependent reads.
    pub(crate) fn upstreams(
        &self,
        dependent: &str,
    ) -> impl Iterator<Item = (&String, &BTreeSet<String>)> + use<'_> {
        self.reads.get(dependent).into_iter().flatten()
    }

    /// The outputs of a Workspace that any dependent reads, sorted by name.
    pub(crate) fn read_outputs(&self, upstream: &str) -> impl Iterator<Item = &String> + use<'_> {
        self.read_outputs.get(upstream).into_iter().flatten()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::preview::examples;

    #[test]
    fn dependents_follow_their_upstreams_and_cycles_are_left_out() {
        for (list, expected) in [
            (examples::DIAMOND, &["left", "right", "bottom"][..]),
            ("z, a z.id b.id, b z.id", &["b", "a"]),
            ("top, a top.id b.id, b a.id, c b.id, d top.id, e e.id", &["d"]),
            ("app missing.id", &[]),
        ] {
            let workspaces = examples::workspaces(list);
            let chain = Chain::for_previews(&Vec::from_iter(&workspaces));
            assert_eq!(chain.order, expected, "{list}");
        }
    }

    #[test]
    fn a_link_needs_consent_one_namespace_and_an_upstream_that_applies() {
        fn refer_to(workspace: &mut Workspace, namespace: &str) {
            let source = workspace.spec.variables[0].value_from.as_mut().unwrap();
            source.output_ref.as_mut().unwrap().namespace = Some(namespace.to_owned());
        }
        let links = |edit: fn(&mut Workspace, &mut Workspace)| {
            let [mut app, mut top] = examples::workspaces("top, app top.id").try_into().unwrap();
            edit(&mut app, &mut top);
            [Chain::for_previews, Chain::for_outcomes].map(|chain| chain(&[&app, &top]).is_dependent("app"))
        };

        assert_eq!(links(|app, _| refer_to(app, "team")), [true; 2]);
        assert_eq!(links(|app, _| refer_to(app, "other")), [false; 2]);
        assert_eq!(
            links(|app, _| app.spec.pull_requests = Some(PreviewSettings::default())),
            [false, true]
        );
        assert_eq!(links(|_, top| top.spec.mode = Mode::PlanOnly), [false, true]);
        assert_eq!(links(|_, top| top.spec.suspend = true), [false, true]);
    }
}
