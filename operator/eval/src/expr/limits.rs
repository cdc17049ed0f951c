//! Enforces the limits on an evaluation: steps, time, cancellation, memory, and the size and nesting of values.
//!
//! The evaluator runs these checks around each node of an expression, so that one configuration cannot exhaust a
//! process that several Workspaces share. A *step* is one visit to a node, and each evaluation counts its own steps.
//! The other limits belong to the run's [`Budget`], which all its evaluations share. To *charge* memory is to count it
//! against the memory limit. *Work* is an estimate of the time spent, which decides when to read the clock: see
//! `accounting`.
//!
//! A check that returns a bool returns `true` if the evaluation can continue.

use std::{collections::BTreeMap, time::Duration};

use ashlar_diag::{Diag, DiagKind, Diags, Span};
use ashlar_funcs::{Budget, Exhausted, Reservations, Timer};
use ashlar_syntax::{Expr, ExprKind};
use ashlar_value::Value;

use super::accounting::{BYTES_PER_WORK_UNIT, CLOCK_INTERVAL, diagnostic_bytes};
use super::evaluator::Evaluator;

/// Limits the nodes that one evaluation visits, counting each loop iteration. Real configurations need far fewer, but a
/// single line of nested loops could otherwise exhaust time and memory.
const MAX_STEPS: u32 = if cfg!(test) { 200_000 } else { 50_000_000 };

/// The work that a call adds, because a function can be slow even if its arguments and result are small.
const CALL_WORK: u64 = CLOCK_INTERVAL / 16;

/// The approximate size of one element of a new collection.
const ELEMENT_BYTES: usize = 64;

impl Evaluator<'_> {
    pub(crate) fn budget(&self) -> Option<&Budget> {
        self.timer.as_ref().map(Timer::budget)
    }

    /// Starts collecting the memory that is charged for a result.
    pub(crate) fn reservations(&self) -> Option<Reservations<'_>> {
        self.budget().map(Budget::reservations)
    }

    /// Runs a check, and stops the evaluation if it fails. Without a budget, every check passes.
    fn enforce(
        &self,
        span: Span,
        diags: &mut Diags,
        check: impl FnOnce(&Budget) -> Result<(), Exhausted>,
    ) -> bool {
        let Some(budget) = self.budget() else {
            return true;
        };

        let passed = check(budget).is_ok();
        if !passed && let Some(error) = budget.error_at(span) {
            self.stop_at_limit(error, diags);
        }
        passed
    }

    fn add_work(&self, work: u64) {
        self.work.set(self.work.get().saturating_add(work));
    }

    /// Checks the time limit and cancellation, if enough work was done since the last check.
    pub(crate) fn check_time(&self, span: Span, diags: &mut Diags) -> bool {
        if self.work.get() < CLOCK_INTERVAL {
            return true;
        }
        self.work.set(0);
        self.enforce(span, diags, |budget| budget.check_time(Duration::ZERO))
    }

    /// Checks the size and nesting of a result.
    pub(crate) fn check_value(&self, value: &Value, span: Span, diags: &mut Diags) -> bool {
        let weight = value.weight();
        let work = weight / BYTES_PER_WORK_UNIT;
        self.add_work(work);
        self.total_work.update(|total| total.saturating_add(work));

        self.enforce(span, diags, |budget| budget.check_value(weight, value.depth()))
    }

    /// Checks the types in a result. An unknown, null or empty value is small, but its type can be large or deep.
    pub(crate) fn check_types(&self, value: &Value, span: Span, diags: &mut Diags) -> bool {
        let Some(timer) = &self.timer else {
            return true;
        };

        let (bytes, depth) = value.type_extent(timer.budget().limits().value_bytes());
        self.add_work(bytes / BYTES_PER_WORK_UNIT);

        // Only the bytes by which the types exceed the value's own size are charged here.
        let uncharged = usize::try_from(bytes.saturating_sub(value.weight())).unwrap_or(usize::MAX);
        self.enforce(span, diags, |budget| budget.check_value(bytes, depth))
            && self.charge(uncharged, span, diags)
    }

    /// Adds to the size of the block being decoded, and checks the total. Nested `dynamic` blocks can multiply that
    /// size.
    pub(crate) fn grow_block(&self, bytes: u64, span: Span, diags: &mut Diags) -> bool {
        let total = self.block_bytes.get().saturating_add(bytes);
        self.block_bytes.set(total);
        self.enforce(span, diags, |budget| budget.check_value(total, 0))
    }

    /// Charges the memory of all but the first `skip` diagnostics. A loop or `count` can repeat an error millions of
    /// times.
    pub(crate) fn charge_diagnostics(&self, skip: usize, span: Span, diags: &mut Diags) {
        if diags.len() > skip && !self.is_exhausted() {
            let bytes = diagnostic_bytes(diags, skip);
            self.charge(bytes, span, diags);
        }
    }

    /// Ends an evaluation. Reports exceeded limits and uncatchable errors, even if `try` or `can` discarded them.
    pub(crate) fn finish(&self, span: Span, diags: &mut Diags) {
        self.charge_diagnostics(0, span, diags);

        if let Some(limit) = self.progress.out_of_memory.take() {
            // Report the limit exactly once. Enclosing expressions may have repeated its error, or `try` may have
            // discarded it.
            let is_repeat = |kind: DiagKind| kind == DiagKind::MemoryLimit || Some(kind) == limit.kind();
            *diags = std::mem::take(diags)
                .into_iter()
                .filter(|diag| !diag.kind().is_some_and(is_repeat))
                .chain([limit.clone()])
                .collect();
        } else if self.progress.steps.get() >= MAX_STEPS {
            let detail = format!(
                "Evaluation exceeded the limit of {MAX_STEPS} steps. Reduce the size or nesting of the loops."
            );
            diags.push(Diag::error("Expression takes too long", detail).at(span));
        }

        diags.extend(self.progress.uncatchable_errors.take());
    }

    /// Stops the evaluation at a memory limit. Only the first limit reached is reported.
    pub(crate) fn stop_at_limit(&self, limit: Diag, diags: &mut Diags) {
        if self.is_exhausted() {
            return;
        }
        // Using up all steps makes every later step fail, which ends the evaluation.
        self.progress.steps.set(MAX_STEPS);

        // Prefer the budget's error, which states the limit and names the setting that controls it.
        let budget_error = match (self.budget(), limit.subject) {
            (Some(budget), Some(span)) => budget.error_at(span),
            _ => None,
        };
        let limit = budget_error.unwrap_or(limit);
        self.progress.out_of_memory.replace(Some(limit.clone()));
        diags.push(limit);
    }

    /// Whether a step or memory limit has stopped the evaluation.
    pub(crate) fn is_exhausted(&self) -> bool {
        self.progress.steps.get() >= MAX_STEPS
    }

    /// Charges a new string or collection to the memory limit. Reports an error and returns `false` if it is exceeded.
    pub(crate) fn charge(&self, bytes: usize, span: Span, diags: &mut Diags) -> bool {
        let granted = bytes == 0 || self.caps().grant(bytes);
        if !granted {
            let detail = "The strings and collections that this module creates exceed the memory limit. \
                Reduce their number or size.";
            self.stop_at_limit(Diag::error(DiagKind::MemoryLimit, detail).at(span), diags);
        }
        granted
    }

    /// Charges for the elements of a result, if the expression constructs a collection.
    pub(super) fn charge_collection(&self, value: &Value, expr: &Expr, diags: &mut Diags) {
        if matches!(
            expr.kind,
            ExprKind::Tuple { .. } | ExprKind::Object { .. } | ExprKind::For(_) | ExprKind::Splat { .. }
        ) {
            let elements = value.as_items().map(<[Value]>::len);
            let elements = elements.or_else(|| value.as_entries().map(BTreeMap::len));
            let is_map = value.as_entries().is_some_and(|entries| !entries.is_empty());
            let overhead = if is_map { Value::MAP_OVERHEAD } else { 0 };
            let bytes = elements.unwrap_or(0).saturating_mul(ELEMENT_BYTES) + overhead;
            self.charge(bytes, expr.span, diags);
        }
    }

    /// Rejects a value that could exhaust memory when it is copied or serialized. Shared parts count each time they
    /// occur.
    fn enforce_size_limit(&self, value: Value, span: Span, diags: &mut Diags) -> Value {
        if !self.check_value(&value, span, diags) {
            return Value::dynamic();
        }
        // A timer means that there is a budget, whose limit was just checked. Otherwise the context's limit applies.
        if self.timer.is_some() || value.weight() <= self.caps().largest() {
            return value;
        }

        let detail = "This value exceeds the size limit for a single value. Repeated elements count \
            each time they appear. Reduce the number or size of its elements.";
        self.stop_at_limit(Diag::error(DiagKind::MemoryLimit, detail).at(span), diags);
        Value::dynamic()
    }

    /// Whether the evaluation has reached a limit or an uncatchable error, which [`Evaluator::finish`] will report.
    pub(crate) fn has_failed(&self) -> bool {
        self.is_exhausted() || !self.progress.uncatchable_errors.borrow().is_empty()
    }

    /// Counts a step. Returns `false` if a limit has stopped the evaluation.
    pub(super) fn take_step(&self, span: Span, diags: &mut Diags) -> bool {
        if self.is_exhausted() || !self.check_time(span, diags) {
            return false;
        }
        self.progress.steps.update(|steps| steps + 1);
        true
    }

    /// Applies the limits on one value and its type to the result of an expression.
    pub(super) fn enforce_result_limits(&self, value: Value, expr: &Expr, diags: &mut Diags) -> Value {
        // These results can have a type that is much larger than the value, so the type is checked too.
        let derives_type = match expr.kind {
            ExprKind::Conditional { .. } => true,
            ExprKind::Call(_) => {
                self.add_work(CALL_WORK);
                !value.is_known() || value.is_null()
            }
            _ => false,
        };

        if derives_type && !self.check_types(&value, expr.span, diags) {
            return Value::dynamic();
        }
        self.enforce_size_limit(value, expr.span, diags)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    };

    use ashlar_funcs::{EvaluationLimits, RunMonitor};

    use super::*;
    use crate::{ConstantContext, MapScope, evaluate, fixture, with_run_budget};

    /// A clock that advances by one second each time it is read.
    struct TickingClock {
        reads: AtomicU64,
        cancel_after: u64,
    }

    impl RunMonitor for TickingClock {
        fn now(&self) -> Duration {
            Duration::from_secs(self.reads.fetch_add(1, Ordering::Relaxed))
        }

        fn cancellation_grace(&self) -> Option<Duration> {
            (self.reads.load(Ordering::Relaxed) > self.cancel_after).then_some(Duration::ZERO)
        }
    }

    #[test]
    fn concat_allocates_nothing_for_an_unknown_result() {
        let numbers = ashlar_value::Type::Number;
        let list = Value::list(numbers.clone(), vec![Value::null(numbers); 200_000]);
        let unknown = Value::unknown(list.ty());
        let scope = MapScope::with_caps(
            [("var", Value::object([("list", list), ("unknown", unknown)]))],
            ConstantContext,
        );
        let text = format!("concat(var.unknown, []{})", ", var.list".repeat(20_000));
        let (value, diags) = evaluate(&fixture::expr(&text), &scope);
        assert_eq!((value.is_known(), diags), (false, Diags::new()));
    }

    #[test]
    fn long_computations_stop_at_the_limit_and_on_cancellation() {
        for text in [
            "[for a in range(1000) : a if [for b in range(1000) : a if false] == []]",
            "try(distinct(range(1000)), [])",
        ] {
            for (cancel_after, summary) in [
                (u64::MAX, "Evaluation takes too long"),
                (5, "Evaluation cancelled"),
            ] {
                let reads = AtomicU64::new(0);
                let budget = Arc::new(Budget::new(
                    EvaluationLimits::default(),
                    TickingClock { reads, cancel_after },
                ));
                let scope = MapScope::with_caps::<&str>([], ConstantContext);
                let (_, diags) = with_run_budget(&budget, || evaluate(&fixture::expr(text), &scope));
                let summaries: Vec<_> = diags.iter().map(|diag| &*diag.summary).collect();
                assert_eq!(summaries, [summary], "{text}");
            }
        }
    }
}
