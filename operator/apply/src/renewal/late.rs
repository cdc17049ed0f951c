//! Computes the arguments of providers that depend on this apply's changes.
//!
//! For example, a Kubernetes provider may take its host from a cluster that the apply updates, and its token from a
//! data source. The host is final only after the update. The token must be the *renewed* one, which the apply read
//! again before its first change (see `mod.rs`). The *late table* is a separate [`Engine`] that combines both: the
//! applied values of resources, and the renewed values of data sources.
//!
//! `Supervisor`, in the `preflight` module, fills the late table on demand. It does so just before a step configures
//! such a provider, and just before a step opens an ephemeral resource that uses renewed values.

use std::collections::{BTreeMap, HashSet};

use ashlar_addr::{ConfigResource, ProviderConfig};
use ashlar_diag::Diags;
use ashlar_plan::{Engine, graph::Node, merge_with_state};
use ashlar_state::State;
use ashlar_value::Value;
use parking_lot::Mutex;

use super::{Renewal, nodes};

/// An entry in the stack of a depth-first search.
enum Visit<'g> {
    /// The dependencies of the node have not been visited yet.
    Enter(&'g Node),
    /// Its dependencies are complete, so the node can be evaluated.
    Leave(&'g Node),
}

/// The late table, which is filled on demand.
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

    /// Evaluates the values that `node` refers to. The node's step must be ready to start, and `state` must contain the
    /// data sources that this apply has read.
    pub(crate) fn prepare(&self, node: &Node, state: &State) -> Result<(), Diags> {
        let graph = &self.renewal.inputs.graph;
        let mut evaluated = self.evaluated.lock();
        let mut visited = HashSet::new();

        let mut pending: Vec<_> = graph.dependencies(node).map(Visit::Enter).collect();
        while let Some(visit) = pending.pop() {
            match visit {
                Visit::Enter(node) => {
                    if matches!(node, Node::Provider(_)) || !visited.insert(node) {
                        continue;
                    }
                    // A resource is not evaluated again: `set_resource` copies its value. Its only required dependency
                    // is therefore the module call, which creates the module instances that hold the value.
                    let is_needed = |dependency: &&Node| {
                        !matches!(node, Node::Resource(_)) || matches!(dependency, Node::Call(_))
                    };
                    pending.push(Visit::Leave(node));
                    pending.extend(graph.dependencies(node).filter(is_needed).map(Visit::Enter));
                }
                Visit::Leave(Node::Resource(resource)) => self.set_resource(resource, state)?,
                Visit::Leave(node) => {
                    if !evaluated.contains(node) {
                        nodes::evaluate_expression(self.engine, node)?;
                        evaluated.insert(node.clone());
                    }
                }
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

    /// Copies a resource's value from the apply's engine to the late table. Instances that were renewed get their
    /// renewed values instead.
    ///
    /// A resource that is only partly applied has no value as a whole yet, and is skipped. References to its finished
    /// instances do not need that value.
    fn set_resource(&self, resource: &ConfigResource, state: &State) -> Result<(), Diags> {
        let Some(config) = self.engine.tree.resource(resource) else {
            return Ok(());
        };
        for (module, address) in self.engine.values.resource_addresses(resource) {
            let applied_module = self.applied.values.instance(&address.module);
            let Some(applied) = applied_module
                .as_ref()
                .and_then(|module| module.resource(&address.resource))
            else {
                continue;
            };

            let renewed = self.renewal.renewed(&address);
            let value = if renewed.is_empty() {
                applied.clone()
            } else {
                merge_with_state(self.engine.schemas, state, &address, config, renewed, |_| false)?
            };
            module.set_resource(&address.resource, value);
        }
        Ok(())
    }
}
