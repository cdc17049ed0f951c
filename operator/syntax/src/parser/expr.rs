//! A shift-reduce parser for operators, conditionals and parentheses.
//!
//! Each construct that still needs an operand waits on a stack. After an operand, the next token is shifted if it
//! binds more tightly than the top of the stack; otherwise the top is reduced. Only collections, calls, indexes and
//! templates recurse.
//!
//! To *shift* is to consume an operator and push it, and to *reduce* is to pop it and build its node. For `a + b * c`,
//! the parser pushes `a +`, and then `b *`, because `*` binds more tightly. After `c`, it reduces `b * c`, and then the
//! sum.
//!
//! The *height* of the tree is tracked for the nesting limit: see the parent module.

use ashlar_diag::Span;

use super::{Newlines, Parser, UNITS_PER_LEVEL, broken, expect::Message, literal};
use crate::{BinaryOp, Expr, ExprKind, Literal, Traversal, UnaryOp, token::Kind};

const EXTRA_INPUT: Message = (
    "Extra characters after expression",
    "Unexpected input after the expression. Remove it, or add the missing operator.",
);
const MISSING_COLON: Message = (
    "Missing false expression in conditional",
    "Expected a colon and the false result, as in condition ? a : b.",
);
const MISSING_PAREN: Message = ("Unbalanced parentheses", "This group is still open. Add ) here.");
const MISSING_OPERAND: Message = (
    "Missing expression",
    "The input stops where a value is needed. Add a value, a reference or a function call.",
);
const INVALID_OPERAND: Message = (
    "Invalid expression",
    "Expected an expression, such as a literal value, a reference or a function call.",
);

/// A construct that needs one more operand.
enum Pending {
    /// `(`, with the treatment of line breaks outside it.
    Group(Span, Newlines),
    /// `-` or `!`
    Prefix(UnaryOp, Span),
    /// `left +`, with the operator's precedence.
    Infix(Box<Expr>, BinaryOp, u8),
    /// `condition ?`
    Then(Box<Expr>),
    /// `condition ? yes :`
    Else(Box<Expr>, Box<Expr>),
}

/// An entry of the parser's stack.
struct Frame {
    pending: Pending,
    /// The number of diagnostics when this frame was pushed. Any later diagnostic concerns the missing operand.
    mark: usize,
    /// The tree height of the operands in `pending`.
    height: u32,
}

impl Frame {
    /// Returns the lowest operator precedence allowed in the missing operand. `None` allows any expression.
    fn min_precedence(&self) -> Option<u8> {
        match self.pending {
            Pending::Prefix(..) => Some(u8::MAX),
            Pending::Infix(_, _, precedence) => Some(precedence + 1),
            Pending::Group(..) | Pending::Then(_) | Pending::Else(..) => None,
        }
    }
}

enum State {
    ExpectTerm,
    /// A term that attribute accesses and indexes can follow.
    Term(Expr),
    /// A term with all its suffixes, or a completed operation.
    Operand(Expr),
    Done(Expr),
}

impl Parser<'_> {
    /// Parses an expression that makes up the whole input.
    pub(crate) fn standalone_expr(&mut self) -> Expr {
        self.cursor.set_newlines(Newlines::Ignored);
        let expr = self.expr();
        if !self.at(Kind::End) {
            self.unexpected(None, EXTRA_INPUT);
        }
        expr
    }

    /// Parses one expression.
    pub(super) fn expr(&mut self) -> Expr {
        if !self.enter(1) {
            return broken(self.next_span());
        }

        let outer = self.take_height();
        let mark = self.mark();
        let mut stack = Vec::new();
        let mut state = State::ExpectTerm;
        loop {
            state = match state {
                State::ExpectTerm => self.start_term(&mut stack),
                State::Term(term) => State::Operand(self.postfix(term)),
                State::Operand(operand) => self.shift_or_reduce(&mut stack, operand, mark),
                State::Done(expr) => {
                    self.merge_height(outer);
                    self.leave(1);
                    return expr;
                }
            };
        }
    }

    fn start_term(&mut self, stack: &mut Vec<Frame>) -> State {
        let token = self.peek();
        let span = self.span(token);
        State::Term(match token.kind {
            Kind::Minus => return self.shift(stack, Pending::Prefix(UnaryOp::Negate, span)),
            Kind::Bang => return self.shift(stack, Pending::Prefix(UnaryOp::Not, span)),
            Kind::OpenParen => {
                let outer = self.cursor.set_newlines(Newlines::Ignored);
                return self.shift(stack, Pending::Group(span, outer));
            }
            Kind::OpenBracket | Kind::OpenBrace => self.collection(),
            Kind::OpenQuote | Kind::OpenHeredoc => self.template(),
            Kind::Ident if matches!(self.cursor.peek_second(), Kind::OpenParen | Kind::DoubleColon) => {
                self.call()
            }
            _ => self.atom(),
        })
    }

    /// Consumes the token that introduces the missing operand of `pending`.
    fn shift(&mut self, stack: &mut Vec<Frame>, pending: Pending) -> State {
        self.read();
        stack.push(Frame {
            pending,
            mark: self.mark(),
            height: self.take_height(),
        });
        // The result can be ignored. At the nesting limit, `enter` discards the remaining input, so every frame is
        // reduced.
        self.enter(1);
        State::ExpectTerm
    }

    /// Continues after an operand. If the next token is an operator that binds more tightly than the top of the stack,
    /// the operand becomes its left side. Otherwise the operand completes the top of the stack.
    fn shift_or_reduce(&mut self, stack: &mut Vec<Frame>, operand: Expr, start_mark: usize) -> State {
        let top = stack.last();
        if !self.failed_since(top.map_or(start_mark, |frame| frame.mark)) {
            let minimum = top.and_then(Frame::min_precedence);
            let next = self.peek().kind;
            if let Some((op, precedence)) = binary_op(next)
                && precedence >= minimum.unwrap_or(0)
            {
                return self.shift(stack, Pending::Infix(Box::new(operand), op, precedence));
            }
            if next == Kind::Question && minimum.is_none() {
                return self.shift(stack, Pending::Then(Box::new(operand)));
            }
        }
        self.reduce(stack, operand)
    }

    /// Completes the top of the stack with `operand`. A binary operation or conditional that an error leaves incomplete
    /// is replaced with its first operand.
    fn reduce(&mut self, stack: &mut Vec<Frame>, operand: Expr) -> State {
        let Some(Frame {
            pending,
            mark,
            height,
        }) = stack.pop()
        else {
            return State::Done(operand);
        };

        self.leave(1);
        let extends_chain =
            matches!(&pending, Pending::Infix(left, ..) if matches!(left.kind, ExprKind::Binary { .. }));
        // `node` adds `UNITS_PER_LEVEL` to the height. An operator that extends a chain such as `a + b + c` must add
        // only one unit, so the difference is subtracted first.
        let discount = if extends_chain { UNITS_PER_LEVEL - 1 } else { 0 };
        self.merge_height(height.saturating_sub(discount));

        let end = operand.span;
        let operand = Box::new(operand);
        let (start, kind) = match pending {
            Pending::Infix(first, ..) | Pending::Then(first) | Pending::Else(first, _)
                if self.failed_since(mark) =>
            {
                return State::Operand(*first);
            }
            Pending::Then(condition) if self.at(Kind::Colon) => {
                return self.shift(stack, Pending::Else(condition, operand));
            }
            Pending::Then(condition) => {
                self.report(self.next_span(), Some(condition.span), MISSING_COLON);
                return State::Operand(*condition);
            }
            Pending::Group(open, outer) => {
                let term = self.close_group(open, operand, mark);
                self.cursor.set_newlines(outer);
                return State::Term(term);
            }
            Pending::Prefix(op, symbol) => (symbol, ExprKind::Unary { op, operand, symbol }),
            Pending::Infix(left, op, _) => {
                let right = operand;
                (left.span, ExprKind::Binary { op, left, right })
            }
            Pending::Else(condition, yes) => {
                let no = operand;
                (condition.span, ExprKind::Conditional { condition, yes, no })
            }
        };
        State::Operand(self.node(kind, start, end))
    }

    fn close_group(&mut self, open: Span, inner: Box<Expr>, mark: usize) -> Expr {
        if self.errors_since(mark) || self.halted {
            self.recover(Kind::CloseParen);
            return *inner;
        }

        // Any other token is treated as a mistyped parenthesis.
        let close = self.eat(Kind::CloseParen).unwrap_or_else(|| {
            self.report(self.next_span(), Some(open), MISSING_PAREN);
            self.recovering = true;
            self.bump()
        });
        self.node(ExprKind::Parens(inner), open, close)
    }

    /// Parses a term that consists of one token. An invalid token is left for the enclosing rule.
    fn atom(&mut self) -> Expr {
        let token = self.peek();
        let span = self.span(token);
        let kind = match (token.kind, self.token_text(token)) {
            (Kind::Ident, "null") => ExprKind::Literal(Literal::Null),
            (Kind::Ident, word @ ("true" | "false")) => ExprKind::Literal(Literal::Bool(word == "true")),
            (Kind::Ident, _) => ExprKind::Traversal(Traversal {
                root: self.ident(token),
                steps: Vec::new(),
            }),
            (Kind::Number, _) => literal::number(self, token).map_or(ExprKind::Broken, ExprKind::Literal),
            (found, _) => {
                let message = if found == Kind::End {
                    MISSING_OPERAND
                } else {
                    INVALID_OPERAND
                };
                self.unexpected(None, message);
                self.recovering = true;
                self.last_was_incomplete = false;
                return broken(span);
            }
        };
        self.read();
        Expr { kind, span }
    }
}

/// Returns the binary operator for a token and its precedence. A higher precedence binds more tightly.
fn binary_op(kind: Kind) -> Option<(BinaryOp, u8)> {
    Some(match kind {
        Kind::Or => (BinaryOp::Or, 0),
        Kind::And => (BinaryOp::And, 1),
        Kind::Equal => (BinaryOp::Equal, 2),
        Kind::NotEqual => (BinaryOp::NotEqual, 2),
        Kind::Greater => (BinaryOp::Greater, 3),
        Kind::GreaterOrEqual => (BinaryOp::GreaterOrEqual, 3),
        Kind::Less => (BinaryOp::Less, 3),
        Kind::LessOrEqual => (BinaryOp::LessOrEqual, 3),
        Kind::Plus => (BinaryOp::Add, 4),
        Kind::Minus => (BinaryOp::Subtract, 4),
        Kind::Star => (BinaryOp::Multiply, 5),
        Kind::Slash => (BinaryOp::Divide, 5),
        Kind::Percent => (BinaryOp::Modulo, 5),
        _ => return None,
    })
}
