//! Converts a value to three parallel JSON trees: its known content, its unknown parts and its sensitive parts.
//!
//! Nothing is redacted. Behavior reference: Terraform `internal/command/jsonplan`.

use std::collections::BTreeMap;

use ashlar_value::{Data, Mark, Number, Path, PathStep, Type, Value};
use serde_json::{Map, Value as Json};

/// The known content, or `None` for an unknown value. Unknown attributes are omitted, and unknown elements are null.
/// Numbers keep every digit; an infinite one, which JSON cannot hold, is null.
pub(super) fn known(value: &Value) -> Option<Json> {
    todo!()
}

/// The known attributes of an object, or `None` if it has none.
pub(super) fn attributes(value: &Value) -> Option<Json> {
    known(value).filter(|known| known.as_object().is_some_and(|members| !members.is_empty()))
}

fn number(number: &Number) -> Json {
    let digits: Result<serde_json::Number, _> = number.to_string().parse();
    digits.map_or(Json::Null, Json::Number)
}

/// A tree with `true` for each unknown value and `false` for each known primitive. Objects omit `false` members.
pub(super) fn unknown(value: &Value) -> Json {
    todo!()
}

/// Like [`unknown`], with `true` for each sensitive value. An unknown collection has the shape of an empty one.
pub(super) fn sensitive(value: &Value) -> Json {
    todo!()
}

/// The steps of a path: names and keys as strings, positions as numbers.
pub(super) fn path(path: &Path) -> Json {
    let step = |step: &PathStep| match step {
        PathStep::Attr(name) => Json::String(name.to_string()),
        PathStep::Index(key) => known(key).unwrap_or(Json::Null),
    };
    path.0.iter().map(step).collect()
}

/// Sets a member of an object, unless the value is null, false or empty.
pub(super) fn set_nonempty(out: &mut Json, name: &str, value: Json) {
    let is_empty = match &value {
        Json::Null | Json::Bool(false) => true,
        Json::String(text) => text.is_empty(),
        Json::Array(items) => items.is_empty(),
        Json::Object(members) => members.is_empty(),
        Json::Bool(true) | Json::Number(_) => false,
    };
    if !is_empty {
        out[name] = value;
    }
}
