//! Decodes JSON strings, and computes lines and columns in JSON files.
//!
//! In a `.tf.json` file, a string can contain a template, which is parsed after its escape sequences are decoded.
//! Offsets in the decoded text therefore differ from those in the file, and [`Escape`] maps between them. For example,
//! the decoded text of `a\nb` has `b` at offset 2, and a shift of 1 gives its offset 3 in the source.
//!
//! Positions match HCL's: a tab between tokens is two columns wide, and a position inside a valid string is measured in
//! the decoded text, so an escaped line break starts a line. Spans are unaffected: they are always byte ranges of the
//! file.

use unicode_segmentation::UnicodeSegmentation;

/// Maps offsets after an escape sequence from the decoded string to the source.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Escape {
    /// The offset in the decoded text at which the escaped character ends.
    pub end: u32,
    /// The number of bytes to add to decoded offsets from `end` onward. It includes all earlier escapes.
    pub shift: u32,
}

/// A decoded JSON string.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Unquoted {
    /// The content. An unpaired surrogate becomes U+FFFD.
    pub text: String,
    /// The escape sequences, in source order.
    pub escapes: Vec<Escape>,
}

/// Returns the length in bytes of the string at the start of `text`, with quotes. A control character ends an unclosed
/// string.
pub fn string_length(text: &str) -> usize {
    measure(text).0
}

/// Returns the bytes and columns of the string at the start of `text`. A control character ends an unclosed string.
fn measure(text: &str) -> (usize, usize) {
    let mut rest = text.get(1..).unwrap_or("");
    let mut columns = 1;
    while let Some((bytes, width)) = string_element(rest) {
        rest = &rest[bytes..];
        columns += width;
    }

    let quote = usize::from(rest.starts_with('"'));
    (text.len().max(1) - rest.len() + quote, columns + quote)
}

/// Returns the bytes and columns of the next escape or grapheme cluster, or `None` where the string's content ends.
fn string_element(text: &str) -> Option<(usize, usize)> {
    match text.as_bytes() {
        [b'"' | 0..0x20, ..] => None,
        [b'\\', b'"' | b'\\', ..] => Some((2, 2)),
        // A backslash is one column. If the first two characters are ASCII, no combining mark extends the first, so it
        // is one column too. This avoids the slower search for the end of a grapheme cluster.
        [b'\\', ..] | [0..0x80, 0..0x80, ..] => Some((1, 1)),
        _ => text.graphemes(true).next().map(|cluster| (cluster.len(), 1)),
    }
}

/// Decodes a quoted string. The error is the number of bytes that had been read when decoding failed.
pub fn unquote(token: &str) -> Result<Unquoted, usize> {
    let bytes = token.as_bytes();
    let mut out = Unquoted::default();
    let mut shift = 0;
    let mut at = 1;

    loop {
        let plain = token.get(at..).unwrap_or("");
        let length = plain.find(['"', '\\']).ok_or(token.len())?;
        out.text.push_str(plain.get(..length).unwrap_or(""));
        at += length;
        if bytes.get(at) == Some(&b'"') {
            return Ok(out);
        }

        let before = out.text.len();
        let length = decode_escape(token, at, &mut out.text)?;
        at += length;
        shift += length - (out.text.len() - before);
        let clamp = |at: usize| u32::try_from(at).unwrap_or(u32::MAX);
        out.escapes.push(Escape {
            end: clamp(out.text.len()),
            shift: clamp(shift),
        });
    }
}

/// Decodes the escape sequence at offset `at`, and returns its length.
fn decode_escape(token: &str, at: usize, out: &mut String) -> Result<usize, usize> {
    let simple = match token.as_bytes().get(at + 1) {
        Some(b'b') => '\u{8}',
        Some(b'f') => '\u{c}',
        Some(b'n') => '\n',
        Some(b'r') => '\r',
        Some(b't') => '\t',
        Some(byte @ (b'"' | b'\\' | b'/')) => char::from(*byte),
        Some(b'u') => return decode_unicode_escape(token, at, out),
        Some(_) => return Err(at + 2),
        None => return Err(token.len()),
    };
    out.push(simple);
    Ok(2)
}

/// Like [`decode_escape`], for `\uXXXX`. A surrogate pair of two such escapes is decoded together.
fn decode_unicode_escape(token: &str, at: usize, out: &mut String) -> Result<usize, usize> {
    const LENGTH: usize = r"\uXXXX".len();
    let unit = parse_code_unit(token, at + 2)?;

    let next = at + LENGTH;
    if token.get(next..next + 2) == Some("\\u")
        && let Ok(low) = parse_code_unit(token, next + 2)
        && let Some(Ok(pair)) = char::decode_utf16([unit, low]).next()
        && pair.len_utf16() == 2
    {
        out.push(pair);
        return Ok(2 * LENGTH);
    }

    out.push(char::from_u32(u32::from(unit)).unwrap_or(char::REPLACEMENT_CHARACTER));
    Ok(LENGTH)
}

/// Parses four hexadecimal digits as a UTF-16 code unit.
fn parse_code_unit(token: &str, at: usize) -> Result<u16, usize> {
    let mut unit = 0u16;
    for at in at..at + 4 {
        let byte = *token.as_bytes().get(at).ok_or(token.len())?;
        let digit = char::from(byte).to_digit(16).ok_or(at + 1)?;
        unit = unit << 4 | u16::try_from(digit).unwrap_or(0);
    }
    Ok(unit)
}

/// Locates a byte offset in a line of JSON. Returns the number of lines to add, and the 1-based column.
///
/// If the offset is inside a string, each escaped line break (`\n`) before it in that string adds one line.
pub(crate) fn locate(line: &str, offset: usize) -> (usize, usize) {
    let bytes = line.as_bytes();
    let mut at = 0;
    let mut column = 1;

    while at < offset {
        let rest = line.get(at..).unwrap_or("");
        let (length, columns) = match bytes.get(at) {
            None => break,
            Some(b'\t') => (1, 2),
            Some(b'\r') => (1, 0),
            Some(b'"') => {
                let (length, columns) = measure(rest);
                let is_inside = offset < at + length;
                let is_at_open_end = offset == at + length && !is_closed(rest, length);
                match rest.get(..length).and_then(|token| unquote(token).ok()) {
                    // In an invalid or unclosed string, HCL counts bytes.
                    None if is_inside || is_at_open_end => return (0, column + offset - at),
                    Some(decoded) if is_inside => {
                        return locate_in_string(&decoded, offset - at - 1, column + 1);
                    }
                    _ => (length, columns),
                }
            }
            Some(_) => (rest.chars().next().map_or(1, char::len_utf8), 1),
        };
        at += length;
        column += columns;
    }
    (0, column)
}

/// Whether the string in the first `length` bytes has a closing quote.
fn is_closed(text: &str, length: usize) -> bool {
    matches!(text.as_bytes().get(..length), Some([.., before, b'"']) if *before != b'\\')
}

/// Like [`locate`], but `offset` is relative to the string's content. The content begins in column `start`.
fn locate_in_string(string: &Unquoted, offset: usize, start: usize) -> (usize, usize) {
    // Find the last decoded offset that maps to `offset` or to an earlier byte.
    let mut decoded = 0;
    for (at, _) in string.text.char_indices().chain([(string.text.len(), ' ')]) {
        let seen = string.escapes.partition_point(|escape| escape.end as usize <= at);
        let previous = string.escapes[..seen].last();
        let shift = previous.map_or(0, |escape| escape.shift as usize);
        if at + shift > offset {
            break;
        }
        decoded = at;
    }

    let mut lines = 0;
    let mut column = start;
    for cluster in string.text.get(..decoded).unwrap_or("").graphemes(true) {
        if cluster == "\n" || cluster == "\r\n" {
            lines += 1;
            column = 1;
        } else {
            column += 1;
        }
    }
    (lines, column)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strings_end_at_a_quote_or_control_character() {
        for (text, expected) in [
            (r#""a" x"#, 3),
            (r#""a\"b" x"#, 6),
            (r#""a\\" x"#, 5),
            ("\"a\nb\"", 2),
            (r#""e"#, 2),
        ] {
            assert_eq!(string_length(text), expected, "{text}");
        }
    }

    #[test]
    fn escapes_are_resolved() {
        let text = |token| unquote(token).map(|string| string.text);
        assert_eq!(
            text(r#""\"\\\/\b\f\n\r\tA\u00e9""#).unwrap(),
            "\"\\/\u{8}\u{c}\n\r\tAé"
        );
        assert_eq!(text(r#""\ud83d\ude00""#).unwrap(), "😀");
        assert_eq!(
            text(r#""\ud83d!\ude00\ud83d\n""#).unwrap(),
            "\u{fffd}!\u{fffd}\u{fffd}\n"
        );
        assert_eq!(text(r#""\ud83d\ud83d\ude00""#).unwrap(), "\u{fffd}😀");
        assert_eq!(text(r#""a\q""#), Err(4));
        assert_eq!(text(r#""\u12x4""#), Err(6));
        assert_eq!(text(r#""\u12""#), Err(6));
        assert_eq!(text(r#""abc"#), Err(4));
        assert_eq!(text(r#""\"#), Err(2));
    }

    #[test]
    fn offsets_after_escapes_are_shifted() {
        let escapes = unquote(r#""a\n\u00e9b""#).unwrap().escapes;
        let expected = [Escape { end: 2, shift: 1 }, Escape { end: 4, shift: 5 }];
        assert_eq!(escapes, expected);
    }

    #[test]
    fn columns_are_counted_as_hcl_does() {
        assert_eq!(locate("\t\t\"a\": 1", 7), (0, 10));
        assert_eq!(locate("\"é\\n\" :", 6), (0, 6));
        // A valid string is measured after decoding.
        assert_eq!(locate(r#""a\u00e9\tb""#, 10), (0, 5));
        assert_eq!(locate(r#""a\nbc""#, 5), (1, 2));
        // An invalid string is measured in bytes.
        assert_eq!(locate("\"é\\q\"", 5), (0, 6));
    }
}
