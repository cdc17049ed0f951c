//! Tracks which fields of a tofu-controller `Terraform` object the migration has handled, so that none is dropped
//! silently.

use serde::de::DeserializeOwned;
use serde_json::{Map, Value as Json};

use super::{report::Report, unmapped};

/// The fields of an object that have not been handled yet. Reading a field removes it, and [`Self::finish`] reports the rest.
/// A null field counts as absent.
pub(super) struct Fields {
    /// The object's path in messages, such as `spec.dependsOn[0]`.
    pub(super) path: String,
    remaining: Map<String, Json>,
}

impl Fields {
    pub(super) fn new(path: String, mut remaining: Map<String, Json>) -> Self {
        remaining.retain(|_, value| !value.is_null());
        Self { path, remaining }
    }

    pub(super) fn path_of(&self, name: &str) -> String {
        format!("{}.{name}", self.path).trim_start_matches('.').to_owned()
    }

    /// Removes a field, which marks it as handled. The typed methods below do the same, and report a value of another type.
    pub(super) fn raw(&mut self, name: &str) -> Option<Json> {
        self.remaining.remove(name)
    }

    fn take<T: DeserializeOwned>(&mut self, name: &str, expected: &str, report: &mut Report) -> Option<T> {
        let decoded = serde_json::from_value(self.raw(name)?).ok();
        if decoded.is_none() {
            report.error(&self.path_of(name), format!("expected {expected}."));
        }
        decoded
    }

    /// Takes a string. An empty one counts as absent.
    pub(super) fn string(&mut self, name: &str, report: &mut Report) -> Option<String> {
        self.take(name, "a string", report)
            .filter(|text: &String| !text.is_empty())
    }

    /// Takes a string, and reports an error if it is absent or empty.
    pub(super) fn required(&mut self, name: &str, report: &mut Report) -> String {
        if self.remaining.get(name).is_none_or(|value| value == "") {
            report.error(&self.path_of(name), "required field is missing.");
        }
        self.string(name, report).unwrap_or_default()
    }

    pub(super) fn bool(&mut self, name: &str, report: &mut Report) -> bool {
        self.take(name, "true or false", report).unwrap_or(false)
    }

    pub(super) fn count(&mut self, name: &str, report: &mut Report) -> u32 {
        self.take(name, "a whole number that is not negative", report)
            .unwrap_or(0)
    }

    pub(super) fn strings(&mut self, name: &str, report: &mut Report) -> Vec<String> {
        self.take(name, "a list of strings", report).unwrap_or_default()
    }

    pub(super) fn object(&mut self, name: &str, report: &mut Report) -> Option<Self> {
        Some(Self::new(
            self.path_of(name),
            self.take(name, "an object", report)?,
        ))
    }

    pub(super) fn objects(&mut self, name: &str, report: &mut Report) -> Vec<Self> {
        let items: Vec<_> = self.take(name, "a list of objects", report).unwrap_or_default();
        let path = self.path_of(name);
        let items = items.into_iter().enumerate();
        items
            .map(|(index, item)| Self::new(format!("{path}[{index}]"), item))
            .collect()
    }

    pub(super) fn into_remaining(self) -> Map<String, Json> {
        self.remaining
    }

    /// Lists the fields that were not mapped.
    pub(super) fn finish(self, report: &mut Report) {
        for (name, value) in &self.remaining {
            unmapped::describe(self.path_of(name), value, report);
        }
    }
}
