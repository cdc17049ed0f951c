//! Replaces values that vary between runs or machines with the placeholders that the recorded results use.

use std::{collections::BTreeMap, sync::LazyLock};

use regex::Regex;
use serde_json::{Map, Value as Json};

static UUID: LazyLock<Option<Regex>> = LazyLock::new(|| {
    Regex::new(r"(?i)\b[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b").ok()
});

/// Normalises the steps of one scenario. `placeholders` are replaced in order, so list a path before its prefixes.
pub(super) fn normalise(steps: Vec<Json>, placeholders: &[(String, &str)]) -> Vec<Json> {
    let mut normaliser = Normaliser::new(placeholders);
    for step in &steps {
        normaliser.find_deposed(step);
    }
    steps.into_iter().map(|step| normaliser.step(step)).collect()
}

/// Normalises the `show -json` documents of one scenario without reordering their lists.
pub(super) fn documents(documents: Json, placeholders: &[(String, &str)]) -> Json {
    let mut normaliser = Normaliser::new(placeholders);
    normaliser.find_deposed(&documents);
    normaliser.walk(documents)
}

#[derive(Default)]
struct Normaliser {
    placeholders: Vec<(String, String)>,
    deposed: BTreeMap<String, String>,
    uuids: BTreeMap<String, String>,
}

impl Normaliser {
    fn new(placeholders: &[(String, &str)]) -> Self {
        Self {
            placeholders: placeholders
                .iter()
                .map(|(text, placeholder)| (text.clone(), (*placeholder).to_owned()))
                .collect(),
            ..Self::default()
        }
    }

    fn find_deposed(&mut self, value: &Json) {
        match value {
            Json::Object(fields) => {
                for name in ["deposed", "deposed_key"] {
                    if let Some(key) = fields.get(name).and_then(Json::as_str) {
                        let placeholder = format!("<deposed:{}>", self.deposed.len() + 1);
                        self.deposed.entry(key.to_owned()).or_insert(placeholder);
                    }
                }
                fields.values().for_each(|field| self.find_deposed(field));
            }
            Json::Array(items) => items.iter().for_each(|item| self.find_deposed(item)),
            _ => {}
        }
    }

    /// Visits the state first, so that UUIDs are numbered in address order.
    fn step(&mut self, mut step: Json) -> Json {
        let state = step
            .as_object_mut()
            .and_then(|fields| fields.remove("state"))
            .map(|state| self.walk(state));
        let mut normalised = self.walk(step);
        if let Some(state) = state {
            normalised["state"] = state;
        }
        for name in ["resource_changes", "resource_drift"] {
            sort(&mut normalised["plan"][name], |change| {
                format!("{}\u{0}{}", text(&change["address"]), text(&change["deposed"]))
            });
        }
        for resource in normalised["state"]["resources"]
            .as_array_mut()
            .into_iter()
            .flatten()
        {
            sort(&mut resource["instances"], |instance| {
                format!(
                    "{}\u{0}{}",
                    text(&instance["index_key"]),
                    text(&instance["deposed"])
                )
            });
        }
        if let Some(fields) = normalised.as_object_mut() {
            // Mutable indexing above inserts null for missing fields.
            fields.retain(|_, value| !value.is_null() && !is_empty_phase(value));
        }
        normalised
    }

    fn walk(&mut self, value: Json) -> Json {
        match value {
            Json::String(text) => Json::String(self.text(&text)),
            Json::Array(items) => items.into_iter().map(|item| self.walk(item)).collect(),
            Json::Object(fields) => {
                let mut out = Map::new();
                for (name, field) in fields {
                    let name = self.text(&name);
                    let field = self.walk(field);
                    out.insert(name, field);
                }
                Json::Object(out)
            }
            other => other,
        }
    }

    fn text(&mut self, text: &str) -> String {
        let mut text = text.to_owned();
        for (key, placeholder) in &self.placeholders {
            text = text.replace(key.as_str(), placeholder);
        }
        for (key, placeholder) in &self.deposed {
            text = text.replace(key.as_str(), placeholder);
        }
        // Most strings cannot contain a UUID, so skip the regular expression.
        if !text.contains('-') {
            return text;
        }
        let Some(pattern) = &*UUID else {
            return text;
        };
        let uuids = &mut self.uuids;
        pattern
            .replace_all(&text, |found: &regex::Captures<'_>| {
                let placeholder = format!("<uuid:{}>", uuids.len() + 1);
                uuids
                    .entry(found[0].to_lowercase())
                    .or_insert(placeholder)
                    .clone()
            })
            .into_owned()
    }
}

fn is_empty_phase(value: &Json) -> bool {
    value
        .as_object()
        .is_some_and(|fields| fields.values().all(Json::is_null) && !fields.is_empty())
}

fn text(value: &Json) -> String {
    match value {
        Json::Null => String::new(),
        Json::String(text) => text.clone(),
        other => other.to_string(),
    }
}

fn sort(list: &mut Json, key: impl Fn(&Json) -> String) {
    if let Some(items) = list.as_array_mut() {
        items.sort_by_cached_key(|item| key(item));
    }
}
