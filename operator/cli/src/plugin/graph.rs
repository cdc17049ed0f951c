//! `kubectl ashlar graph`: shows the dependencies between Workspaces.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Write,
};

use ashlar_api::{Workspace, WorkspaceKey, escape_line};
use ashlar_client::workspace::key;
use kube::Client;

use super::cluster::{self, ready};
use crate::ui::Printer;

#[derive(clap::Args)]
pub(super) struct Args {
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

pub(super) async fn run(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    let graph = build(&cluster::workspaces(&client, args.all_namespaces).await?);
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
        let node = graph.entry(key.clone()).or_default();
        // The API server allows only letters, digits and a few separators in a reason, but the CRD does not check that.
        let reason = workspace
            .status
            .as_ref()
            .and_then(ready)
            .map_or("Unknown", |ready| &ready.reason);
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

/// Each Workspace is shown below its dependencies, and its own dependents only the first time.
fn tree(graph: &Graph) -> String {
    let (mut text, mut shown) = (String::new(), BTreeSet::new());
    // The second pass finds the cycles, which have no root.
    let roots = graph.iter().filter(|(_, node)| !node.has_dependencies);
    for (root, _) in roots.chain(graph) {
        let mut stack = Vec::from_iter((!shown.contains(root)).then(|| (root, String::new(), String::new())));
        while let Some((key, branch, indent)) = stack.pop() {
            let Some(node) = graph.get(key) else { continue };
            let is_first = shown.insert(key);
            let suffix = if is_first { "" } else { ", see above" };
            let _ = writeln!(text, "{branch}{}{suffix}", label(key, node));
            for (index, dependent) in node.dependents.iter().rev().enumerate().filter(|_| is_first) {
                let (branch, below) = if index == 0 {
                    ("└── ", "    ")
                } else {
                    ("├── ", "│   ")
                };
                stack.push((dependent, format!("{indent}{branch}"), format!("{indent}{below}")));
            }
        }
    }
    text
}

/// An arrow points from a dependency to its dependent.
fn mermaid(graph: &Graph) -> String {
    let ids = BTreeMap::from_iter(graph.keys().zip(0..));
    let mut text = "flowchart TD\n".to_owned();
    for ((key, node), id) in graph.iter().zip(0..) {
        let _ = writeln!(text, "  w{id}[\"{}\"]", label(key, node));
        for dependent in node.dependents.iter().filter_map(|dependent| ids.get(dependent)) {
            let _ = writeln!(text, "  w{id} --> w{dependent}");
        }
    }
    text
}
