//! Parses bodies, which consist of arguments and blocks. Both are called *items*. After an invalid item, parsing
//! continues with the next one.

use std::{collections::HashSet, sync::Arc};

use ashlar_diag::Span;
use foldhash::fast::RandomState;

use super::{
    Parser, between,
    expect::{Abort, Message},
};
use crate::{
    Attribute, Block, Body, Ident,
    token::{Kind, Token},
};

const UNCLOSED: Message = (
    "Unclosed configuration block",
    "The file ends before this block is closed. Check for unbalanced braces.",
);
const ITEM_REQUIRED: &str = "Argument or block definition required";
const MISSING_ITEM: Message = (ITEM_REQUIRED, "Expected an argument name or a block type.");
const MISSING_NAME: Message = (ITEM_REQUIRED, "Expected an argument name.");
const LONE_NAME: Message = (
    ITEM_REQUIRED,
    "Expected an equals sign and a value to set an argument, or braces to define a block.",
);
const QUOTED_NAME: Message = (
    "Invalid argument name",
    "Remove the quotes around the argument name.",
);
const NESTED_INLINE: Message = (
    "Argument definition required",
    "Expected name = value. To nest a block, start a new line after the opening brace.",
);

/// How many nesting levels a block counts as. See [`Parser::enter`].
const BLOCK_WEIGHT: u32 = 2;

/// The messages for a missing brace.
struct BraceErrors {
    summary: &'static str,
    /// Details for tokens that indicate a specific mistake. They are reported even after an earlier syntax error,
    /// whereas `fallback` is then suppressed.
    hints: [(Kind, &'static str); 2],
    fallback: &'static str,
}

const OPENING_BRACE: BraceErrors = BraceErrors {
    summary: "Invalid block definition",
    hints: [
        (
            Kind::Newline,
            "The opening brace must be on the same line as the block type and labels.",
        ),
        (
            Kind::Assign,
            "A block header cannot contain an equals sign. Remove it, or remove the labels to set an argument.",
        ),
    ],
    fallback: "This block header does not lead to a body. Put each label in quotes, then open a brace.",
};
const INLINE_CLOSING_BRACE: BraceErrors = BraceErrors {
    summary: "Invalid single-argument block definition",
    hints: [
        (
            Kind::Newline,
            "Close the block on this line, or move the argument to the line after the opening brace.",
        ),
        (
            Kind::Comma,
            "To set several arguments, put each of them and the closing brace on a new line.",
        ),
    ],
    fallback: "Expected a closing brace after the argument of a single-line block.",
};

/// A body whose end has not been read yet.
struct OpenBody {
    body: Body,
    names: HashSet<Arc<str>, RandomState>,
    start: Span,
}

impl OpenBody {
    fn new(start: Span) -> Self {
        Self {
            body: Body::default(),
            names: HashSet::default(),
            start,
        }
    }
}

/// Returns an empty body that stands in for one that could not be parsed.
fn placeholder(span: Span, end: Span) -> Body {
    Body {
        span: Some(span),
        end: Some(end),
        ..Body::default()
    }
}

impl Parser<'_> {
    /// Reads a file's body. Each iteration handles one line, which adds an item, opens a block or closes one.
    pub(crate) fn body(&mut self) -> Body {
        let mut current = OpenBody::new(self.last_span());
        // The blocks that are still open, outermost first, each with the body that contains it.
        let mut ancestors: Vec<(OpenBody, Block)> = Vec::new();

        loop {
            let first = self.read();
            match (first.kind, self.peek().kind) {
                (Kind::Newline, _) => {}
                (Kind::Ident, Kind::Assign) => self.add_attribute(first, &mut current),
                (Kind::Ident, Kind::OpenQuote | Kind::OpenBrace | Kind::Ident) => {
                    if !self.enter(BLOCK_WEIGHT) {
                        continue;
                    }
                    let mut block = self.header(first);
                    if self.open_brace(&mut block) {
                        if matches!(self.peek().kind, Kind::Newline | Kind::End | Kind::CloseBrace) {
                            let parent = std::mem::replace(&mut current, OpenBody::new(block.open));
                            ancestors.push((parent, block));
                            continue;
                        }
                        self.inline_block(&mut block);
                    }
                    self.leave(BLOCK_WEIGHT);
                    current.body.blocks.push(block);
                }
                (Kind::Ident, _) => self.reject_item(first),
                // Any other token ends the current body.
                _ => {
                    let Some((parent, mut block)) = ancestors.pop() else {
                        return self.close_body(current, first, Kind::End);
                    };
                    block.body = self.close_body(current, first, Kind::CloseBrace);
                    self.end_block(&mut block);
                    self.leave(BLOCK_WEIGHT);
                    current = parent;
                    current.body.blocks.push(block);
                }
            }
        }
    }

    /// Ends a body at a token that cannot start an item.
    fn close_body(&mut self, mut open: OpenBody, found: Token, expected: Kind) -> Body {
        let last = self.span(found);
        if found.kind != expected {
            let (at, message) = match found.kind {
                Kind::End => (open.start, UNCLOSED),
                Kind::OpenQuote => (last, QUOTED_NAME),
                _ => (last, MISSING_ITEM),
            };
            self.reject(at, None, message);
            self.recover(expected);
        }

        open.body.attributes.shrink_to_fit();
        open.body.blocks.shrink_to_fit();
        Body {
            span: Some(between(open.start, last)),
            end: Some(last.end_point()),
            ..open.body
        }
    }

    /// Reports and skips an item that starts with the consumed token `first`.
    fn reject_item(&mut self, first: Token) {
        let span = self.span(first);
        let (at, message) = match (first.kind, self.peek().kind) {
            (Kind::Ident, Kind::Ident | Kind::OpenQuote | Kind::OpenBrace) => {
                (between(span, self.next_span()), NESTED_INLINE)
            }
            (Kind::Ident, _) => (span, LONE_NAME),
            _ => (span, MISSING_NAME),
        };
        self.report(at, None, message);
        self.recover_after_item();
    }

    /// Requires a line break after the item that begins at `start`.
    fn end_line(&mut self, start: Span, message: Message<'_>) {
        if matches!(self.peek().kind, Kind::Newline | Kind::End) {
            self.read();
            return;
        }
        self.unexpected(Some(start), message);
        self.recover_after_item();
    }

    /// Reads `= value`. Also returns whether an error caused the rest of the line to be skipped.
    fn assignment(&mut self, name: Token) -> (Attribute, bool) {
        let equals = self.read();
        let mark = self.mark();
        let attribute = Attribute {
            name: self.ident(name),
            equals: self.span(equals),
            expr: self.expr(),
            span: between(self.span(name), self.last_span()),
        };

        let skipped = self.failed_since(mark);
        if skipped {
            self.recover_after_item();
        }
        (attribute, skipped)
    }

    fn add_attribute(&mut self, name: Token, parent: &mut OpenBody) {
        let (attribute, skipped) = self.assignment(name);
        let Ident { name, span } = &attribute.name;
        let span = *span;
        if !skipped {
            let error = match self.peek().kind {
                Kind::Comma => (
                    "Unexpected comma after argument",
                    "Remove the comma and put each argument on its own line.",
                ),
                _ => (
                    "Missing newline after argument",
                    "Expected a line break after the argument's value.",
                ),
            };
            self.end_line(span, error);
        }

        if parent.names.insert(name.clone()) {
            parent.body.attributes.push(attribute);
        } else {
            let detail = format!("Remove this assignment or the earlier one: both give {name:?} a value.");
            self.error(span, None, "Attribute redefined", detail);
        }
    }

    /// Reads the labels of a block. Its braces and body are placeholders until they are read.
    fn header(&mut self, kind: Token) -> Block {
        let span = self.span(kind);
        Block {
            kind: self.ident(kind),
            labels: std::iter::from_fn(|| self.label()).collect(),
            body: placeholder(span, span),
            open: span,
            close: span,
            bracket: None,
        }
    }

    fn label(&mut self) -> Option<Ident> {
        if self.at(Kind::OpenQuote) {
            let (name, span) = self.quoted_literal();
            return Some(Ident {
                name: self.name(&name),
                span,
            });
        }
        if !self.at(Kind::Ident) {
            return None;
        }
        let token = self.read();
        Some(self.ident(token))
    }

    /// Reads a block's opening brace and returns whether it was present.
    fn open_brace(&mut self, block: &mut Block) -> bool {
        let present = self.at(Kind::OpenBrace);
        if present {
            block.open = self.next_span();
            self.read();
        } else {
            self.report_missing_brace(&OPENING_BRACE, Some(block.kind.span));
            self.recover_after_item();
        }
        present
    }

    fn end_block(&mut self, block: &mut Block) {
        block.close = self.last_span();
        let detail = "Expected a line break after the block's closing brace.";
        self.end_line(
            block.kind.span,
            ("Missing newline after block definition", detail),
        );
    }

    /// Reads the rest of a single-line block, which contains exactly one argument.
    fn inline_block(&mut self, block: &mut Block) {
        let first = self.read();
        let mark = self.mark();
        match (first.kind, self.peek().kind) {
            (Kind::Ident, Kind::Assign) => block.body.attributes.push(self.assignment(first).0),
            _ => self.reject_item(first),
        }

        // Terraform lists errors about the braces before errors about the contents.
        let content_errors = self.diags.split_off(mark);
        self.close_inline_block(block.kind.span, block.open);
        self.diags.extend(content_errors);
        self.end_block(block);

        let content = block.body.attributes.first().map(|attribute| attribute.span);
        block.body.span = Some(content.unwrap_or(between(block.open, block.close)));
        block.body.end = Some(content.map_or(block.close, |span| span.end_point()));
    }

    fn close_inline_block(&mut self, kind: Span, open: Span) {
        let result = self.eat(Kind::CloseBrace).ok_or_else(|| match self.peek().kind {
            Kind::End => self.reject(open, Some(kind), UNCLOSED),
            _ => self.report_missing_brace(&INLINE_CLOSING_BRACE, None),
        });
        self.close(Kind::CloseBrace, result);
    }

    fn report_missing_brace(&mut self, errors: &BraceErrors, from: Option<Span>) -> Abort {
        let Some((_, hint)) = errors.hints.iter().find(|(kind, _)| self.at(*kind)) else {
            return self.unexpected(from, (errors.summary, errors.fallback));
        };
        self.report(self.next_span(), from, (errors.summary, hint));
        Abort
    }
}
