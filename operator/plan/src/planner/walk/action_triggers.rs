//! Plans the invocations that a resource's changes trigger through its `action_trigger` blocks.
//!
//! Behavior reference: Terraform `node_action_trigger_plan.go`, `node_action_trigger_instance_plan.go`.

use std::collections::HashMap;

use ashlar_addr::{ActionInstance, ConfigResource, ResourceInstance};
use ashlar_config::{ActionTrigger, TriggerEvent};
use ashlar_diag::{Diags, Span};
use ashlar_value::Value;
use futures::future::join_all;

use super::{
    concurrent::join_limited,
    destroy_triggers::plan_destroy_entry,
    invocations::{Origin, deferral_error, missing_instance, plan_invocation, resolve_action},
    results::{Record, Visit, merge_visits},
    upstream::Upstream,
};
use crate::{
    graph::{Node, condition_nodes, triggers::has_instance_actions},
    model::{Action, Caller, Mode},
    runtime::{
        Engine, Expansion, ModuleValues,
        actions::{condition_holds, config_for_caller},
        into_result,
    },
};

/// Plans one entry of an `action_trigger` block for all instances of the resource.
pub(super) async fn plan_trigger(
    engine: &Engine<'_>,
    resource: &ConfigResource,
    (block, at): (usize, usize),
    upstream: &Upstream,
    records: &mut Vec<Record>,
) -> Result<Diags, Diags> {
    let entry = engine.tree.resource(resource).and_then(|resource| {
        let config = resource.lifecycle.action_triggers.get(block)?;
        Some((config, config.entries().get(at)?))
    });
    let (Mode::Normal, Some((config, expr))) = (engine.mode, entry) else {
        return Ok(Diags::new());
    };
    let changes = upstream
        .resources
        .get(resource)
        .map_or(&[][..], |summary| &summary.triggering);
    let current = changes.iter().filter(|change| change.deposed.is_none());
    let planned: HashMap<_, _> = current.map(|change| (&change.address, &change.after)).collect();
    let on_failure = has_instance_actions(engine.tree, engine.schemas, resource)
        .then(|| config.on_failure().unwrap_or_default());
    let addresses = engine.values.resource_addresses(resource);
    let (mut candidates, mut errors) = (Vec::new(), Diags::new());
    for (module, address) in &addresses {
        let Some(expansion) = upstream.expansion(address) else {
            continue;
        };
        let instances = expansion.keys().into_iter().map(|key| address.instance(key));
        let instances = instances.filter(|instance| !engine.is_deferred(instance));
        candidates.extend(instances.filter_map(|instance| {
            let action = errors.take(resolve_action(expr, &instance))?;
            let (change, ..) = upstream.changes(address)?.current.get(&instance.key)?;
            let events = config.events.iter().filter(|event| causes(*change, **event));
            let callers = events.map(|&event| Caller {
                resource: instance.clone(),
                deposed: None,
                block,
                entry: at,
                event: Some(event.into()),
                on_failure,
            });
            Some(Candidate {
                callers: callers.collect(),
                object: planned.get(&instance).copied(),
                module,
                expansion,
                instance,
                action,
            })
        }));
    }
    into_result(errors)?;
    let visits = candidates.into_iter().map(|candidate| async move {
        let mut records = Vec::new();
        let result = match candidate.select(engine, config, expr.span) {
            Ok(Some(value)) => {
                let origin = Origin::Triggered(expr.span, candidate.callers);
                plan_invocation(engine, &candidate.action, &value, origin, &mut records).await
            }
            unselected => unselected.map(|_| Diags::new()),
        };
        Visit::new(result, records)
    });
    let mut visits = join_all(visits).await;
    let destructions = changes
        .iter()
        .map(|change| plan_destroy_entry(engine, change, (block, at)));
    visits.extend(join_limited(engine.max_started(), destructions).await);
    merge_visits(visits, records)
}

/// A resource instance, with the action instance that the entry names for it.
struct Candidate<'c, 'a> {
    module: &'c ModuleValues<'a>,
    expansion: &'c Expansion,
    instance: ResourceInstance,
    action: ActionInstance,
    /// One for each event that matches the change of the instance.
    callers: Vec<Caller>,
    /// The planned object, if the instance changes.
    object: Option<&'c Value>,
}

impl Candidate<'_, '_> {
    /// Returns the configuration of the action if it must be invoked.
    fn select(&self, engine: &Engine<'_>, block: &ActionTrigger, span: Span) -> Result<Option<Value>, Diags> {
        let Self { instance, action, .. } = self;
        let instances = self.module.action(&action.kind, &action.name);
        let value = instances.and_then(|instances| instances.get(&action.key));
        let is_blocked = is_blocked(engine, action, block);
        let is_invoked = match (is_blocked, value, &block.condition) {
            (false, None, _) => Err(missing_instance(
                "Reference to non-existent action instance",
                action,
                span,
            )),
            _ if self.callers.is_empty() => Ok(false),
            (false, _, None) => Ok(true),
            (false, _, Some(condition)) => {
                let repetition = self.expansion.repetition(&instance.key);
                condition_holds(condition, &block.events, self.module, repetition)
            }
            (true, ..) => Err(deferral_error(action, instance, span)),
        }?;
        match self.object {
            Some(object) if is_invoked => config_for_caller(engine, self.module, action, instance, object),
            _ => Ok(None),
        }
    }
}

/// Whether the action, or anything that the block's condition refers to, is deferred.
fn is_blocked(engine: &Engine<'_>, action: &ActionInstance, block: &ActionTrigger) -> bool {
    let (action, deferrals) = (action.config(), engine.deferrals.lock());
    let mut inputs = block
        .condition
        .iter()
        .flat_map(|condition| condition_nodes(engine.tree, &action.module, condition));
    !deferrals.is_empty()
        && (inputs.any(|node| deferrals.affects(&node)) || deferrals.covers(&Node::Action(action.clone())))
}

fn causes(change: Action, event: TriggerEvent) -> bool {
    match event {
        TriggerEvent::BeforeCreate | TriggerEvent::AfterCreate => {
            change == Action::Create || change.is_replace()
        }
        TriggerEvent::BeforeUpdate | TriggerEvent::AfterUpdate => change == Action::Update,
    }
}
