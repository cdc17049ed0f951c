//! Finds the dependencies of each node in the validation graph.
//!
//! A node is one object to validate, such as a local value or a resource: see [`NodeKind`]. It depends on the objects
//! that its expressions and `depends_on` refer to, and on its provider configuration. `graph` calls this once for each
//! node, and orders the validation by the result.
//!
//! A module call has two nodes. The objects inside the module depend on `Call`, which checks `count` and `for_each`.
//! `Close` depends on those objects. A reference to one output, `module.a.x`, depends on that output, and a reference
//! to the whole module, `module.a`, depends on `Close`.

use std::collections::HashMap;

use ashlar_addr::{Module as ModuleAddr, ProviderConfig, Resource};
use ashlar_eval::{Subject, block_references, module_call_arguments, references};
use ashlar_syntax::{Body, Expr};
use ashlar_value::schema::Block;
use foldhash::fast::RandomState;

use super::node::{Node, NodeKind, Schemas};
use crate::model::{DependsOn, LoadedModule, Module, Tree, resource::rule_expressions};
use crate::rules::reference::schema_of;

/// Maps each node to its position in the graph, and finds the nodes that it depends on.
pub(super) struct NodeIndex<'f, 't> {
    pub(super) tree: &'t Tree,
    pub(super) schemas: &'f Schemas,
    pub(super) positions: HashMap<(&'t ModuleAddr, NodeKind<'t>), usize, RandomState>,
}

impl<'t> NodeIndex<'_, 't> {
    /// Returns the positions of the nodes that `node` depends on. They can repeat, and can include `node` itself.
    pub(super) fn dependencies(&self, node: Node<'t>) -> Vec<usize> {
        let Node { path, member, kind } = node;
        let module = &member.module;
        let mut collector = Collector {
            index: self,
            path,
            module,
            dependencies: Vec::new(),
        };

        match kind {
            NodeKind::Variable(name) => {
                if let Some((parent, call)) = self.tree.call(path)
                    && let Some((caller_path, caller)) = self.tree.members.get_key_value(&parent)
                {
                    let variables = module.variables.values();
                    let (arguments, _) = module_call_arguments(&call.body, call.open, variables);
                    // The argument is an expression of the calling module.
                    collector.path = caller_path;
                    collector.module = &caller.module;
                    collector.exprs(arguments.get(name).copied());
                }
            }
            NodeKind::Validations(name) => {
                let variable = module.variables.get(name);
                for rule in variable.into_iter().flat_map(|variable| &variable.validations) {
                    collector.exprs([&rule.condition, &rule.error_message]);
                }
            }
            NodeKind::Local(name) => collector.exprs(module.locals.get(name).map(|local| &local.expr)),
            NodeKind::Provider(config) => {
                if let (Some(block), Some(schemas)) =
                    (module.provider_block(config), self.schemas.get(&config.provider))
                {
                    collector.collect_from_body(&block.body, &schemas.provider.block);
                }
            }
            NodeKind::Resource(resource) => collector.resource(resource),
            NodeKind::Output(name) => {
                if let Some(output) = module.outputs.get(name) {
                    collector.exprs(output.expressions());
                    collector.depends_on(&output.depends_on);
                }
            }
            NodeKind::Call(name) => {
                if let Some(call) = module.calls.get(name) {
                    collector.exprs(call.count.iter().chain(&call.for_each));
                    collector.exprs(call.provider_keys());
                    collector.depends_on(call.depends_on.as_deref().unwrap_or_default());
                }
            }
            NodeKind::Close(name) => {
                collector.add(path, NodeKind::Call(name));
                let child = path.child(name.clone());
                if let Some((child, member)) = self.tree.members.get_key_value(&child) {
                    collector.whole_module(child, member);
                }
            }
            NodeKind::Import(position, _) => {
                if let (Some((path, root)), Some(import)) = (
                    self.tree.members.get_key_value(&ModuleAddr::root()),
                    self.tree.root().imports.get(position),
                ) {
                    collector.path = path;
                    collector.module = &root.module;
                    collector.exprs(import.id.iter().chain(&import.identity).chain(&import.for_each));
                }
            }
            NodeKind::Check(name) => {
                if let Some(check) = module.checks.get(name) {
                    collector.exprs(rule_expressions(&check.asserts));
                }
            }
            NodeKind::Action(key) => {
                if let Some(action) = module.actions.get(key) {
                    collector.exprs(action.count.iter().chain(&action.for_each));
                    collector.provider(&action.provider_config);
                    let schemas = self.schemas.get(&action.provider_config.provider);
                    if let Some(schema) = schemas.and_then(|schemas| schemas.actions.get(&key.0)) {
                        collector.collect_from_body(&action.body, schema);
                    }
                }
            }
        }

        // Every node in a child module, except a provider configuration, depends on the module's `Call` node.
        if let Some((name, parent)) = path.0.split_last()
            && !matches!(kind, NodeKind::Provider(_))
            && let Some((parent, caller)) = self.tree.members.get_key_value(&ModuleAddr(parent.into()))
            && let Some((name, _)) = caller.module.calls.get_key_value(name)
        {
            collector.add(parent, NodeKind::Call(name));
        }
        collector.dependencies
    }
}

/// Collects the dependencies of one node.
struct Collector<'f, 't> {
    index: &'f NodeIndex<'f, 't>,
    /// The module in which references are resolved.
    path: &'t ModuleAddr,
    module: &'t Module,
    dependencies: Vec<usize>,
}

impl<'t> Collector<'_, 't> {
    /// Adds a dependency, if the graph has such a node.
    fn add(&mut self, path: &'t ModuleAddr, kind: NodeKind<'t>) {
        self.dependencies.extend(self.index.positions.get(&(path, kind)));
    }

    fn provider(&mut self, config: &'t ProviderConfig) {
        if let Some((path, _)) = self.index.tree.members.get_key_value(&config.module) {
            self.add(path, NodeKind::Provider(config));
        }
    }

    fn exprs<'e>(&mut self, exprs: impl IntoIterator<Item = &'e Expr>) {
        for expr in exprs {
            for reference in references(expr).0 {
                self.subject(&reference.subject);
            }
        }
    }

    fn collect_from_body(&mut self, body: &Body, schema: &Block) {
        for reference in block_references(body, schema).0 {
            self.subject(&reference.subject);
        }
    }

    fn depends_on(&mut self, dependencies: &[DependsOn]) {
        for entry in dependencies {
            self.subject(&entry.subject);
        }
    }

    /// Adds a dependency on the object that a reference names. An undeclared object is skipped, and is reported when the
    /// expression is evaluated.
    fn subject(&mut self, subject: &Subject) {
        let path = self.path;
        let module = self.module;
        let tree = self.index.tree;

        // Nodes borrow their names from the tree, so each name is looked up in the module.
        match subject {
            Subject::Var(name) if let Some((name, _)) = module.variables.get_key_value(name) => {
                // A reference to a variable also depends on its validations.
                self.add(path, NodeKind::Validations(name));
                self.add(path, NodeKind::Variable(name));
            }
            Subject::Local(name) if let Some((name, _)) = module.locals.get_key_value(name) => {
                self.add(path, NodeKind::Local(name));
            }
            Subject::Resource(resource)
                if let Some((resource, _)) = module.resources.get_key_value(resource) =>
            {
                self.add(path, NodeKind::Resource(resource));
            }
            Subject::Module { call, output } if let Some((call, _)) = module.calls.get_key_value(call) => {
                if let Some(output) = output
                    && let Some((child, member)) = tree.members.get_key_value(&path.child(call.clone()))
                    && let Some((output, _)) = member.module.outputs.get_key_value(output)
                {
                    self.add(child, NodeKind::Output(output));
                } else {
                    self.add(path, NodeKind::Close(call));
                }
            }
            _ => {}
        }
    }

    fn resource(&mut self, resource: &Resource) {
        let Some(config) = self.module.resources.get(resource) else {
            return;
        };
        self.exprs(config.expressions());

        let schemas = self.index.schemas.get(&config.provider_config.provider);
        if let Some(schema) = schemas.and_then(|schemas| schema_of(schemas, resource)) {
            self.collect_from_body(&config.body, &schema.block);
        }
        for (body, schema) in config.provisioner_bodies() {
            self.collect_from_body(body, schema);
        }

        self.depends_on(&config.depends_on);
        self.provider(&config.provider_config);
    }

    /// Adds a dependency on each variable, local, resource, output and module call of a child module.
    fn whole_module(&mut self, path: &'t ModuleAddr, member: &'t LoadedModule) {
        let module = &member.module;
        let kinds = module
            .variables
            .keys()
            .map(NodeKind::Variable)
            .chain(module.locals.keys().map(NodeKind::Local))
            .chain(module.resources.keys().map(NodeKind::Resource))
            .chain(module.outputs.keys().map(NodeKind::Output))
            .chain(module.calls.keys().map(NodeKind::Close));
        for kind in kinds {
            self.add(path, kind);
        }
    }
}
