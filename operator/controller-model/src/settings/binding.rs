//! Hashes the provider inputs that an approval *binds*, which means that the plan digest covers them. A value from a
//! Secret may rotate while a plan waits, so only the reference to it is hashed here, and not its content. With an apply
//! identity, only that identity's own Secrets may rotate.

use std::collections::BTreeSet;
use std::sync::Arc;

use ashlar_store::kube::WorkspaceKeys;
use serde_json::json;

use crate::settings::{inputs::RunInputs, variables::is_document_key};

/// The part of a plan's digest that covers the provider settings, the ServiceAccount, the `bindings`, the ephemeral
/// variables and the apply identity.
///
/// `bindings` names the provider configurations that the spec refers to, and the image of the Job. `ephemeral` names
/// the ephemeral variables. They are hashed here because the plan itself does not store their values.
pub fn for_digest(
    inputs: &RunInputs,
    account: Option<&String>,
    bindings: &[String],
    ephemeral: &BTreeSet<Arc<str>>,
    keys: &WorkspaceKeys,
) -> String {
    let variables = inputs.variables.iter().filter(|(name, _)| {
        // A *document* is a whole variables file. It can set any variable, so it is hashed if any variable is
        // ephemeral.
        ephemeral.contains(name.as_str()) || (is_document_key(name) && !ephemeral.is_empty())
    });
    let variables: Vec<_> = variables
        .map(|(name, value)| {
            if value.is_from_secret {
                json!([name, value.syntax, value.precedence, {"secret": value.location}])
            } else {
                json!([name, value.syntax, value.precedence, value.text])
            }
        })
        .collect();

    let bound = json!(["binding", inputs.settings, account, bindings, variables]);
    hash(bound, inputs, keys)
}

/// Hashes `parts`, and the apply identity if there is one.
fn hash(parts: serde_json::Value, inputs: &RunInputs, keys: &WorkspaceKeys) -> String {
    let covered = match &inputs.apply_identity {
        Some(identity) => json!([parts, identity]),
        None => parts,
    };
    keys.keyed_hash(covered.to_string().as_bytes())
}

/// Reduces inputs to the parts that [`for_digest`] and [`references`] read. The result has no contents of Secrets, so a
/// preview can receive it, and compute the digest that the Workspace's own plan would have.
pub fn bound_inputs(inputs: &RunInputs) -> RunInputs {
    let mut variables = inputs.variables.clone();
    for value in variables.values_mut().filter(|value| value.is_from_secret) {
        value.text.clear();
    }

    RunInputs {
        variables,
        settings: inputs.settings.clone(),
        apply_identity: inputs.apply_identity.clone(),
        ..RunInputs::default()
    }
}

/// A hash of the provider settings and of the place where each variable is set, for `status.plan.basis.references`.
/// Unlike the input digest, it differs if equal values come from other places, such as another Secret.
pub fn references(inputs: &RunInputs, keys: &WorkspaceKeys) -> String {
    let locations: Vec<_> = inputs
        .variables
        .iter()
        .map(|(name, value)| (name, &value.location, value.precedence))
        .collect();
    let references = json!(["references", inputs.settings, locations]);
    format!("{:.16}", hash(references, inputs, keys))
}
