//! Evaluates one line of console input to text.
//!
//! The output matches that of `terraform console`.

use ashlar_diag::{Diag, Diags};
use ashlar_syntax::Expr;
use ashlar_value::{Data, Value};

use crate::display::{
    type_value::{TYPE_ATTRIBUTE, contains_type_value},
    value::format_value,
};
use crate::expr::evaluate;
use crate::scope::Scope;

/// Evaluates an expression and formats it as a console does, without a final newline. The text is empty on error.
pub fn evaluate_for_console(expr: &Expr, scope: &dyn Scope) -> (String, Diags) {
    let (value, mut diags) = evaluate(expr, scope);
    if diags.has_errors() {
        return (String::new(), diags);
    }

    // The result of the `type` function contains the text to print.
    if let Data::Object(attrs) = value.data()
        && let Some(text) = attrs.get(TYPE_ATTRIBUTE).and_then(Value::as_str)
    {
        return (text.to_string(), diags);
    }
    if contains_type_value(&value.ty()) {
        let detail = "The result of the type function cannot be part of another value. Call it on its own.";
        diags.push(Diag::error("Invalid use of type function", detail).at(expr.span));
        return (String::new(), diags);
    }

    (format_value(&value), diags)
}

#[cfg(test)]
mod tests {
    use ashlar_diag::Diags;
    use ashlar_funcs::FunctionContext;
    use ashlar_value::Value;

    use super::evaluate_for_console;
    use crate::{MapScope, Reference, Scope, fixture::expr};

    /// A console scope without any names.
    struct Console(MapScope);

    impl Scope for Console {
        fn lookup(&self, reference: &Reference<'_>) -> Result<Value, Diags> {
            self.0.lookup(reference)
        }

        fn caps(&self) -> &dyn FunctionContext {
            self.0.caps()
        }

        fn dialect(&self) -> ashlar_value::Dialect {
            ashlar_value::Dialect::Terraform
        }

        fn is_console(&self) -> bool {
            true
        }
    }

    fn check(text: &str, expected: &str) {
        let (actual, diags) = evaluate_for_console(&expr(text), &Console(MapScope::empty()));
        assert!(!diags.has_errors(), "{text}: {diags}");
        assert_eq!(actual, expected, "{text}");
    }

    #[test]
    fn values_and_types() {
        check("[1, \"a\"]", "[\n  1,\n  \"a\",\n]");
        check("type([1, null])", "tuple([\n    number,\n    dynamic,\n])");
        check("(type({ a = {} }))", "object({\n    a: object({}),\n})");
        check("type([type(1)])", "tuple([\n    type,\n])");
        check("true ? [type(1)][0] : type(\"a\")", "number");
        check("try(type(\"a\"), 1)", "string");
    }

    #[test]
    fn a_type_cannot_be_used_inside_a_value() {
        let summaries = |text: &str, scope: &dyn Scope| {
            let (_, diags) = evaluate_for_console(&expr(text), scope);
            diags
                .iter()
                .map(|diag| diag.summary.to_string())
                .collect::<Vec<_>>()
        };
        let console = Console(MapScope::empty());
        for (text, expected) in [
            ("[type(1)]", "Invalid use of type function"),
            ("upper(type(1))", "Invalid function argument"),
            ("\"a${type(1)}\"", "Invalid template interpolation value"),
            ("type(1) + 1", "Invalid operand"),
        ] {
            assert_eq!(summaries(text, &console), [expected], "{text}");
        }
        assert_eq!(
            summaries("type(1)", &MapScope::empty()),
            ["Call to unknown function"]
        );
    }
}
