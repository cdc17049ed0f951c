//! Finds the resource instances that the changes of a plan refer to, directly or indirectly.
//!
//! A minimal refresh (see `mod.rs`) reads these objects after the walk, to confirm that the stored values on which the
//! changes are based are current. For example, if only `a.x[1]` changes and its block refers to `a.y[count.index]`, the
//! result includes `a.y[1]` but no other instance of `a.y`.
//!
//! The search follows every edge of the graph. It narrows an edge to one instance of a module or resource only if it can
//! determine the key.

use std::collections::{HashMap, HashSet};

use ashlar_addr::{ConfigResource, InstanceKey, Module, ModuleInstance, ResourceInstance};
use ashlar_eval::{Subject, evaluate};
use ashlar_syntax::Expr;

use super::edges::Edges;
use crate::{
    graph::{GraphInputs, Node, SourceReference, call_arguments, subject_nodes, triggers::trigger_blocks},
    model::{Action, Change},
    planner::{walk::results::WalkResults, walk_runner::WalkRunner},
    runtime::{Repetition, Values},
};

/// Selects some instances of a node. The default selects all of them.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Selector {
    /// An instance of the node's module, or of an enclosing module to select all instances within that one.
    module: ModuleInstance,
    /// The key of a resource instance. `None` selects all keys.
    key: InstanceKey,
}

impl Selector {
    /// Selects the instances of `module` that an expression in `instance` can refer to. The paths of both start with
    /// some common module calls, possibly none. The selected instances have the keys of `instance` in those calls.
    ///
    /// For example, from `module.a[1].module.b[2]`, the instances of `module.a.module.c` are those in `module.a[1]`.
    fn near(instance: &ModuleInstance, module: &Module) -> Self {
        let steps = instance.0.iter().zip(module.0.iter());
        let shared = steps.take_while(|((name, _), other)| name == *other);
        Self {
            module: ModuleInstance(shared.map(|(step, _)| step.clone()).collect()),
            key: InstanceKey::None,
        }
    }

    /// Whether the selector has a key for every call on the path to `module`.
    fn names_instance_of(&self, module: &Module) -> bool {
        self.module.0.len() == module.0.len()
    }
}

/// The instances of each node that the changes depend on.
pub(super) struct Referenced(HashMap<Node, HashSet<Selector>>);

impl Referenced {
    pub(super) fn contains(&self, resource: &ConfigResource, address: &ResourceInstance) -> bool {
        let Some(selectors) = self.0.get(&Node::Resource(resource.clone())) else {
            return false;
        };

        let path = &address.resource.module.0;
        let has_selector = |depth: usize, key| {
            let module = ModuleInstance(path[..depth].into());
            selectors.contains(&Selector { module, key })
        };
        // A selector can name the instance itself, or everything within one of its enclosing module instances.
        has_selector(path.len(), address.key.clone())
            || (0..=path.len()).any(|depth| has_selector(depth, InstanceKey::None))
    }
}

/// Follows the references of the changed objects, their action triggers and the changed outputs.
pub(super) fn referenced(
    runner: &WalkRunner<'_>,
    inputs: &GraphInputs<'_>,
    values: &Values<'_>,
    results: &WalkResults,
) -> Referenced {
    let mut search = Search {
        runner,
        values,
        results,
        seen: HashMap::new(),
        followed: HashSet::new(),
        pending: Vec::new(),
    };

    for change in results.changes.iter().filter(|change| change.is_effective()) {
        search.add_change(change);
    }
    for (name, output) in &results.outputs {
        if output.action != Action::NoOp {
            search.add(Node::Output(Module::root(), name.clone()), Selector::default());
        }
    }

    let arguments = call_arguments(inputs.tree);
    let mut edges = HashMap::new();
    while let Some((node, selector)) = search.pending.pop() {
        let edges = edges
            .entry(node.clone())
            .or_insert_with(|| Edges::of(inputs, runner.graph, &node, &arguments));
        search.follow(&node, &selector, edges);
    }
    Referenced(search.seen)
}

struct Search<'s, 'w, 'a> {
    runner: &'s WalkRunner<'w>,
    values: &'s Values<'a>,
    results: &'s WalkResults,
    /// The instances that have been reached so far.
    seen: HashMap<Node, HashSet<Selector>>,
    /// The pairs of node and module instance for which `follow` has handled the edges that have no computed index.
    followed: HashSet<(Node, ModuleInstance)>,
    /// The reached instances whose dependencies have not been followed yet.
    pending: Vec<(Node, Selector)>,
}

impl Search<'_, '_, '_> {
    fn add(&mut self, node: Node, selector: Selector) {
        if !self.runner.graph.contains(&node) {
            return;
        }
        let seen = self.seen.entry(node.clone()).or_default();
        if seen.insert(selector.clone()) {
            self.pending.push((node, selector));
        }
    }

    /// Starts the search at a changed object, its action triggers and its former dependencies.
    fn add_change(&mut self, change: &Change) {
        let address = &change.address;
        let resource = address.resource.config();
        let own = Selector {
            module: address.resource.module.clone(),
            key: address.key.clone(),
        };
        self.add(Node::Resource(resource.clone()), own.clone());
        self.add(Node::Orphan(address.resource.clone()), own.clone());

        let triggers = trigger_blocks(self.runner.inputs.tree, &resource);
        for (block, trigger) in triggers.iter().enumerate() {
            for entry in 0..trigger.entries().len() {
                self.add(Node::Trigger(resource.clone(), block, entry), own.clone());
            }
        }

        // The object may also depend on resources that the configuration no longer refers to. The state records those,
        // but without instance keys.
        let configured = self.runner.order.dependencies(&resource);
        let stored = self.runner.state.object(address, change.deposed);
        if let Some(stored) = stored.filter(|stored| stored.dependencies != configured) {
            let configured: HashSet<&ConfigResource> = configured.iter().collect();
            let dependencies = stored.dependencies.iter();
            for former in dependencies.filter(|former| !configured.contains(former)) {
                let selector = if former.module == resource.module {
                    Selector::near(&own.module, &former.module)
                } else {
                    Selector::default()
                };
                self.add(Node::Resource(former.clone()), selector);
            }
        }
    }

    /// Adds the dependencies of the instances of `node` that `from` selects.
    fn follow(&mut self, node: &Node, from: &Selector, edges: &Edges<'_>) {
        for (reference, index) in &edges.indexed {
            self.add_reference(node, from, reference, Some(*index));
        }

        // The remaining edges are the same for every instance of a block, so they are followed only once in each module
        // instance that contains the block. This matters for a long `for_each` or `depends_on`.
        let scope = match node {
            Node::Call(module) if let Some(parent) = module.parent() => {
                Selector::near(&from.module, &parent).module
            }
            _ => from.module.clone(),
        };
        if !self.followed.insert((node.clone(), scope)) {
            return;
        }

        for reference in &edges.references {
            self.add_reference(node, from, reference, None);
        }

        // The other edges of a trigger lead to its resource and to the previous trigger. `add_change` has added both.
        if matches!(node, Node::Trigger(..)) {
            return;
        }
        for &other in &edges.others {
            if let Some(module) = other.module() {
                self.add(other.clone(), Selector::near(&from.module, module));
            }
        }
    }

    fn add_reference(
        &mut self,
        node: &Node,
        from: &Selector,
        reference: &SourceReference,
        index: Option<&Expr>,
    ) {
        let selector = self.select(node, from, reference, index);
        for target in subject_nodes(self.runner.inputs.tree, &reference.module, &reference.subject) {
            self.add(target, selector.clone());
        }
    }

    /// The instances that a reference selects.
    ///
    /// If the reference's key matches no instance, all instances are selected. Such a key may be an attribute name, or
    /// may match only after a type conversion.
    fn select(
        &self,
        node: &Node,
        from: &Selector,
        reference: &SourceReference,
        index: Option<&Expr>,
    ) -> Selector {
        let mut selector = Selector::near(&from.module, &reference.module);
        if !selector.names_instance_of(&reference.module) {
            return selector;
        }

        let key = || {
            let computed = index
                .and_then(|index| self.evaluate_key(index, &selector.module, self.repetition(node, from)));
            computed.unwrap_or_else(|| reference.key.clone())
        };

        match &reference.subject {
            Subject::Resource(resource) => {
                let address = resource.within(selector.module.clone()).instance(key());
                let expansion = self.results.expansions.get(&address.resource);
                let is_configured = expansion.is_some_and(|expansion| expansion.contains(&address.key));
                if is_configured || self.runner.state.instance(&address).is_some() {
                    selector.key = address.key;
                }
            }
            Subject::Module { call, .. } => {
                let child = selector.module.child(call.clone(), key());
                if self.values.instance(&child).is_some() {
                    selector.module = child;
                }
            }
            _ => {}
        }
        selector
    }

    /// The values of `each` and `count` in the expressions of a node. They are empty unless one instance is selected.
    fn repetition(&self, node: &Node, selector: &Selector) -> Repetition {
        match node {
            Node::Resource(resource) => {
                let address = resource.resource.within(selector.module.clone());
                match self.results.expansions.get(&address) {
                    Some(expansion) if expansion.contains(&selector.key) => {
                        expansion.repetition(&selector.key)
                    }
                    _ => Repetition::of_key(&selector.key),
                }
            }
            Node::Variable(module, _) if selector.names_instance_of(module) => {
                let instance = self.values.instance(&selector.module);
                instance
                    .map(|instance| instance.repetition.clone())
                    .unwrap_or_default()
            }
            _ => Repetition::default(),
        }
    }

    /// Evaluates a computed index to an instance key. Returns `None` if that fails, or if the key is marked: the
    /// progress events would reveal a sensitive key by naming the one instance that is read.
    fn evaluate_key(
        &self,
        index: &Expr,
        module: &ModuleInstance,
        repetition: Repetition,
    ) -> Option<InstanceKey> {
        let module = self.values.instance(module)?;
        let (key, diags) = evaluate(index, &module.instance_scope(repetition, None));
        if diags.has_errors() || !key.marks().is_empty() {
            return None;
        }

        match key.as_str() {
            Some(text) => Some(InstanceKey::String(text.clone())),
            None => key.as_number()?.to_i64().map(InstanceKey::Int),
        }
    }
}
