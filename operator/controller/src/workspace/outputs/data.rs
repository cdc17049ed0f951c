//! The content of the outputs Secret and ConfigMap. Pure.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_api::Outputs;
use ashlar_state::OutputState;
use ashlar_value::{Data, Value, json};

/// Finds a selection that would silently lose an output.
pub(super) fn check(spec: &Outputs, outputs: &BTreeMap<Arc<str>, OutputState>) -> Result<(), String> {
    let mut names = BTreeMap::new();
    for entry in &spec.include {
        let (name, key) = (&entry.name, entry.key.as_ref().unwrap_or(&entry.name));
        if let Some(other) = names.insert(key, name).filter(|other| *other != name) {
            return Err(format!(
                "spec.outputs.include gives the key {key} to both {other} and {name}. Choose another key."
            ));
        }
        if spec.secret_ref.is_none() && outputs.get(&**name).is_some_and(|output| output.sensitive) {
            return Err(format!(
                "spec.outputs.include selects the sensitive output {name}, which needs spec.outputs.secretRef."
            ));
        }
    }
    Ok(())
}

/// An output that is missing or null has no entry.
pub(super) fn entries(
    spec: &Outputs,
    outputs: &BTreeMap<Arc<str>, OutputState>,
    with_sensitive: bool,
) -> BTreeMap<String, String> {
    let selected: Vec<(&str, &str)> = match &*spec.include {
        [] => outputs.keys().map(|name| (&**name, &**name)).collect(),
        entries => entries
            .iter()
            .map(|entry| (&*entry.name, entry.key.as_deref().unwrap_or(&entry.name)))
            .collect(),
    };
    let entries = selected.into_iter().filter_map(|(name, key)| {
        let output = outputs
            .get(name)
            .filter(|output| with_sensitive || !output.sensitive)?;
        Some((key.to_owned(), text(&output.value)?))
    });
    entries.collect()
}

/// Strings are stored unquoted, and all other values as JSON.
fn text(value: &Value) -> Option<String> {
    match value.data() {
        Data::String(text) => Some(text.to_string()),
        _ => Some(escape_for_hcl(
            &String::from_utf8(json::encode(value, &value.ty()).ok()?).ok()?,
        )),
    }
}

/// Escapes JSON so that a variable can also read it as HCL, in which `${` and `%{` start a template, and `\b` and `\f`
/// are invalid. Unicode escapes mean the same in both languages.
fn escape_for_hcl(json: &str) -> String {
    let parts = json
        .split(r"\\")
        .map(|part| part.replace(r"\b", r"\u0008").replace(r"\f", r"\u000c"));
    Vec::from_iter(parts)
        .join(r"\\")
        .replace("${", r"$\u007b")
        .replace("%{", r"%\u007b")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_selection_that_loses_an_output_is_an_error() {
        let password = OutputState {
            value: Value::string("p"),
            sensitive: true,
        };
        let outputs = BTreeMap::from([("password".into(), password)]);
        let error = |spec| {
            check(&serde_json::from_value(spec).unwrap(), &outputs)
                .err()
                .unwrap_or_default()
        };
        let twice = serde_json::json!({"include": [{"name": "a", "key": "b"}, {"name": "b"}]});
        assert!(error(twice).contains("the key b to both a and b"));
        let mut spec = serde_json::json!({"include": [{"name": "password"}]});
        assert!(error(spec.clone()).contains("needs spec.outputs.secretRef"));
        spec["secretRef"] = serde_json::json!({"name": "s"});
        assert_eq!(error(spec), "");
    }

    #[test]
    fn escaping_preserves_the_json_value() {
        let original = serde_json::json!({"${a}": ["$${b} %{ c }", "\u{8}\u{c}", r"\b\\f"]});
        let escaped = escape_for_hcl(&original.to_string());
        assert!(!escaped.contains("${") && !escaped.contains("%{") && escaped.contains(r"\u0008\u000c"));
        assert_eq!(
            serde_json::from_str::<serde_json::Value>(&escaped).unwrap(),
            original
        );
    }
}
