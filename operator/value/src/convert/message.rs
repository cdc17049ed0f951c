//! Error messages for types that have no conversion.

use crate::{Marks, Type, describe};

use super::is_possible;

/// Explains why type `from` cannot be converted to `to`, naming the first incompatible part.
pub fn mismatch(from: &Type, to: &Type) -> String {
    explain(Marks::NONE, from, to)
}

/// Like [`mismatch`], but hides map keys in the message if their marks, `keys`, are sensitive or ephemeral.
pub(super) fn explain<'t>(keys: Marks, mut from: &'t Type, mut to: &'t Type) -> String {
    let mut location = String::new();
    while let Some(part) = find_part(keys, from, to) {
        location += &part.label;
        location += ": ";
        from = part.from;
        to = part.to;
    }
    location + reason(from, to).as_str()
}

/// An element or attribute that cannot be converted.
struct Part<'t> {
    label: String,
    from: &'t Type,
    to: &'t Type,
}

impl<'t> Part<'t> {
    fn new(label: String, from: &'t Type, to: &'t Type) -> Self {
        Self { label, from, to }
    }
}

/// The element or attribute of `from` that prevents the conversion, or `None` if the mismatch is in these two types
/// themselves.
fn find_part<'t>(keys: Marks, from: &'t Type, to: &'t Type) -> Option<Part<'t>> {
    use Type::{List, Map, Object, Set, Tuple};
    let element = |index: usize, source: &'t Type, target: &'t Type| {
        (!is_possible(source, target)).then(|| Part::new(format!("element {index}"), source, target))
    };

    match (from, to) {
        (Map(source), Map(target)) | (List(source) | Set(source), List(target) | Set(target)) => {
            Some(Part::new("in each element".to_owned(), source, target))
        }
        (Tuple(sources), List(target) | Set(target)) => {
            (0..sources.len()).find_map(|index| element(index, &sources[index], target.as_ref()))
        }
        (Tuple(sources), Tuple(targets)) if sources.len() == targets.len() => {
            (0..sources.len()).find_map(|index| element(index, &sources[index], &targets[index]))
        }
        (Object(source), Map(target)) => {
            let attr = source
                .attrs()
                .iter()
                .find(|attr| !is_possible(&attr.ty, target))?;
            let key = describe::string(&attr.name, keys);
            Some(Part::new(format!("element {key}"), &attr.ty, target))
        }
        (Object(source), Object(target)) => {
            let wanted = target.attrs().iter().find(|attr| match source.get(&attr.name) {
                Some(found) => !is_possible(&found.ty, &attr.ty),
                None => !attr.optional,
            })?;
            let found = source.get(&wanted.name)?;
            Some(Part::new(
                format!("attribute {:?}", wanted.name),
                &found.ty,
                &wanted.ty,
            ))
        }
        _ => None,
    }
}

/// Describes the mismatch between two types for which `find_part` finds no inner part.
fn reason(from: &Type, to: &Type) -> String {
    use Type::{Bool, List, Map, Number, Object, Set, Tuple};
    let general = || format!("expected {}, found {}", to.friendly_name(), from.friendly_name());

    match (from, to) {
        (_, Bool | Number) if from.is_primitive() => format!("expected a {}", to.friendly_name()),
        (Tuple(_), List(_) | Set(_)) | (Object(_), Map(_)) => "the elements have no common type".to_owned(),
        (Tuple(sources), Tuple(targets)) if sources.len() != targets.len() => format!(
            "a tuple of {} elements is required, but this one has {}",
            targets.len(),
            sources.len()
        ),
        (Tuple(_), Tuple(_)) => "the tuple element types do not match".to_owned(),
        (Object(source), Object(target)) => target
            .attrs()
            .iter()
            .find(|attr| !attr.optional && source.get(&attr.name).is_none())
            .map_or_else(general, |attr| {
                format!("the object lacks the attribute {:?}", attr.name)
            }),
        _ => general(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Type::{Bool, Dynamic, Number};

    #[test]
    fn message_has_a_location_and_a_reason() {
        let one = |name: &str, ty: Type| Type::object([(name, ty)]);
        let two = |a: Type, b: Type| Type::object([("a", a), ("b", b)]);
        let pair = || Type::tuple([Bool, Number]);
        for (from, to, expected) in [
            (
                Type::list(one("a", Bool)),
                Type::set(two(Number, Bool)),
                r#"in each element: attribute "a": expected a number"#,
            ),
            (
                one("b", Bool),
                two(Bool, Number),
                r#"the object lacks the attribute "a""#,
            ),
            (
                two(Bool, Number),
                Type::map(Bool),
                r#"element "b": expected a bool"#,
            ),
            (pair(), Type::list(Dynamic), "the elements have no common type"),
            (pair(), Type::set(Bool), "element 1: expected a bool"),
            (
                pair(),
                Type::tuple([Number, Bool]),
                "element 0: expected a number",
            ),
            (pair(), pair(), "the tuple element types do not match"),
            (
                pair(),
                Type::tuple([Number]),
                "a tuple of 1 elements is required, but this one has 2",
            ),
            (
                Type::map(Bool),
                one("a", Number),
                "expected object, found map of bool",
            ),
            (
                Type::list(Type::String),
                Type::list(Type::String),
                "in each element: expected string, found string",
            ),
        ] {
            assert_eq!(mismatch(&from, &to), expected);
        }
    }

    #[test]
    fn only_source_keys_are_redacted() {
        let from = Type::object([("a", Type::object([("secret", Bool)]))]);
        let to = Type::object([("a", Type::map(Number))]);
        let key = describe::placeholder(Marks::SENSITIVE).unwrap();
        assert_eq!(
            explain(Marks::SENSITIVE, &from, &to),
            format!(r#"attribute "a": element {key}: expected a number"#)
        );
    }
}
