//! Builds, validates and prints the manifests that commands generate.

use std::sync::LazyLock;

use ashlar_api::{Workspace, escape_controls, to_yaml};
use ashlar_command::manifest::{self, schema};
use serde_json::Value as Json;

use super::output::json_text;

/// Formats a manifest as a YAML document. If it has characters that must be escaped for the terminal, it is formatted as JSON
/// instead, because an escape would change the value of an unquoted YAML string.
pub(crate) fn render(object: &Json) -> String {
    let yaml = to_yaml(object);
    if escape_controls(&yaml) == yaml {
        format!("---\n{yaml}")
    } else {
        format!("---\n{}", json_text(object))
    }
}

/// Validates a Workspace against the schema of its CRD, and returns a message for each violation.
pub(crate) fn workspace_violations(workspace: &Json) -> Vec<String> {
    static SCHEMA: LazyLock<Json> = LazyLock::new(schema::custom::<Workspace>);
    manifest::violations(workspace, &SCHEMA)
}

/// The path that leads from a directory to a file. Both are relative to the root of a source, which `..` cannot leave.
pub(crate) fn relative_path(directory: &str, file: &str) -> String {
    let directory = segments(directory);
    let file = segments(file);
    let shared = directory.iter().zip(&file).take_while(|(a, b)| a == b).count();

    let mut path = vec![".."; directory.len() - shared];
    path.extend(&file[shared..]);
    path.join("/")
}

fn segments(path: &str) -> Vec<&str> {
    let mut segments = Vec::new();
    for segment in path.split('/') {
        match segment {
            "" | "." => {}
            ".." => {
                segments.pop();
            }
            name => segments.push(name),
        }
    }
    segments
}

/// Whether `name` is valid in `spec.env`.
pub(crate) fn is_variable_name(name: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'_';
    name.starts_with(|first: char| !first.is_ascii_digit()) && name.bytes().all(is_allowed)
}

/// Whether a value is null, false, or an empty string, list or object.
pub(crate) fn is_empty(value: &Json) -> bool {
    match value {
        Json::Null | Json::Bool(false) => true,
        Json::String(text) => text.is_empty(),
        Json::Array(items) => items.is_empty(),
        Json::Object(entries) => entries.is_empty(),
        Json::Bool(true) | Json::Number(_) => false,
    }
}

/// An object with the entries that are not empty.
pub(crate) fn compact<const N: usize>(entries: [(&str, Json); N]) -> Json {
    let entries = entries.into_iter().filter(|(_, value)| !is_empty(value));
    entries.collect()
}
