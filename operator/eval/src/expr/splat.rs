//! Splat expressions: `source.*` and `source[*]`.
//!
//! A splat also accepts a value that is not a sequence: `null[*]` is `[]`, and `"a"[*]` is `["a"]`.
//!
//! Behavior reference: HCL `SplatExpr`.

use std::slice;

use ashlar_diag::{Diag, Diags, Span};
use ashlar_syntax::Expr;
use ashlar_value::{Data, Refinement, Type, Value, ops};

use super::evaluator::Evaluator;
use super::resolve::{Binding, Frame};

impl Evaluator<'_> {
    /// Evaluates `each` for every element of `source`. In `var.list[*].id`, `source` is `var.list`, `marker` is the
    /// span of `[*]`, and `each` reads `id` from an element.
    pub(crate) fn splat(
        &self,
        expr: &Expr,
        source: &Expr,
        each: &Expr,
        marker: Span,
        frame: &Frame<'_>,
        diags: &mut Diags,
    ) -> Value {
        let Some(value) = self.try_expr(source, frame, diags) else {
            return Value::dynamic();
        };
        let mut projection = Projection {
            eval: self,
            each,
            frame,
            diags,
        };

        let result = match value.data() {
            Data::Null(Type::List(_) | Type::Set(_) | Type::Tuple(_)) => Err(null_error(source.span, marker)),
            Data::Null(_) => Ok(Value::tuple(Vec::new())),
            Data::List(element, items) | Data::Set(element, items) => projection
                .list(element, items)
                .ok_or_else(|| mixed_types_error(each.span, expr.span)),
            Data::Tuple(items) => Ok(projection.tuple(items)),
            Data::Unknown(Type::Dynamic, _) => Ok(Value::dynamic()),
            Data::Unknown(Type::List(element) | Type::Set(element), _) => {
                let range = ops::range(&value);
                let refinement = Refinement {
                    length_min: range.length_min,
                    length_max: range.length_max,
                    ..Refinement::not_null()
                };
                Ok(ops::unknown_refined(
                    Type::list(projection.ty(element)),
                    refinement,
                ))
            }
            Data::Unknown(Type::Tuple(types), _) => {
                let ty = Type::tuple(types.iter().map(|ty| projection.ty(ty)));
                Ok(ops::unknown_refined(ty, Refinement::not_null()))
            }
            // Any other non-null value is treated as a tuple with one element. That element keeps the source's marks.
            _ if value.is_not_null() => Ok(projection.tuple(slice::from_ref(&value))),
            // This unknown value may turn out to be null, so the result has either zero elements or one. `each` is
            // evaluated only to report its errors.
            _ => {
                projection.value(value.clone());
                Ok(Value::dynamic())
            }
        };

        match result {
            Ok(result) => result.with_marks(value.marks()),
            Err(error) => {
                diags.push(error);
                Value::dynamic()
            }
        }
    }
}

fn null_error(source: Span, marker: Span) -> Diag {
    let detail = "A splat expression ([*] or .*) cannot iterate over a null list, set or tuple. \
                  Check for null first.";
    Diag::error("Splat of null value", detail)
        .at(source)
        .with_context(source.to(marker))
}

fn mixed_types_error(each: Span, splat: Span) -> Diag {
    let detail = "The results have different types and cannot form a list. Use a for expression instead.";
    Diag::error("Invalid nested splat expressions", detail)
        .at(each)
        .with_context(splat)
}

/// The expression that a splat applies to each element.
struct Projection<'a, 'e> {
    eval: &'a Evaluator<'e>,
    each: &'a Expr,
    frame: &'a Frame<'a>,
    diags: &'a mut Diags,
}

impl Projection<'_, '_> {
    fn evaluate(&self, item: Value) -> (Value, Diags) {
        let mut diags = Diags::new();
        let value = self
            .eval
            .expr(self.each, &self.frame.child(Binding::Item(item)), &mut diags);
        (value, diags)
    }

    fn value(&mut self, item: Value) -> Value {
        let (value, diags) = self.evaluate(item);
        self.diags.extend(diags);
        value
    }

    /// The type of the result for an element of type `element`.
    fn ty(&mut self, element: &Type) -> Type {
        self.value(Value::unknown(element.clone())).ty()
    }

    /// Like `ty`, but discards the diagnostics. It is used after the elements' errors have been reported.
    fn fallback_type(&self, element: Type) -> Type {
        self.evaluate(Value::unknown(element)).0.ty()
    }

    /// Projects all elements. Returns `None` if any of them has an error.
    fn values(&mut self, items: &[Value]) -> Option<Vec<Value>> {
        let start = self.diags.len();
        let values = items.iter().map(|item| self.value(item.clone())).collect();
        self.diags
            .since(start)
            .all(|diag| !diag.is_error())
            .then_some(values)
    }

    fn tuple(&mut self, items: &[Value]) -> Value {
        match self.values(items) {
            Some(values) => Value::tuple(values),
            None => Value::unknown(Type::tuple(
                items.iter().map(|item| self.fallback_type(item.ty())),
            )),
        }
    }

    /// Returns `None` if the results have different types.
    fn list(&mut self, element: &Type, items: &[Value]) -> Option<Value> {
        match self.values(items) {
            Some(values) if values.is_empty() => Some(Value::list(self.ty(element), values)),
            Some(values) => ops::list_of(values),
            None => Some(Value::unknown(Type::list(self.fallback_type(element.clone())))),
        }
    }
}
