//! Compares the results of one expression for different variables.

use std::cmp::Ordering;

use ashlar_value::{Bound, Data, Mark, Number, Refinement, Type, Value};

/// Checks that `known` is a possible final value of `unknown`. The error describes the first contradiction.
pub(crate) fn check_consistent(unknown: &Value, known: &Value) -> Result<(), String> {
    match (unknown.data(), known.data()) {
        (Data::Unknown(ty, refinement), _) => {
            if !may_become(ty, &known.ty()) {
                return Err(format!("the type changed from {ty} to {}", known.ty()));
            }
            refinement
                .as_deref()
                .map_or(Ok(()), |refinement| check_refinement(refinement, known))
        }
        (Data::Null(a), Data::Null(b)) if may_become(a, b) => Ok(()),
        (Data::List(_, a), Data::List(_, b)) | (Data::Tuple(a), Data::Tuple(b)) if a.len() == b.len() => a
            .iter()
            .zip(b.iter())
            .try_for_each(|(a, b)| check_consistent(a, b)),
        (Data::Set(a_element, a), Data::Set(b_element, b)) => {
            if !may_become(a_element, b_element) {
                return Err(format!(
                    "the element type changed from {a_element} to {b_element}"
                ));
            }
            // Unknown elements may turn out to be equal to each other, or to known ones.
            let (certain, uncertain): (Vec<_>, Vec<_>) = a.iter().partition(|item| item.is_wholly_known());
            match certain.iter().find(|item| {
                !b.iter()
                    .any(|candidate| check_consistent(item, candidate).is_ok())
            }) {
                Some(item) => Err(format!("the set no longer contains {item:?}")),
                None if b.len() > certain.len() + uncertain.len() => Err("the set became larger".to_owned()),
                None => Ok(()),
            }
        }
        (Data::Map(_, a), Data::Map(_, b)) | (Data::Object(a), Data::Object(b)) => {
            if !a.keys().eq(b.keys()) {
                return Err(format!("{:?} became {:?}", a.keys(), b.keys()));
            }
            a.values()
                .zip(b.values())
                .try_for_each(|(a, b)| check_consistent(a, b))
        }
        _ if unknown == known => Ok(()),
        _ => Err(format!("{unknown:?} became {known:?}")),
    }
}

fn check_refinement(refinement: &Refinement, known: &Value) -> Result<(), String> {
    let length = match known.data() {
        Data::Null(_) if refinement.not_null => {
            return Err("a value refined as not null became null".to_owned());
        }
        // The other refinements apply only if the value is not null.
        Data::Null(_) => return Ok(()),
        Data::List(_, items) | Data::Set(_, items) => Some(items.len() as u64),
        Data::Map(_, entries) => Some(entries.len() as u64),
        _ => None,
    };
    let prefix = refinement.prefix.as_deref().unwrap_or("");
    let has_prefix = known.as_str().is_none_or(|text| text.starts_with(prefix));
    let in_bounds = known
        .as_number()
        .is_none_or(|number| is_within_bounds(refinement, number));
    let has_length = length.is_none_or(|length| {
        refinement.length_min.is_none_or(|min| min <= length)
            && refinement.length_max.is_none_or(|max| length <= max)
    });
    if has_prefix && in_bounds && has_length {
        Ok(())
    } else {
        Err(format!("{known:?} violates {refinement:?}"))
    }
}

fn is_within_bounds(refinement: &Refinement, number: &Number) -> bool {
    let within = |bound: Option<&Bound>, side: Ordering| {
        bound.is_none_or(|bound| match number.compare(&bound.value) {
            Ordering::Equal => bound.inclusive,
            order => order == side,
        })
    };
    within(refinement.min.as_ref(), Ordering::Greater) && within(refinement.max.as_ref(), Ordering::Less)
}

/// Whether a value with the planned type `before` may have the final type `after`.
pub(crate) fn may_become(before: &Type, after: &Type) -> bool {
    match (before, after) {
        (Type::Dynamic, _) | (_, Type::Dynamic) => true,
        (Type::List(a), Type::List(b)) | (Type::Set(a), Type::Set(b)) | (Type::Map(a), Type::Map(b)) => {
            may_become(a, b)
        }
        (Type::Tuple(a), Type::Tuple(b)) => {
            a.len() == b.len() && a.iter().zip(b.iter()).all(|(a, b)| may_become(a, b))
        }
        (Type::Object(a), Type::Object(b)) => {
            let (a, b) = (a.attrs(), b.attrs());
            a.len() == b.len()
                && a.iter()
                    .zip(b)
                    .all(|(a, b)| a.name == b.name && may_become(&a.ty, &b.ty))
        }
        // As in Terraform, unification infers dynamic parts from the other operands. The inferred type can be wrong, but
        // only between primitive types.
        (a, b) => a == b || a.is_primitive() && b.is_primitive(),
    }
}

/// Checks that every part in which `one` and `other` differ is sensitive in `marked`, the marked version of `one`.
pub(crate) fn check_marked(one: &Value, other: &Value, marked: &Value) -> Result<(), String> {
    if one == other || marked.marks().contains(Mark::Sensitive) {
        return Ok(());
    }
    match (one.data(), other.data(), marked.data()) {
        (Data::List(_, a), Data::List(_, b), Data::List(_, c))
        | (Data::Tuple(a), Data::Tuple(b), Data::Tuple(c))
            if a.len() == b.len() && a.len() == c.len() =>
        {
            let rest = b.iter().zip(c.iter());
            a.iter()
                .zip(rest)
                .try_for_each(|(a, (b, c))| check_marked(a, b, c))
        }
        (Data::Map(_, a), Data::Map(_, b), Data::Map(_, c))
        | (Data::Object(a), Data::Object(b), Data::Object(c))
            if a.keys().eq(b.keys()) && a.keys().eq(c.keys()) =>
        {
            let rest = b.values().zip(c.values());
            a.values()
                .zip(rest)
                .try_for_each(|(a, (b, c))| check_marked(a, b, c))
        }
        _ => Err(format!("{one:?} differs from {other:?} but is not sensitive")),
    }
}
