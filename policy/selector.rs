//! Matches a PlanPolicy's namespace selector.

use std::collections::BTreeMap;

use ashlar_api::PlanPolicySpec;

/// Whether the policy covers a namespace with these labels. Fails if its selector is invalid.
pub fn covers(policy: &PlanPolicySpec, labels: &BTreeMap<String, String>) -> Result<bool, String> {
    let Some(selector) = &policy.namespace_selector else {
        return Ok(true);
    };
    let mut expected = selector.match_labels.iter().flatten();
    let mut matches = expected.all(|(key, value)| labels.get(key) == Some(value));
    for requirement in selector.match_expressions.iter().flatten() {
        let value = labels.get(&requirement.key);
        let values = requirement.values.as_deref().unwrap_or_default();
        matches &= match (&*requirement.operator, values.is_empty()) {
            ("In", false) => value.is_some_and(|value| values.contains(value)),
            ("NotIn", false) => value.is_none_or(|value| !values.contains(value)),
            ("Exists", true) => value.is_some(),
            ("DoesNotExist", true) => value.is_none(),
            _ => {
                return Err(format!(
                    "namespaceSelector: the expression for {:?} needs In or NotIn with values, or Exists or DoesNotExist without",
                    requirement.key
                ));
            }
        };
    }
    Ok(matches)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn check(selector: Value) -> Result<bool, String> {
        let policy = serde_json::from_value(json!({"namespaceSelector": selector})).unwrap();
        covers(&policy, &[("tier".to_owned(), "prod".to_owned())].into())
    }

    #[test]
    fn selectors_follow_kubernetes() {
        let expression = |key, operator, values: &[&str]| {
            check(json!({"matchExpressions": [{"key": key, "operator": operator, "values": values}]}))
        };
        assert_eq!(check(json!({})), Ok(true));
        assert_eq!(check(json!({"matchLabels": {"tier": "prod"}})), Ok(true));
        assert_eq!(check(json!({"matchLabels": {"tier": "prod", "team": "a"}})), Ok(false));
        assert_eq!(expression("tier", "In", &["dev", "prod"]), Ok(true));
        assert_eq!(expression("tier", "NotIn", &["prod"]), Ok(false));
        assert_eq!(expression("team", "NotIn", &["a"]), Ok(true));
        assert_eq!(expression("team", "Exists", &[]), Ok(false));
        assert_eq!(expression("team", "DoesNotExist", &[]), Ok(true));
        assert!(expression("tier", "in", &["prod"]).is_err());
        assert!(expression("tier", "In", &[]).is_err());
    }
}
