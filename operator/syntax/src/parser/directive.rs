//! Matches template directives like brackets, with a stack of open blocks.
//!
//! All output goes to one list. A delimiter replaces the output since the innermost open block with one node: a
//! conditional for `if`, a joined for expression for `for`, or a placeholder if the delimiter does not match.
//!
//! For example, in `a%{ if c }b%{ endif }`, the list is `[a, b]` when the delimiter `endif` arrives. The `if` block was
//! opened after `a`, so `b` is replaced with a conditional that yields `b` or an empty string.

use ashlar_diag::Span;

use super::{Parser, between, broken, literal};
use crate::{Expr, ExprKind, For};

/// The most tree levels that a directive adds above its body.
const LEVELS_PER_BLOCK: u32 = 3;

/// One element of a template.
pub(super) enum Event {
    /// Literal text or an interpolation.
    Output(Expr),
    Open(Block, Span),
    Delimiter(Delimiter, Span),
}

/// A directive whose body is incomplete.
pub(super) enum Block {
    If(Box<Expr>),
    /// The condition and the completed first branch.
    Else(Box<Expr>, Box<Expr>),
    For(Box<For>),
}

/// A block on the stack of [`nest`].
struct OpenBlock {
    block: Block,
    /// The span of the opening directive.
    open: Span,
    /// The index in the output at which the body starts.
    body_start: usize,
}

/// A directive that ends a body.
#[derive(Clone, Copy)]
pub(super) enum Delimiter {
    Else,
    EndIf,
    EndFor,
}

impl Delimiter {
    /// Returns the delimiter with this keyword.
    pub(super) fn from_keyword(word: &str) -> Option<Self> {
        [Self::Else, Self::EndIf, Self::EndFor]
            .into_iter()
            .find(|delimiter| delimiter.keyword() == word)
    }

    fn keyword(self) -> &'static str {
        match self {
            Self::Else => "else",
            Self::EndIf => "endif",
            Self::EndFor => "endfor",
        }
    }
}

/// Builds the template node. `start` and `end` are the first token inside the template and its closer.
pub(super) fn nest(
    parser: &mut Parser<'_>,
    events: impl Iterator<Item = Event>,
    start: Span,
    end: Span,
) -> ExprKind {
    let mut output = Vec::with_capacity(events.size_hint().0);
    let mut stack: Vec<OpenBlock> = Vec::new();
    let mut max_depth = 0;

    for mut event in events {
        // A delimiter turns into the output of its block, or opens the `else` block.
        if let Event::Delimiter(delimiter, at) = event {
            let result = match stack.pop() {
                Some(OpenBlock {
                    block,
                    open,
                    body_start,
                }) => {
                    parser.leave(1);
                    end_body(block, open, output.split_off(body_start), delimiter, at)
                }
                None => Err("This directive has no matching if or for directive."),
            };
            event = result.unwrap_or_else(|detail| {
                let summary = format!("Unexpected {} directive", delimiter.keyword());
                parser.error(at, None, summary, detail);
                Event::Output(broken(at))
            });
        }

        match event {
            Event::Output(expr) => output.push(expr),
            Event::Open(block, open) if parser.enter(1) => stack.push(OpenBlock {
                block,
                open,
                body_start: output.len(),
            }),
            // The nesting limit was reached.
            _ => break,
        }
        max_depth = max_depth.max(stack.len());
    }

    for OpenBlock {
        block, body_start, ..
    } in stack.into_iter().rev()
    {
        let detail = match block {
            Block::For(_) => "A for directive is not closed. Add %{ endfor }.",
            Block::If(_) | Block::Else(..) => "An if directive is not closed. Add %{ endif }.",
        };
        parser.error(end, None, "Unexpected end of template", detail);
        parser.leave(1);
        output.truncate(body_start);
        output.push(broken(end));
    }

    parser.add_height(u32::try_from(max_depth).map_or(u32::MAX, |depth| depth * LEVELS_PER_BLOCK));
    body(output, start.end_point()).kind
}

/// Returns the finished node or the `else` block that follows. The error is the detail for a mismatched delimiter.
fn end_body(
    block: Block,
    open: Span,
    parts: Vec<Expr>,
    delimiter: Delimiter,
    close: Span,
) -> Result<Event, &'static str> {
    let span = between(open, close);
    let first = |parts| body(parts, open.end_point());
    let conditional = |condition, yes, parts| {
        let before_close = Span {
            end: close.start,
            ..close
        };
        let no = Box::new(body(parts, before_close));
        Event::Output(Expr::new(ExprKind::Conditional { condition, yes, no }, span))
    };

    match (block, delimiter) {
        (Block::If(condition), Delimiter::Else) => {
            Ok(Event::Open(Block::Else(condition, Box::new(first(parts))), open))
        }
        (Block::If(condition), Delimiter::EndIf) => {
            Ok(conditional(condition, Box::new(first(parts)), Vec::new()))
        }
        (Block::Else(condition, yes), Delimiter::EndIf) => Ok(conditional(condition, yes, parts)),
        (Block::For(mut node), Delimiter::EndFor) => {
            node.open = open;
            node.value = first(parts);
            node.close = close;
            let kind = ExprKind::Join(Box::new(Expr::new(ExprKind::For(node), span)));
            Ok(Event::Output(Expr { kind, span }))
        }
        (Block::Else(..), Delimiter::Else) => Err("An if directive can have only one else branch."),
        (Block::For(_), Delimiter::Else) => Err("A for directive cannot have an else branch."),
        (Block::For(_), Delimiter::EndIf) => Err("Expected %{ endfor } to close the current for directive."),
        (_, Delimiter::EndFor) => Err("Expected %{ endif } to close the current if directive."),
    }
}

/// Wraps `parts` in a template node. An empty body becomes an empty string at `empty_at`.
fn body(mut parts: Vec<Expr>, empty_at: Span) -> Expr {
    let span = parts
        .iter()
        .map(|part| part.span)
        .reduce(between)
        .unwrap_or(empty_at);
    if parts.is_empty() {
        parts.push(Expr::new(ExprKind::Literal(literal::string("")), span));
    }
    parts.shrink_to_fit();
    Expr::new(ExprKind::Template(parts), span)
}
