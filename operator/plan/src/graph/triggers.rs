//! The relations between resources and the actions that their `action_trigger` blocks list.
//!
//! An `action` block declares an operation of a provider, such as calling a function. A resource's `action_trigger`
//! block lists the actions to invoke on events such as `after_create`. The object whose change triggers an action is
//! its *caller*, and the action's configuration can refer to that object as `caller`.

use ashlar_addr::{ConfigAction, ConfigResource};
use ashlar_config::{ActionTrigger, Tree};

use crate::model::{Schemas, Selection};

/// The `action_trigger` blocks of a resource. An undeclared resource has none.
pub(crate) fn trigger_blocks<'t>(tree: &'t Tree, resource: &ConfigResource) -> &'t [ActionTrigger] {
    tree.resource(resource)
        .map_or(&[], |config| &config.lifecycle.action_triggers)
}

/// Whether the configuration of an action refers to `caller`.
pub(crate) fn uses_caller(tree: &Tree, schemas: &Schemas, action: &ConfigAction) -> bool {
    tree.action(action).is_some_and(|config| {
        let schemas = schemas.get(&config.provider_config.provider);
        let schema = schemas.and_then(|schemas| schemas.actions.get(&action.kind));
        schema.is_some_and(|schema| config.uses_caller(schema))
    })
}

/// Whether a resource's actions run as part of each object's change, which is the behavior since Terraform 1.16.
///
/// This is the case if the resource uses a feature of that release: `on_failure`, a destroy event or `caller`. For any
/// other resource, the actions run before or after all of the resource's changes, as in earlier releases. The digests
/// of existing plans depend on that order.
pub(crate) fn has_instance_actions(tree: &Tree, schemas: &Schemas, resource: &ConfigResource) -> bool {
    trigger_blocks(tree, resource).iter().any(|block| {
        block.on_failure().is_some()
            || has_destroy_event(block)
            || listed(resource, block).any(|action| uses_caller(tree, schemas, &action))
    })
}

/// The actions that the destruction of a resource's objects triggers.
pub(crate) fn destroy_actions(tree: &Tree, resource: &ConfigResource) -> Vec<ConfigAction> {
    let blocks = trigger_blocks(tree, resource).iter();
    blocks
        .filter(|block| has_destroy_event(block))
        .flat_map(|block| listed(resource, block))
        .collect()
}

/// The resources that list an action. If there are targets, only the targeted resources count.
pub(crate) fn calling_resources(
    tree: &Tree,
    action: &ConfigAction,
    selection: &Selection,
) -> Vec<ConfigResource> {
    let member = tree.members.get(&action.module).into_iter();
    let lists_action = |resource: &ConfigResource| {
        let mut blocks = trigger_blocks(tree, resource).iter();
        blocks.any(|block| listed(resource, block).any(|other| other == *action))
    };
    member
        .flat_map(|member| member.module.resources.keys())
        .map(|resource| resource.within_config(action.module.clone()))
        .filter(|resource| lists_action(resource) && !selection.is_dependency(resource))
        .collect()
}

fn has_destroy_event(block: &ActionTrigger) -> bool {
    block.destroy_events().next().is_some()
}

/// The actions that a block of `resource` lists.
fn listed(resource: &ConfigResource, block: &ActionTrigger) -> impl Iterator<Item = ConfigAction> {
    block.action_names().map(|(kind, name)| ConfigAction {
        module: resource.module.clone(),
        kind,
        name,
    })
}
