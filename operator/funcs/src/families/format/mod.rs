//! `format` and `formatlist`: printf-like verbs over values.
//!
//! As in go-cty, a verb consists of flags, a width, a precision, an argument index and a letter. Numbers are formatted
//! like Go's big integers and floats. A value is converted only if its verb requires it.

mod render;
mod syntax;

use std::borrow::Cow;

use ashlar_value::{Refinement, Type, Value, ops};

use crate::{
    Args, Builtin, Code, FuncError, FuncErrorKind, Ty, TypeRule,
    args::{ELEMENT_BYTES, is_dynamic},
    builtin::{PURE, Param, any, text},
    support::shape,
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

    // The literal text before the first verb is a known prefix of the result.
    let (literal, _) = args.text(0)?.split_once('%').unwrap_or_default();
    let refinement = Refinement {
        prefix: Some(ops::safe_prefix(literal).into()),
        ..Refinement::not_null()
    };
    Ok(ops::unknown_refined(Type::String, refinement))
}

/// One argument of `formatlist`. The function formats a table: each argument is a column, and each row yields one
/// string. A list has one element for each row, and any other value is repeated in all rows.
enum Column<'a> {
    Elements(Cow<'a, [Value]>),
    Repeated(&'a Value),
    /// The argument's length or type is not yet known.
    Undecided,
}

impl<'a> Column<'a> {
    fn of(value: &'a Value) -> Self {
        match shape::items(value) {
            Some(items) => Self::Elements(items),
            None if shape::is_opaque(value) || (is_dynamic(value) && !value.is_known()) => Self::Undecided,
            None => Self::Repeated(value),
        }
    }

    fn cell(&self, position: usize) -> Option<&Value> {
        match self {
            Self::Elements(items) => items.get(position),
            Self::Repeated(value) => Some(value),
            Self::Undecided => None,
        }
    }
}

fn format_list(args: &Args<'_>) -> Result<Value, FuncError> {
    let values = args.rest(1);
    let columns: Vec<Column<'_>> = values.iter().map(Column::of).collect();
    let count = row_count(&columns)?;

    // An unknown tuple has a known length, so its column is not `Undecided`. It still makes the result unknown.
    let has_undecided_column = columns.iter().any(|column| matches!(column, Column::Undecided));
    if values.iter().any(shape::is_opaque) || has_undecided_column {
        return Ok(Value::unknown(Type::list(Type::String)));
    }

    let mut positions = vec![0; columns.len()];
    let rows = (0..count).map(|row| {
        // As in Terraform, a row stops at its first unknown cell. The columns to the right of it do not advance, so each
        // column has its own position.
        let cells: Option<Vec<Value>> = columns
            .iter()
            .zip(&mut positions)
            .map(|(column, position)| {
                let cell = column.cell(*position);
                *position += 1;
                cell.filter(|cell| cell.is_wholly_known()).cloned()
            })
            .collect();
        match cells {
            Some(cells) => format_row(args, row, &cells),
            None => Ok(ops::unknown_refined(Type::String, Refinement::not_null())),
        }
    });
    Ok(Value::list(Type::String, rows.collect::<Result<Vec<_>, _>>()?))
}

/// The length that all collections share, or 1 if there are none.
fn row_count(columns: &[Column<'_>]) -> Result<usize, FuncError> {
    let mut lengths = (1_usize..)
        .zip(columns)
        .filter_map(|(index, column)| match column {
            Column::Elements(items) => Some((index, items.len())),
            Column::Repeated(_) | Column::Undecided => None,
        });
    let Some((first, count)) = lengths.next() else {
        return Ok(1);
    };

    match lengths.find(|(_, length)| *length != count) {
        Some((index, _)) => Err(FuncError::argument(
            index,
            format!(
                "this collection does not line up with argument {}; give both the same number of elements",
                first + 1
            ),
        )),
        None => Ok(count),
    }
}

fn format_row(args: &Args<'_>, row: usize, cells: &[Value]) -> Result<Value, FuncError> {
    args.reserve(ELEMENT_BYTES)?;
    interpolate(args, cells).map_err(|error| match error.fault {
        FuncErrorKind::Memory => error,
        _ => FuncError::call(format!("in the row at index {row}, {error}")),
    })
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
                    let number = args.redact(0, number);
                    FuncError::call(format!(
                        "value {number} is missing for the {subject}; pass that value or remove the verb"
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

    if used < values.len() {
        return Err(FuncError::argument(
            used + 1,
            "this value is never formatted; remove it or add a verb for it",
        ));
    }
    Ok(Value::string(output))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::EmptyContext;

    fn run(
        function: fn(&Args<'_>) -> Result<Value, FuncError>,
        template: &str,
        values: &[Value],
    ) -> Result<Value, FuncError> {
        let values = [&[Value::string(template)], values].concat();
        let marks = vec![ashlar_value::Marks::NONE; values.len()];
        function(&Args::new(&values, &marks, &EmptyContext))
    }

    fn strings(items: &[&str]) -> Value {
        let items: Vec<Value> = items.iter().map(|item| Value::string(*item)).collect();
        Value::list(Type::String, items)
    }

    #[test]
    fn first_value_after_the_highest_reference_is_rejected() {
        let values = vec![Value::string("a"); 4];
        for (template, index) in [("plain", 1), ("%s", 2), ("%[2]s%[1]s", 3)] {
            let error = run(format, template, &values).unwrap_err();
            assert_eq!((error.fault, error.arg), (FuncErrorKind::Argument, Some(index)));
        }
        assert_eq!(run(format, "%[4]s", &values), Ok(Value::string("a")));
    }

    #[test]
    fn certain_lengths_must_agree_despite_unknown_arguments() {
        let pair = Value::tuple(vec![Value::string("a"); 2]);
        let values = [
            Value::unknown(Type::Dynamic),
            Value::unknown(pair.ty()),
            strings(&["a"]),
            strings(&[]),
        ];
        let error = run(format_list, "%s", &values).unwrap_err();
        assert_eq!((error.fault, error.arg), (FuncErrorKind::Argument, Some(3)));
    }

    #[test]
    fn format_string_is_not_checked_without_rows() {
        assert_eq!(run(format_list, "%", &[strings(&[])]), Ok(strings(&[])));
    }

    #[test]
    fn row_failure_is_a_call_error_that_names_the_row() {
        for (template, row) in [("%d", "index 1"), ("plain", "index 0")] {
            let error = run(format_list, template, &[strings(&["1", "x"])]).unwrap_err();
            assert_eq!((error.fault, error.arg), (FuncErrorKind::Call, None));
            assert!(error.message.contains(row), "{error}");
        }
    }
}
