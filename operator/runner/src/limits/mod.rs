//! Gives each run an evaluation [`Budget`] with a clock and a cancellation signal, and reports an exceeded limit only
//! once.

mod large_plans;

use std::{
    sync::{Arc, LazyLock, OnceLock},
    time::{Duration, Instant},
};

use ashlar_diag::{Diag, Diags, Sources};
use ashlar_eval::{ConstantContext, with_run_budget};
use ashlar_funcs::{
    Budget, EvaluationLimits, FunctionContext, RunMonitor, is_cancellation, is_limit_error,
    is_memory_shortage,
};
use ashlar_port::StopFlag;
use ashlar_syntax::enclosing_block;

use self::large_plans::LargePlans;
pub use self::large_plans::{LargePlanPermit, Preemptible};

/// Evaluation time for a cancelled apply to finish the steps in progress, such as their provisioners and postconditions.
const APPLY_GRACE: Duration = Duration::from_secs(2);

static PROCESS_LIMITS: OnceLock<EvaluationLimits> = OnceLock::new();
static LARGE_PLANS: LazyLock<Arc<LargePlans>> = LazyLock::new(Arc::default);

/// How a run's evaluation is limited and cancelled.
#[derive(Clone, Debug, Default)]
pub struct EvaluationSettings {
    /// The limits of each plan or apply.
    pub limits: EvaluationLimits,
    /// Cancels the evaluation of a plan. An apply uses the flag in its request.
    pub stop: StopFlag,
}

impl EvaluationSettings {
    /// Settings with these limits. The first call also sets the limits of [`with_evaluation_limits`] outside runs.
    pub fn for_process(limits: EvaluationLimits) -> Self {
        PROCESS_LIMITS.get_or_init(|| limits);
        Self {
            limits,
            stop: StopFlag::new(),
        }
    }

    /// Whether the apply of a stored plan of `size` bytes should wait for [`admit_large_apply`].
    pub fn is_large_plan(&self, size: u64) -> bool {
        size > self.limits.planned_bytes / 8
    }

    pub(crate) fn budget(&self) -> Arc<Budget> {
        new_budget(self.limits, &self.stop, BudgetUse::Plan)
    }

    pub(crate) fn apply_budget(&self, stop: &StopFlag) -> Arc<Budget> {
        new_budget(self.limits, stop, BudgetUse::Apply)
    }
}

/// Runs `work`, and limits the constant expressions that it evaluates. Inside a run, the run's limits apply. Otherwise
/// the limits of the process apply.
pub fn with_evaluation_limits<T>(work: impl FnOnce() -> T) -> T {
    with_run_budget(&ConstantContext.budget().unwrap_or_else(process_budget), work)
}

/// Waits for the other large plans and applies of this process. Keep the result until the apply has ended.
pub async fn admit_large_apply() -> LargePlanPermit {
    LARGE_PLANS
        .admit_apply(ashlar_provider::container_memory_percent)
        .await
}

/// Makes the plan with this `stop` flag preemptible for as long as the result exists. The flag is set, which cancels
/// the plan, when another large plan has to wait for memory and is not preemptible itself.
pub fn make_preemptible(stop: &StopFlag) -> Preemptible {
    LARGE_PLANS.preemptible(stop)
}

/// A budget for constants that are evaluated outside a run.
fn process_budget() -> Arc<Budget> {
    let limits = PROCESS_LIMITS.get().copied().unwrap_or_default();
    new_budget(limits, &StopFlag::new(), BudgetUse::Constants)
}

/// The kind of evaluation that a budget limits.
#[derive(Clone, Copy, PartialEq, Eq)]
enum BudgetUse {
    Plan,
    Apply,
    Constants,
}

fn new_budget(limits: EvaluationLimits, stop: &StopFlag, usage: BudgetUse) -> Arc<Budget> {
    let grace = match usage {
        BudgetUse::Apply => APPLY_GRACE,
        BudgetUse::Plan | BudgetUse::Constants => Duration::ZERO,
    };
    let monitor = SystemMonitor {
        start: Instant::now(),
        stop: stop.clone(),
        grace,
        admission: (usage == BudgetUse::Plan).then(OnceLock::new),
    };
    Arc::new(Budget::new(limits, monitor))
}

/// Connects a run's [`Budget`] to the clock, the stop flag and the limit on large plans.
struct SystemMonitor {
    start: Instant,
    stop: StopFlag,
    /// How long evaluation may continue after `stop` is set.
    grace: Duration,
    /// The plan's permit, which is requested once, when the plan becomes large. The inner `None` means that the
    /// wait timed out.
    ///
    /// The outer `None` means that this is not a plan, and never waits. An apply obtains its permit before it begins,
    /// because it must not wait while operations are in progress.
    admission: Option<OnceLock<Option<LargePlanPermit>>>,
}

impl RunMonitor for SystemMonitor {
    fn now(&self) -> Duration {
        self.start.elapsed()
    }

    fn admit_large(&self) -> bool {
        let Some(admission) = &self.admission else {
            return true;
        };
        admission.get_or_init(|| LARGE_PLANS.admit(&self.stop)).is_some()
    }

    fn cancellation_grace(&self) -> Option<Duration> {
        self.stop.is_set().then_some(self.grace)
    }
}

/// Reports an exceeded limit once. Every evaluation after the limit was reached fails with a copy of the budget's error.
/// This removes the copies, and inserts one error at the start that names the block.
pub(crate) fn report_limit_error(budget: &Budget, sources: &Sources, diags: &mut Diags) {
    let Some(mut error) = budget.error() else {
        return;
    };
    if let Some(block) = error.subject.and_then(|span| enclosing_block(sources, span)) {
        error.detail = format!("In {block}: {}", error.detail);
    }

    let is_copy = |diag: &Diag| is_limit_error(diag) || is_cancellation(diag) || is_memory_shortage(diag);
    let others = std::mem::take(diags).into_iter().filter(|diag| !is_copy(diag));
    *diags = [error].into_iter().chain(others).collect();
}
