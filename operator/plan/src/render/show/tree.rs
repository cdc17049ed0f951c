//! Converts a value to three parallel JSON trees: its known content, its unknown parts and its sensitive parts.
//!
//! Nothing is redacted. Behavior reference: Terraform `internal/command/jsonplan`.

use ashlar_value::{Data, Mark, Number, Path, PathStep, Type, Value};
use serde_json::{Value as Json, json};

/// Which of the three trees to build.
#[derive(Clone, Copy, PartialEq)]
enum View {
    Known,
    Unknown,
    Sensitive,
}

impl View {
    /// Converts a value for this tree. Returns `None` if an enclosing object would omit it.
    fn member(self, value: &Value) -> Option<Json> {
        Some(match (self, value.data()) {
            (Self::Sensitive, _) if value.marks().contains(Mark::Sensitive) => true.into(),
            (Self::Sensitive, Data::Unknown(Type::List(_) | Type::Set(_) | Type::Tuple(_), _)) => json!([]),
            (Self::Sensitive, Data::Unknown(Type::Map(_) | Type::Object(_), _)) => json!({}),
            (Self::Unknown, Data::Unknown(..)) => true.into(),
            (Self::Known, Data::Null(_)) => Json::Null,
            (Self::Known, Data::Bool(value)) => (*value).into(),
            (Self::Known, Data::Number(value)) => number(value),
            (Self::Known, Data::String(text)) => Json::from(&**text),
            (_, Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items)) => {
                items.iter().map(|item| self.element(item)).collect()
            }
            (_, Data::Map(_, entries) | Data::Object(entries)) => entries
                .iter()
                .filter_map(|(name, value)| Some((&**name, self.member(value)?)))
                .collect(),
            _ => return None,
        })
    }

    /// Converts a value that cannot be omitted, such as a list element. Where an object would omit the value, the
    /// result is null in the known tree, and `false` in the other two.
    fn element(self, value: &Value) -> Json {
        let filler = if self == Self::Known {
            Json::Null
        } else {
            false.into()
        };
        self.member(value).unwrap_or(filler)
    }
}

/// The known content, or `None` for an unknown value. Unknown attributes are omitted, and unknown elements are null.
/// Numbers keep every digit; an infinite one, which JSON cannot hold, is null.
pub(super) fn known(value: &Value) -> Option<Json> {
    View::Known.member(value)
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
    View::Unknown.element(value)
}

/// Like [`unknown`], with `true` for each sensitive value. An unknown collection has the shape of an empty one.
pub(super) fn sensitive(value: &Value) -> Json {
    View::Sensitive.element(value)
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
