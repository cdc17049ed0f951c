//! The content of the outputs Secret and ConfigMap. Pure.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_api::Outputs;
use ashlar_state::OutputState;
use ashlar_value::{Data, Value, json};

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
        _ => Some(also_valid_as_hcl(
            &String::from_utf8(json::encode(value, &value.ty()).ok()?).ok()?,
        )),
    }
}

/// A variable reads the text as HCL, in which `${` and `%{` start a template, and `\b` and `\f` are invalid. Unicode escapes mean
/// the same in both languages.
fn also_valid_as_hcl(json: &str) -> String {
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
    fn escaping_preserves_the_json_value() {
        let original = serde_json::json!({"${a}": ["$${b} %{ c }", "\u{8}\u{c}", r"\b\\f"]});
        let escaped = also_valid_as_hcl(&original.to_string());
        assert!(!escaped.contains("${") && !escaped.contains("%{") && escaped.contains(r"\u0008\u000c"));
        assert_eq!(
            serde_json::from_str::<serde_json::Value>(&escaped).unwrap(),
            original
        );
    }
}
