//! What cannot be planned yet, as a walk finds it out: what providers put off, resources whose instances are not known, and all
//! that needs any of these.
//!
//! The walk plans those as far as it can, for a preview; `apart` takes them out of the plan afterwards. Nothing is deferred
//! unless the person allowed it, and nothing while applying. Source: Terraform `internal/plans/deferring/deferred.go`.

use std::collections::{HashMap, HashSet};

use ashlar_addr::ResourceInstance;
use ashlar_diag::Diags;
use ashlar_graph::Graph;
use ashlar_port::{Deferred, Provider};

use crate::{
    graph::node::Node,
    model::DeferredReason,
    runtime::{
        engine::{Engine, lock},
        instance::refresh::deferred_fault,
    },
};

/// What one walk has deferred so far.
#[derive(Default)]
pub(crate) struct Deferrals {
    /// Instances that have a reason of their own. All objects of such an instance wait.
    instances: HashMap<ResourceInstance, DeferredReason>,
    /// The nodes of those; their other instances go ahead.
    partly: HashSet<Node>,
    /// Nodes of which nothing is done or evaluated while applying.
    wholly: HashSet<Node>,
    /// Those of them whose provider is configured from a preview.
    unread: HashSet<Node>,
}

impl Deferrals {
    pub(crate) fn is_empty(&self) -> bool {
        self.instances.is_empty() && self.wholly.is_empty()
    }

    /// Defers an instance; the first reason counts.
    pub(crate) fn defer(&mut self, address: &ResourceInstance, reason: DeferredReason) {
        self.instances.entry(address.clone()).or_insert(reason);
        self.partly.extend(nodes_of(address));
    }

    /// Defers all that a node stands for.
    pub(crate) fn defer_node(&mut self, node: &Node) {
        self.wholly.insert(node.clone());
    }

    /// Defers a node whose turn has come if it needs anything that is deferred, be it one instance that it does not name.
    pub(crate) fn pass_on(&mut self, graph: &Graph<Node>, node: &Node) {
        if !self.is_empty() && graph.dependencies(node).any(|needed| self.touches(needed)) {
            self.defer_node(node);
            let is_provider = |needed: &&Node| matches!(needed, Node::Provider(_));
            if graph
                .dependencies(node)
                .filter(is_provider)
                .any(|provider| self.covers(provider))
            {
                self.unread.insert(node.clone());
            }
        }
    }

    /// Is all of a node deferred?
    pub(crate) fn covers(&self, node: &Node) -> bool {
        self.wholly.contains(node)
    }

    /// Is anything of a node deferred?
    pub(crate) fn touches(&self, node: &Node) -> bool {
        self.covers(node) || self.partly.contains(node)
    }

    /// Must its provider not be asked for its objects? One that is configured from a preview may look in another place, and
    /// would tell that they are gone.
    pub(crate) fn is_unread(&self, address: &ResourceInstance) -> bool {
        !self.unread.is_empty() && nodes_of(address).iter().any(|node| self.unread.contains(node))
    }

    /// Why an instance is deferred, if it is.
    pub(crate) fn reason(&self, address: &ResourceInstance) -> Option<DeferredReason> {
        if self.is_empty() {
            return None;
        }
        let own = self.instances.get(address).copied();
        let is_covered = || nodes_of(address).iter().any(|node| self.covers(node));
        own.or_else(|| is_covered().then_some(DeferredReason::DeferredPrereq))
    }
}

/// The nodes of which one stands for an instance.
fn nodes_of(address: &ResourceInstance) -> [Node; 2] {
    [
        Node::Resource(address.resource.config()),
        Node::Orphan(address.resource.clone()),
    ]
}

impl Engine<'_> {
    /// Takes note of whether a provider's answer puts an instance off, and tells it. An error where it may not.
    pub(crate) fn note_deferred(
        &self,
        provider: &dyn Provider,
        address: &ResourceInstance,
        answer: Option<Deferred>,
    ) -> Result<bool, Diags> {
        let Some(reason) = answer else { return Ok(false) };
        // It may have made up its mind when it was configured, or remember what it missed, and would say the same to each run.
        provider.keep_apart();
        if !self.defers {
            return Err(deferred_fault(address));
        }
        lock(&self.deferrals).defer(address, reason.into());
        Ok(true)
    }

    /// Is an instance deferred, by what is known so far?
    pub(crate) fn is_deferred(&self, address: &ResourceInstance) -> bool {
        lock(&self.deferrals).reason(address).is_some()
    }
}
