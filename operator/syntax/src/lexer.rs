//! Splits native syntax into tokens in one linear pass.
//!
//! Only spaces and tabs between tokens are dropped. Invalid input becomes [`Kind::Invalid`] and is reported later. A
//! stack of modes tracks nested templates, so the lexer needs no feedback from the parser. Token boundaries determine
//! what `~` trims, so they must match HCL's exactly.
//!
//! Behavior reference: HCL `hclsyntax/scan_tokens.rl`.

use ashlar_diag::is_invalid_byte;

use crate::{
    ident,
    token::{Kind, Token},
};

/// The lexer's initial mode.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum StartMode {
    /// Configuration or an expression.
    Code,
    /// Template text.
    Template,
}

/// Tokenizes the text, skipping a leading byte order mark. The last token is [`Kind::End`].
pub(crate) fn tokens(text: &str, start: StartMode) -> Vec<Token> {
    let mut lexer = Lexer {
        text,
        bytes: text.as_bytes(),
        offset: if text.starts_with('\u{feff}') { 3 } else { 0 },
        tokens: Vec::with_capacity(text.len() / 5 + 1),
        modes: Vec::new(),
        base: match start {
            StartMode::Code => Mode::Code,
            StartMode::Template => Mode::Bare,
        },
        brace_depth: 0,
        sequence_depths: Vec::new(),
        heredocs: Vec::new(),
        may_have_comment_end: true,
    };
    while lexer.offset < lexer.bytes.len() {
        match lexer.modes.last().copied().unwrap_or(lexer.base) {
            Mode::Code => lexer.code(),
            Mode::Quoted => lexer.quoted(),
            Mode::Heredoc => lexer.heredoc(),
            Mode::Bare => lexer.bare_template(),
        }
    }
    lexer.push(Kind::End, 0);
    lexer.tokens
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Mode {
    Code,
    Quoted,
    Heredoc,
    /// A template that is the whole text.
    Bare,
}

struct Heredoc<'t> {
    marker: &'t str,
    /// Whether the next text starts a line, and so could be the closing marker.
    line_start: bool,
}

struct Lexer<'t> {
    text: &'t str,
    bytes: &'t [u8],
    offset: usize,
    tokens: Vec<Token>,
    base: Mode,
    modes: Vec<Mode>,
    /// The number of open braces, including those of template sequences. Unmatched closing braces make it negative.
    brace_depth: i64,
    /// The `brace_depth` inside each open template sequence, innermost last.
    sequence_depths: Vec<i64>,
    heredocs: Vec<Heredoc<'t>>,
    /// Becomes false once a search for `*/` fails, so that many unclosed comments do not take quadratic time.
    may_have_comment_end: bool,
}

impl<'t> Lexer<'t> {
    fn byte(&self, ahead: usize) -> Option<u8> {
        self.bytes.get(self.offset + ahead).copied()
    }

    fn rest(&self) -> &'t str {
        self.text.get(self.offset..).unwrap_or("")
    }

    /// Emits the next `length` bytes as one token.
    fn push(&mut self, kind: Kind, length: usize) {
        let end = self.offset + length;
        let clamp = |offset: usize| u32::try_from(offset).unwrap_or(u32::MAX);
        self.tokens.push(Token {
            kind,
            start: clamp(self.offset),
            end: clamp(end),
        });
        self.offset = end;
    }

    fn code(&mut self) {
        let Some(byte) = self.byte(0) else { return };
        let next = self.byte(1);
        let (kind, length) = match byte {
            b' ' | b'\t' => {
                self.offset += 1;
                return;
            }
            b'\n' => (Kind::Newline, 1),
            b'\r' if next == Some(b'\n') => (Kind::Newline, 2),
            b'a'..=b'z' | b'A'..=b'Z' | b'_' => (Kind::Ident, ident::length(self.rest())),
            b'0'..=b'9' => (Kind::Number, self.number_length()),
            b'#' => (Kind::Comment, self.line_length()),
            b'/' if next == Some(b'/') => (Kind::Comment, self.line_length()),
            b'/' if next == Some(b'*') => match self.comment_length() {
                Some(length) => (Kind::Comment, length),
                None => (Kind::Slash, 1),
            },
            b'"' => {
                self.push(Kind::OpenQuote, 1);
                self.modes.push(Mode::Quoted);
                return;
            }
            b'{' => {
                self.brace_depth += 1;
                (Kind::OpenBrace, 1)
            }
            b'}' => return self.close_brace(1),
            b'~' if next == Some(b'}') => return self.close_brace(2),
            b'<' if next == Some(b'<') => match self.heredoc_marker() {
                Some((marker, length)) => {
                    self.push(Kind::OpenHeredoc, length);
                    self.heredocs.push(Heredoc {
                        marker,
                        line_start: true,
                    });
                    self.modes.push(Mode::Heredoc);
                    return;
                }
                None => (Kind::Less, 1),
            },
            _ => self.symbol(byte, next),
        };
        self.push(kind, length);
    }

    fn symbol(&self, byte: u8, next: Option<u8>) -> (Kind, usize) {
        let pair = |second: u8, double: Kind, single: Kind| {
            if next == Some(second) {
                (double, 2)
            } else {
                (single, 1)
            }
        };
        match byte {
            b'[' => (Kind::OpenBracket, 1),
            b']' => (Kind::CloseBracket, 1),
            b'(' => (Kind::OpenParen, 1),
            b')' => (Kind::CloseParen, 1),
            b',' => (Kind::Comma, 1),
            b'*' => (Kind::Star, 1),
            b'/' => (Kind::Slash, 1),
            b'%' => (Kind::Percent, 1),
            b'+' => (Kind::Plus, 1),
            b'-' => (Kind::Minus, 1),
            b'?' => (Kind::Question, 1),
            b'.' if next == Some(b'.') && self.byte(2) == Some(b'.') => (Kind::Ellipsis, 3),
            b'.' => (Kind::Dot, 1),
            b'=' if next == Some(b'>') => (Kind::FatArrow, 2),
            b'=' => pair(b'=', Kind::Equal, Kind::Assign),
            b'!' => pair(b'=', Kind::NotEqual, Kind::Bang),
            b'<' => pair(b'=', Kind::LessOrEqual, Kind::Less),
            b'>' => pair(b'=', Kind::GreaterOrEqual, Kind::Greater),
            b'&' => pair(b'&', Kind::And, Kind::BitwiseAnd),
            b'|' => pair(b'|', Kind::Or, Kind::BitwiseOr),
            b':' => pair(b':', Kind::DoubleColon, Kind::Colon),
            b'~' => (Kind::BitwiseNot, 1),
            b'^' => (Kind::BitwiseXor, 1),
            b';' => (Kind::Semicolon, 1),
            b'`' => (Kind::Backtick, 1),
            b'\'' => (Kind::Apostrophe, 1),
            _ => match ident::length(self.rest()) {
                0 => (
                    Kind::Invalid,
                    self.rest().chars().next().map_or(1, char::len_utf8),
                ),
                length => (Kind::Ident, length),
            },
        }
    }

    /// The length of the longest prefix that resembles a number. It may contain several periods, which the parser
    /// rejects.
    fn number_length(&self) -> usize {
        let digit = |offset: usize| self.byte(offset).is_some_and(|byte| byte.is_ascii_digit());
        let (mut offset, mut end) = (1, 1);
        loop {
            match self.byte(offset) {
                Some(b'0'..=b'9') => {
                    offset += 1;
                    end = offset;
                }
                // Only part of the number if a digit or exponent follows.
                Some(b'.') => offset += 1,
                Some(b'e' | b'E') => {
                    let sign = usize::from(matches!(self.byte(offset + 1), Some(b'+' | b'-')));
                    if !digit(offset + 1 + sign) {
                        return end;
                    }
                    offset += 2 + sign;
                    end = offset;
                }
                _ => return end,
            }
        }
    }

    /// The length of the rest of the line, including the line break.
    fn line_length(&self) -> usize {
        let rest = self.rest();
        rest.find('\n').map_or(rest.len(), |offset| offset + 1)
    }

    fn comment_length(&mut self) -> Option<usize> {
        if !self.may_have_comment_end {
            return None;
        }
        let end = self.text.get(self.offset + 2..).and_then(|body| body.find("*/"));
        self.may_have_comment_end = end.is_some();
        end.map(|offset| offset + 4)
    }

    /// If a heredoc starts here, returns its marker and the length of its opening token.
    fn heredoc_marker(&self) -> Option<(&'t str, usize)> {
        let rest = self.rest();
        let name = rest.get(2..)?;
        let name = name.strip_prefix('-').unwrap_or(name);
        let length = ident::length(name);
        let (marker, after) = (name.get(..length)?, name.get(length..)?);
        if length == 0 || line_break_length(after) == 0 {
            return None;
        }
        Some((marker, rest.len() - after.len() + line_break_length(after)))
    }

    /// Emits `}` or `~}`.
    fn close_brace(&mut self, length: usize) {
        let ends = self.sequence_depths.last() == Some(&self.brace_depth);
        // `~}` outside a sequence is still a `SequenceEnd`, so that the parser rejects it.
        let kind = if ends || length == 2 {
            Kind::SequenceEnd
        } else {
            Kind::CloseBrace
        };
        self.push(kind, length);
        self.brace_depth -= 1;
        if ends {
            self.sequence_depths.pop();
            self.modes.pop();
        }
    }

    /// Emits `${` or `%{` if it is next, and returns whether it was.
    fn sequence(&mut self) -> bool {
        let kind = match (self.byte(0), self.byte(1)) {
            (Some(b'$'), Some(b'{')) => Kind::Interpolation,
            (Some(b'%'), Some(b'{')) => Kind::Directive,
            _ => return false,
        };
        let length = 2 + usize::from(self.byte(2) == Some(b'~'));
        self.push(kind, length);
        self.brace_depth += 1;
        self.sequence_depths.push(self.brace_depth);
        self.set_line_start(false);
        self.modes.push(Mode::Code);
        true
    }

    /// The length of the escape `$${` or `%%{`, including a following `~`.
    fn escape_length(&self) -> Option<usize> {
        let is_doubled = self.byte(0) == self.byte(1);
        (is_doubled && self.byte(2) == Some(b'{')).then(|| 3 + usize::from(self.byte(3) == Some(b'~')))
    }

    fn quoted(&mut self) {
        if self.sequence() {
            return;
        }
        match self.byte(0) {
            Some(b'"') => {
                self.push(Kind::CloseQuote, 1);
                self.modes.pop();
            }
            Some(b'\n' | b'\r') => {
                let breaks = self
                    .rest()
                    .bytes()
                    .take_while(|byte| matches!(byte, b'\n' | b'\r'))
                    .count();
                self.push(Kind::QuotedNewline, breaks);
            }
            Some(b'$' | b'%') => match self.escape_length() {
                Some(length) => self.push(Kind::QuotedText, length),
                None if self.byte(1).is_none() => self.push(Kind::Invalid, 1),
                None => self.push(Kind::QuotedText, 1),
            },
            _ => match self.quoted_text_length() {
                0 => self.push(Kind::Invalid, self.invalid_byte_length().unwrap_or(1)),
                length => self.push(Kind::QuotedText, length),
            },
        }
    }

    /// The length of the text before the next unescaped quote, line break, `$` or `%`. It also ends at an incomplete
    /// escape or invalid UTF-8.
    fn quoted_text_length(&self) -> usize {
        let rest = self.rest();
        let bytes = rest.as_bytes();
        let mut offset = 0;
        while let Some(byte) = bytes.get(offset) {
            match byte {
                b'"' | b'$' | b'%' | b'\n' | b'\r' => break,
                b'\\' => match rest.get(offset + 1..).and_then(|after| after.chars().next()) {
                    None | Some('\n' | '\r') => break,
                    Some(escaped) if is_invalid_byte(escaped) => break,
                    Some(escaped) => offset += 1 + escaped.len_utf8(),
                },
                0xf4 if rest.get(offset..).is_some_and(starts_with_invalid_byte) => break,
                _ => offset += 1,
            }
        }
        offset
    }

    /// If the next character is the placeholder for an invalid UTF-8 byte, returns its length.
    fn invalid_byte_length(&self) -> Option<usize> {
        let next = self.rest().chars().next()?;
        is_invalid_byte(next).then(|| next.len_utf8())
    }

    fn set_line_start(&mut self, line_start: bool) {
        if let Some(heredoc) = self.heredocs.last_mut() {
            heredoc.line_start = line_start;
        }
    }

    fn heredoc(&mut self) {
        if self.sequence() {
            return;
        }
        if let Some(length) = self.invalid_byte_length() {
            self.push(Kind::Invalid, length);
            return;
        }
        match self.scan_text() {
            TextPiece::Line { length, line_break } => {
                let heredoc = self.heredocs.last();
                let text = self.text.get(self.offset..self.offset + length).unwrap_or("");
                if heredoc.is_some_and(|heredoc| heredoc.line_start && heredoc.marker == text.trim()) {
                    self.push(Kind::CloseHeredoc, length - line_break);
                    // The line break is a separate token, so that it can end the argument.
                    self.push(Kind::Newline, line_break);
                    self.heredocs.pop();
                    self.modes.pop();
                    return;
                }
                self.push(Kind::PlainText, length);
                self.set_line_start(true);
            }
            TextPiece::Part(length) => {
                self.push(Kind::PlainText, length);
                self.set_line_start(false);
            }
            TextPiece::NoMatch => self.push(Kind::Invalid, self.bytes.len() - self.offset),
        }
    }

    fn bare_template(&mut self) {
        if self.sequence() {
            return;
        }
        if let Some(length) = self.invalid_byte_length() {
            self.push(Kind::Invalid, length);
            return;
        }
        match self.scan_text() {
            TextPiece::Line { length, .. } | TextPiece::Part(length) => self.push(Kind::PlainText, length),
            // A bare template has no closing delimiter to find, so the rest of the input is text.
            TextPiece::NoMatch => self.push(Kind::PlainText, self.bytes.len() - self.offset),
        }
    }

    /// Scans the next piece of unquoted template text.
    fn scan_text(&self) -> TextPiece {
        let line =
            |length: usize| match line_break_length(self.text.get(self.offset + length..).unwrap_or("")) {
                0 => TextPiece::Part(length),
                line_break => TextPiece::Line {
                    length: length + line_break,
                    line_break,
                },
            };
        if let Some(b'$' | b'%') = self.byte(0) {
            return match self.escape_length() {
                Some(length) => line(length),
                None if self.byte(1).is_none() => TextPiece::NoMatch,
                // HCL includes the character after a lone `$` or `%` in the token only at the end of a line.
                None if matches!(self.byte(2), Some(b'\n' | b'\r')) => TextPiece::Part(2),
                None => TextPiece::Part(1),
            };
        }
        let rest = self.rest().as_bytes();
        let ends = |(offset, byte): (usize, &u8)| match byte {
            b'$' | b'%' | b'\n' | b'\r' => true,
            0xf4 => self
                .text
                .get(self.offset + offset..)
                .is_some_and(starts_with_invalid_byte),
            _ => false,
        };
        let end = rest.iter().enumerate().position(ends).unwrap_or(rest.len());
        match line(end) {
            // HCL's scanner has no rule for a lone carriage return.
            TextPiece::Part(0) => TextPiece::NoMatch,
            piece => piece,
        }
    }
}

enum TextPiece {
    /// Text through the end of a line. `length` includes the `line_break` bytes.
    Line { length: usize, line_break: usize },
    /// Text that ends within a line.
    Part(usize),
    /// The input matches no rule.
    NoMatch,
}

fn starts_with_invalid_byte(text: &str) -> bool {
    text.starts_with(is_invalid_byte)
}

/// The length of the line break at the start of the text, or zero if there is none.
fn line_break_length(text: &str) -> usize {
    match text.as_bytes() {
        [b'\n', ..] => 1,
        [b'\r', b'\n', ..] => 2,
        _ => 0,
    }
}
