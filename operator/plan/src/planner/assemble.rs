//! Turns the results of the walk into a plan.
//!
//! The *walk* has visited every node of the graph, and has collected the changes in the order in which they were
//! planned. [`build_schedule`] sorts the changes, sets aside those that are *deferred* to a later plan, and orders the
//! others into steps. [`assemble_plan`] then builds the [`Plan`].
//!
//! The two functions are separate because of the *minimal refresh*, which reads only the objects that can affect the
//! plan. It needs the steps before it knows whether the walk must be repeated.

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_addr::{ConfigResource, ResourceInstance};
use ashlar_diag::{Diag, Diags};
use ashlar_state::{State, decode_object};

use super::{
    checks::add_empty_declarations,
    deferred::split_deferred,
    generate::{generated_file, generation_warning, locate},
    inputs::{Inputs, PlanResult},
    removed::forget_warning,
    steps,
    walk::{destroy_triggers::remove_deferred_actions, results::WalkResults},
    walk_runner::WalkRunner,
};
use crate::{
    analysis::retained,
    graph::{GraphInputs, Node, order::DependencyOrder, subgraphs::refresh_only_subgraph},
    model::{
        Action, Change, CheckStatus, DeferredChange, FunctionResults, Mode, Plan, Step, resource_schema,
    },
    objchange::mark_sensitive,
    runtime::Deferrals,
};

/// The work that a plan applies, and the work that it leaves to a later plan.
#[derive(Default)]
pub(super) struct Schedule {
    pub(super) steps: Vec<Step>,
    pub(super) deferred: Vec<DeferredChange>,
}

/// The results of a walk, with the schedule that was built from them.
pub(super) struct ScheduledWalk {
    pub(super) results: WalkResults,
    pub(super) schedule: Schedule,
}

/// Sorts and checks the results, removes the deferred changes, and builds the steps. A plan with errors has no steps.
pub(super) fn build_schedule(
    runner: &WalkRunner<'_>,
    inputs: &GraphInputs<'_>,
    results: &mut WalkResults,
    deferrals: &Deferrals,
) -> Schedule {
    let mode = runner.inputs.options.mode;
    let deferred = split_deferred(results, deferrals, runner);

    // Restrict the graph to the nodes that the apply evaluates.
    let mut graph = Cow::Borrowed(runner.graph);
    if mode == Mode::Destroy {
        let removed = results
            .changes
            .iter()
            .map(|change| change.address.resource.clone());
        graph = Cow::Owned(runner.destroy_graph(removed));
    } else if !deferrals.is_empty() {
        graph = Cow::Owned(graph.subgraph(|node| !deferrals.covers(node)));
        remove_deferred_actions(&mut results.invocations, &results.changes, &deferred.unfinished);
    }

    // A block that declares conditions but has no checked instances normally passes. But if the block was skipped or
    // deferred, it may have instances that the walk did not check, so its status is unknown.
    let has_errors = results.diags.has_errors();
    let status = |node: &Node| {
        let is_skipped = has_errors && !results.reached.contains(node);
        if is_skipped || !graph.contains(node) || deferrals.affects(node) {
            CheckStatus::Unknown
        } else {
            CheckStatus::Pass
        }
    };
    add_empty_declarations(inputs.tree, status, &mut results.checks);

    // A drift entry with the action `NoOp` only reports a move. It is needed only in refresh-only mode, because in
    // other modes `results.changes` already reports the move.
    results
        .drift
        .retain(|change| change.action != Action::NoOp || mode == Mode::RefreshOnly);
    if has_errors && mode == Mode::RefreshOnly {
        results.drift.extend(unrefreshed_moves(runner, &results.drift));
    }

    sort_results(results);
    results.diags.extend(duplicate_errors(&results.changes));
    results.diags.extend(forget_warning(&results.changes));
    if results.diags.has_errors() {
        return Schedule {
            steps: Vec::new(),
            deferred: deferred.changes,
        };
    }

    let stored: Vec<Arc<[ConfigResource]>> = results
        .changes
        .iter()
        .map(|change| stored_dependencies(change, &results.refreshed, runner.order))
        .collect();
    if mode == Mode::RefreshOnly {
        graph = Cow::Owned(refresh_only_subgraph(&graph, inputs.tree));
    }
    let step_inputs = steps::StepInputs {
        graph_inputs: inputs,
        changes: &results.changes,
        invocations: &results.invocations,
        mode,
        unfinished: &deferred.unfinished,
    };
    let built = steps::build(&graph, &step_inputs, &stored);

    Schedule {
        steps: results.diags.take(built).unwrap_or_default(),
        deferred: deferred.changes,
    }
}

/// Makes the plan independent of the order in which the concurrent visits finished.
fn sort_results(results: &mut WalkResults) {
    let WalkResults {
        changes,
        drift,
        invocations,
        ..
    } = results;
    changes.sort_by_cached_key(|change| (change.address.clone(), change.deposed));
    drift.sort_by(|a, b| a.address.cmp(&b.address));
    invocations.sort_by_cached_key(|invocation| (invocation.caller(), invocation.action.clone()));
}

/// The drift entries of the moved objects that an error prevented from being refreshed.
fn unrefreshed_moves(runner: &WalkRunner<'_>, drift: &[Change]) -> Vec<Change> {
    let reported: BTreeSet<_> = drift.iter().map(|change| &change.address).collect();
    let moves = runner.moves.from.iter();
    moves
        .filter(|(to, _)| to.resource.resource.mode == ashlar_addr::Mode::Managed && !reported.contains(to))
        .filter_map(|(to, from)| move_entry(runner, from, to))
        .collect()
}

/// The drift entry that reports only the move of a stored object. Returns `None` if the object cannot be decoded.
fn move_entry(runner: &WalkRunner<'_>, from: &ResourceInstance, to: &ResourceInstance) -> Option<Change> {
    let provider = runner.state.resources.get(&to.resource)?.provider_of(&to.key);
    let schema = resource_schema(runner.inputs.schemas, &provider.provider, &to.resource.resource).ok()?;
    let decoded = decode_object(runner.state.current(to)?, schema).ok()?;
    let value = mark_sensitive(&schema.block, decoded);

    Some(Change {
        previous_address: Some(from.clone()),
        ..Change::new(to.clone(), provider, Action::NoOp, value.clone(), value)
    })
}

/// Combines the inputs and the results into the plan.
pub(super) fn assemble_plan(inputs: Inputs<'_>, scheduled: ScheduledWalk) -> PlanResult {
    let ScheduledWalk { results, schedule } = scheduled;
    let mut diags = results.diags;
    let errored = diags.has_errors();

    let declared = &inputs.tree.root().variables;
    let is_ephemeral_variable = |name: &str| declared.get(name).is_some_and(|variable| variable.ephemeral);
    let mut variables = inputs.variables;
    variables.retain(|name, _| !is_ephemeral_variable(name));

    let members = inputs.tree.members.iter();
    let modules = members
        .filter(|(path, _)| !path.is_root())
        .map(|(path, member)| (path.clone(), member.folder.clone()))
        .collect();

    let mut plan = Plan {
        options: inputs.options,
        config: inputs.files,
        modules,
        packages: inputs.packages,
        variables,
        given_again: inputs.given_again,
        given: BTreeMap::new(),
        previous_state: inputs.state,
        prior_state: results.refreshed,
        changes: results.changes,
        deferred: schedule.deferred,
        drift: results.drift,
        outputs: results.outputs,
        checks: results.checks,
        steps: schedule.steps,
        providers: inputs.pins,
        functions: FunctionResults::default(),
        timestamp: inputs.timestamp,
        errored,
        invocations: results.invocations,
        generated: results.generated,
        module_outputs: results.module_outputs,
    };

    if let (Some(name), Some(text)) = (inputs.generate, generated_file(&plan)) {
        // Insert the file in sorted position, so that the plan equals one created after the file is written.
        let sorts_earlier = |file: &str| !file.contains('/') && *file < *name;
        let index = plan
            .config
            .iter()
            .take_while(|(file, _)| sorts_earlier(file))
            .count();
        diags = locate::in_file(diags, &plan.generated, &text);
        plan.config.insert(index, (name, text.into()));
        diags.push(generation_warning());
    }

    diags.extend(retained::warning(&plan));
    PlanResult {
        plan: Some(plan),
        diags,
        listings: Vec::new(),
    }
}

/// Guards against a planner bug: two changes to one object would be applied in an undefined order. `changes` must be
/// sorted.
fn duplicate_errors(changes: &[Change]) -> Diags {
    let pairs = changes.windows(2).filter_map(|pair| match pair {
        [one, other] if (&one.address, one.deposed) == (&other.address, other.deposed) => Some(one),
        _ => None,
    });
    let error = |change: &Change| {
        let detail = format!(
            "The plan contains two changes for {} and cannot be applied. This is a bug in Ashlar.",
            change.address
        );
        Diag::error("Duplicate planned change", detail)
    };

    pairs.map(error).collect()
}

/// The dependencies that order a change: those in the state for an existing managed object, and otherwise those in the
/// configuration.
fn stored_dependencies(change: &Change, state: &State, order: &DependencyOrder) -> Arc<[ConfigResource]> {
    if matches!(change.action, Action::Read | Action::Create) {
        return order.dependencies(&change.address.resource.config());
    }
    match state.object(&change.address, change.deposed) {
        Some(object) => object.dependencies.clone(),
        None => change.dependencies.clone(),
    }
}
