//! Describes the first difference between the types of a conditional's two results.

use std::mem::discriminant;

use ashlar_value::{ObjectType, Type};

/// Returns the path to the first difference, followed by the difference itself.
pub(crate) fn describe_difference(if_true: &Type, if_false: &Type) -> String {
    let mut a = if_true;
    let mut b = if_false;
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
        a = left;
        b = right;
    }

    format!(
        "{path}the true result has type {} and the false result has type {}",
        a.friendly_name(),
        b.friendly_name()
    )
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
        Type::List(element) | Type::Set(element) | Type::Map(element) => {
            vec![("the elements".to_owned(), &**element)]
        }
        Type::Dynamic | Type::Bool | Type::Number | Type::String => Vec::new(),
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
            extra_attribute("true", a, b).or_else(|| extra_attribute("false", b, a))
        }
        _ => None,
    }
}

/// Describes the first attribute that the result of `branch` has and the other result lacks.
fn extra_attribute(branch: &str, own: &ObjectType, other: &ObjectType) -> Option<String> {
    let extra = own.attrs().iter().find(|attr| other.get(&attr.name).is_none())?;
    Some(format!(
        "only the {branch} result has the attribute {:?}",
        extra.name
    ))
}
