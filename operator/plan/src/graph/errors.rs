//! The errors that prevent a graph from being walked.

use ashlar_addr::{Mode, ProviderConfig};
use ashlar_config::Tree;
use ashlar_diag::{Diag, Diags};
use ashlar_graph::Graph;

use super::{GraphInputs, Node};

/// Reports each dependency cycle.
pub fn cycle_errors(graph: &Graph<Node>) -> Diags {
    let error = |group: Vec<Node>| {
        let names: Vec<String> = group.iter().map(Node::to_string).collect();
        let detail = "These objects depend on each other. Remove a reference or a depends_on entry to break the cycle.";
        ashlar_config::cycle_error(&names, detail)
    };
    match graph.sorted_indexes() {
        Some(_) => Diags::new(),
        None => graph.cycles().into_iter().map(error).collect(),
    }
}

/// Reports each object that is no longer in the configuration, if its provider configuration was removed too. Only the
/// provider configuration that the state records may destroy such an object.
pub fn orphan_provider_errors(graph: &Graph<Node>, inputs: &GraphInputs<'_>) -> Diags {
    let mut errors = Diags::new();
    for node in graph.nodes() {
        let Node::Orphan(resource) = node else { continue };
        let Some(state) = inputs.state.resources.get(resource) else {
            continue;
        };
        if resource.resource.mode == Mode::Data || provider_exists(inputs.tree, &state.provider) {
            continue;
        }

        for (key, instance) in &state.instances {
            // Each object gets one error. The suffix of its address is empty for the current object.
            let current = instance.current.iter().map(|_| String::new());
            let deposed = instance
                .deposed
                .keys()
                .map(|key| format!(" (deposed object {key})"));
            errors.extend(current.chain(deposed).map(|deposed_suffix| {
                let detail = format!(
                    "Destroying {}{deposed_suffix} requires {}, which is no longer in the configuration. Restore \
                     that provider block until the object is destroyed.",
                    resource.instance(key.clone()),
                    state.provider
                );
                Diag::error("Provider configuration not present", detail)
            }));
        }
    }
    errors
}

/// Whether the provider configuration exists. A default configuration in the root module needs no block.
fn provider_exists(tree: &Tree, provider: &ProviderConfig) -> bool {
    let is_implicit = provider.module.is_root() && provider.alias.is_none();
    is_implicit || tree.provider_block(provider).is_some()
}
