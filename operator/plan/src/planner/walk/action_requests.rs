//! Plans the actions that the user asked to invoke. Such a plan changes no resources.
//!
//! A *caller* of an action is a resource instance that lists the action in an `action_trigger` block. The action's
//! configuration can refer to that instance's object as `caller`.
//!
//! Behavior reference: Terraform `node_action_invoke.go`, `transform_action_invoke_plan.go`.

use std::collections::BTreeMap;

use ashlar_addr::{ActionInstance, InstanceKey, ResourceInstance};
use ashlar_config::{ActionTrigger, Tree};
use ashlar_diag::{Diag, Diags};
use ashlar_value::{Data, Value};

use super::{
    PlanWalk,
    invocations::{Origin, missing_instance, plan_invocation, resolve_action},
    results::Record,
};
use crate::{
    graph::triggers::{calling_resources, trigger_blocks, uses_caller},
    model::Caller,
    runtime::{ModuleValues, actions::config_for_caller, merge_results},
};

/// Reports requested actions that are not declared.
pub(crate) fn undeclared_actions(tree: &Tree, requested: &[ActionInstance]) -> Diags {
    let missing = requested
        .iter()
        .filter(|action| tree.action(&action.config()).is_none());
    let error = |action: &ActionInstance| {
        let detail = "Check the action address, or add an action block that declares it.";
        let summary = format!("action {action} does not exist in the configuration");
        Diag::error(summary, detail)
    };
    missing.map(error).collect()
}

/// Plans the invocation of an action, or of all its instances. An action that uses `caller` runs for each caller.
pub(super) async fn plan_request(
    walk: &PlanWalk<'_, '_>,
    requested: &ActionInstance,
    records: &mut Vec<Record>,
) -> Result<Diags, Diags> {
    let engine = walk.engine;
    let selects_all = requested.key == InstanceKey::None;
    let module = engine.values.instance(&requested.module);
    if let Some(module) = &module
        && uses_caller(engine.tree, engine.schemas, &requested.config())
    {
        return plan_for_callers(walk, module, requested, records).await;
    }

    let instances = module
        .as_ref()
        .and_then(|module| module.action(&requested.kind, &requested.name));
    let mut results = Vec::new();
    for (key, value) in instances.into_iter().flatten() {
        if selects_all || *key == requested.key {
            let action = ActionInstance {
                key: key.clone(),
                ..requested.clone()
            };
            results.push(plan_invocation(engine, &action, value, Origin::Requested(None), records).await);
        }
    }

    match engine.tree.action(&requested.config()) {
        Some(config) if results.is_empty() && !selects_all => {
            Err(missing_instance("Invalid action", requested, config.header))
        }
        _ => merge_results(results),
    }
}

/// Plans one invocation for each caller of the requested action.
async fn plan_for_callers(
    walk: &PlanWalk<'_, '_>,
    module: &ModuleValues<'_>,
    requested: &ActionInstance,
    records: &mut Vec<Record>,
) -> Result<Diags, Diags> {
    let mut results = Vec::new();
    for ((caller, action), object) in callers(walk, module, requested) {
        if let Some(config) = config_for_caller(walk.engine, module, &action, &caller, &object)? {
            let origin = Origin::Requested(Some(Caller::requested(caller)));
            results.push(plan_invocation(walk.engine, &action, &config, origin, records).await);
        }
    }

    if results.is_empty() {
        let detail = format!(
            "{requested} uses caller, but no existing and selected resource instance lists it in an \
             action_trigger block. Apply the configuration first, or check the address and the targets."
        );
        return Err(Diag::error("Action has no caller", detail).into());
    }
    merge_results(results)
}

/// Pairs each caller with the requested action instances that it lists, and maps each pair to the caller's refreshed
/// object. A caller is skipped if the plan's targets or exclusions do not select it.
fn callers(
    walk: &PlanWalk<'_, '_>,
    module: &ModuleValues<'_>,
    requested: &ActionInstance,
) -> BTreeMap<(ResourceInstance, ActionInstance), Value> {
    let tree = walk.engine.tree;
    let selection = &walk.options.selection;
    let selects_all = requested.key == InstanceKey::None;
    let is_requested = |action: &ActionInstance| {
        action.config() == requested.config() && (selects_all || action.key == requested.key)
    };

    let mut callers = BTreeMap::new();
    for resource in calling_resources(tree, &requested.config(), selection) {
        let address = resource.resource.within(module.address.clone());
        let stored = walk.state.resources.get(&address).into_iter();
        for key in stored.flat_map(|stored| stored.instances.keys()) {
            let caller = address.instance(key.clone());
            let Some(object) = refreshed_object(module, &caller) else {
                continue;
            };
            if !selection.includes_directly(&caller) {
                continue;
            }

            let entries = trigger_blocks(tree, &resource)
                .iter()
                .flat_map(ActionTrigger::entries);
            let actions = entries.filter_map(|entry| resolve_action(entry, &caller).ok());
            for action in actions.filter(is_requested) {
                callers.insert((caller.clone(), action), object.clone());
            }
        }
    }
    callers
}

/// The object of an instance after the refresh. Returns `None` if the object no longer exists, or if its key does not
/// suit the resource block, such as a string key without `for_each`.
fn refreshed_object<'m>(module: &'m ModuleValues<'_>, address: &ResourceInstance) -> Option<&'m Value> {
    let resource = &address.resource.resource;
    let value = module.resource(resource)?;
    let has_for_each = module.module().resources.get(resource)?.for_each.is_some();

    let object = match (&address.key, value.data()) {
        (InstanceKey::None, Data::Object(_)) if !has_for_each => value,
        (InstanceKey::Int(index), Data::Tuple(items)) => items.get(usize::try_from(*index).ok()?)?,
        (InstanceKey::String(key), Data::Object(entries)) if has_for_each => entries.get(key)?,
        _ => return None,
    };
    object.is_known().then_some(object)
}
