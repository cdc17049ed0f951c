//! The content of the outputs Secret and ConfigMap. Pure.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_api::Outputs;
use ashlar_state::OutputState;
use ashlar_value::{Data, Value, json};

/// Fails if the spec's selection would silently lose an output.
pub(super) fn check(spec: &Outputs, outputs: &BTreeMap<Arc<str>, OutputState>) -> Result<(), String> {
    let mut names = BTreeMap::new();
    for entry in &spec.include {
        let name = &entry.name;
        let key = entry.key.as_ref().unwrap_or(name);
        if let Some(other) = names.insert(key, name)
            && other != name
        {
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

    for (key, _) in type_entries(spec, outputs) {
        if selected(spec, outputs).iter().any(|(other, _)| *other == key) {
            return Err(format!(
                "spec.outputs.typeKeys needs the key {key}, which an output uses. Choose another key in spec.outputs.include."
            ));
        }
    }
    Ok(())
}

/// The entries for the outputs that are not sensitive.
pub(super) fn config_map_entries(
    spec: &Outputs,
    outputs: &BTreeMap<Arc<str>, OutputState>,
) -> BTreeMap<String, String> {
    let selected = selected(spec, outputs).into_iter();
    let public = selected.filter(|(_, output)| !output.sensitive);
    public.filter_map(entry).collect()
}

pub(super) fn secret_entries(
    spec: &Outputs,
    outputs: &BTreeMap<Arc<str>, OutputState>,
) -> BTreeMap<String, String> {
    let values = selected(spec, outputs).into_iter().filter_map(entry);
    type_entries(spec, outputs).into_iter().chain(values).collect()
}

fn entry((key, output): (&str, &OutputState)) -> Option<(String, String)> {
    Some((key.to_owned(), text(&output.value)?))
}

/// The entries `KEY__type` that `spec.outputs.typeKeys` requests, with the type of each output that is not a string.
/// tofu-controller reads a value as a string unless it has such an entry.
fn type_entries(spec: &Outputs, outputs: &BTreeMap<Arc<str>, OutputState>) -> Vec<(String, String)> {
    let typed = selected(spec, outputs)
        .into_iter()
        .filter(|(_, output)| spec.type_keys && output.value.as_str().is_none());
    typed
        .map(|(key, output)| (format!("{key}__type"), json::type_to_text(&output.value.ty())))
        .collect()
}

/// The selected outputs that exist, with their keys.
fn selected<'a>(
    spec: &'a Outputs,
    outputs: &'a BTreeMap<Arc<str>, OutputState>,
) -> Vec<(&'a str, &'a OutputState)> {
    match &*spec.include {
        [] => outputs.iter().map(|(name, output)| (&**name, output)).collect(),
        entries => entries
            .iter()
            .filter_map(|entry| {
                Some((
                    entry.key.as_deref().unwrap_or(&entry.name),
                    outputs.get(&*entry.name)?,
                ))
            })
            .collect(),
    }
}

/// Strings are stored unquoted, and all other values as JSON.
fn text(value: &Value) -> Option<String> {
    if let Data::String(text) = value.data() {
        return Some(text.to_string());
    }

    let encoded = json::encode(value, &value.ty()).ok()?;
    Some(escape_for_hcl(&String::from_utf8(encoded).ok()?))
}

/// Escapes JSON so that it is also valid HCL with the same value, because a variable may read it as HCL.
///
/// In HCL, `${` and `%{` start a template, and `\b` and `\f` are invalid. They are replaced using Unicode escapes,
/// which mean the same in both languages.
fn escape_for_hcl(json: &str) -> String {
    // Splitting at escaped backslashes keeps the `b` in `\\b` from being read as an escape.
    let parts: Vec<_> = json
        .split(r"\\")
        .map(|part| part.replace(r"\b", r"\u0008").replace(r"\f", r"\u000c"))
        .collect();
    parts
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
    fn type_keys_describe_the_values_that_are_not_strings() {
        let values = [
            ("id", Value::string("a")),
            ("ports", Value::tuple(vec![Value::number(1)])),
        ];
        let outputs = BTreeMap::from(values.map(|(name, value)| {
            (
                name.into(),
                OutputState {
                    value,
                    sensitive: false,
                },
            )
        }));
        let spec = serde_json::json!({"include": [{"name": "id"}, {"name": "ports", "key": "p"}, {"name": "absent"}]});
        let mut spec: Outputs = serde_json::from_value(spec).unwrap();
        assert_eq!(secret_entries(&spec, &outputs).len(), 2);
        spec.type_keys = true;
        let expected = serde_json::json!({"id": "a", "p": "[1]", "p__type": r#"["tuple",["number"]]"#});
        assert_eq!(serde_json::json!(secret_entries(&spec, &outputs)), expected);
        assert_eq!(check(&spec, &outputs), Ok(()));
        spec.include[0].key = Some("p__type".to_owned());
        assert!(
            check(&spec, &outputs)
                .unwrap_err()
                .contains("needs the key p__type")
        );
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
