//! Finds the variables that an Argo CD action would corrupt. An *action* is a Lua script that edits the Workspace.
//! Pure.
//!
//! Argo CD converts the object to Lua and back, which drops every `null` and turns `{}` in a list into `[]`. The
//! action's script cannot detect that loss, so the operator reports it in the condition `ActionsUnsafe`. Only variables
//! can have such values.

use std::collections::BTreeSet;

use ashlar_api::WorkspaceSpec;
use ashlar_controller_model::reporting::message::join_truncated;
use serde_json::{Map, Value};

/// Returns a message that names the variables that an action would corrupt, or `None` if there are none.
pub(crate) fn describe(spec: &WorkspaceSpec) -> Option<String> {
    let of_previews = spec.pull_requests.iter().flat_map(|previews| &previews.variables);
    let variables = spec.variables.iter().chain(of_previews);
    let lossy = variables.filter(|variable| variable.value.as_ref().is_some_and(is_lossy));
    let names: BTreeSet<_> = lossy.map(|variable| format!("{:?}", variable.name)).collect();
    if names.is_empty() {
        return None;
    }

    let names: Vec<_> = names.into_iter().collect();
    Some(format!(
        "An Argo CD action would change the variables that contain null, or {{}} in a list: {}. Use kubectl \
         ashlar instead, or write those values as hcl.",
        join_truncated(&names, ", ", 200)
    ))
}

fn is_lossy(value: &Value) -> bool {
    let is_empty_object = |element: &Value| element.as_object().is_some_and(Map::is_empty);
    match value {
        Value::Null => true,
        Value::Array(elements) => elements
            .iter()
            .any(|element| is_empty_object(element) || is_lossy(element)),
        Value::Object(members) => members.values().any(is_lossy),
        Value::Bool(_) | Value::Number(_) | Value::String(_) => false,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_null_and_an_empty_object_in_a_list_are_lossy() {
        for (value, expected) in [
            (json!([{}, {"a": 1}]), true),
            (json!({"a": [[{}]]}), true),
            (json!([null]), true),
            (json!([{"a": {"b": null}}]), true),
            (json!({}), false),
            (json!([{"a": {}}, [], [[]]]), false),
            (json!([9_007_199_254_740_993_u64, 1.5, "", false]), false),
        ] {
            let variables = json!([{"name": "plain", "value": 1}, {"name": "tags", "value": value}]);
            let previews = json!({"repositoryRef": {"name": "infra"}, "variables": variables});
            for spec in [
                json!({"source": {}, "variables": variables}),
                json!({"source": {}, "pullRequests": previews}),
            ] {
                let message = describe(&serde_json::from_value(spec.clone()).unwrap());
                let names = message.map(|message| message.contains(": \"tags\". "));
                assert_eq!(names, expected.then_some(true), "{spec}");
            }
        }
    }
}
