//! Reads the fields of another tool's objects. A field that is absent, null or of another type is missing, and never an error.

use jiff::Timestamp;
use serde_json::Value;

use crate::cluster::watches::index::ObjectKey;

/// An empty string is missing too.
pub(super) fn text(value: &Value) -> Option<&str> {
    value.as_str().filter(|text| !text.is_empty())
}

pub(super) fn string(value: &Value) -> Option<String> {
    text(value).map(str::to_owned)
}

pub(super) fn time(value: &Value) -> Option<Timestamp> {
    text(value)?.parse().ok()
}

pub(super) fn items(value: &Value) -> &[Value] {
    value.as_array().map(Vec::as_slice).unwrap_or_default()
}

/// `object` has the fields `name` and `namespace`.
pub(super) fn key(kind: &str, object: &Value, default_namespace: &str) -> ObjectKey {
    let namespace = text(&object["namespace"]).unwrap_or(default_namespace);
    ObjectKey::new(kind, namespace, text(&object["name"]).unwrap_or_default())
}
