//! Reads the JSON form of a diff.
//!
//! A diff is also published as text. The JSON has details that the text omits, such as which of several nested blocks
//! changes.

use std::{collections::BTreeSet, fmt::Write as _};

use ashlar_api::ChangeCause;
use serde::{Deserialize, de::IgnoredAny};
use serde_json::{Value as Json, value::RawValue};

#[derive(Deserialize)]
pub(crate) struct Document<'a> {
    #[serde(default, borrow)]
    pub(crate) resource_changes: Vec<Resource<'a>>,
    #[serde(default, borrow)]
    pub(crate) resource_drift: Vec<Resource<'a>>,
}

#[derive(Deserialize)]
pub(crate) struct Resource<'a> {
    address: String,
    deposed: Option<String>,
    pub(crate) previous_address: Option<IgnoredAny>,
    pub(crate) cause: Option<ChangeCause>,
    #[serde(borrow)]
    pub(crate) change: Change<'a>,
}

/// The change of one object. Its values stay undecoded until [`Change::sides`] is called, because decoded values take
/// many times the size of their text.
#[derive(Deserialize)]
pub(crate) struct Change<'a> {
    pub(crate) actions: Vec<String>,
    pub(crate) importing: Option<IgnoredAny>,
    #[serde(borrow)]
    before: Option<&'a RawValue>,
    #[serde(borrow)]
    after: Option<&'a RawValue>,
}

impl Resource<'_> {
    /// The object's address as the text form of the diff writes it.
    pub(crate) fn object(&self) -> String {
        match &self.deposed {
            Some(key) => format!("{} (deposed object {key})", self.address),
            None => self.address.clone(),
        }
    }
}

impl Change<'_> {
    /// The object before and after the change. `None` if it is nested too deeply to decode.
    pub(crate) fn sides(&self) -> Option<[Json; 2]> {
        let decode = |side: Option<&RawValue>| serde_json::from_str(side.map_or("null", RawValue::get)).ok();
        Some([decode(self.before)?, decode(self.after)?])
    }
}

/// Writes the parts of two values that differ, with their positions. The output is never displayed. It is only compared
/// with the output for other objects, to find those that have the same change.
pub(crate) fn write_differences(old: &Json, new: &Json, out: &mut String) {
    out.push('(');
    match (old, new) {
        (Json::Object(first), Json::Object(second)) => {
            let keys = first.keys().chain(second.keys());
            let changed_keys: BTreeSet<_> = keys.filter(|key| old[*key] != new[*key]).collect();
            for key in changed_keys {
                let _ = write!(out, "{key:?}");
                write_differences(&old[key], &new[key], out);
            }
        }
        (Json::Array(first), Json::Array(second)) if first.len() == second.len() => {
            for index in (0..first.len()).filter(|index| old[*index] != new[*index]) {
                let _ = write!(out, "{index}");
                write_differences(&old[index], &new[index], out);
            }
        }
        _ => {
            let _ = write!(out, "={old},{new}");
        }
    }
    out.push(')');
}

/// Returns a copy of `old` with null in place of each part that is absent or null in `new`.
///
/// The JSON omits a value that is unknown until the apply. The copy therefore lacks the old values that become unknown.
pub(crate) fn remaining(old: &Json, new: &Json) -> Json {
    match (old, new) {
        (_, Json::Null) => Json::Null,
        (Json::Object(members), Json::Object(_)) => Json::Object(
            members
                .iter()
                .map(|(key, old)| (key.clone(), remaining(old, &new[key])))
                .collect(),
        ),
        (Json::Array(first), Json::Array(second)) if first.len() == second.len() => Json::Array(
            first
                .iter()
                .zip(second)
                .map(|(old, new)| remaining(old, new))
                .collect(),
        ),
        _ => old.clone(),
    }
}

/// Whether `path`, which has no indexes, leads to a collection of several blocks.
pub(crate) fn is_repeated(value: &Json, path: &[&str]) -> bool {
    match (value, path) {
        (Json::Array(items), []) => items.len() > 1,
        (Json::Array(items), _) => items.iter().any(|item| is_repeated(item, path)),
        (Json::Object(_), [name, rest @ ..]) => is_repeated(&value[*name], rest),
        _ => false,
    }
}
