//! `format` and `formatlist`: printf-like verbs over values.
//!
//! As in go-cty, a verb consists of flags, a width, a precision, an argument index and a letter. Numbers are formatted
//! like Go's big integers and floats. A value is converted only if its verb requires it.

mod render;
mod syntax;

use ashlar_value::{Refinement, Type, Value, ops};

use crate::{
    Args, Builtin, Code, FuncError, FuncErrorKind, Ty, TypeRule,
    args::{ELEMENT_BYTES, is_dynamic},
    builtin::{PURE, Param, any, text},
    shape,
};

use self::syntax::Piece;

const ARGS: Param = any("args").allow_null().allow_unknown().allow_dynamic();

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "format",
        doc: "Formats values using a format string with verbs such as `%s`, `%d` and `%v`.",
        params: &[text("format")],
        variadic: Some(ARGS),
        result: TypeRule::Is(Ty::String),
        examples: &[
            r#"format("%s:%d", "cache", 6379) == "cache:6379""#,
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
    let values = args.rest(1);
    if values.iter().all(Value::is_wholly_known) {
        return interpolate(args, values);
    }
    let (literal, _) = args.text(0)?.split_once('%').unwrap_or_default();
    let refinement = Refinement {
        prefix: Some(ops::safe_prefix(literal).into()),
        ..Refinement::not_null()
    };
    Ok(ops::unknown_refined(Type::String, refinement))
}

fn format_list(args: &Args<'_>) -> Result<Value, FuncError> {
    let values = args.rest(1);
    if values.is_empty() {
        return Ok(Value::list(Type::String, vec![interpolate(args, &[])?]));
    }
    let rows = row_count(values)?;
    if values
        .iter()
        .any(|value| shape::is_opaque(value) || is_dynamic(value) && !value.is_known())
    {
        return Ok(Value::unknown(Type::list(Type::String)));
    }
    let mut columns: Vec<_> = values
        .iter()
        .map(|value| {
            value
                .as_items()
                .unwrap_or(std::slice::from_ref(value))
                .iter()
                .cycle()
        })
        .collect();
    let lines = (0..rows).map(|row| {
        // As in Terraform, the columns to the right of an unknown cell do not advance.
        let cells: Option<Vec<Value>> = columns
            .iter_mut()
            .map(|column| column.next().filter(|cell| cell.is_wholly_known()).cloned())
            .collect();
        let Some(cells) = cells else {
            return Ok(ops::refine_not_null(Value::unknown(Type::String)));
        };
        args.reserve(ELEMENT_BYTES)?;
        interpolate(args, &cells).map_err(|error| match error.fault {
            FuncErrorKind::Memory => error,
            _ => FuncError::call(format!("at list index {row}: {error}")),
        })
    });
    Ok(Value::list(Type::String, lines.collect::<Result<_, _>>()?))
}

/// The length that all collections of certain length share, or 1 if there are none.
fn row_count(values: &[Value]) -> Result<usize, FuncError> {
    let mut lengths = (1..)
        .zip(values)
        .filter_map(|(index, value)| Some((index, shape::items(value)?.len())));
    let (first, rows) = lengths.next().unwrap_or((0, 1));
    match lengths.find(|(_, length)| *length != rows) {
        None => Ok(rows),
        Some((index, length)) => Err(FuncError::argument(
            index,
            format!(
                "this list has length {length}, but value {first} has length {rows}; all lists must have \
                 the same length"
            ),
        )),
    }
}

/// Applies the format string in the first argument to wholly known values.
fn interpolate(args: &Args<'_>, values: &[Value]) -> Result<Value, FuncError> {
    let template = args.text(0)?;
    args.reserve(template.len())?;
    let mut output = String::with_capacity(template.len());
    let mut used = 0;
    for (offset, piece) in syntax::pieces(template) {
        let subject = format_args!("verb at byte {offset} of the format string");
        match piece {
            Piece::Literal(text) => output.push_str(text),
            Piece::Invalid => {
                return Err(FuncError::call(format!(
                    "invalid {subject}; write %% for a literal percent sign"
                )));
            }
            Piece::Verb(verb, number) => {
                let value = values.get(number - 1).ok_or_else(|| {
                    let (number, count) = (args.redact(0, number), values.len());
                    FuncError::call(format!(
                        "the {subject} needs value {number}, but the call provides {count}"
                    ))
                })?;
                let text = render::render(&verb, value).map_err(|reason| {
                    FuncError::call(format!("cannot apply the {subject} to value {number}: {reason}"))
                })?;
                args.reserve(text.len())?;
                output.push_str(&text);
                used = used.max(number);
            }
        }
    }
    let problem = match used {
        _ if used == values.len() => return Ok(Value::string(output)),
        0 => "contains no verbs".to_owned(),
        _ => format!("uses only {used}"),
    };
    Err(FuncError::argument(
        used + 1,
        format!("too many values: the format string {problem}"),
    ))
}
