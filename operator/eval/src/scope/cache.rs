//! Stores the values of expensive subexpressions, for reuse across instances and loop iterations.
//!
//! A result is stored with its *inputs*, the values of the traversals in the subexpression, and is reused only for
//! [identical](Value::is_identical) inputs. `count`, `each`, `self`, iterators and values that change during an apply
//! therefore need no special handling. The result also lists the files that were read, which the evaluator checks before
//! each reuse. Results with diagnostics are not stored.

pub(crate) mod files;
mod store;

use std::{
    collections::{BTreeMap, VecDeque},
    sync::Arc,
};

use ashlar_diag::Span;
use ashlar_funcs::Budget;
use ashlar_syntax::Expr;
use ashlar_value::Value;

use self::files::{FileCache, FileRead};
use self::store::{Contents, Store};

/// How many sets of inputs are retained for one subexpression. One is not enough, because the instances of different
/// modules can alternate.
const MAX_RESULTS: usize = 8;

/// The results of subexpressions of one configuration. See [`Scope::cache`](crate::Scope::cache).
#[derive(Default)]
pub struct ExprCache {
    entries: Store<Entries>,
    pub(crate) files: FileCache,
}

#[derive(Default)]
struct Entries {
    by_key: BTreeMap<Key, Entry>,
    /// The approximate size of the entries in bytes, excluding their values.
    overhead: u64,
}

/// Identifies one cached result of an expression.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Key {
    /// The location of the expression in memory.
    address: usize,
    /// Distinguishes the expression from an earlier one that was freed and had the same address.
    span: Span,
    kind: ResultKind,
}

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

/// The evaluations of one subexpression, newest first.
#[derive(Default)]
struct Results(VecDeque<Evaluation>);

struct Evaluation {
    inputs: Inputs,
    /// Set when the inputs occur for the second time, so that a result that is needed only once is not retained.
    result: Option<CachedResult>,
}

/// A result, and the file reads that produced it. It is valid as long as each read returns the same value.
#[derive(Clone)]
pub(crate) struct CachedResult {
    pub(crate) value: Value,
    pub(crate) reads: Arc<[FileRead]>,
}

/// The value of each traversal, or `None` if it has an error.
pub(crate) struct Inputs(pub(crate) Vec<Option<Value>>);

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
    fn get(&self, inputs: impl FnOnce() -> Inputs) -> Option<CachedResult> {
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

    fn record(&mut self, inputs: Inputs, result: impl FnOnce() -> CachedResult) {
        let earlier = self
            .0
            .iter_mut()
            .find(|earlier| earlier.inputs.is_identical(&inputs));
        match earlier {
            Some(earlier) => earlier.result = Some(result()),
            None => {
                self.0.truncate(MAX_RESULTS - 1);
                self.0.push_front(Evaluation { inputs, result: None });
            }
        }
    }

    fn overhead(&self) -> u64 {
        let size = |evaluation: &Evaluation| {
            let reads = evaluation
                .result
                .as_ref()
                .map_or(0, |result| size_of_val(&*result.reads));
            size_of::<Evaluation>() + size_of_val(&*evaluation.inputs.0) + reads
        };
        self.0.iter().map(size).sum::<usize>() as u64
    }
}

impl Contents for Entries {
    fn overhead(&self) -> u64 {
        self.overhead
    }
}

impl ExprCache {
    /// Returns the result that is stored for identical inputs.
    pub(crate) fn get(&self, key: Key, inputs: impl FnOnce() -> Inputs) -> Option<CachedResult> {
        self.entries.read(|entries| match entries.by_key.get(&key)? {
            Entry::Results(results) => results.get(inputs),
            Entry::Uncacheable => None,
        })
    }

    /// Records an evaluation. `is_cacheable` is called once for each key.
    pub(crate) fn record(
        &self,
        budget: Option<&Budget>,
        key: Key,
        is_cacheable: impl FnOnce() -> bool,
        inputs: impl FnOnce() -> Inputs,
        result: impl FnOnce() -> CachedResult,
    ) {
        self.entries.update(budget, |entries| {
            let entry = entries.by_key.entry(key).or_insert_with(|| {
                if is_cacheable() {
                    Entry::Results(Results::default())
                } else {
                    Entry::Uncacheable
                }
            });
            if let Entry::Results(results) = entry {
                entries.overhead -= results.overhead();
                results.record(inputs(), result);
                entries.overhead += results.overhead();
            }
        });
    }
}

pub(crate) fn cache_key(expr: &Expr, kind: ResultKind) -> Key {
    Key {
        address: std::ptr::from_ref(expr) as usize,
        span: expr.span,
        kind,
    }
}

#[cfg(test)]
mod tests;
