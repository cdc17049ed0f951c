//! Compares objects that a provider may have normalized.
//!
//! After a create or update, a provider built with Terraform's legacy plugin SDK returns null for unset attributes. The
//! next read turns those nulls into empty or zero values, although the remote object has not changed.

use std::collections::HashSet;

use ashlar_addr::{Mode as ResourceMode, ResourceInstance};
use ashlar_state::{Object, State};
use serde_json::Value as Json;

use crate::{
    format::digest::used_resources,
    model::{Mode, Plan},
};

impl Plan {
    /// Whether the refreshed states of both plans have the same managed resources, or the same data sources, as `mode`
    /// selects.
    ///
    /// A *minimal refresh* does not read a managed object that the plan neither changes nor uses. One plan may then
    /// have the stored nulls of that object, and the other the empty values from a read. If neither plan changes or
    /// uses an object, null therefore equals an empty or zero value in that object.
    pub fn found_same_objects(&self, other: &Self, mode: ResourceMode) -> bool {
        let has_mode = |address: &ResourceInstance| address.resource.resource.mode == mode;
        let count = |state: &State| state.objects().filter(|(address, ..)| has_mode(address)).count();
        if count(&self.prior_state) != count(&other.prior_state) {
            return false;
        }

        let changes = self.changes.iter().chain(&other.changes);
        let changed: HashSet<&ResourceInstance> = changes
            .filter(|change| change.is_effective())
            .map(|change| &change.address)
            .collect();
        let used: HashSet<_> = [self, other]
            .into_iter()
            .flat_map(|plan| used_resources(&plan.steps, &plan.changes, &plan.outputs))
            .collect();
        let is_unused = |address: &ResourceInstance| {
            !changed.contains(address) && !used.contains(&address.resource.config())
        };
        let may_be_unread = mode == ResourceMode::Managed && self.options.mode == Mode::Normal;

        let mut objects = self
            .prior_state
            .objects()
            .filter(|(address, ..)| has_mode(address));
        objects.all(
            |(address, deposed, object)| match other.prior_state.object(&address, deposed) {
                Some(found) if may_be_unread && is_unused(&address) => is_equivalent(object, found),
                Some(found) => attributes(object) == attributes(found),
                None => false,
            },
        )
    }
}

/// Whether the attributes differ only in that some are null in one object, and empty or zero in the other.
pub(crate) fn is_equivalent(one: &Object, other: &Object) -> bool {
    if one.attributes == other.attributes {
        return true;
    }
    match (attributes(one), attributes(other)) {
        (Some(one), Some(other)) => is_equivalent_json(&one, &other),
        _ => false,
    }
}

fn attributes(object: &Object) -> Option<Json> {
    serde_json::from_slice(&object.attributes).ok()
}

fn is_equivalent_json(one: &Json, other: &Json) -> bool {
    match (one, other) {
        (Json::Null, value) | (value, Json::Null) => match value {
            Json::Null => true,
            Json::Bool(value) => !value,
            Json::Number(number) => number.as_i64() == Some(0),
            Json::String(text) => text.is_empty(),
            Json::Array(items) => items.is_empty(),
            Json::Object(members) => members.is_empty(),
        },
        (Json::Array(one), Json::Array(other)) => {
            one.len() == other.len() && one.iter().zip(other).all(|(a, b)| is_equivalent_json(a, b))
        }
        (Json::Object(one), Json::Object(other)) => {
            one.keys().eq(other.keys())
                && one
                    .values()
                    .zip(other.values())
                    .all(|(a, b)| is_equivalent_json(a, b))
        }
        _ => one == other,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_null_equals_an_empty_or_zero_value() {
        for (one, other, expected) in [
            (json!([null, null, null, null]), json!([0, "", false, []]), true),
            (json!({"a": [{"b": null}]}), json!({"a": [{"b": {}}]}), true),
            (json!(null), json!(true), false),
            (json!(null), json!({"tag": ""}), false),
            (json!({}), json!({"tag": ""}), false),
            (json!([]), json!([{}]), false),
            (json!(0), json!(1), false),
        ] {
            assert_eq!(is_equivalent_json(&one, &other), expected, "{one} {other}");
            assert_eq!(is_equivalent_json(&other, &one), expected, "{other} {one}");
        }
    }
}
