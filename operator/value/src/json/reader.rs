//! A streaming JSON reader that is as strict as Go's `encoding/json`.

use std::borrow::Cow;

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
        let bytes = self.text.as_bytes();
        let mut digits = |offset: &mut usize| {
            let first = *offset;
            while bytes.get(*offset).is_some_and(u8::is_ascii_digit) {
                *offset += 1;
            }
            if *offset > first {
                Ok(())
            } else {
                self.offset = *offset;
                Err("expected a digit in a JSON number")
            }
        };
        let mut offset = from + usize::from(bytes.get(from) == Some(&b'-'));
        if bytes.get(offset) == Some(&b'0') {
            offset += 1;
        } else {
            digits(&mut offset)?;
        }
        if bytes.get(offset) == Some(&b'.') {
            offset += 1;
            digits(&mut offset)?;
        }
        if let Some(b'e' | b'E') = bytes.get(offset) {
            offset += 1;
            offset += usize::from(matches!(bytes.get(offset), Some(b'+' | b'-')));
            digits(&mut offset)?;
        }
        self.offset = offset;
        self.text.get(from..offset).ok_or(UNEXPECTED_END)
    }

    /// Consumes a string. An unpaired surrogate becomes U+FFFD.
    pub(super) fn string(&mut self) -> Result<Cow<'t, str>, SyntaxError> {
        if !self.eat(b'"') {
            return Err("expected a double-quoted JSON string");
        }
        let rest = self.text.get(self.offset..).ok_or(UNEXPECTED_END)?;
        let plain = find_special(rest).ok_or_else(|| self.unexpected_end())?;
        let (before, mut rest) = rest.split_at(plain);
        if rest.starts_with('"') {
            self.offset += plain + 1;
            return Ok(Cow::Borrowed(before));
        }
        let mut text = before.to_owned();
        loop {
            let next = find_special(rest).ok_or_else(|| self.unexpected_end())?;
            let (plain, special) = rest.split_at(next);
            text.push_str(plain);
            self.offset = self.text.len() - special.len();
            let mut chars = special.chars();
            match chars.next() {
                Some('"') => {
                    self.offset = self.text.len() - chars.as_str().len();
                    return Ok(Cow::Owned(text));
                }
                Some('\\') if chars.as_str().is_empty() => return Err(self.unexpected_end()),
                Some('\\') => {
                    let (c, after) = escape(chars.as_str())?;
                    text.push(c);
                    rest = after;
                }
                Some(_) => return Err("unescaped control character in a JSON string"),
                None => return Err(UNEXPECTED_END),
            }
        }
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
        self.peek();
        let from = self.offset;
        // The closing bracket of each open container, and how many elements it has.
        let mut open: Vec<(u8, usize)> = Vec::new();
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
                    open.push((b']', 0));
                }
                ValueKind::Object => {
                    self.open();
                    open.push((b'}', 0));
                }
            }
            loop {
                let Some((close, count)) = open.last_mut() else {
                    return self.text.get(from..self.offset).ok_or(UNEXPECTED_END);
                };
                let (close, read) = (*close, *count);
                *count += 1;
                if self.has_next(read, close)? {
                    if close == b'}' {
                        self.key()?;
                    }
                    break;
                }
                open.pop();
            }
        }
    }
}

/// Decodes the escape after a backslash, and returns the character and the remaining text.
fn escape(text: &str) -> Result<(char, &str), SyntaxError> {
    let mut chars = text.chars();
    let c = match chars.next().ok_or(UNEXPECTED_END)? {
        c @ ('"' | '\\' | '/') => c,
        'b' => '\x08',
        'f' => '\x0c',
        'n' => '\n',
        'r' => '\r',
        't' => '\t',
        'u' => {
            let (unit, rest) = code_unit(chars.as_str())?;
            if let Some(low) = rest.strip_prefix("\\u")
                && (0xd800..0xdc00).contains(&unit)
                && let Ok((low, rest)) = code_unit(low)
                && (0xdc00..0xe000).contains(&low)
            {
                let pair = 0x10000 + ((unit - 0xd800) << 10) + (low - 0xdc00);
                return Ok((char::from_u32(pair).unwrap_or(char::REPLACEMENT_CHARACTER), rest));
            }
            return Ok((char::from_u32(unit).unwrap_or(char::REPLACEMENT_CHARACTER), rest));
        }
        _ => return Err("invalid escape sequence in a JSON string"),
    };
    Ok((c, chars.as_str()))
}

fn code_unit(text: &str) -> Result<(u32, &str), SyntaxError> {
    let digits = text
        .get(..4)
        .filter(|digits| digits.bytes().all(|byte| byte.is_ascii_hexdigit()));
    let unit = digits.and_then(|digits| u32::from_str_radix(digits, 16).ok());
    match (unit, text.get(4..)) {
        (Some(unit), Some(rest)) => Ok((unit, rest)),
        _ => Err("invalid escape sequence in a JSON string"),
    }
}
