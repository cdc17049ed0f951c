//! Notices providers that find none of their objects after their inputs changed, which suggests the wrong account. Pure.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{Mode as ResourceMode, ProviderConfig};
use ashlar_controller_model::{
    bundle::Bundle,
    inputs::{CREDENTIALS_VERSION, RunInputs},
};
use ashlar_plan::{Mode, Plan, digest::keyed_hash, unmarked};
use ashlar_value::{Mark, Value, ops::OpError};
use serde_json::json;

use crate::run::{session::RunSession, variables::listed_ephemeral};

/// The objects of these providers are files in the working directory, so they belong to no account.
const FILE_PROVIDERS: [&str; 2] = ["hashicorp/local", "hashicorp/archive"];

/// Replaces the hash after a limited plan has used new inputs without finding an object. It may have created objects in the
/// wrong account, so finding some of them later proves nothing.
const UNVERIFIED: &str = "unverified";

/// A hash of everything that can select the account of each provider configuration.
pub(super) fn hashes(
    session: &RunSession,
    inputs: &RunInputs,
    plan: &Plan,
    bundle: &Bundle,
    arguments: BTreeMap<ProviderConfig, Value>,
) -> BTreeMap<String, String> {
    let keys = &session.env.keys;
    let env = inputs
        .env
        .iter()
        .filter(|var| var.name != CREDENTIALS_VERSION && !var.name.starts_with("TF_VAR_"));
    let env = BTreeMap::from_iter(env.map(|var| (&var.name, &var.value)));
    // The operator's own files follow from the ServiceAccount.
    let files = Vec::from_iter(inputs.files.iter().filter(|file| !file.name.starts_with('.')));
    let shared = json!([env, files, session.settings.service_account, inputs.sidecars]);
    // A variables file can set any variable.
    let ephemeral = inputs
        .variables
        .iter()
        .filter(|(name, _)| plan.given_again.contains(name.as_str()) || name.starts_with('\0'));
    let listed = listed_ephemeral(plan, bundle);
    let ephemeral = json!(Vec::from_iter(
        ephemeral.map(|(_, value)| &value.text).chain(listed.values())
    ));
    let hash = |(config, arguments): (ProviderConfig, Value)| {
        let provider = config.provider.to_string();
        let own = Vec::from_iter(inputs.providers.iter().filter(|own| own.provider == provider));
        let variables = arguments
            .marks_deep()
            .contains(Mark::Ephemeral)
            .then_some(&ephemeral);
        let arguments = keyed_hash(keys.hash_key(), &without_ephemeral(&arguments));
        let hash = keys.keyed_hash(json!([shared, own, variables, arguments]).to_string().as_bytes());
        (config.to_string(), format!("{hash:.24}"))
    };
    arguments.into_iter().map(hash).collect()
}

/// Excludes ephemeral values from the hash, because an ephemeral resource can return a new token in every run.
pub(super) fn without_ephemeral(arguments: &Value) -> Value {
    let stable = arguments.transform::<OpError>(&mut |_, value| {
        Ok(match value.marks().contains(Mark::Ephemeral) {
            true => Value::null(value.ty()),
            false => value,
        })
    });
    unmarked(stable.as_ref().unwrap_or(arguments))
}

/// The missing objects whose provider may be using the wrong account, because its inputs differ from `earlier` and it found no object.
pub(super) fn lost_objects(
    plan: &Plan,
    current: &BTreeMap<String, String>,
    earlier: &BTreeMap<String, String>,
) -> BTreeSet<String> {
    let missing = plan.vanished();
    if missing.is_empty() {
        return BTreeSet::new();
    }
    let successful = providers_with_objects(plan);
    let is_suspect = |config: &ProviderConfig| {
        let (name, source) = (config.to_string(), config.provider.to_string());
        let hash = earlier.get(&name);
        let is_changed = hash.is_none_or(|hash| current.get(&name) != Some(hash));
        !FILE_PROVIDERS.iter().any(|suffix| source.ends_with(suffix))
            && ((is_changed && !successful.contains(config)) || hash.is_some_and(|hash| hash == UNVERIFIED))
    };
    // The configuration may have assigned the resource to another provider configuration.
    let mut read_with = BTreeMap::new();
    for drift in &plan.drift {
        let address = drift.previous_address.as_ref().unwrap_or(&drift.address);
        read_with.insert(address, &drift.provider);
    }
    let lost = missing.into_iter().filter(|(address, _)| {
        let stored = plan.previous_state.resources.get(&address.resource);
        let stored = stored.map(|resource| resource.provider_of(&address.key));
        let config = read_with.get(address).copied().or(stored.as_ref());
        config.is_some_and(is_suspect)
    });
    lost.map(|(address, _)| address.to_string()).collect()
}

/// The hashes to store with the state. A plan shows that new inputs select the same account if it finds an object with them.
pub(super) fn verified(
    plan: &Plan,
    current: &BTreeMap<String, String>,
    earlier: &BTreeMap<String, String>,
) -> BTreeMap<String, String> {
    let mut hashes = current.clone();
    if plan.options.refresh && plan.options.selection.is_whole() {
        return hashes;
    }
    let successful = providers_with_objects(plan)
        .into_iter()
        .filter(|_| plan.options.refresh);
    let successful = BTreeSet::from_iter(successful.map(|config| config.to_string()));
    for (name, old) in earlier {
        let hash = hashes.entry(name.clone()).or_insert_with(|| old.clone());
        if old == UNVERIFIED || (hash != old && !successful.contains(name)) {
            UNVERIFIED.clone_into(hash);
        }
    }
    hashes
}

/// The provider configurations that found a managed object of the state.
fn providers_with_objects(plan: &Plan) -> BTreeSet<ProviderConfig> {
    if plan.options.mode == Mode::RefreshOnly {
        let managed = plan
            .prior_state
            .resources
            .iter()
            .filter(|(address, _)| address.resource.mode == ResourceMode::Managed);
        return managed
            .flat_map(|(_, resource)| resource.instances.keys().map(|key| resource.provider_of(key)))
            .collect();
    }
    // The state also has the objects that a targeted plan did not read.
    let found = plan.changes.iter().filter(|change| {
        change.address.resource.resource.mode == ResourceMode::Managed
            && !change.before.is_null()
            && change.importing.is_none()
    });
    found.map(|change| change.provider.clone()).collect()
}
