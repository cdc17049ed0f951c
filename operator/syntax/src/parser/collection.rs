//! Delimited lists: tuples, objects and function arguments.
//!
//! One loop handles separators, closing brackets and recovery for all three. A [`ListSyntax`] describes their
//! differences, and a callback parses each item.

use ashlar_diag::Span;

use super::{
    Newlines, Parser, between,
    expect::{Abort, Message, Parsed},
};
use crate::{Call, Expr, ExprKind, Ident, ObjectItem, ObjectKey, token::Kind};

struct ListSyntax {
    closer: Kind,
    /// Whether line breaks separate items.
    newlines: Newlines,
    /// Whether an invalid separator is consumed and always reported. Otherwise it stays in the input, and is not
    /// reported while the parser recovers from an earlier error.
    consumes_invalid_separator: bool,
    missing_separator: Message<'static>,
    /// The summary for input that ends inside the list.
    unterminated: &'static str,
}

const TUPLE: ListSyntax = ListSyntax {
    closer: Kind::CloseBracket,
    newlines: Newlines::Ignored,
    consumes_invalid_separator: false,
    missing_separator: ("Missing item separator", "Expected a comma between elements."),
    unterminated: "Unterminated tuple constructor expression",
};
const OBJECT: ListSyntax = ListSyntax {
    closer: Kind::CloseBrace,
    newlines: Newlines::Significant,
    consumes_invalid_separator: false,
    missing_separator: (
        "Missing attribute separator",
        "Expected a comma or a line break between attributes.",
    ),
    unterminated: "Unterminated object constructor expression",
};
const ARGUMENTS: ListSyntax = ListSyntax {
    closer: Kind::CloseParen,
    newlines: Newlines::Ignored,
    consumes_invalid_separator: true,
    missing_separator: (
        "Missing argument separator",
        "Expected a comma between function arguments.",
    ),
    unterminated: "Unterminated function call",
};

const UNEXPECTED_END: &str =
    "The file ends before this expression is closed. Check for unbalanced brackets, braces or parentheses.";
const MISSING_NAME: Message = (
    "Missing function name",
    "Expected a function name or namespace after \"::\".",
);
const MISSING_ARGUMENTS: Message = (
    "Missing open parenthesis",
    "Expected an opening parenthesis after the function name.",
);
const EARLY_EXPANSION: Message = (
    "Missing closing parenthesis",
    "Expected a closing parenthesis after \"...\". Only the last argument can be expanded.",
);

impl Parser<'_> {
    /// Parses the items that follow `open` and returns the span of the closing bracket.
    fn list(
        &mut self,
        syntax: &ListSyntax,
        open: Span,
        mut item: impl FnMut(&mut Self) -> Parsed<()>,
    ) -> Span {
        let outer = self.cursor.set_newlines(syntax.newlines);
        let mut after_item = false;

        let result = loop {
            match self.peek().kind {
                kind if kind == syntax.closer => break Ok(self.bump()),
                kind if kind == Kind::Newline || (kind == Kind::Comma && after_item) => {
                    self.read();
                    after_item = false;
                }
                _ if after_item => break Err(self.invalid_separator(syntax, open, syntax.missing_separator)),
                _ => match item(self) {
                    Ok(()) => after_item = true,
                    Err(abort) => break Err(abort),
                },
            }
        };

        let close = self.close(syntax.closer, result);
        self.cursor.set_newlines(outer);
        close
    }

    fn invalid_separator(&mut self, syntax: &ListSyntax, open: Span, message: Message<'_>) -> Abort {
        let (at, from, message) = match self.peek().kind {
            Kind::End => (open, None, (syntax.unterminated, UNEXPECTED_END)),
            _ => (self.next_span(), Some(open), message),
        };

        if !syntax.consumes_invalid_separator {
            return self.reject(at, from, message);
        }
        self.report(at, from, message);
        self.read();
        Abort
    }

    /// Parses a term in square brackets or braces.
    pub(super) fn collection(&mut self) -> Expr {
        let is_object = self.at(Kind::OpenBrace);
        let syntax = if is_object { &OBJECT } else { &TUPLE };
        let open = self.bump();

        let outer = self.cursor.set_newlines(Newlines::Ignored);
        let (kind, close) = if self.at_word("for") {
            self.for_expr(open, syntax.closer)
        } else if is_object {
            let mut items = Vec::new();
            let close = self.list(syntax, open, |parser| parser.object_item(open, &mut items));
            items.shrink_to_fit();
            (ExprKind::Object { items, open }, close)
        } else {
            let mut items = Vec::new();
            let close = self.list(syntax, open, |parser| parser.element(&mut items));
            items.shrink_to_fit();
            (ExprKind::Tuple { items, open }, close)
        };

        self.cursor.set_newlines(outer);
        self.node(kind, open, close)
    }

    /// Parses an expression and appends it to `items`, even if it is invalid. Fails if an error in it has left the
    /// parser at an unreliable position.
    fn element(&mut self, items: &mut Vec<Expr>) -> Parsed<()> {
        let mark = self.mark();
        items.push(self.expr());
        self.check_since(mark)
    }

    /// Parses `key = value` or `key : value`.
    fn object_item(&mut self, open: Span, items: &mut Vec<ObjectItem>) -> Parsed<()> {
        let mark = self.mark();
        let key = ObjectKey {
            forced: self.at(Kind::OpenParen),
            expr: self.expr(),
        };
        self.check_since(mark)?;

        if self.eat(Kind::Assign).is_none() && self.eat(Kind::Colon).is_none() {
            return Err(self.invalid_separator(&OBJECT, open, missing_equals(self.peek().kind)));
        }

        let value = self.expr();
        let result = self.check_since(mark);
        // An unfinished reference or call, such as `var.`, stays in the partial tree.
        let is_unfinished = self.last_was_incomplete && matches!(value.kind, ExprKind::Broken);
        if result.is_ok() || is_unfinished {
            items.push(ObjectItem { key, value });
        }
        result
    }

    /// Parses a function call.
    pub(super) fn call(&mut self) -> Expr {
        let name = match self.function_name() {
            Ok(name) => name,
            Err(span) => return self.incomplete_expr(span),
        };

        let open = self.bump();
        let mut args = Vec::new();
        let mut ellipsis = None;
        let start = between(name.span, open);
        let close = self.list(&ARGUMENTS, start, |parser| {
            parser.element(&mut args)?;
            ellipsis = parser.eat(Kind::Ellipsis);
            match ellipsis {
                Some(at) if !parser.at(Kind::CloseParen) => {
                    Err(parser.reject(at, Some(start), EARLY_EXPANSION))
                }
                _ => Ok(()),
            }
        });

        args.shrink_to_fit();
        let call = Call {
            name,
            args,
            expand_last: ellipsis.is_some(),
            open,
            close,
        };
        self.node(ExprKind::Call(call), start, close)
    }

    /// Concatenates alternating names and `::` up to `(`. On an error, skips the call and returns the invalid span.
    ///
    /// For example, `provider::aws::arn_parse(` yields the name `provider::aws::arn_parse`.
    fn function_name(&mut self) -> Result<Ident, Span> {
        let mut span = self.next_span();
        let mut name = String::new();
        let pattern = [
            (Kind::Ident, MISSING_NAME),
            (Kind::DoubleColon, MISSING_ARGUMENTS),
        ];

        for (expected, message) in pattern.into_iter().cycle() {
            if expected == Kind::DoubleColon && self.at(Kind::OpenParen) {
                break;
            }
            let token = self.read();
            span = between(span, self.span(token));
            if token.kind != expected {
                self.report(self.span(token), Some(span), message);
                self.skip_arguments();
                return Err(span);
            }
            name.push_str(self.token_text(token));
        }
        Ok(Ident {
            name: name.into(),
            span,
        })
    }
}

fn missing_equals(found: Kind) -> Message<'static> {
    let summary = "Missing key/value separator";
    match found {
        Kind::Newline | Kind::Comma => (
            "Missing attribute value",
            "Expected an equals sign and a value on the same line as the key.",
        ),
        Kind::Ident => (
            summary,
            "Expected an equals sign after the key. Quote the key if it contains periods or spaces.",
        ),
        _ => (summary, "Expected an equals sign after the key."),
    }
}
