//! Searches the strings of a value for secrets, in time that does not grow with their number. Pure.

use std::ops::Range;

use aho_corasick::AhoCorasick;
use ashlar_controller_model::withheld::NamedSecret;
use ashlar_runner::{is_setting, json_fields, secret_forms};
use ashlar_value::{Data, Value};

/// Shorter secrets are never matched.
const MIN_SECRET_BYTES: usize = 4;
/// A shorter secret, such as a user name, is often part of an unrelated name. It matches only a whole value or a URL's password.
const MIN_SUBSTRING_BYTES: usize = 8;
/// A line of this length identifies a secret of several lines, such as a key.
const MIN_LINE_BYTES: usize = 32;

/// Secrets, each with the `Origin` that it comes from.
pub(super) struct Secrets<Origin> {
    texts: Vec<String>,
    /// The origin of each text, and whether it matches only a whole value.
    details: Vec<(Origin, bool)>,
}

impl<Origin: Clone> Secrets<Origin> {
    pub(super) fn new() -> Self {
        Self {
            texts: Vec::new(),
            details: Vec::new(),
        }
    }

    /// Adds a secret with its credential fields, encodings and long lines. A setting is part of many identifiers, so it matches
    /// only a whole value.
    pub(super) fn add(&mut self, origin: &Origin, NamedSecret { name, text }: &NamedSecret) {
        let is_whole = is_setting(name);
        self.push(origin, text.trim(), is_whole);
        for form in secret_forms(text) {
            self.push(origin, &form, false);
        }
        let lines = text.lines().map(str::trim);
        for line in lines.filter(|line| line.len() >= MIN_LINE_BYTES && !line.starts_with("-----")) {
            self.push(origin, line, is_whole);
        }
    }

    /// Also adds the fields of a JSON document, because the configuration can select any of them from a copy. They match only a whole
    /// value, because many are settings.
    pub(super) fn add_with_fields(&mut self, origin: &Origin, secret: &NamedSecret) {
        self.add(origin, secret);
        for field in json_fields(&secret.text) {
            self.push(origin, &field, true);
        }
    }

    fn push(&mut self, origin: &Origin, text: &str, is_whole: bool) {
        if text.len() >= MIN_SECRET_BYTES {
            self.texts.push(text.to_owned());
            self.details.push((origin.clone(), is_whole));
        }
    }

    /// Returns a test for whether a value contains a secret whose origin is relevant.
    pub(super) fn search(&self) -> impl Fn(&Value, &dyn Fn(&Origin) -> bool) -> bool {
        let automaton = AhoCorasick::new(&self.texts);
        move |value, is_relevant| {
            // Building fails only for an enormous number of secrets.
            let Ok(automaton) = &automaton else { return true };
            texts(value).iter().any(|text| {
                automaton.find_overlapping_iter(text).any(|found| {
                    let (origin, is_whole) = &self.details[found.pattern()];
                    is_relevant(origin) && is_copy(text, found.range(), *is_whole)
                })
            })
        }
    }
}

/// The strings, numbers and keys in a value.
fn texts(value: &Value) -> Vec<String> {
    let mut texts = Vec::new();
    value.walk(&mut |_, value| {
        match value.data() {
            Data::String(text) => texts.push(text.to_string()),
            Data::Number(number) => texts.push(number.to_string()),
            Data::Map(_, entries) | Data::Object(entries) => {
                texts.extend(entries.keys().map(ToString::to_string))
            }
            _ => {}
        }
        true
    });
    texts
}

/// Whether the secret at `range` is more than a coincidence.
fn is_copy(text: &str, range: Range<usize>, is_whole: bool) -> bool {
    let (before, secret, after) = (&text[..range.start], &text[range.clone()], &text[range.end..]);
    let continues_name = |character: char| character.is_alphanumeric() || "-_.".contains(character);
    if is_whole || secret.len() < MIN_SUBSTRING_BYTES {
        (before.trim().is_empty() && after.trim().is_empty())
            || (before.ends_with(':') && after.starts_with('@'))
    } else if secret.bytes().all(|byte| byte.is_ascii_lowercase()) {
        // A plain word is often a user or database name, after which other objects are named.
        !before.ends_with(continues_name) && !after.starts_with(continues_name)
    } else {
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_setting_matches_only_a_whole_value() {
        let mut secrets = Secrets::new();
        secrets.add(&(), &NamedSecret::new("PGHOST", "db.example.com"));
        let contains = |text: &str| secrets.search()(&Value::string(text), &|()| true);
        assert!(contains("db.example.com") && !contains("https://db.example.com/"));
    }

    #[test]
    fn copies_are_found_and_coincidences_are_not() {
        let key = format!("-----BEGIN KEY-----\n{}\n-----END KEY-----\n", "k3y".repeat(100));
        let indented = key.replace('\n', "\n  ");
        for (secret, value, expected) in [
            ("shop", "shop", true),
            ("shop", "https://app:shop@db", true),
            ("shop", "shop-db", false),
            ("hunter22", "x-hunter22", true),
            ("wordpress", "Bearer wordpress", true),
            ("wordpress", "wordpress-db", false),
            ("a", "a", false),
            (&*key, &*indented, true),
            (&*key, "-----BEGIN KEY-----", false),
        ] {
            let mut secrets = Secrets::new();
            secrets.add(&1, &NamedSecret::new("token", secret));
            let contains = secrets.search();
            let value = Value::string(value);
            assert_eq!(contains(&value, &|_| true), expected, "{secret} in {value:?}");
            assert!(!contains(&value, &|origin| *origin != 1));
        }
    }
}
