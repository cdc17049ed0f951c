//! The parser's position among the tokens. Comments and ignored line breaks are invisible to the grammar.

use crate::token::{Kind, Token};

/// Whether line breaks end items or count as whitespace.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Newlines {
    Significant,
    Ignored,
}

pub(super) struct Cursor {
    /// All tokens. The last one is always [`Kind::End`].
    pub(super) tokens: Vec<Token>,
    /// The index after the last consumed token.
    consumed: usize,
    /// The index of the first visible token that is not consumed, or of the end.
    next: usize,
    newlines: Newlines,
    /// Lets tests check that parsing is linear.
    #[cfg(test)]
    pub(super) tokens_examined: std::cell::Cell<usize>,
}

impl Cursor {
    pub(super) fn new(tokens: Vec<Token>) -> Self {
        let mut cursor = Self {
            tokens,
            consumed: 0,
            next: 0,
            newlines: Newlines::Significant,
            #[cfg(test)]
            tokens_examined: std::cell::Cell::default(),
        };
        cursor.seek(0);
        cursor
    }

    fn get(&self, index: usize) -> Token {
        #[cfg(test)]
        self.tokens_examined.update(|count| count + 1);
        self.tokens[index]
    }

    fn first_visible(&self, from: usize) -> usize {
        let end = self.tokens.len() - 1;
        let is_visible = |index: &usize| match self.get(*index).kind {
            Kind::Newline => self.newlines == Newlines::Significant,
            kind => kind != Kind::Comment,
        };
        (from..end).find(is_visible).unwrap_or(end)
    }

    fn seek(&mut self, consumed: usize) {
        self.consumed = consumed;
        self.next = self.first_visible(consumed);
    }

    pub(super) fn peek(&self) -> Token {
        self.get(self.next)
    }

    pub(super) fn peek_second(&self) -> Kind {
        self.get(self.first_visible(self.next + 1)).kind
    }

    pub(super) fn read(&mut self) -> Token {
        let token = self.peek();
        self.seek(self.next + 1);
        token
    }

    /// The last consumed token, or the next one at the start of the input.
    pub(super) fn last(&self) -> Token {
        self.get(self.consumed.checked_sub(1).unwrap_or(self.next))
    }

    pub(super) fn discard_rest(&mut self) {
        self.seek(self.tokens.len());
    }

    /// Returns the previous setting, which a nested construct must restore when it ends.
    pub(super) fn set_newlines(&mut self, newlines: Newlines) -> Newlines {
        let outer = std::mem::replace(&mut self.newlines, newlines);
        self.seek(self.consumed);
        outer
    }
}
