//! Decides which subexpressions to store in an [`ExprCache`], and computes their inputs.

use ashlar_funcs::Purity;
use ashlar_syntax::{Expr, ExprKind};
use ashlar_value::Value;

use super::evaluator::Evaluator;
use super::resolve::{Binding, Frame, RootNames};
use crate::access;
use crate::reference::find::{calls, traversals};
use crate::scope::cache::{ExprCache, Inputs, ResultKind, cache_key};

/// Less work than this is cheaper to repeat than to cache. One unit is 64 bytes of an intermediate value.
const MIN_WORK: u64 = 256;

impl Evaluator<'_> {
    /// Returns the cache to use, if the expression can be expensive and can be evaluated repeatedly.
    pub(crate) fn cache_for(&self, expr: &Expr, frame: &Frame<'_>) -> Option<&ExprCache> {
        use ExprKind::{Binary, Call, Conditional, For, Join, JsonObject, Object, Splat, Template, Tuple};
        if !matches!(
            expr.kind,
            Binary { .. }
                | Call(_)
                | Conditional { .. }
                | For(_)
                | Join(_)
                | JsonObject(_)
                | Object { .. }
                | Splat { .. }
                | Template(_)
                | Tuple { .. }
        ) {
            return None;
        }
        // The syntax tree of a template is temporary, so it must not enter the scope's cache.
        let shared = match &self.root {
            RootNames::Module { scope, .. } => scope.cache(),
            RootNames::Plain { .. } | RootNames::Constant => None,
        };
        let in_loop = frame.parent.is_some() || !matches!(frame.binding, Binding::List([]));
        shared.or(in_loop.then_some(&self.loop_cache))
    }

    /// Returns the stored result for the current inputs.
    pub(crate) fn cached_result(&self, cache: &ExprCache, expr: &Expr, frame: &Frame<'_>) -> Option<Value> {
        cache.get(cache_key(expr, ResultKind::Value), || self.inputs(expr, frame))
    }

    /// Records an evaluation that had no diagnostics and took the given amount of `work`.
    pub(crate) fn cache_result(
        &self,
        cache: &ExprCache,
        expr: &Expr,
        frame: &Frame<'_>,
        result: &Value,
        work: u64,
    ) {
        if work < MIN_WORK || self.has_failed() {
            return;
        }
        let key = cache_key(expr, ResultKind::Value);
        let is_cacheable = || self.is_pure(expr) && !uses_splat_element(expr);
        cache.record(key, is_cacheable, || self.inputs(expr, frame), result);
    }

    /// Caches one step of an expression, if its `operands` are large. They alone must determine the result.
    pub(crate) fn reuse<E>(
        &self,
        expr: &Expr,
        frame: &Frame<'_>,
        kind: ResultKind,
        operands: [&Value; 2],
        compute: impl FnOnce() -> Result<Value, E>,
    ) -> Result<Value, E> {
        let is_large = operands.iter().any(|operand| operand.weight() / 64 >= MIN_WORK);
        let Some(cache) = self.cache_for(expr, frame).filter(|_| is_large) else {
            return compute();
        };
        let inputs = || Inputs(operands.iter().copied().cloned().map(Some).collect());
        let key = cache_key(expr, kind);
        if let Some(result) = cache.get(key, inputs) {
            return Ok(result);
        }
        let result = compute()?;
        cache.record(key, || true, inputs, &result);
        Ok(result)
    }

    fn inputs(&self, expr: &Expr, frame: &Frame<'_>) -> Inputs {
        let values = traversals(expr).into_iter().map(|traversal| {
            let (start, consumed) = self.root_value(traversal, frame)?;
            access::follow(start, traversal.steps.get(consumed..)?).ok()
        });
        Inputs(values.collect())
    }

    /// Whether the expression calls only built-in functions whose results are fixed for the run. Each call of a
    /// filesystem function must be checked against the plan, and a template can call any function.
    fn is_pure(&self, expr: &Expr) -> bool {
        calls(expr).into_iter().all(|expr| {
            let ExprKind::Call(call) = &expr.kind else {
                return false;
            };
            ashlar_funcs::find(&call.name.name, self.dialect()).is_some_and(|builtin| {
                matches!(builtin.purity, Purity::Pure | Purity::PlanTime) && builtin.name != "templatestring"
            })
        })
    }
}

/// Whether the expression applies to the element of an enclosing splat, like the second splat in `a[*].b[*].c`.
fn uses_splat_element(mut expr: &Expr) -> bool {
    loop {
        expr = match &expr.kind {
            ExprKind::Splat { source, .. } | ExprKind::Relative { source, .. } => source,
            ExprKind::Index { collection, .. } => collection,
            kind => return matches!(kind, ExprKind::Item),
        };
    }
}
