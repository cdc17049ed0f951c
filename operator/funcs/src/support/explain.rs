//! Describes the position of invalid input for error messages.

use std::string::FromUtf8Error;

use ashlar_value::describe;

/// The line and column of a byte offset. Both count from 1, and columns count characters.
pub(crate) fn position(text: &str, offset: usize) -> String {
    let before = &text[..text.floor_char_boundary(offset)];
    let column = before.chars().rev().take_while(|c| *c != '\n').count() + 1;
    format!("line {}, column {column}", before.matches('\n').count() + 1)
}

/// A reason with its position and the character at that position.
pub(crate) fn at_character(text: &str, offset: usize, reason: &str) -> String {
    let position = position(text, offset);
    match text.get(offset..).and_then(|rest| rest.chars().next()) {
        Some(c) => format!("{position}: {reason}, found {}", describe::character(c)),
        None => format!("{position}: {reason}"),
    }
}

/// Names the actual encoding, or the first invalid byte.
pub(crate) fn invalid_utf8(error: &FromUtf8Error) -> String {
    match error.as_bytes().split_at(error.utf8_error().valid_up_to()) {
        ([], [0xff, 0xfe, ..] | [0xfe, 0xff, ..]) => "it starts with a UTF-16 byte order mark".to_owned(),
        (valid, rest) => {
            let position = position(&String::from_utf8_lossy(valid), valid.len());
            format!("invalid byte {:#04x} at {position}", rest.first().unwrap_or(&0))
        }
    }
}

/// Locates the first character outside the base64 alphabet.
pub(crate) fn invalid_base64(text: &str) -> String {
    match text.find(|c: char| !c.is_ascii_alphanumeric() && !"+/=\r\n".contains(c)) {
        Some(offset) => at_character(text, offset, "expected a letter, a digit, + or /"),
        None => "incorrect length or padding".to_owned(),
    }
}
