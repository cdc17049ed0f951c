//! Accumulates the content of a template and removes the indentation of `<<-` heredocs.
//!
//! Such a heredoc loses its *margin*, the least indentation of its non-blank lines. The margin is known only after the
//! last line, so `template` first adds all text and *sequences* (`${…}` and `%{…}`) to a [`Content`]. A sequence at the
//! very start of a line makes the margin zero.

use std::borrow::Cow;

use ashlar_diag::Span;
use unicode_segmentation::UnicodeSegmentation;

use super::{between, directive::Event, literal};
use crate::{Expr, ExprKind};

/// Whether the common indentation of the lines is removed, as in a `<<-` heredoc.
#[derive(Clone, Copy)]
pub(super) enum Indentation {
    Keep,
    Remove,
}

/// The content of a template in source order.
pub(super) struct Content<'t> {
    items: Vec<Item<'t>>,
    /// The indentation to remove from each line, in grapheme clusters. For `<<-`, it starts at `usize::MAX` and falls to
    /// the least indentation so far. Otherwise it is zero.
    margin: usize,
}

enum Item<'t> {
    Text(Piece<'t>),
    Sequence(Event),
}

/// The decoded text of one token.
struct Piece<'t> {
    text: Cow<'t, str>,
    span: Span,
    /// Whether the piece starts a line that is not blank.
    has_margin: bool,
}

impl<'t> Content<'t> {
    pub(super) fn new(indentation: Indentation) -> Self {
        Self {
            items: Vec::new(),
            margin: match indentation {
                Indentation::Keep => 0,
                Indentation::Remove => usize::MAX,
            },
        }
    }

    /// Whether the next item starts a line and there is still a margin that it could reduce.
    fn at_margin(&self) -> bool {
        let ends_line = |item: &Item<'_>| matches!(item, Item::Text(piece) if piece.text.ends_with('\n'));
        self.margin > 0 && self.items.last().is_none_or(ends_line)
    }

    pub(super) fn push_text(&mut self, text: Cow<'t, str>, span: Span) {
        let is_blank_line = || text.ends_with('\n') && text.trim_end().is_empty();
        let has_margin = self.at_margin() && !is_blank_line();
        if has_margin {
            let indentation = &text[..text.len() - text.trim_start().len()];
            self.margin = indentation.graphemes(true).take(self.margin).count();
        }
        self.items.push(Item::Text(Piece {
            text,
            span,
            has_margin,
        }));
    }

    pub(super) fn push_sequence(&mut self, event: Event) {
        if self.at_margin() {
            self.margin = 0;
        }
        self.items.push(Item::Sequence(event));
    }

    /// Removes and returns an interpolation that is the whole content.
    pub(super) fn take_sole_interpolation(&mut self) -> Option<Expr> {
        if !matches!(self.items[..], [Item::Sequence(Event::Output(_))]) {
            return None;
        }
        match self.items.pop()? {
            Item::Sequence(Event::Output(expr)) => Some(expr),
            _ => None,
        }
    }

    /// Yields the sequences, and one literal for each run of text.
    pub(super) fn into_events(self) -> impl Iterator<Item = Event> {
        let mut items = self.items.into_iter();
        std::iter::from_fn(move || {
            let first = match items.next()? {
                Item::Sequence(event) => return Some(event),
                Item::Text(piece) => piece,
            };

            // The span starts after the removed margin.
            let mut text = Cow::from(first.without_margin(self.margin));
            let removed = (first.text.len() - text.len()) as u32;
            let mut span = first.span;
            span.start = span.start.saturating_add(removed).min(span.end);

            while let [Item::Text(piece), ..] = items.as_slice() {
                text.to_mut().push_str(piece.without_margin(self.margin));
                span = between(span, piece.span);
                items.next();
            }
            let kind = ExprKind::Literal(literal::string(&text));
            Some(Event::Output(Expr { kind, span }))
        })
    }
}

impl Piece<'_> {
    fn without_margin(&self, margin: usize) -> &str {
        if !self.has_margin {
            return &self.text;
        }
        let margin_bytes: usize = self.text.graphemes(true).take(margin).map(str::len).sum();
        &self.text[margin_bytes..]
    }
}

/// Replaces text with a part of it. Borrowed text is not copied.
pub(super) fn narrow(text: &mut Cow<'_, str>, part: fn(&str) -> &str) {
    match text {
        Cow::Borrowed(text) => *text = part(text),
        Cow::Owned(text) => *text = part(text).to_owned(),
    }
}
