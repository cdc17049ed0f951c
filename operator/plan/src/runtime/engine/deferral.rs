//! Tracks *deferred* instances and nodes, whose changes are postponed to a later plan. These are the instances that a
//! provider defers, the nodes with unknown instance keys, and the dependents of both.
//!
//! The walk still plans them, but only to show the user their likely changes. `planner::deferred` then separates those
//! changes from the others. Deferral must be enabled by the user and never happens during apply.
//!
//! Behavior reference: Terraform `internal/plans/deferring/deferred.go`.

use std::collections::{HashMap, HashSet};

use ashlar_addr::ResourceInstance;
use ashlar_diag::Diags;
use ashlar_graph::Graph;
use ashlar_port::{Deferred, Provider};

use super::Engine;
use crate::{graph::Node, model::DeferredReason, runtime::instance::refresh::unexpected_deferral};

/// The instances and nodes that a walk has deferred so far.
#[derive(Default)]
pub(crate) struct Deferrals {
    /// The directly deferred instances. A deferral also covers the instance's deposed objects.
    instances: HashMap<ResourceInstance, DeferredReason>,
    /// The nodes that contain `instances`. Their other instances are planned normally.
    partial_nodes: HashSet<Node>,
    /// The nodes that apply skips entirely.
    whole_nodes: HashSet<Node>,
    /// The deferred nodes whose provider configuration is also deferred. See [`Self::is_unreadable`].
    unreadable_nodes: HashSet<Node>,
}

impl Deferrals {
    pub(crate) fn is_empty(&self) -> bool {
        self.instances.is_empty() && self.whole_nodes.is_empty()
    }

    /// Defers an instance. The first reason is retained.
    pub(crate) fn defer(&mut self, address: &ResourceInstance, reason: DeferredReason) {
        self.instances.entry(address.clone()).or_insert(reason);
        self.partial_nodes.extend(nodes_of(address));
    }

    pub(crate) fn defer_node(&mut self, node: &Node) {
        self.whole_nodes.insert(node.clone());
    }

    /// Defers `node` if any instance of a dependency is deferred, even an instance that `node` does not refer to.
    pub(crate) fn propagate(&mut self, graph: &Graph<Node>, node: &Node) {
        let has_deferred_dependency =
            !self.is_empty() && graph.dependencies(node).any(|needed| self.affects(needed));
        if !has_deferred_dependency {
            return;
        }

        self.defer_node(node);
        let is_deferred_provider = |needed| matches!(needed, &Node::Provider(_)) && self.covers(needed);
        if graph.dependencies(node).any(is_deferred_provider) {
            self.unreadable_nodes.insert(node.clone());
        }
    }

    /// Whether the whole node is deferred.
    pub(crate) fn covers(&self, node: &Node) -> bool {
        self.whole_nodes.contains(node)
    }

    /// Whether the node or any of its instances is deferred.
    pub(crate) fn affects(&self, node: &Node) -> bool {
        self.covers(node) || self.partial_nodes.contains(node)
    }

    /// Whether the instance must not be read, because its provider's configuration is deferred. Such a provider's
    /// arguments come from changes that have not been applied, so it might query the wrong endpoint and report the
    /// object as deleted.
    pub(crate) fn is_unreadable(&self, address: &ResourceInstance) -> bool {
        !self.unreadable_nodes.is_empty()
            && nodes_of(address)
                .iter()
                .any(|node| self.unreadable_nodes.contains(node))
    }

    /// Why an instance is deferred, if it is.
    pub(crate) fn reason(&self, address: &ResourceInstance) -> Option<DeferredReason> {
        if self.is_empty() {
            return None;
        }
        if let Some(reason) = self.instances.get(address) {
            return Some(*reason);
        }
        let is_covered = nodes_of(address).iter().any(|node| self.covers(node));
        is_covered.then_some(DeferredReason::DeferredPrereq)
    }
}

/// The two nodes that an instance can belong to, depending on whether its resource is still declared.
fn nodes_of(address: &ResourceInstance) -> [Node; 2] {
    [
        Node::Resource(address.resource.config()),
        Node::Orphan(address.resource.clone()),
    ]
}

impl Engine<'_> {
    /// Records the deferral in a provider response, and returns whether there is one. Fails if deferral is not allowed.
    pub(crate) fn record_deferral(
        &self,
        provider: &dyn Provider,
        address: &ResourceInstance,
        response: Option<Deferred>,
    ) -> Result<bool, Diags> {
        let Some(reason) = response else { return Ok(false) };

        // The process may have cached the cause and would defer in later runs too, so it must not be reused.
        provider.keep_apart();
        if !self.may_defer {
            return Err(unexpected_deferral(address));
        }
        self.deferrals.lock().defer(address, reason.into());
        Ok(true)
    }

    pub(crate) fn is_deferred(&self, address: &ResourceInstance) -> bool {
        self.deferrals.lock().reason(address).is_some()
    }
}
