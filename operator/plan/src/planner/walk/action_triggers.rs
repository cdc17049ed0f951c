//! Plans the invocations that a resource's changes trigger through its `action_trigger` blocks.
//!
//! The graph has a `Trigger` node for each *entry*, which is one item in the `actions` list of such a block. The walk
//! visits that node after the resource, so the resource's changes are known. For each instance whose change matches one
//! of the block's events, this file evaluates the condition and has the provider plan the action. That instance is the
//! action's *caller*.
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
    invocations::{EntryIndex, Origin, deferral_error, missing_instance, plan_invocation, resolve_action},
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
    index: EntryIndex,
    upstream: &Upstream,
    records: &mut Vec<Record>,
) -> Result<Diags, Diags> {
    if engine.mode != Mode::Normal {
        return Ok(Diags::new());
    }
    let Some((config, expr)) = index.find(engine.tree, resource) else {
        return Ok(Diags::new());
    };

    let summary = upstream.resources.get(resource);
    let changes = summary.map_or(&[][..], |summary| &summary.triggering);
    let current = changes.iter().filter(|change| change.deposed.is_none());
    let planned: HashMap<_, _> = current.map(|change| (&change.address, &change.after)).collect();
    // `on_failure` also records when the actions run. `Some` means as part of each object's change, and `None` means
    // before or after all changes of the resource. See `Caller::on_failure`.
    let on_failure = has_instance_actions(engine.tree, engine.schemas, resource)
        .then(|| config.on_failure().unwrap_or_default());

    // Find the instances that may trigger the action with a create or update event.
    let addresses = engine.values.resource_addresses(resource);
    let mut candidates = Vec::new();
    let mut errors = Diags::new();
    for (module, address) in &addresses {
        let Some(expansion) = upstream.expansion(address) else {
            continue;
        };
        let instances = expansion.keys().into_iter().map(|key| address.instance(key));
        let instances = instances.filter(|instance| !engine.is_deferred(instance));
        candidates.extend(instances.filter_map(|instance| {
            let action = errors.take(resolve_action(expr, &instance))?;
            let change = upstream.changes(address)?.current.get(&instance.key)?;
            let events = config
                .events
                .iter()
                .filter(|event| causes(change.action, **event));
            let callers = events.map(|&event| Caller {
                resource: instance.clone(),
                deposed: None,
                block: index.block,
                entry: index.entry,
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

    let visits = candidates
        .into_iter()
        .map(|candidate| candidate.plan(engine, config, expr.span));
    let mut visits = join_all(visits).await;

    // The same entry may also have destroy events.
    let destructions = changes
        .iter()
        .map(|change| plan_destroy_entry(engine, change, index));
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
    /// Plans the invocation, if the instance triggers it. `span` is the entry in the `actions` list.
    async fn plan(self, engine: &Engine<'_>, block: &ActionTrigger, span: Span) -> Visit {
        let mut records = Vec::new();
        let result = match self.select(engine, block, span) {
            Ok(Some(value)) => {
                let origin = Origin::Triggered(span, self.callers);
                plan_invocation(engine, &self.action, &value, origin, &mut records).await
            }
            Ok(None) => Ok(Diags::new()),
            Err(errors) => Err(errors),
        };
        Visit::new(result, records)
    }

    /// Returns the configuration of the action if it must be invoked.
    fn select(&self, engine: &Engine<'_>, block: &ActionTrigger, span: Span) -> Result<Option<Value>, Diags> {
        let Self { instance, action, .. } = self;
        let instances = self.module.action(&action.kind, &action.name);
        let exists = instances.is_some_and(|instances| instances.contains_key(&action.key));
        let is_blocked = is_blocked(engine, action, block);

        // A missing action instance is an error even if no event matches. A deferred action or condition is an error
        // only if an event matches.
        if !is_blocked && !exists {
            let summary = "Reference to non-existent action instance";
            return Err(missing_instance(summary, action, span));
        }
        if self.callers.is_empty() {
            return Ok(None);
        }
        if is_blocked {
            return Err(deferral_error(action, instance, span));
        }

        let is_invoked = match &block.condition {
            Some(condition) => {
                let repetition = self.expansion.repetition(&instance.key);
                condition_holds(condition, &block.events, self.module, repetition)?
            }
            None => true,
        };
        match self.object {
            Some(object) if is_invoked => config_for_caller(engine, self.module, action, instance, object),
            _ => Ok(None),
        }
    }
}

/// Whether the action, or anything that the block's condition refers to, is deferred.
fn is_blocked(engine: &Engine<'_>, action: &ActionInstance, block: &ActionTrigger) -> bool {
    let action = action.config();
    let deferrals = engine.deferrals.lock();
    if deferrals.is_empty() {
        return false;
    }

    let mut inputs = block
        .condition
        .iter()
        .flat_map(|condition| condition_nodes(engine.tree, &action.module, condition));
    inputs.any(|node| deferrals.affects(&node)) || deferrals.covers(&Node::Action(action.clone()))
}

/// Whether a change with this action causes the event.
fn causes(change: Action, event: TriggerEvent) -> bool {
    match event {
        TriggerEvent::BeforeCreate | TriggerEvent::AfterCreate => {
            change == Action::Create || change.is_replace()
        }
        TriggerEvent::BeforeUpdate | TriggerEvent::AfterUpdate => change == Action::Update,
    }
}
