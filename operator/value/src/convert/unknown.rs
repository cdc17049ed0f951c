//! Converts null and unknown values, which have a type and refinements but no content.
//!
//! A *refinement* is a constraint on an unknown value, such as a bound on its length. [`replace_dynamic`] finds the
//! type of the result: an unknown `list(string)` that is converted to `set(any)` becomes a `set(string)`.
//! [`convert_unknown`] then transfers the refinements that remain true.

use std::borrow::Cow;

use crate::{Refinement, Type, Value, ops};

use super::{plan::Safety, unify::unify};

/// How the members of a container are addressed. Conversion never changes this.
#[derive(PartialEq)]
enum Layout {
    Named,
    Sequential,
}

fn layout(ty: &Type) -> Option<Layout> {
    match ty {
        Type::Map(_) | Type::Object(_) => Some(Layout::Named),
        Type::List(_) | Type::Set(_) | Type::Tuple(_) => Some(Layout::Sequential),
        _ => None,
    }
}

/// Returns the member types of a tuple or object type.
fn fixed_members(ty: &Type) -> Option<Vec<Type>> {
    match ty {
        Type::Tuple(items) => Some(items.to_vec()),
        Type::Object(object) => Some(object.attrs().iter().map(|attr| attr.ty.clone()).collect()),
        _ => None,
    }
}

/// Returns an unknown of type `to` that keeps the nullness and length bounds of `value`.
///
/// Conversion preserves the number of members, except that a set can merge them into as few as one.
pub(super) fn convert_unknown(value: &Value, from: &Type, to: Type) -> Value {
    let source = ops::range(value);
    let mut result = Refinement {
        not_null: source.not_null,
        ..Refinement::default()
    };

    if to.is_collection() && layout(from) == layout(&to) {
        let exact = fixed_members(from).map(|members| members.len() as u64);
        let max_guaranteed = if matches!(to, Type::Set(_)) { 1 } else { u64::MAX };
        result.length_min = exact
            .or(source.length_min)
            .map(|length| length.min(max_guaranteed));
        result.length_max = exact.or(source.length_max);
    }
    ops::unknown_refined(to, result)
}

/// The position of a member type within a container type.
#[derive(Clone, Copy)]
enum Slot<'a> {
    Element,
    Attribute(&'a str),
    Item { index: usize, length: usize },
}

impl Slot<'_> {
    /// Returns the type of the members of `source` that a conversion puts in this slot.
    fn source_type(self, source: &Type) -> Option<Cow<'_, Type>> {
        let member = match (self, source) {
            (Self::Item { index, length }, Type::Tuple(items)) if items.len() == length => items.get(index),
            (Self::Item { .. }, _) => None,
            (Self::Attribute(name), Type::Object(object)) => object.get(name).map(|attr| &attr.ty),
            _ if source.is_collection() => source.element(),
            _ => return unify(&fixed_members(source)?, Safety::Unsafe).map(Cow::Owned),
        };
        member.map(Cow::Borrowed)
    }
}

/// Rebuilds a type with each of its direct member types replaced.
fn map_slots(ty: &Type, replace: impl Fn(Slot<'_>, &Type) -> Type) -> Type {
    match ty {
        Type::List(element) => Type::list(replace(Slot::Element, element)),
        Type::Set(element) => Type::set(replace(Slot::Element, element)),
        Type::Map(element) => Type::map(replace(Slot::Element, element)),
        Type::Tuple(items) => {
            let length = items.len();
            Type::tuple(
                items
                    .iter()
                    .enumerate()
                    .map(|(index, item)| replace(Slot::Item { index, length }, item)),
            )
        }
        Type::Object(object) => Type::object(
            object
                .attrs()
                .iter()
                .map(|attr| (attr.name.clone(), replace(Slot::Attribute(&attr.name), &attr.ty))),
        ),
        _ => ty.clone(),
    }
}

/// Replaces each dynamic (`any`) part of `to` with the corresponding part of `from`.
pub(super) fn replace_dynamic(from: &Type, to: &Type) -> Type {
    match to {
        Type::Dynamic => from.clone(),
        _ if from == to || *from == Type::Dynamic => to.clone(),
        _ if layout(from) == layout(to) => map_slots(to, |slot, member| match slot.source_type(from) {
            Some(source) => replace_dynamic(&source, member),
            None => member.clone(),
        }),
        // The layouts differ, so `from` cannot convert to this object type. That happens when a map converts to an
        // object whose optional attribute does not suit the map's elements. Terraform then yields an empty object type.
        Type::Object(_) => Type::object::<&str>([]),
        _ => to.clone(),
    }
}
