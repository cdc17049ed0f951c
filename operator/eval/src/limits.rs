//! Checks an evaluation against the run's [`Budget`]: time, cancellation, and the size and nesting of values.

use std::time::Duration;

use ashlar_diag::{Diags, Span};
use ashlar_funcs::{Budget, Caps, Exhausted, Timer};
use ashlar_value::Value;

use crate::evaluate::Eval;

/// The amount of work between two reads of the clock. A step is one unit, plus one for each 64 bytes of its result.
pub(crate) const CLOCK_INTERVAL: u64 = 4096;

/// The approximate size of a diagnostic, excluding its detail.
const DIAGNOSTIC_BYTES: usize = 512;

/// Counts evaluation time until the result is dropped.
pub(crate) fn start_timer(caps: &dyn Caps) -> Option<Timer> {
    caps.budget().map(Budget::start_timer)
}

/// Runs `wait` without counting its duration as evaluation time.
pub(crate) fn untimed<T>(caps: &dyn Caps, wait: impl FnOnce() -> T) -> T {
    match caps.budget() {
        Some(budget) => budget.exclude(wait),
        None => wait(),
    }
}

impl Eval<'_> {
    /// Runs a check, and stops the evaluation if it fails. Without a budget, every check passes.
    fn enforce(
        &self,
        span: Span,
        diags: &mut Diags,
        check: impl FnOnce(&Budget) -> Result<(), Exhausted>,
    ) -> bool {
        let Some(budget) = self.timer.as_ref().map(Timer::budget) else {
            return true;
        };
        let passed = check(budget).is_ok();
        if !passed && let Some(error) = budget.error_at(span) {
            self.exhaust(error, diags);
        }
        passed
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
        self.work.set(self.work.get().saturating_add(weight / 64));
        self.total_work.update(|total| total.saturating_add(weight / 64));
        self.enforce(span, diags, |budget| budget.check_value(weight, value.depth()))
    }

    /// Checks the types in a result. An unknown, null or empty value is small, but its type can be large or deep.
    pub(crate) fn check_types(&self, value: &Value, span: Span, diags: &mut Diags) -> bool {
        let Some(timer) = &self.timer else {
            return true;
        };
        let (bytes, depth) = value.type_extent(timer.budget().limits().value_bytes());
        self.work.set(self.work.get().saturating_add(bytes / 64));
        let uncharged = usize::try_from(bytes.saturating_sub(value.weight())).unwrap_or(usize::MAX);
        self.enforce(span, diags, |budget| budget.check_value(bytes, depth))
            && self.charge(uncharged, span, diags)
    }

    /// Adds to the size of the block being decoded. Nested `dynamic` blocks multiply it.
    pub(crate) fn grow_block(&self, bytes: u64, span: Span, diags: &mut Diags) -> bool {
        let total = self.block_bytes.get().saturating_add(bytes);
        self.block_bytes.set(total);
        self.enforce(span, diags, |budget| budget.check_value(total, 0))
    }

    /// Charges for the diagnostics after the first `skip`. A loop or `count` can repeat an error millions of times.
    pub(crate) fn charge_diagnostics(&self, skip: usize, span: Span, diags: &mut Diags) {
        if diags.len() > skip && !self.is_exhausted() {
            let bytes = diags
                .since(skip)
                .map(|diag| DIAGNOSTIC_BYTES + diag.detail.len())
                .sum();
            self.charge(bytes, span, diags);
        }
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
    use crate::{Constants, MapScope, evaluate, fixture, with_run_budget};

    /// A clock that advances by one second each time it is read.
    struct Ticks {
        reads: AtomicU64,
        cancel_after: u64,
    }

    impl RunMonitor for Ticks {
        fn now(&self) -> Duration {
            Duration::from_secs(self.reads.fetch_add(1, Ordering::Relaxed))
        }

        fn cancellation_grace(&self) -> Option<Duration> {
            (self.reads.load(Ordering::Relaxed) > self.cancel_after).then_some(Duration::ZERO)
        }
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
                    Ticks { reads, cancel_after },
                ));
                let scope = MapScope::with_caps::<&str>([], Constants);
                let (_, diags) = with_run_budget(&budget, || evaluate(&fixture::expr(text), &scope));
                let summaries: Vec<_> = diags.iter().map(|diag| &*diag.summary).collect();
                assert_eq!(summaries, [summary], "{text}");
            }
        }
    }
}
