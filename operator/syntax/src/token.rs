//! Tokens, and the errors for tokens that are invalid in any context.

use ashlar_diag::{Diag, is_invalid_byte};

use crate::origin::Origin;

/// The kind of a token. Some kinds exist only to produce a specific error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    OpenBrace,
    CloseBrace,
    OpenBracket,
    CloseBracket,
    OpenParen,
    CloseParen,
    OpenQuote,
    CloseQuote,
    /// `<<NAME` or `<<-NAME` with its line break.
    OpenHeredoc,
    /// The line that ends a heredoc, without its line break.
    CloseHeredoc,
    /// `${` or `${~`.
    Interpolation,
    /// `%{` or `%{~`.
    Directive,
    /// The `}` or `~}` of an interpolation or directive.
    SequenceEnd,
    /// Text in quotes, escapes not yet resolved.
    QuotedText,
    /// Text in a heredoc or bare template, at most one line.
    PlainText,
    Star,
    Slash,
    Percent,
    Plus,
    Minus,
    Assign,
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
    And,
    Or,
    Bang,
    Dot,
    Comma,
    Colon,
    DoubleColon,
    Ellipsis,
    FatArrow,
    Question,
    Number,
    Ident,
    /// A comment. A line comment includes its line break.
    Comment,
    Newline,
    End,
    BitwiseAnd,
    BitwiseOr,
    BitwiseNot,
    BitwiseXor,
    Backtick,
    Apostrophe,
    Semicolon,
    /// Line breaks in quotes.
    QuotedNewline,
    Invalid,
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

/// Reports invalid tokens. As in HCL, common mistakes are reported only for their first few occurrences.
pub(crate) fn errors(text: &str, origin: &Origin<'_>, tokens: &[Token]) -> Vec<Diag> {
    let mut diags = Vec::new();
    let (mut bitwise, mut backticks, mut apostrophes, mut semicolons, mut encoding) = (0, 0, 0, 0, 0);
    for token in tokens {
        let error = match token.kind {
            Kind::BitwiseAnd | Kind::BitwiseOr | Kind::BitwiseXor | Kind::BitwiseNot => {
                bitwise += 1;
                if bitwise > 4 {
                    continue;
                }
                let hint = match token.kind {
                    Kind::BitwiseAnd => " Write && for a logical \"and\".",
                    Kind::BitwiseOr => " Write || for a logical \"or\".",
                    Kind::BitwiseNot => " Write ! for a logical \"not\".",
                    _ => "",
                };
                Diag::error(
                    "Unsupported operator",
                    format!("The language has no bitwise operators.{hint}"),
                )
            }
            // Report only the opening quote of the first two pairs.
            Kind::Backtick => {
                let should_report = backticks % 2 == 0;
                backticks += u32::from(backticks <= 2);
                if !should_report {
                    continue;
                }
                let detail = "Backticks do not delimit strings. Use double quotes, or a heredoc (<<EOT) \
                    for multiple lines.";
                Diag::error("Invalid character", detail)
            }
            Kind::Apostrophe => {
                let should_report = apostrophes % 2 == 0;
                apostrophes += u32::from(apostrophes <= 2);
                if !should_report {
                    continue;
                }
                Diag::error(
                    "Invalid character",
                    "Strings must use double quotes (\"), not single quotes.",
                )
            }
            Kind::Semicolon => {
                semicolons += 1;
                if semicolons > 1 {
                    continue;
                }
                let detail = "Replace the semicolon with a line break, or with a comma inside brackets.";
                Diag::error("Invalid character", detail)
            }
            Kind::QuotedNewline => {
                let detail = "A quoted string must be closed on the same line. Use \\n for a line \
                    break, or a heredoc for multiple lines.";
                Diag::error("Invalid multi-line string", detail)
            }
            Kind::Invalid if is_invalid_utf8(text, *token) => {
                encoding += 1;
                if encoding > 1 {
                    continue;
                }
                let detail = "The file contains bytes that are not valid UTF-8. Save it as UTF-8.";
                Diag::error("Invalid character encoding", detail)
            }
            Kind::Invalid => Diag::error("Invalid character", invalid_character(text, *token)),
            _ => continue,
        };
        diags.push(error.at(origin.span(token.start, token.end)));
        if diags.len() == MAX_ERRORS {
            break;
        }
    }
    diags
}

fn is_invalid_utf8(text: &str, token: Token) -> bool {
    let token = text.get(token.start as usize..token.end as usize);
    token.is_some_and(|token| token.starts_with(is_invalid_byte))
}

fn invalid_character(text: &str, token: Token) -> String {
    match text.get(token.start as usize..token.end as usize) {
        Some("“" | "”") => {
            "Curly quotes do not delimit strings. Replace them with straight double quotes (\").".to_owned()
        }
        Some("\u{feff}") => {
            "A byte order mark (U+FEFF) is allowed only at the start of a file. Remove it.".to_owned()
        }
        other => format!(
            "The character {:?} is not allowed here.",
            other.unwrap_or_default()
        ),
    }
}
