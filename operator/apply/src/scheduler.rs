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
    stop_deadlines::StopDeadlines,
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

/// Like [`apply_with_hooks`], but first runs the *preflight*, the phase before the first change. It *renews* the
/// providers' arguments, such as credentials, by reading the data sources that supply them again.
pub async fn apply_with_preflight(
    inputs: Inputs<'_>,
    hooks: &dyn Hooks,
    preflight: &dyn Preflight,
) -> ApplyResult {
    boxed_apply(inputs, hooks, Some(preflight)).await
}

/// Boxes the apply's future, so that its code is compiled in this crate. Otherwise it would be compiled in the crate
/// that polls it, which may be optimized for size.
#[inline(never)]
fn boxed_apply<'a>(
    inputs: Inputs<'a>,
    hooks: &'a dyn Hooks,
    preflight: Option<&'a dyn Preflight>,
) -> BoxFuture<'a, ApplyResult> {
    Box::pin(apply_and_save(inputs, hooks, preflight))
}

/// How the steps of an apply ended.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Completion {
    /// The preflight failed or was stopped, so nothing was changed or saved.
    NotBegun,
    /// The apply was halted before all steps had run.
    Interrupted,
    /// Every step ran, or was skipped because a dependency failed.
    Finished,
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

    let instances = FinalValues::default();
    // `FinalValues` holds the values of applied instances. The renewal of credentials runs before any instance is
    // applied, so it gets an empty set. It cannot do without one, because `terraform.applying` would then be false.
    let no_instances = FinalValues::default();
    let context = ApplyContext::new(&inputs, &instances, hooks);

    let mut diags = Diags::new();
    let steps = async {
        match preflight {
            Some(preflight) => {
                Box::pin(run_supervised(
                    &inputs,
                    &context,
                    preflight,
                    &no_instances,
                    &mut diags,
                ))
                .await
            }
            None => run_steps(&context, None, inputs.patience, &mut diags).await,
        }
    };
    let completion = context.engine.with_renewals(steps).await;
    context.engine.close().await;
    if completion == Completion::NotBegun {
        return not_started(&plan.previous_state, diags);
    }

    if completion == Completion::Finished && !diags.has_errors() {
        context.forget_missing_objects();
    }

    let checks = match plan.options.mode {
        // A refresh-only apply stores the state that was refreshed during planning, so the plan's results apply.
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
        interrupted: completion == Completion::Interrupted,
        counts,
    }
}

/// The result of an apply that changed nothing. If `diags` has no error, the apply was stopped.
fn not_started(state: &State, diags: Diags) -> ApplyResult {
    ApplyResult {
        state: state.clone(),
        kept: Persistence::State,
        interrupted: !diags.has_errors(),
        diags,
        counts: Counts::default(),
    }
}

/// Like [`run_steps`], but runs the preflight first, and has a [`Supervisor`] configure the providers.
async fn run_supervised<'a>(
    inputs: &Inputs<'a>,
    context: &ApplyContext<'a>,
    preflight: &dyn Preflight,
    no_instances: &'a FinalValues,
    diags: &mut Diags,
) -> Completion {
    let ApplyContext { engine, plan, .. } = context;
    let engine_with = |instances| {
        let values = Values::new(
            inputs.tree,
            inputs.variables,
            inputs.schemas,
            &plan.options.workspace,
            Some(instances),
            inputs.caps,
        );
        engine.with_values(values)
    };
    // Renewed values are evaluated apart from the apply's own. `first` is used before any change. `late` also sees the
    // applied instances, for the providers that depend on them. See `renewal/mod.rs`.
    let first = engine_with(no_instances);
    let late = engine_with(context.instances);

    let provider_inputs =
        ProviderInputs::of_renewed(engine.tree, engine.schemas, plan, configured_providers(plan));
    let renewal = Renewal::new(&first, plan, &provider_inputs);
    let supervisor = Supervisor::new(context, preflight, &renewal, &late);

    let prepared = supervisor.prepare().await;
    let has_begun = prepared.is_ok();
    let (Ok(new) | Err(new)) = prepared;
    diags.extend(new);

    let completion = if has_begun {
        run_steps(context, Some(&supervisor), inputs.patience, diags).await
    } else {
        Completion::NotBegun
    };
    diags.extend(engine.release_all().await);
    completion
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

/// Runs all steps, and saves the state whenever a save is due.
async fn run_steps(
    context: &ApplyContext<'_>,
    supervisor: Option<&Supervisor<'_, '_>>,
    grace: GracePeriods,
    diags: &mut Diags,
) -> Completion {
    let engine = &context.engine;
    report_imports(context);
    if context.needs_initial_save {
        // After a crash, the journal is replayed over the stored state, so that state must already have the planner's
        // edits, such as moves. Otherwise the replay would add a moved object at its new address while it still exists
        // at the old one. If this save fails, no change starts.
        context.state_writer.save().await;
    }

    let mut walk = step_graph(context.plan).walk();
    let mut deadlines = StopDeadlines::new(context.stop, engine.outside, grace);
    let mut completion = Completion::Finished;
    let mut running = FuturesUnordered::new();
    let mut saving = Fuse::terminated();
    // Canceling or killing providers runs concurrently with the steps, so that late results are still recorded.
    let mut shutdown = Fuse::terminated();

    loop {
        deadlines.notice_request();

        // Start the steps that are ready.
        while running.len() < engine.max_started()
            && let Some(ready) = walk.next_ready()
        {
            let halted = context.is_halted();
            let (ReadyNode::Run(id) | ReadyNode::Skip(id)) = ready;
            let is_runnable = matches!(ready, ReadyNode::Run(_));
            // Ephemeral resources are closed even after a failure or a stop request.
            if is_release(context.plan, id) || (is_runnable && !halted) {
                running.push(async move {
                    match supervisor {
                        Some(supervisor) => (id, Box::pin(supervisor.run_step(id)).await),
                        None => (id, context.run_step(id).await),
                    }
                });
                continue;
            }
            // The step is skipped, either because a dependency failed or because the apply is halted.
            if is_runnable {
                completion = Completion::Interrupted;
            }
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
            return completion;
        }

        // Wait for a step, the save or the shutdown to finish, or for the next check.
        let save_due_in = if is_saving {
            None
        } else {
            context.state_writer.due_in()
        };
        let wait = save_due_in.unwrap_or(POLL_INTERVAL_MS).clamp(1, POLL_INTERVAL_MS);
        let mut timer = engine.outside.pause(wait).fuse();
        let mut next = running.select_next_some();
        select_biased! {
            (id, result) = next => {
                let succeeded = result.is_ok();
                match result {
                    Err(warnings) if is_abandoned(context, &warnings) => {
                        diags.extend(warnings);
                        completion = Completion::Interrupted;
                    }
                    result => diags.extend(step_diagnostics(result)),
                }
                walk.done(&id, succeeded);
            }
            () = saving => {}
            _ = shutdown => {}
            () = timer => {}
        }

        if deadlines.take_cancel() {
            // Provisioners cannot be canceled gracefully, so they are killed now.
            shutdown = join(engine.stop_providers(), context.provisioners.stop())
                .boxed()
                .fuse();
        }
        let is_shutdown_running = !shutdown.is_terminated();
        if deadlines.take_kill(is_shutdown_running) {
            shutdown = join(engine.end_providers(), context.provisioners.stop())
                .boxed()
                .fuse();
        }
    }
}

/// Whether a step that failed with these diagnostics only gave up its change because the apply was halted.
fn is_abandoned(context: &ApplyContext<'_>, diags: &Diags) -> bool {
    !diags.has_errors() && context.has_abandoned_change.load(Ordering::Relaxed)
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
