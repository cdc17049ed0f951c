//! Tokens, and the errors for tokens that are invalid in any context.

use std::collections::BTreeMap;

use ashlar_diag::{Diag, is_invalid_byte};

use crate::origin::Origin;

/// The kind of a token. Some kinds exist only to produce a specific error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    And,
    Assign,
    Bang,
    CloseBrace,
    CloseBracket,
    /// The line that ends a heredoc, without its line break.
    CloseHeredoc,
    CloseParen,
    CloseQuote,
    Colon,
    Comma,
    /// A comment that does not end with a line break.
    Comment,
    /// `%{` or `%{~`.
    Directive,
    Dot,
    DoubleColon,
    Ellipsis,
    End,
    Equal,
    FatArrow,
    Greater,
    GreaterOrEqual,
    Ident,
    /// `${` or `${~`.
    Interpolation,
    Invalid,
    Less,
    LessOrEqual,
    Minus,
    /// A line break, including any line comment that it ends.
    Newline,
    NotEqual,
    Number,
    OpenBrace,
    OpenBracket,
    /// `<<NAME` or `<<-NAME` with its line break.
    OpenHeredoc,
    OpenParen,
    OpenQuote,
    Or,
    Percent,
    /// Text in a heredoc or bare template, at most one line.
    PlainText,
    Plus,
    Question,
    /// Line breaks in quotes.
    QuotedNewline,
    /// Text in quotes, escapes not yet resolved.
    QuotedText,
    /// The `}` or `~}` of an interpolation or directive.
    SequenceEnd,
    Slash,
    Star,
    /// Punctuation from other languages, such as `;` or `&`.
    Unsupported,
}

impl Kind {
    /// The token that closes this one, or `None` if this is not an opening token.
    pub(crate) fn closer(self) -> Option<Kind> {
        Some(match self {
            Kind::OpenBrace => Kind::CloseBrace,
            Kind::OpenBracket => Kind::CloseBracket,
            Kind::OpenParen => Kind::CloseParen,
            Kind::OpenQuote => Kind::CloseQuote,
            Kind::OpenHeredoc => Kind::CloseHeredoc,
            Kind::Interpolation | Kind::Directive => Kind::SequenceEnd,
            _ => return None,
        })
    }

    /// Whether this is the [`Kind::closer`] of another token.
    pub(crate) fn is_closer(self) -> bool {
        use Kind::{CloseBrace, CloseBracket, CloseHeredoc, CloseParen, CloseQuote, SequenceEnd};
        matches!(
            self,
            CloseBrace | CloseBracket | CloseHeredoc | CloseParen | CloseQuote | SequenceEnd
        )
    }
}

/// One token: its kind and byte range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Token {
    pub(crate) kind: Kind,
    pub(crate) start: u32,
    pub(crate) end: u32,
}

/// Limits the errors for one input. A binary file could otherwise have one for each character.
const MAX_ERRORS: usize = 1_000;

/// Reports the tokens that are invalid in any context.
pub(crate) fn errors(text: &str, origin: &Origin<'_>, tokens: &[Token]) -> Vec<Diag> {
    let mut occurrences = BTreeMap::new();
    let mut errors = Vec::new();
    let is_invalid = |token: &&Token| {
        matches!(
            token.kind,
            Kind::Invalid | Kind::QuotedNewline | Kind::Unsupported
        )
    };

    for token in tokens.iter().filter(is_invalid) {
        let lexeme = text.get(token.start as usize..token.end as usize).unwrap_or("");
        let Some(first) = lexeme.chars().next() else {
            continue;
        };
        if let Some((group, reported)) = sampling(first) {
            let count = occurrences.entry(group).or_insert(0);
            *count += 1;
            if !reported.contains(count) {
                continue;
            }
        }

        errors.push(describe(token.kind, lexeme).at(origin.span(token.start, token.end)));
        if errors.len() == MAX_ERRORS {
            break;
        }
    }
    errors
}

/// Limits the errors for an invalid character that tends to repeat. Returns the key under which `c` is counted, and
/// which occurrences to report, counting from 1. Returns `None` if every occurrence is reported.
fn sampling(c: char) -> Option<(char, &'static [usize])> {
    match c {
        // Every second quote closes a string that has been reported.
        '\'' | '`' => Some((c, &[1, 3])),
        ';' => Some((c, &[1])),
        '&' | '^' | '|' | '~' => Some(('&', &[1, 2, 3, 4])),
        _ => is_invalid_byte(c).then_some((char::REPLACEMENT_CHARACTER, &[1])),
    }
}

fn describe(kind: Kind, lexeme: &str) -> Diag {
    let invalid = |detail: &str| Diag::error("Invalid character", detail);
    let unsupported = |detail: &str| Diag::error("Unsupported operator", detail);
    match lexeme {
        "&" => unsupported("Replace & with &&."),
        "'" => invalid("Strings must use double quotes (\"), not single quotes."),
        ";" => invalid("Replace the semicolon with a line break, or with a comma inside brackets."),
        "^" => unsupported("Replace ^ with != to compare booleans, or with pow to raise to a power."),
        "`" => invalid(
            "Backticks do not delimit strings. Use double quotes, or a heredoc (<<EOT) for multiple lines.",
        ),
        "|" => unsupported("Replace | with ||."),
        "~" => unsupported("Replace ~ with !."),
        "“" | "”" => {
            invalid("Curly quotes do not delimit strings. Replace them with straight double quotes (\").")
        }
        "\u{feff}" => {
            invalid("A byte order mark (U+FEFF) is allowed only at the start of a file. Remove it.")
        }
        _ if kind == Kind::QuotedNewline => Diag::error(
            "Invalid multi-line string",
            "A quoted string must be closed on the same line. Use \\n for a line break, or a heredoc for \
             multiple lines.",
        ),
        _ if lexeme.starts_with(is_invalid_byte) => Diag::error(
            "Invalid character encoding",
            "The file contains bytes that are not valid UTF-8. Save it as UTF-8.",
        ),
        _ => invalid(&format!("The character {lexeme:?} is not allowed here.")),
    }
}
