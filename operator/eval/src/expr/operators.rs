//! Unary and binary operators.
//!
//! Operands are converted to the operator's type, and only `==` and `!=` accept null. `&&` and `||` use three-valued
//! logic: if one operand determines the result, the diagnostics of the other are discarded.

use ashlar_diag::{Diag, Diags, Span};
use ashlar_syntax::{BinaryOp, Expr, ExprKind, UnaryOp};
use ashlar_value::{
    Data, Type, Value,
    ops::{self, OpError},
};

use super::{evaluator::Evaluator, resolve::Frame};

/// Limits the diagnostics of one operator chain, such as `a + b + c`. Reporting each diagnostic takes time proportional
/// to the length of the chain.
const MAX_CHAIN_DIAGS: usize = 100;

/// An evaluated subexpression whose diagnostics have not been reported yet.
pub(crate) struct Operand {
    pub(crate) value: Value,
    pub(crate) diags: Diags,
    pub(crate) span: Span,
}

impl Evaluator<'_> {
    /// Evaluates a binary operator. In a chain such as `a + b + c`, each left operand is another operator. The chain is
    /// walked in a loop, so that a long sum needs no deep stack.
    pub(crate) fn binary(&self, expr: &Expr, frame: &Frame<'_>, diags: &mut Diags) -> Value {
        let mut chain = Vec::new();
        let mut innermost = expr;
        while let ExprKind::Binary { op, left, right } = &innermost.kind {
            chain.push((*op, &**right, innermost.span));
            innermost = left;
        }

        let mut left = self.operand(innermost, frame);
        while let Some((op, right, span)) = chain.pop() {
            let right = self.operand(right, frame);
            left.combine(self, op, right, span);
            if left.diags.len() > MAX_CHAIN_DIAGS {
                left.diags = left.diags.into_iter().take(MAX_CHAIN_DIAGS).collect();
            }
        }

        diags.extend(left.diags);
        left.value
    }

    pub(crate) fn operand(&self, expr: &Expr, frame: &Frame<'_>) -> Operand {
        let mut diags = Diags::new();
        let value = self.expr(expr, frame, &mut diags);
        Operand {
            value,
            diags,
            span: expr.span,
        }
    }

    pub(crate) fn unary(
        &self,
        expr: &Expr,
        op: UnaryOp,
        operand: &Expr,
        frame: &Frame<'_>,
        diags: &mut Diags,
    ) -> Value {
        let mut operand = self.operand(operand, frame);
        operand.apply(self, op, expr.span);
        diags.extend(operand.diags);
        operand.value
    }
}

impl Operand {
    /// Converts the value in place, or returns the type error.
    fn coerce(&mut self, eval: &Evaluator<'_>, ty: &Type, label: &str, context: Span) -> Option<Diag> {
        match eval.convert(&self.value, ty) {
            Ok(value) => {
                self.value = value;
                None
            }
            Err(error) => {
                let detail = format!("{label} has the wrong type: {error}.");
                Some(
                    Diag::error("Invalid operand", detail)
                        .at(self.span)
                        .with_context(context),
                )
            }
        }
    }

    /// Stores the result of an operation. An error leaves an unknown value of type `ty`.
    fn store(&mut self, result: Result<Value, Failure>, ty: Type, span: Span) {
        self.span = span;
        self.value = result.unwrap_or_else(|failure| {
            if let Some(detail) = failure.detail() {
                self.diags.push(Diag::error("Operation failed", detail).at(span));
            }
            Value::unknown(ty)
        });
    }

    /// Replaces this operand with `op self`.
    fn apply(&mut self, eval: &Evaluator<'_>, op: UnaryOp, span: Span) {
        let ty = match op {
            UnaryOp::Negate => Type::Number,
            UnaryOp::Not => Type::Bool,
        };
        let type_error = self.coerce(eval, &ty, "The operand", span);
        self.diags.extend(type_error);

        let result = match (op, self.value.data()) {
            _ if self.diags.has_errors() => Err(Failure::Reported),
            (_, Data::Null(_)) => Err(Failure::Null),
            // Terraform does not keep the marks of an unknown operand.
            (_, Data::Unknown(..)) => Ok(ops::refine_not_null(Value::unknown(ty.clone()))),
            (UnaryOp::Negate, _) => ops::negate(&self.value).map_err(Failure::Undefined),
            (UnaryOp::Not, _) => ops::not(&self.value).map_err(Failure::Undefined),
        };
        self.store(result, ty, span);
    }

    /// Replaces this operand with `self op right`.
    fn combine(&mut self, eval: &Evaluator<'_>, op: BinaryOp, mut right: Self, span: Span) {
        let ty = operand_type(op);
        let mut type_errors = Diags::new();
        if let Some(error) = self.coerce(eval, &ty, "The left operand", span) {
            type_errors.push(error);
        }
        if let Some(error) = right.coerce(eval, &ty, "The right operand", span) {
            type_errors.push(error);
        }

        let (result, relevant) = if type_errors.is_empty() {
            binary_result(op, self, &right)
        } else {
            (Err(Failure::Reported), Relevant::Both)
        };

        let left_diags = std::mem::replace(&mut self.diags, type_errors);
        if relevant != Relevant::Right {
            self.diags.extend(left_diags);
        }
        if relevant != Relevant::Left {
            self.diags.extend(right.diags);
        }
        self.store(result, result_type(op), span);
    }
}

/// The operands whose diagnostics are reported.
#[derive(Clone, Copy, PartialEq)]
enum Relevant {
    Left,
    Right,
    Both,
}

/// The reason that an operation has no result.
enum Failure {
    /// An operand already has an error.
    Reported,
    Null,
    Undefined(OpError),
}

impl Failure {
    fn detail(self) -> Option<String> {
        match self {
            Self::Reported => None,
            Self::Null => {
                Some("This operator does not accept null operands. Check for null first.".to_owned())
            }
            Self::Undefined(error) => Some(format!("Cannot evaluate this operation: {}.", error.message())),
        }
    }
}

fn operand_type(op: BinaryOp) -> Type {
    match op {
        BinaryOp::Or | BinaryOp::And => Type::Bool,
        BinaryOp::Equal | BinaryOp::NotEqual => Type::Dynamic,
        _ => Type::Number,
    }
}

fn result_type(op: BinaryOp) -> Type {
    match op {
        BinaryOp::Add | BinaryOp::Subtract | BinaryOp::Multiply | BinaryOp::Divide | BinaryOp::Modulo => {
            Type::Number
        }
        _ => Type::Bool,
    }
}

/// How strongly an operand determines the result of `&&` or `||`.
///
/// The variants are in ascending order of strength, and the stronger operand decides. For example, `false && unknown`
/// is false, and `true && unknown` is unknown. For all other operators, both operands are `Neutral`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Influence {
    Neutral,
    Unknown,
    /// The operand is the operator's absorbing element: false for `&&`, true for `||`. Null counts as false.
    Absorbing(bool),
}

impl Influence {
    fn of(op: BinaryOp, value: &Value) -> Self {
        match (op, value.as_bool().unwrap_or(false)) {
            (BinaryOp::And | BinaryOp::Or, _) if !value.is_known() => Self::Unknown,
            (BinaryOp::And, truth @ false) | (BinaryOp::Or, truth @ true) => Self::Absorbing(truth),
            _ => Self::Neutral,
        }
    }
}

/// Returns the result for converted operands.
fn binary_result(op: BinaryOp, left: &Operand, right: &Operand) -> (Result<Value, Failure>, Relevant) {
    let marks = left.value.marks().union(right.value.marks());
    let left_influence = Influence::of(op, &left.value);
    let right_influence = Influence::of(op, &right.value);
    let stronger = if left_influence >= right_influence {
        Relevant::Left
    } else {
        Relevant::Right
    };

    let unknown = || Value::unknown(result_type(op));
    let (result, relevant) = match left_influence.max(right_influence) {
        Influence::Absorbing(truth) => (Ok(Value::bool(truth)), stronger),
        // The result is unknown, and only the stronger operand's diagnostics count. If both operands are unknown and
        // the left one has errors, the next arm applies instead, and reports the diagnostics of both.
        Influence::Unknown if left_influence != right_influence || !left.diags.has_errors() => {
            (Ok(ops::refine_not_null(unknown())), stronger)
        }
        _ if left.diags.has_errors() || right.diags.has_errors() => (Ok(unknown()), Relevant::Both),
        _ => (strict_result(op, &left.value, &right.value), Relevant::Both),
    };
    (result.map(|value| value.with_marks(marks)), relevant)
}

/// Computes a result that depends on both operands, and therefore has all their nested marks.
fn strict_result(op: BinaryOp, left: &Value, right: &Value) -> Result<Value, Failure> {
    if operand_type(op) != Type::Dynamic && (left.is_null() || right.is_null()) {
        return Err(Failure::Null);
    }

    let (left, left_marks) = left.clone().unmark_deep();
    let (right, right_marks) = right.clone().unmark_deep();
    let value = compute(op, &left, &right).map_err(Failure::Undefined)?;
    Ok(value.with_marks(left_marks.union(right_marks)))
}

fn compute(op: BinaryOp, a: &Value, b: &Value) -> Result<Value, OpError> {
    // An unknown arithmetic result is refined only as non-null, whatever bounds the operands have.
    if result_type(op) == Type::Number && !(a.is_known() && b.is_known()) {
        return Ok(ops::refine_not_null(Value::unknown(Type::Number)));
    }

    match op {
        BinaryOp::Or => ops::or(a, b),
        BinaryOp::And => ops::and(a, b),
        BinaryOp::Equal => Ok(ops::equal(a, b)),
        BinaryOp::NotEqual => Ok(ops::not_equal(a, b)),
        BinaryOp::Greater => ops::greater(a, b),
        BinaryOp::GreaterOrEqual => ops::greater_or_equal(a, b),
        BinaryOp::Less => ops::less(a, b),
        BinaryOp::LessOrEqual => ops::less_or_equal(a, b),
        BinaryOp::Add => ops::add(a, b),
        BinaryOp::Subtract => ops::subtract(a, b),
        BinaryOp::Multiply => ops::multiply(a, b),
        BinaryOp::Divide => ops::divide(a, b),
        BinaryOp::Modulo => ops::modulo(a, b),
    }
}
