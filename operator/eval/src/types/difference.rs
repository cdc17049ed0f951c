//! Describes the first difference between the types of a conditional's two results.

use std::mem::discriminant;

use ashlar_value::Type;

/// Returns the path to the first difference, followed by the difference itself.
pub(crate) fn describe_difference(if_true: &Type, if_false: &Type) -> String {
    let (mut a, mut b) = (if_true, if_false);
    let mut path = String::new();
    while discriminant(a) == discriminant(b) {
        if let Some(difference) = shape_difference(a, b) {
            return path + &difference;
        }
        let mut pairs = children(a).into_iter().zip(children(b));
        let Some(((label, left), (_, right))) = pairs.find(|(left, right)| left != right) else {
            break;
        };
        path.extend(["in ", &label, ", "]);
        (a, b) = (left, right);
    }
    let (a, b) = (a.friendly_name(), b.friendly_name());
    format!("{path}the true result has type {a} and the false result has type {b}")
}

/// Lists the directly nested types with their labels.
fn children(ty: &Type) -> Vec<(String, &Type)> {
    match ty {
        Type::Object(object) => object
            .attrs()
            .iter()
            .map(|attr| (format!("attribute {:?}", attr.name), &attr.ty))
            .collect(),
        Type::Tuple(items) => items
            .iter()
            .enumerate()
            .map(|(index, ty)| (format!("element {index}"), ty))
            .collect(),
        _ => Vec::from_iter(ty.element().map(|element| ("the elements".to_owned(), element))),
    }
}

/// Explains why the children of two types cannot be paired.
fn shape_difference(a: &Type, b: &Type) -> Option<String> {
    match (a, b) {
        (Type::Tuple(a), Type::Tuple(b)) if a.len() != b.len() => Some(format!(
            "the tuples have different lengths, {} and {}",
            a.len(),
            b.len()
        )),
        (Type::Object(a), Type::Object(b)) => {
            [("true", a, b), ("false", b, a)]
                .into_iter()
                .find_map(|(branch, own, other)| {
                    let name = &own
                        .attrs()
                        .iter()
                        .find(|attr| other.get(&attr.name).is_none())?
                        .name;
                    Some(format!("only the {branch} result has the attribute {name:?}"))
                })
        }
        _ => None,
    }
}
