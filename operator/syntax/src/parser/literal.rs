//! Decodes string escapes and validates number literals. Strings are normalized to NFC once, after adjacent tokens are
//! joined.

use std::{borrow::Cow, sync::Arc};

use unicode_normalization::{IsNormalized, UnicodeNormalization, is_nfc_quick};

use super::Parser;
use crate::{
    Literal,
    token::{Kind, Token},
};

/// Creates a string literal in NFC.
pub(super) fn string(text: &str) -> Literal {
    if text.is_ascii() || is_nfc_quick(text.chars()) == IsNormalized::Yes {
        return Literal::String(text.into());
    }
    Literal::String(text.nfc().collect::<String>().into())
}

/// Decodes a text token and reports its invalid escapes.
pub(super) fn text<'t>(parser: &mut Parser<'t>, token: Token) -> Cow<'t, str> {
    let mut rest = parser.token_text(token);
    // In quotes, the lexer makes each `$${` or `%%{` a token of its own, so only its first sign has to be dropped.
    match (token.kind, rest.as_bytes()) {
        (Kind::PlainText, _) => return unescape_sequences(rest),
        (_, [b'$', b'$', b'{', ..] | [b'%', b'%', b'{', ..]) => return rest[1..].into(),
        (_, bytes) if !bytes.contains(&b'\\') => return rest.into(),
        _ => {}
    }

    let mut decoded = String::with_capacity(rest.len());
    while let Some(offset) = rest.find('\\') {
        let start = token.end as usize - rest.len() + offset;
        decoded.push_str(&rest[..offset]);
        let (length, result) = escape(&rest[offset..]);
        match result {
            Ok(c) => decoded.push(c),
            Err(InvalidEscape { replacement, detail }) => {
                decoded.push_str(replacement);
                let at = parser.range_span(start, start + length);
                parser.error(at, None, "Invalid escape sequence", detail);
            }
        }
        rest = &rest[offset + length..];
    }
    Cow::Owned(decoded + rest)
}

struct InvalidEscape<'t> {
    /// The text that takes the place of the escape.
    replacement: &'t str,
    detail: String,
}

/// Decodes the escape at a leading backslash, and returns its length with the result.
fn escape(text: &str) -> (usize, Result<char, InvalidEscape<'_>>) {
    let selector = &text[1..text.ceil_char_boundary(2)];
    match selector {
        "\"" => (2, Ok('"')),
        "\\" => (2, Ok('\\')),
        "n" => (2, Ok('\n')),
        "r" => (2, Ok('\r')),
        "t" => (2, Ok('\t')),
        "u" => unicode_escape(text, 4, r"\u20ac"),
        "U" => unicode_escape(text, 8, r"\U0001f9f1"),
        _ => {
            let hint = r#"Use \n, \r, \t, \", \u or \U, or \\ for a literal backslash."#;
            let detail = format!("Unknown escape character {selector:?}. {hint}");
            (
                1 + selector.len(),
                Err(InvalidEscape {
                    replacement: selector,
                    detail,
                }),
            )
        }
    }
}

/// Like [`escape`], for `\u` or `\U` followed by `width` hex digits.
fn unicode_escape<'t>(
    text: &'t str,
    width: usize,
    example: &str,
) -> (usize, Result<char, InvalidEscape<'t>>) {
    let (prefix, rest) = text.split_at(2);
    let digit_count = rest.bytes().take(width).take_while(u8::is_ascii_hexdigit).count();
    let digits = &rest[..digit_count];
    let length = prefix.len() + digit_count;

    let detail = match u32::from_str_radix(digits, 16).ok().and_then(char::from_u32) {
        _ if digit_count < width => format!("Write {prefix} with {width} hex digits, as in {example}."),
        Some(c) => return (length, Ok(c)),
        None => format!("U+{digits} is not a valid Unicode character."),
    };
    (
        length,
        Err(InvalidEscape {
            replacement: &text[..length],
            detail,
        }),
    )
}

/// Replaces `$${` and `%%{` in unquoted text with `${` and `%{`. Repeated signs are paired from the left.
fn unescape_sequences(raw: &str) -> Cow<'_, str> {
    if !raw.contains("$${") && !raw.contains("%%{") {
        return Cow::Borrowed(raw);
    }

    let mut out = String::with_capacity(raw.len());
    let mut rest = raw;
    while let Some(offset) = rest.find(['$', '%']) {
        let (before, from) = rest.split_at(offset);
        out.push_str(before);
        let (consumed, written) = match from.as_bytes() {
            [first, second, b'{', ..] if first == second => (2, 1),
            [first, second, ..] if first == second => (2, 2),
            _ => (1, 1),
        };
        out.push_str(&from[..written]);
        rest = &from[consumed..];
    }
    out.push_str(rest);
    Cow::Owned(out)
}

/// Converts a [`Kind::Number`] token to a literal, or reports an error and returns `None`.
pub(super) fn number(parser: &mut Parser<'_>, token: Token) -> Option<Literal> {
    let text = parser.token_text(token);
    if is_number(text) {
        return Some(Literal::Number(Arc::from(text)));
    }

    let detail = "The number is malformed or out of range. Use a form such as 12, 0.5 or 1.5e3, or add \
        quotes for a string.";
    parser.error(parser.span(token), None, "Invalid number literal", detail);
    None
}

/// Whether Go's `big.ParseFloat` accepts the token.
///
/// Apart from the syntax, that function requires the number's binary exponent to fit in an `i32`. It computes that
/// exponent as the decimal exponent, minus the number of fraction digits, plus the bit length of the mantissa.
pub(crate) fn is_number(text: &str) -> bool {
    let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
    let Ok(exponent) = exponent.parse::<i64>() else {
        return false;
    };
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    if fraction.contains('.') {
        return false;
    }

    let digits = || {
        whole
            .bytes()
            .chain(fraction.bytes())
            .skip_while(|digit| *digit == b'0')
    };
    let count = digits().count();
    if count == 0 {
        return true;
    }

    // Estimate the bits of the mantissa from the 17 digits that an `f64` can hold.
    let leading = digits()
        .take(17)
        .fold(0f64, |sum, digit| sum * 10.0 + f64::from(digit - b'0'));
    let extra_digits = i64::try_from(count.saturating_sub(17)).unwrap_or(i64::MAX);
    #[expect(
        clippy::cast_precision_loss,
        clippy::cast_possible_truncation,
        reason = "a digit count fits in both f64 and i64"
    )]
    let bits = (leading.log2() + extra_digits as f64 * 10f64.log2()).floor() as i64 + 1;

    let point = i64::try_from(fraction.len()).unwrap_or(i64::MAX);
    let binary = exponent.saturating_sub(point).saturating_add(bits);
    i32::try_from(binary).is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_follow_big_parse_float() {
        let good = [
            "0",
            "007",
            "1.5",
            "1.e3",
            "1e400",
            "1e-3",
            "0e9223372036854775807",
            "1e2147483646",
        ];
        let bad = [
            "1.5.2",
            "1e5e5",
            "1..5",
            "1e2147483647",
            "1e9223372036854775808",
            "1e-2147483650",
        ];
        assert!(good.iter().all(|text| is_number(text)));
        for text in bad {
            assert!(!is_number(text), "{text}");
        }
    }

    #[test]
    fn values_are_in_nfc() {
        assert_eq!(string("e\u{301}"), Literal::String("é".into()));
    }

    #[test]
    fn repeated_signs_are_paired_from_the_left() {
        for (raw, expected) in [
            ("a $${b} %%{c}", "a ${b} %{c}"),
            ("$$${", "$$${"),
            ("$$$${", "$$${"),
            ("é$${", "é${"),
        ] {
            assert_eq!(unescape_sequences(raw), expected);
        }
    }
}
