//! Masks the values of resources, outputs and actions.
//!
//! The JSON plan for checks can list one object in several *sections*, such as `resource_changes` and `prior_state`.
//! Each occurrence is an [`Entry`], and its *sides* are its values, such as `before` and `after`. A part of a value is
//! *marked* if the plan flags it as sensitive.
//!
//! The sides and entries of one object often have equal values, so a part that is marked in one of them is masked in
//! all of them. [`Objects::collect`] first gathers the marks from all entries, and [`Objects::mask`] then masks each
//! entry.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use serde_json::{Value as Json, json};

use super::{
    entries::{Entry, Kind, Side},
    mask::{Mask, child, children, is_blank, text},
    secrets::{Collector, FlaggedValue, Secrets},
    shape::Shape,
    unchecked,
};
use crate::run::plan::masking::json::{collapse, elements, hide};

/// The start of gzip data in Base64.
const GZIP: &str = "H4sI";

/// The objects that have marks, by the ID of their entries.
pub(super) struct Objects(BTreeMap<String, Object>);

#[derive(Default)]
struct Object {
    marked: Mask,
    /// The marked values.
    secrets: HashSet<Json>,
}

impl Objects {
    /// Finds the marked parts of each object in all of its entries. Also adds the marked values to `collector`, so that
    /// their copies elsewhere in the plan are masked too.
    pub(super) fn collect(entries: &[Entry<'_>], collector: &mut Collector) -> Self {
        let mut objects = BTreeMap::<String, Object>::new();
        for entry in entries {
            for side in entry.sides() {
                let value = &entry.body()[side.value];
                let flags = &entry.body()[side.sensitive];
                let mut marked = Mask::of_flags(flags);
                // In the `store` block of `terraform_data`, the write-only input has the mark, but the output has the value.
                if entry.json["type"] == "terraform_data" && flags["store"]["input"] == true {
                    marked.add(Mask::of_flags(&json!({"store": {"output": true}})));
                }
                if marked.is_empty() {
                    continue;
                }

                let object = objects.entry(entry.id.clone()).or_default();
                // A sensitive output often contains a whole resource, including its public attributes. The value of an
                // output therefore counts as a secret only if it is a string.
                if !entry.is_output() || value.is_string() {
                    object.add_secrets(value, &marked, collector);
                }
                // `cloudinit_config` returns a compressed copy of its marked arguments in an unmarked attribute.
                if !object.secrets.is_empty() {
                    add_compressed(value, entry.shape, collector);
                }
                object.marked.add(marked);
            }
        }
        Self(objects)
    }

    /// Masks an entry, and returns the attributes that this hides from a check, such as `.rule.port`.
    pub(super) fn mask(&self, entry: &mut Entry<'_>, secrets: &Secrets) -> BTreeSet<String> {
        let unmarked = Object::default();
        let object = self.0.get(&entry.id).unwrap_or(&unmarked);
        let sides = entry.sides();
        let masks: Vec<_> = sides
            .iter()
            .map(|side| object.select(entry, side, secrets))
            .collect();

        let mut hidden = BTreeSet::new();
        if let (Some(prior), Some(planned)) = (masks.first(), masks.last()) {
            hidden = unchecked::attributes(entry, planned);
            hidden.extend(unchecked::prior_attributes(entry, prior));
        }

        let kind = entry.kind;
        let body = entry.body_mut();
        for (side, mask) in sides.iter().zip(&masks) {
            mask.apply(body.get_mut(side.value), hide);
            mask.apply(body.get_mut(side.unknown), collapse);
            mask.set_flags(&mut body[side.sensitive]);
            elements(body, "replace_paths").for_each(|path| shorten(path, mask));
            // The type of an output would reveal the keys of a masked object.
            if kind == Kind::Output && mask.is_whole {
                body["type"] = "string".into();
            }
        }
        hidden
    }
}

impl Object {
    /// The parts to mask on one side of an entry of this object.
    fn select(&self, entry: &Entry<'_>, side: &Side, secrets: &Secrets) -> Mask {
        let body = entry.body();
        let flagged = FlaggedValue {
            value: &body[side.value],
            sensitive: &body[side.sensitive],
            unknown: &body[side.unknown],
        };
        let mask = secrets.find(flagged, entry.shape, &self.marked, &self.secrets);

        // An output has one sensitivity flag for its whole value, so it cannot be masked in part.
        if entry.is_output() && !mask.is_empty() {
            Mask::whole()
        } else {
            mask
        }
    }

    /// Records the marked parts of `value` as secrets, in this object and in `collector`. Skips blank values and
    /// booleans.
    fn add_secrets(&mut self, value: &Json, marked: &Mask, collector: &mut Collector) {
        if !marked.is_whole {
            for (key, part) in marked.parts() {
                self.add_secrets(child(value, key), part, collector);
            }
        } else if !is_blank(value) && !value.is_boolean() && !self.secrets.contains(value) {
            collector.add(value);
            self.secrets.insert(value.clone());
        }
    }
}

/// Adds to `collector` each computed attribute of an object that contains gzip data.
fn add_compressed(object: &Json, shape: Shape<'_>, collector: &mut Collector) {
    for (name, attribute) in children(object) {
        if matches!(shape.child(&name), Shape::Computed)
            && attribute.as_str().is_some_and(|text| text.starts_with(GZIP))
        {
            collector.add(attribute);
        }
    }
}

/// Ends an entry of `replace_paths` at the first masked value, because its further steps could reveal keys or elements.
fn shorten(path: &mut Json, mut mask: &Mask) {
    let Json::Array(steps) = path else { return };
    for index in 0..steps.len() {
        if mask.is_empty() {
            return;
        }

        // In a path, the step into a set is the element's value, whereas a mask has the element's index. A step that
        // the mask lacks may therefore be a masked element if the mask has numeric keys.
        let is_element = |key: &str| {
            mask.child(key).is_empty() && mask.parts().any(|(part, _)| part.parse::<usize>().is_ok())
        };
        match text(&steps[index]).map(String::from) {
            Some(key) if !mask.is_whole && !is_element(&key) => mask = mask.child(&key),
            _ => {
                steps.truncate(index);
                return;
            }
        }
    }
}
