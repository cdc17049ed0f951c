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

/// How many nesting levels a for expression counts as. See [`Parser::enter`].
const FOR_WEIGHT: u32 = 2;

impl Parser<'_> {
    /// Parses a header after its `for` keyword. `open` is the span of the opening delimiter. An error gets `summary`,
    /// and the source range that it shows as context starts at `from`.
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
        if self.eat_word("in").is_none() {
            return Err(self.unexpected(from, (summary, MISSING_IN)));
        }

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
        self.require(Kind::Ident, from, message)?;
        Ok(self.ident(token))
    }

    /// Parses from the `for` keyword through `closer`, and returns the node with the span of the closer.
    pub(super) fn for_expr(&mut self, open: Span, closer: Kind) -> (ExprKind, Span) {
        if !self.enter(FOR_WEIGHT) {
            return (ExprKind::Broken, open);
        }
        let parsed = self.for_node(open, closer);
        self.leave(FOR_WEIGHT);

        match parsed {
            Ok(node) => {
                let close = node.close;
                (ExprKind::For(node), close)
            }
            Err(Abort) => {
                self.last_was_incomplete = false;
                (ExprKind::Broken, self.close(closer, Err(Abort)))
            }
        }
    }

    fn for_node(&mut self, open: Span, closer: Kind) -> Parsed<Box<For>> {
        self.read();
        let mark = self.mark();
        let mut node = self.for_header(open, Some(open), INVALID)?;
        let ellipsis = self.for_clauses(&mut node, mark)?;

        let end = self.require(closer, Some(open), (INVALID, MISSING_CLOSER));
        node.close = self.close(closer, end);
        self.check_for_form(&node, ellipsis, closer);
        Ok(node)
    }

    /// Parses the clauses into `node` and returns the span of `...`, if present.
    fn for_clauses(&mut self, node: &mut For, mark: usize) -> Parsed<Option<Span>> {
        self.check_since(mark)?;
        self.require(Kind::Colon, Some(node.open), (INVALID, MISSING_COLON))?;

        node.value = self.expr();
        if self.eat(Kind::FatArrow).is_some() {
            // The first expression was the key.
            node.key = Some(std::mem::replace(&mut node.value, self.expr()));
        }
        self.check_since(mark)?;

        let ellipsis = self.eat(Kind::Ellipsis);
        node.group = ellipsis.is_some();
        if self.eat_word("if").is_some() {
            node.condition = Some(self.required_expr()?);
        }
        Ok(ellipsis)
    }

    /// Reports clauses that do not match the kind of brackets.
    fn check_for_form(&mut self, node: &For, ellipsis: Option<Span>, closer: Kind) {
        let context = Some(between(node.open, node.close));
        if closer == Kind::CloseBrace {
            if node.key.is_none() {
                self.error(node.value.span, context, INVALID, MISSING_KEY);
            }
            return;
        }

        if let Some(key) = &node.key {
            self.error(key.span, context, INVALID, TUPLE_KEY);
        }
        if let Some(ellipsis) = ellipsis {
            self.error(ellipsis, context, INVALID, TUPLE_GROUP);
        }
    }
}
