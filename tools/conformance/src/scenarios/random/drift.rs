//! Generates changes outside the configuration: drift between steps, and injected failures of provider calls.

use ashlar_testkit::testbed::kiln::World;
use serde_json::{Map, Value as Json, json};

use super::{
    exprs::WORDS,
    kinds::{Ty, kind},
};
use crate::{rng::Rng, scenarios::instance_addresses};

/// A random attribute value, or `None` if the type is not a primitive, list or map.
pub(super) fn value(ty: Ty, rng: &mut Rng) -> Option<Json> {
    let word = |rng: &mut Rng| Json::from(rng.pick(&WORDS).unwrap_or_default());
    Some(match ty {
        Ty::Text => word(rng),
        Ty::Number => rng.below(40).into(),
        Ty::Bool => rng.percent(50).into(),
        Ty::List => (0..rng.below(3)).map(|_| word(rng)).collect(),
        Ty::Map => json!({ "k": word(rng) }),
        _ => return None,
    })
}

/// Generates world edits that modify or delete existing objects.
pub(super) fn drift(world: &World, rng: &mut Rng) -> anyhow::Result<Vec<Json>> {
    let mut objects = world.objects()?;
    let mut edits = Vec::new();
    for _ in 0..rng.below(3) {
        if objects.is_empty() {
            break;
        }
        let object = objects.remove(rng.below(objects.len()));
        let Some((stored_type, id)) = object.split_once('/') else {
            continue;
        };
        if rng.percent(30) {
            edits.push(json!({ "delete": { "type": stored_type, "id": id } }));
            continue;
        }
        let Some(kind) = kind(stored_type, false) else {
            continue;
        };
        let mut attributes = Map::new();
        for attribute in kind.attributes.iter().filter(|attribute| attribute.name != "id") {
            if rng.percent(15)
                && let Some(value) = value(attribute.ty, rng)
            {
                let value = if rng.percent(15) { Json::Null } else { value };
                attributes.insert(attribute.name.to_owned(), value);
            }
        }
        if !attributes.is_empty() {
            edits.push(json!({ "set": { "type": stored_type, "id": id, "attributes": attributes } }));
        }
    }
    Ok(edits)
}

/// Generates a world edit that injects errors or warnings into provider calls, selected by operation, resource type and
/// optionally object name.
pub(super) fn faults(world: &World, rng: &mut Rng) -> anyhow::Result<Json> {
    let operations = [
        "create",
        "create",
        "update",
        "update",
        "delete",
        "delete",
        "read",
        "plan_create",
        "plan_update",
        "plan_delete",
        "read_data",
        "import",
    ];
    let objects = world.objects()?;
    let mut faults = Vec::new();
    for number in 0..1 + rng.below(2) {
        let operation = rng.pick(&operations).unwrap_or("create");
        let kinds = ["kiln_pot", "kiln_pot", "kiln_rack", "kilnv5_pot", "kiln_shelf"];
        let mut type_name = rng.pick(&kinds).unwrap_or("").to_owned();
        let mut key = String::new();
        // An object's ID has the form `<type>-<name>-<number>`.
        if rng.percent(70)
            && let Some(object) = objects.get(rng.below(objects.len()))
            && let Some((stored_type, id)) = object.split_once('/')
        {
            let name = id.split_once('-').and_then(|(_, rest)| rest.rsplit_once('-'));
            key = name.map_or("", |(name, _)| name).to_owned();
            type_name = stored_type.to_owned();
        }
        faults.push(json!({
            "op": operation, "type": type_name, "key": key, "warning": rng.percent(25),
            "summary": "Injected", "detail": format!("Because of fault {number}."),
        }));
    }
    Ok(json!({ "faults": faults }))
}

/// The addresses of all managed instances in a recorded state.
pub(super) fn addresses(state: &Json) -> Vec<String> {
    let resources = state["resources"].as_array().into_iter().flatten();
    resources
        .filter(|resource| resource["mode"] == "managed")
        .flat_map(instance_addresses)
        .collect()
}
