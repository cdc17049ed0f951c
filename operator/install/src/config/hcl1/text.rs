//! Parses quoted strings and heredocs in HCL 1.

use super::{Parser, SyntaxError};

impl<'a> Parser<'a> {
    /// Parses a quoted string. Escapes can produce individual bytes, but the result must be valid UTF-8.
    pub(super) fn quoted(&mut self) -> Result<String, SyntaxError> {
        self.eat("\"");
        let mut bytes = Vec::new();
        while !self.eat("\"") {
            let rest = self.rest();
            let verbatim = match rest.as_bytes() {
                [] | [b'\n', ..] => return Err(self.error("unterminated string")),
                [b'\\', sequence @ ..] => {
                    let (length, value) = unescape(sequence).map_err(|message| self.error(message))?;
                    bytes.extend(value);
                    self.offset += 1 + length;
                    continue;
                }
                [b'$', b'{', ..] => interpolation_length(rest).ok_or_else(|| {
                    self.offset = self.text.len();
                    self.error("unterminated ${ in a string")
                })?,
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
    let number = |start: usize, end: usize, radix: u32| {
        let mut digits = sequence.get(start..end)?.iter();
        digits.try_fold(0, |sum, digit| {
            Some(sum * radix + char::from(*digit).to_digit(radix)?)
        })
    };
    let byte = |start, radix| Some((3, vec![u8::try_from(number(start, 3, radix)?).ok()?]));
    let scalar = |end| Some((end, char::from_u32(number(1, end, 16)?)?.to_string().into_bytes()));
    match sequence.first() {
        Some(b'u') => scalar(5).ok_or("invalid Unicode escape sequence"),
        Some(b'U') => scalar(9).ok_or("invalid Unicode escape sequence"),
        Some(b'x') => byte(1, 16).ok_or("invalid byte escape sequence"),
        Some(b'0'..=b'7') => byte(0, 8).ok_or("invalid byte escape sequence"),
        letter => std::iter::zip(b"\"\\abtnvfr", b"\"\\\x07\x08\t\n\x0b\x0c\r")
            .find_map(|(name, value)| (letter? == name).then(|| (1, vec![*value])))
            .ok_or("invalid escape sequence"),
    }
}
