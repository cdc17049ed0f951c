//! Building blocks for grammar rules: optional tokens, required tokens and error propagation.
//!
//! A rule that cannot continue returns [`Abort`]. The rule that owns the enclosing brackets passes the result to
//! [`Parser::close`], which skips to the closing bracket.
//!
//! Once the parser has skipped input, it is in *recovery*. It may misread the input that follows, so it suppresses most
//! further errors.

use ashlar_diag::Span;

use super::{Parser, between};
use crate::{Expr, token::Kind};

/// The summary and detail of a diagnostic.
pub(super) type Message<'a> = (&'static str, &'a str);

/// A rule failed. Its error has been reported, or suppressed because of an earlier one.
pub(super) struct Abort;

/// The result of a grammar rule.
pub(super) type Parsed<T> = Result<T, Abort>;

impl Parser<'_> {
    /// Consumes the next token and returns its span.
    pub(super) fn bump(&mut self) -> Span {
        let token = self.read();
        self.span(token)
    }

    /// Consumes the next token if it has this kind.
    pub(super) fn eat(&mut self, kind: Kind) -> Option<Span> {
        self.at(kind).then(|| self.bump())
    }

    /// Consumes the next token if it is this keyword.
    pub(super) fn eat_word(&mut self, word: &str) -> Option<Span> {
        self.at_word(word).then(|| self.bump())
    }

    /// Reports an error at `at`, even during recovery. If `from` is set, the source context of the error starts there.
    pub(super) fn report(&mut self, at: Span, from: Option<Span>, (summary, detail): Message<'_>) {
        self.error(at, from.map(|from| between(from, at)), summary, detail);
    }

    /// Fails the current rule. The error is suppressed during recovery, where it is probably a follow-on error.
    pub(super) fn reject(&mut self, at: Span, from: Option<Span>, message: Message<'_>) -> Abort {
        if !self.recovering {
            self.report(at, from, message);
        }
        Abort
    }

    /// Fails the current rule at the next token.
    pub(super) fn unexpected(&mut self, from: Option<Span>, message: Message<'_>) -> Abort {
        self.reject(self.next_span(), from, message)
    }

    /// Consumes a required token.
    pub(super) fn require(&mut self, kind: Kind, from: Option<Span>, message: Message<'_>) -> Parsed<Span> {
        self.eat(kind).ok_or_else(|| self.unexpected(from, message))
    }

    /// Fails if an error after the checkpoint `mark` left the parser at an unreliable position.
    pub(super) fn check_since(&self, mark: usize) -> Parsed<()> {
        if self.failed_since(mark) {
            Err(Abort)
        } else {
            Ok(())
        }
    }

    /// Parses an expression that the current rule cannot continue without.
    pub(super) fn required_expr(&mut self) -> Parsed<Expr> {
        let mark = self.mark();
        let expr = self.expr();
        self.check_since(mark).map(|()| expr)
    }

    /// Returns the span of the closing bracket that a rule consumed, or skips through `closer` if the rule failed.
    pub(super) fn close(&mut self, closer: Kind, result: Parsed<Span>) -> Span {
        result.unwrap_or_else(|Abort| {
            let token = self.recover(closer);
            self.span(token)
        })
    }
}
