//! The provider inputs that an approval binds: all of them except the contents of Secrets, which may rotate.

use std::collections::BTreeSet;
use std::sync::Arc;

use ashlar_store::kube::WorkspaceKeys;
use serde_json::json;

use crate::inputs::RunInputs;

/// The part of a plan's digest that covers the provider settings, the identity, the image and the `ephemeral` variables.
pub fn for_digest(
    inputs: &RunInputs,
    account: Option<&String>,
    bindings: &[String],
    ephemeral: &BTreeSet<Arc<str>>,
    keys: &WorkspaceKeys,
) -> String {
    let variables = inputs.variables.iter().filter(|(name, _)| {
        // A variables file, whose key starts with NUL, can set any variable.
        ephemeral.contains(name.as_str()) || (name.starts_with('\0') && !ephemeral.is_empty())
    });
    let variables = variables.map(|(name, value)| match value.is_from_secret {
        true => json!([name, value.syntax, value.precedence, {"secret": value.location}]),
        false => json!([name, value.syntax, value.precedence, value.text]),
    });
    let bound = json!([
        "binding",
        inputs.settings,
        account,
        bindings,
        Vec::from_iter(variables)
    ]);
    keys.keyed_hash(bound.to_string().as_bytes())
}

/// Reduces inputs to what this module reads. The result has no contents of Secrets.
pub fn bound_inputs(inputs: &RunInputs) -> RunInputs {
    let mut variables = inputs.variables.clone();
    for value in variables.values_mut().filter(|value| value.is_from_secret) {
        value.text.clear();
    }
    RunInputs {
        variables,
        settings: inputs.settings.clone(),
        ..RunInputs::default()
    }
}

/// The value of `status.plan.basis.references`. Unlike the input digest, it differs if equal values come from other places.
pub fn references(inputs: &RunInputs, keys: &WorkspaceKeys) -> String {
    let variables = inputs.variables.iter();
    let locations = Vec::from_iter(variables.map(|(name, value)| (name, &value.location, value.precedence)));
    let references = json!(["references", inputs.settings, locations]);
    format!("{:.16}", keys.keyed_hash(references.to_string().as_bytes()))
}
