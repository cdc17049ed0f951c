//! Determines the resources whose planned changes affect the visit of another node.
//!
//! Most nodes need only the values of their dependencies. Three kinds must also know whether a dependency changes: a
//! data source, whose read is then postponed until apply; a resource with `replace_triggered_by`; and an entry of an
//! `action_trigger` block. Before the walk visits a node, `collector` summarizes the changes of the resources found
//! here.

use std::collections::BTreeSet;

use ashlar_addr::{ConfigResource, Mode};
use ashlar_config::ResourceConfig;

use super::PlanWalk;
use crate::graph::{Node, subject_nodes};

/// The resources whose changes the visit of `node` reads. All of them are direct or transitive dependencies.
pub(super) fn observed_resources(walk: &PlanWalk<'_, '_>, node: &Node) -> BTreeSet<ConfigResource> {
    match node {
        Node::Trigger(resource, ..) => [resource.clone()].into(),
        Node::Resource(resource) if !walk.uses_stored_value(resource) => {
            match walk.engine.tree.resource(resource) {
                Some(config) if resource.resource.mode == Mode::Data => {
                    data_dependencies(walk, resource, config)
                }
                Some(config) if !config.lifecycle.replace_triggered_by.is_empty() => {
                    resources_among(walk.graph.dependencies(node)).collect()
                }
                _ => BTreeSet::new(),
            }
        }
        _ => BTreeSet::new(),
    }
}

/// The managed resources whose pending changes postpone the read of a data source until apply.
///
/// These are the resources that it names directly, in an expression or in `depends_on`. Any other entry of
/// `depends_on`, such as a local value, includes all its dependencies. If the data source has conditions, all
/// transitive dependencies count, because any change could affect the result.
/// Behavior reference: Terraform `internal/terraform/transform_reference.go`, `node_resource_abstract_instance.go`.
fn data_dependencies(
    walk: &PlanWalk<'_, '_>,
    resource: &ConfigResource,
    config: &ResourceConfig,
) -> BTreeSet<ConfigResource> {
    let mut resources = BTreeSet::new();
    // The nodes whose transitive dependencies count.
    let mut transitive = Vec::new();
    if config.has_conditions() {
        resources.extend(walk.order.dependencies_with_orphans(resource).iter().cloned());
    } else {
        let node = Node::Resource(resource.clone());
        resources.extend(resources_among(walk.graph.dependencies(&node)));
        for entry in &config.depends_on {
            transitive.extend(subject_nodes(walk.engine.tree, &resource.module, &entry.subject));
        }
        transitive.retain(|node| !matches!(node, Node::Resource(_)));
    }

    // The `depends_on` of a module call applies to everything in the module.
    let mut module = resource.module.clone();
    while let Some((parent, call)) = walk.engine.tree.call(&module) {
        for entry in call.depends_on.iter().flatten() {
            transitive.extend(subject_nodes(walk.engine.tree, &parent, &entry.subject));
        }
        module = parent;
    }

    resources.extend(resources_among(walk.graph.transitive_dependencies(&transitive)));
    resources.retain(|resource| resource.resource.mode == Mode::Managed);
    resources
}

fn resources_among<'n>(nodes: impl IntoIterator<Item = &'n Node>) -> impl Iterator<Item = ConfigResource> {
    nodes.into_iter().filter_map(|node| match node {
        Node::Resource(resource) => Some(resource.clone()),
        Node::Orphan(resource) => Some(resource.config()),
        _ => None,
    })
}
