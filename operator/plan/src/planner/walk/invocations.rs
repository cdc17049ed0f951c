//! Asks providers to plan the action instances that requests and triggers select.

use ashlar_addr::ActionInstance;
use ashlar_diag::{Diag, Diags, Span};
use ashlar_value::Value;

use super::results::Record;
use crate::{
    model::{Invocation, Trigger, unmarked},
    runtime::{
        Engine,
        actions::{merge_diagnostics, without_ephemeral},
        instance::refresh::unexpected_deferral,
        into_result, locate_all,
    },
};

/// Why an action instance is invoked.
pub(super) enum Origin {
    Requested,
    /// An entry of an `action_trigger` block, with a trigger for each matching event.
    Triggered(Span, Vec<Trigger>),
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
    if matches!(origin, Origin::Requested) && !value.is_wholly_known() {
        let cause = format!("The configuration of {action} depends on resources that have not been created");
        return Err(premature("Partially applied configuration", cause));
    }
    let response = engine
        .with_permit(provider.plan_action(&action.kind, &unmarked(value)))
        .await;
    let mut diags = match origin {
        Origin::Requested => locate_all(response.diags, &config.body, &action.config()),
        Origin::Triggered(span, _) => {
            let merged = merge_diagnostics(
                &response.diags,
                "Failed to plan action",
                "Warnings when planning action",
            );
            merged.into_iter().map(|diag| diag.at(span)).collect()
        }
    };
    let record = |trigger| {
        Record::Invocation(Box::new(Invocation {
            action: action.clone(),
            trigger,
            provider: config.provider_config.clone(),
            config: without_ephemeral(value),
        }))
    };
    match (origin, response.value) {
        (Origin::Requested, None) => records.push(record(None)),
        (Origin::Requested, Some(_)) => diags.extend(premature(
            "Provider deferred an action",
            format!(
                "The provider deferred {action}, possibly because a resource it needs does not exist yet"
            ),
        )),
        (Origin::Triggered(..), None) if diags.has_errors() => {}
        (Origin::Triggered(_, triggers), None) => records.extend(triggers.into_iter().map(Some).map(record)),
        (Origin::Triggered(..), Some(_)) => diags.extend(unexpected_deferral(action)),
    }
    into_result(diags)
}

pub(super) fn missing_instance(summary: &'static str, action: &ActionInstance, span: Span) -> Diags {
    let detail = format!("Action instance {action} does not exist. Check the instance key.");
    Diag::error(summary, detail).at(span).into()
}
