//! Separates the deferred changes from those that the plan applies.
//!
//! A change is *deferred* if it must wait for a later plan, for example because its `count` is not known yet.
//!
//! Ashlar has two rules that Terraform lacks:
//!
//! - An object is not destroyed while an object with a deferred change may still use it.
//! - If an object with a deferred change moves to a new address, the move stays in the plan as a change of its own. It
//!   must therefore pass the approval gate.

use std::collections::{HashMap, HashSet};

use ashlar_addr::{ConfigResource, Mode as ResourceMode, ResourceInstance};
use ashlar_diag::Diag;
use ashlar_state::State;
use ashlar_value::Value;

use super::{
    walk::{replace_triggers, results::WalkResults},
    walk_runner::WalkRunner,
};
use crate::{
    model::{Action, Change, DeferredChange, DeferredReason, Mode, Reason, Schemas, resource_schema},
    runtime::Deferrals,
};

/// The work that a plan leaves to a later one.
#[derive(Default)]
pub(crate) struct DeferredWork {
    pub(crate) changes: Vec<DeferredChange>,
    /// The instances whose change is only partly applied. Either the replacement is created and the destruction of the
    /// old object is deferred, or the object is moved and its actual change is deferred.
    pub(crate) unfinished: HashSet<ResourceInstance>,
}

/// Removes the deferred changes from `results` and returns them.
pub(crate) fn split_deferred(
    results: &mut WalkResults,
    deferrals: &Deferrals,
    runner: &WalkRunner<'_>,
) -> DeferredWork {
    let options = &runner.inputs.options;
    let mut deferred = DeferredWork::default();
    if deferrals.is_empty() {
        return deferred;
    }

    for change in std::mem::take(&mut results.changes) {
        let Some(reason) = deferrals.reason(&change.address) else {
            results.changes.push(change);
            continue;
        };
        if change.reason == Some(Reason::ReplaceByTriggers) && change.action.is_replace() {
            let warning = replace_triggers::deferral_warning(&change.address);
            results.diags.push(warning);
        }
        deferred.changes.push(DeferredChange { reason, change });
    }

    for address in &options.replace {
        if deferrals.reason(address).is_some() {
            results.diags.push(deferred_request_warning(address));
        }
    }

    if options.mode == Mode::RefreshOnly {
        add_deferred_reads(
            &results.refreshed,
            deferrals,
            runner.inputs.schemas,
            &mut deferred,
        );
    } else {
        let used = resources_in_use(results, deferrals, runner);
        defer_destruction(results, &used, &mut deferred);
        add_moves(results, &mut deferred);
    }

    deferred
        .changes
        .sort_by_cached_key(|entry| (entry.change.address.clone(), entry.change.deposed));
    deferred
}

fn deferred_request_warning(address: &ResourceInstance) -> Diag {
    let detail = format!(
        "{address} is deferred, so this plan does not replace it. Request the replacement again in the next plan."
    );
    Diag::warning("Requested replacement is deferred", detail)
}

/// A refresh-only plan has no changes, so it reports each object that it could not read as a deferred read.
fn add_deferred_reads(state: &State, deferrals: &Deferrals, schemas: &Schemas, deferred: &mut DeferredWork) {
    for (address, deposed, object) in state.objects() {
        let resource = &address.resource.resource;
        // A managed object that is deferred only because of its dependencies has still been refreshed, so it is skipped
        // here. The exception is an object whose provider configuration is deferred too.
        let is_unreadable = |reason: &DeferredReason| {
            *reason != DeferredReason::DeferredPrereq
                || resource.mode == ResourceMode::Data
                || deferrals.is_unreadable(&address)
        };
        let Some(reason) = deferrals.reason(&address).filter(is_unreadable) else {
            continue;
        };
        let Some(stored) = state.resources.get(&address.resource) else {
            continue;
        };

        let value = resource_schema(schemas, &stored.provider.provider, resource)
            .and_then(|schema| ashlar_state::decode_object(object, schema))
            .unwrap_or_else(|_| Value::dynamic());
        let provider = stored.provider_of(&address.key);
        let change = Change {
            deposed,
            ..Change::new(address, provider, Action::Read, value.clone(), value)
        };
        deferred.changes.push(DeferredChange { reason, change });
    }
}

/// Defers the destruction of objects that deferred objects may use. With `create_before_destroy`, the old object stays
/// deposed.
fn defer_destruction(results: &mut WalkResults, used: &HashSet<ConfigResource>, deferred: &mut DeferredWork) {
    for change in std::mem::take(&mut results.changes) {
        if !is_deferrable_destroy(&change) || !used.contains(&change.address.resource.config()) {
            results.changes.push(change);
            continue;
        }

        let destruction = if change.action == Action::Delete {
            change
        } else {
            // The plan still creates the replacement.
            let destruction = destruction_of_replaced(&change);
            deferred.unfinished.insert(change.address.clone());
            results.changes.push(change);
            destruction
        };
        deferred.changes.push(DeferredChange {
            reason: DeferredReason::DeferredPrereq,
            change: destruction,
        });
    }
}

/// The change that destroys the object that a `create_before_destroy` replacement deposes.
fn destruction_of_replaced(replacement: &Change) -> Change {
    let address = replacement.address.clone();
    let provider = replacement.provider.clone();
    let before = replacement.before.clone();
    let after = Value::null(before.ty());
    Change {
        deposed: replacement.depose_as,
        ..Change::new(address, provider, Action::Delete, before, after)
    }
}

/// Whether the change destroys an object, and the destruction can be postponed. It cannot be for `DeleteThenCreate`,
/// where the old object must be gone before its replacement is created.
fn is_deferrable_destroy(change: &Change) -> bool {
    matches!(change.action, Action::Delete | Action::CreateThenDelete)
}

/// The resources whose objects must not be destroyed yet, because a deferred object may still use them. These are the
/// dependencies of deferred objects, and in turn the dependencies of each object whose destruction is postponed.
///
/// A resource is excluded if a data source cannot be read until that resource's changes are applied. If its destruction
/// were deferred, the data source would be unknown in every plan, and the data source's dependents would be deferred or
/// replaced forever.
fn resources_in_use(
    results: &WalkResults,
    deferrals: &Deferrals,
    runner: &WalkRunner<'_>,
) -> HashSet<ConfigResource> {
    let mut dependencies_of: HashMap<ConfigResource, HashSet<ConfigResource>> = HashMap::new();
    for change in &results.changes {
        if !is_deferrable_destroy(change) {
            continue;
        }
        let object = results.refreshed.object(&change.address, change.deposed);
        let recorded = object
            .into_iter()
            .flat_map(|object| object.dependencies.iter().cloned());
        dependencies_of
            .entry(change.address.resource.config())
            .or_default()
            .extend(recorded);
    }

    // Recorded dependencies use the addresses from before a move, so each old address gets the new one as a dependency.
    // The search below then reaches the moved resource.
    for (to, from) in &runner.moves.from {
        dependencies_of
            .entry(from.resource.config())
            .or_default()
            .insert(to.resource.config());
    }

    // Start at the dependencies of the deferred objects, and follow those of each object whose destruction must wait.
    let mut stack = Vec::new();
    for (address, _, object) in results.refreshed.objects() {
        if deferrals.reason(&address).is_some() {
            stack.extend_from_slice(&object.dependencies);
            stack.extend_from_slice(&runner.order.dependencies(&address.resource.config()));
        }
    }

    let mut used = HashSet::new();
    while let Some(resource) = stack.pop() {
        if !results.awaited.contains(&resource) && used.insert(resource.clone()) {
            stack.extend(dependencies_of.remove(&resource).into_iter().flatten());
        }
    }
    used
}

/// Adds a change for each deferred object that moves, because the move itself is not deferred.
fn add_moves(results: &mut WalkResults, deferred: &mut DeferredWork) {
    let current = results.changes.iter().filter(|change| change.deposed.is_none());
    let planned: HashSet<&ResourceInstance> = current.map(|change| &change.address).collect();
    let moves: Vec<Change> = results
        .drift
        .iter()
        .filter(|drift| drift.previous_address.is_some() && drift.action != Action::Delete)
        .filter(|drift| !planned.contains(&drift.address))
        .map(|drift| Change {
            action: Action::NoOp,
            before: drift.after.clone(),
            ..drift.clone()
        })
        .collect();

    deferred
        .unfinished
        .extend(moves.iter().map(|change| change.address.clone()));
    results.changes.extend(moves);
}
