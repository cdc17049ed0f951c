//! The parser for native syntax. This file has token access, error recovery and nesting limits, and the submodules
//! have the grammar.
//!
//! Recovery follows `hclsyntax`: skip to the matching closing bracket, suppress likely follow-on errors, and continue
//! with the next item of the body.
//!
//! Two measures limit nesting. The *depth* counts the constructs that are open, and bounds the parser's own recursion.
//! The *height* is that of the tree being built, and bounds the recursion of the code that later walks it. They differ
//! because a loop can build a tall tree, as for `a[b][c][d]`.
//!
//! | Module | Parses |
//! |---|---|
//! | `body` | Arguments and blocks |
//! | `expr` | Operators, conditionals and parentheses |
//! | `postfix` | Attribute accesses, indexes and splats |
//! | `collection` | Tuples, objects and function calls |
//! | `for_expr` | `for` expressions |
//! | `template`, `template_text`, `directive` | Templates, their text and indentation, and `%{ if }` and `%{ for }` |
//! | `literal`, `quoted` | Numbers and escapes, and strings that must be constant |
//! | `traversal` | A reference that makes up the whole input |
//!
//! `cursor` and `expect` have the operations on tokens that these rules share.

mod body;
mod collection;
mod cursor;
mod directive;
mod expect;
mod expr;
mod for_expr;
pub(crate) mod literal;
mod postfix;
mod quoted;
mod template;
mod template_text;
#[cfg(test)]
mod tests;
mod traversal;

use std::{borrow::Cow, cell::RefCell, collections::HashSet, sync::Arc};

use ashlar_diag::{Diag, Span};
use foldhash::fast::RandomState;

use self::cursor::{Cursor, Newlines};
use crate::{
    ast::{Expr, ExprKind, Ident},
    lexer::{self, StartMode},
    origin::Origin,
    token::{self, Kind, Token},
};

/// The maximum nesting of constructs and height of an expression tree (see [`UNITS_PER_LEVEL`]). It bounds the stack
/// needed to parse, walk and drop a tree. Parsing uses less than 1.5 MiB in an unoptimized build.
pub(crate) const DEPTH_LIMIT: u32 = 400;

/// The units of height in one level of a tree. Most nodes add a whole level. Each further operator in a chain such as
/// `a + b + c` adds only one unit: a chain is walked in a loop, and only dropping it recurses.
const UNITS_PER_LEVEL: u32 = 32;

/// The state of one parse.
pub(crate) struct Parser<'t> {
    text: &'t str,
    origin: Origin<'t>,
    cursor: Cursor,
    /// The identifiers and labels read so far. Equal ones share their text.
    names: RefCell<HashSet<Arc<str>, RandomState>>,
    /// Set by the first error recovery. Later input may be misparsed, so most further errors are suppressed.
    recovering: bool,
    /// Whether the last invalid expression came from [`Parser::incomplete_expr`]. An object retains an item with such a
    /// value, but drops other invalid items.
    last_was_incomplete: bool,
    diags: Vec<Diag>,
    /// How many constructs are open.
    depth: u32,
    /// The height of the tallest tree completed since [`Parser::take_height`].
    height: u32,
    /// Whether the nesting limit was reached, which ends parsing and error reporting.
    halted: bool,
}

impl<'t> Parser<'t> {
    /// Tokenizes the text. Invalid tokens are reported before all other errors.
    pub(crate) fn new(text: &'t str, origin: Origin<'t>, start: StartMode) -> Self {
        let mut diags = Vec::new();
        // Spans use 32-bit offsets.
        let text = if u32::try_from(text.len()).is_ok() {
            text
        } else {
            diags.push(Diag::error(
                "File too large",
                "A source file must be smaller than 4 GiB.",
            ));
            ""
        };

        let tokens = lexer::tokens(text, start);
        diags.extend(token::errors(text, &origin, &tokens));
        Self {
            text,
            origin,
            cursor: Cursor::new(tokens),
            names: RefCell::default(),
            recovering: false,
            last_was_incomplete: false,
            diags,
            depth: 0,
            height: 0,
            halted: false,
        }
    }

    /// The token boundaries next to a non-ASCII character. Column counting must not join a grapheme cluster across
    /// them.
    pub(crate) fn column_breaks(&self) -> Vec<u32> {
        let is_non_ascii = |offset: Option<u32>| {
            let byte = offset.and_then(|offset| self.text.as_bytes().get(offset as usize));
            byte.is_some_and(|byte| !byte.is_ascii())
        };
        let starts = self.cursor.tokens.iter().map(|token| token.start);
        starts
            .filter(|start| is_non_ascii(Some(*start)) || is_non_ascii(start.checked_sub(1)))
            .collect()
    }

    /// Returns the diagnostics in reporting order.
    pub(crate) fn finish(self) -> Vec<Diag> {
        self.diags
    }

    fn peek(&self) -> Token {
        self.cursor.peek()
    }

    fn at(&self, kind: Kind) -> bool {
        self.peek().kind == kind
    }

    /// Whether the next token is the identifier `word`.
    fn at_word(&self, word: &str) -> bool {
        let next = self.peek();
        next.kind == Kind::Ident && self.token_text(next) == word
    }

    fn read(&mut self) -> Token {
        self.cursor.read()
    }

    fn last_span(&self) -> Span {
        self.span(self.cursor.last())
    }

    fn span(&self, token: Token) -> Span {
        self.origin.span(token.start, token.end)
    }

    /// Converts a byte range of the text to a span.
    fn range_span(&self, start: usize, end: usize) -> Span {
        let clamp = |index: usize| u32::try_from(index).unwrap_or(u32::MAX);
        self.origin.span(clamp(start), clamp(end))
    }

    fn next_span(&self) -> Span {
        self.span(self.peek())
    }

    fn token_text(&self, token: Token) -> &'t str {
        self.text
            .get(token.start as usize..token.end as usize)
            .unwrap_or("")
    }

    fn ident(&self, token: Token) -> Ident {
        Ident {
            name: self.name(self.token_text(token)),
            span: self.span(token),
        }
    }

    /// Returns the shared copy of a name.
    fn name(&self, text: &str) -> Arc<str> {
        let mut names = self.names.borrow_mut();
        names.get(text).cloned().unwrap_or_else(|| {
            let name = Arc::<str>::from(text);
            names.insert(name.clone());
            name
        })
    }

    /// Reports an error, unless parsing has halted.
    fn error(
        &mut self,
        at: Span,
        context: Option<Span>,
        summary: impl Into<Cow<'static, str>>,
        detail: impl Into<String>,
    ) {
        if self.halted {
            return;
        }
        let mut diag = Diag::error(summary, detail).at(at);
        diag.context = context;
        self.diags.push(diag);
    }

    /// Returns a checkpoint for [`Parser::errors_since`].
    fn mark(&self) -> usize {
        self.diags.len()
    }

    /// Whether any error was reported after the checkpoint.
    fn errors_since(&self, mark: usize) -> bool {
        self.diags.len() > mark
    }

    /// Whether the caller must abandon its construct, because an error after the checkpoint made the position
    /// unreliable.
    fn failed_since(&self, mark: usize) -> bool {
        (self.recovering && self.errors_since(mark)) || self.halted
    }

    /// Enters recovery mode and discards tokens through the first that `is_last` accepts, which is returned.
    fn skip_through(&mut self, mut is_last: impl FnMut(Kind) -> bool) -> Token {
        self.recovering = true;
        loop {
            let token = self.read();
            if token.kind == Kind::End || is_last(token.kind) {
                return token;
            }
        }
    }

    /// Skips through the first unmatched `closer`.
    fn recover(&mut self, closer: Kind) -> Token {
        let mut balance = 0;
        self.skip_through(|kind| {
            if kind.closer() == Some(closer) {
                balance += 1;
            } else if kind == closer {
                balance -= 1;
            }
            balance < 0
        })
    }

    /// Skips through the next parenthesized list.
    fn skip_arguments(&mut self) {
        self.skip_through(|kind| kind == Kind::OpenParen);
        self.recover(Kind::CloseParen);
    }

    /// Skips through the first line break outside brackets. A closing bracket also closes any brackets that were opened
    /// after its own, so `{ ( }` leaves none open.
    fn recover_after_item(&mut self) {
        let mut open_closers = Vec::new();
        self.skip_through(|kind| {
            if kind.is_closer() {
                let matching = open_closers.iter().rposition(|closer: &Kind| *closer == kind);
                open_closers.truncate(matching.unwrap_or(0));
            } else {
                open_closers.extend(kind.closer());
            }
            kind == Kind::Newline && open_closers.is_empty()
        });
    }

    /// Enters a nested construct, or halts and returns false at the nesting limit. Each successful call needs a
    /// [`Parser::leave`] with the same `weight`, which exceeds 1 for constructs that use more stack.
    fn enter(&mut self, weight: u32) -> bool {
        if self.depth + weight > DEPTH_LIMIT {
            self.halt();
            return false;
        }
        self.depth += weight;
        true
    }

    fn leave(&mut self, weight: u32) {
        self.depth = self.depth.saturating_sub(weight);
    }

    /// Resets the height to measure a subtree. Pass the result to [`Parser::merge_height`] afterward.
    fn take_height(&mut self) -> u32 {
        std::mem::replace(&mut self.height, 0)
    }

    /// Combines the subtree's height with the one saved by [`Parser::take_height`].
    fn merge_height(&mut self, outer: u32) {
        self.height = self.height.max(outer);
    }

    /// Adds levels above the measured subtree, and halts if it becomes too tall.
    fn add_height(&mut self, levels: u32) {
        self.height = self.height.saturating_add(levels.saturating_mul(UNITS_PER_LEVEL));
        if self.height > DEPTH_LIMIT * UNITS_PER_LEVEL {
            self.halt();
        }
    }

    /// Creates the parent of the measured expressions and counts it toward the height limit.
    fn node(&mut self, kind: ExprKind, start: Span, end: Span) -> Expr {
        self.add_height(1);
        Expr::new(kind, between(start, end))
    }

    fn halt(&mut self) {
        if !self.halted {
            let at = self.next_span();
            let detail = format!(
                "Nesting is limited to {DEPTH_LIMIT} levels, and {UNITS_PER_LEVEL} chained operators count as one level. Move \
                 parts of this expression into local values."
            );
            self.error(at, None, "Excessive nesting", detail);
        }
        self.halted = true;
        self.recovering = true;
        self.cursor.discard_rest();
    }

    /// Returns the placeholder for an expression with a valid start, such as `var.`.
    fn incomplete_expr(&mut self, span: Span) -> Expr {
        self.last_was_incomplete = true;
        broken(span)
    }
}

/// The span from the start of `from` to the end of `to`. It is empty if they are in reverse order.
fn between(from: Span, to: Span) -> Span {
    Span {
        end: to.end.max(from.start),
        ..from
    }
}

/// Returns the placeholder for an invalid expression.
pub(crate) fn broken(span: Span) -> Expr {
    Expr::new(ExprKind::Broken, span)
}
