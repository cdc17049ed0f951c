//! Splits JSON text into tokens with a table of lexical rules.
//!
//! The rules accept malformed numbers, words and strings, so the parser can report each as a whole.

use ashlar_diag::json::string_length;

/// The kind of a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    OpenBrace,
    CloseBrace,
    OpenBracket,
    CloseBracket,
    Comma,
    Colon,
    /// Invalid in JSON, but recognized because it is a common mistake for a colon.
    Equals,
    String,
    Number,
    Word,
    Invalid,
    End,
}

/// A token with its byte range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Token {
    pub(super) kind: Kind,
    pub(super) start: usize,
    pub(super) end: usize,
}

/// The text that a rule matches.
enum Pattern {
    Byte(u8),
    /// One byte of the first class, followed by any number of the second.
    Run(fn(u8) -> bool, fn(u8) -> bool),
    Quoted,
}

impl Pattern {
    /// Returns the length of the match at the start of `text`.
    fn match_length(&self, text: &str) -> Option<usize> {
        let mut bytes = text.bytes();
        let first = bytes.next()?;
        match self {
            Self::Byte(byte) => (first == *byte).then_some(1),
            Self::Run(head, tail) => head(first).then(|| 1 + bytes.take_while(|byte| tail(*byte)).count()),
            Self::Quoted => (first == b'"').then(|| string_length(text)),
        }
    }
}

const NUMBER: Pattern = Pattern::Run(
    |byte| b"0123456789+-.".contains(&byte),
    |byte| b"0123456789+-.eE".contains(&byte),
);
const WORD: Pattern = Pattern::Run(
    |byte| byte.is_ascii_alphabetic(),
    |byte| byte.is_ascii_alphabetic() || byte == b'_',
);

/// No two rules match the same first byte. Frequent tokens come first.
const RULES: &[(Kind, Pattern)] = &[
    (Kind::String, Pattern::Quoted),
    (Kind::Colon, Pattern::Byte(b':')),
    (Kind::Comma, Pattern::Byte(b',')),
    (Kind::OpenBrace, Pattern::Byte(b'{')),
    (Kind::CloseBrace, Pattern::Byte(b'}')),
    (Kind::OpenBracket, Pattern::Byte(b'[')),
    (Kind::CloseBracket, Pattern::Byte(b']')),
    (Kind::Number, NUMBER),
    (Kind::Word, WORD),
    (Kind::Equals, Pattern::Byte(b'=')),
];

/// Returns the first token at or after `offset`.
fn token_at(text: &str, offset: usize) -> Token {
    let rest = text
        .get(offset..)
        .unwrap_or("")
        .trim_start_matches([' ', '\n', '\r', '\t']);
    let start = text.len() - rest.len();

    let matched = RULES
        .iter()
        .find_map(|(kind, pattern)| Some((*kind, pattern.match_length(rest)?)));
    let (kind, length) = matched.unwrap_or_else(|| match rest.chars().next() {
        Some(invalid) => (Kind::Invalid, invalid.len_utf8()),
        None => (Kind::End, 0),
    });
    Token {
        kind,
        start,
        end: start + length,
    }
}

/// Returns the tokens through the first invalid character, followed by [`Kind::End`].
pub(super) fn tokens(text: &str) -> Vec<Token> {
    let next = |previous: &Token| match previous.kind {
        Kind::End => None,
        // Terraform reports the end of input one byte into an invalid character.
        Kind::Invalid => Some(Token {
            kind: Kind::End,
            start: previous.start + 1,
            end: previous.start + 1,
        }),
        _ => Some(token_at(text, previous.end)),
    };
    std::iter::successors(Some(token_at(text, 0)), next).collect()
}
