//! Asks providers to plan the instances of `action` blocks that a user requests or that an `action_trigger` selects.
//!
//! The *caller* of an action is the resource instance on whose behalf the action runs.

use ashlar_addr::{ActionInstance, ConfigResource, ResourceInstance};
use ashlar_config::{ActionTrigger, Tree};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_eval::{Reference, Subject};
use ashlar_syntax::Expr;
use ashlar_value::Value;

use super::{results::Record, static_traversal::static_traversal};
use crate::{
    model::{Caller, Invocation, Trigger, unmarked},
    runtime::{
        Engine, Repetition,
        actions::{merge_diagnostics, without_ephemeral},
        instance::refresh::unexpected_deferral,
        into_result, locate_all,
    },
};

/// The position of an action among the triggers of a resource.
#[derive(Clone, Copy)]
pub(super) struct EntryIndex {
    /// The index of the `action_trigger` block.
    pub(super) block: usize,
    /// The index in the `actions` list of that block.
    pub(super) entry: usize,
}

impl EntryIndex {
    /// The block and the expression of the entry.
    pub(super) fn find<'t>(
        self,
        tree: &'t Tree,
        resource: &ConfigResource,
    ) -> Option<(&'t ActionTrigger, &'t Expr)> {
        let block = tree
            .resource(resource)?
            .lifecycle
            .action_triggers
            .get(self.block)?;
        Some((block, block.entries().get(self.entry)?))
    }
}

/// Why an action instance is invoked.
pub(super) enum Origin {
    /// A request of the user, with a caller if the action needs one.
    Requested(Option<Caller>),
    /// An entry of an `action_trigger` block, with a caller for each matching event.
    Triggered(Span, Vec<Caller>),
}

/// Plans an action instance, whose configuration is `value`, with one provider call.
pub(super) async fn plan_invocation(
    engine: &Engine<'_>,
    action: &ActionInstance,
    value: &Value,
    origin: Origin,
    records: &mut Vec<Record>,
) -> Result<Diags, Diags> {
    let Some(config) = engine.tree.action(&action.config()) else {
        return Ok(Diags::new());
    };
    let provider = engine.provider(&config.provider_config)?;

    let premature = |summary, cause: String| {
        let detail = format!("{cause}. Apply the configuration before invoking the action.");
        Diags::from(Diag::error(summary, detail).at(config.header))
    };
    if matches!(origin, Origin::Requested(_)) && !value.is_wholly_known() {
        let cause = format!("The configuration of {action} depends on resources that have not been created");
        return Err(premature("Partially applied configuration", cause));
    }

    let response = engine
        .with_permit(provider.plan_action(&action.kind, &unmarked(value)))
        .await;
    let mut diags = match origin {
        Origin::Requested(_) => locate_all(response.diags, &config.body, &action.config()),
        Origin::Triggered(span, _) => {
            let merged = merge_diagnostics(
                &response.diags,
                "Failed to plan action",
                "Warnings when planning action",
            );
            merged.into_iter().map(|diag| diag.at(span)).collect()
        }
    };

    let record = |caller: Option<Caller>| {
        Record::Invocation(Box::new(Invocation {
            action: action.clone(),
            trigger: caller.map(Trigger::from),
            provider: config.provider_config.clone(),
            config: without_ephemeral(value),
        }))
    };
    let deferral = response.value;
    match (origin, deferral) {
        (Origin::Requested(caller), None) => records.push(record(caller)),
        (Origin::Requested(_), Some(_)) => {
            let cause = format!(
                "The provider deferred {action}, possibly because a resource it needs does not exist yet"
            );
            diags.extend(premature("Provider deferred an action", cause));
        }
        (Origin::Triggered(..), None) if diags.has_errors() => {}
        (Origin::Triggered(_, callers), None) => records.extend(callers.into_iter().map(Some).map(record)),
        (Origin::Triggered(..), Some(_)) => diags.extend(unexpected_deferral(action)),
    }
    into_result(diags)
}

pub(super) fn missing_instance(summary: &'static str, action: &ActionInstance, span: Span) -> Diags {
    let detail = format!("Action instance {action} does not exist. Check the instance key.");
    Diag::error(summary, detail).at(span).into()
}

/// The error for an action that must be deferred to a later plan, although the change that triggers it is not deferred.
pub(super) fn deferral_error(action: &ActionInstance, instance: &ResourceInstance, span: Span) -> Diags {
    let detail = format!(
        "{action} must be deferred, but the resource that triggers it, {instance}, is not deferred. \
         Apply the dependencies of the action and its condition first, with --target or \
         spec.plan.targets."
    );
    Diag::error("Invalid action deferral", detail).at(span).into()
}

/// Resolves an entry of the `actions` list to the action instance that `caller` triggers.
pub(super) fn resolve_action(expr: &Expr, caller: &ResourceInstance) -> Result<ActionInstance, Diags> {
    let traversal = static_traversal(expr, &Repetition::of_key(&caller.key), syntax_error)?;
    let reference = Reference::parse(&traversal)?;
    match reference {
        Some(Reference {
            subject: Subject::Action { kind, name },
            key,
            ..
        }) => Ok(ActionInstance {
            module: caller.resource.module.clone(),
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
