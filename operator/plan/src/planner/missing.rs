//! Lists the stored objects that a plan's refresh did not find, at the addresses that they would have in the plan.
//!
//! Some providers report an object as missing whenever they cannot reach its server. An unattended apply therefore reads
//! these objects again, and keeps their records until it has succeeded.

use std::sync::Arc;

use ashlar_addr::{DeposedKey, Mode, ProviderConfig, ResourceInstance};
use ashlar_config::Tree;
use ashlar_state::Object;

use super::moves;
use crate::model::Plan;

/// A stored object that its provider reported as missing.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct MissingObject {
    /// The instance, after any move.
    pub address: ResourceInstance,
    /// The object's key, if it is deposed.
    pub deposed: Option<DeposedKey>,
    /// The provider configuration that did not find the object.
    pub provider: ProviderConfig,
    /// The object as the state records it.
    pub object: Arc<Object>,
}

/// The missing objects of `plan`, whose configuration is `tree`.
///
/// It omits the objects of local providers, which have no server, and objects that move to another resource type, whose
/// records do not fit their new addresses.
pub fn missing_objects(plan: &Plan, tree: &Tree) -> Vec<MissingObject> {
    if plan.vanished().is_empty() {
        return Vec::new();
    }
    // A destroy plan does not list its moves, so they are derived from the configuration again.
    let (stored, previous_addresses) = moves::without_conversion(tree, &plan.previous_state);

    let missing = stored.objects().filter_map(|(address, deposed, object)| {
        let resource = &address.resource.resource;
        let has_other_type = previous_addresses
            .get(&address)
            .is_some_and(|previous| previous.resource.resource.kind != resource.kind);
        if resource.mode != Mode::Managed
            || has_other_type
            || plan.prior_state.object(&address, deposed).is_some()
        {
            return None;
        }

        let recorded = stored.resources.get(&address.resource)?.provider_of(&address.key);
        let provider = reading_provider(plan, tree, &address, recorded);
        (!provider.provider.is_local()).then(|| MissingObject {
            object: object.clone(),
            address,
            deposed,
            provider,
        })
    });
    missing.collect()
}

/// The provider configuration that has read an object. The configuration takes precedence over the `recorded` one.
fn reading_provider(
    plan: &Plan,
    tree: &Tree,
    address: &ResourceInstance,
    recorded: ProviderConfig,
) -> ProviderConfig {
    if let Ok(index) = plan.drift.binary_search_by(|drift| drift.address.cmp(address)) {
        return plan.drift[index].provider.clone();
    }

    match tree.resource(&address.resource.config()) {
        Some(config) if config.provider_config != recorded.without_key() => config.provider_config.clone(),
        _ => recorded,
    }
}
