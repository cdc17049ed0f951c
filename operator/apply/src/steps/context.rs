//! The context that all steps share, and its construction from a plan.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use ashlar_addr::{AbsResource, ConfigResource, InstanceKey, ResourceInstance};
use ashlar_config::Tree;
use ashlar_diag::{Diag, Diags};
use ashlar_funcs::Budget;
use ashlar_plan::{
    Action, Check, CheckStatus, DependencyOrder, Engine, Expansion, FinalValues, Hooks, MissingObject, Mode,
    Plan, Values,
    graph::{GraphInputs, build, build_untargeted},
    missing_objects, unknown_as_null,
};
use ashlar_port::{Provisioners, StopFlag};
use ashlar_state::{OutputState, State};
use parking_lot::Mutex;

use crate::{Counts, Inputs, state_writer::StateWriter};

/// The warnings of a successful step, or the diagnostics of a failed one. The dependents of a failed step are skipped.
pub(crate) type StepResult = Result<Diags, Diags>;

pub(super) fn step_result(diags: Diags) -> StepResult {
    if diags.has_errors() { Err(diags) } else { Ok(diags) }
}

/// The error for a step that refers to something that the plan does not contain.
pub(super) fn corrupt_plan_error() -> Diags {
    let detail = "The stored plan refers to a change or step that it does not contain. Create a new plan.";
    Diag::error("Stored plan cannot be read", detail).into()
}

/// The data that all steps of an apply share.
pub(crate) struct ApplyContext<'a> {
    pub(crate) engine: Engine<'a>,
    pub(crate) plan: &'a Plan,
    pub(crate) state_writer: StateWriter<'a>,
    pub(crate) provisioners: &'a dyn Provisioners,
    pub(crate) stop: &'a StopFlag,
    /// Whether a running step abandoned its change because the apply was halted.
    pub(crate) has_abandoned_change: AtomicBool,
    /// The dependencies and `create_before_destroy` flags to record in the state.
    pub(crate) order: DependencyOrder,
    pub(crate) counts: Mutex<Counts>,
    /// The results of conditions so far, by address.
    pub(crate) checks: Mutex<BTreeMap<String, Check>>,
    /// The values of finished instances, until they are combined into the value of their resource.
    pub(crate) instances: &'a FinalValues,
    /// The indexes into `plan.changes` for each resource.
    pub(crate) changes: HashMap<AbsResource, Vec<usize>>,
    /// Caches the instances of each resource.
    pub(super) expansions: Mutex<HashMap<AbsResource, Arc<Expansion>>>,
    /// Whether the initial state differs from the stored one, for example after a refresh, move or import.
    pub(crate) needs_initial_save: bool,
    /// See [`Hooks::remembers_failures`].
    pub(super) remembers_failures: bool,
    /// The missing objects whose records were kept in the state.
    missing: Vec<MissingObject>,
    budget: Option<Arc<Budget>>,
}

impl<'a> ApplyContext<'a> {
    pub(crate) fn new(inputs: &Inputs<'a>, instances: &'a FinalValues, hooks: &'a dyn Hooks) -> Self {
        let Inputs {
            plan, tree, schemas, ..
        } = *inputs;
        let values = Values::new(
            tree,
            inputs.variables,
            schemas,
            &plan.options.workspace,
            Some(instances),
            inputs.caps,
        );
        let engine = Engine::new(
            tree,
            values,
            schemas,
            inputs.providers,
            inputs.outside,
            inputs.progress,
            &plan.options,
        )
        .with_hooks(hooks);

        let remembers_failures = hooks.remembers_failures();
        let missing = if remembers_failures {
            missing_objects(plan, tree)
        } else {
            Vec::new()
        };
        let state = with_records(initial_state(plan, tree), &missing);
        let needs_initial_save = !ashlar_state::same_content(&state, &plan.previous_state);
        let dirty = needs_initial_save || plan.has_changes() || state.serial == 0;

        let mut changes: HashMap<AbsResource, Vec<usize>> = HashMap::new();
        for (index, change) in plan.changes.iter().enumerate() {
            let resource = &change.address.resource;
            changes.entry(resource.clone()).or_default().push(index);
            // An unchanged instance has its planned value.
            if change.action == Action::NoOp && change.deposed.is_none() {
                instances.set(&change.address, change.after.clone());
            }
        }

        Self {
            engine,
            plan,
            state_writer: StateWriter::new(
                inputs.store,
                inputs.outside,
                inputs.terraform_version,
                state,
                dirty,
            ),
            provisioners: inputs.provisioners,
            stop: inputs.stop,
            has_abandoned_change: false.into(),
            order: dependency_order(inputs),
            counts: Mutex::default(),
            checks: Mutex::new(initial_checks(plan)),
            instances,
            changes,
            expansions: Mutex::default(),
            needs_initial_save,
            remembers_failures,
            missing,
            budget: inputs.caps.budget(),
        }
    }

    /// Whether a stop request, a storage failure or an exceeded limit forbids new changes.
    pub(crate) fn is_halted(&self) -> bool {
        // No expression can be evaluated after a limit is exceeded. If the apply continued, a replacement could delete
        // the old object, and then fail to evaluate the arguments of the new one.
        let is_exceeded = |budget: &Budget| budget.check().is_err();
        self.stop.is_set()
            || self.state_writer.has_failed()
            || self.budget.as_deref().is_some_and(is_exceeded)
    }

    /// Fails with empty diagnostics if the apply is halted.
    ///
    /// A step needs a *permit* to call a provider, which limits the concurrent calls. The apply may be halted while the
    /// step waits for one. Each step must therefore call this after it acquires its permit, and before it writes its
    /// intended change to the journal.
    pub(super) fn check_may_start(&self) -> Result<(), Diags> {
        if !self.is_halted() {
            return Ok(());
        }
        self.has_abandoned_change.store(true, Ordering::Relaxed);
        Err(Diags::new())
    }

    /// Removes the records of the missing objects that no new object has replaced. Call this only if the apply has
    /// succeeded: any failure may come from an outage that also made the objects look missing.
    pub(crate) fn forget_missing_objects(&self) {
        let deferred = self.plan.deferred.iter();
        let deferred: HashSet<_> = deferred.map(|deferred| &deferred.change.address).collect();

        for missing in &self.missing {
            let stored = self.state_writer.object(&missing.address, missing.deposed);
            let is_replaced = stored.is_none_or(|stored| !Arc::ptr_eq(&stored, &missing.object));
            if !is_replaced && !deferred.contains(&missing.address) {
                self.state_writer
                    .update(|state| state.set(&missing.address, missing.deposed, &missing.provider, None));
            }
        }
    }

    pub(crate) fn record_check(&self, address: &ResourceInstance, check: Check) {
        self.checks.lock().insert(address.to_string(), check);
    }
}

/// Rebuilds the graph for the dependencies and `create_before_destroy` flags that the state records. The result does not
/// affect the order of the steps.
fn dependency_order(inputs: &Inputs<'_>) -> DependencyOrder {
    let Inputs {
        plan, tree, schemas, ..
    } = *inputs;
    let selection = &plan.options.selection;
    let graph_inputs = GraphInputs {
        tree,
        state: &plan.prior_state,
        schemas,
        invoke: &plan.options.invoke,
        refused: &BTreeMap::new(),
        selection,
        applying: true,
    };
    let graph = build(&graph_inputs, None);
    let full_graph = (!selection.is_whole()).then(|| build_untargeted(&graph_inputs));

    let visited: HashSet<_> = plan
        .changes
        .iter()
        .filter(|change| change.is_visited(tree))
        .map(|change| (change.address.resource.config(), change.address.key.clone()))
        .collect();
    let is_visited =
        |resource: &ConfigResource, key: &InstanceKey| visited.contains(&(resource.clone(), key.clone()));

    DependencyOrder::of(full_graph.as_ref(), &graph, &graph_inputs, &is_visited)
}

fn has_preconditions(tree: &Tree, name: &str) -> bool {
    let output = tree.root().outputs.get(name);
    output.is_some_and(|output| !output.preconditions.is_empty())
}

/// Resets each check result to unknown until a step evaluates it. A `vacant` entry is left unchanged: it stands for a
/// block without checked instances, such as a resource with `count = 0`.
fn initial_checks(plan: &Plan) -> BTreeMap<String, Check> {
    let mut checks = plan.checks.clone();
    for check in checks.values_mut().filter(|check| !check.vacant) {
        *check = Check::of(CheckStatus::Unknown);
    }
    checks
}

/// The state from which the apply starts: the plan's refreshed state, with the output changes that have no step.
fn initial_state(plan: &Plan, tree: &Tree) -> State {
    let mut state = plan.prior_state.clone();
    for (name, output) in &plan.outputs {
        match output.action {
            Action::Delete => {
                state.outputs.remove(name);
            }
            // A refresh-only plan has steps only for outputs with preconditions, so the others are set here.
            // Unknown values, which refer to missing objects, are stored as null.
            Action::Create | Action::Update
                if plan.options.mode == Mode::RefreshOnly && !has_preconditions(tree, name) =>
            {
                if output.after.is_null() {
                    state.outputs.remove(name);
                    continue;
                }
                let (_, sensitive) = output.sensitive;
                let stored = OutputState {
                    value: unknown_as_null(output.after.clone()),
                    sensitive,
                };
                state.outputs.insert(name.clone(), stored);
            }
            _ => {}
        }
    }
    state
}

/// Adds the records of missing objects to a state.
pub(crate) fn with_records(mut state: State, missing: &[MissingObject]) -> State {
    for missing in missing {
        let object = Some(missing.object.clone());
        state.set(&missing.address, missing.deposed, &missing.provider, object);
    }
    state
}
