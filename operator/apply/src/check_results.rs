//! Encodes the results of conditions and `check` blocks for the state file.

use std::collections::BTreeMap;

use ashlar_addr::ResourceInstance;
use ashlar_plan::{Check, CheckStatus, check_address, parse_check_address};
use serde_json::{Value as Json, json};

/// Builds the `check_results` field of the state file from results keyed by address. Returns `None` if there are none.
/// Behavior reference: Terraform `internal/states/statefile/version4.go`.
pub fn check_results(checks: &BTreeMap<String, Check>) -> Option<Json> {
    // The results, grouped by the kind and the address of their declaration.
    let mut groups: BTreeMap<(&str, String), Vec<(&String, &Check)>> = BTreeMap::new();
    for (address, check) in checks {
        let key = match (parse_check_address(address), address.parse::<ResourceInstance>()) {
            (Some((module, keyword, name)), _) => (keyword, check_address(&module.config(), keyword, name)),
            (None, Ok(instance)) => ("resource", instance.resource.config().to_string()),
            // A resource without instances is keyed by its configuration address.
            (None, Err(_)) => ("resource", address.clone()),
        };
        groups.entry(key).or_default().push((address, check));
    }
    if groups.is_empty() {
        return None;
    }

    let results = groups.into_iter().map(|((kind, config), objects)| {
        let worst = objects
            .iter()
            .map(|(_, check)| check.status)
            .reduce(CheckStatus::worse);
        let list: Vec<Json> = objects
            .iter()
            // A vacant entry stands for a declaration without checked instances, such as a resource with `count = 0`.
            .filter(|(_, check)| !check.vacant)
            .map(|(address, check)| object_result(address, check))
            .collect();
        json!({
            "object_kind": kind,
            "config_addr": config,
            "status": worst.unwrap_or(CheckStatus::Unknown).as_str(),
            "objects": list,
        })
    });
    Some(Json::Array(results.collect()))
}

fn object_result(address: &str, check: &Check) -> Json {
    let mut out = json!({ "object_addr": address, "status": check.status.as_str() });
    if !check.problems.is_empty() {
        out["failure_messages"] = check.problems.clone().into();
    }
    out
}
