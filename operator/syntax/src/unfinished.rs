//! Detects console input that continues on the next line, using only its tokens.
//!
//! Behavior reference: Terraform `internal/repl/continuation.go`.

use crate::{
    lexer::{self, StartMode},
    token::Kind,
};

/// Whether the text has an unclosed bracket, template sequence or heredoc. Returns false after a mismatched bracket or
/// invalid token, which more input cannot fix.
pub fn is_unfinished(text: &str) -> bool {
    let mut closers = Vec::new();
    for token in lexer::tokens(text, StartMode::Code) {
        match token.kind {
            Kind::Invalid | Kind::QuotedNewline => return false,
            // A quoted string cannot continue on the next line.
            Kind::OpenQuote | Kind::CloseQuote => {}
            kind if kind.is_closer() => {
                if closers.pop() != Some(kind) {
                    return false;
                }
            }
            kind => closers.extend(kind.closer()),
        }
    }
    !closers.is_empty()
}

#[cfg(test)]
mod tests {
    use super::is_unfinished;

    #[test]
    fn only_unclosed_constructs_are_unfinished() {
        for text in [
            "[",
            "{\n  a = 1",
            "max(1,",
            "\"${",
            "\"%{ if true",
            "<<EOT\nx",
            "[{}, (",
        ] {
            assert!(is_unfinished(&format!("{text}\n")), "{text}");
        }
        for text in [
            "",
            "1 +",
            "[]",
            "[)",
            "}",
            "\"abc",
            "<<EOT\nx\nEOT",
            "\"${1}\"",
            "( ]",
        ] {
            assert!(!is_unfinished(&format!("{text}\n")), "{text}");
        }
    }
}
