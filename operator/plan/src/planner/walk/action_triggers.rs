//! Plans the invocations that a resource's changes trigger through its `action_trigger` blocks.
//!
//! Behavior reference: Terraform `node_action_trigger_plan.go`, `node_action_trigger_instance_plan.go`.

use ashlar_addr::{ActionInstance, ConfigResource, ResourceInstance};
use ashlar_config::{ActionTrigger, TriggerEvent};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_eval::{Reference, Subject};
use ashlar_syntax::Expr;
use ashlar_value::Value;
use futures::future::join_all;

use super::{
    invocations::{Origin, missing_instance, plan_invocation},
    results::{Record, Visit, merge_visits},
    static_traversal::static_traversal,
    upstream::Upstream,
};
use crate::{
    graph::{Node, condition_nodes},
    model::{Action, Mode, Trigger},
    runtime::{Engine, Expansion, ModuleValues, Repetition, actions::condition_holds, into_result},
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
        Some((config, config.actions.get(at)?))
    });
    let (Mode::Normal, Some((config, expr))) = (engine.mode, entry) else {
        return Ok(Diags::new());
    };
    let addresses = engine.values.resource_addresses(resource);
    let (mut candidates, mut errors) = (Vec::new(), Diags::new());
    for (module, address) in &addresses {
        let Some(expansion) = upstream.expansion(address) else {
            continue;
        };
        let instances = expansion.keys().into_iter().map(|key| address.instance(key));
        let instances = instances.filter(|instance| !engine.is_deferred(instance));
        candidates.extend(instances.filter_map(|instance| {
            let action = errors.take(resolve_action(expr, module, &Repetition::of_key(&instance.key)))?;
            let (change, ..) = upstream.changes(address)?.current.get(&instance.key)?;
            let events = config.events.iter().filter(|event| causes(*change, **event));
            let triggers = events.map(|&event| Trigger {
                resource: instance.clone(),
                block,
                at,
                event,
            });
            Some(Candidate {
                triggers: triggers.collect(),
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
                let origin = Origin::Triggered(expr.span, candidate.triggers);
                plan_invocation(engine, &candidate.action, value, origin, &mut records).await
            }
            unselected => unselected.map(|_| Diags::new()),
        };
        Visit::new(result, records)
    });
    merge_visits(join_all(visits).await, records)
}

/// A resource instance, with the action instance that the entry names for it.
struct Candidate<'c, 'a> {
    module: &'c ModuleValues<'a>,
    expansion: &'c Expansion,
    instance: ResourceInstance,
    action: ActionInstance,
    /// One for each event that matches the change of the instance.
    triggers: Vec<Trigger>,
}

impl<'c> Candidate<'c, '_> {
    /// Returns the configuration of the action if it must be invoked.
    fn select(
        &self,
        engine: &Engine<'_>,
        block: &ActionTrigger,
        span: Span,
    ) -> Result<Option<&'c Value>, Diags> {
        let Self { instance, action, .. } = self;
        let instances = self.module.action(&action.kind, &action.name);
        let value = instances.and_then(|instances| instances.get(&action.key));
        let is_blocked = is_blocked(engine, action, block);
        match (is_blocked, value, &block.condition) {
            (false, None, _) => Err(missing_instance(
                "Reference to non-existent action instance",
                action,
                span,
            )),
            _ if self.triggers.is_empty() => Ok(None),
            (false, _, None) => Ok(value),
            (false, Some(value), Some(condition)) => {
                let repetition = self.expansion.repetition(&instance.key);
                Ok(condition_holds(condition, &block.events, self.module, repetition)?.then_some(value))
            }
            (true, ..) => {
                let detail = format!(
                    "{action} must be deferred, but the resource that triggers it, {instance}, is not deferred. \
                     Apply the dependencies of the action and its condition first, with --target or \
                     spec.plan.targets."
                );
                Err(Diag::error("Invalid action deferral", detail).at(span).into())
            }
        }
    }
}

/// Whether the action, or anything that the block's condition refers to, is deferred.
fn is_blocked(engine: &Engine<'_>, action: &ActionInstance, block: &ActionTrigger) -> bool {
    let (action, deferrals) = (action.config(), engine.deferrals.lock());
    let mut inputs = block
        .condition
        .iter()
        .flat_map(|condition| condition_nodes(&action.module, condition));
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

/// Resolves an entry of the `actions` list to an action instance.
fn resolve_action(
    expr: &Expr,
    module: &ModuleValues<'_>,
    repetition: &Repetition,
) -> Result<ActionInstance, Diags> {
    let traversal = static_traversal(expr, repetition, syntax_error)?;
    let reference = Reference::parse(&traversal)?;
    match reference {
        Some(Reference {
            subject: Subject::Action { kind, name },
            key,
            ..
        }) => Ok(ActionInstance {
            module: module.address.clone(),
            kind,
            name,
            key,
        }),
        _ => Err(syntax_error(expr)),
    }
}

fn syntax_error(expr: &Expr) -> Diags {
    let detail =
        "Expected a reference to an action. An instance key must be a constant, count.index or each.key.";
    Diag::error("Invalid action expression", detail)
        .at(expr.span)
        .into()
}
