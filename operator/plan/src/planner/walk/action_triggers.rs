//! Plans the invocations that a resource's changes trigger through its `action_trigger` blocks.
//!
//! Behavior reference: Terraform `node_action_trigger_plan.go`, `node_action_trigger_instance_plan.go`.

use std::sync::Arc;

use ashlar_addr::{ActionInstance, ConfigResource, ResourceInstance};
use ashlar_config::{ActionTrigger, TriggerEvent};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Reference, Subject};
use ashlar_syntax::Expr;
use futures::future::join_all;

use super::{
    results::{Record, Visit, merge_visits},
    static_traversal::static_traversal,
    upstream::Upstream,
};
use crate::{
    graph::{Node, condition_nodes},
    model::{Action, Invocation, Mode, Trigger, unmarked},
    runtime::{
        Engine, ModuleValues, Repetition,
        actions::{condition_holds, merge_diagnostics, without_ephemeral},
        fail_on_errors,
        instance::refresh::unexpected_deferral,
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
    // Only a normal plan creates or updates objects.
    if engine.mode != Mode::Normal {
        return Ok(Diags::new());
    }
    let config = engine.tree.resource(resource);
    let triggers = config.map(|config| &config.lifecycle.action_triggers);
    let Some(trigger) = triggers.and_then(|triggers| triggers.get(block)) else {
        return Ok(Diags::new());
    };
    let Some(expr) = trigger.actions.get(at) else {
        return Ok(Diags::new());
    };
    let mut entries = Vec::new();
    let mut diags = Diags::new();
    for (module, address) in engine.values.resource_addresses(resource) {
        let Some(expansion) = upstream.expansion(&address) else {
            continue;
        };
        for key in expansion.keys() {
            // A later plan contains the deferred change and triggers its actions.
            if engine.is_deferred(&address.instance(key.clone())) {
                continue;
            }
            let entry = resolve_action(expr, &module, &Repetition::of_key(&key)).map(|action| TriggerEntry {
                module: module.clone(),
                resource: address.instance(key.clone()),
                repetition: expansion.repetition(&key),
                action,
                trigger,
                expr,
                block,
                at,
            });
            entries.extend(diags.take(entry));
        }
    }
    fail_on_errors(&mut diags)?;
    let visits = entries.iter().map(|entry| async {
        let mut records = Vec::new();
        Visit::new(entry.plan(engine, upstream, &mut records).await, records)
    });
    merge_visits(join_all(visits).await, records)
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

/// An entry of the `actions` list, for one instance of the resource.
struct TriggerEntry<'t, 'a> {
    module: Arc<ModuleValues<'a>>,
    resource: ResourceInstance,
    repetition: Repetition,
    action: ActionInstance,
    trigger: &'t ActionTrigger,
    expr: &'t Expr,
    block: usize,
    at: usize,
}

impl TriggerEntry<'_, '_> {
    async fn plan(
        &self,
        engine: &Engine<'_>,
        upstream: &Upstream,
        records: &mut Vec<Record>,
    ) -> Result<Diags, Diags> {
        let changes = upstream.changes(&self.resource.resource);
        let Some(&(change, ..)) = changes.and_then(|changes| changes.current.get(&self.resource.key)) else {
            return Ok(Diags::new());
        };
        let mut events = self.trigger.events.to_vec();
        events.retain(|event| is_triggered(*event, change));
        if self.depends_on_deferred(engine) {
            let error = (!events.is_empty()).then(|| self.deferral_error());
            return into_result(error.into_iter().collect());
        }
        let instances = self.module.action(&self.action.kind, &self.action.name);
        let Some(config) = instances.and_then(|instances| instances.get(&self.action.key)) else {
            let detail = format!(
                "Action instance {} does not exist. Check the instance key.",
                self.action
            );
            return Err(Diag::error("Reference to non-existent action instance", detail)
                .at(self.expr.span)
                .into());
        };

        if events.is_empty() {
            return Ok(Diags::new());
        }
        if let Some(condition) = &self.trigger.condition
            && !condition_holds(
                condition,
                &self.trigger.events,
                &self.module,
                self.repetition.clone(),
            )?
        {
            return Ok(Diags::new());
        }
        let Some(declared) = engine.tree.action(&self.action.config()) else {
            return Ok(Diags::new());
        };
        let provider = engine.provider(&declared.provider_config)?;
        let response = engine
            .with_permit(provider.plan_action(&self.action.kind, &unmarked(config)))
            .await;
        let diag = merge_diagnostics(
            &response.diags,
            "Failed to plan action",
            "Warnings when planning action",
        );
        let mut diags: Diags = diag.map(|diag| diag.at(self.expr.span)).into_iter().collect();
        if response.value.is_some() {
            diags.extend(unexpected_deferral(&self.action));
        }
        fail_on_errors(&mut diags)?;
        let planned = events.into_iter().map(|event| Invocation {
            action: self.action.clone(),
            trigger: Some(Trigger {
                resource: self.resource.clone(),
                block: self.block,
                at: self.at,
                event,
            }),
            provider: declared.provider_config.clone(),
            config: without_ephemeral(config),
        });
        records.extend(planned.map(Box::new).map(Record::Invocation));
        Ok(diags)
    }

    /// Whether the action or the condition depends on a deferred change.
    fn depends_on_deferred(&self, engine: &Engine<'_>) -> bool {
        let deferrals = engine.deferrals.lock();
        if deferrals.is_empty() {
            return false;
        }
        let action = self.action.config();
        let conditions = self.trigger.condition.iter();
        let mut referenced = conditions.flat_map(|condition| condition_nodes(&action.module, condition));
        referenced.any(|node| deferrals.affects(&node)) || deferrals.covers(&Node::Action(action.clone()))
    }

    /// A change must not trigger a deferred action, because no later plan would invoke it.
    fn deferral_error(&self) -> Diag {
        let detail = format!(
            "{} must be deferred, but the resource that triggers it, {}, is not deferred. Apply the \
             dependencies of the action and its condition first, with --target or spec.plan.targets.",
            self.action, self.resource
        );
        Diag::error("Invalid action deferral", detail).at(self.expr.span)
    }
}

/// Whether a change causes the event. A replacement counts as a creation.
fn is_triggered(event: TriggerEvent, change: Action) -> bool {
    match event {
        TriggerEvent::BeforeCreate | TriggerEvent::AfterCreate => {
            change == Action::Create || change.is_replace()
        }
        TriggerEvent::BeforeUpdate | TriggerEvent::AfterUpdate => change == Action::Update,
    }
}
