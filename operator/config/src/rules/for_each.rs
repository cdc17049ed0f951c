//! The requirements on a `for_each` value.
//!
//! The elements become instance keys, which are displayed and stored. The value must therefore be a map or a set of
//! strings, and must not be sensitive or ephemeral.
//!
//! A `provider` block is checked while the configuration is loaded. Resources, actions and module calls are checked
//! during validation.
//!
//! Behavior reference: Terraform `eval_for_each.go`.

use ashlar_diag::{Diag, DiagKind, Diags};
use ashlar_syntax::Expr;
use ashlar_value::{Data, Dialect, Mark, Type, Value};

pub(crate) const EPHEMERAL_REPETITION: &str =
    "The value is ephemeral and could change between plan and apply. Use a non-ephemeral value.";

pub(crate) const INVALID_FOR_EACH: &str = DiagKind::InvalidForEach.summary();

const SENSITIVE_KEYS: &str = "The for_each value is sensitive, and instance addresses would reveal its \
    keys. Use a map with non-sensitive keys; its values can be sensitive.";

/// Checks that a value can supply instance keys, as far as it is known.
pub(crate) fn check_for_each_value(value: &Value, expr: &Expr, dialect: Dialect) -> Diags {
    let error = |summary: &'static str, detail: &str| Diag::error(summary, detail).at(expr.span);
    let wrong_kind = |actual: &str| {
        let detail =
            format!("Instance keys cannot be taken from {actual}. Give for_each a map or a string set.");
        error(INVALID_FOR_EACH, &detail).into()
    };
    let invalid_set = match dialect {
        Dialect::Terraform => "Invalid for_each set argument",
        Dialect::OpenTofu => INVALID_FOR_EACH,
    };

    let mut mark_errors = Diags::new();
    if value.marks().contains(Mark::Sensitive) {
        mark_errors.push(error(INVALID_FOR_EACH, SENSITIVE_KEYS));
    }
    if value.marks().contains(Mark::Ephemeral) {
        mark_errors.push(error(INVALID_FOR_EACH, EPHEMERAL_REPETITION));
    }
    if mark_errors.has_errors() {
        return mark_errors;
    }

    match value.data() {
        Data::Set(ty, items)
            if value.is_wholly_known() && items.iter().any(|item| item.as_str().is_none()) =>
        {
            let detail = match ty {
                Type::String => {
                    "Filter null out of this set. Each element names an instance, and null is not a name."
                }
                _ => &format!(
                    "A for_each set must contain strings, but its element type is {}. Convert the elements \
                     to strings, or use a map.",
                    ty.friendly_name()
                ),
            };
            error(invalid_set, detail).into()
        }
        Data::Map(..)
        | Data::Object(_)
        | Data::Set(..)
        | Data::Unknown(Type::Dynamic | Type::Map(_) | Type::Object(_) | Type::Set(_), _) => Diags::new(),
        Data::Null(_) => wrong_kind("null"),
        _ => wrong_kind(&format!("a value of type {}", value.ty().friendly_name())),
    }
}
