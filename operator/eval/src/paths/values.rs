//! The strings that an expression can produce, as far as they are known before planning.
//!
//! [`Values`] is a set of possible strings ([`Text`]), together with the possible members of a collection.
//!
//! A string can be partly known, as in `"${aws_s3_bucket.a.id}/../data"`. The analysis passes such strings to the real
//! built-in functions, so the missing parts must be marked inside the string. It uses two *placeholders*, [`UNKNOWN`] and
//! [`TOP`]. Both contain a control character, which does not occur in real paths.

use std::{
    cell::Cell,
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
    sync::Arc,
};

use ashlar_value::{Type, Value, convert};

/// The placeholder for a part of a string that is not known.
pub const UNKNOWN: char = '\u{1}';
/// The placeholder for the absolute path of the source's top directory, which differs between runs.
pub const TOP: &str = "/\u{2}";
/// The only segment of [`TOP`].
pub(super) const TOP_NAME: char = '\u{2}';

/// The limit on the combinations of possible strings. Above it, the strings that fail `Text::can_leave` are replaced by
/// one unknown string.
pub(super) const MAX_COMBINATIONS: usize = 1024;
/// The same kind of limit for the possible keys of a map.
const MAX_MAP_KEYS: usize = MAX_COMBINATIONS / 16;
/// The approximate size of a string or key, excluding its contents.
const NODE_BYTES: usize = 64;
/// A collection that is nested more deeply is reduced to its strings.
const MAX_DEPTH: usize = 32;

/// A string, number or bool.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Text {
    /// The string, which can contain [`UNKNOWN`].
    pub text: Arc<str>,
    /// Whether it derives from the content of a file, which is usually a document and not a command.
    pub is_from_file: bool,
}

impl Text {
    pub(super) fn new(text: &str) -> Self {
        Self {
            text: text.into(),
            is_from_file: false,
        }
    }

    pub(super) fn is_known(&self) -> bool {
        !self.text.contains(UNKNOWN)
    }

    /// Whether a path that contains this string can lead out of the directory in which the path starts.
    pub fn can_leave(&self) -> bool {
        self.text.contains("..") || self.text.contains(TOP)
    }
}

/// The union of all values of an expression, over all instances and both branches of each condition.
///
/// If the analysis loses the structure of a collection, it represents the collection by a flat set of all its strings.
/// Indexing such a set returns the whole set, because any of the strings could be the member.
#[derive(Clone, Debug, Default)]
pub struct Values(Rc<Node>);

#[derive(Debug, Default)]
struct Node {
    /// The primitive values that the expression can have.
    texts: BTreeSet<Text>,
    /// The members that it can have if it is a collection.
    entries: BTreeMap<Key, Values>,
    /// The approximate size, counting shared parts each time.
    bytes: usize,
    depth: usize,
}

/// Selects members of a collection.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Key {
    /// All elements of a list or set. Their positions are not tracked.
    AnyElement,
    /// An attribute of an object, or an element of a map.
    Name(Text),
}

impl Key {
    fn name(&self) -> Option<&Text> {
        match self {
            Self::AnyElement => None,
            Self::Name(name) => Some(name),
        }
    }

    /// The approximate size, excluding [`NODE_BYTES`].
    fn bytes(&self) -> usize {
        self.name().map_or(1, |name| name.text.len())
    }
}

thread_local! {
    static LIVE_BYTES: Cell<usize> = const { Cell::new(0) };
}

/// The approximate memory of this thread's values, excluding the contents of their strings.
pub(super) fn live_bytes() -> usize {
    LIVE_BYTES.get()
}

impl Node {
    fn own_bytes(&self) -> usize {
        NODE_BYTES * (self.texts.len() + self.entries.len())
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        LIVE_BYTES.set(LIVE_BYTES.get() - self.own_bytes());
    }
}

impl Values {
    fn new(texts: BTreeSet<Text>, entries: BTreeMap<Key, Values>) -> Self {
        let text_bytes = texts.iter().map(|text| NODE_BYTES + text.text.len());
        let key_bytes = entries.keys().map(|key| NODE_BYTES + key.bytes());
        let member_bytes = entries.values().map(Self::bytes);
        let bytes = text_bytes
            .chain(key_bytes)
            .chain(member_bytes)
            .fold(0, usize::saturating_add);
        let depth = entries.values().map(|inner| inner.0.depth + 1).max().unwrap_or(0);

        let values = Self(Rc::new(Node {
            texts,
            entries,
            bytes,
            depth,
        }));
        LIVE_BYTES.set(LIVE_BYTES.get() + values.0.own_bytes());

        if depth > MAX_DEPTH {
            Self::of_texts(values.all_texts())
        } else {
            values
        }
    }

    pub(super) fn of_texts(texts: impl IntoIterator<Item = Text>) -> Self {
        Self::new(texts.into_iter().collect(), BTreeMap::new())
    }

    /// One string.
    pub fn text(text: &str) -> Self {
        Self::of_texts([Text::new(text)])
    }

    /// Any value.
    pub fn unknown() -> Self {
        Self::text(UNKNOWN.encode_utf8(&mut [0; 4]))
    }

    /// A list or set of any of `elements`.
    pub fn list(elements: Self) -> Self {
        Self::new(BTreeSet::new(), BTreeMap::from([(Key::AnyElement, elements)]))
    }

    /// An object with these attributes.
    pub fn object<'a>(attributes: impl IntoIterator<Item = (&'a str, Self)>) -> Self {
        let entries = attributes
            .into_iter()
            .map(|(name, value)| (Key::Name(Text::new(name)), value));
        Self::new(BTreeSet::new(), entries.collect())
    }

    /// A map in which each of the keys can have any of the values.
    pub fn map(keys: &Self, values: &Self) -> Self {
        // Each key repeats the values. If those are large, lower the limit on the keys to one.
        let is_large = values.bytes() > NODE_BYTES * MAX_COMBINATIONS;
        let max_keys = if is_large { 1 } else { MAX_MAP_KEYS };

        let keys = keys.at_most(max_keys);
        let entries = keys.into_iter().map(|key| (Key::Name(key), values.clone()));
        Self::new(BTreeSet::new(), entries.collect())
    }

    /// The strings of a value, in its structure.
    pub fn of_value(value: &Value, is_from_file: bool) -> Self {
        let nested = |value| Self::of_value(value, is_from_file);
        if value.is_null() {
            return Self::default();
        }
        if let Some(items) = value.as_items() {
            return Self::list(Self::union(items.iter().map(nested)));
        }
        if let Some(entries) = value.as_entries() {
            return Self::object(entries.iter().map(|(key, value)| (&**key, nested(value))));
        }

        let string = convert(value, &Type::String).ok();
        match string.and_then(|string| string.as_str().cloned()) {
            Some(text) => Self::of_texts([Text { text, is_from_file }]),
            None => Self::unknown(),
        }
    }

    /// Any of `all`.
    pub fn union(all: impl IntoIterator<Item = Self>) -> Self {
        let mut all: Vec<Self> = all.into_iter().filter(|values| values.bytes() > 0).collect();
        all.dedup_by(|a, b| Rc::ptr_eq(&a.0, &b.0));
        if all.len() <= 1 {
            return all.pop().unwrap_or_default();
        }

        let mut entries = BTreeMap::<Key, Vec<Self>>::new();
        for (key, inner) in all.iter().flat_map(|values| &values.0.entries) {
            entries.entry(key.clone()).or_default().push(inner.clone());
        }

        let texts = all.iter().flat_map(Self::texts).cloned();
        let entries = entries.into_iter().map(|(key, all)| (key, Self::union(all)));
        Self::new(texts.collect(), entries.collect())
    }

    pub(super) fn or(self, other: Self) -> Self {
        Self::union([self, other])
    }

    pub(super) fn bytes(&self) -> usize {
        self.0.bytes
    }

    pub(super) fn is_primitive(&self) -> bool {
        self.0.entries.is_empty()
    }

    pub(super) fn texts(&self) -> &BTreeSet<Text> {
        &self.0.texts
    }

    /// The strings. If there are more than `limit`, those that cannot leave a directory count as one unknown string.
    pub(super) fn at_most(&self, limit: usize) -> BTreeSet<Text> {
        if self.texts().len() <= limit {
            return self.texts().clone();
        }

        let relevant = self.texts().iter().filter(|text| text.can_leave());
        relevant.chain(Self::unknown().texts()).cloned().collect()
    }

    /// The strings at any depth, including keys.
    pub(super) fn all_texts(&self) -> BTreeSet<Text> {
        let mut texts = self.texts().clone();
        for (key, inner) in &self.0.entries {
            texts.extend(inner.all_texts());
            texts.extend(key.name().cloned());
        }
        texts
    }

    /// Changes every string, including keys.
    pub(super) fn map_texts(&self, change: &impl Fn(&str) -> String) -> Self {
        let changed = |text: &Text| Text {
            text: change(&text.text).into(),
            ..*text
        };

        let changed_key = |key: &Key| match key {
            Key::AnyElement => Key::AnyElement,
            Key::Name(name) => Key::Name(changed(name)),
        };

        let entries = self.0.entries.iter();
        let entries = entries.map(|(key, inner)| (changed_key(key), inner.map_texts(change)));
        Self::new(self.texts().iter().map(changed).collect(), entries.collect())
    }

    /// The result of an operation that can rearrange or change its operands in any way.
    pub(super) fn transformed(operands: &[Self]) -> Self {
        Self::of_texts(operands.iter().flat_map(Self::all_texts)).or(Self::unknown())
    }

    /// The members with the `wanted` keys. The result also has the strings of `self`, because they may represent a
    /// collection whose structure was lost.
    fn select(&self, wanted: impl Fn(&Key) -> bool) -> Self {
        let entries = self.0.entries.iter().filter(|(key, _)| wanted(key));
        let own = Self::of_texts(self.texts().iter().cloned());
        Self::union(entries.map(|(_, inner)| inner.clone()).chain([own]))
    }

    /// The attributes or elements that one of `keys` can select.
    pub(super) fn index(&self, keys: &Self) -> Self {
        if !keys.texts().iter().all(Text::is_known) {
            return self.elements();
        }

        let names: BTreeSet<&str> = keys.texts().iter().map(|key| &*key.text).collect();
        self.select(|key| match key {
            Key::AnyElement => true,
            Key::Name(name) => !name.is_known() || names.contains(&*name.text),
        })
    }

    pub(super) fn elements(&self) -> Self {
        self.select(|_| true)
    }

    /// The elements of nested lists, or the value itself if it is not a list.
    pub(super) fn flattened(&self) -> Self {
        let mut entries = self.0.entries.clone();
        let nested = entries.remove(&Key::AnyElement).map(|inner| inner.flattened());
        Self::new(self.texts().clone(), entries).or(nested.unwrap_or_default())
    }

    /// The possible keys: the names of a map's members, or the elements of a set. The indexes of a list are not
    /// tracked.
    pub(super) fn keys(&self) -> Self {
        let keys = self.0.entries.iter().map(|(key, inner)| match key {
            Key::AnyElement => Self::of_texts(inner.texts().iter().cloned()),
            Key::Name(name) => Self::of_texts([name.clone()]),
        });
        Self::union(keys.chain([Self::of_texts(self.texts().iter().cloned())]))
    }

    pub(super) fn can_be_list(&self) -> bool {
        self.0.entries.contains_key(&Key::AnyElement)
    }
}
