//! Interprets the attributes that decide whether CI runs a test.
//!
//! Doubt counts against the test: an attribute in `cfg_attr` always applies, and an unknown `cfg` option excludes its item.

use syn::punctuated::Punctuated;
use syn::{Attribute, Expr, ExprLit, Lit, Meta, Token};

/// The `cfg` options of CI's test builds that have no value.
const FLAGS: [(&str, bool); 4] = [
    ("test", true),
    ("unix", true),
    ("windows", false),
    ("debug_assertions", false),
];
/// The `cfg` options of CI's test builds that have one value.
const VALUES: [(&str, &str); 4] = [
    ("target_arch", "x86_64"),
    ("target_env", "gnu"),
    ("target_family", "unix"),
    ("target_os", "linux"),
];

/// Whether the attribute is `#[test]` or `#[tokio::test]`.
pub(super) fn is_test(attribute: &Attribute) -> bool {
    let segments = attribute.path().segments.iter();
    let names = Vec::from_iter(segments.map(|segment| segment.ident.to_string()));

    names == ["test"] || names == ["tokio", "test"]
}

pub(super) fn is_ignored(attributes: &[Attribute]) -> bool {
    expand_all(attributes).any(|attribute| attribute.path().is_ident("ignore"))
}

/// Whether every `cfg` among the attributes holds in CI.
pub(super) fn is_compiled(attributes: &[Attribute]) -> bool {
    expand_all(attributes)
        .filter(|attribute| attribute.path().is_ident("cfg"))
        .all(|condition| evaluate(&condition) == Some(true))
}

/// Replaces a `cfg_attr` with the attributes that it can apply.
pub(in crate::repository::tidy) fn expand(attribute: Meta) -> Vec<Meta> {
    if !attribute.path().is_ident("cfg_attr") {
        return vec![attribute];
    }

    let after_condition = arguments(&attribute).into_iter().flatten().skip(1);
    after_condition.flat_map(expand).collect()
}

fn expand_all(attributes: &[Attribute]) -> impl Iterator<Item = Meta> {
    attributes
        .iter()
        .flat_map(|attribute| expand(attribute.meta.clone()))
}

fn arguments(attribute: &Meta) -> Option<Punctuated<Meta, Token![,]>> {
    let list = attribute.require_list().ok()?;

    list.parse_args_with(Punctuated::parse_terminated).ok()
}

/// The value of a `cfg` predicate in CI, or `None` if it has an unknown option.
fn evaluate(predicate: &Meta) -> Option<bool> {
    let name = predicate.path().get_ident()?.to_string();

    match predicate {
        Meta::Path(_) => look_up(&FLAGS, &name),
        // CI enables all features.
        Meta::NameValue(_) if name == "feature" => Some(true),
        Meta::NameValue(option) => match &option.value {
            Expr::Lit(ExprLit {
                lit: Lit::Str(value), ..
            }) => Some(look_up(&VALUES, &name)? == value.value()),
            _ => None,
        },
        Meta::List(_) => {
            let operands: Option<Vec<bool>> = arguments(predicate)?.iter().map(evaluate).collect();
            combine(&name, &operands?)
        }
    }
}

fn combine(operator: &str, operands: &[bool]) -> Option<bool> {
    match (operator, operands) {
        ("all" | "cfg", _) => Some(!operands.contains(&false)),
        ("any", _) => Some(operands.contains(&true)),
        ("not", [operand]) => Some(!operand),
        _ => None,
    }
}

fn look_up<T: Copy>(options: &[(&str, T)], name: &str) -> Option<T> {
    let (_, value) = options.iter().find(|(option, _)| *option == name)?;

    Some(*value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_conditions_that_are_known_to_hold_in_ci_compile() {
        for (attribute, expected) in [
            ("inline", true),
            ("cfg(test)", true),
            (r#"cfg(all(test, target_os = "linux", feature = "a"))"#, true),
            ("cfg(any(windows, unix))", true),
            ("cfg(not(windows))", true),
            ("cfg(any())", false),
            ("cfg(false)", false),
            ("cfg(debug_assertions)", false),
            (r#"cfg(target_os = "macos")"#, false),
            (r#"cfg(not(feature = "a"))"#, false),
            ("cfg(nightly)", false),
            ("cfg(not(nightly))", false),
            ("cfg_attr(unix, cfg(windows))", false),
        ] {
            let function: syn::ItemFn = syn::parse_str(&format!("#[{attribute}] fn a() {{}}")).unwrap();

            assert_eq!(is_compiled(&function.attrs), expected, "{attribute}");
        }
    }
}
