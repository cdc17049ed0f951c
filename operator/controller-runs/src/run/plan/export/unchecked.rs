//! Lists the attributes that masking hides from a check, other than those that the schema declares secret.
//!
//! A *check* is a container that examines the masked plan, and cannot judge a value that it does not see. `objects`
//! calls this module for each entry that it masks, and the status lists the resulting names.
//!
//! A hidden attribute is listed in two cases:
//!
//! - The attribute changes.
//! - The attribute does not change, but its object is updated and the attribute is newly hidden. If it was hidden
//!   before, an earlier plan has already listed it.
//!
//! Without the second case, an author could change the port of a firewall rule and hide its open address range from the
//! check. The author would only have to mark the range as sensitive, or make an equal value a secret.

use std::collections::BTreeSet;

use ashlar_plan::Reason;
use serde_json::Value as Json;

use super::{
    entries::{Entry, Kind},
    mask::{Mask, child, children, text},
    secrets::MIN_SECRET_BYTES,
    shape::Shape,
};

/// The attributes that `mask` hides in the value after the change. The names contain no keys or indexes.
pub(super) fn attributes(entry: &Entry<'_>, mask: &Mask) -> BTreeSet<String> {
    if mask.is_empty() || entry.json["action_reason"] == Reason::ReadBecauseCheckNested.as_str() {
        return BTreeSet::new();
    }

    let body = entry.body();
    let has_action = |action: &str| children(&body["actions"]).any(|(_, word)| word == action);
    let is_new = has_action("create") || has_action("read") || !body["importing"].is_null();
    let (before, after) = match entry.kind {
        Kind::Action => (&Json::Null, &body["config_values"]),
        Kind::Change if is_new => (&Json::Null, &body["after"]),
        Kind::Change => (&body["before"], &body["after"]),
        _ => return BTreeSet::new(),
    };

    let search = Search {
        lists_unchanged: has_action("update"),
        ..Search::default()
    };
    search.run(Part {
        shape: entry.shape,
        before,
        after,
        marked_before: &Mask::of_flags(&body["before_sensitive"]),
        mask,
    })
}

/// Like [`attributes`], for the value before the change. A check may need that value too, for example to protect every
/// object that had a certain tag.
///
/// The prior value is passed as both `before` and `after`. Nothing then counts as changed, so only the newly hidden
/// attributes are listed.
pub(super) fn prior_attributes(entry: &Entry<'_>, mask: &Mask) -> BTreeSet<String> {
    let body = entry.body();
    let search = Search {
        lists_unchanged: entry.is_effective(),
        ..Search::default()
    };
    search.run(Part {
        shape: entry.shape,
        before: &body["before"],
        after: &body["before"],
        marked_before: &Mask::of_flags(&body["before_sensitive"]),
        mask,
    })
}

/// One part of an object, before and after its change.
#[derive(Clone, Copy)]
struct Part<'a> {
    shape: Shape<'a>,
    before: &'a Json,
    after: &'a Json,
    /// The parts of `before` that the configuration had marked as sensitive.
    marked_before: &'a Mask,
    /// The parts of `after` that the export hides.
    mask: &'a Mask,
}

/// Collects the names of the hidden attributes of one object.
#[derive(Default)]
struct Search<'a> {
    /// Whether an attribute that does not change is listed if it is newly hidden.
    lists_unchanged: bool,
    /// The values that the configuration had marked as sensitive before the change. An earlier plan listed them, so a
    /// copy of one does not count as newly hidden.
    listed_earlier: Vec<&'a Json>,
    names: BTreeSet<String>,
}

impl<'a> Search<'a> {
    fn run(mut self, object: Part<'a>) -> BTreeSet<String> {
        self.add_earlier(object.before, object.shape, object.marked_before);
        self.visit("", object);
        self.names
    }

    fn add_earlier(&mut self, before: &'a Json, shape: Shape<'_>, marked: &Mask) {
        if marked.is_whole && !shape.is_secret() {
            self.listed_earlier.push(before);
        }
        for (key, part) in marked.parts() {
            self.add_earlier(child(before, key), shape.child(key), part);
        }
    }

    fn visit(&mut self, name: &str, part: Part<'_>) {
        let Part {
            shape,
            before,
            after,
            marked_before,
            mask,
        } = part;
        for (key, inner_mask) in mask.parts() {
            let name = if shape.has_names() {
                format!("{name}.{key}")
            } else {
                name.to_owned()
            };
            let inner = Part {
                shape: shape.child(key),
                before: child(before, key),
                after: child(after, key),
                marked_before: marked_before.child(key),
                mask: inner_mask,
            };
            self.visit(&name, inner);
        }

        let is_newly_hidden = || {
            self.lists_unchanged
                && !marked_before.is_whole
                && !matches!(shape, Shape::Computed)
                && !self.listed_earlier.iter().any(|earlier| is_copy(after, earlier))
        };
        if mask.is_whole && !shape.is_secret() && (differs(shape, before, after) || is_newly_hidden()) {
            self.names.insert(name.to_owned());
        }
    }
}

/// Whether a value changes, apart from the attributes that the schema declares secret.
fn differs(shape: Shape<'_>, before: &Json, after: &Json) -> bool {
    match shape {
        Shape::Secret => false,
        Shape::Object(_) | Shape::Collection(_) if !before.is_null() && !after.is_null() => {
            let mut keys = children(before).chain(children(after));
            before != after
                && keys.any(|(key, _)| differs(shape.child(&key), child(before, &key), child(after, &key)))
        }
        _ => before != after,
    }
}

/// Whether `value` equals `original`, or contains it as a merged map or as a substring.
fn is_copy(value: &Json, original: &Json) -> bool {
    match (value, original) {
        (Json::Object(merged), Json::Object(members)) => {
            !members.is_empty()
                && members
                    .iter()
                    .all(|(key, member)| merged.get(key) == Some(member))
        }
        (_, Json::Bool(_)) => false,
        _ if value == original => true,
        _ => match (text(value), text(original)) {
            (Some(whole), Some(part)) => part.len() >= MIN_SECRET_BYTES && whole.contains(&*part),
            _ => false,
        },
    }
}
