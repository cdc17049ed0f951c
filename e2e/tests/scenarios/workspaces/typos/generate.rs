//! Lists the places in a spec that can be mistyped, and the string fields of a schema. Pure.

use std::collections::BTreeSet;

use serde_json::{Value, json};

/// A name, or one word of an expression.
pub(super) struct Site {
    /// Such as `Workspace.env[].name`. The path of a map entry ends in `*`.
    pub(super) path: String,
    pub(super) word: String,
    pointer: String,
    /// Where the word ends in its string. `None` if it is the key of a map.
    end: Option<usize>,
}

impl Site {
    /// Returns the merge patches of the spec that append `suffix` to the word, and that undo this.
    pub(super) fn mistype(&self, spec: &Value, suffix: &str) -> Option<[Value; 2]> {
        let (mut typo, mut undo) = (spec.clone(), spec.clone());
        let target = typo.pointer_mut(&self.pointer)?;
        if let Some(end) = self.end {
            let (before, after) = target.as_str()?.split_at(end);
            *target = json!(format!("{before}{suffix}{after}"));
        } else {
            let key = format!("{}{suffix}", self.word);
            let value = target[&self.word].take();
            target[&key] = value;
            undo.pointer_mut(&self.pointer)?[&key] = Value::Null;
        }
        Some([typo, undo])
    }
}

pub(super) fn sites(value: &Value, path: &str, pointer: &str) -> Vec<Site> {
    let site = |path: &str, word: &str, end| Site {
        path: path.to_owned(),
        word: word.to_owned(),
        pointer: pointer.to_owned(),
        end,
    };
    let mut found = Vec::new();
    match value {
        Value::String(text) if path.ends_with(".expression") || path.ends_with(".autoWhen[]") => {
            let mut start = 0;
            for word in text.split(|letter: char| !letter.is_alphanumeric() && letter != '_') {
                let end = start + word.len();
                found.extend(
                    word.starts_with(char::is_alphabetic)
                        .then(|| site(path, word, Some(end))),
                );
                start = end + 1;
            }
        }
        Value::String(text) => found.push(site(path, text, Some(text.len()))),
        Value::Array(items) => {
            for (index, item) in items.iter().enumerate() {
                found.extend(sites(item, &format!("{path}[]"), &format!("{pointer}/{index}")));
            }
        }
        Value::Object(members) => {
            let is_map = [".matchLabels", ".files", ".config"]
                .iter()
                .any(|map| path.ends_with(map));
            for (key, member) in members {
                let path = format!("{path}.{}", if is_map { "*" } else { key.as_str() });
                found.extend(is_map.then(|| site(&path, key, None)));
                found.extend(sites(
                    member,
                    &path,
                    &format!("{pointer}/{}", key.replace('/', "~1")),
                ));
            }
        }
        _ => {}
    }
    found
}

/// The paths of all strings that an OpenAPI schema allows, in the form of [`Site::path`].
pub(super) fn string_fields(schema: &Value, path: &str) -> BTreeSet<String> {
    let mut fields = BTreeSet::from_iter((schema["type"] == "string").then(|| path.to_owned()));
    for (name, field) in schema["properties"].as_object().into_iter().flatten() {
        fields.extend(string_fields(field, &format!("{path}.{name}")));
    }
    for (keyword, step) in [("items", "[]"), ("additionalProperties", ".*")] {
        if let Some(nested) = schema.get(keyword) {
            fields.extend(string_fields(nested, &format!("{path}{step}")));
        }
    }
    fields
}
