//! Describes a change to a stored object in the format of `terraform show -json`, without a schema. Pure.

use ashlar_addr::{DeposedKey, ResourceInstance};
use ashlar_state::{State, attributes_and_sensitivity};
use serde_json::{Value as Json, json};

/// The object before or after a change: a state, and the object's address in it.
pub(crate) type Side<'a> = Option<(&'a State, &'a ResourceInstance)>;

/// An element of `resource_changes`. Its values are not masked.
pub(crate) fn entry(
    address: &ResourceInstance,
    deposed: Option<DeposedKey>,
    action: &str,
    [before, after]: [Side<'_>; 2],
) -> Json {
    let module = &address.resource.module;
    let resource = &address.resource.resource;
    let mut stored = [after, before].into_iter().flatten();
    let stored = stored.find_map(|(state, address)| state.resources.get(&address.resource));
    let mut json = json!({
        "address": address.to_string(),
        "mode": resource.mode.as_str(),
        "type": &*resource.kind,
        "name": &*resource.name,
        "provider_name": stored.map(|stored| stored.provider.provider.to_string()),
        "change": {"actions": [action]},
    });

    for (name, side) in [("before", before), ("after", after)] {
        let object = side.and_then(|(state, address)| state.object(address, deposed));
        let (values, flags) = match object {
            Some(object) => attributes_and_sensitivity(object),
            None => (Json::Null, Json::Bool(false)),
        };
        json["change"][name] = values;
        json["change"][format!("{name}_sensitive")] = flags;
    }

    if !module.is_root() {
        json["module_address"] = module.to_string().into();
    }
    if let Some(key) = deposed {
        json["deposed"] = key.to_string().into();
    }
    json
}

/// Masks all values of an entry. A state from another tool may not mark everything that its schema declares
/// sensitive.
pub(crate) fn mask_all(entry: &mut Json) {
    for name in ["before", "after"] {
        let change = &mut entry["change"];
        change[format!("{name}_sensitive")] = (!change[name].is_null()).into();
    }
}
