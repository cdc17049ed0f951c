//! Type conversion and unification.
//!
//! A conversion is planned from the two types, then applied to the value, so all elements of a collection share one
//! plan. A *safe* conversion succeeds for every known value. An *unsafe* one, such as string to number, can fail.
//!
//! | Module | Contents |
//! |---|---|
//! | `plan` | Plans a conversion from the two types |
//! | `run` | Applies a plan to a value |
//! | `unknown` | Converts null and unknown values |
//! | `unify` | Finds a common type for several types |
//! | `message` | Explains why two types have no conversion |
//!
//! Behavior reference: go-cty `cty/convert`.

mod message;
mod plan;
mod run;
mod unify;
mod unknown;

use std::fmt;

use crate::{Marks, Path, Type, Value, describe};

pub use message::mismatch;
use plan::Safety;

/// A failed conversion. The caller adds the source range.
#[derive(Clone, Debug, PartialEq)]
pub struct ConvertError {
    /// The path to the part that could not be converted.
    pub path: Path,
    /// The reason. It includes a value only if it comes from [`convert_described`].
    pub message: String,
}

impl fmt::Display for ConvertError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for ConvertError {}

/// Converts a value, preserving marks and allowing unsafe conversions. Missing optional attributes become null. Where
/// `to` is dynamic, the value keeps its own type.
pub fn convert(value: &Value, to: &Type) -> Result<Value, ConvertError> {
    if *to == Type::Dynamic || value.has_cached_type(to) {
        return Ok(value.clone());
    }

    let has_type = if to.has_optional() {
        crate::ops::has_exact_type(value, &to.without_optional())
    } else {
        crate::ops::has_exact_type(value, to)
    };
    if has_type {
        return Ok(value.clone());
    }

    let from = value.ty();
    match plan::plan(&from, to, Safety::Unsafe) {
        Some(plan) => run::run(&plan, value),
        None => Err(ConvertError {
            path: Path::root(),
            message: mismatch(&from, to),
        }),
    }
}

/// Like [`convert()`], but the message also names the path and the value that failed, unless they are sensitive or
/// ephemeral. `inherited` holds marks that were removed from the value or from its container.
pub fn convert_described(value: &Value, to: &Type, inherited: Marks) -> Result<Value, ConvertError> {
    convert(value, to).map_err(|error| describe_error(error, value, to, inherited))
}

/// Adds the path and the failing value to the message of `error`, or removes anything that could reveal a hidden value.
fn describe_error(error: ConvertError, value: &Value, to: &Type, inherited: Marks) -> ConvertError {
    let ConvertError { path, mut message } = error;
    let failed_primitive = path
        .apply(value)
        .ok()
        .filter(|part| part.is_known() && part.ty().is_primitive());

    // A value is hidden if it is sensitive or ephemeral. The path and the original message can both reveal its keys, so
    // the path is dropped, and any message that could name a key is replaced.
    if describe::placeholder(inherited).is_some() || describe::has_hidden_keys(value) {
        let marks = inherited.union(value.marks_deep());
        if !is_possible(&value.ty(), to) {
            message = message::explain(marks, &value.ty(), to);
        } else if failed_primitive.is_none() {
            message = format!("cannot convert {} to {to}", describe::value(value, marks));
        }
        return ConvertError {
            path: Path::root(),
            message,
        };
    }

    if let Some(part) = failed_primitive {
        message = format!("{message}; the value is {}", describe::value(&part, inherited));
    }
    if !path.is_root() {
        message = format!("at {path}: {message}");
    }
    ConvertError { path, message }
}

/// Whether the types are equal or have a conversion that cannot fail.
pub fn is_safe(from: &Type, to: &Type) -> bool {
    from == to || plan::plan(from, to, Safety::Safe).is_some()
}

/// Whether the types are equal or have a conversion, which may fail for some values.
pub fn is_possible(from: &Type, to: &Type) -> bool {
    from == to || plan::plan(from, to, Safety::Unsafe).is_some()
}

/// Finds a type that all `types` convert to, allowing unsafe conversions. Returns `None` if there is none or `types` is
/// empty.
///
/// If `types` mixes the dynamic type with structural types, the result is dynamic. go-cty then converts each value to
/// an unknown of dynamic type, whereas [`convert()`] leaves each value unchanged.
pub fn unify(types: &[Type]) -> Option<Type> {
    unify::unify(types, Safety::Unsafe)
}

/// Like [`unify()`], but allows only safe conversions.
pub fn unify_safe(types: &[Type]) -> Option<Type> {
    unify::unify(types, Safety::Safe)
}

#[cfg(test)]
mod tests;
