//! Plans a conversion from the source and target types.
//!
//! A [`Plan`] here is unrelated to a Terraform plan. It says how to convert each member of a value, and [`super::run`]
//! executes it. For example, the plan from `tuple([string, number])` to `list(string)` keeps the first element and
//! converts the second. The *dynamic* type is Terraform's `any`. To *unify* types is to find one to which all of them
//! convert.

use std::borrow::Cow;

use crate::{ObjectAttr, Type};

use super::unify::unify;

/// Which conversions are allowed.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Safety {
    /// Only conversions that cannot fail.
    Safe,
    /// Also conversions that fail for some values.
    Unsafe,
}

/// A conversion: the target type, and one action for each member of the result.
pub(super) struct Plan {
    /// The target type, including optional attributes.
    pub(super) to: Type,
    /// The source type is dynamic, so planning must be repeated for the actual value.
    pub(super) deferred: bool,
    /// The actions in member order. The elements of a source collection share a single action.
    pub(super) members: Vec<Action>,
    /// Set if converted elements of different types are unified afterwards.
    pub(super) reunify: Option<Safety>,
}

/// The treatment of one element or attribute.
pub(super) enum Action {
    /// The member already has the target type.
    Keep,
    Convert(Plan),
    /// The member is an optional attribute that must be absent from the value, or the conversion fails. Either the
    /// source is an object type without that attribute, or it is a map whose elements cannot convert to the
    /// attribute's type.
    Reject,
}

impl Action {
    /// Returns `None` if the types have no conversion.
    pub(super) fn between(from: &Type, to: &Type, safety: Safety) -> Option<Self> {
        if from == to {
            Some(Self::Keep)
        } else {
            plan(from, to, safety).map(Self::Convert)
        }
    }
}

/// Classifies a conversion by the outermost types alone. Returns `None` if they are incompatible.
fn outer_safety(from: &Type, to: &Type) -> Option<Safety> {
    use Type::{Bool, Dynamic, List, Map, Number, Object, Set, String, Tuple};
    match (from, to) {
        (Tuple(from), Tuple(to)) => (from.len() == to.len()).then_some(Safety::Safe),
        (_, Dynamic)
        | (Bool | Number, String)
        | (Set(_) | Tuple(_), List(_) | Set(_))
        | (List(_), List(_))
        | (Map(_), Map(_))
        | (Object(_), Map(_) | Object(_)) => Some(Safety::Safe),
        (Dynamic, _) | (String, Bool | Number) | (List(_), Set(_)) | (Map(_), Object(_)) => {
            Some(Safety::Unsafe)
        }
        _ => None,
    }
}

/// The types of a tuple's elements or an object's attributes, or the one element type of a collection. Empty for other types.
pub(super) fn member_types(ty: &Type) -> Cow<'_, [Type]> {
    match ty {
        Type::Tuple(items) => Cow::Borrowed(&items[..]),
        Type::Object(object) => object.attrs().iter().map(|attr| attr.ty.clone()).collect(),
        _ => Cow::Borrowed(ty.element().map(std::slice::from_ref).unwrap_or_default()),
    }
}

/// Plans the conversion between two different types. Returns `None` if there is none.
pub(super) fn plan(from: &Type, to: &Type, safety: Safety) -> Option<Plan> {
    if outer_safety(from, to)? == Safety::Unsafe && safety == Safety::Safe {
        return None;
    }

    let deferred = *from == Type::Dynamic;
    let action = |from: &Type, to: &Type| Action::between(from, to, safety);
    let mut reunify = None;
    let members: Option<Vec<Action>> = match to {
        _ if deferred => Some(Vec::new()),
        Type::Dynamic | Type::Bool | Type::Number | Type::String => Some(Vec::new()),
        Type::Tuple(targets) => member_types(from)
            .iter()
            .zip(targets.iter())
            .map(|(from, to)| action(from, to))
            .collect(),
        Type::Object(object) => object
            .attrs()
            .iter()
            .map(|attr| attribute_action(from, attr, safety))
            .collect(),
        Type::List(element) | Type::Set(element) | Type::Map(element) => {
            let sources = member_types(from);
            let element = element_type(from, &sources, element, safety)?;
            let nested = element.is_collection() || matches!(element, Type::Object(_));
            // If the element type contains `any`, the converted elements can have different types, but a collection
            // needs a single one. In the following cases, the elements are therefore unified after their conversion.
            reunify = match (from, to, nested) {
                (Type::Tuple(_), Type::List(_), _) | (Type::Object(_), _, true) => Some(Safety::Unsafe),
                (Type::Map(_), _, true) => Some(Safety::Safe),
                _ => None,
            };
            sources.iter().map(|source| action(source, &element)).collect()
        }
    };

    Some(Plan {
        to: to.clone(),
        deferred,
        members: members?,
        reunify,
    })
}

/// Plans one attribute of the target. `from` is an object or a map.
fn attribute_action(from: &Type, attr: &ObjectAttr, safety: Safety) -> Option<Action> {
    let omitted = || attr.optional.then_some(Action::Reject);
    match from {
        Type::Object(source) => match source.get(&attr.name) {
            Some(source) => Action::between(&source.ty, &attr.ty, safety),
            None => omitted(),
        },
        _ => Action::between(from.element()?, &attr.ty, safety).or_else(omitted),
    }
}

/// The element type of the resulting collection. If `declared` is `any` and the source is a tuple or object, this is the
/// common type of its `members`.
fn element_type(from: &Type, members: &[Type], declared: &Type, safety: Safety) -> Option<Type> {
    let is_dynamic = |ty: &Type| *ty == Type::Dynamic;
    if !is_dynamic(declared) || from.is_collection() || members.is_empty() {
        return Some(declared.clone());
    }

    // For a tuple, the common type may remain dynamic only if all of its members are dynamic.
    let common = unify(members, safety)?;
    let is_resolved =
        !is_dynamic(&common) || matches!(from, Type::Object(_)) || members.iter().all(is_dynamic);
    is_resolved.then_some(common)
}
