//! The parser's place in the token stream: reading, newlines that count or not, recovery, nesting.
//!
//! What to do at a fault is hclsyntax's: skip to the closer that fits, tell nothing more while in doubt (`recovery`),
//! and go on with the next item of the body. The grammar stands in the sibling files; this one knows none of it.

use std::{borrow::Cow, cell::RefCell, collections::HashSet, sync::Arc};

use ashlar_diag::{Diag, FileId, Span, json::Escape};
use foldhash::fast::RandomState;

use crate::{
    ast::{Expr, ExprKind, Ident},
    lexer::{self, Start},
    token::{self, Kind, Token},
};

/// How deep constructs may nest, and how high the tree of an expression may be (see
/// [`UNITS_PER_LEVEL`]). Bounds the stack that reading, walking and dropping a tree need: reading takes less than 1.5 MiB in a build
/// without optimisation.
pub(crate) const DEPTH_LIMIT: u32 = 400;

/// Heights are measured in units. An operator that extends a chain adds one unit, because only dropping a chain recurses.
pub(crate) const UNITS_PER_LEVEL: u32 = 32;

/// Where a text stands in its file.
#[derive(Clone, Copy)]
pub(crate) struct Origin<'t> {
    file: FileId,
    start: u32,
    escapes: &'t [Escape],
    /// The text, if its places are counted from one character before it.
    early: Option<&'t str>,
}

impl<'t> Origin<'t> {
    /// The text is the whole file.
    pub(crate) fn file(file: FileId) -> Self {
        Self {
            file,
            start: 0,
            escapes: &[],
            early: None,
        }
    }

    /// The text is that of a JSON string; `start`: the place behind its quote.
    pub(crate) fn string(file: FileId, start: u32, escapes: &'t [Escape]) -> Self {
        Self {
            file,
            start,
            escapes,
            early: None,
        }
    }

    /// As hcl counts where a JSON string holds a reference or a type: from the quote.
    pub(crate) fn counted_from_quote(self, text: &'t str) -> Self {
        Self {
            early: Some(text),
            ..self
        }
    }

    fn place(&self, mut at: u32) -> u32 {
        if let Some(text) = self.early {
            let before = text
                .get(..at as usize)
                .and_then(|before| before.char_indices().next_back());
            match before {
                Some((before, _)) => at = u32::try_from(before).unwrap_or(at),
                None => return self.start.saturating_sub(1),
            }
        }
        let passed = self.escapes.partition_point(|escape| escape.end <= at);
        let last = passed.checked_sub(1).and_then(|last| self.escapes.get(last));
        at.saturating_add(self.start)
            .saturating_add(last.map_or(0, |escape| escape.shift))
    }

    /// The place in the file of a range of the text.
    pub(crate) fn span(&self, start: u32, end: u32) -> Span {
        Span {
            file: self.file,
            start: self.place(start),
            end: self.place(end),
        }
    }
}

/// The state of one parse.
pub(crate) struct Parser<'t> {
    text: &'t str,
    origin: Origin<'t>,
    tokens: Vec<Token>,
    next: usize,
    newlines: Vec<bool>,
    /// The identifiers and labels read so far. Equal ones share their text.
    names: RefCell<HashSet<Arc<str>, RandomState>>,
    /// Set by the first recovery: what follows may be misread, so most faults are not told any more.
    pub(crate) recovery: bool,
    /// Was the last broken expression one that began well ([`Parser::broken_off`])?
    pub(crate) broke_off: bool,
    diags: Vec<Diag>,
    /// How many constructs are open.
    depth: u32,
    /// The height of the highest tree finished since it was last reset.
    height: u32,
    /// The depth limit was hit: nothing more is read or told.
    halted: bool,
    /// How many tokens were looked at.
    #[cfg(test)]
    pub(crate) looked: std::cell::Cell<usize>,
}

/// Do newlines end items, or are they blanks?
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Newlines {
    Count,
    Blank,
}

impl<'t> Parser<'t> {
    /// Starts on the first token. Faults of single tokens are told before all others.
    pub(crate) fn new(text: &'t str, origin: Origin<'t>, start: Start) -> Self {
        let mut diags = Vec::new();
        // Spans count in 32 bits.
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
        diags.extend(token::faults(text, &origin, &tokens));
        Self {
            text,
            origin,
            tokens,
            next: 0,
            newlines: Vec::new(),
            names: RefCell::default(),
            recovery: false,
            broke_off: false,
            diags,
            depth: 0,
            height: 0,
            halted: false,
            #[cfg(test)]
            looked: std::cell::Cell::default(),
        }
    }

    /// Where a token begins with, or follows, a character that may join another into a cluster.
    pub(crate) fn seams(&self) -> Vec<u32> {
        let wide = |at: Option<u32>| {
            let byte = at.and_then(|at| self.text.as_bytes().get(at as usize));
            byte.is_some_and(|byte| !byte.is_ascii())
        };
        let starts = self.tokens.iter().map(|token| token.start);
        starts
            .filter(|start| wide(Some(*start)) || wide(start.checked_sub(1)))
            .collect()
    }

    /// The diagnostics, in the order they are to be told.
    pub(crate) fn finish(self) -> Vec<Diag> {
        self.diags
    }

    fn find(&self, mut at: usize) -> (Token, usize) {
        let counting = self.newlines.last() != Some(&false);
        while let Some(&token) = self.tokens.get(at) {
            at += 1;
            #[cfg(test)]
            self.looked.set(self.looked.get() + 1);
            match token.kind {
                Kind::Newline if !counting => {}
                Kind::Comment => {
                    // A line comment holds its line break, which may be what ends the item.
                    if counting && self.token_text(token).ends_with('\n') {
                        return (
                            Token {
                                kind: Kind::Newline,
                                ..token
                            },
                            at,
                        );
                    }
                }
                _ => return (token, at),
            }
        }
        let end = u32::try_from(self.text.len()).unwrap_or(u32::MAX);
        (
            Token {
                kind: Kind::End,
                start: end,
                end,
            },
            self.tokens.len(),
        )
    }

    /// The next token, not yet taken. At the end, [`Kind::End`] again and again.
    pub(crate) fn peek(&self) -> Token {
        self.find(self.next).0
    }

    /// Returns the kind of the token after the next one.
    pub(crate) fn peek_second(&self) -> Kind {
        self.find(self.find(self.next).1).0.kind
    }

    /// Is the next token of this kind?
    pub(crate) fn at(&self, kind: Kind) -> bool {
        self.peek().kind == kind
    }

    /// Is the next token this word?
    pub(crate) fn at_word(&self, word: &str) -> bool {
        let next = self.peek();
        next.kind == Kind::Ident && self.token_text(next) == word
    }

    /// Takes the next token.
    pub(crate) fn read(&mut self) -> Token {
        let (token, next) = self.find(self.next);
        self.next = next;
        token
    }

    /// The place of the token taken last; before the first one, the place of the next.
    pub(crate) fn last_span(&self) -> Span {
        match self.next.checked_sub(1).and_then(|at| self.tokens.get(at)) {
            Some(token) => self.span(*token),
            None => self.span(self.peek()),
        }
    }

    /// A token's place.
    pub(crate) fn span(&self, token: Token) -> Span {
        self.origin.span(token.start, token.end)
    }

    /// The place of a range of the text.
    pub(crate) fn place(&self, start: usize, end: usize) -> Span {
        let clamp = |at: usize| u32::try_from(at).unwrap_or(u32::MAX);
        self.origin.span(clamp(start), clamp(end))
    }

    /// The place of the next token.
    pub(crate) fn next_span(&self) -> Span {
        self.span(self.peek())
    }

    /// A token's text.
    pub(crate) fn token_text(&self, token: Token) -> &'t str {
        self.text
            .get(token.start as usize..token.end as usize)
            .unwrap_or("")
    }

    /// A token as a name.
    pub(crate) fn ident(&self, token: Token) -> Ident {
        Ident {
            name: self.name(self.token_text(token)),
            span: self.span(token),
        }
    }

    /// Returns the shared copy of a name.
    pub(crate) fn name(&self, text: &str) -> Arc<str> {
        let mut names = self.names.borrow_mut();
        names.get(text).cloned().unwrap_or_else(|| {
            let name = Arc::<str>::from(text);
            names.insert(name.clone());
            name
        })
    }

    /// Makes newlines count or not until [`Parser::pop_newlines`].
    pub(crate) fn push_newlines(&mut self, newlines: Newlines) {
        self.newlines.push(newlines == Newlines::Count);
    }

    /// Back to what held before the last [`Parser::push_newlines`].
    pub(crate) fn pop_newlines(&mut self) {
        self.newlines.pop();
    }

    /// Tells of a fault.
    pub(crate) fn error(
        &mut self,
        at: Span,
        within: Option<Span>,
        summary: impl Into<Cow<'static, str>>,
        detail: impl Into<String>,
    ) {
        if self.halted {
            return;
        }
        let mut diag = Diag::error(summary, detail).at(at);
        diag.context = within;
        self.diags.push(diag);
    }

    /// A mark for [`Parser::errors_since`].
    pub(crate) fn mark(&self) -> usize {
        self.diags.len()
    }

    /// Were faults told since the mark?
    pub(crate) fn errors_since(&self, mark: usize) -> bool {
        self.diags.len() > mark
    }

    /// Were faults told since the mark, and is the place now doubtful? Then the caller gives up its construct.
    pub(crate) fn lost_since(&self, mark: usize) -> bool {
        self.recovery && self.errors_since(mark) || self.halted
    }

    /// Takes back the faults told since the mark, to be told later by [`Parser::tell`].
    pub(crate) fn take_since(&mut self, mark: usize) -> Vec<Diag> {
        self.diags.split_off(mark.min(self.diags.len()))
    }

    /// Tells faults taken back before.
    pub(crate) fn tell(&mut self, diags: Vec<Diag>) {
        self.diags.extend(diags);
    }

    /// Enters recovery mode and discards tokens through the first that `is_last` accepts, which is returned.
    fn skip_through(&mut self, mut is_last: impl FnMut(Kind) -> bool) -> Token {
        self.recovery = true;
        loop {
            let token = self.read();
            if token.kind == Kind::End || is_last(token.kind) {
                return token;
            }
        }
    }

    /// Skips through the first unmatched `closer`.
    pub(crate) fn recover(&mut self, closer: Kind) -> Token {
        let mut balance = 0;
        self.skip_through(|kind| {
            balance += i64::from(kind.opposite() == Some(closer)) - i64::from(kind == closer);
            balance < 0
        })
    }

    /// Skips through the next parenthesized list.
    pub(crate) fn skip_arguments(&mut self) {
        self.skip_through(|kind| kind == Kind::OpenParen);
        self.recover(Kind::CloseParen);
    }

    /// Skips through the first line break outside brackets. A closer also ends any unclosed brackets inside it.
    pub(crate) fn recover_after_item(&mut self) {
        use Kind::{CloseBrace, CloseBracket, CloseHeredoc, CloseParen, CloseQuote, SequenceEnd};
        let mut awaited = Vec::new();
        self.skip_through(|kind| {
            if matches!(
                kind,
                CloseBrace | CloseBracket | CloseHeredoc | CloseParen | CloseQuote | SequenceEnd
            ) {
                awaited.truncate(
                    awaited
                        .iter()
                        .rposition(|closer: &Kind| *closer == kind)
                        .unwrap_or(0),
                );
            } else {
                awaited.extend(kind.opposite());
            }
            kind == Kind::Newline && awaited.is_empty()
        });
    }

    /// Goes down into a construct; `false` at the limit, and then nothing more is read. Each `true` needs a
    /// [`Parser::leave`] of the same weight, which is 1 unless reading the construct needs much stack.
    pub(crate) fn enter(&mut self, weight: u32) -> bool {
        if self.depth + weight > DEPTH_LIMIT {
            self.halt();
            return false;
        }
        self.depth += weight;
        true
    }

    /// Comes up again.
    pub(crate) fn leave(&mut self, weight: u32) {
        self.depth = self.depth.saturating_sub(weight);
    }

    /// Starts measuring the parts of one construct; the result goes to [`Parser::merge`].
    pub(crate) fn measure(&mut self) -> u32 {
        std::mem::replace(&mut self.height, 0)
    }

    /// Ends measuring the parts of one construct.
    pub(crate) fn merge(&mut self, outer: u32) {
        self.height = self.height.max(outer);
    }

    /// A node was put on top of what was measured.
    pub(crate) fn grow(&mut self, by: u32) {
        self.height = self.height.saturating_add(by.saturating_mul(UNITS_PER_LEVEL));
        if self.height > DEPTH_LIMIT * UNITS_PER_LEVEL {
            self.halt();
        }
    }

    /// Creates the parent of the measured expressions and counts it toward the height limit.
    pub(crate) fn node(&mut self, kind: ExprKind, start: Span, end: Span) -> Expr {
        self.grow(1);
        Expr {
            kind,
            span: between(start, end),
        }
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
        self.recovery = true;
        self.next = self.tokens.len();
    }

    /// What stands for an expression that began well (hcl `ExprSyntaxError`).
    pub(crate) fn broken_off(&mut self, span: Span) -> Expr {
        self.broke_off = true;
        broken(span)
    }

    /// Was the limit hit?
    pub(crate) fn is_halted(&self) -> bool {
        self.halted
    }
}

/// From the start of one place to the end of another; empty if that would run backwards.
pub(crate) fn between(from: Span, to: Span) -> Span {
    Span {
        end: to.end.max(from.start),
        ..from
    }
}

/// What stands where nothing could be read.
pub(crate) fn broken(span: Span) -> Expr {
    Expr {
        kind: ExprKind::Broken,
        span,
    }
}
