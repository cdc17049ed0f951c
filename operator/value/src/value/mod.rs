//! The representation of values, with their constructors and accessors.
//!
//! | Module | Contents |
//! |---|---|
//! | `container` | The shared storage of collections, tuples and objects |
//! | `set_order` | Sorts and deduplicates the members of a set |
//! | `size` | Estimates of memory use, such as a value's *weight* |
//! | `cache` | Cached properties of large collections |
//! | `identity` | A fast comparison for caches |

mod cache;
mod container;
mod identity;
mod set_order;
mod size;

use std::{collections::BTreeMap, fmt, sync::Arc};

use unicode_normalization::{UnicodeNormalization, is_nfc_quick};

use self::cache::Cache;
pub use self::container::{Entries, Items};
use crate::{Marks, Number, Refinement, Type};

/// An immutable value with its marks. Cloning is cheap. `==` compares types, contents, marks and refinements.
///
/// A *mark* is a flag such as sensitive or ephemeral. A *refinement* is a constraint on an unknown value, for example
/// that it is not null.
#[derive(Clone, PartialEq)]
pub struct Value {
    data: Data,
    marks: Marks,
}

/// The contents of a value.
///
/// Strings and keys are in Unicode Normalization Form C (NFC). The elements of a collection have one type. Set elements
/// are distinct, unmarked and sorted. Use the constructors of [`Value`] to maintain these invariants.
#[derive(Clone, PartialEq)]
pub enum Data {
    /// A typed null.
    Null(Type),
    /// An unknown value, with its possibly dynamic type and an optional refinement.
    Unknown(Type, Option<Arc<Refinement>>),
    /// A bool.
    Bool(bool),
    /// A number.
    Number(Number),
    /// A string in NFC.
    String(Arc<str>),
    /// Element type and elements.
    List(Type, Arc<Items>),
    /// Element type and elements, in the order of go-cty, Terraform's value library.
    Set(Type, Arc<Items>),
    /// Element type and elements by key.
    Map(Type, Arc<Entries>),
    /// Elements, each of its own type.
    Tuple(Arc<Items>),
    /// Attributes by name, each of its own type.
    Object(Arc<Entries>),
}

/// Whether the text is certainly in NFC.
fn is_nfc(text: &str) -> bool {
    text.is_ascii() || is_nfc_quick(text.chars()) == unicode_normalization::IsNormalized::Yes
}

/// Like [`nfc`], but shares text that is already normalized.
pub(crate) fn shared_nfc(text: &Arc<str>) -> Arc<str> {
    if is_nfc(text) { text.clone() } else { nfc(text) }
}

/// Normalizes text to NFC.
pub(crate) fn nfc(text: &str) -> Arc<str> {
    if is_nfc(text) {
        text.into()
    } else {
        text.nfc().collect::<String>().into()
    }
}

impl From<Data> for Value {
    fn from(data: Data) -> Self {
        Self {
            data,
            marks: Marks::NONE,
        }
    }
}

/// Constructors.
impl Value {
    /// A typed null.
    pub fn null(ty: Type) -> Self {
        Data::Null(ty).into()
    }

    /// An unknown value without refinements.
    pub fn unknown(ty: Type) -> Self {
        Data::Unknown(ty, None).into()
    }

    /// An unknown value of unknown type.
    pub fn dynamic() -> Self {
        Self::unknown(Type::Dynamic)
    }

    /// A bool.
    pub fn bool(value: bool) -> Self {
        Data::Bool(value).into()
    }

    /// A number.
    pub fn number(value: impl Into<Number>) -> Self {
        Data::Number(value.into()).into()
    }

    /// A string, normalized to NFC.
    pub fn string(text: impl AsRef<str>) -> Self {
        Data::String(nfc(text.as_ref())).into()
    }

    /// Like [`Value::string`], but does not copy text that is already in NFC.
    pub fn shared_string(text: &Arc<str>) -> Self {
        Data::String(shared_nfc(text)).into()
    }

    /// The empty collection, tuple or object of type `ty`, or null if the type has no empty value.
    pub fn empty(ty: &Type) -> Self {
        match ty {
            Type::List(element) => Self::list(Type::clone(element), Vec::new()),
            Type::Set(element) => Self::set(Type::clone(element), Vec::new()),
            Type::Map(element) => Self::map_of(Type::clone(element), BTreeMap::new()),
            Type::Tuple(items) if items.is_empty() => Self::tuple(Vec::new()),
            Type::Object(object) if object.attrs().is_empty() => Self::object_of(BTreeMap::new()),
            _ => Self::null(ty.clone()),
        }
    }

    /// A list. Each item must already have the type `element`.
    pub fn list(element: Type, items: Vec<Value>) -> Self {
        Data::List(element, Items::new(items)).into()
    }

    /// A set. Duplicates are removed, and nested marks move to the set itself, as in go-cty.
    pub fn set(element: Type, items: Vec<Value>) -> Self {
        let (items, marks) = set_order::set_elements(items);
        Value {
            data: Data::Set(element, Items::new(items)),
            marks,
        }
    }

    /// A map. Keys are normalized to NFC, and the last of any duplicates wins.
    pub fn map<K: AsRef<str>>(element: Type, entries: impl IntoIterator<Item = (K, Value)>) -> Self {
        let entries = entries.into_iter().map(|(key, value)| (nfc(key.as_ref()), value));
        Self::map_of(element, entries.collect())
    }

    /// A map whose keys are already in NFC.
    pub fn map_of(element: Type, entries: BTreeMap<Arc<str>, Value>) -> Self {
        Data::Map(element, Entries::new(entries)).into()
    }

    /// A tuple.
    pub fn tuple(items: Vec<Value>) -> Self {
        Data::Tuple(Items::new(items)).into()
    }

    /// An object. Names are normalized to NFC, and the last of any duplicates wins.
    pub fn object<K: AsRef<str>>(attrs: impl IntoIterator<Item = (K, Value)>) -> Self {
        let attrs = attrs.into_iter().map(|(name, value)| (nfc(name.as_ref()), value));
        Self::object_of(attrs.collect())
    }

    /// Like [`Value::object`], but does not copy names that are already in NFC.
    pub fn shared_object<'n>(attrs: impl IntoIterator<Item = (&'n Arc<str>, Value)>) -> Self {
        let attrs = attrs.into_iter().map(|(name, value)| (shared_nfc(name), value));
        Self::object_of(attrs.collect())
    }

    /// An object whose names are already in NFC.
    #[inline]
    pub fn object_of(attrs: BTreeMap<Arc<str>, Value>) -> Self {
        Data::Object(Entries::new(attrs)).into()
    }
}

/// Accessors.
impl Value {
    /// The contents without the marks. Check [`Value::marks`] before displaying them.
    pub fn data(&self) -> &Data {
        &self.data
    }

    /// The cached properties of a large collection. Other values have none.
    fn cache(&self) -> Option<&Cache> {
        match &self.data {
            Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => {
                items.cache.get(items.weight())
            }
            Data::Map(_, entries) | Data::Object(entries) => entries.cache.get(entries.weight()),
            _ => None,
        }
    }

    /// Like [`Value::cache`], for tuples and objects, whose type follows from their contents alone.
    fn structural_cache(&self) -> Option<&Cache> {
        match &self.data {
            Data::Tuple(_) | Data::Object(_) => self.cache(),
            _ => None,
        }
    }

    /// The value's type. For a tuple or object it is built on demand, and cached if the value is large.
    pub fn ty(&self) -> Type {
        match self.structural_cache() {
            Some(cache) => cache.ty.get_or_init(|| self.build_type()).clone(),
            None => self.build_type(),
        }
    }

    fn build_type(&self) -> Type {
        match &self.data {
            Data::Null(ty) | Data::Unknown(ty, _) => ty.clone(),
            Data::Bool(_) => Type::Bool,
            Data::Number(_) => Type::Number,
            Data::String(_) => Type::String,
            Data::List(element, _) => Type::list(element.clone()),
            Data::Set(element, _) => Type::set(element.clone()),
            Data::Map(element, _) => Type::map(element.clone()),
            Data::Tuple(items) => Type::tuple(items.iter().map(Value::ty)),
            Data::Object(attrs) => Type::object(attrs.iter().map(|(name, value)| (name.clone(), value.ty()))),
        }
    }

    /// The number of collection levels in the value: 0 for a string, 1 for a list of strings. Constant time.
    pub fn depth(&self) -> u32 {
        match &self.data {
            Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => items.summary.depth + 1,
            Data::Map(_, entries) | Data::Object(entries) => entries.summary.depth + 1,
            _ => 0,
        }
    }

    /// Whether the value is a known null.
    pub fn is_null(&self) -> bool {
        matches!(self.data, Data::Null(_))
    }

    /// Whether the value itself is known. It may still contain unknown values.
    pub fn is_known(&self) -> bool {
        !matches!(self.data, Data::Unknown(..))
    }

    /// Whether the value and all nested values are known. Takes constant time.
    pub fn is_wholly_known(&self) -> bool {
        match &self.data {
            Data::Unknown(..) => false,
            Data::Null(_) | Data::Bool(_) | Data::Number(_) | Data::String(_) => true,
            Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => !items.summary.unknown,
            Data::Map(_, entries) | Data::Object(entries) => !entries.summary.unknown,
        }
    }

    /// Whether the value is guaranteed not to be null, even if it is unknown.
    pub fn is_not_null(&self) -> bool {
        match &self.data {
            Data::Null(_) => false,
            Data::Unknown(_, refinement) => refinement.as_ref().is_some_and(|refinement| refinement.not_null),
            _ => true,
        }
    }

    /// The refinement of an unknown value.
    pub fn refinement(&self) -> Option<&Refinement> {
        match &self.data {
            Data::Unknown(_, refinement) => refinement.as_deref(),
            _ => None,
        }
    }

    /// The contents of a known bool.
    pub fn as_bool(&self) -> Option<bool> {
        match &self.data {
            Data::Bool(value) => Some(*value),
            _ => None,
        }
    }

    /// The contents of a known number.
    pub fn as_number(&self) -> Option<&Number> {
        match &self.data {
            Data::Number(number) => Some(number),
            _ => None,
        }
    }

    /// The contents of a known string.
    pub fn as_str(&self) -> Option<&Arc<str>> {
        match &self.data {
            Data::String(text) => Some(text),
            _ => None,
        }
    }

    /// The elements of a known list, set or tuple, in order.
    pub fn as_items(&self) -> Option<&[Value]> {
        match &self.data {
            Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => Some(items),
            _ => None,
        }
    }

    /// The elements of a known map or object by key.
    pub fn as_entries(&self) -> Option<&BTreeMap<Arc<str>, Value>> {
        match &self.data {
            Data::Map(_, entries) | Data::Object(entries) => Some(entries),
            _ => None,
        }
    }

    /// An attribute of a known object, with the object's marks added.
    #[inline]
    pub fn attr(&self, name: &str) -> Option<Value> {
        match &self.data {
            Data::Object(attrs) => attrs.get(name).map(|value| value.clone().with_marks(self.marks)),
            _ => None,
        }
    }
}

/// Marks.
impl Value {
    /// The top-level marks.
    pub fn marks(&self) -> Marks {
        self.marks
    }

    /// The union of the top-level and nested marks. Takes constant time.
    pub fn marks_deep(&self) -> Marks {
        let nested = match &self.data {
            Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => items.summary.marks,
            Data::Map(_, entries) | Data::Object(entries) => entries.summary.marks,
            _ => Marks::NONE,
        };
        self.marks.union(nested)
    }

    /// Adds top-level marks.
    #[must_use]
    pub fn with_marks(mut self, marks: Marks) -> Self {
        self.marks = self.marks.union(marks);
        self
    }

    /// Replaces the top-level marks.
    #[must_use]
    pub fn with_only_marks(mut self, marks: Marks) -> Self {
        self.marks = marks;
        self
    }

    /// Removes and returns the top-level marks.
    pub fn unmark(mut self) -> (Self, Marks) {
        let marks = std::mem::take(&mut self.marks);
        (self, marks)
    }

    /// Removes all marks, including nested ones, and returns their union.
    pub fn unmark_deep(self) -> (Self, Marks) {
        let marks = self.marks_deep();
        if marks.is_empty() {
            return (self, marks);
        }
        (self.map_marks(&mut |_| Marks::NONE), marks)
    }

    /// Replaces the marks of each part with the result of `change`, children first. It does not descend into containers
    /// that have no nested marks.
    #[must_use]
    pub fn map_marks(self, change: &mut dyn FnMut(Marks) -> Marks) -> Self {
        let data = match &self.data {
            Data::List(element, items) if !items.summary.marks.is_empty() => {
                Data::List(element.clone(), items.map_marks(change))
            }
            Data::Tuple(items) if !items.summary.marks.is_empty() => Data::Tuple(items.map_marks(change)),
            Data::Map(element, entries) if !entries.summary.marks.is_empty() => {
                Data::Map(element.clone(), entries.map_marks(change))
            }
            Data::Object(entries) if !entries.summary.marks.is_empty() => {
                Data::Object(entries.map_marks(change))
            }
            other => other.clone(),
        };
        Value {
            data,
            marks: change(self.marks),
        }
    }
}

/// Redacts sensitive and ephemeral values.
impl fmt::Debug for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.marks.contains(crate::Mark::Sensitive) {
            return f.write_str("(sensitive value)");
        }
        if self.marks.contains(crate::Mark::Ephemeral) {
            return f.write_str("(ephemeral value)");
        }

        match &self.data {
            Data::Null(ty) => write!(f, "null({ty})"),
            Data::Unknown(ty, None) => write!(f, "unknown({ty})"),
            Data::Unknown(ty, Some(refinement)) => write!(f, "unknown({ty}, {refinement:?})"),
            Data::Bool(value) => write!(f, "{value}"),
            Data::Number(number) => write!(f, "{number}"),
            Data::String(text) => write!(f, "{text:?}"),
            Data::List(_, items) => write!(f, "list{:?}", &***items),
            Data::Set(_, items) => write!(f, "set{:?}", &***items),
            Data::Tuple(items) => write!(f, "{:?}", &***items),
            Data::Map(_, entries) => write!(f, "map{:?}", ***entries),
            Data::Object(entries) => write!(f, "{:?}", ***entries),
        }
    }
}
