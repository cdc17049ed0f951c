//! The dependency graph for validation.
//!
//! Behavior reference: Terraform `terraform/graph_builder_plan.go`, `transform_reference.go`,
//! `transform_module_expansion.go`.

use ashlar_addr::ProviderConfig;
use petgraph::{algo::kosaraju_scc, graph::DiGraph};

use super::dependencies::NodeIndex;
use super::node::{Node, NodeKind, Schemas};
use crate::model::{LoadedModule, Tree};

/// The nodes and, for each, the indexes of its dependencies.
pub(super) struct Graph<'t> {
    pub(super) nodes: Vec<Node<'t>>,
    pub(super) dependencies: Vec<Vec<usize>>,
}

impl<'t> Graph<'t> {
    pub(super) fn of(tree: &'t Tree, schemas: &Schemas) -> Self {
        let nodes = all_nodes(tree);
        let positions = nodes.iter().map(|node| (node.path, node.kind)).zip(0..).collect();
        let index = NodeIndex {
            tree,
            schemas,
            positions,
        };

        let dependencies = nodes
            .iter()
            .enumerate()
            .map(|(position, node)| {
                let mut dependencies = index.dependencies(*node);
                dependencies.sort_unstable();
                dependencies.dedup();
                dependencies.retain(|other| *other != position);
                dependencies
            })
            .collect();
        Self { nodes, dependencies }
    }

    /// Returns the strongly connected components, dependencies first. A component with several nodes is a cycle.
    pub(super) fn components(&self) -> Vec<Vec<usize>> {
        let mut graph = DiGraph::<usize, ()>::with_capacity(self.nodes.len(), self.nodes.len());
        let nodes: Vec<_> = (0..self.nodes.len())
            .map(|position| graph.add_node(position))
            .collect();
        for (position, dependencies) in self.dependencies.iter().enumerate() {
            for other in dependencies {
                graph.add_edge(nodes[position], nodes[*other], ());
            }
        }

        let groups = kosaraju_scc(&graph).into_iter();
        groups
            .map(|group| group.into_iter().map(|node| node.index()).collect())
            .collect()
    }

    /// Groups the nodes by the length of their longest dependency chain. `order` must list dependencies first.
    pub(super) fn levels(&self, order: &[usize]) -> Vec<Vec<usize>> {
        let mut depths = vec![0; self.nodes.len()];
        let mut levels: Vec<Vec<usize>> = Vec::new();
        for &node in order {
            let chains = self.dependencies[node].iter().map(|other| depths[*other] + 1);
            let depth = chains.max().unwrap_or(0);
            depths[node] = depth;
            levels.resize_with(levels.len().max(depth + 1), Vec::new);
            levels[depth].push(node);
        }
        levels
    }
}

/// Returns a node for each object in the tree that needs validation.
fn all_nodes(tree: &Tree) -> Vec<Node<'_>> {
    let mut nodes = Vec::new();
    for (path, member) in &tree.members {
        let mut add = |kind| nodes.push(Node { path, member, kind });
        let module = &member.module;

        module.variables.keys().map(NodeKind::Variable).for_each(&mut add);
        for (name, variable) in &module.variables {
            if !variable.validations.is_empty() {
                add(NodeKind::Validations(name));
            }
        }
        module.locals.keys().map(NodeKind::Local).for_each(&mut add);
        for name in module.calls.keys() {
            add(NodeKind::Call(name));
            add(NodeKind::Close(name));
        }
        module.resources.keys().map(NodeKind::Resource).for_each(&mut add);
        module.actions.keys().map(NodeKind::Action).for_each(&mut add);
        module.outputs.keys().map(NodeKind::Output).for_each(&mut add);
        module.checks.keys().map(NodeKind::Check).for_each(&mut add);
    }

    // An import into a declared resource is validated with that resource.
    for (position, import) in tree.root().imports.iter().enumerate() {
        let (path, resource) = &import.resource;
        if let Some((path, member)) = tree.members.get_key_value(path)
            && !member.module.resources.contains_key(resource)
        {
            let kind = NodeKind::Import(position, resource);
            nodes.push(Node { path, member, kind });
        }
    }

    for config in used_providers(tree) {
        if let Some((path, member)) = tree.members.get_key_value(&config.module) {
            let kind = NodeKind::Provider(config);
            nodes.push(Node { path, member, kind });
        }
    }
    nodes
}

/// The provider configurations that resources and actions use.
fn used_providers(tree: &Tree) -> Vec<&ProviderConfig> {
    let mut configs = Vec::new();
    for LoadedModule { module, .. } in tree.members.values() {
        configs.extend(module.resources.values().map(|config| &config.provider_config));
        configs.extend(module.actions.values().map(|action| &action.provider_config));
    }
    configs.sort();
    configs.dedup();
    configs
}
