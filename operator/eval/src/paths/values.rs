//! The strings that an expression can produce, as far as they are known before planning.

use std::{
    cell::Cell,
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
    sync::Arc,
};

use ashlar_value::{Data, Type, Value, convert};

/// Stands for a part of a string that is not known.
pub const UNKNOWN: char = '\u{1}';
/// The absolute path of the source, which differs between runs.
pub const TOP: &str = "/\u{2}";
/// The only segment of [`TOP`].
pub(super) const TOP_NAME: char = '\u{2}';
/// The key of all elements of a list or set.
const ELEMENT: &str = "\u{3}";

/// The number of combinations above which strings that cannot leave a directory count as unknown.
pub(super) const MAX_COMBINATIONS: usize = 1024;
const NODE_BYTES: usize = 64;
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

    /// Whether it can be part of a path outside the directory in which that path starts.
    pub fn can_leave(&self) -> bool {
        self.text.contains("..") || self.text.contains(TOP)
    }
}

/// The union of all values of an expression, over all instances and both branches of each condition.
///
/// Indexing retains the strings, so a collection whose structure is lost can be represented by its strings alone.
#[derive(Clone, Debug, Default)]
pub struct Values(Rc<Node>);

#[derive(Debug, Default)]
struct Node {
    texts: BTreeSet<Text>,
    entries: BTreeMap<Text, Values>,
    /// The approximate size, counting shared parts each time.
    bytes: usize,
    depth: usize,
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
    fn new(texts: BTreeSet<Text>, entries: BTreeMap<Text, Values>) -> Self {
        let own = texts
            .iter()
            .chain(entries.keys())
            .map(|text| NODE_BYTES + text.text.len());
        let bytes = own
            .chain(entries.values().map(Self::bytes))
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
        Self::object([(ELEMENT, elements)])
    }

    /// An object with these attributes.
    pub fn object<'a>(attributes: impl IntoIterator<Item = (&'a str, Self)>) -> Self {
        let entries = attributes
            .into_iter()
            .map(|(name, value)| (Text::new(name), value));
        Self::new(BTreeSet::new(), entries.collect())
    }

    /// A map in which each of the keys can have any of the values.
    pub fn map(keys: &Self, values: &Self) -> Self {
        let limit = if values.bytes() > NODE_BYTES * MAX_COMBINATIONS {
            1
        } else {
            MAX_COMBINATIONS / 16
        };
        let entries = keys.at_most(limit).into_iter().map(|key| (key, values.clone()));
        Self::new(BTreeSet::new(), entries.collect())
    }

    /// The strings of a value, in its structure.
    pub fn of_value(value: &Value, is_from_file: bool) -> Self {
        let nested = |value| Self::of_value(value, is_from_file);
        match (value.data(), value.as_items(), value.as_entries()) {
            (Data::Null(_), ..) => Self::default(),
            (_, Some(items), _) => Self::list(Self::union(items.iter().map(nested))),
            (_, _, Some(entries)) => Self::object(entries.iter().map(|(key, value)| (&**key, nested(value)))),
            _ => convert(value, &Type::String)
                .ok()
                .and_then(|text| text.as_str().cloned())
                .map_or_else(Self::unknown, |text| {
                    Self::of_texts([Text { text, is_from_file }])
                }),
        }
    }

    /// Any of `all`.
    pub fn union(all: impl IntoIterator<Item = Self>) -> Self {
        let mut all: Vec<Self> = all.into_iter().filter(|values| values.bytes() > 0).collect();
        all.dedup_by(|a, b| Rc::ptr_eq(&a.0, &b.0));
        if all.len() <= 1 {
            return all.pop().unwrap_or_default();
        }
        let mut entries = BTreeMap::<Text, Vec<Self>>::new();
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
            texts.extend((&*key.text != ELEMENT).then(|| key.clone()));
        }
        texts
    }

    /// Changes every string, including keys.
    pub(super) fn map_texts(&self, change: &impl Fn(&str) -> String) -> Self {
        let changed = |text: &Text| Text {
            text: change(&text.text).into(),
            ..*text
        };
        let entries = self.0.entries.iter();
        let entries = entries.map(|(key, inner)| (changed(key), inner.map_texts(change)));
        Self::new(self.texts().iter().map(changed).collect(), entries.collect())
    }

    /// The result of an operation that can rearrange or change its operands in any way.
    pub(super) fn transformed(operands: &[Self]) -> Self {
        Self::of_texts(operands.iter().flat_map(Self::all_texts)).or(Self::unknown())
    }

    fn select(&self, wanted: impl Fn(&Text) -> bool) -> Self {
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
        self.select(|key| &*key.text == ELEMENT || !key.is_known() || names.contains(&*key.text))
    }

    pub(super) fn elements(&self) -> Self {
        self.select(|_| true)
    }

    /// The elements of nested lists, or the value itself if it is not a list.
    pub(super) fn flattened(&self) -> Self {
        let mut entries = self.0.entries.clone();
        let nested = entries.remove(&Text::new(ELEMENT)).map(|inner| inner.flattened());
        Self::new(self.texts().clone(), entries).or(nested.unwrap_or_default())
    }

    /// The keys of a map. Those of a list are unknown, and a set's are its elements.
    pub(super) fn keys(&self) -> Self {
        let keys = self.0.entries.iter().map(|(key, inner)| match &*key.text {
            ELEMENT => Self::of_texts(inner.texts().iter().cloned()),
            _ => Self::of_texts([key.clone()]),
        });
        Self::union(keys.chain([Self::of_texts(self.texts().iter().cloned())]))
    }

    pub(super) fn can_be_list(&self) -> bool {
        self.0.entries.contains_key(&Text::new(ELEMENT))
    }
}
