//! The stages from the inputs to a finished plan.

use std::borrow::Cow;

use ashlar_addr::{AbsResource, ConfigResource, InstanceKey};
use ashlar_diag::Diags;
use ashlar_state::State;
use futures::future::BoxFuture;

use super::{
    assemble::{Schedule, ScheduledWalk, assemble_plan, build_schedule},
    diagnostics::{deduplicate, in_source_order},
    inputs::{Inputs, PlanResult},
    minimal,
    moves::{self, Moves},
    removed::RemovedBlocks,
    walk::{action_requests::undeclared_actions, refresh::RefreshPolicy},
    walk_runner::WalkRunner,
};
use crate::{
    graph::{
        GraphInputs, LAST_UNTARGETED_PASS, OrphanEdges, build_with, cycle_errors,
        order::DependencyOrder,
        orphan_provider_errors,
        subgraphs::{invoke_subgraph, query_subgraph},
    },
    model::Mode,
    runtime::{Deferrals, Hooks, NoHooks, RefreshScope, extend_or_fail, fail_on_errors},
};

/// Creates a plan.
pub async fn plan(inputs: Inputs<'_>) -> PlanResult {
    plan_with_hooks(inputs, &NoHooks).await
}

/// Like [`plan`], with hooks that its apply must also use.
pub async fn plan_with_hooks(inputs: Inputs<'_>, hooks: &dyn Hooks) -> PlanResult {
    boxed_plan(inputs, hooks).await
}

/// Boxes the planner's future, so that its code is compiled in this crate. Otherwise it would be compiled in the crate
/// that polls it, which may be optimized for size.
#[inline(never)]
fn boxed_plan<'a>(inputs: Inputs<'a>, hooks: &'a dyn Hooks) -> BoxFuture<'a, PlanResult> {
    Box::pin(validate_and_plan(inputs, hooks))
}

async fn validate_and_plan(mut inputs: Inputs<'_>, hooks: &dyn Hooks) -> PlanResult {
    let without_plan = |diags| PlanResult {
        diags,
        ..PlanResult::default()
    };

    for member in inputs.tree.members.values() {
        let errors = ashlar_config::self_referencing_expansions(&member.module);
        inputs.checked.extend(errors);
    }
    let validation = inputs.checked.clone();
    if validation.has_errors() {
        return without_plan(in_source_order(validation));
    }

    if inputs.options.mode == Mode::Destroy && hooks.refresh_scope() == RefreshScope::Changed {
        inputs.options.refresh = false;
    }

    let warning = inputs.options.selection.plan_warning();
    let mut result = plan_validated(inputs, hooks).await.unwrap_or_else(without_plan);
    result.diags.extend(warning);
    result.diags = deduplicate(result.diags, &validation);
    result
}

/// Plans a valid configuration. An `Err` means that there is not even a partial plan.
async fn plan_validated(inputs: Inputs<'_>, hooks: &dyn Hooks) -> Result<PlanResult, Diags> {
    let (state, moves) = prepare_state(&inputs, hooks).await?;

    // A *walk* is one pass over the graph. A minimal refresh plans with the stored values of some objects, and repeats
    // the walk if those values turn out to be outdated. Every other plan leaves this loop after one walk.
    let mut refresh = RefreshPolicy::new(&inputs.options, hooks);
    let mut walks = 0;
    let scheduled = loop {
        let scheduled = walk_avoiding_cycles(&inputs, &state, &moves, hooks, &refresh).await;
        walks += 1;
        match scheduled {
            Ok(ScheduledWalk { results, .. }) if minimal::needs_another_walk(&results, walks) => {
                refresh.outdated.extend(results.reads.outdated);
            }
            scheduled => break scheduled,
        }
    };

    if refresh.scope == RefreshScope::Referenced {
        hooks.refresh_finished(minimal::report(scheduled.as_ref().ok()));
    }

    let scheduled = scheduled?;
    if inputs.query {
        let results = scheduled.results;
        return Ok(PlanResult {
            plan: None,
            diags: results.diags,
            listings: results.listings.into_values().collect(),
        });
    }
    Ok(assemble_plan(inputs, scheduled))
}

/// Walks the graph. If there is a cycle that the edges to orphans may have caused, walks it again without those edges.
///
/// An *orphan* is a resource that is in the state but no longer in the configuration. The dependents of a module
/// normally wait for the module's orphans. No expression can refer to an orphan, so a cycle through these edges must
/// not prevent the plan.
async fn walk_avoiding_cycles(
    inputs: &Inputs<'_>,
    state: &State,
    moves: &Moves,
    hooks: &dyn Hooks,
    refresh: &RefreshPolicy,
) -> Result<ScheduledWalk, Diags> {
    let scheduled = walk_and_schedule(inputs, state, moves, hooks, refresh, OrphanEdges::Include).await;

    let diags = match &scheduled {
        Ok(scheduled) => &scheduled.results.diags,
        Err(diags) => diags,
    };
    let is_orphan = |resource: &AbsResource| {
        let resource = resource.config();
        inputs.tree.resource(&resource).is_none() && inputs.tree.call(&resource.module).is_some()
    };
    if diags.iter().any(ashlar_config::is_cycle) && state.resources.keys().any(is_orphan) {
        drop(scheduled);
        return walk_and_schedule(inputs, state, moves, hooks, refresh, OrphanEdges::Omit).await;
    }
    scheduled
}

/// Builds the graph, walks it and orders the changes into steps. A query runs only `list` blocks, so it has no steps.
async fn walk_and_schedule(
    inputs: &Inputs<'_>,
    state: &State,
    moves: &Moves,
    hooks: &dyn Hooks,
    refresh: &RefreshPolicy,
    orphan_edges: OrphanEdges,
) -> Result<ScheduledWalk, Diags> {
    let Inputs { tree, options, .. } = inputs;
    let graph_inputs = GraphInputs {
        tree,
        state,
        schemas: inputs.schemas,
        invoke: &options.invoke,
        refused: &inputs.refused,
        selection: &options.selection,
        // Like an apply, a destroy without a refresh visits neither imports nor orphans.
        applying: options.mode == Mode::Destroy && !options.refresh,
    };

    let build = |until| build_with(&graph_inputs, until, orphan_edges);
    let mut graph = build(None);
    if !options.invoke.is_empty() {
        graph = invoke_subgraph(&graph);
    }
    if inputs.query {
        graph = query_subgraph(&graph);
    }

    // The dependencies that the state records come from the whole configuration, even if the walk covers only a part.
    let is_partial = inputs.query || !options.selection.is_whole();
    let full_graph = is_partial.then(|| build(Some(LAST_UNTARGETED_PASS)));
    let untargeted = full_graph.as_ref().unwrap_or(&graph);
    // A cycle outside the targets is not an error. However, dependencies cannot be computed from a cyclic graph, so the
    // state would record none. The edges to orphans may cause the cycle, so try again without them.
    if is_partial && orphan_edges == OrphanEdges::Include && untargeted.sorted_indexes().is_none() {
        let retry = walk_and_schedule(inputs, state, moves, hooks, refresh, OrphanEdges::Omit);
        return Box::pin(retry).await;
    }

    let removed = RemovedBlocks::of(tree);
    let mut errors: Diags = ashlar_config::missing_provider(tree).into_iter().collect();
    errors.extend(cycle_errors(&graph));
    if options.mode == Mode::Normal {
        errors.extend(removed.validate(tree));
    }
    extend_or_fail(&mut errors, orphan_provider_errors(untargeted, &graph_inputs))?;

    // The steps do not exist yet, so planning assumes that every instance has one.
    let has_step = |_: &ConfigResource, _: &InstanceKey| true;
    let runner = WalkRunner {
        inputs,
        order: &DependencyOrder::of(full_graph.as_ref(), &graph, &graph_inputs, &has_step),
        moves,
        removed: &removed,
        state,
        graph: &graph,
        untargeted,
        hooks,
        refresh,
    };
    if refresh.scope == RefreshScope::Referenced {
        return Box::pin(minimal::plan(&runner, &graph_inputs)).await;
    }

    let (mut results, deferrals) = match options.mode {
        Mode::Destroy => (runner.destroy().await?, Deferrals::default()),
        Mode::Normal | Mode::RefreshOnly => runner.plan().await?,
    };

    results.diags.extend(inputs.checked.iter().cloned());
    let schedule = if inputs.query {
        Schedule::default()
    } else {
        build_schedule(&runner, &graph_inputs, &mut results, &deferrals)
    };
    Ok(ScheduledWalk { results, schedule })
}

/// Applies the moves to the state, and checks the targets and the requested actions.
async fn prepare_state<'i>(
    inputs: &'i Inputs<'_>,
    hooks: &dyn Hooks,
) -> Result<(Cow<'i, State>, Moves), Diags> {
    let mut state = Cow::Borrowed(&inputs.state);
    if state.lineage.is_empty() {
        // The first plan chooses the lineage that its apply will write.
        state.to_mut().lineage = inputs.outside.uuid();
    }

    let moves = moves::apply(inputs.tree, &mut state, inputs.schemas, inputs.providers).await?;

    let mut errors = undeclared_actions(inputs.tree, &inputs.options.invoke);
    if hooks.only_reads() {
        errors.take(Box::pin(moves.check_imports(inputs)).await);
    } else {
        let selection = &inputs.options.selection;
        errors.extend(selection.move_errors(&moves.from, |resource| moves.span_of(resource)));
    }

    fail_on_errors(&mut errors)?;
    Ok((state, moves))
}
