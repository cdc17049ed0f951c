//! Separates the deferred changes from those that the plan applies.
//!
//! Two rules go beyond Terraform: an object is not destroyed while a deferred object may still use it, and the move of
//! a deferred object remains a change, so that it must pass the approval gate.

use std::collections::{HashMap, HashSet};

use ashlar_addr::{ConfigResource, Mode as ResourceMode, ResourceInstance};
use ashlar_diag::Diag;
use ashlar_graph::Graph;
use ashlar_value::Value;

use crate::{
    graph::{node::Node, order::Order},
    model::{Action, Change, DeferredChange, DeferredReason, Mode, Options, Reason, Schemas},
    planner::{replace_triggers, walk::Found},
    runtime::engine::resource_schema,
};

/// Moves deferred changes from `found.changes` to `found.deferred`, and gives the part of the graph that is applied.
pub(crate) fn set_apart(
    found: &mut Found,
    graph: &Graph<Node>,
    order: &Order,
    schemas: &Schemas,
    options: &Options,
) -> Graph<Node> {
    for change in std::mem::take(&mut found.changes) {
        match found.deferrals.reason(&change.address) {
            Some(reason) => {
                if change.reason == Some(Reason::ReplaceByTriggers) && change.action.is_replace() {
                    found.diags.push(replace_triggers::deferred(&change.address));
                }
                found.deferred.push(DeferredChange { reason, change });
            }
            None => found.changes.push(change),
        }
    }
    let asked = options
        .replace
        .iter()
        .filter(|address| found.deferrals.reason(address).is_some());
    found.diags.extend(asked.map(|address| {
        let detail = format!(
            "{address} is deferred, so this plan does not replace it. Request the replacement again in the next plan."
        );
        Diag::warning("Requested replacement is deferred", detail)
    }));
    if options.mode == Mode::RefreshOnly {
        add_unread(found, schemas);
    } else {
        hold_back_destruction(found, order);
        add_moves(found);
    }
    found
        .deferred
        .sort_by_cached_key(|one| (one.change.address.clone(), one.change.deposed));
    graph.part(|node| !found.deferrals.covers(node))
}

/// A refresh-only plan has no changes, so it reports each object that it could not read as a deferred read.
fn add_unread(found: &mut Found, schemas: &Schemas) {
    for (address, deposed, object) in found.refreshed.objects() {
        let resource = &address.resource.resource;
        // A managed object is refreshed despite deferred dependencies, unless its provider is deferred.
        let is_unread = |reason: &DeferredReason| {
            *reason != DeferredReason::DeferredPrereq
                || resource.mode == ResourceMode::Data
                || found.deferrals.is_unread(&address)
        };
        let reason = found.deferrals.reason(&address).filter(is_unread);
        let Some((reason, stored)) = reason.zip(found.refreshed.resources.get(&address.resource)) else {
            continue;
        };
        let value = resource_schema(schemas, &stored.provider.provider, resource)
            .and_then(|schema| ashlar_state::decode_object(object, schema))
            .unwrap_or_else(|_| Value::dynamic());
        let provider = stored.provider_of(&address.key);
        let change = Change {
            deposed,
            ..Change::bare(address, provider, Action::Read, value.clone(), value)
        };
        found.deferred.push(DeferredChange { reason, change });
    }
}

/// Defers the destruction of objects that deferred objects may use. With `create_before_destroy`, the old object stays
/// deposed.
fn hold_back_destruction(found: &mut Found, order: &Order) {
    let used = in_use(found, order);
    for change in std::mem::take(&mut found.changes) {
        if !may_wait(&change) || !used.contains(&change.address.resource.config()) {
            found.changes.push(change);
            continue;
        }
        let change = if change.action == Action::Delete {
            change
        } else {
            let null = Value::null(change.before.ty());
            let old = Change {
                deposed: change.depose_as,
                ..Change::bare(
                    change.address.clone(),
                    change.provider.clone(),
                    Action::Delete,
                    change.before.clone(),
                    null,
                )
            };
            found.unfinished.insert(change.address.clone());
            found.changes.push(change);
            old
        };
        let reason = DeferredReason::DeferredPrereq;
        found.deferred.push(DeferredChange { reason, change });
    }
}

/// Whether the change destroys an object that does not have to make way for its replacement.
fn may_wait(change: &Change) -> bool {
    matches!(change.action, Action::Delete | Action::CreateThenDelete)
}

/// The dependencies of deferred objects, and transitively those of the objects that are retained for them.
///
/// Resources that a data source waits for are excluded. Otherwise the data source would be unknown in every plan, and
/// its dependents would be deferred or replaced forever.
fn in_use(found: &Found, order: &Order) -> HashSet<ConfigResource> {
    let mut leads_to: HashMap<ConfigResource, HashSet<ConfigResource>> = HashMap::new();
    for change in found.changes.iter().filter(|change| may_wait(change)) {
        let object = found.refreshed.object(&change.address, change.deposed);
        let recorded = object
            .into_iter()
            .flat_map(|object| object.dependencies.iter().cloned());
        leads_to
            .entry(change.address.resource.config())
            .or_default()
            .extend(recorded);
    }
    // Recorded dependencies use the addresses from before a move.
    for (to, from) in &found.moved {
        leads_to
            .entry(from.resource.config())
            .or_default()
            .insert(to.resource.config());
    }
    let mut open = Vec::new();
    for (address, _, object) in found.refreshed.objects() {
        if found.deferrals.reason(&address).is_some() {
            open.extend_from_slice(&object.dependencies);
            open.extend_from_slice(&order.dependencies(&address.resource.config()));
        }
    }
    let mut used = HashSet::new();
    while let Some(resource) = open.pop() {
        if !found.awaited.contains(&resource) && used.insert(resource.clone()) {
            open.extend(leads_to.remove(&resource).into_iter().flatten());
        }
    }
    used
}

/// Adds a change for each deferred object that moves, because the move itself is not deferred.
fn add_moves(found: &mut Found) {
    let current = found.changes.iter().filter(|change| change.deposed.is_none());
    let told: HashSet<&ResourceInstance> = current.map(|change| &change.address).collect();
    let moves: Vec<Change> = found
        .drift
        .iter()
        .filter(|drift| drift.previous_address.is_some() && drift.action != Action::Delete)
        .filter(|drift| !told.contains(&drift.address))
        .map(|drift| Change {
            action: Action::NoOp,
            before: drift.after.clone(),
            ..drift.clone()
        })
        .collect();
    found
        .unfinished
        .extend(moves.iter().map(|change| change.address.clone()));
    found.changes.extend(moves);
}
