//! Resolves the references in each node's configuration to the nodes that it depends on.
//!
//! The `references` pass turns the results into edges. Two other uses need more detail than an edge has:
//!
//! - [`ReferencedKeys`] lists the literal instance keys, so that a step that refers to `a.b[0]` waits only for that
//!   instance.
//! - [`source_references`] lists the individual references, which `planner/minimal` follows to find the objects that it
//!   must refresh.
//!
//! Invalid references are skipped here, because evaluation reports them.

use std::{
    cell::OnceCell,
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_addr::{ConfigAction, ConfigResource, InstanceKey, Mode, Module as ModuleAddr, Resource};
use ashlar_config::{DependsOn, Tree};
use ashlar_eval::{CheckRule, Reference, Subject, block_references, references};
use ashlar_graph::Graph;
use ashlar_syntax::{Body, Expr, Step, Traversal};
use ashlar_value::{Dialect, schema::Block};

use super::{GraphInputs, Node};
use crate::model::find_schema;

/// Collects the references of one node.
pub(crate) struct NodeReferences<'t> {
    tree: &'t Tree,
    /// The nodes that the references depend on. The graph need not contain all of them.
    pub(crate) nodes: BTreeSet<Node>,
    /// The instances that are referenced by key.
    keys: Vec<(ConfigResource, InstanceKey)>,
    /// The resources that are referenced without a key.
    whole: Vec<ConfigResource>,
    /// The individual references. They are collected only if this is `Some`.
    sources: Option<Vec<SourceReference>>,
}

/// One reference in an expression of a node.
pub(crate) struct SourceReference {
    /// The module in which the expression is evaluated: that of the node, or an enclosing one.
    pub(crate) module: ModuleAddr,
    /// The object that is referenced, such as a variable, a resource or a module call.
    pub(crate) subject: Subject,
    /// The literal instance key.
    pub(crate) key: InstanceKey,
    /// The memory address of the traversal, which identifies it in the syntax tree.
    pub(crate) traversal: usize,
    /// Whether the traversal ends with its subject. If so, a computed index after it selects an instance, as in
    /// `a.b[count.index]`. In `a.b.c[count.index]`, the index applies to the attribute instead.
    pub(crate) ends_at_subject: bool,
}

/// The arguments of each module call, which are looked up for each variable of the module.
pub(crate) type CallArguments<'a> = BTreeMap<&'a ModuleAddr, BTreeMap<Arc<str>, &'a Expr>>;

pub(crate) fn call_arguments(tree: &Tree) -> CallArguments<'_> {
    let children = tree.members.keys().filter(|path| !path.is_root());
    children.map(|path| (path, tree.arguments(path))).collect()
}

/// The references in the expressions and in `depends_on` of one node.
pub(crate) fn source_references<'a>(
    inputs: &GraphInputs<'a>,
    node: &Node,
    arguments: &CallArguments<'a>,
) -> Vec<SourceReference> {
    let mut resolved = NodeReferences::new(inputs.tree);
    resolved.sources = Some(Vec::new());
    resolved.add_node(inputs, node, arguments);
    resolved.sources.unwrap_or_default()
}

type Keys = BTreeMap<ConfigResource, BTreeSet<InstanceKey>>;

/// The instance keys in each node's references. They are computed for all nodes on first use.
pub(crate) struct ReferencedKeys<'a> {
    inputs: &'a GraphInputs<'a>,
    graph: &'a Graph<Node>,
    resolved: OnceCell<Vec<Keys>>,
}

impl<'a> ReferencedKeys<'a> {
    pub(crate) fn new(inputs: &'a GraphInputs<'a>, graph: &'a Graph<Node>) -> Self {
        Self {
            inputs,
            graph,
            resolved: OnceCell::new(),
        }
    }

    /// The keys with which `node` refers to `resource`. Returns `None` if any such reference lacks a key, or if the node
    /// does not refer to the resource.
    pub(crate) fn of(&self, node: &Node, resource: &ConfigResource) -> Option<&BTreeSet<InstanceKey>> {
        let resolved = self.resolved.get_or_init(|| {
            node_references(self.inputs, self.graph)
                .map(NodeReferences::into_keys)
                .collect()
        });
        resolved.get(self.graph.index_of(node)?)?.get(resource)
    }
}

/// The references of every node, in node order.
pub(crate) fn node_references<'a>(
    inputs: &'a GraphInputs<'a>,
    graph: &'a Graph<Node>,
) -> impl Iterator<Item = NodeReferences<'a>> + 'a {
    let arguments = call_arguments(inputs.tree);
    graph.nodes().map(move |node| {
        let mut resolved = NodeReferences::new(inputs.tree);
        resolved.add_node(inputs, node, &arguments);
        resolved
    })
}

/// The nodes that a reference to `subject` depends on.
pub(crate) fn subject_nodes(tree: &Tree, module: &ModuleAddr, subject: &Subject) -> Vec<Node> {
    match subject {
        Subject::Var(name) => vec![
            Node::Variable(module.clone(), name.clone()),
            Node::Validation(module.clone(), name.clone()),
        ],
        Subject::Local(name) => vec![Node::Local(module.clone(), name.clone())],
        Subject::Resource(resource) => vec![Node::Resource(resource.within_config(module.clone()))],
        Subject::List { kind, name } => {
            let list = Resource::new(Mode::List, kind.clone(), name.clone());
            vec![Node::Resource(list.within_config(module.clone()))]
        }
        Subject::Module { call, output } => {
            let called = module.child(call.clone());
            let outputs = tree.members.get(&called).map(|member| &member.module.outputs);
            // A name that is not an output can be an instance key, as in `module.a.key.output`.
            let node = match output {
                Some(output) if outputs.is_some_and(|outputs| outputs.contains_key(output)) => {
                    Node::Output(called, output.clone())
                }
                _ => Node::Close(called),
            };
            vec![node]
        }
        Subject::Action { kind, name } => vec![Node::Action(ConfigAction {
            module: module.clone(),
            kind: kind.clone(),
            name: name.clone(),
        })],
        _ => Vec::new(),
    }
}

/// Corrects a reference such as `module.a.key.output` to a call that has `for_each`. Parsing takes `key` for the name of
/// the output, so this returns a subject with the name that follows it. Returns `None` for any other reference.
fn output_after_key(tree: &Tree, module: &ModuleAddr, reference: &Reference<'_>) -> Option<Subject> {
    let Subject::Module { call, output } = &reference.subject else {
        return None;
    };
    if output.is_none() || reference.key != InstanceKey::None {
        return None;
    }

    let (_, config) = tree.call(&module.child(call.clone()))?;
    config.for_each.is_some().then(|| Subject::Module {
        call: call.clone(),
        output: match reference.remaining.first() {
            Some(Step::Attr { name, .. }) => Some(name.clone()),
            _ => None,
        },
    })
}

/// The nodes that one expression depends on.
pub(crate) fn condition_nodes(tree: &Tree, module: &ModuleAddr, condition: &Expr) -> BTreeSet<Node> {
    let mut resolved = NodeReferences::new(tree);
    resolved.add_exprs(module, [condition]);
    resolved.nodes
}

impl<'t> NodeReferences<'t> {
    fn new(tree: &'t Tree) -> Self {
        Self {
            tree,
            nodes: BTreeSet::new(),
            keys: Vec::new(),
            whole: Vec::new(),
            sources: None,
        }
    }

    /// The referenced keys of each resource. Omits a resource that is also referenced without a key.
    fn into_keys(self) -> Keys {
        let mut keys = Keys::new();
        for (resource, key) in self.keys {
            keys.entry(resource).or_default().insert(key);
        }
        for resource in &self.whole {
            keys.remove(resource);
        }
        keys
    }

    fn add_node<'a>(&mut self, inputs: &GraphInputs<'a>, node: &Node, arguments: &CallArguments<'a>) {
        let member = |path: &ModuleAddr| inputs.tree.members.get(path).map(|member| &member.module);
        match node {
            Node::Call(path) => {
                if let Some((parent, call)) = inputs.tree.call(path) {
                    let enabled = call.enabled.iter().map(|enabled| &enabled.expr);
                    let repetition = call.count.iter().chain(&call.for_each).chain(enabled);
                    self.add_exprs(&parent, repetition.chain(call.provider_keys()));
                    self.add_depends_on(&parent, call.depends_on.as_deref().unwrap_or_default());
                }
            }
            Node::Variable(path, name) => {
                let argument = arguments.get(path).and_then(|argument| argument.get(name));
                if let (Some(expr), Some(parent)) = (argument, path.parent()) {
                    self.add_exprs(&parent, [*expr]);
                }
            }
            Node::Validation(path, name) => {
                if let Some(variable) = member(path).and_then(|module| module.variables.get(name)) {
                    self.add_rules(path, &variable.validations);
                }
            }
            Node::Local(path, name) => {
                if let Some(local) = member(path).and_then(|module| module.locals.get(name)) {
                    self.add_exprs(path, [&local.expr]);
                }
            }
            Node::Output(path, name) => {
                if let Some(output) = member(path).and_then(|module| module.outputs.get(name)) {
                    self.add_exprs(path, output.expressions());
                    self.add_depends_on(path, &output.depends_on);
                }
            }
            Node::Resource(resource) => self.add_resource(inputs, resource),
            Node::Provider(provider) => {
                let block = inputs.tree.provider_block(provider);
                if let (Some(block), Some(schemas)) = (block, inputs.schemas.get(&provider.provider)) {
                    self.add_body(&provider.module, &block.body, &schemas.provider.block);
                }
            }
            Node::Check(path, name) => {
                if let Some(check) = member(path).and_then(|module| module.checks.get(name)) {
                    self.add_rules(path, &check.asserts);
                    if let Some(data) = &check.data {
                        self.add_subject(path, &Subject::Resource(data.clone()), &InstanceKey::None);
                    }
                }
            }
            Node::Action(action) => {
                if let Some(config) = inputs.tree.action(action) {
                    let path = &action.module;
                    self.add_exprs(path, config.count.iter().chain(&config.for_each));
                    let schemas = inputs.schemas.get(&config.provider_config.provider);
                    if let Some(schema) = schemas.and_then(|schemas| schemas.actions.get(&action.kind)) {
                        self.add_body(path, &config.body, schema);
                    }
                }
            }
            Node::Trigger(resource, block, index) => {
                let config = inputs.tree.resource(resource);
                let triggers = config.map(|config| &config.lifecycle.action_triggers);
                if let Some(trigger) = triggers.and_then(|triggers| triggers.get(*block)) {
                    let named = trigger.actions.get(*index);
                    self.add_exprs(&resource.module, named.into_iter().chain(&trigger.condition));
                }
            }
            Node::Orphan(_) | Node::Close(_) | Node::Request(_) | Node::Release(_) => {}
        }
    }

    fn add_resource(&mut self, inputs: &GraphInputs<'_>, resource: &ConfigResource) {
        if let Some(config) = inputs.tree.resource(resource) {
            let path = &resource.module;
            self.add_exprs(path, config.expressions());
            let provider = &config.provider_config.provider;
            if let Some(schema) = find_schema(provider, &resource.resource, inputs.schemas) {
                self.add_body(path, &config.body, &schema.block);
            }
            for (body, schema) in config.provisioner_bodies() {
                self.add_body(path, body, schema);
            }
            self.add_depends_on(path, &config.depends_on);
        }

        if !inputs.applying {
            self.add_imports(inputs, resource);
        }
    }

    fn add_references(&mut self, module: &ModuleAddr, resolved: &[Reference<'_>]) {
        for reference in resolved {
            self.add_subject(module, &reference.subject, &reference.key);
            if let Some(output) = output_after_key(self.tree, module, reference) {
                self.add_whole(module, &output, reference.traversal);
            }
            if let Some(sources) = &mut self.sources {
                sources.push(SourceReference {
                    module: module.clone(),
                    subject: reference.subject.clone(),
                    key: reference.key.clone(),
                    traversal: std::ptr::from_ref(reference.traversal).addr(),
                    ends_at_subject: reference.traversal.steps.len() == reference.consumed,
                });
            }
        }
    }

    fn add_subject(&mut self, module: &ModuleAddr, subject: &Subject, key: &InstanceKey) {
        if let Subject::Resource(resource) = subject {
            let resource = resource.within_config(module.clone());
            match key {
                InstanceKey::None => self.whole.push(resource),
                key => self.keys.push((resource, key.clone())),
            }
        }
        self.nodes.extend(subject_nodes(self.tree, module, subject));
    }

    fn add_exprs<'e>(&mut self, module: &ModuleAddr, exprs: impl IntoIterator<Item = &'e Expr>) {
        for expr in exprs {
            let (used, _) = references(expr);
            self.add_references(module, &used);
        }
    }

    fn add_body(&mut self, module: &ModuleAddr, body: &Body, schema: &Block) {
        let (used, _) = block_references(body, schema);
        self.add_references(module, &used);
    }

    fn add_rules(&mut self, module: &ModuleAddr, rules: &[CheckRule]) {
        for rule in rules {
            self.add_exprs(module, [&rule.condition, &rule.error_message]);
        }
    }

    /// Adds the references of the resource's `import` blocks, which can be in any enclosing module.
    fn add_imports(&mut self, inputs: &GraphInputs<'_>, resource: &ConfigResource) {
        for (module, import) in inputs.tree.imports_into(resource) {
            let exprs = import.id.iter().chain(&import.identity).chain(&import.for_each);
            self.add_exprs(module, exprs);

            if inputs.tree.root().dialect == Dialect::OpenTofu {
                for key in import.computed_keys() {
                    let (mut used, _) = references(key);
                    // Root variables have values from the start. An edge to their validation could form a cycle.
                    used.retain(|used| !matches!(used.subject, Subject::Var(_)));
                    self.add_references(module, &used);
                }
            }
        }
    }

    fn add_depends_on(&mut self, module: &ModuleAddr, entries: &[DependsOn]) {
        for entry in entries {
            self.add_whole(module, &entry.subject, &entry.traversal);
        }
    }

    /// Adds a reference to all instances of `subject`.
    fn add_whole(&mut self, module: &ModuleAddr, subject: &Subject, traversal: &Traversal) {
        self.add_subject(module, subject, &InstanceKey::None);
        if let Some(sources) = &mut self.sources {
            sources.push(SourceReference {
                module: module.clone(),
                subject: subject.clone(),
                key: InstanceKey::None,
                traversal: std::ptr::from_ref(traversal).addr(),
                ends_at_subject: false,
            });
        }
    }
}
