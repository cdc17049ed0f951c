//! Reads provisioner arguments that have already been converted to their schema types.

use ashlar_value::Value;

/// Returns a string argument, or `None` if it is null.
pub(crate) fn string(block: &Value, name: &str) -> Option<String> {
    Some(block.attr(name)?.as_str()?.to_string())
}

/// Returns a Boolean argument. Null counts as false.
pub(crate) fn flag(block: &Value, name: &str) -> bool {
    block.attr(name).and_then(|value| value.as_bool()) == Some(true)
}

/// Returns the non-null elements of a list of strings.
pub(crate) fn strings(block: &Value, name: &str) -> Vec<String> {
    let list = block.attr(name);
    let items = list.iter().filter_map(Value::as_items).flatten();
    items
        .filter_map(|item| Some(item.as_str()?.to_string()))
        .collect()
}

/// Returns a list of strings, and rejects null or empty elements.
pub(crate) fn non_empty_strings(block: &Value, name: &str) -> Result<Vec<String>, String> {
    let list = block.attr(name);
    let items = list.as_ref().and_then(Value::as_items).unwrap_or_default();
    let text = |(index, item): (usize, &Value)| match item.as_str() {
        None => Err(format!("{name}[{index}] must be a string, not null.")),
        Some(text) if text.is_empty() => Err(format!("{name}[{index}] must not be empty.")),
        Some(text) => Ok(text.to_string()),
    };
    items.iter().enumerate().map(text).collect()
}

/// Returns the non-null entries of a map of strings.
pub(crate) fn string_map(block: &Value, name: &str) -> Vec<(String, String)> {
    let map = block.attr(name);
    let entries = map.iter().filter_map(Value::as_entries).flatten();
    entries
        .filter_map(|(name, value)| Some((name.to_string(), value.as_str()?.to_string())))
        .collect()
}
