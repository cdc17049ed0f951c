//! Starts steps as they become ready, saves the state concurrently, and handles stop requests.

use std::sync::atomic::Ordering;

use ashlar_diag::{Diag, Diags};
use ashlar_graph::{Graph, ReadyNode};
use ashlar_plan::{FinalValues, Hooks, Mode, NoHooks, Op, Plan, StepId, Values};
use ashlar_port::Activity;
use ashlar_state::State;
use futures::future::{BoxFuture, Fuse, FusedFuture, join};
use futures::{FutureExt, StreamExt, select_biased, stream::FuturesUnordered};

use crate::{
    ApplyResult, Counts, GracePeriods, Inputs, Persistence, Preflight,
    check_results::check_results,
    model::cycle_error,
    preflight::{Supervisor, configured_providers},
    renewal::{ProviderInputs, Renewal},
    steps::{ApplyContext, StepResult},
};

/// The interval at which the scheduler checks for a stop request.
const POLL_INTERVAL_MS: u64 = 500;

/// Applies a plan. Saves the state before it returns, even if steps failed.
pub async fn apply(inputs: Inputs<'_>) -> ApplyResult {
    apply_with_hooks(inputs, &NoHooks).await
}

/// Like [`apply`], for a plan that was created with these hooks.
pub async fn apply_with_hooks(inputs: Inputs<'_>, hooks: &dyn Hooks) -> ApplyResult {
    boxed_apply(inputs, hooks, None).await
}

/// Like [`apply_with_hooks`], with renewed provider arguments.
pub async fn apply_with_preflight(
    inputs: Inputs<'_>,
    hooks: &dyn Hooks,
    preflight: &dyn Preflight,
) -> ApplyResult {
    boxed_apply(inputs, hooks, Some(preflight)).await
}

/// An `async fn` is compiled in the crate that polls it, which may be optimized for size. Boxing compiles the apply in
/// this crate instead.
#[inline(never)]
fn boxed_apply<'a>(
    inputs: Inputs<'a>,
    hooks: &'a dyn Hooks,
    preflight: Option<&'a dyn Preflight>,
) -> BoxFuture<'a, ApplyResult> {
    Box::pin(apply_and_save(inputs, hooks, preflight))
}

async fn apply_and_save(
    inputs: Inputs<'_>,
    hooks: &dyn Hooks,
    preflight: Option<&dyn Preflight>,
) -> ApplyResult {
    let plan = inputs.plan;
    if plan.errored {
        let detail = "The plan is incomplete because planning failed. Fix the errors and create a new plan.";
        return not_started(
            &plan.prior_state,
            Diag::error("Cannot apply incomplete plan", detail).into(),
        );
    }

    // The second table is empty. Its presence makes `terraform.applying` true in the renewal.
    let (instances, no_instances) = (FinalValues::default(), FinalValues::default());
    let context = ApplyContext::new(&inputs, &instances, hooks);
    let mut diags = Diags::new();
    let steps = async {
        match preflight {
            Some(preflight) => {
                let values = [&no_instances, &instances].map(|instances| {
                    let (variables, workspace) = (inputs.variables, &plan.options.workspace);
                    Values::new(
                        inputs.tree,
                        variables,
                        inputs.schemas,
                        workspace,
                        Some(instances),
                        inputs.caps,
                    )
                });
                Box::pin(run_supervised(
                    &context,
                    preflight,
                    values,
                    inputs.patience,
                    &mut diags,
                ))
                .await
            }
            None => Some(run_steps(&context, None, inputs.patience, &mut diags).await),
        }
    };
    let interrupted = context.engine.with_renewals(steps).await;
    context.engine.close().await;
    let Some(interrupted) = interrupted else {
        return not_started(&plan.previous_state, diags);
    };

    let checks = match plan.options.mode {
        // The refresh took place during planning, so the planned results describe the state that is stored.
        Mode::RefreshOnly => check_results(&plan.checks),
        Mode::Normal | Mode::Destroy => check_results(&context.checks.lock()),
    };
    if context.state_writer.read(|state| state.check_results != checks) {
        context.state_writer.update(|state| state.check_results = checks);
    }
    let counts = *context.counts.lock();
    let (state, persistence, errors) = context.state_writer.finish().await;
    diags.extend(errors);
    diags.extend(plan.options.selection.apply_warning());
    ApplyResult {
        state,
        kept: persistence,
        diags,
        interrupted,
        counts,
    }
}

/// Without an error, the apply was stopped.
fn not_started(state: &State, diags: Diags) -> ApplyResult {
    ApplyResult {
        state: state.clone(),
        kept: Persistence::State,
        interrupted: !diags.has_errors(),
        diags,
        counts: Counts::default(),
    }
}

/// Like [`run_steps`], but returns `None` if the apply did not begin.
async fn run_supervised<'a>(
    context: &ApplyContext<'a>,
    preflight: &dyn Preflight,
    values: [Values<'a>; 2],
    grace: GracePeriods,
    diags: &mut Diags,
) -> Option<bool> {
    let (engine, plan) = (&context.engine, context.plan);
    let [first, late] = values.map(|values| engine.with_values(values));
    let inputs = ProviderInputs::of_renewed(engine.tree, engine.schemas, plan, configured_providers(plan));
    let renewal = Renewal::new(&first, plan, &inputs);
    let supervisor = Supervisor::new(context, preflight, &renewal, &late);

    let prepared = supervisor.prepare().await;
    let has_begun = prepared.is_ok();
    let (Ok(new) | Err(new)) = prepared;
    diags.extend(new);

    let interrupted = match has_begun {
        true => Some(run_steps(context, Some(&supervisor), grace, diags).await),
        false => None,
    };
    diags.extend(engine.release_all().await);
    interrupted
}

/// Returns a step's diagnostics. Adds an error if the step failed without one, so that the apply cannot appear
/// successful.
pub(crate) fn step_diagnostics(result: StepResult) -> Diags {
    let failed = result.is_err();
    let (Ok(mut diags) | Err(mut diags)) = result;
    if failed && !diags.has_errors() {
        let detail = "A step failed without reporting an error, and the steps that depend on it were \
            skipped. This is a bug in Ashlar. Create a new plan to see the remaining changes.";
        diags.push(Diag::error("Step failed without an error", detail));
    }
    diags
}

/// Runs all steps. Returns `true` if the apply was interrupted.
async fn run_steps(
    context: &ApplyContext<'_>,
    supervisor: Option<&Supervisor<'_, '_>>,
    grace: GracePeriods,
    diags: &mut Diags,
) -> bool {
    let (engine, stop) = (&context.engine, context.stop);
    report_imports(context);
    if context.needs_initial_save {
        // Crash safety: the journal is replayed over the stored state, so save the planner's changes first.
        // Otherwise the outcome of a moved object would duplicate it at its new address. If this save fails, no
        // change starts.
        context.state_writer.save().await;
    }
    let mut walk = step_graph(context.plan).walk();
    let mut running = FuturesUnordered::new();
    let mut saving = Fuse::terminated();
    // Canceling or killing providers runs concurrently with the steps, so that late results are still recorded.
    let mut shutdown = Fuse::terminated();
    let mut stopping = false;
    let mut cancel_at = None;
    let mut kill_at = None;
    let mut has_killed = false;
    let mut interrupted = false;
    loop {
        if stop.is_set() && !stopping {
            stopping = true;
            let now = engine.outside.monotonic_ms();
            let grace = stop.grace().map_or(grace, |[ask_after_ms, end]| GracePeriods {
                ask_after_ms,
                end_after_ms: Some(end),
            });
            cancel_at = Some(now.saturating_add(grace.ask_after_ms));
            kill_at = grace.end_after_ms.map(|after| now.saturating_add(after));
        }
        while running.len() < engine.max_started()
            && let Some(ready) = walk.next_ready()
        {
            let halted = context.is_halted();
            let (ReadyNode::Run(id) | ReadyNode::Skip(id)) = ready;
            // Ephemeral resources are closed even after a failure or a stop request.
            if is_release(context.plan, id) || (matches!(ready, ReadyNode::Run(_)) && !halted) {
                running.push(async move {
                    match supervisor {
                        Some(supervisor) => (id, Box::pin(supervisor.run_step(id)).await),
                        None => (id, context.run_step(id).await),
                    }
                });
                continue;
            }
            interrupted |= matches!(ready, ReadyNode::Run(_));
            walk.done(&id, false);
        }
        if saving.is_terminated() && context.state_writer.due_in() == Some(0) {
            saving = context.state_writer.save().boxed().fuse();
        }
        let is_saving = !saving.is_terminated();
        if running.is_empty() && !is_saving {
            if !walk.is_finished() {
                diags.push(cycle_error());
            }
            return interrupted;
        }
        let wait = if is_saving {
            POLL_INTERVAL_MS
        } else {
            let due_in = context.state_writer.due_in();
            due_in.map_or(POLL_INTERVAL_MS, |ms| ms.min(POLL_INTERVAL_MS))
        };
        let mut timer = engine.outside.pause(wait.max(1)).fuse();
        let mut next = running.select_next_some();
        select_biased! {
            (id, result) = next => {
                let succeeded = result.is_ok();
                match result {
                    Err(warnings) if !warnings.has_errors() && context.has_abandoned_change.load(Ordering::Relaxed) => {
                        diags.extend(warnings);
                        interrupted = true;
                    }
                    result => diags.extend(step_diagnostics(result)),
                }
                walk.done(&id, succeeded);
            }
            () = saving => {}
            _ = shutdown => {}
            () = timer => {}
        }
        if cancel_at.is_some_and(|deadline| deadline <= engine.outside.monotonic_ms()) {
            cancel_at = None;
            // Provisioners cannot be canceled gracefully, so they are killed now.
            shutdown = join(engine.stop_providers(), context.provisioners.stop())
                .boxed()
                .fuse();
        }
        // A second stop request skips the grace period.
        if stop.is_kill_requested() && !has_killed {
            kill_at = Some(0);
        }
        let now = engine.outside.monotonic_ms();
        if kill_at.is_some_and(|deadline| deadline <= now) && (!has_killed || shutdown.is_terminated()) {
            // Repeat after an interval, to kill providers that were still starting.
            (cancel_at, kill_at, has_killed) = (None, Some(now.saturating_add(POLL_INTERVAL_MS)), true);
            shutdown = join(engine.end_providers(), context.provisioners.stop())
                .boxed()
                .fuse();
        }
    }
}

/// Reports and counts imports. They have no steps, because the planner already added their objects to the state.
fn report_imports(context: &ApplyContext<'_>) {
    for change in &context.plan.changes {
        let Some(importing) = &change.importing else {
            continue;
        };
        let display_id = importing.display_id();
        let progress =
            context
                .engine
                .start_progress(&change.address, None, Activity::Import, display_id.clone());
        progress.completed(display_id);
        context.counts.lock().imported += 1;
    }
}

fn is_release(plan: &Plan, id: StepId) -> bool {
    let step = plan.steps.get(id.0 as usize);
    step.is_some_and(|step| matches!(step.op, Op::Release(_)))
}

fn step_graph(plan: &Plan) -> Graph<StepId> {
    let mut graph = Graph::new();
    for (step, id) in plan.steps.iter().zip(0..) {
        let node = graph.insert(StepId(id));
        for after in &step.after {
            let dependency = graph.index_of(after).unwrap_or_else(|| graph.insert(*after));
            graph.link(node, dependency);
        }
    }
    graph
}
