//! The stages from the inputs to a finished plan.

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    sync::Arc,
};

use ashlar_addr::{AbsResource, ConfigResource, Module, Provider as ProviderAddr};
use ashlar_config::Tree;
use ashlar_diag::{Diag, Diags, Span};
use ashlar_eval::CheckRule;
use ashlar_funcs::Caps;
use ashlar_graph::Graph;
use ashlar_port::{Outside, Progress, Providers};
use ashlar_state::State;
use ashlar_value::Value;
use futures::future::join_all;

use crate::{
    graph::{
        node::{Node, Sight, build, build_whole, cycle_faults, missing_provider, provider_faults},
        order::Order,
    },
    model::{
        Action, Change, CheckStatus, FunctionResults, Mode, Options, PackagePin, Plan, ProviderPin, Schemas,
        Step,
    },
    planner::{
        deferred, destroy,
        generate::{generated_file, locate, remark},
        moves,
        removed::Removed,
        steps,
        walk::{Found, Listing, lists},
        walk_runner::{Refresh, Way},
    },
    runtime::{
        actions,
        ephemeral::is_ephemeral,
        hooks::{Hooks, NoHooks},
        module_nodes::add_vacant,
    },
};

/// The inputs of a plan.
pub struct Inputs<'a> {
    /// The configuration, for which [`ashlar_config::limits`] must report nothing.
    pub tree: &'a Tree,
    /// The name and text of each configuration file.
    pub files: Vec<(Arc<str>, Arc<str>)>,
    /// The packages of downloaded modules.
    pub packages: BTreeMap<Module, PackagePin>,
    /// The input variables, typed and marked.
    pub variables: BTreeMap<Arc<str>, Value>,
    /// The source ranges of the variable values that come from files.
    pub places: BTreeMap<Arc<str>, Span>,
    /// The errors of variables with invalid values. Their dependents are not planned.
    pub refused: BTreeMap<Arc<str>, Diags>,
    /// The ephemeral variables that must be supplied again for apply.
    pub given_again: BTreeSet<Arc<str>>,
    /// The stored state.
    pub state: State,
    /// The user's options.
    pub options: Options,
    /// The schemas of all its providers, from [`fetch_schemas`].
    pub schemas: &'a Schemas,
    /// Starts providers.
    pub providers: &'a dyn Providers,
    /// Versions and digests of the providers in use.
    pub pins: Vec<ProviderPin>,
    /// Files, time and randomness for functions.
    pub caps: &'a dyn Caps,
    /// The clock and the source of randomness.
    pub outside: &'a dyn Outside,
    /// Receives progress events.
    pub progress: &'a dyn Progress,
    /// The value of `plantimestamp()`, in RFC 3339 format.
    pub timestamp: String,
    /// Enables configuration generation for imports, and names the generated file.
    pub generate: Option<Arc<str>>,
    /// The diagnostics from validating the configuration with its providers.
    pub checked: Diags,
    /// Whether to run only the `list` blocks of the query files. A query produces no plan.
    pub query: bool,
}

/// The result of planning.
#[derive(Default)]
pub struct Planned {
    /// The plan. After an error, it is either missing, or partial and marked as errored.
    pub plan: Option<Plan>,
    /// Errors and warnings, in source order.
    pub diags: Diags,
    /// The results of a query.
    pub listings: Vec<Listing>,
}

/// Fetches the schemas of all providers in the configuration and the state.
pub async fn fetch_schemas(tree: &Tree, state: &State, providers: &dyn Providers) -> Result<Schemas, Diags> {
    // A provider without resources may still supply functions.
    let mut needed: BTreeSet<ProviderAddr> = tree.requirements().into_keys().collect();
    needed.extend(
        state
            .resources
            .values()
            .map(|resource| resource.provider.provider.clone()),
    );
    fetch_schemas_of(needed, providers).await
}

/// Fetches the schemas of the given providers concurrently.
pub async fn fetch_schemas_of(
    needed: BTreeSet<ProviderAddr>,
    providers: &dyn Providers,
) -> Result<Schemas, Diags> {
    let fetched = join_all(needed.iter().map(|provider| providers.schema(provider))).await;
    let mut diags = Diags::new();
    let schemas = needed
        .iter()
        .zip(fetched)
        .filter_map(|(provider, result)| diags.take(result).map(|schema| (provider.clone(), schema)))
        .collect();
    if diags.has_errors() {
        Err(diags)
    } else {
        Ok(schemas)
    }
}

/// Creates a plan.
pub async fn plan(inputs: Inputs<'_>) -> Planned {
    plan_with_hooks(inputs, &NoHooks).await
}

/// Like [`plan`], with hooks that its apply must also use.
pub async fn plan_with_hooks(mut inputs: Inputs<'_>, hooks: &dyn Hooks) -> Planned {
    let mut checked = std::mem::take(&mut inputs.checked);
    for member in inputs.tree.members.values() {
        checked.extend(ashlar_config::self_repetitions(&member.module));
    }
    if checked.has_errors() {
        return Planned {
            diags: in_source_order(checked),
            ..Planned::default()
        };
    }
    let remark = inputs.options.selection.remark();
    let mut planned = plan_checked(inputs, &checked, hooks).await;
    planned.diags.extend(remark);
    Planned {
        plan: planned.plan,
        diags: told_once(planned.diags, &checked),
        listings: planned.listings,
    }
}

async fn plan_checked(inputs: Inputs<'_>, checked: &Diags, hooks: &dyn Hooks) -> Planned {
    let schemas = inputs.schemas;
    let selection = &inputs.options.selection;
    let mut state = Cow::Borrowed(&inputs.state);
    if state.lineage.is_empty() {
        // A first plan begins the history that its apply will write.
        state.to_mut().lineage = inputs.outside.uuid();
    }
    let moved = moves::apply(inputs.tree, &mut state, schemas, inputs.providers).await;
    let moves = match moved {
        Ok(moves) => moves,
        Err(diags) => return refused_with(diags),
    };
    let asked = &inputs.options.invoke;
    let mut refused = actions::undeclared(inputs.tree, asked);
    if hooks.only_reads() {
        refused.take(Box::pin(moves.check_imports(&inputs)).await);
    } else {
        refused.extend(selection.move_faults(&moves.from, |resource| moves.span_of(resource)));
    }
    if refused.has_errors() {
        return refused_with(refused);
    }
    let sight = Sight {
        tree: inputs.tree,
        state: &state,
        schemas,
        invoke: asked,
        refused: &inputs.refused,
        selection,
        applying: false,
    };
    let mut graph = build(&sight, None);
    if !asked.is_empty() {
        graph = actions::needs_of_requests(&graph);
    }
    if inputs.query {
        graph = lists::needed(&graph);
    }
    let all = (inputs.query || !selection.is_whole()).then(|| build_whole(&sight));
    let whole = all.as_ref().unwrap_or(&graph);
    let removed = Removed::of(inputs.tree);
    let mut faults: Diags = missing_provider(inputs.tree).into_iter().collect();
    faults.extend(cycle_faults(&graph));
    if inputs.options.mode == Mode::Normal {
        faults.extend(removed.faults(inputs.tree));
    }
    faults.extend(provider_faults(whole, &sight));
    if faults.has_errors() {
        return refused_with(faults);
    }
    let order = Order::of(all.as_ref(), &graph, &sight, &|_, _| true);
    let way = Way {
        inputs: &inputs,
        order: &order,
        moves: &moves,
        whole,
        checked,
        hooks,
    };
    // A destroy run removes what state holds; beyond the refresh only what providers need of the configuration matters.
    let destroys = inputs.options.mode == Mode::Destroy;
    let needs = |removed: &HashSet<AbsResource>| {
        destroy::needs_of_providers(whole, inputs.tree, &state, |resource| removed.contains(resource))
    };
    let needed = destroys.then(|| {
        let removed = destroy::selected(&state, selection, |resource| order.dependencies(resource));
        needs(&removed.into_iter().map(|(address, _)| address.resource).collect())
    });
    // What goes with what is selected may need more than that does; of this, resources are only looked up.
    let beyond = needed.as_ref().filter(|_| !selection.is_whole());
    let looked_up = beyond
        .into_iter()
        .flat_map(Graph::nodes)
        .filter_map(|node| match node {
            Node::Resource(resource) if !graph.contains(node) => Some(resource.clone()),
            _ => None,
        });
    let looked_up = looked_up.collect();
    let refreshed = beyond.map(|needed| {
        let mut both = graph.clone();
        both.merge(needed);
        both
    });
    let found = match &needed {
        Some(needed) => {
            let refresh = Refresh {
                graph: &graph,
                with_needs: refreshed.as_ref().unwrap_or(&graph),
                looked_up,
            };
            way.destroy(refresh, needed, removed, &state).await
        }
        None => way.go(&graph, removed, &state).await,
    };
    match found {
        Ok(found) if inputs.query => {
            let mut diags = found.diags;
            diags.extend(checked.iter().cloned());
            Planned {
                plan: None,
                diags,
                listings: found.listings.into_values().collect(),
            }
        }
        Ok(mut found) => {
            found.diags.extend(checked.iter().cloned());
            let removed = found.changes.iter().map(|change| change.address.resource.clone());
            let needed = destroys.then(|| needs(&removed.collect()));
            let graph = needed.as_ref().unwrap_or(&graph);
            let mode = inputs.options.mode;
            let defers = !found.deferrals.is_empty();
            let ahead =
                defers.then(|| deferred::set_apart(&mut found, graph, &order, schemas, &inputs.options));
            let steps = settle(&sight, mode, &mut found, ahead.as_ref().unwrap_or(graph), &order);
            finish(inputs, found, steps)
        }
        Err(diags) => refused_with(diags),
    }
}

/// No plan.
fn refused_with(diags: Diags) -> Planned {
    Planned {
        diags,
        ..Planned::default()
    }
}

/// Brings what was found into order, judges it as a whole, and makes the steps that come of it.
fn settle(sight: &Sight<'_>, mode: Mode, found: &mut Found, graph: &Graph<Node>, order: &Order) -> Vec<Step> {
    let Found {
        refreshed,
        changes,
        drift,
        checks,
        invocations,
        reached,
        deferrals,
        unfinished,
        diags,
        ..
    } = found;
    // What was not looked at may have objects all the same.
    let has_errors = diags.has_errors();
    let status = |node: &Node| {
        if has_errors && !reached.contains(node) || !graph.contains(node) || deferrals.touches(node) {
            CheckStatus::Unknown
        } else {
            CheckStatus::Pass
        }
    };
    add_vacant(sight.tree, status, checks);
    changes.sort_by_cached_key(|change| (change.address.clone(), change.deposed));
    // Where changes are planned, a move is told among them.
    drift.retain(|change| change.action != Action::NoOp || mode == Mode::RefreshOnly);
    drift.sort_by(|a, b| a.address.cmp(&b.address));
    invocations.sort_by(|a, b| (&a.trigger, &a.action).cmp(&(&b.trigger, &b.action)));
    diags.extend(duplicate_faults(changes));
    diags.extend(forgotten(changes));
    if diags.has_errors() {
        return Vec::new();
    }
    let stored: Vec<Arc<[ConfigResource]>> = changes
        .iter()
        .map(|change| stored_dependencies(change, refreshed, order))
        .collect();
    // A refresh-only run makes nothing; but checks and preconditions of outputs are decided again, what was asked for is
    // invoked, and what is opened is opened again.
    let acts = |node: &&Node| match node {
        Node::Check(..) | Node::Request(_) => true,
        Node::Output(module, name) => {
            let member = sight.tree.members.get(module);
            let output = member.and_then(|member| member.module.outputs.get(name));
            output.is_some_and(|output| !output.preconditions.is_empty())
        }
        Node::Resource(resource) => is_ephemeral(resource),
        _ => false,
    };
    let without_objects = (mode == Mode::RefreshOnly)
        .then(|| destroy::needs_of_values(graph, graph.nodes().filter(acts).cloned().collect()));
    let graph = without_objects.as_ref().unwrap_or(graph);
    let facts = steps::Facts {
        sight,
        changes,
        invocations,
        mode,
        unfinished,
    };
    let built = steps::build(graph, &facts, &stored);
    diags.take(built).unwrap_or_default()
}

fn finish(inputs: Inputs<'_>, found: Found, steps: Vec<Step>) -> Planned {
    let mut diags = found.diags;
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
        prior_state: found.refreshed,
        changes: found.changes,
        deferred: found.deferred,
        drift: found.drift,
        outputs: found.outputs,
        checks: found.checks,
        steps,
        providers: inputs.pins,
        functions: FunctionResults::default(),
        timestamp: inputs.timestamp,
        errored,
        invocations: found.invocations,
        generated: found.generated,
        module_outputs: found.module_outputs,
    };
    if let (Some(name), Some(text)) = (inputs.generate, generated_file(&plan)) {
        // Insert the file in sorted position, so that the plan equals one created after the file is written.
        let before = |(file, _): &&(Arc<str>, Arc<str>)| !file.contains('/') && *file < name;
        let at = plan.config.iter().take_while(before).count();
        diags = locate::in_file(diags, &plan.generated, &text);
        plan.config.insert(at, (name, text.into()));
        diags.push(remark());
    }
    Planned {
        plan: Some(plan),
        diags,
        listings: Vec::new(),
    }
}

/// The warning about objects that are removed from the state without being destroyed.
fn forgotten(changes: &[Change]) -> Option<Diag> {
    let lines: Vec<String> = changes
        .iter()
        .filter(|change| matches!(change.action, Action::Forget | Action::ForgetThenCreate))
        .map(|change| format!("\n - {}", change.address))
        .collect();
    (!lines.is_empty()).then(|| {
        let detail = format!(
            "This plan removes the following objects from the state without destroying them. Import them \
             to manage them again:{}",
            lines.concat()
        );
        Diag::warning("Some objects will no longer be managed by Terraform", detail)
    })
}

/// Guards against a planner bug: two changes to one object would be applied in an undefined order. `changes` must be
/// sorted.
fn duplicate_faults(changes: &[Change]) -> Diags {
    let pairs = changes.windows(2).filter_map(|pair| match pair {
        [one, other] if (&one.address, one.deposed) == (&other.address, other.deposed) => Some(one),
        _ => None,
    });
    let fault = |change: &Change| {
        let detail = format!(
            "The plan contains two changes for {} and cannot be applied. This is a bug in Ashlar.",
            change.address
        );
        Diag::error("Duplicate planned change", detail)
    };
    pairs.map(fault).collect()
}

/// The dependencies that order a change: those in the state for an existing managed object, and otherwise those in the
/// configuration.
fn stored_dependencies(change: &Change, state: &State, order: &Order) -> Arc<[ConfigResource]> {
    if change.action == Action::Read {
        return order.dependencies(&change.address.resource.config());
    }
    let instance = state.instance(&change.address);
    let object = match change.deposed {
        Some(key) => instance.and_then(|instance| instance.deposed.get(&key)),
        None => instance.and_then(|instance| instance.current.as_ref()),
    };
    match object {
        Some(object) if change.action != Action::Create => object.dependencies.clone(),
        _ => change.dependencies.clone(),
    }
}

/// The summaries that are never deduplicated. Terraform attaches extra data to these diagnostics, such as the check or
/// the function, and treats each as distinct.
const TOLD_EACH: [&str; 16] = [
    "Call to unknown function",
    "Check block assertion failed",
    "Check block assertion known after apply",
    "Deprecated value used",
    "Error in function call",
    "Invalid count argument",
    CheckRule::INVALID_VALUE,
    "Invalid expanding argument value",
    "Invalid for_each argument",
    "Invalid function argument",
    "Module output value precondition failed",
    "Not enough function arguments",
    "Resource postcondition failed",
    "Resource precondition failed",
    "Too many function arguments",
    "Unknown provider function",
];

/// Sorts diagnostics and removes the duplicates that multiple instances produce. Those from `validation` are retained
/// once for each call of their module.
///
/// Behavior reference: Terraform `internal/backend/local/backend_plan.go`, `backend_local.go`, `internal/tfdiags`.
fn told_once(diags: Diags, checked: &Diags) -> Diags {
    let key = |diag: &Diag| {
        let words = (diag.summary.clone(), diag.detail.clone());
        (diag.subject, words, diag.is_error())
    };
    let mut due: HashMap<_, usize> = HashMap::new();
    for diag in checked.iter() {
        *due.entry(key(diag)).or_default() += 1;
    }
    let mut is_due = |diag: &Diag| {
        if TOLD_EACH.contains(&&*diag.summary) || diag.subject.is_none() {
            return true;
        }
        let due = due.entry(key(diag)).or_insert(1);
        let is_due = *due > 0;
        *due = due.saturating_sub(1);
        is_due
    };
    in_source_order(diags)
        .into_iter()
        .filter(|diag| is_due(diag))
        .collect()
}

/// Sorts diagnostics by severity and source position, because concurrent visits finish in any order.
pub fn in_source_order(diags: Diags) -> Diags {
    let mut diags: Vec<_> = diags.into_iter().collect();
    diags.sort_by(|a, b| {
        (a.severity, a.subject.is_none(), a.subject, &a.address).cmp(&(
            b.severity,
            b.subject.is_none(),
            b.subject,
            &b.address,
        ))
    });
    diags.into_iter().collect()
}
