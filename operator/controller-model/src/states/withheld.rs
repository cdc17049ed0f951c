//! The *withheld* outputs: those that are not declared sensitive but contain a secret.
//!
//! A provider can copy a secret to another attribute without its sensitive mark. An output with such a value is kept out
//! of the status and of ConfigMaps. Runs find these outputs (`run/output_guard` in `ashlar-controller-runs`), and store
//! their names with the state.

use std::collections::BTreeMap;

use ashlar_api::OutputStatus;
use ashlar_value::{Data, Value};
use serde::{Deserialize, Serialize};

/// For each output, the indexes of its [`strings`] that contain a secret. An empty list means all strings.
pub type Withheld = BTreeMap<String, Vec<usize>>;

/// A secret string that has no sensitive mark.
#[derive(Clone, Serialize, Deserialize)]
pub struct NamedSecret {
    /// The name of the attribute or variable, which helps to distinguish ordinary settings from credentials.
    pub name: String,
    pub text: String,
}

impl NamedSecret {
    pub fn new(name: &str, text: &str) -> Self {
        Self {
            name: name.to_owned(),
            text: text.to_owned(),
        }
    }
}

/// Adds the outputs that the status reports as withheld. The state can lack their names, because a run in a read-only
/// mode does not write it. The status has no indexes, so all strings of an added output count as secret.
pub fn with_reported(mut withheld: Withheld, reported: &[OutputStatus]) -> Withheld {
    for output in reported.iter().filter(|output| output.withheld) {
        withheld.entry(output.name.clone()).or_default();
    }
    withheld
}

/// The secret strings of a withheld output. `positions` is its entry in [`Withheld`], so an empty list selects all.
pub fn secrets(value: &Value, positions: &[usize]) -> Vec<NamedSecret> {
    let all = strings("", value);
    if positions.is_empty() {
        return all;
    }

    let selected = positions.iter().filter_map(|position| all.get(*position));
    selected
        .map(|secret| NamedSecret::new("", &secret.text))
        .collect()
}

/// The strings in a value, each named after the innermost attribute or map key that contains it. A string outside any
/// attribute or key gets `name`.
pub fn strings(name: &str, value: &Value) -> Vec<NamedSecret> {
    match value.data() {
        Data::String(text) => vec![NamedSecret::new(name, text)],
        Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => {
            items.iter().flat_map(|item| strings(name, item)).collect()
        }
        Data::Map(_, entries) | Data::Object(entries) => entries
            .iter()
            .flat_map(|(name, entry)| strings(name, entry))
            .collect(),
        _ => Vec::new(),
    }
}
