//! Searches the strings of a value for secrets, in time that does not grow with the number of secrets. Pure.
//!
//! `guard` uses this to find the outputs that contain a secret without being sensitive. All secrets are compiled into
//! one Aho-Corasick automaton. A match counts only if it is unlikely to be a coincidence; see [`is_copy`].

use std::ops::Range;

use aho_corasick::AhoCorasick;
use ashlar_controller_model::states::withheld::NamedSecret;
use ashlar_runner::{are_in_public_keys, is_setting, json_fields, public_key_lines, secret_forms};
use ashlar_value::{Data, Value};

/// Shorter secrets are never matched.
const MIN_SECRET_BYTES: usize = 4;
/// A secret below this length, such as a user name, is often part of an unrelated name. It therefore matches only a
/// whole value or a URL's password.
const MIN_SUBSTRING_BYTES: usize = 8;
/// In a secret of several lines, such as a key, each line of at least this length is also searched for by itself.
const MIN_LINE_BYTES: usize = 32;

/// Where an occurrence of a text counts as a copy.
#[derive(Clone, Copy, PartialEq)]
enum Scope {
    Anywhere,
    /// As a whole value, or as the password of a URL.
    WholeValue,
    /// Anywhere but in a public key, which can have lines in common with its private key.
    OutsidePublicKeys,
}

/// Secrets, each with the `Origin` that it comes from.
pub(super) struct Secrets<Origin> {
    texts: Vec<String>,
    /// The origin of each text, and where it matches.
    details: Vec<(Origin, Scope)>,
}

impl<Origin: Clone> Secrets<Origin> {
    pub(super) fn new() -> Self {
        Self {
            texts: Vec::new(),
            details: Vec::new(),
        }
    }

    /// Adds a secret with its credential fields, encodings and long lines. If its name is that of an ordinary setting,
    /// such as a region, it matches only a whole value, because many identifiers contain such a setting.
    pub(super) fn add(&mut self, origin: &Origin, NamedSecret { name, text }: &NamedSecret) {
        let scope = if is_setting(name) {
            Scope::WholeValue
        } else {
            Scope::Anywhere
        };
        self.push(origin, text.trim(), scope);
        for form in secret_forms(text) {
            self.push(origin, &form, Scope::Anywhere);
        }

        let public = public_key_lines(text);
        let lines = text.lines().map(str::trim);
        for line in lines.filter(|line| line.len() >= MIN_LINE_BYTES && !line.starts_with("-----")) {
            match scope {
                Scope::Anywhere if public.contains(line) => self.push(origin, line, Scope::OutsidePublicKeys),
                scope => self.push(origin, line, scope),
            }
        }
    }

    /// Like [`Self::add`]. If the secret is a JSON document, this also adds each field, because the configuration can
    /// decode the document and output any field. Many fields are ordinary settings, so they match only a whole value.
    pub(super) fn add_with_fields(&mut self, origin: &Origin, secret: &NamedSecret) {
        self.add(origin, secret);
        for field in json_fields(&secret.text) {
            self.push(origin, &field, Scope::WholeValue);
        }
    }

    fn push(&mut self, origin: &Origin, text: &str, scope: Scope) {
        if text.len() >= MIN_SECRET_BYTES {
            self.texts.push(text.to_owned());
            self.details.push((origin.clone(), scope));
        }
    }

    /// Returns a test for whether a value contains a secret whose origin is relevant.
    pub(super) fn search(&self) -> impl Fn(&Value, &dyn Fn(&Origin) -> bool) -> bool {
        let automaton = AhoCorasick::new(&self.texts);
        move |value, is_relevant| {
            // Building fails only for an enormous number of secrets. Every value then counts as secret.
            let Ok(automaton) = &automaton else { return true };
            texts(value)
                .iter()
                .any(|text| self.is_in_text(automaton, text, is_relevant))
        }
    }

    fn is_in_text(&self, automaton: &AhoCorasick, text: &str, is_relevant: &dyn Fn(&Origin) -> bool) -> bool {
        // The matches that are harmless if they are part of a public key.
        let mut key_lines: Vec<Range<usize>> = Vec::new();
        for found in automaton.find_overlapping_iter(text) {
            let (origin, scope) = &self.details[found.pattern()];
            if !is_relevant(origin) || !is_copy(text, found.range(), *scope == Scope::WholeValue) {
                continue;
            }
            if *scope != Scope::OutsidePublicKeys {
                return true;
            }

            // Matches arrive ordered by their end. Merging overlaps bounds the memory.
            let mut span = found.range();
            while let Some(last) = key_lines.pop_if(|last| last.end > span.start) {
                span.start = span.start.min(last.start);
            }
            key_lines.push(span);
        }
        !key_lines.is_empty() && !are_in_public_keys(text, &key_lines)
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
    let before = &text[..range.start];
    let after = &text[range.end..];
    let secret = &text[range];

    let continues_name = |character: char| character.is_alphanumeric() || "-_.".contains(character);
    if is_whole || secret.len() < MIN_SUBSTRING_BYTES {
        let is_whole_value = before.trim().is_empty() && after.trim().is_empty();
        let is_url_password = before.ends_with(':') && after.starts_with('@');
        is_whole_value || is_url_password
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
    fn a_public_key_is_no_copy_of_its_private_key() {
        let pem =
            |label: &str, body: &str| format!("-----BEGIN {label}-----\n{body}\n-----END {label}-----\n");
        // The header of a P-384 key, whose scalar extends into the second line.
        let first = format!("MIGkAgEBBDAA{}", "Priv".repeat(13));
        let [scalar, point, serial, issuer] = ["Sca1", "Pnt2", "Ser3", "Iss4"].map(|part| part.repeat(16));
        let key = pem("EC PRIVATE KEY", &format!("{first}\n{scalar}\n{point}"));
        let certificate = pem("CERTIFICATE", &format!("{serial}\n{issuer}"));
        let public = pem("PUBLIC KEY", &format!("MHYw\n{point}"));
        let mut secrets = Secrets::new();
        secrets.add(&(), &NamedSecret::new("", &format!("{key}{certificate}")));
        for (text, expected) in [
            (public.repeat(2), false),
            (format!("{public:?}"), false),
            (format!("ecdsa-sha2-nistp384 AAAA{point} ada"), false),
            (pem("CERTIFICATE", &format!("MIIB\n{issuer}\n{point}")), false),
            (format!("{public}{key}"), true),
            (format!("{public}{point}{public}"), true),
            (pem("PUBLIC KEY", &first), true),
            (pem("PUBLIC KEY", &scalar), true),
            (scalar, true),
            (certificate, true),
            (key, true),
        ] {
            assert_eq!(
                secrets.search()(&Value::string(&*text), &|()| true),
                expected,
                "{text}"
            );
        }
        secrets.add(&(), &NamedSecret::new("", &point));
        assert!(secrets.search()(&Value::string(&*public), &|()| true));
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
