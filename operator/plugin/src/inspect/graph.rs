//! `kubectl ashlar graph`: shows the dependencies between Workspaces.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Write,
};

use ashlar_api::{Workspace, WorkspaceKey, escape_line};
use ashlar_client::workspace::key;
use ashlar_status::StatusView;
use kube::Client;

use crate::{
    cluster::{self, Scope},
    printer::Printer,
};

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Include all namespaces.
    #[arg(short = 'A', long)]
    all_namespaces: bool,
    /// Output format.
    #[arg(short, long, value_enum, default_value = "tree")]
    output: Format,
}

#[derive(clap::ValueEnum, Clone, Copy)]
enum Format {
    Tree,
    Mermaid,
}

#[derive(Default)]
struct Node {
    /// The reason of `Ready`. It is absent for a dependency that is not in the list.
    reason: Option<String>,
    has_dependencies: bool,
    dependents: Vec<WorkspaceKey>,
}

type Graph = BTreeMap<WorkspaceKey, Node>;

pub(crate) async fn run(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    let workspaces = cluster::workspaces(&client, Scope::from_flag(args.all_namespaces)).await?;
    let graph = build(&workspaces);
    if graph.is_empty() {
        printer.note("No resources found");
    }
    printer.result(&match args.output {
        Format::Tree => tree(&graph),
        Format::Mermaid => mermaid(&graph),
    });
    Ok(())
}

fn build(workspaces: &[Workspace]) -> Graph {
    let mut graph = Graph::new();
    for workspace in workspaces {
        let key = key(workspace);
        let dependencies = workspace.spec.dependencies(&key.namespace);
        let ready = StatusView::of(workspace).ready();
        let reason = ready.map_or("Unknown", |ready| &ready.reason);

        let node = graph.entry(key.clone()).or_default();
        // By Kubernetes convention, a reason has only letters, digits and a few separators. The CRD does not enforce
        // that, and other characters could break the output, so only letters and digits are printed.
        node.reason = Some(reason.chars().filter(char::is_ascii_alphanumeric).collect());
        node.has_dependencies = !dependencies.is_empty();
        for dependency in dependencies {
            graph.entry(dependency).or_default().dependents.push(key.clone());
        }
    }
    graph
}

fn label(key: &WorkspaceKey, node: &Node) -> String {
    escape_line(&format!(
        "{key} ({})",
        node.reason.as_deref().unwrap_or("not listed")
    ))
}

/// A line of the tree that has yet to be written.
struct TreeLine<'a> {
    key: &'a WorkspaceKey,
    /// What precedes the Workspace's name.
    prefix: String,
    /// What precedes the branches of its dependents.
    indent: String,
}

/// Draws each Workspace below each of its dependencies. Its own dependents are drawn only the first time that it appears.
fn tree(graph: &Graph) -> String {
    let mut text = String::new();
    let mut shown = BTreeSet::new();

    // Start from the Workspaces without dependencies. A cycle may be unreachable from them, so every Workspace that is
    // still not shown then starts a tree too.
    let roots = graph.iter().filter(|(_, node)| !node.has_dependencies);
    for (root, _) in roots.chain(graph) {
        if !shown.contains(root) {
            write_subtree(&mut text, graph, root, &mut shown);
        }
    }
    text
}

fn write_subtree<'a>(
    text: &mut String,
    graph: &'a Graph,
    root: &'a WorkspaceKey,
    shown: &mut BTreeSet<&'a WorkspaceKey>,
) {
    let mut stack = vec![TreeLine {
        key: root,
        prefix: String::new(),
        indent: String::new(),
    }];
    while let Some(TreeLine { key, prefix, indent }) = stack.pop() {
        let Some(node) = graph.get(key) else { continue };
        if !shown.insert(key) {
            let _ = writeln!(text, "{prefix}{}, see above", label(key, node));
            continue;
        }
        let _ = writeln!(text, "{prefix}{}", label(key, node));

        // The stack reverses the order, so the last dependent is pushed first.
        for (index, dependent) in node.dependents.iter().rev().enumerate() {
            let (branch, below) = if index == 0 {
                ("└── ", "    ")
            } else {
                ("├── ", "│   ")
            };
            stack.push(TreeLine {
                key: dependent,
                prefix: format!("{indent}{branch}"),
                indent: format!("{indent}{below}"),
            });
        }
    }
}

/// Formats the graph as a Mermaid flowchart, in which an arrow points from a dependency to its dependent.
fn mermaid(graph: &Graph) -> String {
    let ids: BTreeMap<_, _> = graph.keys().zip(0..).collect();
    let mut text = "flowchart TD\n".to_owned();
    for ((key, node), id) in graph.iter().zip(0..) {
        let _ = writeln!(text, "  w{id}[\"{}\"]", label(key, node));
        for dependent in node.dependents.iter().filter_map(|dependent| ids.get(dependent)) {
            let _ = writeln!(text, "  w{id} --> w{dependent}");
        }
    }
    text
}
