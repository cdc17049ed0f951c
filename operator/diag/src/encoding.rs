//! Decodes files that are not valid UTF-8. Each invalid byte becomes a placeholder character from an otherwise unused
//! part of the last private use plane, so that the parser can report the byte and its position.

use std::borrow::Cow;

/// The placeholder for the byte 0x80. Those for 0x81 to 0xff follow.
const FIRST_PLACEHOLDER: u32 = 0x10_9680;

/// A placeholder takes four bytes in UTF-8, and replaces one.
const PLACEHOLDER_OVERHEAD: usize = 3;

/// Decodes a file. In a JSON file, invalid bytes become U+FFFD instead of placeholders, as in HCL.
pub fn decode(name: &str, bytes: Vec<u8>) -> String {
    let bytes = match String::from_utf8(bytes) {
        Ok(text) => return text,
        Err(error) => error.into_bytes(),
    };

    let is_json = name.ends_with(".json");
    let mut text = String::with_capacity(bytes.len() + 16);
    for chunk in bytes.utf8_chunks() {
        text.push_str(chunk.valid());
        for byte in chunk.invalid() {
            text.push(if is_json {
                char::REPLACEMENT_CHARACTER
            } else {
                placeholder(*byte)
            });
        }
    }
    text
}

/// The placeholder for an invalid byte, which is at least 0x80.
fn placeholder(byte: u8) -> char {
    char::from_u32(FIRST_PLACEHOLDER + u32::from(byte & 0x7f)).unwrap_or(char::REPLACEMENT_CHARACTER)
}

/// Whether the character is a placeholder for an invalid byte.
pub fn is_invalid_byte(c: char) -> bool {
    invalid_byte(c).is_some()
}

/// Returns the invalid byte that a placeholder represents, or `None` for any other character.
pub fn invalid_byte(c: char) -> Option<u8> {
    let offset = u8::try_from(u32::from(c).checked_sub(FIRST_PLACEHOLDER)?).ok()?;
    offset.checked_add(0x80)
}

/// Replaces placeholders for invalid bytes with U+FFFD, for display.
pub fn display_text(text: &str) -> Cow<'_, str> {
    if text.contains(is_invalid_byte) {
        text.replace(is_invalid_byte, "\u{fffd}").into()
    } else {
        text.into()
    }
}

/// The length of the text in bytes before it was decoded.
pub(crate) fn length_in_file(text: &str) -> usize {
    text.len() - PLACEHOLDER_OVERHEAD * text.chars().filter(|c| is_invalid_byte(*c)).count()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_invalid_byte_gets_a_placeholder() {
        let text = decode("a.tf", b"a\xe2\x82\"\xff\xc3\xa9".to_vec());
        assert_eq!(display_text(&text), "a\u{fffd}\u{fffd}\"\u{fffd}é");
        assert_eq!(text.chars().filter(|c| is_invalid_byte(*c)).count(), 3);
        assert_eq!(length_in_file(&text), 7);
        assert_eq!(decode("a.tf.json", b"\"\xe9\"".to_vec()), "\"\u{fffd}\"");
        assert_eq!(decode("a.tf", "é".into()), "é");
    }
}
