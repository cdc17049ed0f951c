//! Masks the sensitive values in a JSON plan, and has the helpers that edit such a document. Pure.
//!
//! Terraform's JSON format describes a value with parallel *trees of flags*, such as `after_sensitive` and
//! `after_unknown`. In such a tree, `true` selects the part of the value at the same position.

use ashlar_controller_model::reporting::message::REDACTED;
use serde_json::{Value as Json, json};

/// The members of a plan that are published.
const PLAN_MEMBERS: [&str; 7] = [
    "format_version",
    "complete",
    "resource_changes",
    "resource_drift",
    "deferred_changes",
    "output_changes",
    "action_invocations",
];

/// The members of a change that are published.
const CHANGE_MEMBERS: [&str; 7] = [
    "actions",
    "before",
    "after",
    "after_unknown",
    "before_sensitive",
    "after_sensitive",
    "importing",
];

/// Reduces the output of `terraform show -json`, which contains every secret, to an allow-list of masked members.
pub(crate) fn masked_json(mut plan: Json) -> Json {
    retain(&mut plan, &PLAN_MEMBERS);

    for list in ["resource_changes", "resource_drift"] {
        for resource in elements(&mut plan, list) {
            mask_change(&mut resource["change"]);
        }
    }
    for deferred in elements(&mut plan, "deferred_changes") {
        mask_change(&mut deferred["resource_change"]["change"]);
    }
    if let Some(Json::Object(outputs)) = plan.get_mut("output_changes") {
        outputs.values_mut().for_each(mask_change);
    }
    for action in elements(&mut plan, "action_invocations") {
        let sensitive = action["config_sensitive"].clone();
        mask(action.get_mut("config_values"), &sensitive, hide);
        mask(action.get_mut("config_unknown"), &sensitive, collapse);
    }
    plan
}

fn mask_change(change: &mut Json) {
    retain(change, &CHANGE_MEMBERS);
    if let Some(importing) = change.get_mut("importing") {
        *importing = json!({});
    }

    // If a value is sensitive on one side of the change, mask it on both sides, because the other side often has the
    // same value.
    for sensitive in [
        change["before_sensitive"].clone(),
        change["after_sensitive"].clone(),
    ] {
        for values in ["before", "after"] {
            mask(change.get_mut(values), &sensitive, hide);
        }
        for flags in ["after_unknown", "before_sensitive", "after_sensitive"] {
            mask(change.get_mut(flags), &sensitive, collapse);
        }
    }
}

/// Calls `replace` on each part of `value` for which the parallel tree `sensitive` has `true`.
fn mask(value: Option<&mut Json>, sensitive: &Json, replace: fn(&mut Json)) {
    let Some(value) = value else { return };
    match sensitive {
        Json::Bool(true) => replace(value),
        Json::Array(items) => {
            for (index, item) in items.iter().enumerate() {
                mask(value.get_mut(index), item, replace);
            }
        }
        Json::Object(members) => {
            for (name, member) in members {
                mask(value.get_mut(name), member, replace);
            }
        }
        _ => {}
    }
}

/// Replaces a value with a placeholder, unless it is null.
pub(crate) fn hide(value: &mut Json) {
    if !value.is_null() {
        *value = REDACTED.into();
    }
}

/// Reduces a tree of flags to one flag, so that it does not reveal the keys of a sensitive map.
pub(crate) fn collapse(flags: &mut Json) {
    *flags = any_set(flags).into();
}

fn any_set(flags: &Json) -> bool {
    match flags {
        Json::Array(items) => items.iter().any(any_set),
        Json::Object(members) => members.values().any(any_set),
        flag => flag == true,
    }
}

/// Removes all members of an object except those in `members`.
pub(crate) fn retain(object: &mut Json, members: &[&str]) {
    if let Json::Object(object) = object {
        object.retain(|name, _| members.contains(&name.as_str()));
    }
}

/// The elements of the array `object[member]`. Yields nothing if there is no such array.
pub(crate) fn elements<'a>(
    object: &'a mut Json,
    member: &str,
) -> impl Iterator<Item = &'a mut Json> + use<'a> {
    object
        .get_mut(member)
        .and_then(Json::as_array_mut)
        .into_iter()
        .flatten()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_sensitive_value_or_key_remains_in_the_json() {
        let change = json!({
            "before": {"map": {"CANARY": []}, "list": ["open", "CANARY"], "port": 80},
            "after": {"map": {"CANARY": []}, "list": ["open", "CANARY"], "port": 22},
            "before_sensitive": {"map": {"CANARY": []}, "list": [false, true]},
            "after_sensitive": {"map": true},
            "after_unknown": {"map": {"CANARY": []}, "id": true},
            "after_identity": {"id": "CANARY"},
            "replace_paths": [["map", "CANARY"]],
            "importing": {"id": "CANARY"},
        });
        let masked = masked_json(json!({
            "variables": {"v": {"value": "CANARY"}},
            "resource_changes": [{"change": change}],
            "resource_drift": [{"change": change}],
            "deferred_changes": [{"resource_change": {"change": change}}],
            "output_changes": {"o": {"after": "CANARY", "after_sensitive": true}},
            "action_invocations": [{"config_values": {"a": "CANARY"}, "config_sensitive": {"a": true}}],
        }));
        assert!(!masked.to_string().contains("CANARY"), "{masked:#}");
        let change = &masked["resource_changes"][0]["change"];
        assert_eq!(
            change["after"],
            json!({"map": REDACTED, "list": ["open", REDACTED], "port": 22})
        );
        assert_eq!(change["after_unknown"], json!({"map": false, "id": true}));
    }
}
