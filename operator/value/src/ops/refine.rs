//! Adds refinements to unknown values, and computes the range of any value.
//!
//! A [`Refinement`] is what is already known about an unknown value: that it is not null, the prefix of a string, or
//! the bounds of a number or of a collection's length. It lets a plan decide a condition such as `x != null` before the
//! apply. The *range* of a value is the same information for any value, so the range of 5 has the minimum and maximum
//! 5.

use std::{cmp::Ordering, sync::Arc};

use crate::{Bound, Data, Number, Refinement, Type, Value, ops::OpError, value::shared_nfc};

/// An unknown list of known length becomes a list of unknowns only up to this length. go-cty has no limit, but a few
/// bytes of untrusted input must not allocate gigabytes.
const MAX_COLLAPSED_LENGTH: u64 = 1 << 16;

/// Creates a refined unknown value, or a known value if the refinement allows only one. A contradictory refinement is
/// ignored.
pub fn unknown_refined(ty: Type, refinement: Refinement) -> Value {
    let unknown = Value::unknown(ty);
    refine(unknown.clone(), &refinement).unwrap_or(unknown)
}

/// Refines an unknown value as not null. Other values are unchanged.
pub fn refine_not_null(value: Value) -> Value {
    match value.data() {
        Data::Unknown(..) if !value.is_not_null() => {
            refine(value.clone(), &Refinement::not_null()).unwrap_or(value)
        }
        _ => value,
    }
}

/// Adds a refinement to an unknown value, preserving its marks. Constraints that do not apply to its type are ignored.
/// Known values and dynamic unknowns are unchanged.
///
/// Fails if the constraints contradict each other or the existing refinement.
pub fn refine(value: Value, refinement: &Refinement) -> Result<Value, OpError> {
    match value.data() {
        Data::Unknown(ty, existing) if *ty != Type::Dynamic => {
            let mut combined = existing.as_deref().cloned().unwrap_or_default();
            intersect(&mut combined, refinement, ty).map_err(OpError::new)?;
            Ok(constrained(ty, combined).with_marks(value.marks()))
        }
        _ => Ok(value),
    }
}

/// Narrows `current` by the constraints of `new` that apply to `ty`, or describes their contradiction.
pub(crate) fn intersect(current: &mut Refinement, new: &Refinement, ty: &Type) -> Result<(), &'static str> {
    current.not_null |= new.not_null;
    match (ty, &new.prefix) {
        (Type::Number, _) => {
            tighten(&mut current.min, new.min.as_ref(), Ordering::Greater);
            tighten(&mut current.max, new.max.as_ref(), Ordering::Less);
        }
        (Type::String, Some(prefix)) => match (current.prefix.as_deref().unwrap_or(""), shared_nfc(prefix)) {
            (old, new) if old.starts_with(&*new) => {}
            (old, new) if new.starts_with(old) => current.prefix = Some(new),
            _ => return Err("the string has conflicting prefix refinements"),
        },
        _ if ty.is_collection() => {
            let maximums = current.length_max.into_iter().chain(new.length_max);
            current.length_max = maximums.min().filter(|max| *max < i64::MAX.unsigned_abs());
            current.length_min = current.length_min.max(new.length_min).filter(|min| *min > 0);
        }
        _ => {}
    }
    check_bounds(current)
}

/// Replaces `current` with `new` if `new` is at least as strict. `inward` is how a stricter limit compares with a
/// looser one: `Greater` for a minimum, and `Less` for a maximum.
fn tighten(current: &mut Option<Bound>, new: Option<&Bound>, inward: Ordering) {
    let Some(new) = new else { return };
    let is_lower_bound = inward.is_gt();
    // A minimum of negative infinity, or a maximum of positive infinity, constrains nothing.
    if new.value == Number::infinity(is_lower_bound) {
        return;
    }

    let is_at_least_as_strict = |old: &Bound| {
        new.value.compare(&old.value) == inward
            || (new.value == old.value && (old.inclusive || !new.inclusive))
    };
    if current.as_ref().is_none_or(is_at_least_as_strict) {
        *current = Some(new.clone());
    }
}

/// Fails if a minimum contradicts its maximum. For compatibility, equal exclusive limits are accepted.
pub(crate) fn check_bounds(refinement: &Refinement) -> Result<(), &'static str> {
    if let (Some(min), Some(max)) = (&refinement.min, &refinement.max)
        && min.value.compare(&max.value).is_ge()
        && min != max
    {
        return Err("no number satisfies both limits; widen the range");
    }
    if let (Some(min), Some(max)) = (refinement.length_min, refinement.length_max)
        && min > max
    {
        return Err("the minimum length exceeds the maximum length");
    }
    Ok(())
}

/// Converts a result of [`intersect`] to a value. The value is known if the refinement determines it, and otherwise is
/// an unknown with that refinement.
pub(crate) fn constrained(ty: &Type, refinement: Refinement) -> Value {
    if refinement.not_null {
        if let Some(value) = determined_value(ty, &refinement) {
            return value;
        }
    } else if refinement.is_empty() {
        return Value::unknown(ty.clone());
    }
    Data::Unknown(ty.clone(), Some(Arc::new(refinement))).into()
}

/// Returns the value that a non-null refinement determines, if any. Equal bounds determine a number. An exact length
/// can determine an empty collection, or a list or set of unknown elements.
fn determined_value(ty: &Type, refinement: &Refinement) -> Option<Value> {
    let exact_length = refinement
        .length_max
        .filter(|max| *max == refinement.length_min.unwrap_or(0));
    let unknowns = |element: &Type, count| vec![Value::unknown(element.clone()); count as usize];

    match (ty, exact_length) {
        (_, Some(0)) => Some(Value::empty(ty)),
        (Type::Set(element), Some(1)) => Some(Value::set(Type::clone(element), unknowns(element, 1))),
        (Type::List(element), Some(count @ ..=MAX_COLLAPSED_LENGTH)) => {
            Some(Value::list(Type::clone(element), unknowns(element, count)))
        }
        _ => {
            let min = refinement.min.as_ref()?;
            let is_only_number = min.inclusive && refinement.min == refinement.max;
            is_only_number.then(|| Value::number(min.value.clone()))
        }
    }
}

/// Returns the refinement of an unknown value, or the exact bounds of a known one. Marks are ignored. The range of null
/// is unconstrained, so check [`Value::is_null`] first.
pub fn range(value: &Value) -> Refinement {
    if let Some(refinement) = value.refinement() {
        return refinement.clone();
    }

    let limit = value.as_number().cloned().map(Bound::inclusive);
    let length = possible_lengths(value).and_then(|(min, max)| (min == max).then_some(min));
    Refinement {
        not_null: value.is_not_null(),
        prefix: value.as_str().cloned(),
        min: limit.clone(),
        max: limit,
        length_min: length,
        length_max: length,
    }
}

/// The least and greatest final length of a known collection. Unknown set members can turn out to be duplicates.
fn possible_lengths(value: &Value) -> Option<(u64, u64)> {
    let length = match value.data() {
        Data::Set(_, items) if !value.is_wholly_known() => return Some((1, items.len() as u64)),
        Data::List(_, items) | Data::Set(_, items) => items.len(),
        Data::Map(_, entries) => entries.len(),
        _ => return None,
    };
    Some((length as u64, length as u64))
}

/// Whether a known, non-null value can satisfy the refinement.
pub(super) fn admits(refinement: &Refinement, value: &Value) -> bool {
    match value.data() {
        Data::String(text) => text.starts_with(refinement.prefix.as_deref().unwrap_or("")),
        Data::Number(number) => {
            let satisfies = |bound: &Option<Bound>, inward: Ordering| {
                bound.as_ref().is_none_or(|bound| {
                    number.compare(&bound.value) == inward || (bound.inclusive && *number == bound.value)
                })
            };
            satisfies(&refinement.min, Ordering::Greater) && satisfies(&refinement.max, Ordering::Less)
        }
        _ => possible_lengths(value).is_none_or(|(min, max)| {
            refinement.length_min.unwrap_or(0) <= max && min <= refinement.length_max.unwrap_or(u64::MAX)
        }),
    }
}

/// A closed interval, whose ends can be infinite.
pub(super) struct Interval {
    pub(super) low: Number,
    pub(super) high: Number,
}

/// The interval that contains a known or unknown number.
pub(super) fn interval(value: &Value) -> Interval {
    let Refinement { min, max, .. } = range(value);
    let infinity = Number::infinity(false);
    Interval {
        low: min.map_or_else(|| infinity.negate(), |bound| bound.value),
        high: max.map_or(infinity, |bound| bound.value),
    }
}
