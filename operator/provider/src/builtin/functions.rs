//! `encode_tfvars`, `decode_tfvars` and `encode_expr` of the builtin provider.
//!
//! Behavior reference: Terraform 1.15.5 `internal/builtin/providers/terraform/functions.go`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diags, Sources};
use ashlar_eval::{evaluate_constant, only_arguments, source_text};
use ashlar_port::ProviderFunctionError;
use ashlar_syntax::{is_identifier, parse_file};
use ashlar_value::{
    Refinement, Type, Value, ops,
    schema::{Function, Parameter},
};

pub(super) fn signatures() -> BTreeMap<Arc<str>, Function> {
    let function = |param: &str, ty, unknown, result| Function {
        params: vec![Parameter {
            name: param.to_owned(),
            ty,
            null: false,
            unknown,
        }],
        variadic: None,
        result,
    };
    BTreeMap::from([
        (
            "decode_tfvars".into(),
            function("src", Type::String, false, Type::Dynamic),
        ),
        (
            "encode_expr".into(),
            function("value", Type::Dynamic, true, Type::String),
        ),
        (
            "encode_tfvars".into(),
            function("value", Type::Dynamic, true, Type::String),
        ),
    ])
}

pub(super) fn call(name: &str, args: &[Value]) -> Result<Value, ProviderFunctionError> {
    match (name, args) {
        ("encode_tfvars", [value]) => encode_tfvars(value),
        ("decode_tfvars", [text]) => decode_tfvars(text),
        ("encode_expr", [value]) => Ok(encode_expr(value)),
        _ => Err(function_error(format!(
            "the provider has no function {name:?} that takes {} arguments",
            args.len()
        ))),
    }
}

fn function_error(message: impl Into<String>) -> ProviderFunctionError {
    ProviderFunctionError {
        argument: None,
        message: message.into(),
    }
}

fn encode_tfvars(value: &Value) -> Result<Value, ProviderFunctionError> {
    if !value.is_wholly_known() {
        return Ok(ops::refine_not_null(Value::unknown(Type::String)));
    }
    let Some(entries) = value.as_entries() else {
        return Err(function_error(
            "the argument must be an object or a map whose keys are variable names",
        ));
    };
    let mut text = String::new();
    for (name, value) in entries {
        if !is_identifier(name) {
            return Err(function_error(format!(
                "{name:?} is not a valid variable name: start with a letter or underscore, and use only \
                 letters, digits, underscores and dashes"
            )));
        }
        text.extend([name, " = ", &source_text(value), "\n"]);
    }
    Ok(Value::string(text))
}

fn decode_tfvars(text: &Value) -> Result<Value, ProviderFunctionError> {
    let text = text.as_str().map(|text| &**text).unwrap_or_default();
    let mut sources = Sources::new();
    let file = sources.add("decode_tfvars", text);
    let check = |context: &str, diags: &Diags| match diags.iter().find(|diag| diag.is_error()) {
        Some(diag) => {
            let place = diag.subject.and_then(|span| sources.resolve(span));
            let place = place.map_or_else(String::new, |place| {
                format!(" (line {}, column {})", place.start.line, place.start.column)
            });
            Err(function_error(format!("{context}: {diag}{place}")))
        }
        None => Ok(()),
    };
    let (body, diags) = parse_file(&sources, file);
    check("the string is not valid .tfvars syntax", &diags)?;
    let (attributes, diags) = only_arguments(body);
    check("the string may contain only variable assignments", &diags)?;
    let mut values = BTreeMap::new();
    for attribute in attributes {
        let (value, diags) = evaluate_constant(&attribute.expr);
        check("failed to evaluate a variable value", &diags)?;
        values.insert(attribute.name.name, value);
    }
    Ok(Value::object_of(values))
}

fn encode_expr(value: &Value) -> Value {
    if value.is_wholly_known() {
        return Value::string(source_text(value));
    }
    // The type determines the first character, unless the value may be null.
    let start = match value.ty() {
        _ if !ops::range(value).not_null => None,
        Type::Object(_) | Type::Map(_) => Some("{"),
        Type::Tuple(_) | Type::List(_) | Type::Set(_) => Some("["),
        Type::String => Some("\""),
        Type::Dynamic | Type::Bool | Type::Number => None,
    };
    let refinement = Refinement {
        prefix: start.map(Into::into),
        ..Refinement::not_null()
    };
    ops::unknown_refined(Type::String, refinement)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decoded(text: &str) -> Result<Value, String> {
        call("decode_tfvars", &[Value::string(text)]).map_err(|function_error| function_error.message)
    }

    #[test]
    fn tfvars_round_trip() {
        let value = Value::object([
            ("a", Value::number(1_i64)),
            ("b", Value::tuple(vec![Value::string("x")])),
        ]);
        let text = call("encode_tfvars", std::slice::from_ref(&value)).unwrap();
        assert_eq!(text.as_str().map(|text| &**text), Some("a = 1\nb = [\"x\"]\n"));
        assert_eq!(decoded("a = 1\nb = [\"x\"]\n"), Ok(value));
        assert!(call("encode_tfvars", &[Value::object([("a b", Value::bool(true))])]).is_err());
        assert!(call("encode_tfvars", &[Value::string("x")]).is_err());
    }

    #[test]
    fn decode_errors_include_the_position() {
        let check = |text: &str, start: &str, end: &str| {
            let message = decoded(text).unwrap_err();
            assert!(message.starts_with(start) && message.ends_with(end), "{message}");
        };
        check("a = ", "the string is not valid .tfvars", "(line 1, column 5)");
        check("a {}\n", "the string may contain only", "(line 1, column 1)");
        check(
            "\na = var.b\n",
            "failed to evaluate a variable value",
            "(line 2, column 5)",
        );
    }

    #[test]
    fn unknown_expression_is_refined_with_its_first_character() {
        let prefix = |value: Value| ops::range(&call("encode_expr", &[value]).unwrap()).prefix;
        let known = ops::refine_not_null(Value::unknown(Type::list(Type::String)));
        assert_eq!(prefix(known).as_deref(), Some("["));
        assert_eq!(
            prefix(Value::object([("a", Value::dynamic())])).as_deref(),
            Some("{")
        );
        assert_eq!(prefix(Value::unknown(Type::String)), None);
    }
}
