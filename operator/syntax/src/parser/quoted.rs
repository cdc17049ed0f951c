//! Quoted strings that must be constant: block labels and the keys of standalone references.
//!
//! The extent of the string is determined first. Its tokens are then validated and decoded independently.

use std::borrow::Cow;

use ashlar_diag::Span;

use super::{Parser, between, literal};
use crate::token::{Kind, Token};

const INVALID: &str = "Invalid string literal";

impl<'t> Parser<'t> {
    /// Parses a constant string and returns its text with a span that includes the quotes.
    pub(super) fn quoted_literal(&mut self) -> (String, Span) {
        let open = self.bump();
        let pieces: Vec<Token> = std::iter::from_fn(|| self.string_piece()).collect();
        let last = self.read();

        let text = pieces
            .into_iter()
            .map(|piece| self.constant_text(piece, open))
            .collect();

        let end = self.span(last);
        if last.kind == Kind::End {
            let detail = "The file ends inside this string. Add a closing quote.";
            self.report(end, Some(open), ("Unterminated string literal", detail));
        } else if last.kind != Kind::CloseQuote {
            self.report(
                end,
                Some(open),
                (INVALID, "Only literal text is allowed in this string."),
            );
            self.recover(Kind::CloseQuote);
        }
        (text, between(open, end))
    }

    /// Consumes a text token or a whole template sequence, and returns its first token.
    fn string_piece(&mut self) -> Option<Token> {
        match self.peek().kind {
            Kind::QuotedText => Some(self.read()),
            Kind::Interpolation | Kind::Directive => {
                let first = self.read();
                self.recover(Kind::SequenceEnd);
                Some(first)
            }
            _ => None,
        }
    }

    /// Decodes a piece. A template sequence is reported as an error and becomes a placeholder such as `${ ... }`, so
    /// that the resulting label differs from valid ones.
    fn constant_text(&mut self, piece: Token, open: Span) -> Cow<'t, str> {
        if piece.kind == Kind::QuotedText {
            return literal::text(self, piece);
        }

        let sign = self.token_text(piece).trim_end_matches(['{', '~']);
        let detail = format!(
            "This string cannot contain template sequences. For a literal {sign}{{, write {sign}{sign}{{."
        );
        self.report(self.span(piece), Some(open), (INVALID, &detail));
        format!("{sign}{{ ... }}").into()
    }
}
