//! The JSON form of check results, grouped by the block that declares them.

use std::collections::BTreeMap;

use ashlar_addr::{ModuleInstance, ResourceInstance};
use serde_json::{Value as Json, json};

use super::change::index;
use crate::{
    Check, CheckStatus,
    model::{check_address, parse_check_address},
};

/// The JSON addresses of a checked object and of its declaration.
struct CheckAddresses {
    declared: Json,
    object: Json,
}

/// The results of one declaration.
struct Declaration {
    address: Json,
    worst_status: CheckStatus,
    instances: Vec<Json>,
}

/// The `checks` of a plan.
pub(super) fn of_plan(checks: &BTreeMap<String, Check>) -> Json {
    let mut by_declaration: BTreeMap<String, Declaration> = BTreeMap::new();
    for (address, check) in checks {
        let CheckAddresses { declared, object } = addresses(address);
        let display = declared["to_display"].as_str().unwrap_or_default().to_owned();
        let declaration = by_declaration.entry(display).or_insert_with(|| Declaration {
            address: declared,
            worst_status: check.status,
            instances: Vec::new(),
        });
        declaration.worst_status = declaration.worst_status.worse(check.status);
        // A vacant entry stands for a declaration without checked instances, such as a resource with `count = 0`.
        if !check.vacant {
            declaration.instances.push(instance(object, check));
        }
    }

    let results = by_declaration.into_values().map(|declaration| {
        let mut result =
            json!({ "address": declaration.address, "status": declaration.worst_status.as_str() });
        if !declaration.instances.is_empty() {
            result["instances"] = declaration.instances.into();
        }
        result
    });
    results.collect()
}

/// The result of one object.
fn instance(address: Json, check: &Check) -> Json {
    let mut instance = json!({ "address": address, "status": check.status.as_str() });
    if !check.problems.is_empty() {
        let mut problems: Vec<&String> = check.problems.iter().collect();
        problems.sort_unstable();
        instance["problems"] = problems
            .into_iter()
            .map(|message| json!({ "message": message }))
            .collect();
    }
    instance
}

/// The `checks` of a state, from the `check_results` of its file.
pub(super) fn of_state(results: &Json) -> Json {
    let status = |text: &Json| match text.as_str() {
        Some("pass") => CheckStatus::Pass,
        Some("fail") => CheckStatus::Fail,
        Some("error") => CheckStatus::Error,
        _ => CheckStatus::Unknown,
    };
    let text = |text: &Json| text.as_str().unwrap_or_default().to_owned();

    let mut checks = BTreeMap::new();
    for result in results.as_array().into_iter().flatten() {
        let objects = result["objects"].as_array().map_or(&[][..], Vec::as_slice);
        if objects.is_empty() {
            let check = Check {
                vacant: true,
                ..Check::of(status(&result["status"]))
            };
            checks.insert(text(&result["config_addr"]), check);
        }
        for object in objects {
            let problems = object["failure_messages"].as_array().into_iter().flatten();
            let check = Check {
                problems: problems.map(text).collect(),
                ..Check::of(status(&object["status"]))
            };
            checks.insert(text(&object["object_addr"]), check);
        }
    }
    of_plan(&checks)
}

/// Converts the printed address of a checked object to JSON.
fn addresses(text: &str) -> CheckAddresses {
    let mut object = json!({ "to_display": text });
    let (module, mut declared) = if let Some((module, keyword, name)) = parse_check_address(text) {
        let declared = json!({
            "kind": if keyword == "output" { "output_value" } else { keyword },
            "name": name,
            "to_display": check_address(&module.config(), keyword, name),
        });
        (module, declared)
    } else if let Ok(ResourceInstance { resource, key }) = text.parse::<ResourceInstance>() {
        if let Some(key) = index(&key) {
            object["instance_key"] = key;
        }
        let declared = json!({
            "kind": "resource",
            "mode": resource.resource.mode.as_str(),
            "name": &*resource.resource.name,
            "to_display": resource.config().to_string(),
            "type": &*resource.resource.kind,
        });
        (resource.module, declared)
    } else {
        (ModuleInstance::root(), object.clone())
    };

    if !module.is_root() {
        declared["module"] = module.config().to_string().into();
        object["module"] = module.to_string().into();
    }
    CheckAddresses { declared, object }
}
