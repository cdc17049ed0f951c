//! Marks the unmarked copies of secrets in a plan as sensitive. Pure.
//!
//! Providers copy arguments to computed attributes, such as `tags` to `tags_all`, and the copies lose their
//! marks.

use std::{collections::BTreeSet, sync::Arc};

use ashlar_controller_model::reporting::message::Redactor;
use ashlar_plan::{Importing, Plan, show::is_visible, text::display_mask};
use ashlar_value::{Data, Mark, Marks, Value, ops::OpError};
use serde_json::Value as Json;

/// Marks the copies of secrets in a plan, to prepare it for display. The plan must not be stored or applied afterwards.
pub fn mark_secret_copies(plan: &mut Plan, redactor: &Redactor) {
    let known = &RunSecrets {
        redactor: redactor.clone(),
        key_sets: sensitive_key_sets(plan),
    };

    let deferred = plan.deferred.iter_mut().map(|deferred| &mut deferred.change);
    let shown = plan.changes.iter_mut().filter(|change| is_visible(change));
    for change in shown.chain(&mut plan.drift).chain(deferred) {
        let secrets = Secrets::new(known, &[&change.before, &change.after]);
        change.before = secrets.mark(&change.before);
        change.after = secrets.mark(&change.after);
        if let Some(Importing::Id(id)) = &mut change.importing {
            *id = secrets.mark(id);
        }
    }

    let secrets = Secrets::new(known, &[]);
    for invocation in &mut plan.invocations {
        invocation.config = secrets.mark(&invocation.config);
    }

    // An output is masked as a whole.
    for output in plan.outputs.values_mut() {
        let both = Value::tuple(vec![output.before.clone(), output.after.clone()]);
        if secrets.mark(&both).marks_deep().contains(Mark::Sensitive) {
            output.sensitive = (true, true);
        }
    }
}

/// The secrets that can occur in any resource.
#[derive(Default)]
struct RunSecrets {
    redactor: Redactor,
    /// The keys of each sensitive map. Another map counts as a copy if it has the same keys and contains a sensitive
    /// value. The copy is masked as a whole, which also hides its keys.
    key_sets: BTreeSet<Vec<Arc<str>>>,
}

fn sensitive_key_sets(plan: &Plan) -> BTreeSet<Vec<Arc<str>>> {
    let mut key_sets = BTreeSet::new();
    for object in plan
        .changes
        .iter()
        .flat_map(|change| [&change.before, &change.after])
    {
        key_sets.extend(stored_secret(object).as_ref().and_then(keys));
        object.walk(&mut |_, value| {
            if value.marks().contains(Mark::Sensitive) {
                key_sets.extend(keys(value));
            }
            value.marks_deep().contains(Mark::Sensitive)
        });
    }
    key_sets
}

/// The secret in the `store` block of a `terraform_data` object, if it has one. That block separates the mark from the
/// value: the write-only `input` has the sensitive mark, and `output` has the value.
fn stored_secret(object: &Value) -> Option<Value> {
    let store = object.attr("store")?;
    let is_secret = store.attr("input")?.marks().contains(Mark::Sensitive);
    if !is_secret {
        return None;
    }
    let (output, _) = store.attr("output")?.unmark_deep();
    Some(output)
}

fn keys(value: &Value) -> Option<Vec<Arc<str>>> {
    Some(value.as_entries()?.keys().cloned().collect())
}

/// The secrets of the run, and the sensitive values of one resource.
struct Secrets<'a> {
    known: &'a RunSecrets,
    /// The strings inside `values`.
    strings: Redactor,
    /// The resource's sensitive values. They are compared as a whole, which also finds the copies of short values and
    /// of map keys.
    values: Vec<Value>,
}

impl<'a> Secrets<'a> {
    fn new(known: &'a RunSecrets, objects: &[&Value]) -> Self {
        let mut values = Vec::new();
        for object in objects {
            values.extend(stored_secret(object).filter(is_distinctive));
            object.walk(&mut |_, value| {
                let is_sensitive = value.marks().contains(Mark::Sensitive);
                if is_sensitive && is_distinctive(value) {
                    values.push(value.clone().unmark_deep().0);
                }
                !is_sensitive
            });
        }

        let mut strings = Redactor::default();
        for value in &values {
            value.walk(&mut |_, part| {
                if let Some(text) = part.as_str().filter(|text| !known.redactor.is_public(text)) {
                    strings.add(text);
                }
                true
            });
        }
        Self {
            known,
            strings,
            values,
        }
    }

    /// Returns `object` with a mark on each part that is or contains a secret.
    fn mark(&self, object: &Value) -> Value {
        let (_, mut hidden) = object.clone().unmark_deep_with_paths();
        hidden.retain(|(_, marks)| marks.contains(Mark::Sensitive));
        let marked = object.transform::<OpError>(&mut |path, value| {
            if hidden.iter().any(|(prefix, _)| path.starts_with(prefix)) {
                return Ok(value);
            }

            let contains_secret = match value.data() {
                Data::String(text) => self.occur_in(text),
                Data::Number(number) => self.occur_in(&number.to_string()),
                // The root is skipped, because its keys are attribute names from the schema, and so are not secret.
                Data::Map(_, entries) | Data::Object(entries) if !path.is_root() => {
                    let is_copy = value.marks_deep().contains(Mark::Sensitive)
                        && keys(&value).is_some_and(|keys| self.known.key_sets.contains(&keys));
                    is_copy || entries.keys().any(|key| self.occur_in(key))
                }
                _ => false,
            };
            let is_secret = contains_secret || self.values.contains(&value.clone().unmark_deep().0);
            Ok(if is_secret {
                value.with_marks(display_mask())
            } else {
                value
            })
        });
        marked.unwrap_or_else(|_| object.clone().with_marks(Marks::SENSITIVE))
    }

    fn occur_in(&self, text: &str) -> bool {
        self.known.redactor.finds_secret(text)
            || self.strings.finds_secret(text)
            || (text.contains('\\') && serde_json::from_str(text).is_ok_and(|json| self.occur_in_json(&json)))
    }

    /// Finds a secret that was escaped inside a JSON document.
    fn occur_in_json(&self, json: &Json) -> bool {
        match json {
            Json::String(text) => self.occur_in(text),
            Json::Array(items) => items.iter().any(|item| self.occur_in_json(item)),
            Json::Object(members) => members
                .iter()
                .any(|(key, member)| self.occur_in(key) || self.occur_in_json(member)),
            _ => false,
        }
    }
}

/// Whether an equal value is likely to be a copy rather than a coincidence.
fn is_distinctive(value: &Value) -> bool {
    match value.data() {
        Data::Unknown(..) | Data::Null(_) | Data::Bool(_) => false,
        Data::Number(_) => true,
        Data::String(text) => !text.is_empty(),
        Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => !items.is_empty(),
        Data::Map(_, entries) | Data::Object(entries) => !entries.is_empty(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn copies_of_a_sensitive_argument_are_marked() {
        let text = |text: &str| Value::string(text);
        let map = || Value::object([("key", text("v"))]);
        for (secret, other, is_copy) in [
            (text("derived"), text("prefix-derived"), true),
            (text("pa\"ss&1"), text(r#"{"a": ["pa\"ss\u00261"]}"#), true),
            (text("abc"), text("abc"), true),
            (map(), map(), true),
            (text("derived"), text("0.0.0.0/0"), false),
            (text(""), text(""), false),
        ] {
            let object = Value::object([
                ("secret", secret.with_marks(Marks::SENSITIVE)),
                ("other", other.clone()),
            ]);
            let marked = Secrets::new(&RunSecrets::default(), &[&object]).mark(&object);
            assert_eq!(
                marked.attr("other").unwrap().marks().contains(Mark::Sensitive),
                is_copy,
                "{other:?}"
            );
        }
    }
}
