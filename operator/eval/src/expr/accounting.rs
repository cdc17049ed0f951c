//! Measures the steps, time and memory of an evaluation. `limits` enforces the limits on them.
//!
//! Reading the clock is slow, so the evaluator estimates its *work* from the sizes of its results, and reads the clock only
//! at intervals.

use std::cell::{Cell, RefCell};

use ashlar_diag::{Diag, Diags};
use ashlar_funcs::{Budget, FunctionContext, Timer};

/// The number of bytes in a result that count as one unit of work.
pub(super) const BYTES_PER_WORK_UNIT: u64 = 64;

/// The amount of work between two reads of the clock.
pub(crate) const CLOCK_INTERVAL: u64 = 4096;

/// The approximate size of a diagnostic, excluding its detail.
const DIAGNOSTIC_BYTES: usize = 512;

/// The counters and the pending errors of an evaluation. They are shared with any templates that the evaluation
/// renders.
#[derive(Default)]
pub(super) struct Progress {
    /// The current nesting of expressions.
    pub(super) depth: Cell<u32>,
    /// The number of nodes visited.
    pub(super) steps: Cell<u32>,
    /// Errors that `try` and `can` cannot suppress.
    pub(super) uncatchable_errors: RefCell<Vec<Diag>>,
    /// The memory limit that stopped the evaluation, if any.
    pub(super) out_of_memory: RefCell<Option<Diag>>,
}

/// The approximate size of the diagnostics after the first `skip`.
pub(super) fn diagnostic_bytes(diags: &mut Diags, skip: usize) -> usize {
    diags
        .since(skip)
        .map(|diag| DIAGNOSTIC_BYTES + diag.detail.len())
        .sum()
}

/// Counts evaluation time until the result is dropped.
pub(crate) fn start_timer(caps: &dyn FunctionContext) -> Option<Timer> {
    caps.budget().map(Budget::start_timer)
}

/// Runs `wait` without counting its duration as evaluation time.
pub(crate) fn untimed<T>(caps: &dyn FunctionContext, wait: impl FnOnce() -> T) -> T {
    match caps.budget() {
        Some(budget) => budget.exclude(wait),
        None => wait(),
    }
}
