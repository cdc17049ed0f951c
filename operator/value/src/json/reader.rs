//! A streaming JSON reader that is as strict as Go's `encoding/json`.

use std::{borrow::Cow, iter};

use super::{DEPTH_LIMIT, string::find_special};

/// The message of a syntax error.
pub(super) type SyntaxError = &'static str;

pub(super) const UNEXPECTED_END: SyntaxError = "the JSON text is incomplete";
const UNEXPECTED_CHARACTER: SyntaxError = "unexpected character in JSON";

/// The kind of a JSON value, determined from its first character.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) enum ValueKind {
    Null,
    True,
    False,
    Number,
    String,
    Array,
    Object,
}

/// An array or object whose closing bracket has not been read yet.
struct OpenContainer {
    close: u8,
    /// The number of elements that have been started.
    count: usize,
}

/// A cursor over JSON text.
pub(super) struct Reader<'t> {
    text: &'t str,
    offset: usize,
}

impl<'t> Reader<'t> {
    /// Fails if the bytes are not UTF-8.
    pub(super) fn new(bytes: &'t [u8]) -> Result<Self, SyntaxError> {
        std::str::from_utf8(bytes)
            .map(Self::from_text)
            .map_err(|_| "the JSON input is not valid UTF-8")
    }

    pub(super) fn from_text(text: &'t str) -> Self {
        Self { text, offset: 0 }
    }

    /// The byte offset of the next token or, after an error, of the offending character.
    pub(super) fn offset(&self) -> usize {
        self.offset
    }

    fn unexpected_end(&mut self) -> SyntaxError {
        self.offset = self.text.len();
        UNEXPECTED_END
    }

    /// Skips whitespace, and returns the next byte without consuming it.
    fn peek(&mut self) -> Option<u8> {
        let bytes = self.text.as_bytes();
        while let Some(b' ' | b'\t' | b'\n' | b'\r') = bytes.get(self.offset) {
            self.offset += 1;
        }
        bytes.get(self.offset).copied()
    }

    /// Consumes `byte` if it is the next character after whitespace.
    pub(super) fn eat(&mut self, byte: u8) -> bool {
        let matches = self.peek() == Some(byte);
        self.offset += usize::from(matches);
        matches
    }

    /// Fails if anything other than whitespace remains.
    pub(super) fn finish(&mut self) -> Result<(), SyntaxError> {
        if self.peek().is_none() {
            Ok(())
        } else {
            Err("unexpected data after the JSON value")
        }
    }

    /// Returns the kind of the next value without consuming it.
    pub(super) fn peek_kind(&mut self) -> Result<ValueKind, SyntaxError> {
        match self.peek() {
            Some(b'n') => Ok(ValueKind::Null),
            Some(b't') => Ok(ValueKind::True),
            Some(b'f') => Ok(ValueKind::False),
            Some(b'"') => Ok(ValueKind::String),
            Some(b'[') => Ok(ValueKind::Array),
            Some(b'{') => Ok(ValueKind::Object),
            Some(b'-' | b'0'..=b'9') => Ok(ValueKind::Number),
            Some(_) => Err(UNEXPECTED_CHARACTER),
            None => Err(UNEXPECTED_END),
        }
    }

    /// Consumes `null`, `true` or `false`.
    pub(super) fn keyword(&mut self, kind: ValueKind) -> Result<(), SyntaxError> {
        let keyword = match kind {
            ValueKind::Null => "null",
            ValueKind::True => "true",
            ValueKind::False => "false",
            ValueKind::Number | ValueKind::String | ValueKind::Array | ValueKind::Object => {
                return Err(UNEXPECTED_CHARACTER);
            }
        };

        let rest = self.text.get(self.offset..).ok_or(UNEXPECTED_END)?.bytes();
        let matched = rest.zip(keyword.bytes()).take_while(|(a, b)| a == b).count();
        self.offset += matched;
        if matched == keyword.len() {
            Ok(())
        } else {
            Err(UNEXPECTED_CHARACTER)
        }
    }

    /// Consumes a number and returns its source text.
    pub(super) fn number(&mut self) -> Result<&'t str, SyntaxError> {
        let from = self.offset;
        self.eat_if(|byte| byte == b'-');
        if !self.eat_if(|byte| byte == b'0') {
            self.digits()?;
        }
        if self.eat_if(|byte| byte == b'.') {
            self.digits()?;
        }
        if self.eat_if(|byte| matches!(byte, b'e' | b'E')) {
            self.eat_if(|byte| matches!(byte, b'+' | b'-'));
            self.digits()?;
        }
        self.text.get(from..self.offset).ok_or(UNEXPECTED_END)
    }

    /// Consumes the next byte if it is `wanted`. Unlike [`Self::eat`], it skips no whitespace.
    fn eat_if(&mut self, wanted: impl Fn(u8) -> bool) -> bool {
        let matches = self
            .text
            .as_bytes()
            .get(self.offset)
            .is_some_and(|byte| wanted(*byte));
        self.offset += usize::from(matches);
        matches
    }

    /// Consumes one or more digits.
    fn digits(&mut self) -> Result<(), SyntaxError> {
        let rest = &self.text.as_bytes()[self.offset..];
        let count = rest.iter().take_while(|byte| byte.is_ascii_digit()).count();
        if count == 0 {
            return Err("expected a digit in a JSON number");
        }
        self.offset += count;
        Ok(())
    }

    /// Consumes a string. An unpaired surrogate becomes U+FFFD.
    pub(super) fn string(&mut self) -> Result<Cow<'t, str>, SyntaxError> {
        if !self.eat(b'"') {
            return Err("expected a double-quoted JSON string");
        }

        let mut content = Cow::Borrowed(self.plain_text());
        loop {
            match self.text.as_bytes()[self.offset..] {
                [b'"', ..] => {
                    self.offset += 1;
                    return Ok(content);
                }
                [] | [b'\\'] => return Err(self.unexpected_end()),
                [b'\\', code, ..] => {
                    let buffer = content.to_mut();
                    self.unescape(code, buffer)
                        .ok_or("invalid escape sequence in a JSON string")?;
                    buffer.push_str(self.plain_text());
                }
                _ => return Err("unescaped control character in a JSON string"),
            }
        }
    }

    /// Consumes the text before the next quote, backslash or control character.
    fn plain_text(&mut self) -> &'t str {
        let rest = &self.text[self.offset..];
        let length = find_special(rest).unwrap_or(rest.len());
        self.offset += length;
        &rest[..length]
    }

    /// Decodes the escape whose second byte is `code`. Consumes nothing if the escape is invalid.
    fn unescape(&mut self, code: u8, out: &mut String) -> Option<()> {
        if code == b'u' {
            // Adjacent escapes are decoded together, because they can form surrogate pairs.
            let units = iter::once(self.code_unit()?).chain(iter::from_fn(|| self.code_unit()));
            out.extend(char::decode_utf16(units).map(|c| c.unwrap_or(char::REPLACEMENT_CHARACTER)));
        } else {
            out.push(match code {
                b'"' | b'/' | b'\\' => char::from(code),
                b'b' => '\x08',
                b'f' => '\x0c',
                b'n' => '\n',
                b'r' => '\r',
                b't' => '\t',
                _ => return None,
            });
            self.offset += 2;
        }
        Some(())
    }

    /// Consumes a valid `\uXXXX` escape, if one is next.
    fn code_unit(&mut self) -> Option<u16> {
        let digits = self.text[self.offset..].strip_prefix("\\u")?.get(..4)?;
        let unit = digits
            .chars()
            .try_fold(0_u16, |unit, c| Some(unit * 16 + c.to_digit(16)? as u16))?;
        self.offset += r"\uXXXX".len();
        Some(unit)
    }

    /// Consumes `[` or `{`. Call [`Reader::has_next`] before each element.
    pub(super) fn open(&mut self) {
        self.offset += 1;
    }

    /// Returns whether another element follows the `count` already read. Consumes the comma or the closing bracket.
    pub(super) fn has_next(&mut self, count: usize, close: u8) -> Result<bool, SyntaxError> {
        if self.eat(close) {
            return Ok(false);
        }
        if count > 0 && !self.eat(b',') {
            return Err(if self.peek().is_some() {
                UNEXPECTED_CHARACTER
            } else {
                UNEXPECTED_END
            });
        }
        Ok(true)
    }

    /// Consumes a property name and its colon.
    pub(super) fn key(&mut self) -> Result<Cow<'t, str>, SyntaxError> {
        let key = self.string()?;
        if self.eat(b':') {
            Ok(key)
        } else {
            Err("expected a colon after the JSON property name")
        }
    }

    /// Validates and skips a value without recursion, and returns its text. The depth limit bounds the memory that a
    /// long run of opening brackets can use.
    pub(super) fn skip(&mut self) -> Result<&'t str, SyntaxError> {
        // Skip leading whitespace, so that it is not part of the returned text.
        self.peek();
        let from = self.offset;
        let mut open: Vec<OpenContainer> = Vec::new();

        loop {
            if open.len() > 2 * DEPTH_LIMIT {
                return Err("the JSON input is nested too deeply");
            }
            match self.peek_kind()? {
                kind @ (ValueKind::Null | ValueKind::True | ValueKind::False) => self.keyword(kind)?,
                ValueKind::Number => drop(self.number()?),
                ValueKind::String => drop(self.string()?),
                ValueKind::Array => {
                    self.open();
                    open.push(OpenContainer {
                        close: b']',
                        count: 0,
                    });
                }
                ValueKind::Object => {
                    self.open();
                    open.push(OpenContainer {
                        close: b'}',
                        count: 0,
                    });
                }
            }

            // Close the containers that end here, and move to the next value.
            loop {
                let Some(container) = open.last_mut() else {
                    return self.text.get(from..self.offset).ok_or(UNEXPECTED_END);
                };
                if self.has_next(container.count, container.close)? {
                    container.count += 1;
                    if container.close == b'}' {
                        self.key()?;
                    }
                    break;
                }
                open.pop();
            }
        }
    }
}
