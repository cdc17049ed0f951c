//! Formats a dependency graph as DOT, Mermaid or JSON.

use std::{collections::HashMap, fmt::Write as _};

use ashlar_graph::Graph;
use ashlar_plan::graph::Node;
use serde_json::json;

use crate::args::GraphFormat;

/// Formats the graph. Each edge points from a node to one of its dependencies.
pub(crate) fn write(graph: &Graph<Node>, format: GraphFormat) -> String {
    match format {
        GraphFormat::Dot => dot(graph),
        GraphFormat::Mermaid => mermaid(graph),
        GraphFormat::Json => json(graph),
    }
}

fn dot(graph: &Graph<Node>) -> String {
    let quote = |node: &Node| {
        format!(
            "\"{}\"",
            node.to_string().replace('\\', "\\\\").replace('"', "\\\"")
        )
    };

    let mut out = String::from("digraph {\n");
    for node in graph.nodes() {
        let _ = writeln!(out, "  {}", quote(node));
        for dependency in graph.dependencies(node) {
            let _ = writeln!(out, "  {} -> {}", quote(node), quote(dependency));
        }
    }
    out.push_str("}\n");
    out
}

/// Numbers the nodes in iteration order.
fn ids(graph: &Graph<Node>) -> HashMap<&Node, usize> {
    graph.nodes().zip(0..).collect()
}

fn mermaid(graph: &Graph<Node>) -> String {
    let ids = ids(graph);
    let mut out = String::from("flowchart LR\n");
    for (id, node) in graph.nodes().enumerate() {
        // A quote would end the label, and `#` starts a character entity.
        let label = node.to_string().replace('#', "#35;").replace('"', "#quot;");
        let _ = writeln!(out, "  n{id}[\"{label}\"]");
    }

    for (id, node) in graph.nodes().enumerate() {
        for dependency in graph
            .dependencies(node)
            .filter_map(|dependency| ids.get(dependency))
        {
            let _ = writeln!(out, "  n{id} --> n{dependency}");
        }
    }
    out
}

fn json(graph: &Graph<Node>) -> String {
    let ids = ids(graph);
    let nodes = graph.nodes().map(|node| {
        let mut dependencies: Vec<usize> = graph
            .dependencies(node)
            .filter_map(|dependency| ids.get(dependency).copied())
            .collect();
        dependencies.sort_unstable();
        dependencies.dedup();

        json!({
            "id": ids.get(node),
            "kind": kind(node),
            "module": node.module().map(ToString::to_string),
            "name": node.to_string(),
            "needs": dependencies,
        })
    });
    let document = json!({ "format_version": "1.0", "nodes": nodes.collect::<Vec<_>>() });
    format!("{document:#}\n")
}

fn kind(node: &Node) -> &'static str {
    match node {
        Node::Provider(_) => "provider",
        Node::Call(_) => "module_call",
        Node::Variable(..) => "variable",
        Node::Validation(..) => "validation",
        Node::Local(..) => "local",
        Node::Resource(_) => "resource",
        Node::Orphan(_) => "orphan",
        Node::Output(..) => "output",
        Node::Check(..) => "check",
        Node::Close(_) => "module_end",
        Node::Action(_) => "action",
        Node::Trigger(..) => "action_trigger",
        Node::Request(_) => "invocation",
        Node::Release(_) => "ephemeral_end",
    }
}

#[cfg(test)]
mod tests {
    use ashlar_addr::Module;

    use super::*;

    fn graph() -> Graph<Node> {
        let module = Module::root().child("m");
        let mut graph = Graph::new();
        graph.depend(
            Node::Local(module.clone(), "a".into()),
            Node::Variable(module.clone(), "b".into()),
        );
        graph.depend(Node::Variable(module.clone(), "b".into()), Node::Call(module));
        graph
    }

    #[test]
    fn each_format_lists_nodes_and_dependencies() {
        let graph = graph();
        let dot = write(&graph, GraphFormat::Dot);
        assert!(dot.starts_with("digraph {\n") && dot.ends_with("}\n"), "{dot}");
        assert!(
            dot.contains("\"module.m.local.a\" -> \"module.m.var.b\""),
            "{dot}"
        );
        let mermaid = write(&graph, GraphFormat::Mermaid);
        assert_eq!(
            mermaid,
            "flowchart LR\n  n0[\"module.m.local.a\"]\n  n1[\"module.m.var.b\"]\n  n2[\"module.m (expand)\"]\n  n0 --> n1\n  \
             n1 --> n2\n"
        );
        let json: serde_json::Value =
            serde_json::from_str(&write(&graph, GraphFormat::Json)).unwrap_or_default();
        assert_eq!(json["format_version"], "1.0");
        assert_eq!(
            json["nodes"][1],
            json!({"id": 1, "kind": "variable", "module": "module.m", "name": "module.m.var.b", "needs": [2]})
        );
    }
}
