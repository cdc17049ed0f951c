//! Finds and measures the parts of values that are still in use, from their reference counts.
//!
//! Values share their strings, elements and types through `Arc`. The parent module *tracks* the result of an expression
//! by holding a clone of its `Arc`. If that clone is the only reference left, the run no longer uses the value, and its
//! memory no longer counts towards the limit.

use std::{
    collections::{HashMap, HashSet},
    sync::Arc,
};

use ashlar_value::{Data, Entries, Items, ObjectType, Type, Value};
use foldhash::fast::RandomState;

/// The size of an element without its parts.
const ELEMENT_BYTES: usize = 64;

/// A reference to a part of a value or type that can be shared.
pub(super) enum Allocation {
    Text(Arc<str>),
    Items(Arc<Items>),
    Entries(Arc<Entries>),
    ElementType(Arc<Type>),
    TupleType(Arc<[Type]>),
    ObjectType(Arc<ObjectType>),
}

/// The address of an allocation, and the number of references to it.
struct Identity {
    address: usize,
    references: usize,
}

/// Returns the size of the tracked allocations that are still in use, including their parts. Shared parts count once.
///
/// An allocation is in use if something other than `tracked` refers to it. A list that is no longer in use can still
/// have elements that are. Afterwards, `tracked` holds only the outermost allocations that are in use, the *roots*.
pub(super) fn measure_live(tracked: &mut Vec<Allocation>) -> u64 {
    // First, drop each allocation that only this function refers to, and examine its parts instead.
    let mut pending = std::mem::take(tracked);
    let mut live = HashMap::<usize, Allocation, RandomState>::default();
    while let Some(allocation) = pending.pop() {
        let address = allocation.identity().address;
        // A part can seem to be in use until its last parent is dropped, which queues it again.
        live.remove(&address);
        if allocation.identity().references == 1 {
            allocation.push_parts(&mut pending);
        } else {
            live.insert(address, allocation);
        }
    }

    // Then add up the live allocations and their parts.
    let mut bytes = 0;
    let mut visit = |allocation: &Allocation, pending: &mut Vec<Allocation>| {
        bytes += allocation.size() as u64;
        allocation.push_parts(pending);
    };
    live.values().for_each(|root| visit(root, &mut pending));
    let mut shared = HashSet::<usize, RandomState>::default();
    while let Some(part) = pending.pop() {
        let Identity { address, references } = part.identity();
        // One reference is the parent's, and one is `part`.
        let is_shared = references > 2;
        if is_shared {
            let is_first_visit = shared.insert(address);
            // A part that is also a root is already counted. It is no longer outermost, so it leaves the roots.
            if !is_first_visit || live.remove(&address).is_some() {
                continue;
            }
        }
        visit(&part, &mut pending);
    }

    tracked.extend(live.into_values());
    bytes
}

impl Allocation {
    /// The allocations that a value refers to directly.
    pub(super) fn of(value: &Value) -> impl Iterator<Item = Self> {
        let (contents, ty) = match value.data() {
            Data::Bool(_) | Data::Number(_) => (None, None),
            Data::Null(ty) | Data::Unknown(ty, _) => (None, Some(ty)),
            Data::String(text) => (Some(Self::Text(text.clone())), None),
            Data::List(ty, items) | Data::Set(ty, items) => (Some(Self::Items(items.clone())), Some(ty)),
            Data::Tuple(items) => (Some(Self::Items(items.clone())), None),
            Data::Map(ty, entries) => (Some(Self::Entries(entries.clone())), Some(ty)),
            Data::Object(entries) => (Some(Self::Entries(entries.clone())), None),
        };
        contents.into_iter().chain(ty.and_then(Self::of_type))
    }

    fn of_type(ty: &Type) -> Option<Self> {
        match ty {
            Type::Dynamic | Type::Bool | Type::Number | Type::String => None,
            Type::List(element) | Type::Set(element) | Type::Map(element) => {
                Some(Self::ElementType(element.clone()))
            }
            Type::Tuple(types) => Some(Self::TupleType(types.clone())),
            Type::Object(object) => Some(Self::ObjectType(object.clone())),
        }
    }

    fn identity(&self) -> Identity {
        fn of<T: ?Sized>(shared: &Arc<T>) -> Identity {
            Identity {
                address: Arc::as_ptr(shared).addr(),
                references: Arc::strong_count(shared),
            }
        }

        match self {
            Self::Text(text) => of(text),
            Self::Items(items) => of(items),
            Self::Entries(entries) => of(entries),
            Self::ElementType(element) => of(element),
            Self::TupleType(types) => of(types),
            Self::ObjectType(object) => of(object),
        }
    }

    /// The size without the parts, by the same estimate as [`Value::own_size`].
    fn size(&self) -> usize {
        match self {
            Self::Text(text) => text.len(),
            Self::Items(items) => items.len() * ELEMENT_BYTES,
            Self::Entries(entries) if entries.is_empty() => 0,
            Self::Entries(entries) => entries.len() * ELEMENT_BYTES + Value::MAP_OVERHEAD,
            Self::ElementType(_) => ELEMENT_BYTES,
            Self::TupleType(types) => types.len() * ELEMENT_BYTES,
            Self::ObjectType(object) => object.attrs().len() * ELEMENT_BYTES,
        }
    }

    fn push_parts(&self, parts: &mut Vec<Self>) {
        match self {
            Self::Text(_) => {}
            Self::Items(items) => parts.extend(items.iter().flat_map(Self::of)),
            Self::Entries(entries) => {
                parts.extend(entries.keys().cloned().map(Self::Text));
                parts.extend(entries.values().flat_map(Self::of));
            }
            Self::ElementType(element) => parts.extend(Self::of_type(element)),
            Self::TupleType(types) => parts.extend(types.iter().filter_map(Self::of_type)),
            Self::ObjectType(object) => {
                parts.extend(object.attrs().iter().map(|attr| Self::Text(attr.name.clone())));
                parts.extend(object.attrs().iter().filter_map(|attr| Self::of_type(&attr.ty)));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text() -> Value {
        Value::string("x".repeat(1000))
    }

    #[test]
    fn a_part_counts_after_its_container_is_dropped() {
        let part = text();
        let container = Value::object([("a", Value::tuple(vec![part.clone(), text()]))]);
        let mut tracked = Vec::from_iter([&part, &container, &part].into_iter().flat_map(Allocation::of));
        assert_eq!(measure_live(&mut tracked), 704 + 3 * 64 + 1 + 2000);
        assert_eq!(tracked.len(), 1);
        drop(container);
        assert_eq!(measure_live(&mut tracked), 1000);
        drop(part);
        assert_eq!((measure_live(&mut tracked), tracked.len()), (0, 0));
    }

    #[test]
    fn shared_parts_count_once() {
        let value = (0..40).fold(text(), |value, _| Value::tuple(vec![value.clone(), value]));
        let null = Value::null(Type::tuple(vec![Type::String; 10]));
        let both = Value::tuple(vec![value, null.clone(), null]);
        let mut tracked = Vec::from_iter(Allocation::of(&both));
        assert_eq!(measure_live(&mut tracked), 1000 + (80 + 10 + 3) * 64);
    }
}
