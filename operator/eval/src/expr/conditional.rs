//! Conditional expressions: `condition ? a : b`.
//!
//! Both branches determine the type and the marks of the result. Only the selected branch contributes its value and
//! its diagnostics. While the condition is unknown, the result has the refinements that hold for both branches.
//!
//! A *mark* flags a value as sensitive, ephemeral or deprecated. A *refinement* is a fact about an unknown value. For
//! example, `unknown ? 1 : 5` is an unknown number that is not null and is between 1 and 5.

use std::cmp::{max_by, min_by};

use ashlar_diag::{Diag, Diags, Span};
use ashlar_syntax::Expr;
use ashlar_value::{Bound, Marks, Refinement, Type, Value, describe, ops, unify};

use super::{evaluator::Evaluator, operators::Operand, resolve::Frame};
use crate::{scope::cache::ResultKind, types::difference::describe_difference};

const INCONSISTENT: &str = "Inconsistent conditional result types";

/// Two evaluated branches that have a common type.
struct Branches<'a> {
    expr: &'a Expr,
    frame: &'a Frame<'a>,
    if_true: Operand,
    if_false: Operand,
    ty: Type,
}

impl Evaluator<'_> {
    pub(crate) fn conditional(
        &self,
        expr: &Expr,
        condition: &Expr,
        if_true: &Expr,
        if_false: &Expr,
        frame: &Frame<'_>,
        diags: &mut Diags,
    ) -> Value {
        let if_true = self.operand(if_true, frame);
        let if_false = self.operand(if_false, frame);

        let (value, error) = match Branches::new(self, expr, frame, if_true, if_false) {
            Ok(branches) => {
                let selector = self.expr(condition, frame, diags);
                branches.select(self, selector, condition.span, diags)
            }
            Err(error) => (Value::dynamic(), Some(error)),
        };
        diags.extend(error.map(|error| error.with_context(expr.span)));
        value
    }
}

impl<'a> Branches<'a> {
    fn new(
        eval: &Evaluator<'_>,
        expr: &'a Expr,
        frame: &'a Frame<'a>,
        if_true: Operand,
        if_false: Operand,
    ) -> Result<Self, Diag> {
        let values = [&if_true.value, &if_false.value];
        // The cache can store only values, so the common type is stored as a null of that type.
        let typed_null = || common_type(values).map(Value::null).ok_or(());
        if let Ok(null) = eval.reuse(expr, frame, ResultKind::CommonType, values, typed_null) {
            return Ok(Self {
                expr,
                frame,
                if_true,
                if_false,
                ty: null.ty(),
            });
        }

        let reason = mismatch_reason(&if_true.value, &if_false.value, eval.inherited.get());
        let detail = format!(
            "No single type fits both branches: {reason}. Change or convert one branch to match the other."
        );
        Err(Diag::error(INCONSISTENT, detail).at(if_true.span.to(if_false.span)))
    }

    /// Returns the result for a condition value, or a placeholder and an error.
    fn select(
        self,
        eval: &Evaluator<'_>,
        condition: Value,
        span: Span,
        diags: &mut Diags,
    ) -> (Value, Option<Diag>) {
        let marks = condition
            .marks()
            .union(self.if_true.value.marks())
            .union(self.if_false.value.marks());
        let _redaction = eval.redact(marks);
        let is_true = match truth_value(eval, &condition.unmark().0) {
            Ok(Some(is_true)) => is_true,
            Ok(None) => return (self.join().with_marks(marks), None),
            Err(error) => return (Value::unknown(self.ty), Some(error.at(span))),
        };

        let (branch, other) = if is_true {
            (self.if_true, self.if_false)
        } else {
            (self.if_false, self.if_true)
        };
        diags.extend(branch.diags);
        if self.ty == Type::Dynamic {
            return (branch.value.with_marks(marks), None);
        }

        let convert = || {
            // The conversion can copy a shared value.
            eval.convert(&branch.value.clone().unmark().0, &self.ty)
                .inspect(|value| {
                    let bytes = usize::try_from(value.own_size()).unwrap_or(usize::MAX);
                    eval.charge(bytes, span, diags);
                })
        };
        let operands = [&branch.value, &other.value];
        let kind = ResultKind::Branch(is_true);
        match eval.reuse(self.expr, self.frame, kind, operands, convert) {
            Ok(value) => (value.with_marks(marks), None),
            Err(error) => {
                let detail = format!(
                    "The {is_true} result cannot be converted to the common type of both results: {error}."
                );
                let error = Diag::error(INCONSISTENT, detail).at(branch.span);
                (Value::unknown(self.ty).with_marks(marks), Some(error))
            }
        }
    }

    /// Returns the result for an unknown condition: an unknown value with the refinements that hold for both branches,
    /// such as the range of a number. If both branches are null, the result is null.
    fn join(self) -> Value {
        let values = [self.if_true, self.if_false].map(|branch| branch.value.unmark().0);
        if values.iter().all(Value::is_null) {
            return Value::null(self.ty);
        }

        // Bounds are comparable only if neither branch needs a conversion.
        let bounded = self.ty == Type::Number || self.ty.is_collection();
        let [a, b] = values.each_ref().map(|value| {
            if bounded && value.ty() == self.ty {
                ops::range(value)
            } else {
                Refinement::default()
            }
        });

        // Of two bounds at the same number, the inclusive one is wider.
        let lower = |a: &Bound, b: &Bound| a.value.compare(&b.value).then(b.inclusive.cmp(&a.inclusive));
        let upper = |a: &Bound, b: &Bound| a.value.compare(&b.value).then(a.inclusive.cmp(&b.inclusive));
        let refinement = Refinement {
            not_null: values.iter().all(Value::is_not_null),
            min: a.min.zip(b.min).map(|(a, b)| min_by(a, b, lower)),
            max: a.max.zip(b.max).map(|(a, b)| max_by(b, a, upper)),
            length_min: a.length_min.min(b.length_min),
            length_max: a.length_max.zip(b.length_max).map(|(a, b)| a.max(b)),
            ..Refinement::default()
        };
        ops::unknown_refined(self.ty, refinement)
    }
}

/// Explains why two branches have no common type, without revealing the keys of a marked value.
fn mismatch_reason(if_true: &Value, if_false: &Value, inherited: Marks) -> String {
    let is_hidden = |value: &Value| describe::has_hidden_keys(&value.clone().with_marks(inherited));
    if is_hidden(if_true) || is_hidden(if_false) {
        format!(
            "the types are {} and {}, and their contents cannot be shown",
            if_true.ty().friendly_name(),
            if_false.ty().friendly_name()
        )
    } else {
        describe_difference(&if_true.ty(), &if_false.ty())
    }
}

/// Unifies the types of the values. A plain `null` does not constrain the result.
fn common_type(values: [&Value; 2]) -> Option<Type> {
    let mut types = Vec::new();
    for value in values {
        match value.ty() {
            Type::Dynamic if value.is_null() && value.marks() == Marks::NONE => {}
            Type::Dynamic => return Some(Type::Dynamic),
            ty if types.contains(&ty) => {}
            ty => types.push(ty),
        }
    }

    if types.len() > 1 {
        unify(&types)
    } else {
        Some(types.pop().unwrap_or(Type::Dynamic))
    }
}

/// Interprets a condition. An unknown value of any type yields `None`.
fn truth_value(eval: &Evaluator<'_>, condition: &Value) -> Result<Option<bool>, Diag> {
    match eval.convert(condition, &Type::Bool) {
        _ if condition.is_null() => Err(Diag::error(
            "Null condition",
            "Expected true or false before the question mark, but found null.",
        )),
        Err(error) if condition.is_known() => Err(Diag::error(
            "Incorrect condition type",
            format!("The condition must be true or false: {error}."),
        )),
        converted => Ok(converted.ok().and_then(|value| value.as_bool())),
    }
}
