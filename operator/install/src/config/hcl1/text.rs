//! Parses quoted strings and heredocs in HCL 1.

use super::{Parser, SyntaxError};

impl<'a> Parser<'a> {
    /// Parses a quoted string. Escapes can produce individual bytes, but the result must be valid UTF-8.
    pub(super) fn quoted(&mut self) -> Result<String, SyntaxError> {
        self.next();
        let mut out = Vec::new();
        loop {
            // Copy an interpolation verbatim, including any quotes in it.
            if self.rest().starts_with("${") {
                out.extend_from_slice(self.interpolation()?.as_bytes());
                continue;
            }
            match self.peek() {
                Some('"') => {
                    self.next();
                    return String::from_utf8(out)
                        .map_err(|_| self.error("the escape sequences in the string are not valid UTF-8"));
                }
                None | Some('\n') => return Err(self.error("unterminated string")),
                Some('\\') => {
                    self.next();
                    self.escaped(&mut out)?;
                }
                Some(plain) => {
                    self.next();
                    push(&mut out, plain);
                }
            }
        }
    }

    fn interpolation(&mut self) -> Result<&'a str, SyntaxError> {
        let start = self.offset;
        let mut depth = 0_usize;
        loop {
            match self.next() {
                None => return Err(self.error("unterminated ${ in a string")),
                Some('{') => depth += 1,
                Some('}') if depth <= 1 => return Ok(self.text.get(start..self.offset).unwrap_or_default()),
                Some('}') => depth -= 1,
                Some(_) => {}
            }
        }
    }

    fn escaped(&mut self, out: &mut Vec<u8>) -> Result<(), SyntaxError> {
        let character = match self.next() {
            Some('n') => '\n',
            Some('r') => '\r',
            Some('t') => '\t',
            Some('a') => '\u{7}',
            Some('b') => '\u{8}',
            Some('f') => '\u{c}',
            Some('v') => '\u{b}',
            Some(character @ ('\\' | '"')) => character,
            Some('x') => {
                out.push(self.byte(2, 16)?);
                return Ok(());
            }
            Some('0'..='7') => {
                self.offset -= 1;
                out.push(self.byte(3, 8)?);
                return Ok(());
            }
            Some('u') => self.character(4)?,
            Some('U') => self.character(8)?,
            _ => return Err(self.error("invalid escape sequence")),
        };
        push(out, character);
        Ok(())
    }

    /// Parses exactly `count` digits.
    fn digits(&mut self, count: usize, base: u32) -> Option<u32> {
        let digits = self.rest().get(..count)?;
        // `from_str_radix` alone would accept a leading `+`.
        let all_digits = digits.chars().all(|digit| digit.is_digit(base));
        let number = all_digits.then(|| u32::from_str_radix(digits, base).ok())??;
        self.offset += count;
        Some(number)
    }

    fn byte(&mut self, count: usize, base: u32) -> Result<u8, SyntaxError> {
        let byte = self.digits(count, base).and_then(|code| code.try_into().ok());
        byte.ok_or_else(|| self.error("invalid byte escape sequence"))
    }

    fn character(&mut self, count: usize) -> Result<char, SyntaxError> {
        let character = self.digits(count, 16).and_then(char::from_u32);
        character.ok_or_else(|| self.error("invalid Unicode escape sequence"))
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

fn push(out: &mut Vec<u8>, character: char) {
    out.extend_from_slice(character.encode_utf8(&mut [0; 4]).as_bytes());
}

fn unindented(lines: &str, indent: &str) -> String {
    let stripped: Option<String> = lines
        .split_inclusive('\n')
        .map(|line| line.strip_prefix(indent))
        .collect();
    stripped.unwrap_or_else(|| lines.to_owned())
}
