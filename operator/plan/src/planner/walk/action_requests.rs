//! Plans the actions that the user asked to invoke. Such a plan changes no resources.
//!
//! Behavior reference: Terraform `node_action_invoke.go`, `transform_action_invoke_plan.go`.

use ashlar_addr::{ActionInstance, InstanceKey};
use ashlar_config::{ActionConfig, Tree};
use ashlar_diag::{Diag, Diags};
use ashlar_value::Value;

use super::results::Record;
use crate::{
    model::{Invocation, unmarked},
    runtime::{Engine, actions::without_ephemeral, into_result, locate_all},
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

/// Plans the invocation of an action, or of all its instances.
pub(super) async fn plan_request(
    engine: &Engine<'_>,
    requested: &ActionInstance,
    records: &mut Vec<Record>,
) -> Result<Diags, Diags> {
    let Some(config) = engine.tree.action(&requested.config()) else {
        return Ok(Diags::new());
    };
    let module = engine.values.instance(&requested.module);
    let instances = module
        .as_ref()
        .and_then(|module| module.action(&requested.kind, &requested.name));
    let mut selected: Vec<(&InstanceKey, &Value)> = instances.into_iter().flatten().collect();
    if requested.key != InstanceKey::None {
        selected.retain(|(key, _)| **key == requested.key);
        if selected.is_empty() {
            let detail = format!("Action instance {requested} does not exist. Check the instance key.");
            return Err(Diag::error("Invalid action", detail).at(config.header).into());
        }
    }
    let mut diags = Diags::new();
    for (key, value) in selected {
        let action = ActionInstance {
            key: key.clone(),
            ..requested.clone()
        };
        diags.extend(plan_invocation(engine, action, config, value, records).await);
    }
    into_result(diags)
}

async fn plan_invocation(
    engine: &Engine<'_>,
    action: ActionInstance,
    config: &ActionConfig,
    value: &Value,
    records: &mut Vec<Record>,
) -> Diags {
    let fail =
        |summary: &'static str, detail: String| Diags::from(Diag::error(summary, detail).at(config.header));
    let provider = match engine.provider(&config.provider_config) {
        Ok(provider) => provider,
        Err(diags) => return diags,
    };
    let plain = unmarked(value);
    if !plain.is_wholly_known() {
        let detail = format!(
            "The configuration of {action} depends on resources that have not been created. Apply the \
             configuration before invoking the action."
        );
        return fail("Partially applied configuration", detail);
    }
    let response = engine
        .with_permit(provider.plan_action(&action.kind, &plain))
        .await;
    let mut diags = locate_all(response.diags, &config.body, &action.config());
    if response.value.is_some() {
        let detail = format!(
            "The provider deferred {action}, possibly because a resource it needs does not exist yet. \
             Apply the configuration before invoking the action."
        );
        diags.extend(fail("Provider deferred an action", detail));
        return diags;
    }
    // A failed invocation is still displayed. The errors prevent the plan from being applied.
    records.push(Record::Invocation(Box::new(Invocation {
        action,
        trigger: None,
        provider: config.provider_config.clone(),
        config: without_ephemeral(value),
    })));
    diags
}
