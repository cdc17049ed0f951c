//! Adds refinements to unknown values, and computes the range of any value.

use std::sync::Arc;

use crate::{Bound, Data, Number, Refinement, Type, Value, ops::OpError};

use super::{equal::number_le, equal::number_lt};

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
    let Data::Unknown(ty, previous) = value.data() else {
        return Ok(value);
    };
    if *ty == Type::Dynamic {
        return Ok(value);
    }
    let mut current = previous.as_deref().cloned().unwrap_or_default();
    narrow(ty, &mut current, refinement)?;
    let marks = value.marks();
    Ok(refined_value(ty, current).with_marks(marks))
}

/// Merges `refinement` into `current`, ignoring constraints that do not apply to `ty`.
pub(crate) fn narrow(ty: &Type, current: &mut Refinement, refinement: &Refinement) -> Result<(), OpError> {
    current.not_null |= refinement.not_null;
    match ty {
        Type::String => {
            if let Some(prefix) = &refinement.prefix {
                narrow_prefix(current, &crate::value::nfc(prefix))?;
            }
        }
        Type::Number => {
            if let Some(bound) = &refinement.min {
                narrow_min(current, bound);
            }
            if let Some(bound) = &refinement.max {
                narrow_max(current, bound);
            }
            check_bounds(current)?;
        }
        Type::List(_) | Type::Set(_) | Type::Map(_) => narrow_length(current, refinement)?,
        _ => {}
    }
    Ok(())
}

fn narrow_prefix(current: &mut Refinement, prefix: &Arc<str>) -> Result<(), OpError> {
    let previous = current.prefix.as_deref().unwrap_or_default();
    if !(previous.starts_with(&**prefix) || prefix.starts_with(previous)) {
        return Err(OpError::new("the string has conflicting prefix refinements"));
    }
    if prefix.len() > previous.len() {
        current.prefix = Some(prefix.clone());
    }
    Ok(())
}

fn narrow_min(current: &mut Refinement, bound: &Bound) {
    if bound.value.is_infinite() && bound.value.sign() < 0 {
        return;
    }
    let tighter = current.min.as_ref().is_none_or(|previous| {
        let lower_or_same = number_le(&previous.value, &bound.value);
        if bound.inclusive && !previous.inclusive {
            number_lt(&previous.value, &bound.value)
        } else {
            lower_or_same
        }
    });
    if tighter {
        current.min = Some(bound.clone());
    }
}

fn narrow_max(current: &mut Refinement, bound: &Bound) {
    if bound.value.is_infinite() && bound.value.sign() > 0 {
        return;
    }
    let tighter = current.max.as_ref().is_none_or(|previous| {
        let higher_or_same = number_le(&bound.value, &previous.value);
        if bound.inclusive && !previous.inclusive {
            number_lt(&bound.value, &previous.value)
        } else {
            higher_or_same
        }
    });
    if tighter {
        current.max = Some(bound.clone());
    }
}

/// Rejects contradictory bounds. As in go-cty 1.18, equal bounds are rejected only if exactly one is inclusive.
pub(crate) fn check_bounds(current: &Refinement) -> Result<(), OpError> {
    let (Some(min), Some(max)) = (&current.min, &current.max) else {
        return Ok(());
    };
    let fits = if min.inclusive == max.inclusive {
        number_le(&min.value, &max.value)
    } else {
        number_lt(&min.value, &max.value)
    };
    if fits {
        Ok(())
    } else {
        Err(OpError::new("the lower bound is greater than the upper bound"))
    }
}

fn narrow_length(current: &mut Refinement, refinement: &Refinement) -> Result<(), OpError> {
    let min = current
        .length_min
        .unwrap_or(0)
        .max(refinement.length_min.unwrap_or(0));
    let max = current
        .length_max
        .unwrap_or(u64::MAX)
        .min(refinement.length_max.unwrap_or(u64::MAX));
    if min > max {
        return Err(OpError::new("the minimum length exceeds the maximum length"));
    }
    current.length_min = (min > 0).then_some(min);
    current.length_max = (max < i64::MAX.unsigned_abs()).then_some(max);
    Ok(())
}

/// Builds the value that a refinement describes. It is known if the refinement allows only one value.
pub(crate) fn refined_value(ty: &Type, current: Refinement) -> Value {
    if current.not_null {
        if let (Some(min), Some(max)) = (&current.min, &current.max)
            && min.inclusive
            && max.inclusive
            && min.value == max.value
        {
            return Value::number(min.value.clone());
        }
        let length = current
            .length_max
            .filter(|max| *max == current.length_min.unwrap_or(0));
        match (ty, length) {
            (Type::List(_) | Type::Set(_) | Type::Map(_), Some(0)) => return Value::empty(ty),
            (Type::List(element), Some(length)) if length <= MAX_COLLAPSED_LENGTH => {
                let unknown = Value::unknown(Type::clone(element));
                let length = usize::try_from(length).unwrap_or(0);
                return Value::list(Type::clone(element), vec![unknown; length]);
            }
            (Type::Set(element), Some(1)) => {
                return Value::set(Type::clone(element), vec![Value::unknown(Type::clone(element))]);
            }
            _ => {}
        }
    }
    let current = (!current.is_empty()).then(|| Arc::new(current));
    Data::Unknown(ty.clone(), current).into()
}

/// Returns the refinement of an unknown value, or the exact bounds of a known one. Marks are ignored. The range of null
/// is unconstrained, so check [`Value::is_null`] first.
pub fn range(value: &Value) -> Refinement {
    let mut range = Refinement::not_null();
    match value.data() {
        Data::Null(_) => range.not_null = false,
        Data::Unknown(_, refinement) => return refinement.as_deref().cloned().unwrap_or_default(),
        Data::Number(number) => {
            let bound = Bound::inclusive(number.clone());
            range.min = Some(bound.clone());
            range.max = Some(bound);
        }
        Data::String(text) => range.prefix = Some(text.clone()),
        Data::List(_, items) => set_exact_length(&mut range, items.len()),
        Data::Map(_, entries) => set_exact_length(&mut range, entries.len()),
        Data::Set(_, items) if items.len() <= 1 || value.is_wholly_known() => {
            set_exact_length(&mut range, items.len())
        }
        Data::Bool(_) | Data::Set(..) | Data::Tuple(_) | Data::Object(_) => {}
    }
    range
}

fn set_exact_length(range: &mut Refinement, length: usize) {
    range.length_min = Some(length as u64);
    range.length_max = Some(length as u64);
}

/// The lower bound, or negative infinity if there is none.
pub(super) fn lower_bound(refinement: &Refinement) -> Number {
    refinement
        .min
        .as_ref()
        .map_or_else(|| Number::infinity(true), |bound| bound.value.clone())
}

/// The upper bound, or infinity if there is none.
pub(super) fn upper_bound(refinement: &Refinement) -> Number {
    refinement
        .max
        .as_ref()
        .map_or_else(|| Number::infinity(false), |bound| bound.value.clone())
}
