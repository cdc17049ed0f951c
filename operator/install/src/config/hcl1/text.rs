//! Parses quoted strings and heredocs in HCL 1.

use super::{Parser, SyntaxError};

impl<'a> Parser<'a> {
    /// Parses a quoted string. Escapes can produce individual bytes, but the result must be valid UTF-8.
    pub(super) fn quoted(&mut self) -> Result<String, SyntaxError> {
        self.eat("\"");
        let mut bytes = Vec::new();
        while !self.eat("\"") {
            let rest = self.rest();
            // The number of bytes to copy unchanged.
            let verbatim = match rest.as_bytes() {
                [] | [b'\n', ..] => return Err(self.error("unterminated string")),
                [b'\\', sequence @ ..] => {
                    let (length, value) = unescape(sequence).map_err(|message| self.error(message))?;
                    bytes.extend(value);
                    self.offset += 1 + length;
                    continue;
                }
                [b'$', b'{', ..] => {
                    let Some(length) = interpolation_length(rest) else {
                        self.offset = self.text.len();
                        return Err(self.error("unterminated ${ in a string"));
                    };
                    length
                }
                _ => rest.ceil_char_boundary(1),
            };
            bytes.extend(rest.bytes().take(verbatim));
            self.offset += verbatim;
        }

        String::from_utf8(bytes)
            .map_err(|_| self.error("the escape sequences in the string are not valid UTF-8"))
    }

    /// Parses a heredoc after its `<<`. With `<<-`, the closing delimiter's indentation is stripped if every line has
    /// it.
    pub(super) fn heredoc(&mut self) -> Result<String, SyntaxError> {
        let is_indented = self.eat("-");
        let delimiter = self.take_while(|c| c.is_alphanumeric() || c == '_');
        if delimiter.is_empty() {
            return Err(self.error("expected a heredoc delimiter"));
        }
        if !self.eat("\n") {
            return Err(self.error("expected a newline after the heredoc delimiter"));
        }

        let start = self.offset;
        for line in self.rest().split_inclusive('\n') {
            let before = self.offset;
            self.offset += line.len();
            let Some(indent) = line.trim_end_matches(['\r', '\n']).strip_suffix(delimiter) else {
                continue;
            };
            if indent.trim_start().is_empty() {
                let lines = self.text.get(start..before).unwrap_or_default();
                return Ok(if is_indented {
                    unindented(lines, indent)
                } else {
                    // The indentation of the closing delimiter is part of the value.
                    format!("{lines}{indent}")
                });
            }
        }
        Err(self.error("unterminated heredoc"))
    }
}

fn unindented(lines: &str, indent: &str) -> String {
    let stripped: Option<String> = lines
        .split_inclusive('\n')
        .map(|line| line.strip_prefix(indent))
        .collect();
    stripped.unwrap_or_else(|| lines.to_owned())
}

/// The length of `text` through the brace that closes its initial `${`.
fn interpolation_length(text: &str) -> Option<usize> {
    let mut depth = 0_isize;
    text.match_indices(['{', '}']).find_map(|(index, brace)| {
        depth += if brace == "{" { 1 } else { -1 };
        (depth == 0).then_some(index + 1)
    })
}

/// Returns the length and value of the escape sequence that follows a backslash.
fn unescape(sequence: &[u8]) -> Result<(usize, Vec<u8>), &'static str> {
    match sequence.first() {
        // `\uXXXX` and `\UXXXXXXXX`.
        Some(b'u') => unicode_escape(sequence, 5).ok_or("invalid Unicode escape sequence"),
        Some(b'U') => unicode_escape(sequence, 9).ok_or("invalid Unicode escape sequence"),
        // `\xXX`, and three octal digits.
        Some(b'x') => byte_escape(sequence, 1, 16).ok_or("invalid byte escape sequence"),
        Some(b'0'..=b'7') => byte_escape(sequence, 0, 8).ok_or("invalid byte escape sequence"),
        letter => {
            let value = letter
                .copied()
                .and_then(letter_escape)
                .ok_or("invalid escape sequence")?;
            Ok((1, vec![value]))
        }
    }
}

/// A sequence of `length` bytes: a letter, and then the hexadecimal digits of a character.
fn unicode_escape(sequence: &[u8], length: usize) -> Option<(usize, Vec<u8>)> {
    let character = char::from_u32(parse_digits(sequence.get(1..length)?, 16)?)?;
    Some((length, character.to_string().into_bytes()))
}

/// A sequence of three bytes, whose digits begin at `start`.
fn byte_escape(sequence: &[u8], start: usize, radix: u32) -> Option<(usize, Vec<u8>)> {
    const LENGTH: usize = 3;
    let value = parse_digits(sequence.get(start..LENGTH)?, radix)?;
    Some((LENGTH, vec![u8::try_from(value).ok()?]))
}

fn letter_escape(letter: u8) -> Option<u8> {
    Some(match letter {
        b'"' | b'\\' => letter,
        b'a' => 0x07,
        b'b' => 0x08,
        b't' => b'\t',
        b'n' => b'\n',
        b'v' => 0x0b,
        b'f' => 0x0c,
        b'r' => b'\r',
        _ => return None,
    })
}

/// Unlike `from_str_radix`, this accepts no sign.
fn parse_digits(digits: &[u8], radix: u32) -> Option<u32> {
    digits.iter().try_fold(0, |sum, digit| {
        Some(sum * radix + char::from(*digit).to_digit(radix)?)
    })
}
