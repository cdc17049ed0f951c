//! Pairs the dependencies of a node with the expressions that select their instances.
//!
//! A minimal refresh reads only the objects that the plan's changes refer to, and `trace` searches the graph for them.
//! An edge of the graph names a whole block, but `a.b[count.index]` uses only one of its instances. This file finds
//! such index expressions, so that `trace` can evaluate them and select that instance alone.

use std::collections::{HashMap, HashSet};

use ashlar_config::Tree;
use ashlar_eval::{calls, computed_indexes, traversals};
use ashlar_graph::Graph;
use ashlar_syntax::{Body, Expr, Traversal};

use crate::graph::{CallArguments, GraphInputs, Node, SourceReference, source_references, subject_nodes};

/// The direct dependencies of a node.
pub(super) struct Edges<'a> {
    /// The references with a computed index, such as `a.b[count.index]`, each with the expression of its index. Only
    /// these select different objects for different instances of the node.
    pub(super) indexed: Vec<(SourceReference, &'a Expr)>,
    /// The remaining references.
    pub(super) references: Vec<SourceReference>,
    /// The dependencies that no reference names, such as its provider and its module call.
    pub(super) others: Vec<&'a Node>,
}

impl<'a> Edges<'a> {
    pub(super) fn of(
        inputs: &GraphInputs<'a>,
        graph: &'a Graph<Node>,
        node: &Node,
        arguments: &CallArguments<'a>,
    ) -> Self {
        let references = source_references(inputs, node, arguments);
        let named: HashSet<Node> = references
            .iter()
            .flat_map(|reference| subject_nodes(inputs.tree, &reference.module, &reference.subject))
            .collect();

        // A traversal is identified by its address in memory.
        let id = |traversal: &Traversal| std::ptr::from_ref(traversal).addr();
        let reference_ids: HashSet<usize> = references.iter().map(|reference| reference.traversal).collect();
        // An index can be evaluated again unless it calls a function, which could return another result, or uses a loop
        // variable, whose traversal is not a reference.
        let is_repeatable = |index: &Expr| {
            calls(index).is_empty()
                && traversals(index)
                    .into_iter()
                    .all(|used| reference_ids.contains(&id(used)))
        };
        let indexes: HashMap<usize, &Expr> = expressions(inputs.tree, node, arguments)
            .into_iter()
            .flat_map(computed_indexes)
            .filter(|(_, index)| is_repeatable(index))
            .map(|(traversal, index)| (id(traversal), index))
            .collect();

        let mut indexed = Vec::new();
        let mut plain = Vec::new();
        for reference in references {
            match indexes.get(&reference.traversal) {
                Some(&index) if reference.ends_at_subject => indexed.push((reference, index)),
                _ => plain.push(reference),
            }
        }

        let dependencies = graph
            .index_of(node)
            .into_iter()
            .flat_map(|index| graph.dependency_indexes(index));
        Self {
            indexed,
            references: plain,
            others: dependencies
                .filter_map(|index| graph.get(index))
                .filter(|other| !named.contains(*other))
                .collect(),
        }
    }
}

/// The expressions to search for computed indexes. In any other expression, such an index selects all instances.
fn expressions<'a>(tree: &'a Tree, node: &Node, arguments: &CallArguments<'a>) -> Vec<&'a Expr> {
    let Some(member) = node.module().and_then(|path| tree.members.get(path)) else {
        return Vec::new();
    };
    let module = &member.module;

    let mut exprs: Vec<&Expr> = Vec::new();
    match node {
        Node::Variable(path, name) => {
            exprs.extend(arguments.get(path).and_then(|call| call.get(name).copied()));
        }
        Node::Local(_, name) => exprs.extend(module.locals.get(name).map(|local| &local.expr)),
        Node::Output(_, name) => exprs.extend(module.outputs.get(name).map(|output| &output.value)),
        Node::Resource(resource) => {
            if let Some(config) = tree.resource(resource) {
                exprs.extend(config.expressions());
                collect_arguments(&config.body, &mut exprs);
            }
        }
        _ => {}
    }
    exprs
}

fn collect_arguments<'a>(body: &'a Body, exprs: &mut Vec<&'a Expr>) {
    exprs.extend(body.attributes.iter().map(|attribute| &attribute.expr));
    for block in &body.blocks {
        collect_arguments(&block.body, exprs);
    }
}
