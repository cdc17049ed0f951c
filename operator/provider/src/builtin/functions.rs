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
    let value = Parameter {
        name: "value".to_owned(),
        ty: Type::Dynamic,
        null: false,
        unknown: true,
    };
    let source = Parameter {
        name: "src".to_owned(),
        ty: Type::String,
        null: false,
        unknown: false,
    };
    let function = |parameter, result| Function {
        params: vec![parameter],
        variadic: None,
        result,
    };

    let decode = function(source, Type::Dynamic);
    let encode = || function(value.clone(), Type::String);
    BTreeMap::from([
        ("decode_tfvars".into(), decode),
        ("encode_expr".into(), encode()),
        ("encode_tfvars".into(), encode()),
    ])
}

pub(super) fn call(name: &str, args: &[Value]) -> Result<Value, ProviderFunctionError> {
    let count = args.len();
    let result = match (name, args) {
        ("encode_expr", [value]) if value.is_wholly_known() => Ok(Value::string(source_text(value))),
        ("encode_expr", [value]) => Ok(unknown_text(opening_delimiter(value))),
        ("encode_tfvars", [value]) if value.is_wholly_known() => encode_tfvars(value).map(Value::string),
        ("encode_tfvars", [_]) => Ok(unknown_text(None)),
        ("decode_tfvars", [text]) => decode_tfvars(text.as_str().map_or("", |text| text)),
        _ => Err(format!(
            "the provider has no function {name:?} that takes {count} arguments"
        )),
    };
    result.map_err(|message| ProviderFunctionError {
        message,
        argument: None,
    })
}

/// Returns an unknown string that is not null and starts with `prefix`.
fn unknown_text(prefix: Option<&str>) -> Value {
    let refinement = Refinement {
        not_null: true,
        prefix: prefix.map(Arc::from),
        ..Refinement::default()
    };
    ops::unknown_refined(Type::String, refinement)
}

/// Returns the first character of the value's HCL literal, such as `[` for a list. Returns `None` if the type does not
/// determine it, or if the value may turn out to be null.
fn opening_delimiter(value: &Value) -> Option<&'static str> {
    if !ops::range(value).not_null {
        return None;
    }
    match value.ty() {
        Type::String => Some("\""),
        Type::List(_) | Type::Set(_) | Type::Tuple(_) => Some("["),
        Type::Map(_) | Type::Object(_) => Some("{"),
        Type::Dynamic | Type::Bool | Type::Number => None,
    }
}

fn encode_tfvars(value: &Value) -> Result<String, String> {
    let entries = value
        .as_entries()
        .ok_or("expected variable names with their values, as in { region = \"eu\" }")?;
    let line = |(name, value)| format!("{name} = {}\n", source_text(value));
    match entries.keys().find(|name| !is_identifier(name)) {
        None => Ok(entries.iter().map(line).collect()),
        Some(name) => Err(format!(
            "{name:?} is not a valid variable name: start with a letter or underscore, and use only letters, \
             digits, underscores and dashes"
        )),
    }
}

fn decode_tfvars(text: &str) -> Result<Value, String> {
    let mut sources = Sources::new();
    let file = sources.add("decode_tfvars", text);
    let (body, syntax) = parse_file(&sources, file);
    check(&syntax, "the string is not valid .tfvars syntax", &sources)?;

    let (assignments, blocks) = only_arguments(body);
    check(
        &blocks,
        "the string may contain only variable assignments",
        &sources,
    )?;

    let entries = assignments.into_iter().map(|assignment| {
        let (value, diags) = evaluate_constant(&assignment.expr);
        check(&diags, "failed to evaluate a variable value", &sources).map(|()| (assignment.name.name, value))
    });
    entries.collect::<Result<Vec<_>, _>>().map(Value::object)
}

/// Fails with the first error and its position.
fn check(diags: &Diags, context: &str, sources: &Sources) -> Result<(), String> {
    let Some(diag) = diags.iter().find(|diag| diag.is_error()) else {
        return Ok(());
    };
    let start = diag.subject.and_then(|span| Some(sources.resolve(span)?.start));
    let position = start.map(|start| format!(" (line {}, column {})", start.line, start.column));
    Err(format!("{context}: {diag}{}", position.unwrap_or_default()))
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
