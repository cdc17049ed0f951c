//! Reuses the value of an expensive subexpression across instances and loop iterations.
//!
//! A result is stored with its *inputs*, the values of the traversals in the subexpression, and is reused only for
//! [identical](Value::is_identical) inputs. `count`, `each`, `self`, iterators and values that change during an apply
//! therefore need no special handling. Results with diagnostics are not stored.

use std::{
    collections::{BTreeMap, VecDeque},
    sync::{Mutex, MutexGuard, PoisonError},
};

use ashlar_diag::Span;
use ashlar_funcs::Purity;
use ashlar_syntax::{Expr, ExprKind};
use ashlar_value::Value;

use crate::{
    access,
    evaluate::{Binding, Eval, Frame, Root},
    finder,
};

/// Less work than this is cheaper to repeat than to cache. One unit is 64 bytes of an intermediate value.
const MIN_WORK: u64 = 256;

/// How many sets of inputs are retained for one subexpression. Instances of different modules can alternate.
const MAX_RESULTS: usize = 8;

/// The results of subexpressions of one configuration. See [`Scope::cache`](crate::Scope::cache).
#[derive(Default)]
pub struct ExprCache(Mutex<BTreeMap<Key, Entry>>);

/// The address and the source range of an expression. The range guards against the reuse of an address.
type Key = (usize, Span, ResultKind);

/// What is cached for an expression.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ResultKind {
    Value,
    /// A null of the common type of a conditional's branches.
    CommonType,
    /// A branch of a conditional, converted to the common type.
    Branch(bool),
}

enum Entry {
    /// The inputs do not determine the result.
    Uncacheable,
    Results(Results),
}

/// The newest comes first.
#[derive(Default)]
struct Results(VecDeque<Evaluation>);

struct Evaluation {
    inputs: Inputs,
    /// Set when the inputs occur for the second time, so that a result that is needed only once is not retained.
    result: Option<Value>,
}

/// The value of each traversal, or `None` if it has an error.
struct Inputs(Vec<Option<Value>>);

impl Inputs {
    fn is_identical(&self, other: &Self) -> bool {
        self.0.len() == other.0.len()
            && self.0.iter().zip(&other.0).all(|pair| match pair {
                (Some(a), Some(b)) => a.is_identical(b),
                (a, b) => a.is_none() && b.is_none(),
            })
    }
}

impl Results {
    /// Calls `inputs` only if there is a result to compare with.
    fn get(&self, inputs: impl FnOnce() -> Inputs) -> Option<Value> {
        if self.0.iter().all(|earlier| earlier.result.is_none()) {
            return None;
        }
        let inputs = inputs();
        let earlier = self
            .0
            .iter()
            .find(|earlier| earlier.inputs.is_identical(&inputs))?;
        earlier.result.clone()
    }

    fn record(&mut self, inputs: Inputs, result: &Value) {
        match self
            .0
            .iter_mut()
            .find(|earlier| earlier.inputs.is_identical(&inputs))
        {
            Some(earlier) => earlier.result = Some(result.clone()),
            None => {
                self.0.truncate(MAX_RESULTS - 1);
                self.0.push_front(Evaluation { inputs, result: None });
            }
        }
    }
}

impl ExprCache {
    fn entries(&self) -> MutexGuard<'_, BTreeMap<Key, Entry>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn key(expr: &Expr, kind: ResultKind) -> Key {
    (std::ptr::from_ref(expr) as usize, expr.span, kind)
}

impl Eval<'_> {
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
            Root::Module { scope, .. } => scope.cache(),
            Root::Plain { .. } | Root::Constant => None,
        };
        let in_loop = frame.parent.is_some() || !matches!(frame.binding, Binding::List([]));
        shared.or(in_loop.then_some(&self.loop_cache))
    }

    /// Returns the stored result for the current inputs.
    pub(crate) fn cached_result(&self, cache: &ExprCache, expr: &Expr, frame: &Frame<'_>) -> Option<Value> {
        let entries = cache.entries();
        let Entry::Results(results) = entries.get(&key(expr, ResultKind::Value))? else {
            return None;
        };
        results.get(|| self.inputs(expr, frame))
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
        let mut entries = cache.entries();
        let entry = entries.entry(key(expr, ResultKind::Value)).or_insert_with(|| {
            if self.is_pure(expr) && !uses_splat_element(expr) {
                Entry::Results(Results::default())
            } else {
                Entry::Uncacheable
            }
        });
        if let Entry::Results(results) = entry {
            results.record(self.inputs(expr, frame), result);
        }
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
        let key = key(expr, kind);
        if let Some(Entry::Results(results)) = cache.entries().get(&key)
            && let Some(result) = results.get(inputs)
        {
            return Ok(result);
        }
        let result = compute()?;
        let mut entries = cache.entries();
        if let Entry::Results(results) = entries.entry(key).or_insert(Entry::Results(Results::default())) {
            results.record(inputs(), &result);
        }
        Ok(result)
    }

    fn inputs(&self, expr: &Expr, frame: &Frame<'_>) -> Inputs {
        let values = finder::traversals(expr).into_iter().map(|traversal| {
            let (start, consumed) = self.start(traversal, frame)?;
            let mut steps = traversal.steps.iter().skip(consumed);
            steps.try_fold(start, |value, step| access::step(&value, step).ok())
        });
        Inputs(values.collect())
    }

    /// Whether the expression calls only built-in functions whose results are fixed for the run. Each call of a
    /// filesystem function must be checked against the plan, and a template can call any function.
    fn is_pure(&self, expr: &Expr) -> bool {
        finder::calls(expr).into_iter().all(|expr| {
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

#[cfg(test)]
mod tests;
