//! Finds one type that several types can be converted to. The results match go-cty's `convert.Unify`.
//!
//! A compound type is treated as a constructor applied to member types. The set of constructors in the input selects a
//! strategy: unify members by position, pool all members into one collection, or pick one of the input types.

use std::{
    cmp::Ordering,
    collections::{BTreeSet, HashSet},
};

use super::plan::{Safety, member_types, plan};
use crate::Type;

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
fn with_members(ty: &Type, members: impl Iterator<Item = Type>) -> Type {
    match ty {
        Type::Object(object) => {
            Type::object(object.attrs().iter().map(|attr| attr.name.clone()).zip(members))
        }
        _ => Type::tuple(members),
    }
}

/// Returns the common type, or `None` if there is none or `types` is empty.
pub(super) fn unify(types: &[Type], safety: Safety) -> Option<Type> {
    use Constructor::{Dynamic, List, Map, Object, Set, Tuple};
    let first = types.first()?;
    if types.iter().all(|ty| ty == first) {
        return Some(first.clone());
    }
    let mut seen = HashSet::new();
    let inputs = Inputs {
        types: types.iter().filter(|ty| seen.insert(*ty)).collect(),
        safety,
    };
    let constructors: BTreeSet<_> = types.iter().map(constructor).collect();
    match Vec::from_iter(constructors).as_slice() {
        [List | Tuple | Map | Object | Set, Dynamic] => Some(Type::Dynamic),
        [List | Map | Set] => inputs.pool(),
        [Tuple | Object] => inputs.align(),
        [List, Tuple] | [Map, Object] => inputs.pool_structures_first().or_else(|| inputs.pick()),
        mixed if mixed.contains(&Tuple) && mixed.contains(&Object) => None,
        _ => inputs.pick(),
    }
}

/// Distinct types, in order of first appearance.
struct Inputs<'t> {
    types: Vec<&'t Type>,
    safety: Safety,
}

impl Inputs<'_> {
    fn all_convert_to(&self, target: &Type) -> bool {
        self.types
            .iter()
            .all(|ty| *ty == target || plan(ty, target, self.safety).is_some())
    }

    /// The most general input type that all others convert to.
    fn pick(&self) -> Option<Type> {
        by_preference(&self.types)
            .into_iter()
            .find(|target| self.all_convert_to(target))
            .cloned()
    }

    /// A collection whose element type covers every member of every input.
    fn pool(&self) -> Option<Type> {
        let all: Vec<Type> = self.types.iter().copied().flat_map(members).collect();
        let element = unify(&all, self.safety)?;
        let target = match self.types.first()? {
            Type::Map(_) | Type::Object(_) => Type::map(element),
            Type::Set(_) => Type::set(element),
            _ => Type::list(element),
        };
        self.all_convert_to(&target).then_some(target)
    }

    /// Pools the tuples or objects, then unifies the result with the collections.
    fn pool_structures_first(&self) -> Option<Type> {
        let types = self
            .types
            .iter()
            .copied()
            .filter(|ty| !ty.is_collection())
            .collect();
        let pooled = Inputs {
            types,
            safety: self.safety,
        }
        .pool()?;
        let collections = self
            .types
            .iter()
            .map(|ty| if ty.is_collection() { *ty } else { &pooled });
        unify(&Vec::from_iter(collections.cloned()), self.safety)
    }

    /// Unifies corresponding members if all inputs have the same layout, and pools them otherwise.
    fn align(&self) -> Option<Type> {
        let rows: Vec<_> = self.types.iter().copied().map(members).collect();
        let mut layouts = self
            .types
            .iter()
            .zip(&rows)
            .map(|(ty, row)| with_members(ty, row.iter().map(|_| Type::Dynamic)));
        let layout = layouts.next()?;
        if layouts.all(|other| other == layout) {
            let column = |index: usize| Vec::from_iter(rows.iter().map(|row| row[index].clone()));
            let unified: Option<Vec<_>> = (0..rows.first()?.len())
                .map(|index| unify(&column(index), self.safety))
                .collect();
            let target = with_members(&layout, unified?.into_iter());
            if self.all_convert_to(&target) {
                return Some(target);
            }
        }
        self.pool()
    }
}

/// Sorts the types into tiers, each after all more general types. Within a tier, types are ordered by the position of
/// their last more general type, then by input order. Generality is not transitive: types in or below a cycle are omitted.
fn by_preference<'t>(types: &[&'t Type]) -> Vec<&'t Type> {
    let indexes = || 0..types.len();
    let more_general: Vec<Vec<usize>> = types
        .iter()
        .map(|ty| {
            indexes()
                .filter(|other| generality(types[*other], ty).is_gt())
                .collect()
        })
        .collect();
    let mut positions: Vec<Option<usize>> = vec![None; types.len()];
    let mut sorted = Vec::new();
    loop {
        let sort_key = |index: usize| {
            let mut above = more_general[index].iter().map(|other| positions[*other]);
            Some((
                above.try_fold(0, |last, position| Some(position?.max(last)))?,
                index,
            ))
        };
        let tier: BTreeSet<_> = indexes()
            .filter(|index| positions[*index].is_none())
            .filter_map(sort_key)
            .collect();
        if tier.is_empty() {
            return sorted;
        }
        for (_, index) in tier {
            sorted.push(types[index]);
            positions[index] = Some(sorted.len());
        }
    }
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
    let ((family_a, rank_a), (family_b, rank_b)) = (rank(a), rank(b));
    if family_a != family_b {
        return (*a != Type::Dynamic).cmp(&(*b != Type::Dynamic));
    }
    let same_layout = match (a, b) {
        (Type::Tuple(a), Type::Tuple(b)) => a.len() == b.len(),
        (Type::Object(a), Type::Object(b)) => {
            let [a, b] = [a, b].map(|object| object.attrs().iter().map(|attr| &attr.name));
            a.eq(b)
        }
        _ => rank_a == rank_b,
    };
    if !same_layout {
        return rank_a.cmp(&rank_b);
    }
    // The members that differ must agree on the direction.
    let pairs = members(a).into_iter().zip(members(b));
    let mut directions = pairs
        .map(|(a, b)| generality(&a, &b))
        .filter(|direction| direction.is_ne());
    let first = directions.next();
    first
        .filter(|first| directions.all(|other| other == *first))
        .unwrap_or(Ordering::Equal)
}
