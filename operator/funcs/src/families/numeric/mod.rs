//! Functions on numbers.
//!
//! Most use the full precision of [`Number`]. `log` and `pow` use 64-bit floats with Terraform's rounding ([`float`]).

mod float;

use std::cmp::Ordering;

use ashlar_value::{Marks, Number, Type, Value, convert, describe, ops};
use dashu_int::IBig;

use crate::{
    Args, Builtin, Code, FuncError, Ty, TypeRule,
    builtin::{PURE, any, number},
};

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "abs",
        doc: "Drops the sign of a number.",
        params: &[number("num").allow_dynamic().allow_marked()],
        examples: &["abs(3 - 10) == 7", "abs(0.75) == 0.75"],
        code: Code::Run(|args| ops::absolute(args.get(0)).map_err(FuncError::from)),
        ..RETURNS_NUMBER
    },
    Builtin {
        name: "ceil",
        doc: "Rounds a number up to the nearest whole number.",
        params: &[number("num")],
        examples: &["ceil(70 / 32) == 3", "ceil(-2.75) == -2"],
        code: Code::Run(|args| Ok(Value::number(args.number(0)?.ceil()))),
        ..RETURNS_NUMBER
    },
    Builtin {
        name: "floor",
        doc: "Rounds a number down to the nearest whole number.",
        params: &[number("num")],
        examples: &["floor(70 / 32) == 2", "floor(-2.75) == -3"],
        code: Code::Run(|args| Ok(Value::number(args.number(0)?.floor()))),
        ..RETURNS_NUMBER
    },
    Builtin {
        name: "log",
        doc: "Computes the exponent to which `base` must be raised to give `num`, in double precision.",
        params: &[number("num"), number("base")],
        examples: &["log(256, 4) == 4", "floor(log(4500, 10)) == 3"],
        code: Code::Run(|args| from_float(float::log(args.float(0)?) / float::log(args.float(1)?))),
        ..RETURNS_NUMBER
    },
    Builtin {
        name: "max",
        doc: "Picks the argument with the highest numeric value.",
        variadic: Some(number("numbers").allow_dynamic()),
        examples: &["max(-8, 6, 2.5) == 6", r#"max("10", 9) == 10"#],
        code: Code::Run(|args| extremum(args, Ordering::Greater)),
        ..RETURNS_NUMBER
    },
    Builtin {
        name: "min",
        doc: "Picks the argument with the lowest numeric value.",
        variadic: Some(number("numbers").allow_dynamic()),
        examples: &["min(-8, 6, 2.5) == -8", "min([300, 60]...) == 60"],
        code: Code::Run(|args| extremum(args, Ordering::Less)),
        ..RETURNS_NUMBER
    },
    Builtin {
        name: "parseint",
        doc: "Parses a string as a whole number in a base from 2 to 62.",
        params: &[any("number").allow_unknown(), number("base").allow_unknown()],
        result: TypeRule::Is(Ty::Number),
        examples: &[
            r#"parseint("755", 8) == 493"#,
            r#"parseint("-7e", 16) == -126"#,
            r#"parseint("Zz", 62) == 3817"#,
        ],
        code: Code::Run(parse_int),
        ..RETURNS_NUMBER
    },
    Builtin {
        name: "pow",
        doc: "Raises a number to a power, in double precision.",
        params: &[number("num"), number("power")],
        examples: &["pow(2, 10) == 1024", "pow(2, -1) == 0.5"],
        code: Code::Run(|args| from_float(float::pow(args.float(0)?, args.float(1)?))),
        ..RETURNS_NUMBER
    },
    Builtin {
        name: "range",
        doc: "Counts from a start (default 0) toward an end, which is excluded. An optional third argument \
              sets the step.",
        variadic: Some(number("params")),
        result: TypeRule::Is(Ty::List(&Ty::Number)),
        examples: &[
            "range(5) == tolist([0, 1, 2, 3, 4])",
            "range(100, 400, 100) == tolist([100, 200, 300])",
            "range(9, 7) == tolist([9, 8])",
        ],
        code: Code::Run(range),
        ..PURE
    },
    Builtin {
        name: "signum",
        doc: "Returns the sign of a whole number: -1, 0 or 1.",
        params: &[number("num")],
        examples: &["signum(2 - 9) == -1", "signum(9 - 9) == 0", "signum(9 - 2) == 1"],
        code: Code::Run(|args| Ok(Value::number(args.int(0)?.signum()))),
        ..RETURNS_NUMBER
    },
    Builtin {
        name: "sum",
        doc: "Adds up a non-empty list, set or tuple.",
        params: &[any("list")],
        examples: &["sum([0.25, 0.5, 2]) == 2.75", r#"sum(["40", 60]) == 100"#],
        code: Code::Run(sum),
        ..RETURNS_NUMBER
    },
];

/// The most digits that `parseint` accepts. Its running time is quadratic in their number.
const MAX_DIGITS: usize = 100_000;
const MAX_RANGE_LENGTH: usize = 1024;

const RETURNS_NUMBER: Builtin = Builtin {
    result: TypeRule::Is(Ty::Number),
    ..PURE
};

fn from_float(result: f64) -> Result<Value, FuncError> {
    match Number::from_f64(result) {
        Some(number) => Ok(Value::number(number)),
        None => Err(FuncError::call("the result is not a real number")),
    }
}

/// The largest argument if `direction` is `Greater`, or the smallest if it is `Less`. The first one wins a tie.
fn extremum(args: &Args<'_>, direction: Ordering) -> Result<Value, FuncError> {
    args.rest(0)
        .iter()
        .filter_map(Value::as_number)
        .reduce(|best, next| {
            if next.compare(best) == direction {
                next
            } else {
                best
            }
        })
        .map(|best| Value::number(best.clone()))
        .ok_or_else(|| FuncError::call("at least one number is required"))
}

fn parse_int(args: &Args<'_>) -> Result<Value, FuncError> {
    let ty = args.get(0).ty();
    if ty != Type::String {
        return Err(FuncError::argument(
            0,
            format!("a string is required, not {}", ty.friendly_name()),
        ));
    }

    let text = match args.get(0).as_str() {
        Some(text) if args.get(1).is_known() => text,
        _ => return Ok(Value::unknown(Type::Number)),
    };
    let base @ 2..=62 = args.int(1).map_err(|error| error.at(1))? else {
        return Err(FuncError::argument(1, "only bases 2 to 62 are supported"));
    };

    parse_in_base(text, base)
        .map(|whole| Value::number(Number::from_big(whole)))
        .ok_or_else(|| {
            let text = args.quote(0, text);
            let base = args.redact(1, base);
            FuncError::argument(0, format!("{text} is not a whole number in base {base}"))
        })
}

fn parse_in_base(text: &str, base: i64) -> Option<IBig> {
    let digits = text.strip_prefix(['+', '-']).unwrap_or(text).as_bytes();
    if !(1..=MAX_DIGITS).contains(&digits.len()) {
        return None;
    }

    // Above base 36, the uppercase letters are the digits after the lowercase ones.
    let digit = |byte: u8| {
        let case_offset = if base > 36 && byte.is_ascii_uppercase() {
            26
        } else {
            0
        };
        let digit = i64::from(char::from(byte).to_digit(36)?) + case_offset;
        (digit < base).then_some(digit)
    };

    // Ten digits of any supported base fit in an `i64`.
    let magnitude = digits.chunks(10).try_fold(IBig::ZERO, |high, chunk| {
        let low = chunk
            .iter()
            .try_fold(0, |low, byte| Some(low * base + digit(*byte)?))?;
        Some(high * base.pow(chunk.len() as u32) + low)
    })?;
    Some(if text.starts_with('-') {
        -magnitude
    } else {
        magnitude
    })
}

fn add(a: &Number, b: &Number) -> Result<Number, FuncError> {
    a.add(b)
        .ok_or_else(|| FuncError::call("cannot add positive and negative infinity"))
}

fn range(args: &Args<'_>) -> Result<Value, FuncError> {
    let (start, end) = match args.len() {
        1 => (Number::from(0), args.number(0)?),
        2 | 3 => (args.number(0)?.clone(), args.number(1)?),
        _ => {
            return Err(FuncError::call(
                "the call matches no form of range; pass (end), (start, end) or (start, end, step)",
            ));
        }
    };

    let side = start.compare(end);
    let unit = Number::from(if side.is_gt() { -1 } else { 1 });
    let step = args.rest(0).get(2).and_then(Value::as_number).unwrap_or(&unit);
    match (side, step.sign()) {
        (Ordering::Equal, _) => return Ok(Value::list(Type::Number, Vec::new())),
        (Ordering::Less, ..0) => {
            return Err(FuncError::argument(
                1,
                "a negative step cannot reach an end above the start",
            ));
        }
        (Ordering::Greater, 0..) => {
            return Err(FuncError::argument(
                1,
                "a positive step cannot reach an end below the start",
            ));
        }
        _ => {}
    }

    // `side` says whether the start is below or above the end. The list stops at the first term that reaches or passes
    // the end, and excludes that term.
    let mut terms = Vec::new();
    let mut term = start;
    while term.compare(end) == side {
        if terms.len() == MAX_RANGE_LENGTH {
            return Err(FuncError::call(format!(
                "the list would have more than {MAX_RANGE_LENGTH} elements"
            )));
        }
        let next = add(&term, step)?;
        terms.push(Value::number(term));
        term = next;
    }
    Ok(Value::list(Type::Number, terms))
}

fn sum(args: &Args<'_>) -> Result<Value, FuncError> {
    let items = args
        .get(0)
        .as_items()
        .ok_or_else(|| FuncError::argument(0, "a list, set or tuple of numbers is required"))?;
    if !args.get(0).is_wholly_known() {
        return Ok(Value::unknown(Type::Number));
    }

    let mut terms = items.iter().enumerate().map(|(index, item)| {
        convert(item, &Type::Number)
            .ok()
            .and_then(|term| term.as_number().cloned())
            .ok_or_else(|| {
                let actual = args.redact(0, describe::value(item, Marks::NONE));
                FuncError::argument(0, format!("element {index} must be a number, but is {actual}"))
            })
    });

    // Starting from zero would change the precision and lose a negative zero.
    let first = terms
        .next()
        .ok_or_else(|| FuncError::argument(0, "the collection must not be empty"))?;
    terms
        .try_fold(first?, |total, term| add(&total, &term?))
        .map(Value::number)
}
