//! Turns the results of the walk into a plan.

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_addr::ConfigResource;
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
    graph::{GraphInputs, Node, order::DependencyOrder, subgraphs::refresh_only_subgraph},
    model::{
        Action, Change, CheckStatus, DeferredChange, FunctionResults, Mode, Plan, Step, resource_schema,
    },
    objchange::mark_sensitive,
    runtime::Deferrals,
};

/// The results of a walk, with their steps and deferred changes.
pub(super) type Scheduled = (WalkResults, Vec<Step>, Vec<DeferredChange>);

/// Sorts and checks the results, removes the deferred changes, and builds the steps. A plan with errors has no steps.
pub(super) fn schedule(
    runner: &WalkRunner<'_>,
    inputs: &GraphInputs<'_>,
    results: &mut WalkResults,
    deferrals: &Deferrals,
) -> (Vec<Step>, Vec<DeferredChange>) {
    let mode = runner.inputs.options.mode;
    let deferred = split_deferred(results, deferrals, runner);
    let WalkResults {
        changes,
        drift,
        invocations,
        diags,
        ..
    } = results;
    let mut graph = Cow::Borrowed(runner.graph);
    if mode == Mode::Destroy {
        let removed = changes.iter().map(|change| change.address.resource.clone());
        graph = Cow::Owned(runner.destroy_graph(removed));
    } else if !deferrals.is_empty() {
        graph = Cow::Owned(graph.subgraph(|node| !deferrals.covers(node)));
        remove_deferred_actions(invocations, changes, &deferred.unfinished);
    }
    // A declaration that was skipped or deferred may still have instances.
    let has_errors = diags.has_errors();
    let status = |node: &Node| {
        if has_errors && !results.reached.contains(node) || !graph.contains(node) || deferrals.affects(node) {
            CheckStatus::Unknown
        } else {
            CheckStatus::Pass
        }
    };
    add_empty_declarations(inputs.tree, status, &mut results.checks);
    changes.sort_by_cached_key(|change| (change.address.clone(), change.deposed));
    // Except in refresh-only mode, the changes already report the moves.
    drift.retain(|change| change.action != Action::NoOp || mode == Mode::RefreshOnly);
    if has_errors && mode == Mode::RefreshOnly {
        drift.extend(unrefreshed_moves(runner, drift));
    }
    drift.sort_by(|a, b| a.address.cmp(&b.address));
    invocations.sort_by_cached_key(|invocation| (invocation.caller(), invocation.action.clone()));
    diags.extend(duplicate_errors(changes));
    diags.extend(forget_warning(changes));
    if diags.has_errors() {
        return (Vec::new(), deferred.changes);
    }
    let stored: Vec<Arc<[ConfigResource]>> = changes
        .iter()
        .map(|change| stored_dependencies(change, &results.refreshed, runner.order))
        .collect();
    if mode == Mode::RefreshOnly {
        graph = Cow::Owned(refresh_only_subgraph(&graph, inputs.tree));
    }
    let step_inputs = steps::StepInputs {
        graph_inputs: inputs,
        changes,
        invocations,
        mode,
        unfinished: &deferred.unfinished,
    };
    let built = steps::build(&graph, &step_inputs, &stored);
    (diags.take(built).unwrap_or_default(), deferred.changes)
}

/// The drift entries of the moved objects that an error prevented from being refreshed.
fn unrefreshed_moves(runner: &WalkRunner<'_>, drift: &[Change]) -> Vec<Change> {
    let reported = BTreeSet::from_iter(drift.iter().map(|change| &change.address));
    let moves = runner.moves.from.iter();
    moves
        .filter(|(to, _)| to.resource.resource.mode == ashlar_addr::Mode::Managed && !reported.contains(to))
        .filter_map(|(to, from)| {
            let provider = runner.state.resources.get(&to.resource)?.provider_of(&to.key);
            let schema =
                resource_schema(runner.inputs.schemas, &provider.provider, &to.resource.resource).ok()?;
            let value = mark_sensitive(
                &schema.block,
                decode_object(runner.state.current(to)?, schema).ok()?,
            );
            Some(Change {
                previous_address: Some(from.clone()),
                ..Change::new(to.clone(), provider, Action::NoOp, value.clone(), value)
            })
        })
        .collect()
}

pub(super) fn assemble_plan(
    inputs: Inputs<'_>,
    results: WalkResults,
    steps: Vec<Step>,
    deferred: Vec<DeferredChange>,
) -> PlanResult {
    let mut diags = results.diags;
    let errored = diags.has_errors();
    let declared = &inputs.tree.root().variables;
    let is_ephemeral_variable = |name: &str| declared.get(name).is_some_and(|variable| variable.ephemeral);
    let mut variables = inputs.variables;
    variables.retain(|name, _| !is_ephemeral_variable(name));
    let mut plan = Plan {
        options: inputs.options,
        config: inputs.files,
        modules: inputs
            .tree
            .members
            .iter()
            .filter(|(path, _)| !path.is_root())
            .map(|(path, member)| (path.clone(), member.folder.clone()))
            .collect(),
        packages: inputs.packages,
        variables,
        given_again: inputs.given_again,
        given: BTreeMap::new(),
        previous_state: inputs.state,
        prior_state: results.refreshed,
        changes: results.changes,
        deferred,
        drift: results.drift,
        outputs: results.outputs,
        checks: results.checks,
        steps,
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
        let before = |(file, _): &&(Arc<str>, Arc<str>)| !file.contains('/') && *file < name;
        let index = plan.config.iter().take_while(before).count();
        diags = locate::in_file(diags, &plan.generated, &text);
        plan.config.insert(index, (name, text.into()));
        diags.push(generation_warning());
    }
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
