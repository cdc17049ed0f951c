//! Resolves YAML 1.1 scalars to nulls, bools, numbers and strings. Timestamps become RFC 3339 strings.
//!
//! `yamldecode` calls [`resolve`] for each scalar, which is a key or value that is not a collection. A *tag*, such as
//! `!!int`, names its type. Most scalars have none, so the text decides: `yes` is a bool and `0x1F` a number, but the
//! quoted `"yes"` is a string.

use ashlar_value::{Number, Type, Value};
use saphyr_parser::ScalarStyle;

use crate::{
    families::encoding::decode_base64,
    families::time::rfc3339::{Reader, Strictness, Time},
};

/// A resolved scalar: a value or the merge key `<<`.
pub(super) enum Scalar {
    Value(Value),
    Merge,
}

/// Builds a value from a scalar's text, or returns `None` if the text is invalid for the tag.
type Constructor = fn(&str) -> Option<Value>;

/// Returns the constructor of a supported tag.
fn constructor(tag: &str) -> Result<Constructor, String> {
    Ok(match tag {
        "!!null" => |_| Some(Value::null(Type::Dynamic)),
        "!!bool" => keyword,
        "!!int" | "!!float" => |text| keyword(text).or_else(|| number(text).map(Value::number)),
        "!!str" => |text| Some(Value::string(text)),
        "!!binary" => |text| decode_base64(text).ok().map(|_| Value::string(text)),
        "!!timestamp" => |text| timestamp(text).map(|time| Value::string(time.to_string())),
        _ => {
            return Err(format!(
                "remove the tag {tag:?}, which does not name a known scalar type"
            ));
        }
    })
}

/// Resolves a scalar in two steps: select its effective tag, then run that tag's constructor.
pub(super) fn resolve(tag: Option<&str>, text: &str, style: ScalarStyle) -> Result<Scalar, String> {
    let quoted = matches!(style, ScalarStyle::SingleQuoted | ScalarStyle::DoubleQuoted);
    let tag = match (tag, text) {
        (Some(declared), _) => {
            // An unsupported tag is an error, even if the scalar's appearance would override it.
            constructor(declared)?;
            effective_tag(declared, text, quoted)
        }
        (None, "<<") => return Ok(Scalar::Merge),
        (None, _) if quoted => "!!str",
        (None, ".nan" | ".NaN" | ".NAN") => {
            return Err("NaN has no equivalent number; quote it to get a string".to_owned());
        }
        (None, _) if timestamp(text).is_some() => "!!timestamp",
        (None, _) => implicit_tag(text).unwrap_or("!!str"),
    };

    let construct = constructor(tag)?;
    construct(text).map(Scalar::Value).ok_or_else(|| match tag {
        "!!binary" => "a binary scalar is not valid base64".to_owned(),
        _ => format!("the scalar is not a valid {tag}"),
    })
}

/// Returns the tag that applies to a scalar with a `declared` tag. In Terraform, the appearance of the text overrides
/// every tag except `!!str` and `!!binary`. For example, `!!int true` is a bool, and `!!int "1"` is a string.
fn effective_tag<'a>(declared: &'a str, text: &str, quoted: bool) -> &'a str {
    let starts_like_literal = text
        .chars()
        .next()
        .is_none_or(|first| "0123456789+-.~fnoty".contains(first.to_ascii_lowercase()));
    if matches!(declared, "!!str" | "!!binary") {
        declared
    } else if !quoted {
        implicit_tag(text).unwrap_or(declared)
    } else if starts_like_literal {
        "!!str"
    } else {
        declared
    }
}

/// Recognizes nulls, bools and numbers.
fn implicit_tag(text: &str) -> Option<&'static str> {
    match keyword(text).map(|value| value.ty()) {
        Some(Type::Bool) => Some("!!bool"),
        Some(Type::Number) => Some("!!float"),
        Some(_) => Some("!!null"),
        None if is_integer(text) => Some("!!int"),
        None if text.starts_with('.') => Number::parse(text).map(|_| "!!float"),
        None => is_float(text).then_some("!!float"),
    }
}

/// Resolves a reserved word that is in lowercase, in uppercase or capitalized.
fn keyword(text: &str) -> Option<Value> {
    let is_one_of = |words: &[&str]| words.iter().any(|word| word.eq_ignore_ascii_case(text));
    let value = if is_one_of(&["false", "n", "no", "off"]) {
        Value::bool(false)
    } else if is_one_of(&["on", "true", "y", "yes"]) {
        Value::bool(true)
    } else if is_one_of(&["", "null", "~"]) {
        Value::null(Type::Dynamic)
    } else if strip_sign(text).eq_ignore_ascii_case(".inf") {
        Value::number(Number::infinity(text.starts_with('-')))
    } else {
        return None;
    };

    let letters = || text.chars().filter(char::is_ascii_alphabetic);
    let has_valid_case = letters().skip(1).all(char::is_lowercase) || letters().all(char::is_uppercase);
    has_valid_case.then_some(value)
}

fn strip_sign(text: &str) -> &str {
    text.strip_prefix(['+', '-']).unwrap_or(text)
}

/// Recognizes an optionally signed decimal integer, or an unsigned one such as `0o17` or `0x1F`.
fn is_integer(text: &str) -> bool {
    let all = |text: &str, is_digit: fn(u8) -> bool| !text.is_empty() && text.bytes().all(is_digit);
    if let Some(digits) = text.strip_prefix("0o") {
        all(digits, |byte| (b'0'..=b'7').contains(&byte))
    } else if let Some(digits) = text.strip_prefix("0x") {
        all(digits, |byte| byte.is_ascii_hexdigit())
    } else {
        all(strip_sign(text), |byte| byte.is_ascii_digit())
    }
}

/// Recognizes an optionally signed number such as `1.`, `.5` or `1.5e-3`.
fn is_float(text: &str) -> bool {
    let digits = |text: &str| text.bytes().take_while(u8::is_ascii_digit).count();

    let text = strip_sign(text);
    let whole = digits(text);
    let mut rest = &text[whole..];
    let mut fraction = 0;
    if let Some(after) = rest.strip_prefix('.') {
        fraction = digits(after);
        rest = &after[fraction..];
    }
    if whole == 0 && fraction == 0 {
        return false;
    }

    match rest.strip_prefix(['e', 'E']) {
        Some(exponent) => {
            let exponent = strip_sign(exponent);
            !exponent.is_empty() && digits(exponent) == exponent.len()
        }
        None => rest.is_empty(),
    }
}

fn number(text: &str) -> Option<Number> {
    let text = text.replace('_', "");
    let (radix, digits) = match strip_sign(&text).split_at_checked(2) {
        Some(("0b" | "0B", digits)) => (2, digits),
        Some(("0o" | "0O", digits)) => (8, digits),
        Some(("0x" | "0X", digits)) => (16, digits),
        _ => return Number::parse(&text),
    };

    // `from_str_radix` would accept a second sign.
    if digits.starts_with('+') {
        return None;
    }
    let magnitude = u64::from_str_radix(digits, radix).ok()?;
    if text.starts_with('-') {
        0_i64.checked_sub_unsigned(magnitude).map(Number::from)
    } else {
        Some(magnitude.into())
    }
}

/// Parses `2001-1-2`, `2001-1-2 3:4:5` or `2001-1-2T3:4:5Z`. Seconds can have a fraction, and an offset can replace
/// `Z`.
fn timestamp(text: &str) -> Option<Time> {
    const MIN_HOUR_DIGITS: usize = 1;
    // Applies to the month, day, minute and second.
    const MIN_DIGITS: usize = 1;

    let mut reader = Reader::new(text);
    let [year, month, day] = reader.date(MIN_DIGITS)?;
    let Some((separator, rest)) = reader.rest.split_first() else {
        return Some(Time::from_civil([year, month, day, 0, 0, 0], 0, 0));
    };

    reader.rest = rest;
    let [hour, minute, second] = reader.clock(MIN_HOUR_DIGITS, MIN_DIGITS)?;
    let nanoseconds = reader.fraction(Strictness::Lenient)?;
    let offset = match separator {
        b'T' | b't' => reader.offset(Strictness::Lenient)?,
        b' ' => 0,
        _ => return None,
    };
    if !reader.rest.is_empty() {
        return None;
    }

    Some(Time::from_civil(
        [year, month, day, hour, minute, second],
        nanoseconds,
        offset,
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn resolves_plain_scalars() {
        let check = |text: &str, expected: Value| match resolve(None, text, ScalarStyle::Plain) {
            Ok(Scalar::Value(value)) => assert_eq!(value, expected, "{text}"),
            _ => panic!("{text}"),
        };
        let text = |text: &str| Value::string(text);
        let number = |text: &str| Value::number(Number::parse(text).unwrap());
        check("yes", Value::bool(true));
        check("Off", Value::bool(false));
        check("~", Value::null(Type::Dynamic));
        check("", Value::null(Type::Dynamic));
        check("007", number("7"));
        check("1_000", text("1_000"));
        check("0o17", Value::number(Number::from(15)));
        check("0x1F", Value::number(Number::from(31)));
        check("0b11", text("0b11"));
        check("-1.5e3", number("-1500"));
        check("1.", number("1"));
        check("1e", text("1e"));
        check("12:30:45", text("12:30:45"));
        check("2024-1-2", text("2024-01-02T00:00:00Z"));
        check("2024-01-02 3:04:05.9", text("2024-01-02T03:04:05Z"));
        check("2024-01-02t03:04:05+01:00", text("2024-01-02T03:04:05+01:00"));
        check("2024-13-02", text("2024-13-02"));
    }
}
