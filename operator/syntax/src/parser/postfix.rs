//! Attribute accesses, indexes and splats after a term.
//!
//! Each [`Suffix`] is parsed on its own and then applied to a [`Chain`]. Consecutive constant steps share one node, so
//! references can be found without evaluation.
//!
//! At a splat, the expression built so far is set aside as the splat's source, and later suffixes apply to each element
//! of that source. `[*]` extends to the end of the chain, and `.*` to the next bracket.
//!
//! For example, `a[*].b[0]` applies `.b[0]` to each element of `a`. The legacy form `a.*.b[0]` applies only `.b` to
//! each element, and then takes the first result.

use std::mem;

use ashlar_diag::Span;

use super::{
    Newlines, Parser, between, broken,
    expect::{Abort, Message},
    literal,
};
use crate::{Expr, ExprKind, Literal, Step, Traversal, token::Kind};

const MISSING_NAME: Message = (
    "Invalid attribute name",
    "Expected an attribute name after the period.",
);
const NESTED_SPLAT: Message = (
    "Nested splat expression not allowed",
    "Legacy splat expressions (.*) cannot be nested. Use [*] for the outer one.",
);
const UNCLOSED_INDEX: Message = (
    "Missing close bracket on index",
    "Expected a closing bracket after the index.",
);
const UNCLOSED_SPLAT: Message = (
    "Missing close bracket on splat index",
    "Expected a closing bracket after \"[*\".",
);

enum Suffix {
    Constant(Step),
    /// An index that needs evaluation.
    Computed(Box<Expr>),
    /// `[*]`, or `.*` with the span of its star.
    Splat(Option<Span>),
    /// A period without a valid token after it.
    Incomplete,
}

/// A splat that is still collecting suffixes.
struct OpenSplat {
    source: Box<Expr>,
    /// The height of the syntax tree of `source`, for the nesting limit.
    source_height: u32,
    /// The span of the whole `[*]` or `.*`.
    marker: Span,
    /// The span of the star if this is a *legacy* splat, `.*`. It is `None` for `[*]`.
    legacy_star: Option<Span>,
}

/// A term, and the suffixes that have been applied to it so far.
struct Chain {
    /// The span of the term.
    term: Span,
    /// The expression that the next suffix applies to.
    current: Expr,
    /// The splats that are still open, innermost last.
    splats: Vec<OpenSplat>,
}

impl Chain {
    fn start(&self) -> Span {
        self.splats.last().map_or(self.term, |splat| splat.marker)
    }

    /// Returns the span of the star if the innermost open splat is a `.*`. Terraform reports most errors in the
    /// suffixes of such a splat at its star.
    fn legacy_star(&self) -> Option<Span> {
        self.splats.last()?.legacy_star
    }

    fn take(&mut self) -> Box<Expr> {
        Box::new(mem::replace(&mut self.current, broken(self.term)))
    }

    fn apply(&mut self, parser: &mut Parser<'_>, suffix: Suffix, span: Span) {
        let start = self.start();
        self.current = match (suffix, &mut self.current.kind) {
            (
                Suffix::Constant(step),
                ExprKind::Traversal(Traversal { steps, .. }) | ExprKind::Relative { steps, .. },
            ) => {
                // Most references have at most two steps.
                steps.reserve_exact(2_usize.saturating_sub(steps.len()));
                steps.push(step);
                self.current.span = between(self.current.span, span);
                return;
            }
            (Suffix::Constant(step), _) => {
                let source = self.take();
                let steps = vec![step];
                parser.node(ExprKind::Relative { source, steps }, start, span)
            }
            (Suffix::Computed(key), _) => {
                let kind = ExprKind::Index {
                    collection: self.take(),
                    key,
                    brackets: span,
                };
                parser.node(kind, start, span)
            }
            (Suffix::Splat(legacy_star), _) => {
                // Only `[*]` can nest, so only it counts toward the nesting limit.
                if legacy_star.is_none() && !parser.enter(1) {
                    return;
                }
                let source = self.take();
                self.splats.push(OpenSplat {
                    source,
                    source_height: parser.take_height(),
                    marker: span,
                    legacy_star,
                });
                Expr::new(ExprKind::Item, span)
            }
            (Suffix::Incomplete, _) => self.abandon(parser, span),
        };
    }

    /// Reports an incomplete suffix, and returns the expression with which the chain continues. Inside an open `.*`,
    /// the splat is discarded and its source is returned. Otherwise, the result is an invalid expression.
    fn abandon(&mut self, parser: &mut Parser<'_>, period: Span) -> Expr {
        match self.legacy_star() {
            None => parser.report(parser.next_span(), None, MISSING_NAME),
            Some(_) if parser.recovering => {}
            Some(_) if parser.at(Kind::Star) => parser.report(parser.next_span(), None, NESTED_SPLAT),
            Some(star) => parser.report(star, None, MISSING_NAME),
        }
        parser.recovering = true;

        let Some(splat) = self.splats.pop_if(|splat| splat.legacy_star.is_some()) else {
            return parser.incomplete_expr(between(self.start(), period));
        };
        parser.merge_height(splat.source_height);
        *splat.source
    }

    /// Completes the splats that cannot include a token of kind `next`.
    fn close_splats(&mut self, parser: &mut Parser<'_>, next: Kind) {
        let ends = |splat: &mut OpenSplat| match next {
            Kind::Dot => false,
            Kind::OpenBracket => splat.legacy_star.is_some(),
            _ => true,
        };

        while let Some(splat) = self.splats.pop_if(ends) {
            parser.merge_height(splat.source_height);
            if splat.legacy_star.is_none() {
                parser.leave(1);
            }

            let end = self.current.span;
            let kind = ExprKind::Splat {
                source: splat.source,
                each: self.take(),
                marker: splat.marker,
            };
            self.current = parser.node(kind, self.start(), end);
        }
    }
}

impl Parser<'_> {
    /// Parses all suffixes of `term`.
    pub(super) fn postfix(&mut self, term: Expr) -> Expr {
        let mut chain = Chain {
            term: term.span,
            current: term,
            splats: Vec::new(),
        };
        loop {
            let next = self.peek().kind;
            chain.close_splats(self, next);
            let (suffix, span) = match next {
                Kind::Dot => self.period_suffix(chain.legacy_star()),
                Kind::OpenBracket => self.bracket_suffix(),
                _ => return chain.current,
            };
            chain.apply(self, suffix, span);
        }
    }

    fn period_suffix(&mut self, legacy_star: Option<Span>) -> (Suffix, Span) {
        let period = self.bump();
        let token = self.peek();
        let text = self.token_text(token);
        let at = self.span(token);
        let span = between(period, at);
        let invalid_key = || {
            let key_span = if legacy_star.is_some() { span } else { at };
            Suffix::Computed(Box::new(broken(key_span)))
        };

        let suffix = match (token.kind, text.split_once('.')) {
            (Kind::Star, _) if legacy_star.is_none() => Suffix::Splat(Some(at)),
            (Kind::Ident, _) => Suffix::Constant(Step::Attr {
                name: text.into(),
                span,
            }),
            (Kind::Number, None) => literal::number(self, token)
                .map_or_else(invalid_key, |key| Suffix::Constant(Step::Index { key, span })),
            // The lexer reads the indexes in `a.0.1` as one number.
            (Kind::Number, Some((first, second))) => {
                let detail = format!(
                    "Consecutive indexes cannot use the legacy dot syntax. Use brackets: [{first}][{second}]."
                );
                self.error(
                    legacy_star.unwrap_or(at),
                    None,
                    "Invalid legacy index syntax",
                    detail,
                );
                invalid_key()
            }
            _ => return (Suffix::Incomplete, period),
        };
        self.read();
        (suffix, span)
    }

    fn bracket_suffix(&mut self) -> (Suffix, Span) {
        let open = self.bump();
        let mark = self.mark();
        if self.eat(Kind::Star).is_some() {
            let close = self.end_suffix(mark, UNCLOSED_SPLAT);
            return (Suffix::Splat(None), between(open, close));
        }

        let outer = self.cursor.set_newlines(Newlines::Ignored);
        let key = self.expr();
        let span = between(open, self.end_suffix(mark, UNCLOSED_INDEX));
        self.cursor.set_newlines(outer);

        match constant(&key).cloned() {
            Some(key) => (Suffix::Constant(Step::Index { key, span }), span),
            None => (Suffix::Computed(Box::new(key)), span),
        }
    }

    /// Consumes `]`. Terraform reports a missing bracket at the token where parsing resumes.
    fn end_suffix(&mut self, mark: usize, message: Message<'_>) -> Span {
        let was_recovering = self.recovering;
        let result = self.check_since(mark).and_then(|()| {
            let token = self.read();
            if was_recovering || token.kind == Kind::CloseBracket {
                Ok(self.span(token))
            } else {
                Err(Abort)
            }
        });

        let close = self.close(Kind::CloseBracket, result);
        if self.recovering && !was_recovering {
            self.report(close, None, message);
        }
        close
    }
}

/// Returns the value of a literal, or of a template that contains only text.
fn constant(expr: &Expr) -> Option<&Literal> {
    match &expr.kind {
        ExprKind::Literal(value) => Some(value),
        ExprKind::Template(parts)
            if let [part] = parts.as_slice()
                && let ExprKind::Literal(text @ Literal::String(_)) = &part.kind =>
        {
            Some(text)
        }
        _ => None,
    }
}
