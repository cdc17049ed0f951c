//! Matches namespace selectors.

use std::collections::BTreeMap;

use ashlar_api::PlanPolicySpec;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;

/// Whether the policy covers a namespace with these labels. Fails if its selector is invalid.
pub fn covers(policy: &PlanPolicySpec, labels: &BTreeMap<String, String>) -> Result<bool, String> {
    policy
        .namespace_selector
        .as_ref()
        .map_or(Ok(true), |selector| selects(selector, labels))
}

/// Whether a namespace selector matches these labels. Fails if it is invalid.
pub fn selects(selector: &LabelSelector, labels: &BTreeMap<String, String>) -> Result<bool, String> {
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

/// Returns the probable mistakes in a selector, given the labels of all namespaces.
///
/// `DoesNotExist` is not checked, because it usually names a label that exempts namespaces later.
pub fn selector_warnings(selector: &LabelSelector, namespaces: &[BTreeMap<String, String>]) -> Vec<String> {
    let mut warnings = Vec::new();
    for (key, value) in named_labels(selector) {
        let mut found = namespaces.iter().filter_map(|labels| labels.get(key));
        if !found.any(|found| value.is_none_or(|value| value == found)) {
            let value = value.map(|value| format!("={value}")).unwrap_or_default();
            warnings.push(format!(
                "namespaceSelector: no namespace has the label {key}{value}"
            ));
        }
    }

    let selects_nothing = namespaces
        .iter()
        .all(|labels| selects(selector, labels) == Ok(false));
    if warnings.is_empty() && selects_nothing {
        warnings.push("namespaceSelector: no namespace satisfies all of its terms".to_owned());
    }
    warnings
}

/// The key and value of each label that the selector names. `Exists` names only a key.
fn named_labels(selector: &LabelSelector) -> Vec<(&String, Option<&String>)> {
    let mut labels = Vec::new();
    for (key, value) in selector.match_labels.iter().flatten() {
        labels.push((key, Some(value)));
    }
    for requirement in selector.match_expressions.iter().flatten() {
        for value in requirement.values.iter().flatten() {
            labels.push((&requirement.key, Some(value)));
        }
        if requirement.operator == "Exists" {
            labels.push((&requirement.key, None));
        }
    }
    labels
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
    fn a_label_that_no_namespace_has_is_reported() {
        let namespaces = [("tier", "prod"), ("team", "a")]
            .map(|(key, value)| BTreeMap::from([(key.to_owned(), value.to_owned())]));
        let warnings = |selector: Value| {
            selector_warnings(&serde_json::from_value(selector).unwrap(), &namespaces).join("\n")
        };
        let expression = |key: &str, operator: &str, values: &[&str]| {
            warnings(json!({"matchExpressions": [{"key": key, "operator": operator, "values": values}]}))
        };
        assert_eq!(warnings(json!({})), "");
        assert_eq!(warnings(json!({"matchLabels": {"tier": "prod"}})), "");
        assert_eq!(expression("exempt", "DoesNotExist", &[]), "");
        assert!(warnings(json!({"matchLabels": {"tier": "prdo"}})).ends_with("label tier=prdo"));
        assert!(expression("tier", "In", &["prod", "dve"]).ends_with("label tier=dve"));
        assert!(expression("teir", "Exists", &[]).ends_with("label teir"));
        assert!(warnings(json!({"matchLabels": {"tier": "prod", "team": "a"}})).ends_with("its terms"));
    }

    #[test]
    fn selectors_follow_kubernetes() {
        let expression = |key, operator, values: &[&str]| {
            check(json!({"matchExpressions": [{"key": key, "operator": operator, "values": values}]}))
        };
        assert_eq!(check(json!({})), Ok(true));
        assert_eq!(check(json!({"matchLabels": {"tier": "prod"}})), Ok(true));
        assert_eq!(
            check(json!({"matchLabels": {"tier": "prod", "team": "a"}})),
            Ok(false)
        );
        assert_eq!(expression("tier", "In", &["dev", "prod"]), Ok(true));
        assert_eq!(expression("tier", "NotIn", &["prod"]), Ok(false));
        assert_eq!(expression("team", "NotIn", &["a"]), Ok(true));
        assert_eq!(expression("team", "Exists", &[]), Ok(false));
        assert_eq!(expression("team", "DoesNotExist", &[]), Ok(true));
        assert!(expression("tier", "in", &["prod"]).is_err());
        assert!(expression("tier", "In", &[]).is_err());
    }
}
