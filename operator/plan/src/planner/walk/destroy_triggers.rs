//! Plans the invocations for `before_destroy` and `after_destroy`.
//!
//! These are events of a resource's `action_trigger` block, which invokes `action` blocks when one of the resource's
//! objects, the *caller*, is destroyed. Each item in the block's `actions` list is an *entry*. A normal plan gets here
//! from `action_triggers.rs`, and a destroy plan through [`plan_destroy_actions`].
//!
//! The configuration of such an action must be final in the plan, because apply does not evaluate it again. To do so,
//! the destruction would have to wait for new values, which would form dependency cycles.

use std::{collections::HashSet, slice::from_ref, sync::Arc};

use ashlar_addr::{ActionInstance, ResourceInstance};
use ashlar_config::OnFailure;
use ashlar_diag::{Diag, Diags, Severity, Span};
use ashlar_syntax::Expr;
use ashlar_value::{Mark, Value};

use super::{
    concurrent::join_limited,
    invocations::{EntryIndex, Origin, deferral_error, missing_instance, plan_invocation, resolve_action},
    results::{Record, Visit, WalkResults, merge_visits},
};
use crate::{
    graph::{Node, triggers::trigger_blocks},
    model::{Action, Caller, Change, Invocation, Mode},
    runtime::{
        Engine,
        actions::{config_for_caller, evaluate_in},
    },
};

/// Adds the invocations of a destroy plan, whose changes do not come from a walk.
pub(crate) async fn plan_destroy_actions(engine: &Engine<'_>, results: &mut WalkResults) {
    let mut visits = Vec::new();
    for change in &results.changes {
        let triggers = trigger_blocks(engine.tree, &change.address.resource.config());
        for (block, config) in triggers.iter().enumerate() {
            for entry in 0..config.entries().len() {
                visits.push(plan_destroy_entry(engine, change, EntryIndex { block, entry }));
            }
        }
    }
    let visits = join_limited(engine.max_started(), visits.into_iter()).await;

    let mut records = Vec::new();
    let (Ok(diags) | Err(diags)) = merge_visits(visits, &mut records);
    results.diags.extend(diags);
    for record in records {
        if let Record::Invocation(invocation) = record {
            results.invocations.push(*invocation);
        }
    }
}

/// Removes the invocations for destructions that were deferred after the graph walk. The later plan that destroys the
/// object plans them again.
///
/// `unfinished` has the instances whose change is only partly applied. For `CreateThenDelete`, this means that the
/// replacement is created but the old object is not destroyed yet.
pub(crate) fn remove_deferred_actions(
    invocations: &mut Vec<Invocation>,
    changes: &[Change],
    unfinished: &HashSet<ResourceInstance>,
) {
    let destroyed: HashSet<_> = changes
        .iter()
        .filter(|change| change.action != Action::CreateThenDelete || !unfinished.contains(&change.address))
        .filter(|change| change.action.destroys())
        .map(|change| (&change.address, change.deposed))
        .collect();

    invocations.retain(|invocation| {
        let caller = invocation.caller().filter(Caller::is_destroyed);
        caller.is_none_or(|caller| destroyed.contains(&(&caller.resource, caller.deposed)))
    });
}

/// Plans one entry of an `action_trigger` block, if the block has a destroy event and the change destroys an object.
pub(super) async fn plan_destroy_entry(engine: &Engine<'_>, change: &Change, index: EntryIndex) -> Visit {
    let nothing = || Visit::new(Ok(Diags::new()), Vec::new());
    if !change.action.destroys() || engine.is_deferred(&change.address) {
        return nothing();
    }
    let Some((config, expr)) = index.find(engine.tree, &change.address.resource.config()) else {
        return nothing();
    };

    let caller = |event| Caller {
        resource: change.address.clone(),
        deposed: change.deposed,
        block: index.block,
        entry: index.entry,
        event: Some(event),
        on_failure: Some(config.on_failure().unwrap_or_default()),
    };
    let callers: Vec<Caller> = config.destroy_events().map(caller).collect();
    if callers.is_empty() {
        return nothing();
    }

    let mut records = Vec::new();
    let mut result = Box::pin(plan_for_callers(engine, change, expr, callers, &mut records)).await;
    // An action may fail to plan because an object that it needs is missing, and a destroy cannot create that object
    // first. With `on_failure = continue`, the destroy proceeds without the action.
    if engine.mode == Mode::Destroy && config.on_failure() == Some(OnFailure::Continue) {
        result = result.or_else(|errors: Diags| Ok(errors.map(|error| omission_warning(error, change))));
    }
    Visit::new(result, records)
}

/// Plans the action that `entry` names. A missing action instance is an error, unless the object is deleted without a
/// replacement. In that case, `omit` decides between an error and a warning.
async fn plan_for_callers(
    engine: &Engine<'_>,
    change: &Change,
    entry: &Expr,
    callers: Vec<Caller>,
    records: &mut Vec<Record>,
) -> Result<Diags, Diags> {
    let is_removed = change.action == Action::Delete;
    let action = match resolve_action(entry, &change.address) {
        Ok(action) => action,
        Err(_) if is_removed => {
            return omit(change, &callers, "its key selects no action instance", entry.span);
        }
        Err(errors) => return Err(errors),
    };
    if engine.deferrals.lock().covers(&Node::Action(action.config())) {
        return Err(deferral_error(&action, &change.address, entry.span));
    }

    let config = match engine.values.instance(&action.module) {
        Some(module) => config_for_caller(engine, &module, &action, &change.address, &change.before)?,
        None => config_in_removed_module(engine, &action, change),
    };
    let Some(config) = config else {
        if is_removed {
            let cause = format!("the configuration no longer has {action}");
            return omit(change, &callers, &cause, entry.span);
        }
        let summary = "Reference to non-existent action instance";
        return Err(missing_instance(summary, &action, entry.span));
    };

    check_final(&config, &action, change, entry.span)?;
    let origin = Origin::Triggered(entry.span, callers);
    plan_invocation(engine, &action, &config, origin, records).await
}

/// Evaluates an action's configuration in a module instance that no longer exists. Such an instance has no values, so
/// this succeeds only if the action refers to nothing but its caller.
fn config_in_removed_module(engine: &Engine<'_>, action: &ActionInstance, change: &Change) -> Option<Value> {
    let member = engine.tree.members.get(&action.module.config())?;
    let module = Arc::new(engine.values.empty_module(member, action.module.clone()));
    evaluate_in(engine, &action.config(), from_ref(&module)).ok()?;
    config_for_caller(engine, &module, action, &change.address, &change.before).ok()?
}

/// Fails unless the plan can store the complete configuration.
fn check_final(config: &Value, action: &ActionInstance, change: &Change, span: Span) -> Result<(), Diags> {
    let (summary, problem) = if config.marks_deep().contains(Mark::Ephemeral) {
        (
            "Action config contains ephemeral values",
            "ephemeral. Pass it to the provider block instead",
        )
    } else if !config.is_wholly_known() {
        (
            "Unknown action config",
            "unknown. Use caller for the attributes of the destroyed object, and apply other dependencies first",
        )
    } else {
        return Ok(());
    };

    let detail = format!(
        "The destruction of {} triggers {action}, so the plan must store all its arguments, but one is {problem}. \
         With on_failure = continue, a destroy plan omits the action instead.",
        change.subject()
    );
    Err(Diag::error(summary, detail).at(span).into())
}

/// Reports an action that cannot run, because its instance was removed together with the calling object. This is an
/// error if a failure of the action would prevent the destruction, and otherwise a warning.
fn omit(change: &Change, callers: &[Caller], cause: &str, span: Span) -> Result<Diags, Diags> {
    const SUMMARY: &str = "Orphaned action failed to plan";
    let detail = format!(
        "This action cannot run for {}, because {cause}. Destroy the object while the action instance exists, \
         or declare the action without count or for_each and take its arguments from caller.",
        change.subject()
    );

    let prevents_destruction =
        |caller: &Caller| caller.is_before() && caller.on_failure != Some(OnFailure::Continue);
    if callers.iter().any(prevents_destruction) {
        let detail = format!("{detail} To destroy the object without the action, set on_failure = continue.");
        return Err(Diag::error(SUMMARY, detail).at(span).into());
    }
    Ok(omission_warning(Diag::error(SUMMARY, detail).at(span), change).into())
}

/// Turns the reason why an action cannot be planned into a warning that starts with the consequence.
fn omission_warning(cause: Diag, change: &Change) -> Diag {
    let detail = format!(
        "This plan destroys {} without the action. {}",
        change.subject(),
        cause.detail
    );
    Diag {
        severity: Severity::Warning,
        detail: detail.trim_end().to_owned(),
        ..cause
    }
}
