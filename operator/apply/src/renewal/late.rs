//! The table for providers that depend on this apply's changes: the renewed data sources, and the applied values of all else.

use std::collections::{BTreeMap, HashSet};

use ashlar_addr::{ConfigResource, ProviderConfig};
use ashlar_diag::Diags;
use ashlar_plan::{Engine, graph::Node, merge_with_state};
use ashlar_state::State;
use ashlar_value::Value;
use parking_lot::Mutex;

use super::{Renewal, nodes};

pub(crate) struct LateValues<'r, 'a> {
    pub(crate) engine: &'r Engine<'a>,
    renewal: &'r Renewal<'r, 'a>,
    /// The engine of the apply's own steps.
    applied: &'r Engine<'a>,
    evaluated: Mutex<HashSet<Node>>,
}

impl<'r, 'a> LateValues<'r, 'a> {
    pub(crate) fn new(engine: &'r Engine<'a>, renewal: &'r Renewal<'r, 'a>, applied: &'r Engine<'a>) -> Self {
        Self {
            engine,
            renewal,
            applied,
            evaluated: Mutex::default(),
        }
    }

    /// Evaluates the values that `node` refers to. Its step must be ready, and `state` must have the deferred reads.
    pub(crate) fn prepare(&self, node: &Node, state: &State) -> Result<(), Diags> {
        let graph = &self.renewal.inputs.graph;
        let mut evaluated = self.evaluated.lock();
        let mut visited = HashSet::new();

        // The flag says whether the node's dependencies are complete.
        let mut pending = Vec::from_iter(graph.dependencies(node).map(|dependency| (dependency, false)));
        while let Some((node, is_ready)) = pending.pop() {
            if !is_ready {
                if !matches!(node, Node::Provider(_)) && visited.insert(node) {
                    let is_needed = |dependency: &&Node| {
                        !matches!(node, Node::Resource(_)) || matches!(dependency, Node::Call(_))
                    };
                    pending.push((node, true));
                    pending.extend(
                        graph
                            .dependencies(node)
                            .filter(is_needed)
                            .map(|next| (next, false)),
                    );
                }
            } else if let Node::Resource(resource) = node {
                self.set_resource(resource, state)?;
            } else if !evaluated.contains(node) {
                nodes::evaluate_expression(self.engine, node)?;
                evaluated.insert(node.clone());
            }
        }
        Ok(())
    }

    /// The arguments of each instance of a provider configuration, after [`Self::prepare`].
    pub(crate) async fn arguments(
        &self,
        config: &ProviderConfig,
    ) -> Result<BTreeMap<ProviderConfig, Value>, Diags> {
        nodes::arguments(self.engine, config).await
    }

    /// A resource that is only partly applied gets no value. References to its finished instances resolve without one.
    fn set_resource(&self, resource: &ConfigResource, state: &State) -> Result<(), Diags> {
        let Some(config) = self.engine.tree.resource(resource) else {
            return Ok(());
        };
        for (module, address) in self.engine.values.resource_addresses(resource) {
            let applied = self.applied.values.instance(&address.module);
            let Some(applied) = applied
                .as_ref()
                .and_then(|module| module.resource(&address.resource))
            else {
                continue;
            };

            let renewed = self.renewal.renewed(&address);
            let value = match renewed.is_empty() {
                true => applied.clone(),
                false => merge_with_state(self.engine.schemas, state, &address, config, renewed, |_| false)?,
            };
            module.set_resource(&address.resource, value);
        }
        Ok(())
    }
}
