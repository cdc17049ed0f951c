//! Type unification: finds a common type for several types, such as the arms of a conditional.
//!
//! For example, `number` and `string` unify to `string`, and `tuple([string])` and `tuple([string, number])` unify to
//! `list(string)`. A *member* is an element or an attribute. Tuples and objects are *structural* types, because each
//! member has its own type.
//!
//! Types of the same kind are unified through their members. Most other combinations resolve to one of the inputs.

use std::{
    cmp::Ordering,
    collections::{BTreeSet, HashSet},
};

use super::plan::{Safety, member_types, plan};
use crate::Type;

/// Returns the common type of `types`, if there is one. Repeated types have no effect, but order can matter.
pub(super) fn unify(types: &[Type], safety: Safety) -> Option<Type> {
    use Constructor::{Dynamic, List, Map, Object, Set, Tuple};

    let (first, rest) = types.split_first()?;
    if rest.iter().all(|ty| ty == first) {
        return Some(first.clone());
    }

    // `by_preference` is at least quadratic, so it must receive only distinct types.
    let mut seen = HashSet::new();
    let types: Vec<&Type> = types.iter().filter(|ty| seen.insert(*ty)).collect();
    let mut kinds: Vec<Constructor> = types.iter().copied().map(constructor).collect();
    kinds.sort_unstable();
    kinds.dedup();

    // The fallback: the most general of the input types to which all of them convert.
    let preferred = || {
        let mut candidates = by_preference(&types).into_iter();
        candidates.find(|to| all_convert(&types, to, safety)).cloned()
    };
    match kinds.as_slice() {
        [List | Tuple | Map | Object | Set, Dynamic] => Some(Type::Dynamic),
        [List] => unify_as_collection(&types, Type::list, safety),
        [Set] => unify_as_collection(&types, Type::set, safety),
        [Map] => unify_as_collection(&types, Type::map, safety),
        [Tuple] => unify_structural(&types, Type::list, safety),
        [Object] => unify_structural(&types, Type::map, safety),
        [List, Tuple] => unify_mixed(&types, Type::list, safety).or_else(preferred),
        [Map, Object] => unify_mixed(&types, Type::map, safety).or_else(preferred),
        _ if kinds.contains(&Tuple) && kinds.contains(&Object) => None,
        _ => preferred(),
    }
}

/// Unifies the members of all types into the element type of one `collection`.
fn unify_as_collection(types: &[&Type], collection: fn(Type) -> Type, safety: Safety) -> Option<Type> {
    let elements: Vec<Type> = types.iter().copied().flat_map(members).collect();
    let common = collection(unify(&elements, safety)?);
    all_convert(types, &common, safety).then_some(common)
}

/// Unifies only tuples, or only objects, member by member. Falls back to a `collection` if the layouts differ or an
/// input does not convert to the result, but not if corresponding members have no common type.
fn unify_structural(types: &[&Type], collection: fn(Type) -> Type, safety: Safety) -> Option<Type> {
    let (first, rest) = types.split_first()?;
    if rest.iter().all(|ty| same_layout(first, ty)) {
        let rows: Vec<_> = types.iter().copied().map(member_types).collect();
        let unify_column = |index: usize| {
            let column: Vec<Type> = rows.iter().map(|row| row[index].clone()).collect();
            unify(&column, safety)
        };
        let unified: Option<Vec<Type>> = (0..rows.first()?.len()).map(unify_column).collect();
        let common = with_members(first, unified?);
        if all_convert(types, &common, safety) {
            return Some(common);
        }
    }
    unify_as_collection(types, collection, safety)
}

/// Unifies lists with tuples, or maps with objects. The tuples or objects are first unified into one `collection`,
/// which replaces each of them in the input order.
fn unify_mixed(types: &[&Type], collection: fn(Type) -> Type, safety: Safety) -> Option<Type> {
    let structural: Vec<&Type> = types.iter().copied().filter(|ty| !ty.is_collection()).collect();
    let replacement = unify_as_collection(&structural, collection, safety)?;
    let collections: Vec<Type> = types
        .iter()
        .map(|&ty| if ty.is_collection() { ty } else { &replacement })
        .cloned()
        .collect();
    unify(&collections, safety)
}

fn all_convert(types: &[&Type], to: &Type, safety: Safety) -> bool {
    types
        .iter()
        .all(|&from| from == to || plan(from, to, safety).is_some())
}

/// The outermost kind of a type. The slice patterns in [`unify`] depend on the order of the variants.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Constructor {
    Primitive,
    List,
    Tuple,
    Map,
    Object,
    Set,
    Dynamic,
}

fn constructor(ty: &Type) -> Constructor {
    match ty {
        Type::Bool | Type::Number | Type::String => Constructor::Primitive,
        Type::List(_) => Constructor::List,
        Type::Tuple(_) => Constructor::Tuple,
        Type::Map(_) => Constructor::Map,
        Type::Object(_) => Constructor::Object,
        Type::Set(_) => Constructor::Set,
        Type::Dynamic => Constructor::Dynamic,
    }
}

fn members(ty: &Type) -> Vec<Type> {
    member_types(ty).into_owned()
}

/// A tuple or object type with the layout of `ty` and other member types.
fn with_members(ty: &Type, members: Vec<Type>) -> Type {
    match ty {
        Type::Object(object) => {
            Type::object(object.attrs().iter().map(|attr| attr.name.clone()).zip(members))
        }
        _ => Type::tuple(members),
    }
}

/// Whether the types have the same rank and, for tuples and objects, the same length or attribute names.
fn same_layout(a: &Type, b: &Type) -> bool {
    match (a, b) {
        (Type::Tuple(a), Type::Tuple(b)) => a.len() == b.len(),
        (Type::Object(a), Type::Object(b)) => {
            let [a, b] = [a, b].map(|object| object.attrs().iter().map(|attr| &attr.name));
            a.eq(b)
        }
        _ => rank(a) == rank(b),
    }
}

/// Orders the types as candidates for the common type, from the most general to the least: `string` precedes `number`.
///
/// The order is built in tiers. A type joins a tier when all more general types are in earlier tiers. Within a tier, types
/// are ordered by the position of their last more general type, then by input order.
///
/// [`generality`] is not transitive, so it can have cycles. Types in or below a cycle never join a tier, and are omitted.
///
/// For example, `[number, bool, string]` has the tiers `[string]` and `[number, bool]`.
fn by_preference<'t>(types: &[&'t Type]) -> Vec<&'t Type> {
    let indexes = || 0..types.len();
    let more_general_than = |ty: &&Type| {
        indexes()
            .filter(|other| generality(types[*other], ty).is_gt())
            .collect()
    };
    let more_general: Vec<Vec<usize>> = types.iter().map(more_general_than).collect();

    // The position of each type in `sorted`, counting from 1.
    let mut positions: Vec<Option<usize>> = vec![None; types.len()];
    let mut sorted = Vec::new();
    loop {
        let unsorted = indexes().filter(|index| positions[*index].is_none());
        let sort_key = |index: usize| Some((last_position(&more_general[index], &positions)?, index));
        let tier: BTreeSet<_> = unsorted.filter_map(sort_key).collect();
        if tier.is_empty() {
            return sorted;
        }

        for (_, index) in tier {
            sorted.push(types[index]);
            positions[index] = Some(sorted.len());
        }
    }
}

/// The highest position of the types with these indexes, or 0 if there are none. Returns `None` if one has no position yet.
fn last_position(indexes: &[usize], positions: &[Option<usize>]) -> Option<usize> {
    let mut last = 0;
    for &index in indexes {
        last = last.max(positions[index]?);
    }
    Some(last)
}

/// The family of a type, and its rank in that family. A higher rank is more general.
fn rank(ty: &Type) -> (Constructor, u8) {
    match ty {
        Type::Dynamic => (Constructor::Dynamic, 0),
        Type::Bool | Type::Number => (Constructor::Primitive, 0),
        Type::String => (Constructor::Primitive, 1),
        Type::Set(_) => (Constructor::List, 0),
        Type::Tuple(_) => (Constructor::List, 1),
        Type::List(_) => (Constructor::List, 2),
        Type::Object(_) => (Constructor::Map, 0),
        Type::Map(_) => (Constructor::Map, 1),
    }
}

/// Compares by rank, then by members. Every type is more general than `any`. Unrelated types compare as equal.
fn generality(a: &Type, b: &Type) -> Ordering {
    let (family_a, rank_a) = rank(a);
    let (family_b, rank_b) = rank(b);
    if family_a != family_b {
        return (*a != Type::Dynamic).cmp(&(*b != Type::Dynamic));
    }
    if !same_layout(a, b) {
        return rank_a.cmp(&rank_b);
    }

    // The members that differ must agree on the direction.
    let pairs = members(a).into_iter().zip(members(b));
    let mut directions = pairs
        .map(|(a, b)| generality(&a, &b))
        .filter(|direction| direction.is_ne());
    match directions.next() {
        Some(first) if directions.all(|other| other == first) => first,
        _ => Ordering::Equal,
    }
}
