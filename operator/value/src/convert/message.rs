//! Error messages for types that have no conversion.

use crate::{Marks, Type, describe};

/// Explains why type `from` cannot be converted to `to`, naming the first incompatible part.
pub fn mismatch(from: &Type, to: &Type) -> String {
    explain(Marks::NONE, from, to)
}

/// Like [`mismatch`], for a value whose keys have the marks `keys`.
pub(super) fn explain(keys: Marks, from: &Type, to: &Type) -> String {
    match (from, to) {
        (Type::Object(from), Type::Object(to)) => {
            for expected in to.attrs() {
                match from.get(&expected.name) {
                    None if expected.optional => {}
                    None => return format!("the object lacks the attribute {:?}", expected.name),
                    Some(actual)
                        if actual.ty != expected.ty && !super::is_possible(&actual.ty, &expected.ty) =>
                    {
                        return format!(
                            "attribute {:?}: {}",
                            expected.name,
                            explain(keys, &actual.ty, &expected.ty)
                        );
                    }
                    Some(_) => {}
                }
            }
            generic_message(&Type::Object(from.clone()), &Type::Object(to.clone()))
        }
        (Type::Tuple(from), Type::Tuple(to)) if from.len() != to.len() => {
            format!(
                "a tuple of {} elements is required, but this one has {}",
                to.len(),
                from.len()
            )
        }
        (Type::Tuple(from), Type::Tuple(to)) => element_mismatch(keys, from.iter().zip(to.iter()))
            .unwrap_or_else(|| "the tuple element types do not match".to_owned()),
        (Type::Tuple(from), Type::List(to) | Type::Set(to)) => {
            element_mismatch(keys, from.iter().map(|from| (from, &**to)))
                .unwrap_or_else(|| "the elements have no common type".to_owned())
        }
        (Type::Object(from), Type::Map(to)) => from
            .attrs()
            .iter()
            .find(|attr| !super::is_possible(&attr.ty, to))
            .map_or_else(
                || "the elements have no common type".to_owned(),
                |attr| {
                    format!(
                        "element {}: {}",
                        describe::string(&attr.name, keys),
                        explain(keys, &attr.ty, to)
                    )
                },
            ),
        (Type::List(from) | Type::Set(from), Type::List(to) | Type::Set(to))
        | (Type::Map(from), Type::Map(to)) => {
            format!("in each element: {}", explain(keys, from, to))
        }
        _ => generic_message(from, to),
    }
}

fn element_mismatch<'a>(keys: Marks, pairs: impl Iterator<Item = (&'a Type, &'a Type)>) -> Option<String> {
    pairs
        .enumerate()
        .find(|(_, (from, to))| !super::is_possible(from, to))
        .map(|(index, (from, to))| format!("element {index}: {}", explain(keys, from, to)))
}

fn generic_message(from: &Type, to: &Type) -> String {
    match to {
        Type::Bool | Type::Number if from.is_primitive() => format!("expected a {}", to.friendly_name()),
        _ => format!("expected {}, found {}", to.friendly_name(), from.friendly_name()),
    }
}
