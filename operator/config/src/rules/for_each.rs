//! The requirements on a `for_each` value.
//!
//! Behavior reference: Terraform `eval_for_each.go`.

use ashlar_diag::{Diag, Diags};
use ashlar_syntax::Expr;
use ashlar_value::{Data, Dialect, Mark, Type, Value};

pub(crate) const EPHEMERAL_REPETITION: &str =
    "The value is ephemeral and could change between plan and apply. Use a non-ephemeral value.";

/// Checks that a value is an unmarked map or set of strings, or could become one.
pub(crate) fn check_for_each_value(value: &Value, expr: &Expr, dialect: Dialect) -> Diags {
    let mut diags = Diags::new();
    let mut fail = |detail: &str| diags.push(Diag::error("Invalid for_each argument", detail).at(expr.span));
    if value.marks().contains(Mark::Sensitive) {
        fail(
            "The for_each value is sensitive, and instance addresses would reveal its keys. Use a map \
             with non-sensitive keys; its values can be sensitive.",
        );
    }
    if value.marks().contains(Mark::Ephemeral) {
        fail(EPHEMERAL_REPETITION);
    }
    if !value.marks().is_empty() {
        return diags;
    }
    match value.data() {
        Data::Null(_) => fail("The for_each value must be a map or a set of strings, but it is null."),
        Data::Unknown(Type::Dynamic | Type::Map(_) | Type::Set(_) | Type::Object(_), _)
        | Data::Map(..)
        | Data::Object(_) => {}
        Data::Set(element, items) => {
            let error = check_set(value, element, items, expr);
            diags.extend(error.map(|diag| match dialect {
                Dialect::Terraform => diag,
                Dialect::OpenTofu => Diag {
                    summary: "Invalid for_each argument".into(),
                    ..diag
                },
            }));
        }
        _ => fail(&format!(
            "The for_each value must be a map or a set of strings, but its type is {}.",
            value.ty().friendly_name()
        )),
    }
    diags
}

fn check_set(value: &Value, element: &Type, items: &[Value], expr: &Expr) -> Option<Diag> {
    if items.is_empty() || !value.is_wholly_known() {
        return None;
    }
    let detail = if *element != Type::String {
        format!(
            "A for_each set must contain strings, but its element type is {}. Convert the elements to \
             strings, or use a map.",
            element.friendly_name()
        )
    } else if items.iter().any(Value::is_null) {
        "A for_each set must not contain null, because its elements become instance keys.".to_owned()
    } else {
        return None;
    };
    Some(Diag::error("Invalid for_each set argument", detail).at(expr.span))
}
