//! For expressions, and the loop header that they share with the `for` template directive.
//!
//! - `header  = "for" name ["," name] "in" expr`
//! - `clauses = ":" expr ["=>" expr] ["..."] ["if" expr]`
//!
//! The header creates a [`For`] node without a result. The clauses, or the body of the directive, complete it.

use ashlar_diag::Span;

use super::{
    Parser, between, broken,
    expect::{Abort, Message, Parsed},
};
use crate::{ExprKind, For, Ident, token::Kind};

const INVALID: &str = "Invalid 'for' expression";
const MISSING_NAME: &str = "Expected a variable name after \"for\".";
const MISSING_SECOND_NAME: &str = "Expected a second variable name after the comma.";
const MISSING_IN: &str = "Expected the keyword \"in\" and a collection after the variable names.";
const MISSING_COLON: &str = "Expected a colon and a result expression after the collection.";
const MISSING_CLOSER: &str = "Expected a closing bracket or brace at the end of the for expression.";
const MISSING_KEY: &str = "A for expression in braces builds an object and requires the form key => value.";
const TUPLE_KEY: &str =
    "A for expression in square brackets cannot have keys. Use braces to build an object.";
const TUPLE_GROUP: &str = "Grouping with \"...\" is allowed only in a for expression that builds an object.";

impl Parser<'_> {
    /// Parses a header after its `for` keyword. Errors use `summary`, and their context starts at `from`.
    pub(super) fn for_header(
        &mut self,
        open: Span,
        from: Option<Span>,
        summary: &'static str,
    ) -> Parsed<Box<For>> {
        let first = self.loop_variable(from, (summary, MISSING_NAME))?;
        let (key_name, value_name) = match self.eat(Kind::Comma) {
            Some(_) => (
                Some(first),
                self.loop_variable(from, (summary, MISSING_SECOND_NAME))?,
            ),
            None => (None, first),
        };
        self.eat_word("in")
            .ok_or_else(|| self.unexpected(from, (summary, MISSING_IN)))?;
        Ok(Box::new(For {
            key_name,
            value_name,
            collection: self.expr(),
            key: None,
            value: broken(open),
            condition: None,
            group: false,
            open,
            close: open,
        }))
    }

    fn loop_variable(&mut self, from: Option<Span>, message: Message<'_>) -> Parsed<Ident> {
        let token = self.peek();
        self.require(Kind::Ident, from, message)
            .map(|_| self.ident(token))
    }

    /// Parses from the `for` keyword through `closer`, and returns the node with the span of the closer.
    pub(super) fn for_expr(&mut self, open: Span, closer: Kind) -> (ExprKind, Span) {
        if !self.enter(2) {
            return (ExprKind::Broken, open);
        }
        self.read();
        let mark = self.mark();
        let parsed = self.for_header(open, Some(open), INVALID).and_then(|mut node| {
            let ellipsis = self.for_clauses(&mut node, mark)?;
            let end = self.require(closer, Some(open), (INVALID, MISSING_CLOSER));
            let close = self.close(closer, end);
            node.close = close;
            for (at, detail) in form_errors(&node, ellipsis, closer).into_iter().flatten() {
                self.error(at, Some(between(open, close)), INVALID, detail);
            }
            Ok((ExprKind::For(node), close))
        });
        self.leave(2);
        parsed.unwrap_or_else(|Abort| {
            self.last_was_incomplete = false;
            (ExprKind::Broken, self.close(closer, Err(Abort)))
        })
    }

    /// Parses the clauses into `node` and returns the span of `...`, if present.
    fn for_clauses(&mut self, node: &mut For, mark: usize) -> Parsed<Option<Span>> {
        self.check_since(mark)?;
        self.require(Kind::Colon, Some(node.open), (INVALID, MISSING_COLON))?;
        node.value = self.expr();
        node.key = self
            .eat(Kind::FatArrow)
            .map(|_| std::mem::replace(&mut node.value, self.expr()));
        self.check_since(mark)?;
        let ellipsis = self.eat(Kind::Ellipsis);
        node.group = ellipsis.is_some();
        node.condition = self.eat_word("if").map(|_| self.required_expr()).transpose()?;
        Ok(ellipsis)
    }
}

/// Finds clauses that do not match the kind of brackets.
fn form_errors(node: &For, ellipsis: Option<Span>, closer: Kind) -> [Option<(Span, &'static str)>; 3] {
    let key = node.key.as_ref().map(|key| key.span);
    [
        (
            Kind::CloseBrace,
            key.is_none().then_some(node.value.span),
            MISSING_KEY,
        ),
        (Kind::CloseBracket, key, TUPLE_KEY),
        (Kind::CloseBracket, ellipsis, TUPLE_GROUP),
    ]
    .map(|(form, at, detail)| at.filter(|_| form == closer).map(|at| (at, detail)))
}
