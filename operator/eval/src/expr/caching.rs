//! Decides which subexpressions to store in an [`ExprCache`], and computes their inputs.
//!
//! With the cache, `element(a[*].id, count.index)` builds its list a constant number of times for all instances or loop
//! iterations. A result is reused only if each reference in it has the identical value, which also makes the cache safe while
//! values change during an apply. Results with diagnostics, and calls of impure or provider functions, are never cached.

use std::sync::Arc;

use ashlar_diag::Diags;
use ashlar_syntax::{Expr, ExprKind};
use ashlar_value::Value;

use super::accounting::BYTES_PER_WORK_UNIT;
use super::evaluator::Evaluator;
use super::resolve::{Binding, Frame, RootNames};
use crate::access;
use crate::reference::find::traversals;
use crate::scope::cache::{CachedResult, ExprCache, Inputs, ResultKind, cache_key};

/// Less work than this is cheaper to repeat than to cache. See [`BYTES_PER_WORK_UNIT`].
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

        let shared = match &self.root {
            RootNames::Module { scope, .. } => scope.cache(),
            // The syntax tree of a template is temporary, so it must not enter the scope's cache.
            RootNames::Plain { .. } | RootNames::Constant => self.template_cache,
        };
        let in_loop = frame.parent.is_some() || !matches!(frame.binding, Binding::List([]));
        shared.or(in_loop.then_some(&self.loop_cache))
    }

    /// Returns the stored result for the current inputs and files.
    pub(crate) fn cached_result(
        &self,
        cache: &ExprCache,
        expr: &Expr,
        frame: &Frame<'_>,
        diags: &mut Diags,
    ) -> Option<Value> {
        let cached = cache.get(cache_key(expr, ResultKind::Value), || self.inputs(expr, frame))?;
        // The reads up to the first changed one are those that a new evaluation would make.
        if !cached.reads.iter().all(|read| self.repeat_read(read)) {
            return None;
        }
        if !self.take_step(expr.span, diags) {
            return Some(Value::dynamic());
        }

        let reservations = self.reservations();
        let value = self.enforce_result_limits(cached.value, expr, diags);
        if let Some(reservations) = reservations {
            reservations.assign(Some(&value), 0);
        }
        Some(value)
    }

    /// Records an evaluation that had no diagnostics. It took the given amount of `work`, and started at `position` in
    /// the effects.
    pub(crate) fn cache_result(
        &self,
        cache: &ExprCache,
        expr: &Expr,
        frame: &Frame<'_>,
        result: &Value,
        work: u64,
        position: usize,
    ) {
        let effects = &self.file_calls.effects;
        if work < MIN_WORK || self.has_failed() || !effects.is_repeatable_since(position) {
            return;
        }

        let key = cache_key(expr, ResultKind::Value);
        let is_cacheable = || !uses_splat_element(expr);
        let inputs = || self.inputs(expr, frame);
        let cached = || CachedResult {
            value: result.clone(),
            reads: effects.reads_since(position),
        };
        cache.record(self.budget(), key, is_cacheable, inputs, cached);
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
        let is_large = operands
            .iter()
            .any(|operand| operand.weight() / BYTES_PER_WORK_UNIT >= MIN_WORK);
        let Some(cache) = self.cache_for(expr, frame).filter(|_| is_large) else {
            return compute();
        };

        let inputs = || Inputs(operands.iter().copied().cloned().map(Some).collect());
        let key = cache_key(expr, kind);
        if let Some(result) = cache.get(key, inputs) {
            return Ok(result.value);
        }

        let result = compute()?;
        let cached = || CachedResult {
            value: result.clone(),
            reads: Arc::default(),
        };
        cache.record(self.budget(), key, || true, inputs, cached);
        Ok(result)
    }

    fn inputs(&self, expr: &Expr, frame: &Frame<'_>) -> Inputs {
        let values = traversals(expr).into_iter().map(|traversal| {
            let (start, consumed) = self.root_value(traversal, frame)?;
            access::follow(start, traversal.steps.get(consumed..)?).ok()
        });

        // The key includes `reads_skipped_files` and the inherited marks, because they affect how file reads are reported.
        let context = Value::bool(self.reads_skipped_files()).with_marks(self.inherited.get());
        Inputs(values.chain([Some(context)]).collect())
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
