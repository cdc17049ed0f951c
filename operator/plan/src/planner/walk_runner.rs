//! Runs the walks of a plan, each with its own engine. Only destroy mode can need two.
//!
//! A *walk* visits the nodes of the graph in dependency order (see `walk`). Its [`Engine`] holds the evaluated values
//! and the running providers, and is closed afterwards. `pipeline.rs` builds the graph and then calls
//! [`WalkRunner::plan`] or [`WalkRunner::destroy`]. The module `minimal`, which refreshes only the objects that can
//! affect the plan, calls the lower-level methods directly.
//!
//! Behavior reference: Terraform `internal/terraform/context_plan.go`.

use std::collections::HashMap;

use ashlar_addr::AbsResource;
use ashlar_diag::Diags;
use ashlar_graph::Graph;
use ashlar_state::{OutputState, State};

use super::{
    destroy::{objects_to_destroy, plan_removals},
    imports,
    inputs::Inputs,
    moves::Moves,
    removed::{RemovedBlocks, forget_warning},
    walk::{
        PlanScope, PlanWalk, destroy_triggers::plan_destroy_actions, refresh::RefreshPolicy,
        results::WalkResults,
    },
};
use crate::{
    graph::{
        Node, is_ephemeral, order::DependencyOrder, subgraphs::destroy_subgraph, triggers::destroy_actions,
    },
    model::Mode,
    runtime::{Deferrals, Engine, FinishedWalk, Hooks, Values, into_result, outputs},
};

/// The inputs that all walks of a plan share.
pub(crate) struct WalkRunner<'w> {
    pub(crate) inputs: &'w Inputs<'w>,
    pub(crate) order: &'w DependencyOrder,
    pub(crate) moves: &'w Moves,
    pub(crate) removed: &'w RemovedBlocks,
    /// The stored state, after the moves.
    pub(crate) state: &'w State,
    /// The graph to walk, which is restricted to the targets.
    pub(crate) graph: &'w Graph<Node>,
    /// The graph before it was restricted to the targets.
    pub(crate) untargeted: &'w Graph<Node>,
    pub(crate) hooks: &'w dyn Hooks,
    pub(crate) refresh: &'w RefreshPolicy,
}

/// Whether a walk may defer changes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum DeferralMode {
    /// It may if the options of the plan allow deferral.
    IfEnabled,
    Never,
}

impl<'w> WalkRunner<'w> {
    /// Plans in normal or refresh-only mode. An `Err` means that not even a partial plan can be shown.
    pub(crate) async fn plan(&self) -> Result<(WalkResults, Deferrals), Diags> {
        let invokes_actions = !self.inputs.options.invoke.is_empty();
        let deferral = if invokes_actions {
            DeferralMode::Never
        } else {
            DeferralMode::IfEnabled
        };
        let engine = self.engine(deferral);

        let walk = self.walk_and_validate(&engine, self.graph, PlanScope::All);
        let mut results = self.run_and_close(&engine, walk).await?;
        self.add_unvisited(&mut results);
        Ok((results, engine.deferrals.into_inner()))
    }

    /// Adds the results that the walk cannot produce, because the graph has no node for them: errors for imports into
    /// undeclared resources, and the removal of outputs that are no longer declared.
    pub(super) fn add_unvisited(&self, results: &mut WalkResults) {
        let Inputs { tree, options, .. } = self.inputs;
        if options.mode == Mode::Normal {
            let errors = imports::unvisited_errors(tree, self.untargeted);
            results.diags.extend(errors);
        }

        if options.invoke.is_empty() && options.selection.is_whole() {
            for (name, before) in &self.state.outputs {
                if !tree.root().outputs.contains_key(name) {
                    results.outputs.insert(name.clone(), outputs::removal(before));
                }
            }
        }
    }

    /// Plans in destroy mode: refreshes the state if that is enabled, and plans the removal of the selected objects.
    ///
    /// The first walk refreshes the state and configures the providers. The removals are normally planned with the same
    /// engine. If they cannot be ([`Self::removals_need_new_engine`]), a second walk configures the providers again.
    pub(crate) async fn destroy(&self) -> Result<WalkResults, Diags> {
        let options = &self.inputs.options;
        let selection = &options.selection;
        let removed = objects_to_destroy(self.state, selection, |resource| {
            self.order.dependencies(resource)
        });
        let needed = self.destroy_graph(removed.into_iter().map(|(address, _)| address.resource));
        let refreshes = options.refresh && !self.state.is_empty();
        let reconfigures = refreshes && self.removals_need_new_engine(&needed);

        // Choose the nodes of the first walk, and the resources among them that it refreshes. `needed` has only the
        // nodes that the removals depend on, such as the configurations of their providers.
        let mut merged;
        let (graph, scope) = if !refreshes {
            (&needed, PlanScope::Nothing)
        } else if reconfigures || selection.is_whole() {
            (self.graph, PlanScope::All)
        } else {
            // The dependents of a target are destroyed too, and their providers may need nodes that are not targeted.
            merged = self.graph.clone();
            merged.merge(&needed);
            (&merged, PlanScope::Only(self.graph))
        };
        // The removals report the previous addresses of moved objects only if there was no refresh. After a refresh,
        // the moves count as part of the prior state.
        let moved = (!refreshes).then_some(&self.moves.from);

        let deferral = if refreshes {
            DeferralMode::IfEnabled
        } else {
            DeferralMode::Never
        };
        let engine = self.engine(deferral);
        let first_walk = async {
            let mut results = self.walk_and_validate(&engine, graph, scope).await?;
            // This walk planned ordinary changes in order to refresh the state. Its warnings are about those changes
            // and not about the destroy, so they are shown only if the walk fails.
            let mut diags = std::mem::take(&mut results.diags);
            if diags.has_errors() {
                if refreshes && !engine.has_rejection() {
                    results.changes.sort_by(|a, b| a.address.cmp(&b.address));
                    diags.extend(forget_warning(&results.changes));
                }
                return Err(self.with_validation(diags));
            }

            if !reconfigures {
                results = plan_removals(&engine, results, selection, &needed, moved).await;
                plan_destroy_actions(&engine, &mut results).await;
            }
            Ok(results)
        };
        let mut results = self.run_and_close(&engine, first_walk).await?;

        // Only the module outputs that the destroy evaluates belong to the plan.
        results.module_outputs.retain(|module, names| {
            let path = module.config();
            names.retain(|name| needed.contains(&Node::Output(path.clone(), name.clone())));
            !names.is_empty()
        });

        if !reconfigures {
            return Ok(results);
        }

        let engine = self.engine(DeferralMode::Never);
        let second_walk = async {
            let walk = self.walk(&engine, &needed, &results.refreshed, PlanScope::Nothing);
            into_result(walk.await.diags)?;
            let mut results = plan_removals(&engine, results, selection, &needed, moved).await;
            plan_destroy_actions(&engine, &mut results).await;
            Ok(results)
        };
        self.run_and_close(&engine, second_walk).await
    }

    /// Whether the removals of a destroy need a second walk, because they cannot use the providers and values of the
    /// refresh.
    fn removals_need_new_engine(&self, needed: &Graph<Node>) -> bool {
        // Destroy actions need the stored values, whereas the refresh evaluates planned ones.
        let mut stored = self.state.resources.keys();
        let has_actions =
            stored.any(|resource| !destroy_actions(self.inputs.tree, &resource.config()).is_empty());
        // The refresh closes the ephemeral resources that providers are configured with.
        let is_ephemeral_node =
            |node: &Node| matches!(node, Node::Resource(resource) if is_ephemeral(resource));
        // A provider may have deferred during the refresh, but a removal is never deferred.
        let may_have_deferred = self.inputs.options.allow_deferral;

        has_actions || needed.nodes().any(is_ephemeral_node) || may_have_deferred
    }

    /// The nodes that must be evaluated to destroy the given resources.
    pub(crate) fn destroy_graph(&self, removed: impl Iterator<Item = AbsResource>) -> Graph<Node> {
        destroy_subgraph(self.untargeted, self.inputs.tree, self.state, &removed.collect())
    }

    /// Creates the engine for one walk.
    pub(super) fn engine(&self, deferral: DeferralMode) -> Engine<'w> {
        let inputs = self.inputs;
        let values = Values::new(
            inputs.tree,
            &inputs.variables,
            inputs.schemas,
            &inputs.options.workspace,
            None,
            inputs.caps,
        );

        let mut engine = Engine::new(
            inputs.tree,
            values,
            inputs.schemas,
            inputs.providers,
            inputs.outside,
            inputs.progress,
            &inputs.options,
        )
        .with_hooks(self.hooks);
        engine.may_defer = deferral == DeferralMode::IfEnabled && inputs.options.allow_deferral;
        engine
    }

    async fn walk(
        &self,
        engine: &Engine<'_>,
        graph: &Graph<Node>,
        state: &State,
        scope: PlanScope<'_>,
    ) -> WalkResults {
        let mut stored_addresses: HashMap<_, Vec<_>> = HashMap::new();
        for address in state.resources.keys().filter(|address| !address.module.is_root()) {
            stored_addresses
                .entry(address.config())
                .or_default()
                .push(address.clone());
        }

        let walk = PlanWalk {
            engine,
            inputs: self.inputs,
            options: &self.inputs.options,
            refresh: self.refresh,
            graph,
            order: self.order,
            moves: self.moves,
            removed: self.removed,
            state,
            stored_addresses,
            scope,
        };
        walk.run().await
    }

    /// Walks the graph and then validates the moves. If a move is invalid, only the errors about moves are returned,
    /// because it may have caused the errors of the walk.
    pub(super) async fn walk_and_validate(
        &self,
        engine: &Engine<'_>,
        graph: &Graph<Node>,
        scope: PlanScope<'_>,
    ) -> Result<WalkResults, Diags> {
        let mut results = self.walk(engine, graph, self.state, scope).await;

        // Validating moves needs the instances of the resources, and a run that invokes actions determines only some of
        // them.
        if self.inputs.options.invoke.is_empty() {
            into_result(self.moves.validate(&engine.values, &results.expansions))?;
        }
        if !results.diags.has_errors() {
            results.diags.extend(self.moves.blocked());
        }
        store_known_outputs(&mut results);
        Ok(results)
    }

    /// Runs `work`, then closes the engine's ephemeral resources and providers, even after a failure.
    pub(super) async fn run_and_close(
        &self,
        engine: &Engine<'_>,
        work: impl Future<Output = Result<WalkResults, Diags>>,
    ) -> Result<WalkResults, Diags> {
        let work = async {
            let result = work.await;
            let release_diags = engine.release_all().await;
            (result, release_diags)
        };
        let (mut result, release_diags) = engine.with_renewals(work).await;
        engine.close().await;

        let (Ok(WalkResults { diags, .. }) | Err(diags)) = &mut result;
        diags.extend(release_diags);

        if let Ok(results) = &result {
            self.hooks.walk_finished(&FinishedWalk {
                tree: engine.tree,
                schemas: engine.schemas,
                values: &engine.values,
                changes: &results.changes,
                outputs: &results.outputs,
                invocations: &results.invocations,
                checks: &results.checks,
            });
        }

        // If a provider rejected a block that contains no references, return only the diagnostics and no partial plan.
        match result {
            Ok(results) if engine.has_rejection() => Err(self.with_validation(results.diags)),
            result => result,
        }
    }

    /// Adds the diagnostics from validating the configuration.
    fn with_validation(&self, mut diags: Diags) -> Diags {
        diags.extend(self.inputs.checked.iter().cloned());
        diags
    }
}

/// Writes the known outputs to the refreshed state, so that they are saved even if the apply is interrupted.
fn store_known_outputs(results: &mut WalkResults) {
    let WalkResults {
        outputs, refreshed, ..
    } = results;
    for (name, change) in outputs {
        if change.after.is_null() {
            refreshed.outputs.remove(name);
        } else if change.after.is_wholly_known() && ashlar_state::is_within_nesting_limit(&change.after) {
            let (_, sensitive) = change.sensitive;
            let value = OutputState {
                value: change.after.clone(),
                sensitive,
            };
            refreshed.outputs.insert(name.clone(), value);
        }
    }
}
