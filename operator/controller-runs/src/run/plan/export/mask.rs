//! Selects parts of a JSON value. The key of an array element is its decimal index.

use std::{borrow::Cow, collections::BTreeMap};

use serde_json::Value as Json;

/// The selected parts of a JSON value: all of it, or some parts of its members or elements.
#[derive(Default)]
pub(super) struct Mask {
    pub(super) is_whole: bool,
    /// The masks of members or elements, by key. None of them is empty.
    parts: BTreeMap<String, Mask>,
}

/// The mask that selects nothing.
pub(super) static NONE: Mask = Mask {
    is_whole: false,
    parts: BTreeMap::new(),
};

impl Mask {
    pub(super) fn whole() -> Self {
        Self {
            is_whole: true,
            parts: BTreeMap::new(),
        }
    }

    /// Converts a tree of flags into a mask. Such a tree, like `after_sensitive` in a JSON plan, has the shape of a
    /// value, with `true` in place of each selected part.
    pub(super) fn of_flags(flags: &Json) -> Self {
        match flags {
            Json::Bool(true) => Self::whole(),
            _ => Self::of_parts(flags, |_, flags| Self::of_flags(flags)),
        }
    }

    /// Builds a mask by calling `select` with the key and the value of each child of `value`.
    pub(super) fn of_parts(value: &Json, mut select: impl FnMut(&str, &Json) -> Self) -> Self {
        let mut mask = Self::default();
        for (key, part) in children(value) {
            let selected = select(&key, part);
            if !selected.is_empty() {
                mask.parts.insert(key.into_owned(), selected);
            }
        }
        mask
    }

    pub(super) fn is_empty(&self) -> bool {
        !self.is_whole && self.parts.is_empty()
    }

    pub(super) fn parts(&self) -> impl Iterator<Item = (&String, &Self)> {
        self.parts.iter()
    }

    pub(super) fn child(&self, key: &str) -> &Self {
        if self.is_whole {
            return self;
        }
        self.parts.get(key).unwrap_or(&NONE)
    }

    pub(super) fn add(&mut self, other: Self) {
        self.is_whole |= other.is_whole;
        for (key, part) in other.parts {
            self.parts.entry(key).or_default().add(part);
        }
    }

    /// Calls `replace` on each selected part that exists.
    pub(super) fn apply(&self, value: Option<&mut Json>, replace: fn(&mut Json)) {
        let Some(value) = value else { return };
        if self.is_whole {
            return replace(value);
        }
        for (key, part) in &self.parts {
            part.apply(child_mut(value, key), replace);
        }
    }

    /// Sets the selected parts to `true` in a tree of flags. The objects of such a tree omit their `false` members, so
    /// a missing member is added, and is flagged as a whole.
    pub(super) fn set_flags(&self, flags: &mut Json) {
        if self.is_whole {
            *flags = true.into();
            return;
        }
        for (key, part) in &self.parts {
            if let Json::Object(members) = flags {
                members.entry(key.as_str()).or_insert(true.into());
            }
            if let Some(flags) = child_mut(flags, key) {
                part.set_flags(flags);
            }
        }
    }
}

/// The elements of an array or the members of an object, with their keys.
pub(super) fn children(value: &Json) -> impl Iterator<Item = (Cow<'_, str>, &Json)> {
    let items = value.as_array().into_iter().flatten().enumerate();
    let members = value.as_object().into_iter().flatten();
    items
        .map(|(index, item)| (Cow::Owned(index.to_string()), item))
        .chain(members.map(|(key, member)| (Cow::Borrowed(key.as_str()), member)))
}

/// Returns null if the part does not exist.
pub(super) fn child<'a>(value: &'a Json, key: &str) -> &'a Json {
    match key.parse::<usize>() {
        Ok(index) if value.is_array() => &value[index],
        _ => &value[key],
    }
}

fn child_mut<'a>(value: &'a mut Json, key: &str) -> Option<&'a mut Json> {
    match value {
        Json::Array(items) => items.get_mut(key.parse::<usize>().ok()?),
        other => other.get_mut(key),
    }
}

/// Whether a value is null or empty. Such a value holds no secret, and a check must be able to see that it is not set.
pub(super) fn is_blank(value: &Json) -> bool {
    match value {
        Json::Null => true,
        Json::Bool(_) | Json::Number(_) => false,
        Json::String(text) => text.is_empty(),
        Json::Array(items) => items.is_empty(),
        Json::Object(members) => members.is_empty(),
    }
}

/// The text of a string or a number.
pub(super) fn text(value: &Json) -> Option<Cow<'_, str>> {
    match value {
        Json::String(text) => Some(Cow::Borrowed(text.as_str())),
        Json::Number(number) => Some(Cow::Owned(number.to_string())),
        _ => None,
    }
}
