//! Produces the text of one verb.
//!
//! A *verb* is a directive in the format string of `format` or `formatlist`. For example, `%08.3f` has the flag `0`,
//! the width 8, the precision 3 and the letter `f`. `syntax` parses it, and this module applies it to one value.

use std::borrow::Cow;

use ashlar_value::{Data, Digits, Number, Type, Value, convert, json};
use dashu_base::UnsignedAbs;
use unicode_segmentation::UnicodeSegmentation;

use super::syntax::Verb;

/// The largest width or precision. A verb allocates its padding and digits before its output counts against the
/// evaluation's memory limit, so they need a limit of their own.
const MAX_WIDTH: usize = 1_000_000;
const DEFAULT_PRECISION: usize = 6;

/// The sign and the base prefix of a number, such as `-` and `0x`. They precede any zeros that pad its digits.
#[derive(Clone, Copy)]
struct Head {
    sign: &'static str,
    prefix: &'static str,
}

/// The character that pads a number to the width of its verb.
#[derive(Clone, Copy)]
enum Fill {
    Zeros,
    Spaces,
}

pub(super) fn render<'a>(verb: &Verb<'_>, value: &'a Value) -> Result<Cow<'a, str>, String> {
    if verb.width.max(verb.precision.unwrap_or(0)) > MAX_WIDTH {
        return Err(format!("a width or precision above {MAX_WIDTH} is not supported"));
    }

    let text = match (verb.letter, value.data()) {
        ('v', Data::String(text)) if !verb.has(b'#') => Cow::Borrowed(&**text),
        ('v', Data::Number(number)) if !verb.has(b'#') => {
            let text = [required_sign(number), &magnitude(number, 'g', None)].concat();
            text.into()
        }
        ('v', _) => to_json(value)?.into(),
        ('s', Data::String(text)) => truncate(text, verb.precision).into(),
        ('q', Data::String(text)) => to_json(&Value::string(truncate(text, verb.precision)))?.into(),
        ('t', Data::Bool(value)) => return Ok(value.to_string().into()),
        ('b' | 'd' | 'o' | 'x' | 'X', Data::Number(number)) => return integer(verb, number),
        ('e' | 'E' | 'f' | 'g' | 'G', Data::Number(number)) => {
            let digits = magnitude(number, verb.letter, verb.precision);
            let fill = if verb.has(b'0') && !number.is_infinite() {
                Fill::Zeros
            } else {
                Fill::Spaces
            };
            let head = Head {
                sign: sign(verb, required_sign(number)),
                prefix: "",
            };
            return Ok(pad_number(verb, head, &digits, fill));
        }
        (_, Data::Null(_) | Data::Unknown(..)) => return Err("the value is null".to_owned()),
        (letter, _) => {
            // The converted value matches one of the arms above.
            let converted = convert(value, &operand_type(letter)?).map_err(|error| error.message)?;
            return Ok(render(verb, &converted)?.into_owned().into());
        }
    };

    Ok(pad(verb, text, if verb.has(b'0') { "0" } else { " " }))
}

fn operand_type(letter: char) -> Result<Type, &'static str> {
    match letter {
        's' | 'q' => Ok(Type::String),
        't' => Ok(Type::Bool),
        'b' | 'd' | 'o' | 'x' | 'X' | 'e' | 'E' | 'f' | 'g' | 'G' => Ok(Type::Number),
        _ => Err("unknown verb; use one of v, s, q, t, b, d, o, x, X, e, E, f, g or G"),
    }
}

fn to_json(value: &Value) -> Result<String, String> {
    let bytes = json::encode(value, &value.ty()).map_err(|error| error.message)?;
    String::from_utf8(bytes).map_err(|error| error.to_string())
}

fn truncate(text: &str, precision: Option<usize>) -> &str {
    if let Some(limit @ 1..) = precision
        && let Some((end, _)) = text.grapheme_indices(true).nth(limit)
    {
        return &text[..end];
    }
    text
}

fn pad<'a>(verb: &Verb<'_>, text: Cow<'a, str>, fill: &str) -> Cow<'a, str> {
    match verb.width - text.graphemes(true).take(verb.width).count() {
        0 => text,
        missing if verb.has(b'-') => (text.into_owned() + &fill.repeat(missing)).into(),
        missing => (fill.repeat(missing) + &text).into(),
    }
}

fn pad_number(verb: &Verb<'_>, head: Head, digits: &str, fill: Fill) -> Cow<'static, str> {
    let Head { sign, prefix } = head;
    match fill {
        Fill::Zeros => {
            let missing = verb
                .width
                .saturating_sub(sign.len() + prefix.len() + digits.len());
            [sign, prefix, &"0".repeat(missing), digits].concat().into()
        }
        Fill::Spaces => pad(verb, [sign, prefix, digits].concat().into(), " "),
    }
}

/// The sign of a floating-point number in the absence of flags.
fn required_sign(number: &Number) -> &'static str {
    if number.sign() < 0 || number.is_negative_zero() {
        "-"
    } else if number.is_infinite() {
        "+"
    } else {
        ""
    }
}

/// Applies the flags `+` and space, which affect only numbers that are not negative.
fn sign(verb: &Verb<'_>, required: &'static str) -> &'static str {
    if required == "-" {
        required
    } else if verb.has(b'+') {
        "+"
    } else if verb.has(b' ') {
        " "
    } else {
        required
    }
}

fn integer(verb: &Verb<'_>, number: &Number) -> Result<Cow<'static, str>, String> {
    let whole = match number.to_big() {
        Some(whole) if number.is_integer() => whole.unsigned_abs(),
        _ => return Err("a whole number is required".to_owned()),
    };

    let (prefix, digits) = match verb.letter {
        'b' => ("0b", format!("{whole:b}")),
        'o' => ("0", format!("{whole:o}")),
        'x' => ("0x", format!("{whole:x}")),
        'X' => ("0X", format!("{whole:X}")),
        _ => ("", whole.to_string()),
    };
    let head = Head {
        sign: sign(verb, if number.sign() < 0 { "-" } else { "" }),
        prefix: if verb.has(b'#') { prefix } else { "" },
    };

    Ok(match verb.precision {
        None if verb.has(b'0') && !verb.has(b'-') => pad_number(verb, head, &digits, Fill::Zeros),
        None => pad_number(verb, head, &digits, Fill::Spaces),
        Some(0) if number.is_zero() => "".into(),
        Some(minimum) => {
            let digits = "0".repeat(minimum.saturating_sub(digits.len())) + &digits;
            pad_number(verb, head, &digits, Fill::Spaces)
        }
    })
}

/// Formats the absolute value for one of the letters `e`, `E`, `f`, `g` and `G`.
fn magnitude(number: &Number, letter: char, precision: Option<usize>) -> String {
    let count = precision.unwrap_or(DEFAULT_PRECISION);
    let (rounding, min_decimals) = match (letter, precision) {
        ('f', _) => (Digits::Places(count), count),
        ('e' | 'E', _) => (Digits::Significant(count + 1), count),
        (_, Some(_)) => (Digits::Significant(count.max(1)), 0),
        (_, None) => (Digits::Shortest, 0),
    };

    let Some((digits, point)) = number.decimal(rounding) else {
        return "Inf".to_owned();
    };

    let exponent = if digits.is_empty() { 0 } else { point - 1 };
    // `%g` uses an exponent only for very small and very large numbers.
    let is_moderate = (-4..count.max(1) as i64).contains(&exponent);
    match (letter, is_moderate) {
        ('f', _) | ('g' | 'G', true) => place_point(&digits, exponent + 1, min_decimals),
        ('e' | 'g', _) => format!("{}e{exponent:+03}", place_point(&digits, 1, min_decimals)),
        _ => format!("{}E{exponent:+03}", place_point(&digits, 1, min_decimals)),
    }
}

/// Puts the decimal point before position `point` of the digits, which are extended with zeros on both sides.
///
/// For example, the digits `125` become `1.25` if `point` is 1, `0.0125` if it is -1, and `12500` if it is 5.
fn place_point(digits: &str, point: i64, min_decimals: usize) -> String {
    // Positions outside the digits are zeros. At least one position precedes the point.
    let first = (point - 1).min(0);
    let end = (point + min_decimals as i64).max(digits.len() as i64);

    let mut text = String::new();
    for position in first..end {
        if position == point {
            text.push('.');
        }
        let digit = usize::try_from(position)
            .ok()
            .and_then(|index| digits.get(index..=index));
        text.push_str(digit.unwrap_or("0"));
    }
    text
}
