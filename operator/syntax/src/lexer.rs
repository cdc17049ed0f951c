//! Splits native syntax into tokens in one linear pass.
//!
//! The same character can mean different things in code and in template text, so the lexer has a stack of open
//! constructs. In `"a${b}"`, the quote switches to the rules for quoted text, `${` switches to those for code, and `}`
//! and the second quote each switch back. The lexer never fails: invalid input becomes a token that `token::errors`
//! reports.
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

/// An unclosed construct. The innermost one selects the rules for the next token.
#[derive(Clone, Copy)]
enum Scope<'t> {
    /// Code. Holds the token kind for a `}` in this scope, which ends either a block or object, or a template sequence
    /// such as `${...}`.
    Code(Kind),
    Quoted,
    /// A heredoc with its delimiter, or a whole-input template.
    Lines(Option<&'t str>),
}

/// The kind and byte length of the token at the start of a nonempty text. It ends at a character boundary.
type Lexeme = (Kind, usize);

/// Returns the tokens, ending with [`Kind::End`]. Their offsets are valid if the text is shorter than 4 GiB.
pub(crate) fn tokens(text: &str, start: StartMode) -> Vec<Token> {
    let root = match start {
        StartMode::Code => Scope::Code(Kind::CloseBrace),
        StartMode::Template => Scope::Lines(None),
    };
    let mut scopes = Vec::new();
    let mut tokens = Vec::with_capacity(text.len() / 8 + 4);
    let mut emit = |kind, rest: &str, length: usize| {
        let offset = text.len() - rest.len();
        tokens.push(Token {
            kind,
            start: offset as u32,
            end: (offset + length) as u32,
        });
    };

    let mut comments_close = true;
    let mut rest = text.strip_prefix('\u{feff}').unwrap_or(text);

    loop {
        let scope = *scopes.last().unwrap_or(&root);
        if let Scope::Code(_) = scope {
            rest = &rest[run(rest.as_bytes(), |byte| matches!(byte, b' ' | b'\t'))..];
        }
        let (kind, length) = match scope {
            _ if rest.is_empty() => break,
            Scope::Code(brace) => code(rest, brace, &mut comments_close),
            Scope::Quoted => quoted(rest),
            Scope::Lines(None) => unquoted(rest).unwrap_or((Kind::PlainText, rest.len())),
            Scope::Lines(Some(delimiter)) => heredoc(&text[..text.len() - rest.len()], rest, delimiter),
        };

        emit(kind, rest, length);
        let (lexeme, after) = rest.split_at(length);
        match kind {
            Kind::OpenBrace => scopes.push(Scope::Code(Kind::CloseBrace)),
            Kind::Interpolation | Kind::Directive => scopes.push(Scope::Code(Kind::SequenceEnd)),
            Kind::OpenQuote => scopes.push(Scope::Quoted),
            Kind::OpenHeredoc => {
                let delimiter = lexeme.trim_start_matches(['<', '-']).trim_end();
                scopes.push(Scope::Lines(Some(delimiter)));
            }
            Kind::CloseBrace | Kind::SequenceEnd | Kind::CloseQuote | Kind::CloseHeredoc => {
                scopes.pop();
            }
            _ => {}
        }
        rest = after;
    }
    emit(Kind::End, rest, 0);
    tokens
}

/// Scans one token of code. `brace` is the kind to return for `}`.
///
/// `comments_close` is set to false once a `/*` has no `*/` after it. Repeating that search for each later `/*` would
/// take quadratic time.
fn code(text: &str, brace: Kind, comments_close: &mut bool) -> Lexeme {
    match text.as_bytes() {
        [b'\n', ..] => (Kind::Newline, 1),
        [b'\r', b'\n', ..] => (Kind::Newline, 2),
        [b'#', ..] | [b'/', b'/', ..] => text
            .find('\n')
            .map_or((Kind::Comment, text.len()), |end| (Kind::Newline, end + 1)),
        [b'/', b'*', ..] if *comments_close => {
            let content = text[2..].find("*/");
            *comments_close = content.is_some();
            content.map_or((Kind::Slash, 1), |length| (Kind::Comment, length + 4))
        }
        [b'<', b'<', ..] => heredoc_start(text).unwrap_or((Kind::Less, 1)),
        [b'!', b'=', ..] => (Kind::NotEqual, 2),
        [b'!', ..] => (Kind::Bang, 1),
        [b'"', ..] => (Kind::OpenQuote, 1),
        [b'%', ..] => (Kind::Percent, 1),
        [b'&', b'&', ..] => (Kind::And, 2),
        [b'(', ..] => (Kind::OpenParen, 1),
        [b')', ..] => (Kind::CloseParen, 1),
        [b'*', ..] => (Kind::Star, 1),
        [b'+', ..] => (Kind::Plus, 1),
        [b',', ..] => (Kind::Comma, 1),
        [b'-', ..] => (Kind::Minus, 1),
        [b'.', b'.', b'.', ..] => (Kind::Ellipsis, 3),
        [b'.', ..] => (Kind::Dot, 1),
        [b'/', ..] => (Kind::Slash, 1),
        [b':', b':', ..] => (Kind::DoubleColon, 2),
        [b':', ..] => (Kind::Colon, 1),
        [b'<', b'=', ..] => (Kind::LessOrEqual, 2),
        [b'<', ..] => (Kind::Less, 1),
        [b'=', b'=', ..] => (Kind::Equal, 2),
        [b'=', b'>', ..] => (Kind::FatArrow, 2),
        [b'=', ..] => (Kind::Assign, 1),
        [b'>', b'=', ..] => (Kind::GreaterOrEqual, 2),
        [b'>', ..] => (Kind::Greater, 1),
        [b'?', ..] => (Kind::Question, 1),
        [b'[', ..] => (Kind::OpenBracket, 1),
        [b']', ..] => (Kind::CloseBracket, 1),
        [b'{', ..] => (Kind::OpenBrace, 1),
        [b'|', b'|', ..] => (Kind::Or, 2),
        [b'~', b'}', ..] => (Kind::SequenceEnd, 2),
        [b'}', ..] => (brace, 1),
        [b'&' | b'\'' | b';' | b'^' | b'`' | b'|' | b'~', ..] => (Kind::Unsupported, 1),
        [b'0'..=b'9', rest @ ..] => (Kind::Number, text.len() - after_number(rest).len()),
        _ => match ident::length(text) {
            0 => invalid_character(text),
            length => (Kind::Ident, length),
        },
    }
}

/// Scans `<<NAME` or `<<-NAME` and the line break that must follow.
fn heredoc_start(text: &str) -> Option<Lexeme> {
    let name_start = if text.starts_with("<<-") { 3 } else { 2 };
    let name_end = name_start + ident::length(&text[name_start..]);
    let break_length = line_break(&text.as_bytes()[name_end..]);
    (name_end > name_start && break_length > 0).then_some((Kind::OpenHeredoc, name_end + break_length))
}

/// Skips the rest of a number. Repeated periods and exponents are included, so that the parser can report them.
fn after_number(mut bytes: &[u8]) -> &[u8] {
    loop {
        // Periods belong to the number only if a digit or an exponent follows.
        let periods = run(bytes, |byte| byte == b'.');
        match &bytes[periods..] {
            [b'0'..=b'9', rest @ ..]
            | [b'e' | b'E', b'0'..=b'9', rest @ ..]
            | [b'e' | b'E', b'+' | b'-', b'0'..=b'9', rest @ ..] => bytes = rest,
            _ => return bytes,
        }
    }
}

/// Scans template text inside quotes.
fn quoted(text: &str) -> Lexeme {
    let bytes = text.as_bytes();
    match bytes {
        [b'"', ..] => (Kind::CloseQuote, 1),
        [b'\r' | b'\n', ..] => (
            Kind::QuotedNewline,
            run(bytes, |byte| matches!(byte, b'\r' | b'\n')),
        ),
        [b'$' | b'%', _, ..] => sequence_start(bytes, Kind::QuotedText).unwrap_or((Kind::QuotedText, 1)),
        _ => match ordinary_length::<true>(text) {
            0 => invalid_character(text),
            length => (Kind::QuotedText, length),
        },
    }
}

/// Scans template text outside quotes. Returns `None` if the remaining input cannot be split further.
///
/// The token boundaries must match HCL's, because a `~` strips whitespace from only the adjacent token.
fn unquoted(text: &str) -> Option<Lexeme> {
    let bytes = text.as_bytes();
    let content = match (sequence_start(bytes, Kind::PlainText), bytes) {
        (Some((Kind::PlainText, length)), _) => length,
        (Some(opener), _) => return Some(opener),
        (None, [b'$' | b'%', _, b'\r' | b'\n', ..]) => return Some((Kind::PlainText, 2)),
        (None, [b'$' | b'%', _, ..]) => return Some((Kind::PlainText, 1)),
        (None, _) => ordinary_length::<false>(text),
    };

    match content + line_break(&bytes[content..]) {
        0 => text.starts_with(is_invalid_byte).then(|| invalid_character(text)),
        length => Some((Kind::PlainText, length)),
    }
}

/// Like [`unquoted`], but recognizes the closing line. Its line break is left for the enclosing code.
fn heredoc(before: &str, text: &str, delimiter: &str) -> Lexeme {
    let Some((kind, length)) = unquoted(text) else {
        return (Kind::Invalid, text.len());
    };

    match text[..length].strip_suffix('\n') {
        Some(line)
            if line.trim() == delimiter && before.trim_end_matches(is_invalid_byte).ends_with('\n') =>
        {
            (Kind::CloseHeredoc, line.trim_end_matches('\r').len())
        }
        _ => (kind, length),
    }
}

/// Scans `${` or `%{` and an optional `~`. For the escapes `$${` and `%%{`, the token has the kind `escaped`.
fn sequence_start(bytes: &[u8], escaped: Kind) -> Option<Lexeme> {
    let (kind, length) = match bytes {
        [b'$', b'{', ..] => (Kind::Interpolation, 2),
        [b'%', b'{', ..] => (Kind::Directive, 2),
        [b'$', b'$', b'{', ..] | [b'%', b'%', b'{', ..] => (escaped, 3),
        _ => return None,
    };
    Some((kind, length + usize::from(bytes.get(length) == Some(&b'~'))))
}

/// The length of the template text before the next character that has its own rule. `QUOTED` is whether the text is in
/// quotes, where `"` and backslashes are special too.
fn ordinary_length<const QUOTED: bool>(text: &str) -> usize {
    let is_escapable = |c| !matches!(c, '\r' | '\n') && !is_invalid_byte(c);
    let mut end = 0;
    while let Some(byte) = text.as_bytes().get(end) {
        end += match byte {
            b'$' | b'%' | b'\r' | b'\n' => break,
            b'\\' if QUOTED && text[end + 1..].starts_with(is_escapable) => 2,
            b'\\' | b'"' if QUOTED => break,
            // Each byte of invalid UTF-8 was replaced with a placeholder character, whose encoding starts with 0xf4.
            0xf4 if text[end..].starts_with(is_invalid_byte) => break,
            _ => 1,
        };
    }
    end
}

fn invalid_character(text: &str) -> Lexeme {
    (Kind::Invalid, text.ceil_char_boundary(1))
}

/// The length of a leading line break, or zero.
fn line_break(bytes: &[u8]) -> usize {
    match bytes {
        [b'\n', ..] => 1,
        [b'\r', b'\n', ..] => 2,
        _ => 0,
    }
}

/// The number of leading bytes that `accepts` matches.
fn run(bytes: &[u8], accepts: impl Fn(u8) -> bool) -> usize {
    bytes.iter().take_while(|byte| accepts(**byte)).count()
}
