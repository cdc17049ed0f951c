//! A state machine for standalone references such as `module.a["key"].b`. Each *step* after the first name is an
//! attribute or a constant index.

use ashlar_diag::Span;

use super::{Newlines, Parser, between, expect::Message, literal};
use crate::{Literal, Step, Traversal, token::Kind};

/// The part of a step that is expected next. Spans locate the step's first token.
enum Expected {
    Step,
    Name(Span),
    Key(Span),
    /// The key is `None` if it is an invalid number.
    Bracket(Span, Option<Literal>),
}

impl Expected {
    fn error(&self, found: Kind) -> Message<'static> {
        match self {
            Self::Name(_) | Self::Key(_) if found == Kind::Star => (
                "Attribute name required",
                "Splat expressions are not allowed in this reference.",
            ),
            Self::Step => (
                "Invalid character",
                "Expected an attribute (.name) or an index ([key]).",
            ),
            Self::Name(_) => (
                "Attribute name required",
                "Expected an attribute name after the period.",
            ),
            Self::Key(_) => (
                "Index value required",
                "An index in this reference must be a literal number or a quoted string.",
            ),
            Self::Bracket(..) => (
                "Unclosed index brackets",
                "Expected a closing bracket after the index.",
            ),
        }
    }
}

impl Parser<'_> {
    /// Parses a reference that makes up the whole input. After an error, returns the steps that precede it.
    pub(crate) fn standalone_traversal(&mut self) -> Option<Traversal> {
        self.cursor.set_newlines(Newlines::Ignored);
        let root = self.ident(self.peek());
        let message = ("Variable name required", "A reference must start with a name.");
        self.require(Kind::Ident, None, message).ok()?;

        let mark = self.mark();
        let mut steps = Vec::new();
        let mut expected = Expected::Step;
        loop {
            let token = self.peek();
            expected = match (expected, token.kind) {
                (Expected::Step, Kind::Dot) => Expected::Name(self.bump()),
                (Expected::Step, Kind::OpenBracket) => Expected::Key(self.bump()),
                (Expected::Name(start), Kind::Ident) => {
                    steps.push(Step::Attr {
                        name: self.token_text(token).into(),
                        span: between(start, self.bump()),
                    });
                    Expected::Step
                }
                (Expected::Key(start), Kind::Number) => {
                    self.read();
                    Expected::Bracket(start, literal::number(self, token))
                }
                (Expected::Key(start), Kind::OpenQuote) => {
                    Expected::Bracket(start, Some(literal::string(&self.quoted_literal().0)))
                }
                (Expected::Bracket(start, Some(key)), Kind::CloseBracket) if !self.errors_since(mark) => {
                    steps.push(Step::Index {
                        key,
                        span: between(start, self.bump()),
                    });
                    Expected::Step
                }
                // The reference is complete, or its last index has an error that was already reported.
                (Expected::Step, Kind::End) | (Expected::Bracket(..), Kind::CloseBracket) => break,
                (expected, found) => {
                    let from = match expected {
                        Expected::Bracket(start, _) => start,
                        _ => root.span,
                    };
                    self.report(self.span(token), Some(from), expected.error(found));
                    break;
                }
            };
        }
        Some(Traversal { root, steps })
    }
}
