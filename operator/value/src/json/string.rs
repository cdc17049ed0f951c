//! Scans and quotes the text of JSON strings.

use std::fmt::Write;

/// The length of the longest prefix without a special byte.
#[inline]
fn plain_prefix(text: &str, is_special: impl Fn(u8) -> bool) -> usize {
    // Testing a whole chunk without branches lets the compiler use vector instructions.
    const CHUNK: usize = 16;
    let (chunks, _) = text.as_bytes().as_chunks::<CHUNK>();
    let is_plain = |chunk: &&[u8; CHUNK]| !chunk.iter().fold(false, |found, byte| found | is_special(*byte));
    let skipped = chunks.iter().take_while(is_plain).count() * CHUNK;

    let rest = &text.as_bytes()[skipped..];
    skipped + rest.iter().take_while(|byte| !is_special(**byte)).count()
}

#[inline]
fn needs_escape(byte: u8) -> bool {
    (byte < b' ') | (byte == b'"') | (byte == b'\\')
}

/// The offset of the first quote, backslash or control character.
pub(super) fn find_special(text: &str) -> Option<usize> {
    let offset = plain_prefix(text, needs_escape);
    (offset < text.len()).then_some(offset)
}

/// Quotes text like Go's `encoding/json`, which also escapes `<`, `>`, `&`, U+2028 and U+2029.
pub(super) fn quote(text: &str, out: &mut String) {
    // U+2028 and U+2029 start with the byte 0xe2 in UTF-8.
    quote_where(text, out, |byte| {
        needs_escape(byte) | (byte == b'<') | (byte == b'>') | (byte == b'&') | (byte == 0xe2)
    });
}

/// Writes text with only the escapes that JSON requires, as `serde_json` does.
pub(super) fn quote_minimally(text: &str, out: &mut String) {
    quote_where(text, out, needs_escape);
}

/// Appends `text` as a JSON string. `is_special` selects the characters that may need an escape, by their first byte.
fn quote_where(mut text: &str, out: &mut String, is_special: impl Fn(u8) -> bool + Copy) {
    out.reserve(text.len() + 2);
    out.push('"');
    loop {
        let (plain, rest) = text.split_at(plain_prefix(text, is_special));
        out.push_str(plain);

        let mut chars = rest.chars();
        match chars.next() {
            None => return out.push('"'),
            Some('"') => out.push_str("\\\""),
            Some('\\') => out.push_str("\\\\"),
            Some('\x08') => out.push_str("\\b"),
            Some('\x0c') => out.push_str("\\f"),
            Some('\n') => out.push_str("\\n"),
            Some('\r') => out.push_str("\\r"),
            Some('\t') => out.push_str("\\t"),
            Some(c @ ('\0'..='\x1f' | '<' | '>' | '&' | '\u{2028}' | '\u{2029}')) => {
                // Writing to a String cannot fail.
                let _ = write!(out, "\\u{:04x}", u32::from(c));
            }
            Some(c) => out.push(c),
        }
        text = chars.as_str();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ObjectAttr, ObjectType, Type, json};

    #[test]
    fn escapes_are_found_at_every_offset() {
        for (c, escaped) in [
            ('"', "\\\""),
            ('\x01', "\\u0001"),
            ('<', "\\u003c"),
            ('\u{2028}', "\\u2028"),
            ('€', "€"),
        ] {
            for offset in 0..40 {
                let plain = "é".repeat(offset / 2) + &"x".repeat(offset % 2);
                let (text, mut quoted) = (format!("{plain}{c}{plain}"), String::new());
                quote(&text, &mut quoted);
                assert_eq!(quoted, format!("\"{plain}{escaped}{plain}\""));
                assert_eq!(find_special(&text), (c <= '"').then_some(offset));
            }
        }
    }

    #[test]
    fn write_type_agrees_with_serde() {
        let names = (0..=0x80).chain([0x2028, 0x20ac]).filter_map(char::from_u32);
        let attrs = names.map(|c| ObjectAttr {
            name: c.to_string().into(),
            ty: Type::tuple([Type::set(Type::Bool), Type::Dynamic]),
            optional: c < 'a',
        });
        let ty = Type::map(Type::Object(ObjectType::new(attrs).into()));
        let mut bytes = b"[".to_vec();
        json::write_type(&ty, &mut bytes);
        assert_eq!(bytes, format!("[{}", json::type_to_json(&ty)).into_bytes());
    }
}
