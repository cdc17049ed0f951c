//! Recognizes the unmarked copies of a plan's secrets.
//!
//! A copy is *unmarked* if the plan does not flag it as sensitive, for example because a provider copied a secret to
//! another attribute. The run's redactor cannot find all such copies. It knows neither the secrets that appear only in
//! the responses of providers, nor the keys of sensitive maps.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use aho_corasick::AhoCorasick;
use ashlar_controller_model::reporting::message::{REDACTED, Redactor};
use ashlar_runner::secret_forms;
use ashlar_value::{Value, json::encode};
use serde_json::{Map, Value as Json};

use super::{
    mask::{Mask, NONE, child, children, is_blank, text},
    shape::Shape,
};
use crate::run::plan::masking::json::hide;

/// The minimum length of a secret that is searched for inside other text. A shorter secret would match too often by
/// chance, so it is recognized only where it equals a whole value of the same resource.
pub(super) const MIN_SECRET_BYTES: usize = 4;

/// An index of the sensitive maps: first key, then the value of that key, then the list of all keys of each such map.
///
/// For example, `{a = 1, b = 2}` is stored as `"a"`, `1`, `["a", "b"]`. A map counts as a copy if it has `a = 1` and
/// also the key `b`.
type Maps = BTreeMap<String, HashMap<Json, BTreeSet<Vec<String>>>>;

/// A value with the two parallel trees that flag its sensitive and its unknown parts, such as `after`,
/// `after_sensitive` and `after_unknown`. The value omits its unknown elements, so their keys appear only in the flags.
#[derive(Clone, Copy)]
pub(super) struct FlaggedValue<'a> {
    pub(super) value: &'a Json,
    pub(super) sensitive: &'a Json,
    pub(super) unknown: &'a Json,
}

impl<'a> FlaggedValue<'a> {
    fn child(self, key: &str) -> Self {
        Self {
            value: child(self.value, key),
            sensitive: child(self.sensitive, key),
            unknown: child(self.unknown, key),
        }
    }

    fn keys(self) -> impl Iterator<Item = &'a String> {
        let trees = [self.value, self.sensitive, self.unknown];
        trees.into_iter().filter_map(Json::as_object).flat_map(Map::keys)
    }
}

/// Gathers the secrets of a plan, from which it builds [`Secrets`].
#[derive(Default)]
pub(super) struct Collector {
    texts: BTreeSet<String>,
    maps: Maps,
}

impl Collector {
    pub(super) fn add(&mut self, secret: &Json) {
        if let Json::Object(members) = secret
            && let Some((key, value)) = members.iter().next()
        {
            let similar = self.maps.entry(key.clone()).or_default().entry(value.clone());
            similar.or_default().insert(members.keys().cloned().collect());
        }
        self.add_texts(secret);
    }

    fn add_texts(&mut self, secret: &Json) {
        self.texts.extend(text(secret).map(|text| text.trim().to_owned()));
        children(secret).for_each(|(_, part)| self.add_texts(part));
    }

    /// Adds the parts of `value` that have any mark.
    pub(super) fn add_marked(&mut self, value: &Value) {
        value.walk(&mut |_, part| {
            if part.marks().is_empty() {
                return !part.marks_deep().is_empty();
            }
            if let Ok(bytes) = encode(&ashlar_plan::unmarked(part), &part.ty())
                && let Ok(secret) = serde_json::from_slice::<Json>(&bytes)
            {
                self.add(&secret);
            }
            false
        });
    }

    /// Returns `None` if the secrets are too large to search for.
    pub(super) fn finish(mut self, redactor: &Redactor) -> Option<Secrets> {
        // The redactor already finds these.
        self.texts.retain(|text| redactor.redact(text) != REDACTED);

        let forms: Vec<_> = self.texts.iter().flat_map(|text| secret_forms(text)).collect();
        let patterns = self.texts.iter().chain(&forms);
        Some(Secrets {
            redactor: redactor.clone(),
            texts: AhoCorasick::new(patterns.filter(|text| text.len() >= MIN_SECRET_BYTES)).ok()?,
            maps: self.maps,
        })
    }
}

/// Searches values for the secrets of a plan.
pub(super) struct Secrets {
    redactor: Redactor,
    texts: AhoCorasick,
    maps: Maps,
}

impl Secrets {
    pub(super) fn occur_in(&self, text: &str) -> bool {
        self.texts.is_match(text)
            || self.redactor.finds_secret(text)
            // A secret may be escaped inside a JSON document.
            || (text.contains('\\') && serde_json::from_str::<Json>(text).is_ok_and(|json| self.occur_in_json(&json)))
    }

    pub(super) fn occur_in_json(&self, value: &Json) -> bool {
        !self.find_in_constant(value, Shape::Plain).is_empty()
    }

    /// Masks the copies in one member of an object.
    pub(super) fn mask_member(&self, object: &mut Json, name: &str) {
        let mask = self.find_in_constant(&object[name], Shape::Plain);
        mask.apply(object.get_mut(name), hide);
    }

    /// Like [`Self::find`], for a value that has no flags and no marked parts.
    pub(super) fn find_in_constant(&self, value: &Json, shape: Shape<'_>) -> Mask {
        let flagged = FlaggedValue {
            value,
            sensitive: &Json::Null,
            unknown: &Json::Null,
        };
        self.find(flagged, shape, &NONE, &HashSet::new())
    }

    /// Selects the parts of a value that are `marked`, secret by their schema, or copies of secrets.
    ///
    /// `own` has the secrets of the resource to which the value belongs. A part that equals one of them is selected,
    /// however short it is.
    pub(super) fn find(
        &self,
        flagged: FlaggedValue<'_>,
        shape: Shape<'_>,
        marked: &Mask,
        own: &HashSet<Json>,
    ) -> Mask {
        let value = flagged.value;
        if is_blank(value) && flagged.keys().next().is_none() {
            return Mask::default();
        }

        let is_secret = match shape {
            Shape::Secret | Shape::Unclassified => true,
            // The tools of checks expect a resource to be an object, so its attributes are masked one by one.
            Shape::Schemaless => !value.is_object(),
            Shape::Object(_) if value.is_object() => marked.is_whole,
            _ => {
                marked.is_whole
                    || own.contains(value)
                    || text(value).is_some_and(|text| self.occur_in(&text))
                    || flagged.keys().any(|key| self.occur_in(key))
                    || value
                        .as_object()
                        .is_some_and(|members| self.includes_map(members))
            }
        };
        if is_secret {
            return Mask::whole();
        }
        Mask::of_parts(value, |key, _| {
            self.find(flagged.child(key), shape.child(key), marked.child(key), own)
        })
    }

    /// Whether a sensitive map was merged into `members`, as `tags` is into `tags_all`.
    fn includes_map(&self, members: &Map<String, Json>) -> bool {
        let similar = members
            .iter()
            .filter_map(|(key, value)| self.maps.get(key)?.get(value));
        similar
            .flatten()
            .any(|keys| keys.iter().all(|key| members.contains_key(key)))
    }
}
