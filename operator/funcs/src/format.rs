//! `format` and `formatlist`: printf-like verbs over values.
//!
//! As in go-cty, a verb consists of flags, a width, a precision, an argument index and a letter. Numbers are formatted
//! like Go's big integers and floats. A value is converted only if its verb requires it.

mod digits;
mod verb;

use std::slice;

use ashlar_value::{Data, Refinement, Type, Value, ops};

use self::verb::parse;
use crate::{
    Args, Builtin, Code, FuncError, FuncErrorKind, Ty, TypeRule,
    args::ELEMENT_BYTES,
    builtin::{PURE, Param, any, text},
};

const ARGS: Param = any("args").null().unknown().dynamic();

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "format",
        doc: "Formats values using a format string with verbs such as `%s`, `%d` and `%v`.",
        params: &[text("format")],
        variadic: Some(ARGS),
        result: TypeRule::Is(Ty::String),
        examples: &[
            r#"format("Hello, %s! %d", "Ann", 5) == "Hello, Ann! 5""#,
            r#"format("%08.3f|%-4s|%#x", -3.14159, "ab", 255) == "-003.142|ab  |0xff""#,
            r#"format("%v %[1]v", [1, "a"]) == "[1,\"a\"] [1,\"a\"]""#,
        ],
        code: Code::Run(format),
        ..PURE
    },
    Builtin {
        name: "formatlist",
        doc: "Applies a format string to the corresponding elements of one or more lists and returns a \
            list of strings.",
        params: &[text("format")],
        variadic: Some(ARGS),
        result: TypeRule::Is(Ty::List(&Ty::String)),
        examples: &[r#"formatlist("%s=%s", "k", ["a", "b"]) == tolist(["k=a", "k=b"])"#],
        code: Code::Run(format_list),
        ..PURE
    },
];

fn format(args: &Args<'_>) -> Result<Value, FuncError> {
    let (format, values) = (args.text(0)?, args.rest(1));
    if values.iter().all(Value::is_wholly_known) {
        return Ok(Value::string(render(args, format, values)?));
    }
    let prefix = match format.find('%') {
        Some(percent) if percent > 0 => Some(ops::safe_prefix(&format[..percent]).into()),
        _ => None,
    };
    Ok(ops::unknown_refined(
        Type::String,
        Refinement {
            prefix,
            ..Refinement::not_null()
        },
    ))
}

fn format_list(args: &Args<'_>) -> Result<Value, FuncError> {
    let (format, values) = (args.text(0)?, args.rest(1));
    if values.is_empty() {
        return Ok(Value::list(
            Type::String,
            vec![Value::string(render(args, format, values)?)],
        ));
    }
    let Some(length) = result_length(values)? else {
        return Ok(Value::unknown(Type::list(Type::String)));
    };
    // A value that is not a sequence is a column that repeats one element.
    let mut columns: Vec<_> = values
        .iter()
        .map(|value| value.as_items().unwrap_or(slice::from_ref(value)).iter().cycle())
        .collect();
    let results = (0..length).map(|index| {
        // Collecting stops at an unknown element, so later columns do not advance. Terraform has the same offset.
        let row: Option<Vec<Value>> = columns
            .iter_mut()
            .map(|column| column.next().filter(|cell| cell.is_wholly_known()).cloned())
            .collect();
        let Some(row) = row else {
            return Ok(ops::refine_not_null(Value::unknown(Type::String)));
        };
        args.reserve(ELEMENT_BYTES)?;
        render(args, format, &row)
            .map(Value::string)
            .map_err(|error| match error.fault {
                FuncErrorKind::Memory => error,
                _ => FuncError::call(format!("at list index {index}: {}", error.message)),
            })
    });
    Ok(Value::list(Type::String, results.collect::<Result<_, _>>()?))
}

/// Returns the common length of the sequences in `values`, or 1 if there are none. `None` makes the result unknown.
fn result_length(values: &[Value]) -> Result<Option<usize>, FuncError> {
    let mut lengths = values
        .iter()
        .zip(1..)
        .filter_map(|(value, position)| match value.data() {
            Data::Unknown(Type::Tuple(types), _) => Some((types.len(), position)),
            _ if is_unresolved(value) => None,
            _ => Some((value.as_items()?.len(), position)),
        });
    let (expected, first) = lengths.next().unwrap_or((1, 0));
    match lengths.find(|(length, _)| *length != expected) {
        Some((length, position)) => {
            let message = format!(
                "this list has length {length}, but value {first} has length {expected}; all lists must \
                 have the same length"
            );
            Err(FuncError::argument(position, message))
        }
        None => Ok((!values.iter().any(is_unresolved)).then_some(expected)),
    }
}

/// Returns whether the value can be a sequence whose elements cannot be enumerated yet.
fn is_unresolved(value: &Value) -> bool {
    match value.data() {
        Data::Unknown(Type::Dynamic | Type::List(_) | Type::Set(_) | Type::Tuple(_), _) => true,
        Data::Set(..) => !ops::length(value).is_known(),
        _ => false,
    }
}

fn render(args: &Args<'_>, format: &str, values: &[Value]) -> Result<String, FuncError> {
    args.reserve(format.len())?;
    let mut out = String::with_capacity(format.len());
    let mut rest = format;
    let (mut next, mut highest_index) = (1, 0);
    while let Some(percent) = rest.find('%') {
        out.push_str(&rest[..percent]);
        rest = &rest[percent + 1..];
        if let Some(after) = rest.strip_prefix('%') {
            out.push('%');
            rest = after;
            continue;
        }
        let position = format.len() - rest.len() - 1;
        let (verb, index, after) = parse(rest).ok_or_else(|| {
            FuncError::call(format!(
                "invalid verb at byte {position} of the format string; write %% for a literal percent sign"
            ))
        })?;
        let index = index.unwrap_or(next);
        rest = after;
        highest_index = highest_index.max(index);
        next = index.saturating_add(1);
        let Some(value) = index.checked_sub(1).and_then(|index| values.get(index)) else {
            let index = args.redact(0, index);
            let message = format!(
                "the verb at byte {position} of the format string needs value {index}, but the call provides {}",
                values.len()
            );
            return Err(FuncError::call(message));
        };
        let before = out.len();
        verb.write(&mut out, value).map_err(|reason| {
            FuncError::call(format!(
                "cannot apply the verb at byte {position} of the format string to value {index}: {reason}"
            ))
        })?;
        args.reserve(out.len() - before)?;
    }
    out.push_str(rest);
    if highest_index < values.len() {
        let used = if highest_index == 0 {
            "the format string contains no verbs".into()
        } else {
            format!("the format string uses only {highest_index}")
        };
        return Err(FuncError::argument(
            highest_index + 1,
            format!("too many values: {used}"),
        ));
    }
    Ok(out)
}
