//! Normalises the parts of `show -json` documents that differ between two runs of the same program.

use std::collections::BTreeMap;

use serde_json::Value as Json;

use crate::scenarios::sensitivity::covers;

/// Masks the plan's timestamp and sorts the lists whose order is not significant.
pub(super) fn comparable(mut documents: Vec<Json>) -> Json {
    for document in &mut documents {
        if let Some(state) = document.get_mut("state") {
            sort_state_objects(state);
        }
        let Some(plan) = document.get_mut("plan").and_then(Json::as_object_mut) else {
            continue;
        };
        if let Some(time) = plan.get_mut("timestamp")
            && time
                .as_str()
                .is_some_and(|time| time.len() == 20 && time.ends_with('Z'))
        {
            *time = "<time>".into();
        }
        // Terraform's order is unstable: it sorts `relevant_attributes` with a comparison that loses track of moved
        // elements, and does not sort `action_invocations`.
        for name in ["relevant_attributes", "action_invocations"] {
            if let Some(list) = plan.get_mut(name).and_then(Json::as_array_mut) {
                list.sort_by_cached_key(Json::to_string);
            }
        }
        if let Some(state) = plan.get_mut("prior_state") {
            sort_state_objects(state);
        }
        if let Some(list) = plan.get_mut("resource_changes") {
            sort_deposed(list, "deposed");
        }
        if let Some(module) = plan
            .get_mut("planned_values")
            .and_then(|values| values.get_mut("root_module"))
        {
            sort_modules(module);
        }
    }
    documents.into()
}

fn sort_state_objects(state: &mut Json) {
    if let Some(module) = state
        .get_mut("values")
        .and_then(|values| values.get_mut("root_module"))
    {
        sort_objects(module);
    }
}

fn sort_objects(module: &mut Json) {
    if let Some(list) = module.get_mut("resources") {
        sort_deposed(list, "deposed_key");
    }
    array(module, "child_modules").for_each(sort_objects);
}

/// Sorts the deposed objects of each instance by content, because their original order depends on random keys.
fn sort_deposed(list: &mut Json, key: &str) {
    let Some(list) = list.as_array_mut() else {
        return;
    };
    for objects in list.chunk_by_mut(|one, next| one["address"] == next["address"]) {
        objects.sort_by_cached_key(|object| {
            let mut content = object.clone();
            let key = content.as_object_mut().and_then(|members| members.remove(key));
            (key.is_some(), content.to_string())
        });
    }
}

/// Sorts child modules recursively. Below the root module, Terraform lists them in planning order.
fn sort_modules(module: &mut Json) {
    if let Some(list) = module.get_mut("child_modules").and_then(Json::as_array_mut) {
        list.sort_by_cached_key(|child| child["address"].to_string());
        list.iter_mut().for_each(sort_modules);
    }
}

/// Terraform omits the schema's sensitive marks from the `planned_values` of a replaced resource, but reports them in
/// `resource_changes`. Copies them over. Apply this only to Terraform's plan, so that Ashlar's marks are checked.
pub(super) fn restore_sensitivity(plan: &mut Json) {
    let changes = plan.get("resource_changes").and_then(Json::as_array);
    let replaced = changes.into_iter().flatten().filter(|change| {
        let actions = change["change"]["actions"].as_array();
        actions.is_some_and(|actions| actions.len() == 2) && change["deposed"].is_null()
    });
    let sensitive: BTreeMap<String, Json> = replaced
        .map(|change| {
            let address = change["address"].as_str().unwrap_or_default().to_owned();
            (address, change["change"]["after_sensitive"].clone())
        })
        .collect();
    if let Some(module) = plan
        .get_mut("planned_values")
        .and_then(|values| values.get_mut("root_module"))
    {
        set_sensitive(module, &sensitive);
    }
}

fn set_sensitive(module: &mut Json, sensitive: &BTreeMap<String, Json>) {
    for resource in array(module, "resources") {
        if let Some(tree) = resource["address"]
            .as_str()
            .and_then(|address| sensitive.get(address))
            && covers(tree, &resource["sensitive_values"])
        {
            resource["sensitive_values"] = tree.clone();
        }
    }
    for child in array(module, "child_modules") {
        set_sensitive(child, sensitive);
    }
}

fn array<'a>(parent: &'a mut Json, name: &str) -> impl Iterator<Item = &'a mut Json> {
    parent
        .get_mut(name)
        .and_then(Json::as_array_mut)
        .into_iter()
        .flatten()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn deposed_keys_do_not_affect_order() {
        let document = |first: &str, second: &str| {
            let object = |key: &str, id: u8| json!({ "address": "a.b", "deposed_key": key, "id": id });
            let current = json!({ "address": "a.b", "id": 9 });
            let (one, other) = (object(first, 1), object(second, 2));
            let mut list = [current, one, other];
            if first > second {
                list.swap(1, 2);
            }
            let inner = json!({ "resources": list });
            json!({ "state": { "values": { "root_module": { "child_modules": [inner] } } } })
        };
        let without_keys = |document: Json| {
            comparable(vec![document])
                .to_string()
                .replace("k1", "k")
                .replace("k2", "k")
        };
        let (one, other) = (document("k1", "k2"), document("k2", "k1"));
        assert_ne!(one, other);
        let pointer = "/state/values/root_module/child_modules/0/resources/1/id";
        assert_ne!(
            without_keys(one.clone()),
            without_keys(crate::exception::edited(&other, pointer, 1))
        );
        assert_eq!(without_keys(one), without_keys(other));
    }

    #[test]
    fn normalisation_preserves_content() {
        let plan = |time: &str, list: [&str; 2]| {
            let modules = list.map(|address| json!({"address": address}));
            comparable(vec![json!({"plan": {
                "timestamp": time, "relevant_attributes": list, "action_invocations": list,
                "planned_values": {"root_module": {"child_modules": modules}},
            }})])[0]["plan"]
                .take()
        };
        let wanted = plan("2026-01-01T00:00:00Z", ["a", "b"]);
        assert_eq!(wanted, plan("2027-01-01T00:00:00Z", ["b", "a"]));
        for (name, wrong) in plan("2026-01-01", ["a", "c"]).as_object().unwrap() {
            assert_ne!(&wanted[name], wrong);
        }
    }
}
