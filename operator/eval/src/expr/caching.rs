//! Decides which subexpressions to store in an [`ExprCache`], and computes their inputs.
//!
//! Without the cache, `element(a[*].id, count.index)` would build its list again for every instance or loop iteration.
//! A result is reused only if each reference in the expression still has the identical value. The cache is therefore
//! safe even while values change during an apply. Results with diagnostics, and calls of impure or provider functions,
//! are never cached.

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

/// The least work for which a result is cached. Anything less is cheaper to repeat. See [`BYTES_PER_WORK_UNIT`].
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
        // Without a shared cache, caching pays off only where local names are bound, as in a loop or a `dynamic` block.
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
        // The result is valid only if the files that the evaluation read are unchanged. The check stops at the first
        // changed file. It therefore reads only files that a new evaluation would read too.
        if !cached.reads.iter().all(|read| self.repeat_read(read)) {
            return None;
        }
        if !self.take_step(expr.span, diags) {
            return Some(Value::dynamic());
        }

        // Memory that is charged here stays charged only for as long as the value is in use.
        let reservations = self.reservations();
        let value = self.enforce_result_limits(cached.value, expr, diags);
        if let Some(reservations) = reservations {
            reservations.assign(Some(&value), 0);
        }
        Some(value)
    }

    /// Offers a result to the cache. The evaluation must have had no diagnostics, and `work` is its cost.
    ///
    /// `call::effects` logs the file reads and the calls that can return a different result each time. `position` is
    /// the length that this log had when the evaluation started.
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

    /// Runs `compute`, which is one step in the evaluation of `expr`, and caches its result if an operand is large. The
    /// result must depend on nothing but the `operands`.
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
        let cache = if is_large {
            self.cache_for(expr, frame)
        } else {
            None
        };
        let Some(cache) = cache else {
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

    /// Returns the values that determine the result of `expr`: one for each traversal, and one for the context.
    fn inputs(&self, expr: &Expr, frame: &Frame<'_>) -> Inputs {
        let values = traversals(expr).into_iter().map(|traversal| {
            let (start, consumed) = self.root_value(traversal, frame)?;
            access::follow(start, traversal.steps.get(consumed..)?).ok()
        });

        // `reads_skipped_files` and the inherited marks affect how file reads are reported, so a result is reused only
        // if they are the same too. One marked bool holds both.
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
